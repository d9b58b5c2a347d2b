/// Compiles the patterns of one module file or target list, and limits the time that all of them may take.
///
/// A short pattern can have a huge program: `\pL{1,200}` has a quarter of a million instructions.
public final class PatternBudget {
    /// The compiled patterns by their text, so that a repeated pattern costs nothing.
    private var known: [[UInt8]: RegularExpression] = [:]
    private var instructionsLeft: Int = 600_000
    /// Further instructions, of which each pattern may take only `largestAllowance`.
    private var allowances: Int

    /// The instructions that are free for each byte of a pattern. Ordinary patterns need no more, and the file's size limits them.
    private static let freeInstructions: Int = 4
    /// This is enough for a Unicode class, or for `.{1,200}`.
    private static let largestAllowance: Int = 4_000
    /// What a pattern costs that RE2 has given up on.
    private static let abandonedInstructions: Int = 300_000

    /// Why `compile` refuses every new pattern once the budget is exhausted. Any pattern of the file can be the cause.
    public static let exhaustion: String =
        #"the regular expressions of the file are too large; use fewer counted repetitions of Unicode classes, such as \pL{1,200}"#

    public init(allowances: Int = 0) { self.allowances = allowances }

    /// Each of a list's 20,000 targets may have a pattern of its own with a Unicode class.
    public static func forTargetList() -> PatternBudget { PatternBudget(allowances: 30_000_000) }

    public var isExhausted: Bool { instructionsLeft < 0 }

    public func compile(_ pattern: String) throws(RegularExpression.SyntaxError) -> RegularExpression {
        let key: [UInt8] = Array(pattern.utf8)
        if known[key] == nil, !isExhausted {
            do {
                let compiled: RegularExpression = try RegularExpression(pattern)
                let cost: Int = max(0, compiled.programSize - Self.freeInstructions * key.count)
                let allowance: Int = min(cost, Self.largestAllowance, allowances)
                allowances -= allowance
                instructionsLeft -= cost - allowance
                if !isExhausted { known[key] = compiled }
            } catch {
                if error.isTooLarge { instructionsLeft -= Self.abandonedInstructions }
                throw error
            }
        }
        guard let compiled = known[key] else { throw RegularExpression.SyntaxError(description: Self.exhaustion) }
        return compiled
    }
}

extension RegularExpression.SyntaxError {
    /// Whether RE2 has given up on a valid pattern.
    public var isTooLarge: Bool { description.hasPrefix("pattern too large") }
}
