import ClusterHarness
import StatusDocuments
import StatusPage
import TestSupport
import Testing

/// The page in a browser, with answers made for it.
@Suite(.idlePool, .serialized) struct PageTests {
    @Test func `the document carries everything it needs, and only that may run`() {
        let page = StatusPage(nonce: "n0nce")
        let text = String(decoding: page.html, as: UTF8.self)
        #expect(text.matches(of: /<(script|style) nonce="n0nce">/).count == 22)
        #expect(text.matches(of: /<(script|style|link)\b/).count == 23, "those with a nonce, and the icon")
        #expect(!text.contains(" src=\"") && !text.contains("href=\"http:") && !text.contains("href=\"https:") && !text.contains("\u{0}"))
        #expect(page.securityPolicy.contains("default-src 'none'; script-src 'nonce-n0nce';"))
        #expect(!page.securityPolicy.contains("unsafe"))
    }

    @Test func `links to the metrics follow the telemetry path`() {
        let text = String(decoding: StatusPage(nonce: "n", telemetryPath: "/own/numbers").html, as: UTF8.self)
        #expect(text.contains(#"href="./own/numbers""#) && !text.contains(#"href="metrics""#))
    }

    @Test(.needs("/usr/bin/chromium", "python3"))
    func `worst first, with the last hour, the minutes without a view and the end of a maintenance`() async throws {
        var cluster = ExampleCluster(7, seenFrom: "b")
        cluster.transition("c", "up", "down", reason: "refused", secondsAgo: 1_500)
        cluster.transition("c", "down", "up", secondsAgo: 1_440)
        cluster.transition("f", "up", "down", reason: "silent", secondsAgo: 130)
        try await cluster.served { url in
            let page = try await Browser.page(at: url)
            #expect(page.contains(#"data-level="critical""#))
            #expect(page.contains("<h1 id=\"headline\">1 of 7 members is down: f.</h1>"))
            #expect(page.contains("<title>✕ 1 of 7 members is down: f · production</title>"))
            let names = page.matches(of: /class="name"[^>]*><a[^>]*>(\w)<\/a>/).map { String($0.output.1) }
            #expect(names == ["f", "a", "b", "c", "d", "e", "g"])
            #expect(page.contains("down for 1&nbsp;min in the last hour"))
            #expect(page.contains("its machine is off or cut off, its process hangs, or the log shows a refusal. Address: f.example:10311"))
            #expect(page.contains("c went down: connection refused"))
            #expect(page.contains("Leader: <a href=\"http://g.example:10310/\""))
        }
    }

    @Test(.needs("/usr/bin/chromium", "python3")) func `a node without a view shows whom it waits for`() async throws {
        var cluster = ExampleCluster()
        cluster.lose(["a", "c"], secondsAgo: 0)
        cluster.view.members = []
        cluster.status.waitingFor = [WaitingDocument(member: "c", address: "c.example:10311", reason: "connection refused")]
        try await cluster.served { url in
            let page = try await Browser.page(at: url)
            #expect(page.contains("awaited") && page.contains("connection refused. Address: c.example:10311"))
            #expect(page.contains(#"<p id="scale" class="quiet" aria-hidden="true" hidden="">"#))
            #expect(page.contains(#"<p id="legend" class="quiet" hidden="">"#))
        }
    }

    @Test(.needs("/usr/bin/chromium", "python3")) func `names of members are text, whatever is in them`() async throws {
        var cluster = ExampleCluster()
        let hostile = "<img src=x onerror=document.title='owned'>"
        cluster.view.members[1].member = hostile
        cluster.view.members[1].webURL = "javascript:alert(1)"
        cluster.record.events[1].member = hostile
        cluster.status.cluster.name = hostile
        try await cluster.served { url in
            let page = try await Browser.page(at: url)
            #expect(page.contains("&lt;img src=x onerror=") && !page.contains("<img src=\"x\"") && !page.contains("javascript:"))
            #expect(page.contains("All 3 members are up."))
            #expect(!page.contains("<title>owned"))
        }
    }

    @Test(.needs("/usr/bin/chromium", "python3")) func `a rack that died is one row, and the others follow`() async throws {
        var cluster = ExampleCluster()
        cluster.watch(servers: 10_000)
        cluster.killRack("r7", of: 200, secondsAgo: 252)
        try await cluster.served { url in
            let page = try await Browser.page(at: url)
            #expect(page.contains("203 of 10,000 targets are down, 200 of them in rack r7."))
            #expect(page.contains(#"<h2 id="servers-title">10,000 targets</h2>"#))
            let rows = page.matches(of: /class="target[^"]*" data-level="(\w+)">.*?class="name"[^>]*>([^<]+)<.*?class="state">([^<]+)</)
            #expect(
                rows.prefix(2).map { "\($0.output.1) \($0.output.2) \($0.output.3)" } == [
                    "critical rack r7 all 200 down", "critical web42 down",
                ])
            #expect(rows.last.map { "\($0.output.1) \($0.output.2) \($0.output.3)" } == "notice rack r5 all 20 in maintenance")
            #expect(page.contains(": new switch.</p>"))
            #expect(page.contains("200 targets (rack r7) went down, the first one: timed out"))
        }
    }

    @Test(.needs("/usr/bin/chromium", "python3")) func `former states of servers are grey, and so are their counts`() async throws {
        var cluster = ExampleCluster()
        cluster.watch(servers: 2)
        for isLost in [false, true] {
            if isLost { cluster.lose(["a", "c"], secondsAgo: 98) }
            try await cluster.served { url in
                let page = try await Browser.page(at: url)
                #expect(page.contains(#"aria-label="Show only targets in one state" class="old">"#) == isLost)
                #expect(page.contains(#"<p id="legend" class="quiet">Grey: no data.</p>"#) == isLost)
            }
        }
    }

    @Test(.needs("/usr/bin/chromium", "python3")) func `without a list of servers the page has no place for them`() async throws {
        try await ExampleCluster().served { url in
            let page = try await Browser.page(at: url)
            #expect(page.contains(#"<section id="servers" hidden="">"#))
        }
    }

    @Test(.needs("/usr/bin/chromium", "python3")) func `a page without answers does not look well`() async throws {
        try await ExampleCluster().served(answersQuestions: false) { url in
            let page = try await Browser.page(at: url, after: 8)
            #expect(page.contains(#"<body data-level="unknown">"#))
            #expect(page.contains("This node does not respond."))
        }
    }
}
