import ClusterHealth
import Testing

@testable import Alerting

@Suite struct ProcessAdviceTests {
    @Test(arguments: ["q-2.q.ops.svc:10311", "q-2.q.ops.svc.cluster.local:1", "q-2.q.ops.svc.cluster.local.:1"])
    func aPodGetsCommandsWithItsNameAndNamespace(address: String) {
        let advice: ProcessAdvice = ProcessAdvice(address: address)
        #expect(advice.whetherItExited == "`kubectl describe pod --namespace ops q-2` says whether the process has exited.")
        #expect(advice.whyItDoesNotRun.contains("`kubectl logs --namespace ops q-2`") && !advice.whyItDoesNotRun.contains("systemctl"))
    }

    @Test(arguments: ["", "a:1", "10.0.0.3:1", "[::1]:1", "q.ops.svc:1", "a.b.c.svc.example:1"])
    func anyOtherMemberGetsThoseOfSystemd(address: String) {
        let advice: ProcessAdvice = ProcessAdvice(address: address)
        #expect(advice.whetherItExited.contains("journalctl") && advice.whyItDoesNotRun.contains("systemctl restart"))
    }

    @Test func aContainerGetsThoseOfDocker() {
        let advice: ProcessAdvice = ProcessAdvice(address: "a:1", container: "node")
        #expect(advice.whetherItExited.contains("`docker logs node`") && advice.whyItDoesNotRun.contains("`docker restart node`"))
    }

    @Test func onlyAnAlertThatAdvisesACommandOfANodeSaysHowToRunItInDocker() {
        var sender: AlertSender = AlertSender(clusterName: "test", clusterID: "1", member: "b", url: "")
        func description(_ advice: String) -> String {
            sender.alert(.noLeader, [:], texts: ["description": advice]).annotations["description"]
        }
        #expect(!description("Run `quorum-exporter status`.").contains("docker"))
        sender.container = "quorum-{member}-1"
        #expect(description("Run `quorum-exporter status`.").contains("`docker exec quorum-b-1`"))
        #expect(!description("Run 'quorum-exporter init --update'.").contains("docker"))
    }
}
