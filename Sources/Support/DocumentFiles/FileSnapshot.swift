/// The bytes that some files had at one moment, so that a parser gets exactly the content that was seen to last.
public struct FileSnapshot: Sendable {
    /// The files' metadata, from just before they were read.
    let stamps: [FileStamp]
    private var contents: [String: Result<[UInt8], ListProblem>] = [:]

    /// Reads the files, up to `ListFile.maximumBytes` in total. This blocks on the disk.
    public init(paths: [String]) {
        stamps = paths.map(FileStamp.init(path:))
        var used: Int = 0
        for path in paths where contents[path] == nil {
            let content = Result { () throws(ListProblem) in try ListFile.bytes(path, usedBytes: used) }
            if case .success(let bytes) = content { used += bytes.count }
            contents[path] = content
        }
    }

    /// Equal for snapshots with the same paths and contents, within one process.
    var digest: Int {
        var hasher = Hasher()
        for stamp in stamps {
            hasher.combine(stamp.path)
            switch contents[stamp.path] {
            case .success(let bytes): unsafe bytes.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
            case .failure(let problem): hasher.combine(problem.text)
            case nil: break
            }
        }
        return hasher.finalize()
    }

    /// The content of one of the files, as `ListFile.read` returns it.
    public func text(of path: String) throws(ListProblem) -> [UInt8] {
        guard let content = contents[path] else { throw ListProblem(text: "was not read") }
        return try ListFile.decoded(content.get())
    }

    /// The content of a file, as `ListFile.bytes` returns it. Nil if the file is not among the snapshot's.
    public func bytes(of path: String, maximumBytes: Int, usedBytes: Int) throws(ListProblem) -> [UInt8]? {
        guard let bytes = try contents[path]?.get() else { return nil }
        guard bytes.count <= maximumBytes - usedBytes else { throw ListFile.tooLarge(maximum: maximumBytes, used: usedBytes) }
        return bytes
    }

    public func stamp(of path: String) -> FileStamp? { stamps.first { $0.path == path } }

    /// Whether each file has the content that it has in `whole`, or the beginning of that, as while the same content is written again.
    func isBeginning(of whole: FileSnapshot) -> Bool {
        contents.count == whole.contents.count
            && contents.allSatisfy { path, content in
                guard case .success(let bytes) = content, case .success(let all) = whole.contents[path] else {
                    return content == whole.contents[path]
                }
                return all.starts(with: bytes)
            }
    }
}
