import Glibc

/// A command's help page. `packaging/manual` parses this layout: the headings, and the names that are indented by two spaces.
struct HelpPage {
    let path: CommandPath
    var showsHidden: Bool = false
    /// The width at which the help wraps. Lines are shorter than this, unless a single word is too long.
    var width: Int = HelpPage.terminalWidth

    private typealias Row = (label: String, text: String)

    private static let labelWidth: Int = 26
    /// A usage line with more parameters than this omits the optional options.
    private static let longestUsage: Int = 12

    var text: String {
        let configuration: CommandConfiguration = path.command.configuration
        let parameters: [Parameter] = path.command.init().parameters
        var options: [Row] = parameters.filter { $0.kind != .argument }.map { ($0.label, $0.explanation) }
        if path.program.configuration.version != nil { options.append((BuiltInFlags.version.flag, BuiltInFlags.version.help)) }
        options.append(("-h, " + BuiltInFlags.help.flag, BuiltInFlags.help.help))
        let commands: [Row] = (showsHidden ? path.children : path.displayedChildren).map { child in
            (child.command.name + (child.names == path.defaultChild?.names ? " (default)" : ""), child.command.configuration.abstract)
        }
        let helpCommand: String = ([path.program.name, "help"] + path.names.dropFirst()).joined(separator: " ")
        let paragraphs: [String] = [
            configuration.abstract.isEmpty ? "" : wrapped("OVERVIEW: " + configuration.abstract),
            wrapped(configuration.discussion),
            "USAGE: " + usage,
            section("ARGUMENTS", parameters.filter { $0.kind == .argument }.map { ($0.label, $0.explanation) }),
            section("OPTIONS", options),
            section("SUBCOMMANDS", commands),
        ]
        let last: String = path.isGroup ? "\n  See '\(helpCommand) <subcommand>' for detailed help." : ""
        return paragraphs.filter { !$0.isEmpty }.joined(separator: "\n\n") + "\n" + last
    }

    var usage: String {
        if let usage = path.command.configuration.usage { return usage }
        guard !path.isGroup else { return path.text + " <subcommand>" }
        let all: [Parameter] = path.command.init().parameters
        let brief: [String] = ["[<options>]"] + all.filter { $0.kind == .argument || $0.slot.isRequired }.map(\.synopsis)
        return (path.names + (all.count > Self.longestUsage ? brief : all.map(\.synopsis))).joined(separator: " ")
    }

    private func section(_ title: String, _ rows: [Row]) -> String {
        let lines: [String] = rows.map { row in
            let label: String = "  " + row.label
            let text: String = wrapped(row.text, indent: Self.labelWidth)
            return label.count < Self.labelWidth ? label + text.dropFirst(label.count) : label + "\n" + text
        }
        return rows.isEmpty ? "" : ([title + ":"] + lines).joined(separator: "\n")
    }

    /// Wraps a text to `width`, and keeps the text's own lines and their indentation.
    private func wrapped(_ text: String, indent: Int = 0) -> String {
        var lines: [Substring] = []
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            for (position, word) in line.split(separator: " ", omittingEmptySubsequences: false).enumerated() {
                if position > 0, let last = lines.last, indent + last.count + 1 + word.count < width {
                    lines[lines.count - 1] += " " + word
                } else {
                    lines.append(word)
                }
            }
        }
        return lines.map { $0.isEmpty ? "" : String(repeating: " ", count: indent) + $0 }.joined(separator: "\n")
    }

    private static var terminalWidth: Int {
        if let text = unsafe getenv("COLUMNS"), let columns = Int(unsafe String(cString: text)), columns > 0 { return columns }
        var size: winsize = winsize()
        return unsafe ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 0 ? Int(size.ws_col) : 80
    }
}
