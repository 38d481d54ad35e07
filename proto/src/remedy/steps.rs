//! The steps that remedies recommend. Only this file spells their commands. The catalog stores a
//! step's name, so a released name cannot change.

use serde::{Deserialize, Serialize};

use crate::Action;

macro_rules! steps {
    ($($step:ident: $spelling:literal, $label:literal, $action:ident;)*) => {
        /// Something that a user can do about a problem.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub enum Step {
            $(#[doc = $label] $step,)*
        }

        impl Step {
            /// All steps.
            pub const ALL: &[Self] = &[$(Self::$step),*];

            /// Returns the name by which the admin API reports the step.
            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$step => stringify!($step),)*
                }
            }

            /// Returns the words after the program's name, or the option. Each `{}` is an argument.
            pub(super) fn spelling(self) -> &'static str {
                match self {
                    $(Self::$step => $spelling,)*
                }
            }

            /// Returns the text of the step's button.
            pub fn label(self) -> &'static str {
                match self {
                    $(Self::$step => $label,)*
                }
            }

            /// Returns the permission that the step requires.
            pub fn action(self) -> Action {
                match self {
                    $(Self::$step => Action::$action,)*
                }
            }
        }
    };
}

impl Step {
    /// Returns the step with this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|step| step.name() == name)
    }

    /// Returns whether the step repeats the request with another option.
    pub fn is_option(self) -> bool {
        self.spelling().starts_with("--")
    }
}

steps! {
    // Connectors and runs.
    Connect: "connect {}", "Add a connector", ManageConnectors;
    UpdateConnector: "connector update {}", "Change the connector", ManageConnectors;
    ChangeCredentials: "connector set-secret {}", "Change the credentials", ManageConnectors;
    TestConnector: "connector test {}", "Test the connector", ManageConnectors;
    DiscoverStreams: "connector discover {}", "Choose the streams", ManageConnectors;
    ResetConnector: "connector reset {}", "Reset the connector", ManageConnectors;
    DeleteConnector: "connector delete {}", "Delete the connector", ManageConnectors;
    DeleteWithRecords: "connector delete {} --with-records", "Delete the connector and its records", ManageConnectors;
    ResumeConnector: "connector resume {}", "Resume the connector", RunConnectors;
    ClearBroken: "connector clear-broken {}", "Restart the connector", RunConnectors;
    StartRun: "run start {}", "Start a run", RunConnectors;
    StartFullRun: "run start --full", "Read the source again", RunConnectors;
    CancelRun: "run cancel {}", "Cancel the run", RunConnectors;
    ListRuns: "run list", "See the runs", ReadRuns;
    ShowRun: "run show {}", "Open the run", ReadRuns;
    ListRejectedOfRun: "deadletter list --run {}", "See the rejected records", ReadRawData;
    ListDeadLetters: "deadletter list", "See the rejected records", ReadRawData;
    ShowQuality: "quality", "See the quality results", ReadQuality;
    ReplayDeadLetters: "deadletter replay", "Replay the rejected records", ReplayDeadLetters;

    // Tables. The resource is the name of a Silver table without its schema, unless the command needs one.
    Load: "load", "Load files", LoadRecords;
    RemoveKey: "load --name {} --key none", "Remove the key", ManagePacks;
    Resolve: "resolve {}", "Decide", MaintainTables;
    Undo: "undo {}", "Undo or change", MaintainTables;
    ListOperations: "undo {} --list", "See the history", ReadRuns;
    RetypeColumn: "table retype-column {} {} {}", "Change the type", ManagePacks;
    DeleteTable: "table delete {}", "Delete the table", MaintainTables;
    UndeleteTable: "table undelete {}", "Restore the table", MaintainTables;
    ListDeletedTables: "table list --deleted", "See the deleted tables", MaintainTables;
    DescribeTable: "table describe {}", "Open the table", ReadTables;
    VerifyTable: "table verify {}", "Verify the table", MaintainTables;
    PublishTable: "table publish {}", "Publish the table", MaintainTables;
    AcceptLoss: "table rebuild {} --accept-loss", "Accept the loss", MaintainTables;
    RebuildTable: "table rebuild {}", "Rebuild the table", MaintainTables;
    RepairTable: "table verify {} --repair", "Repair the table", MaintainTables;
    MergeScope: "table verify TABLE --repair --merge-scope {}", "Merge the rows", MaintainTables;
    ListMarts: "mart list", "See the tables", ListTables;
    RebuildMart: "mart rebuild {}", "Build it now", RunConnectors;

    // Packs and figures.
    LoadPack: "pack load {} --pin", "Choose a pack", ManagePacks;
    AddRates: "pack rates", "Add rates", ChangeRates;
    ListAlerts: "quality alerts", "See the alerts", ReadAlerts;
    PinPack: "pack pin {}", "Pin the pack", ManagePacks;
    InferPack: "pack infer --connector {}", "Infer a pack", ManagePacks;
    DeletePack: "pack delete", "Delete pack versions", ManagePacks;
    FollowRates: "pack rates --follow {}", "Add rates", ChangeRates;
    QueryMetric: "metric query", "Explore the metric", RunQueries;
    ShowClosing: "metric closed {}", "Open the month", CloseMonths;
    ExplainChange: "metric why {}", "Review", CloseMonths;
    ListModels: "model list", "See the models", ManageModels;
    AddModel: "model add {}", "Add the model", ManageModels;
    RemoveModel: "model remove {}", "Remove the model", ManageModels;

    // Administration.
    SignIn: "login", "Sign in", ManageOwnTokens;
    CreateToken: "token create", "Create a token", ManageOwnTokens;
    RevokeToken: "token revoke {}", "Revoke the token", ManageOwnTokens;
    DeleteToken: "token delete", "Delete tokens", ManageTokens;
    CreateUser: "user create", "Invite a user", ManageUsers;
    DeleteUser: "user delete", "Delete users", ManageUsers;
    TrustEmail: "sso set --trust-email", "Trust the provider's addresses", ManageUsers;
    ShowAccess: "access show", "See who has access", ManageAccess;
    RestorePreset: "access preset {} --restore", "Give the preset to the group", ManageAccess;
    ListQueries: "queries list", "See the running queries", RunQueries;
    DeleteWebhook: "webhook delete {}", "Delete the destination", ManageWebhooks;
    DeleteRuns: "run delete --before {}", "Delete old runs", ManageConnectors;
    ListErasures: "erase list", "See the erasures", ReadTables;
    ReleaseHold: "hold release {}", "Release the hold", ManageRetention;
    EnableRetention: "retention enable", "Turn retention on", ManageRetention;
    KeepCurrentRows: "retention set --current-rows keep", "Keep current rows", ManageRetention;
    ExpireCurrentRows: "retention set --current-rows expire", "Expire current rows", ManageRetention;
    StopTiering: "storage set --ia-after never --glacier-after never", "Turn storage tiers off", ManageRetention;
    CreateTenant: "tenant create", "Create a tenant", ManageTenants;
    ResumeTenant: "tenant resume", "Resume the tenant", ManageTenants;
    DeleteTenant: "tenant delete {}", "Delete tenants", ManageTenants;
    ShowUsage: "tenant usage", "See the usage", ManageTenants;
    ListPlans: "plan list", "See the plans", ManageTenants;

    // The cluster.
    ShowCluster: "cluster status", "Open the cluster", ReadNode;
    ResumeNode: "cluster resume {}", "Resume the node", ManageNodes;
    RemoveNode: "cluster remove {}", "Remove the node", ManageNodes;
    CreateJoinToken: "cluster token", "Create a join token", ManageNodes;
    ServeWithoutLeader: "cluster serve-without-leader", "Serve without a leader", ManageNodes;
    ShowClock: "cluster clock", "Check the clock", ManageNodes;
    AcceptClock: "cluster clock --accept", "Accept the clock", ManageNodes;
    VerifyKey: "cluster verify-key FILE", "Verify the copy", ManageNodes;
    ShowPlace: "cluster place", "See what is paused", ManageNodes;
    DeclareMoved: "cluster place --moved", "Declare the lake moved", ManageNodes;
    DeclareClone: "cluster place --clone", "Declare the lake a clone", ManageNodes;
    CreateBackup: "backup create", "Back up the catalog", ManageBackups;
    SaveCatalog: "backup create --offline --to FILE", "Save the catalog of a stopped node", ManageBackups;
    VerifyBackup: "backup verify", "Verify the backup", ManageBackups;
    SetUpMail: "mail set", "Set up e-mail", ManageMail;
    ListMailings: "mail list --all", "See the reports by e-mail", ManageMail;

    // Options of a load.
    ChooseTable: "--name", "Choose another table", LoadRecords;
    UseTable: "--name {}", "Load into that table", LoadRecords;
    ChooseKey: "--key COLUMNS", "Choose the key columns", LoadRecords;
    Append: "--append", "Append the records", LoadRecords;
    Replace: "--replace", "Replace all rows", LoadRecords;
    Reload: "--reload", "Load it anyway", LoadRecords;
    RejectInvalid: "--reject-invalid", "Reject those records", LoadRecords;
    DayFirst: "--dates day-first", "Read the day first", LoadRecords;
    MonthFirst: "--dates month-first", "Read the month first", LoadRecords;
    DecimalPoint: "--decimals point", "Read a decimal point", LoadRecords;
    DecimalComma: "--decimals comma", "Read a decimal comma", LoadRecords;
    ChooseEncoding: "--encoding", "Choose the encoding", LoadRecords;
    ChooseHeader: "--header {}", "Choose the header line", LoadRecords;
    SkipTotalRow: "--total-row skip", "Skip it as a total", LoadRecords;
    KeepTotalRow: "--total-row keep", "Keep it as a record", LoadRecords;
    ChooseRecords: "--records-path {}", "Choose the list of records", LoadRecords;
    SplitLists: "--records-path '*'", "Give each list a table", LoadRecords;
    NoQuotes: "--no-quotes", "Read quotes as text", LoadRecords;
    BinaryHex: "--binary-hex", "Read binary values as hexadecimal", LoadRecords;
    IncludeWord: "--word", "Include Word files", LoadRecords;

    // Options of other commands.
    ReadAgain: "--full", "Read the source again", RunConnectors;
    ReadStream: "--stream {}", "Start a run of the stream", RunConnectors;
    ChooseScope: "--scope", "Choose the scope", TraceValues;
    ChooseMetrics: "--metric", "Choose the metrics", CloseMonths;
    ChooseFormat: "--source-format", "Choose the format of the values", ManagePacks;
    NullInvalid: "--null-invalid", "Set values that do not fit to null", ManagePacks;
    Round: "--round", "Round the values", ManagePacks;
    CloseAgain: "--again", "Accept and close again", CloseMonths;
}
