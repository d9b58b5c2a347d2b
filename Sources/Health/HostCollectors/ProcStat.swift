import ClusterHealth

/// When the machine booted, as `/proc/stat` says.
enum ProcStat {
    /// Reads the boot time, which the kernel gives in whole seconds.
    ///
    /// - Throws: `ProbeError.malformed` when there is no credible line `btime`.
    static func bootTime(_ file: ProcFile) throws(ProbeError) -> WallTime {
        let rest = try file.line(startingWith: "btime")
        let words = fields(rest)
        guard let word = words.first, let seconds = decimal(word), seconds > 0, seconds < 1 << 40 else {
            throw .malformed(file.path, expected: "seconds since 1970 after \"btime\"", found: rest)
        }
        return WallTime(milliseconds: Int64(seconds) * 1_000)
    }
}

/// The time that all CPUs have spent since the boot, in clock ticks.
struct CPUTimes: Equatable {
    /// The ticks spent idle or waiting for I/O.
    let idle: UInt64
    /// The ticks spent in user, nice, system and interrupt mode, or stolen by the hypervisor. Guest time is already included in user and
    /// nice.
    let busy: UInt64

    /// - Throws: `ProbeError.malformed` when the line `cpu` is missing or short.
    init(_ file: ProcFile) throws(ProbeError) {
        let words = fields(try file.line(startingWith: "cpu"))
        guard words.count >= 4 else {
            throw .malformed(file.path, expected: "at least 4 numbers after \"cpu\"", found: words.joined(separator: [0x20]))
        }
        var ticks: [UInt64] = []
        for word in words.prefix(8) { ticks.append(try file.number(word, "CPU time")) }
        var idle: UInt64 = 0
        var busy: UInt64 = 0
        for (position, value) in ticks.enumerated() {
            if position == 3 || position == 4 { idle = idle.addingSaturated(value) } else { busy = busy.addingSaturated(value) }
        }
        self.idle = idle
        self.busy = busy
    }

    /// The share of non-idle time since an earlier reading, in millionths. Nil if no clock tick has passed.
    ///
    /// The kernel's idle and iowait counters may decrease slightly. A counter that has decreased counts as unchanged.
    func usageMillionths(since earlier: CPUTimes) -> UInt32? {
        let idleTicks = idle > earlier.idle ? idle - earlier.idle : 0
        let busyTicks = busy > earlier.busy ? busy - earlier.busy : 0
        let total = idleTicks.addingSaturated(busyTicks)
        if total == 0 { return nil }
        let (high, low) = busyTicks.multipliedFullWidth(by: 1_000_000)
        // The division would trap if the quotient did not fit into 64 bits. It fits whenever `high` is less than `total`.
        let share = high < total ? total.dividingFullWidth((high, low)).quotient : 1_000_000
        return UInt32(min(share, 1_000_000))
    }
}

extension UInt64 {
    /// The sum, or the largest number when it does not fit.
    func addingSaturated(_ other: UInt64) -> UInt64 {
        let (sum, overflow) = addingReportingOverflow(other)
        return overflow ? .max : sum
    }
}
