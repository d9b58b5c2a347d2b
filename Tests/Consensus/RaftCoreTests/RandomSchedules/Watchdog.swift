import Glibc
import Synchronization

/// Ends a process whose run traps, hangs or fills the memory, and prints the run's seed. It needs a process of its own.
enum Watchdog {
    private static let seed = Atomic<UInt64>(0)

    static var cpuSeconds: Double { Double(clock()) / 1e6 }

    static func run(_ body: () -> Void) {
        var memory = rlimit(rlim_cur: 1 << 30, rlim_max: 1 << 30)
        unsafe setrlimit(__rlimit_resource_t(RLIMIT_DATA.rawValue), &memory)
        var watched = sigset_t()
        for number in [SIGPROF, SIGILL, SIGTRAP, SIGABRT, SIGSEGV] {
            signal(number) { Watchdog.report($0) }
            unsafe sigaddset(&watched, number)
        }
        unsafe pthread_sigmask(SIG_UNBLOCK, &watched, nil)
        body()
    }

    /// The limit is CPU time, so a busy machine does not reach it. A run takes a small fraction of a second.
    static func begin(seed: UInt64, cpuMilliseconds: Int = 20_000) {
        Self.seed.store(seed, ordering: .relaxed)
        let limit = timeval(tv_sec: cpuMilliseconds / 1_000, tv_usec: cpuMilliseconds % 1_000 * 1_000)
        var timer = itimerval(it_interval: timeval(), it_value: limit)
        unsafe setitimer(__itimer_which_t(ITIMER_PROF.rawValue), &timer, nil)
    }

    /// It allocates nothing, because the signal may have interrupted the allocator.
    private static func report(_ signal: Int32) {
        say("violation: seed ")
        say(digitsOf: seed.load(ordering: .relaxed))
        say(signal == SIGPROF ? " does not return\n" : " crashes, or fills the memory\n")
        _exit(0)
    }

    private static func say(_ text: StaticString) { unsafe write(STDOUT_FILENO, text.utf8Start, text.utf8CodeUnitCount) }

    private static func say(digitsOf number: UInt64) {
        if number >= 10 { say(digitsOf: number / 10) }
        var digit = UInt8(ascii: "0") + UInt8(number % 10)
        unsafe write(STDOUT_FILENO, &digit, 1)
    }
}
