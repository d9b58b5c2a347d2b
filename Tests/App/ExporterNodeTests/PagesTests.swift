import Foundation
import MetricsServer
import RaftCore
import StatusDocuments
import TestSupport
import Testing

@testable import ExporterNode

/// The answers of a node at each path.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct PagesTests {
    private let learner = Membership.Member(
        id: NodeID(8), name: "learner", role: .learner, address: "learner:1", webURL: "http://learner.example:1")

    @Test(arguments: ["/metrics", "/cluster/metrics", "/http_sd", "/api/v1/status", "/api/v1/view", "/api/v1/view?proven=false"])
    func aMemberWithoutAVoteIsNamedToo(path: String) async throws {
        try await withLonePages(others: [learner]) { pages in
            let answer = try await pages.answer(path)
            #expect(answer.status == 200 && answer.text.contains("\"\(learner.name)\""), "\(answer.text)")
        }
    }

    /// A list of servers as it is given to the node, and what it says that it would change.
    private static let lists: [(String, TargetChangesDocument)] = [
        (#"{"name":"s1","address":"a:1","probe":"tcp","labels":{"rack":"r1"}}"#, .init(added: 0, removed: 0, changed: 0)),
        (#"{"name":"s1","address":"a:1","probe":"tcp","labels":{"rack":"r2"}}"#, .init(added: 0, removed: 0, changed: 1)),
        (#"{"name":"s1","address":"a:1","probe":"tcp","labels":{}}"#, .init(added: 0, removed: 0, changed: 1)),
        (#"{"name":"s1","address":"a:2","probe":"tcp","labels":{"rack":"r1"}}"#, .init(added: 0, removed: 0, changed: 1)),
        (#"{"name":"s1","address":"a:1","probe":"icmp","labels":{"rack":"r1"}}"#, .init(added: 0, removed: 0, changed: 1)),
        (#"{"name":"s2","address":"a:1","probe":"tcp","labels":{"rack":"r1"}}"#, .init(added: 0, removed: 0, changed: 0, renamed: 1)),
        ("", .init(added: 0, removed: 1, changed: 0)),
    ]

    @Test func eachDifferenceOfAListIsCounted() async throws {
        try await withLonePages { pages in
            let first = try await pages.answer("/api/v1/targets", method: .post, body: #"{"targets":[\#(PagesTests.lists[0].0)]}"#)
            #expect(first.status == 200, "\(first.text)")
            for (target, changes) in PagesTests.lists {
                let answer = try await pages.answer("/api/v1/targets?dry-run=true", method: .post, body: #"{"targets":[\#(target)]}"#)
                let found = try JSONDecoder().decode(TargetChangesDocument.self, from: Data(answer.text.utf8))
                #expect(found.words == changes.words && found.names?.changed == (changes.changed == 1 ? ["s1"] : []), "\(target)")
            }
        }
    }

    /// Commands to a node that leads alone, in their order, each with its answer.
    private static let commands: [(method: WebMethod, path: String, status: Int, text: String)] = [
        (.post, "members?member=b", 400, "the name of a member or its address is missing"),
        (.post, "members?member=b&address=learner:1", 409, "learner:1 is where learner is dialled, which is a member already"),
        (.post, "members/replace?member=learner", 400, "the address of the new node is missing"),
        (.post, "members/replace?member=learner&address=a:1", 409, "a:1 is where a is dialled"),
        (.post, "members/replace?member=b&address=b:1", 409, "no member is named b; the members are a, learner"),
        (.post, "members/demote?member=", 400, "the name of a member is missing"),
        (.post, "leadership?to=a", 200, "a leads"),
        (.post, "members/maintenance?member=learner&for=60&reason=disk", 200, "learner is in maintenance until 20"),
        (.delete, "members/maintenance?member=learner", 200, "learner is no longer in maintenance"),
        (.post, "members/maintenance?member=learner&for=0&reason=disk", 400, "for: 0 is not"),
        (.post, "members/maintenance?member=s1&for=60&reason=disk", 200, "s1 is in maintenance until 20"),
        (.post, "members/maintenance?label=rack:r1&for=60&reason=disk", 200, "2 targets are in maintenance until 20"),
        (.delete, "members/maintenance?label=rack:r1", 200, "2 targets are no longer in maintenance"),
        (.delete, "members/maintenance?label=rack:r1&label=rack:r2", 409, "no target has these labels"),
        (.delete, "members/maintenance?label=rack", 400, "label is \\\"rack\\\""),
        (.delete, "members/maintenance?label=rack:r1&member=s1", 400, "member and label cannot be combined"),
        (.delete, "members/maintenance?member=s3", 409, "no target has this name either"),
        (.delete, "members?member=learner", 200, "learner is removed"),
        (.get, "targets?state=dead", 400, "state is \\\"dead\\\""),
    ]

    @Test func eachCommandIsDoneOrRefusedWithItsReason() async throws {
        try await withLonePages(others: [learner]) { pages in
            let servers = (1...2).map { #"{"name":"s\#($0)","address":"s:\#($0)","probe":"tcp","labels":{"rack":"r1"}}"# }
            for (list, status, text) in [
                (servers[0], 200, "1 target is active"), (servers.joined(separator: ","), 200, "2 targets are active"),
                ("1", 400, "the body is not a target list"),
            ] {
                let answer = try await pages.answer("/api/v1/targets", method: .post, body: #"{"targets":[\#(list)]}"#)
                #expect(answer.status == status && answer.text.contains(text), "\(answer.text)")
            }
            for (method, path, status, text) in PagesTests.commands {
                let answer = try await pages.answer("/api/v1/" + path, method: method)
                #expect(answer.status == status && answer.text.contains(text), "\(path): \(answer.status) \(answer.text)")
            }
        }
    }

    @Test func aMemberThatIsThereAlreadyReplacesAnotherOnlyWhileItKeepsUp() async throws {
        let old: Membership.Member = Membership.Member(id: NodeID(9), name: "old", role: .learner, address: "old:1", webURL: "http://old:1")
        try await withLonePages(others: [learner, old]) { pages in
            for (query, status, text) in [
                ("address=learner:1&with=learner", 409, "does not keep up, so it replaces nobody"),
                ("address=a:1&with=a", 200, "old is removed, a at a:1 is a voter"),
                ("address=learner:1&with=learner", 409, "the members are a, learner. learner at learner:1 is a member already"),
            ] {
                let answer = try await pages.answer("/api/v1/members/replace?member=old&\(query)", method: .post)
                #expect(answer.status == status && answer.text.contains(text), "\(answer.status) \(answer.text)")
            }
        }
    }

    @Test func aNodeWithoutALeaderSaysWhatItCannotDo() async throws {
        let voter = Membership.Member(id: NodeID(8), name: "b", role: .voter, address: "b:1", webURL: "http://b.example:1")
        try await withLonePages(others: [voter], once: 503) { pages in
            for path in ["/cluster/metrics", "/api/v1/view"] {
                let answer = try await pages.answer(path)
                #expect(answer.status == 503 && answer.headers["Retry-After"] == "1" && answer.headers["X-Quorum-Leader"] == nil)
            }
            #expect(try await pages.answer("/-/ready").text == "not caught up with the cluster yet\n")
            for (path, body) in [("members/maintenance?member=b&for=60&reason=disk", ""), ("targets", #"{"targets":[]}"#)] {
                let answer = try await pages.answer("/api/v1/" + path, method: .post, body: body)
                #expect(answer.status == 503 && answer.text.contains("has not caught up"), "\(answer.text)")
            }
            let status = try JSONDecoder().decode(StatusDocument.self, from: Data(try await pages.answer("/api/v1/status").text.utf8))
            #expect(!status.isReady && !status.isServing && status.waitingFor?.map(\.member) == ["b"])
            #expect(status.headline?.level == "unknown", "it has just started")
        }
    }

    @Test func aNodeThatStopsIsNotReadyAndItsPageRunsOnlyItsOwnScript() async throws {
        try await withLonePages { pages in
            let page = try await pages.answer("/")
            let nonce = try #require(page.headers["Content-Security-Policy"]?.firstMatch(of: /'nonce-(\w+)'/)?.output.1)
            #expect(page.text.contains("nonce=\"\(nonce)\"") && page.headers["Referrer-Policy"] == "no-referrer")
            #expect(try await !pages.answer("/").text.contains(nonce), "each page has another")
            #expect(try await pages.answer("/-/ready").text == "ready\n")
            pages.isStopping.set()
            let ready = try await pages.answer("/-/ready")
            #expect(ready.status == 503 && ready.text == "stopping\n")
        }
    }
}
