import ClusterHealth
import RaftCore

/// The file format of a backup.
///
/// Six lines of text come first: the signature, the required feature level, the cluster, the member, the index and the term. The view
/// follows, encoded as in a snapshot. The file ends with a checksum of everything before it, in 16 hexadecimal digits.
public enum BackupFile {
    public static let maximumBytes = WireLimits.snapshotBytes + 4_096

    public static let signature = "quorum-exporter backup"
    private static let headLines = 6
    private static let checksumBytes = 16

    public static func encode(_ state: SavedState) -> [UInt8] {
        let head = [
            signature, "\(state.view.targetSet.requiredLevel)", state.clusterName, state.memberName, "\(state.position.index)",
            "\(state.position.term)",
        ]
        let content = Array((head.joined(separator: "\n") + "\n").utf8) + SnapshotCoding.encode(state.view)
        return content + checksum(of: content)
    }

    public static func decode(_ bytes: [UInt8]) throws(RecoveryError) -> SavedState {
        guard bytes.starts(with: signature.utf8) else { throw RecoveryError(description: "is damaged, or no backup of quorum-exporter") }
        let content = Array(bytes.dropLast(checksumBytes))
        guard bytes.suffix(checksumBytes).elementsEqual(checksum(of: content)) else {
            throw RecoveryError(description: "is damaged or incomplete: its checksum does not match")
        }
        let parts = content.split(separator: UInt8(ascii: "\n"), maxSplits: headLines, omittingEmptySubsequences: false)
        let head = parts.dropLast().map { String(decoding: $0, as: UTF8.self) }
        guard head.count == headLines, head[0] == signature, let level = UInt32(head[1]), level <= FeatureLevel.own,
            let index = UInt64(head[4]), let term = UInt64(head[5]), max(index, term) < WireLimits.counter
        else { throw RecoveryError(description: "was made by a later version") }
        do {
            return SavedState(
                clusterName: head[2], memberName: head[3], position: LogPosition(index: LogIndex(index), term: Term(term)),
                view: try SnapshotCoding.decode(Array(parts[headLines])))
        } catch {
            throw RecoveryError(description: "has data that this version cannot read: \(error)")
        }
    }

    private static func checksum(of content: [UInt8]) -> [UInt8] {
        var checksum = WordChecksum(purpose: 0x6261_636b_7570)
        checksum.add(content)
        return Array(checksum.value.hexadecimal.utf8)
    }
}
