import Glibc

/// A failed system call.
public struct SystemError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The value of `errno`.
    public let code: Int32

    public init(_ code: Int32) { self.code = code }

    public var description: String { systemReason(code) }
}

/// The system's message for a value of `errno`.
public func systemReason(_ code: Int32) -> String {
    unsafe strerror(code).map { unsafe String(cString: $0) } ?? "error \(code)"
}
