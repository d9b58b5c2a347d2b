import Glibc

/// Makes the terminal hand over each key when it is pressed, and not show it. Lines and echoes are back when `restore` is called.
struct TerminalKeys {
    private let former: termios

    /// - Returns: nil when standard input is not a terminal, or belongs to another program at the moment.
    init?() {
        var settings = termios()
        guard TerminalKeys.isOurs, unsafe tcgetattr(0, &settings) == 0 else { return nil }
        former = settings
        // Ctrl-C still sends its signal.
        settings.c_lflag &= ~tcflag_t(ICANON | ECHO)
        guard unsafe tcsetattr(0, TCSANOW, &settings) == 0 else { return nil }
    }

    func restore() {
        var settings = former
        if TerminalKeys.isOurs { _ = unsafe tcsetattr(0, TCSANOW, &settings) }
    }

    /// The system stops a program in the background that changes its terminal.
    private static var isOurs: Bool { isatty(0) == 1 && tcgetpgrp(0) == getpgrp() }
}
