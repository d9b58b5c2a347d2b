import WireFormat

extension RefusalCode {
    /// Derives the code from a refusal's text, because leaders up to 0.5.0 send no code. The strings below are what those versions send, so
    /// leave them as they are when `OperatorWords` changes.
    init(formerWords words: String) {
        if words == "no plan from --at is waiting" {
            self = .noPlanWaiting
        } else {
            self = words.hasSuffix(" is a member already") ? .alreadyMember : .other
        }
    }
}
