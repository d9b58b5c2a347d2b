import Foundation

/// A headless Chromium. It sees a page as a reader does: after its scripts have run.
public enum Browser {
    /// The page as it stands after some seconds, as HTML.
    ///
    /// The browser's own clock runs ahead whenever nothing is loading, so this does not take that long.
    /// - Throws: `HarnessError` with what the browser said.
    public static func page(at url: String, after seconds: Int = 3) async throws -> String {
        let text = try await run(["--virtual-time-budget=\(seconds * 1_000)", "--dump-dom", url])
        guard let start = text.range(of: "<!DOCTYPE html>") else { throw HarnessError("the browser shows no page at \(url): \(text)") }
        return String(text[start.lowerBound...])
    }

    /// Writes a picture of a page as a PNG.
    /// - Parameter scale: pixels of the picture for each pixel of the page.
    public static func picture(
        of url: String, to path: String, width: Int, height: Int, isDark: Bool = false, scale: Int = 1
    ) async throws {
        let theme = isDark ? ["--blink-settings=preferredColorScheme=0"] : []
        let output = try await run(
            theme + [
                "--virtual-time-budget=3000", "--hide-scrollbars", "--window-size=\(width),\(height)",
                "--force-device-scale-factor=\(scale)",
                "--screenshot=\(path)", url,
            ])
        guard FileManager.default.fileExists(atPath: path) else { throw HarnessError("the browser made no picture of \(url): \(output)") }
    }

    private static func run(_ arguments: [String]) async throws -> String {
        let folder = try TemporaryFolder.make()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        // The pages are the project's own, and a test may run as root, where Chromium has no sandbox.
        let fixed = ["--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--user-data-dir=\(folder)/profile"]
        let process = try NodeProcess(
            executable: "/usr/bin/chromium", arguments: fixed + arguments, environment: ["TZ": "UTC"], logPath: folder + "/output")
        do {
            _ = try await process.waitForEnd(within: .seconds(60))
        } catch {
            process.killAndWait()
            throw error
        }
        return process.log
    }
}
