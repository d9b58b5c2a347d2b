/// Why bytes are not a message.
public enum MalformedProtobuf: Error {
    /// A field reaches beyond the input, or beyond the field that contains it.
    case truncated
    /// A varint has more than ten bytes.
    case overlongVarint
    /// A tag has field number 0, more than 32 bits or an unknown wire type, or ends a group that is not open.
    case invalidTag
    case invalidUTF8
    case tooDeep
}
