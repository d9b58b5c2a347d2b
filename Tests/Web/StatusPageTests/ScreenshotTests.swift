import ClusterHarness
import Foundation
import TestSupport
import Testing

/// Where the pictures go; nil when none are wanted.
private let screenshots = ProcessInfo.processInfo.environment["SCREENSHOTS"]

/// Pictures of the page for people to look at: `make screenshots`.
@Suite(.serialized) struct ScreenshotTests {
    private var healthy: ExampleCluster {
        var cluster = ExampleCluster()
        cluster.transition("b", "up", "suspect", secondsAgo: 2_465)
        cluster.transition("b", "suspect", "up", secondsAgo: 2_460)
        return cluster
    }

    private var oneDown: ExampleCluster {
        var cluster = healthy
        cluster.transition("a", "up", "down", reason: "refused", secondsAgo: 252)
        return cluster
    }

    private var noLeader: ExampleCluster {
        var cluster = oneDown
        cluster.lose(["a", "c"], secondsAgo: 98)
        return cluster
    }

    @Test(.needs("/usr/bin/chromium", "python3"), .enabled(if: screenshots != nil, "only with SCREENSHOTS=folder"))
    func `healthy, one down, no leader, many members, phone and dark`() async throws {
        try await picture(healthy, "healthy")
        try await picture(oneDown, "one-down")
        try await picture(noLeader, "no-leader")
        try await picture(oneDown, "phone", width: 390, height: 844, scale: 2)
        try await picture(oneDown, "dark", isDark: true)
        var seven = ExampleCluster(7, seenFrom: "b")
        seven.transition("f", "up", "maintenance", secondsAgo: 900)
        seven.transition("c", "up", "down", reason: "silent", secondsAgo: 252)
        seven.transition("d", "up", "suspect", secondsAgo: 12)
        try await picture(seven, "seven", height: 1_250)
    }

    private func picture(
        _ cluster: ExampleCluster, _ name: String, width: Int = 900, height: Int = 760, isDark: Bool = false, scale: Int = 1
    ) async throws {
        let folder = try #require(screenshots)
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try await cluster.served { url in
            try await Browser.picture(of: url, to: "\(folder)/\(name).png", width: width, height: height, isDark: isDark, scale: scale)
        }
    }
}
