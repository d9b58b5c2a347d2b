import ClusterHealth
import EventLoops
import Glibc
import NameResolution
import SystemIO

/// A non-blocking socket to one address, which closes when its run finishes.
final class ProbeSocket {
    let run: ProbeRun
    /// The remote address; nil for a Unix socket.
    let address: NetworkAddress?
    /// The address and port that the socket connects to; nil for a Unix socket.
    private(set) var server: LocalPorts.Server?
    /// The file descriptor, or -1 once the socket is closed.
    private(set) var descriptor: Int32
    var onEvents: ((IOLoop.Events) -> Void)?
    var beforeClose: (() -> SocketCloser.Manner)?

    init(for run: ProbeRun, to address: NetworkAddress?, type: __socket_type, protocol number: Int32 = 0) throws(SocketError) {
        guard run.worker.environment.sockets.take() else { throw .prober(.overloaded) }
        let descriptor: Int32
        do {
            descriptor = try Descriptors.socket(family: address?.family ?? AF_UNIX, type: type, protocol: number)
        } catch {
            let code: Int32 = error.code
            run.worker.environment.sockets.giveBack()
            if code == EAFNOSUPPORT { throw SocketError(code, isIPv6: address?.isIPv6 == true) }
            let isForbidden = number != 0 && [EACCES, EPERM, EPROTONOSUPPORT].contains(code)
            throw .prober(isForbidden ? .icmpNotPermitted : .shortage(systemReason(code)))
        }
        self.run = run
        self.address = address
        self.descriptor = descriptor
        run.sockets.append(self)
    }

    var isOpen: Bool { descriptor >= 0 }

    /// The socket's `SO_ERROR`. Reading this property clears the error.
    var pendingError: Int32 {
        var error = Int32(0)
        var size = socklen_t(MemoryLayout<Int32>.size)
        return unsafe getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno
    }

    /// Sets a socket option, and returns whether the kernel accepted it.
    @discardableResult func setOption(_ level: Int, _ name: Int32, to value: Int32) -> Bool {
        var value = value
        return unsafe setsockopt(descriptor, Int32(level), name, &value, socklen_t(MemoryLayout<Int32>.size)) == 0
    }

    /// Sets whether the kernel resets the connection when the socket is closed, also if the process is killed.
    func setResetAtClose(_ isOn: Bool) {
        var abort: linger = linger(l_onoff: isOn ? 1 : 0, l_linger: 0)
        unsafe setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &abort, socklen_t(MemoryLayout<linger>.size))
    }

    /// Begins to connect, and reports to `onEvents` from then on. Streams are edge-triggered.
    func connect(port: UInt16, source: NetworkAddress?, isStream: Bool) throws(SocketError) {
        guard let address else { throw SocketError(EAFNOSUPPORT) }
        server = LocalPorts.Server(address: address, port: port)
        if let source { try bind(to: source, isStream: isStream) }
        let code = unsafe address.withSocketAddress(port: port) { unsafe Glibc.connect(descriptor, $0, $1) == 0 ? 0 : errno }
        // `EADDRNOTAVAIL` means either that IPv6 is turned off, or that no local port is free.
        if code == EADDRNOTAVAIL, address.isIPv6, address.isRoutable { throw SocketError(code) }
        guard code == 0 || code == EINPROGRESS else { throw SocketError(code, isIPv6: address.isIPv6) }
        try watch(isStream: isStream)
    }

    func watch(isStream: Bool) throws(SocketError) {
        do throws(SystemError) {
            try run.loop.watch(descriptor, for: isStream ? [.read, .write, .hangUp] : .read, edgeTriggered: isStream) { [self] events in
                let handler = onEvents
                run.step { handler?(events) }
            }
        } catch {
            throw .prober(.shortage(error.description))
        }
    }

    func close() {
        guard isOpen else { return }
        let beforeClose = beforeClose.take()
        run.worker.closer.close(descriptor, beforeClose?() ?? .orderly)
        descriptor = -1
        onEvents = nil
    }

    private func bind(to source: NetworkAddress, isStream: Bool) throws(SocketError) {
        guard source.isIPv6 == address?.isIPv6 else {
            throw .target(TargetProblem(.unreachable), "source_ip_address is of the other IP version")
        }
        // Let `connect` choose the port. Otherwise each connection takes a port that no other destination can share.
        if isStream { setOption(IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, to: 1) }
        let code = unsafe source.withSocketAddress(port: 0) { unsafe Glibc.bind(descriptor, $0, $1) == 0 ? 0 : errno }
        guard code == 0 else { throw .prober(.other("source_ip_address \(source) cannot be used on this machine: \(systemReason(code))")) }
    }
}
