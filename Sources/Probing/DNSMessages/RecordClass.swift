/// The class of a DNS record, such as `IN`. Source: RFC 6895, §3.2.
public struct RecordClass: Equatable, Sendable, CustomStringConvertible {
    let number: UInt16

    public static let internet = RecordClass(1)
    private static let names: [UInt16: String] = [1: "IN", 2: "CS", 3: "CH", 4: "HS", 254: "NONE"]

    init(_ number: UInt16) { self.number = number }

    public init?(name: String) {
        // The class name `ANY` is accepted but never printed, because a record type has the same name.
        guard let number = name == "ANY" ? 255 : RecordClass.names.first(where: { $0.value == name })?.key else { return nil }
        self.number = number
    }

    public var description: String { RecordClass.names[number] ?? "CLASS\(number)" }
}
