import Testing

@testable import CommandParsing

/// `test_completions.py` runs the real program's scripts in their shells.
@Suite struct CompletionTests {
    private static let flag: String = "--generate-completion-script"

    @Test(arguments: Shell.allCases)
    func `a script is requested anywhere`(shell: Shell) {
        for line in ["\(Self.flag) \(shell)", "relay --x \(Self.flag)=\(shell)", "order \(Self.flag) \(shell) --unheard"] {
            #expect(ending(line)?.standardOutput == shell.script(for: Shop.self))
        }
    }

    @Test func `the default is the login shell`() throws {
        #expect(try Shell.requested(by: [Self.flag, "--json"], loginShell: "/usr/bin/fish") == .fish)
        for shell in ["/bin/csh", nil] {
            let end: CommandExit? = #expect(throws: CommandExit.self) { try Shell.requested(by: [Self.flag], loginShell: shell) }
            #expect(end?.status == 2)
        }
    }

    @Test func `help texts are quoted for each shell`() {
        #expect(Shell.zsh.script(for: Shop.self).contains(#"'*--note=[The buyer'\''s \[own\] $words\: `any` \\ "text".]:text:()'"#))
        #expect(Shell.fish.script(for: Shop.self).contains(#"-d 'The buyer\'s [own] $words: `any` \\ "text".'"#))
    }
}
