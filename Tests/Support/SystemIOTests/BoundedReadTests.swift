import Foundation
import SystemIO
import Testing

struct BoundedReadTests {
    private func withPipe(of count: Int, isOpen: Bool = false, _ body: (Int32) throws -> Void) throws {
        let pipe = Pipe()
        try pipe.fileHandleForWriting.write(contentsOf: [UInt8](repeating: 7, count: count))
        if !isOpen { try pipe.fileHandleForWriting.close() }
        try #require(fcntl(pipe.fileHandleForReading.fileDescriptor, F_SETFL, O_NONBLOCK) == 0)
        try withExtendedLifetime(pipe) { try body(pipe.fileHandleForReading.fileDescriptor) }
    }

    @Test(arguments: [0, 1, 4_000]) func `the limit is exact`(count: Int) throws {
        try withPipe(of: count) { descriptor throws in #expect(try readToEnd(descriptor, maximumBytes: count).count == count) }
        try withPipe(of: count + 1) { descriptor in
            #expect(throws: ReadError.tooLarge) { try readToEnd(descriptor, maximumBytes: count) }
        }
    }

    @Test func `an endless input ends at the limit, or when the caller has seen enough`() throws {
        let zeros = try #require(FileHandle(forReadingAtPath: "/dev/zero"))
        #expect(throws: ReadError.tooLarge) { try readToEnd(zeros.fileDescriptor, maximumBytes: 1 << 20) }
        let start = try readToEnd(zeros.fileDescriptor, maximumBytes: 1 << 20) { $0.count < 100_000 }
        #expect((100_000..<200_000).contains(start.count))
        try zeros.close()
    }

    @Test func `a failure has its code, also that of a pipe which brings nothing`() throws {
        #expect(throws: ReadError.failed(EBADF)) { try readToEnd(-1, maximumBytes: 1) }
        try withPipe(of: 1, isOpen: true) { descriptor in
            #expect(throws: ReadError.failed(EAGAIN)) { try readToEnd(descriptor, maximumBytes: 9, waitMilliseconds: 10) }
        }
    }
}
