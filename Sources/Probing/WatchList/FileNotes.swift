import DocumentFiles

/// The mistakes and warnings about one file.
struct FileNotes {
    private let path: String
    private(set) var mistakes = NoteLines()
    private(set) var warnings = NoteLines()
    /// The warnings about what has no effect.
    private(set) var ignored: NoteLines = NoteLines()

    /// - Parameter path: as the user would write it.
    init(path: String) { self.path = path }

    /// The list cannot be used.
    mutating func refuse(_ place: TextPlace, _ text: @autoclosure () -> String) { mistakes.add(at(place), text()) }

    /// The list can be used, but differs from what its writer may expect.
    mutating func warn(_ place: TextPlace, _ text: @autoclosure () -> String) { warnings.add(at(place), text()) }

    /// The list can be used, but its writer has asked for something that has no effect.
    mutating func ignore(_ place: TextPlace, _ text: @autoclosure () -> String) {
        warn(place, text())
        ignored.add(at(place), text())
    }

    /// `path:line:column`, or the path alone.
    func at(_ place: TextPlace?) -> String { place.map { "\(path):\($0.line):\($0.column)" } ?? path }
}

/// Lines for an operator: the first ones, and the number of the others.
struct NoteLines {
    static let maximumLines = 20

    private var first: [String] = []
    private var texts: Set<String> = []
    private var more = 0

    var isEmpty: Bool { first.isEmpty }
    var count: Int { first.count + more }

    /// The same text about several places is one line.
    mutating func add(_ place: String, _ makeText: @autoclosure () -> String) {
        guard first.count < Self.maximumLines else {
            more += 1
            return
        }
        let text = makeText()
        guard texts.insert(text).inserted else { return }
        first.append("\(place): \(text)")
    }

    mutating func add(_ other: NoteLines) {
        let room = Self.maximumLines - first.count
        first += other.first.prefix(room)
        more += other.more + max(0, other.first.count - room)
    }

    var lines: [String] { more == 0 ? first : first + ["and \(more) more"] }
}
