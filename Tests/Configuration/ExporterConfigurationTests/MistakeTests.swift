import Testing

@testable import ExporterConfiguration

@Suite struct MistakeTests {
    @Test func `all mistakes of all sources come at once`() {
        let file = """
            cluster:
              nam: x
              name: "two words"
            raft:
              heartbeat-interval: 1 second
            """
        let found = mistakes(
            ["--web.max-requests=0", "--bogus", "serve"], environment: ["QUORUM_LOG_LEVEL": "loud"], file: file)
        #expect(
            found == [
                "--bogus is not a flag of this command",
                "q.yml:2:3: cluster.nam: is not a known key; did you mean cluster.name?",
                "q.yml:3:9: cluster.name: \"two words\" is not a name; allowed: 1 to 63 of the characters A-Z a-z 0-9 . _ -",
                "--web.max-requests: \"0\" is out of range; allowed: a whole number from 1 to 10000",
                "q.yml:5:23: raft.heartbeat-interval: \"1 second\" is not a duration; allowed: a duration such as 1m30s or 100ms, "
                    + "from 10ms to 10s",
                "QUORUM_LOG_LEVEL: \"loud\" is unknown; allowed: debug, info, warn, error",
            ])
    }

    @Test(arguments: [
        (["--cluster.name"], "--cluster.name has no value; allowed: --cluster.name=NAME"),
        (["--cluster.name", "--log.level=info"], "--cluster.name has no value; allowed: --cluster.name=NAME"),
        (["--cluster.name=a", "--cluster.name=b"], "--cluster.name is given more than once: \"b\"; allowed: once"),
        (["--web.listen-adress=:1"], "--web.listen-adress is not a flag of this command; did you mean --web.listen-address?"),
        (["--web.listen-adress", ":1"], "--web.listen-adress is not a flag of this command; did you mean --web.listen-address?"),
        (["extra"], "\"extra\" is not a flag; allowed: --flag=value or --flag value"),
        (["--web.enable-lifecycle", "true"], "--web.enable-lifecycle takes no separate value; allowed: --web.enable-lifecycle=true"),
        (["--web.enable-lifecycle", "no"], "--web.enable-lifecycle takes no separate value; allowed: --web.enable-lifecycle=false"),
        (["--no-web.enable-probe", "true"], "--no-web.enable-probe takes no separate value; allowed: --web.enable-probe=false"),
        (["q.yml"], "\"q.yml\" is not a flag; allowed: --config.file=q.yml"),
        (
            ["--web.listen-address=10310"],
            "--web.listen-address: \"10310\" is a port without a colon; allowed: :10310 for all addresses of this machine, or "
                + "127.0.0.1:10310"
        ),
        (
            ["--cluster.join=10311"],
            "--cluster.join: \"10311\" is a port without a colon; allowed: the host before it, as in 127.0.0.1:10311"
        ),
        (
            ["--cluster.join=http://a:1"],
            "--cluster.join: \"http://a:1\" is a URL; allowed: host:port, the port from 1 to 65535, an IPv6 address in brackets"
        ),
        (
            ["--cluster.initial-members=box=127.0.0.1:10311 b=h:1"],
            "--cluster.initial-members: \"box=127.0.0.1:10311 b=h:1\" has a space in it; allowed: name=host:port, and a comma without "
                + "spaces before the next one"
        ),
        (["-v"], "\"-v\" is not a flag; allowed: --flag=value or --flag value"),
        (
            ["--no-health.resource-metrics=true"],
            "--no-health.resource-metrics takes no value; allowed: --no-health.resource-metrics, --health.resource-metrics=true, "
                + "--health.resource-metrics=false"
        ),
        (["--no-cluster.name"], "--no-cluster.name is not a flag of this command; did you mean --cluster.name?"),
        (["--health.resource-metrics=maybe"], "--health.resource-metrics: \"maybe\" is not a boolean; allowed: true, false"),
        (
            ["--config.file=none.yml"],
            "--config.file: \"none.yml\" cannot be read: No such file or directory; allowed: a readable YAML file"
        ),
    ])
    func `a mistaken command line`(arguments: [String], line: String) {
        #expect(mistakes(arguments) == [line])
    }

    private static let mistakenFiles: [(String, String)] = [
        ("cluster: [a]", "q.yml:1:10: cluster: holds a value; allowed: keys with values, such as cluster.name: default"),
        ("- targets: [a]", "q.yml:1:1: the file holds a list of targets; give it to --watch.file"),
        ("nonsense", "q.yml:1:1: the file: holds a value; allowed: keys with values, such as cluster.name: default"),
        ("cluster: {name: {a: b}}", "q.yml:1:17: cluster.name: is not one value; allowed: one NAME"),
        ("cluster.name: [a]", "q.yml:1:15: cluster.name: is not one value; allowed: one NAME"),
        ("cluster.name: a\ncluster: {name: b}", "q.yml:2:11: cluster.name: is given more than once; allowed: once"),
        ("cluster: {name: a}\ncluster: {member: b}", "q.yml:2:1: \"cluster\" is given twice; allowed: once"),
        ("config: {file: x}", "q.yml:1:1: config: is not a known key"),
        ("config.file: x", "q.yml:1:1: config.file: cannot stand in the file; allowed: --config.file, QUORUM_CONFIG_FILE"),
        ("[a]: b", "q.yml:1:1: is no key; allowed: a text"),
        (
            "web:\n  listen-address: [':1', [':2']]",
            "q.yml:2:26: web.listen-address: an element of the list is not one value; "
                + "allowed: HOST:PORT"
        ),
        (
            "web:\n  listen-address:\n  - :1\n  - x",
            "q.yml:4:5: web.listen-address: \"x\" has no port; allowed: host:port or :port, "
                + "the port from 0 to 65535, an IPv6 address in brackets"
        ),
        ("health: {down_after: 3s}", "q.yml:1:10: health.down_after: is not a known key; did you mean health.down-after?"),
        (
            "a: b: c",
            "q.yml:1:5: is not YAML: mapping values are not allowed in this context; "
                + "is the line indented as the one above, and a value with a colon in quotes?"
        ),
        ("\"a\\e[2J\": b", "q.yml:1:1: a\\u{1b}[2J: is not a known key"),
        (YAMLBomb.text, "q.yml:7:10: is where the file, with its aliases, exceeds 2097152 bytes; allowed: fewer"),
        ("a: *b", "q.yml:1:4: an alias repeats a part that is not marked; allowed: a name that & marks above, or quotes"),
        ("---\n---\n", "q.yml:2:1: a second document begins here; allowed: one"),
        ("log:\n\tlevel: info", "q.yml:2:1: the line is indented with a tab; allowed: spaces"),
        ("log:\n  level: info\n  \tformat: json", "q.yml:3:3: the line is indented with a tab; allowed: spaces"),
        ("log:\n  level:info", "q.yml:2:3: a space is missing after the colon"),
        (
            String(repeating: "[", count: 100),
            "q.yml:1:17: is nested more than 16 levels deep; allowed: fewer"
        ),
        ("a:\n" + String(repeating: "- ", count: 100_000), "q.yml:2:31: is nested more than 16 levels deep; allowed: fewer"),
    ]

    @Test(arguments: mistakenFiles)
    func `a mistaken file`(file: String, line: String) {
        #expect(mistakes(file: file) == [line])
    }

    @Test func `stars that begin no alias do not count`() throws {
        let stars = "# ***** *a *b *c *d *e *f *g *h *i *j *k *****\n"
        #expect(try load(file: stars + "cluster.name: a # *1 *2 *3 *4 *5 *6 *7 *8 *9 *10 *11").cluster.name == "a")
    }

    @Test func `a file that is not UTF-8 is named`() {
        let odd = ConfigurationFiles(read: { _ throws(FileProblem) in [0x61, 0xFC] }, folderProblem: { _ in nil })
        #expect(
            mistakes(["--config.file=x"], files: odd) == ["x:1:2: is a character that is not UTF-8; save the file as UTF-8"])
    }

    @Test(arguments: [
        ("web.external-url", "ftp://x"), ("web.external-url", "http://"), ("web.external-url", "http://xxxxx@x"),
        ("web.external-url", "http://x:0"), ("web.external-url", "http://x?y"), ("web.telemetry-path", "metrics"),
        ("web.telemetry-path", "/a b"), ("web.telemetry-path", "//"), ("web.telemetry-path", "/a/../b"), ("web.telemetry-path", "/"),
        ("web.telemetry-path", "/http_sd"), ("web.telemetry-path", "/cluster/metrics"), ("web.telemetry-path", "/api/v1/status"),
        ("web.telemetry-path", "/-/ready"), ("web.max-requests", "many"), ("web.max-requests", "10001"), ("web.listen-address", "10310"),
        ("web.listen-address", ":65536"), ("web.listen-address", "a b:1"), ("web.listen-address", "::1:1"),
        ("web.listen-address", "[x]:1"), ("web.listen-address", "1.2.3:1"), ("web.listen-address", ":1,:1"), ("web.listen-address", ":1,"),
        ("cluster.name", ""), ("cluster.name", "a/b"), ("cluster.member", String(repeating: "x", count: 64)),
        ("cluster.advertise-address", ":1"), ("cluster.advertise-address", "0.0.0.0:1"), ("cluster.advertise-address", "a:0"),
        ("cluster.initial-members", "box"), ("cluster.initial-members", "box=a"), ("cluster.initial-members", "=a:1"),
        ("storage.path", ""), ("raft.heartbeat-interval", "9ms"), ("raft.heartbeat-interval", "11s"),
        ("raft.election-timeout", "11m"), ("raft.election-timeout", "1,5s"), ("health.interval", "99ms"),
        ("health.down-after", "2h"), ("health.up-after", "-1s"), ("health.up-after", "61m"), ("health.interval", "61s"),
        ("raft.snapshot-entries", "99"), ("raft.snapshot-entries", "1000001"), ("watch.interval", "199ms"), ("watch.interval", "61m"),
        ("cluster.join", "0.0.0.0:1"), ("log.level", "loud"), ("log.format", "text"),
    ])
    func `a value that is not allowed gives one line that names its flag`(key: String, value: String) {
        let found = mistakes(["--\(key)=\(value)"])
        #expect(found.count == 1)
        #expect(found.first?.hasPrefix("--\(key): \"") == true)
        #expect(found.first?.contains("; allowed: ") == true)
    }

    @Test(arguments: [
        ["web.max-requests=1", "raft.heartbeat-interval=10ms", "raft.election-timeout=30ms", "raft.snapshot-entries=100"]
            + ["health.interval=100ms", "health.down-after=200ms", "health.up-after=0s", "watch.interval=200ms"],
        ["web.max-requests=10000", "raft.heartbeat-interval=10s", "raft.election-timeout=10m", "raft.snapshot-entries=1000000"]
            + ["health.interval=1m", "health.down-after=1h", "health.up-after=1h", "watch.interval=1h"],
        ["web.listen-address=127.0.0.1:0", "web.listen-address=127.0.0.1:0"],
    ])
    func `the limits themselves are allowed`(settings: [String]) { #expect(mistakes(settings.map { "--" + $0 }) == []) }

    @Test func `a full host name beside a list with the short one is named`() {
        #expect(
            mistakes(["--cluster.initial-members=box=127.0.0.1:10311", "--cluster.join=127.0.0.1:1"], hostName: "Box.example") == [
                "--cluster.member (not given): \"Box.example\" is not among the initial members, but box is; "
                    + "allowed: --cluster.member=box, or another list"
            ])
    }

    @Test func `a host name that is no member name is said to be the default`() {
        #expect(
            mistakes(hostName: "my box") == [
                "--cluster.member (not given): \"my box\" is not a name; allowed: 1 to 63 of the characters A-Z a-z 0-9 . _ -"
            ])
    }

    @Test func `a value is shown on one line, cut when it is long`() {
        #expect(ErrorText.quoted("a\n\"\u{1B}") == "\"a\\u{a}\\\"\\u{1b}\"")
        #expect(ErrorText.quoted(String(repeating: "x", count: 500)).count == 123)
    }
}

/// A few lines whose last key has a billion parts once its aliases are followed.
private enum YAMLBomb {
    static let text: String = {
        var lines = ["a0: &a0 [x, x, x, x, x, x, x, x, x, x]"]
        for level in 1..<9 {
            let parts = Array(repeating: "*a\(level - 1)", count: 10).joined(separator: ", ")
            lines.append("a\(level): &a\(level) [\(parts)]")
        }
        return (lines + ["? *a8", ": x"]).joined(separator: "\n")
    }()
}
