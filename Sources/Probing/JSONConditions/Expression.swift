import RegularExpressions

/// A node of a condition's syntax tree. This class is kept small, because thousands of targets may have a dozen nodes each.
final class Expression: Sendable {
    enum Form: Sendable {
        indirect case literal(Value)
        case list
        case body
        /// The variable of the loop at this nesting depth, counted from 0.
        case variable(Int)
        /// `a.b` and `a[b]`.
        case member
        case has
        case not
        /// `&&` is decided by an operand that is false, and `||` by one that is true.
        case logic(decidedBy: Bool)
        /// `all` is decided by an element whose test is false, and `exists` by one whose test is true.
        indirect case loop(decidedBy: Bool, variable: String, depth: Int)
        case choice
        case equal(Bool)
        /// A comparison, with its results if the left operand is less than, equal to and greater than the right one.
        case order(Bool, Bool, Bool)
        case isIn
        case size
        case startsWith, endsWith, contains
        case matches(RegularExpression)
    }

    /// The type of a value, as far as the parser knows it without a body.
    enum Kind: String {
        case unknown, null
        case bool = "a boolean"
        case number = "a number"
        case text = "a string"
        case list = "a list"
    }

    let form: Form
    let kind: Kind
    let height: Int8
    /// The depth of the outermost enclosing loop whose variable this expression reads; nil if it reads no such variable.
    let outerVariable: Int8?
    private let bounds: Range<UInt16>
    let operands: [Expression]

    /// The byte range of this expression in the condition's text.
    var range: Range<Int> { Int(bounds.lowerBound)..<Int(bounds.upperBound) }

    init(_ form: Form, _ kind: Kind, _ operands: [Expression], range: Range<Int>) {
        self.form = form
        self.kind = kind
        self.operands = operands
        bounds = UInt16(range.lowerBound)..<UInt16(range.upperBound)
        height = 1 + (operands.map(\.height).max() ?? 0)
        let read: Int8? = operands.compactMap(\.outerVariable).min()
        switch form {
        case .variable(let depth): outerVariable = Int8(depth)
        case .loop(_, _, let depth): outerVariable = read.flatMap { $0 < depth ? $0 : nil }
        default: outerVariable = read
        }
    }

    /// This expression and all its subexpressions.
    var parts: [Expression] { [self] + operands.flatMap(\.parts) }
}
