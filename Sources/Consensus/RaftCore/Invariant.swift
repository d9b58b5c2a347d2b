/// Stops the process when an internal assumption does not hold, also in release builds.
///
/// Do not use it for bad input. Invalid bytes and invalid configuration throw errors instead.
@inline(__always)
public func invariant(_ condition: Bool, _ message: @autoclosure () -> String, file: StaticString = #fileID, line: UInt = #line) {
    if !condition { fatalError("invariant broken: " + message(), file: file, line: line) }
}
