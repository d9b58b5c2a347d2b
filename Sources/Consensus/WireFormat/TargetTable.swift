import ClusterHealth

// The encoding of targets, and of the reasons why their probes fail, as one array per field. Each distinct text is stored once, so decoded
// targets with the same text also share its memory.

/// Assigns each distinct text a number, in the order of first use. The empty text is 0.
private struct TextTable {
    private(set) var texts: [String] = []
    private var numbers: [Key: UInt32] = [:]

    /// A text that is compared by its bytes. `String` treats different Unicode spellings of a character as equal, but digests do not.
    private struct Key: Hashable {
        let text: String

        static func == (lhs: Key, rhs: Key) -> Bool { lhs.text.utf8.elementsEqual(rhs.text.utf8) }
    }

    mutating func number(of text: String) -> UInt32 {
        if text.isEmpty { return 0 }
        if let known = numbers[Key(text: text)] { return known }
        texts.append(text)
        numbers[Key(text: text)] = UInt32(texts.count)
        return UInt32(texts.count)
    }
}

private func text(_ number: UInt32, in texts: [String], _ field: String) throws(WireFormatError) -> String {
    guard Int(number) <= texts.count else { throw .outOfRange(field: field, value: UInt64(number)) }
    return number == 0 ? "" : texts[Int(number) - 1]
}

func wireTable(_ targets: [Target]) -> WireTargetTable {
    var wire = WireTargetTable()
    var table = TextTable()
    for target in targets {
        wire.labelCounts.append(UInt32(target.labels.count))
        for label in target.labels {
            wire.labelNames.append(table.number(of: label.name))
            wire.labelValues.append(table.number(of: label.value))
        }
    }
    wire.modules = targets.map { table.number(of: $0.module) }
    wire.sources = targets.map { table.number(of: $0.source) }
    wire.hostnames = targets.map { table.number(of: $0.hostname) }
    wire.names = targets.map { table.number(of: $0.name) }
    wire.addresses = targets.map { table.number(of: $0.address) }
    wire.probes = targets.map { wireCase($0.probe) }
    wire.intervalsMilliseconds = targets.map(\.intervalMilliseconds)
    wire.timeoutsMilliseconds = targets.map(\.timeoutMilliseconds)
    wire.texts = table.texts
    return wire
}

func readTable(_ wire: WireTargetTable, _ field: String) throws(WireFormatError) -> [Target] {
    try checkColumns(wire, field)
    let nameField = field + ".names"
    let addressField = field + ".addresses"
    let labelField = field + ".label_names"
    let textField = field + ".texts"
    var targets: [Target] = []
    targets.reserveCapacity(wire.names.count)
    var next = 0
    for row in wire.names.indices {
        var target = Target(
            name: try checkedName(try text(wire.names[row], in: wire.texts, nameField), nameField, limit: WireLimits.textBytes),
            address: try checkedName(try text(wire.addresses[row], in: wire.texts, field), addressField, limit: WireLimits.textBytes),
            probe: try checkedCase(wire.probes[row], field))
        target.module = try text(wire.modules[row], in: wire.texts, field)
        target.hostname = try text(wire.hostnames[row], in: wire.texts, field)
        target.source = try text(wire.sources[row], in: wire.texts, field)
        let longest: Int = max(target.module.utf8.count, target.hostname.utf8.count, target.source.utf8.count)
        try checkedCount(longest, textField, limit: WireLimits.textBytes)
        target.intervalMilliseconds = wire.intervalsMilliseconds[row]
        target.timeoutMilliseconds = wire.timeoutsMilliseconds[row]
        target.labels.reserveCapacity(Int(wire.labelCounts[row]))
        for _ in 0..<wire.labelCounts[row] {
            let name = try checkedName(try text(wire.labelNames[next], in: wire.texts, labelField), labelField)
            if let last = target.labels.last, last.name >= name { throw .notAscending(field: labelField, position: next) }
            let value: String = try text(wire.labelValues[next], in: wire.texts, field)
            if value.utf8.count > WireLimits.textBytes { _ = try checkedText(value, textField, limit: WireLimits.valueBytes(of: name)) }
            target.labels.append(Target.Label(name: name, value: value))
            next += 1
        }
        targets.append(target)
    }
    return targets
}

private func checkColumns(_ wire: WireTargetTable, _ field: String) throws(WireFormatError) {
    try checkedCount(wire.names.count, field, limit: TargetList.maximumTargets)
    try checkedCount(wire.texts.lazy.map(\.utf8.count).max() ?? 0, field + ".texts", limit: Target.Check.maximumBytes)
    try checkedCount(Int(wire.labelCounts.max() ?? 0), field + ".label_counts", limit: WireLimits.targetLabels)
    let columns = [
        wire.addresses, wire.modules, wire.hostnames, wire.sources, wire.intervalsMilliseconds, wire.timeoutsMilliseconds, wire.labelCounts,
    ]
    try checkPaired(columns.map(\.count) + [wire.probes.count], with: wire.names.count, field)
    try checkPaired([wire.labelNames.count, wire.labelValues.count], with: wire.labelCounts.reduce(0) { $0 + Int($1) }, field)
}

func checkPaired(_ counts: [Int], with expected: Int, _ field: String) throws(WireFormatError) {
    for count in counts where count != expected { throw .unpaired(field: field, count: count, expected: expected) }
}

/// Encodes the problems' reasons, with each distinct text stored once. Returns nil if no problem has a reason.
func wireReasons(_ problems: some Collection<TargetProblem?>) -> WireReasons? {
    guard problems.contains(where: { $0?.reason.isEmpty == false }) else { return nil }
    var wire = WireReasons()
    var table = TextTable()
    wire.numbers = problems.map { table.number(of: $0?.reason ?? "") }
    wire.texts = table.texts
    return wire
}

func readProblems(_ codes: [UInt32], _ reasons: WireReasons, _ field: String) throws(WireFormatError) -> [TargetProblem?] {
    if !reasons.numbers.isEmpty { try checkPaired([reasons.numbers.count], with: codes.count, field) }
    var problems: [TargetProblem?] = []
    problems.reserveCapacity(codes.count)
    for (position, code) in codes.enumerated() {
        let reason = reasons.numbers.isEmpty ? "" : try text(reasons.numbers[position], in: reasons.texts, field)
        problems.append(try readProblem(code, reason: reason, field))
    }
    return problems
}
