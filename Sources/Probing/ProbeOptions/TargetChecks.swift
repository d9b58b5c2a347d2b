public import ClusterHealth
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
            if label.check == .status, label.value.hasSuffix(Self.tooLong) {
                errors.append("the label \(label.value.dropLast(Self.tooLong.count).description.quoted)\(Self.tooLong)")
                continue
            }
            guard let check = label.check, let flaw = take(label.value, for: check, patterns) else { continue }
            errors.append("the label \(label.name) is \(label.value.quoted); \(flaw)")
        }
    }

    private static let tooLong: String = " is too long"

    /// Returns the label that replaces a check whose value is too long to be replicated. Probers must refuse this label, but any text is a
    /// valid `quorum_body`. So the replacement is always an invalid `quorum_status`, which probers of all versions refuse.
    public static func standIn(for check: Target.Check) -> Target.Label {
        Target.Label(name: Target.Check.status.rawValue, value: check.rawValue + tooLong)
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
