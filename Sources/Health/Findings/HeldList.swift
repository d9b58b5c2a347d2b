public import ClusterHealth
import Diagnostics
public import StatusDocuments

/// What a node holds back of its target files.
public struct HeldList: Equatable, Sendable {
    public let document: HeldListDocument
    private let held: ListDifference

    /// The first of a finding's names if a file is read-only. The other names are those of targets.
    static let readOnlyMark: String = "read-only"

    public init(_ held: ListDifference, files: [String], wouldRemove: Int, isReadOnly: Bool) {
        self.held = held
        document = HeldListDocument(files: files, wouldRemove: wouldRemove, isReadOnly: isReadOnly)
    }

    /// What is held and why, and the two ways to resolve that.
    public var explanation: String { "It is no edit of the active list, and would \(held.phrase). \(document.remedies)" }

    public func finding(of member: String) -> Finding {
        let mark: [String] = document.isReadOnly == true ? [Self.readOnlyMark] : []
        return Finding(.listHeld, of: member, count: held.count, names: mark + held.activeNames, cause: explanation)
    }
}

extension ListDifference {
    /// The finding about files that differ from the active list, although nothing is held. Nil if they are equal.
    public func finding(of member: String) -> Finding? {
        count == 0 ? nil : Finding(.listDiffers, of: member, count: count, names: activeNames, cause: "Applying it would \(phrase)")
    }

    /// The names that a finding may send to other nodes, because the view has them.
    fileprivate var activeNames: [String] { removed + changed }

    /// For example, `remove 2 targets (db1:5432 and db2:5432) and add 1 target (shop)`.
    fileprivate var phrase: String {
        let parts: [(verb: String, names: [String])] = [("remove", removed), ("change", changed), ("add", added)]
        return Words.list(
            parts.filter { !$0.names.isEmpty }.map { verb, names in
                let shown: String = Finding.someTargets(names.prefix(5).map(Redaction.text), of: names.count)
                return "\(verb) \(Words.number(names.count)) target\(names.count == 1 ? "" : "s") (\(shown))"
            })
    }
}

extension Finding {
    /// The names, and how many more targets there are.
    static func someTargets(_ names: [String], of count: Int) -> String {
        Words.list(names.map(Words.shortened) + (count > names.count ? ["\(Words.number(count - names.count)) more"] : []))
    }

    /// For a finding about a member's list, a sentence with the targets that it names, followed by a space. Empty if it names none.
    var concernedTargets: String {
        let shown: [String] = names.filter { $0 != HeldList.readOnlyMark }
        return shown.isEmpty ? "" : "This concerns \(Self.someTargets(shown, of: count)). "
    }
}
