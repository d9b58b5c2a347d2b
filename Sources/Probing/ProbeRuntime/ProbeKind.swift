public import Addresses
public import ProbeOptions

/// A way to probe, with the options of one module.
///
///     func start(_ run: ProbeRun) {
///         run.resolve(host, .any) { addresses in
///             run.connect(to: addresses, port: 22) { _ in run.succeed() }
///         }
///     }
public protocol ProbeKind: Sendable {
    /// Throws for an address with which every probe would fail.
    func check(_ address: String) throws(AddressError)

    /// Begins one probe, on the run's thread. It must not block.
    func start(_ run: ProbeRun)

    /// Whether a probe always takes only a few system calls. Handing such a probe to another thread would cost as much as running it.
    var isLight: Bool { get }

    /// Whether each probe opens a TCP connection.
    var usesTCP: Bool { get }
}

/// A kind of probe that the module file can name as a `prober`.
public protocol ConfigurableKind: ProbeKind {
    /// Reads and validates a module's options.
    ///
    /// - Parameter options: the module's section for this kind, such as `tcp`.
    init(_ options: OptionSection) throws(OptionError)
}

extension ProbeKind {
    public func check(_ address: String) throws(AddressError) {}
    public var isLight: Bool { false }
    public var usesTCP: Bool { true }
}
