extension OptionTable {
    /// Renders the help of all options, wrapped to `width` columns. The options are grouped under headings by the first part of their key.
    public static func helpText(width: Int = 100) -> String {
        var section = ""
        return all.map { option in
            let example =
                option.shape == .boolean ? option.flag.replacingPrefix("--", by: "--[no-]") : option.flag + " " + option.placeholder
            let defaultText = option.defaultText == "none" ? "" : " (default: \(option.defaultText))"
            let words = option.help.filter { $0 != "`" } + defaultText
            let paragraph = "  " + example + "\n" + wrapped(words, width: max(width, 40), indent: 8)
            let first = String(option.key.prefix { $0 != "." })
            guard first != section else { return paragraph }
            defer { section = first }
            return (section.isEmpty ? "" : "\n") + first.uppercased() + "\n" + paragraph
        }.joined(separator: "\n")
    }

    /// All options as a table for `docs/options.md`, one row each.
    public static var markdownTable: String {
        let head = ["| flag, and key in the file | variable | default | |", "| --- | --- | --- | --- |"]
        let rows = all.map { option in
            let isDerived = option.defaultText.contains(" ") || option.defaultText == "none"
            let shown = isDerived ? option.defaultText : "`\(option.defaultText)`"
            let repeated = option.shape == .repeatable ? " (repeatable)" : ""
            return "| `\(option.flag)`\(repeated) | `\(option.variable)` | \(shown) | \(option.help) |"
        }
        return (head + rows).joined(separator: "\n")
    }

    private static func wrapped(_ text: String, width: Int, indent: Int) -> String {
        let margin = String(repeating: " ", count: indent)
        var lines: [String] = []
        for word in text.split(separator: " ") {
            if let last = lines.last, last.count + 1 + word.count <= width {
                lines[lines.count - 1] += " " + word
            } else {
                lines.append(margin + word)
            }
        }
        return lines.joined(separator: "\n")
    }
}

extension String {
    fileprivate func replacingPrefix(_ prefix: String, by other: String) -> String {
        hasPrefix(prefix) ? other + dropFirst(prefix.count) : self
    }
}
