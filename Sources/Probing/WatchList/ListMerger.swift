import ClusterHealth
import Diagnostics
import DocumentFiles

/// Joins the lists of several files.
struct ListMerger {
    private var warnings = NoteLines()
    private var guesses = NoteLines()
    private var errors = NoteLines()
    /// The targets so far. Their names are unique.
    private var known: [ListedTarget] = []
    /// The positions in `known`, by name.
    private var positions: [String: Int] = [:]
    /// Targets that repeat an earlier target's address with another module. They get names such as `db1#icmp`, and are added last, so that
    /// a generated name never displaces a target that already has that name.
    private var further: [ListedTarget] = []
    /// Entries that repeat an earlier target's name and address with other labels `team` or `severity`. `OwnerIndex` decides about them.
    private var ofOtherOwners: [ListedTarget] = []
    private var modulePlaces: [String: Remark.Place] = [:]
    private var content: ContentDigest = ContentDigest()
    private let isOnlyCheck: Bool
    private var templates: [String] = []
    private var examples: [String] = []
    private var filledTemplates: [FileReading.FilledTemplate] = []
    private var plainFiles: [UInt64] = []
    private var entriesLeft = GroupReader.maximumEntries

    /// How far into a file the template's header is looked for, because a search of a long list would be slow.
    private static let headerBytes: Int = 4 << 10

    /// - Parameter isOnlyCheck: as in `WatchFiles.read`.
    init(isOnlyCheck: Bool) { self.isOnlyCheck = isOnlyCheck }

    /// Reports a path or pattern that matches no file. A missing path is an error and removes no targets, because an editor may be about to
    /// write the file again. So is a pattern that has had files, because their directory may be unmounted. Other patterns get a warning.
    ///
    /// - Parameters:
    ///   - denial: why this process may not look for the files, if it may not.
    ///   - isOnlyHope: whether the other patterns have no file either.
    mutating func isMissing(_ pattern: String, denial: String?, isOnlyHope: Bool, hasHadFiles: Bool) {
        let shown: Remark.Place = Remark.Place(Redaction.invalidValue(pattern))
        if isOnlyHope || !pattern.contains(where: "*?[".contains) {
            let absence: String =
                "no file has this name. If the cluster has targets, write them to it with 'quorum-exporter watch export --output FILE'. "
                + "Otherwise write groups of targets, or [] for an empty list"
            errors.add(.finding, shown, denial ?? absence)
        } else if hasHadFiles {
            let absence: String = "no file has this name any more. If its targets should go, leave a file that holds []"
            errors.add(.finding, shown, denial ?? absence)
        } else {
            warnings.add(.advice, shown, denial ?? "no file has this name")
        }
    }

    mutating func isUnmounted(_ path: String) {
        let text: String = "is gone, and its directory may be unmounted. If its targets should go, leave a file that holds []"
        errors.add(.finding, Remark.Place(path), text)
    }

    mutating func read(_ path: String, from snapshot: FileSnapshot, _ context: ListContext, unusableChecks: (Target) -> [String]) {
        guard entriesLeft >= 0 else { return }
        var notes = FileNotes(path: path)
        do throws(ListProblem) {
            let bytes: [UInt8] = try snapshot.text(of: path)
            let root: DocumentNode = try self.root(bytes, path, &notes)
            if !isOnlyCheck { content.add(file: root, defaultModule: context.defaultModule) }
            let reader = GroupReader(root, context, entriesLeft: entriesLeft, notes: notes)
            entriesLeft = reader.entriesLeft
            if known.isEmpty {
                known.reserveCapacity(reader.targets.count)
                positions.reserveCapacity(reader.targets.count)
            }
            for listed in reader.targets where entriesLeft >= 0 { add(listed, mayQualify: true) }
            classify(path, bytes, reader.targets)
            modulePlaces.merge(reader.targets.lazy.map { ($0.module, $0.place) }) { first, _ in first }
            errors.add(reader.notes.errors)
            for listed in reader.targets where listed.target.hasChecks && reader.notes.errors.isEmpty {
                for text in unusableChecks(listed.target) {
                    errors.add(.finding, listed.place, "\(text); remove it, or change the module")
                }
            }
            warnings.add(reader.notes.warnings)
            for guess in reader.guesses { guesses.add(.advice, guess.first.place, guess.text) }
        } catch {
            errors.add(.finding, notes.at(error.place), error.text)
        }
    }

    private mutating func root(_ bytes: [UInt8], _ path: String, _ notes: inout FileNotes) throws(ListProblem) -> DocumentNode {
        // A file without a list may be about to be written, or its generator may have failed. So it does not remove its targets.
        let empty = ListProblem(place: .start, text: "the file holds nothing; allowed: \(GroupReader.form), or [] for an empty list")
        guard bytes.contains(where: { $0 > 0x20 }) else { throw empty }
        let root: DocumentNode
        if path.lowercased().hasSuffix(".json") {
            root = try JSONReader.read(bytes)
        } else {
            let document = try YAMLReader.read(bytes)
            if let second = document.second { notes.ignore(second, "a second document begins here, and only the first one counts") }
            root = document.root
        }
        guard case .nothing = root.content else { return root }
        guard bytes.contains(WatchFiles.templateStart.utf8) else { throw empty }
        templates.append(path)
        return root
    }

    /// Records how much a file has of a template.
    private mutating func classify(_ path: String, _ bytes: [UInt8], _ targets: [ListedTarget]) {
        guard targets.contains(where: \.isExample) || bytes.prefix(Self.headerBytes).contains(WatchFiles.templateStart.utf8) else {
            return plainFiles.append(NameKey.of(path))
        }
        guard !targets.isEmpty else { return }
        if targets.allSatisfy(\.isExample) {
            templates.append(path)
            examples += targets.map(\.target.name)
        } else {
            let names: [String] = targets.map { $0.target.maskedName?.text() ?? $0.target.name }
            filledTemplates.append(FileReading.FilledTemplate(path: path, names: names))
        }
    }

    private mutating func add(_ listed: ListedTarget, mayQualify: Bool) {
        guard let former = entry(named: listed.target.name) else { return append(listed) }
        if mayQualify, listed.isAnotherProbe(of: former) {
            further.append(listed)
        } else if listed.written == former.written, listed.target.ownerSuffix != former.target.ownerSuffix {
            ofOtherOwners.append(listed)
        } else {
            leaveOut(listed, for: former)
        }
    }

    private func entry(named name: String) -> ListedTarget? { positions[name].map { known[$0] } }

    private mutating func append(_ listed: ListedTarget) {
        positions[listed.target.name] = known.count
        known.append(listed)
    }

    /// Reports what is lost because an entry has the name of an earlier one.
    private mutating func leaveOut(_ listed: ListedTarget, for former: ListedTarget) {
        var renamed: Target = listed.target
        renamed.name = former.target.name
        guard renamed != former.target else { return }
        let place: String = "\(listed.target.name.quoted) is also at \(former.place)"
        guard listed.target.checkLabels.allSatisfy(former.target.labels.contains) else {
            return errors.add(.finding, listed.place, "\(place) without this check; for both, name one with the label member")
        }
        // A duplicate that differs only in ordinary labels gets mere advice, because lists often have one machine in several groups.
        renamed.labels = former.target.labels
        let text: String = "\(place) with other labels or another probe. The first one counts"
        warnings.add(renamed == former.target ? .advice : .finding, listed.place, text)
    }

    private mutating func addTargetsOfOtherOwners() {
        var owners: OwnerIndex = OwnerIndex()
        for var listed in ofOtherOwners {
            let shared: String = listed.target.name
            let own: String = shared + listed.target.ownerSuffix
            if let first = entry(named: shared) { owners.add(first.target, listedAs: shared) }
            if let former = entry(named: owners.target(covering: listed.target, listedAs: shared) ?? own) {
                leaveOut(listed, for: former)
            } else {
                listed.target.name = own
                append(listed)
                owners.add(listed.target, listedAs: shared)
            }
        }
    }

    mutating func result(of files: WatchFiles) throws(WatchListErrors) -> LoadedTargets {
        for var listed in further {
            listed.target.name = listed.target.name(qualifiedBy: listed.module)
            add(listed, mayQualify: false)
        }
        let firstEntries: TargetList = TargetList(known.map(\.target))
        addTargetsOfOtherOwners()
        let written: TargetList = known.count == firstEntries.targets.count ? firstEntries : TargetList(known.map(\.target))
        let list: TargetList = written.maskingSecrets() ?? written
        let formerLists: [TargetList] = isOnlyCheck ? [] : firstEntries.formerLists.filter { $0.digest != list.digest }
        let size: Int = list.size
        if known.count > TargetList.maximumTargets {
            errors.add(.finding, Remark.Place("the lists"), "have \(known.count) targets; allowed: at most \(TargetList.maximumTargets)")
        } else if size > TargetList.maximumBytes {
            errors.add(
                .finding, Remark.Place("the lists"),
                "have \(size) bytes of names, addresses and labels; allowed: at most \(TargetList.maximumBytes)")
        }
        guard errors.isEmpty else { throw WatchListErrors(remarks: errors.remarks) }
        let locations: [String: Remark.Place] = positions.filter { !$0.key.utf8.contains(UInt8(ascii: ":")) }.mapValues { known[$0].place }
        return LoadedTargets(
            list: list, remarks: warnings.remarks, findingCount: warnings.count(.finding), guesses: guesses.remarks,
            locations: locations, formerLists: formerLists, templates: templates, examples: examples.sorted(),
            filledTemplates: filledTemplates, plainFiles: plainFiles.sorted(), modulePlaces: modulePlaces, content: content.value,
            files: files)
    }
}
