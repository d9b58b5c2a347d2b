import Diagnostics

/// Parses the merged settings and collects errors. Each option has the values from the source with the highest precedence.
struct SettingsReader {
    private(set) var errors: [Remark]
    var warnings: [Remark] = []
    /// Warnings about relative paths that name no existing file, from `MissingFiles`.
    var missingFiles: [Remark] = []
    /// Warnings about environment variables that look like misspelt options, from `MisspeltVariable`.
    var misspeltVariables: [Remark] = []
    private let settings: [String: [Located<String>]]

    /// Creates a reader for the merged settings.
    ///
    /// - Parameters:
    ///   - settings: each option's values by its key. All values of one option come from the same source.
    ///   - errors: the errors found while gathering the settings.
    init(settings: [String: [Located<String>]], errors: [Remark]) {
        self.settings = settings
        self.errors = errors
    }

    /// Returns a reader without the options whose keys begin with one of the prefixes.
    func without(_ prefixes: [String]) -> SettingsReader {
        let kept: [String: [Located<String>]] = settings.filter { !prefixes.contains(where: $0.key.hasPrefix) }
        var reader: SettingsReader = SettingsReader(settings: kept, errors: errors)
        reader.missingFiles = MissingFiles.remarks(in: kept)
        return reader
    }

    /// Whether any source gives the option.
    func isGiven<Value>(_ option: ConfigurationOption<Value>) -> Bool { settings[option.description.key] != nil }

    /// Returns the given value or the default, or nil if there is neither. For an invalid value, it records an error and returns nil.
    mutating func value<Value: Sendable>(of option: ConfigurationOption<Value>) -> Located<Value>? {
        values(of: option)?.first
    }

    /// Returns all given values or the default, or nil if there is neither. If any value is invalid, it records an error and returns nil.
    mutating func values<Value: Sendable>(of option: ConfigurationOption<Value>) -> [Located<Value>]? {
        let place = SettingPlace.defaultValue(flag: option.description.flag)
        guard let texts = settings[option.description.key] ?? option.defaultValue.map({ [Located(value: $0, place: place)] }) else {
            return nil
        }
        let values = texts.compactMap { parse($0, option) }
        return values.count == texts.count && !values.isEmpty ? values : nil
    }

    /// Parses the option's given value, or `derived` if the option is not given.
    mutating func value<Value: Sendable>(of option: ConfigurationOption<Value>, orElse derived: String) -> Located<Value>? {
        if isGiven(option) { return value(of: option) }
        return parse(Located(value: derived, place: .defaultValue(flag: option.description.flag)), option)
    }

    /// The values given for each option except `--config.file`.
    var texts: [String: [String]] {
        settings.filter { $0.key != OptionTable.configFile.description.key }.mapValues { $0.map(\.value) }
    }

    /// Records an error with this message.
    mutating func note(_ line: String) { note(Remark(.finding, line)) }

    mutating func note(_ remark: Remark) { errors.append(remark) }

    /// Records an error about a value.
    mutating func note<Value>(_ place: SettingPlace, _ value: Value, _ found: String, allowed: String) {
        errors.append(ErrorText.line(place, "\(value)", ValueProblem(found: found, allowed: allowed)))
    }

    private mutating func parse<Value: Sendable>(_ text: Located<String>, _ option: ConfigurationOption<Value>) -> Located<Value>? {
        do {
            return Located(value: try option.parse(text.value), place: text.place)
        } catch {
            errors.append(ErrorText.line(text.place, text.value, error))
            return nil
        }
    }
}

extension SettingsReader {
    private static let maximumServers: Int = 8
    private static let maximumURLBytes: Int = 256

    /// Returns the server URLs of a repeatable option, without duplicates. A URL that exceeds a limit is an error, and ends the list.
    ///
    /// - Parameter endpoints: API paths to remove from the end of a URL, with a warning. Other programs need such a path in the URL, but
    ///   the node appends it itself.
    mutating func servers(of option: ConfigurationOption<String>, without endpoints: [String]) -> [String] {
        var servers: [String] = []
        for given in values(of: option) ?? [] {
            let endpoint: String = endpoints.first { WebURL(given.value)?.path.hasSuffix($0) == true } ?? ""
            let server: Located<String> = Located(value: String(given.value.dropLast(endpoint.count)), place: given.place)
            if !endpoint.isEmpty {
                warnings.append(
                    given.place.remark("\(endpoint) is left out, because the node adds the API's path; write \(server.value)", as: .advice))
            }
            guard !servers.contains(server.value) else { continue }
            guard servers.count < Self.maximumServers, server.value.utf8.count <= Self.maximumURLBytes else {
                let allowed: String = "\(Self.maximumServers) URLs of at most \(Self.maximumURLBytes) bytes"
                note(server.place, server.value, "exceeds a limit", allowed: allowed)
                break
            }
            servers.append(server.value)
        }
        return servers
    }
}
