import NameResolution
import ProbeOptions
import ProbeRuntime

extension OptionSection {
    /// Reads `source_ip_address`. Nil means that the kernel chooses the source address.
    func sourceAddress() throws(OptionError) -> NetworkAddress? {
        guard let text = try string("source_ip_address") else { return nil }
        let address = NetworkAddress(numeric: text)?.unmapped
        if address == nil { unusable("source_ip_address", "is not an IP address") }
        return address?.octets.allSatisfy { $0 == 0 } == true ? nil : address
    }
}
