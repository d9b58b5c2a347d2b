import DocumentFiles

/// The outcome of importing one pool of `--watch.prometheus-pool` from one server. The cases are ordered from worst to best.
public enum PoolYield: Comparable, Sendable {
    case empty
    /// The pool has targets, but none is imported.
    case skipped
    case imported

    /// The warning about a pool from which no target is imported. Nil if any server supplies a target, or has not responded yet.
    ///
    /// - Parameter yields: one for each server, with nil for a server that has not responded yet.
    public static func complaint(about pool: String, yields: [PoolYield?]) -> String? {
        switch yields.map({ $0 ?? .imported }).max() ?? .imported {
        case .empty: "the scrape pool \(pool.quoted) has no targets, or does not exist"
        case .skipped:
            "no target of the scrape pool \(pool.quoted) is imported. If it is no blackbox job, or if you set --watch.prometheus-job, "
                + "that flag must match it"
        case .imported: nil
        }
    }
}
