import ClusterHealth

/// Sends `PING` to Redis or Valkey, and reads the first line of the response.
struct RedisDialogue: DatabaseDialogue {
    /// How much of a line decides. The error of the protected mode has more than 1,000 bytes.
    private static let decisiveBytes: Int = 128

    func connected() -> DatabaseStep { .send(Array("*1\r\n$4\r\nPING\r\n".utf8)) }

    func secured() -> [UInt8] { [] }

    func take(from input: inout ArraySlice<UInt8>) -> DatabaseStep? {
        guard let type = input.first.map(Unicode.Scalar.init) else { return nil }
        let line: ArraySlice<UInt8> = input.prefix(Self.decisiveBytes).prefix { $0 != UInt8(ascii: "\r") && $0 != UInt8(ascii: "\n") }
        let isComplete: Bool = line.count < input.count
        guard isComplete || (type != "+" && type != "-") else { return nil }
        input = []
        if line.elementsEqual("+PONG".utf8) || line.starts(with: "-NOAUTH".utf8) { return .finish(.up()) }
        let quote: String = DatabaseVerdict.quote(line)
        guard type == "-" else { return .finish(.down(TargetProblem(reason: "no Redis"), detail: "got \(quote)")) }
        let text: String = String(decoding: line, as: UTF8.self)
        let error = DatabaseError(database: .redis, code: String(text.prefix { $0 != " " }), message: text)
        guard case .everyClient(let problem) = error.meaning else { return .finish(.up(note: "the server responds with \(quote)")) }
        return .finish(.down(problem, detail: quote))
    }
}
