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
}
