import StatusDocuments

/// Control characters that a terminal would obey.
package let hostile = "1\u{1B}]0;x\u{7}\u{9B}2J\n\u{202E}"

package func isText(_ lines: [String]) -> Bool { lines.allSatisfy { !$0.unicodeScalars.contains(where: \.isControl) } }
