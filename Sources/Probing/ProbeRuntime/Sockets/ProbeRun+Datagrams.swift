import Glibc
public import NameResolution

extension ProbeRun {
    /// Sends one UDP datagram from a new socket.
    ///
    /// - Parameters:
    ///   - sent: runs when the socket is ready, just before the write.
    ///   - receive: gets each datagram from that address and port.
    ///   - unreachable: gets the reason why the address cannot be reached. Without it, the run fails.
    public func sendDatagram(
        _ bytes: [UInt8], to address: NetworkAddress, port: UInt16, source: NetworkAddress? = nil, sent: () -> Void = {},
        receive: @escaping ([UInt8]) -> Void, unreachable: ((String) -> Void)? = nil
    ) {
        guard !isFinished else { return }
        begin("connect")
        func failed(_ error: SocketError) {
            guard let unreachable, case .target(_, let reason, _) = error else { return fail(error, at: address) }
            unreachable(reason)
        }
        do throws(SocketError) {
            let socket = try ProbeSocket(for: self, to: address, type: SOCK_DGRAM)
            try socket.connect(port: port, source: source, isStream: false)
            socket.onEvents = { [self] _ in
                let count = unsafe recv(socket.descriptor, &worker.scratch, ProbeWorker.bytesPerTurn, 0)
                traffic.receivedBytes += max(0, count)
                if count >= 0 { return receive(Array(worker.scratch[..<count])) }
                if errno != EAGAIN { failed(SocketError(errno)) }
            }
            connections += 1
            sent()
            guard unsafe send(socket.descriptor, bytes, bytes.count, 0) >= 0 else { throw SocketError(errno, isIPv6: address.isIPv6) }
            traffic.sentBytes += bytes.count
        } catch {
            failed(error)
        }
    }
}
