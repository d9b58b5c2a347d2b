import StatusDocuments
import Testing

@testable import OperatorCommands

struct AlertTestTextTests {
    private func text(test: [String], empty: [String]?, isSuppressed: Bool = false) -> AlertTestText {
        var one = AlertingDocument.Alertmanager(url: "http://a:9093")
        (one.testReceivers, one.heartbeatReceivers, one.emptyReceivers, one.isTestSuppressed) = (test, ["heartbeat"], empty, isSuppressed)
        return AlertTestText(document: AlertingDocument(alertmanagers: [one], settingsDiffer: false))
    }

    @Test func itFailsOnlyWhenAllReceiversOfTheTestAreEmpty() {
        #expect(text(test: ["chat", "pager"], empty: ["pager"]).hasPassed)
        let failed = text(test: ["chat", "pager"], empty: ["chat", "pager"])
        #expect(!failed.hasPassed && failed.lines[1].hasSuffix("the receivers chat and pager are empty"))
        #expect(!text(test: ["pager"], empty: [], isSuppressed: true).hasPassed)
    }

    @Test func aWaitThatRunsOutFailsUnlessAPeerHasSent() {
        var document = text(test: ["pager"], empty: []).document
        document.alertmanagers[0].testResult = .missing
        let result = AlertTestText(document: document)
        #expect(!result.hasPassed && result.lines.last?.hasPrefix("No notification has left http://a:9093 yet.") == true)
        document.alertmanagers.append(document.alertmanagers[0])
        document.alertmanagers[1].testResult = .sent
        #expect(AlertTestText(document: document).hasPassed)
    }

    @Test(arguments: [(nil, "cannot be read"), (["heartbeat"], "dead man's switch")] as [([String]?, String)])
    func anUnreadableConfigurationOrAnEmptyHeartbeatIsANote(empty: [String]?, note: String) {
        let result = text(test: ["pager"], empty: empty)
        #expect(result.hasPassed && result.lines.count == 4 && result.lines[3].contains(note))
    }
}
