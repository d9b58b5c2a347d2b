import Glibc

/// Why a file cannot be used, such as `Permission denied for uid 65532`.
///
/// A permission error names the process's user, because in a container or a service that user differs from the file's creator.
///
/// - Parameter code: a value of `errno`.
public func fileReason(_ code: Int32) -> String {
    code == EACCES ? "\(systemReason(code)) for uid \(geteuid())" : systemReason(code)
}
