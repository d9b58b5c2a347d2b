import DocumentFiles
import Foundation
import RegularExpressions
import Testing

@testable import ProbeOptions

struct OptionSectionTests {
    @Test func `numbers are read as Go reads them`() {
        let durations = ["5s": 5_000, "1.5s": 1_500, "30s1m": 90_000, ".1h": 360_000, "0": 0, "-1s": -1_000, "2000us": 2]
        for (text, value) in durations { #expect(ScalarText.duration(text) == .milliseconds(value)) }
        for (text, value) in ["0": 0, "5B": 5, "1KB": 1_024, "1.5MiB": 1_572_864] { #expect(ScalarText.size(text) == value) }
        for text in ["64", "+64", "0x40", "0o100", "0100", "6_4", "64.0"] { #expect(ScalarText.integer(text) == 64) }
        for text in ["", "5", "5 s", "s", "-", "1..2s", "1mb", "9999999999h", "8EB"] {
            #expect(ScalarText.duration(text) == nil && ScalarText.size(text) == nil, "\(text)")
        }
    }

    @Test func `aliases, merge keys, nulls and binary values are read`() throws {
        let root = try OptionSection.parse("a: &a {x: Yes, y: 1, z: !!binary AP8=}\nb: {y: 2, <<: *a, list: [1, ~], none: }")
        let section = try root.section("b")
        #expect(try section.bool("x") == true)
        #expect(try section.integer("y") == 2)
        #expect(try section.bytes("z") == [0, 255])
        #expect(try section.integers("list") == [1])
        #expect(try section.section("none").keys.isEmpty)
    }

    @Test func `a binary value is decoded in every position`() throws {
        let root = try OptionSection.parse("{expect: !!binary XgEABA==, list: [!!binary YQ==], !!binary a2V5: b, wait: !!binary NXM=}")
        #expect(try root.regularExpression("expect")?.pattern == "^\u{1}\0\u{4}")
        #expect(try root.regularExpressions("list").map(\.pattern) == ["a"])
        #expect(try root.string("key") == "b")
        #expect(try root.duration("wait") == .seconds(5))
        #expect(root.obstacle == nil)
        #expect(throws: OptionError.self) { try OptionSection.parse("a: !!binary no base64!") }
    }

    @Test func `bytes that are not UTF-8 are no text, and differ in the settings`() throws {
        let (one, other) = (try OptionSection.parse("a: !!binary /w=="), try OptionSection.parse("a: !!binary /g=="))
        #expect(try one.bytes("a") == [255] && other.bytes("a") == [254])
        #expect(one.settings != other.settings && one.obstacle == nil)
        _ = try (one.string("a"), other.regularExpression("a"))
        #expect([one, other].allSatisfy { $0.obstacle?.reason.contains("is not UTF-8") == true })
    }

    static let authorizations = [
        "basic_auth: {username: a, password: 007}": "Basic YTowMDc=", "bearer_token: hunter": "Bearer hunter",
        "authorization: {credentials: hunter}": "Bearer hunter", "authorization: {type: Key, credentials: hunter}": "Key hunter",
    ]

    @Test(arguments: authorizations) func `credentials become a header that does not print`(yaml: String, header: String) throws {
        let options = try HTTPClientOptions(.parse(yaml))
        #expect(options.authorization?.revealed == header)
        #expect(!String(reflecting: options).contains(header))
    }

    @Test func `proxies come from the environment only when asked`() throws {
        let file = OptionFile(path: "f", environment: ["https_proxy": "p:1", "NO_PROXY": "lan"])
        let proxy = try HTTPClientOptions(file.root(text: "proxy_from_environment: true")).proxy
        #expect([proxy.http?.revealed, proxy.https?.revealed, proxy.noProxy] == [nil, "p:1", "lan"])
        #expect(try HTTPClientOptions(file.root(text: "{}")).proxy == ProxyOptions())
    }

    @Test func `files are parsed as a snapshot has them, although they are being written again`() throws {
        let paths = ["options", "token"].map { FileManager.default.temporaryDirectory.appending(path: "\($0)-\(UUID())").path }
        defer { for path in paths { try? FileManager.default.removeItem(atPath: path) } }
        try "bearer_token_file: \(paths[1])".write(toFile: paths[0], atomically: true, encoding: .utf8)
        try "hunter".write(toFile: paths[1], atomically: true, encoding: .utf8)
        let stamps = paths.map(FileStamp.init(path:))
        let file = OptionFile(path: paths[0], snapshot: FileSnapshot(paths: paths))
        for path in paths { try "".write(toFile: path, atomically: true, encoding: .utf8) }
        #expect(try HTTPClientOptions(file.root()).authorization?.revealed == "Bearer hunter")
        #expect(file.stamps == stamps, "so the next poll sees the change")
    }

    @Test func `an echoed secret is masked, also when it is cut`() {
        let secrets = ["correct-horse", "1234", "1"].map(Secret.init)
        #expect(Secret.masking(secrets, in: "401 for 1234 and \"correct-h…") == "401 for xxxxx and \"xxxxx…")
    }
}
