import Foundation
import Glibc
import Synchronization

/// A name server on loopback that knows IPv4 addresses of a few names.
final class TestNameServer: Sendable {
    let port: UInt16
    private let socket: Int32
    private let state: StateBox

    private final class StateBox: Sendable {
        let value: Mutex<State>
        init(_ state: State) { value = Mutex(state) }
    }

    private struct State {
        var names: [String: [String]]
        var isSilent = false
        var isBroken = false
        /// Whether only questions about IPv4 addresses fail.
        var isPartlyBroken = false
        var questions = 0
        var questionsAboutIPv6 = 0
        /// Whether each answer begins with another address than the one before.
        var rotates = false
        /// How long answers hold.
        var seconds: UInt8 = 1
    }

    var address: String { "127.0.0.1:\(port)" }
    /// How many questions about IPv4 addresses have come.
    var questions: Int { state.value.withLock { $0.questions } }

    func fallSilent() { state.value.withLock { $0.isSilent = true } }
    /// Answers again, and says each time that it has failed.
    func breakDown() { state.value.withLock { ($0.isSilent, $0.isBroken) = (false, true) } }
    /// Fails to find IPv4 addresses. That there are none of IPv6 it says late, because it loses every other question.
    func breakDownPartly() { state.value.withLock { ($0.isSilent, $0.isBroken, $0.isPartlyBroken) = (false, false, true) } }
    /// Leads a name elsewhere from now on.
    func move(_ name: String, to address: String) { state.value.withLock { $0.names[name] = [address] } }
    /// Says from now on that there is no such name.
    func delete(_ name: String) { state.value.withLock { $0.names[name] = nil } }

    init(_ names: [String: [String]], isSilent: Bool = false, rotates: Bool = false, answersHoldSeconds: UInt8 = 1) throws {
        let socket = Glibc.socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        port = try TestServer.bind(socket, to: "127.0.0.1")
        let state = StateBox(State(names: names, isSilent: isSilent, rotates: rotates, seconds: answersHoldSeconds))
        (self.socket, self.state) = (socket, state)
        Thread.detachNewThread { TestNameServer.serve(socket, state) }
    }

    // Wakes the thread, which closes the socket.
    deinit { shutdown(socket, Int32(SHUT_RDWR)) }

    private static func serve(_ socket: Int32, _ state: StateBox) {
        var question = [UInt8](repeating: 0, count: 512)
        while true {
            var client = sockaddr_in()
            var size = socklen_t(MemoryLayout<sockaddr_in>.size)
            let count = unsafe withUnsafeMutablePointer(to: &client) { pointer in
                unsafe recvfrom(
                    socket, &question, question.count, 0, UnsafeMutableRawPointer(pointer).assumingMemoryBound(to: sockaddr.self), &size)
            }
            guard count > 12 else { break }
            guard let answer = answer(to: Array(question[..<count]), state) else { continue }
            _ = unsafe withUnsafePointer(to: &client) { pointer in
                unsafe sendto(
                    socket, answer, answer.count, 0, UnsafeRawPointer(pointer).assumingMemoryBound(to: sockaddr.self), size)
            }
        }
        close(socket)
    }

    /// Source: RFC 1035, §4.
    private static func answer(to question: [UInt8], _ state: StateBox) -> [UInt8]? {
        var labels: [String] = []
        var at = 12
        while at < question.count, question[at] != 0 {
            let end = at + 1 + Int(question[at])
            guard end < question.count else { return nil }
            labels.append(String(decoding: question[(at + 1)..<end], as: UTF8.self))
            at = end
        }
        guard at + 5 <= question.count else { return nil }
        let asksForIPv4 = question[at + 2] == 1
        let known: [String]?? = state.value.withLock { state in
            if asksForIPv4 { state.questions += 1 }
            if !asksForIPv4 { state.questionsAboutIPv6 += 1 }
            guard !state.isSilent, !state.isPartlyBroken || asksForIPv4 || state.questionsAboutIPv6 % 2 == 0 else { return nil }
            let known = state.names[labels.joined(separator: ".").lowercased()]
            guard state.rotates, let known, !known.isEmpty else { return .some(known) }
            let first = state.questions % known.count
            return .some(Array(known[first...] + known[..<first]))
        }
        guard let known else { return nil }
        let hasFailed = state.value.withLock { $0.isBroken || $0.isPartlyBroken && asksForIPv4 }
        if hasFailed { return Array(question[..<2]) + [0x81, 0x82] + question[4...] }
        let addresses = asksForIPv4 ? known ?? [] : []
        // An answer with recursion, and "no such name" where there is none.
        var answer = Array(question[..<2]) + [0x81, known == nil ? 0x83 : 0x80, 0, 1, 0, UInt8(addresses.count), 0, 0, 0, 0]
        answer += question[12..<(at + 5)]
        let seconds = state.value.withLock { $0.seconds }
        for address in addresses {
            // The name of the question, type A, class IN, the time to live, four bytes.
            answer += [0xC0, 12, 0, 1, 0, 1, 0, 0, 0, seconds, 0, 4] + address.split(separator: ".").compactMap { UInt8($0) }
        }
        return answer
    }
}
