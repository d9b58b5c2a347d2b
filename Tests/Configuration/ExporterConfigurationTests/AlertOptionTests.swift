import Testing

@testable import ExporterConfiguration

@Suite struct AlertOptionTests {
    private let server: String = "--alert.alertmanager=http://a:9093"

    @Test func warningsAreOnByDefaultAndOnlyTheFlagNeedsAnAlertmanager() throws {
        #expect(try load([server]).alerts.sendsWarnings)
        #expect(try !load([server, "--alert.warnings=false"]).alerts.sendsWarnings)
        #expect(mistakes([]) == [] && mistakes(["--alert.warnings=false"]) == [])
        #expect(mistakes(["--alert.warnings"]).map { $0.contains("has no effect") } == [true])
    }

    @Test(arguments: [#"job="quorum""#, "job='quorum'", #""job=quorum""#, "job=quorum"])
    func quotesAreNoPartOfALabel(label: String) throws {
        let found: NodeConfiguration = try load([server, "--alert.label", label])
        #expect(found.alerts.summary?.hasSuffix(#"with job="quorum""#) == true && found.warnings == [])
    }

    @Test(arguments: ["job=quorum cluster=east", #"job="quorum" cluster="east""#, "job=quorum;cluster=east"])
    func twoLabelsInOneGetAWarning(label: String) throws {
        #expect(try load([server, "--alert.label", label]).warnings.map { $0.contains("separate several labels with commas") } == [true])
    }

    @Test(arguments: [#"job="""#, #"job="a,b""#]) func brokenQuotesAreRefused(label: String) {
        #expect(mistakes([server, "--alert.label", label]).map { $0.contains("is not a label") } == [true])
    }

    @Test(arguments: [
        ("alert.alertmanager", "/api/v2/alerts"), ("alert.alertmanager", "/api/v1/alerts/"), ("watch.prometheus", "/api/v1/targets"),
    ])
    func aServersURLNeedsNeitherAPasswordNorAnEndpoint(key: String, path: String) throws {
        let found: NodeConfiguration = try load(["--\(key)=http://a:1/below\(path)", "--\(key)=http://a:1/below"])
        #expect(found.alerts.alertmanagers + found.prometheus.servers == ["http://a:1/below"])
        #expect(found.warnings.map { $0.hasSuffix("write http://a:1/below") } == [true])
        let lines: [String] = mistakes(["--\(key)=http://me:hunter@a:1"])
        #expect(lines.map { $0.hasSuffix("in the file of --\(key)-config-file") && !$0.contains("hunter") } == [true], "\(lines)")
    }
}
