import Synchronization

/// Whether a scheduled probe that has succeeded may end its connection with a reset (see `SocketCloser`). Any thread may change it.
///
/// While it is off, only the probes of a crowded server may do so (see `LocalPorts`).
public final class ResetSwitch: Sendable {
    private let state: Atomic<Bool> = Atomic(false)

    public var isOn: Bool {
        get { state.load(ordering: .relaxed) }
        set { state.store(newValue, ordering: .relaxed) }
    }
}
