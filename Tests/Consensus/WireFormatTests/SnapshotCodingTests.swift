import ClusterHealth
import RaftCore
import Testing
import WireFormat

@Suite struct SnapshotCodingTests {
    @Test func aTargetSetComesBackAsItWas() throws {
        let view = Examples.view
        #expect(view.targetSet.rows.map(\.isUp) == [false, true, nil])
        #expect(view.targetSet.events.map(\.kind) == [.list, .blind, .down, .up])
        #expect(try SnapshotCoding.decode(SnapshotCoding.encode(view)) == view)
    }

    @Test func incidentsAndMissingDataAreStoredAndLeaveTheDigestAlone() throws {
        var (view, earlier, round) = (Examples.view, Examples.view, Examples.round)
        let ids = view.targetSet.rows.map(\.id)
        round.wallTime = WallTime(milliseconds: view.targetSet.rows[0].sinceWall.milliseconds + 1_000)
        round.targetSet = TargetSetRound(fit: 7, verdicts: [TargetVerdict(target: ids[2], problem: .silent, probers: 7)])
        _ = earlier.apply(round)
        round.targetSet?.dataLost = [ids[1]]
        round.targetSet?.dataRegained = [ids[0]]
        #expect(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)) == round)
        _ = view.apply(round)
        #expect(view.targetSet.rows[2].incident == view.targetSet.rows[0].sinceWall && view.targetSet.rows[1].hasNoData)
        #expect(try SnapshotCoding.decode(SnapshotCoding.encode(view)) == view)
        #expect(SnapshotCoding.digest(of: view, at: LogIndex(1)) == SnapshotCoding.digest(of: earlier, at: LogIndex(1)))
    }

    @Test func aRoundWithTheSpreadOfAnEarlierVersionIsTheSameRound() throws {
        // A second part of the message is merged into the first: health_round { roster { 12: 17800 } }.
        let spread: [UInt8] = [0x0A, 6, 0x52, 4, 0x60, 0x88, 0x8B, 0x01]
        var round = Examples.round
        round.targetSet = Examples.targetSetRound
        #expect(try HealthRoundCoding.decode(HealthRoundCoding.encode(round) + spread) == round)
    }

    @Test func theSHA256OfAListIsStoredAndLeavesTheDigestAlone() throws {
        let digest = TargetList(Examples.targets).digest
        let views = try [digest, ListDigest(checksum: digest.checksum)].map { digest in
            var (view, round, change) = (Examples.view, Examples.round, TargetSetChange())
            change.list = TargetSetChange.ListMark(digest: digest, source: "a", isByHand: false, wallTime: round.wallTime)
            change.file = TargetSetChange.File(node: try #require(view.rows.nodes.first), digest: digest)
            round.targetSet = TargetSetRound(change: change)
            _ = view.apply(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)))
            let stored = try SnapshotCoding.decode(SnapshotCoding.encode(view)).targetSet
            #expect(stored.list?.digest == digest && stored.files.values.contains(digest))
            return view
        }
        #expect(SnapshotCoding.digest(of: views[0], at: LogIndex(1)) == SnapshotCoding.digest(of: views[1], at: LogIndex(1)))
    }

    @Test func namedProbersFollowFromTheLabelsOfASnapshot() throws {
        var (view, round) = (Examples.view, Examples.round)
        round.targetSet = TargetSetRound(change: TargetSetChange())
        round.targetSet?.change?.added = [
            Target(name: "p", address: "p:80", labels: [Target.Label(name: Target.probersLabel, value: "b,a")])
        ]
        for (level, names) in [(FeatureLevel.plans, nil), (FeatureLevel.probers, ["a", "b"])] {
            round.targetSet?.requiredLevel = level
            _ = view.apply(round)
            round.targetSet?.change = nil
            let stored: TargetSet = try SnapshotCoding.decode(SnapshotCoding.encode(view)).targetSet
            #expect(stored == view.targetSet && stored.proberNames(at: stored.rows.count - 1) == names)
        }
    }

    @Test func abstentionsAndSkippedTargetsAreKept() throws {
        var round: HealthRound = Examples.round
        round.targetSet = TargetSetRound(fit: 7, verdicts: [TargetVerdict(target: TargetID(1), problem: nil, probers: 3, abstaining: 4)])
        #expect(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)) == round)
        var report: TargetReport = Examples.targetReport
        report.skipped = [TargetID(2), TargetID(3), TargetID(.max)]
        func frame() -> Frame {
            .raft(Message(term: Term(1), body: .heartbeatReply(HeartbeatReply(round: 1))), HealthAttachment(targets: report))
        }
        #expect(try FrameCoding.decode(FrameCoding.encode(frame())) == frame())
        report.skipped.reverse()
        #expect(throws: WireFormatError.self) { try FrameCoding.decode(FrameCoding.encode(frame())) }
    }

    @Test(arguments: [true, false]) func theEvidenceOfDependenciesIsKept(restsOnProbes: Bool) throws {
        var outages = OutageRound(holds: PageHolds())
        outages.restsOnProbes = restsOnProbes
        outages.appliesOwnHolds = !restsOnProbes
        outages.masksPages = restsOnProbes
        outages.keepsMembers = !restsOnProbes
        outages.responded = [TargetID(1), TargetID(4)]
        outages.independent = [TargetID(2)]
        var round = Examples.round
        round.outages = outages
        #expect(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)) == round)
        var report = Examples.targetReport
        report.exceptions[0].hasNeverResponded = true
        report.responses = [WantedProbe(target: TargetID(3), askedAt: ClusterTime(milliseconds: 1 << 40))]
        let frame = Frame.raft(Message(term: Term(1), body: .heartbeatReply(HeartbeatReply(round: 1))), HealthAttachment(targets: report))
        #expect(try FrameCoding.decode(FrameCoding.encode(frame)) == frame)
    }

    @Test func theLineageIsKeptAndChangesNoDigest() throws {
        var views: [ClusterHealthView] = []
        for isPaired in [true, false] {
            var view = ClusterHealthView()
            for names in [["db"], ["main", "second"], ["main", "second", "third"]] {
                let time = ClusterTime(milliseconds: 1)
                let wall = WallTime(milliseconds: 1)
                let list = TargetList(names.map { Target(name: $0, address: $0 == "second" ? "web:1" : "db:1") })
                var change = try view.change(for: .apply(list, at: "a"), members: nil, at: time, wallTime: wall)
                change?.isPaired = isPaired
                var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
                round.targetSet = TargetSetRound(change: change)
                #expect(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)) == round)
                _ = view.apply(round)
            }
            let descents = try SnapshotCoding.decode(SnapshotCoding.encode(view)).targetSet.rows.map(\.descent)
            let origin = NameKey.of("db")
            let renamed = Descent(origin: origin, predecessor: TargetID(1))
            #expect(descents == [renamed, Descent(), Descent(origin: origin, predecessor: TargetID(2), twin: TargetID(2))])
            views.append(view)
        }
        #expect(SnapshotCoding.digest(of: views[0], at: LogIndex(3)) == SnapshotCoding.digest(of: views[1], at: LogIndex(3)))
    }

    @Test func plansAreKeptAndChangeTheDigest() throws {
        var (view, other, round) = (Examples.view, Examples.view, Examples.round)
        round.targetSet = TargetSetRound(change: TargetSetChange())
        round.targetSet?.requiredLevel = FeatureLevel.plans
        _ = other.apply(round)
        round.targetSet?.change?.schedule = Examples.schedule
        #expect(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)) == round)
        _ = view.apply(round)
        #expect(try SnapshotCoding.decode(SnapshotCoding.encode(view)).targetSet.schedule == Examples.schedule)
        #expect(SnapshotCoding.digest(of: view, at: LogIndex(1)) != SnapshotCoding.digest(of: other, at: LogIndex(1)))
    }

    @Test func noticesAreKeptAndChangeTheDigest() throws {
        var (view, other, round) = (Examples.view, Examples.view, Examples.round)
        round.targetSet = TargetSetRound(change: TargetSetChange())
        round.targetSet?.requiredLevel = FeatureLevel.notices
        _ = other.apply(round)
        let ended = Notice(id: 1, text: "a", target: "db", start: WallTime(milliseconds: -1), end: WallTime(milliseconds: 0), isEnded: true)
        let notices = Notices(all: [ended, Notice(id: 2, text: "b", target: "", start: WallTime(milliseconds: 5), end: nil)], lastID: 3)
        round.targetSet?.change?.notices = notices
        #expect(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)) == round)
        _ = view.apply(round)
        #expect(try SnapshotCoding.decode(SnapshotCoding.encode(view)).targetSet.notices == notices)
        #expect(SnapshotCoding.digest(of: view, at: LogIndex(1)) != SnapshotCoding.digest(of: other, at: LogIndex(1)))
    }

    @Test func contentOfALaterFeatureLevelIsRefused() {
        var (view, round) = (Examples.view, Examples.round)
        round.targetSet = TargetSetRound()
        round.targetSet?.requiredLevel = FeatureLevel.own + 1
        _ = view.apply(round)
        #expect(throws: WireFormatError.self) { try HealthRoundCoding.decode(HealthRoundCoding.encode(round)) }
        #expect(throws: WireFormatError.self) { try SnapshotCoding.decode(SnapshotCoding.encode(view)) }
    }

    @Test func targetSetsThatDifferHaveAnotherDigest() {
        var other = Examples.view
        var round = Examples.round
        round.targetSet = TargetSetRound(isBlind: false)
        let before = SnapshotCoding.digest(of: other, at: LogIndex(1))
        _ = other.apply(round)
        var same = Examples.view
        round.targetSet = nil
        _ = same.apply(round)
        #expect(SnapshotCoding.digest(of: other, at: LogIndex(1)) != SnapshotCoding.digest(of: same, at: LogIndex(1)))
        #expect(before == SnapshotCoding.digest(of: Examples.view, at: LogIndex(1)))
    }

    @Test func aViewOfNothingComesBackAsItWas() throws {
        #expect(SnapshotCoding.encode(ClusterHealthView()).isEmpty)
        #expect(try SnapshotCoding.decode([]) == ClusterHealthView())
    }

    @Test(arguments: 0..<200 as Range<UInt64>)
    func whateverWasAppliedTheViewComesBackAsItWas(seed: UInt64) throws {
        var random = RandomSource(seed: seed)
        var view = ClusterHealthView()
        for _ in 0..<(1 + random.number(below: 40)) {
            if random.number(below: 5) == 0 || view.membership == nil { view.apply(membership(&random)) }
            _ = view.apply(round(&random))
            let bytes = SnapshotCoding.encode(view)
            let decoded = try SnapshotCoding.decode(bytes)
            #expect(decoded == view)
            #expect(SnapshotCoding.encode(decoded) == bytes)
        }
    }

    @Test func aViewThatDiffersInAnythingHasAnotherDigest() throws {
        let view = exampleView()
        let digest = SnapshotCoding.digest(of: view, at: LogIndex(4))
        #expect(digest == ViewDigest(index: LogIndex(4), format: SnapshotCoding.digestFormat, value: digest.value))
        var random = RandomSource(seed: 1)
        var others = 0
        for bit in 0..<(SnapshotCoding.encode(view).count * 8) where random.number(below: 4) == 0 {
            var bytes = SnapshotCoding.encode(view)
            bytes[bit / 8] ^= 1 << UInt8(bit % 8)
            // Replicas may differ in their histories.
            guard let other = decoded(bytes), other != view, other.uptime == view.uptime else { continue }
            #expect(SnapshotCoding.digest(of: other, at: LogIndex(4)).value != digest.value)
            others += 1
        }
        #expect(others > 100)
    }

    /// Nodes of two versions compare digests of one format. When this fails, the encoding has changed:
    /// 1. Raise `digestFormat`, and write the new digest down here.
    /// 2. Snapshots that are stored already must stay readable. `FormerFormatTests` and `UpgradeTests` open one; it may not be made anew.
    @Test func theDigestOfAFormatIsTheSameInEveryVersion() {
        #expect(SnapshotCoding.digestFormat == 1)
        var view = ClusterHealthView()
        view.apply(Examples.membership)
        // Without the parts that an earlier build did not write.
        var round = Examples.round
        round.targetSet = nil
        round.samples.updateEach { _, sample in sample.featureLevel = 0 }
        for _ in 0..<2 { _ = view.apply(round) }
        #expect(SnapshotCoding.digest(of: view, at: LogIndex(4)).value == 3_116_899_337_687_611_267)
    }

    @Test func everyTruncationAndEveryFlippedByteDecodesOrThrows() {
        var bytes = SnapshotCoding.encode(exampleView())
        for count in bytes.indices { _ = decoded(Array(bytes[..<count])) }
        for position in bytes.indices {
            for flip in [0x01, 0x80, 0xff] as [UInt8] {
                bytes[position] ^= flip
                if let decoded = decoded(bytes) { #expect(throws: Never.self) { try expectComesBack(decoded) } }
                bytes[position] ^= flip
            }
        }
    }

    @Test func rowsOtherThanThoseOfTheMembershipAreRefused() throws {
        let whole = SnapshotCoding.encode(exampleView())
        // Field 2, a row of two fields of which only the member is read: 7 belongs to no one.
        let stranger: [UInt8] = [0x12, 9, 9, 7, 0, 0, 0, 0, 0, 0, 0]
        #expect(throws: WireFormatError.outOfRange(field: "view_snapshot.rows.member", value: 7)) {
            try SnapshotCoding.decode(whole + stranger)
        }
        var view = ClusterHealthView()
        view.apply(Examples.membership)
        let membershipOnly = Array(SnapshotCoding.encode(view).prefix { _ in true }.prefix(2 + Int(SnapshotCoding.encode(view)[1])))
        #expect(throws: WireFormatError.unpaired(field: "view_snapshot.rows", count: 0, expected: 2)) {
            try SnapshotCoding.decode(membershipOnly)
        }
    }

    @Test func linksOfStrangersAreRefused() {
        // Field 6, a report of the observer 7.
        let link: [UInt8] = [0x32, 9, 9, 7, 0, 0, 0, 0, 0, 0, 0]
        #expect(throws: WireFormatError.unpaired(field: "view_snapshot.links", count: 1, expected: 0)) { try SnapshotCoding.decode(link) }
    }

    @Test func aTargetSetWithoutARevisionIsRefused() {
        // Field 10 again, which sets its field 17 to 0.
        let bytes = SnapshotCoding.encode(Examples.view) + [0x52, 3, 0x88, 1, 0]
        #expect(throws: WireFormatError.missing(field: "view_snapshot.roster.revision")) { try SnapshotCoding.decode(bytes) }
    }

    @Test func timesThatLeaveNoRoomForLaterOnesAreRefused() {
        // Field 3, a number above 2⁶².
        let time: [UInt8] = [0x18, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1]
        #expect(throws: WireFormatError.outOfRange(field: "view_snapshot.cluster_time_milliseconds", value: .max)) {
            try SnapshotCoding.decode(time)
        }
    }

    private func expectComesBack(_ view: ClusterHealthView) throws {
        #expect(try SnapshotCoding.decode(SnapshotCoding.encode(view)) == view)
    }

    private func decoded(_ bytes: [UInt8]) -> ClusterHealthView? {
        do { return try SnapshotCoding.decode(bytes) } catch { return nil }
    }
}

/// A view after two rounds, with something in every field.
private func exampleView() -> ClusterHealthView {
    var random = RandomSource(seed: 7)
    var view = ClusterHealthView()
    view.apply(Examples.membership)
    for _ in 0..<6 { _ = view.apply(round(&random, members: [NodeID(1), NodeID(.max)])) }
    return view
}

private let candidates: [NodeID] = [1, 2, 3, 4, 5, .max].map { NodeID($0) }

private func membership(_ random: inout RandomSource) -> Membership {
    let chosen = candidates.filter { _ in random.number(below: 3) > 0 }
    return Membership(
        clusterID: ClusterID(high: 1, low: 2),
        members: chosen.map { id in
            let role: Membership.Role = random.number(below: 3) == 0 ? .learner : .voter
            return Membership.Member(id: id, name: "n\(id)", role: role, address: "a\(random.number(below: 9)):1", webURL: "")
        })
}

private func round(_ random: inout RandomSource, members: [NodeID] = candidates) -> HealthRound {
    func time() -> UInt64 { 1_700_000_000_000 + random.number(below: 900_000) }
    var round = HealthRound(
        clusterTime: ClusterTime(milliseconds: time()), wallTime: WallTime(milliseconds: Int64(time())),
        ruleVersion: VerdictRule.version &+ 1,
        settings: VerdictSettings(upAfterMilliseconds: 1, flapLimit: 2, flapWindowMilliseconds: UInt32(random.number(below: 600_000))))
    for member in members {
        if random.number(below: 2) == 0 { round.samples[member] = random.number(below: 2) == 0 ? Examples.sample : Examples.emptySample }
        var observations = NodeMap<Observation>()
        for other in members where random.number(below: 3) > 0 {
            observations[other] = Observation.allCases[Int(random.number(below: UInt64(Observation.allCases.count)))]
        }
        if random.number(below: 4) > 0 { round.reports[member] = ObserverReport(observer: member, observations: observations) }
        guard random.number(below: 2) == 0 else { continue }
        let state = MemberState.allCases[Int(random.number(below: UInt64(MemberState.allCases.count)))]
        let reason = random.number(below: 2) == 0 ? nil : DownReason.allCases[Int(random.number(below: UInt64(DownReason.allCases.count)))]
        round.decisions[member] = HealthRound.Decision(state: state, downReason: reason, flapping: random.number(below: 2) == 0)
    }
    return round
}
