import RaftCore

extension Node {
    /// Lets the simulator query the replica in place. Reading the property would copy the whole value first.
    package mutating func inspect<Value>(_ question: (inout Replica) -> Value) -> Value { question(&replica) }
}
