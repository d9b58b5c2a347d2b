import Foundation
import Glibc
import TestSupport
import Testing

@testable import ExporterNode

/// Descriptors that refuse lines, or take them late.
@Suite(.idlePool) struct LogOutputTests {
    private static func notice(_ lost: UInt64, _ reason: String) -> String { "\(lost) lost: \(reason)\n" }

    @Test func linesArriveInTheirOrder() throws {
        let pipe = try SmallPipe()
        let output = LogOutput(descriptor: pipe.writer, notice: LogOutputTests.notice)
        for number in 0..<100 { output.write("\(number)\n") }
        output.flush(within: .seconds(30))
        #expect(try pipe.read() == (0..<100).map { "\($0)" })
        #expect(output.droppedLines == 0)
    }

    @Test func aReaderThatDoesNotReadCostsTheLinesThatFindNoRoom() throws {
        let pipe = try SmallPipe()
        let output = LogOutput(descriptor: pipe.writer, notice: LogOutputTests.notice)
        // The first line is longer than the pipe: once part of it has arrived, the writing queue is stuck and the rest waits in memory.
        let first = String(repeating: "x", count: 2 * SmallPipe.bytes)
        output.write(first + "\n")
        pipe.waitForBytes()
        for number in 0..<LogOutput.maximumLines + 10 { output.write("\(number)\n") }
        #expect(output.droppedLines == 10)
        output.flush(within: .milliseconds(1))
        var lines: [String] = []
        while lines.last?.contains("lost") != true { lines += try pipe.read() }
        let kept = (0..<LogOutput.maximumLines).map { "\($0)" }
        #expect(lines == [first] + kept + ["10 lost: they came faster than they could be written"])
        output.write("again\n")
        #expect(try pipe.read() == ["again"])
    }

    /// After the first line without room, a short one that would fit is dropped too.
    @Test func longLinesThatWaitAreBoundedByTheirBytes() throws {
        let pipe = try SmallPipe()
        let output = LogOutput(descriptor: pipe.writer, notice: LogOutputTests.notice)
        output.write(String(repeating: "x", count: 2 * SmallPipe.bytes) + "\n")
        pipe.waitForBytes()
        let long = String(repeating: "y", count: 1_023) + "\n"
        let room = LogOutput.maximumBytes / 1_024
        for line in Array(repeating: long, count: room - 1) + [long + long, "short\n"] { output.write(line) }
        #expect(output.droppedLines == 2)
        var lines: [String] = []
        while lines.last?.contains("lost") != true { lines += try pipe.read() }
        #expect(lines.count == 1 + room - 1 + 1 && lines.last?.hasPrefix("2 lost") == true)
    }

    /// Another process that shares the pipe may have made it so.
    @Test func aPipeThatDoesNotBlockLosesNoLineWhileItIsFull() throws {
        let pipe = try SmallPipe()
        try #require(fcntl(pipe.writer, F_SETFL, O_NONBLOCK) == 0)
        let output = LogOutput(descriptor: pipe.writer, notice: LogOutputTests.notice)
        // The last one alone is longer than the pipe.
        let sent = (0..<2_000).map { "line \($0)" } + [String(repeating: "x", count: 3 * SmallPipe.bytes), "end"]
        for line in sent { output.write(line + "\n") }
        // The pipe is full all this time.
        output.flush(within: .milliseconds(200))
        try #require(output.droppedLines == 0)
        var lines: [String] = []
        while lines.last != "end" { lines += try pipe.read() }
        #expect(lines == sent)
        #expect(output.droppedLines == 0)
    }

    @Test func theEndOfAProcessWaitsForTheLogNoLongerThanItWasTold() throws {
        let pipe = try SmallPipe()
        let output = LogOutput(descriptor: pipe.writer, notice: LogOutputTests.notice)
        output.write(String(repeating: "x", count: 2 * SmallPipe.bytes) + "\n")
        pipe.waitForBytes()
        // Nobody reads the pipe yet, so only the timeout can end the wait.
        let waited = ContinuousClock().measure { output.flush(within: .milliseconds(20)) }
        #expect(waited >= .milliseconds(19), "\(waited)")
        while try pipe.read().isEmpty {}
        output.flush(within: .seconds(600))
    }

    @Test func aDescriptorThatRefusesLinesLosesAndCountsThem() throws {
        // Always answers that the disk is full.
        let full = unsafe open("/dev/full", O_WRONLY | O_CLOEXEC)
        defer { close(full) }
        for descriptor in [full, -1] {
            let output = LogOutput(descriptor: descriptor, notice: LogOutputTests.notice)
            for _ in 0..<3 { output.write("line\n") }
            output.flush(within: .seconds(30))
            #expect(output.droppedLines == 3)
        }
    }

    @Test func onceThereIsRoomOneLineSaysHowManyAreMissing() throws {
        let pipe = try SmallPipe()
        let full = unsafe open("/dev/full", O_WRONLY | O_CLOEXEC)
        defer { close(full) }
        // A number that first stands for the full disk, then for the pipe.
        let descriptor = fcntl(full, F_DUPFD_CLOEXEC, 0)
        defer { close(descriptor) }
        var sink = LogSink(descriptor: descriptor, notice: LogOutputTests.notice)
        let refused = [sink.write("first\n"), sink.write("second\n")]
        #expect(refused == [false, false])
        #expect(dup2(pipe.writer, descriptor) == descriptor)
        let written = [sink.write("third\n"), sink.write("fourth\n")]
        #expect(written == [true, true])
        #expect(try pipe.read() == ["2 lost: No space left on device", "third", "fourth"])
    }

    /// The disk is full in the middle of a line.
    @Test func aLineThatWasCutOffIsEndedBeforeTheNext() async throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "quorum-log-\(UUID().uuidString)").path
        defer { _ = unsafe unlink(path) }
        await #expect(processExitsWith: .exitCode(7)) { [path = path as String] in
            signal(SIGXFSZ, SIG_IGN)
            let file = unsafe open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
            var limit = rlimit(rlim_cur: 8, rlim_max: .max)
            guard unsafe setrlimit(__rlimit_resource_t(RLIMIT_FSIZE.rawValue), &limit) == 0 else { exit(1) }
            var sink = LogSink(descriptor: file) { lost, _ in "\(lost) lost\n" }
            guard !sink.write("cut off here\n") else { exit(2) }
            limit.rlim_cur = .max
            guard unsafe setrlimit(__rlimit_resource_t(RLIMIT_FSIZE.rawValue), &limit) == 0 else { exit(3) }
            exit(sink.write("next\n") ? 7 : 4)
        }
        #expect(try String(contentsOfFile: path, encoding: .utf8) == "cut off \n1 lost\nnext\n")
    }
}

/// A pipe that holds one page.
private final class SmallPipe {
    static let bytes = 4_096
    let writer: CInt
    private let reader: CInt
    /// Read, and not yet a whole line.
    private var rest: [UInt8] = []

    init() throws {
        var ends: [CInt] = [0, 0]
        try #require(unsafe pipe(&ends) == 0)
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        (reader, writer) = (ends[0], ends[1])
        // F_SETPIPE_SZ, which only C sees.
        try #require(fcntl(writer, 1031, CInt(SmallPipe.bytes)) == SmallPipe.bytes)
    }

    deinit {
        close(reader)
        close(writer)
    }

    /// Returns once something can be read; false after half a minute.
    @discardableResult
    func waitForBytes() -> Bool {
        var request = pollfd(fd: reader, events: Int16(POLLIN), revents: 0)
        return unsafe poll(&request, 1, 30_000) > 0
    }

    /// The whole lines that are there; waits for the first.
    ///
    /// - Throws: `WaitedInVain` after half a minute.
    func read() throws -> [String] {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            guard waitForBytes() else { throw WaitedInVain(description: "no line has come") }
            let count = unsafe buffer.withUnsafeMutableBytes { unsafe Glibc.read(reader, $0.baseAddress, $0.count) }
            rest += buffer[..<max(0, count)]
            guard let end = rest.lastIndex(of: 0x0A) else { continue }
            let lines = String(decoding: rest[..<end], as: UTF8.self)
            rest.removeFirst(end + 1)
            return lines.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        }
    }
}
