import Glibc

/// The `Date` header: `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110, §5.6.7).
enum HTTPDate {
    /// The current wall time as an HTTP date. The names are English, because the program never sets a locale.
    static func now() -> String {
        var seconds: time_t = time(nil)
        var fields: tm = unsafe tm()
        unsafe gmtime_r(&seconds, &fields)
        var text: [CChar] = [CChar](repeating: 0, count: 32)
        let count: Int = unsafe strftime(&text, text.count, "%a, %d %b %Y %H:%M:%S GMT", &fields)
        return String(decoding: text.prefix(count).map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
    }
}
