import Diagnostics
import Testing

/// Which rule masks a secret that only its shape gives away.
@Suite struct SecretShapeTests {
    private static let key = "9aa3d95b3bc440fa88ea12eaa4456161"

    @Test(arguments: [
        ("https://rpc.example/v3/\(key)", "https://rpc.example/v3/xxxxx"),
        ("https://api.example/bot1234:AAH-dqTcvCH1_vGWJxfSeofS/getMe", "https://api.example/xxxxx/getMe"),
        ("https://hc.example/550e8400-e29b-41d4-a716-446655440000/start?a=1#icmp", "https://hc.example/xxxxx/start?a=1#icmp"),
        ("https://a.b/?code=\(key)==&lang=de", "https://a.b/?code=xxxxx&lang=de"), ("https://a?\(key)", "https://a?xxxxx"),
        ("https://a/?user[id]=\(key)", "https://a/?user[id]=xxxxx"), ("https://a/?authKey=short", "https://a/?authKey=xxxxx"),
        ("https://a/#/share/123e4567-e89b-12d3-a456-426614174000", "https://a/#/share/xxxxx"),
        ("https://a/?authKey=S&x=1#\(key)", "https://a/?authKey=xxxxx&x=1#xxxxx"), ("https://a/#3f2a#\(key)", "https://a/#3f2a#xxxxx"),
        ("https://a/?x=ab3+dE5gH7jK/9mN1pQ3sT5vX+zAb3dE5gH7jK9=&y=1", "https://a/?x=xxxxx&y=1"),
        ("https://a/?x=ab3%2BdE5gH7jK%2f9mN1pQ3sT5vX%2BzAb3dE5gH7jK9%3D", "https://a/?x=xxxxx"),
        ("https://a/Production-Service-Account-Read-Only-Token-aB3dE5gH-jK9m", "https://a/xxxxx"),
        ("https://a/#id=\(key)-http://b", "https://a/#id=xxxxx"),
        ("https://a/#access_token=short", "https://a/#access_token=xxxxx"), ("https://a/?key=OPS", "https://a/?key=xxxxx"),
    ])
    func anAddressLosesItsSecret(address: String, masked: String) {
        #expect(Redaction.address(address) == masked)
        #expect(Redaction.address(String(address.dropFirst(8))) == String(masked.dropFirst(8)), "also without a scheme")
        #expect(Redaction.text("GET \"\(address)\" failed") == "GET \"\(masked)\" failed")
        #expect(Redaction.invalidValue(address) == masked)
    }

    @Test(arguments: [
        "https://a/?code=de", "https://a/blog/2024-01-15-release-notes-for-version-2", "https://a/wiki/Release-Notes-2024-Q3-January",
        "https://a/Backup_2024-01-15T10-30-00Z", "https://a/internationalizationandlocalization", "https://a/12345678901234567890123",
        "https://\(key).example/health", "\(key):443", "https://a/My%20internationalizations", "https://a/#module#\(key).example",
    ])
    func wordsDatesAndHostsStay(address: String) { #expect(Redaction.address(address) == address && Redaction.text(address) == address) }

    @Test(arguments: [
        "How-To-Configure-S3-Backups", "Getting-Started-With-OAuth2", "Release-Notes-For-Version2", "Windows-11-Upgrade-Guide-24H2",
        "Ubuntu-24.04-LTS-x86_64-Server.iso", "Deploying-K8s-On-EC2", "PostgreSQL-15-Release-Notes", "AWS-EC2-IPv6-Setup-Guide",
        "iPhone-15-Pro-Max-256GB", "/api/v2/getUserProfile/byId", "%2Fapi%2Fv2%2Fns%2Fk8s%2Fec2%2FS3Bucket", "How+To+Configure+S3+Backups",
        "RTX+4090+Ti+24GB+GDDR6X+vs", "SELECT+count+FROM+myTable2", "/users/aB3dE5/files/Report",
    ])
    func titlesPathsAndSearchWordsStay(words: String) {
        for address in ["/", "/?q=", "/#", "/#/docs/"].map({ "https://a" + $0 + words }) { #expect(Redaction.address(address) == address) }
    }

    @Test func almostEveryRandomKeyIsMasked() {
        var dice = Dice(seed: 3)
        let letters = "abcdefghijklmnopqrstuvwxyz"
        for (place, marks) in [("/", "-_"), ("/#", "-_"), ("/?x=", "+/")] {
            let alphabet: String = letters + letters.uppercased() + "0123456789" + marks
            let addresses: [String] = (0..<1_000).map { _ in "https://a" + place + dice.text(alphabet, 43) }
            #expect(addresses.count { Redaction.address($0) == $0 } <= 5, "\(place)")
        }
    }

    @Test func aLabelKeepsItsPathAndAHarmlessValue() {
        let id = Self.key
        for link in ["https://wiki/view?key=OPS", "https://wiki/?project_key=OPS", "https://docs/d/\(id)/edit", "https://docs/?id=\(id)"] {
            #expect(Redaction.label(link) == link)
        }
        for query in ["key=\(id)", "code=\(id)", "token=a", "api_key=a", "authKey=a", "sig=a", "key=ab3+dE5gH7jK/9mN1pQ3sT5vX"] {
            #expect(Redaction.label("https://a/?" + query).hasSuffix("=xxxxx"), "\(query)")
        }
    }

    @Test func onlyACheckLosesASecretOutsideAURL() {
        #expect(Redaction.check("body.key == '\(Self.key)'") == "body.key == 'xxxxx'")
        #expect(Redaction.text("see https://a/\(Self.key), or \(Self.key).") == "see https://a/xxxxx, or \(Self.key).")
        #expect(Redaction.invalidValue("/var/lib/\(Self.key)/a.yml") == "/var/lib/\(Self.key)/a.yml")
        #expect(Redaction.keys(in: "https://\(Self.key)0/bot1:\(Self.key)1/", rule: .address) == [Self.key + "1"])
    }

    @Test func theFormerRuleKnowsOnlyItsNames() {
        let address = "https://a/\(Self.key)?authKey=\(Self.key)&key="
        #expect(Redaction.Rule.former.masking(address + "OPS#token=a") == address + "xxxxx#token=a")
    }

    private struct Dice {
        var seed: UInt64

        mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
            seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return choices[Int(seed >> 33) % choices.count]
        }

        mutating func text(_ alphabet: String, _ count: Int) -> String {
            let characters: [Character] = Array(alphabet)
            return String((0..<count).map { _ -> Character in pick(characters) })
        }

        mutating func secret() -> String {
            let hex = "0123456789abcdef"
            let length: Int = pick(Array(17...40))
            let uuid: String = [8, 4, 4, 4, 12].map { text(hex, $0) }.joined(separator: "-")
            let all: [String] = [uuid, uuid.uppercased(), "a1" + text(hex, length + 1), "k7Q" + text("abcXYZ019-_", length)]
            return pick(all)
        }

        /// A text near the rule's thresholds: random characters, a UUID that may be damaged, or words mixed with random pieces.
        mutating func nearSecret() -> String {
            let hex: String = "0123456789abcdef"
            let letters: String = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
            let mixed: String = letters + "0123456789"
            let words: [String] = ["Release", "notes", "OAuth2", "v2", "Q3", "2024", "15T10", "getUser", "K8s", "HTML", "Sync", "by"]
            let kind: Int = pick([0, 0, 1, 2, 2, 2])
            if kind == 0 {
                let alphabet: String = pick([hex, letters, mixed, mixed + "-_", mixed + "+/", mixed + "++//%"])
                let length: Int = pick(Array(16...44))
                let padding: String = pick(["", "", "=", "%3D"])
                return text(alphabet, length) + padding
            }
            if kind == 1 {
                let lengths: [Int] = pick([[8, 4, 4, 4, 12], [11, 4, 4, 4, 12], [7, 4, 4, 4, 12], [8, 4, 4, 4, 11], [8, 4, 4, 12]])
                let alphabet: String = pick([hex, hex.uppercased(), hex + "g"])
                return lengths.map { text(alphabet, $0) }.joined(separator: "-")
            }
            let count: Int = pick(Array(3...8))
            var pieces: [String] = []
            for _ in 0..<count {
                let length: Int = pick([0, 0, 0, 3, 6])
                pieces.append(length == 0 ? pick(words) : text(mixed, length))
            }
            return pieces.joined(separator: pick(["-", "-", "_", "", "+", "%20"]))
        }
    }

    /// The masks are a stored format. If this test fails, undo the change of the rule, and leave the digest as it is.
    @Test func tenThousandAddressesKeepTheirMasks() {
        let pinnedDigest: UInt64 = 0xe047_e079_1dbb_248f
        var dice = Dice(seed: 4)
        var digest: UInt64 = 0xcbf2_9ce4_8422_2325
        var maskedCount: Int = 0
        let places: [String] = ["/", "/v3/", "/?q=", "/?code=", "/?", "/#", "/#/docs/", "/#icmp#"]
        for _ in 0..<10_000 {
            let place: String = dice.pick(places)
            let address: String = "https://a.example" + place + dice.nearSecret()
            let masked: String = Redaction.address(address)
            if masked != address { maskedCount += 1 }
            let results: String = [masked, Redaction.label(address), Redaction.check(address), ""].joined(separator: "\n")
            // FNV-1a, because `Hasher` differs between processes.
            for byte in results.utf8 { digest = (digest ^ UInt64(byte)) &* 0x100_0000_01b3 }
        }
        #expect((2_000...8_000).contains(maskedCount), "the addresses are on both sides of the rule")
        #expect(digest == pinnedDigest, "the digest is 0x\(String(digest, radix: 16))")
    }

    @Test func aRandomSecretIsMaskedAndNothingElse() {
        var dice = Dice(seed: 1)
        let words = ["health", "v2", "2024-01-15", "Release-Notes", "status_page", "a%20b", "ä", "index.html"]
        let places = [("/", ""), ("/", "/getMe"), ("/", "?a=1"), ("?id=", ""), ("?a=1&b=", "&c=2"), ("/?", "#icmp")]
        for _ in 0..<1_000 {
            let secret = dice.secret()
            let start = [dice.pick(["http://a.example", "HTTPS://[::1]:8443", "wss://a"]), dice.pick(words)].joined(separator: "/")
            let (before, after) = dice.pick(places)
            let address = [start, before, dice.pick(["", "bot1:", "sk."]), secret, after].joined()
            let masked = [start, before, "xxxxx", after].joined()
            #expect(Redaction.address(address) == masked)
            #expect(Redaction.text("at \(address): refused") == "at \(masked): refused")
            #expect(Redaction.check("is '\(secret)'") == "is 'xxxxx'")
            let harmless = [start, before, dice.pick(words), after].joined()
            #expect(Redaction.address(harmless) == harmless)
        }
    }

    @Test func anyTextIsMaskedOnceAndNeverLessThanBefore() {
        var dice = Dice(seed: 2)
        let marks = ["http://", "://", "/", "?", "&", ";", "#", "=", "@", ":", "%", "%2F", " ", "\"", "ä", "\u{301}"]
        let pieces = marks + ["a", "key", "token=", "Z", Self.key]
        for _ in 0..<3_000 {
            let count: Int = dice.pick(Array(0...12))
            let text: String = (0..<count).map { _ -> String in dice.pick(pieces) }.joined()
            let address = Redaction.address(text)
            // A masked value can take away the slash before an `@`, so that a user seems to appear.
            #expect(Redaction.address(address) == address || text.utf8.contains(UInt8(ascii: "@")), "\(text)")
            func left(_ rule: Redaction.Rule) -> Int { rule.masking(text).utf8.count { $0 == UInt8(ascii: "Z") } }
            for rule in [Redaction.Rule.prose, .text, .address, .check] { #expect(left(rule) <= left(.former), "\(text)") }
            #expect(left(.address) <= left(.label), "\(text)")
        }
    }
}
