import Glibc

/// A number that one process at a time can have on this machine. Several runs of the tests share ports and network addresses this way.
///
/// A claim is an abstract Unix socket, so that the system gives the number back when the process ends, however it ends.
final class Claim: Sendable {
    let number: Int
    private let descriptor: CInt

    /// Takes the first free number, beginning anywhere among them; nil when all are taken.
    init?(oneOf numbers: Range<Int>, named name: String) {
        let start = Int.random(in: numbers)
        for number in Array(start..<numbers.upperBound) + Array(numbers.lowerBound..<start) {
            guard let descriptor = Claim.bind("quorum-test-\(name)-\(number)") else { continue }
            (self.number, self.descriptor) = (number, descriptor)
            return
        }
        return nil
    }

    deinit { close(descriptor) }

    private static func bind(_ name: String) -> CInt? {
        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        // A path that begins with a zero is no file.
        let path = [0] + Array(name.utf8)
        unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: path) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
        let result = unsafe withUnsafePointer(to: address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { unsafe Glibc.bind(descriptor, $0, length) }
        }
        guard result == 0 else {
            close(descriptor)
            return nil
        }
        return descriptor
    }
}
