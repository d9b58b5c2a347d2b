/// Finds the known name that is closest to a misspelt one.
public enum NearestName {
    /// Returns the candidate that ends in `.name` or `-name`, if exactly one does. Otherwise returns the candidate with the smallest edit
    /// distance from `name`, or nil if that candidate is too different for a useful guess.
    public static func of(_ name: String, among candidates: [String]) -> String? {
        let limit = max(2, name.count / 3)
        let byTail = candidates.filter { $0.hasSuffix("." + name) || $0.hasSuffix("-" + name) }
        if byTail.count == 1 { return byTail.first }
        let nearest = candidates.map { (candidate: $0, edits: edits(from: name, to: $0)) }.min { $0.edits < $1.edits }
        return nearest.flatMap { $0.edits <= limit && $0.edits < $0.candidate.count ? $0.candidate : nil }
    }

    /// Returns `; did you mean X?` for the end of an error message, or an empty string if no candidate is close.
    public static func suggestion(_ name: String, among candidates: [String]) -> String {
        of(name, among: candidates).map { "; did you mean \($0)?" } ?? ""
    }

    /// Levenshtein's distance, over at most 128 characters of each.
    public static func edits(from first: String, to second: String) -> Int {
        let first = Array(first.prefix(128))
        let second = Array(second.prefix(128))
        var previous = Array(0...second.count)
        for (row, character) in first.enumerated() {
            var current = [row + 1]
            for (column, other) in second.enumerated() {
                let replaced = previous[column] + (character == other ? 0 : 1)
                current.append(min(replaced, previous[column + 1] + 1, current[column] + 1))
            }
            previous = current
        }
        return previous.last ?? 0
    }
}
