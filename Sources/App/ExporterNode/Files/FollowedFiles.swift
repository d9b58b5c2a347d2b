import Certificates
import ClusterTransport
import Logging
import StatusDocuments
import WebSecurity

/// Files that a node reads again and again while it runs, and how the log speaks of them.
struct FollowedFiles: Sendable {
    /// The files as a whole, such as `the members' certificates`.
    let name: String
    /// Between two looks.
    let interval: Duration
    /// Reads the files, applies their content, and returns whether it has changed. An error leaves the former content in use.
    ///
    /// The call waits for the disk.
    let reload: @Sendable () throws -> Bool
    /// When the certificate among them ends, in seconds since 1970; nil without one.
    let expirySeconds: @Sendable () -> Int64?
    /// Before this time, a short-lived certificate needs no reminder.
    var warningTime: @Sendable () -> Int64? = { nil }
    let words: Words

    /// Parts of sentences.
    struct Words: Sendable {
        /// After a change.
        var changed: String
        /// After a mistake.
        var kept: String
        /// After a mistake was corrected, when the settings are those from before it.
        var repaired: String
        /// The certificate that ends, and the consequence.
        var certificate: String
        var consequence: String
    }

    /// - Returns: nil without TLS between members.
    static func memberCertificates(_ transport: ClusterTransport, _ configuration: TransportConfiguration) -> FollowedFiles? {
        guard case .mutualTLS = configuration.security else { return nil }
        return FollowedFiles(
            name: "the members' certificates", interval: .seconds(10),
            reload: { try transport.reloadCertificates() },
            expirySeconds: { transport.certificateExpirySeconds }, warningTime: { transport.certificateTerm?.warningTime },
            words: Words(
                changed: "certificates renewed", kept: "the node keeps using the previous certificates",
                repaired: "the members' certificates can be used again", certificate: "this member's certificate",
                consequence: "other members refuse it"))
    }

    /// The file of `--web.config.file` and the certificates that it names.
    static func web(_ security: WebSecurity) -> FollowedFiles {
        FollowedFiles(
            name: security.path, interval: .seconds(2), reload: { try security.reload() },
            expirySeconds: { security.certificateExpirySeconds }, warningTime: { security.certificateTerm?.warningTime },
            words: Words(
                changed: "\(security.path) has changed, and new connections and requests follow it",
                kept: "the web port keeps its former settings",
                repaired: "\(security.path) can be used again", certificate: "the web port's certificate",
                consequence: "browsers and Prometheus refuse it"))
    }
}

/// Decides which lines about such files the log gets.
struct FileWatch {
    let words: FollowedFiles.Words
    private var problem: String?
    private var toldProblem: String?
    private var remindedAt: Int64?

    init(words: FollowedFiles.Words) { self.words = words }

    /// A line and how serious it is.
    struct Line: Equatable {
        let level: Logger.Level
        let text: String
    }

    private static let daySeconds: Int64 = 86_400
    /// Within this time before the end there is a reminder each day.
    private static let reminderSeconds = 7 * daySeconds

    /// The files were read again.
    ///
    /// They are written one after the other, so that a key and its certificate may not fit for a moment. A problem is told once, when it is
    /// still there at the next look.
    ///
    /// - Parameter outcome: whether they had changed, or why they cannot be used.
    mutating func looked(_ outcome: Result<Bool, any Error>, expirySeconds: Int64?) -> Line? {
        switch outcome {
        case .success(let isChanged):
            let isRepaired = toldProblem != nil
            problem = nil
            toldProblem = nil
            guard isChanged || isRepaired else { return nil }
            let validity = expirySeconds.map { "; the certificate is valid until \(date($0))" } ?? ""
            return Line(level: .notice, text: (isChanged ? words.changed : words.repaired) + validity)
        case .failure(let error):
            let text = "\(error)"
            defer { problem = text }
            guard text == problem, text != toldProblem else { return nil }
            toldProblem = text
            return Line(level: .error, text: "\(text); \(words.kept)")
        }
    }

    /// A reminder of the end of a certificate; nil when there is time, and within a day of the last reminder.
    mutating func reminder(expirySeconds: Int64?, nowSeconds: Int64) -> Line? {
        guard let expirySeconds, expirySeconds - nowSeconds < FileWatch.reminderSeconds else {
            remindedAt = nil
            return nil
        }
        if let remindedAt, nowSeconds - remindedAt < FileWatch.daySeconds { return nil }
        remindedAt = nowSeconds
        let left = expirySeconds - nowSeconds
        let days = left / FileWatch.daySeconds
        let rest = days == 0 ? "less than a day" : days == 1 ? "1 day" : "\(days) days"
        let end = left > 0 ? "expires in \(rest), at \(date(expirySeconds))" : "expired at \(date(expirySeconds)), and \(words.consequence)"
        return Line(level: .warning, text: "\(words.certificate) \(end); a renewed one is picked up without a restart")
    }

    private func date(_ seconds: Int64) -> String { Timestamp(milliseconds: seconds * 1_000).description }
}
