/// Runs `step` again and again until the task is cancelled.
///
/// - Parameters:
///   - pause: the time from the end of one step to the start of the next.
///   - pausesFirst: whether the first step also waits for `pause`.
public func repeatUntilCancelled(pause: Duration, pausesFirst: Bool = false, _ step: () async -> Void) async {
    do {
        if pausesFirst { try await Task.sleep(for: pause) }
        while !Task.isCancelled {
            await step()
            try await Task.sleep(for: pause)
        }
    } catch {
        // A sleep throws only when the task is cancelled.
        return
    }
}
