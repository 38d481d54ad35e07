# The permissions that each admin call and console page requires. `user` is any signed-in user.
# A call can require more for some arguments.
calls:
  public: BeginSingleSignOn SignIn
  ListTables: ListMarts ListMetrics GetMetric ListTables DescribeTable
  MaintainTables: VerifyTable VerifyTableFromBronze CompactTable RebuildTable PlanSubjectErasure
    StartSubjectErasure LiftSubjectErasure PublishLanceDatasets PublishTables
    ListDeletedTables UndeleteTable
  MaintainTables ManagePacks: RepairTable UndoOperation
  ManageAccess: ChangeAccess ListAccessRules ExportConfiguration
    ListTableRules ListTableReaders
  ManageBackups: CreateBackup ListBackups ExportBackup VerifyBackup ReleaseBackup RunScrub GetScrub
  ManageConnectors: CreateConnector UpdateConnector ChangeCredentials
    TestConnector DiscoverConnector PlanConnector
    SetSchedule ClearSchedule ResetConnector DeleteConnector InferPack DeleteSink UploadFile
    ConnectSource
  ManageConnectors QueryData: CreateSink
  ManageConnectors RunConnectors: LoadFiles
  ManageNodes: CheckClock CheckPlace CreateJoinToken SetMemberState ResealSecrets VerifyKeyCopy
  ManageOwnTokens: CreateToken ListTokens RevokeToken ApproveSignIn
  ManagePacks: LoadPack PinPack PlanPack DiffPack GetPackDrift AlterTable SaveMetric DeleteMetric
  ManageRetention: UpdateLifecyclePolicy TierFiles CreateHold ListHolds ReleaseHold ExpireData
  ManageTenants: CreateTenant UpdateTenant SuspendTenant SetPlan ListPlans DeletePlan
  ManageTokens: SetTokenLimit StartPreview
  ManageUsers: CreateUser UpdateUser InviteUser SetIdentityProvider DeleteIdentityProvider Delete
  ManageWebhooks: CreateWebhook UpdateWebhook DeleteWebhook TestWebhook
  CloseMonths: CloseMonth ListClosings ReopenMonth
  CompareMetrics: CompareMetric
  TraceValues: Explain ExplainQuery ExplainMetricChange
  MonitorTenant: ListFleet
  ExportData: ExportTenantData
  ReadAlerts: ListAlerts ListOpenAlerts ListWebhooks
  ReadAudit: ListAudit
  ReadAudit ReadTables: ListAccessLog
  ReadConnectors: GetConnector ListConnectors ListSchedules ListSinks DescribeSources
  ReadLineage: WalkLineage
  ReadNode: GetNode GetCluster
  ReadPacks: ListModels ListPacks GetPack ConfigurePack ConfigureRates ConfigureCalendar
  ReadQuality: ListQualityScores ListQualityResults
  ReadRawData: ListDeadLetters GroupDeadLetters GetDeadLetter
  ReadRuns: GetRun ListRuns FollowRun ListOperations
  ReadTables: GetSubjectErasure ListSubjectErasures GetErasureCertificate ListLanceDatasets
  ReadTenant: GetCaller GetTenant ListTenants GetTenantStorage GetLifecyclePolicy GetStorageCost
    ListQueries CancelQuery GetTenantUsage GetUserAccess GetTokenLimit ApplyConfiguration
    ApplyFleet
  ManageMail: SetMailServer GetMailServer TestMailServer DeleteMailServer
  ReadUsers: GetUser ListUsers GetIdentityProvider
  ReplayDeadLetters: ReplayDeadLetters DismissDeadLetters
  RunConnectors: VerifyConnector PauseConnector ResumeConnector ClearBroken StartRun CancelRun
    RebuildMart DismissAlerts SyncConnector
  RunQueries: SaveBookmark GetBookmark ListBookmarks DeleteBookmark SetWatch GetWatch
    SetMailing ListMailings SendMailing DeleteMailing
    ListReports GetReport SaveReport DeleteReport AnswerQuestion AnswerReport ExportReport

# Encoded requests, for the calls whose permission an empty one does not determine.
requests:
  Delete: 1a0178  # user: "x"
  LoadFiles: 0a00  # options: {}

# A POST sends the parameters as its form too.
pages:
  public: [GET /login, POST /login, POST /login/sso, "GET /login/sso/{tenant}", "GET /assets/{name}",
    # It takes a bearer token, and each tool makes calls that are declared above.
    POST /mcp]
  # An upload exists only for the user who made it.
  user: [GET /approve,
    GET /, GET /find, GET /help, POST /logout, POST /theme, POST /preview/end, "GET /load/{id}", "POST /load/{id}"]
  ListTables: [GET /tables, "GET /tables/{name}", GET /metrics, "GET /changes?since=0"]
  ManageAccess: ["GET /users/{id}/access", "POST /users/{id}/access", GET /rules, "GET /rules/{name}",
    "POST /rules/{name}"]
  MaintainTables: [GET /deleted-tables, POST /deleted-tables]
  ManageBackups: [GET /cluster/backups, POST /cluster/backups]
  ManageConnectors: ["GET /new-connector/tables?connector=c", "POST /new-connector/tables?connector=c",
    "GET /connectors/{name}/credentials", "POST /connectors/{name}/credentials",
    GET /new-connector, "POST /new-connector?kind=files", GET /load, POST /load]
  ManageConnectors ManagePacks: [POST /dead-letters/record]
  ManageModels: [POST /settings/models]
  ManageNodes: ["POST /cluster/nodes/{id}?state=active"]
  ManageOwnTokens: [GET /tokens, POST /tokens, "POST /tokens/{id}/revoke", POST /approve]
  ManageTokens: [POST /tokens/limit, "POST /users/{id}/preview"]
  ChangeRates: [POST /rates, POST /rates/upload]
  LoadRecords: [GET /entries, POST /entries, GET /entries/template, POST /entries/upload,
    GET /budget, POST /budget]
  ManagePacks: [POST /packs, "POST /packs/{hash}", "POST /packs/{hash}/pin", GET /drift,
    POST /settings/calendar, POST /settings/pack, POST /settings/search,
    POST /metrics/save, POST /metrics/delete,
    "GET /tables/{name}/alter?do=rename", "POST /tables/{name}/alter?do=rename",
    "POST /tables/{name}/changes?do=undo"]
  ManageTenants: [POST /tenants, "POST /tenants/{slug}"]
  ManageUsers: ["POST /users?role=viewer", "POST /users/{id}?role=viewer", "POST /users/{id}/invite",
    "POST /users/{id}/delete", "POST /invite?role=viewer"]
  ManageWebhooks: [POST /alerts/destinations]
  ManageMail: [GET /mail, POST /mail]
  CloseMonths: [GET /close, "POST /close?month=2026-01&digest=0", "GET /close/review?month=2026-01",
    "GET /close/restated?month=2026-01"]
  CompareMetrics: [GET /compare]
  TraceValues: ["GET /explain?table=silver.t&key=1", POST /explain]
  ReadAlerts: [GET /alerts, GET /alerts/destinations]
  MonitorTenant: [GET /fleet]
  ReadAudit: [GET /audit]
  ReadAudit ReadTables: [GET /access-log]
  ReadConnectors: [GET /connectors, "GET /connectors/{name}"]
  ReadLineage: ["GET /lineage?table=silver.t"]
  ReadNode: [GET /cluster]
  ReadPacks: [GET /settings, GET /rates, GET /packs, "GET /packs/{hash}"]
  ReadRawData: [GET /dead-letters, GET /dead-letters/records, GET /dead-letters/record]
  ReadRuns: [GET /runs, "GET /runs/{id}", "GET /new-connector/progress?connector=c",
    "GET /tables/{name}/changes"]
  ReadTenant: [GET /tenants, POST /select-tenant]
  ReadUsers: [GET /users, "GET /users/{id}", GET /invite]
  ReplayDeadLetters: [POST /dead-letters/replay, POST /dead-letters/dismiss]
  RunConnectors: ["POST /tables/{name}/rebuild", "POST /connectors/{name}?do=pause",
    "POST /runs/{id}/cancel", "POST /retry?mart=m", POST /alerts/dismiss]
  RunQueries: [GET /sql, POST /sql, "POST /sql/csv?q=SELECT+1", GET /sql/schema, GET /search,
    GET /mailings, POST /mailings, "GET /reports/{id}/mail", "POST /reports/{id}/mail",
    GET /reports, "GET /reports/{id}/edit", "POST /reports/{id}/edit", "POST /reports/{id}/copy",
    "POST /reports/{id}/delete", "POST /reports/{id}/watch", GET /add-to-report, POST /add-to-report, GET /offer,
    GET /saved, POST /saved, "GET /saved/{id}", "GET /saved/{id}/result", "POST /saved/{id}/delete",
    "POST /saved/{id}/watch", GET /customers, GET /invoice, GET /opportunity, GET /close/payout, GET /close/statement,
    "GET /close/download?month=2026-01", "GET /reports/{id}", "GET /reports/{id}/download"]
