import ClusterHealth
import DocumentFiles
import Testing

@testable import WatchList

/// Files that are no lists: every mistake has its place, and says what is allowed.
@Suite struct MistakeTests {
    @Test(arguments: [
        ("targets: [a]", "a.yml:1:1: the file holds one group instead of a list"),
        ("scrape_configs:\n- job_name: x", "a.yml:1:1: the file holds keys with values"), ("db1:5432", "a.yml:1:1: the file holds no list"),
        ("- targets: 'db1:5432'", "a.yml:1:12: targets is a string; allowed: a list, such as [\"db1:5432\"]"),
        ("modules: {}", "a.yml:1:1: the file holds probe modules; give it to --probe.config-file"),
        ("```yaml\n- targets: [a]\n```", "a.yml:1:1: the line is a Markdown code fence"),
        ("- targets: [a]\n```\n", "a.yml:2:1: the line is a Markdown code fence"),
        ("- db1:5432", "a.yml:1:3: is not a group"),
        ("- target: [a]", "a.yml:1:3: \"target\" is not a key of a group; allowed: targets, labels"),
        ("- targets: [a]\n  labels: [b]", "a.yml:2:11: labels are no names with values"),
        ("- targets: [a]\n  labels: {b: [c]}", "a.yml:2:15: the label \"b\" has several values; allowed: one text"),
        ("- targets: [a]\n  targets: [b]", "a.yml:2:3: \"targets\" is given twice; allowed: once. Is a dash missing"),
        ("- targets: [{a: b}]", "a.yml:1:13: is no target"), ("- targets: [a\n- targets: [b]", "a.yml:2:10: is not YAML"),
        ("- targets:\n\t- a", "a.yml:2:1: the line is indented with a tab; allowed: spaces"),
        ("- targets: [a]\n  labels:\n    rack:\u{A0}r7\n    b: c", "a.yml:4:6: line 3 has a no-break space"),
        ("- targets: *x", "a.yml:1:12: an alias repeats a part that is not marked"),
        ("- targets: [a]\n  labels: {__scheme__: gopher}", "a.yml:2:12: __scheme__ \"gopher\" is unknown; allowed: http, https"),
    ])
    func yaml(text: String, beginning: String) throws {
        let reading = try read(text)
        #expect(reading.errors.count == 1)
        #expect(reading.errors.first?.hasPrefix(beginning) == true, "\(reading.errors)")
    }

    @Test(arguments: [
        ("[{\"targets\": [\"a\",]}]", "a.json:1:18: a comma before ]; allowed: no comma after the last element"),
        ("[{\"targets\": [\"a\"]},\n]", "a.json:1:20: a comma before ]"),
        ("[{\"targets\": [\"a\"", "a.json:1:18: the file ends before the closing ]"),
        ("[{\"targets\": [\"a", "a.json:1:15: the file ends inside the text that begins here. Is it still being written?"),
        ("[{\"ü\": 1, 'targets': 1}]", "a.json:1:11: is no key"), ("# x\n[]", "a.json:1:1: a comment"),
        ("['a']", "a.json:1:2: a single quote"),
        ("[{\"targets\" [\"a\"]}]", "a.json:1:13: a colon is missing after the key \"targets\""),
        ("[{\"targets\": [\"a\" \"b\"]}]", "a.json:1:19: a comma or ] is missing here"),
        ("[] []", "a.json:1:4: the file goes on after its end"),
        ("[{\"targets\": [\"a\n\"]}]", "a.json:1:15: the text that begins here has no closing quote on its line"),
        ("[{\"targets\": [\"\\x\"]}]", "a.json:1:16: a backslash without meaning"), ("- targets: []", "a.json:1:1: is not JSON"),
        ("[null]", "a.json:1:2: is not a group"), ("[", "a.json:1:2: the file ends too early"),
    ])
    func json(text: String, beginning: String) throws {
        let reading = try read(text, as: "a.json")
        #expect(reading.errors.count == 1)
        #expect(reading.errors.first?.hasPrefix(beginning) == true, "\(reading.errors)")
    }

    @Test func allMistakesAreNamedAtOnceUpToALimit() throws {
        #expect(try read("- targets: ['a:x', 'b:y']\n- target: []").errors.count == 3)
        let many = try read((0..<100).map { "- targets: ['a:x\($0)']" }.joined(separator: "\n")).errors
        #expect(many.count == NoteLines.maximumLines + 1)
        #expect(many.last == "and 80 more")
    }

    @Test func aMistakeInOneFileRefusesTheWholeList() throws {
        let folder = try ListFolder()
        try folder.write("- targets: [a]", to: "1.yml")
        try folder.write("- targets: ['b:x']", to: "2.yml")
        #expect(folder.read("*.yml").errors.count == 1)
        #expect(folder.read("1.yml").names == ["a"])
    }

    @Test func theLimitOfValuesAllowsTheMostTargetsWithTheMostLabels() throws {
        let labels = (1...PublishedLabels.maximumCount).map { "l\($0): x" }.joined(separator: ", ")
        let others = String(repeating: "- {targets: [a], labels: *all}\n", count: TargetList.maximumTargets - 1)
        let text = "- {targets: [a], labels: &all {\(labels)}}\n" + others
        #expect(try YAMLReader.read(Array(text.utf8)).root.elements.count == TargetList.maximumTargets)
    }

    /// Each level stands for ten of the level below it.
    @Test func aliasesOfAliasesCostNoMoreThanTheirLimit() throws {
        var text = "- &a0 [x, x, x, x, x, x, x, x, x, x]\n"
        for level in 1..<12 {
            let aliases = Array(repeating: "*a\(level - 1)", count: 10).joined(separator: ", ")
            text += "- &a\(level) [\(aliases)]\n"
        }
        #expect(try read(text).errors == ["a.yml:7:13: is where the file exceeds 3000000 values; allowed: fewer"])
    }

    @Test(arguments: ["[", "- ", "? ", "{a: "]) func deepNestingIsRefused(opening: String) throws {
        let text = String(repeating: opening, count: 100_000)
        #expect(try read(text).errors.count == 1)
        #expect(try read("[" + text, as: "a.json").errors.count == 1)
    }

    @Test func partsMayBeRepeatedAndMerged() throws {
        let reading = try read(
            """
            - targets: [a]
              labels: &common {rack: r7, zone: z}
            - targets: [b]
              labels: {<<: *common, rack: r8}
            - targets: [c]
              labels: *common
            """)
        #expect(reading.targets.map { $0.labels.map(\.value) } == [["r7", "z"], ["r8", "z"], ["r7", "z"]])
    }

    @Test func aMergeKeepsTheMapsOnBothSidesOfAValueThatIsNoMap() throws {
        let reading = try read("- targets: [a]\n  labels: {<<: [{rack: r7}, ~, {rack: r8, zone: z}]}")
        #expect(reading.targets.map { $0.labels.map(\.value) } == [["r7", "z"]])
    }

    /// Whatever is in a file, its reading ends with targets or with lines that name the place.
    @Test(arguments: ["a.yml", "a.json"], 0..<4 as Range<UInt64>)
    func aDamagedFileIsAListOfMistakesAtWorst(name: String, seed: UInt64) throws {
        let sample = Array(
            "[{\"targets\": [\"db1:5432\", \"http://ü/x\"], \"labels\": {\"rack\": \"\\u00fc\", \"b\": 1}}, {\"targets\": []}]\n".utf8)
        let telling = Array("{}[]:,-?&*!|>'\"%@` \n\t#~\0\r\\".utf8)
        var state = seed &* 0x9E37_79B9_7F4A_7C15 | 1
        func next(_ bound: Int) -> Int {
            state ^= state << 13
            state ^= state >> 7
            state ^= state << 17
            return Int(state % UInt64(bound))
        }
        let folder = try ListFolder()
        for _ in 0..<200 {
            var bytes = sample
            for _ in 0...next(5) {
                let place = next(bytes.count)
                switch next(4) {
                case 0: bytes[place] = UInt8(next(256))
                case 1: bytes.insert(telling[next(telling.count)], at: place)
                case 2: bytes.removeSubrange(place..<min(bytes.count, place + next(9)))
                default: bytes.insert(contentsOf: bytes[..<next(bytes.count)], at: place)
                }
                if bytes.isEmpty { bytes = [0x20] }
            }
            try folder.write(bytes, to: name)
            for line in folder.read(name).errors { #expect(line.hasPrefix(name) && !line.contains("\n")) }
        }
    }
}
