public import ClusterHealth

/// One prober's latest results for a target. They are only displayed, and never stored.
public struct TargetMeasurement: Equatable, Sendable {
    /// Whether the latest probe has succeeded, or nil if it had no result.
    public var isSuccess: Bool?
    public var reason = ""
    public var detail: String
    /// The age of the latest probe, or nil if none has finished yet.
    public var ageMicroseconds: UInt64?
    public var latencyMicroseconds: UInt64?
    public var phases: [Phase] = []
    public var certificateExpiry: WallTime?
    /// Says which certificate `certificateExpiry` refers to, if that is a CA's certificate or the certificate of a host that a redirect led
    /// to. Empty if it is the target's own certificate.
    public var certificateNote: String = ""
    public var recent: RecentProbes = RecentProbes()
    public var lastFailure: Failure?
    /// The estimated traffic per day, if all probes were like the latest one. Both values are 0 if there is no estimate.
    public var requestsPerDay: UInt64 = 0
    public var bytesPerDay: UInt64 = 0
    /// The result for each IP address of a host. A host with only one address is not listed.
    public var addresses: [Address] = []
    /// Why this prober raises the target's `fallback` warning: one of the target's IP addresses keeps failing, or requests for gzip do.
    /// Empty if the prober does not raise that warning.
    public var fallback: String = ""

    public struct Address: Equatable, Sendable {
        public var address: String
        /// The host name that a redirect has led to. Empty for the target's own host.
        public var host: String
        /// The age of the address's latest result, or nil before the first.
        public var ageMicroseconds: UInt64?
        /// Why the probe of this address has failed. Empty for a success, and before the first result.
        public var reason: String
        public var certificateExpiry: WallTime?

        public init(_ address: String, host: String = "", ageMicroseconds: UInt64?, reason: String, certificateExpiry: WallTime?) {
            self.host = host
            self.address = address
            self.ageMicroseconds = ageMicroseconds
            self.reason = reason
            self.certificateExpiry = certificateExpiry
        }
    }

    public struct Failure: Equatable, Sendable {
        public var reason: String
        public var detail: String
        public var ageMicroseconds: UInt64

        public init(reason: String, detail: String, ageMicroseconds: UInt64) {
            self.reason = reason
            self.detail = detail
            self.ageMicroseconds = ageMicroseconds
        }
    }

    public struct Phase: Equatable, Sendable {
        public var name: String
        public var microseconds: UInt64

        public init(name: String, microseconds: UInt64) {
            self.name = name
            self.microseconds = microseconds
        }
    }

    static let maximumPhases = 64
    static let maximumAddresses: Int = 32

    public init(isSuccess: Bool? = nil, detail: String = "") {
        self.isSuccess = isSuccess
        self.detail = detail
    }
}

/// Encodes a measurement, and truncates texts and lists that exceed the limits, because the receiver would otherwise close the connection.
func wireMeasurement(_ measurement: TargetMeasurement, sequence: UInt64) -> WireMeasurementReply {
    func cut(_ text: String, _ bytes: Int) -> String { String(text.unicodeScalars.prefix(bytes / 4)) }
    var wire = WireMeasurementReply()
    wire.sequence = sequence
    if let isSuccess = measurement.isSuccess { wire.success = isSuccess }
    wire.reason = cut(measurement.reason, WireLimits.textBytes)
    wire.detail = cut(measurement.detail, WireLimits.textBytes)
    if let age = measurement.ageMicroseconds { wire.ageMicroseconds = age }
    if let latency = measurement.latencyMicroseconds { wire.latencyMicroseconds = latency }
    for phase in measurement.phases.prefix(TargetMeasurement.maximumPhases) {
        wire.phaseNames.append(cut(phase.name, WireLimits.nameBytes))
        wire.phaseMicroseconds.append(phase.microseconds)
    }
    if let expiry = measurement.certificateExpiry { wire.certificateExpiryMilliseconds = expiry.milliseconds }
    wire.requestsPerDay = measurement.requestsPerDay
    wire.bytesPerDay = measurement.bytesPerDay
    wire.certificateNote = cut(measurement.certificateNote, WireLimits.textBytes)
    wire.recent = measurement.recent.codes
    if let failure = measurement.lastFailure {
        wire.lastFailure.reason = cut(failure.reason, WireLimits.textBytes)
        wire.lastFailure.detail = cut(failure.detail, WireLimits.textBytes)
        wire.lastFailure.ageMicroseconds = failure.ageMicroseconds
    }
    wire.fallback = cut(measurement.fallback, WireLimits.textBytes)
    wire.addresses = measurement.addresses.prefix(TargetMeasurement.maximumAddresses).map { address in
        var one: WireMeasurementReply.Address = WireMeasurementReply.Address()
        one.address = cut(address.address, WireLimits.textBytes)
        one.reason = cut(address.reason, WireLimits.textBytes)
        one.host = cut(address.host, WireLimits.textBytes)
        if let age = address.ageMicroseconds { one.ageMicroseconds = age }
        if let expiry = address.certificateExpiry { one.certificateExpiryMilliseconds = expiry.milliseconds }
        return one
    }
    return wire
}

func readMeasurement(_ wire: WireMeasurementReply) throws(WireFormatError) -> TargetMeasurement {
    let field = "measurement_reply"
    var measurement = TargetMeasurement(isSuccess: wire.hasSuccess ? wire.success : nil)
    measurement.reason = try checkedText(wire.reason, field + ".reason", limit: WireLimits.textBytes)
    measurement.detail = try checkedText(wire.detail, field + ".detail", limit: WireLimits.textBytes)
    if wire.hasAgeMicroseconds { measurement.ageMicroseconds = wire.ageMicroseconds }
    if wire.hasLatencyMicroseconds { measurement.latencyMicroseconds = wire.latencyMicroseconds }
    try checkedCount(wire.phaseNames.count, field + ".phase_names", limit: TargetMeasurement.maximumPhases)
    for (name, microseconds) in zip(wire.phaseNames, wire.phaseMicroseconds) {
        let name = try checkedText(name, field + ".phase_names", limit: WireLimits.nameBytes)
        measurement.phases.append(TargetMeasurement.Phase(name: name, microseconds: microseconds))
    }
    if wire.hasCertificateExpiryMilliseconds { measurement.certificateExpiry = WallTime(milliseconds: wire.certificateExpiryMilliseconds) }
    measurement.requestsPerDay = wire.requestsPerDay
    measurement.bytesPerDay = wire.bytesPerDay
    measurement.certificateNote = try checkedText(wire.certificateNote, field + ".certificate_note", limit: WireLimits.textBytes)
    measurement.recent = RecentProbes(codes: wire.recent)
    if wire.hasLastFailure {
        measurement.lastFailure = TargetMeasurement.Failure(
            reason: try checkedText(wire.lastFailure.reason, field + ".last_failure.reason", limit: WireLimits.textBytes),
            detail: try checkedText(wire.lastFailure.detail, field + ".last_failure.detail", limit: WireLimits.textBytes),
            ageMicroseconds: wire.lastFailure.ageMicroseconds)
    }
    measurement.fallback = try checkedText(wire.fallback, field + ".fallback", limit: WireLimits.textBytes)
    try checkedCount(wire.addresses.count, field + ".addresses", limit: TargetMeasurement.maximumAddresses)
    for one in wire.addresses {
        measurement.addresses.append(
            TargetMeasurement.Address(
                try checkedText(one.address, field + ".addresses.address", limit: WireLimits.textBytes),
                host: try checkedText(one.host, field + ".addresses.host", limit: WireLimits.textBytes),
                ageMicroseconds: one.hasAgeMicroseconds ? one.ageMicroseconds : nil,
                reason: try checkedText(one.reason, field + ".addresses.reason", limit: WireLimits.textBytes),
                certificateExpiry: one.hasCertificateExpiryMilliseconds ? WallTime(milliseconds: one.certificateExpiryMilliseconds) : nil))
    }
    return measurement
}
