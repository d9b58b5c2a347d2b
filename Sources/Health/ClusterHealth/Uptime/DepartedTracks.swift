import RaftCore

/// The histories of removed targets or nodes. If a target or node with the same name is added later, it continues that history.
struct DepartedTracks: Equatable, Sendable {
    /// The entries, sorted by the checksum of the name. Each checksum occurs once.
    private(set) var entries: [Entry] = []

    /// One removed target or node. Its track's spans end at the removal, and the time since then counts as no data.
    struct Entry: Equatable, Sendable {
        var track: UptimeTrack
        var maintenance: Membership.Maintenance?

        /// The `Target.ownerKey` of the removed target, if it is known. A departed track needs no ID, so the key is stored in its place.
        var ownerKey: UInt64? { track.id >> 63 == 1 ? track.id : nil }

        fileprivate var lifetime: Int64 { track.spans.end - track.spans.start }

        fileprivate func isKept(at now: Int64) -> Bool { now - track.spans.end <= UptimeWindow.month.milliseconds }
    }

    /// The maximum number of entries. Beyond it, the entries with the shortest history are dropped first, so that short-lived targets from
    /// service discovery do not push out the history of a long-lived server.
    static let maximumCount = 20_000
    private static let maximumReasonBytes = 4_096

    init() {}

    init(from reader: inout PackedReader, now: Int64) {
        for _ in 0..<reader.count(atMost: DepartedTracks.maximumCount) where !reader.isDamaged {
            var entry = Entry(track: UptimeTrack(from: &reader, now: now))
            if reader.number(atMost: 1) == 1 {
                let end = reader.word()
                let reason = String(decoding: reader.block(atMost: DepartedTracks.maximumReasonBytes), as: UTF8.self)
                entry.maintenance = Membership.Maintenance(endMilliseconds: end, reason: reason)
            }
            entries.append(entry)
        }
    }

    func pack(into bytes: inout [UInt8]) {
        bytes.pack(Int64(entries.count))
        for entry in entries {
            entry.track.pack(into: &bytes)
            bytes.pack(entry.maintenance == nil ? 0 : 1)
            guard let maintenance = entry.maintenance else { continue }
            bytes.pack(word: maintenance.endMilliseconds)
            bytes.pack(block: Array(maintenance.reason.utf8.prefix(DepartedTracks.maximumReasonBytes)))
        }
    }

    var isEmpty: Bool { entries.isEmpty }

    var coverage: UInt64 { entries.reduce(0) { $0 &+ UInt64($1.lifetime) } }

    /// - Parameter now: the current position on the `UptimeTimeline`.
    func entry(named keys: [UInt64], now: Int64) -> Entry? {
        keys.compactMap { entries.position(of: $0, by: \.track.nameChecksum) }.map { entries[$0] }.first { $0.isKept(at: now) }
    }

    mutating func updateTracks(_ change: (inout UptimeTrack) -> Void) { for index in entries.indices { change(&entries[index].track) } }

    /// Adds the tracks in `leaving`, which replace older ones of their names. Drops the entries that have expired, and the entries whose
    /// name checksum is in `arrived`, because those names are in use again.
    ///
    /// - Complexity: O(n log n)
    mutating func update(adding leaving: [Entry], arrived: [UInt64], now: Int64) {
        guard !entries.isEmpty || !leaving.isEmpty else { return }
        let names = arrived.sorted()
        let replaced: [UInt64] = leaving.filter { $0.ownerKey != nil }.map(\.track.nameChecksum).sorted()
        entries.removeAll { replaced.position(of: $0.track.nameChecksum) != nil }
        entries = (entries + leaving).filter { $0.isKept(at: now) && names.position(of: $0.track.nameChecksum) == nil }
        if entries.count > DepartedTracks.maximumCount {
            let lifetimes = entries.map(\.lifetime).sorted(by: >)
            let shortest = lifetimes[DepartedTracks.maximumCount - 1]
            var room = DepartedTracks.maximumCount - lifetimes.count { $0 > shortest }
            entries.removeAll { entry in
                guard entry.lifetime == shortest else { return entry.lifetime < shortest }
                room -= 1
                return room < 0
            }
        }
        entries.sort { $0.track.nameChecksum < $1.track.nameChecksum }
    }
}
