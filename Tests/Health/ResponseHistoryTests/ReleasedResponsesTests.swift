import ClusterHealth
import Foundation
import Testing
import Zlib

@testable import ResponseHistory

/// Release 2.1.0 wrote the fixture, in the last hour of a day and the first of the next. In the second hour, it removed the target `gone`,
/// and added `twin` with the address of `shop`.
struct ReleasedResponsesTests {
    private static let secondHour: Int64 = 499_872
    /// The probes of each target in `listed`.
    private static let probes: [Int64] = [35, 33, 34, 34, 34, 36, 26]

    private let hours: [Hours] = [Hours(Self.secondHour - 1..<Self.secondHour), Hours(Self.secondHour..<Self.secondHour + 1)]
    private let days = Hours(Self.secondHour - 24..<Self.secondHour + 24)

    private func site(_ name: String, _ path: String, status: String? = nil) -> Target {
        let labels = status.map { [Target.Label(name: "quorum_status", value: $0)] } ?? []
        return Target(name: name, address: "http://127.0.0.1:8021" + path, probe: .http, labels: labels)
    }

    private func keyed(_ token: String) -> Target {
        site(MaskedName("http://127.0.0.1:8021/health?token=" + token)?.text() ?? "", "/health?token=" + token)
    }

    private func figures(of targets: [Target], during range: Hours) throws -> [ResponseFigures?] {
        let directory = FileManager.default.temporaryDirectory.appending(path: "responses-\(UUID())")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        let fixture = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures/response-times-2.1.0.gz.txt")
        let packed = try #require(Data(base64Encoded: try Data(contentsOf: fixture), options: .ignoreUnknownCharacters))
        try Data(try gunzip([UInt8](packed), maximumCount: 1 << 20)).write(to: directory.appending(path: ResponseFile.name))
        var file = ResponseFile(directory: directory.path, tally: ResponseTally()) { true }
        var view = ClusterHealthView()
        // `twin` is added later, as it was then.
        for list in [listed.filter { $0.name != "twin" }, listed, targets] { view.list(list) }
        let rows = zip(view.targetSet.rows, view.targetSet.targets)
        let ids = targets.compactMap { target in rows.first { $0.1.name == target.name }?.0.id }
        file.follow(view.targetSet, isCurrent: true)
        let reply = file.reply(to: ResponseQuery(targets: ids, ranges: [range]))
        #expect(file.problem == nil && !reply.isExample && reply.firstDay == Self.secondHour / 24 - 1)
        return try #require(reply.figures)
    }

    private var listed: [Target] {
        [
            site("shop", "/shop"), site("slow", "/slow"), Target(name: "dead", address: "127.0.0.1:1"), site("api", "/api", status: "200"),
            keyed("frozen"), site("twin", "/shop"), site("gone", "/gone"),
        ]
    }

    @Test func `a released file opens with all its hours and days`() throws {
        let whole = try figures(of: listed, during: days)
        #expect(whole.map { $0?.probes ?? 0 } == Self.probes)
        let parts = try hours.map { try figures(of: listed, during: $0).map { $0?.probes ?? 0 } }
        #expect(zip(parts[0], parts[1]).map { $0 + $1 } == Self.probes && !parts[0].contains(0) && !parts[1].contains(0))
        #expect(whole.map { $0?.failures ?? 0 } == [0, Self.probes[1], Self.probes[2], 0, 0, 0, 0])
        #expect(whole[0]?.p50.seconds == 0.0516 && whole[0]?.p95.seconds == 0.0613)
        #expect(whole[1]?.p50 == .timeout && whole[2]?.p50 == .unknown)
    }

    @Test func `its targets continue it by their names at other addresses`() throws {
        let moved = listed.enumerated().map { Target(name: $1.name, address: "moved.example:\($0 + 1)") }
        #expect(try figures(of: moved, during: days).map { $0?.probes ?? 0 } == Self.probes)
    }

    @Test func `its targets continue it through a rename, also with another check or token`() throws {
        let renamed = [
            site("hanging", "/slow"), Target(name: "refusing", address: "127.0.0.1:1"), site("backend", "/api", status: "204"),
            keyed("replaced"), site("new", "/new"),
        ]
        #expect(try figures(of: renamed, during: days).map { $0?.probes ?? 0 } == Array(Self.probes[1...4]) + [0])
    }
}
