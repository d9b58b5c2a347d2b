import RegularExpressions
import Testing

struct RegularExpressionTests {
    static let searches: [(String, String, Bool)] = [
        ("^+OK", "OK then", true), ("(?i)ÄRGER", "viel ärger", true), ("^b$", "a\nb", false), ("(?m)^b$", "a\nb", true), ("", "", true),
        ("a.b", "a\0b", true), ("[(?<]", "P", false), ("[](?<]", "P", false), ("[[:digit:](?<]", "P", false), (#"^\(?<a"#, "<a", true),
        (#"\Q(?<\E"#, "(?<", true), ("(a+)+$", String(repeating: "a", count: 200) + "!", false),
    ]

    @Test(arguments: searches) func `a pattern has Go's meaning`(pattern: String, text: String, matches: Bool) throws {
        #expect(try RegularExpression(pattern).matches(text) == matches)
    }

    @Test(arguments: ["(hunter", "(?=hunter)", "(?<!hunter)", #"(hunter)\1"#, "hunter\\"])
    func `an invalid pattern is refused and not repeated`(pattern: String) {
        let error = #expect(throws: RegularExpression.SyntaxError.self) { try RegularExpression(pattern) }
        #expect(error?.description.contains("hunter") == false)
    }

    static let templates = [
        "$0": "ab 12", "${1}x": "abx", "$1x": "", "$word-${n}": "ab-12", "$$1": "$1", "$ ${1 ${}$": "$ ${1 ${}$", "$3$4$01": "",
    ]

    @Test(arguments: templates) func `a template is expanded`(template: String, result: String) throws {
        let match = try RegularExpression(#"(?<word>\w+) (?P<n>\d+)(z)?"#).firstMatch(in: Array("> ab 12".utf8))
        #expect(match?.expand(template) == result)
    }

    @Test func `any bytes are matched by a dot and captured unchanged`() throws {
        let pattern = try RegularExpression("^.*<(.*)>")
        let alphabet: [UInt8] = [0, 0x61, 0x80, 0xA0, 0xBF, 0xC0, 0xC3, 0xE2, 0xED, 0xF0, 0xFF]
        let texts = (0..<4).reduce([[UInt8]()]) { texts, _ in texts.flatMap { text in alphabet.map { text + [$0] } } }
        let wrong = texts.first { text in pattern.firstMatch(in: Array([text, [0x3C], text, [0x3E]].joined()))?.groups[1] != text[...] }
        #expect(wrong == nil)
    }
}
