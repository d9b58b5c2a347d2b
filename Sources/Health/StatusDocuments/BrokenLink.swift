/// One member does not hear another, although a third member does. Both the headline and the finding `link_broken` use this definition.
public struct BrokenLink: Equatable, Sendable {
    public let observer: String
    public let unheard: String

    /// Finds the broken links. A member that nobody hears is down, so its links do not count as broken.
    public static func all(among links: [LinkDocument]) -> [BrokenLink] {
        links.filter { lost in !lost.isUp && links.contains { $0.to == lost.to && $0.isUp } }
            .map { BrokenLink(observer: $0.from, unheard: $0.to) }
    }

    /// The names of both members, ascending.
    public var ends: [String] { [observer, unheard].sorted() }
}
