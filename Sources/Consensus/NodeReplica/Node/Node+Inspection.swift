import RaftCore

extension Node {
    /// For the laboratory: asks the replica where it lies, because reading it would copy the whole value first.
    package mutating func inspect<Answer>(_ question: (inout Replica) -> Answer) -> Answer { question(&replica) }
}
