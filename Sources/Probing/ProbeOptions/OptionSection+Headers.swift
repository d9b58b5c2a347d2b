import DocumentFiles

extension OptionSection {
    /// Reads a mapping of header names to `values`, `secrets` and `files`. The headers are sorted by name. Within one name, `values` come
    /// first, then `secrets`, then `files`.
    ///
    /// - Parameter allowsText: whether a name may have one text instead, as in blackbox_exporter's examples of `websocket`.
    public func headerSections(_ key: String, allowsText: Bool = false) throws(OptionError) -> [HeaderOption] {
        let all: OptionSection = try section(key)
        var headers: [HeaderOption] = []
        for name in all.keys {
            if allowsText, case .text = all.node(name)?.content {
                headers.append(all.header(name, try all.string(name) ?? ""))
                continue
            }
            let header: OptionSection = try all.section(name)
            let files: [String] = try header.strings("files").compactMap { header.text(of: $0, "files") }
            let secrets: [Secret] = try (header.strings("secrets") + files).map(header.conceal)
            headers += try (header.strings("values") + secrets.map(\.revealed)).map { header.header(name, $0) }
        }
        return headers
    }
}
