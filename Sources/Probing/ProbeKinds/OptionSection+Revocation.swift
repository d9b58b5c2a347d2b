import ProbeOptions

extension OptionSection {
    /// In blackbox_exporter, `check_revoked` adds series and never changes a result. So the module stays usable.
    func ignoreRevocation() throws(OptionError) {
        guard try bool("check_revoked") == true else { return }
        ignore("check_revoked", "is ignored, because revocation lists are not supported. The probe_ssl_crl_ series are missing")
    }
}
