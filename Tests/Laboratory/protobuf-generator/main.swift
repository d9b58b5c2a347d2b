// Reads what `protoc --descriptor_set_out` writes from standard input, and prints Swift types for the module `Protobuf`.
import Glibc
import Protobuf

do {
    let files = try Descriptor(serializedBytes: Array(AnyIterator { UInt8(exactly: getchar()) })).children(.setFiles)
    guard files.count == 1 else { throw Unsupported("an input with \(files.count) files") }
    print(try SwiftFile(files[0]).lines().joined(separator: "\n"))
} catch {
    let line = "protobuf-generator: \(error)\n"
    _ = unsafe write(STDERR_FILENO, line, line.utf8.count)
    exit(1)
}
