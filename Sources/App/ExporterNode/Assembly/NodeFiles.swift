import ExporterConfiguration
import Lifecycle

/// The services that watch a node's files for changes. A service is nil if its file is not configured.
struct NodeFiles {
    let memberCertificates: FileFollower?
    let webSecurity: FileFollower?
    let modules: (any Service)?
    let maintenance: (any Service)?
    let targets: OwnListService?

    /// Creates the services, and registers their files with the `Reloader`, which reloads them in the order below. Target files are not
    /// registered, because they are only polled.
    init(_ parts: NodeParts) throws {
        func follow(_ files: FollowedFiles) -> FileFollower {
            parts.reloader.add(ReloadStep(name: files.name) { _ = try files.reload() })
            return FileFollower(files: files, findings: parts.findings, logger: parts.logger)
        }
        func follow(_ file: SharedFile<some SharedContent>, named name: String) -> any Service {
            parts.reloader.add(ReloadStep(name: name) { try file.reload() })
            return SharedFileService(file: file, findings: parts.findings)
        }

        let configuration = parts.configuration
        let core = parts.core
        let transportSettings = try Exporter.transportConfiguration(configuration, own: core.own)
        memberCertificates = FollowedFiles.memberCertificates(core.transport, transportSettings).map { follow($0) }
        webSecurity = parts.security.map { follow(.web($0)) }
        modules = configuration.moduleFile == nil ? nil : follow(core.modules, named: "the module file")
        maintenance = configuration.maintenanceFile == nil ? nil : follow(parts.windows, named: "the maintenance file")
        if configuration.watch.files.isEmpty {
            targets = nil
        } else {
            targets = OwnListService(
                driver: core.driver, files: parts.ownList, modules: core.modules, findings: parts.findings, logger: parts.logger)
        }
    }
}
