import ClusterHealth
import Diagnostics

extension Documents {
    /// The positions of the targets that a question selects, worst state first.
    ///
    /// Each word of the search must occur in a target's name, title, address or label values. The web port searches only what it publishes.
    /// Otherwise any client could find out a token, letter by letter.
    func positions(selectedBy question: TargetsQuestion, in reading: ViewReading) -> [Int] {
        let filtered: [Int] = reading.overview.positions(matching: question.filter)
        let text: String = question.words.joined(separator: " ")
        let searched: String = revealsSecrets ? text : Redaction.text(text)
        let words: [[UInt8]] = searched.split(separator: " ").map { $0.utf8.map(foldingCase) }
        guard !words.isEmpty else { return filtered }
        return filtered.filter { position in
            let status: TargetStatus = reading[position]
            let shown: PublishedTarget = status.published
            var texts: [String] = [shown.name, status.title, shown.address] + shown.labels.map(\.value)
            if revealsSecrets { texts.append(status.target.address) }
            return words.allSatisfy { word in texts.contains { $0.contains(folded: word) } }
        }
    }
}

@inline(__always)
private func foldingCase(_ byte: UInt8) -> UInt8 { (0x41...0x5A).contains(byte) ? byte | 0x20 : byte }

extension String {
    /// A case-insensitive search for ASCII letters only. It is faster than `contains`, which compares Unicode characters.
    fileprivate func contains(folded word: [UInt8]) -> Bool {
        let bytes = utf8.span
        guard bytes.count >= word.count else { return false }
        for start in 0...bytes.count - word.count {
            var length = 0
            while length < word.count, foldingCase(bytes[start + length]) == word[length] { length += 1 }
            if length == word.count { return true }
        }
        return false
    }
}
