/// Why bytes are not a message.
public enum MalformedProtobuf: Error {
    /// A field reaches beyond the input, or beyond the field that contains it.
    case truncated
    /// More than ten bytes.
    case overlongVarint
    /// Field number 0, more than 32 bits, an unknown wire type, or the end of a group that is not open.
    case invalidTag
    case invalidUTF8
    case tooDeep
}
