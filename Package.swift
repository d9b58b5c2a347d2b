// swift-tools-version: 6.2
import PackageDescription

// The target graph is the architecture: an arrow that is not in this table cannot be imported.
//
// QUORUM_PURE=1 keeps only the targets that need no package besides the toolchain, so that their tests run from cold in seconds.
// QUORUM_ONLY=A,B keeps only the named targets, what they need and their tests.
// QUORUM_TEST_MAIN=1 gives the tests the entry point in Tests/EntryPoint: they can then be built without an index of the sources.

/// One target of ours: its name, the targets it may import, and the library products it may import as (product, package).
struct Module {
    let name: String
    let uses: [String]
    let products: [(name: String, package: String)]
    let kind: Kind

    enum Kind { case library, executable, systemLibrary, c, test }

    init(_ name: String, _ uses: [String] = [], products: [(String, String)] = [], kind: Kind = .library) {
        self.name = name
        self.uses = uses
        self.products = products.map { (name: $0.0, package: $0.1) }
        self.kind = kind
    }
}

let nio = [("NIOCore", "swift-nio"), ("NIOPosix", "swift-nio"), ("NIOConcurrencyHelpers", "swift-nio")]
let log = [("Logging", "swift-log")]
let lifecycle = [("ServiceLifecycle", "swift-service-lifecycle"), ("UnixSignals", "swift-service-lifecycle")]
let tls = [("NIOSSL", "swift-nio-ssl")]

/// Products that no target imports. A version only applies to a package of which a target uses a product.
let fixed = [
    ("AsyncAlgorithms", "swift-async-algorithms"), ("Atomics", "swift-atomics"), ("DequeModule", "swift-collections"),
    ("SystemPackage", "swift-system"),
]

let pure: [Module] = [
    Module("RaftCore"),
    Module("ClusterHealth", ["RaftCore"]),
    // The verdict and the view a second time, written from their descriptions alone. Tests and the simulator compare them.
    Module("HealthTwin", ["ClusterHealth", "RaftCore"]),
    Module("Exposition"),
    Module("StatusDocuments"),
    Module("StatusPage"),
    Module("Redaction"),
    Module("RedactionTests", ["Redaction"], kind: .test),
    Module("MetricCatalog", ["ClusterHealth", "RaftCore", "Exposition", "Redaction"]),
    Module("CZlib", kind: .systemLibrary),
    Module("Zlib", ["CZlib"]),
    Module("ScrapeRendering", ["MetricCatalog", "ClusterHealth", "RaftCore", "Exposition", "Zlib"]),
    Module("CCrypt", kind: .systemLibrary),
    // Scenarios as text: their commands, and the transcripts that are compared.
    Module("ScenarioFiles"),
    Module("RaftCoreTests", ["RaftCore", "ScenarioFiles"], kind: .test),
    Module("ClusterHealthTests", ["ClusterHealth", "HealthTwin", "RaftCore"], kind: .test),
    Module("ExpositionTests", ["Exposition"], kind: .test),
    Module("MetricCatalogTests", ["MetricCatalog", "ClusterHealth", "RaftCore", "Exposition"], kind: .test),
    Module("StatusDocumentsTests", ["StatusDocuments"], kind: .test),
    Module("ZlibTests", ["Zlib"], kind: .test),
    Module(
        "ScrapeRenderingTests", ["ScrapeRendering", "MetricCatalog", "ClusterHealth", "RaftCore", "Exposition", "Zlib"], kind: .test),
    Module("AlertRuleTests", ["MetricCatalog", "Exposition"], kind: .test),
    Module("TidyTests", kind: .test),
]

let heavy: [Module] = [
    Module("WireFormat", ["RaftCore", "ClusterHealth", "Zlib"], products: [("SwiftProtobuf", "swift-protobuf")]),
    Module("NodeReplica", ["RaftCore", "ClusterHealth", "WireFormat"]),
    Module("LogStorage", ["WireFormat", "RaftCore"], products: [("GRDB", "GRDB.swift")]),
    // Signs by the TLS library inside NIOSSL, which is in the program anyway. swift-certificates would bring a second one to build.
    Module("CCertificates", products: tls, kind: .c),
    Module("Certificates", ["CCertificates"]),
    Module(
        "ClusterTransport", ["Certificates", "NodeReplica", "WireFormat", "RaftCore"],
        products: nio + tls + log),
    Module("HealthProbes", ["ClusterHealth"]),
    // What thousands of short connections need from C, because as channels of NIO they cost too much: epoll, TLS by the library inside
    // NIOSSL, and c-ares, which looks all names up at once, where the C library needs a thread for each.
    Module("CProbes", products: tls, kind: .c),
    Module("TargetProbes", ["CProbes", "ClusterHealth", "RaftCore"]),
    Module(
        "MetricsServer", ["Exposition", "WebSecurity"],
        products: nio + log + lifecycle + fixed + [("NIOHTTP1", "swift-nio")]),
    Module("WebSecurity", ["CCrypt", "ExporterConfiguration"], products: nio + tls + [("NIOTLS", "swift-nio")]),
    Module("WebSecurityTests", ["WebSecurity", "ExporterConfiguration"], kind: .test),
    Module("ExporterConfiguration", ["Redaction"], products: [("Yams", "Yams")]),
    Module("WatchList", ["ClusterHealth", "Redaction"], products: [("Yams", "Yams")]),
    Module(
        "ExporterNode",
        [
            "MetricsServer", "ClusterTransport", "LogStorage", "HealthProbes", "NodeReplica", "WireFormat", "MetricCatalog",
            "ClusterHealth", "RaftCore", "Exposition", "ScrapeRendering", "StatusDocuments", "StatusPage", "ExporterConfiguration",
            "WebSecurity", "WatchList", "TargetProbes", "Redaction",
        ],
        products: nio + log + lifecycle),
    Module(
        "OperatorCommands", ["Certificates", "StatusDocuments", "ExporterConfiguration", "WatchList", "ClusterHealth"],
        products: [("ArgumentParser", "swift-argument-parser")]),
    Module(
        "DemoCluster", ["OperatorCommands", "StatusDocuments", "ExporterConfiguration"],
        products: [("ArgumentParser", "swift-argument-parser")]),
    // What only C learns when a process starts: its arguments where /proc is not mounted, and which standard descriptors are missing.
    Module("CProcessStart", kind: .c),
    Module(
        "quorum-exporter", ["ExporterNode", "OperatorCommands", "DemoCluster", "ExporterConfiguration", "CProcessStart", "Redaction"],
        products: [("ArgumentParser", "swift-argument-parser")], kind: .executable),
    Module("WireFormatTests", ["WireFormat", "RaftCore", "ClusterHealth"], kind: .test),
    Module("NodeReplicaTests", ["NodeReplica", "WireFormat", "RaftCore", "ClusterHealth"], kind: .test),
    Module(
        "LogStorageTests", ["LogStorage", "FaultyFileSystem", "WireFormat", "ClusterHealth", "RaftCore", "Zlib"],
        products: [("GRDB", "GRDB.swift")], kind: .test),
    Module(
        "ClusterTransportTests",
        ["TestTraits", "ClusterHarness", "Certificates", "ClusterTransport", "NodeReplica", "WireFormat", "RaftCore"],
        products: nio + tls + log, kind: .test),
    Module("HealthProbesTests", ["HealthProbes", "ClusterHealth"], kind: .test),
    Module("TargetProbesTests", ["TargetProbes", "Certificates", "ClusterHealth", "RaftCore"], kind: .test),
    Module(
        "MetricsServerTests", ["MetricsServer", "Exposition", "Zlib"],
        products: nio + log + lifecycle, kind: .test),
    Module("ExporterConfigurationTests", ["ExporterConfiguration"], kind: .test),
    Module("WatchListTests", ["WatchList", "ClusterHealth"], kind: .test),
    Module("CommandFixtures", ["OperatorCommands", "StatusDocuments"]),
    Module(
        "DemoClusterTests", ["DemoCluster", "OperatorCommands", "CommandFixtures", "StatusDocuments", "ExporterConfiguration"],
        products: [("ArgumentParser", "swift-argument-parser")], kind: .test),
    Module(
        "OperatorCommandsTests", ["OperatorCommands", "CommandFixtures", "Certificates", "StatusDocuments", "ExporterConfiguration"],
        products: [("ArgumentParser", "swift-argument-parser")], kind: .test),
    Module(
        "ExporterNodeTests",
        [
            "ExporterNode", "ClusterTransport", "LogStorage", "NodeReplica", "ClusterHealth", "RaftCore", "WireFormat", "MetricCatalog",
            "ExporterConfiguration", "StatusDocuments", "WatchList", "TargetProbes", "MetricsServer", "ScrapeRendering", "Exposition",
            "HealthProbes",
        ],
        products: nio + log + lifecycle + [("NIOHTTP1", "swift-nio")], kind: .test),
    // Files in memory beneath SQLite that tear, lose and rot as disks do: what the real store must survive is done to it by the million.
    Module("CFaultyFileSystem", kind: .c),
    Module("FaultyFileSystem", ["CFaultyFileSystem", "LogStorage", "RaftCore"]),
    Module(
        "FaultyFileSystemTests", ["FaultyFileSystem", "RaftCore"], products: [("GRDB", "GRDB.swift")], kind: .test),
    Module(
        "ClusterSimulator", ["NodeReplica", "WireFormat", "RaftCore", "ClusterHealth", "HealthTwin", "ScenarioFiles", "ScrapeHistory"]),
    // Production's own store in the simulated machines, apart from the simulator so that the latter needs neither SQLite nor a disk.
    Module("RealStoreSimulation", ["ClusterSimulator", "FaultyFileSystem", "LogStorage", "NodeReplica", "RaftCore"]),
    Module("RealStoreSimulationTests", ["RealStoreSimulation", "ClusterSimulator", "NodeReplica", "RaftCore"], kind: .test),
    Module(
        "quorum-simulator", ["ClusterSimulator", "RealStoreSimulation", "ScenarioFiles", "NodeReplica", "RaftCore"], kind: .executable),
    Module(
        "ClusterSimulatorTests",
        ["ClusterSimulator", "ScenarioFiles", "NodeReplica", "WireFormat", "RaftCore", "ClusterHealth", "quorum-simulator"], kind: .test),
    Module("ScrapeHistory"),
    Module("ScrapeHistoryTests", ["ScrapeHistory"], kind: .test),
    Module("ClusterHarness", ["ScrapeHistory"]),
    // Apart from the harness so that programs need no testing library.
    Module("TestTraits", ["ClusterHarness"]),
    Module("StatusPageTests", ["StatusPage", "StatusDocuments", "ClusterHarness"], kind: .test),
    Module("FlippedStores", ["ClusterHarness", "ScrapeHistory"], products: [("GRDB", "GRDB.swift")]),
    Module(
        "quorum-lab",
        [
            "ClusterHarness", "FlippedStores", "ScrapeHistory", "ClusterTransport", "LogStorage", "NodeReplica", "WireFormat", "RaftCore",
            "ClusterHealth", "TargetProbes", "ScrapeRendering", "MetricCatalog", "Exposition",
        ],
        products: nio + log + [("ArgumentParser", "swift-argument-parser")], kind: .executable),
    Module(
        "EndToEndTests",
        [
            "TestTraits", "FlippedStores", "ClusterHarness", "ScrapeHistory", "LogStorage", "NodeReplica", "WireFormat", "RaftCore",
            "ExporterConfiguration", "MetricCatalog", "StatusDocuments", "Zlib",
        ], kind: .test),
]

let entryPoint = Module("EntryPointTests", kind: .test)

/// Targets that are no part of the program. Their sources are in `Sources/Laboratory`.
let laboratory: Set = [
    "HealthTwin", "ScenarioFiles", "ClusterSimulator", "RealStoreSimulation", "quorum-simulator", "CFaultyFileSystem", "FaultyFileSystem",
    "FlippedStores", "ScrapeHistory", "ClusterHarness", "TestTraits", "quorum-lab", "CommandFixtures",
]

/// The reason for each package in one sentence. The pure targets need none.
///
/// Versions are exact, so that a fresh clone builds the same program next year.
let packages: [(name: String, dependency: Package.Dependency)] = [
    // Event loops and sockets for the members' connections and for the driver's executor, and HTTP/1.1 for the web side.
    ("swift-nio", .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2")),
    // Mutual TLS between members, and TLS for the web port.
    ("swift-nio-ssl", .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6")),
    // Frames, entries and rows whose unknown fields survive a rolling upgrade.
    ("swift-protobuf", .package(url: "https://github.com/apple/swift-protobuf", exact: "1.39.0")),
    // SQLite with transactions, torn writes and directory syncs solved.
    ("GRDB.swift", .package(url: "https://github.com/groue/GRDB.swift", exact: "7.10.0")),
    // YAML whose nodes carry line and column, so that a mistake can be pointed at.
    ("Yams", .package(url: "https://github.com/jpsim/Yams", exact: "6.2.2")),
    // The command line: flags, help and completion.
    ("swift-argument-parser", .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2")),
    // Starts services in order and stops them in reverse.
    ("swift-service-lifecycle", .package(url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0")),
    // The logging interface that the libraries above already speak.
    ("swift-log", .package(url: "https://github.com/apple/swift-log", exact: "1.16.2")),
    // The libraries above are built on these four. They are named here only to fix their versions.
    ("swift-async-algorithms", .package(url: "https://github.com/apple/swift-async-algorithms", exact: "1.1.4")),
    ("swift-atomics", .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0")),
    ("swift-collections", .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0")),
    ("swift-system", .package(url: "https://github.com/apple/swift-system", exact: "1.8.1")),
]

/// CI sets `QUORUM_WARNINGS=error`. Elsewhere a later compiler may warn of new things, and the program must still build.
let warnings: [SwiftSetting] = Context.environment["QUORUM_WARNINGS"] == "error" ? [.treatAllWarnings(as: .error)] : []

let settings: [SwiftSetting] =
    warnings + [
        .swiftLanguageMode(.v6),
        .strictMemorySafety(),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
    ]

/// The modules this build keeps.
func selected() -> [Module] {
    let all = pure + heavy + (Context.environment["QUORUM_TEST_MAIN"] == "1" ? [entryPoint] : [])
    if Context.environment["QUORUM_PURE"] == "1" { return pure }
    guard let only = Context.environment["QUORUM_ONLY"] else { return all }
    var kept = Set(only.split(separator: ",").map(String.init))
    for name in kept { kept.insert(name + "Tests") }
    var grew = true
    while grew {
        let more = all.filter { kept.contains($0.name) }.flatMap(\.uses).filter { !kept.contains($0) }
        kept.formUnion(more)
        grew = !more.isEmpty
    }
    return all.filter { kept.contains($0.name) }
}

/// The files that become part of the program.
func embedded(in module: Module) -> [Resource] {
    switch module.name {
    // A link to docs/runbooks.md, which every node serves.
    case "ExporterNode": return [.embedInCode("Resources/runbooks.md")]
    // The page's markup, style and scripts.
    case "StatusPage":
        let files = ["page.html", "page.css", "tools.js", "history.js", "members.js", "details.js", "targets.js", "page.js"]
        return files.map { .embedInCode("Resources/\($0)") }
    default: return []
    }
}

func target(of module: Module) -> Target {
    let dependencies =
        module.uses.map { Target.Dependency.target(name: $0) }
        + module.products.map { Target.Dependency.product(name: $0.name, package: $0.package) }
    let path = laboratory.contains(module.name) ? "Sources/Laboratory/\(module.name)" : nil
    switch module.kind {
    case .library:
        // The one target with a file that is not Swift: the schema that its generated code comes from.
        let exclude = module.name == "WireFormat" ? ["Protocol"] : []
        return .target(
            name: module.name, dependencies: dependencies, path: path, exclude: exclude, resources: embedded(in: module),
            swiftSettings: settings)
    case .executable: return .executableTarget(name: module.name, dependencies: dependencies, path: path, swiftSettings: settings)
    case .c:
        let libraries = ["CFaultyFileSystem": "sqlite3", "CProbes": "cares"]
        return .target(
            name: module.name, dependencies: dependencies, path: path, linkerSettings: libraries[module.name].map { [.linkedLibrary($0)] })
    case .systemLibrary:
        let (library, package) = module.name == "CZlib" ? ("zlib", "zlib1g-dev") : ("libcrypt", "libcrypt-dev")
        return .systemLibrary(name: module.name, pkgConfig: library, providers: [.apt([package])])
    case .test:
        // Read by path: expected scrapes, scenarios with their transcripts, and bytes of earlier builds.
        let folders = [
            "MetricCatalogTests": ["Golden"], "RaftCoreTests": ["Scenarios"], "ClusterSimulatorTests": ["Stories"],
            "WireFormatTests": ["Fixtures"], "LogStorageTests": ["Fixtures"], "EndToEndTests": ["Compatibility"],
        ]
        let exclude = folders[module.name] ?? []
        let path = module.name == entryPoint.name ? "Tests/EntryPoint/\(module.name)" : nil
        return .testTarget(name: module.name, dependencies: dependencies, path: path, exclude: exclude, swiftSettings: settings)
    }
}

let modules = selected()
let neededPackages = Set(modules.flatMap { $0.products.map(\.package) })

let package = Package(
    name: "quorum-exporter",
    dependencies: packages.filter { neededPackages.contains($0.name) }.map(\.dependency),
    targets: modules.map(target(of:))
)
