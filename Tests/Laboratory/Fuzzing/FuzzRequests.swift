/// The web port's reader accepts the same requests however they are split, and none beyond its limits.
func fuzz(_ input: FuzzInput) {
    var limits: WebLimits = WebLimits()
    // Short inputs should reach the limits too.
    if input.variant > 0 { (limits.requestHeaderBytes, limits.requestBodyBytes) = (input.variant, input.variant % 16) }
    let accepted: [IncomingRequest] = input.readBothWays { pieces in
        let reader: RequestReader = RequestReader(limits: limits)
        var requests: [IncomingRequest] = []
        for piece in pieces {
            reader.add(piece)
            while case .request(let request) = reader.next() { requests.append(request) }
        }
        return requests
    }
    for request in accepted {
        let (lengths, codings): ([String], [String]) = (request.fields["content-length"], request.fields["transfer-encoding"])
        require(request.body.count <= limits.requestBodyBytes, "the body exceeds its limit")
        require(lengths.count + codings.count <= 1, "the framing is ambiguous")
        require(!codings.isEmpty || Int(lengths.first ?? "0") == request.body.count, "the body does not have the announced length")
        require((request.method + request.target).utf8.allSatisfy { $0 > 32 }, "the request line has a control character")
    }
}
