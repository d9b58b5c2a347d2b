/// Compiles the patterns of one file or one condition, and limits the time that all of them may take.
///
/// A short pattern can have a huge program: `\pL{1,200}` takes a quarter of a second to compile.
public final class PatternBudget {
    /// The compiled patterns by their text, so that a YAML alias does not compile a pattern again.
    private var known: [[UInt8]: RegularExpression] = [:]
    private var instructionsLeft: Int = 250_000

    /// The instructions that are free for each byte of a pattern. Ordinary patterns need fewer, and the file's size limits them.
    private static let freeInstructions: Int = 16
    /// What a pattern costs that RE2 has given up on.
    private static let abandonedInstructions: Int = 250_000

    public init() {}

    /// Whether the patterns so far have used up the budget, so that `compile` refuses any other one.
    public var isExhausted: Bool { instructionsLeft <= 0 }

    public func compile(_ pattern: String) throws(RegularExpression.SyntaxError) -> RegularExpression {
        let key: [UInt8] = Array(pattern.utf8)
        if let compiled = known[key] { return compiled }
        guard !isExhausted else {
            throw RegularExpression.SyntaxError(
                description: "the patterns before this one are too large; use fewer counted repetitions such as {1,200}")
        }
        do {
            let compiled: RegularExpression = try RegularExpression(pattern)
            instructionsLeft -= max(0, compiled.programSize - Self.freeInstructions * key.count)
            known[key] = compiled
            return compiled
        } catch {
            if error.description.hasPrefix("pattern too large") { instructionsLeft -= Self.abandonedInstructions }
            throw error
        }
    }
}
