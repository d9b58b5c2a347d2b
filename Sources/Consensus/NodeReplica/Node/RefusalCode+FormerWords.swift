import WireFormat

extension RefusalCode {
    /// Derives the code from a refusal's text, because leaders up to 0.5.0 send no code. The texts are those of the released versions, and
    /// must not change with `OperatorWords`.
    init(formerWords words: String) {
        if words == "no plan from --at is waiting" {
            self = .noPlanWaiting
        } else {
            self = words.hasSuffix(" is a member already") ? .alreadyMember : .other
        }
    }
}
