public import ClusterHealth
import StatusDocuments

/// Below these, a member's machine is about to fail. A limit of 0 is never reached.
public struct ResourceLimits: Equatable, Sendable {
    /// The store's disk is low when it is under both.
    public var diskPercent: Int = 0
    public var diskMebibytes: Int = 0
    public var memoryPercent: Int = 0

    public init() {}

    public func findings(in resources: HealthSample.Resources, of member: String) -> [Finding] {
        var found: [Finding] = []
        for disk in resources.filesystems
        where Self.isUnder(diskPercent, disk.availableBytes, of: disk.sizeBytes) && disk.availableBytes >> 20 < diskMebibytes {
            let cause: String = "\(disk.mountpoint) has less than \(diskPercent) % and \(Words.number(diskMebibytes)) MiB free"
            found.append(Finding(.diskLow, of: member, cause: cause))
        }
        if let free = resources.memoryAvailableBytes, let all = resources.memoryTotalBytes, Self.isUnder(memoryPercent, free, of: all) {
            found.append(Finding(.memoryLow, of: member))
        }
        return found
    }

    private static func isUnder(_ percent: Int, _ part: UInt64, of whole: UInt64) -> Bool {
        Double(part) * 100 < Double(whole) * Double(percent)
    }
}
