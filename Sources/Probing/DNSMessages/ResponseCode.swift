/// The status of a DNS response (RCODE), such as NXDOMAIN. Source: RFC 6895, §2.3.
public struct ResponseCode: Equatable, Sendable, CustomStringConvertible {
    private let number: UInt16

    public static let noError = ResponseCode(0)
    public static let serverFailure = ResponseCode(2)
    public static let noName = ResponseCode(3)
    private static let names: KeyValuePairs<UInt16, String> = [
        0: "NOERROR", 1: "FORMERR", 2: "SERVFAIL", 3: "NXDOMAIN", 4: "NOTIMP", 4: "NOTIMPL", 5: "REFUSED", 6: "YXDOMAIN", 7: "YXRRSET",
        8: "NXRRSET", 9: "NOTAUTH", 10: "NOTZONE", 11: "DSOTYPENI", 16: "BADSIG", 17: "BADKEY", 18: "BADTIME", 19: "BADMODE",
        20: "BADNAME", 21: "BADALG", 22: "BADTRUNC", 23: "BADCOOKIE",
    ]

    init(_ number: UInt16) { self.number = number }

    public init?(name: String) {
        guard let number = ResponseCode.names.first(where: { $0.value == name })?.key else { return nil }
        self.number = number
    }

    public var description: String { ResponseCode.names.first { $0.key == number }?.value ?? "RCODE\(number)" }
}
