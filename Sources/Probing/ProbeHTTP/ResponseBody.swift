public import Zlib

/// Decompresses and counts a body, and keeps it if somebody wants to look at it.
public struct ResponseBody {
    /// The most bytes that one call of `step` decompresses, so that a large body does not block other probes on the event loop.
    static let stepBytes = 64 << 10

    /// The body's size in bytes after decompression; at most the limit.
    public private(set) var length = 0
    /// Nil if the body is only counted, exceeds the limit, or does not fit into the memory budget.
    public private(set) var content: Content?
    public private(set) var exceedsLimit = false
    /// Whether `step` has work to do.
    private(set) var hasBacklog = false
    private let limit: Int
    private let compression: Inflater.Format?
    private var inflater: Inflater?
    private var compressed: ArraySlice<UInt8> = []

    /// Bytes that count against the budget for as long as any copy of this value lives.
    public struct Content: Sendable {
        public fileprivate(set) var bytes: [UInt8] = []
        fileprivate let reservation: MemoryBudget.Reservation
    }

    /// Creates an empty body that may grow to `limit` bytes after decompression.
    ///
    /// - Parameters:
    ///   - budget: nil when the body is only counted.
    ///   - reserved: a share of that budget that was reserved for this body in advance.
    public init(
        limit: Int, compression: Inflater.Format? = nil, keptIn budget: MemoryBudget? = nil, reserved: MemoryBudget.Reservation? = nil
    ) {
        self.limit = limit
        self.compression = compression
        content = budget.map { Content(reservation: reserved ?? MemoryBudget.Reservation(of: $0)) }
    }

    /// Whether the compressed stream has reached its end. Always true for an uncompressed body.
    var isComplete: Bool { compression == nil || inflater?.isComplete == true }

    /// Whether any part of the body could be decoded.
    public var hasDecoded: Bool { length > 0 || inflater?.salvaged.isEmpty == false }

    /// Whether no byte of the body has arrived.
    var isEmpty: Bool { length == 0 && inflater == nil && !hasBacklog }

    mutating func append(_ bytes: ArraySlice<UInt8>) {
        guard !bytes.isEmpty else { return }
        guard compression != nil else { return accept(bytes) }
        if compressed.isEmpty { compressed = bytes } else { compressed += bytes }
        hasBacklog = true
    }

    mutating func step() throws(ZlibError) {
        if inflater == nil, let compression { inflater = try Inflater(compression) }
        let bytes = try inflater?.inflate(&compressed, maximumCount: Self.stepBytes) ?? []
        accept(bytes)
        hasBacklog = bytes.count == Self.stepBytes
        if !hasBacklog { compressed = [] }
    }

    /// Adds the bytes that were decompressed before the corrupt data to the body. Call this after `step` has thrown.
    mutating func salvage() { accept(inflater?.salvaged ?? []) }

    /// Adds decoded bytes to the body. They are counted even if there is no memory to keep them, so that an endless body always exceeds its
    /// limit, however much memory other probes use.
    private mutating func accept(_ bytes: some Collection<UInt8>) {
        if bytes.count > limit - length { exceedsLimit = true }
        length += min(bytes.count, limit - length)
        if exceedsLimit || content?.reservation.grow(to: length) == false { content = nil }
        content?.bytes += bytes
    }
}
