import Glibc
import Lifecycle
import Testing

/// Each has a process of its own, which its alarm ends if it hangs.
@Suite struct SignalTests {
    @Test func `a signal stops the services in order, and a second one hurries nothing`() async {
        await #expect(processExitsWith: .success) {
            alarm(120)
            let stage: Stage = Stage()
            let slow: Scripted = stage.service("b") {
                for signal in [SIGTERM, SIGINT] { kill(getpid(), signal) }
                try await Task.sleep(for: .milliseconds(50))
            }
            let sender: Scripted = Scripted {
                kill(getpid(), SIGINT)
                try await gracefulShutdown()
            }
            try await ServiceGroup(services: [stage.service("a"), slow, sender], signals: [SIGTERM, SIGINT]).run()
            #expect(stage.events == ["b stops", "b stopped", "a stops", "a stopped"])
        }
    }

    @Test func `no signal is lost before or during its handler, and none ends the process afterwards`() async {
        await #expect(processExitsWith: .success) {
            alarm(120)
            let (stage, trap): (Stage, SignalTrap) = (Stage(), await SignalTrap([SIGHUP]))
            kill(getpid(), SIGHUP)
            try await Task.sleep(for: .milliseconds(20))
            let handler: Task<Void, Never> = Task {
                await trap.onEach {
                    if stage.events.isEmpty { kill(getpid(), SIGHUP) }
                    stage.note("\(stage.events.count + 1)")
                    do { try await Task.sleep(for: .milliseconds(20)) } catch { return }
                }
            }
            try await stage.wait(for: "2")
            handler.cancel()
            await handler.value
            kill(getpid(), SIGHUP)
            #expect(stage.events == ["1", "2"])
        }
    }
}
