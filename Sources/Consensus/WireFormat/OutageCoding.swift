import ClusterHealth

// The encoding of the part of a round that concerns outages.

func wireOutageRound(_ round: OutageRound) -> WireOutageRound {
    var wire: WireOutageRound = WireOutageRound()
    wire.holdMilliseconds = round.holds.usualMilliseconds
    wire.stoppedHoldMilliseconds = round.holds.stoppedMilliseconds
    wire.intervalMilliseconds = round.holds.intervalMilliseconds
    wire.restsOnProbes = round.restsOnProbes
    wire.appliesOwnHolds = round.appliesOwnHolds
    wire.masksPages = round.masksPages
    wire.keepsMembers = round.keepsMembers
    wire.answered = round.responded.map(\.rawValue)
    wire.independent = round.independent.map(\.rawValue)
    wire.notes = round.notes.map { note in
        var item: WireOutageRound.Note = WireOutageRound.Note()
        item.target = note.target.rawValue
        switch note.observation {
        case .fails(let reason): item.reason = reason
        case .responds(let tenths): item.recoveryTenths = Int64(tenths)
        }
        return item
    }
    return wire
}

func readOutageRound(_ wire: WireOutageRound, _ field: String) throws(WireFormatError) -> OutageRound {
    try checkTargets(wire.notes.map(\.target), field + ".notes", pairedWith: [])
    try checkTargets(wire.answered, field + ".answered", pairedWith: [])
    try checkTargets(wire.independent, field + ".independent", pairedWith: [])
    let notes: [OutageRound.Note] = wire.notes.map { item in
        let observation: OutageRound.Observation =
            item.reason.isEmpty
            ? .responds(recoveryTenths: Int32(clamping: item.recoveryTenths)) : .fails(reason: TargetProblem(reason: item.reason).label)
        return OutageRound.Note(TargetID(item.target), observation)
    }
    var round: OutageRound = OutageRound(
        holds: PageHolds(
            usual: .milliseconds(wire.holdMilliseconds), stopped: .milliseconds(wire.stoppedHoldMilliseconds),
            interval: .milliseconds(wire.intervalMilliseconds)), notes: notes)
    round.restsOnProbes = wire.restsOnProbes
    round.appliesOwnHolds = wire.appliesOwnHolds
    round.masksPages = wire.masksPages
    round.keepsMembers = wire.keepsMembers
    round.responded = wire.answered.map { TargetID($0) }
    round.independent = wire.independent.map { TargetID($0) }
    return round
}
