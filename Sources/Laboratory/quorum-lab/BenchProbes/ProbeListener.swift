import Glibc

/// Answers every connection on all addresses of this machine, in a process of its own, so that its work is not counted.
struct ProbeListener {
    let port: UInt16
    private let child: pid_t

    struct Failure: Error {
        let call: String
        let code = errno
    }

    init() throws {
        let socket = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        guard socket >= 0 else { throw Failure(call: "socket") }
        defer { close(socket) }
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = unsafe withUnsafeMutablePointer(to: &place) { pointer in
            let address = unsafe UnsafeMutableRawPointer(pointer).assumingMemoryBound(to: sockaddr.self)
            return unsafe bind(socket, address, size) == 0 && getsockname(socket, address, &size) == 0
        }
        guard isBound, listen(socket, 4_096) == 0 else { throw Failure(call: "bind") }
        port = UInt16(bigEndian: place.sin_port)
        // The child inherits the socket.
        let words = ["quorum-lab", ProbeListenerCommand.name, "\(socket)"]
        var arguments: [UnsafeMutablePointer<CChar>?] = unsafe words.map { unsafe strdup($0) }
        unsafe arguments.append(nil)
        defer { unsafe arguments.forEach { unsafe free($0) } }
        var child = pid_t()
        guard unsafe posix_spawn(&child, "/proc/self/exe", nil, nil, &arguments, environ) == 0 else { throw Failure(call: "posix_spawn") }
        self.child = child
    }

    func stop() {
        kill(child, SIGKILL)
        _ = waitpid(child, nil, 0)
    }

    /// The child's work, until its parent has ended.
    static func serve(_ socket: Int32) {
        let answer = Array("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".utf8)
        var request = [UInt8](repeating: 0, count: 4_096)
        var patience = timeval(tv_sec: 1, tv_usec: 0)
        _ = unsafe setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &patience, socklen_t(MemoryLayout<timeval>.size))
        while getppid() > 1 {
            let connection = accept(socket, nil, nil)
            guard connection >= 0 else { continue }
            // A probe by TCP hangs up without a word.
            if unsafe recv(connection, &request, request.count, 0) > 0 {
                _ = unsafe send(connection, answer, answer.count, Int32(MSG_NOSIGNAL))
            }
            close(connection)
        }
    }
}

/// What a process has used.
struct Usage {
    let cpuSeconds: Double
    let residentMebibytes: Int

    static var ofThisProcess: Usage {
        var usage = rusage()
        _ = unsafe getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
        let seconds = Double(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) + Double(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6
        return Usage(cpuSeconds: seconds, residentMebibytes: usage.ru_maxrss / 1_024)
    }
}
