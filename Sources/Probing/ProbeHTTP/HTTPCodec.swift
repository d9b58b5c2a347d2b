/// One version of HTTP, as bytes in and out.
protocol HTTPCodec: AnyObject {
    /// The size of what the response has sent besides its body.
    var headerBytes: Int { get }

    func takeOutput() throws -> [UInt8]
    func receive(_ bytes: ArraySlice<UInt8>) -> [ResponsePart]
    func receiveEnd() -> [ResponsePart]
}
