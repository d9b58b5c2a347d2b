/// What SwiftPM cannot check about the modules, as rules over one file's text.
enum Architecture {
    /// No clock, no randomness, no disk, no network, no log: values in, values out.
    static let pure: Set = [
        "RaftCore", "ClusterHealth", "Alerting", "ProbeScheduling", "NodeReplica", "Exposition", "MetricCatalog", "StatusDocuments",
        "Diagnostics", "Findings", "CSHA256",
    ]

    /// Who may write log lines.
    static let logging: Set = [
        "Logging", "ClusterTransport", "MetricsServer", "LogStorage", "ExporterNode", "OperatorCommands", "quorum-exporter",
    ]

    /// A library, or a module around one, that only these targets may see.
    static let guarded: [String: Set<String>] = [
        "CZlib": ["Zlib"], "CCrypt": ["WebSecurity"], "CCertificates": ["Certificates"],
        "CEpoll": ["EventLoops"], "CProbeTLS": ["ProbeRuntime"], "CResolver": ["NameResolution"], "CDNSMessages": ["DNSMessages"],
        "CRE2": ["RegularExpressions"], "CNghttp2": ["ProbeHTTP"], "CRequestParser": ["MetricsServer"], "CSockets": ["Streams"],
        "CSQLite": ["SQLite"], "SQLite": ["LogStorage", "EventRecord", "ResponseHistory"], "CYaml": ["DocumentFiles"],
        "Protobuf": ["WireFormat", "ProbeKinds"], "CSHA256": ["ClusterHealth"],
        "CommandParsing": ["OperatorCommands", "DemoCluster", "quorum-exporter"],
        "CTLS": ["TLS"], "TLS": ["Streams", "ProbeRuntime", "ClusterTransport", "MetricsServer", "WebSecurity"],
        "Streams": ["ClusterTransport", "MetricsServer", "ExporterNode"],
        "Logging": logging,
    ]

    /// Libraries stay behind the one target that was made for them.
    static func librariesStayBehindTheirTarget(_ file: SourceFile) -> [Violation] {
        guard file.isProgram, let target = file.target else { return [] }
        return file.imports.filter { guarded[$0].map { !$0.contains(target) } ?? false }
            .map { Violation(file, "\(target) may not see \($0)") }
    }

    /// A pure target imports only pure ones, and the wire format.
    static func pureTargetsImportOnlyPureOnes(_ file: SourceFile) -> [Violation] {
        guard isPure(file) else { return [] }
        return file.imports.filter { !pure.contains($0) && $0 != "WireFormat" }.map {
            Violation(file, "a pure target may not import \($0)")
        }
    }

    /// Order of hashing differs from process to process, so pure code holds sorted collections.
    static func pureTargetsHoldNoHashedCollection(_ file: SourceFile) -> [Violation] {
        guard isPure(file) else { return [] }
        let named = #"\b(Set|Dictionary)\b\s*[<(.]"#
        let written = #"\[\s*(?!keyPath:)[A-Za-z_.]+\s*:\s*[A-Za-z_.\[]+[\]?>\s,]*\]|\[:\]"#
        return file.violations(of: pattern(named + "|" + written), "a hashed collection")
    }

    /// Time and chance are passed in.
    static func pureTargetsReadNoClockAndDrawNoLots(_ file: SourceFile) -> [Violation] {
        guard isPure(file) else { return [] }
        let clocks = #"\bDate\(|\b(Continuous|Suspending)Clock\b|\bDispatchTime\b|\bclock_gettime\b|\bUUID\("#
        let lots = #"\.random\(|\.randomElement\(|\.shuffled\(|\.shuffle\(|\bSystemRandomNumberGenerator\b"#
        return file.violations(of: pattern(clocks), "reads a clock or makes an identity of its own")
            + file.violations(of: pattern(lots), "draws its own randomness")
    }

    /// Pure code waits for nothing.
    static func pureTargetsAreSynchronous(_ file: SourceFile) -> [Violation] {
        guard isPure(file) else { return [] }
        return file.violations(of: pattern(#"\b(async|await|actor)\b"#), "waits, or holds an actor")
    }

    /// Before Swift 6.4, the runtime can read the task of an `async let` after its parent has freed it. Source: swiftlang/swift#89883.
    static func theProgramHasNoAsyncLet(_ file: SourceFile) -> [Violation] {
        guard file.isProgram else { return [] }
        return file.violations(of: pattern(#"\basync\s+let\b"#), "async let can crash the process; use a task group")
    }

    /// Log lines are written where bytes move, never where decisions are made.
    static func logLinesOnlyInTargetsThatDoInputAndOutput(_ file: SourceFile) -> [Violation] {
        guard file.isProgram, let target = file.target, !logging.contains(target) else { return [] }
        return file.violations(of: pattern(#"\bLogger\b|\blogger\."#), "\(target) may not log")
    }

    /// HTTP is given its routes as values.
    static func theServerKnowsNeitherRaftNorHealth(_ file: SourceFile) -> [Violation] {
        guard file.isProgram, file.target == "MetricsServer" else { return [] }
        let names = #"\b(Raft\w*|NodeID|Term|LogIndex|Replica\w*|ClusterHealth\w*|MemberState|Membership|leader\w*|isLeader)\b"#
        return file.violations(of: pattern(names), "names consensus or health")
    }

    /// Only the composition root starts what outlives a call.
    static func onlyTheNodeStartsTasks(_ file: SourceFile) -> [Violation] {
        guard file.isProgram, let target = file.target, target != "ExporterNode" else { return [] }
        let start = pattern(#"\bTask\s*(<[^>]*>)?\s*(\([^)]*\))?\s*\{|\bTask\.(detached|immediate)\b|\bTask\.init\b"#)
        return file.violations(of: start, "starts a task that outlives its call")
    }

    private static func isPure(_ file: SourceFile) -> Bool { file.isProgram && pure.contains(file.target ?? "") }
}
