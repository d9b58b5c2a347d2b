public import ClusterHealth
public import Diagnostics
public import ProbeOptions
import RaftCore
import StatusDocuments

/// The content of `--maintenance.file`.
///
///     windows:
///       - reason: Weekly patching
///         labels: {team: db}
///         time_intervals:
///           - weekdays: [sunday]
///             times: [{start_time: "02:00", end_time: "04:00"}]
///             location: Europe/Berlin
public struct WindowFile: Sendable {
    public let windows: [MaintenanceWindow]
    public let remarks: [Remark]
    /// A hash of the settings. It is the same for files that differ only in comments, layout and the order of keys.
    public let digest: UInt64

    /// The maximum number of intervals in all windows together.
    static let maximumIntervals: Int = 300

    /// Reads the file and the zones that it names. Blocks on disk I/O.
    ///
    /// - Parameter wall: the current time, for the warnings about windows that never occur or last very long.
    public init(_ file: OptionFile, text: String? = nil, environment: [String: String] = [:], at wall: WallTime) throws(OptionError) {
        let root: OptionSection = try file.root(text: text)
        let sections: [OptionSection] = try root.sections("windows")
        // Require the key, because an empty file may be only half written.
        guard root.has("windows") else {
            throw root.error("windows", "is missing: a list, each with reason, labels and time_intervals. For none, write windows: []")
        }
        let intervals: Int = try sections.map { section throws(OptionError) in try section.sections("time_intervals").count }.reduce(0, +)
        guard sections.count <= MaintenanceSchedule.maximumWindows, intervals <= Self.maximumIntervals else {
            let allowed: String = "\(MaintenanceSchedule.maximumWindows) windows with \(Self.maximumIntervals) intervals in all"
            throw root.error("windows", "is too long; allowed: \(allowed)")
        }
        var zones: [String: ZoneRules] = ["UTC": .utc]
        func zone(of interval: OptionSection) throws(OptionError) -> ZoneRules {
            let name: String = try interval.string("location") ?? "UTC"
            if name == "localtime" {
                interval.warn("location", "is each machine's own zone, which may differ between nodes; name the zone")
            }
            if zones[name] == nil { zones[name] = try Self.zone(name, of: interval, in: file, environment) }
            return zones[name] ?? .utc
        }
        windows = try sections.map { section throws(OptionError) in try Self.window(section, zone: zone) }
        try root.rejectUnknownKeys()
        var checksum: WordChecksum = WordChecksum(purpose: 0x7769_6e64_6f77)
        // Hash the label values separately, because `root.settings` hides the value of a label named like a secret, such as `key`.
        for line in root.settings + windows.flatMap(\.labels).map(\.value) { checksum.add(Array(line.utf8)) }
        digest = checksum.value
        for (section, window) in zip(sections, windows) {
            let next: [Range<Int64>] = window.occurrences(3, at: wall.milliseconds / 1_000)
            if next.isEmpty { section.ignore("time_intervals", "has no occurrence in the next four years") }
            if next.contains(where: { $0.count > 30 * 86_400 }) {
                section.warn("time_intervals", "hides outages for more than 30 days on end")
            }
        }
        remarks = file.remarks
    }

    private static func window(
        _ section: OptionSection, zone: (OptionSection) throws(OptionError) -> ZoneRules
    ) throws(OptionError) -> MaintenanceWindow {
        // Join the reason into one line, because a YAML block scalar ends with a line break and may contain more.
        let lines: [Substring] = (try section.string("reason") ?? "").split(whereSeparator: \.isNewline)
        let reason: String = Redaction.prose(lines.joined(separator: " ")).printable
        let labels: OptionSection = try section.section("labels")
        let maximumLabels: Int = MaintenanceSchedule.maximumLabels
        let maximumLabelBytes: Int = MaintenanceSchedule.maximumLabelBytes
        let wanted: [Target.Label] = try labels.keys.map { name throws(OptionError) in
            guard let value = try labels.string(name), !name.isEmpty, max(name.utf8.count, value.utf8.count) <= maximumLabelBytes else {
                throw labels.error(name, "needs a name and a value of 1 to \(maximumLabelBytes) bytes")
            }
            return Target.Label(name: name, value: value)
        }
        let intervals: [CalendarInterval] = try section.sections("time_intervals").map { interval throws(OptionError) in
            try CalendarInterval(interval, zone: zone(interval))
        }
        let items: [OptionSection] = try section.sections("time_intervals")
        for (former, item) in zip(items, items.dropFirst()) where !former.keys.isEmpty && Set(former.keys).isDisjoint(with: item.keys) {
            guard let key = item.keys.first(where: { $0 != "location" }) ?? item.keys.first else { continue }
            item.warn(
                key,
                "is in an interval of its own, so it does not limit the \(Words.list(former.keys)) above, and each applies alone. "
                    + "To combine them, remove the dash before it. To keep both, give each a location")
        }
        // Report unknown keys first, because a misspelt key is the likely cause of a missing one.
        try section.rejectUnknownKeys()
        guard reason.contains(where: { $0 != " " }), reason.utf8.count <= Membership.Maintenance.maximumReasonBytes else {
            throw section.error("reason", "needs a text of 1 to \(Membership.Maintenance.maximumReasonBytes) bytes")
        }
        guard section.has("labels") else { throw section.error("labels", "is missing; for all targets, write labels: {}") }
        guard wanted.count <= maximumLabels else { throw section.error("labels", "has more than \(maximumLabels) labels") }
        guard !intervals.isEmpty else { throw section.error("time_intervals", "is missing or empty") }
        return MaintenanceWindow(reason: reason, labels: wanted, intervals: intervals)
    }

    private static func zone(
        _ name: String, of section: OptionSection, in file: OptionFile, _ environment: [String: String]
    ) throws(OptionError) -> ZoneRules {
        guard name != "Local" else { throw section.error("location", "cannot be Local, which may differ between nodes; name the zone") }
        guard let path = ZoneRules.path(of: name, environment: environment) else {
            throw section.error("location", "is no name of a time zone, such as Europe/Berlin")
        }
        file.depend(on: path)
        guard let zone = ZoneRules(path: path) else {
            throw section.error("location", "is not a known time zone: cannot read \(path). Check the name, or install tzdata")
        }
        return zone
    }
}
