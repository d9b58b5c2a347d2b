package import ResponseHistory
package import StatusDocuments

/// What the probers have told about some targets' response times. Targets and ranges are numbered as in the question.
package struct CollectedResponses: Sendable {
    package let ranges: [Hours]
    /// The probers that have not told, sorted by name.
    package private(set) var missing: [MissingProberDocument] = []
    /// Whether any figure is from the demo's example data.
    package private(set) var isExample: Bool = false
    /// The first UTC day that any prober has stored, counted since 1970.
    private(set) var firstDay: Int64?
    private let targetCount: Int
    /// The probers that have told, sorted by name. Each has, for each target in turn, one item for each range.
    private var probers: [(name: String, figures: [ResponseFigures?])] = []

    package init(targetCount: Int, ranges: [Hours]) {
        self.targetCount = targetCount
        self.ranges = ranges
    }

    package var proberNames: [String] { probers.map(\.name) }

    /// - Parameter targets: the numbers of the targets that the replies are about, in their order.
    package mutating func add(_ replies: [ResponseReply], of prober: String, targets: [Int]) {
        let figures: [ResponseFigures?] = replies.flatMap { $0.figures ?? [] }
        var all: [ResponseFigures?] = [ResponseFigures?](repeating: nil, count: targetCount * ranges.count)
        for (cell, one) in figures.enumerated() { all[targets[cell / ranges.count] * ranges.count + cell % ranges.count] = one }
        probers.append((prober, all))
        probers.sort { $0.name < $1.name }
        isExample = isExample || replies.contains(where: \.isExample)
        firstDay = (replies.map(\.firstDay) + [firstDay]).compactMap(\.self).min()
    }

    package mutating func add(missing prober: String, _ reason: MissingProberDocument.Reason) {
        missing.append(MissingProberDocument(name: prober, reason: reason))
        missing.sort { $0.name < $1.name }
    }

    package func median(ofTarget target: Int, range: Int) -> ResponseTimesDocument? {
        ResponseTimesDocument(medianOf: probers.compactMap { $0.figures[target * ranges.count + range] })
    }

    package func figures(of prober: String, target: Int, range: Int) -> ResponseTimesDocument? {
        ResponseTimesDocument(probers.first { $0.name == prober }?.figures[target * ranges.count + range])
    }
}
