import ClusterHealth
import Foundation
import NodeReplica
import RaftCore
import StatusDocuments
import TestSupport
import Testing

@testable import ExporterNode
@testable import MetricsServer

/// Commands of operators at the admin socket.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct AdminRoutesTests {
    private let learner = Membership.Member(
        id: NodeID(8), name: "learner", role: .learner, address: "learner:1", webURL: "http://learner.example:1")

    private func document<Document: Decodable>(_ answer: (status: Int, text: String, headers: [String: String])) throws -> Document {
        try JSONDecoder().decode(Document.self, from: Data(answer.text.utf8))
    }

    @Test func eachOutcomeHasItsStatusAndItsWord() async throws {
        try await withDriver { driver, _ in
            let routes = AdminRoutes(driver: driver)
            for (index, expected) in [(LogIndex(7), UInt64(7)), (nil, nil)] as [(LogIndex?, UInt64?)] {
                let answer = try routes.respond(.done(index), done: "b is a voter")
                let document = try JSONDecoder().decode(OutcomeDocument.self, from: Data(answer.body))
                #expect(answer.status == 200 && document == OutcomeDocument(message: "b is a voter", index: expected))
            }
            for (outcome, status, error) in [
                (OperatorOutcome.refused("why"), 409, "refused"), (.unavailable("why"), 503, "unavailable"),
                (.unknown("why"), 504, "outcome_unknown"),
            ] {
                #expect(throws: HTTPError(status, error, "why")) { try routes.respond(outcome, done: "b is a voter") }
            }
        }
    }

    @Test func aNodeOutsideEveryClusterKnowsNoMembers() async throws {
        try await withDriver { driver, _ in
            for (name, status, error) in [("b", 503, "no_membership"), ("", 400, "bad_request"), (nil, 400, "bad_request")] {
                let refusal = try #require(throws: HTTPError.self) { try AdminRoutes(driver: driver).named(name) }
                #expect(refusal.status == status && refusal.document.error == error, "\(name ?? "nothing")")
            }
        }
    }

    /// The answer comes before the client gives up, which says how long it waits.
    @Test func aCommandWaitsForAMinuteUnlessItsClientWaitsLess() async throws {
        try await withDriver { driver, _ in
            let routes = AdminRoutes(driver: driver)
            for (timeout, budget) in [("", Duration.seconds(60)), ("10", .milliseconds(9_500)), ("600", .seconds(60))] {
                let fields = HeaderFields([("X-Prometheus-Scrape-Timeout-Seconds", timeout)])
                let request = WebRequest(method: .post, target: RequestTarget("/"), fields: fields, body: [], remote: "")
                #expect(routes.budget(of: request) == budget, "\(timeout)")
            }
        }
    }

    // MARK: Members

    @Test func aNodeIsTakenInOnlyWhereItCanConnect() async throws {
        try await withLonePages(others: [learner]) { pages in
            let alone = LonePages(
                routes: AdminRoutes(driver: pages.driver, listensForMembers: false).routes, driver: pages.driver, facts: pages.facts,
                isStopping: pages.isStopping, documents: pages.documents)
            for path in ["members?member=b&address=b:1", "members/replace?member=learner&address=b:1"] {
                let answer = try await alone.answer("/api/v1/" + path, method: .post)
                let error: ErrorDocument = try document(answer)
                #expect(answer.status == 409 && error.error == "not_listening", "\(answer.text)")
                #expect(error.message.contains("--cluster.listen-address"))
            }
        }
    }

    /// Nobody can be dialled here, so no node is found.
    @Test func theNodeThatIsLookedForHasTheNewNameOrThatOfTheMember() async throws {
        try await withLonePages(others: [learner]) { pages in
            // Each of them waits for three seconds.
            async let added = pages.answer("/api/v1/members?member=b&address=b:1", method: .post)
            async let renamed = pages.answer("/api/v1/members/replace?member=learner&address=c:1&with=c", method: .post)
            async let renewed = pages.answer("/api/v1/members/replace?member=learner&address=d:1", method: .post)
            // The new node may have the address of the one that it replaces.
            async let wiped = pages.answer("/api/v1/members/replace?member=learner&address=learner:1", method: .post)
            let answers = try await [added, renamed, renewed, wiped]
            for (answer, named) in zip(answers, ["b at b:1: ", "c at c:1: ", "learner at d:1: ", "learner at learner:1: "]) {
                let error: ErrorDocument = try document(answer)
                #expect(answer.status == 409 && error.error == "no_such_node" && error.message.hasPrefix(named), "\(answer.text)")
            }
        }
    }

    @Test func withoutALeaderNoCommandIsTaken() async throws {
        let voter = Membership.Member(id: NodeID(8), name: "b", role: .voter, address: "b:1", webURL: "http://b.example:1")
        try await withLonePages(others: [voter], once: 503) { pages in
            for (method, path) in [
                (WebMethod.delete, "members?member=b"), (.post, "members/promote?member=b"), (.post, "members/demote?member=b"),
                (.delete, "members/maintenance?member=b"), (.post, "leadership"), (.post, "leadership?to=b"),
            ] {
                let answer = try await pages.answer("/api/v1/" + path, method: method)
                let error: ErrorDocument = try document(answer)
                #expect(answer.status == 503 && error.error == "unavailable", "\(path): \(answer.text)")
                #expect(error.message.contains("nothing was changed"), "\(path): \(answer.text)")
            }
        }
    }

    /// Changes that a cluster with one voter refuses, each with the member's name.
    @Test func theOnlyVoterStaysAndALearnerThatDoesNotAnswerGetsNoVote() async throws {
        try await withLonePages(others: [learner]) { pages in
            for (method, path, reason) in [
                (WebMethod.delete, "members?member=a", "a is the only voter"), (.post, "members/demote?member=a", "a is the only voter"),
                (.post, "members/promote?member=a", "a is a voter already"),
                (.post, "members/demote?member=learner", "learner is a learner already"),
                (.post, "members/promote?member=learner", "learner has not caught up with the log yet"),
                (.post, "leadership?to=learner", "learner is not a voter in contact with the leader"),
                (.post, "leadership", "no other voter is in contact with the leader"),
                (.delete, "members/maintenance?member=a", "a is not in maintenance"),
            ] {
                let answer = try await pages.answer("/api/v1/" + path, method: method)
                let error: ErrorDocument = try document(answer)
                #expect(answer.status == 409 && error.error == "refused" && error.message.hasPrefix(reason), "\(path): \(answer.text)")
            }
        }
    }

    // MARK: Maintenance

    /// From a minute to thirty days.
    @Test func aMaintenanceLastsAsLongAsItWasAskedFor() async throws {
        try await withLonePages { pages in
            let path = "/api/v1/members/maintenance?member=a"
            for seconds in [60, 2 * 86_400, 30 * 86_400] {
                let asked = Date.now.timeIntervalSince1970
                let answer = try await pages.answer(path + "&for=\(seconds)&reason=new%20disk", method: .post)
                let status: StatusDocument = try document(try await pages.answer("/api/v1/status"))
                let maintenance = try #require(status.node.maintenance, "\(answer.text)")
                let lasts = Double(maintenance.until.milliseconds) / 1_000 - asked
                #expect(maintenance.reason == "new disk" && abs(lasts - Double(seconds)) < 30, "\(lasts) s")
                #expect(answer.text.contains("a is in maintenance until \(maintenance.until)"), "\(answer.text)")
                #expect(status.members.map(\.maintenance) == [maintenance])
            }
            let longer = try await pages.answer(path + "&for=2592001&reason=x", method: .post)
            #expect(longer.status == 400 && longer.text.contains("is not a number of seconds from 1 to 2592000"), "\(longer.text)")
            #expect(try await pages.answer(path, method: .delete).text.contains("a is no longer in maintenance"))
            let after: StatusDocument = try document(try await pages.answer("/api/v1/status"))
            #expect(after.node.maintenance == nil && after.members.map(\.maintenance) == [nil])
        }
    }

    @Test func aReasonThatSaysNothingIsNone() {
        for reason in [nil, "", "   "] {
            #expect(throws: HTTPError.self) { try AdminRoutes.maintenance(seconds: "60", reason: reason) }
        }
        #expect(throws: Never.self) { try AdminRoutes.maintenance(seconds: "60", reason: " x") }
    }

    /// Three servers: two in rack r1, and two of the job `db:main`.
    @Test func serversArePutAsideByNameOrByAllTheirLabels() async throws {
        try await withLonePages { pages in
            let labels = [#"{"rack":"r1","job":"db:main"}"#, #"{"rack":"r1"}"#, #"{"rack":"r2","job":"db:main"}"#]
            let servers = labels.enumerated().map { #"{"name":"s\#($0 + 1)","address":"127.0.0.1:1","probe":"tcp","labels":\#($1)}"# }
            let list = #"{"targets":[\#(servers.joined(separator: ","))]}"#
            #expect(try await pages.answer("/api/v1/targets", method: .post, body: list).status == 200)
            for (query, names, subject) in [
                ("member=s2", ["s2"], "s2 is"), ("label=rack:r1", ["s1", "s2"], "2 targets are"),
                ("label=job:db:main", ["s1", "s3"], "2 targets are"), ("label=job:db:main&label=rack:r1", ["s1"], "s1 is"),
            ] {
                let path = "/api/v1/members/maintenance?" + query
                let begun = try await pages.answer(path + "&for=600&reason=new%20switch", method: .post)
                #expect(begun.status == 200 && begun.text.contains("\(subject) in maintenance until 20"), "\(begun.text)")
                let aside: TargetsDocument = try document(try await pages.answer("/api/v1/targets?state=maintenance"))
                #expect(aside.targets.map(\.name).sorted() == names, "\(query)")
                #expect(aside.targets.allSatisfy { $0.maintenance?.reason == "new switch" })
                let ended = try await pages.answer(path, method: .delete)
                #expect(ended.status == 200 && ended.text.contains("\(subject) no longer in maintenance"), "\(ended.text)")
            }
            let none = try await pages.answer("/api/v1/members/maintenance?member=s2", method: .delete)
            #expect(none.status == 409 && none.text.contains("s2 is not in maintenance"), "\(none.text)")
            // Servers do not change the question for a name.
            let unnamed = try await pages.answer("/api/v1/members/maintenance?member=&for=60&reason=x", method: .post)
            #expect(unnamed.status == 400 && unnamed.text.contains("the name of a member is missing"), "\(unnamed.text)")
        }
    }

    // MARK: Lists of servers

    @Test func aListIsKeptAsItWasGivenAndADryRunChangesNothing() async throws {
        try await withLonePages { pages in
            let list = #"""
                {"targets":[{"name":"web","address":"http://w.invalid:1/x","probe":"http","labels":{"rack":"r1","job":"web"}},
                {"name":"db","address":"127.0.0.1:1","probe":"tcp","labels":{}},
                {"name":"box","address":"b.invalid","probe":"icmp","labels":{}}]}
                """#
            let dry = try await pages.answer("/api/v1/targets?dry-run=true", method: .post, body: list)
            let changes: TargetChangesDocument = try document(dry)
            #expect(changes.words == "adds 3" && changes.names == .init(added: ["box", "db", "web"], removed: [], changed: []))
            let before: TargetsDocument = try document(try await pages.answer("/api/v1/targets"))
            #expect(before.total == 0)
            let applied = try await pages.answer("/api/v1/targets?dry-run=false", method: .post, body: list)
            #expect(applied.text.contains("3 targets are active"), "\(applied.text)")
            #expect((try document(applied) as OutcomeDocument).changes == changes)
            let found: TargetsDocument = try document(try await pages.answer("/api/v1/targets"))
            let texts = found.targets.map { "\($0.name) \($0.probe) \($0.address) \($0.labels.text)" }.sorted()
            #expect(texts == ["box icmp b.invalid ", "db tcp 127.0.0.1:1 ", "web http http://w.invalid:1/x job=web rack=r1"])
            let status: StatusDocument = try document(try await pages.answer("/api/v1/status"))
            let mark = try #require(status.targets?.list)
            #expect(mark.source == "a" && mark.isByHand && abs(mark.at.milliseconds - SystemClock.wall().milliseconds) < 60_000)
        }
    }

    @Test func aListThatNoNodeCouldReadOrThatHasAMembersNameIsRefused() async throws {
        try await withLonePages { pages in
            func server(_ name: String) -> String { #"{"name":"\#(name)","address":"127.0.0.1:1","probe":"tcp","labels":{}}"# }
            for (name, status, text) in [
                ("a", 409, "which is the name of a member"), (String(repeating: "x", count: 100_000), 400, "the list cannot be kept: "),
            ] {
                for path in ["/api/v1/targets", "/api/v1/targets?dry-run=true"] {
                    let answer = try await pages.answer(path, method: .post, body: #"{"targets":[\#(server(name))]}"#)
                    #expect(answer.status == status && answer.text.contains(text), "\(answer.status) \(answer.text.prefix(200))")
                }
            }
        }
    }

    @Test func aListHasAsManyServersAndAsMuchTextAsAnEntryOfTheLogCanHold() {
        func isTaken(_ count: Int, labelBytes: Int = 0) -> Bool {
            let labels = labelBytes == 0 ? "" : #""l":"\#(String(repeating: "x", count: labelBytes))""#
            let servers = (0..<count).map { #"{"name":"\#($0)","address":"b:1","probe":"tcp","labels":{\#(labels)}}"# }
            let body = Array(#"{"targets":[\#(servers.joined(separator: ","))]}"#.utf8)
            #expect(body.count < AdminRoutes.limits.requestBodyBytes, "the request fits")
            return (try? AdminRoutes.list(body)) != nil
        }
        #expect(isTaken(TargetList.maximumTargets) && !isTaken(TargetList.maximumTargets + 1))
        #expect(isTaken(3_000, labelBytes: 4_000) && !isTaken(3_200, labelBytes: 4_000))
    }
}
