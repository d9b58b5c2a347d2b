import Glibc
import OperatorCommands

/// Waits until the condition holds, two minutes at most.
package func eventually(_ condition: () -> Bool) -> Bool {
    let deadline = SystemCalls.monotonicSeconds() + 120
    while SystemCalls.monotonicSeconds() < deadline {
        if condition() { return true }
        usleep(2_000)
    }
    return condition()
}
