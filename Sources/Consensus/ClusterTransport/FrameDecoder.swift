/// Cuts a connection's bytes into frames: four bytes of length, big-endian, then that many bytes.
///
///     decoder.add(bytes)
///     while let frame = try decoder.next() { … }
///
/// A frame above the limit is refused as soon as its length has arrived. So the decoder buffers at most one frame plus the bytes of one
/// `add`.
package struct FrameDecoder {
    /// The maximum size of a frame. It is raised once the peer's hello is accepted, and a change applies from the next frame on.
    package var limit: Int
    private var pending: ArraySlice<UInt8> = []

    package static let prefixBytes: Int = 4

    package enum Failure: Error, Equatable {
        case oversized(length: Int, limit: Int)
        /// The peer has begun a TLS handshake on a plaintext connection. A TLS record's first bytes read as a huge frame length.
        case tlsRecord
        /// The connection ended within a frame.
        case truncated(bytes: Int)
    }

    package init(limit: Int) { self.limit = limit }

    /// A frame with its prefix, ready to be written.
    package static func framed(_ bytes: [UInt8]) -> [UInt8] {
        [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: bytes.count >> $0) } + bytes
    }

    package mutating func add(_ bytes: [UInt8]) {
        if pending.isEmpty { pending = bytes[...] } else { pending += bytes }
    }

    /// - Returns: the next frame without its prefix; nil until it is whole.
    package mutating func next() throws(Failure) -> [UInt8]? {
        guard let length = try nextLength(), pending.count >= FrameDecoder.prefixBytes + length else {
            // Copy the remainder, because the slice would keep the earlier frames in memory, and they may be megabytes long.
            if pending.startIndex > 0 { pending = Array(pending)[...] }
            return nil
        }
        let body = pending.dropFirst(FrameDecoder.prefixBytes)
        pending = body.dropFirst(length)
        return Array(body.prefix(length))
    }

    /// Checks that the input has ended between two frames. Call it after `next` has returned nil.
    package func checkEnd() throws(Failure) {
        guard pending.isEmpty else { throw .truncated(bytes: pending.count) }
    }

    /// The length of the frame that is arriving; nil before its prefix is there.
    func nextLength() throws(Failure) -> Int? {
        guard pending.count >= FrameDecoder.prefixBytes else { return nil }
        let length = pending.prefix(FrameDecoder.prefixBytes).reduce(0) { $0 << 8 | Int($1) }
        guard length <= limit else { throw length >> 16 == 0x1603 ? .tlsRecord : .oversized(length: length, limit: limit) }
        return length
    }
}
