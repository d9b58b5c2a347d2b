import ClusterHealth
import EventRecord
import Foundation
import MetricsServer
import NodeReplica
import RaftCore
import Synchronization
import WatchList

/// Records an event for each operator command that succeeds or whose outcome is unknown, unless it is a dry run or its handler calls
/// `affectsNothing`. Every route except `GET` routes counts as a command, so a newly added command is recorded automatically.
struct CommandEvents: Sendable {
    let admin: AdminRoutes
    let member: String

    /// Holds what the current request's handler has reported through `affects` or `affectsNothing`.
    private final class Affected: Sendable {
        let names: Mutex<[String]?> = Mutex(nil)
        let isNothing: Mutex<Bool> = Mutex(false)
    }

    private static let affected: TaskLocal<Affected?> = TaskLocal(wrappedValue: nil)
    /// The event's wording for each route. A route that is missing here is recorded by its method and path.
    private static let words: [String: String] = [
        "POST members": "added", "DELETE members": "removed", "POST members/replace": "replaced", "POST members/promote": "promoted",
        "POST members/demote": "demoted", "POST members/maintenance": "maintenance started",
        "DELETE members/maintenance": "maintenance ended",
        "POST maintenance/planned": "maintenance planned", "DELETE maintenance/planned": "planned maintenance cancelled",
        "POST leadership": "leadership transferred", "POST alerts/test": "test alert sent", "POST alerts/silences": "silenced",
        "DELETE alerts/silences": "silence ended", "POST targets": "target list applied", "DELETE targets/sources": "source dropped",
        "POST notices": "notice added", "DELETE notices": "notice ended", "POST /-/reload": "reload requested",
    ]
    private static let maximumUserScalars: Int = 64

    /// Sets the names in the current command's event. A handler calls this if it changes only some of what its request selects.
    static func affects(_ names: [String]) {
        guard let present = affected.get() else { return }
        present.names.withLock { $0 = Set(names).sorted() }
    }

    /// Suppresses the current command's event. A handler calls this if its request cannot change anything.
    static func affectsNothing() {
        guard let present = affected.get() else { return }
        present.isNothing.withLock { $0 = true }
    }

    /// Wraps a route so that its commands are recorded as events. The route is returned unchanged if it is a `GET` route, or if event
    /// recording is turned off.
    ///
    /// - Parameter isTrusted: whether only operators reach the route, so that the client may say who its user is.
    func recording(_ route: Route, isTrusted: Bool = true) -> Route {
        guard route.method != .get, let inbox = admin.driver.events else { return route }
        let command: String = "\(route.method.rawValue) \(route.path.trimmingPrefix("/api/v1/"))"
        return Route(route.method, route.path, label: route.label, admission: route.admission, workload: route.workload) { request in
            // Look up the subjects and their keys before the command runs, because it may remove them.
            let selected: [String] = isTrusted ? subjects(of: request) : []
            let reason: String? = isTrusted ? quotation(of: request) : nil
            let time: Int64 = SystemClock.wall().milliseconds
            let affected: Affected = Affected()
            let response: WebResponse = try await Self.affected.withValue(affected) { try await route.handler(request) }
            let isDryRun: Bool = command == "POST targets" && request.queryValue("dry-run") == "true"
            guard response.status == 200 || response.status == 504, !isDryRun, !affected.isNothing.withLock({ $0 }) else { return response }
            let user: String = isTrusted ? Self.user(of: request) : "a web client"
            let doubt: String = response.status == 504 ? ", with an unknown outcome" : ""
            let summary: String = "\(Self.words[command] ?? command) by \(user) on \(member)\(doubt)" + (reason.map { ": \"\($0)\"" } ?? "")
            let names: [String] = affected.names.withLock { $0 } ?? selected
            inbox.add([RecordedEvent(.command, of: names, summary, fields: ["user": user], at: time)])
            return response
        }
    }

    private static func user(of request: WebRequest) -> String {
        let name: String = request.header("X-Quorum-User")?.removingPercentEncoding ?? request.queryValue("author") ?? ""
        return name.isEmpty ? "an unnamed user" : String(name.unicodeScalars.prefix(maximumUserScalars))
    }

    /// The words that the event quotes. They are stored masked, because the event outlives the target whose key they may have.
    private func quotation(of request: WebRequest) -> String? {
        let words: String? = request.queryValue("reason") ?? request.queryValue("text")
        return words.map(admin.driver.snapshot.view.targetSet.masking(prose:)) ?? request.queryValue("source")?.published
    }

    private func subjects(of request: WebRequest) -> [String] {
        let named: String? = request.queryValue("member") ?? request.queryValue("to")
        return (try? admin.maintained(request).names) ?? [named?.published].compactMap(\.self)
    }
}
