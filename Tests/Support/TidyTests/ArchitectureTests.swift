import TestSupport
import Testing

/// Each rule holds for the project, and each finds what is planted for it.
struct ArchitectureTests {
    @Test func librariesStayBehindTheirTarget() throws { try expectClean(Architecture.librariesStayBehindTheirTarget) }
    @Test func pureTargetsImportOnlyPureOnes() throws { try expectClean(Architecture.pureTargetsImportOnlyPureOnes) }
    @Test func pureTargetsHoldNoHashedCollection() throws { try expectClean(Architecture.pureTargetsHoldNoHashedCollection) }
    @Test func pureTargetsReadNoClockAndDrawNoLots() throws { try expectClean(Architecture.pureTargetsReadNoClockAndDrawNoLots) }
    @Test func pureTargetsAreSynchronous() throws { try expectClean(Architecture.pureTargetsAreSynchronous) }
    @Test func logLinesComeOnlyFromTargetsThatDoInputAndOutput() throws {
        try expectClean(Architecture.logLinesOnlyInTargetsThatDoInputAndOutput)
    }
    @Test func theProgramHasNoAsyncLet() throws {
        try expectClean(Architecture.theProgramHasNoAsyncLet)
        expectFound(Architecture.theProgramHasNoAsyncLet, "Sources/App/ExporterNode/A.swift", "async let a = b()")
    }
    @Test func theServerKnowsNeitherRaftNorHealth() throws { try expectClean(Architecture.theServerKnowsNeitherRaftNorHealth) }
    @Test func onlyTheNodeStartsTasks() throws { try expectClean(Architecture.onlyTheNodeStartsTasks) }

    @Test func plantedImportsAreFound() {
        let libraries = Architecture.librariesStayBehindTheirTarget
        expectFound(libraries, "Sources/Consensus/WireFormat/A.swift", "import CZlib")
        expectFound(libraries, "Sources/App/ExporterNode/A.swift", "import SQLite")
        expectFound(libraries, "Sources/App/ExporterNode/A.swift", "import CRequestParser")
        expectQuiet(libraries, "Sources/Consensus/LogStorage/A.swift", "import SQLite")
        for module in ["Foundation", "EventLoops", "Dispatch", "Logging", "Metrics", "Glibc", "Synchronization"] {
            expectFound(Architecture.pureTargetsImportOnlyPureOnes, "Sources/Consensus/RaftCore/A.swift", "import \(module)")
        }
        expectQuiet(Architecture.pureTargetsImportOnlyPureOnes, "Sources/Health/HostCollectors/A.swift", "import Glibc")
    }

    @Test func plantedHashedCollectionsAreFound() {
        let rule = Architecture.pureTargetsHoldNoHashedCollection
        for text in [
            "let a: Set<Int>", "var b: [NodeID: Int] = x", "let c = Dictionary(grouping: d) { $0 }", "let e: [String:[Int]]", "let f = [:]",
            "Set(g)", "let h: [NodeID: Progress?]",
        ] {
            expectFound(rule, "Sources/Consensus/RaftCore/A.swift", text)
        }
        for text in ["let a: [Int] = [1]", "b[c ? 1 : 2]", "// Set<Int>", "let d = \"[A: B]\"", "mutating func set(a: Int)", "hardSet(a)"] {
            expectQuiet(rule, "Sources/Consensus/RaftCore/A.swift", text)
        }
        expectQuiet(rule, "Sources/App/ExporterNode/A.swift", "let a: Set<Int>")
    }

    @Test func plantedClocksAndLotsAreFound() {
        let rule = Architecture.pureTargetsReadNoClockAndDrawNoLots
        for text in [
            "let a = Date()", "ContinuousClock.now", "Int.random(in: 0...1)", "b.shuffled()", "var c = SystemRandomNumberGenerator()",
            "d.randomElement()", "UUID()",
        ] {
            expectFound(rule, "Sources/Health/ClusterHealth/A.swift", text)
        }
        expectQuiet(rule, "Sources/Health/ClusterHealth/A.swift", "let random = source.next() // Date()")
    }

    @Test func plantedWaitsLogsTasksAndNamesAreFound() {
        expectFound(Architecture.pureTargetsAreSynchronous, "Sources/Consensus/NodeReplica/A.swift", "func a() async {}")
        expectFound(Architecture.pureTargetsAreSynchronous, "Sources/Consensus/NodeReplica/A.swift", "actor A {}")
        expectQuiet(Architecture.pureTargetsAreSynchronous, "Sources/Consensus/NodeReplica/A.swift", "/// await nothing\nlet factor = 1")
        let logs = Architecture.logLinesOnlyInTargetsThatDoInputAndOutput
        expectFound(logs, "Sources/Health/HostCollectors/A.swift", "let logger: Logger")
        expectFound(logs, "Sources/Consensus/WireFormat/A.swift", "logger.info(\"a\")")
        expectQuiet(logs, "Sources/Consensus/ClusterTransport/A.swift", "logger.info(\"a\")")
        let server = Architecture.theServerKnowsNeitherRaftNorHealth
        expectFound(server, "Sources/Web/MetricsServer/A.swift", "let status: RaftStatus")
        expectFound(server, "Sources/Web/MetricsServer/A.swift", "if isLeader { serve() }")
        expectQuiet(server, "Sources/Web/MetricsServer/A.swift", "/// The leader's view.\nlet routes: [Route]")
        let tasks = Architecture.onlyTheNodeStartsTasks
        for text in ["Task { a() }", "Task.detached { a() }", "let b = Task<Void, Never> { }", "Task(priority: .low) {"] {
            expectFound(tasks, "Sources/Consensus/ClusterTransport/A.swift", text)
        }
        expectQuiet(tasks, "Sources/App/ExporterNode/A.swift", "Task { a() }")
        expectQuiet(tasks, "Sources/Consensus/ClusterTransport/A.swift", "group.addTask { a() }\nTask.isCancelled")
    }
}

/// The rule has nothing to say about any file of the project.
func expectClean(_ rule: Rule, sourceLocation: SourceLocation = #_sourceLocation) throws {
    for violation in try Repository.swiftFiles().flatMap(rule) { Issue.record("\(violation)", sourceLocation: sourceLocation) }
}

/// The rule finds something in a planted file.
func expectFound(_ rule: Rule, _ path: String, _ text: String, sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(!rule(SourceFile(path: path, text: text)).isEmpty, "nothing found in: \(text)", sourceLocation: sourceLocation)
}

/// The rule leaves a planted file alone.
func expectQuiet(_ rule: Rule, _ path: String, _ text: String, sourceLocation: SourceLocation = #_sourceLocation) {
    let found = rule(SourceFile(path: path, text: text))
    #expect(found.isEmpty, "found in: \(text)", sourceLocation: sourceLocation)
}
