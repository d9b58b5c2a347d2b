import Exposition
import MetricCatalog
import Zlib

/// The series of all targets, compressed. They fit in a scrape of either format.
///
/// The list is cut into parts. After a change, only the parts with a changed target are rendered again.
struct RenderedTargets {
    private(set) var targets: [TargetFacts] = []
    private var state: TargetsState?
    private var families: [Family] = []

    /// The series of one family: a block for each part of the list.
    private struct Family {
        let name: String
        var parts: [DeflatedBlock]
    }

    private let partCount: Int

    /// Creates an empty cache.
    ///
    /// - Parameter partCount: the number of targets in a part. Smaller parts make the scrape larger, because each block is compressed on
    ///   its own.
    init(partCount: Int = 256) { self.partCount = partCount }

    /// The targets' series of a family; empty when it has none.
    func series(of name: String) -> [DeflatedBlock] {
        families.first { $0.name == name }?.parts.filter { $0.uncompressedCount > 0 } ?? []
    }

    /// Renders the parts that have changed.
    ///
    /// - Returns: the number of parts that were rendered.
    @discardableResult
    mutating func update(to view: ViewFacts, _ deflater: inout Deflater) throws(ZlibError) -> Int {
        let newState = TargetsState(view)
        guard newState != state else { return 0 }
        let current = newState.targets(in: view)
        var changed = 0
        var renewed: [Family] = Catalog.targetFamilies([]).map { Family(name: $0.name, parts: []) }
        for (part, start) in stride(from: 0, to: current.count, by: partCount).enumerated() {
            let now = current[start..<min(start + partCount, current.count)]
            let before = targets[min(start, targets.count)..<min(start + partCount, targets.count)]
            if now == before {
                for position in renewed.indices { renewed[position].parts.append(families[position].parts[part]) }
            } else {
                changed += 1
                for (position, family) in Catalog.targetFamilies(now).enumerated() {
                    renewed[position].parts.append(try deflater.deflate(family.lines))
                }
            }
        }
        families = renewed
        targets = current
        state = newState
        return changed
    }
}
