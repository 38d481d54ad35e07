wire:
  lakewright.admin.v1:
    Admin:
      GetNode: [GetNodeRequest, Node]
      GetCluster: [GetClusterRequest, Cluster]
      CheckClock: [CheckClockRequest, ClockStatus]
      CheckPlace: [CheckPlaceRequest, PlaceStatus]
      CreateJoinToken: [CreateJoinTokenRequest, CreateJoinTokenResponse]
      SetMemberState: [SetMemberStateRequest, Member]
      Delete: [DeleteRequest, DeleteResponse]
      CreateTenant: [CreateTenantRequest, Tenant]
      GetTenant: [GetTenantRequest, Tenant]
      GetTenantStorage: [GetTenantStorageRequest, TenantStorage]
      ListTenants: [ListTenantsRequest, ListTenantsResponse]
      UpdateTenant: [UpdateTenantRequest, Tenant]
      SuspendTenant: [SuspendTenantRequest, Tenant]
      CreateUser: [CreateUserRequest, User]
      GetCaller: [GetCallerRequest, GetCallerResponse]
      GetUser: [GetUserRequest, User]
      ListUsers: [ListUsersRequest, ListUsersResponse]
      ChangeAccess: [ChangeAccessRequest, ChangeAccessResponse]
      ListAccessRules: [ListAccessRulesRequest, ListAccessRulesResponse]
      ExportConfiguration: [ExportConfigurationRequest, ExportConfigurationResponse]
      ApplyConfiguration: [ApplyConfigurationRequest, ApplyConfigurationResponse]
      GetUserAccess: [GetUserAccessRequest, UserAccess]
      UpdateUser: [UpdateUserRequest, User]
      CreateToken: [CreateTokenRequest, CreateTokenResponse]
      StartPreview: [StartPreviewRequest, CreateTokenResponse]
      ListTokens: [ListTokensRequest, ListTokensResponse]
      RevokeToken: [RevokeTokenRequest, Token]
      GetTokenLimit: [GetTokenLimitRequest, TokenLimit]
      SetTokenLimit: [SetTokenLimitRequest, TokenLimit]
      ApproveSignIn: [ApproveSignInRequest, ApproveSignInResponse]
      InviteUser: [InviteUserRequest, CreateTokenResponse]
      SetIdentityProvider: [SetIdentityProviderRequest, IdentityProvider]
      GetIdentityProvider: [GetIdentityProviderRequest, IdentityProvider]
      DeleteIdentityProvider: [DeleteIdentityProviderRequest, DeleteIdentityProviderResponse]
      SaveBookmark: [SaveBookmarkRequest, Bookmark]
      GetBookmark: [BookmarkRequest, Bookmark]
      ListBookmarks: [ListBookmarksRequest, ListBookmarksResponse]
      DeleteBookmark: [BookmarkRequest, Bookmark]
      SetWatch: [SetWatchRequest, WatchStatus]
      GetWatch: [BookmarkRequest, WatchStatus]
      ListReports: [ListReportsRequest, ListReportsResponse]
      GetReport: [ReportRequest, Report]
      SaveReport: [SaveReportRequest, Report]
      DeleteReport: [ReportRequest, Report]
      CreateConnector: [CreateConnectorRequest, Connector]
      DescribeSources: [DescribeSourcesRequest, DescribeSourcesResponse]
      ConnectSource: [ConnectSourceRequest, ConnectSourceResponse]
      UpdateConnector: [UpdateConnectorRequest, Connector]
      ListConnectors: [ListConnectorsRequest, ListConnectorsResponse]
      GetConnector: [GetConnectorRequest, Connector]
      TestConnector: [TestConnectorRequest, TestConnectorResponse]
      DiscoverConnector: [DiscoverConnectorRequest, DiscoverConnectorResponse]
      PlanConnector: [PlanConnectorRequest, PlanConnectorResponse]
      VerifyConnector: [VerifyConnectorRequest, SourceComparison*]
      PauseConnector: [PauseConnectorRequest, Connector]
      ResumeConnector: [ResumeConnectorRequest, Connector]
      SetSchedule: [SetScheduleRequest, Schedule]
      ListSchedules: [ListSchedulesRequest, ListSchedulesResponse]
      ClearSchedule: [ClearScheduleRequest, ClearScheduleResponse]
      ResetConnector: [ResetConnectorRequest, Connector]
      ClearBroken: [ClearBrokenRequest, Connector]
      DeleteConnector: [DeleteConnectorRequest, DeleteConnectorResponse]
      UploadFile: [UploadFileRequest*, UploadFileResponse]
      LoadFiles: [LoadFilesRequest*, LoadFilesResponse*]
      ListModels: [ListModelsRequest, ListModelsResponse]
      StartRun: [StartRunRequest, StartRunResponse]
      SyncConnector: [SyncConnectorRequest, SyncProgress*]
      GetRun: [GetRunRequest, IngestionRun]
      ListRuns: [ListRunsRequest, ListRunsResponse]
      CancelRun: [CancelRunRequest, IngestionRun]
      FollowRun: [FollowRunRequest, RunProgress*]
      GetPack: [GetPackRequest, GetPackResponse]
      LoadPack: [LoadPackRequest, LoadPackResponse]
      ListPacks: [ListPacksRequest, ListPacksResponse]
      PinPack: [PinPackRequest, PinPackResponse]
      ConfigurePack: [ConfigurePackRequest, ConfigurePackResponse]
      ConfigureRates: [ConfigureRatesRequest, ConfigureRatesResponse]
      PlanPack: [PlanPackRequest, PlanPackResponse]
      InferPack: [InferPackRequest, InferPackResponse]
      DiffPack: [DiffPackRequest, DiffPackProgress*]
      GetPackDrift: [GetPackDriftRequest, GetPackDriftResponse]
      ListMarts: [ListMartsRequest, ListMartsResponse]
      RebuildMart: [RebuildMartRequest, Mart]
      Explain: [ExplainRequest, ExplainResponse]
      ExplainQuery: [ExplainQueryRequest, ExplainResponse]
      ListMetrics: [ListMetricsRequest, ListMetricsResponse]
      GetMetric: [GetMetricRequest, GetMetricResponse]
      SaveMetric: [SaveMetricRequest, SavedMetric]
      DeleteMetric: [GetMetricRequest, SavedMetric]
      ConfigureCalendar: [ConfigureCalendarRequest, TenantCalendar]
      ExplainMetricChange: [ExplainMetricChangeRequest, MetricChange]
      CompareMetric: [CompareMetricRequest, MetricComparison]
      CloseMonth: [CloseMonthRequest, Closing]
      ListClosings: [ListClosingsRequest, ListClosingsResponse]
      ReopenMonth: [ReopenMonthRequest, ReopenMonthResponse]
      ListTables: [ListTablesRequest, ListTablesResponse]
      DescribeTable: [DescribeTableRequest, DescribeTableResponse]
      VerifyTable: [VerifyTableRequest, VerifyTableResponse]
      RepairTable: [RepairTableRequest, RepairTableResponse*]
      VerifyTableFromBronze: [VerifyTableFromBronzeRequest, VerifyTableProgress*]
      CompactTable: [CompactTableRequest, CompactTableResponse]
      PublishTables: [PublishTablesRequest, PublishTablesResponse]
      RebuildTable: [RebuildTableRequest, TableRebuild]
      AlterTable: [AlterTableRequest, AlterTableResponse*]
      ListDeletedTables: [ListDeletedTablesRequest, ListDeletedTablesResponse]
      UndeleteTable: [UndeleteTableRequest, UndeleteTableResponse]
      ListOperations: [ListOperationsRequest, ListOperationsResponse]
      UndoOperation: [UndoOperationRequest, UndoOperationResponse*]
      ListQualityScores: [ListQualityScoresRequest, ListQualityScoresResponse]
      ListQualityResults: [ListQualityResultsRequest, ListQualityResultsResponse]
      ListAlerts: [ListAlertsRequest, ListAlertsResponse]
      ListOpenAlerts: [ListOpenAlertsRequest, ListAlertsResponse]
      DismissAlerts: [DismissAlertsRequest, DismissAlertsResponse]
      CreateWebhook: [CreateWebhookRequest, CreateWebhookResponse]
      ListWebhooks: [ListWebhooksRequest, ListWebhooksResponse]
      UpdateWebhook: [UpdateWebhookRequest, Webhook]
      DeleteWebhook: [DeleteWebhookRequest, DeleteWebhookResponse]
      TestWebhook: [TestWebhookRequest, TestWebhookResponse]
      GetLifecyclePolicy: [GetLifecyclePolicyRequest, LifecyclePolicy]
      UpdateLifecyclePolicy: [UpdateLifecyclePolicyRequest, LifecyclePolicy]
      ExpireData: [ExpireDataRequest, ExpireDataResponse]
      TierFiles: [TierFilesRequest, TierFilesResponse]
      GetStorageCost: [GetStorageCostRequest, StorageCost]
      CreateHold: [CreateHoldRequest, Hold]
      ListHolds: [ListHoldsRequest, ListHoldsResponse]
      ReleaseHold: [ReleaseHoldRequest, ReleaseHoldResponse]
      CreateSink: [CreateSinkRequest, Sink]
      ListSinks: [ListSinksRequest, ListSinksResponse]
      DeleteSink: [DeleteSinkRequest, DeleteSinkResponse]
      PlanSubjectErasure: [PlanSubjectErasureRequest, SubjectErasurePlan]
      StartSubjectErasure: [StartSubjectErasureRequest, SubjectErasure]
      GetSubjectErasure: [SubjectErasureRequest, SubjectErasure]
      ListSubjectErasures: [ListSubjectErasuresRequest, ListSubjectErasuresResponse]
      GetErasureCertificate: [GetErasureCertificateRequest, ErasureCertificate]
      LiftSubjectErasure: [SubjectErasureRequest, SubjectErasure]
      ListLanceDatasets: [ListLanceDatasetsRequest, ListLanceDatasetsResponse]
      PublishLanceDatasets: [PublishLanceDatasetsRequest, ListLanceDatasetsResponse]
      ListDeadLetters: [ListDeadLettersRequest, ListDeadLettersResponse]
      GroupDeadLetters: [GroupDeadLettersRequest, GroupDeadLettersResponse]
      GetDeadLetter: [GetDeadLetterRequest, DeadLetter]
      ReplayDeadLetters: [ReplayDeadLettersRequest, ReplayDeadLettersResponse]
      DismissDeadLetters: [DismissDeadLettersRequest, DismissDeadLettersResponse]
      WalkLineage: [WalkLineageRequest, WalkLineageResponse]
      ListAudit: [ListAuditRequest, ListAuditResponse]
      ListQueries: [ListQueriesRequest, ListQueriesResponse]
      CancelQuery: [CancelQueryRequest, CancelQueryResponse]
      SetPlan: [SetPlanRequest, Plan]
      ListPlans: [ListPlansRequest, ListPlansResponse]
      DeletePlan: [DeletePlanRequest, DeletePlanResponse]
      GetTenantUsage: [GetTenantUsageRequest, TenantUsage]
      CreateBackup: [CreateBackupRequest, Backup]
      ListBackups: [ListBackupsRequest, ListBackupsResponse]
      ExportBackup: [ExportBackupRequest, BackupChunk*]
      VerifyBackup: [VerifyBackupRequest, BackupVerification*]
      RunScrub: [RunScrubRequest, ScrubPass*]
      GetScrub: [GetScrubRequest, ScrubStatus]
      ReleaseBackup: [ReleaseBackupRequest, ReleaseBackupResponse]
      ResealSecrets: [ResealSecretsRequest, ResealSecretsResponse]
      VerifyKeyCopy: [VerifyKeyCopyRequest, VerifyKeyCopyResponse]
    Login:
      BeginSingleSignOn: [BeginSingleSignOnRequest, BeginSingleSignOnResponse]
      SignIn: [SignInRequest, SignInResponse]
    messages:
      GetNodeRequest: {}
      Node: {id: uint64=1, version: string=2, name: string=3, cluster_id: string=4, admin_address: string=5, flight_address: string=6, metrics_address: string=7,
        storage_url: string=8, health: NodeHealth=9, problems: string*=10, raft: RaftState=11, started_at: Timestamp=12, zone: string=13, labels: LabelsEntry*=14,
        memory_bytes: uint64=15, layers: LayerSummary*=16, console_address: string=17, postgres_address: string=18, ready: bool=19, warnings: string*=20}
      Node.LabelsEntry: {key: string=1, value: string=2}
      GetTenantStorageRequest: {tenant: string=1}
      TenantStorage: {layers: LayerStorage*=1}
      LayerStorage: {layer: string=1, objects: uint64=2, bytes: uint64=3, replaced_bytes: uint64=4}
      CheckPlaceRequest: {moved: bool=1, cloned: bool=2, resume: string*=3, request_id: string=30}
      PlaceStatus: {state: string=1, cluster_id: string=2, places: string*=3, paused: string*=4, notice: string=5}
      CheckClockRequest: {accept: bool=1, request_id: string=30}
      ClockStatus: {state: string=1, clock: Timestamp=2, catalog: Timestamp=3, problem: string=4}
      GetClusterRequest: {}
      Cluster: {id: string=1, leader: uint64=2, members: Member*=3, unplaced: string*=4, leader_keeps_votes: bool=5}
      Member: {id: uint64=1, name: string=2, state: MemberState=3, since: Timestamp=4, version: string=5, zone: string=6, labels: LabelsEntry*=7,
        cluster_address: string=8, admin_address: string=9, flight_address: string=10, voter: bool=11, behind: uint64=12, shards: uint64=13, buckets: uint64=14,
        clock_ahead: double=15, needed_for_quorum: bool=16, in_progress: InProgressEntry*=17, report_pending: bool=18, etag: string=31}
      Member.LabelsEntry: {key: string=1, value: string=2}
      Member.InProgressEntry: {key: string=1, value: uint64=2}
      CreateJoinTokenRequest: {request_id: string=1, ttl: Duration=2}
      CreateJoinTokenResponse: {token: string=1, expires_at: Timestamp=2, join: string*=3}
      SetMemberStateRequest: {request_id: string=1, node: uint64=2, state: MemberState=3, etag: string=31}
      RaftState: {role: RaftRole=1, term: uint64=2, leader: uint64=3, last_log: uint64=4, last_applied: uint64=5, last_snapshot: uint64=6, last_purged: uint64=7,
        voters: uint64*=8}
      LayerSummary: {layer: Layer=1, tables: uint64=2, files: uint64=3, rows: uint64=4, bytes: uint64=5}
      Tenant: {id: string=1, slug: string=2, name: string=3, plan: TenantPlan=4, status: TenantStatus=5, created_at: Timestamp=6, pack: string=7,
        postgres_compatibility: bool=8, plan_name: string=12, compatibility: string=13, etag: string=31}
      CreateTenantRequest: {slug: string=1, name: string=2, plan: TenantPlan=3, request_id: string=4, plan_name: string=12, compatibility: string=13}
      GetTenantRequest: {tenant: string=1}
      ListTenantsRequest: {page_size: uint32=1, page_token: string=2}
      ListTenantsResponse: {tenants: Tenant*=1, next_page_token: string=2}
      UpdateTenantRequest: {tenant: string=1, name: string=2, plan: TenantPlan=3, request_id: string=4, postgres_compatibility: bool=5, plan_name: string=12,
        compatibility: string=13, etag: string=31}
      SuspendTenantRequest: {tenant: string=1, suspended: bool=2, request_id: string=3}
      ChangeAccessRequest: {tenant: string=1, sql: string=2, preset: AccessPreset=3, dry_run: bool=4, request_id: string=30, etag: string=31}
      AccessPreset: {name: string=1, users: string*=2, groups: string*=3, restore: bool=4}
      ChangeAccessResponse: {notices: string*=1, effects: string*=2, etag: string=31}
      ListAccessRulesRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListAccessRulesResponse: {statements: string*=1, next_page_token: string=33, etag: string=31}
      GetUserAccessRequest: {tenant: string=1, user: string=2, all: bool=3}
      UserAccess: {user: User=1, groups: string*=2, privileges: string*=3, tables: TableAccess*=4}
      TableAccess: {table: string=1, readable: bool=2, reason: string=3, masked: MaskedEntry*=4, policies: string*=5, own_privileges: string*=6}
      TableAccess.MaskedEntry: {key: string=1, value: string=2}
      User: {id: string=1, tenant_id: string=2, email: string=3, display_name: string=4, status: UserStatus=5, roles: Role*=6, created_at: Timestamp=7,
        duplicates: string*=20, etag: string=31}
      CreateUserRequest: {tenant: string=1, email: string=2, display_name: string=3, roles: Role*=4, request_id: string=5}
      GetCallerRequest: {tenant: string=1}
      GetCallerResponse: {user: User=1, token: Token=2, tenant: Tenant=3, permissions: string*=4, has_sample_data: bool=9}
      GetUserRequest: {tenant: string=1, user: string=2}
      ListUsersRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListUsersResponse: {users: User*=1, next_page_token: string=2}
      UpdateUserRequest: {tenant: string=1, user: string=2, display_name: string=3, roles: Role*=4, status: UserStatus=5, request_id: string=6,
        email: string=20, unlink: bool=21, etag: string=31}
      Token: {id: string=1, tenant_id: string=2, user_id: string=3, name: string=4, created_at: Timestamp=5, expires_at: Timestamp=6, revoked_at: Timestamp=7,
        user: string=8, parent_id: string=9, last_used_at: Timestamp=10, kind: string=11}
      CreateTokenRequest: {tenant: string=1, user: string=2, name: string=3, ttl_seconds: uint64=4, request_id: string=5, outlast_session: bool=20}
      StartPreviewRequest: {tenant: string=1, user: string=2, request_id: string=30}
      CreateTokenResponse: {token: Token=1, secret: string=2}
      ListTokensRequest: {tenant: string=1, user: string=2, page_size: uint32=3, page_token: string=4}
      ListTokensResponse: {tokens: Token*=1, next_page_token: string=2}
      RevokeTokenRequest: {tenant: string=1, id: string=2, request_id: string=3, cascade: bool=4}
      Bookmark: {id: string=1, name: string=2, address: string=3, pinned: bool=4, owner: string=5, etag: string=31}
      SaveBookmarkRequest: {tenant: string=1, name: string=2, address: string=3, pinned: bool=4, replace: bool=5, request_id: string=30, etag: string=31}
      BookmarkRequest: {tenant: string=1, id: string=2, request_id: string=30}
      Report: {id: string=1, title: string=2, definition: string=3, pack: string=4, owner: string=5, editable: bool=6, gaps: ReportGap*=7, zone: string=8,
        fiscal_year_starts: uint32=9, etag: string=31}
      ReportGap: {block: uint32=1, message: string=2, packs: string*=3, denied: bool=4}
      ListReportsRequest: {tenant: string=1, menu: bool=2, page_size: uint32=32, page_token: string=33}
      ListReportsResponse: {reports: Report*=1, next_page_token: string=32}
      ReportRequest: {tenant: string=1, id: string=2, request_id: string=30}
      SaveReportRequest: {tenant: string=1, id: string=2, definition: string=3, replace: bool=4, request_id: string=30, etag: string=31}
      Watch: {webhook: string=1, above: string=2, below: string=3, weekly: bool=4, current_period: bool=5}
      SetWatchRequest: {tenant: string=1, id: string=2, watch: Watch=3, request_id: string=30, etag: string=31}
      WatchStatus: {watch: Watch=1, crossed: bool=2, problem: string=3, webhooks: string*=4, etag: string=31}
      ListBookmarksRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListBookmarksResponse: {bookmarks: Bookmark*=1, next_page_token: string=33}
      InviteUserRequest: {tenant: string=1, user: string=2, reset: bool=3, request_id: string=30}
      IdentityProvider: {issuer: string=1, client_id: string=2, scopes: string*=3, groups_claim: string=4, default_roles: Role*=5, mappings: GroupMapping*=6,
        trust_email: bool=7, max_ttl_seconds: uint64=8, domains: string*=20, email_claim: string=21, keep_roles: bool=22, console_url: string=23,
        etag: string=31}
      GroupMapping: {provider_group: string=1, roles: Role*=2}
      SetIdentityProviderRequest: {tenant: string=1, provider: IdentityProvider=2, client_secret: string=3, request_id: string=4, etag: string=31}
      GetIdentityProviderRequest: {tenant: string=1}
      DeleteIdentityProviderRequest: {tenant: string=1, request_id: string=2}
      DeleteIdentityProviderResponse: {}
      BeginSingleSignOnRequest: {tenant: string=1, redirect_base: string=2, through_console: bool=20, accepts_console: bool=21}
      BeginSingleSignOnResponse: {flow: string=1, url: string=2, user_code: string=3, interval_seconds: uint32=4, console: ConsoleApproval=20}
      ConsoleApproval: {base_url: string=1, listener: string=2, path: string=3}
      ApproveSignInRequest: {code: string=1, ttl_seconds: uint64=2, request_id: string=30}
      ApproveSignInResponse: {}
      GetTokenLimitRequest: {tenant: string=1}
      SetTokenLimitRequest: {tenant: string=1, seconds: uint64=2, request_id: string=3, etag: string=31}
      TokenLimit: {seconds: uint64=1, own_seconds: uint64=2, exceeding: Token*=3, etag: string=31}
      SignInRequest: {tenant: string=1, token: string(credentials)=2, link: string(credentials)=3, password: PasswordCredentials(credentials)=4,
        invitation: InvitationCredentials(credentials)=5, provider: ProviderCredentials(credentials)=6, approval: string(credentials)=20, name: string=7,
        ttl_seconds: uint64=8}
      PasswordCredentials: {email: string=1, password: string=2, new_password: string=3}
      InvitationCredentials: {code: string=1, new_password: string=2}
      ProviderCredentials: {flow: string=1, code: string=2, state: string=3, error: string=4}
      SignInResponse: {token: Token=1, secret: string=2, tenant: string=3, email: string=4, slow_down: bool=5}
      RunsToDelete: {ids: string*=1, ended_before: Timestamp=2}
      DeleteRequest: {tenant: string=1, token: string(what)=2, user: string(what)=3, runs: RunsToDelete(what)=4, pack: string(what)=5, whole_tenant: string(what)=6,
        table: string(what)=7, sample_data: bool(what)=8, plan: bool=10, request_id: string=11}
      DeleteResponse: {what: string=1, id: string=2, notes: string*=3, is_gone: bool=4}
      Broken: {reason: string=1, since: Timestamp=2}
      Connector: {id: string=1, tenant_id: string=2, name: string=3, kind: ConnectorKind=4, config_json: string=5, status: ConnectorStatus=6,
        broken: Broken=7, created_at: Timestamp=8, version: uint64=9, shards: Shard*=10, recent_runs: IngestionRun*=11, etag: string=31}
      Shard: {id: uint64=1, stream: string=2, key: string=3, owner: uint64=4, epoch: uint64=5, position: string=6, next_offset: uint64=7, ended: bool=8}
      CreateConnectorRequest: {tenant: string=1, name: string=2, kind: ConnectorKind=3, config_json: string=4, request_id: string=5}
      VerifyConnectorRequest: {tenant: string=1, connector: string=2, stream: string=3, check_only: bool=4, request_id: string=30}
      SourceComparison: {stream: string=1, table: string=2, source_rows: uint64=3, silver_rows: uint64=4, rejected: uint64=5, missing: uint64=6,
        changed: uint64=7, surplus: uint64=8, differing_ranges: uint64=9, remaining: uint64=10, error: string=11, lost: LostEntry*=12, approximated: ApproximatedEntry*=13}
      SourceComparison.LostEntry: {key: string=1, value: uint64=2}
      SourceComparison.ApproximatedEntry: {key: string=1, value: uint64=2}
      PlanConnectorRequest: {tenant: string=1, connector: string=2, stream: string=3, scope: RunScope=4}
      PlanConnectorResponse: {streams: StreamPlan*=1, total: StreamPlan=2}
      StreamPlan: {stream: string=1, records: uint64=2, at_least: bool=3, requests: uint64=4, takes: Duration=5, done_at: Timestamp=6, detail: string=7,
        error: string=8}
      UpdateConnectorRequest: {tenant: string=1, connector: string=2, config_json: string=3, if_version: uint64=4, request_id: string=5, drop_secrets: bool=6,
        etag: string=31}
      ListConnectorsRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3, recent_runs: uint32=4}
      ListConnectorsResponse: {connectors: Connector*=1, next_page_token: string=2}
      GetConnectorRequest: {tenant: string=1, connector: string=2}
      SourceField: {key: string=1, label: string=2, example: string=3, secret: bool=4, choices: string*=5, aws_credential: bool=6}
      SourceForm: {name: string=1, title: string=2, icon: string=3, about: string=4, fields: SourceField*=5}
      SourceSettings: {source: string=1, fields: FieldsEntry*=2, config_json: string=3}
      SourceSettings.FieldsEntry: {key: string=1, value: string=2}
      DescribeSourcesRequest: {tenant: string=1, settings: SourceSettings=2}
      DescribeSourcesResponse: {sources: SourceForm*=1, builtin_packs: string*=2, external_id: string=3, node_role_arn: string=4, trust_policy: string=5,
        policy: string=6, cloudformation: string=7}
      ConnectSourceRequest: {tenant: string=1, settings: SourceSettings=2, name: string=3, cron: string=4, create_only: bool=5, offer_tables: bool=6,
        nested: string=20, request_id: string=30}
      ConnectorCheck: {connector: string=1, ok: bool=2, message: string=3}
      ConnectSourceResponse: {checks: ConnectorCheck*=1, tables: Stream*=2, runs: IngestionRun*=3, notices: string*=4}
      TestConnectorRequest: {tenant: string=1, connector: string=2}
      Schedule: {connector_id: string=1, connector: string=2, cron: string=3, zone: string=4, jitter_seconds: uint64=5, created_at: Timestamp=6,
        next_at: Timestamp=7, last_at: Timestamp=8, missed: uint64=9, last_error: string=10, etag: string=31}
      SetScheduleRequest: {tenant: string=1, connector: string=2, cron: string=3, zone: string=4, jitter_seconds: uint64=5, request_id: string=6,
        etag: string=31}
      ListSchedulesRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListSchedulesResponse: {schedules: Schedule*=1, next_page_token: string=2}
      ClearScheduleRequest: {tenant: string=1, connector: string=2, request_id: string=3}
      ClearScheduleResponse: {}
      TestConnectorResponse: {ok: bool=1, message: string=2}
      DiscoverConnectorRequest: {tenant: string=1, connector: string=2}
      Stream: {name: string=1, description: string=2, estimated_records: uint64=3, estimated_bytes: uint64=4}
      DiscoverConnectorResponse: {streams: Stream*=1}
      PauseConnectorRequest: {tenant: string=1, connector: string=2, request_id: string=3}
      ResumeConnectorRequest: {tenant: string=1, connector: string=2, request_id: string=3}
      ResetConnectorRequest: {tenant: string=1, connector: string=2, stream: string=3, request_id: string=4}
      ClearBrokenRequest: {tenant: string=1, connector: string=2, request_id: string=3}
      DeleteConnectorRequest: {tenant: string=1, connector: string=2, request_id: string=3}
      DeleteConnectorResponse: {warning: string=1}
      IngestionRun: {id: string=1, tenant_id: string=2, connector_id: string=3, entity: string=4, mode: RunMode=5, status: RunStatus=6, stats_json: string=7,
        started_at: Timestamp=8, ended_at: Timestamp=9, replay_of: string=10, error: string=11, connector: string=12, counts: RunCounts=13, ledger: LedgerEntry*=14,
        scope: RunScope=15, waits_for: string=16, waits_since: Timestamp=17, gaps: string*=18, events: EventsEntry*=19}
      IngestionRun.EventsEntry: {key: string=1, value: uint64=2}
      RunCounts: {read: uint64=1, bytes: uint64=2, unmapped: uint64=3, rejected: uint64=4, accepted: uint64=5}
      LedgerEntry: {entity: string=1, accepted: uint64=2, rejected: uint64=3, flagged: uint64=4, warned: uint64=5, outcomes: Outcomes=6, residue: int64=7}
      Outcomes: {inserted: uint64=1, updated: uint64=2, deleted: uint64=3, unchanged: uint64=4, stale: uint64=5}
      StartRunRequest: {tenant: string=1, connector: string=2, stream: string=3, mode: RunMode=4, scope: RunScope=5, request_id: string=6, allow_active: bool=7}
      StartRunResponse: {runs: IngestionRun*=1, still_read: string*=2, active_runs: IngestionRun*=3}
      SyncConnectorRequest: {tenant: string=1, connector: string=2, streams: string*=3, timeout: Duration=4, max_rejected: uint64=5, request_id: string=6}
      SyncProgress: {state: SyncState=1, error: string=2, streams: SyncedStream*=3, tables: SyncedTable*=4, marts: SyncedTable*=5, indexes: SyncedTable*=6,
        rejected: uint64=7, notices: string*=8}
      SyncedStream: {stream: string=1, state: SyncState=2, error: string=3, runs: IngestionRun*=4, is_streaming: bool=5}
      SyncedTable: {name: string=1, state: SyncState=2, error: string=3}
      GetRunRequest: {tenant: string=1, id: string=2}
      ListRunsRequest: {tenant: string=1, connector: string=2, status: RunStatus=3, page_size: uint32=4, page_token: string=5}
      ListRunsResponse: {runs: IngestionRun*=1, next_page_token: string=2}
      CancelRunRequest: {tenant: string=1, id: string=2, request_id: string=3}
      FollowRunRequest: {tenant: string=1, id: string=2}
      RunProgress: {run_id: string=1, stream: string=2, status: RunStatus=3, records: uint64=4, bytes: uint64=5, at: Timestamp=6, started_at: Timestamp=7,
        estimated_records: uint64=8, estimated_bytes: uint64=9, outcomes: Outcomes=10, rejected: uint64=11, unmapped: uint64=12, settling: uint64=13,
        error: string=14, alerts: Alert*=15, waits_for: string=16, alerts_truncated: bool=17}
      PackFile: {path: string=1, content: bytes=2}
      Pack: {hash: string=1, name: string=2, created_at: Timestamp=3, entities: string*=4, pinned_by: string*=5}
      PackFault: {file: string=1, line: uint32=2, message: string=3}
      ConfigurePackRequest: {tenant: string=1, pack: string=2, settings: PackSetting*=3, request_id: string=4, etag: string=31}
      PackSetting: {name: string=1, value: string=2, default_value: string=3}
      ConfigurePackResponse: {pack: string=1, settings: PackSetting*=2, etag: string=31}
      ConfigureRatesRequest: {tenant: string=1, pack: string=2, remove: ExchangeRate*=3, set: ExchangeRate*=4, csv: bytes=5, unfollow: string*=6,
        follow: string*=7, request_id: string=8, etag: string=31}
      ExchangeRate: {currency: string=1, valid_from: string=2, rate: string=3}
      ConfigureRatesResponse: {pack: string=1, packs: string*=2, base: string=3, rates: ExchangeRate*=4, followed: string*=5, etag: string=31}
      GetPackRequest: {tenant: string=1, pack: string=2, prefer_pinned: bool=3}
      GetPackResponse: {pack: Pack=1, files: PackFile*=2}
      UploadFileRequest: {tenant: string=1, upload: string=2, file: string=3, clear: bool=4, data: bytes=5, model: bool=6, request_id: string=30}
      LoadFilesRequest: {options: LoadOptions=1, file: LoadFile=2, data: bytes=3, end: bool=4, answer: string=5, request_id: string=30}
      LoadOptions: {tenant: string=1, name: string=2, key: string*=3, header: string=4, dates: string=5, decimals: string=6, encoding: string=7,
        append: bool=8, replace: bool=9, dry_run: bool=10, reject_invalid: bool=11, reload: bool=12, search: string*=13, model: string=14, interactive: bool=15,
        keep_order: bool=16, no_quotes: bool=20, binary_hex: bool=21, mode: string=22, unreadable: string*=23, slice: string=24, records_path: string=30,
        nested: string=31}
      LoadFile: {name: string=1, path: string=2, real_path: string=3, is_url: bool=4, partitions: string=5, directory: string=6, is_listed: bool=7,
        unreadable: string=8, modified_us: int64=9}
      LoadFilesResponse: {notice: string(event)=1, progress: LoadProgress(event)=2, question: LoadQuestion(event)=3, plan: LoadedTable(event)=4,
        outcome: LoadedTable(event)=5, result: LoadResult(event)=6}
      LoadProgress: {stage: string=1, table: string=2, done: uint64=3, total: uint64=4, rejected: uint64=5, waits_for: string=6}
      LoadQuestion: {text: string=1, answers: string*=2}
      LoadResult: {tables: LoadedTable*=1, skipped: string*=2}
      LoadedTable: {table: string=1, is_new: bool=2, identity: string=3, key: string*=4, columns: LoadedColumn*=5, type_changes: LoadTypeChange*=6,
        notices: string*=7, connector: string=8, run: string=9, read: uint64=10, inserted: uint64=11, updated: uint64=12, unchanged: uint64=13,
        deleted: uint64=14, stale: uint64=15, rejected: uint64=16, flagged: uint64=17, reasons: LoadRejection*=18, error: string=19, documents: uint64=20,
        skipped_documents: LoadRejection*=21, index: string=22, previous_rows: uint64=23, rows: uint64=24, similar_table: string=25, mode: string=26,
        is_mode_set: bool=27, repeated_file: string=28, slice: string=29, records_path: string=30, child_tables: string*=31}
      LoadedColumn: {name: string=1, data_type: string=2, format: string=3, source: string=4, example: string=5, role: string=6}
      LoadTypeChange: {column: string=1, old_type: string=2, new_type: string=3, values: string*=4, is_avoidable: bool=5, message: string=6}
      LoadRejection: {location: string=1, detail: string=2}
      Model: {name: string=1, bytes: uint64=2, added_at: Timestamp=3, common: bool=4}
      ListModelsRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListModelsResponse: {models: Model*=1, next_page_token: string=2}
      UploadFileResponse: {bytes: uint64=1}
      LoadPackRequest: {name: string=1, files: PackFile*=2, check_only: bool=3, pin_tenant: string=4, request_id: string=5}
      LoadPackResponse: {pack: Pack=1, faults: PackFault*=2, existed: bool=3, notices: string*=4}
      ListPacksRequest: {page_size: uint32=1, page_token: string=2, tenant: string=3}
      ListPacksResponse: {packs: Pack*=1, next_page_token: string=2}
      PinPackRequest: {tenant: string=1, pack: string=2, request_id: string=3, etag: string=31}
      PinPackResponse: {pack: Pack=1, plan: PackPlanEntry*=2, notices: string*=3, etag: string=31}
      InferPackRequest: {tenant: string=1, connector: string=2, stream: string=3, nested: string=4}
      InferPackResponse: {files: PackFile*=1, remarks: string*=2}
      PlanPackRequest: {tenant: string=1, pack: string=2, files: PackFile*=3}
      PackPlanEntry: {entity: string=1, action: PackPlanAction=2, columns: string*=3, reason: string=4, left: string*=5, rules: string*=6, rows: uint64=7,
        records: uint64=8, bytes: uint64=9}
      PlanPackResponse: {plan: PackPlanEntry*=1, notices: string*=2, definitions: DefinitionChange*=3, pinned: string=4}
      DefinitionChange: {kind: string=1, name: string=2, action: string=3, reason: string=4, indirect: bool=5}
      DiffPackRequest: {tenant: string=1, pack: string=2, files: PackFile*=3, records: uint64=4}
      DiffPackProgress: {entity: string=1, records: uint64=2, of: uint64=3, report: DiffPackReport=4}
      DiffPackReport: {pinned: string=1, pack: string=2, entities: EntityDiff*=3, marts: MartDiff*=4, metrics: MetricDiff*=5, definitions: DefinitionChange*=6,
        notices: string*=7}
      MetricDiff: {metric: string=1, month: string=2, before: string=3, after: string=4, failed: string=5}
      EntityDiff: {entity: string=1, table: string=2, refused: string=3, rebuilt: bool=4, records: uint64=5, of: uint64=6, rows_before: uint64=7,
        rows_after: uint64=8, added: uint64=9, vanished: uint64=10, changed: uint64=11, compared: uint64=12, columns: ColumnCount*=13, rows: RowDiff*=14,
        rules: RuleDiff*=15, accepted_before: uint64=16, accepted_after: uint64=17, rejected_before: uint64=18, rejected_after: uint64=19, looked_up: bool=20}
      ColumnCount: {column: string=1, rows: uint64=2}
      RowDiff: {kind: string=1, key: string=2, key_scope: string=3, values: ValueDiff*=4}
      ValueDiff: {column: string=1, before: string=2, after: string=3}
      RuleDiff: {verdict: string=1, rule: string=2, before: uint64=3, after: uint64=4, newly: uint64=5, newly_keys: string*=6, no_longer: uint64=7,
        no_longer_keys: string*=8}
      MartDiff: {mart: string=1, failed: string=2, rows_before: uint64=3, rows_after: uint64=4, columns: MartColumnDiff*=5}
      MartColumnDiff: {column: string=1, before: ColumnNumbers=2, after: ColumnNumbers=3}
      ColumnNumbers: {filled: uint64=1, sum: string=2, least: string=3, largest: string=4}
      GetPackDriftRequest: {tenant: string=1, entity: string=2, records: uint64=3}
      GetPackDriftResponse: {entities: EntityDrift*=1}
      EntityDrift: {entity: string=1, table: string=2, records: uint64=3, of: uint64=4, since: Timestamp=5, unnamed: UnnamedField*=6, more: bool=7,
        missing: MissingField*=8}
      UnnamedField: {path: string=1, records: uint64=2, first_seen: Timestamp=3, last_seen: Timestamp=4, example: string=5}
      MissingField: {column: string=1, path: string=2, last_seen: Timestamp=3, records_since: uint64=4}
      Table: {id: string=1, tenant_id: string=2, layer: Layer=3, name: string=4, subject: string=5, root: string=6, rows: uint64=7, files: uint64=8,
        bytes: uint64=9, version: uint64=10, created_at: Timestamp=11, updated_at: Timestamp=12, pack: string=13, open_dead_letters: uint64=14}
      Column: {id: int32=1, name: string=2, type: string=3, nullable: bool=4, description: string=5, system: bool=6}
      Bucket: {number: uint32=1, owner: uint64=2, epoch: uint64=3, watermark: uint64=4, live_rows: uint64=5, lag_commits: uint64=6, key_buckets: uint32=7}
      ListTablesRequest: {tenant: string=1, layer: Layer=2, page_size: uint32=3, page_token: string=4}
      ListTablesResponse: {tables: Table*=1, next_page_token: string=2, latest_version: uint64=3}
      DescribeTableRequest: {tenant: string=1, table: string=2}
      DescribeTableResponse: {table: Table=1, columns: Column*=2, buckets: Bucket*=3, rebuild: TableRebuild=4, mode: string=5, slice: string=6,
        records_path: string=7}
      ListDeletedTablesRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListDeletedTablesResponse: {tables: DeletedTable*=1, next_page_token: string=33}
      DeletedTable: {id: string=1, table: string=2, rows: uint64=3, deleted_at: Timestamp=4, kept_until: Timestamp=5}
      UndeleteTableRequest: {tenant: string=1, table: string=2, request_id: string=30}
      UndeleteTableResponse: {table: DeletedTable=1, notes: string*=2}
      AlterTableRequest: {tenant: string=1, table: string=2, rename: string(change)=3, drop_column: string(change)=4, rename_column: ColumnRename(change)=5,
        retype_column: ColumnRetype(change)=6, plan: bool=7, request_id: string=30}
      ColumnRename: {column: string=1, name: string=2}
      ColumnRetype: {column: string=1, new_type: string=2, source_format: string=3, null_invalid: bool=4, round: bool=5}
      AlterTableResponse: {table_id: string=1, change: string=2, rows: uint64=3, dependents: string*=4, invalid_values: uint64=5, notes: string*=6}
      RebuildTableRequest: {tenant: string=1, table: string=2, request_id: string=3, accept_loss: bool=4}
      TableRebuild: {reason: string=1, requested_at: Timestamp=2, commit: uint64=3, watermark: uint64=4, records: uint64=5, done_at: Timestamp=6,
        pack: string=7, upto: uint64=8, failure: string=9}
      VerifyTableRequest: {tenant: string=1, table: string=2}
      VerifyTableResponse: {files_checked: uint64=1, rows_checked: uint64=2, keys_checked: uint64=3, faults: string*=4, duplicate_rows: uint64=5,
        compares_spelling: bool=6}
      RepairTableRequest: {tenant: string=1, table: string=2, merge_scope: string=3, request_id: string=30}
      RepairTableResponse: {repaired: bool=1, merged_rows: uint64=2}
      VerifyTableFromBronzeRequest: {tenant: string=1, table: string=2}
      VerifyTableProgress: {commit: uint64=1, watermark: uint64=2, records: uint64=3, rows_compared: uint64=4, rows_to_compare: uint64=5, report: VerifyTableReport=6}
      VerifyTableReport: {watermark: uint64=1, commits_merged: uint64=2, records_merged: uint64=3, rows_checked: uint64=4, keys_checked: uint64=5,
        faults: string*=6, fault_count: uint64=7}
      PublishTablesRequest: {tenant: string=1, table: string=2, status_only: bool=3, request_id: string=30}
      PublishTablesResponse: {tables: IcebergTable*=1}
      IcebergTable: {table: string=1, status: string=2, path: string=3, metadata_location: string=4, version: uint64=5, published_at: Timestamp=6,
        error: string=7}
      CompactTableRequest: {tenant: string=1, table: string=2, request_id: string=3}
      CompactTableResponse: {files_before: uint64=1, files_after: uint64=2, bytes_before: uint64=3, bytes_after: uint64=4}
      QualityScore: {entity: string=1, ingestion_run_id: string=2, connector_id: string=3, total_records: uint64=4, valid_records: uint64=5, quality_score: double=6,
        flagged: uint64=7, warned: uint64=8, run_started_at: Timestamp=9}
      ListQualityScoresRequest: {tenant: string=1, entity: string=2, run_id: string=3, page_size: uint32=4, page_token: string=5}
      ListQualityScoresResponse: {scores: QualityScore*=1, next_page_token: string=2}
      QualityResult: {tenant_id: string=1, connector_id: string=2, ingestion_run_id: string=3, entity: string=4, address: string=5, source_key: string=6,
        is_valid: bool=7, failed_rules: string*=8, warnings: string*=9, checked_at: Timestamp=10}
      ListQualityResultsRequest: {tenant: string=1, entity: string=2, run_id: string=3, failed_only: bool=4, page_size: uint32=5, page_token: string=6}
      ListQualityResultsResponse: {results: QualityResult*=1, next_page_token: string=2}
      Alert: {at: Timestamp=1, kind: string=2, subject: string=3, message: string=4, connector_id: string=5, run_id: string=6}
      ListAlertsRequest: {tenant: string=1, kind: string=2, connector: string=3, run_id: string=4, page_size: uint32=5, page_token: string=6}
      ListOpenAlertsRequest: {tenant: string=1, include_older: bool=2, page_size: uint32=32, page_token: string=33}
      DismissAlertsRequest: {tenant: string=1, kind: string=2, connector_id: string=3, request_id: string=30}
      DismissAlertsResponse: {}
      ListAlertsResponse: {alerts: Alert*=1, next_page_token: string=2, dismissible_kinds: string*=3}
      Webhook: {tenant_id: string=1, name: string=2, url: string=3, kinds: string*=4, created_at: Timestamp=5, delivered: uint64=6, given_up: uint64=7,
        attempts: uint32=8, retry_at: Timestamp=9, last_error: string=10, format: WebhookFormat=11, etag: string=31}
      CreateWebhookRequest: {tenant: string=1, name: string=2, url: string=3, kinds: string*=4, request_id: string=5, format: WebhookFormat=6,
        api_key: string=7, signing_secret: string=8}
      CreateWebhookResponse: {webhook: Webhook=1, secret: string=2, notices: string*=3}
      UpdateWebhookRequest: {tenant: string=1, name: string=2, url: string=3, kinds: string*=4, all_kinds: bool=5, api_key: string=6, signing_secret: string=7,
        format: WebhookFormat=8, request_id: string=9, etag: string=31}
      ListWebhooksRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListWebhooksResponse: {webhooks: Webhook*=1, next_page_token: string=2}
      DeleteWebhookRequest: {tenant: string=1, name: string=2, request_id: string=3}
      DeleteWebhookResponse: {}
      TestWebhookRequest: {tenant: string=1, name: string=2, request_id: string=30}
      TestWebhookResponse: {}
      Sink: {name: string=1, index: string=2, kind: SinkKind=3, url: string=4, target: string=5, created_at: Timestamp=6, synced_at: Timestamp=7,
        rows: uint64=8, last_error: string=9}
      CreateSinkRequest: {tenant: string=1, name: string=2, index: string=3, kind: SinkKind=4, url: string=5, target: string=6, secret: string=7,
        request_id: string=8}
      ListSinksRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListSinksResponse: {sinks: Sink*=1, next_page_token: string=33}
      DeleteSinkRequest: {tenant: string=1, name: string=2, request_id: string=3}
      DeleteSinkResponse: {}
      DeadLetter: {tenant_id: string=1, connector_id: string=2, ingestion_run_id: string=3, entity: string=4, address: string=5, source_key: string=6,
        reason: string=7, detail: string=8, rule: string=9, location: string=10, payload_bytes: uint64=11, payload_sha256: string=12, pack: string=13,
        rejected_at: Timestamp=14, payload: bytes=15, open: bool=16, closed_as: string=17, csv_names: string*=18, csv_values: string*=19}
      ListDeadLettersRequest: {tenant: string=1, connector: string=2, run_id: string=3, entity: string=4, reason: string=5, page_size: uint32=6,
        page_token: string=7, open_only: bool=8, cause: DeadLetterCause=9, with_replays: bool=10}
      DeadLetterCause: {entity: string=1, reason: string=2, rule: string=3}
      GroupDeadLettersRequest: {tenant: string=1, connector: string=2, run_id: string=3, entity: string=4}
      DeadLetterGroup: {cause: DeadLetterCause=1, count: uint64=2, detail: string=3, last_rejected_at: Timestamp=4}
      GroupDeadLettersResponse: {groups: DeadLetterGroup*=1, truncated: bool=2}
      ListDeadLettersResponse: {dead_letters: DeadLetter*=1, next_page_token: string=2}
      GetDeadLetterRequest: {tenant: string=1, address: string=2, entity: string=3}
      ReplayDeadLettersRequest: {tenant: string=1, run_id: string=2, entity: string=3, reason: string=4, addresses: string*=5, request_id: string=6,
        cause: DeadLetterCause=7, connector: string=8}
      ReplayDeadLettersResponse: {runs: IngestionRun*=1, records: uint64=2, skipped: uint64=3, mended: uint64=4}
      DismissDeadLettersRequest: {tenant: string=1, run_id: string=2, entity: string=3, reason: string=4, addresses: string*=5, cause: DeadLetterCause=6,
        connector: string=7, all: bool=8, request_id: string=30}
      DismissDeadLettersResponse: {dismissed: uint64=1, truncated: bool=2}
      WalkLineageRequest: {tenant: string=1, table: string(from)=2, commit: uint64(from)=3, address: string(from)=4, direction: LineageDirection=5,
        max_depth: uint32=6, limit: uint32=7}
      LineageNode: {id: string=1, kind: LineageNodeKind=2, label: string=3, depth: uint32=4, facts: FactsEntry*=5, at: Timestamp=6}
      LineageNode.FactsEntry: {key: string=1, value: string=2}
      LineageEdge: {from: string=1, to: string=2, job: string=3}
      WalkLineageResponse: {nodes: LineageNode*=1, edges: LineageEdge*=2, truncated: bool=3}
      RunningQuery: {id: string=1, node: uint64=2, principal: string=3, protocol: string=4, address: string=5, started_at: Timestamp=6, statement: string=7,
        rows: uint64=8, state: string=9}
      ListQueriesRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListQueriesResponse: {queries: RunningQuery*=1, unreachable_nodes: uint64*=2, next_page_token: string=33}
      CancelQueryRequest: {tenant: string=1, id: string=2, request_id: string=30}
      CancelQueryResponse: {}
      Plan: {name: string=1, max_users: uint64=2, max_connectors: uint64=3, max_storage_bytes: uint64=4, max_queries: uint64=5, max_connections: uint64=6,
        query_timeout_ms: uint64=7, etag: string=31}
      SetPlanRequest: {plan: Plan=1, request_id: string=2, etag: string=31}
      ListPlansRequest: {page_size: uint32=1, page_token: string=2}
      ListPlansResponse: {plans: Plan*=1, next_page_token: string=2}
      DeletePlanRequest: {name: string=1, request_id: string=2}
      DeletePlanResponse: {}
      GetTenantUsageRequest: {tenant: string=1, month: string=2}
      TenantUsage: {tenant: string=1, plan: Plan=2, users: uint64=3, connectors: uint64=4, storage_bytes: uint64=5, month: string=6, queries: uint64=7,
        exports: uint64=8, logins: uint64=9, refused: uint64=10, rows_returned: uint64=11, query_ms: uint64=12, records_ingested: uint64=13, bytes_ingested: uint64=14,
        unreachable_nodes: uint64*=15}
      AuditEntry: {at: Timestamp=1, command_id: string=2, tenant: string=3, principal: string=4, action: string=5, refused: string=6, changes: string=7}
      ListAuditRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListAuditResponse: {entries: AuditEntry*=1, next_page_token: string=2}
      ListMartsRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListMartsResponse: {marts: Mart*=1, next_page_token: string=33}
      Mart: {name: string=1, description: string=2, pack: string=3, grain: string*=4, stale: bool=5, built_at: Timestamp=6, as_of_date: string=7,
        rows: uint64=8, snapshot: uint64=9, took: Duration=10, error: string=11, days: string=12, waiting: string=13, reads: string*=14, refresh: string=15,
        full_reason: string=16, changed_keys: uint64=17}
      RebuildMartRequest: {tenant: string=1, mart: string=2, request_id: string=30}
      ExplainRequest: {tenant: string=1, table: string=2, key: string*=3, column: string=4, scope: string=5, date: string=6, limit: uint32=7,
        question: string=8}
      ExplainResponse: {table: string=1, row_json: string=2, column: string=3, value_json: string=4, made_by: string=5, origin: RecordOrigin=6,
        verdict: RecordVerdict=7, history: RowChange*=8, mart: Mart=9, contributing_json: string*=10, truncated: bool=11, contributing_now: bool=12,
        sources: SourceRow*=13, notices: string*=14, sources_truncated: bool=15, other_rows: uint64=16, other_amount: string=17, question: string=30,
        caveats: string*=31}
      RecordOrigin: {address: string=1, bronze_commit: uint64=2, run_id: string=3, connector: string=4, stream: string=5, pack: string=6, version: int64=7,
        ingested_at: Timestamp=8, location: string=9, request_id: string=10, payload: bytes=11, payload_bytes: uint64=12, expired: string=13,
        payload_format: string=14}
      ExplainQueryRequest: {tenant: string=1, sql: string=2, snapshot: uint64=3, row: bytes=4, column: uint32=5, limit: uint32=6}
      RecordVerdict: {is_valid: bool=1, failed_rules: string*=2, warnings: string*=3, flags: string*=4}
      RowChange: {change: string=1, commit: uint64=2, at: Timestamp=3, value_json: string=4}
      CreateBackupRequest: {request_id: string=30}
      Backup: {id: string=1, cluster_id: string=2, incarnation: uint32=3, version: uint64=4, log_index: uint64=5, catalog_time: Timestamp=6, created_at: Timestamp=7,
        size: uint64=8, sha256: string=9, lakewright: string=10, key_fingerprint: string=11}
      ListBackupsRequest: {page_size: uint32=32, page_token: string=33}
      ListBackupsResponse: {backups: Backup*=1, unreadable: string*=2, held_until: Timestamp=3, next_page_token: string=33}
      ExportBackupRequest: {}
      BackupChunk: {backup: Backup=1, data: bytes=2, sha256: string=3}
      ResealSecretsRequest: {request_id: string=30}
      ResealSecretsResponse: {resealed: uint64=1, key_fingerprint: string=2}
      VerifyKeyCopyRequest: {key_fingerprint: string=1, request_id: string=30}
      VerifyKeyCopyResponse: {}
      VerifyBackupRequest: {read_all: bool=1}
      BackupVerification: {backup: Backup=1, version: uint64=2, catalog_time: Timestamp=3, differences: string*=4, missing_objects: uint64=5,
        damaged_objects: uint64=6, unread_objects: uint64=7}
      ReleaseBackupRequest: {request_id: string=30}
      ReleaseBackupResponse: {released: bool=1}
      SourceRow: {table: string=1, key: string=2, scope: string=3, through: string*=4, origin: RecordOrigin=5, columns: string*=6}
      ListMetricsRequest: {tenant: string=1, model: string=2, page_size: uint32=32, page_token: string=33}
      ListMetricsResponse: {metrics: Metric*=1, models: MetricModel*=2, errors: string*=3, next_page_token: string=33}
      GetMetricRequest: {tenant: string=1, metric: string=2, request_id: string=30}
      GetMetricResponse: {metric: Metric=1, model: MetricModel=2, parts: string*=3, missing: string*=4}
      Metric: {name: string=1, model: string=2, description: string=3, expression: string=4, timing: string=5, dimensions: string*=6, pack: string=7,
        file: string=8, line: uint32=9, style: ColumnStyle=10, aggregate: string=11, unconverted_dimensions: string*=40, hidden: bool=41, default_by: string*=42,
        missing_reason: string=43}
      ColumnStyle: {label: string=1, format: string=2, order: string=3, values: string*=4, null_label: string=5}
      MetricDimension: {name: string=1, description: string=2, expression: string=3, style: ColumnStyle=4}
      MetricModel: {name: string=1, description: string=2, table: string=3, filter: string=4, time: string=5, step: string=6, zone: string=7,
        fiscal_year_starts: uint32=8, dimensions: MetricDimension*=9, customer_key: string=10, customer_name: string=11, label: string=12}
      SaveMetricRequest: {tenant: string=1, address: string=2, label: string=3, request_id: string=30}
      ConfigureCalendarRequest: {tenant: string=1, zone: string=2, fiscal_year_starts: uint32=3, request_id: string=30, etag: string=31}
      TenantCalendar: {zone: string=1, fiscal_year_starts: uint32=2, etag: string=31}
      SavedMetric: {metric: string=1}
      CompareMetricRequest: {tenant: string=1, metric: string=2, from_period: string=3, to_period: string=4, by: string*=5, filters: string*=6,
        limit: uint32=7}
      MetricComparison: {metric: string=1, from_condition: string=2, to_condition: string=3, by: string*=4, before: string=5, after: string=6,
        change: string=7, contributors: MetricContributor*=8, other_groups: uint64=9, other: string=10, unattributed: string=11, notices: string*=12,
        masked: string*=13, unconverted_currencies: string*=14}
      MetricContributor: {key_json: string=1, before: string=2, after: string=3, contribution: string=4}
      ExplainMetricChangeRequest: {tenant: string=1, metric: string=2, since: string=3, until: string=4, filters: string*=5, limit: uint32=6}
      MetricChange: {metric: string=1, since: Timestamp=2, until: Timestamp=3, before: string=4, after: string=5, change: string=6, parts: MetricPartChange*=7,
        notices: string*=8}
      MetricPartChange: {expression: string=1, before: string=2, after: string=3, change: string=4, additive: bool=5, rows: MetricRowChange*=6,
        remaining_rows: uint64=7, remainder: string=8}
      MetricRowChange: {key_json: string=1, before: string=2, after: string=3, amount: string=4, cause: string=5, records: MetricSourceRecord*=6}
      MetricSourceRecord: {table: string=1, scope: string=2, key: string=3, cause: string=4, address: string=5, bytes_sql: string=6}
      CloseMonthRequest: {tenant: string=1, month: string=2, metrics: string*=3, again: bool=4, request_id: string=5}
      Closing: {month: string=1, revision: uint32=2, known_at: Timestamp=3, closed_by: string=4, packs: PacksEntry*=5, figures: ClosedFigure*=6,
        restated: uint32=7, checked_at: Timestamp=8}
      Closing.PacksEntry: {key: string=1, value: string=2}
      ClosedFigure: {metric: string=1, value: string=2, restated: bool=3, current: string=4, change: string=5, why: string=6}
      ListClosingsRequest: {tenant: string=1, month: string=2, page_size: uint32=32, page_token: string=33}
      ListClosingsResponse: {closings: Closing*=1, next_page_token: string=33}
      ReopenMonthRequest: {tenant: string=1, month: string=2, request_id: string=3}
      ReopenMonthResponse: {deleted: Closing*=1}
      LifecyclePolicy: {retention: bool=1, bronze_days: uint32=2, silver_days: uint32=3, gold_days: uint32=4, platinum_days: uint32=5, ia_days: uint32=6,
        glacier_days: uint32=7, expire_current_rows: bool=8, etag: string=31}
      GetLifecyclePolicyRequest: {tenant: string=1}
      UpdateLifecyclePolicyRequest: {tenant: string=1, change: LifecyclePolicy=2, request_id: string=30, etag: string=31}
      ExpireDataRequest: {tenant: string=1, dry_run: bool=2, change: LifecyclePolicy=3, after_days: uint32=4, request_id: string=30}
      ExpiredData: {table: string=1, files: uint64=2, rows: uint64=3, bytes: uint64=4, hold: string=5}
      ExpireDataResponse: {tables: ExpiredData*=1}
      TierFilesRequest: {tenant: string=1, request_id: string=30}
      TierFilesResponse: {files: uint64=1, bytes: uint64=2}
      GetStorageCostRequest: {tenant: string=1, change: LifecyclePolicy=2, after_days: uint32=3, prices: double*=4}
      StorageLine: {layer: string=1, tier: string=2, files: uint64=3, bytes: uint64=4, monthly_usd: double=5, projected_bytes: uint64=6, projected_monthly_usd: double=7}
      StorageCost: {lines: StorageLine*=1, transition_usd: double=2, has_classes: bool=3}
      Hold: {name: string=1, scope: string=2, reason: string=3, placed_at: Timestamp=4}
      CreateHoldRequest: {tenant: string=1, name: string=2, table: string=3, subjects: string*=4, reason: string=5, request_id: string=6}
      ListHoldsRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListHoldsResponse: {holds: Hold*=1, next_page_token: string=33}
      ReleaseHoldRequest: {tenant: string=1, name: string=2, request_id: string=3}
      ReleaseHoldResponse: {}
      LanceDataset: {index: string=1, uri: string=2, version: uint64=3, rows: uint64=4, dimensions: uint64=5, is_current: bool=6, published_at: Timestamp=7}
      ListLanceDatasetsRequest: {tenant: string=1, page_size: uint32=32, page_token: string=33}
      ListLanceDatasetsResponse: {datasets: LanceDataset*=1, next_page_token: string=33}
      PublishLanceDatasetsRequest: {tenant: string=1, request_id: string=30}
      PlanSubjectErasureRequest: {tenant: string=1, subjects: string*=2, mentions: string*=3}
      SubjectErasurePlan: {tables: SubjectErasureTable*=1, holds: string*=2, matches: SubjectErasureMatch*=3, catalog_records: SubjectErasureRecords*=4,
        untraced_tables: string*=5}
      SubjectErasureMatch: {table: string=1, column: string=2, rows: uint64=3}
      SubjectErasureRecords: {kind: string=1, cleared: uint64=2, kept: uint64=3, definitions: string*=4}
      SubjectErasureTable: {table: string=1, rows: uint64=2, files: uint64=3, mentions: uint64=4}
      StartSubjectErasureRequest: {tenant: string=1, subjects: string*=2, mentions: string*=3, reference: string=4, request_id: string=30}
      SubjectErasureRequest: {tenant: string=1, number: uint32=2, request_id: string=30}
      SubjectErasure: {number: uint32=1, status: string=2, waiting_for: string=3, reference: string=4, requested_by: string=5, requested_at: Timestamp=6,
        completed_at: Timestamp=7, suppressed: bool=8}
      ListSubjectErasuresRequest: {tenant: string=1, after: uint32=2, page_size: uint32=32, page_token: string=33}
      ListSubjectErasuresResponse: {erasures: SubjectErasure*=1, public_key: string=2, next_page_token: string=33}
      GetErasureCertificateRequest: {tenant: string=1, number: uint32=2, latest: bool=3}
      ErasureCertificate: {json: string=1}
      TableOperation: {id: string=1, kind: string=2, state: string=3, summary: string=4, principal: string=5, started_at: Timestamp=6, records: uint64=7,
        withdrawn: bool=8, run_ids: string*=9, question: string=10, choices: string*=11}
      ListOperationsRequest: {tenant: string=1, table: string=2, files: bool=3, limit: uint32=4, page_size: uint32=32, page_token: string=33}
      ListOperationsResponse: {operations: TableOperation*=1, has_deliveries: bool=2, truncated: bool=3, next_page_token: string=33}
      UndoOperationRequest: {tenant: string=1, table: string=2, id: string=3, redo: bool=4, dry_run: bool=5, file: string=6, choice: string=7,
        request_id: string=30}
      UndoOperationResponse: {operation: TableOperation=1, inserted: uint64=2, updated: uint64=3, deleted: uint64=4, unchanged: uint64=5, notes: string*=6}
      RunScrubRequest: {unlimited: bool=1, accept_losses: bool=2, request_id: string=30}
      GetScrubRequest: {}
      ScrubStatus: {current: ScrubPass=1, last: ScrubPass=2}
      ScrubPass: {started_at: Timestamp=1, updated_at: Timestamp=2, objects: uint64=3, cold_objects: uint64=4, requests: uint64=5, bytes: uint64=6,
        faulty_objects: uint64=7, faults: ScrubFault*=8}
      ScrubFault: {path: string=1, kind: string=2, fault: string=3}
      ConfigurationFile: {path: string=1, content: string=2}
      ExportConfigurationRequest: {tenant: string=1}
      ExportConfigurationResponse: {files: ConfigurationFile*=1}
      ApplyConfigurationRequest: {tenant: string=1, files: ConfigurationFile*=2, variables: VariablesEntry*=3, secrets: SecretsEntry*=4, validate_only: bool=5,
        prune: bool=6, fingerprint: string=7, skip_effects: bool=8, request_id: string=9}
      ApplyConfigurationRequest.VariablesEntry: {key: string=1, value: string=2}
      ApplyConfigurationRequest.SecretsEntry: {key: string=1, value: string=2}
      ApplyConfigurationResponse: {changes: ConfigurationChange*=1, fingerprint: string=2, effects: ConfigurationEffects=3, warnings: string*=4}
      ConfigurationChange: {kind: string=1, name: string=2, action: ConfigurationAction=3, before: string=4, after: string=5, notes: string*=6}
      ConfigurationEffects: {access: string*=1, tables: PackPlanEntry*=2, definitions: DefinitionChange*=3, entities: EntityDiff*=4, marts: MartDiff*=5,
        metrics: MetricDiff*=6, notices: string*=7}
      MemberState: {MEMBER_STATE_UNSPECIFIED: 0, MEMBER_STATE_ACTIVE: 1, MEMBER_STATE_DRAINING: 2, MEMBER_STATE_DEAD: 3, MEMBER_STATE_LEFT: 4}
      NodeHealth: {NODE_HEALTH_UNSPECIFIED: 0, NODE_HEALTH_OK: 1, NODE_HEALTH_DEGRADED: 2, NODE_HEALTH_STARTING: 3, NODE_HEALTH_STOPPING: 4}
      RaftRole: {RAFT_ROLE_UNSPECIFIED: 0, RAFT_ROLE_LEADER: 1, RAFT_ROLE_FOLLOWER: 2, RAFT_ROLE_CANDIDATE: 3, RAFT_ROLE_LEARNER: 4}
      Layer: {LAYER_UNSPECIFIED: 0, LAYER_BRONZE: 1, LAYER_SILVER: 2, LAYER_GOLD: 3, LAYER_PLATINUM: 4, LAYER_SYSTEM: 5}
      TenantStatus: {TENANT_STATUS_UNSPECIFIED: 0, TENANT_STATUS_ACTIVE: 1, TENANT_STATUS_SUSPENDED: 2}
      TenantPlan: {TENANT_PLAN_UNSPECIFIED: 0, TENANT_PLAN_STANDARD: 1, TENANT_PLAN_LARGE: 2}
      Role: {ROLE_UNSPECIFIED: 0, ROLE_ADMIN: 1, ROLE_OPERATOR: 2, ROLE_ENGINEER: 3, ROLE_ANALYST: 4, ROLE_VIEWER: 5}
      UserStatus: {USER_STATUS_UNSPECIFIED: 0, USER_STATUS_ACTIVE: 1, USER_STATUS_SUSPENDED: 2}
      ConnectorKind: {CONNECTOR_KIND_UNSPECIFIED: 0, CONNECTOR_KIND_FILES: 1, CONNECTOR_KIND_PARTNER_CENTRAL: 2, CONNECTOR_KIND_SQS: 3, CONNECTOR_KIND_KINESIS: 4,
        CONNECTOR_KIND_SINGER: 5, CONNECTOR_KIND_AIRBYTE: 6, CONNECTOR_KIND_MARKETPLACE: 7, CONNECTOR_KIND_PUSH: 8, CONNECTOR_KIND_SALESFORCE: 9,
        CONNECTOR_KIND_HUBSPOT: 10, CONNECTOR_KIND_POSTGRES: 11, CONNECTOR_KIND_SITEMAP: 12}
      ConnectorStatus: {CONNECTOR_STATUS_UNSPECIFIED: 0, CONNECTOR_STATUS_ACTIVE: 1, CONNECTOR_STATUS_PAUSED: 2, CONNECTOR_STATUS_BROKEN: 3, CONNECTOR_STATUS_DELETED: 4}
      RunMode: {RUN_MODE_UNSPECIFIED: 0, RUN_MODE_BATCH: 1, RUN_MODE_STREAMING: 2}
      RunScope: {RUN_SCOPE_UNSPECIFIED: 0, RUN_SCOPE_INCREMENTAL: 1, RUN_SCOPE_FULL: 2, RUN_SCOPE_BACKFILL: 3}
      RunStatus: {RUN_STATUS_UNSPECIFIED: 0, RUN_STATUS_RUNNING: 1, RUN_STATUS_SETTLING: 2, RUN_STATUS_SUCCEEDED: 3, RUN_STATUS_FAILED: 4, RUN_STATUS_CANCELLED: 5}
      SyncState: {SYNC_STATE_UNSPECIFIED: 0, SYNC_STATE_PENDING: 1, SYNC_STATE_SUCCEEDED: 2, SYNC_STATE_FAILED: 3}
      PackPlanAction: {PACK_PLAN_ACTION_UNSPECIFIED: 0, PACK_PLAN_ACTION_NOTHING: 1, PACK_PLAN_ACTION_CREATE: 2, PACK_PLAN_ACTION_ADD_COLUMNS: 3,
        PACK_PLAN_ACTION_REBUILD: 4, PACK_PLAN_ACTION_REFUSED: 5, PACK_PLAN_ACTION_LOOK_UP: 6}
      WebhookFormat: {WEBHOOK_FORMAT_ALERTS: 0, WEBHOOK_FORMAT_OPENLINEAGE: 1, WEBHOOK_FORMAT_SLACK: 2, WEBHOOK_FORMAT_TEAMS: 3}
      SinkKind: {SINK_KIND_UNSPECIFIED: 0, SINK_KIND_PGVECTOR: 1, SINK_KIND_OPENSEARCH: 2, SINK_KIND_PINECONE: 3}
      LineageDirection: {LINEAGE_DIRECTION_UNSPECIFIED: 0, LINEAGE_DIRECTION_UP: 1, LINEAGE_DIRECTION_DOWN: 2}
      LineageNodeKind: {LINEAGE_NODE_KIND_UNSPECIFIED: 0, LINEAGE_NODE_KIND_SOURCE: 1, LINEAGE_NODE_KIND_BRONZE_COMMIT: 2, LINEAGE_NODE_KIND_SILVER_COMMIT: 3,
        LINEAGE_NODE_KIND_GOLD_COMMIT: 4, LINEAGE_NODE_KIND_TABLE: 5, LINEAGE_NODE_KIND_RECORD: 6}
      ConfigurationAction: {CONFIGURATION_ACTION_UNSPECIFIED: 0, CONFIGURATION_ACTION_CREATE: 1, CONFIGURATION_ACTION_UPDATE: 2, CONFIGURATION_ACTION_DELETE: 3}
  lakewright.cluster.v1:
    Peer:
      Raft: [RaftCall, RaftAnswer]
      Propose: [ProposeRequest, ProposeAnswer]
      ReadIndex: [ReadIndexRequest, ReadIndexAnswer]
      Beat: [BeatRequest, BeatAnswer]
      Clock: [ClockRequest, ClockAnswer]
      Welcome: [WelcomeRequest, WelcomeAnswer]
      Compact: [CompactRequest, CompactAnswer]
      Pushed: [PushedRequest, PushedAnswer]
      Activity: [ActivityMessage, ActivityMessage]
      Folder: [FolderMessage, FolderMessage]
      Join: [JoinRequest, JoinAnswer]
      FindProbe: [FindProbeRequest, FindProbeAnswer]
    messages:
      RaftCall: {kind: Kind=1, body: bytes=2, target: uint64=3}
      RaftCall.Kind: {KIND_UNSPECIFIED: 0, KIND_APPEND: 1, KIND_VOTE: 2, KIND_SNAPSHOT: 3, KIND_ELECT: 4, KIND_PRE_VOTE: 5, KIND_TRANSFER: 6}
      ActivityMessage: {body: bytes=1}
      FolderMessage: {body: bytes=1}
      RaftAnswer: {body: bytes=1}
      ProposeRequest: {command: bytes=1, others: bytes*=2}
      ProposeAnswer: {outcome: Outcome=1, reply: bytes=2, index: uint64=3, error: bytes=4, others: ProposeAnswer*=5}
      ProposeAnswer.Outcome: {OUTCOME_UNSPECIFIED: 0, OUTCOME_DONE: 1, OUTCOME_NOT_DONE: 2, OUTCOME_NOT_LEADER: 3, OUTCOME_UNKNOWN: 4}
      ReadIndexRequest: {node: uint64=1}
      ReadIndexAnswer: {index: uint64=1}
      UnitLoad: {shard: uint64=1, table: string=2, bucket: uint32=3, bytes_per_second: double=4}
      BeatRequest: {node: uint64=1, cluster_address: string=2, loads: UnitLoad*=3, leaving: bool=4, cores: uint32=5, process: string=6, refusals: Refusal*=7,
        clock_ahead: sint64=8, catalog_at: fixed64=9, catalog_sum: fixed64=10, lacks_store: bool=11, in_progress: InProgress=20}
      InProgress: {counts: CountsEntry*=1, state_since: int64=2}
      InProgress.CountsEntry: {key: string=1, value: uint64=2}
      Refusal: {connector: string=1, version: uint64=2}
      ClockRequest: {}
      ClockAnswer: {clock: int64=1}
      BeatAnswer: {heard: bool=1, leader: uint64=2, leader_address: string=3, twin: string=4, clock: int64=5, catalog_differs: bool=6, known: Known*=7}
      Known: {node: uint64=1, behind: uint64=2, clock_ahead: sint64=3, refusals: Refusal*=4, lacks_store: bool=5, in_progress: InProgress=10}
      CompactRequest: {table: string=1, bucket: uint32=2}
      CompactAnswer: {}
      PushedRequest: {connector: string=1}
      PushedAnswer: {}
      WelcomeRequest: {token: string=1, node: uint64=2, instance: string=3, version: string=4}
      WelcomeAnswer: {cluster_key: string=1, cluster_id: string=2}
      FindProbeRequest: {probe: string=1, cluster_id: string=2}
      FindProbeAnswer: {found: bool=1, proven: bool=2, url: string=3, server: string=4, inode: uint64=5, created_at: uint64=6}
      JoinRequest: {node: uint64=1, instance: string=2, cluster_address: string=3, flight_address: string=4, zone: string=5, is_new: bool=6, level: uint32=7,
        process: string=8}
      JoinAnswer: {accepted: bool=1, leader_address: string=2}
commands:
  lakewright:
    needs: []
    takes:
      --server: value or $LAKEWRIGHT_SERVER
      --flight: value or $LAKEWRIGHT_FLIGHT
      --token: value or $LAKEWRIGHT_TOKEN
      --data-dir: value or $LAKEWRIGHT_DATA_DIR
      --ca: value or $LAKEWRIGHT_CA
      --client-cert: value or $LAKEWRIGHT_CLIENT_CERT
      --client-key: value or $LAKEWRIGHT_CLIENT_KEY
      --tenant: value or $LAKEWRIGHT_TENANT
      --output: [table, json, csv, safe-csv]
      --errors: [text, json]
      --help: switch
      --version: switch
  load:
    needs: []
    takes:
      argument 1: values
      --name: value
      --key: value
      --header: value
      --dates: [day-first, month-first]
      --decimals: [point, comma]
      --encoding: value
      --no-quotes: switch
      --binary-hex: switch
      --records-path: value
      --nested: [json, columns, tables]
      --append: switch
      --replace: switch
      --mode: [merge, append, replace]
      --slice: value
      --dry-run: switch
      --reject-invalid: switch
      --reload: switch
      --word: switch
      --search: value
      --model: value
  sql:
    needs: []
    takes: {argument 1: value, --file: value, --max-rows: value, --set: value, --as: value}
  undo:
    needs: [argument 1]
    takes: {argument 1: value, --run: value, --file: value, --redo: switch, --list: switch, --files: switch, --limit: value, --dry-run: switch,
      --yes: switch}
  connect:
    needs: [argument 1]
    takes:
      argument 1: value
      argument 2: values
      --config: value
      --name: value
      --schedule: value
      --nested: [json, columns, tables]
      --print: [template, policy, trust-policy]
  sync:
    needs: [argument 1]
    takes: {argument 1: value, --stream: value, --timeout: value, --max-rejected: value}
  console:
    needs: []
    takes: {--url: value}
  apply:
    needs: [argument 1]
    takes: {argument 1: value, --dry-run: switch, --detailed-exitcode: switch, --no-effects: switch, --prune: switch, --var: value, --var-file: value,
      --fingerprint: value}
  status:
    needs: []
    takes: {}
  start:
    needs: []
    takes: {}
  stop:
    needs: []
    takes: {}
  resolve:
    needs: [argument 1]
    takes:
      argument 1: value
      argument 2: [merge, append, replace, correct, skip]
      --file: value
      --delivery: value
      --dry-run: switch
      --yes: switch
  demo:
    needs: []
    takes: {--remove: switch}
  mcp:
    needs: []
    takes: {--console-url: value}
  login:
    needs: []
    takes: {--email: value, --console: switch, --url: value, --ttl: value, --name: value}
  logout:
    needs: []
    takes: {}
  audit:
    needs: []
    takes: {--limit: value}
  export:
    needs: [argument 1]
    takes: {argument 1: value, --replace: switch}
  node:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  check-config:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value, --print-defaults: switch}
  completions:
    needs: [argument 1]
    takes:
      argument 1: [bash, elvish, fish, powershell, zsh]
  table list:
    needs: []
    takes:
      --layer: [bronze, silver, gold, platinum, system]
      --deleted: switch
      --limit: value
  table describe:
    needs: [argument 1]
    takes: {argument 1: value}
  table verify:
    needs: [argument 1]
    takes: {argument 1: value, --from-bronze: switch, --repair: switch, --merge-scope: value}
  table compact:
    needs: [argument 1]
    takes: {argument 1: value}
  table publish:
    needs: []
    takes: {argument 1: value, --status: switch}
  table delete:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  table undelete:
    needs: [argument 1]
    takes: {argument 1: value}
  table rename:
    needs: [argument 1, argument 2]
    takes: {argument 1: value, argument 2: value, --yes: switch, --dry-run: switch}
  table drop-column:
    needs: [argument 1, argument 2]
    takes: {argument 1: value, argument 2: value, --yes: switch, --dry-run: switch}
  table rename-column:
    needs: [argument 1, argument 2, argument 3]
    takes: {argument 1: value, argument 2: value, argument 3: value, --yes: switch, --dry-run: switch}
  table retype-column:
    needs: [argument 1, argument 2, argument 3]
    takes: {argument 1: value, argument 2: value, argument 3: value, --yes: switch, --dry-run: switch, --source-format: value, --null-invalid: switch,
      --round: switch}
  table rebuild:
    needs: [argument 1]
    takes: {argument 1: value, --no-wait: switch, --accept-loss: switch}
  metric list:
    needs: []
    takes: {--model: value}
  metric show:
    needs: [argument 1]
    takes: {argument 1: value}
  metric query:
    needs: [argument 1]
    takes: {argument 1: values, --by: value, --filter: value, --period: value, --where: value, --known-at: value, --missing: switch, --raw: switch,
      --sql: switch, --max-rows: value}
  metric compare:
    needs: [--to, argument 1]
    takes: {argument 1: value, --from: value, --to: value, --by: value, --where: value, --filter: value, --limit: value}
  metric why:
    needs: [--since, argument 1]
    takes: {argument 1: value, --since: value, --until: value, --where: value, --limit: value}
  metric close:
    needs: [argument 1]
    takes: {argument 1: value, --metric: value, --again: switch}
  metric closed:
    needs: []
    takes: {argument 1: value, --revision: value}
  metric reopen:
    needs: [argument 1]
    takes: {argument 1: value}
  metric calendar:
    needs: []
    takes: {--zone: value, --fiscal-year-starts: value}
  connector create:
    needs: [--name, --kind, --config]
    takes:
      --name: value
      --kind: [files, partner-central, marketplace, salesforce, hubspot, push, sqs, kinesis, singer, airbyte, postgres, sitemap]
      --config: value
  connector update:
    needs: [--config, argument 1]
    takes: {argument 1: value, --config: value, --if-version: value, --drop-secrets: switch}
  connector list:
    needs: []
    takes: {--limit: value}
  connector show:
    needs: [argument 1]
    takes: {argument 1: value}
  connector test:
    needs: [argument 1]
    takes: {argument 1: value}
  connector discover:
    needs: [argument 1]
    takes: {argument 1: value}
  connector plan:
    needs: [argument 1]
    takes: {argument 1: value, --stream: value, --full: switch, --backfill: switch}
  connector verify:
    needs: [argument 1]
    takes: {argument 1: value, --stream: value, --check: switch}
  connector pause:
    needs: [argument 1]
    takes: {argument 1: value}
  connector resume:
    needs: [argument 1]
    takes: {argument 1: value}
  connector reset:
    needs: [argument 1]
    takes: {argument 1: value, --stream: value}
  connector clear-broken:
    needs: [argument 1]
    takes: {argument 1: value}
  connector delete:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  run start:
    needs: [argument 1]
    takes:
      argument 1: value
      --stream: value
      --mode: [batch, streaming]
      --full: switch
      --backfill: switch
      --follow: switch
  run list:
    needs: []
    takes:
      --connector: value
      --status: [running, settling, succeeded, failed, cancelled]
      --limit: value
  run show:
    needs: [argument 1]
    takes: {argument 1: value}
  run follow:
    needs: [argument 1]
    takes: {argument 1: value}
  run cancel:
    needs: [argument 1]
    takes: {argument 1: value}
  run delete:
    needs: []
    takes: {argument 1: values, --before: value, --yes: switch}
  schedule set:
    needs: [argument 1, argument 2]
    takes: {argument 1: value, argument 2: value, --zone: value, --jitter: value}
  schedule list:
    needs: []
    takes: {--limit: value}
  schedule clear:
    needs: [argument 1]
    takes: {argument 1: value}
  pack show:
    needs: [argument 1]
    takes: {argument 1: value}
  pack infer:
    needs: []
    takes:
      argument 1: values
      --connector: value
      --stream: value
      --name: value
      --key: value
      --header: value
      --dates: [day-first, month-first]
      --decimals: [point, comma]
      --encoding: value
      --no-quotes: switch
      --binary-hex: switch
      --records-path: value
      --nested: [json, columns, tables]
  pack load:
    needs: [argument 1]
    takes: {argument 1: value, --name: value, --check: switch, --pin: switch, --rates: value}
  pack list:
    needs: []
    takes: {--limit: value}
  pack pin:
    needs: [argument 1]
    takes: {argument 1: value}
  pack set:
    needs: [argument 1]
    takes: {argument 1: value, argument 2: values}
  pack delete:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  pack plan:
    needs: [argument 1]
    takes: {argument 1: value}
  pack diff:
    needs: [argument 1]
    takes: {argument 1: value, --records: value}
  pack drift:
    needs: []
    takes: {--entity: value, --records: value}
  deadletter list:
    needs: []
    takes: {--connector: value, --run: value, --entity: value, --reason: value, --open: switch, --limit: value}
  deadletter show:
    needs: [argument 1]
    takes: {argument 1: value, --entity: value, --raw: switch}
  deadletter replay:
    needs: []
    takes: {argument 1: values, --run: value, --entity: value, --reason: value, --follow: switch}
  deadletter dismiss:
    needs: []
    takes: {argument 1: values, --connector: value, --run: value, --entity: value, --reason: value, --all: switch}
  quality scores:
    needs: []
    takes: {--entity: value, --run: value, --limit: value}
  quality results:
    needs: []
    takes: {--entity: value, --run: value, --limit: value, --failed: switch}
  quality alerts:
    needs: []
    takes: {--kind: value, --connector: value, --run: value, --limit: value}
  report list:
    needs: []
    takes: {}
  report show:
    needs: [argument 1]
    takes: {argument 1: value, --period: value, --filter: value, --block: value, --max-rows: value, --definition: switch}
  report save:
    needs: [argument 1]
    takes: {argument 1: value, --replace: switch}
  report delete:
    needs: [argument 1]
    takes: {argument 1: value}
  report watch:
    needs: [argument 1]
    takes: {argument 1: value, --webhook: value, --stop: switch}
  mart list:
    needs: []
    takes: {}
  mart rebuild:
    needs: [argument 1]
    takes: {argument 1: value}
  explain row:
    needs: [argument 1]
    takes: {argument 1: value, argument 2: values, --scope: value, --date: value, --limit: value}
  explain cell:
    needs: [argument 1, argument 2]
    takes: {argument 1: value, argument 2: value, argument 3: values, --scope: value, --date: value, --limit: value}
  lineage walk:
    needs: [argument 1]
    takes: {argument 1: value, --commit: value, --address: value, --down: switch, --depth: value, --limit: value}
  model add:
    needs: [argument 1]
    takes: {argument 1: value, --name: value}
  model enable:
    needs: []
    takes: {argument 1: value}
  model list:
    needs: []
    takes: {--limit: value}
  model remove:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  sink create:
    needs: [--index, --kind, --url, argument 1]
    takes:
      argument 1: value
      --index: value
      --kind: [pgvector, opensearch, pinecone]
      --url: value
      --target: value
      --secret-file: value
  sink list:
    needs: []
    takes: {}
  sink delete:
    needs: [argument 1]
    takes: {argument 1: value}
  lance list:
    needs: []
    takes: {}
  lance publish:
    needs: []
    takes: {}
  tenant create:
    needs: [argument 1]
    takes: {argument 1: value, --name: value, --plan: value, --compatibility: value}
  tenant list:
    needs: []
    takes: {--limit: value}
  tenant show:
    needs: [argument 1]
    takes: {argument 1: value}
  tenant storage:
    needs: []
    takes: {argument 1: value}
  tenant usage:
    needs: []
    takes: {argument 1: value, --month: value, --limit: value}
  tenant update:
    needs: [argument 1]
    takes: {argument 1: value, --name: value, --plan: value, --postgres-compatibility: value, --compatibility: value}
  tenant suspend:
    needs: [argument 1]
    takes: {argument 1: value}
  tenant resume:
    needs: [argument 1]
    takes: {argument 1: value}
  tenant delete:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  plan set:
    needs: [argument 1]
    takes: {argument 1: value, --max-users: value, --max-connectors: value, --max-storage: value, --max-queries: value, --max-connections: value,
      --query-timeout: value}
  plan list:
    needs: []
    takes: {--limit: value}
  plan delete:
    needs: [argument 1]
    takes: {argument 1: value}
  user create:
    needs: [--email, --role]
    takes:
      --email: value
      --name: value
      --role: [admin, operator, engineer, analyst, viewer]
  user invite:
    needs: [argument 1]
    takes:
      argument 1: value
      --role: [admin, operator, engineer, analyst, viewer]
      --preset: [sales, finance, observer]
      --reset: switch
      --url: value
  user list:
    needs: []
    takes: {--limit: value}
  user show:
    needs: [argument 1]
    takes: {argument 1: value}
  user delete:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  user update:
    needs: [argument 1]
    takes:
      argument 1: value
      --email: value
      --unlink: switch
      --name: value
      --role: [admin, operator, engineer, analyst, viewer]
      --status: [active, suspended]
      --etag: value
  access show:
    needs: []
    takes: {argument 1: value}
  access list:
    needs: []
    takes: {}
  access preset:
    needs: [argument 1]
    takes:
      argument 1: [sales, finance, observer]
      --user: value
      --group: value
      --restore: switch
      --dry-run: switch
  access check:
    needs: [argument 1]
    takes: {argument 1: value}
  token create:
    needs: []
    takes: {--user: value, --name: value, --ttl: value}
  token list:
    needs: []
    takes: {--user: value, --limit: value}
  token limit:
    needs: []
    takes: {argument 1: value, --remove: switch}
  token revoke:
    needs: [argument 1]
    takes: {argument 1: value, --cascade: switch}
  token delete:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  token recover:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value, --socket: value}
  sso set:
    needs: [--issuer, --client-id]
    takes:
      --issuer: value
      --client-id: value
      --secret-file: value
      --group: value
      --preset: value
      --default-role: [admin, operator, engineer, analyst, viewer]
      --domain: value
      --keep-roles: switch
      --console-url: value
      --email-claim: value
      --groups-claim: value
      --scope: value
      --trust-email: switch
      --max-ttl: value
  sso show:
    needs: []
    takes: {}
  sso delete:
    needs: []
    takes: {}
  retention show:
    needs: []
    takes: {}
  retention plan:
    needs: []
    takes:
      --bronze: value
      --silver: value
      --current-rows: [keep, expire]
      --gold: value
      --platinum: value
      --after: value
  retention set:
    needs: []
    takes:
      --bronze: value
      --silver: value
      --current-rows: [keep, expire]
      --gold: value
      --platinum: value
      --yes: switch
  retention enable:
    needs: []
    takes:
      --bronze: value
      --silver: value
      --current-rows: [keep, expire]
      --gold: value
      --platinum: value
      --yes: switch
  retention disable:
    needs: []
    takes: {}
  retention run:
    needs: []
    takes: {--dry-run: switch}
  hold create:
    needs: [argument 1]
    takes: {argument 1: value, --table: value, --subject: value, --reason: value}
  hold list:
    needs: []
    takes: {}
  hold release:
    needs: [argument 1]
    takes: {argument 1: value}
  erase plan:
    needs: [--subject]
    takes: {--subject: value, --mention: value}
  erase run:
    needs: [--subject]
    takes: {--subject: value, --mention: value, --reference: value, --yes: switch, --no-wait: switch}
  erase list:
    needs: []
    takes: {}
  erase certificate:
    needs: [argument 1]
    takes: {argument 1: value, --latest: switch}
  erase key:
    needs: []
    takes: {}
  erase verify:
    needs: [argument 1]
    takes: {argument 1: value, --public-key: value}
  erase lift:
    needs: [argument 1]
    takes: {argument 1: value, --yes: switch}
  queries list:
    needs: []
    takes: {}
  queries cancel:
    needs: [argument 1]
    takes: {argument 1: value}
  cluster status:
    needs: []
    takes: {}
  cluster clock:
    needs: []
    takes: {--accept: switch, --yes: switch}
  cluster place:
    needs: []
    takes: {--moved: switch, --clone: switch, --resume: value}
  cluster token:
    needs: []
    takes: {--ttl: value}
  cluster join:
    needs: [--join-token, argument 1]
    takes: {argument 1: values, --join-token: value or $LAKEWRIGHT_JOIN_TOKEN, --config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  cluster init-ca:
    needs: [argument 1]
    takes: {argument 1: value}
  cluster issue:
    needs: [--node, argument 1]
    takes: {argument 1: value, --node: value, --days: value, --address: value}
  cluster new-key:
    needs: [argument 1]
    takes: {argument 1: value}
  cluster reseal:
    needs: []
    takes: {}
  cluster verify-key:
    needs: [argument 1]
    takes: {argument 1: value}
  cluster drain:
    needs: [argument 1]
    takes: {argument 1: value, --no-wait: switch, --timeout: value}
  cluster resume:
    needs: [argument 1]
    takes: {argument 1: value}
  cluster serve-without-leader:
    needs: []
    takes: {--for: value, --config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  cluster remove:
    needs: [argument 1]
    takes: {argument 1: value}
  backup create:
    needs: []
    takes: {--to: value, --offline: switch, --config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  backup list:
    needs: []
    takes: {--offline: switch, --config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  backup verify:
    needs: []
    takes: {--read-all: switch}
  backup restore:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value, --from: value, --replay-journal: switch, --skip-journal: switch,
      --clone: switch, --moved: switch, --new-key: switch, --yes: switch}
  backup release:
    needs: []
    takes: {}
  storage cost:
    needs: []
    takes:
      --ia-after: value
      --glacier-after: value
      --bronze: value
      --silver: value
      --current-rows: [keep, expire]
      --gold: value
      --platinum: value
      --after: value
      --prices: value
  storage set:
    needs: []
    takes: {--ia-after: value, --glacier-after: value}
  storage tier:
    needs: []
    takes: {}
  storage scrub:
    needs: []
    takes: {--status: switch, --unlimited: switch, --accept-losses: switch}
  monitoring dashboard:
    needs: []
    takes: {}
  monitoring rules:
    needs: []
    takes: {}
  webhook create:
    needs: [argument 1, argument 2]
    takes:
      argument 1: value
      argument 2: value
      --kind: value
      --format: [alerts, openlineage, slack, teams]
      --api-key-file: value
  webhook update:
    needs: [--url]
    takes:
      argument 1: value
      --url: value
      --kind: value
      --all-kinds: switch
      --format: [alerts, openlineage, slack, teams]
      --api-key-file: value
      --signing-secret-file: value
  webhook list:
    needs: []
    takes: {--limit: value}
  webhook delete:
    needs: [argument 1]
    takes: {argument 1: value}
  webhook test:
    needs: [argument 1]
    takes: {argument 1: value}
outputs:
  status: [admin_address, cluster_id, console_address, flight_address, health, id, labels, layers, layers.bytes, layers.files, layers.layer, layers.rows,
    layers.tables, memory, memory_bytes, metrics_address, name, postgres_address, problems, raft, raft.last_applied, raft.last_log, raft.last_purged,
    raft.last_snapshot, raft.leader, raft.role, raft.term, raft.voters, ready, started_at, storage_url, version, warnings, zone]
  cluster status: [admin_address, behind, buckets, clock_ahead, cluster_address, flight_address, id, in_progress, labels, leader, name, needed_for_quorum,
    part, shards, since, state, version, voter, zone]
  cluster place: [cluster_id, notice, paused, places, state]
  tenant list: [compatibility, compatibility_name, created_at, id, name, pack, plan, postgres_compatibility, slug, status]
  tenant show acme: [compatibility, compatibility_name, created_at, id, name, pack, plan, postgres_compatibility, slug, status]
  user list --tenant acme: [created_at, display_name, email, etag, id, roles, status, tenant_id]
  token list --tenant acme: [created_at, expires_at, id, kind, last_used_at, name, parent_id, revoked_at, state, tenant_id, user, user_id]
  backup list: [catalog_time, cluster_id, created_at, id, incarnation, key_fingerprint, lakewright, log_index, sha256, size, version]
  storage scrub --unlimited: [bytes, cold_objects, faults, faulty_objects, objects, requests, started_at, updated_at]
  storage scrub --status: [current, last, last.bytes, last.cold_objects, last.faults, last.faulty_objects, last.objects, last.requests, last.started_at,
    last.updated_at]
  audit: [action, at, changes, command_id, principal, refused, tenant]
  retention show --tenant acme: [bronze_days, current_rows, glacier_days, gold_days, ia_days, platinum_days, retention, silver_days]
  access list --tenant acme: [statements]
  access show user@acme.example --tenant acme: [email, groups, privileges, roles, status, tables, tables.masked, tables.policies, tables.readable,
    tables.reason, tables.table]
  plan list: [max_connections, max_connectors, max_queries, max_storage_bytes, max_users, name, query_timeout_ms]
  tenant usage acme: [bytes_ingested, connectors, exports, limits, limits.max_connections, limits.max_connectors, limits.max_queries, limits.max_storage_bytes,
    limits.max_users, limits.name, limits.query_timeout_ms, logins, month, plan, queries, query_ms, records_ingested, refused, rows_returned,
    storage_bytes, tenant, unreachable_nodes, users]
  access preset observer --dry-run --tenant acme: [effects, notices]
  access check 'CREATE GROUP audit' --tenant acme: [effects, notices]
  erase list: [completed_at, number, reference, requested_at, requested_by, status, suppressed, waiting_for]
  table list --deleted: [deleted_at, expires_at, id, rows, table]
  table publish --status: [error, metadata_location, path, published_at, status, table, version]
  connector list: [broken, config_json, config_json.access_key_id, config_json.endpoint, config_json.settle_ms, config_json.stream, config_json.url,
    created_at, id, kind, name, shards, status, tenant_id, version, config_json.header, config_json.leading_zeros, config_json.pattern, config_json.poll_ms,
    config_json.row_keys]
  connector show opportunities: [broken, config_json, config_json.settle_ms, config_json.stream, config_json.url, created_at, id, kind, name,
    shards, shards.ended, shards.epoch, shards.id, shards.key, shards.next_offset, shards.owner, shards.position, shards.stream, status, tenant_id,
    version]
  schedule list: [connector, connector_id, created_at, cron, jitter_seconds, last_at, last_error, missed, next_at, zone]
  mart list: [as_of_date, built_at, changed_keys, days, description, error, full_reason, grain, name, pack, reads, refresh, rows, snapshot, stale,
    took_seconds, waiting]
  pack list: [created_at, entities, hash, name, pinned_by]
  pack plan aws-partner: [action, bytes, columns, entity, left, reason, records, rows, rules, size]
  pack drift: [entity, missing, missing.column, missing.entity, missing.last_seen, missing.path, missing.records_since, more, of, records, since,
    table, unnamed]
  model list: []
  sink list: []
  table list: [bytes, created_at, files, id, layer, name, pack, root, rows, size, subject, table, tenant_id, updated_at, version]
  table describe silver.partner_central_opportunity: [buckets, buckets.epoch, buckets.key_buckets, buckets.lag_commits, buckets.live_rows, buckets.number,
    buckets.owner, buckets.watermark, bytes, columns, columns.description, columns.id, columns.name, columns.nullable, columns.system, columns.type,
    created_at, files, id, layer, mode, name, pack, root, rows, size, subject, table, tenant_id, updated_at, version]
  quality scores: [connector_id, entity, flagged, ingestion_run_id, quality_score, run_started_at, total_records, valid_records, warned]
  metric list: [aggregate, description, dimensions, expression, file, format, label, line, model, name, order, pack, timing]
  metric closed: [closed_by, known_at, month, packs, packs.aws-partner, packs.aws-usage, packs.daily_usage_revision, packs.views, restated, revision]
  report list: [description, filters, id, owner, pack, period, title]
  pack set aws-partner: [default, name, value]
  metric calendar: [fiscal_year_starts, zone]
  metric compare open_opportunities --to 2026-Q2 --by lifecycle_stage: [after, before, by, change, contributors, contributors.after, contributors.before,
    contributors.contribution, contributors.key, contributors.key.lifecycle_stage, from, metric, notices, other, other_groups, to, unattributed]
  run list: [accepted, bytes, connector, connector_id, ended_at, entity, error, events, gaps, id, ledger, ledger.accepted, ledger.deleted, ledger.entity,
    ledger.flagged, ledger.inserted, ledger.rejected, ledger.residue, ledger.stale, ledger.unchanged, ledger.updated, ledger.warned, mode, read,
    rejected, replay_of, scope, started_at, stats_json, stats_json.commits, stats_json.counts, stats_json.counts.accepted, stats_json.counts.bytes,
    stats_json.counts.flagged, stats_json.counts.read, stats_json.counts.rejected, stats_json.counts.unmapped, stats_json.counts.warned, stats_json.exact,
    stats_json.last_commit, stats_json.ledger, stats_json.ledger.Deal, stats_json.ledger.Deal.checked, stats_json.ledger.Deal.checked.accepted,
    stats_json.ledger.Deal.checked.flagged, stats_json.ledger.Deal.checked.rejected, stats_json.ledger.Deal.checked.warned, stats_json.ledger.Deal.outcomes,
    stats_json.ledger.Deal.outcomes.deleted, stats_json.ledger.Deal.outcomes.inserted, stats_json.ledger.Deal.outcomes.stale, stats_json.ledger.Deal.outcomes.unchanged,
    stats_json.ledger.Deal.outcomes.updated, stats_json.trigger, status, tenant_id, unmapped, waits_for, waits_since]
  run show {run}: [accepted, bytes, connector, connector_id, ended_at, entity, error, events, gaps, id, ledger, ledger.accepted, ledger.deleted,
    ledger.entity, ledger.flagged, ledger.inserted, ledger.rejected, ledger.residue, ledger.stale, ledger.unchanged, ledger.updated, ledger.warned,
    mode, read, rejected, replay_of, scope, started_at, stats_json, stats_json.commits, stats_json.counts, stats_json.counts.accepted, stats_json.counts.bytes,
    stats_json.counts.flagged, stats_json.counts.read, stats_json.counts.rejected, stats_json.counts.unmapped, stats_json.counts.warned, stats_json.exact,
    stats_json.last_commit, stats_json.ledger, stats_json.ledger.Deal, stats_json.ledger.Deal.checked, stats_json.ledger.Deal.checked.accepted,
    stats_json.ledger.Deal.checked.flagged, stats_json.ledger.Deal.checked.rejected, stats_json.ledger.Deal.checked.warned, stats_json.ledger.Deal.outcomes,
    stats_json.ledger.Deal.outcomes.deleted, stats_json.ledger.Deal.outcomes.inserted, stats_json.ledger.Deal.outcomes.stale, stats_json.ledger.Deal.outcomes.unchanged,
    stats_json.ledger.Deal.outcomes.updated, stats_json.trigger, status, tenant_id, unmapped, waits_for, waits_since]
  webhook list: [attempts, created_at, delivered, format, given_up, kinds, last_error, name, retry_at, tenant_id, url]
  quality results: [address, checked_at, connector_id, entity, failed_rules, ingestion_run_id, is_valid, source_key, tenant_id, warnings]
  quality alerts: [at, connector_id, kind, message, run_id, subject]
  deadletter list: [address, closed_as, connector_id, detail, entity, ingestion_run_id, location, open, pack, payload_bytes, payload_sha256, reason,
    rejected_at, rule, source_key, tenant_id]
  deadletter show {letter}: [address, closed_as, connector_id, detail, entity, ingestion_run_id, location, open, pack, payload, payload_bytes,
    payload_sha256, reason, rejected_at, rule, source_key, tenant_id]
  explain row silver.deal D-2: [checks, checks.failed_rules, checks.flags, checks.is_valid, checks.warnings, history, history.at, history.change,
    history.commit, history.value, history.value.account, history.value.amount, history.value.close_date, history.value.deal_id, history.value.region,
    origin, origin.address, origin.bronze_commit, origin.connector, origin.expired, origin.ingested_at, origin.location, origin.pack, origin.payload,
    origin.payload_bytes, origin.request_id, origin.run_id, origin.stream, origin.version, row, row._address_offset, row._address_shard, row._commit_seq,
    row._extra, row._flags, row._ingested_at, row._key_scope, row._origin, row._pack, row._partition_at, row._run_id, row._source_key, row._version,
    row.account, row.amount, row.close_date, row.deal_id, row.region, table, truncated]
  explain cell silver.deal amount D-2: [checks, checks.failed_rules, checks.flags, checks.is_valid, checks.warnings, column, history, history.at,
    history.change, history.commit, history.value, made_by, made_by.format, made_by.from, made_by.name, made_by.type, origin, origin.address,
    origin.bronze_commit, origin.connector, origin.expired, origin.ingested_at, origin.location, origin.pack, origin.payload, origin.payload_bytes,
    origin.request_id, origin.run_id, origin.stream, origin.version, row, row._address_offset, row._address_shard, row._commit_seq, row._extra,
    row._flags, row._ingested_at, row._key_scope, row._origin, row._pack, row._partition_at, row._run_id, row._source_key, row._version, row.account,
    row.amount, row.close_date, row.deal_id, row.region, table, truncated, value]
  lineage walk silver.deal: [edges, edges.from, edges.job, edges.to, nodes, nodes.at, nodes.depth, nodes.facts, nodes.facts.job, nodes.facts.rows,
    nodes.id, nodes.kind, nodes.label, nodes.facts.files, nodes.facts.pack, nodes.facts.records, nodes.facts.run, nodes.facts.connector, nodes.facts.from,
    nodes.facts.shard, nodes.facts.to, truncated]
  undo deal --list: [choices, id, kind, principal, question, records, runs, started_at, state, summary, withdrawn]
  undo deal --dry-run: [deleted, dry_run, inserted, notes, operation, operation.choices, operation.id, operation.kind, operation.principal, operation.question,
    operation.records, operation.runs, operation.started_at, operation.state, operation.summary, operation.withdrawn, table, unchanged, updated]
  table rename deal deal2 --dry-run: [change, changed, dependents, id, invalid_values, notes, rows]
settings:
  node: [id, data_dir, name, zone, labels, total_cache_bytes, cache_bytes, pause_busy_tenants, default_compatibility, shutdown_delay, shutdown_timeout]
  admin: [listen]
  flight: [listen, max_queries, max_queued_queries, queue_timeout, transaction_timeout, max_idle_cursors, query_memory_bytes, node_query_memory_bytes,
    column_cache_bytes, spill_bytes, disk_cache_bytes, query_timeout]
  postgres: [enabled, listen, max_connections, max_tenant_connections]
  console: [enabled, listen, hosts]
  metrics: [listen]
  cluster: [listen, advertise, routes, join, join_token, join_secret, auto_tls, remove_dead_after, voters, leaderless_timeout, cert, key, ca]
  tls: [cert, key, ca, insecure]
  storage: [url, endpoint, region, access_key_id, secret_access_key, allow_http, virtual_hosted, checksums, kms_key_id]
  scrub: [every, requests_per_second, bytes_per_second]
  network: [proxy, no_proxy, trusted_proxies, ca, private_addresses, ecb_url]
  catalog: [snapshot_entries, snapshot_log_bytes, log_cache_bytes, state_cache_bytes, backup_every, backups_kept, verify_every, keep_records]
  ingest: [credit_bytes, tenant_credit_bytes, batch_bytes, batch_rows, commit_interval, silver_commit_interval, key_bucket_rows, key_buckets_per_node,
    splits_per_node, max_record_bytes]
  restart: [max_restarts, window, backoff_min, backoff_max]
  sources: [directories, own_credentials, node_role_arn, private_endpoints, taps]
  webhooks: [allow_private, lineage_progress_every]
  search: [cache_bytes, probe_every]
  lance: [enabled, publish_every, keep_versions]
  embeddings: [url, api_key]
  publish: [enabled, interval]
  iceberg_rest: [role_arn, sts_endpoint, s3_endpoint]
  glue: [enabled, database_prefix, region, endpoint, catalog_id, access_key_id, secret_access_key, check_every]
  log: [format, filter]
  keys: [cluster_key_file, cluster_key_env, cluster_key_command, other_key_file]
metrics:
  lakewright_records_total: [counter, tenant, connector]
  lakewright_bytes_total: [counter, tenant, connector]
  lakewright_merged_records_total: [counter, tenant, table]
  lakewright_merge_read_again_total: [counter, tenant, table]
  lakewright_merge_seconds: [histogram, tenant, table]
  lakewright_key_bucket_merges_total: [counter, tenant, table, outcome]
  lakewright_splits_total: [counter, tenant, stage, outcome]
  lakewright_silver_commits_total: [counter, tenant, table]
  lakewright_folded_files_total: [counter, tenant]
  lakewright_orphans_deleted_total: [counter, tenant, table]
  lakewright_repacked_files_total: [counter, tenant, table]
  lakewright_silver_lag_commits: [gauge, tenant, table]
  lakewright_table_age_seconds: [gauge, tenant, table]
  lakewright_credit_in_use_bytes: [gauge]
  lakewright_tenant_credit_in_use_bytes: [gauge, tenant]
  lakewright_budget_used_bytes: [gauge, budget]
  lakewright_budget_limit_bytes: [gauge, budget]
  lakewright_turns_used: [gauge, work]
  lakewright_turns_limit: [gauge, work]
  lakewright_count_used: [gauge, kind]
  lakewright_count_limit: [gauge, kind]
  lakewright_tenant_storage_bytes: [gauge, tenant, layer, state]
  lakewright_memory_bytes: [gauge]
  lakewright_commit_seconds: [histogram, tenant, layer, connector, table]
  lakewright_restarts_total: [counter, tenant, what, connector]
  lakewright_broken_total: [counter, tenant, what, connector]
  lakewright_catalog_commit_seconds: [histogram]
  lakewright_catalog_snapshot_seconds: [histogram]
  lakewright_catalog_snapshots_received_total: [counter]
  lakewright_catalog_backup_written_at: [gauge]
  lakewright_catalog_backup_failures_total: [counter]
  lakewright_catalog_queue_length: [gauge]
  lakewright_catalog_log_fsyncs_total: [counter]
  lakewright_cluster_leader: [gauge]
  lakewright_cluster_nodes: [gauge, state]
  lakewright_cluster_behind_entries: [gauge, node]
  lakewright_cluster_unplaced_units: [gauge]
  lakewright_exchange_parcels_total: [counter, outcome]
  lakewright_exchange_bytes_total: [counter, outcome]
  lakewright_webhook_deliveries_total: [counter, tenant, webhook, outcome]
  lakewright_certificate_expiration_timestamp_seconds: [gauge, file]
  lakewright_certificate_days_left: [gauge, file]
  lakewright_queries_total: [counter, tenant]
  lakewright_query_failures_total: [counter, tenant]
  lakewright_query_rows_total: [counter, tenant]
  lakewright_query_bytes_total: [counter, tenant]
  lakewright_query_seconds: [histogram, tenant]
  lakewright_short_queries_total: [counter]
  lakewright_distributed_queries_total: [counter, outcome]
  lakewright_query_tasks_total: [counter]
  lakewright_object_store_calls_total: [counter, op, outcome]
  lakewright_object_store_bytes_total: [counter, op]
  lakewright_object_store_seconds: [histogram, op]
  lakewright_rejected_records_total: [counter, tenant, connector, reason]
  lakewright_open_dead_letters: [gauge, tenant, table]
  lakewright_quality_score: [gauge, tenant, table]
  lakewright_table_max_age_seconds: [gauge, tenant, table]
  lakewright_runs_total: [counter, tenant, connector, status]
  lakewright_run_succeeded_at: [gauge, tenant, connector]
  lakewright_run_failed_at: [gauge, tenant, connector]
  lakewright_run_waiting_seconds: [gauge, tenant, connector]
  lakewright_connector_broken: [gauge, tenant, connector]
  lakewright_schedule_overdue_seconds: [gauge, tenant, connector]
  lakewright_schedule_missed_total: [counter, tenant, connector]
  lakewright_mart_built_at: [gauge, tenant, mart]
  lakewright_mart_stale: [gauge, tenant, mart]
  lakewright_mart_failed: [gauge, tenant, mart]
  lakewright_mart_plans_reused_total: [counter, stage]
  lakewright_mart_rows_scanned_total: [counter, tenant, mart]
  lakewright_alerts_total: [counter, tenant, kind]
  lakewright_alert_raised_at: [gauge, tenant, kind]
  lakewright_alerts_active: [gauge, tenant, kind]
  lakewright_source_quota_used: [gauge, quota]
  lakewright_source_quota_limit: [gauge, quota]
  lakewright_metrics_incomplete_tenants: [gauge]
  lakewright_queries_running: [gauge, tenant]
  lakewright_queries_queued: [gauge, tenant]
  lakewright_queries_idle: [gauge, tenant]
  lakewright_queries_limit: [gauge]
  lakewright_access_log_dropped_total: [counter]
  lakewright_queries_refused_total: [counter, tenant]
  lakewright_catalog_backup_interval_seconds: [gauge]
  lakewright_build_info: [gauge, version]
  lakewright_memory_limit_bytes: [gauge]
  lakewright_disk_free_bytes: [gauge]
  lakewright_disk_size_bytes: [gauge]
sql:
  system:
    access_days: {day: date32, kind: string, accesses: int64, refused: int64}
    access_log: {at: timestamp, principal: string, kind: string, outcome: string, statement: string, tables: list, rows: int64, took_ms: double,
      error: string, protocol: string, address: string, token_id: string, node: int64, id: string}
    alerts: {at: timestamp, kind: string, subject: string, message: string, connector_id: string, run_id: string}
    audit: {at: timestamp, principal: string, action: string, done: bool, refused: string, command_id: string, changes: string}
    audit_days: {day: date32, kind: string, actions: int64, refused: int64}
    connectors: {connector_id: string, name: string, kind: string, status: string, broken_reason: string, broken_since: timestamp, config: string,
      version: int64, created_at: timestamp}
    damaged_objects: {path: string, kind: string, layer: string, table_name: string, fault: string, status: string, loss: string, failures: int64,
      found_at: timestamp}
    data_quality_results: {tenant_id: string, connector_id: string, ingestion_run_id: string, entity: string, address_shard: int64, address_offset: int64,
      source_key: string, is_valid: bool, failed_rules: list, warnings: list, checked_at: timestamp}
    dead_letters: {tenant_id: string, connector_id: string, ingestion_run_id: string, entity: string, address_shard: int64, address_offset: int64,
      source_key: string, reason: string, detail: string, rule: string, location: string, payload: binary, payload_bytes: int64, payload_sha256: string,
      pack: string, rejected_at: timestamp}
    delivered_files: {delivery_id: string, stream: string, file: string, status: string, delivered_at: timestamp, run_id: string, shard: int64,
      first_offset: int64, last_offset: int64}
    files: {schema: string, table: string, file_id: string, bucket: int64, path: string, partition: string, bytes: int64, rows: int64, deleted_rows: int64,
      first_time: timestamp, last_time: timestamp, added_version: int64, written_at: timestamp, tier: string}
    iceberg_tables: {layer: string, table_name: string, status: string, path: string, metadata_location: string, version: int64, published_at: timestamp,
      error: string}
    indexes: {name: string, table: string, segments: int64, chunks: int64, vectors: int64, bytes: int64, built_at: timestamp, stale: bool, age_seconds: double,
      vectors_stale: bool, recall: double, probed_at: timestamp, text_columns: string}
    lineage: {from_kind: string, from_id: string, to_kind: string, to_id: string, run_id: string, connector_id: string, stream: string, shard: int64,
      from_position: string, to_position: string, commit_seq: int64, table: string, bucket: int64, watermark: int64, job: string}
    mart_builds: {mart: string, as_of_date: date32, built_at: timestamp, snapshot: int64, rows: int64, files: int64, took_ms: int64, refresh: string,
      full_reason: string, changed_keys: int64}
    metric_dimensions: {model: string, name: string, label: string, format: string, sort_order: string, description: string, expression: string,
      sort_values: list}
    metrics: {model: string, name: string, label: string, format: string, sort_order: string, description: string, expression: string, timing: string,
      aggregate: string, dimensions: list}
    nodes: {node: int64, version: string, flight_address: string, catalog_version: int64}
    passport: {at: timestamp, snapshot: int64, schema: string, table: string, version: int64, rows: int64, fresh_as_of: timestamp, age_seconds: double,
      quality_score: double, quality_run: string, open_dead_letters: int64, built_at: timestamp, stale: bool, notices: string}
    rates: {pack: string, currency: string, valid_from: date32, valid_to: date32, rate: decimal128, rate_e8: int64}
    removed_samples: {address_shard: int64}
    running_queries: {id: string, pid: int64, principal: string, started_at: timestamp, statement: string, rows: int64, protocol: string, address: string,
      node: int64, state: string}
    runs: {run_id: string, connector_id: string, connector: string, entity: string, mode: string, status: string, trigger: string, replay_of: string,
      started_at: timestamp, ended_at: timestamp, commits: int64, read: int64, accepted: int64, rejected: int64, unmapped: int64, flagged: int64,
      warned: int64, bytes: int64, inserted: int64, updated: int64, deleted: int64, unchanged: int64, stale: int64, exact: bool, error: string,
      waits_for: string, waits_since: timestamp}
    shards: {shard: int64, connector_id: string, stream: string, key: string, status: string, owner: int64, epoch: int64, position: string, position_no: int64,
      next_offset: int64}
    storage: {layer: string, objects: int64, bytes: int64, replaced_bytes: int64}
    tables: {table_id: string, schema: string, name: string, subject: string, files: int64, rows: int64, bytes: int64, buckets: int64, pack: string,
      version: int64, created_at: timestamp, updated_at: timestamp}
    tenants: {tenant_id: string, slug: string, name: string, plan: string, status: string, created_at: timestamp}
    users: {user_id: string, email: string, display_name: string, roles: string, status: string, created_at: timestamp}
  functions: [abs, acldefault, acos, acosh, add_months, age, amortize, approx_distinct, approx_median, approx_percentile_cont, approx_percentile_cont_with_weight,
    array_agg, array_any_value, array_append, array_cat, array_compact, array_concat, array_contains, array_dims, array_distance, array_distinct,
    array_element, array_empty, array_except, array_extract, array_has, array_has_all, array_has_any, array_indexof, array_intersect, array_join,
    array_length, array_max, array_min, array_ndims, array_normalize, array_pop_back, array_pop_front, array_position, array_positions, array_prepend,
    array_push_back, array_push_front, array_remove, array_remove_all, array_remove_n, array_repeat, array_replace, array_replace_all, array_replace_n,
    array_resize, array_reverse, array_slice, array_sort, array_to_string, array_union, arrays_overlap, arrays_zip, arrow_cast, arrow_field, arrow_metadata,
    arrow_try_cast, arrow_typeof, ascii, asin, asinh, atan, atan2, atanh, avg, bit_and, bit_length, bit_or, bit_xor, bits_to_integer, bool_and,
    bool_or, bpchar, btrim, cardinality, cast_to_type, cbrt, ceil, char_length, character_length, chr, coalesce, col_description, concat, concat_ws,
    contains, corr, cos, cosh, cosine_distance, cot, count, covar, covar_pop, covar_samp, cume_dist, current_catalog, current_database, current_date,
    current_role, current_schema, current_schemas, current_setting, current_time, current_timestamp, current_user, currval, date_bin, date_diff,
    date_format, date_part, date_trunc, datediff, datepart, datetrunc, decode, degrees, dense_rank, digest, div, dot_product, element_at, empty,
    encode, ends_with, exp, factorial, find_in_set, first_value, flatten, floor, format_type, from_unixtime, gcd, generate_series, get_field,
    getdatabaseencoding, greatest, grouping, has_any_column_privilege, has_column_privilege, has_database_privilege, has_function_privilege, has_schema_privilege,
    has_sequence_privilege, has_table_privilege, ifnull, inet_client_addr, inet_client_port, inet_server_addr, inet_server_port, initcap, inner_product,
    instr, is_among, isnan, iszero, json_as_text, json_at, json_build_array, json_build_object, json_contains, json_element, json_element_list,
    json_element_text, json_from_items, json_from_pairs, json_get_array, json_get_bool, json_get_float, json_get_int, json_get_json, json_get_str,
    json_in, json_key_list, json_keys, json_len, json_length, json_object, json_object_keys, json_strip_nulls, json_text_at, json_typeof, json_value_list,
    jsonb_concat, jsonb_contains, jsonb_delete, jsonb_delete_at, jsonb_delete_path, jsonb_exists, jsonb_exists_all, jsonb_exists_any, jsonb_in,
    jsonb_insert, jsonb_pretty, jsonb_set, jsonb_sort_key, justify_days, justify_hours, justify_interval, lag, last_day, last_value, lastval,
    lcm, lead, least, left, length, levenshtein, like_any, like_escape, list_any_value, list_append, list_cat, list_compact, list_concat, list_contains,
    list_dims, list_distance, list_distinct, list_element, list_empty, list_except, list_extract, list_has, list_has_all, list_has_any, list_indexof,
    list_intersect, list_join, list_length, list_max, list_ndims, list_normalize, list_pop_back, list_pop_front, list_position, list_positions,
    list_prepend, list_push_back, list_push_front, list_remove, list_remove_all, list_remove_n, list_repeat, list_replace, list_replace_all, list_replace_n,
    list_resize, list_reverse, list_slice, list_sort, list_to_string, list_union, list_zip, ln, log, log10, log2, longest_run, lower, lpad, ltrim,
    make_array, make_date, make_interval, make_list, make_time, map, map_entries, map_extract, map_keys, map_values, max, md5, mean, measure,
    median, min, min_scale, months_between, named_struct, nanvl, nextval, now, nth_value, ntile, nullif, num_nonnulls, num_nulls, nvl, nvl2, obj_description,
    octet_length, overlay, parse_ident, parse_time, percent_rank, percentile_cont, percentile_position, pg_backend_pid, pg_cancel_backend, pg_char_to_encoding,
    pg_client_encoding, pg_collation_is_visible, pg_conversion_is_visible, pg_database_size, pg_encoding_to_char, pg_function_is_visible, pg_get_constraintdef,
    pg_get_expr, pg_get_function_arguments, pg_get_function_identity_arguments, pg_get_function_result, pg_get_function_sqlbody, pg_get_functiondef,
    pg_get_indexdef, pg_get_partkeydef, pg_get_ruledef, pg_get_serial_sequence, pg_get_statisticsobjdef_columns, pg_get_triggerdef, pg_get_userbyid,
    pg_get_viewdef, pg_has_role, pg_indexes_size, pg_is_in_recovery, pg_is_other_temp_schema, pg_my_temp_schema, pg_opclass_is_visible, pg_operator_is_visible,
    pg_opfamily_is_visible, pg_partition_ancestors, pg_postmaster_start_time, pg_relation_is_publishable, pg_relation_size, pg_sequence_last_value,
    pg_size_pretty, pg_sleep, pg_stat_get_snapshot_timestamp, pg_statistics_obj_is_visible, pg_table_is_visible, pg_table_size, pg_tablespace_location,
    pg_tablespace_size, pg_total_relation_size, pg_ts_config_is_visible, pg_type_is_visible, pg_typeof, pi, plain, position, pow, power, quantile_cont,
    quote_ident, radians, rand, random, range, rank, regclass, regexp_count, regexp_instr, regexp_like, regexp_match, regexp_match_list, regexp_replace,
    regexp_split_to_array, regexp_substitute, regexp_substr, regnamespace, regr_avgx, regr_avgy, regr_count, regr_intercept, regr_r2, regr_slope,
    regr_sxx, regr_sxy, regr_syy, regtype, repeat, replace, reverse, right, round, row, row_number, row_security_active, rpad, rtrim, scale, session_user,
    set_config, setval, sha224, sha256, sha384, sha512, shobj_description, signum, similar_to_escape, sin, sinh, split_part, sqrt, starts_with,
    stddev, stddev_pop, stddev_samp, string_agg, string_to_array, string_to_list, strpos, struct, substr, substr_index, substring, substring_index,
    sum, tan, tanh, tid_in, tid_key, timezone, to_char, to_date, to_hex, to_json, to_local_time, to_number, to_regclass, to_regnamespace, to_regproc,
    to_regtype, to_time, to_timestamp, to_timestamp_micros, to_timestamp_millis, to_timestamp_nanos, to_timestamp_seconds, to_unixtime, today,
    translate, trim, trim_scale, trunc, try_cast_to_type, txid_current, union_extract, union_tag, upper, uuid, uuid_in, var, var_pop, var_population,
    var_samp, var_sample, version, whole_seconds, width_bucket, with_metadata, '||']
packs:
  entities.yaml: [pack, rates, entities, reads, settings]
  entities: [name, table, parent, each, streams, key, origin, version, versions, partition, operation, only, missing, fields, rules, known, lookups]
  entities.key: [path, per_record, rekey, unique, and, scope]
  entities.version: [path, type, optional, older, then]
  entities.operation: [path, delete, absent]
  entities.only: [path, is]
  entities.fields: [name, type, origin, aliases, unit, dates, sql_type, from, first_of, lookup, currency, rates_at, format, zone, map, otherwise,
    flag_unknown, only_mapped, on_error, pii, personal, payload, description, references]
  entities.fields.first_of: [field, times, times_default, currency]
  entities.rules: [name, type, required, path, matches, field, is, max_age, says]
  entities.lookups: [name, steps, latest]
  entities.lookups.steps: [table, 'on']
  rates: [from, rate]
  marts.yaml: [marts]
  marts: [name, description, sql, explain, grain, columns, debounce_seconds, freshness_seconds, by, days, requires, checks, notice]
  types of fields: [string, enum, uuid, jsonb, int64, float64, bool, date, timestamp, local_timestamp, time, interval, 'decimal(p,s)', list<string>,
    list<TYPE>]
  types of rules: [schema, format, business, freshness]
connectors:
  files:
    keys: [url, endpoint, region, access_key_id, secret_access_key, session_token, role_arn, external_id, sts_endpoint_url, allow_http, virtual_hosted,
      pattern, format, compression, encoding, records_path, skip_lists, mode, row_keys, stream, stream_by, key_scope, max_record_bytes, shards,
      csv, header, sheet, leading_zeros, binary_hex, members, settle_ms, poll_ms, upload_hours, ascending_names, read_copies, keep_rewritten,
      manifests, folders, nodes]
    csv: [delimiter, header, skip, quotes]
  partner-central:
    keys: [catalog, account_id, key_scope, streams, overlap_seconds, poll_seconds, reconcile_hours, max_in_flight, reads_per_second, reads_per_day,
      max_keys, max_delete_percent, events_queue_url, region, endpoint_url, sts_endpoint_url, access_key_id, secret_access_key, session_token,
      role_arn, external_id]
