import Testing

@testable import ExporterConfiguration

@Suite struct PublicLookTests {
    private func logoType(_ bytes: [UInt8]) -> String? {
        let disk = ConfigurationFiles(read: { _ in bytes }, folderProblem: { _ in nil })
        guard case .success(let loaded) = Result(catching: { try load(["--web.public-logo=logo.png"], files: disk) }) else { return nil }
        return loaded.web.publicLook.logo?.contentType
    }

    @Test func `the content decides a logo's type, and a page is no logo`() {
        #expect([[0x89, 0x50, 0x4E, 0x47], [0xFF, 0xD8, 0xFF]].map(logoType) == ["image/png", "image/jpeg"])
        let texts = ["RIFF1234WEBP", "\u{FEFF}<?xml version='1.0'?>\n<!-- <me> -->\n<svg/>", "<html><svg/>", "<HTML><svg/>", "svg", ""]
        #expect(texts.map { logoType(Array($0.utf8)) } == ["image/webp", "image/svg+xml", nil, nil, nil, nil])
        #expect(logoType([0xFF, 0xD8] + Array(repeating: 0xFF, count: 256 << 10)) == nil)
    }

    @Test(arguments: ["link=javascript:alert(1)", "link=example.org", "link=https://me:pw@example.org", "name= ", "name=a\nb", "logo=none"])
    func `this is refused`(flag: String) {
        #expect(mistakes(["--web.public-" + flag]).count == 1)
    }

    @Test func `a flag without the page is pointed out`() throws {
        #expect(try load(["--web.public-name=a"]).warnings == ["--web.public-name has no effect without --web.public-listen-address"])
        #expect(try load(["--web.public-name=a", "--web.public-listen-address=:1"]).warnings == [])
    }

    @Test(arguments: [
        ("<svg viewBox='0 0 1 1'><g xmlns='x'/></svg>", 1), ("<svg xmlns:xlink='http://www.w3.org/1999/xlink'/>", 1),
        ("<?xml version='1.0'?><svg\n  xmlns = 'http://www.w3.org/2000/svg'/>", 0),
        ("<svg:svg xmlns:svg='http://www.w3.org/2000/svg'/>", 0),
    ])
    func `an SVG logo that browsers would not show gets a warning`(logo: String, count: Int) throws {
        let disk: ConfigurationFiles = ConfigurationFiles(read: { _ in Array(logo.utf8) }, folderProblem: { _ in nil })
        let warnings: [String] = try load(["--web.public-logo=logo.svg", "--web.public-listen-address=:1"], files: disk).warnings
        #expect(warnings.count == count && warnings.allSatisfy { $0.contains("lacks xmlns=") })
    }

    @Test(arguments: [
        (":1", "127.0.0.1:1", 1), ("127.0.0.1:1", ":1", 1), ("0.0.0.0:1", ":1", 1), ("a.example:1", "[::]:1", 1), (":1", ":1", 1),
        ("127.0.0.1:1", "127.0.0.2:1", 0), ("0.0.0.0:1", "[::1]:1", 0), (":1", ":2", 0), (":0", "127.0.0.1:0", 0),
    ])
    func `the public page cannot have the web port`(web: String, page: String, count: Int) {
        let found: [String] = mistakes(["--web.listen-address=\(web)", "--web.public-listen-address=\(page)"])
        #expect(found.count == count && found.allSatisfy { $0.contains("has the port of the web address") }, "\(found)")
    }

    @Test func `a link stays as it is written`() throws {
        #expect(try load(["--web.public-link=https://example.org/help/?a=b#c"]).web.publicLook.link == "https://example.org/help/?a=b#c")
    }
}
