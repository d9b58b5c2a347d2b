import Glibc

/// Decides when changed files are complete, so that they can be read.
///
///     var changes = FileChanges()
///     // About once a second:
///     if let snapshot = changes.poll(paths: { ["targets.yml"] }) { … }
///
/// Files are complete when nobody has touched them between two polls. A generator may rewrite them more often than that. They are then
/// complete when their content has lasted for a second, which takes many looks: two polls could both meet the same half of a file.
///
/// So a half-written file is not read, unless its writer pauses for a second.
public struct FileChanges: Sendable {
    private var polled: [FileStamp] = []
    /// The files at the last reading; nil before the first one. The digest is nil if the content that was read is not known.
    private var read: (stamps: [FileStamp], digest: Int?)?
    /// How many polls in a row have found a change, but no complete content.
    public private(set) var restlessPolls: Int = 0
    private let pause: @Sendable () -> Void

    private static let looksPerSecond: UInt32 = 50

    public init() { self.init { usleep(1_000_000 / Self.looksPerSecond) } }

    /// - Parameter pause: waits between two looks at files that keep changing.
    init(pause: @escaping @Sendable () -> Void) { self.pause = pause }

    /// Returns the files' content if it is to be read now. The first call always returns it. This blocks on the disk, and for a second
    /// while files that keep changing have a new content.
    ///
    /// - Parameters:
    ///   - isOutdated: whether unchanged files must be read again too.
    ///   - paths: finds the files. If there is a result, it has the paths of the last call.
    public mutating func poll(isOutdated: Bool = false, paths: () -> [String]) -> FileSnapshot? {
        let found: [String] = paths()
        let now: [FileStamp] = found.map(FileStamp.init(path:))
        let former: [FileStamp] = polled
        polled = now
        guard let read else { return accept(FileSnapshot(paths: found)) }
        guard isOutdated || now != read.stamps else {
            restlessPolls = 0
            return nil
        }
        restlessPolls += 1
        // The first poll after an ordinary edit only waits for the next one.
        guard now == former || restlessPolls > 1 else { return nil }
        let snapshot = FileSnapshot(paths: found)
        if snapshot.stamps == former, former == found.map(FileStamp.init(path:)) { return accept(snapshot) }
        guard isOutdated || snapshot.digest != read.digest else {
            restlessPolls = 0
            return nil
        }
        return lasting(snapshot, paths: paths).map { accept($0) }
    }

    /// Records a reading that the caller has made itself.
    ///
    /// - Parameter stamps: of each file, from just before it was read.
    public mutating func didRead(_ stamps: [FileStamp]) {
        if read?.stamps != stamps { read = (stamps, nil) }
    }

    private mutating func accept(_ snapshot: FileSnapshot) -> FileSnapshot {
        read = (snapshot.stamps, snapshot.digest)
        restlessPolls = 0
        return snapshot
    }

    /// Watches the files for a second. Returns their latest snapshot with the same content, or nil if they have had another content, or
    /// are being written at the end.
    private func lasting(_ snapshot: FileSnapshot, paths: () -> [String]) -> FileSnapshot? {
        var latest: FileSnapshot = snapshot
        for _ in 0..<Self.looksPerSecond {
            pause()
            let found: [String] = paths()
            guard found.map(FileStamp.init(path:)) != latest.stamps else { continue }
            latest = FileSnapshot(paths: found)
            guard latest.isBeginning(of: snapshot) else { return nil }
        }
        return snapshot.isBeginning(of: latest) ? latest : nil
    }
}
