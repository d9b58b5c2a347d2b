/// The commands that say why a member's process does not run: those of Kubernetes, Docker or systemd.
struct ProcessAdvice {
    let whetherItExited: String
    let whyItDoesNotRun: String

    /// - Parameters:
    ///   - address: the member's address. A pod of a StatefulSet is recognised by the form `POD.SERVICE.NAMESPACE.svc:PORT`.
    ///   - container: the name of the member's Docker container, if it has one.
    init(address: String, container: String? = nil) {
        let labels: [Substring] = address.prefix { $0 != ":" }.split(separator: ".")
        let domain: String = labels.dropFirst(3).joined(separator: ".")
        guard domain == "svc" || domain == "svc.cluster.local" else {
            let log: String = container.map { "docker logs \($0)" } ?? "journalctl -u quorum-exporter"
            let restart: String = container.map { "docker restart \($0)" } ?? "systemctl restart quorum-exporter"
            whetherItExited = "`\(log)` on its machine says whether the process has exited."
            whyItDoesNotRun = """
                If its machine runs, `\(log)` there says why the process exited.
                `\(restart)` starts it, also when it hangs. It catches up unless its disk was replaced.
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

    /// Adds how to run the commands that an alert advises, because a machine with Docker has the program only in its container.
    static func explainingCommands(in advice: String, container: String?) -> String {
        // `init` does not run on a node.
        guard let container, advice.contains("quorum-exporter "), advice.contains(/[`']quorum-exporter (?!init)/) else { return advice }
        return advice + "\nWith Docker, put `docker exec \(container)` before a node's command."
    }
}
