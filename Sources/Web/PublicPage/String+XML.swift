import StatusDocuments

extension String {
    /// The text as the content of an XML element, on one line.
    var xmlText: String {
        printable.unicodeScalars.map { scalar -> String in
            // XML cannot represent U+FFFE and U+FFFF.
            if (0xFFFE...0xFFFF).contains(scalar.value) { return "?" }
            return "<>&".unicodeScalars.contains(scalar) ? "&#\(scalar.value);" : String(scalar)
        }.joined()
    }
}
