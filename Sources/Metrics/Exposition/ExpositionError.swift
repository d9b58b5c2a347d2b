/// What is wrong with a family, a scrape or a histogram's bounds; each case names the culprit.
public enum ExpositionError: Error, Equatable, Sendable {
    /// The metric's name does not match `[a-z_][a-z0-9_]*`, or is longer than 200 bytes.
    case invalidMetricName(String)
    /// The label's name does not match `[a-z_][a-z0-9_]*`, starts with two underscores, or is `le` in a histogram.
    case invalidLabelName(metric: String, label: String)
    /// The same label twice in one series.
    case repeatedLabel(metric: String, label: String)
    /// A counter's name does not end in `_total`.
    case counterWithoutTotal(String)
    /// The name has a suffix that is reserved for another type: `_total`, `_created`, `_count`, `_sum`, `_bucket` or `_info`. An info
    /// metric without `_info` gets this error too.
    case reservedSuffix(String)
    /// The name does not end in the unit.
    case unitNotInName(metric: String, unit: String)
    case missingHelp(String)
    /// A counter below zero, an info that is not 1, or NaN.
    case invalidValue(metric: String, labels: String)
    /// Two families of one name.
    case repeatedFamily(String)
    /// The same labels, in any order, twice in one family.
    case repeatedSeries(String)
    /// A histogram's bounds are not ascending, are too many, or are empty.
    case invalidBounds([UInt64])
    /// A block was joined to a scrape that has another format.
    case mixedFormats(expected: TextFormat, found: TextFormat)
}
