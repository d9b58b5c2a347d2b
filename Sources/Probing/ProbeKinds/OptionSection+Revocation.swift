import ProbeOptions

extension OptionSection {
    /// Warns that `check_revoked` is ignored. The module stays usable, because in blackbox_exporter this option only adds series and never
    /// changes a result.
    func ignoreRevocation() throws(OptionError) {
        guard try bool("check_revoked") == true else { return }
        ignore("check_revoked", "is ignored, because revocation lists are not supported. The probe_ssl_crl_ series are missing")
    }
}
