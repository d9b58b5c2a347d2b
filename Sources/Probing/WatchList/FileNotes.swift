import Diagnostics
import DocumentFiles
import RegularExpressions

/// The errors and warnings about one file.
struct FileNotes {
    private let path: String
    private(set) var errors = NoteLines()
    private(set) var warnings = NoteLines()
    /// Compiles the patterns in the file's conditions.
    let patterns: PatternBudget = .forTargetList()

    /// Creates empty notes for a file. Messages show `path`, so pass it as the user would write it.
    init(path: String) { self.path = path }

    /// Records an error that makes the list unusable.
    mutating func refuse(_ place: TextPlace, _ text: @autoclosure () -> String) { errors.add(.finding, at(place), text()) }

    /// Records a warning: the list can be used, but differs from what its writer may expect.
    mutating func warn(_ place: TextPlace, _ text: @autoclosure () -> String) { warnings.add(.advice, at(place), text()) }

    /// Records that an entry has no effect. The list can still be used.
    mutating func ignore(_ place: TextPlace, as level: Remark.Level = .finding, _ text: @autoclosure () -> String) {
        warnings.add(level, at(place), text())
    }

    func at(_ place: TextPlace?) -> Remark.Place {
        Remark.Place(path, line: place?.line ?? 0, column: place?.column ?? 0, hint: place?.hint)
    }
}

/// A bounded list of remarks for the operator. It keeps the first `maximumLines` of each level, and only counts the rest. The limit is per
/// level, so that mere advice cannot crowd out serious remarks.
struct NoteLines {
    static let maximumLines = 20

    private var first: [Remark] = []
    private var texts: Set<String> = []
    private var counts: [Remark.Level: Int] = [:]

    var isEmpty: Bool { first.isEmpty }

    func count(_ level: Remark.Level) -> Int { counts[level] ?? 0 }

    /// Adds a remark. A text that recurs at several positions is kept only once.
    mutating func add(_ level: Remark.Level, _ place: Remark.Place, _ makeText: @autoclosure () -> String) {
        if count(level) < Self.maximumLines {
            let text = makeText()
            guard texts.insert("\(level) \(text)").inserted else { return }
            first.append(Remark(level, at: place, text))
        }
        counts[level, default: 0] += 1
    }

    mutating func add(_ other: NoteLines) {
        for remark in other.first where first.count(where: { $0.level == remark.level }) < Self.maximumLines { first.append(remark) }
        counts.merge(other.counts, uniquingKeysWith: +)
    }

    var remarks: [Remark] {
        first
            + Remark.Level.allCases.filter { count($0) > Self.maximumLines }.map { Remark($0, "and \(count($0) - Self.maximumLines) more") }
    }
}
