import ClusterHarness
import Foundation
import Testing

extension EndToEnd {
    /// Commands as they are typed, at a node that only takes note of what it is asked.
    @Suite struct Commands {
        /// What is typed, and the request that it means.
        private static let changes = [
            ("members add n n.example:1", "POST /api/v1/members?member=n&address=n.example%3A1"),
            ("members remove a", "DELETE /api/v1/members?member=a"),
            ("members promote a", "POST /api/v1/members/promote?member=a"),
            ("members demote a", "POST /api/v1/members/demote?member=a"),
            ("members replace a n.example:1", "POST /api/v1/members/replace?member=a&address=n.example%3A1"),
            ("members replace a n.example:1 --with n", "POST /api/v1/members/replace?member=a&address=n.example%3A1&with=n"),
            ("maintenance on a --for 1h30m --reason disk&fan", "POST /api/v1/members/maintenance?member=a&for=5400&reason=disk%26fan"),
            ("maintenance off a", "DELETE /api/v1/members/maintenance?member=a"),
            ("transfer-leadership", "POST /api/v1/leadership"), ("transfer-leadership --to b", "POST /api/v1/leadership?to=b"),
        ]

        @Test func everyArgumentOfACommandReachesTheNode() async throws {
            try await withSocket { node, socket in
                for (number, (words, request)) in Commands.changes.enumerated() {
                    let seconds = 11 + number
                    let result = try await run(words, "--admin.socket=\(socket)", "--timeout=\(seconds)")
                    #expect(result.status == 0 && result.text == "done (committed at index 7)\n", "\(words): \(result.text)")
                    let asked = node.takeRequests()
                    #expect(asked.map(\.line) == [request])
                    #expect(asked.first?.head.contains("Timeout-Seconds: \(seconds).0\r\n") == true, "\(words): \(asked)")
                }
            }
        }

        private static let overview = [
            "status", "view?proven=false", "targets?state=down,unknown,flapping,maintenance,warning&fold=true&limit=20",
        ]

        /// Commands, each with all paths that it asks for.
        private static let questions = [
            ("status", overview), ("members list", overview), ("maintenance list", ["status", "targets?state=maintenance&limit=1000"]),
            ("watch list", ["targets?limit=100"]),
            (
                "watch list --state=up --search=a&b --label=rack=r1 --label=job=db --group=rack --limit=7",
                ["targets?state=up&search=a%26b&group=rack&limit=7&label=rack%3Ar1&label=job%3Adb"]
            ),
        ]

        @Test func aQuestionIsAskedWhole() async throws {
            try await withSocket { node, socket in
                for (words, paths) in Commands.questions {
                    let result = try await run(words, "--admin.socket=\(socket)")
                    #expect(result.status == 1 && result.text.contains("something other than quorum-exporter"), "\(words): \(result.text)")
                    #expect(node.takeRequests().map(\.line).sorted() == paths.map { "GET /api/v1/\($0)" }.sorted(), "\(words)")
                }
            }
        }

        /// What is typed, and how the mistake is named.
        private static let mistakes = [
            ("members add n n.example", "\"n.example\" is not host:port"), ("members replace a n.example:0", "is not host:port"),
            ("members remove", "Missing expected argument"),
            ("members remove a --timeout=0.5", "--timeout: 0.5 is not from 1 to 60 seconds"),
            ("maintenance on a --for 0s --reason x", "is no duration from 1s to 30d"),
            ("maintenance on a --for 31d --reason x", "is no duration from 1s to 30d"),
            ("status --url=http://127.0.0.1:1", "give one"),
        ]

        @Test func aMistakeIsNamedAndNothingIsAsked() async throws {
            try await withSocket { node, socket in
                for (words, mistake) in Commands.mistakes {
                    let result = try await run(words, "--admin.socket=\(socket)")
                    #expect(result.status == 2 && result.text.contains(mistake), "\(words): \(result.text)")
                }
                for (words, mistake) in [
                    ("members list --http.config.file=x", "needs --url"), ("members list --url=ftp://a", "is not http://host:port"),
                    ("certificates issue a --client --address=b", "clients are not dialled"),
                    ("demo --duration=0", "--duration: 0 is not at least 1"),
                    ("demo --base-port=80", "--base-port: 80 is not from 1024 to"),
                    ("demo --prometheus-port=0", "--prometheus-port: 0 is not from 1 to 65535"),
                ] {
                    let result = try await run(words)
                    #expect(result.status == 2 && result.text.contains(mistake), "\(words): \(result.text)")
                }
                #expect(node.takeRequests().isEmpty)
            }
        }

        @Test func helpIsNoMistake() async throws {
            for words in ["serve --help", "--log.level=info -h", "check-config --help", "help serve", "--help", "demo --help"] {
                let result = try await run(words)
                #expect(result.status == 0 && result.text.contains("USAGE: quorum-exporter"), "\(words): \(result.text)")
            }
            #expect(try await run("serve --help").text.contains("--cluster.member NAME"))
        }

        @Test func onlyWhatWasDoneEndsWithZero() async throws {
            try await withSocket { node, socket in
                for status in [400, 409, 503, 504] {
                    node.answers(status, #"{"error": "e", "message": "why \#(status)"}"#)
                    for (words, _) in [Commands.changes[0], Commands.changes[6], Commands.changes[8]] {
                        let result = try await run(words, "--admin.socket=\(socket)")
                        #expect(result.status == 1 && result.text.contains("why \(status)"), "\(words): \(result.text)")
                    }
                }
            }
        }

        @Test func aLongAnswerIsReadToItsEnd() async throws {
            try await withSocket { node, socket in
                let message = String(repeating: "all of it, ", count: 100_000)
                node.answers(200, #"{"message": "\#(message)"}"#)
                let result = try await run("members remove a", "--admin.socket=\(socket)")
                #expect(result.status == 0 && result.text == message + "\n", "\(result.text.count) characters")
            }
        }

        @Test func aNodeBehindAPathIsAskedThere() async throws {
            let node = try NotingNode()
            defer { node.stop() }
            for command in ["status", "members list"] {
                let result = try await run(command, "--url=http://127.0.0.1:\(node.port)/behind/a/proxy/")
                #expect(result.status == 1 && result.text.contains("something other than quorum-exporter responds there"), "\(result.text)")
                let paths = node.takeRequests().map { $0.line.prefix { $0 != "?" } }.sorted()
                #expect(paths == ["status", "targets", "view"].map { "GET /behind/a/proxy/api/v1/\($0)" })
            }
        }

        private func withSocket(_ body: (NotingNode, String) async throws -> Void) async throws {
            let folder = try TemporaryFolder.make()
            defer { try? FileManager.default.removeItem(atPath: folder) }
            let node = try NotingNode(socket: folder + "/s")
            defer { node.stop() }
            try await body(node, folder + "/s")
        }

        private func run(_ words: String, _ more: String...) async throws -> Tool.Outcome {
            try await Tool.run(try Binary.locate(), words.split(separator: " ").map { String($0) } + more)
        }
    }
}
