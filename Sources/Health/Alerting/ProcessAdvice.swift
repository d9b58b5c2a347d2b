/// The commands that say why a member's process does not run: those of Kubernetes for a pod, and otherwise those of systemd.
/// `QuorumNodeDown` in `rules/quorum.rules.yml` has the same words.
struct ProcessAdvice {
    let whetherItExited: String
    let whyItDoesNotRun: String

    /// - Parameter address: the member's address. A pod of a StatefulSet is recognised by the form `POD.SERVICE.NAMESPACE.svc:PORT`.
    init(address: String) {
        let labels: [Substring] = address.prefix { $0 != ":" }.split(separator: ".")
        let domain: String = labels.dropFirst(3).joined(separator: ".")
        guard domain == "svc" || domain == "svc.cluster.local" else {
            whetherItExited = "`journalctl -u quorum-exporter` on its machine says whether the process has exited."
            whyItDoesNotRun = """
                If its machine runs, `journalctl -u quorum-exporter` there says why the process exited.
                `systemctl restart quorum-exporter` starts it, also when it hangs. It catches up unless its disk was replaced.
                """
            return
        }
        let pod: String = "--namespace \(labels[2]) \(labels[0])"
        whetherItExited = "`kubectl describe pod \(pod)` says whether the process has exited."
        whyItDoesNotRun = """
            `kubectl describe pod \(pod)` says why the pod does not run.
            `kubectl logs \(pod)` says why the process exited. It catches up unless its volume was replaced.
            """
    }
}
