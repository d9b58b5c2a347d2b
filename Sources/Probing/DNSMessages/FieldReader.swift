import CDNSMessages
import Glibc

/// A part of a record's data.
enum Field {
    case u8, u16, u32, ipv4, ipv6, name, type, time, location
    /// Fields that start with their length.
    case string, word, salt, hash
    /// Fields that take the rest of the record's data.
    case strings, quotedRest, hex, upperHex, dashedHex, base64, types, parameters
}

/// Prints a record's fields as miekg/dns does, because users' regular expressions are written for that. Nil means malformed data.
struct FieldReader {
    let message: [UInt8]
    var rest: ArraySlice<UInt8>

    private static let parameterNames = ["mandatory", "alpn", "no-default-alpn", "port", "ipv4hint", "ech", "ipv6hint", "dohpath", "ohttp"]

    mutating func text(ofAll fields: [Field]) -> String? {
        guard !rest.isEmpty else { return "" }
        var parts: [String] = []
        for field in fields {
            guard let part = text(of: field) else { return nil }
            if !part.isEmpty || (field != .types && field != .parameters) { parts.append(part) }
        }
        return rest.isEmpty ? parts.joined(separator: " ") : nil
    }

    mutating func text(of field: Field) -> String? {
        switch field {
        case .u8: number(1)?.description
        case .u16: number(2)?.description
        case .u32: number(4)?.description
        case .ipv4: take(4)?.address(family: AF_INET)
        case .ipv6: take(16)?.address(family: AF_INET6)
        case .name: name()
        case .type: number(2).map { RecordType(UInt16($0)).description }
        case .time: number(4).map(FieldReader.time)
        case .location: location()
        case .string: counted()?.quoted
        case .word: counted()?.escaping(#""\"#)
        case .salt: counted().map { $0.isEmpty ? "-" : $0.hex.uppercased() }
        case .hash: counted()?.base32Hex
        case .strings: list(" ") { $0.text(of: .string) }
        case .quotedRest: take(rest.count)?.quoted
        case .hex: take(rest.count)?.hex
        case .upperHex: take(rest.count)?.hex.uppercased()
        case .dashedHex: list("-") { $0.take(1)?.hex }
        case .base64: take(rest.count)?.base64
        case .types: types()
        case .parameters: list(" ") { $0.parameter() }
        }
    }

    private mutating func take(_ count: Int) -> ArraySlice<UInt8>? {
        guard count >= 0, count <= rest.count else { return nil }
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    private mutating func number(_ size: Int) -> Int? { take(size)?.bigEndianValue }

    private mutating func counted(lengthSize: Int = 1) -> ArraySlice<UInt8>? { number(lengthSize).flatMap { take($0) } }

    /// Reads items until the data ends, and joins their texts. Returns nil if an item is malformed.
    ///
    /// - Parameter item: reads one item. It must consume at least one byte.
    private mutating func list(_ separator: String, _ item: (inout FieldReader) -> String?) -> String? {
        var items: [String] = []
        while !rest.isEmpty {
            guard let text = item(&self) else { return nil }
            items.append(text)
        }
        return items.joined(separator: separator)
    }

    private mutating func name() -> String? {
        var expanded = [UInt8](repeating: 0, count: Int(QUORUM_DNS_NAME))
        let size = unsafe quorum_dns_expand_name(message, Int32(message.count), Int32(rest.startIndex), &expanded)
        guard take(Int(size)) != nil else { return nil }
        var labels = FieldReader(message: expanded, rest: expanded[...])
        var text = ""
        while let label = labels.counted(), !label.isEmpty { text += label.escaping(#". '@;()"\"#) + "." }
        return text.isEmpty ? "." : text
    }

    /// Formats a Unix time as `YYYYMMDDHHmmSS` in UTC. Source: RFC 4034, §3.2.
    private static func time(_ seconds: Int) -> String {
        var seconds = seconds
        var date = unsafe tm()
        unsafe gmtime_r(&seconds, &date)
        let parts: [Int32] = unsafe [date.tm_year + 1900, date.tm_mon + 1, date.tm_mday, date.tm_hour, date.tm_min, date.tm_sec]
        return parts.map { Int($0).padded(to: 2) }.joined()
    }

    /// Reads a bitmap of record types, as in an NSEC record, and returns the types' names. Source: RFC 4034, §4.1.2.
    private mutating func types() -> String? {
        var previous = -1
        return list(" ") { reader in
            guard let window = reader.number(1), window > previous, let bits = reader.counted(), (1...32).contains(bits.count) else {
                return nil
            }
            previous = window
            let present = (0..<bits.count * 8).filter { (bit: Int) in bits[bits.startIndex + bit / 8] << (bit % 8) >= 0x80 }
            return present.map { RecordType(UInt16(window * 256 + $0)).description }.joined(separator: " ")
        }
    }

    /// Reads one parameter of an SVCB or HTTPS record, as `key="value"`. Source: RFC 9460, §2.2 and §7.
    private mutating func parameter() -> String? {
        guard let key = parameterName(), let data = counted(lengthSize: 2) else { return nil }
        var value = FieldReader(message: message, rest: data)
        let text: String? =
            switch key {
            case "mandatory": value.list(",") { $0.parameterName() }
            case "alpn": value.list(",") { $0.counted()?.escaping(#""; \,"#) }
            case "port": value.text(ofAll: [.u16])
            case "ipv4hint": value.list(",") { $0.text(of: .ipv4) }
            case "ipv6hint": value.list(",") { $0.text(of: .ipv6) }
            case "ech": data.base64
            default: data.escaping(#""; \"#)
            }
        return text.map { "\(key)=\"\($0)\"" }
    }

    private mutating func parameterName() -> String? {
        number(2).map { $0 < FieldReader.parameterNames.count ? FieldReader.parameterNames[$0] : "key\($0)" }
    }

    /// Reads the coordinates, size and precision of a LOC record. Source: RFC 1876, §2 and §3.
    private mutating func location() -> String? {
        guard let sizes = take(4)?.dropFirst(), let latitude = number(4), let longitude = number(4), let altitude = number(4) else {
            return nil
        }
        func angle(_ value: Int, _ above: String, _ below: String) -> String {
            let origin = 1 << 31
            let (minutes, thousandths) = abs(value - origin).quotientAndRemainder(dividingBy: 60_000)
            let seconds = "\(thousandths / 1_000).\((thousandths % 1_000).padded(to: 3))"
            return "\((minutes / 60).padded(to: 2)) \((minutes % 60).padded(to: 2)) \(seconds) \(value > origin ? above : below)"
        }
        func metres(_ centimetres: Int, isWhole: Bool) -> String {
            let (whole, fraction) = abs(centimetres).quotientAndRemainder(dividingBy: 100)
            return "\(centimetres < 0 ? "-" : "")\(whole)\(isWhole ? "" : "." + fraction.padded(to: 2))m"
        }
        var parts = [angle(latitude, "N", "S"), angle(longitude, "E", "W"), metres(altitude - 10_000_000, isWhole: altitude % 100 == 0)]
        for size in sizes {
            let exponent = Int(size & 0x0F)
            parts.append(metres(repeatElement(10, count: exponent).reduce(Int(size >> 4), *), isWhole: exponent >= 2))
        }
        return parts.joined(separator: " ")
    }
}
