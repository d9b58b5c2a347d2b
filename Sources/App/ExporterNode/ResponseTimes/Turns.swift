/// Runs asynchronous calls one at a time, in the order in which they come.
actor Turns {
    private var last: Task<Void, Never>?
    private var waiting: Int = 0

    private static let maximumWaiting: Int = 32

    /// The call runs to its end, also if the caller is cancelled.
    ///
    /// - Parameter mayBeRefused: whether the call is dropped if too many wait. The result is nil then.
    func take<Value: Sendable>(mayBeRefused: Bool = true, _ call: @escaping @Sendable () async -> Value?) async -> Value? {
        guard waiting < Self.maximumWaiting || !mayBeRefused else { return nil }
        waiting += 1
        defer { waiting -= 1 }
        let turn: Task<Value?, Never> = Task { [last] in
            await last?.value
            return await call()
        }
        last = Task { _ = await turn.value }
        return await turn.value
    }
}
