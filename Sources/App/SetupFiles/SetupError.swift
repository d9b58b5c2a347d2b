/// Why no set-up can be generated. The message never contains a receiver's URL.
public struct SetupError: Error, Equatable, Sendable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}
