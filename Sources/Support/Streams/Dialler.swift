public import EventLoops
import Glibc
public import SystemIO

/// Connects to the first of a host's addresses that responds. Use the dialler only on its loop, which retains it until it has finished.
///
///     let dialler = Dialler(to: addresses, timeout: .seconds(1), on: loop) { result in … }
///
/// The dialler alternates between IPv6 and IPv4, and starts the next attempt when one has failed, or after 250 ms.
///
/// Source: RFC 8305 (Happy Eyeballs), §4 and §5.
public final class Dialler {
    private let loop: IOLoop
    private let prepare: (Socket) -> Void
    private var completion: ((Result<Socket, Failure>) -> Void)?
    private var untried: ArraySlice<SocketAddress>
    private var attempts: [Socket] = []
    private var errors: [SystemError] = []
    private var nextAttempt: IOLoop.Timer?
    private var deadline: IOLoop.Timer?

    public struct Failure: Error, Equatable, Sendable {
        /// The first error, preferring errors about the peer to those in `localCodes`. It is `ETIMEDOUT` after a timeout.
        public let cause: SystemError
        /// Whether each address that this machine could try has refused, so that nobody listens there.
        public let isRefused: Bool

        /// These errors say only that this machine cannot reach an address, such as an IPv6 address on a machine without IPv6.
        private static let localCodes: [Int32] = [ENETUNREACH, EADDRNOTAVAIL, EAFNOSUPPORT, EINVAL]

        /// Summarises the errors of all connection attempts, one for each address.
        public init(_ errors: [SystemError]) {
            let telling = errors.filter { !Failure.localCodes.contains($0.code) }
            cause = telling.first ?? errors.first ?? SystemError(EDESTADDRREQ)
            isRefused = !telling.isEmpty && telling.allSatisfy { $0.code == ECONNREFUSED }
        }
    }

    private static let attemptDelay: Duration = .milliseconds(250)

    /// Starts to connect in the next loop iteration.
    ///
    /// - Parameters:
    ///   - prepare: sets the options of each socket before it connects.
    ///   - completion: called once, and never from inside this call.
    @discardableResult public init(
        to addresses: [SocketAddress], timeout: Duration, on loop: IOLoop, prepare: @escaping (Socket) -> Void = { _ in },
        completion: @escaping (Result<Socket, Failure>) -> Void
    ) {
        self.loop = loop
        self.prepare = prepare
        self.completion = completion
        untried = Dialler.ordered(addresses)[...]
        loop.later { [self] in
            guard self.completion != nil else { return }
            deadline = loop.schedule(after: timeout) { self.finish(.failure(Failure([SystemError(ETIMEDOUT)]))) }
            tryNext()
        }
    }

    /// Closes all attempts. The completion is not called.
    public func cancel() {
        loop.cancel(nextAttempt)
        loop.cancel(deadline)
        for socket in attempts { socket.close(on: loop) }
        completion = nil
        attempts = []
    }

    static func ordered(_ addresses: [SocketAddress]) -> [SocketAddress] {
        let v6 = addresses.filter(\.isIPv6)
        let v4 = addresses.filter { !$0.isIPv6 }
        return zip(v6, v4).flatMap { [$0, $1] } + v6.dropFirst(v4.count) + v4.dropFirst(v6.count)
    }

    private func tryNext() {
        loop.cancel(nextAttempt)
        while let address = untried.popFirst() {
            do {
                try connect(to: address)
                nextAttempt = untried.isEmpty ? nil : loop.schedule(after: Dialler.attemptDelay, tryNext)
                return
            } catch {
                errors.append(error)
            }
        }
        if attempts.isEmpty { finish(.failure(Failure(errors))) }
    }

    private func connect(to address: SocketAddress) throws(SystemError) {
        let socket = try Socket(family: address.family, remoteAddress: address)
        prepare(socket)
        let code = unsafe address.withRaw { unsafe Glibc.connect(socket.descriptor, $0, $1) == 0 ? 0 : errno }
        guard code == 0 || code == EINPROGRESS else { throw SystemError(code) }
        try loop.watch(socket.descriptor, for: .write) { _ in self.attemptEnded(socket) }
        attempts.append(socket)
    }

    private func attemptEnded(_ socket: Socket) {
        attempts.removeAll { $0 === socket }
        loop.unwatch(socket.descriptor)
        do throws(SystemError) {
            let code = try socket.value(of: SO_ERROR, of: SOL_SOCKET)
            guard code == 0 else { throw SystemError(code) }
            // A dial to an unused ephemeral port of this machine can connect to itself, and would then hold that port.
            guard socket.localAddress != socket.remoteAddress else { throw SystemError(ECONNREFUSED) }
            finish(.success(socket))
        } catch {
            socket.close(on: loop)
            errors.append(error)
            tryNext()
        }
    }

    private func finish(_ result: Result<Socket, Failure>) {
        let completion = completion
        cancel()
        completion?(result)
    }
}
