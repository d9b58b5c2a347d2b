public import ClusterHealth
public import RaftCore

extension ClusterHealthView {
    /// Applies a log entry and discards the resulting events.
    ///
    /// - Throws: `WireFormatError` for a round that this version cannot read.
    public mutating func apply(_ entry: LogEntry) throws(WireFormatError) {
        switch entry.content {
        case .noop: break
        case .membership(let membership): apply(membership)
        case .command(let bytes): _ = apply(try HealthRoundCoding.decode(bytes))
        }
    }
}
