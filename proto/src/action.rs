//! The operations that require permission. The server decides which roles have them.

macro_rules! actions {
    ($($(#[$doc:meta])* $action:ident,)*) => {
        /// An operation that requires permission.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum Action {
            $($(#[$doc])* $action,)*
        }

        impl Action {
            /// All actions.
            pub const ALL: [Self; [$(Action::$action),*].len()] = [$(Self::$action),*];

            /// Returns the name by which the admin API reports the permission.
            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$action => stringify!($action),)*
                }
            }
        }
    };
}

actions! {
    /// View a node's version, addresses and health.
    ReadNode,
    /// Add, drain and remove nodes.
    ManageNodes,
    /// Create, update and suspend tenants.
    ManageTenants,
    /// View a tenant's name, plan and status.
    ReadTenant,
    /// Create and update users and their roles.
    ManageUsers,
    /// View users.
    ReadUsers,
    /// Create, list and revoke any user's tokens.
    ManageTokens,
    /// Create, list and revoke the caller's tokens.
    ManageOwnTokens,
    /// Create, update, test, discover, reset and delete connectors.
    ManageConnectors,
    /// Pause, resume and clear connectors, start and cancel runs, and rebuild marts.
    RunConnectors,
    /// View connectors and their positions, without secrets.
    ReadConnectors,
    /// View and follow runs and their ledgers.
    ReadRuns,
    /// Load, pin and plan pack versions, and create and alter tables.
    ManagePacks,
    /// Upload and delete embedding models.
    ManageModels,
    /// View packs.
    ReadPacks,
    /// View the names, columns and sizes of all tables, and erasure requests.
    ReadTables,
    /// Verify, compact, rebuild and delete tables, and erase a person.
    MaintainTables,
    /// Read all rows without masks or policies, and save views.
    QueryData,
    /// Connect with SQL. Without `QueryData`, grants decide what the user reads.
    RunQueries,
    /// List tables and metrics. Without `ReadTables`, only granted ones are listed.
    ListTables,
    /// Read dead letters and source keys. Viewers can be granted this as `RAW`.
    ReadRawData,
    /// Compare a metric between periods. Viewers can be granted this as `COMPARE`.
    CompareMetrics,
    /// Trace values and changes to their records. Viewers can be granted this as `TRACE`.
    TraceValues,
    /// Close months and read their figures. Viewers can be granted this as `CLOSE`.
    CloseMonths,
    /// Load files into existing tables. Viewers can be granted this as `LOAD`.
    LoadRecords,
    /// Change exchange rates. Viewers can be granted this as `LOAD` on `system.rates`.
    ChangeRates,
    /// View and change groups, grants and row policies.
    ManageAccess,
    /// View quality scores and results.
    ReadQuality,
    /// View alerts and webhooks.
    ReadAlerts,
    /// Configure alert webhooks.
    ManageWebhooks,
    /// Set up the mail server, allow outside recipients, and list and stop any user's mailings.
    ManageMail,
    /// Replay and dismiss dead letters.
    ReplayDeadLetters,
    /// Push records into a connector over Flight.
    IngestData,
    /// View lineage.
    ReadLineage,
    /// View the audit log.
    ReadAudit,
    /// Back up the catalog and release the deletion hold after a restore.
    ManageBackups,
    /// Change retention periods, legal holds and storage tiers.
    ManageRetention,
    /// View a tenant's freshness, failures, drift, pack versions and usage.
    MonitorTenant,
    /// Plan any configuration files, without seeing rows or figures.
    PlanConfiguration,
    /// Apply configuration files, without the permissions of the equivalent calls.
    ApplyConfiguration,
    /// Export all tables as files.
    ExportData,
}
