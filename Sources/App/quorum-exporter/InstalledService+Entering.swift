import ExporterConfiguration
import Glibc

extension InstalledService {
    /// Gives this process the service's variables and working directory. If run by root, also switches to the service's user. The process
    /// can then read the same files as the service.
    ///
    /// - Returns: the file system as the service sees it, and a warning if this process has another user.
    func enter() throws(ConfigurationErrors) -> (files: ConfigurationFiles, warning: String?) {
        for (name, value) in environment { _ = unsafe setenv(name, value, 1) }
        let isFirstStart: Bool = stateDirectory.map { unsafe access($0, F_OK) != 0 } ?? false
        if unsafe chdir(workingDirectory ?? "/") != 0 { _ = unsafe chdir("/") }
        let system: ConfigurationFiles = .system
        let created: String? = isFirstStart ? stateDirectory : nil
        let files: ConfigurationFiles = ConfigurationFiles(
            read: system.read,
            folderProblem: { path in
                let isCreated: Bool = created.map { !path.hasPrefix("/") || (path + "/").hasPrefix($0 + "/") } ?? false
                return isCreated ? nil : system.folderProblem(path)
            }, fileProblem: system.fileProblem)
        return (sandboxing(files, isInside: false), try user.flatMap { name throws(ConfigurationErrors) in try become(name) })
    }

    private func become(_ name: String) throws(ConfigurationErrors) -> String? {
        guard let entry = unsafe getpwnam(name) else { return "the service's user \(name) does not exist" }
        let user: uid_t = unsafe entry.pointee.pw_uid
        let own: gid_t = unsafe entry.pointee.pw_gid
        guard geteuid() == 0 else { return geteuid() == user ? nil : "only root can check the files as the user \(name); use sudo" }
        var listed: [gid_t] = [gid_t](repeating: own, count: 256)
        var count: Int32 = 256
        _ = unsafe getgrouplist(name, own, &listed, &count)
        let all: [gid_t] = listed.prefix(Int(count)) + groups.compactMap { unsafe getgrnam($0)?.pointee.gr_gid }
        guard unsafe setgroups(all.count, all) == 0, setgid(own) == 0, setuid(user) == 0 else {
            throw ConfigurationErrors(lines: ["cannot check as the service's user \(name). Give the service's flags instead"])
        }
        return nil
    }
}
