import RaftCore
import Testing

@testable import ClusterHealth

/// What an edit of a node's target files does to the active list. `Deployment` explains how the lists are written.
@Suite struct FileMemoryTests {
    private static func template(beside others: String = "", example: String = "") -> FileReading {
        FileReading(Deployment.list(others + example), templates: [1], examples: example.map { String($0) })
    }

    @Test(arguments: [1, 3]) func `each edit of the only file replaces the list, also while its node is stopped`(members: Int) throws {
        var site = try Deployment(members: members, withFiles: 1)
        for text in ["abcd", "Ab", "1b", "", "xyz"] {
            try site.write(text, to: 0)
            #expect(site.active == text && site.held[0] == "")
        }
        for text in ["x", "Xa"] {
            try site.stop(0)
            try site.write(text, to: 0)
            site.machines[0].isRunning = true
            // The node stops again before it has seen the result.
            try site.send(try #require(site.decide(0) as ListEdit?))
            #expect(Deployment.list(site.active) == Deployment.list(text))
        }
    }

    @Test func `the others add their new target after the first reader has died`() throws {
        var site = try Deployment()
        try site.write("abcd", to: 0)
        try site.stop(0)
        try site.write("abcde", to: 1)
        #expect(site.active == "abcde")
        try site.write("abcde", to: 2)
        try site.start(0)
        #expect(site.active == "abcde" && site.held == ["", "", ""])
    }

    @Test(arguments: ["abcde", "abce"]) func `a target that only an operator has added stays`(files: String) throws {
        var site = try Deployment()
        try site.apply("abcd")
        try site.write(files, to: 0, 1, 2)
        #expect(site.active == "abcde" && site.held == ["", "", ""])
    }

    @Test func `old copies add, and remove nothing that they never had`() throws {
        var site = try Deployment()
        try site.write("abcde", to: 0)
        try site.stop(0)
        try site.write("abcf", to: 1, 2)
        #expect(site.active == "abcdef")
    }

    @Test func `removals, changes and renames wait until the files agree`() throws {
        var site = try Deployment()
        try site.apply("abcd")
        try site.write("1Be", to: 0, 1)
        #expect(site.active == "abcde" && site.held == ["-a -c ~b +1", "-a -c ~b +1", ""])
        try site.write("1Be", to: 2)
        #expect(site.active == "1Bde" && site.held == ["", "", ""])
    }

    @Test func `a member that stops makes no agreement, and one node alone makes none`() throws {
        var site = try Deployment()
        try site.apply("abcd")
        try site.write("a", to: 0, 1)
        try site.stop(2)
        try site.settle()
        try site.stop(1)
        try site.write("ae", to: 0)
        #expect(site.active == "abcde" && site.held[0] == "-b -c")
    }

    @Test func `what one member holds applies although the others have skipped that version`() throws {
        var site = try Deployment()
        try site.apply("abcx")
        try site.write("abcd", to: 0)
        try site.write("abce", to: 0, 1, 2)
        #expect(site.active == "abcex")
    }

    @Test func `a later decision about a target voids the held edit`() throws {
        var site = try Deployment()
        try site.apply("abcd")
        try site.write("a", to: 0, 1)
        try site.apply("aBcd")
        #expect(site.held == ["-c", "-c", ""])
        try site.write("abc", to: 0)
        #expect(site.active == "aBcd" && site.held[0] == "~b")
    }

    @Test(arguments: [true, false]) func `an edit found at the start is held if the list has changed meanwhile`(hasChanged: Bool) throws {
        var site = try Deployment()
        try site.stop(2)
        try site.write("a", to: 2)
        if hasChanged {
            try site.write("a", to: 0, 1)
            try site.write("abc", to: 0, 1)
        }
        try site.start(2)
        #expect(site.active == (hasChanged ? "abc" : "a") && site.held[2] == (hasChanged ? "-b -c" : ""))
        try site.stop(2)
        try site.start(2)
        #expect(site.held[2] == (hasChanged ? "-b -c" : ""))
    }

    @Test(arguments: [[2], [3, 4]], ["a", "ad"])
    func `edits found at the start do not undo an operator's rollback`(stopped: [Int], last: String) throws {
        var site = try Deployment(members: stopped.count * 2 + 1)
        let all = Array(site.machines.indices)
        for member in stopped { try site.stop(member) }
        try site.write(FileReading(Deployment.list("a")), to: all)
        try site.apply("abc")
        try site.write(FileReading(Deployment.list(last)), to: all)
        let before = site.active
        for member in stopped + stopped {
            try site.stop(member)
            try site.start(member)
            #expect(site.active == before && before.hasPrefix("abc") && site.held[member] == "-b -c")
        }
        try site.write(FileReading(Deployment.list(last + "e")), to: all)
        #expect(site.active == before + "e" && site.held.allSatisfy(\.isEmpty))
        for text in ["abc", "a"] { try site.write(FileReading(Deployment.list(text)), to: all) }
        #expect(site.active == "a")
    }

    @Test(arguments: ["abc", "bcd", "c"]) func `a late report brings back nothing that an operator has removed`(applied: String) throws {
        var site = try Deployment()
        try site.stop(2)
        try site.write("abcd", to: 0, 1, 2)
        try site.apply(applied)
        for _ in 0..<2 {
            try site.start(2)
            #expect(site.active == applied)
            try site.stop(2)
        }
        try site.start(2)
        try site.write("abcde", to: 0, 1, 2)
        #expect(site.active == "abcde" && site.held == ["", "", ""])
    }

    @Test func `the end of a slow deployment applies its edit, and keeps an operator's removal`() throws {
        var site = try Deployment()
        try site.apply("abcx")
        try site.write("abd", to: 0, 1)
        try site.apply("bcdx")
        try site.write("abd", to: 2)
        #expect(site.active == "bdx" && site.held == ["", "", ""])
    }

    @Test func `a late edit that no other member has read adds its targets`() throws {
        var site = try Deployment()
        try site.stop(2)
        try site.write("abcd", to: 2)
        try site.apply("ab")
        try site.start(2)
        #expect(site.active == "abd")
    }

    @Test func `a held removal does not outlast a rollback that its node has missed`() throws {
        var site = try Deployment()
        try site.apply("abcx")
        try site.write("a", to: 2)
        try site.stop(2)
        try site.write("a", to: 0, 1)
        try site.apply("abcx")
        try site.start(2)
        try site.write("ad", to: 0, 1, 2)
        #expect(site.active == "abcdx" && site.held == ["", "", ""])
    }

    @Test(arguments: [true, false]) func `a rollback lasts although a node was stopped before it saw its own report`(isFirst: Bool) throws {
        var site = try Deployment()
        if !isFirst { try site.write("abcd", to: 0, 1) }
        site.machines[2].file = FileReading(Deployment.list("abcd"))
        try site.send(try #require(site.decide(2) as ListEdit?))
        try site.stop(2)
        try site.write("abcd", to: 0, 1)
        try site.write("a", to: 0, 1, 2)
        try site.apply("abcd")
        try site.start(2)
        try site.write("e", to: 0, 1, 2)
        #expect(site.active == "bcde" && site.held == ["", "", ""])
    }

    @Test(arguments: [true, false]) func `the next deployment applies a late removal that nobody has undone`(hasSeenIt: Bool) throws {
        var site = try Deployment()
        site.machines[2].file = FileReading(Deployment.list("abcd"))
        try site.send(try #require(site.decide(2) as ListEdit?))
        if hasSeenIt { try site.settle() }
        try site.stop(2)
        try site.apply("abcdx")
        try site.write("abc", to: 2)
        try site.start(2)
        try site.write("abce", to: 0, 1, 2)
        #expect(site.active == "abcex")
    }

    @Test func `a node that was stopped knows its own additions although its edit has changed an address`() throws {
        func list(_ text: String) -> TargetList {
            TargetList([TargetSetFixture.target("a", rack: "r", address: "moved:80")] + Deployment.list(text).targets)
        }
        var site = try Deployment()
        site.machines[2].file = FileReading(list("bcd"))
        try site.send(try #require(site.decide(2) as ListEdit?))
        try site.stop(2)
        site.cluster.put(list("bcdx"), from: "m1")
        try site.write(FileReading(list("bc")), to: [2])
        try site.start(2)
        try site.write(FileReading(list("bce")), to: [0, 1, 2])
        #expect(site.active == "abcex")
    }

    @Test func `a deployment that restarts all nodes at once takes effect after a hotfix`() throws {
        var site = try Deployment()
        try site.apply("abcx")
        for member in 0..<3 { try site.stop(member) }
        try site.write("abd", to: 0, 1, 2)
        for member in 0..<3 { try site.start(member) }
        #expect(site.active == "abdx" && site.held == ["", "", ""])
    }

    @Test(arguments: [true, false]) func `a new name is added once it is no rename any more`(isByOperator: Bool) throws {
        var site = try Deployment(withFiles: 1)
        try site.apply("abcx")
        try site.write("1bc", to: 0)
        #expect(site.active == "abcx" && site.held[0] == "-a +1")
        if isByOperator { try site.apply("bcx") } else { try site.write("1abc", to: 0) }
        #expect(site.active == (isByOperator ? "1bcx" : "1abcx") && site.held[0] == "")
    }

    @Test func `a new name that has come and gone while its node was stopped does not return`() throws {
        var site = try Deployment()
        try site.apply("abcx")
        try site.write("1bc", to: 2)
        try site.stop(2)
        try site.write("1bc", to: 0, 1)
        try site.write("bc", to: 0, 1)
        try site.start(2)
        #expect(site.active == "bcx")
    }

    @Test func `an old copy that changes a removed target does not bring it back`() throws {
        var site = try Deployment()
        try site.write("ab", to: 0)
        try site.write("abC", to: 1)
        try site.write("abCd", to: 1)
        #expect(site.active == "abd" && site.held[1] == "+c")
    }

    @Test func `a replaced token waits like a new name`() throws {
        func reading(_ token: String) throws -> FileReading {
            let address = "https://shop.example/?token=" + token
            let target = Target(name: try #require(MaskedName(address)).text(), address: address)
            return FileReading(TargetList(Deployment.list("a").targets + [target]))
        }
        var site = try Deployment()
        let (old, new) = (try reading("old"), try reading("new"))
        try site.write(old, to: [0])
        try site.write(old, to: [1, 2])
        site.cluster.put(TargetList(old.list.targets + Deployment.list("x").targets), from: "m1")
        try site.write(new, to: [0, 1])
        #expect(site.active == Deployment.text(old.list.targets) + "x")
        try site.write(new, to: [2])
        #expect(site.active == Deployment.text(new.list.targets) + "x")
    }

    /// The files give `abc` under the former version. This version has another name for `a`, and makes the further target `f` of them.
    private static func upgraded() throws -> Deployment {
        var site = try Deployment()
        try site.write(FileReading(Deployment.list("abc"), latest: Deployment.list("1bcf")), to: [0, 1, 2])
        #expect(site.active == "abc" && site.held == ["", "", ""])
        return site
    }

    @Test func `an edit removes a target that an operator's list has renamed since the upgrade`() throws {
        var site = try Self.upgraded()
        try site.apply("1bcdf")
        #expect(site.held == ["", "", ""])
        try site.write("bc", to: 0, 1, 2)
        #expect(site.active == "bcd")
    }

    @Test func `an old copy from before the upgrade brings no target back under its new name`() throws {
        var site = try Self.upgraded()
        try site.write("bc", to: 0)
        try site.write("1bcfx", to: 1)
        #expect(site.active == "bcx" && site.held[1] == "")
    }

    @Test func `the new names of an upgrade take effect when edited files agree`() throws {
        var site = try Self.upgraded()
        try site.apply("abcx")
        try site.write("1bcdf", to: 0, 1)
        #expect(site.active == "abcdx" && site.held[0] == "-a +1")
        try site.write("1bcdf", to: 2)
        #expect(site.active == "1bcdfx")
    }

    @Test(arguments: ["", "ij"]) func `additions without room wait for the edit's removals`(imported: String) throws {
        var site = try Deployment()
        if !imported.isEmpty { site.importTargets(imported) }
        site.maximumTargets = 5 + imported.count
        try site.apply("abcx")
        try site.write("ade", to: 0, 1)
        #expect(site.active == "abcx" && site.held[0] == "-b -c +d +e")
        try site.write("ade", to: 2)
        #expect(site.active == "adex" && site.held == ["", "", ""])
    }

    @Test(arguments: ["a", "ab"]) func `an empty list after the template removes a single target`(list: String) throws {
        var site = try Deployment(list, members: 1)
        try site.write(Self.template(), to: [0])
        try site.write("", to: 0)
        #expect(site.active == (list == "a" ? "" : list))
        guard list == "a" else { return }
        for text in ["xy", "y"] { try site.write(text, to: 0) }
        #expect(site.active == "y" && site.held[0] == "")
    }

    @Test func `real targets replace the test target of the guides although its line was deleted first`() throws {
        var site = try Deployment("", members: 1)
        try site.write(FileReading(TargetList([Target(name: "t", address: "http://a.example:9/")])), to: [0])
        try site.write(Self.template(), to: [0])
        try site.write("xy", to: 0)
        #expect(site.active == "xy" && site.held[0] == "")
    }

    @Test func `a returning node does not undo what an operator has applied after the agreement`() throws {
        var site = try Deployment()
        try site.write("abcd", to: 2)
        try site.stop(2)
        try site.write("abcd", to: 0, 1)
        try site.apply("a")
        try site.start(2)
        #expect(site.active == "a")
    }

    @Test(arguments: ["", "b"]) func `a template removes nothing, and its new line is added`(otherFile: String) throws {
        var site = try Deployment("a" + otherFile)
        try site.write(Self.template(beside: otherFile), to: [0, 1, 2])
        #expect(site.active == "a" + otherFile && site.held == ["-a", "-a", "-a"])
        try site.write(otherFile + "n", to: 0, 1, 2)
        #expect(site.active == "a" + otherFile + "n")
    }

    @Test(arguments: [(false, "n", "abcn"), (false, "an", "acn"), (true, "n", "cn")])
    func `a template with a new line removes nothing, unless it is the same file`(hadHeader: Bool, lines: String, active: String) throws {
        func reading(_ text: String, hasHeader: Bool) -> FileReading {
            var reading = FileReading(Deployment.list(text + "c"))
            reading.filledTemplates = hasHeader ? [.init(path: "own", names: text.map { String($0) })] : []
            reading.plainFiles = hasHeader ? [] : [NameKey.of("own")]
            return reading
        }
        var site = try Deployment()
        try site.write(reading("ab", hasHeader: hadHeader), to: [0, 1, 2])
        try site.write(reading(lines, hasHeader: true), to: [0, 1, 2])
        #expect(site.active == active)
    }

    @Test func `a template that stays beside another file is no obstacle`() throws {
        var site = try Deployment(withFiles: 1)
        for text in ["abc", "aBd", ""] {
            try site.write(Self.template(beside: text), to: [0])
            #expect(site.active == text)
        }
    }

    @Test func `an example adds nothing to a list, and a line that comes with it is added`() throws {
        var site = try Deployment()
        try site.write(Self.template(beside: "an", example: "x"), to: [0, 1, 2])
        #expect(site.active == "abcn")
    }

    @Test func `a template protects the list although an earlier edit is still on its way`() throws {
        var site = try Deployment(withFiles: 1)
        site.machines[0].file = FileReading(Deployment.list("abcd"))
        let late = try #require(site.decide(0) as ListEdit?)
        site.machines[0].file = Self.template()
        _ = site.decide(0)
        try site.send(late)
        try site.write("n", to: 0)
        #expect(site.active == "abcdn")
    }

    @Test func `the first content of a new machine changes nothing, and its edits add`() throws {
        var site = try Deployment(withFiles: 2)
        try site.write("ax", to: 2)
        #expect(site.active == "abc" && site.held[2] == "-b -c +x")
        try site.write("axy", to: 2)
        #expect(site.active == "abcy" && site.held[2] == "-b -c +x")
    }

    @Test func `after a restore the files are a first content`() throws {
        var site = try Deployment(members: 1)
        try site.stop(0)
        site.cluster.view.distrustFiles(of: site.cluster.voters[0])
        try site.write("x", to: 0)
        try site.start(0)
        #expect(site.active == "abc")
    }

    @Test(arguments: [true, false]) func `other modules replace only the list of the same files`(hasNewer: Bool) throws {
        var site = try Deployment()
        if hasNewer { try site.apply("ab") }
        try site.write(FileReading(Deployment.list("ABC"), formerReadings: [Deployment.list("abc").digest]), to: [0, 1, 2])
        #expect(site.active == (hasNewer ? "ab" : "ABC") && site.held == ["", "", ""])
        guard hasNewer else { return }
        try site.write("ABCd", to: 0)
        #expect(site.active == "abd" && site.held[0] == "")
    }

    @Test(arguments: [true, false]) func `a node without a memory applies an edit of the active list`(wasActive: Bool) throws {
        var site = try Deployment()
        if !wasActive { try site.apply("abcd") }
        site.machines[0].memory = FileMemory()
        try site.write("ae", to: 0)
        #expect(site.active == (wasActive ? "ae" : "abcd"))
    }

    @Test func `an edit that was worked out from another list changes nothing`() throws {
        var site = try Deployment()
        site.machines[0].file = FileReading(Deployment.list("a"))
        let late = try #require(site.decide(0) as ListEdit?)
        site.cluster.pass(seconds: 1)
        site.cluster.put(Deployment.list("abcd"), from: "m2")
        #expect(try !site.cluster.change(.edit(late)))
    }

    @Test func `imported targets are neither held nor listed`() throws {
        var site = try Deployment()
        site.importTargets("ij")
        try site.write("ab", to: 0)
        try site.write("abcd", to: 1)
        #expect(site.active == "abd" && site.held == ["", "", ""])
        #expect(Deployment.text(site.cluster.view.targetSet.targets) == "abdij")
    }
}
