import ClusterHealth
import DocumentFiles
import Redaction

/// The labels of a group, sorted by their use.
struct GroupSettings {
    /// Those that reach the metrics, ascending by name.
    private(set) var labels: [Target.Label] = []
    /// The name that the group gives to its only target.
    private(set) var member: String?
    /// Nil when the target itself decides: a URL is asked by HTTP, others by TCP.
    private(set) var probe: Target.Probe?
    private(set) var scheme = "http"
    private(set) var path = "/"

    static let maximumLabels = 64
    static let maximumNameBytes = 256
    static let maximumValueBytes = 1_024

    /// Labels of the exporter's own metrics. A list's label of that name gets the prefix `exported_`, as in Prometheus.
    static let reservedNames = ["address", "cluster", "from", "le", "member", "quantile", "reason", "role", "state", "to"]

    /// For a group without labels.
    init() {}

    /// - Parameter entries: the labels as written.
    init(_ entries: [ListEntry], notes: inout FileNotes) {
        var texts = Self.texts(entries, &notes)
        readProbe(&texts, &notes)
        if let scheme = texts["__scheme__"] {
            let written = scheme.text.lowercased()
            if written == "http" || written == "https" {
                self.scheme = written
            } else {
                notes.refuse(scheme.place, "__scheme__ \(scheme.text.quoted) is unknown; allowed: http, https")
            }
        }
        // Beside `__param_module`, this is the path of the blackbox exporter itself.
        if let path = texts["__metrics_path__"]?.text, path != "/probe" || texts["__param_module"] == nil {
            self.path = path.hasPrefix("/") ? path : "/" + path
        }
        member = texts.removeValue(forKey: "member")?.text
        readLabels(texts, &notes)
    }

    private struct Text {
        let text: String
        let place: TextPlace
    }

    /// Labels by name. An empty one is as good as none, as in Prometheus.
    private static func texts(_ entries: [ListEntry], _ notes: inout FileNotes) -> [String: Text] {
        var texts: [String: Text] = [:]
        for entry in entries {
            switch entry.value.content {
            case .text(let text) where !text.isEmpty:
                // Masking would change released label values, and make an unchanged file count as a new list after an upgrade.
                if !entry.key.hasPrefix("__"), Redaction.text(text) != text {
                    notes.warn(entry.place, "the label \(entry.key.quoted) seems to have credentials, and labels are published as written")
                }
                texts[entry.key] = Text(text: text, place: entry.place)
            case .text, .nothing: texts[entry.key] = nil
            case .list, .map:
                notes.refuse(entry.value.place, "the label \(entry.key.quoted) has several values; allowed: one text")
            }
        }
        return texts
    }

    // MARK: The probe

    private mutating func readProbe(_ texts: inout [String: Text], _ notes: inout FileNotes) {
        let allowed = "tcp_connect, http_2xx, icmp"
        if let module = texts["__param_module"] {
            guard let kind = Self.kind(of: module.text) else {
                notes.refuse(module.place, "__param_module \(module.text.quoted) is no known probe; allowed: \(allowed)")
                return
            }
            use(kind, module, &notes)
        } else if let module = texts["module"] {
            guard let kind = Self.kind(of: module.text) else {
                notes.warn(
                    module.place, "module \(module.text.quoted) is no known probe, so it is an ordinary label; probes are: \(allowed)")
                return
            }
            texts["module"] = nil
            use(kind, module, &notes)
        }
    }

    private mutating func use(_ kind: Kind, _ module: Text, _ notes: inout FileNotes) {
        probe = kind.probe
        if module.text.hasPrefix("https") { scheme = "https" }
        if !kind.isExact { notes.warn(module.place, "the module \(module.text.quoted) is probed like \(kind.name)") }
    }

    private struct Kind {
        let probe: Target.Probe
        /// The module of the blackbox exporter that does the same.
        let name: String
        let isExact: Bool
    }

    private static func kind(of module: String) -> Kind? {
        switch module {
        case "tcp", "tcp_connect": Kind(probe: .tcp, name: "tcp_connect", isExact: true)
        case "http", "http_2xx", "https", "https_2xx": Kind(probe: .http, name: "http_2xx", isExact: true)
        case "icmp": Kind(probe: .icmp, name: "icmp", isExact: true)
        case _ where module.hasPrefix("tcp_"): Kind(probe: .tcp, name: "tcp_connect", isExact: false)
        case _ where module.hasPrefix("http_") || module.hasPrefix("https_"): Kind(probe: .http, name: "http_2xx", isExact: false)
        case _ where module.hasPrefix("icmp_"): Kind(probe: .icmp, name: "icmp", isExact: false)
        default: nil
        }
    }

    // MARK: Labels of the metrics

    private mutating func readLabels(_ texts: [String: Text], _ notes: inout FileNotes) {
        let kept = texts.filter { !$0.key.hasPrefix("__") }.sorted { $0.key < $1.key }
        var taken = Set(kept.map(\.key))
        for (written, value) in kept {
            var name = Self.plainName(written)
            while Self.reservedNames.contains(name) || (name != written && taken.contains(name)) { name = "exported_" + name }
            guard name.utf8.count <= Self.maximumNameBytes, value.text.utf8.count <= Self.maximumValueBytes else {
                notes.refuse(
                    value.place,
                    "the label \(written.quoted) is too long; allowed: \(Self.maximumNameBytes) bytes for its name in the metrics, "
                        + "\(Self.maximumValueBytes) for the value")
                continue
            }
            if Self.plainName(written) != written {
                notes.warn(value.place, "the label \(written.quoted) is called \(name) in the metrics")
            }
            taken.insert(name)
            labels.append(Target.Label(name: name, value: value.text))
        }
        labels.sort { $0.name < $1.name }
        if labels.count > Self.maximumLabels, let place = kept.first?.value.place {
            notes.refuse(place, "the group has \(labels.count) labels; allowed: at most \(Self.maximumLabels)")
        }
    }

    /// The name with `_` for each character that older versions of Prometheus do not allow.
    private static func plainName(_ name: String) -> String {
        let isPlain = name.utf8.allSatisfy(isNameByte) && !(0x30...0x39).contains(name.utf8.first ?? 0x30)
        guard !isPlain else { return name }
        let plain = String(name.unicodeScalars.map { $0.isASCII && isNameByte(UInt8($0.value)) ? Character($0) : "_" })
        return (0x30...0x39).contains(plain.utf8.first ?? 0x30) ? "_" + plain : plain
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x5F: true
        default: false
        }
    }
}
