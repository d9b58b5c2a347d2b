import Lifecycle
import Synchronization
import TestSupport
import Testing

@testable import ExporterNode

@Suite(.idlePool, .timeLimit(.minutes(5))) struct FileFollowerTests {
    /// A read from the disk of another machine may never return.
    @Test func aReadThatHangsIsLoggedAndDoesNotHoldUpTheEnd() async throws {
        let lines = LogLines()
        let reads = Mutex(0)
        let disk = HangingDisk()
        defer { disk.release() }
        let files = FollowedFiles(
            name: "web.yml", interval: .milliseconds(1),
            reload: {
                reads.withLock { $0 += 1 }
                disk.waitForAnswer()
                return false
            }, expirySeconds: { nil },
            words: .init(
                changed: "changed", kept: "the former ones stay", repaired: "usable", certificate: "the certificate",
                consequence: "it is refused"))
        let group = ServiceGroup(
            services: [
                FileFollower(files: files, findings: FindingBoard(logger: lines.logger), logger: lines.logger, timeout: .milliseconds(10))
            ])
        async let end: Void = group.run()
        while lines.all.isEmpty || reads.withLock({ $0 }) == 0 { await Task.yield() }
        group.beginShutdown()
        try await end
        #expect(reads.withLock { $0 } == 1)
        #expect(lines.all.contains("error web.yml cannot be read: the disk does not respond"), "\(lines.all)")
    }

    /// The first certificate ends on 1 January 2001. From the third look on there is another one, which ends in 2100.
    @Test func aRenewedCertificateIsNamedWithItsOwnEndAndNeedsNoReminder() async throws {
        let lines = LogLines()
        let looks = Mutex(0)
        let files = FollowedFiles(
            name: "certificates", interval: .milliseconds(1),
            reload: {
                looks.withLock { looks in
                    looks += 1
                    return looks == 3
                }
            }, expirySeconds: { looks.withLock { $0 < 3 ? 978_307_200 : 4_102_444_800 } },
            words: .init(
                changed: "renewed", kept: "the former ones stay", repaired: "usable", certificate: "the certificate",
                consequence: "it is refused"))
        let group = ServiceGroup(services: [FileFollower(files: files, findings: FindingBoard(logger: lines.logger), logger: lines.logger)])
        async let end: Void = group.run()
        while looks.withLock({ $0 }) < 6 { await Task.yield() }
        group.beginShutdown()
        try await end
        let help = "a renewed one is picked up without a restart"
        #expect(
            lines.all.filter { !$0.contains("shutdown") } == [
                "warning the certificate expired at 2001-01-01T00:00:00.000Z, and it is refused; \(help)",
                "notice renewed; the certificate is valid until 2100-01-01T00:00:00.000Z",
            ])
    }
}
