import ClusterHealth
public import Findings
import Glibc
import SystemIO

/// The filesystem that holds a directory: its size, the space left for an unprivileged user, and its mount point.
struct FilesystemSpace {
    let filesystem: HealthSample.Filesystem
    let inodes: Headroom.Supply
    let isPooled: Bool

    /// Measures the filesystem. A dead mount can block this indefinitely, so call it only in a `ProbeLane`.
    ///
    /// - Throws: `ProbeError` naming the directory or the mount table.
    static func measure(folder: String, procRoot: String) throws(ProbeError) -> FilesystemSpace {
        let resolved: [CChar] = try realPath(folder)
        let pathBytes: [UInt8] = resolved.dropLast().map { UInt8(truncatingIfNeeded: $0) }
        let path: String = String(decoding: pathBytes, as: UTF8.self)
        var space = statvfs()
        if unsafe statvfs(resolved, &space) != 0 { throw .callFailed(call: "statvfs", path: path, reason: systemReason(errno)) }
        let table: MountTable = try MountTable(procRoot: procRoot)
        let mountpoint: String = try table.mountpoint(holding: pathBytes)
        let filesystem: HealthSample.Filesystem = HealthSample.Filesystem(
            mountpoint: mountpoint,
            sizeBytes: try bytes(UInt64(space.f_blocks), of: UInt64(space.f_frsize), path),
            availableBytes: try bytes(UInt64(space.f_bavail), of: UInt64(space.f_frsize), path))
        return FilesystemSpace(
            filesystem: filesystem, inodes: Headroom.Supply(available: UInt64(space.f_favail), total: UInt64(space.f_files)),
            isPooled: table.mounts.last { $0.path == mountpoint }?.type == "zfs")
    }

    private static func bytes(_ blocks: UInt64, of blockSize: UInt64, _ path: String) throws(ProbeError) -> UInt64 {
        let (bytes, overflow) = blocks.multipliedReportingOverflow(by: blockSize)
        if overflow { throw .callFailed(call: "statvfs", path: path, reason: "\(blocks) blocks of \(blockSize) bytes do not fit") }
        return bytes
    }

    /// Resolves symbolic links, `.` and `..` in a path. The result is a C string, because a link may lead to a name that is not UTF-8.
    private static func realPath(_ folder: String) throws(ProbeError) -> [CChar] {
        guard let resolved = unsafe realpath(folder, nil) else {
            throw .callFailed(call: "realpath", path: folder, reason: systemReason(errno))
        }
        defer { unsafe free(resolved) }
        return unsafe Array(UnsafeBufferPointer(start: resolved, count: strlen(resolved) + 1))
    }
}

extension ResourceLimits {
    /// Whether a directory's disk would still not be low with `bytes` more on it. This can block. A disk of unknown size has room.
    public func hasRoom(for bytes: UInt64, in directory: String) -> Bool {
        do {
            let space: FilesystemSpace = try FilesystemSpace.measure(folder: directory, procRoot: "/proc")
            return space.filesystem.sizeBytes == 0 || hasRoom(for: bytes, on: space.filesystem, isPooled: space.isPooled)
        } catch {
            return true
        }
    }
}

/// The mount points of `/proc/self/mountinfo`.
struct MountTable {
    let file: ProcFile
    let mounts: [Mount]

    struct Mount {
        /// The fields of the mount's line in `mountinfo`. There are at least six.
        fileprivate let words: [ArraySlice<UInt8>]

        var path: String { String(decoding: MountTable.unescaped(words[4]), as: UTF8.self) }
        /// The directory of the filesystem that appears at `path`.
        var root: String { String(decoding: MountTable.unescaped(words[3]), as: UTF8.self) }
        var type: String { String(decoding: words.drop { !$0.elementsEqual("-".utf8) }.dropFirst().first ?? [], as: UTF8.self) }
        /// The filesystem's own options, from the last field of the line.
        var options: [Substring] { String(decoding: words.last ?? [], as: UTF8.self).split(separator: ",") }
    }

    var mountpoints: [[UInt8]] { mounts.map { MountTable.unescaped($0.words[4]) } }

    /// - Throws: `ProbeError` naming the file.
    init(procRoot: String) throws(ProbeError) {
        file = try ProcFile(procRoot + "/self/mountinfo")
        var mounts: [Mount] = []
        for line in file.lines {
            let words = fields(line)
            guard words.count >= 6, let first = words[4].first, first == UInt8(ascii: "/") else {
                throw .malformed(file.path, expected: "a mount point as fifth field", found: line)
            }
            mounts.append(Mount(words: words))
        }
        self.mounts = mounts
    }

    /// The mount point that contains `path`, which must have no symbolic links. This is the longest mount point that is a prefix of the
    /// path in whole components.
    ///
    /// - Throws: `ProbeError.malformed` if no mount point contains the path.
    func mountpoint(holding path: [UInt8]) throws(ProbeError) -> String {
        var best: [UInt8]?
        for mountpoint in mountpoints where MountTable.holds(mountpoint, path) && mountpoint.count >= (best?.count ?? 0) {
            best = mountpoint
        }
        guard let best else {
            throw .malformed(file.path, expected: "a mount point above \(String(decoding: path, as: UTF8.self))", found: file.bytes)
        }
        return String(decoding: best, as: UTF8.self)
    }

    private static func holds(_ mountpoint: [UInt8], _ path: [UInt8]) -> Bool {
        if mountpoint.count == 1 { return true }
        guard path.starts(with: mountpoint) else { return false }
        return path.count == mountpoint.count || path[mountpoint.count] == UInt8(ascii: "/")
    }

    /// Decodes a field of `mountinfo`, which writes space, tab, line feed and backslash as `\` and three octal digits.
    private static func unescaped(_ word: ArraySlice<UInt8>) -> [UInt8] {
        var bytes: [UInt8] = []
        var rest = word
        while let byte = rest.first {
            let digits = rest.dropFirst().prefix(3)
            let isEscape = byte == UInt8(ascii: "\\") && digits.count == 3 && digits.allSatisfy { $0 >= 0x30 && $0 <= 0x37 }
            if isEscape {
                bytes.append(UInt8(truncatingIfNeeded: digits.reduce(0) { $0 * 8 + Int($1 - 0x30) }))
                rest = rest.dropFirst(4)
            } else {
                bytes.append(byte)
                rest = rest.dropFirst()
            }
        }
        return bytes
    }
}
