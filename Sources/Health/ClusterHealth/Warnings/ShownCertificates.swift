/// The certificates that a target presented, reduced to what the warning `certificate` needs. Times are seconds since 1970.
///
/// This is a class, so that all targets with the same chain can share one instance.
public final class ShownCertificates: Sendable {
    /// The certificate that expires first.
    public let earliest: One
    /// The certificate whose warning is due first if `WarningThresholds.followsLifetime` is set. It can differ from `earliest`, because a
    /// short-lived certificate warns closer to its expiry. For example, a CA with ten days left is more urgent than a fresh certificate
    /// that is valid for six days.
    private let mostUrgent: One
    private let warningTime: Int64

    public struct One: Equatable, Sendable {
        public let expiry: Int64
        public let isCA: Bool
        /// The host that presented the certificate after a redirect. Nil for the target's own certificate.
        public fileprivate(set) var host: String?

        public init(expiry: Int64, isCA: Bool = false) {
            self.expiry = expiry
            self.isCA = isCA
        }
    }

    public init(earliest: One, mostUrgent: One, warningTime: Int64) {
        self.earliest = earliest
        self.mostUrgent = mostUrgent
        self.warningTime = warningTime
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
        var first: One = earliest
        var urgent: One = mostUrgent
        first.host = host
        urgent.host = host
        return ShownCertificates(earliest: first, mostUrgent: urgent, warningTime: warningTime)
    }
}
