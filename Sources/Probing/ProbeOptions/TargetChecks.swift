public import ClusterHealth
import Diagnostics
import DocumentFiles
public import JSONConditions
public import RegularExpressions

/// What a target's labels say about its request and a healthy response. Where a property is nil, the target's module decides.
///
///     let checks = TargetChecks([Target.Label(name: "quorum_status", value: "200-299,401")])
public struct TargetChecks: Sendable {
    public private(set) var statuses: StatusCodes?
    public private(set) var body: String?
    public private(set) var forbiddenBody: String?
    public private(set) var json: (text: String, condition: JSONCondition)?
    public private(set) var followsRedirects: Bool?
    public private(set) var skipsVerification: Bool?
    public private(set) var request: LabelledRequest = LabelledRequest()
    public private(set) var lookup: LabelledLookup = LabelledLookup()
    /// One error for each label with a bad value. Such a label sets no check.
    public private(set) var errors: [String] = []

    public init(_ labels: [Target.Label] = [], patterns: PatternBudget = PatternBudget()) {
        // The type of the DNS records decides how the answers are read.
        for label in labels.filter({ $0.check == .dnsType }) + labels.filter({ $0.check != .dnsType }) {
            if let error = Self.error(ofStandIn: label) {
                errors.append(error)
                continue
            }
            guard let check = label.check, let flaw = take(label.value, for: check, patterns) else { continue }
            guard !check.isSecret else {
                errors.append("the label \(label.name) is not usable, because \(flaw)")
                continue
            }
            let keys: [Secret] = Redaction.keys(in: label.value, rule: .check).map(Secret.init)
            errors.append("the label \(label.name) is \(Redaction.check(label.value).quoted); \(Secret.masking(keys, in: flaw))")
        }
    }

    /// Why an imported check cannot reach the probers as it is written.
    public enum Defect: String, CaseIterable, Sendable {
        case tooLong = " is too long"
        case mistyped = " is mistyped"
        case notImportable = " is allowed only in a target file, and not on an imported target"
    }

    /// Returns the label that stands for a defective check. Probers must refuse this label, but any text is a valid `quorum_body`. So it is
    /// always an invalid `quorum_status`, which probers of all versions refuse.
    public static func standIn(for name: String, _ defect: Defect) -> Target.Label {
        Target.Label(name: Target.Check.status.rawValue, value: name + defect.rawValue)
    }

    /// What is wrong with the check that a label stands for; nil unless the label is a stand-in.
    public static func error(ofStandIn label: Target.Label) -> String? {
        guard label.check == .status, let defect = Defect.allCases.first(where: { label.value.hasSuffix($0.rawValue) }) else { return nil }
        return "the label \(label.value.dropLast(defect.rawValue.count).description.quoted)\(defect.rawValue)"
    }

    /// The error about an imported target's label that only a target file may have; nil for any other label. An import by version 2.0 has
    /// the label itself instead of its stand-in.
    public static func error(ofImporting label: Target.Label) -> String? {
        let shown: Target.Label = label.check?.isImportable == false ? standIn(for: label.name, .notImportable) : label
        return shown.value.hasSuffix(Defect.notImportable.rawValue) ? error(ofStandIn: shown) : nil
    }

    /// Parses a label's value and stores it as the given check. Returns what is wrong with the value, or nil if it is valid.
    private mutating func take(_ value: String, for check: Target.Check, _ patterns: PatternBudget) -> String? {
        guard value.utf8.count <= Target.Check.maximumBytes else { return "it has more than \(Target.Check.maximumBytes) bytes" }
        let flag: Bool? = Bool(value.lowercased())
        switch check {
        case .status:
            statuses = StatusCodes(value)
            return statuses == nil ? #"allowed: codes and ranges, such as 401 or "200-299,401""# : nil
        case .body: body = value
        case .forbiddenBody: forbiddenBody = value
        case .json:
            do {
                let condition: JSONCondition = try JSONCondition(value, patterns: patterns)
                guard condition.mayBeBoolean else { return "it is neither true nor false, so compare it with something" }
                json = (value, condition)
            } catch {
                return error.description
            }
        case .followsRedirects: followsRedirects = flag
        case .skipsVerification: skipsVerification = flag
        case .method: return request.take(method: value)
        case .requestBody: request.body = Secret(value)
        case .headers: return request.take(headers: value)
        case .dnsType: return lookup.take(type: value)
        case .dnsServer: return lookup.take(server: value)
        case .dnsAnswer: return lookup.take(answers: value)
        }
        return flag == nil && [.followsRedirects, .skipsVerification].contains(check) ? "allowed: true, false" : nil
    }
}
