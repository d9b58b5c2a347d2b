import EventLoops

extension Exporter {
    private static let ampleDescriptors: Int = 1_024
    private static let remedy: String = "Raise LimitNOFILE in systemd, --ulimit nofile of a container, or ulimit -n"

    /// Why the limit of file descriptors keeps a node from starting; nil if it does not.
    public static var descriptorError: String? {
        let limit: Int = Descriptors.raiseLimit()
        guard limit < Descriptors.minimumLimit else { return nil }
        return "the limit of open files is \(limit), and a node needs at least \(Descriptors.minimumLimit). \(remedy) to 65536"
    }

    static var descriptorWarning: String? {
        let limit: Int = Descriptors.raiseLimit()
        guard limit < ampleDescriptors else { return nil }
        return "the limit of open files is only \(limit), so probes and web clients may have to wait. \(remedy) to 65536"
    }
}
