import CEmbeddedFiles

/// A file of the repository that is compiled into the program.
///
///     EmbeddedFile("runbooks.md").text
public struct EmbeddedFile: Sendable {
    public let bytes: [UInt8]

    /// - Parameter name: a base name that `embedded_files.c` lists. Any other stops the process, so never pass input.
    public init(_ name: String) {
        var count: Int = 0
        guard let start = unsafe quorum_embedded_file(name, &count) else { fatalError("embedded_files.c does not list \(name)") }
        bytes = unsafe Array(UnsafeBufferPointer(start: start, count: count))
    }

    public var text: String { String(decoding: bytes, as: UTF8.self) }
}
