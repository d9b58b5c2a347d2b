/// Finds the known name that is closest to a misspelt one.
public enum NearestName {
    /// More edits than this are no misspelling, however long the name is.
    private static let mostEdits: Int = 8

    /// Returns the candidate that ends in `.name` or `-name`, if exactly one does. Otherwise returns the candidate with the smallest edit
    /// distance from `name`, or nil if that candidate is too different for a useful guess.
    public static func of(_ name: String, among candidates: [String]) -> String? {
        let tails: [String] = ["." + name, "-" + name]
        let byTail = candidates.filter { candidate in tails.contains { candidate.hasSuffix($0) } }
        if byTail.count == 1 { return byTail.first }
        let wanted: [Unicode.Scalar] = scalars(of: name)
        var nearest: (candidate: String, edits: Int)?
        for candidate in candidates {
            // Only a candidate that is nearer than the nearest so far matters, which lets most comparisons end early.
            let limit: Int = nearest.map { $0.edits - 1 } ?? min(max(2, wanted.count / 3), mostEdits)
            if let count = edits(from: wanted[...], to: scalars(of: candidate)[...], atMost: limit) { nearest = (candidate, count) }
        }
        return nearest.flatMap { $0.edits < $0.candidate.count ? $0.candidate : nil }
    }

    /// Returns `; did you mean X?` for the end of an error message, or an empty string if no candidate is close.
    public static func suggestion(_ name: String, among candidates: [String]) -> String {
        of(name, among: candidates).map { "; did you mean \($0)?" } ?? ""
    }

    /// Levenshtein's distance, over at most 128 characters of each.
    public static func edits(from first: String, to second: String) -> Int {
        edits(from: scalars(of: first)[...], to: scalars(of: second)[...], atMost: .max) ?? .max
    }

    private static func scalars(of text: String) -> [Unicode.Scalar] { Array(text.unicodeScalars.prefix(128)) }

    /// Nil if the distance exceeds `limit`.
    private static func edits(from first: ArraySlice<Unicode.Scalar>, to second: ArraySlice<Unicode.Scalar>, atMost limit: Int) -> Int? {
        guard abs(first.count - second.count) <= limit else { return nil }
        // A common beginning or end needs no edit.
        let head: Int = zip(first, second).prefix { $0 == $1 }.count
        let tail: Int = zip(first.dropFirst(head).reversed(), second.dropFirst(head).reversed()).prefix { $0 == $1 }.count
        let others: ArraySlice<Unicode.Scalar> = second.dropFirst(head).dropLast(tail)
        var distances: [Int] = Array(0...others.count)
        for (row, scalar) in first.dropFirst(head).dropLast(tail).enumerated() {
            var diagonal: Int = distances[0]
            distances[0] = row + 1
            for (column, other) in others.enumerated() {
                let replaced: Int = diagonal + (scalar == other ? 0 : 1)
                diagonal = distances[column + 1]
                distances[column + 1] = min(replaced, diagonal + 1, distances[column] + 1)
            }
            guard distances.contains(where: { $0 <= limit }) else { return nil }
        }
        return distances[others.count] <= limit ? distances[others.count] : nil
    }
}
