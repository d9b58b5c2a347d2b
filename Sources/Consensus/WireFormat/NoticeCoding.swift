import ClusterHealth

// The encoding of notices, which an operator writes for the public page, in commands, rounds and snapshots.

func wireNotices(_ notices: Notices) -> WireNotices {
    var wire: WireNotices = WireNotices()
    wire.lastID = notices.lastID
    wire.notices = notices.all.map { notice in
        var item: WireNotices.Notice = WireNotices.Notice()
        item.id = notice.id
        item.text = notice.text
        item.target = notice.target
        item.ended = notice.isEnded
        item.startWallMilliseconds = notice.start.milliseconds
        if let end = notice.end { item.endWallMilliseconds = end.milliseconds }
        return item
    }
    return wire
}

func readNotices(_ wire: WireNotices, _ field: String) throws(WireFormatError) -> Notices {
    try checkedCount(wire.notices.count, field, limit: Notices.maximumKept)
    var all: [Notice] = []
    for item in wire.notices {
        try checkNotice(text: item.text, target: item.target, field)
        all.append(
            Notice(
                id: item.id, text: item.text, target: item.target, start: WallTime(milliseconds: item.startWallMilliseconds),
                end: item.hasEndWallMilliseconds ? WallTime(milliseconds: item.endWallMilliseconds) : nil, isEnded: item.ended))
    }
    return Notices(all: all, lastID: wire.lastID)
}

func checkNotice(text: String, target: String, _ field: String) throws(WireFormatError) {
    _ = try checkedName(text, field + ".text", limit: Notice.maximumTextBytes)
    _ = try checkedText(target, field + ".target", limit: WireLimits.textBytes)
}
