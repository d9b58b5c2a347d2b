/// The arrows of the target graph and what follows from them, as rules over one file's text.
enum Architecture {
    /// What each target may import of the project's own modules; nothing else.
    static let arrows: [String: Set<String>] = {
        let node: Set = [
            "MetricsServer", "ClusterTransport", "LogStorage", "HealthProbes", "HealthChecks", "TargetProbes", "NodeReplica", "WireFormat",
            "MetricCatalog",
            "ClusterHealth", "RaftCore", "Exposition", "ScrapeRendering", "StatusDocuments", "StatusPage", "ExporterConfiguration",
            "WebSecurity", "WatchList", "Redaction",
        ]
        return [
            "quorum-exporter": ["ExporterNode", "OperatorCommands", "ExporterConfiguration", "CProcessStart", "Redaction"],
            "CProcessStart": [],
            "OperatorCommands": ["Certificates", "StatusDocuments", "ExporterConfiguration", "WatchList", "ClusterHealth"],
            "Certificates": ["CCertificates"], "CCertificates": [],
            "ExporterNode": node, "ExporterConfiguration": ["Redaction"], "WatchList": ["ClusterHealth", "Redaction"], "Redaction": [],
            "MetricsServer": ["Exposition", "WebSecurity"], "WebSecurity": ["CCrypt", "ExporterConfiguration"], "CCrypt": [],
            "ClusterTransport": ["Certificates", "NodeReplica", "WireFormat", "RaftCore"], "LogStorage": ["WireFormat", "RaftCore"],
            "TargetProbes": ["CProbes", "ClusterHealth", "RaftCore"], "CProbes": [],
            "HealthProbes": ["ClusterHealth"], "HealthChecks": ["ClusterHealth"],
            "NodeReplica": ["RaftCore", "ClusterHealth", "WireFormat"],
            "WireFormat": ["RaftCore", "ClusterHealth", "Zlib"],
            "MetricCatalog": ["ClusterHealth", "RaftCore", "Exposition", "Redaction"],
            "ScrapeRendering": ["MetricCatalog", "ClusterHealth", "RaftCore", "Exposition", "Zlib"],
            "ClusterHealth": ["RaftCore"], "Zlib": ["CZlib"], "CZlib": [],
            "ClusterSimulator": [
                "NodeReplica", "WireFormat", "RaftCore", "ClusterHealth", "HealthTwin", "ScenarioFiles", "ScrapeHistory",
            ],
            "ScenarioFiles": [],
            "HealthTwin": ["ClusterHealth", "RaftCore"],
            "FaultyFileSystem": ["CFaultyFileSystem", "LogStorage", "RaftCore"], "CFaultyFileSystem": [],
            "RealStoreSimulation": ["ClusterSimulator", "FaultyFileSystem", "LogStorage", "NodeReplica", "RaftCore"],
            "RaftCore": [], "Exposition": [], "StatusDocuments": [], "StatusPage": [], "ScrapeHistory": [],
        ]
    }()

    /// Programs of the laboratory: they may import what they measure.
    static func isLaboratory(_ target: String) -> Bool {
        ["quorum-simulator", "Benchmarking", "Fuzzers", "ClusterHarness", "TestTraits", "FlippedStores", "quorum-soak", "quorum-upgrade"]
            .contains(target)
            || target.hasPrefix("quorum-bench") || target.hasSuffix("Benchmark") || target.hasSuffix("Benchmarks")
    }

    /// No clock, no randomness, no disk, no network, no log: values in, values out.
    static let pure: Set = ["RaftCore", "ClusterHealth", "NodeReplica", "Exposition", "MetricCatalog", "StatusDocuments"]

    /// Who may write log lines.
    static let logging: Set = ["ClusterTransport", "MetricsServer", "LogStorage", "ExporterNode", "OperatorCommands", "quorum-exporter"]

    /// A module outside the project that only these targets may see.
    static let guarded: [String: Set<String>] = [
        "CZlib": ["Zlib"], "CCrypt": ["WebSecurity"], "CFaultyFileSystem": ["FaultyFileSystem"], "CCertificates": ["Certificates"],
        "CProbes": ["TargetProbes"],
        "GRDB": ["LogStorage"], "SQLite3": [],
        "SwiftProtobuf": ["WireFormat"], "Yams": ["ExporterConfiguration"], "CYaml": ["WatchList"],
        "ArgumentParser": ["OperatorCommands", "quorum-exporter"], "NIOSSL": ["ClusterTransport", "WebSecurity", "ExporterNode"],
        "NIOCore": ["ClusterTransport", "MetricsServer", "WebSecurity", "ExporterNode"],
        "NIOPosix": ["ClusterTransport", "MetricsServer", "WebSecurity", "ExporterNode"], "NIOHTTP1": ["MetricsServer"],
        "Logging": logging,
    ]

    /// Every import follows an arrow.
    static func importsFollowArrows(_ file: SourceFile) -> [Finding] {
        guard file.isProgram, let target = file.target, !isLaboratory(target) else { return [] }
        guard let allowed = arrows[target] else { return [Finding(file, "the target \(target) stands in no arrow")] }
        return file.imports.filter { arrows[$0] != nil && $0 != target && !allowed.contains($0) }
            .map { Finding(file, "\(target) may not import \($0)") }
    }

    /// Libraries stay behind the one target that was made for them.
    static func librariesStayBehindTheirTarget(_ file: SourceFile) -> [Finding] {
        guard file.isProgram, let target = file.target, !isLaboratory(target) else { return [] }
        return file.imports.filter { guarded[$0].map { !$0.contains(target) } ?? false }
            .map { Finding(file, "\(target) may not see \($0)") }
    }

    /// A pure target imports nothing from outside the project.
    static func pureTargetsImportOnlyPureOnes(_ file: SourceFile) -> [Finding] {
        guard isPure(file) else { return [] }
        return file.imports.filter { arrows[$0] == nil }.map { Finding(file, "a pure target may not import \($0)") }
    }

    /// Order of hashing differs from process to process, so pure code holds sorted collections.
    static func pureTargetsHoldNoHashedCollection(_ file: SourceFile) -> [Finding] {
        guard isPure(file) else { return [] }
        let named = #"\b(Set|Dictionary)\b\s*[<(.]"#
        let written = #"\[\s*[A-Za-z_.]+\s*:\s*[A-Za-z_.\[]+[\]?>\s,]*\]|\[:\]"#
        return file.findings(of: pattern(named + "|" + written), "a hashed collection")
    }

    /// Time and chance are passed in.
    static func pureTargetsReadNoClockAndDrawNoLots(_ file: SourceFile) -> [Finding] {
        guard isPure(file) else { return [] }
        let clocks = #"\bDate\(|\b(Continuous|Suspending)Clock\b|\bDispatchTime\b|\bclock_gettime\b|\bUUID\("#
        let lots = #"\.random\(|\.randomElement\(|\.shuffled\(|\.shuffle\(|\bSystemRandomNumberGenerator\b"#
        return file.findings(of: pattern(clocks), "reads a clock or makes an identity of its own")
            + file.findings(of: pattern(lots), "draws its own randomness")
    }

    /// Pure code waits for nothing.
    static func pureTargetsAreSynchronous(_ file: SourceFile) -> [Finding] {
        guard isPure(file) else { return [] }
        return file.findings(of: pattern(#"\b(async|await|actor)\b"#), "waits, or holds an actor")
    }

    /// Log lines are written where bytes move, never where decisions are made.
    static func logLinesOnlyInTargetsThatDoInputAndOutput(_ file: SourceFile) -> [Finding] {
        guard file.isProgram, let target = file.target, !logging.contains(target), !isLaboratory(target) else { return [] }
        return file.findings(of: pattern(#"\bLogger\b|\blogger\."#), "\(target) may not log")
    }

    /// HTTP is given its routes as values.
    static func theServerKnowsNeitherRaftNorHealth(_ file: SourceFile) -> [Finding] {
        guard file.isProgram, file.target == "MetricsServer" else { return [] }
        let names = #"\b(Raft\w*|NodeID|Term|LogIndex|Replica\w*|ClusterHealth\w*|MemberState|Membership|leader\w*|isLeader)\b"#
        return file.findings(of: pattern(names), "names consensus or health")
    }

    /// Only the composition root starts what outlives a call.
    static func onlyTheNodeStartsTasks(_ file: SourceFile) -> [Finding] {
        guard file.isProgram, let target = file.target, target != "ExporterNode", !isLaboratory(target) else { return [] }
        let start = pattern(#"\bTask\s*(<[^>]*>)?\s*(\([^)]*\))?\s*\{|\bTask\.(detached|immediate)\b|\bTask\.init\b"#)
        return file.findings(of: start, "starts a task that outlives its call")
    }

    private static func isPure(_ file: SourceFile) -> Bool { file.isProgram && pure.contains(file.target ?? "") }
}
