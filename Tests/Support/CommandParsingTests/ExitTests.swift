import CommandParsing
import Testing

@Suite struct ExitTests {
    private enum Failure: Error { case closed }

    @Test func `a usage error shows the usage of its command`() throws {
        let end: CommandExit = try #require(ending("stock load a"))
        let expected: String = """
            Error: Missing expected argument '--store.path <directory>'
            Help:  --store.path <directory>  Where to.
            Usage: corner-shop stock load <files> ... --store.path <directory>
              See 'corner-shop stock load --help' for more information.
            """
        #expect(end.standardError == expected && end.standardOutput == nil)
    }

    @Test func `each error of a running command has its status`() {
        let ends: [CommandExit] = [CommandExit(Failure.closed), CommandExit(ValidationError("too late")), CommandExit(ExitCode(3))]
        #expect(ends.map(\.status) == [1, 2, 3])
        #expect(ends.map(\.standardError) == ["Error: closed", "Error: too late", nil])
        #expect(ends.allSatisfy { $0.standardOutput == nil })
    }

    @Test func `synchronous and asynchronous commands run`() async {
        await #expect(throws: ExitCode(7)) { try await Shop.parseAsRoot(words("stock load a --store.path=s")).execute() }
        await #expect(throws: ExitCode(8)) { try await Shop.parseAsRoot(["back-room"]).execute() }
    }
}
