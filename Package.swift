// swift-tools-version: 6.2
import PackageDescription

let features: [String] = ["ExistentialAny", "InternalImportsByDefault", "MemberImportVisibility"]
let strict: [SwiftSetting] = [.strictMemorySafety()] + features.map { .enableUpcomingFeature($0) }

/// For the modules in which tests spend most of their CPU time. `make` optimises them, and plain `swift build` keeps them debuggable.
let hot = strict + (Context.environment["QUORUM_OPTIMISE"] == "1" ? [.unsafeFlags(["-O"])] : [])

/// `make` sets it. `Context.gitInformation` would go stale, because SwiftPM caches this manifest across commits.
let commit = Context.environment["QUORUM_COMMIT"] ?? ""

func embedded(_ name: String) -> Resource { .embedInCode("Resources/\(name)") }
func nio(_ name: String) -> Target.Dependency { .product(name: name, package: "swift-nio") }
let (nioCore, nioPosix, nioConcurrencyHelpers) = (nio("NIOCore"), nio("NIOPosix"), nio("NIOConcurrencyHelpers"))
let (nioHTTP1, nioEmbedded, nioTLS) = (nio("NIOHTTP1"), nio("NIOEmbedded"), nio("NIOTLS"))
let nioHTTP2: Target.Dependency = .product(name: "NIOHTTP2", package: "swift-nio-http2")
let nioSSL: Target.Dependency = .product(name: "NIOSSL", package: "swift-nio-ssl")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let serviceLifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let unixSignals: Target.Dependency = .product(name: "UnixSignals", package: "swift-service-lifecycle")
let swiftProtobuf: Target.Dependency = .product(name: "SwiftProtobuf", package: "swift-protobuf")
let grdb: Target.Dependency = .product(name: "GRDB", package: "GRDB.swift")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")
let x509: Target.Dependency = .product(name: "X509", package: "swift-certificates")
let asn1: Target.Dependency = .product(name: "SwiftASN1", package: "swift-asn1")
let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
/// No target imports these. A version applies only to a package of which a target uses a product.
let pinned: [Target.Dependency] = [
    .product(name: "AsyncAlgorithms", package: "swift-async-algorithms"), .product(name: "Atomics", package: "swift-atomics"),
    .product(name: "DequeModule", package: "swift-collections"), .product(name: "SystemPackage", package: "swift-system"),
    .product(name: "Crypto", package: "swift-crypto"),
]

/// These need no other package.
let coreTargets: [Target] = [
    // Consensus
    .target(name: "RaftCore", path: "Sources/Consensus/RaftCore", swiftSettings: hot),
    .testTarget(
        name: "RaftCoreTests", dependencies: ["RaftCore", "ScenarioFiles"], path: "Tests/Consensus/RaftCoreTests", exclude: ["Scenarios"]),

    // Health
    .target(name: "ClusterHealth", dependencies: ["RaftCore"], path: "Sources/Health/ClusterHealth", swiftSettings: hot),
    .target(
        name: "Alerting", dependencies: ["ClusterHealth", "RaftCore", "Redaction", "StatusDocuments"], path: "Sources/Health/Alerting",
        swiftSettings: hot),
    .testTarget(
        name: "AlertingTests", dependencies: ["Alerting", "ClusterHealth", "RaftCore", "StatusDocuments", "TestSupport"],
        path: "Tests/Health/AlertingTests"),
    .testTarget(
        name: "ClusterHealthTests", dependencies: ["ClusterHealth", "HealthTwin", "ProbeScheduling", "RaftCore"],
        path: "Tests/Health/ClusterHealthTests"),

    // Probing
    .target(
        name: "ProbeScheduling", dependencies: ["ClusterHealth", "RaftCore"], path: "Sources/Probing/ProbeScheduling", swiftSettings: hot),

    // Metrics
    .target(name: "Exposition", path: "Sources/Metrics/Exposition", swiftSettings: hot),
    .target(
        name: "MetricCatalog", dependencies: ["ClusterHealth", "Exposition", "RaftCore", "Redaction"],
        path: "Sources/Metrics/MetricCatalog", swiftSettings: hot),
    .target(
        name: "ScrapeRendering", dependencies: ["ClusterHealth", "Exposition", "MetricCatalog", "RaftCore", "Zlib"],
        path: "Sources/Metrics/ScrapeRendering", swiftSettings: hot),
    .testTarget(
        name: "AlertRuleTests",
        dependencies: ["Alerting", "ClusterHealth", "Exposition", "MetricCatalog", "RaftCore", "StatusDocuments", "TestSupport"],
        path: "Tests/Metrics/AlertRuleTests"),
    .testTarget(name: "ExpositionTests", dependencies: ["Exposition", "TestSupport"], path: "Tests/Metrics/ExpositionTests"),
    .testTarget(
        name: "MetricCatalogTests", dependencies: ["ClusterHealth", "Exposition", "MetricCatalog", "RaftCore", "TestSupport"],
        path: "Tests/Metrics/MetricCatalogTests", exclude: ["Golden"]),
    .testTarget(
        name: "ScrapeRenderingTests",
        dependencies: ["ClusterHealth", "Exposition", "MetricCatalog", "RaftCore", "ScrapeRendering", "Zlib"],
        path: "Tests/Metrics/ScrapeRenderingTests"),

    // Web
    .target(name: "StatusDocuments", path: "Sources/Web/StatusDocuments"),
    .testTarget(name: "StatusDocumentsTests", dependencies: ["StatusDocuments"], path: "Tests/Web/StatusDocumentsTests"),

    // Support
    .systemLibrary(name: "CZlib", path: "Sources/Support/CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
    .target(name: "Redaction", path: "Sources/Support/Redaction"),
    .target(name: "Zlib", dependencies: ["CZlib"], path: "Sources/Support/Zlib"),
    .testTarget(name: "RedactionTests", dependencies: ["Redaction"], path: "Tests/Support/RedactionTests"),
    .testTarget(name: "TidyTests", dependencies: ["TestSupport"], path: "Tests/Support/TidyTests"),
    .testTarget(name: "ZlibTests", dependencies: ["TestSupport", "Zlib"], path: "Tests/Support/ZlibTests"),

    // Laboratory
    .target(name: "HealthTwin", dependencies: ["ClusterHealth", "RaftCore"], path: "Sources/Laboratory/HealthTwin", swiftSettings: hot),
    .target(name: "ScenarioFiles", path: "Sources/Laboratory/ScenarioFiles"),
    .target(name: "TestSupport", path: "Sources/Laboratory/TestSupport"),
]

let otherTargets: [Target] = [
    // Consensus
    .target(name: "ClusterRecovery", dependencies: ["ClusterHealth", "RaftCore", "WireFormat"], path: "Sources/Consensus/ClusterRecovery"),
    .target(
        name: "ClusterTransport",
        dependencies: [
            "Certificates", "NodeReplica", "RaftCore", "WireFormat", logging, nioConcurrencyHelpers, nioCore, nioPosix, nioSSL, x509,
        ], path: "Sources/Consensus/ClusterTransport", swiftSettings: hot),
    .target(name: "LogStorage", dependencies: ["RaftCore", "WireFormat", grdb], path: "Sources/Consensus/LogStorage", swiftSettings: hot),
    .target(
        name: "NodeReplica", dependencies: ["ClusterHealth", "RaftCore", "WireFormat"], path: "Sources/Consensus/NodeReplica",
        swiftSettings: hot),
    .target(
        name: "WireFormat", dependencies: ["ClusterHealth", "RaftCore", swiftProtobuf], path: "Sources/Consensus/WireFormat",
        exclude: ["Protocol"], swiftSettings: hot),
    .testTarget(
        name: "ClusterRecoveryTests", dependencies: ["ClusterHealth", "ClusterRecovery", "RaftCore", "TestSupport", "WireFormat"],
        path: "Tests/Consensus/ClusterRecoveryTests"),
    .testTarget(
        name: "ClusterTransportTests",
        dependencies: [
            "Certificates", "ClusterHarness", "ClusterTransport", "NodeReplica", "RaftCore", "TestSupport", "TestTraits", "WireFormat",
            logging, nioConcurrencyHelpers, nioCore, nioPosix, nioSSL,
        ], path: "Tests/Consensus/ClusterTransportTests"),
    .testTarget(
        name: "LogStorageTests", dependencies: ["ClusterHealth", "FaultyFileSystem", "LogStorage", "RaftCore", "WireFormat", "Zlib", grdb],
        path: "Tests/Consensus/LogStorageTests", exclude: ["Fixtures"]),
    .testTarget(
        name: "NodeReplicaTests", dependencies: ["ClusterHealth", "NodeReplica", "RaftCore", "WireFormat"],
        path: "Tests/Consensus/NodeReplicaTests"),
    .testTarget(
        name: "WireFormatTests", dependencies: ["ClusterHealth", "RaftCore", "WireFormat"], path: "Tests/Consensus/WireFormatTests",
        exclude: ["Fixtures"]),

    // Health
    .target(
        name: "MaintenanceCalendar",
        dependencies: ["ClusterHealth", "DocumentFiles", "ProbeOptions", "RaftCore", "Redaction", "StatusDocuments"],
        path: "Sources/Health/MaintenanceCalendar"),
    .testTarget(
        name: "MaintenanceCalendarTests",
        dependencies: ["ClusterHealth", "MaintenanceCalendar", "ProbeOptions", "RaftCore", "StatusDocuments"],
        path: "Tests/Health/MaintenanceCalendarTests"),
    .target(name: "HealthProbes", dependencies: ["ClusterHealth"], path: "Sources/Health/HostCollectors"),
    .testTarget(
        name: "HealthProbesTests", dependencies: ["ClusterHealth", "HealthProbes", "TestSupport"], path: "Tests/Health/HostCollectorsTests"),

    // Probing
    .target(name: "CDNSMessages", path: "Sources/Probing/CDNSMessages", linkerSettings: [.linkedLibrary("resolv")]),
    .target(name: "CEpoll", path: "Sources/Support/CEpoll"),
    .target(name: "CProbeTLS", dependencies: [nioSSL], path: "Sources/Probing/CProbeTLS"),
    .target(name: "CResolver", path: "Sources/Probing/CResolver", linkerSettings: [.linkedLibrary("cares"), .linkedLibrary("resolv")]),
    .target(name: "DNSMessages", dependencies: ["CDNSMessages"], path: "Sources/Probing/DNSMessages"),
    .target(
        name: "NameResolution", dependencies: ["CResolver", "DNSMessages", "DocumentFiles", "EventLoops"],
        path: "Sources/Probing/NameResolution"),
    .target(
        name: "ProbeHTTP",
        dependencies: [
            "Addresses", "ClusterHealth", "NameResolution", "ProbeOptions", "ProbeRuntime", "Zlib", nioCore, nioEmbedded, nioHTTP2,
        ], path: "Sources/Probing/ProbeHTTP", swiftSettings: hot),
    .target(
        name: "ProbeKinds",
        dependencies: [
            "Addresses", "ClusterHealth", "DNSMessages", "DocumentFiles", "NameResolution", "ProbeHTTP", "ProbeOptions", "ProbeRuntime",
            "RaftCore", "RegularExpressions", "Zlib", nioCore, swiftProtobuf,
        ], path: "Sources/Probing/ProbeKinds"),
    .target(name: "EventLoops", dependencies: ["CEpoll"], path: "Sources/Support/EventLoops", swiftSettings: hot),
    .target(
        name: "ProbeOptions", dependencies: ["DocumentFiles", "Redaction", "RegularExpressions"], path: "Sources/Probing/ProbeOptions"),
    .target(
        name: "ProbeRuntime",
        dependencies: [
            "Addresses", "CProbeTLS", "ClusterHealth", "NameResolution", "EventLoops", "ProbeOptions", "RaftCore", "Redaction", nioCore,
        ], path: "Sources/Probing/ProbeRuntime", swiftSettings: hot),
    .target(
        name: "PrometheusTargets",
        dependencies: ["Addresses", "ClusterHealth", "DocumentFiles", "RaftCore", "Redaction", "RegularExpressions", "WatchList"],
        path: "Sources/Probing/PrometheusTargets"),
    .target(
        name: "TargetProbes",
        dependencies: ["ClusterHealth", "NameResolution", "ProbeKinds", "EventLoops", "ProbeRuntime", "ProbeScheduling", "RaftCore"],
        path: "Sources/Probing/TargetProbes", swiftSettings: hot),
    .target(
        name: "WatchList", dependencies: ["Addresses", "ClusterHealth", "DocumentFiles", "Redaction"], path: "Sources/Probing/WatchList"),
    .testTarget(
        name: "NameResolutionTests", dependencies: ["DNSMessages", "NameResolution", "EventLoops", "TestSupport"],
        path: "Tests/Probing/NameResolutionTests"),
    .testTarget(
        name: "ProbeHTTPTests", dependencies: ["Addresses", "ClusterHealth", "ProbeHTTP", "ProbeOptions", "RaftCore", "Zlib", nioCore],
        path: "Tests/Probing/ProbeHTTPTests"),
    .testTarget(
        name: "ProbeKindsTests", dependencies: ["Addresses", "ClusterHealth", "ProbeHTTP", "ProbeKinds", "ProbeOptions", "RaftCore"],
        path: "Tests/Probing/ProbeKindsTests"),
    .testTarget(name: "ProbeOptionsTests", dependencies: ["ProbeOptions"], path: "Tests/Probing/ProbeOptionsTests"),
    .testTarget(
        name: "PrometheusTargetsTests", dependencies: ["ClusterHealth", "PrometheusTargets"], path: "Tests/Probing/PrometheusTargetsTests"),
    .testTarget(
        name: "TargetProbesTests",
        dependencies: [
            "Addresses", "Certificates", "ClusterHealth", "NameResolution", "ProbeKinds", "EventLoops", "ProbeOptions", "ProbeRuntime",
            "RaftCore", "TargetProbes", "TestSupport", nioCore, nioHTTP1, nioHTTP2, nioPosix,
        ], path: "Tests/Probing/TargetProbesTests"),
    .testTarget(
        name: "WatchListTests", dependencies: ["Addresses", "ClusterHealth", "DocumentFiles", "WatchList"],
        path: "Tests/Probing/WatchListTests"),

    // Web
    .target(
        name: "MetricsServer",
        dependencies: ["Exposition", "WebSecurity", logging, nioConcurrencyHelpers, nioCore, nioHTTP1, nioPosix, serviceLifecycle] + pinned,
        path: "Sources/Web/MetricsServer", swiftSettings: hot),
    .target(
        name: "PublicPage", dependencies: ["StatusDocuments"], path: "Sources/Web/PublicPage",
        resources: ["css", "html", "js"].map { .embedInCode("Resources/public.\($0)") }),
    .target(
        name: "StatusPage", path: "Sources/Web/StatusPage",
        resources: [
            "arrows.js", "details.js", "feed.js", "filters.js", "findings.js", "grid.js", "history.js", "list.js", "members.js",
            "page.css", "page.html", "page.js", "planned.js", "report.js", "silences.js", "target.js", "targets.js", "tools.js",
            "uptime.js",
        ].map(embedded)),
    .target(
        name: "WebSecurity",
        dependencies: [
            "Certificates", "CCrypt", "ExporterConfiguration", nioConcurrencyHelpers, nioCore, nioPosix, nioSSL, nioTLS, asn1, x509,
        ], path: "Sources/Web/WebSecurity"),
    .testTarget(
        name: "MetricsServerTests",
        dependencies: [
            "Exposition", "MetricsServer", "TestSupport", "Zlib", logging, nioConcurrencyHelpers, nioCore, nioPosix, serviceLifecycle,
        ], path: "Tests/Web/MetricsServerTests"),
    .testTarget(
        name: "StatusPageTests", dependencies: ["ClusterHarness", "StatusDocuments", "StatusPage", "TestSupport"],
        path: "Tests/Web/StatusPageTests"),
    .testTarget(name: "WebSecurityTests", dependencies: ["ExporterConfiguration", "WebSecurity"], path: "Tests/Web/WebSecurityTests"),

    // App
    .target(
        name: "DemoCluster", dependencies: ["CSpawn", "ExporterConfiguration", "OperatorCommands", "StatusDocuments", argumentParser],
        path: "Sources/App/DemoCluster"),
    .target(
        name: "ExporterConfiguration", dependencies: ["Alerting", "ClusterHealth", "DocumentFiles", "Redaction", "WatchList"],
        path: "Sources/App/ExporterConfiguration"),
    .target(
        name: "ExporterNode",
        dependencies: [
            "Addresses", "Alerting", "CCommit", "Certificates", "ClusterHealth", "ClusterRecovery", "ClusterTransport", "DocumentFiles",
            "ExporterConfiguration", "Exposition", "HealthProbes", "LogStorage", "MaintenanceCalendar", "MetricCatalog", "MetricsServer",
            "NameResolution", "NodeReplica", "ProbeHTTP", "ProbeKinds", "ProbeOptions", "ProbeRuntime", "PrometheusTargets", "PublicPage",
            "RaftCore", "Redaction", "RegularExpressions", "ScrapeRendering", "StatusDocuments", "StatusPage", "TargetProbes", "WatchList",
            "WebSecurity", "WireFormat", "Zlib", logging, nioConcurrencyHelpers, nioCore, nioPosix, serviceLifecycle, unixSignals,
        ], path: "Sources/App/ExporterNode", resources: [.embedInCode("Resources/runbooks.md")]),
    .target(
        name: "OperatorCommands",
        dependencies: [
            "Addresses", "Certificates", "ClusterHealth", "ClusterRecovery", "DocumentFiles", "ExporterConfiguration", "LogStorage",
            "MaintenanceCalendar", "NameResolution", "ProbeHTTP", "ProbeOptions", "ProbeRuntime", "RaftCore", "SetupFiles",
            "StatusDocuments", "WatchList", argumentParser,
        ], path: "Sources/App/OperatorCommands"),
    .target(
        name: "SetupFiles", dependencies: ["Addresses", "Certificates", "DocumentFiles", "ExporterConfiguration"],
        path: "Sources/App/SetupFiles",
        resources: ["alertmanager.example.yml", "alertmanager.tmpl", "install-machine.sh", "quorum.rules.yml"].map(embedded)),
    .executableTarget(
        name: "quorum-exporter",
        dependencies: [
            "Addresses", "CProcessStart", "ClusterHealth", "DemoCluster", "DocumentFiles", "ExporterConfiguration", "ExporterNode",
            "NameResolution", "OperatorCommands", "ProbeKinds", "ProbeOptions", "ProbeRuntime", "Redaction", "StatusDocuments",
            "TargetProbes", "WatchList", "WireFormat", argumentParser,
        ], path: "Sources/App/quorum-exporter"),
    .testTarget(
        name: "DemoClusterTests",
        dependencies: ["CommandFixtures", "DemoCluster", "ExporterConfiguration", "OperatorCommands", "StatusDocuments", argumentParser],
        path: "Tests/App/DemoClusterTests"),
    .testTarget(
        name: "EndToEndTests",
        dependencies: [
            "ClusterHarness", "ExporterConfiguration", "FlippedStores", "LogStorage", "MetricCatalog", "NodeReplica", "RaftCore",
            "ScrapeHistory", "StatusDocuments", "TestSupport", "TestTraits", "WireFormat", "Zlib",
        ], path: "Tests/App/EndToEndTests", exclude: ["Compatibility"]),
    .testTarget(
        name: "ExporterConfigurationTests", dependencies: ["DocumentFiles", "ExporterConfiguration", "TestSupport"],
        path: "Tests/App/ExporterConfigurationTests"),
    .testTarget(
        name: "ExporterNodeTests",
        dependencies: [
            "Alerting", "Certificates", "ClusterHealth", "ClusterTransport", "DocumentFiles", "ExporterConfiguration", "ExporterNode",
            "Exposition", "HealthProbes", "LogStorage", "MetricCatalog", "MetricsServer", "NodeReplica", "ProbeRuntime", "PublicPage",
            "RaftCore", "ScrapeRendering", "StatusDocuments", "TargetProbes", "TestSupport", "WatchList", "WebSecurity", "WireFormat",
            logging, nioConcurrencyHelpers, nioCore, nioHTTP1, nioPosix, serviceLifecycle, unixSignals,
        ], path: "Tests/App/ExporterNodeTests"),
    .testTarget(
        name: "OperatorCommandsTests",
        dependencies: [
            "Addresses", "Certificates", "CommandFixtures", "OperatorCommands", "ProbeHTTP", "ProbeRuntime", "StatusDocuments",
            argumentParser,
        ], path: "Tests/App/OperatorCommandsTests"),

    // Support
    .target(name: "Addresses", path: "Sources/Support/Addresses"),
    .testTarget(name: "AddressesTests", dependencies: ["Addresses", "RaftCore"], path: "Tests/Support/AddressesTests"),
    // Signs with the BoringSSL inside NIOSSL, which also reads the keys that swift-certificates refuses.
    .target(name: "CCertificates", dependencies: [nioSSL], path: "Sources/Support/CCertificates"),
    .target(name: "CCommit", path: "Sources/Support/CCommit", cSettings: [.define("QUORUM_COMMIT", to: "\"\(commit)\"")]),
    .systemLibrary(name: "CCrypt", path: "Sources/Support/CCrypt", pkgConfig: "libcrypt", providers: [.apt(["libcrypt-dev"])]),
    .target(name: "CProcessStart", path: "Sources/Support/CProcessStart"),
    .target(name: "CRE2", path: "Sources/Support/CRE2", linkerSettings: [.linkedLibrary("re2")]),
    .target(name: "CSpawn", path: "Sources/Support/CSpawn"),
    .target(name: "Certificates", dependencies: ["CCertificates", asn1, x509], path: "Sources/Support/Certificates"),
    .target(name: "DocumentFiles", dependencies: ["Redaction", yams], path: "Sources/Support/DocumentFiles"),
    .target(name: "RegularExpressions", dependencies: ["CRE2"], path: "Sources/Support/RegularExpressions"),
    .testTarget(name: "RegularExpressionsTests", dependencies: ["RegularExpressions"], path: "Tests/Support/RegularExpressionsTests"),

    // Laboratory
    .target(name: "CFaultyFileSystem", path: "Sources/Laboratory/CFaultyFileSystem", linkerSettings: [.linkedLibrary("sqlite3")]),
    .target(
        name: "ClusterHarness", dependencies: ["CSpawn", "ScrapeHistory"], path: "Sources/Laboratory/ClusterHarness", swiftSettings: hot),
    .target(
        name: "ClusterSimulator",
        dependencies: [
            "ClusterHealth", "HealthTwin", "NodeReplica", "ProbeScheduling", "RaftCore", "ScenarioFiles", "ScrapeHistory", "WireFormat",
        ], path: "Sources/Laboratory/ClusterSimulator", swiftSettings: hot),
    .target(
        name: "CommandFixtures", dependencies: ["NameResolution", "OperatorCommands", "StatusDocuments"],
        path: "Sources/Laboratory/CommandFixtures"),
    .target(
        name: "FaultyFileSystem", dependencies: ["CFaultyFileSystem", "LogStorage", "RaftCore"],
        path: "Sources/Laboratory/FaultyFileSystem", swiftSettings: hot),
    .target(name: "FlippedStores", dependencies: ["ClusterHarness", "ScrapeHistory", grdb], path: "Sources/Laboratory/FlippedStores"),
    // Apart from the simulator, so that it needs no SQLite.
    .target(
        name: "RealStoreSimulation", dependencies: ["ClusterSimulator", "FaultyFileSystem", "LogStorage", "NodeReplica", "RaftCore"],
        path: "Sources/Laboratory/RealStoreSimulation"),
    .target(name: "ScrapeHistory", path: "Sources/Laboratory/ScrapeHistory", swiftSettings: hot),
    // Apart from the harness, so that programs need no testing library.
    .target(name: "TestTraits", dependencies: ["ClusterHarness"], path: "Sources/Laboratory/TestTraits"),
    .executableTarget(
        name: "quorum-lab",
        dependencies: [
            "ClusterHarness", "ClusterHealth", "ClusterTransport", "Exposition", "FlippedStores", "LogStorage", "MetricCatalog",
            "NodeReplica", "ProbeScheduling", "RaftCore", "ScrapeHistory", "ScrapeRendering", "StatusDocuments", "WireFormat",
            argumentParser, logging, nioCore, nioHTTP1, nioPosix, nioSSL,
        ], path: "Sources/Laboratory/quorum-lab"),
    .executableTarget(
        name: "quorum-simulator", dependencies: ["ClusterSimulator", "NodeReplica", "RaftCore", "RealStoreSimulation", "ScenarioFiles"],
        path: "Sources/Laboratory/quorum-simulator"),
    .testTarget(
        name: "ClusterSimulatorTests",
        dependencies: ["ClusterHealth", "ClusterSimulator", "NodeReplica", "RaftCore", "ScenarioFiles", "WireFormat", "quorum-simulator"],
        path: "Tests/Laboratory/ClusterSimulatorTests", exclude: ["Stories"]),
    .testTarget(
        name: "FaultyFileSystemTests", dependencies: ["FaultyFileSystem", "RaftCore", grdb], path: "Tests/Laboratory/FaultyFileSystemTests"),
    .testTarget(
        name: "RealStoreSimulationTests", dependencies: ["ClusterSimulator", "RaftCore", "RealStoreSimulation"],
        path: "Tests/Laboratory/RealStoreSimulationTests"),
    .testTarget(name: "ScrapeHistoryTests", dependencies: ["ScrapeHistory"], path: "Tests/Laboratory/ScrapeHistoryTests"),
]

let package = Package(
    name: "quorum-exporter",
    products: [.executable(name: "quorum-exporter", targets: ["quorum-exporter"])],
    // Versions are exact, so that a fresh clone builds the same program next year.
    dependencies: [
        // Event loops and sockets for the members' connections and for the driver's executor, and HTTP/1.1 for the web side.
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        // Mutual TLS between members, and TLS for the web port.
        .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6"),
        // HTTP/2 for the HTTP and gRPC probes.
        .package(url: "https://github.com/apple/swift-nio-http2", exact: "1.46.0"),
        // Frames, entries and rows whose unknown fields survive a rolling upgrade.
        .package(url: "https://github.com/apple/swift-protobuf", exact: "1.39.0"),
        // SQLite with transactions, torn writes and directory syncs solved.
        .package(url: "https://github.com/groue/GRDB.swift", exact: "7.10.0"),
        // YAML whose nodes carry line and column, so that an error can be pointed at.
        .package(url: "https://github.com/jpsim/Yams", exact: "6.2.2"),
        // The command line: flags, help and completion.
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        // Starts services in order and stops them in reverse.
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0"),
        // The logging interface that the libraries above already speak.
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
        // Builds every path from a target's certificate to a CA, and reads alternative names.
        .package(url: "https://github.com/apple/swift-certificates", exact: "1.21.1"),
        .package(url: "https://github.com/apple/swift-asn1", exact: "1.7.4"),
        // The libraries above are built on these five. They are named here only to fix their versions.
        .package(url: "https://github.com/apple/swift-async-algorithms", exact: "1.1.4"),
        .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
        .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", exact: "3.12.3"),
        .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
    ],
    targets: coreTargets + otherTargets
)

// The C targets, such as CZlib, have no Swift settings.
for target in package.targets where !(target.name.hasPrefix("C") && target.name.dropFirst().first?.isUppercase == true) {
    target.swiftSettings = target.swiftSettings ?? strict
}

// `make test-core` builds only the core, which takes a fraction of the time.
if Context.environment["QUORUM_PURE"] == "1" { (package.products, package.dependencies, package.targets) = ([], [], coreTargets) }
