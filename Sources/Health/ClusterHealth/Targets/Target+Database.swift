extension Target {
    /// A built-in module that asks a database whether it responds. The raw value is the module's name.
    public enum Database: String, Sendable, CaseIterable {
        case postgres = "postgres_ping"
        case mysql = "mysql_ping"
        case redis = "redis_ping"

        /// The port for an address without one.
        public var defaultPort: UInt16 {
            switch self {
            case .postgres: 5432
            case .mysql: 3306
            case .redis: 6379
            }
        }
    }

    /// The target's built-in database module, or nil if it has another module.
    public var database: Database? {
        module.hasPrefix(Target.builtInPrefix) ? Database(rawValue: String(module.dropFirst(Target.builtInPrefix.count))) : nil
    }
}
