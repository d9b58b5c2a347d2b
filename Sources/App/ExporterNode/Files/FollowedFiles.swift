import Certificates
import ClusterTransport
import Logging
import StatusDocuments
import WebSecurity

/// Files that a node polls while it runs, and the wording of the log lines about them.
struct FollowedFiles: Sendable {
    /// The name of this group of files in messages, such as `the members' certificates`.
    let name: String
    /// The time between two polls.
    let interval: Duration
    /// Reads the files, applies their content, and returns whether it has changed. An error leaves the former content in use.
    ///
    /// The call waits for the disk.
    let reload: @Sendable () throws -> Bool
    /// When the certificate in these files expires, in seconds since 1970; nil without a certificate.
    let expirySeconds: @Sendable () -> Int64?
    /// The earliest time for a reminder that the certificate expires, in seconds since 1970. It keeps a short-lived certificate from
    /// causing reminders as soon as it is issued.
    var warningTime: @Sendable () -> Int64? = { nil }
    let words: Words

    /// The phrases from which `FileWatch` builds its log lines.
    struct Words: Sendable {
        /// Logged when changed files have been applied.
        var changed: String
        /// Follows an error message, and says that the former settings stay in use.
        var kept: String
        /// Logged when an error has been corrected, and the settings are the same as before the error.
        var repaired: String
        /// The certificate's name in a reminder. `consequence` says what happens once it has expired.
        var certificate: String
        var consequence: String
    }

    /// The certificate files for TLS between members, or nil if the members do not use TLS.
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

/// Decides what to log about `FollowedFiles`.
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
    /// How long before a certificate expires the daily reminders begin.
    private static let reminderSeconds = 7 * daySeconds

    /// Takes the result of a poll, and returns the line to log, if any.
    ///
    /// The files are written one after the other, so a key and its certificate may not match for a moment. A problem is therefore logged
    /// only if the next poll finds it too, and only once.
    ///
    /// - Parameter outcome: whether the files have changed, or why they cannot be used.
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

    /// Returns a reminder that the certificate expires. Nil if a week or more is left, and within a day of the last reminder.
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
