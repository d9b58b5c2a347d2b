import Glibc

/// Turns off the terminal's line buffering and echo until `restore` is called, so that each key arrives as it is pressed.
struct TerminalKeys {
    private let former: termios

    /// Switches the terminal to single keys. Returns nil if standard input is not a terminal, or if this process is in the background.
    init?() {
        var settings = termios()
        guard TerminalKeys.isOurs, unsafe tcgetattr(0, &settings) == 0 else { return nil }
        former = settings
        // Leave `ISIG` set, so that Ctrl-C still sends its signal.
        settings.c_lflag &= ~tcflag_t(ICANON | ECHO)
        guard unsafe tcsetattr(0, TCSANOW, &settings) == 0 else { return nil }
    }

    func restore() {
        var settings = former
        if TerminalKeys.isOurs { _ = unsafe tcsetattr(0, TCSANOW, &settings) }
    }

    /// Whether this process is in the terminal's foreground. The system stops a background process that changes the terminal's settings.
    private static var isOurs: Bool { isatty(0) == 1 && tcgetpgrp(0) == getpgrp() }
}
