public import StatusDocuments

/// A feed of plain texts. Source: RFC 4287.
public struct AtomFeed: Equatable, Sendable {
    public let id: String
    public let title: String
    public let author: String
    /// The entries, with the latest update first.
    public let entries: [Entry]
    public let updated: Timestamp

    public struct Entry: Equatable, Sendable {
        /// An absolute IRI that never changes.
        public let id: String
        public let title: String
        public let lines: [String]
        /// Nil if the entry's first appearance is not known.
        public let published: Timestamp?
        public let updated: Timestamp

        public init(id: String, title: String, lines: [String], published: Timestamp?, updated: Timestamp) {
            self.id = id
            self.title = title
            self.lines = lines
            self.published = published
            self.updated = updated
        }

        fileprivate var xml: String {
            let first: String = published.map { "<published>\($0)</published>" } ?? ""
            return """
                <entry><id>\(id.xmlText)</id><title type="text">\(title.xmlText)</title>\(first)<updated>\(updated)</updated>\
                \(AtomFeed.pageLink)<content type="text">\(lines.map(\.xmlText).joined(separator: "\n"))</content></entry>
                """
        }
    }

    public static let contentType: String = "application/atom+xml; charset=utf-8"
    /// The links are relative, because a node does not know the host and the path under which a proxy serves it.
    private static let pageLink: String = #"<link rel="alternate" type="text/html" href="./"/>"#

    public init(id: String, title: String, author: String, entries: [Entry], dateIfEmpty: Timestamp) {
        self.id = id
        self.title = title
        self.author = author
        self.entries = entries.sorted { ($0.updated, $0.id) > ($1.updated, $1.id) }
        updated = entries.map(\.updated).max() ?? dateIfEmpty
    }

    public var xml: String {
        """
        <?xml version="1.0" encoding="utf-8"?>
        <feed xmlns="http://www.w3.org/2005/Atom" xml:lang="en">
        <id>\(id.xmlText)</id><title type="text">\(title.xmlText)</title><author><name>\(author.xmlText)</name></author>
        <updated>\(updated)</updated>
        <link rel="self" type="application/atom+xml" href="feed.atom"/>\(Self.pageLink)
        \(entries.map(\.xml).joined(separator: "\n"))
        </feed>

        """
    }
}
