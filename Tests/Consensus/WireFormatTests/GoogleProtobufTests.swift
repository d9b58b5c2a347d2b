import Foundation
import Protobuf
import TestSupport
import Testing

@testable import WireFormat

/// Nodes compare digests of encoded views, so one different byte makes a node exit.
@Suite struct GoogleProtobufTests {
    private static let python: String = Repository.url(".build-python/bin/python").path
    /// Every other type is part of one of these.
    private static let roots: [String: any ProtobufMessage.Type] = [
        "Frame": WireFrame.self, "Command": WireCommand.self, "ViewSnapshot": WireViewSnapshot.self,
        "CommandLevel": WireCommandLevel.self, "SnapshotLevel": WireSnapshotLevel.self, "CommandFloors": WireCommandFloors.self,
    ]

    @Test(.needs("protoc", python))
    func `Seeded messages, also merged and damaged, are encoded or refused as by Google's protobuf`() throws {
        let lines = try seededMessages(rounds: 20)
        var differences: [String] = []
        for line in lines {
            let words = line.components(separatedBy: " ")
            let ours = encodedAgain(Array(try #require(Data(base64Encoded: words[1]))), as: try #require(Self.roots[words[0]]))
            if ours != words[2] { differences.append("\(line), but we give \(ours)") }
        }
        #expect(lines.count > 9_000)
        let shortest = differences.min { $0.utf8.count < $1.utf8.count }
        #expect(shortest == nil, "\(differences.count) differ")
    }

    private func encodedAgain(_ bytes: [UInt8], as type: any ProtobufMessage.Type) -> String {
        do {
            return Data(try type.init(serializedBytes: bytes).serializedBytes()).base64EncodedString()
        } catch {
            return "refused"
        }
    }

    private func seededMessages(rounds: Int) throws -> [String] {
        let files = ["Tests/Consensus/WireFormatTests/seeded_messages.py", "Sources/Consensus/WireFormat/Protocol/wire.proto"]
        let (process, pipe) = (Process(), Pipe())
        process.executableURL = URL(filePath: Self.python)
        process.arguments = files.map { Repository.url($0).path } + ["\(rounds)"] + Self.roots.keys.sorted()
        process.standardOutput = pipe
        try process.run()
        let output = try pipe.fileHandleForReading.readToEnd() ?? Data()
        process.waitUntilExit()
        try #require(process.terminationStatus == 0)
        return String(decoding: output, as: UTF8.self).components(separatedBy: "\n").dropLast()
    }
}
