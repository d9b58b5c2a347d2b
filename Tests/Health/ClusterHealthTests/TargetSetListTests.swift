import RaftCore
import Testing

@testable import ClusterHealth

@Suite struct TargetSetListTests {
    private let a = NodeID(1)
    private let b = NodeID(2)

    @Test func theOrderOfAListDoesNotMatter() {
        let targets = ["t1", "t2", "t3"].map { TargetSetFixture.target($0) }
        #expect(TargetList(targets).digest == TargetList(targets.reversed()).digest)
        #expect(TargetList(targets).digest != TargetList(Array(targets.dropLast())).digest)
        #expect(TargetList(targets + [TargetSetFixture.target("t2", rack: "other")]) == TargetList(targets))
    }

    @Test func targetsThatStayKeepTheirState() throws {
        var cluster = TargetSetFixture(targets: 3)
        cluster.reportAll([cluster.lost("t2")])
        cluster.decide()
        let rows = cluster.view.targetSet.rows
        cluster.put(
            TargetList([
                TargetSetFixture.target("t0"), TargetSetFixture.target("t1", rack: "new"),
                TargetSetFixture.target("t2", address: "elsewhere:80"),
            ]), from: "a")
        let targetSet = cluster.view.targetSet
        #expect(targetSet.targets.map(\.name) == ["t1", "t0", "t2"])
        #expect(targetSet.rows[0] == rows[0])
        #expect(targetSet.targets[0].labels == [TargetSetFixture.owner, Target.Label(name: "rack", value: "new")])
        // At another address it is another server, but its counters do not fall.
        #expect(targetSet.rows[2].isUp == nil)
        #expect(targetSet.rows[2].timesDown == 1)
        #expect(targetSet.rows[2].id > rows[2].id)
    }

    @Test func aFileTakesEffectWhenItsContentChanges() throws {
        var cluster = TargetSetFixture(targets: 0)
        cluster.view.targetSet = TargetSet()
        let (old, new) = (TargetSetFixture.list(2), TargetSetFixture.list(3))
        // The first file founds the list, and the second node has the same one.
        #expect(try cluster.change(.file(old, of: a, name: "a")))
        #expect(cluster.view.targetSet.list?.source == "a")
        #expect(try cluster.change(.file(old, of: b, name: "b")))
        #expect(try !cluster.change(.file(old, of: b, name: "b")))
        // A newer one on a node replaces it, and the old copy on the other node does not undo that.
        #expect(try cluster.change(.file(new, of: a, name: "a")))
        #expect(try !cluster.change(.file(old, of: b, name: "b")))
        #expect(cluster.view.targetSet.targets.count == 3)
        // Once that node has the new one too, nothing but its mark changes.
        let list = cluster.view.targetSet.list
        #expect(try cluster.change(.file(new, of: b, name: "b")))
        #expect(cluster.view.targetSet.list == list)
        // Back to the old content: that is a change as well.
        #expect(try cluster.change(.file(old, of: b, name: "b")))
        #expect(cluster.view.targetSet.targets.count == 2)
        #expect(cluster.view.targetSet.list?.source == "b")
    }

    @Test func anOfferNeedsTheListOnlyWhenThatWouldTakeEffect() throws {
        var cluster: TargetSetFixture = TargetSetFixture(targets: 0)
        cluster.view.targetSet = TargetSet()
        let (old, new): (TargetList, TargetList) = (TargetSetFixture.list(2), TargetSetFixture.list(3))
        #expect(throws: TargetSetRefusal.listNeeded) { try cluster.change(.offer(old.digest, of: a)) }
        try cluster.change(.file(new, of: a, name: "a"))
        // A node's first content has no effect, and neither has the active one.
        for list in [old, new] {
            #expect(try cluster.change(.offer(list.digest, of: b)))
            #expect(try !cluster.change(.offer(list.digest, of: b)))
            #expect(cluster.view.targetSet.files[b] == list.digest && cluster.view.targetSet.targets == new.targets)
        }
        let twin: ListDigest = ListDigest(checksum: new.digest.checksum, sha256: old.digest.sha256)
        for digest in [old.digest, twin] { #expect(throws: TargetSetRefusal.listNeeded) { try cluster.change(.offer(digest, of: b)) } }
    }

    /// Its round was on the way when it was removed. A snapshot knows no such file, and all replicas must be equal.
    @Test func theFileOfANodeThatWasRemovedIsForgotten() throws {
        var cluster = TargetSetFixture(targets: 0)
        let former = NodeID(99)
        #expect(try cluster.change(.file(TargetSetFixture.list(1), of: former, name: "former")))
        #expect(!cluster.view.targetSet.files.contains(former))
    }

    @Test func theFileOfANodeThatIsNewDoesNotUndoTheListInForce() throws {
        var cluster = TargetSetFixture(targets: 3)
        #expect(try cluster.change(.file(TargetSetFixture.list(1), of: b, name: "b")))
        #expect(cluster.view.targetSet.targets.count == 3)
        #expect(cluster.view.targetSet.files[b] == TargetSetFixture.list(1).digest)
    }

    @Test func anEmptyListIsInForceTooAndAnOldFileDoesNotUndoIt() throws {
        var cluster = TargetSetFixture(targets: 0)
        cluster.view.targetSet = TargetSet()
        #expect(try cluster.change(.file(TargetSetFixture.list(2), of: a, name: "a")))
        #expect(try cluster.change(.file(TargetSetFixture.list(2), of: b, name: "b")))
        #expect(try cluster.change(.file(TargetList([]), of: a, name: "a")))
        #expect(cluster.view.targetSet.rows.isEmpty)
        #expect(try !cluster.change(.file(TargetSetFixture.list(2), of: b, name: "b")))
        #expect(cluster.view.targetSet.rows.isEmpty)
    }

    @Test func aTargetCannotHaveTheNameOfAMember() {
        var cluster = TargetSetFixture(targets: 1)
        #expect(throws: TargetSetRefusal.nameOfMember("m2")) {
            try cluster.change(.apply(TargetList([TargetSetFixture.target("m2")]), at: "a"))
        }
    }

    /// The list in force stays until the file is put right.
    @Test func aFileThatNamesAMemberTakesNoEffect() throws {
        var cluster = TargetSetFixture(targets: 0)
        cluster.view.targetSet = TargetSet()
        let (wrong, right) = (TargetList([TargetSetFixture.target("t1"), TargetSetFixture.target("m2")]), TargetSetFixture.list(2))
        #expect(throws: TargetSetRefusal.nameOfMember("m2")) { try cluster.change(.file(wrong, of: a, name: "a")) }
        #expect(cluster.view.targetSet.list == nil)
        #expect(try cluster.change(.file(right, of: a, name: "a")))
        #expect(throws: TargetSetRefusal.nameOfMember("m2")) { try cluster.change(.file(wrong, of: a, name: "a")) }
        #expect(cluster.view.targetSet.targets.map(\.name) == ["t1", "t2"])
        #expect(try cluster.change(.file(TargetSetFixture.list(3), of: a, name: "a")))
        #expect(cluster.view.targetSet.targets.map(\.name) == ["t1", "t2", "t3"])
    }

    @Test func aTargetIsSetAsideUntilTheTimeIsOver() throws {
        var cluster = TargetSetFixture(targets: 2)
        let end = ClusterTime(milliseconds: 61_000)
        #expect(throws: TargetSetRefusal.noSuchTarget("t9")) { try cluster.change(.maintain(["t9"], nil)) }
        #expect(throws: TargetSetRefusal.notInMaintenance("t1")) { try cluster.change(.maintain(["t1"], nil)) }
        try cluster.change(.maintain(["t1"], Membership.Maintenance(endMilliseconds: end.milliseconds, reason: "new disk")))
        let targetSet = cluster.view.targetSet
        #expect(targetSet.maintenance(of: cluster.id("t1"), at: ClusterTime(milliseconds: 60_999))?.reason == "new disk")
        #expect(targetSet.maintenance(of: cluster.id("t1"), at: end) == nil)
        #expect(targetSet.maintenance(of: cluster.id("t2"), at: ClusterTime(milliseconds: 1_000)) == nil)
        try cluster.change(.maintain(["t1"], nil))
        #expect(cluster.view.targetSet.maintained.isEmpty)
    }

    @Test func aTargetThatMovesStaysInMaintenance() throws {
        var cluster = TargetSetFixture(targets: 2)
        try cluster.change(.maintain(["t1"], Membership.Maintenance(endMilliseconds: 61_000, reason: "new rack")))
        let former = cluster.id("t1")
        cluster.put(TargetList([TargetSetFixture.target("t1", address: "elsewhere:80"), TargetSetFixture.target("t2")]), from: "a")
        #expect(cluster.id("t1") != former)
        #expect(cluster.view.targetSet.maintenance(of: cluster.id("t1"), at: ClusterTime(milliseconds: 60_000))?.reason == "new rack")
        #expect(cluster.view.targetSet.maintained.count == 1)
    }

    @Test func aGroupIsSetAsideAtOnceOrNotAtAll() throws {
        var cluster = TargetSetFixture(targets: 4)
        let maintenance = Membership.Maintenance(endMilliseconds: 61_000, reason: "new switch")
        #expect(throws: TargetSetRefusal.noSuchTarget("t9")) { try cluster.change(.maintain(["t3", "t9", "t1"], maintenance)) }
        #expect(cluster.view.targetSet.maintained.isEmpty)
        try cluster.change(.maintain(["t2"], Membership.Maintenance(endMilliseconds: 90_000, reason: "new disk")))
        try cluster.change(.maintain(["t3", "t2", "t1"], maintenance))
        let targetSet = cluster.view.targetSet
        let reasons = targetSet.rows.map { targetSet.maintenance(of: $0.id, at: ClusterTime(milliseconds: 60_000))?.reason }
        #expect(reasons == ["new switch", "new switch", "new switch", nil])
        // Some of them are in maintenance, so that it can end.
        try cluster.change(.maintain(["t4", "t3"], nil))
        #expect(cluster.view.targetSet.maintained.map(\.target) == [cluster.id("t1"), cluster.id("t2")])
    }

    @Test func aThousandDeathsAreOneEvent() {
        var cluster = TargetSetFixture(targets: 1_000)
        cluster.reportAll()
        cluster.decide()
        let before = cluster.view.targetSet.events.count
        cluster.reportAll(cluster.view.targetSet.rows.map { TargetException(target: $0.id, stage: .lost, silenceTenths: 80) })
        cluster.decide()
        #expect(cluster.view.targetSet.events.count == before + 1)
        #expect(cluster.view.targetSet.events.last?.count == 1_000)
        #expect(cluster.view.targetSet.events.last?.names.count == TargetSetEvent.maximumNames)
    }

    @Test func equalChangesGiveEqualChainsAndOthersDoNot() {
        var (one, other) = (TargetSetFixture(targets: 3), TargetSetFixture(targets: 3))
        #expect(one.view.targetSet == other.view.targetSet)
        one.reportAll()
        one.decide()
        #expect(one.view.targetSet.chain != other.view.targetSet.chain)
        other.reportAll()
        other.decide()
        #expect(one.view.targetSet.chain == other.view.targetSet.chain)
    }
}
