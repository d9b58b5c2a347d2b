import Glibc

/// Why `readToEnd` has returned nothing.
public enum ReadError: Error, Equatable, Sendable {
    /// `read` has failed with this value of `errno`.
    case failed(Int32)
    case tooLarge
}

/// Reads from a descriptor until its input ends.
///
/// - Parameters:
///   - maximumBytes: the size limit. A larger input is refused without being read to its end.
///   - expectedBytes: the likely size, for which memory is reserved.
///   - waitMilliseconds: how long each read of a non-blocking pipe may wait for input. After that, the read fails with `EAGAIN`.
///   - wantsMore: is asked after each block, with all bytes so far. If it returns false, those bytes are the result.
public func readToEnd(
    _ descriptor: Int32, maximumBytes: Int, expectedBytes: Int = 0, waitMilliseconds: Int32 = 0,
    while wantsMore: ([UInt8]) -> Bool = { _ in true }
) throws(ReadError) -> [UInt8] {
    var content: [UInt8] = []
    content.reserveCapacity(min(expectedBytes, maximumBytes))
    var block: [UInt8] = [UInt8](repeating: 0, count: 1 << 15)
    while content.count <= maximumBytes {
        let count: Int = unsafe read(descriptor, &block, block.count)
        guard count >= 0 else {
            let code: Int32 = errno
            if code == EINTR || (code == EAGAIN && hasInput(descriptor, withinMilliseconds: waitMilliseconds)) { continue }
            throw .failed(code)
        }
        content += block[..<count]
        if count == 0 || !wantsMore(content) { return content }
    }
    throw .tooLarge
}

private func hasInput(_ descriptor: Int32, withinMilliseconds milliseconds: Int32) -> Bool {
    var request: pollfd = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    return unsafe poll(&request, 1, milliseconds) > 0
}
