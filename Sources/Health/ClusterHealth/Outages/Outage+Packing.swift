// Encodes the details of outages. They are stored separately from each `UptimeTrack`, because old stores have tracks without them.

extension Outage.Details {
    /// The number of flag bits in the first packed number. The higher bits of that number hold `Inquiry.askedAt`. In old stores, all bits
    /// after the ninth are zero.
    private static let flagCount: Int64 = 14

    /// The flags in the order of their bits, lowest first.
    private var flags: [Bool] {
        [
            isAssumed, followsMaintenance, isUnconfirmed, isCovered, isReleased, lastReason != nil, recoveredAt != nil, twin != nil,
            page != nil, isBehind, isIndependent, hasWaitedLong, inquiry != nil, inquiry?.subject == .target,
        ]
    }

    /// - Parameter former: the details that precede these in the data. They must equal the `former` that was passed to `pack`.
    init(from reader: inout PackedReader, after former: Outage.Details?) {
        let bits: Int64 = reader.number()
        func has(_ flag: Int64) -> Bool { (bits >> flag) & 1 == 1 }
        since = reader.wall(near: former?.since)
        incident = reader.wall(near: since)
        verdictWall = reader.wall(near: since)
        verdictAt = reader.time(near: former?.verdictAt)
        heldSince = reader.time(near: verdictAt)
        reason = reader.text(like: former?.reason)
        let wait: Int = Int(reader.number(atMost: Int64(PageWait.allCases.count)))
        self.wait = wait == 0 ? nil : PageWait.allCases[wait - 1]
        isAssumed = has(0)
        followsMaintenance = has(1)
        isUnconfirmed = has(2)
        isCovered = has(3)
        isReleased = has(4)
        isBehind = has(9)
        isIndependent = has(10)
        hasWaitedLong = has(11)
        let askedAt: ClusterTime = ClusterTime(milliseconds: verdictAt.milliseconds &+ UInt64(bits >> Self.flagCount))
        inquiry = has(12) ? Inquiry(subject: has(13) ? .target : .ancestors, askedAt: askedAt) : nil
        lastReason = has(5) ? reader.text(like: reason) : nil
        recoveredAt = has(6) ? reader.number() : nil
        twin = has(7) ? reader.word() : nil
        guard has(8) else { return }
        let model: Target? = former?.page?.subject
        var subject: Target = Target(name: reader.text(like: model?.name), address: reader.text(like: model?.address))
        for index in 0..<reader.count() where !reader.isDamaged {
            let like: Target.Label? = model?.labels.dropFirst(index).first
            subject.labels.append(Target.Label(name: reader.text(like: like?.name), value: reader.text(like: like?.value)))
        }
        page = Outage.Page(of: subject, since: reader.wall(near: since), dueAt: reader.wall(near: since), level: FeatureLevel.checks)
    }

    /// Appends the details as differences from `former`. That saves space, because targets that fail together have much in common.
    func pack(into bytes: inout [UInt8], after former: Outage.Details?) {
        let asked: Int64 = min(Int64(clamping: inquiry?.askedAt.millisecondsSince(verdictAt) ?? 0), PackedReader.maximum >> Self.flagCount)
        bytes.pack(flags.reversed().reduce(asked) { $0 << 1 | ($1 ? 1 : 0) })
        bytes.pack(since, near: former?.since)
        bytes.pack(incident, near: since)
        bytes.pack(verdictWall, near: since)
        bytes.pack(verdictAt, near: former?.verdictAt)
        bytes.pack(heldSince, near: verdictAt)
        bytes.pack(reason, like: former?.reason)
        bytes.pack(wait.flatMap(PageWait.allCases.firstIndex).map { Int64($0 + 1) } ?? 0)
        if let lastReason { bytes.pack(lastReason, like: reason) }
        if let recoveredAt { bytes.pack(recoveredAt) }
        if let twin { bytes.pack(word: twin) }
        guard let page else { return }
        let model: Target? = former?.page?.subject
        bytes.pack(page.subject.name, like: model?.name)
        bytes.pack(page.subject.address, like: model?.address)
        bytes.pack(Int64(page.subject.labels.count))
        for (index, label) in page.subject.labels.enumerated() {
            let like: Target.Label? = model?.labels.dropFirst(index).first
            bytes.pack(label.name, like: like?.name)
            bytes.pack(label.value, like: like?.value)
        }
        bytes.pack(page.since, near: since)
        bytes.pack(page.dueAt, near: since)
    }
}

extension ClosedPage {
    init(from reader: inout PackedReader, after former: ClosedPage?) {
        owner = reader.word()
        closedAt = reader.time(near: former?.closedAt)
        details = Outage.Details(from: &reader, after: former?.details)
    }

    func pack(into bytes: inout [UInt8], after former: ClosedPage?) {
        bytes.pack(word: owner)
        bytes.pack(closedAt, near: former?.closedAt)
        details.pack(into: &bytes, after: former?.details)
    }
}

extension MassFailure {
    init(from reader: inout PackedReader) {
        incident = reader.wall(near: nil)
        down = Int(reader.number())
        all = Int(reader.number())
        isCritical = reader.number() == 1
        closedAt = reader.number() == 1 ? reader.time(near: nil) : nil
    }

    func pack(into bytes: inout [UInt8]) {
        bytes.pack(incident, near: nil)
        for number in [down, all, isCritical ? 1 : 0, closedAt == nil ? 0 : 1] { bytes.pack(Int64(number)) }
        if let closedAt { bytes.pack(closedAt, near: nil) }
    }
}

extension UptimeTrack {
    /// Reads what `packDetails` has written. Nothing is stored for a track without an open outage.
    mutating func readDetails(from reader: inout PackedReader, after former: inout Outage.Details?) {
        guard hasOutage, reader.number(atMost: 1) == 1 else { return }
        former = Outage.Details(from: &reader, after: former)
        details = former
    }

    func packDetails(into bytes: inout [UInt8], after former: inout Outage.Details?) {
        guard hasOutage else { return }
        bytes.pack(details == nil ? 0 : 1)
        details?.pack(into: &bytes, after: former)
        former = details ?? former
    }
}

extension [UInt8] {
    fileprivate mutating func pack(_ wall: WallTime, near other: WallTime?) {
        pack(difference: wall.milliseconds &- (other?.milliseconds ?? 0))
    }

    fileprivate mutating func pack(_ time: ClusterTime, near other: ClusterTime?) {
        pack(difference: Int64(bitPattern: time.milliseconds &- (other?.milliseconds ?? 0)))
    }

    /// Appends the length of the prefix that `text` shares with `other`, and then the rest of `text`.
    fileprivate mutating func pack(_ text: String, like other: String?) {
        let shared: Int = zip(text.utf8, (other ?? "").utf8).prefix(PackedReader.longestSharedText).prefix { $0 == $1 }.count
        pack(Int64(shared))
        pack(block: Array(text.utf8.dropFirst(shared)))
    }

    /// Appends a signed number in zigzag encoding, which has the sign in the lowest bit.
    private mutating func pack(difference: Int64) { pack(word: UInt64(bitPattern: (difference &<< 1) ^ (difference >> 63))) }
}

extension PackedReader {
    /// The longest prefix that a packed text can copy from another text. The limit keeps a few bytes of input from allocating much memory.
    fileprivate static let longestSharedText: Int = 127

    fileprivate mutating func wall(near other: WallTime?) -> WallTime { WallTime(milliseconds: difference() &+ (other?.milliseconds ?? 0)) }

    fileprivate mutating func time(near other: ClusterTime?) -> ClusterTime {
        ClusterTime(milliseconds: UInt64(bitPattern: difference()) &+ (other?.milliseconds ?? 0))
    }

    fileprivate mutating func text(like other: String?) -> String {
        let shared: [UInt8] = Array((other ?? "").utf8.prefix(Int(number(atMost: Int64(Self.longestSharedText)))))
        return String(decoding: shared + block(atMost: .max), as: UTF8.self)
    }

    private mutating func difference() -> Int64 {
        let bits: UInt64 = word()
        return Int64(bitPattern: bits >> 1) ^ -Int64(bits & 1)
    }
}
