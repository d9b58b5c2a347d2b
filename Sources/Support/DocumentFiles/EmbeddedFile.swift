import CEmbeddedFiles

/// A file of the repository that is compiled into the program.
///
///     EmbeddedFile("runbooks.md").text
public struct EmbeddedFile: Sendable {
    public let bytes: [UInt8]

    /// Loads an embedded file by its base name. A name that `embedded_files.c` does not list traps, so never pass user input.
    public init(_ name: String) {
        var count: Int = 0
        guard let start = unsafe quorum_embedded_file(name, &count) else { fatalError("embedded_files.c does not list \(name)") }
        bytes = unsafe Array(UnsafeBufferPointer(start: start, count: count))
    }

    public var text: String { String(decoding: bytes, as: UTF8.self) }
}
