extension Duration {
    /// How long a test waits for something that must happen. It only ends a test that hangs, and says nothing about speed.
    ///
    /// Speed depends on the machine's load, so the simulator checks it in virtual time, and the benchmarks in real time.
    public static let hangLimit = Duration.seconds(90)
}
