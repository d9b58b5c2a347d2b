import Certificates
import CommandFixtures
import Foundation
import StatusDocuments
import Testing

@testable import OperatorCommands

/// Questions as they are typed, and everything that the commands print.
@Suite struct TypedCommandTests {
    private let scratch: Scratch
    private let maintenance = MaintenanceDocument(until: Timestamp(milliseconds: 0), reason: "new disk")

    init() throws { scratch = try Scratch() }

    private var socket: String { scratch.path + "/admin.sock" }

    /// Three members, of which c is in maintenance.
    private func trio(leader: String? = "b") -> StatusDocument {
        var shown = status("a", leader: leader)
        shown.members = ["a", "b", "c"].map {
            MemberDocument(
                member: $0, id: $0, role: "voter", address: "\($0).example:10311", webURL: "http://\($0)",
                maintenance: $0 == "c" ? maintenance : nil)
        }
        return shown
    }

    private var seen: ViewDocument {
        var seen = view(leader: "b", [member("a"), member("b"), member("c", state: "down")])
        seen.isStale = false
        return seen
    }

    private func server(_ name: String, _ state: String = "down", maintenance: MaintenanceDocument? = nil) -> TargetDocument {
        TargetDocument(name: name, address: name + ":80", state: state, reason: "silent", maintenance: maintenance)
    }

    @Test func `a status has members and servers, and fails where no leader is known`() async throws {
        let servers = TargetsDocument(total: 1, targets: [server("web1")])
        for leader in ["b", nil] {
            var shown = trio(leader: leader)
            shown.targets = TargetsSummaryDocument(counts: TargetCountsDocument(up: 3, down: 1))
            let place = scratch.path + "/" + (leader ?? "none")
            let node = try AnsweringNode(at: place, ["status": shown, "view": seen, "targets": servers], requests: 3)
            let lines = try await typed(["status", "--admin.socket", place])
            var expected = text(shown, view: seen)
            expected.targets = servers
            #expect(lines == expected.summary.filter { !$0.isEmpty } + (leader == nil ? ["ends with 1"] : []))
            #expect(lines.contains { $0.hasPrefix("web1 ") } && lines.contains { $0.hasPrefix("c ") })
            // A node may be far away, or busy.
            #expect(node.timeouts == ["5.0", "5.0", "5.0"])
        }
    }

    @Test(arguments: ["QUORUM_ADMIN_SOCKET", "QUORUM_STORAGE_PATH"])
    func `a status without flags is that of the node in the environment`(variable: String) async throws {
        let node = try AnsweringNode(at: socket, ["status": trio(), "view": seen], requests: 3)
        let place = variable == "QUORUM_ADMIN_SOCKET" ? socket : scratch.path
        #expect(try await typed(["status"], environment: [variable: place]) == text(trio(), view: seen).summary.filter { !$0.isEmpty })
        #expect(node.asked.count == 3)
    }

    @Test func `members are listed, and a node without a cluster says so`() async throws {
        _ = try AnsweringNode(at: socket, ["status": trio(), "view": seen], requests: 3)
        #expect(try await typed(["members", "--storage.path", scratch.path]) == text(trio(), view: seen).list.filter { !$0.isEmpty })
        let lonely = scratch.path + "/lonely"
        _ = try AnsweringNode(at: lonely, ["status": status("n", leader: nil)], requests: 3)
        let lines = try await typed(["members", "list", "--admin.socket", lonely])
        #expect(lines == ["\(lonely): n belongs to no cluster yet", "ends with 1"])
    }

    @Test func `members and targets in maintenance are listed`() async throws {
        let servers = TargetsDocument(
            total: 2, targets: ["web1", "web2"].map { server($0, "maintenance", maintenance: maintenance) })
        let node = try AnsweringNode(at: socket, ["status": trio(), "targets?state=maintenance": servers], requests: 2)
        #expect(
            try await typed(["maintenance", "list", "--admin.socket", socket]) == [
                "NAME  UNTIL                     REASON", "c     1970-01-01T00:00:00.000Z  new disk",
                "web1  1970-01-01T00:00:00.000Z  new disk", "web2  1970-01-01T00:00:00.000Z  new disk",
            ])
        #expect(node.timeouts == ["5.0", "5.0"])
        _ = try AnsweringNode(at: scratch.path + "/none", [:], requests: 2)
        let failure = try await typed(["maintenance", "list", "--admin.socket", scratch.path + "/none"])
        #expect(failure == ["\(scratch.path)/none: responds with 404", "ends with 1"])
    }

    @Test func `a maintenance list does not omit targets silently`() async throws {
        let part = TargetsDocument(total: 3, targets: [server("web1", "maintenance", maintenance: maintenance)])
        _ = try AnsweringNode(at: socket, ["status": trio(), "targets?state=maintenance": part], requests: 2)
        #expect(try await typed(["maintenance", "--admin.socket", socket]).last == "and 2 more; --json shows all")
        let broken = scratch.path + "/broken"
        _ = try AnsweringNode(at: broken, ["status": trio(), "targets?state=maintenance": trio()], requests: 2)
        let failure = try await typed(["maintenance", "--admin.socket", broken])
        #expect(failure == ["\(broken): something other than quorum-exporter responds there", "ends with 1"])
    }

    @Test func `targets are listed`() async throws {
        let servers = TargetsDocument(total: 3, targets: [server("web1"), server("web2", "up")])
        let node = try AnsweringNode(at: socket, ["targets": servers], requests: 1)
        let lines = TargetsText(colour: TextColour(isOn: false), nowMilliseconds: 0).list(servers)
        #expect(try await typed(["watch", "--admin.socket", socket]) == lines.filter { !$0.isEmpty })
        #expect(node.asked == ["GET /api/v1/targets?limit=100"] && node.timeouts == ["5.0"])
    }

    @Test(arguments: [(["--timeout", "17"], ["17.0", "17.0"]), ([], ["150.0", "30.0"])])
    func `a new list of servers is sent once`(flags: [String], timeouts: [String]) async throws {
        try scratch.file("list.yml", "- targets: [db1:5432]\n- targets: [db2:5432]\n")
        let changes = TargetChangesDocument(added: 2, removed: 1, changed: 0)
        let answers: [String: any Encodable] = [
            "targets/settings": ListSettingsDocument(modules: nil),
            "targets HTTP": OutcomeDocument(message: "2 targets are active", changes: changes),
        ]
        let bodyBytes = try JSONEncoder().encode(WatchCommand.read([scratch.path + "/list.yml"], allowsEmpty: false).list).count
        let node = try AnsweringNode(at: socket, answers, requests: 2, bodyBytes: bodyBytes)
        let files = ["list.yml", "more-*.yml"].map { "tcp=" + scratch.path + "/" + $0 }
        let lines = try await typed(["watch", "apply"] + files + flags + ["--admin.socket", socket])
        #expect(lines == ["warning: \(files[1]): no file has this name", "adds 2, removes 1", "2 targets are active"])
        #expect(node.asked == ["GET /api/v1/targets/settings", "POST /api/v1/targets"])
        #expect(node.timeouts.sorted() == timeouts)
    }

    @Test func `an empty list of servers is applied only when that is wanted`() async throws {
        try scratch.file("list.yml", "[]\n")
        let words = ["watch", "apply", scratch.path + "/list.yml", "--admin.socket", socket]
        #expect(
            try await typed(words) == [
                "\(scratch.path)/list.yml: the list is empty. --empty removes all targets", "ends with 1",
            ])
        let removal = TargetChangesDocument(added: 0, removed: 3, changed: 0)
        let answers: [String: any Encodable] = [
            "targets/settings": ListSettingsDocument(modules: nil),
            "targets HTTP": OutcomeDocument(message: "no target is watched", changes: removal),
        ]
        let node = try AnsweringNode(at: socket, answers, requests: 2, bodyBytes: #"{"targets":[]}"#.utf8.count)
        #expect(try await typed(words + ["--empty"]) == ["removes 3", "no target is watched"])
        #expect(node.timeouts == ["30.0", "150.0"])
    }

    // MARK: Certificates

    /// The lines of `certificates …` in the folder of this test.
    private func certificates(_ words: String...) async throws -> [String] {
        try await typed(["certificates"] + words + ["--folder", scratch.path])
    }

    /// The day on which the certificate in a file ends.
    private func end(_ file: String) throws -> String {
        let all = try CertificateDescription.all(in: scratch.text(file))
        return CertificateText.day(try #require(all.first).notAfterSeconds)
    }

    @Test func `each command says until when its certificate is valid, and what to do next`() async throws {
        let made = try await certificates("create-authority", "--cluster.name", "production", "--days", "1000")
        let path = scratch.path
        #expect(
            made == [
                "\(path)/authority.pem: the CA of cluster production, valid until \(try end("authority.pem")); "
                    + "every machine needs a copy",
                "\(path)/authority.key: its private key; keep it here, and keep it safe",
                "Next, for each member: quorum-exporter certificates issue NAME --address HOST",
            ])
        for (name, flags) in [("a", []), ("b", ["--days", "30"]), ("c", ["--client"]), ("d", ["--client", "--days", "7"])] {
            let said = try await typed(["certificates", "issue", name, "--folder", path] + flags)
            let owner = flags.contains("--client") ? "client" : "member"
            let valid = "valid until \(try end("\(name).pem"))"
            #expect(said.first == "\(path)/\(name).pem: the certificate of \(owner) \(name) of cluster production, \(valid)")
            #expect(said.count == 3)
        }
        let ends = try ["authority.pem", "a.pem", "b.pem", "c.pem", "d.pem"].map(end)
        #expect(ends[1] == ends[3] && Set(ends).count == 4, "\(ends)")
    }

    @Test func `all certificates of all files are shown`() async throws {
        _ = try await certificates("create-authority")
        _ = try await certificates("issue", "a")
        try scratch.file("both.pem", scratch.text("a.pem") + scratch.text("authority.pem"))
        let files = ["both.pem", "a.pem"].map { scratch.path + "/" + $0 }
        let heads = try await typed(["certificates", "show"] + files).filter { !$0.hasPrefix(" ") }
        #expect(
            heads == [
                "\(files[0]): certificate \"a\"", "\(files[0]): CA \"authority of default\"", "\(files[1]): certificate \"a\"",
            ], "\(heads)")
    }
}
