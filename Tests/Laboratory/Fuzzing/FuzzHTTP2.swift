/// A probe accepts the same HTTP/2 response however it is split, and gets its parts in order.
func fuzz(_ input: FuzzInput) {
    var request: HTTPRequest = plainRequest
    request.method = ["GET", "HEAD", "POST"][input.variant % 3]
    if request.method == "POST" { request.body = Array(repeating: 0, count: input.variant < 250 ? input.variant : 70_000) }
    // When a body exceeds the window, its rest leaves between two reads. That decides whether a huge WINDOW_UPDATE overflows.
    guard request.body.count < 65_535 else { return _ = Response(to: request, pieces: input.pieces) }
    input.readBothWays { Response(to: request, pieces: $0) }
}

private let plainRequest: HTTPRequest = {
    guard let url = HTTPURL("a.test") else { fatalError("the URL is not valid") }
    return HTTPRequest(url)
}()

private struct Response: Equatable {
    private var status: Int?
    private var fields: [String] = []
    private var body: [UInt8] = []
    private var isOver: Bool = false
    private var hasFailed: Bool = false

    init(to request: HTTPRequest, pieces: [[UInt8]]) {
        let codec: HTTP2Codec = HTTP2Codec(request)
        for piece in pieces {
            do { _ = try codec.takeOutput() } catch { fatalError("the request cannot be encoded") }
            for part in codec.receive(piece[...]) { add(part) }
        }
    }

    private mutating func add(_ part: ResponsePart) {
        require(!isOver, "a part follows the last one")
        switch part {
        case .head(let head):
            require(status == nil, "there are two heads")
            (status, fields) = (head.status, head.headers.fields.flatMap { [$0.name, $0.value] })
            require(fields.reduce(0) { $0 + $1.utf8.count } <= ResponseHead.maximumBytes, "the headers exceed their limit")
        case .body(let bytes): body += bytes
        case .end(let trailers):
            fields += trailers.fields.flatMap { [$0.name, $0.value] }
            isOver = true
        // Of a body that is too long, more or less has been delivered by then.
        case .failure: (body, isOver, hasFailed) = ([], true, true)
        }
        require(status != nil || hasFailed, "a part precedes the head")
    }
}
