import CProbes
import ClusterHealth
import Glibc
import ProbeScheduling
import RaftCore

/// One probe's way: name, connection, request, status. Sockets are edge-triggered, so each step goes on until it would have to wait.
extension ProbeEngine {
    func isUnderWay(_ key: ProbeKey) -> Bool {
        let slot = Int(key.slot)
        return slot < probes.count && probes[slot].generation == key.generation && probes[slot].phase != .free
    }

    func begin(_ target: TargetID) {
        results.statistics.begun += 1
        let slot = freeSlots.popLast() ?? probes.count
        if slot == probes.count { probes.append(ProbeUnderWay()) }
        probes[slot].target = target
        probes[slot].generation &+= 1
        probes[slot].phase = .naming
        probes[slot].began = now
        let key = ProbeKey(slot: slot, generation: probes[slot].generation)
        guard let position = ids.position(of: target), let address = targets[position].address else {
            return end(key, TargetProblem(.nameNotFound))
        }
        if let numeric = targets[position].numeric {
            open(key, address, [numeric], choice: 0)
        } else {
            continueByName(key, address, names.find(address.host, for: key, at: now), choice: targets[position].choice)
        }
        guard isUnderWay(key) else { return }
        connectDeadlines.append(key, at: now + settings.timing.connectPatience.wholeNanoseconds)
        if address.way == .http || address.way == .https {
            answerDeadlines.append(key, at: now + settings.timing.answerPatience.wholeNanoseconds)
        }
    }

    /// A probe that waited for its name goes on.
    func nameWasFound(_ key: ProbeKey) {
        guard isUnderWay(key), probes[Int(key.slot)].phase == .naming else { return }
        guard let position = ids.position(of: probes[Int(key.slot)].target), let address = targets[position].address else {
            return abandon(key)
        }
        continueByName(key, address, names.known(address.host), choice: targets[position].choice)
    }

    private func continueByName(_ key: ProbeKey, _ address: TargetAddress, _ answer: NameTable.Answer, choice: UInt8) {
        switch answer {
        case .addresses(let addresses): open(key, address, addresses, choice: Int(choice))
        case .problem(let problem): end(key, problem)
        case .waiting: break
        }
    }

    // MARK: Connections

    /// Begins with the address that is next in turn. An address that this machine has no way to costs no time, so the next one follows.
    private func open(_ key: ProbeKey, _ address: TargetAddress, _ places: [NetworkAddress], choice: Int) {
        for attempt in places.indices {
            let place = places[(choice + attempt) % places.count]
            let error = address.way == .echo ? sendEcho(key, to: place) : connect(key, to: place, port: address.port)
            guard isUnderWay(key) else { return }
            switch ConnectionError(error, isIPv6: place.isIPv6) {
            case .none:
                if address.way == .http || address.way == .https {
                    probes[Int(key.slot)].exchange = HTTPExchange(request: address.request(userAgent: settings.userAgent))
                }
                return
            case .ofThisMachine: return endWithoutResult(key, error: error)
            case .problem(let problem):
                if problem.kind != .unreachable || attempt == places.count - 1 { return end(key, problem) }
            }
        }
    }

    /// - Returns: 0 when the connection is being made, or the system's error.
    private func connect(_ key: ProbeKey, to place: NetworkAddress, port: UInt16) -> Int32 {
        let flags = Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
        let socket = Glibc.socket(place.family, Int32(SOCK_STREAM.rawValue) | flags, 0)
        guard socket >= 0 else { return errno }
        let isMade = unsafe place.withSocketAddress(port: port) { unsafe Glibc.connect(socket, $0, $1) } == 0
        var error = isMade ? 0 : errno
        if error == 0 || error == EINPROGRESS {
            error = quorum_epoll_add_connection(epoll, socket, EventSource.probe(key).word) == 0 ? 0 : errno
        }
        guard error == 0 else {
            close(socket)
            return error
        }
        probes[Int(key.slot)].socket = socket
        probes[Int(key.slot)].phase = .connecting
        return 0
    }

    /// The socket of a probe is ready for its next step.
    func advance(_ key: ProbeKey) {
        let slot = Int(key.slot)
        while isUnderWay(key) {
            let isWaiting: Bool
            switch probes[slot].phase {
            case .free, .naming, .echoing: return
            case .connecting: isWaiting = connected(key)
            case .shakingHands: isWaiting = shakeHands(key)
            case .sending: isWaiting = send(key)
            case .reading: isWaiting = read(key)
            }
            if isWaiting { return }
        }
    }

    private func connected(_ key: ProbeKey) -> Bool {
        let slot = Int(key.slot)
        var error: Int32 = 0
        var size = socklen_t(MemoryLayout<Int32>.size)
        if unsafe getsockopt(probes[slot].socket, SOL_SOCKET, SO_ERROR, &error, &size) != 0 { error = errno }
        guard let exchange = probes[slot].exchange else {
            // A server that accepts and then hangs up was there.
            if error == 0 || error == ECONNRESET || error == EPIPE { end(key, nil) } else { endWithError(key, error) }
            return false
        }
        guard error == 0 else {
            endWithError(key, error)
            return false
        }
        guard let address = ids.position(of: probes[slot].target).flatMap({ targets[$0].address }) else {
            abandon(key)
            return false
        }
        probes[slot].phase = .sending
        if address.way == .https { beginTLS(key, exchange, address) }
        return false
    }

    private func beginTLS(_ key: ProbeKey, _ exchange: HTTPExchange, _ address: TargetAddress) {
        let slot = Int(key.slot)
        readAuthorities()
        guard let authorities = unsafe authorities else {
            tell(.noAuthorities)
            return endWithoutResult(key)
        }
        let isNumeric = NetworkAddress(numeric: address.host) != nil
        // Certificates have names without the final dot.
        let name = address.host.hasSuffix(".") ? String(address.host.dropLast()) : address.host
        unsafe exchange.tls = quorum_tls_open(authorities, probes[slot].socket, name, isNumeric ? 1 : 0)
        // No certificate can be for an address with a zone, such as fe80::1%eth0, or for a short form such as 127.1.
        guard unsafe exchange.tls != nil else { return end(key, TargetProblem(.certificate)) }
        probes[slot].phase = .shakingHands
    }

    /// Once an hour, because the system renews them.
    private func readAuthorities() {
        guard unsafe authorities == nil || now - authoritiesReadAt > 3_600_000 * ProbeEngine.millisecond else { return }
        authoritiesReadAt = now
        let read =
            if let file = settings.authorities { unsafe quorum_tls_authorities_read(file) } else { unsafe quorum_tls_authorities_read(nil) }
        guard unsafe read != nil else { return }
        unsafe quorum_tls_authorities_free(authorities)
        unsafe authorities = read
    }

    private func shakeHands(_ key: ProbeKey) -> Bool {
        guard let tls = unsafe probes[Int(key.slot)].exchange?.tls else { return true }
        let result = unsafe quorum_tls_shake_hands(tls)
        let end = unsafe quorum_tls_certificate_end(tls)
        if end != 0, let position = ids.position(of: probes[Int(key.slot)].target) {
            results.measurements.certificateEnds[position] = end
            targets[position].certificateShownAt = now
        }
        if result == 0 { probes[Int(key.slot)].phase = .sending }
        return result != 0 && stops(key, result)
    }

    private func send(_ key: ProbeKey) -> Bool {
        let slot = Int(key.slot)
        guard let exchange = probes[slot].exchange else { return true }
        let count = exchange.request.count - exchange.sent
        let sent = unsafe exchange.request.withUnsafeBytes { bytes in
            let rest = unsafe bytes.baseAddress?.advanced(by: exchange.sent)
            if let tls = unsafe exchange.tls { return unsafe Int(quorum_tls_write(tls, rest, Int32(count))) }
            return unsafe plain(Glibc.send(probes[slot].socket, rest, count, Int32(MSG_NOSIGNAL)))
        }
        guard sent > 0 else { return stops(key, Int32(sent)) }
        exchange.sent += sent
        if exchange.sent == exchange.request.count { probes[slot].phase = .reading }
        return false
    }

    private func read(_ key: ProbeKey) -> Bool {
        let slot = Int(key.slot)
        guard let exchange = probes[slot].exchange else { return true }
        let room = HTTPExchange.maximumAnswer - exchange.received.count
        let count = unsafe buffer.withUnsafeMutableBytes { bytes in
            if let tls = unsafe exchange.tls { return unsafe Int(quorum_tls_read(tls, bytes.baseAddress, Int32(room))) }
            return unsafe plain(recv(probes[slot].socket, bytes.baseAddress, room, 0))
        }
        guard count > 0 else { return stops(key, Int32(count)) }
        exchange.received += buffer[..<count]
        switch HTTPStatus(of: exchange.received[...]) {
        case .status(let status): end(key, HTTPStatus.isWell(status) ? nil : TargetProblem(status: status))
        case .malformed: end(key, TargetProblem(.malformed))
        case .incomplete:
            exchange.reads += 1
            if count == room || exchange.reads == HTTPExchange.maximumReads { end(key, TargetProblem(.malformed)) }
        }
        return false
    }

    /// The result of a system call in the words of TLS.
    private func plain(_ result: Int) -> Int {
        if result > 0 { return result }
        return result < 0 && (errno == EAGAIN || errno == EINTR) ? Int(QUORUM_TLS_WAITS) : Int(QUORUM_TLS_CLOSED)
    }

    /// - Returns: whether the probe waits for its socket. Otherwise it has ended.
    private func stops(_ key: ProbeKey, _ result: Int32) -> Bool {
        if result == QUORUM_TLS_WAITS { return true }
        end(key, TargetProblem(result == QUORUM_TLS_REFUSED ? .certificate : .closed))
        return false
    }

    // MARK: Echoes

    /// - Returns: 0 when the probe is under way or has ended, or the system's error.
    private func sendEcho(_ key: ProbeKey, to place: NetworkAddress) -> Int32 {
        let family = place.isIPv6 ? 1 : 0
        guard let socket = echoes[family].sending ?? openEchoes(isIPv6: place.isIPv6) else {
            guard echoesRefusedAt != nil else { return errno }
            endWithoutResult(key)
            return 0
        }
        probes[Int(key.slot)].phase = .echoing
        let error = socket.send(key, to: place)
        guard error != 0, echoes[family].retireIfFull(until: now + settings.timing.connectPatience.wholeNanoseconds) else { return error }
        // At most once, because a new socket is not full.
        return sendEcho(key, to: place)
    }

    /// The kernel is asked once a minute, because an operator may have permitted it meanwhile.
    private func openEchoes(isIPv6: Bool) -> EchoSocket? {
        if let echoesRefusedAt, now - echoesRefusedAt < 60_000 * ProbeEngine.millisecond { return nil }
        echoesRefusedAt = nil
        guard let socket = EchoSocket(isIPv6: isIPv6) else {
            if errno == EACCES || errno == EPERM {
                echoesRefusedAt = now
                tell(.echoesNotPermitted)
            }
            return nil
        }
        quorum_epoll_add(epoll, socket.descriptor, EventSource.echoes(isIPv6: isIPv6).word)
        echoes[isIPv6 ? 1 : 0].sending = socket
        return socket
    }

    func receiveEchoes(isIPv6: Bool) {
        for socket in echoes[isIPv6 ? 1 : 0].all { receiveEchoes(from: socket) }
    }

    private func receiveEchoes(from socket: EchoSocket) {
        // The rest stays in the socket for the next turn.
        for _ in 0..<1_024 {
            guard let packet = unsafe buffer.withUnsafeMutableBytes({ unsafe socket.receive($0) }) else { return }
            if let key = packet, isUnderWay(key), probes[Int(key.slot)].phase == .echoing { end(key, nil) }
        }
    }

    // MARK: Ends

    /// - Parameter instant: before the last look at the sockets.
    func endLateProbes(at instant: Int64) {
        while let key = connectDeadlines.take(before: instant) {
            guard isUnderWay(key) else { continue }
            switch probes[Int(key.slot)].phase {
            case .naming: end(key, TargetProblem(.nameServer))
            case .connecting, .echoing: end(key, .silent)
            case .free, .shakingHands, .sending, .reading: break
            }
        }
        while let key = answerDeadlines.take(before: instant) { if isUnderWay(key) { end(key, .silent) } }
        for family in echoes.indices { echoes[family].closeRetired(before: instant) }
    }

    private func end(_ key: ProbeKey, _ problem: TargetProblem?) {
        let probe = release(key)
        let duration = max(1_000, now - probe.began)
        results.statistics.ended(problem, afterNanoseconds: duration)
        guard problem?.kind != .nameServer else {
            tell(.localTrouble("the DNS resolver does not respond, or fails"))
            return prober.endedWithoutResult(probe.target, at: MonotonicInstant(nanoseconds: now))
        }
        if let position = ids.position(of: probe.target) {
            results.measurements.durations[position] = UInt32(clamping: duration / 1_000)
            if problem != nil {
                targets[position].choice &+= 1
                if let host = targets[position].address?.host, targets[position].numeric == nil { names.doubt(host, at: now) }
            }
            // It may have another one by now, which this place cannot see.
            let isOld = now - targets[position].certificateShownAt > 2 * settings.timing.interval.wholeNanoseconds
            if isOld { results.measurements.certificateEnds[position] = 0 }
        }
        prober.ended(probe.target, problem, at: MonotonicInstant(nanoseconds: now))
    }

    private func endWithError(_ key: ProbeKey, _ error: Int32) {
        switch ConnectionError(error) {
        case .none: break
        case .ofThisMachine: endWithoutResult(key, error: error)
        case .problem(let problem): end(key, problem)
        }
    }

    private func endWithoutResult(_ key: ProbeKey, error: Int32) {
        tell(.localTrouble(systemReason(error)))
        endWithoutResult(key, isShortage: true)
    }

    private func endWithoutResult(_ key: ProbeKey, isShortage: Bool = false) {
        results.statistics.withoutResult += 1
        prober.endedWithoutResult(release(key).target, isShortage: isShortage, at: MonotonicInstant(nanoseconds: now))
    }

    /// The target is not on the list any more.
    private func abandon(_ key: ProbeKey) { _ = release(key) }

    private func release(_ key: ProbeKey) -> ProbeUnderWay {
        let slot = Int(key.slot)
        let probe = probes[slot]
        // Frees what TLS holds before the socket is closed.
        probes[slot].exchange = nil
        if probe.socket >= 0 { close(probe.socket) }
        probes[slot].socket = -1
        probes[slot].phase = .free
        freeSlots.append(slot)
        return probe
    }
}

/// What an error of the system says about a target.
enum ConnectionError {
    case none
    /// Nothing: this machine lacks something.
    case ofThisMachine
    case problem(TargetProblem)

    /// - Parameter isIPv6: whether the target's address is one of IPv6.
    init(_ code: Int32, isIPv6: Bool = false) {
        switch code {
        case 0: self = .none
        // A kernel with IPv6 turned off says so. This machine can judge all other targets.
        case EADDRNOTAVAIL where isIPv6: self = .problem(TargetProblem(.unreachable))
        case EMFILE, ENFILE, ENOBUFS, ENOMEM, EADDRNOTAVAIL, ENETDOWN, EAGAIN: self = .ofThisMachine
        case ECONNREFUSED: self = .problem(.refused)
        case ECONNRESET, ECONNABORTED, EPIPE: self = .problem(TargetProblem(.closed))
        case ETIMEDOUT: self = .problem(.silent)
        // No way there, or a packet filter of this machine that lets nothing through.
        default: self = .problem(TargetProblem(.unreachable))
        }
    }
}
