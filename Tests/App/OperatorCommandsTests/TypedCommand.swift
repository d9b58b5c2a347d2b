import CommandParsing
import Foundation
import Glibc
import Testing

@testable import OperatorCommands

/// The commands for operators, as the program has them.
private struct Program: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "program",
        subcommands: [
            StatusCommand.self, MembersCommand.self, TransferLeadershipCommand.self, WatchCommand.self, MaintenanceCommand.self,
            CertificatesCommand.self,
        ])
}

/// Runs a command in a process of its own.
/// - Returns: its warnings, then the lines that it prints, without empty ones. After a failure, the last ones are its message and its
///   exit status.
func typed(_ words: [String], environment: [String: String] = [:]) async throws -> [String] {
    let result = await #expect(processExitsWith: .success, observing: [\.standardOutputContent, \.standardErrorContent]) {
        [words = words as [String], environment = environment as [String: String]] in
        for (name, value) in environment { unsafe setenv(name, value, 1) }
        do {
            let command = try Program.parseAsRoot(words)
            try command.run()
        } catch {
            print("\(CommandExit(error).message)\nends with \(CommandExit(error).status)")
        }
    }
    let ended = try #require(result)
    return (ended.standardErrorContent + ended.standardOutputContent).split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
}

/// A node behind a socket, with the same answers for everybody.
final class AnsweringNode {
    let listener: Listener

    /// - Parameters:
    ///   - path: of the socket.
    ///   - documents: by the beginnings of their paths below `/api/v1/`. Anything else is not found.
    ///   - count: how many requests are answered.
    ///   - bodyBytes: how long the body of each request is.
    init(at path: String, _ documents: [String: any Encodable], requests count: Int, bodyBytes: Int = 0) throws {
        let answers = try documents.mapValues { "HTTP/1.1 200 OK\r\n\r\n" + String(decoding: try JSONEncoder().encode($0), as: UTF8.self) }
        let listener = try Listener(at: .socket(path: path))
        self.listener = listener
        Thread.detachNewThread {
            for _ in 0..<count {
                listener.answerOnce(afterBodyOf: bodyBytes) { request in
                    answers.first { request.contains(" /api/v1/\($0.key)") }?.value ?? "HTTP/1.1 404 Not Found\r\n\r\nnot found"
                }
            }
        }
    }

    /// Method and path of each request so far, in alphabetical order.
    var asked: [String] { listener.request.matches(of: /([A-Z]+ \S+) HTTP/).map { String($0.1) }.sorted() }

    /// How long each request was told that its sender waits.
    var timeouts: [String] { listener.request.matches(of: /Timeout-Seconds: (\S+)/).map { String($0.1) } }
}
