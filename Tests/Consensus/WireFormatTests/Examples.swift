import ClusterHealth
import RaftCore
import WireFormat

/// Values with every field set to something of its own, so that a field that is lost or swapped is seen.
enum Examples {
    static let membership = Membership(
        clusterID: ClusterID(high: .max, low: 2),
        members: [
            Membership.Member(id: NodeID(1), name: "a", role: .voter, address: "127.0.0.1:1", webURL: "http://a"),
            Membership.Member(id: NodeID(.max), name: "b", role: .learner, address: "[::1]:2", webURL: ""),
        ])

    static let hello = Hello(
        protocolVersion: 3, clusterName: "kölln", clusterID: ClusterID(high: 5, low: .max), memberName: "a", incarnation: NodeID(7),
        boot: BootID(8), programVersion: "1.2.3", listenAddress: "127.0.0.1:10311", webURL: "http://127.0.0.1:10310", kind: .agent,
        bootstrapped: true)

    static let sample: HealthSample = {
        var resources = HealthSample.Resources()
        resources.cpuUsageMillionths = 0
        resources.load1Thousandths = 1_500
        resources.memoryTotalBytes = 1 << 40
        resources.memoryAvailableBytes = 0
        resources.bootTime = WallTime(milliseconds: -5)
        resources.filesystems = [
            HealthSample.Filesystem(mountpoint: "/", sizeBytes: 10, availableBytes: 9),
            HealthSample.Filesystem(mountpoint: "/var", sizeBytes: .max, availableBytes: 0),
        ]
        return HealthSample(
            measuredAt: WallTime(milliseconds: 1_700_000_000_123), version: "1.0", stopping: true, degradedReasons: ["storage", "clock"],
            resources: resources, raft: HealthSample.RaftCounters(term: 4, electionsStarted: 3, electionsWon: 2, appliedIndex: 1))
    }()

    static let emptySample = HealthSample(measuredAt: WallTime(milliseconds: 0), version: "")

    static let report: ObserverReport = {
        var observations = NodeMap<Observation>()
        for (position, observation) in Observation.allCases.enumerated() {
            observations[NodeID(UInt64(position) * 1_000 + 1)] = observation
        }
        return ObserverReport(observer: NodeID(77), observations: observations)
    }()

    static let round: HealthRound = {
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: 1_700_000_000_000), wallTime: WallTime(milliseconds: 1_700_000_000_001), ruleVersion: 2,
            settings: VerdictSettings(upAfterMilliseconds: 1, flapLimit: 2, flapWindowMilliseconds: 3))
        round.samples[NodeID(1)] = sample
        round.samples[NodeID(9)] = emptySample
        round.reports[NodeID(77)] = report
        round.reports[NodeID(78)] = ObserverReport(observer: NodeID(78))
        for (position, state) in MemberState.allCases.enumerated() {
            let reason = DownReason.allCases.indices.contains(position) ? DownReason.allCases[position] : nil
            let flapping = position.isMultiple(of: 2)
            round.decisions[NodeID(UInt64(position))] = HealthRound.Decision(state: state, downReason: reason, flapping: flapping)
        }
        round.targetSet = targetSetRound
        return round
    }()

    static let targets = [
        Target(
            name: "db1:5432", address: "db1:5432", labels: [Target.Label(name: "job", value: ""), Target.Label(name: "rack", value: "r7")]),
        Target(name: "shop", address: "https://shop.example/health", probe: .http), Target(name: "v6", address: "::1", probe: .icmp),
    ]

    static let problems = TargetProblem.Kind.allCases.map { TargetProblem($0) } + [TargetProblem(status: 503), TargetProblem(status: .max)]

    static let targetSetRound: TargetSetRound = {
        var change = TargetSetChange()
        change.removed = [TargetID(1), TargetID(.max)]
        change.relabelled = [TargetSetChange.Relabelled(target: TargetID(2), labels: targets[0].labels)]
        change.added = targets
        change.list = TargetSetChange.ListMark(
            digest: ListDigest(checksum: .max), source: "a", isByHand: true, wallTime: WallTime(milliseconds: -1))
        change.file = TargetSetChange.File(node: NodeID(.max), digest: TargetList(targets).digest)
        change.maintained = [
            TargetSetChange.Maintained(target: TargetID(4), maintenance: Membership.Maintenance(endMilliseconds: 9, reason: "disk")),
            TargetSetChange.Maintained(target: TargetID(5), maintenance: nil),
        ]
        let verdicts = ([nil] + problems).enumerated().map { position, problem in
            TargetVerdict(target: TargetID(UInt32(position) * 100), problem: problem, probers: UInt8(position))
        }
        return TargetSetRound(change: change, isBlind: false, fit: 0b111, verdicts: verdicts)
    }()

    static let targetReport = TargetReport(
        observer: NodeID(4), isFit: true, knownThrough: TargetID(.max),
        exceptions: TargetException.Stage.allCases.map { stage in
            TargetException(
                target: TargetID(UInt32(stage.rawValue) + 1), stage: stage, problem: problems[Int(stage.rawValue)], silenceTenths: 99)
        })

    /// A list that came, was judged, and has an event of each kind but `sighted`.
    static let view: ClusterHealthView = {
        var view = ClusterHealthView()
        view.apply(membership)
        var first = targetSetRound
        first.verdicts = []
        var judged = TargetSetRound(isBlind: true, fit: 1)
        judged.verdicts = [
            TargetVerdict(target: TargetID(1), problem: TargetProblem(status: 503), probers: 1),
            TargetVerdict(target: TargetID(2), problem: nil, probers: 1),
        ]
        for part in [first, judged] {
            var next = round
            next.targetSet = part
            _ = view.apply(next)
        }
        return view
    }()

    static let entries = [
        LogEntry(index: LogIndex(5), term: Term(2), content: .noop),
        LogEntry(index: LogIndex(6), term: Term(2), content: .membership(membership)),
        LogEntry(index: LogIndex(7), term: Term(3), content: .command([])),
        LogEntry(index: LogIndex(8), term: Term(3), content: .command([0, 255, 1, 2, 3])),
        LogEntry(
            index: LogIndex(9), term: Term(3),
            content: .membership(
                Membership(
                    clusterID: ClusterID(high: 1, low: 2),
                    members: [
                        Membership.Member(
                            id: NodeID(1), name: "a", role: .voter, address: "a:1", webURL: "",
                            maintenance: Membership.Maintenance(endMilliseconds: 7, reason: "new disk"), extra: [0xa0, 6, 42])
                    ]))),
    ]

    static let attachments: [HealthAttachment?] = [
        nil, HealthAttachment(), HealthAttachment(sample: sample), HealthAttachment(report: report),
        HealthAttachment(sample: emptySample, report: ObserverReport(observer: NodeID(0))),
        HealthAttachment(digest: ViewDigest(index: LogIndex(WireLimits.counter), format: .max, value: .max)),
        HealthAttachment(sample: sample, report: report, digest: ViewDigest(index: LogIndex(1), format: 1, value: 0)),
        HealthAttachment(targets: targetReport), HealthAttachment(tolerance: FailureTolerance(ofQuorum: 0)),
        HealthAttachment(tolerance: FailureTolerance(ofQuorum: 1, faults: VoterFaults())),
        HealthAttachment(
            tolerance: FailureTolerance(
                ofQuorum: 0, faults: VoterFaults(lagging: [NodeID(1)], brokenLinks: [VoterLink(NodeID(2), NodeID(3))]))),
        HealthAttachment(
            tolerance: FailureTolerance(ofQuorum: 2, ofTargets: TargetTolerance(probers: 0, dependent: 9, indispensable: [NodeID(0)]))),
        HealthAttachment(
            tolerance: FailureTolerance(
                ofQuorum: 1, ofTargets: TargetTolerance(probers: 0, dependent: 9, examples: [TargetID(7)], lacking: [NodeID(0)]))),
    ]

    static let chunks: [SnapshotChunk] = [
        SnapshotChunk(
            position: LogPosition(index: LogIndex(9), term: Term(4)), membership: membership, membershipIndex: LogIndex(3), checksum: .max,
            totalBytes: WireLimits.snapshotBytes, offset: 70_000, bytes: [0, 1, 255]),
        SnapshotChunk(
            position: LogPosition(index: LogIndex(1), term: Term(1)), membership: membershipOfALaterVersion, membershipIndex: LogIndex(1),
            checksum: 0, totalBytes: 0, offset: 0, bytes: []),
    ]

    /// With a field 100 of its own, a number, and one of its second member's.
    static let membershipOfALaterVersion = Membership(
        clusterID: ClusterID(high: 1, low: 2),
        members: [
            Membership.Member(id: NodeID(4), name: "a", role: .voter, address: "a:1", webURL: ""),
            Membership.Member(id: NodeID(5), name: "b", role: .voter, address: "b:1", webURL: "", extra: [0xa2, 6, 2, 8, 1]),
        ], extra: [0xa0, 6, 42])

    static let bodies: [Message.Body] = {
        let request = VoteRequest(lastLogIndex: LogIndex(9), lastLogTerm: Term(8), leaderCrashed: true, transfer: false)
        let transfer = VoteRequest(lastLogIndex: .zero, lastLogTerm: .zero, leaderCrashed: false, transfer: true)
        let append = AppendRequest(previousIndex: LogIndex(4), previousTerm: Term(2), entries: entries, commit: LogIndex(3))
        let empty = AppendRequest(previousIndex: .zero, previousTerm: .zero, entries: [], commit: .zero)
        return [
            .preVoteRequest(request), .voteRequest(transfer), .preVoteReply(VoteReply()), .voteReply(VoteReply()),
            .append(append), .append(empty), .appendReply(.accepted(match: LogIndex(3))), .appendReply(.accepted(match: .zero)),
            .appendReply(.rejected(rejected: LogIndex(9), hint: LogIndex(8), hintTerm: Term(7))),
            .heartbeat(Heartbeat(commit: LogIndex(4), round: .max)), .heartbeatReply(HeartbeatReply(round: 0)), .timeoutNow,
            .snapshotChunk(chunks[0]), .snapshotChunk(chunks[1]),
            .snapshotReply(SnapshotReply(position: LogPosition(index: LogIndex(9), term: Term(4)), checksum: .max, receivedBytes: 70_003)),
        ] + VoteRefusal.allCases.map { .preVoteReply(VoteReply(refusal: $0)) }
            + VoteRefusal.allCases.map { .voteReply(VoteReply(refusal: $0)) }
    }()

    static let frames: [Frame] = {
        var other = hello
        other.clusterID = nil
        other.kind = .node
        other.bootstrapped = false
        other.asksToJoin = true
        other.waitsToHeal = true
        let messages = bodies.map { Frame.raft(Message(term: Term(WireLimits.counter), body: $0), nil) }
        let attached = attachments.map {
            Frame.raft(Message(term: Term(1), body: .heartbeatReply(HeartbeatReply(round: 6))), $0)
        }
        let rejections = Rejection.Reason.allCases.map { Frame.rejection(Rejection(reason: $0, text: "because of \($0)")) }
        let ping = Ping(sequence: .max, sentNanoseconds: .min, waitsToHeal: true)
        return [.hello(hello), .hello(other), .ping(ping), .pong(Pong(to: ping))] + rejections + messages + attached + requests
    }()

    static let schedule: MaintenanceSchedule = {
        let subjects: [MaintenancePlan.Subject] = [
            .member(NodeID(0)), .target("db1:5432"), .labels([]), .labels([Target.Label(name: "rack", value: "r7")]),
        ]
        var plans = subjects.map {
            MaintenancePlan(subject: $0, start: WallTime(milliseconds: -1), end: WallTime(milliseconds: .max), reason: "neue Platte")
        }
        (plans[3].isRecurring, plans[3].given) = (true, Membership.Maintenance(endMilliseconds: 7, reason: "neue Platte"))
        plans[2].chosen = [1, .max]
        return MaintenanceSchedule(plans: plans, exemptions: [.init(name: .max, start: WallTime(milliseconds: 9))])
    }()

    /// Of nodes that want to belong, and of operators.
    static let requests: [Frame] = {
        let newcomer = membershipOfALaterVersion.members[1]
        let maintenance = Membership.Maintenance(endMilliseconds: WireLimits.counter, reason: "neue Platte")
        let changes: [MembershipChange] = [
            .maintain(NodeID(.max), maintenance), .maintain(NodeID(1), nil),
            .add(newcomer), .promote(NodeID(.max)), .demote(NodeID(0)), .remove(NodeID(3)), .replace(NodeID(0), with: newcomer),
        ]
        func edit(_ list: TargetList?) -> OperatorRequest.Command {
            let file = TargetSetChange.File(node: NodeID(9), digest: TargetList([]).digest)
            return .changeTargetSet(.edit(ListEdit(file: file, name: "b", basis: .max, result: TargetList(targets).digest, list: list)))
        }
        let commands =
            changes.map { OperatorRequest.Command.changeMembership($0) }
            + [
                .transferLeadership(nil), .transferLeadership(NodeID(0)), .changeTargetSet(.apply(TargetList(targets), at: "a")),
                .changeTargetSet(.offer(TargetList([]).digest, of: NodeID(9))), edit(nil), edit(TargetList(targets)),
                .changeTargetSet(.file(TargetList([]), of: NodeID(9), name: "b")), .changeTargetSet(.maintain(["db1:5432"], maintenance)),
                .changeTargetSet(.maintain(["db1:5432", "db2:5432"], nil)), .changeTargetSet(.plan(schedule.plans[0])),
                .changeTargetSet(.windows(schedule.plans)), .changeTargetSet(.windows([])),
                .changeTargetSet(.windows([], of: NodeID(0))), .changeTargetSet(.end(.member(NodeID(0)), onlyPlans: true)),
                .changeTargetSet(.end(.target("db1"), onlyPlans: false)),
                .changeTargetSet(.end(.labels(targets[0].labels), onlyPlans: false)),
            ]
        let zero = WallTime(milliseconds: 0)
        let summaries: [MaintenanceEnding.Summary] = [
            .released(count: 2, wasPlanned: true, next: zero), .released(count: 1, wasPlanned: false, next: nil),
            .cancelled(count: 3, first: WallTime(milliseconds: 5)), .withdrawn(start: zero),
        ]
        let ended: [Frame] = summaries.map { .operatorReply(OperatorReply(sequence: 1, refusal: nil, index: LogIndex(9), ended: $0)) }
        let join = JoinRequest(sequence: 3, incarnation: NodeID(9), name: "c", address: "c:1", webURL: "http://c")
        return [
            .joinRequest(join), .joinReply(JoinReply(sequence: 3, outcome: .joined(membership))),
            .joinReply(JoinReply(sequence: 4, outcome: .refused("not now", retry: true))),
            .joinReply(JoinReply(sequence: 5, outcome: .refused("never", retry: false))),
            .joinReply(JoinReply(sequence: 6, outcome: .removed("you were removed"))),
            .measurementRequest(sequence: 1, TargetID(7)), .measurementReply(sequence: 1, TargetMeasurement()),
            .measurementReply(sequence: .max, measurement), .padding(0), .padding(300),
            .timeline(TimelineFrame(sequence: 9, isReply: true, content: [1, 2])),
            .moves([]), .moves([Move(member: NodeID(9), address: "c2:1"), Move(member: NodeID(3), address: "[fd00::4]:1")]),
            .operatorReply(OperatorReply(sequence: 1, refusal: "no leader", index: .zero)),
            .operatorReply(OperatorReply(sequence: 2, refusal: "no leader", index: .zero, isUnavailable: true)),
            .operatorReply(OperatorReply(sequence: .max, refusal: nil, index: LogIndex(WireLimits.counter))),
        ] + ended + commands.map { .operatorRequest(OperatorRequest(sequence: 7, command: $0)) }
    }()

    private static var measurement: TargetMeasurement {
        var measurement = TargetMeasurement(isSuccess: false, detail: "the status is 503")
        (measurement.reason, measurement.ageMicroseconds, measurement.latencyMicroseconds) = ("status 503", 0, 1_200)
        measurement.phases = [TargetMeasurement.Phase(name: "connect", microseconds: 300)]
        measurement.certificateExpiry = WallTime(milliseconds: 1_800_000_000_000)
        return measurement
    }
}
