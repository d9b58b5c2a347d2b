import ClusterHealth
import Testing

@testable import WatchList

/// The labels that reach the metrics, and the names of targets.
@Suite struct LabelTests {
    @Test func valuesArriveAsTheyAreWritten() throws {
        let yaml = """
            - targets: [a]
              labels: {b: true, c: 0012, d: 2024-01-05, e: 1.50, f: 'x y', g: "ü", h: null, i: "", j: ~, k: 0x1F, l: "null", m: 1_000}
            """
        #expect(
            try read(yaml).labels == [
                "b=true", "c=0012", "d=2024-01-05", "e=1.50", "f=x y", "g=ü", "k=0x1F", "l=null", "m=1_000",
            ])
        let json = #"[{"targets": ["a"], "labels": {"b": true, "c": 12, "e": 1.50, "g": "\u00fc\ud83d\ude00\"", "h": null, "i": ""}}]"#
        #expect(try read(json, as: "a.json").labels == ["b=true", "c=12", "e=1.50", "g=ü😀\""])
    }

    @Test func theLastValueOfARepeatedLabelCounts() throws {
        let labels = #""c": "1", "__scheme__": "ftp", "a": "1", "b": "", "c": "2", "a": "", "b": "2", "__scheme__": "https""#
        let reading = try read(#"[{"targets": ["a"], "labels": {"module": "http", \#(labels)}}]"#, as: "a.json")
        #expect(reading.labels == ["b=2", "c=2"])
        #expect(reading.addresses == ["https://a/"])
    }

    @Test func labelsForPrometheusItselfAreNotPassedOn() throws {
        #expect(try read("- targets: [a]\n  labels: {__meta_zone: z, __x: y, _z: 1, a: b}").labels == ["_z=1", "a=b"])
    }

    @Test func aLabelOfTheExportersOwnMetricsGetsAPrefix() throws {
        let reading = try read("- targets: [a]\n  labels: {role: db, state: x, exported_state: y, cluster: eu}")
        #expect(reading.labels == ["exported_cluster=eu", "exported_exported_state=x", "exported_role=db", "exported_state=y"])
        #expect(reading.warnings.isEmpty)
    }

    @Test func aNameWithOtherCharactersIsMadePlain() throws {
        let reading = try read("- targets: [a]\n  labels: {team.name: x, 1st: y, team_name: z}")
        #expect(reading.labels == ["_1st=y", "exported_team_name=x", "team_name=z"])
        #expect(reading.warnings.count == 2)
    }

    @Test func theLabelMemberNamesATarget() throws {
        let named = try read("- targets: ['10.0.0.7:5432']\n  labels: {member: db1, rack: r7}")
        #expect(named.names == ["db1"])
        #expect(named.addresses == ["10.0.0.7:5432"])
        #expect(named.labels == ["rack=r7"])
        #expect(
            try read("- targets: [a, b]\n  labels: {member: db1}").errors == [
                "a.yml:1:12: the label member names 2 targets \"db1\"; allowed: one target in a group with this label"
            ])
    }

    @Test func limitsAreNamed() throws {
        let many = (0...PublishedLabels.maximumCount).map { "l\($0): x" }.joined(separator: ", ")
        #expect(try read("- targets: [a]\n  labels: {\(many)}").errors.first?.hasSuffix("65 labels; allowed: at most 64") == true)
        let long = String(repeating: "x", count: PublishedLabels.maximumValueBytes + 1)
        #expect(try read("- targets: [a]\n  labels: {b: \(long)}").errors.first?.contains("\"b\" is too long") == true)
        // The dots become underscores. A second label of that name gives the first one a longer name, and the longer name counts.
        let name = "a" + String(repeating: ".", count: PublishedLabels.maximumNameBytes - 1)
        #expect(try read("- targets: [a]\n  labels: {\(name): x}").errors == [])
        #expect(
            try read("- targets: [a]\n  labels: {\(name): x, \(name.replacing(".", with: "_")): y}").errors.first?
                .hasSuffix("is too long; allowed: 256 bytes for its name in the metrics, 1024 for the value") == true)
        let targets = (0...TargetList.maximumTargets).map { "a\($0)" }.joined(separator: ", ")
        #expect(try read("- targets: [\(targets)]").errors == ["the lists: have 20001 targets; allowed: at most 20000"])
    }

    @Test func aTargetThatIsListedTwiceCountsOnce() throws {
        let folder = try ListFolder()
        try folder.write("- targets: [a, b, a]\n  labels: {x: 1}\n", to: "1.yml")
        try folder.write("- targets: [b]\n  labels: {x: 1}\n- targets: [a]\n  labels: {x: 2}", to: "2.yml")
        let reading = folder.read("*.yml", "1.yml")
        #expect(reading.names == ["a", "b"])
        #expect(reading.labels == ["x=1"])
        #expect(reading.warnings == ["2.yml:3:13: \"a\" is also at 1.yml:1:13 with other labels or another probe. The first one counts"])
    }
}
