import Glibc

/// The system's error numbers in words.
enum SystemError {
    static func text(_ number: Int32 = errno) -> String {
        guard let text = unsafe strerror(number) else { return "error \(number)" }
        return unsafe String(cString: text)
    }
}
