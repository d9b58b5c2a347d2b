import NameResolution
import ProbeOptions
import ProbeRuntime

extension OptionSection {
    /// `source_ip_address`; nil when the kernel chooses.
    func sourceAddress() throws(OptionError) -> NetworkAddress? {
        guard let text = try string("source_ip_address") else { return nil }
        let address = NetworkAddress(numeric: text)?.unmapped
        if address == nil { unusable("source_ip_address", "is not an IP address") }
        return address?.octets.allSatisfy { $0 == 0 } == true ? nil : address
    }
}
