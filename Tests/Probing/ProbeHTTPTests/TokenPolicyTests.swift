import ClusterHealth
import ProbeRuntime
import Testing

@testable import ProbeHTTP

struct TokenPolicyTests {
    private let start: ContinuousClock.Instant = .now
    private let failure: ProbeResult = ProbeResult(outcome: .failure(.refused))

    private func at(_ second: Int) -> ContinuousClock.Instant { start + .seconds(second) }

    private func grant(at second: Int) throws -> ProbeResult {
        var result: ProbeResult = ProbeResult(outcome: .success)
        let token: AccessToken = try AccessToken(status: 200, body: Array("access_token=a&expires_in=600".utf8), requestedAt: at(second))
        result.metrics = TokenRequest.Grant(token: token, style: .header)
        return result
    }

    @Test func `a token is renewed at half its lifetime, and stays in use while that fails`() throws {
        var supply: TokenSupply = TokenSupply()
        supply.record(try grant(at: 0), at: start)
        var requests: [Int] = []
        for second in 0..<400 where supply.needsRenewal(at: at(second)) && supply.allowsRequest(at: at(second)) {
            requests.append(second)
            supply.record(failure, at: at(second))
        }
        #expect(requests == [300, 301, 303, 307, 315, 331, 361, 391])
        #expect(supply.usable(at: at(589)) != nil && supply.usable(at: at(590)) == nil)
    }

    @Test func `a lookup that fails has the same pauses, and a busy prober has none`() {
        var supply: TokenSupply = TokenSupply()
        var requests: [Int] = []
        for second in 0..<40 where supply.allowsRequest(at: at(second)) {
            requests.append(second)
            supply.record(ProbeResult(outcome: .noResult(.resolver("SERVFAIL"))), at: at(second))
        }
        #expect(requests == [0, 1, 3, 7, 15, 31] && supply.allowsRequest(isUrgent: true, at: at(31)))
        supply.record(ProbeResult(outcome: .noResult(.overloaded)), at: at(61))
        #expect(supply.allowsRequest(at: at(61)))
    }

    @Test func `each lack of a token has its own five minutes`() throws {
        var supply: TokenSupply = TokenSupply()
        for begin in [0, 1_000] {
            let overdue: [Bool] = [0, 299, 300].map { supply.noteLack(at: at(begin + $0)) }
            #expect(overdue == [false, false, true])
            supply.record(try grant(at: begin + 301), at: at(begin + 301))
        }
    }

    @Test(arguments: ["120", "Thu, 01 Jan 2026 00:02:00 GMT"]) func `the server's pause is obeyed`(value: String) {
        var (supply, limited): (TokenSupply, ProbeResult) = (TokenSupply(), failure)
        limited.metrics = TokenRequest.Pause(HeaderFields([("Retry-After", value), ("Date", "Thu, 01 Jan 2026 00:00:00 GMT")]))
        supply.record(limited, at: start)
        #expect(!supply.allowsRequest(isUrgent: true, at: at(119)) && supply.allowsRequest(at: at(120)))
    }

    @Test(arguments: [0, 2]) func `a month of refusals costs few tokens, and hides no revocation`(helpfulTokens: Int) {
        var (refusals, token): (TokenRefusals, Int) = (TokenRefusals(), 1)
        for _ in 0..<helpfulTokens {
            _ = refusals.refused(token, isFresh: false, by: "revoked", at: start)
            token += 1
            refusals.accepted(token, by: "revoked", at: start)
        }
        let month: Int = 30 * 86_400
        for (turn, second) in stride(from: 0, to: month, by: 300).enumerated() {
            let verdict: TokenRefusals.Verdict = refusals.refused(token, isFresh: false, by: "\(turn % 10)", at: at(second))
            guard verdict == .replace(after: .zero) || refusals.allowsReplacementForFailure(at: at(second)) else { continue }
            refusals.replaces(at: at(second))
            token += 1
        }
        let verdicts: [TokenRefusals.Verdict] = ["0", "healthy"].map { refusals.refused(token, isFresh: false, by: $0, at: at(month)) }
        #expect((100...(helpfulTokens == 0 ? 150 : 175)).contains(token) && verdicts == [.targetFails, .replace(after: .zero)])
    }

    @Test func `where tokens keep being revoked, only several new ones show that a target refuses`() {
        var refusals: TokenRefusals = TokenRefusals()
        for token in 1...2 {
            _ = refusals.refused(token, isFresh: false, by: "a", at: start)
            refusals.accepted(token + 1, by: "a", at: start)
        }
        let verdicts: [TokenRefusals.Verdict] = (4...11).map { refusals.refused($0, isFresh: true, by: "a", at: at($0)) }
        #expect(verdicts == Array(repeating: .unknown, count: 7) + [.targetFails])
        let later: [TokenRefusals.Verdict] = (12...14).map { refusals.refused($0, isFresh: true, by: "b", at: at(600)) }
        #expect(later == [.unknown, .unknown, .targetFails])
        for _ in 0..<10 { refusals.replaces(at: at(3_600)) }
        #expect(refusals.allowsReplacementForFailure(at: at(3_660)), "a repair is found soon")
    }
}
