import Glibc

/// Colours text for a terminal. Colour only emphasises what the words already say, so no information is lost without it.
package struct TextColour {
    /// Whether colours are written at all.
    package let isOn: Bool

    package init(isOn: Bool) { self.isOn = isOn }

    /// Turns colours on if standard output is a terminal, unless `NO_COLOR` is set.
    /// - Parameters:
    ///   - environment: all variables.
    ///   - isatty: 1 for a descriptor that is a terminal.
    package static func standard(_ environment: [String: String], isatty: (CInt) -> CInt = Glibc.isatty) -> TextColour {
        TextColour(isOn: isatty(1) == 1 && environment["NO_COLOR", default: ""].isEmpty)
    }

    /// The text in the colour of a level of `HeadlineDocument`.
    package func text(_ text: String, level: String) -> String {
        switch level {
        case "ok": paint(text, "32")
        case "notice": paint(text, "34")
        case "warning": paint(text, "33")
        case "critical": paint(text, "31")
        default: text
        }
    }

    /// The text in bold letters.
    package func bold(_ text: String) -> String { paint(text, "1") }

    private func paint(_ text: String, _ code: String) -> String { isOn ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text }
}

/// Text in columns.
package enum TextColumns {
    /// Pads every cell but the last of a row to the width of its column.
    package static func lines(_ rows: [[String]]) -> [String] {
        let widths = (rows.first ?? []).indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
        return rows.map { row in
            var line = zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }.joined(separator: "  ")
            while line.hasSuffix(" ") { line.removeLast() }
            return line
        }
    }
}
