import ProbeRuntime
import RaftCore
import Testing

struct VisibleTextTests {
    private static let parts: [(markup: String, text: String)] = [
        ("word", "word"), ("<b class='a>b'>ü</b>", "ü"), ("<!-- <p>no</p> -->", ""), ("x &amp;&#x41;&#66;&what;", "x &AB&what;"),
        ("a<SCRIPT>if (a<b) '</p>'</Script >b", "a\nb"), ("1 <\n\t 2", "1 < 2"), ("a <p title=it's> <br/>b", "a\nb"),
        ("key:</th><td>value", "key: value"), ("key</td> <td><pre>value", "key: value"),
        ("&Eacute;t&eacute;&yuml;&#150;&hellip;", "Étéÿ–…"), ("a<svg/>b<svg x='1' />c<svg>no</svg>d<script/>no</script>e", "a\nb\nc\nd\ne"),
    ]

    private func text(of page: [UInt8], limit: Int, _ random: inout RandomSource) -> [UInt8] {
        var (text, rest) = (VisibleText(limit: limit), page[...])
        while !rest.isEmpty {
            let count = 1 + Int(random.number(below: 9))
            text.append(rest.prefix(count))
            rest = rest.dropFirst(count)
        }
        return text.bytes
    }

    @Test func `a page gives its text in whatever pieces it comes, and a damaged one stays within the limit`() {
        for seed in UInt64(0)..<200 {
            var random = RandomSource(seed: seed)
            let chosen = (0..<12).map { _ in Self.parts[Int(random.number(below: UInt64(Self.parts.count)))] }
            var page = Array(chosen.map(\.markup).joined().utf8)
            let whole = text(of: page, limit: 640, &random)
            #expect(String(decoding: whole, as: UTF8.self) == chosen.map(\.text).joined(), "seed \(seed)")
            for _ in 0..<9 { page[Int(random.number(below: UInt64(page.count)))] = UInt8(truncatingIfNeeded: random.next()) }
            let (one, other) = (text(of: page, limit: 40, &random), text(of: page, limit: 40, &random))
            #expect(one == other && one.count <= 40, "seed \(seed)")
        }
    }

    @Test func `it stops reading an endless head`() {
        var text = VisibleText(limit: 640)
        text.append(ArraySlice("a<style>\(String(repeating: "x", count: VisibleText.maximumMarkupBytes))</style>b".utf8))
        #expect(text.bytes == Array("a\n".utf8))
    }
}
