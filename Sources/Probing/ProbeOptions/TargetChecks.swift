public import ClusterHealth
import Diagnostics
import DocumentFiles
public import JSONConditions
public import RegularExpressions

/// What a target's labels say about a healthy response. Where a property is nil, the target's module decides.
///
///     let checks = TargetChecks([Target.Label(name: "quorum_status", value: "200-299,401")])
public struct TargetChecks: Sendable {
    public private(set) var statuses: StatusCodes?
    public private(set) var body: String?
    public private(set) var forbiddenBody: String?
    public private(set) var json: (text: String, condition: JSONCondition)?
    public private(set) var followsRedirects: Bool?
    public private(set) var skipsVerification: Bool?
    /// One error for each label with a bad value. Such a label sets no check.
    public private(set) var errors: [String] = []

    public init(_ labels: [Target.Label] = [], patterns: PatternBudget = PatternBudget()) {
        for label in labels {
            if let error = Self.error(ofStandIn: label) {
                errors.append(error)
                continue
            }
            guard let check = label.check, let flaw = take(label.value, for: check, patterns) else { continue }
            let keys: [Secret] = Redaction.keys(in: label.value, rule: .check).map(Secret.init)
            errors.append("the label \(label.name) is \(Redaction.check(label.value).quoted); \(Secret.masking(keys, in: flaw))")
        }
    }

    /// Why an imported check cannot reach the probers as it is written.
    public enum Defect: String, CaseIterable, Sendable {
        case tooLong = " is too long"
        case mistyped = " is mistyped"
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

    /// Parses a label's value and stores it as the given check. Returns what is wrong with the value, or nil if it is valid.
    private mutating func take(_ value: String, for check: Target.Check, _ patterns: PatternBudget) -> String? {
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
        }
        return flag == nil && [.followsRedirects, .skipsVerification].contains(check) ? "allowed: true, false" : nil
    }
}
