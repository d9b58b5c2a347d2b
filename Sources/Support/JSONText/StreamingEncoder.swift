import FoundationEssentials

/// An `Encoder` that writes each value at once. One instance serves all values of a document, so it has no coding path.
final class StreamingEncoder: Encoder {
    var output: JSONOutput = JSONOutput()
    /// How many containers enclose the value that is being encoded.
    private var valueDepth: Int = 0

    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    func write<Value: Encodable>(_ value: Value) throws {
        if Value.self == Data.self, let data = value as? Data { return output.add(string: data.base64EncodedString()) }
        let outer: Int = valueDepth
        let depth: Int = output.depth
        let start: Int = output.bytes.count
        valueDepth = depth
        try value.encode(to: self)
        if output.bytes.count == start { output.begin(isObject: true) }
        output.end(below: depth)
        valueDepth = outer
    }

    func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
        // A value can ask twice, if it lets another value add members to its own object.
        if output.depth == valueDepth { output.begin(isObject: true) }
        return KeyedEncodingContainer(ObjectEncoder(encoder: self, depth: valueDepth + 1))
    }

    func unkeyedContainer() -> any UnkeyedEncodingContainer {
        if output.depth == valueDepth { output.begin(isObject: false) }
        return ArrayEncoder(encoder: self, depth: valueDepth + 1)
    }

    func singleValueContainer() -> any SingleValueEncodingContainer { self }

    /// The encoder for a value that the caller encodes piece by piece. The value's container must have prepared for it.
    fileprivate func nested() -> StreamingEncoder {
        valueDepth = output.depth
        return self
    }
}

extension StreamingEncoder: SingleValueEncodingContainer {
    func encodeNil() { output.add(word: "null") }
    func encode(_ value: Bool) { output.add(word: value ? "true" : "false") }
    func encode(_ value: String) { output.add(string: value) }
    func encode(_ value: Double) throws { try add(value) }
    func encode(_ value: Float) throws { try add(value) }
    func encode(_ value: Int) { output.add(word: String(value)) }
    func encode(_ value: Int8) { output.add(word: String(value)) }
    func encode(_ value: Int16) { output.add(word: String(value)) }
    func encode(_ value: Int32) { output.add(word: String(value)) }
    func encode(_ value: Int64) { output.add(word: String(value)) }
    func encode(_ value: UInt) { output.add(word: String(value)) }
    func encode(_ value: UInt8) { output.add(word: String(value)) }
    func encode(_ value: UInt16) { output.add(word: String(value)) }
    func encode(_ value: UInt32) { output.add(word: String(value)) }
    func encode(_ value: UInt64) { output.add(word: String(value)) }
    func encode(_ value: some Encodable) throws { try write(value) }

    private func add(_ number: some BinaryFloatingPoint & CustomStringConvertible) throws {
        let text: String = number.description
        guard number.isFinite else {
            throw EncodingError.invalidValue(text, EncodingError.Context(codingPath: [], debugDescription: "JSON has no number \(text)"))
        }
        output.add(word: text.hasSuffix(".0") ? String(text.dropLast(2)) : text)
    }
}

private struct ObjectEncoder<Key: CodingKey>: KeyedEncodingContainerProtocol {
    let encoder: StreamingEncoder
    let depth: Int

    var codingPath: [any CodingKey] { [] }

    func encodeNil(forKey key: Key) { member(key.stringValue).encodeNil() }
    func encode(_ value: Bool, forKey key: Key) { member(key.stringValue).encode(value) }
    func encode(_ value: String, forKey key: Key) { member(key.stringValue).encode(value) }
    func encode(_ value: some Encodable, forKey key: Key) throws { try member(key.stringValue).write(value) }

    // The default implementations would do, but they take longer for these frequent types.
    func encode(_ value: Int, forKey key: Key) { member(key.stringValue).encode(value) }
    func encode(_ value: UInt64, forKey key: Key) { member(key.stringValue).encode(value) }
    func encodeIfPresent(_ value: Bool?, forKey key: Key) { if let value { encode(value, forKey: key) } }
    func encodeIfPresent(_ value: String?, forKey key: Key) { if let value { encode(value, forKey: key) } }

    func nestedContainer<Inner: CodingKey>(keyedBy type: Inner.Type, forKey key: Key) -> KeyedEncodingContainer<Inner> {
        superEncoder(forKey: key).container(keyedBy: type)
    }

    func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer { superEncoder(forKey: key).unkeyedContainer() }
    func superEncoder() -> any Encoder { member("super").nested() }
    func superEncoder(forKey key: Key) -> any Encoder { member(key.stringValue).nested() }

    private func member(_ key: String) -> StreamingEncoder {
        encoder.output.beginMember(key, at: depth)
        return encoder
    }
}

private struct ArrayEncoder: UnkeyedEncodingContainer {
    let encoder: StreamingEncoder
    let depth: Int

    var codingPath: [any CodingKey] { [] }
    var count: Int { encoder.output.count(at: depth) }

    func encodeNil() { element().encodeNil() }
    func encode(_ value: some Encodable) throws { try element().write(value) }
    func nestedContainer<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> { superEncoder().container(keyedBy: type) }
    func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { superEncoder().unkeyedContainer() }
    func superEncoder() -> any Encoder { element().nested() }

    private func element() -> StreamingEncoder {
        encoder.output.beginElement(at: depth)
        return encoder
    }
}
