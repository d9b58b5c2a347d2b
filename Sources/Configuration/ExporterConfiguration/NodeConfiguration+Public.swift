import Diagnostics

extension NodeConfiguration {
    /// How the public status page looks.
    public struct PublicLook: Equatable, Sendable {
        public let name: String?
        /// The HTTP or HTTPS URL that the page's name and logo link to.
        public let link: String?
        public let logo: Logo?
        public let showsDegraded: Bool
        public let showsLatency: Bool

        static func read(_ reader: inout SettingsReader, files: ConfigurationFiles) -> PublicLook {
            if !reader.isGiven(OptionTable.webPublicListenAddress),
                let option = OptionTable.publicLook.first(where: { reader.texts[$0.key] != nil })
            {
                reader.warnings.append(Remark(.ineffective, "\(option.flag) has no effect without --web.public-listen-address"))
            }
            return PublicLook(
                name: reader.value(of: OptionTable.webPublicName)?.value, link: reader.value(of: OptionTable.webPublicLink)?.value,
                logo: Logo.read(&reader, files: files), showsDegraded: reader.value(of: OptionTable.webPublicDegraded)?.value ?? false,
                showsLatency: reader.value(of: OptionTable.webPublicLatency)?.value ?? false)
        }
    }

    /// An image. Its first bytes decide its type, not the file's name.
    public struct Logo: Equatable, Sendable {
        public let contentType: String
        public let bytes: [UInt8]

        /// The logo's size is limited because anyone can request it, as often as they like.
        private static let maximumBytes: Int = 256 << 10

        fileprivate static func read(_ reader: inout SettingsReader, files: ConfigurationFiles) -> Logo? {
            guard let path = reader.value(of: OptionTable.webPublicLogo) else { return nil }
            do throws(FileProblem) {
                let bytes: [UInt8] = try files.read(path.value)
                guard bytes.count <= maximumBytes else { throw FileProblem("is too large: the limit is \(maximumBytes) bytes") }
                guard let type = type(of: bytes) else { throw FileProblem("is no such image") }
                if type == "svg+xml", let root = rootElement(of: bytes), !declaresNamespace(root) {
                    reader.warnings.append(
                        path.place.remark(
                            "browsers will not show \(ErrorText.quoted(path.value)), because its <svg> element lacks "
                                + #"xmlns="http://www.w3.org/2000/svg""#, as: .advice))
                }
                return Logo(contentType: "image/" + type, bytes: bytes)
            } catch {
                let allowed: String = "a PNG, JPEG, WebP or SVG file of at most \(maximumBytes >> 10) KiB"
                reader.note(path.place, path.value, error.text, allowed: allowed)
                return nil
            }
        }

        private static func type(of bytes: [UInt8]) -> String? {
            if bytes.starts(with: [0x89, 0x50, 0x4E, 0x47]) { return "png" }
            if bytes.starts(with: [0xFF, 0xD8, 0xFF]) { return "jpeg" }
            if bytes.starts(with: "RIFF".utf8), bytes.dropFirst(8).starts(with: "WEBP".utf8) { return "webp" }
            return rootElement(of: bytes)?.starts(with: "svg".utf8) == true ? "svg+xml" : nil
        }

        /// Whether the `<svg>` element declares its XML namespace. Inline SVG in HTML needs no namespace, so an element copied from a web
        /// page lacks it.
        private static func declaresNamespace(_ element: ArraySlice<UInt8>) -> Bool {
            let attributes: [UInt8] = element.filter { $0 > 0x20 }
            return ["xmlns=", "xmlns:svg="].contains { attributes.firstRange(of: $0.utf8) != nil }
        }

        /// What follows the `<` of the first element, after the XML declaration, comments and the document type.
        private static func rootElement(of bytes: [UInt8]) -> ArraySlice<UInt8>? {
            var isInComment: Bool = false
            for tag in bytes.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false).dropFirst() {
                if isInComment || tag.starts(with: "!--".utf8) {
                    isInComment = tag.firstRange(of: "-->".utf8) == nil
                } else if !tag.starts(with: "?".utf8), !tag.starts(with: "!".utf8) {
                    return tag
                }
            }
            return nil
        }
    }
}

extension OptionTable {
    static let publicLook: [OptionDescription] = [
        webPublicName.description, webPublicLink.description, webPublicLogo.description, webPublicDegraded.description,
        webPublicLatency.description,
    ]

    fileprivate static let webPublicName: ConfigurationOption<String> = ConfigurationOption(
        "web.public-name", "TEXT", help: "Name at the top of the public page.",
        parse: { (text: String) throws(ValueProblem) -> String in
            guard text.utf8.count <= 200, !text.allSatisfy(\.isWhitespace), text.utf8.allSatisfy({ $0 >= 0x20 }) else {
                throw ValueProblem(found: "is not a name", allowed: "one line of at most 200 bytes")
            }
            return text
        })
    fileprivate static let webPublicLink: ConfigurationOption<String> = ConfigurationOption(
        "web.public-link", "URL", help: "Where the public page's name and logo link to.",
        parse: { (text: String) throws(ValueProblem) -> String in
            guard text.utf8.count <= ValueParsers.maximumTextBytes, text.utf8.allSatisfy({ $0 > 0x20 }),
                WebURL(String(text.prefix { $0 != "?" && $0 != "#" })) != nil
            else { throw ValueProblem(found: "is not a usable URL", allowed: "http://… or https://…, without a user or a space") }
            return text
        })
    fileprivate static let webPublicLogo: ConfigurationOption<String> = ConfigurationOption(
        "web.public-logo", "FILE", help: "PNG, JPEG, WebP or SVG file with the public page's logo. It is read at the start.",
        parse: ValueParsers.path)
    fileprivate static let webPublicDegraded: ConfigurationOption<Bool> = ConfigurationOption(
        "web.public-degraded", "", .boolean, default: "false",
        help: "Shows a target that is unreliable, slow or flapping as degraded on the public page.", parse: ValueParsers.boolean)
    fileprivate static let webPublicLatency: ConfigurationOption<Bool> = ConfigurationOption(
        "web.public-latency", "", .boolean, default: "false", help: "Shows each target's response times on the public page.",
        parse: ValueParsers.boolean)
}
