import Testing

@testable import ExporterConfiguration

@Suite struct InstalledServiceTests {
    private let unit: [String: String] = [
        "/lib/systemd/system/quorum-exporter.service": """
        [Service]
        User=quorum-exporter
        Environment=QUORUM_CONFIG_FILE=/etc/q.yml "A=b c"
        EnvironmentFile=-/etc/default/quorum-exporter
        ExecStart=/usr/bin/quorum-exporter serve $ARGS
        """
    ]

    private func service(_ contents: [String: String]) throws -> InstalledService? {
        try InstalledService(files: files(contents)) { pattern in
            let ends: [Substring] = pattern.split(separator: "*")
            return contents.keys.filter { ends.count == 2 ? $0.hasPrefix(ends[0]) && $0.hasSuffix(ends[1]) : $0 == pattern }
        }
    }

    @Test func aMachineWithoutThePackageHasNone() throws {
        #expect(try service([:])?.paths == nil)
        #expect(
            try service(["/etc/quorum-exporter/config.yml": ""])?.environment == ["QUORUM_CONFIG_FILE": "/etc/quorum-exporter/config.yml"])
    }

    @Test(
        arguments: [
            ("", []), (#"ARGS="""#, []), ("ARGS=--a  --b \r\n", ["--a", "--b"]), ("ARGS=--a\n# it's ARGS=--c\nARGS = '--b'", ["--b"]),
            ("ARGS=\"--a \\\n  --b\n  --c\"", ["--a", "--b", "--c"]), (#"ARGS="--a 'b c' d=\"e\"""#, ["--a", "b c", "d=e"]),
        ] as [(String, [String])])
    func theFlagsAreThoseOfTheEnvironmentFile(text: String, arguments: [String]) throws {
        #expect(try service(unit.merging(["/etc/default/quorum-exporter": text]) { $1 })?.arguments == arguments)
    }

    @Test func dropInsAndEnvironmentFilesOverrideTheUnit() throws {
        var all: [String: String] = unit
        all["/etc/default/quorum-exporter"] = "QUORUM_CONFIG_FILE=/etc/other.yml"
        all["/etc/systemd/system/quorum-exporter.service.d/b.conf"] = "ExecStart=\nExecStart=quorum-exporter \\\n# no\n --x=${A}\nUser=b"
        all["/usr/lib/systemd/system/quorum-exporter.service.d/a.conf"] = "User=a\nSupplementaryGroups=ssl-cert"
        let found: InstalledService = try #require(try service(all))
        #expect(found.arguments == ["--x=b c"] && found.user == "b" && found.groups == ["ssl-cert"])
        #expect(found.environment == ["QUORUM_CONFIG_FILE": "/etc/other.yml", "A": "b c"])
        all["/etc/systemd/system/quorum-exporter.service.d/c.conf"] = "ExecStart=\nExecStart=/usr/local/bin/script $ARGS"
        #expect(try #require(try service(all)).arguments == nil)
    }

    @Test(
        arguments: [
            ("ProtectHome=no", true, true), ("ProtectHome=yes", false, false), ("ProtectHome=read-only", true, false),
            ("ProtectHome=tmpfs", false, false), ("ProtectHome=yes\nReadWritePaths=/run/user/q\nBindPaths=/run/user/q", false, false),
            ("ProtectHome=read-only\nReadWritePaths=-/run/user/q", true, true),
            ("ProtectHome=tmpfs\nReadWritePaths=/run/user/q", false, false),
            ("ProtectHome=tmpfs\nBindPaths=/run/user/q", true, true), ("ProtectHome=tmpfs\nBindReadOnlyPaths=/run/user/q", true, false),
            ("ProtectHome=yes\nProtectSystem=no", false, false),
        ] as [(String, Bool, Bool)])
    func protectHomeAloneDecidesAboutHomeDirectories(settings: String, reads: Bool, writes: Bool) throws {
        let dropIn: [String: String] = ["/etc/systemd/system/quorum-exporter.service.d/a.conf": "ProtectSystem=strict\n" + settings]
        let found: InstalledService = try #require(try service(unit.merging(dropIn) { $1 }))
        let disk: ConfigurationFiles = files(["/run/user/q/web.yml": "", "/run/users/web.yml": ""])
        let seen: ConfigurationFiles = found.sandboxing(disk, isInside: false)
        #expect((seen.folderProblem("/run/user/q/store") == nil) == writes)
        #expect(((try? seen.read("/run/user/q/web.yml")) != nil) == reads)
        #expect(try seen.read("/run/users/web.yml").isEmpty)
        #expect(try found.sandboxing(disk, isInside: true).read("/run/user/q/web.yml").isEmpty, "what the service can read is not hidden")
        let listing: NodeConfiguration = try load(["--watch.file=icmp=/run/user/q/*.yml", "--watch.file=/etc/q.yml"])
        #expect(((try? found.checkInputs(of: listing)) != nil) == reads)
    }

    @Test(arguments: ["/run/systemd/system/quorum-exporter.service.d", "/run/systemd/system/service.d", "/etc/systemd/system/service.d"])
    func aDropInAtRunTimeOrForAllServicesCountsUnlessTheServicesOwnHasItsName(folder: String) throws {
        var all: [String: String] = unit.merging([folder + "/z.conf": "User=general"]) { $1 }
        #expect(try service(all)?.user == "general")
        all["/etc/systemd/system/quorum-exporter.service.d/z.conf"] = "User=own"
        #expect(try service(all)?.user == "own")
    }

    @Test func anyWordsSurviveQuotingAndAnyTextIsRead() {
        let signs: [Character] = Array("a= \n\"'\\#$")
        var state: UInt64 = 1
        func text(_ count: Int) -> String {
            String(
                (0..<count).map { _ in
                    state = state &* 6_364_136_223_846_793_005 &+ 1
                    return signs[Int(state >> 33) % signs.count]
                })
        }
        func quoted(_ text: String) -> String { "\"" + text.map { "\"\\".contains($0) ? "\\\($0)" : "\($0)" }.joined() + "\"" }
        for count in 0..<300 {
            let words: [String] = (0..<count % 4).map { _ in text(count % 7) }
            let file: String = "ARGS=" + quoted(words.map(quoted).joined(separator: " "))
            #expect(SystemdText.variables(file).map { SystemdText.words($0.1) } == [words], "\(file)")
            let noise: String = text(count % 30)
            #expect(max(SystemdText.variables(noise).count, SystemdText.settings(noise).count) <= noise.count { $0 == "=" })
        }
    }
}
