/// Bytes that wait to be sent. Small arrays are joined, to save system calls. Large arrays are not copied, so all streams that send the
/// same response share its memory.
struct SendQueue {
    private(set) var count: Int = 0
    private var parts: [ArraySlice<UInt8>] = []

    /// The most that is encrypted or written at once.
    static let pieceBytes: Int = 65_536

    mutating func append(_ bytes: [UInt8]) {
        guard !bytes.isEmpty else { return }
        count += bytes.count
        if let last = parts.indices.last, parts[last].count + bytes.count <= SendQueue.pieceBytes {
            parts[last] += bytes
        } else {
            parts.append(bytes[...])
        }
    }

    mutating func popPiece() -> ArraySlice<UInt8>? {
        guard let piece = parts.first?.prefix(SendQueue.pieceBytes) else { return nil }
        count -= piece.count
        if piece.count == parts[0].count { parts.removeFirst() } else { parts[0] = parts[0].dropFirst(piece.count) }
        return piece
    }
}
