/// What matters for the warning `certificate` among the certificates that probes were shown. Times are seconds since 1970.
///
/// It is a class, so that all targets with one chain share it.
public final class ShownCertificates: Sendable {
    /// The one that expires first.
    public let earliest: One
    /// The one that warns first by its lifetime. A CA with ten days left is more urgent than a fresh certificate that lasts six.
    private let mostUrgent: One
    private let warningTime: Int64

    public struct One: Equatable, Sendable {
        public let expiry: Int64
        public let isCA: Bool
        /// The server to which a redirect has led; nil for the target's own.
        public fileprivate(set) var host: String?

        public init(expiry: Int64, isCA: Bool = false) { (self.expiry, self.isCA) = (expiry, isCA) }
    }

    public init(earliest: One, mostUrgent: One, warningTime: Int64) {
        (self.earliest, self.mostUrgent, self.warningTime) = (earliest, mostUrgent, warningTime)
    }

    /// The certificate to warn of, if any.
    public func expiring(by thresholds: WarningThresholds, at now: WallTime) -> One? {
        guard let limit = thresholds.certificateWithin else { return nil }
        let seconds: Int64 = now.milliseconds / 1_000
        if thresholds.followsLifetime, earliest.expiry > seconds { return warningTime < seconds ? mostUrgent : nil }
        return .seconds(earliest.expiry - seconds) < limit ? earliest : nil
    }

    public func joined(with other: ShownCertificates?) -> ShownCertificates {
        guard let other, other.earliest.expiry < earliest.expiry || other.warningTime < warningTime else { return self }
        let urgent: ShownCertificates = other.warningTime < warningTime ? other : self
        return ShownCertificates(
            earliest: other.earliest.expiry < earliest.expiry ? other.earliest : earliest, mostUrgent: urgent.mostUrgent,
            warningTime: urgent.warningTime)
    }

    public func afterRedirect(to host: String) -> ShownCertificates {
        var (first, urgent): (One, One) = (earliest, mostUrgent)
        (first.host, urgent.host) = (host, host)
        return ShownCertificates(earliest: first, mostUrgent: urgent, warningTime: warningTime)
    }
}
