import DocumentFiles
import RegularExpressions

/// The `metric_relabel_configs` of a server's jobs, which `/api/v1/targets` leaves out.
///
///     settings.relabelling = settings.relabelling.reading(status: 200, body: body)
///
/// When a request fails, the rules that were read last stay in use. Don't call `reading` on an event loop.
public struct MetricRelabelling: Sendable {
    /// The rules by job name; nil until a configuration is read.
    private var jobs: [String: Job]?
    /// The hash of the response that `jobs` is from.
    private var digest: Int?
    /// Why the latest request gave no rules.
    private var failure: String?
    private var isRouteMissing: Bool = false

    /// The API path to append to the server's URL.
    public static let path: String = "/api/v1/status/config"
    public static let maximumResponseBytes: Int = 64 << 20

    struct Job: Sendable {
        var rules: [RelabelRule] = []
        /// A warning that says why the labels from `rules` may differ from Prometheus's.
        var doubt: String?
        /// Whether the job's rules could not be read yet, but may be later. Until then, already imported targets keep their labels.
        var isPending: Bool = false
    }

    public init() {}

    public func reading(status: Int, body: [UInt8]) -> MetricRelabelling {
        var next: MetricRelabelling = self
        var hasher: Hasher = Hasher()
        next.isRouteMissing = [404, 405, 501].contains(status)
        next.failure = status == 200 ? nil : "status \(status)"
        unsafe body.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
        let digest: Int = hasher.finalize()
        guard status == 200, digest != self.digest else { return next }
        if let jobs = Self.jobs(in: body) {
            next.jobs = jobs
            next.digest = digest
        } else {
            next.fail("it has no configuration")
        }
        return next
    }

    /// Records that the request for the server's configuration has failed. The rules that were read last stay in use.
    ///
    /// - Parameter cause: why the request failed, without secrets.
    public mutating func fail(_ cause: String) { failure = cause }

    func job(_ name: String) -> Job {
        guard let failure else {
            return jobs.map { $0[name] ?? Job(doubt: "its metric_relabel_configs are not applied, because \(Self.path) lacks the job") }
                ?? Job()
        }
        guard jobs?[name] == nil, isRouteMissing else {
            let doubt: String = "its last labels stay, because its metric_relabel_configs cannot be read from \(Self.path): \(failure)"
            return Job(rules: jobs?[name]?.rules ?? [], doubt: doubt, isPending: jobs?[name] == nil)
        }
        return Job(doubt: "its metric_relabel_configs are not applied, because the server has no \(Self.path)")
    }

    private static func jobs(in body: [UInt8]) -> [String: Job]? {
        guard let text = (try? JSONReader.read(body))?["data"]?["yaml"]?.text, let root = try? YAMLReader.read(Array(text.utf8)).root else {
            return nil
        }
        let spellsOutDefaults: Bool = root["global"]?["evaluation_interval"] != nil && root["global"]?["scrape_timeout"] != nil
        var jobs: [String: Job] = [:]
        var patterns: [String: RegularExpression] = [:]
        for node in root["scrape_configs"]?.elements ?? [] {
            var job: Job = Job()
            for rule in node["metric_relabel_configs"]?.elements ?? [] {
                do {
                    if let rule = try RelabelRule(rule, spellsOutDefaults: spellsOutDefaults, patterns: &patterns) {
                        job.rules.append(rule)
                    }
                } catch {
                    job.doubt = "a \(error.action.quoted) rule of its metric_relabel_configs is not applied"
                }
            }
            jobs[node["job_name"]?.text ?? ""] = job
        }
        return jobs
    }
}
