/// Any text as a YAML scalar between double quotes.
func yamlText(_ text: String) -> String {
    let scalars: [String] = text.unicodeScalars.map { scalar in
        if scalar == "\"" || scalar == "\\" { return "\\" + String(scalar) }
        // YAML refuses some characters, and reads others as the end of a line.
        guard [.control, .format, .lineSeparator, .paragraphSeparator, .unassigned].contains(scalar.properties.generalCategory) else {
            return String(scalar)
        }
        let digits: String = String(scalar.value, radix: 16)
        return "\\U" + String(repeating: "0", count: 8 - digits.count) + digits
    }
    return "\"" + scalars.joined() + "\""
}
