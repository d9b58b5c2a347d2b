import Synchronization

/// Whether a scheduled probe that has succeeded may end its connection with a reset (see `SocketCloser`). Any thread may change it.
public final class ResetSwitch: Sendable {
    private let state: Atomic<Bool> = Atomic(false)

    public var isOn: Bool {
        get { state.load(ordering: .relaxed) }
        set { state.store(newValue, ordering: .relaxed) }
    }
}
