import StatusDocuments
import TestSupport
import Testing

/// The notification that an owner gets about its targets behind a dead gateway.
@Suite(.needs("amtool")) struct WaitingMessageTests {
    private func items(_ numbers: Range<Int>, behind parent: String, outcome: String? = nil) -> [ChatMessage.Item] {
        numbers.map { number in
            var texts: [String: String] = [
                "summary": "\(WarningRow.waiting.summary(of: "t\(number)")) \(parent)", "description": "Advice.",
            ]
            texts["outcome"] = outcome
            texts["resolution"] = outcome.map { "t\(number) is \($0)" }
            return ChatMessage.Item(
                labels: ["alertname": WarningRow.waiting.alert, "member": "t\(number)"], annotations: texts, isFiring: outcome == nil)
        }
    }

    @Test func aSiteIsOneLine() throws {
        #expect(
            try ChatMessage(items(10..<22, behind: "gw, which is down too")).words == [
                "12 targets are down behind gw, which is down too",
                "Behind gw, which is down too: t10, t11, t12, t13, t14, t15, t16, t17 and 4 more", "Advice.",
            ])
    }

    @Test func eachParentHasItsTargetsAndWhatHasEndedFollows() throws {
        let firing: [ChatMessage.Item] = items(1..<3, behind: "b, which is in maintenance") + items(3..<4, behind: "a")
        #expect(
            try ChatMessage(firing + items(4..<5, behind: "a", outcome: "recovered")).words == [
                "3 targets are down behind their parents", "Behind a: t3", "Behind b, which is in maintenance: t1, t2", "Advice.",
                "t4 is recovered",
            ])
    }

    @Test(arguments: [("recovered", "5 targets recovered"), ("down", "5 targets are down, and no longer wait")])
    func theEndSaysWhetherTheTargetsAreBack(outcome: String, title: String) throws {
        #expect(try ChatMessage(items(0..<5, behind: "gw", outcome: outcome)).title == title)
    }
}
