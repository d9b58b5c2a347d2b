import Glibc
import SystemIO

/// The whole content of a kernel file, up to a size limit.
struct ProcFile {
    /// The file's path, which error messages name.
    let path: String
    let bytes: [UInt8]

    /// The size limit. No real `/proc` file that is read here comes near it on any machine.
    static let maximumBytes = 4 << 20

    /// - Throws: `ProbeError.unreadable` or `ProbeError.tooLarge`.
    init(_ path: String) throws(ProbeError) {
        self.path = path
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
        if descriptor < 0 { throw .unreadable(file: path, reason: systemReason(errno)) }
        defer { close(descriptor) }
        do {
            bytes = try readToEnd(descriptor, maximumBytes: ProcFile.maximumBytes)
        } catch {
            switch error {
            case .failed(let code): throw .unreadable(file: path, reason: systemReason(code))
            case .tooLarge: throw .tooLarge(file: path, maximumBytes: ProcFile.maximumBytes)
            }
        }
    }

    /// The file's non-empty lines, without their line feeds. The last line need not end with one.
    var lines: [ArraySlice<UInt8>] { bytes.split(separator: UInt8(ascii: "\n")) }

    /// The rest of the first line that starts with `word`, followed by a space or a tab.
    ///
    /// - Throws: `ProbeError.malformed` when there is none.
    func line(startingWith word: String) throws(ProbeError) -> ArraySlice<UInt8> {
        for line in lines where line.starts(with: word.utf8) {
            let rest = line.dropFirst(word.utf8.count)
            if let next = rest.first, isBlank(next) { return rest }
        }
        throw .malformed(path, expected: "a line \"\(word)\"", found: bytes)
    }

    /// A field as an unsigned decimal number.
    ///
    /// - Throws: `ProbeError.malformed` when it is anything else, or does not fit.
    func number(_ field: ArraySlice<UInt8>, _ meaning: String) throws(ProbeError) -> UInt64 {
        guard let number = decimal(field) else { throw .malformed(path, expected: "a number for \(meaning)", found: field) }
        return number
    }
}

/// Parses an unsigned decimal number. Returns nil unless the field has only digits and the number fits.
func decimal(_ field: ArraySlice<UInt8>) -> UInt64? {
    if field.isEmpty { return nil }
    var number: UInt64 = 0
    for byte in field {
        guard byte >= UInt8(ascii: "0"), byte <= UInt8(ascii: "9") else { return nil }
        let (scaled, tooLarge) = number.multipliedReportingOverflow(by: 10)
        let (sum, carried) = scaled.addingReportingOverflow(UInt64(byte - UInt8(ascii: "0")))
        if tooLarge || carried { return nil }
        number = sum
    }
    return number
}

/// Splits a line at spaces and tabs.
func fields(_ line: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] { line.split(whereSeparator: isBlank) }

func isBlank(_ byte: UInt8) -> Bool { byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }
