/// Compiles the patterns of one module file or target list, and limits the time that all of them may take.
///
/// A short pattern can have a huge program: `\pL{1,200}` has a quarter of a million instructions.
public final class PatternBudget {
    /// The compiled patterns by their text, so that a repeated pattern costs nothing.
    private var known: [[UInt8]: RegularExpression] = [:]
    private var instructionsLeft: Int = 600_000
    /// The instructions that are free for each pattern, whatever its length.
    private let allowance: Int

    /// The instructions that are free for each byte of a pattern. Ordinary patterns need no more, and the file's size limits them.
    private static let freeInstructions: Int = 4
    /// What a pattern costs that RE2 has given up on.
    private static let abandonedInstructions: Int = 300_000

    /// Why `compile` refuses every new pattern once the budget is exhausted. Any pattern of the file can be the cause.
    public static let exhaustion: String =
        #"the regular expressions of the file are too large; use fewer counted repetitions of Unicode classes, such as \pL{1,200}"#

    public init(allowance: Int = 0) { self.allowance = allowance }

    /// Each of a list's thousands of targets may have a pattern of its own, so one with a Unicode class or `.{1,200}` costs nothing.
    public static func forTargetList() -> PatternBudget { PatternBudget(allowance: 4_000) }

    public var isExhausted: Bool { instructionsLeft < 0 }

    public func compile(_ pattern: String) throws(RegularExpression.SyntaxError) -> RegularExpression {
        let key: [UInt8] = Array(pattern.utf8)
        if known[key] == nil, !isExhausted {
            do {
                let compiled: RegularExpression = try RegularExpression(pattern)
                instructionsLeft -= max(0, compiled.programSize - allowance - Self.freeInstructions * key.count)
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
