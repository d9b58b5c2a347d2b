import ClusterHealth
import Testing

@testable import WatchList

@Suite struct SettingLabelTests {
    private func group(_ labels: String) throws -> Reading { try read("- {targets: ['a:1'], labels: {module: tcp, \(labels)}}") }

    @Test(arguments: [
        ("quorum_slow_abvoe: 10s", "did you mean quorum_slow_above?"), ("quorum_slow: 10s", "did you mean quorum_slow_above?"),
        ("quorum_prober: a", "did you mean quorum_probers?"), ("qourum_title: A", "did you mean quorum_title?"),
        ("QUORUM_PUBLIC: true", "did you mean quorum_public?"), ("quorum_colour: red", "known are quorum_alert_for, "),
        ("quorum_: a", "known are "), ("quorum_jsn: body.ok", "did you mean quorum_json?"),
    ])
    func aSettingThatDoesNotExistIsAnError(label: String, words: String) throws {
        let errors: [String] = try group(label).errors
        #expect(errors.map { $0.hasPrefix("a.yml:1:") && $0.contains(words) } == [true], "\(errors)")
    }

    @Test(arguments: [("quorum_public: maybe", "allowed: true, false"), ("quorum_slow_above: 10", "such as 1.5s")])
    func aSettingWithoutEffectGetsAWarning(label: String, words: String) throws {
        let warnings: [String] = try group(label).warnings
        #expect(warnings.map { $0.hasPrefix("a.yml:1:") && $0.contains(words) } == [true], "\(warnings)")
    }

    @Test func eachSettingWithOneWrongLetterIsRecognised() {
        for name in WarningSetting.allCases.map(\.rawValue) + ["quorum_title", "quorum_group", "quorum_public", "quorum_probers"] {
            for position in name.indices.dropFirst() {
                let wrong: String = String(name[..<position] + "x" + name[position...].dropFirst())
                let complaint: String? = SettingLabel.complaint(about: Target.Label(name: wrong, value: "a"))
                #expect(complaint?.hasSuffix("did you mean \(name)?") == true, "\(wrong)")
            }
        }
    }

    @Test func usualSpellingsAndOtherLabelsAreAccepted() throws {
        let reading: Reading = try group(
            "quorum_slow_above: 1.5s, quorum_certificate_within: 2w, quorum_public: True, quorum_partial_after: Off, "
                + "quorum_unreliable_failures: false, quorum_title: A, quorum_group: B, quorum: x, quota_group: y, title: z")
        let target: Target = try #require(reading.targets.first)
        var expected: WarningThresholds = WarningThresholds()
        (expected.slowAbove, expected.partialAfter, expected.unreliableFailures) = (.milliseconds(1_500), nil, nil)
        expected.followsLifetime = false
        var flags: WarningThresholds = WarningThresholds()
        flags.certificateWithin = nil
        #expect(reading.warnings == [] && flags.overridden(by: target.labels) == expected)
    }
}
