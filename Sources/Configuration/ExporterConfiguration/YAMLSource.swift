import Diagnostics
import DocumentFiles

/// Reads settings from a YAML file. A dotted key can be written as nested maps, as one key with dots, or as a mix of both.
///
/// An empty value, string or list counts as unset, because templates write these for unset options. See `error(ifEmpty:so:)` for the
/// exception.
struct YAMLSource {
    private(set) var settings: [String: [Located<String>]] = [:]
    private(set) var errors: [Remark] = []
    /// The options and sections that are written without a value, in any way.
    private var emptyKeys: [String: SettingPlace] = [:]
    private let path: String
    private let options: [OptionDescription]

    private static let maximumErrors = 50
    private static let maximumListElements = 4_096

    /// Parses the file, and collects its settings and errors.
    ///
    /// - Parameters:
    ///   - path: the file's path as the user wrote it, for error messages.
    ///   - bytes: the file's content.
    init(path: String, bytes: [UInt8], options: [OptionDescription]) {
        self.path = path
        self.options = options
        do throws(ListProblem) {
            let document = try YAMLReader.read(try ListFile.decoded(bytes), maximumBytes: 2 * ConfigurationFiles.maximumBytes)
            if let second = document.second { throw ListProblem(place: second, text: "a second document begins here; allowed: one") }
            // A file with `modules` may hold other settings too, so `unknownKey` reports that key.
            if let purpose = FilePurpose(document.root), purpose != .modules {
                throw ListProblem(place: document.root.place, text: purpose.advice)
            }
            read(document.root, "")
            if isFull {
                errors.append(Remark(.finding, at: Remark.Place(path), "is not checked further, because it has too many errors"))
            }
        } catch {
            let place = error.place ?? .start
            errors.append(Remark(.finding, at: Remark.Place(path, at: place), error.text))
        }
    }

    /// Returns an error if one of `keys` is written with an empty value. Callers use this for security features that are off, because the
    /// value may come from a template whose variable was not set.
    func error(ifEmpty keys: [String], so consequence: String) -> Remark? {
        keys.compactMap { emptyKeys[$0] }.first?.remark("is empty, so \(consequence); give it a value, or remove the key")
    }

    private var isFull: Bool { errors.count >= Self.maximumErrors }

    private mutating func read(_ node: DocumentNode, _ prefix: String) {
        switch node.content {
        case .map(let entries):
            for entry in entries where !isFull { read(entry, prefix) }
        case .nothing, .text(""): break
        case .list(let elements) where elements.isEmpty: break
        case .text(let text) where text.contains(":"):
            errors.append(Remark(.finding, at: Remark.Place(path, at: node.place), "a space is missing after the colon"))
        case .text, .list:
            let key = prefix.isEmpty ? "the file" : prefix
            errors.append(place(node.place, key).remark("holds a value; allowed: keys with values, such as cluster.name: default"))
        }
    }

    private mutating func read(_ entry: DocumentEntry, _ prefix: String) {
        let key = prefix.isEmpty ? entry.key : prefix + "." + entry.key
        let lowercased = key.lowercased()
        if let option = options.first(where: { $0.key.lowercased() == lowercased && $0.shape != .notInFile }) {
            add(option, entry)
        } else if options.contains(where: { $0.key.hasPrefix(lowercased + ".") && $0.shape != .notInFile }) {
            let formerCount = settings.count
            read(entry.value, key)
            if settings.count == formerCount { emptyKeys[lowercased] = place(entry.place, key) }
        } else {
            errors.append(unknownKey(key, entry.place))
        }
    }

    private mutating func add(_ option: OptionDescription, _ entry: DocumentEntry) {
        guard settings[option.key] == nil else {
            errors.append(place(entry.place, option.key).remark("is given more than once; allowed: once"))
            return
        }
        let valuePlace = place(entry.value.place, option.key)
        let formerErrorCount = errors.count
        var values: [Located<String>] = []
        switch entry.value.content {
        case .nothing, .text(""): break
        case .list(let elements) where elements.isEmpty: break
        case .map(let entries) where option.shape == .map:
            values = entries.compactMap { text(of: $0.value, option, name: $0.key) }
        case .list(let elements) where option.isList:
            values = elements.prefix(Self.maximumListElements + 1).compactMap { text(of: $0, option) }
        case .text(let text) where option.shape == .boolean:
            values = [Located(value: entry.value.boolean.map { "\($0)" } ?? text, place: valuePlace)]
        case .text(let text) where option.shape != .map:
            let texts = option.isList ? ListText.split(text) : [text]
            values = texts.prefix(Self.maximumListElements + 1).map { Located(value: $0, place: valuePlace) }
        case .text: errors.append(place(entry.place, option.key).remark("has no value; allowed: \(Self.form(of: option))"))
        case .map, .list: errors.append(valuePlace.remark("is not one value; allowed: \(Self.form(of: option))"))
        }
        if option.isList, values.count > Self.maximumListElements {
            errors.append(valuePlace.remark("has too many values; allowed: at most \(Self.maximumListElements)"))
            values = []
        }
        if values.isEmpty { emptyKeys[option.key] = place(entry.place, option.key) }
        if !values.isEmpty || errors.count > formerErrorCount { settings[option.key] = values }
    }

    /// Returns the text of a list element, or `name:value` for a map entry. Records an error if the element is not a single value.
    private mutating func text(of element: DocumentNode, _ option: OptionDescription, name: String? = nil) -> Located<String>? {
        guard !isFull else { return nil }
        let place = place(element.place, option.key)
        if case .text(let text) = element.content { return Located(value: name.map { "\($0):\(text)" } ?? text, place: place) }
        errors.append(
            name == nil
                ? place.remark("an element of the list is not one value; allowed: \(option.placeholder)")
                : place.remark("is not a name with one value; allowed: \(Self.form(of: option))"))
        return nil
    }

    private func unknownKey(_ key: String, _ position: TextPlace) -> Remark {
        if let option = options.first(where: { $0.key == key }) {
            return place(position, key).remark("cannot stand in the file; allowed: \(option.flag), \(option.variable)")
        }
        let known = options.filter { $0.shape != .notInFile }.map(\.key)
        return place(position, key).remark(
            "is not a known key"
                + (BlackboxEquivalents.keys[key].map { "; \($0)" } ?? NearestName.suggestion(key, among: known)))
    }

    private func place(_ position: TextPlace, _ key: String) -> SettingPlace {
        .file(path: path, position: position, key: ErrorText.plain(key))
    }

    private static func form(of option: OptionDescription) -> String {
        switch option.shape {
        case .boolean: return "true, false"
        case .single, .notInFile: return "one \(option.placeholder)"
        case .map: return "names with one \(option.placeholder) each"
        case .list, .repeatable: return "one \(option.placeholder), or a list of them"
        }
    }
}
