import DocumentFiles
import Redaction

/// The edits in a directory of version 0.3 that setup.yml cannot express.
struct LostEdits {
    let directory: SetupDirectory
    private var lines: [String] = []

    private static let maximumLines: Int = 40

    init(directory: SetupDirectory) { self.directory = directory }

    mutating func add(_ path: String, _ text: String) { add("\(directory.shown(path)): \(text)") }

    /// Records one line of a file as a lost edit, with its secrets masked.
    ///
    /// - Parameter text: what to say if the file has no such line.
    mutating func add(_ path: String, line number: Int, orElse text: String = "something was removed") {
        guard case .success(let all) = Result(catching: { try lines(of: path) }), all.indices.contains(number - 1) else {
            return add(path, text)
        }
        add("\(directory.shown(path)):\(number): \(LostEdits.masked(all[number - 1]))")
    }

    /// Compares a file with its original, and adds the differing lines as lost edits. Comments are ignored.
    ///
    /// - Parameter former: the fingerprints of an earlier version of the original, both as a whole and line by line.
    mutating func compare(_ path: String, with original: String, former: (whole: String, lines: [String])? = nil) throws(SetupError) {
        guard directory.has(path) else { return }
        let (actual, expected): ([String], [String]) = (try lines(of: path), LostEdits.split(original))
        func counts(_ line: String) -> Bool { !line.isEmpty && !line.hasPrefix("#") }
        let code: [String] = actual.filter(counts)
        guard code != expected.filter(counts), fingerprint(Array(code.joined(separator: "\n").utf8)) != former?.whole else { return }
        let (known, kept): (Set<String>, Set<String>) = (Set(expected), Set(actual))
        let new: [(offset: Int, element: String)] = actual.enumerated().filter {
            counts($0.element) && !known.contains($0.element) && former?.lines.contains(fingerprint(Array($0.element.utf8))) != true
        }
        for line in new { add("\(directory.shown(path)):\(line.offset + 1): \(LostEdits.masked(line.element))") }
        guard new.isEmpty else { return }
        let gone: [String] = former != nil ? [] : expected.filter { counts($0) && !kept.contains($0) }
        for line in gone { add(path, "lacks: " + LostEdits.masked(line)) }
        if gone.isEmpty { add(path, "lines were moved, repeated or removed") }
    }

    func refuse() throws(SetupError) {
        guard !lines.isEmpty else { return }
        let rest: [String] = lines.count > LostEdits.maximumLines ? ["and \(lines.count - LostEdits.maximumLines) more"] : []
        throw SetupError(
            (["these edits cannot be carried over to setup.yml:"] + (lines.prefix(LostEdits.maximumLines) + rest).map { "  " + $0 } + [
                "Undo them, or make the machines' files the same, and try again. Nothing was written."
            ]).joined(separator: "\n"))
    }

    private mutating func add(_ line: String) { if !lines.contains(line) { lines.append(line) } }

    private func lines(of path: String) throws(SetupError) -> [String] {
        let bytes: [UInt8] = try directory.read(path) ?? []
        do throws(ListProblem) {
            return LostEdits.split(String(decoding: try ListFile.decoded(bytes), as: UTF8.self))
        } catch {
            throw SetupError("\(directory.shown(path)): \(error.text)")
        }
    }

    /// Splits a text into lines, and removes their indentation.
    private static func split(_ text: String) -> [String] {
        text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map { line in
            String(decoding: line.drop { $0 == 0x20 }.filter { $0 != 0x0D }, as: UTF8.self)
        }
    }

    /// Masks a line for a message: hides a URL's user and path, and the value of a key that may be secret.
    private static func masked(_ line: String) -> String {
        let shown: String = String(
            Redaction.text(line).prefix(200).filter { $0.unicodeScalars.allSatisfy { $0.properties.generalCategory != .control } })
        return shown.replacing(/(?i)(key|password|secret|token|credentials)(["']?\s*:\s).*/) { "\($0.1)\($0.2)xxxxx" }
            .replacing(/:\/\/(?:[^\/\s]*@)?([^\/\s?"']*)[^\s"']*/) { "://\($0.1)/…" }
    }
}
