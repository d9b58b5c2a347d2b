import Logging
import Synchronization
import Testing

@Suite struct LoggerTests {
    private final class Log: Sendable {
        let threshold: Mutex<Logger.Level> = Mutex(.debug)
        private let written: Mutex<[Logger.Entry]> = Mutex([])

        var entries: [Logger.Entry] { written.withLock { $0 } }
        var logger: Logger { Logger(threshold: self.threshold.withLock { $0 }) { entry in self.written.withLock { $0.append(entry) } } }
    }

    private let log: Log = Log()

    @Test(arguments: zip([Logger.Level.debug, .info, .notice, .warning, .error], [5, 4, 3, 2, 1]))
    func `a logger obeys a threshold that changes after it was made`(threshold: Logger.Level, count: Int) {
        let logger: Logger = log.logger
        log.threshold.withLock { $0 = threshold }
        logger.debug("a")
        logger.info("b")
        logger.notice("c")
        logger.warning("d")
        logger.error("e")
        let all: [String] = ["debug a", "info b", "notice c", "warning d", "error e"]
        #expect(log.entries.map { "\($0.level) \($0.message)" } == all.suffix(count))
    }

    @Test func `nothing below the threshold is built`() {
        var built: [String] = []
        func build(_ text: String) -> String {
            built.append(text)
            return text
        }
        log.threshold.withLock { $0 = .info }
        log.logger.debug(build("hidden"), metadata: ["k": build("hidden value")])
        log.logger.info(build("shown"), metadata: ["k": build("value")])
        #expect(built == ["shown", "value"])
    }

    @Test func `metadata belongs to one copy, and that of a message wins`() {
        let original: Logger = log.logger
        var copy: Logger = original
        copy.metadata = ["a": "copy", "b": "copy"]
        copy.info("", metadata: ["b": "message"])
        original.info("")
        #expect(log.entries.map(\.metadata) == [["a": "copy", "b": "message"], [:]])
    }
}
