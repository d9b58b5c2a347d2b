import CZlib

/// Decompresses a stream in steps of bounded size, however much its bytes expand. Holds about 40 KiB.
///
/// The class is `@safe` because its pointer lives exactly as long as the object and never escapes.
@safe public final class Inflater {
    /// Whether the input so far is a whole stream.
    public private(set) var isComplete = false
    /// The bytes that a failed call of `inflate` had decompressed before it reached the corrupt data.
    public private(set) var salvaged: [UInt8] = []
    private let format: Format
    /// The stream is on the heap, because zlib's state points back to it.
    private let stream: UnsafeMutablePointer<z_stream>

    /// The container format around the compressed blocks.
    public enum Format: Sendable {
        /// One or more gzip members (RFC 1952).
        case gzip
        /// Raw deflate without a container (RFC 1951). Bytes after the last block are ignored.
        case deflate
    }

    /// Allocates zlib's decompression state.
    ///
    /// - Throws: `ZlibError.outOfMemory`.
    public init(_ format: Format) throws(ZlibError) {
        self.format = format
        unsafe stream = .allocate(capacity: 1)
        unsafe stream.initialize(to: z_stream())
        let windowBits: Int32 = format == .gzip ? 15 + 16 : -15
        guard unsafe inflateInit2_(stream, windowBits, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else { throw .outOfMemory }
    }

    deinit {
        unsafe inflateEnd(stream)
        unsafe stream.deallocate()
    }

    /// Removes bytes from the front of `input` and returns what they decompress to.
    ///
    /// - Returns: at most `maximumCount` bytes. Fewer means that the input is used up.
    /// - Throws: `ZlibError.corrupt`, `.outOfMemory`.
    public func inflate(_ input: inout ArraySlice<UInt8>, maximumCount: Int) throws(ZlibError) -> [UInt8] {
        var status = Z_OK
        let output = unsafe [UInt8](unsafeUninitializedCapacity: maximumCount) { buffer, count in
            unsafe stream.pointee.next_out = buffer.baseAddress
            unsafe stream.pointee.avail_out = UInt32(maximumCount)
            repeat { status = step(&input) } while status == Z_STREAM_END && !input.isEmpty
            count = unsafe maximumCount - Int(stream.pointee.avail_out)
        }
        switch status {
        case Z_OK, Z_STREAM_END, Z_BUF_ERROR: return output
        case Z_MEM_ERROR: throw .outOfMemory
        default:
            salvaged = output
            throw .corrupt(reason: unsafe stream.pointee.msg.map { unsafe String(cString: $0) } ?? "status \(status)")
        }
    }

    private func step(_ input: inout ArraySlice<UInt8>) -> Int32 {
        if isComplete {
            if format == .deflate { input = [] }
            guard !input.isEmpty else { return Z_STREAM_END }
            unsafe inflateReset(stream)
        }
        let status = unsafe input.withUnsafeBufferPointer { bytes in
            unsafe stream.pointee.next_in = UnsafeMutablePointer(mutating: bytes.baseAddress)
            unsafe stream.pointee.avail_in = UInt32(bytes.count)
            return unsafe CZlib.inflate(stream, Z_NO_FLUSH)
        }
        input = unsafe input.suffix(Int(stream.pointee.avail_in))
        isComplete = status == Z_STREAM_END
        return status
    }
}
