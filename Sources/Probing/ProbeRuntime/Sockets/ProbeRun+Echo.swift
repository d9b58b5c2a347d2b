import EventLoops
import Glibc
public import NameResolution
import SystemIO

/// How an ICMP echo request is sent.
public struct EchoOptions: Sendable {
    public var source: NetworkAddress?
    public var payloadSize = 28
    /// The packet's TTL or IPv6 hop limit; nil for the system's default.
    public var hopLimit: UInt8?
    /// Sets the Don't Fragment bit, which only IPv4 has. That needs no raw socket, unlike in blackbox_exporter.
    public var dontFragment = false

    public init() {}
}

extension ProbeRun {
    /// Sends an echo request in the phase `setup`, and waits in the phase `rtt`.
    ///
    /// Each request has its own socket, so it gets a new ICMP identifier, which some firewalls demand. A shared socket could also block,
    /// because requests to dead hosts stay in its send buffer while the kernel waits for ARP.
    ///
    /// - Parameter then: gets the hop limit of the reply, if the kernel tells it.
    public func sendEcho(to address: NetworkAddress, _ options: EchoOptions, then: @escaping (Int?) -> Void) {
        guard !isFinished else { return }
        begin("setup")
        do throws(SocketError) {
            let (socket, isRaw) = try openEchoSocket(to: address)
            try apply(options, to: socket)
            try socket.connect(port: 0, source: options.source, isStream: false)
            let request = EchoRequest(isIPv6: address.isIPv6, payloadSize: options.payloadSize)
            socket.onEvents = { [self] _ in
                // A raw socket also gets the errors of other requests to this address, so errors decide nothing.
                guard let (count, hopLimit) = receiveEcho(from: socket) else { return }
                guard request.matchesReply(worker.scratch[..<count], isRaw: isRaw) else { return }
                traffic.receivedBytes += request.bytes.count
                then(hopLimit)
            }
            begin("rtt")
            guard unsafe send(socket.descriptor, request.bytes, request.bytes.count, 0) >= 0 else {
                throw SocketError(errno, isIPv6: address.isIPv6)
            }
            traffic.sentBytes += request.bytes.count
        } catch {
            fail(error, at: address)
        }
    }

    /// Opens a datagram socket, or else a raw one. The kernel permits the first kind to the groups in `net.ipv4.ping_group_range`, and the
    /// second with CAP_NET_RAW.
    private func openEchoSocket(to address: NetworkAddress) throws(SocketError) -> (ProbeSocket, isRaw: Bool) {
        let number = Int32(address.isIPv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP)
        do throws(SocketError) {
            return (try ProbeSocket(for: self, to: address, type: SOCK_DGRAM, protocol: number), false)
        } catch {
            guard error == .prober(.icmpNotPermitted) else { throw error }
            return (try ProbeSocket(for: self, to: address, type: SOCK_RAW, protocol: number), true)
        }
    }

    private func apply(_ options: EchoOptions, to socket: ProbeSocket) throws(SocketError) {
        let isIPv6 = socket.address?.isIPv6 == true
        let level = isIPv6 ? IPPROTO_IPV6 : IPPROTO_IP
        socket.setOption(level, isIPv6 ? IPV6_RECVHOPLIMIT : IP_RECVTTL, to: 1)
        if let limit = options.hopLimit, !socket.setOption(level, isIPv6 ? IPV6_UNICAST_HOPS : IP_TTL, to: Int32(limit)) {
            throw .prober(.other("ttl cannot be set: \(systemReason(errno))"))
        }
        // This mode ignores the cached path MTU, which would outlast a repair by ten minutes.
        if options.dontFragment, !isIPv6, !socket.setOption(level, IP_MTU_DISCOVER, to: IP_PMTUDISC_PROBE) {
            throw .prober(.other("dont_fragment cannot be set: \(systemReason(errno))"))
        }
    }

    /// Reads one packet into the worker's buffer.
    private func receiveEcho(from socket: ProbeSocket) -> (count: Int, hopLimit: Int?)? {
        // The hop limit is the only control message that was asked for.
        var control = (header: cmsghdr(), value: Int32(0), padding: Int32(0))
        let count = unsafe worker.scratch.withUnsafeMutableBytes { bytes in
            var vector = unsafe iovec(iov_base: bytes.baseAddress, iov_len: bytes.count)
            return unsafe withUnsafeMutablePointer(to: &vector) { vector in
                unsafe withUnsafeMutableBytes(of: &control) { control in
                    var message = unsafe msghdr(
                        msg_name: nil, msg_namelen: 0, msg_iov: vector, msg_iovlen: 1, msg_control: control.baseAddress,
                        msg_controllen: control.count, msg_flags: 0)
                    return unsafe recvmsg(socket.descriptor, &message, 0)
                }
            }
        }
        return count > 0 ? (count, control.header.cmsg_len > 0 ? Int(control.value) : nil) : nil
    }
}
