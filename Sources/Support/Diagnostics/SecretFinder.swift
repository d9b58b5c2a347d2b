/// Finds the places in a text that `Redaction` masks. Each result is sorted, and nothing is copied.
enum SecretFinder {
    /// Where in a URL a byte is. A `suffix` follows a further `#`, which only a target's name has.
    private enum Part { case outside, host, path, query, fragment, suffix }

    private static let at: UInt8 = UInt8(ascii: "@")
    private static let colon: UInt8 = UInt8(ascii: ":")
    private static let slash: UInt8 = UInt8(ascii: "/")
    private static let equals: UInt8 = UInt8(ascii: "=")
    private static let question: UInt8 = UInt8(ascii: "?")
    private static let ampersand: UInt8 = UInt8(ascii: "&")
    private static let hash: UInt8 = UInt8(ascii: "#")

    /// Which of the other functions can find anything. This one pass is all that most texts cost.
    static func survey(_ bytes: Span<UInt8>) -> (hasUser: Bool, hasParameter: Bool, hasRun: Bool) {
        var found: (hasUser: Bool, hasParameter: Bool, hasRun: Bool) = (false, false, false)
        var run: Int = 0
        for position in bytes.indices {
            let byte: UInt8 = bytes[position]
            run = byte.isInRun ? run + 1 : 0
            if run == SecretShape.minimumLength { found.hasRun = true }
            if byte == at { found.hasUser = true }
            if byte == equals { found.hasParameter = true }
        }
        return found
    }

    /// The user and password of each URL.
    static func users(in bytes: Span<UInt8>) -> [Range<Int>] {
        var found: [Range<Int>] = []
        for start in bytes.indices where followsScheme(bytes, start) {
            let authority: Range<Int> = start..<end(bytes, from: start, before: "/?#\" \n")
            guard let mark = authority.last(where: { bytes[$0] == at }) else { continue }
            // Mask a user name without a password only in HTTP URLs, where it is often a token. In `ssh://git@host`, it is no secret.
            let isHTTP: Bool = text(bytes, max(0, start - "https://".utf8.count)..<start).lowercased().contains("http")
            if isHTTP || (start..<mark).contains(where: { bytes[$0] == colon }) { found.append(start..<mark) }
        }
        return found
    }

    /// The values of the parameters whose names mark them as secrets.
    ///
    /// - Parameter ends: the characters that end a value.
    static func parameters(in bytes: Span<UInt8>, rule: Redaction.Rule, until ends: String) -> [Range<Int>] {
        var found: [Range<Int>] = []
        var position: Int = 0
        var valueEnd: Int = 0
        var lastRun: Int = -1
        while position < bytes.count {
            let byte: UInt8 = bytes[position]
            position += 1
            guard byte == question || byte == ampersand || byte == UInt8(ascii: ";") || (byte == hash && rule != .former) else { continue }
            let start: Int = position
            while position < bytes.count, bytes[position].isInRun || bytes[position] == UInt8(ascii: ".") { position += 1 }
            guard position < bytes.count, bytes[position] == equals else { continue }
            // A value can contain further parameters. They share its end and its runs, so that the search stays linear.
            if valueEnd <= position {
                valueEnd = end(bytes, from: position + 1, before: ends)
                lastRun = rule == .former ? -1 : SecretShape.runs(in: bytes, position + 1..<valueEnd).last?.lowerBound ?? -1
            }
            let hasShape: Bool = lastRun > position || SecretShape.isBase64(bytes, position + 1..<valueEnd)
            guard rule.masks(SecretName(text(bytes, start..<position)), hasShape: hasShape) else { continue }
            found.append(position + 1..<valueEnd)
            position = valueEnd
        }
        return found
    }

    /// The parts of each URL's path and fragment, and the values of its query, that have a `SecretShape`.
    ///
    /// - Parameter isAddress: whether the whole text is one address, which may have spaces and lack a scheme.
    static func shapedParts(in bytes: Span<UInt8>, isAddress: Bool) -> [Range<Int>] {
        var found: [Range<Int>] = []
        var part: Part = isAddress ? .host : .outside
        var start: Int = 0
        for position in 0...bytes.count {
            let isEnd: Bool = position == bytes.count || (!isAddress && (bytes[position] <= 0x20 || bytes[position] == UInt8(ascii: "\"")))
            guard let next = isEnd ? Part.outside : self.part(after: part, bytes, at: position) else { continue }
            var end: Int = position
            // The punctuation of a sentence does not belong to the URL.
            while isEnd, !isAddress, end > start, ".,:;)]}>'\\".utf8.contains(bytes[end - 1]) { end -= 1 }
            if let secret = secret(in: bytes, start..<end, of: part) {
                // A secret value goes on behind a scheme that it contains.
                if next == .host { continue }
                found.append(secret)
            }
            part = next
            start = position + 1
        }
        return found
    }

    static func text(_ bytes: Span<UInt8>, _ range: Range<Int>) -> String {
        var copy: [UInt8] = []
        for position in range { copy.append(bytes[position]) }
        return String(decoding: copy, as: UTF8.self)
    }

    /// The part that begins after the byte at `position`, or nil if that byte is no separator.
    private static func part(after part: Part, _ bytes: Span<UInt8>, at position: Int) -> Part? {
        switch (part, bytes[position]) {
        case (.outside, slash), (.fragment, slash), (.suffix, slash): followsScheme(bytes, position + 1) ? .host : nil
        case (.outside, _): nil
        case (.host, slash): followsScheme(bytes, position + 1) || followsScheme(bytes, position + 2) ? .host : .path
        case (.path, slash): .path
        case (.fragment, hash), (.suffix, hash): .suffix
        case (_, hash), (.fragment, question), (.fragment, ampersand), (.suffix, question), (.suffix, ampersand): .fragment
        case (_, question), (.query, ampersand): .query
        default: nil
        }
    }

    private static func secret(in bytes: Span<UInt8>, _ piece: Range<Int>, of part: Part) -> Range<Int>? {
        guard part != .outside, part != .host else { return nil }
        let first: Range<Int>? = SecretShape.runs(in: bytes, piece).first
        guard part != .path else { return first == nil ? nil : piece }
        let start: Range<Int> = piece.lowerBound..<(first?.lowerBound ?? piece.upperBound)
        if let mark = start.first(where: { bytes[$0] == equals }) {
            let value: Range<Int> = mark + 1..<piece.upperBound
            return first != nil || SecretShape.isBase64(bytes, value) ? value : nil
        }
        guard first != nil else { return nil }
        guard part != .query else { return piece }
        if let mark = start.last(where: { bytes[$0] == slash }) { return mark + 1..<piece.upperBound }
        // A target's name can have a host name after its module, and host names stay.
        return part == .suffix && piece.contains { bytes[$0] == UInt8(ascii: ".") } ? nil : piece
    }

    private static func followsScheme(_ bytes: Span<UInt8>, _ position: Int) -> Bool {
        position >= 3 && position <= bytes.count && bytes[position - 3] == colon && bytes[position - 2] == slash
            && bytes[position - 1] == slash
    }

    private static func end(_ bytes: Span<UInt8>, from start: Int, before ends: String) -> Int {
        var position: Int = start
        while position < bytes.count, bytes[position].isInRun || !ends.utf8.contains(bytes[position]) { position += 1 }
        return position
    }
}
