import WireFormat

extension RefusalCode {
    /// A leader up to 0.5.0 sends only words. These are the released ones, so they do not follow `OperatorWords`.
    init(formerWords words: String) {
        if words == "no plan from --at is waiting" {
            self = .noPlanWaiting
        } else {
            self = words.hasSuffix(" is a member already") ? .alreadyMember : .other
        }
    }
}
