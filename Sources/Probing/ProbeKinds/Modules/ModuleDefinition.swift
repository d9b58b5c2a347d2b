import ProbeOptions
import ProbeRuntime

/// One entry of `modules` in a module file.
struct ModuleDefinition {
    let prober: String
    /// The module, or why it cannot be used although the file is valid.
    let module: Result<ProbeModule, OptionError>
    /// The options that decide the module's results, without secrets.
    let settings: [String]

    /// Parses and validates one module.
    ///
    /// - Throws: the errors for which blackbox_exporter refuses a file, also in the sections of other probers.
    init(_ section: OptionSection) throws(OptionError) {
        let prober = try section.string("prober") ?? ""
        let timeout = try section.duration("timeout").flatMap { $0 > .zero ? $0 : nil }
        let names = KindTable.kinds.map(\.key)
        var module = Result<ProbeModule, OptionError>.failure(section.error("prober", "is none of \(names.joined(separator: ", "))"))
        var settings = [prober, timeout.map { "\($0.components)" } ?? ""]
        for name in names + KindTable.unsupported where section.has(name) && name != prober && names.contains(prober) {
            section.ignore(name, "is ignored, because the module has another prober")
        }
        for (name, type) in KindTable.kinds where name == prober || section.has(name) {
            let options = try section.section(name)
            do throws(OptionError) {
                let kind = try type.init(options)
                if ["grpc", "http", "tcp"].contains(name) { try options.ignoreRevocation() }
                guard name == prober else { continue }
                let usable = ProbeModule(
                    prober: name, kind: kind, timeout: timeout, secrets: options.secrets, maySendCredentials: options.maySendCredentials)
                module = options.obstacle.map { .failure($0) } ?? .success(usable)
                settings += options.settings
            } catch {
                if section.has(name) { throw error }
                module = .failure(error)
            }
        }
        if KindTable.unsupported.contains(prober) { module = .failure(section.error("prober", "\(prober) is not supported")) }
        try section.rejectUnknownKeys()
        self.prober = (names + KindTable.unsupported).contains(prober) ? prober : ModuleSet.unknownProber
        self.module = module
        self.settings = settings
    }
}
