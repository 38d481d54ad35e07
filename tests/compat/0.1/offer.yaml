wire:
  lakewright.admin.v1:
    Admin:
      GetNode: [GetNodeRequest, Node]
      GetCluster: [GetClusterRequest, Cluster]
      CreateJoinToken: [CreateJoinTokenRequest, CreateJoinTokenResponse]
      SetMemberState: [SetMemberStateRequest, Member]
      CreateTenant: [CreateTenantRequest, Tenant]
      GetTenant: [GetTenantRequest, Tenant]
      ListTenants: [ListTenantsRequest, ListTenantsResponse]
      UpdateTenant: [UpdateTenantRequest, Tenant]
      SuspendTenant: [SuspendTenantRequest, Tenant]
      CreateUser: [CreateUserRequest, User]
      GetUser: [GetUserRequest, User]
      ListUsers: [ListUsersRequest, ListUsersResponse]
      UpdateUser: [UpdateUserRequest, User]
      CreateToken: [CreateTokenRequest, CreateTokenResponse]
      ListTokens: [ListTokensRequest, ListTokensResponse]
      RevokeToken: [RevokeTokenRequest, Token]
      CreateConnector: [CreateConnectorRequest, Connector]
      UpdateConnector: [UpdateConnectorRequest, Connector]
      ListConnectors: [ListConnectorsRequest, ListConnectorsResponse]
      GetConnector: [GetConnectorRequest, Connector]
      TestConnector: [TestConnectorRequest, TestConnectorResponse]
      DiscoverConnector: [DiscoverConnectorRequest, DiscoverConnectorResponse]
      PlanConnector: [PlanConnectorRequest, PlanConnectorResponse]
      PauseConnector: [PauseConnectorRequest, Connector]
      ResumeConnector: [ResumeConnectorRequest, Connector]
      SetSchedule: [SetScheduleRequest, Schedule]
      ListSchedules: [ListSchedulesRequest, ListSchedulesResponse]
      ClearSchedule: [ClearScheduleRequest, ClearScheduleResponse]
      ResetConnector: [ResetConnectorRequest, Connector]
      ClearBroken: [ClearBrokenRequest, Connector]
      DeleteConnector: [DeleteConnectorRequest, DeleteConnectorResponse]
      StartRun: [StartRunRequest, StartRunResponse]
      GetRun: [GetRunRequest, IngestionRun]
      ListRuns: [ListRunsRequest, ListRunsResponse]
      CancelRun: [CancelRunRequest, IngestionRun]
      FollowRun: [FollowRunRequest, RunProgress*]
      LoadPack: [LoadPackRequest, LoadPackResponse]
      ListPacks: [ListPacksRequest, ListPacksResponse]
      PinPack: [PinPackRequest, PinPackResponse]
      PlanPack: [PlanPackRequest, PlanPackResponse]
      DiffPack: [DiffPackRequest, DiffPackProgress*]
      GetPackDrift: [GetPackDriftRequest, GetPackDriftResponse]
      ListMarts: [ListMartsRequest, ListMartsResponse]
      RebuildMart: [RebuildMartRequest, Mart]
      Explain: [ExplainRequest, ExplainResponse]
      ListTables: [ListTablesRequest, ListTablesResponse]
      DescribeTable: [DescribeTableRequest, DescribeTableResponse]
      VerifyTable: [VerifyTableRequest, VerifyTableResponse]
      VerifyTableFromBronze: [VerifyTableFromBronzeRequest, VerifyTableProgress*]
      CompactTable: [CompactTableRequest, CompactTableResponse]
      RebuildTable: [RebuildTableRequest, TableRebuild]
      ListQualityScores: [ListQualityScoresRequest, ListQualityScoresResponse]
      ListQualityResults: [ListQualityResultsRequest, ListQualityResultsResponse]
      ListAlerts: [ListAlertsRequest, ListAlertsResponse]
      CreateWebhook: [CreateWebhookRequest, CreateWebhookResponse]
      ListWebhooks: [ListWebhooksRequest, ListWebhooksResponse]
      DeleteWebhook: [DeleteWebhookRequest, DeleteWebhookResponse]
      TestWebhook: [TestWebhookRequest, TestWebhookResponse]
      ListDeadLetters: [ListDeadLettersRequest, ListDeadLettersResponse]
      GetDeadLetter: [GetDeadLetterRequest, DeadLetter]
      ReplayDeadLetters: [ReplayDeadLettersRequest, ReplayDeadLettersResponse]
      WalkLineage: [WalkLineageRequest, WalkLineageResponse]
      ListAudit: [ListAuditRequest, ListAuditResponse]
      CreateBackup: [CreateBackupRequest, Backup]
      ListBackups: [ListBackupsRequest, ListBackupsResponse]
      ExportBackup: [ExportBackupRequest, BackupChunk*]
      ReleaseBackup: [ReleaseBackupRequest, ReleaseBackupResponse]
      ResealSecrets: [ResealSecretsRequest, ResealSecretsResponse]
    messages:
      GetNodeRequest: {}
      Node: {id: uint64=1, version: string=2, name: string=3, cluster_id: string=4, admin_address: string=5, flight_address: string=6, metrics_address: string=7,
        storage_url: string=8, health: NodeHealth=9, problems: string*=10, raft: RaftState=11, started_at: Timestamp=12, zone: string=13, labels: LabelsEntry*=14,
        memory_bytes: uint64=15, layers: LayerSummary*=16}
      Node.LabelsEntry: {key: string=1, value: string=2}
      GetClusterRequest: {}
      Cluster: {id: string=1, leader: uint64=2, members: Member*=3, unplaced: string*=4}
      Member: {id: uint64=1, name: string=2, state: MemberState=3, since: Timestamp=4, version: string=5, zone: string=6, labels: LabelsEntry*=7,
        cluster_address: string=8, admin_address: string=9, flight_address: string=10, voter: bool=11, behind: uint64=12, shards: uint64=13, buckets: uint64=14}
      Member.LabelsEntry: {key: string=1, value: string=2}
      CreateJoinTokenRequest: {request_id: string=1, ttl: Duration=2}
      CreateJoinTokenResponse: {token: string=1, expires_at: Timestamp=2, join: string*=3}
      SetMemberStateRequest: {request_id: string=1, node: uint64=2, state: MemberState=3}
      RaftState: {role: RaftRole=1, term: uint64=2, leader: uint64=3, last_log: uint64=4, last_applied: uint64=5, last_snapshot: uint64=6, last_purged: uint64=7,
        voters: uint64*=8}
      LayerSummary: {layer: Layer=1, tables: uint64=2, files: uint64=3, rows: uint64=4, bytes: uint64=5}
      Tenant: {id: string=1, slug: string=2, name: string=3, plan: TenantPlan=4, status: TenantStatus=5, created_at: Timestamp=6, pack: string=7}
      CreateTenantRequest: {slug: string=1, name: string=2, plan: TenantPlan=3, request_id: string=4}
      GetTenantRequest: {tenant: string=1}
      ListTenantsRequest: {page_size: uint32=1, page_token: string=2}
      ListTenantsResponse: {tenants: Tenant*=1, next_page_token: string=2}
      UpdateTenantRequest: {tenant: string=1, name: string=2, plan: TenantPlan=3, request_id: string=4}
      SuspendTenantRequest: {tenant: string=1, suspended: bool=2, request_id: string=3}
      User: {id: string=1, tenant_id: string=2, email: string=3, display_name: string=4, status: UserStatus=5, roles: Role*=6, created_at: Timestamp=7}
      CreateUserRequest: {tenant: string=1, email: string=2, display_name: string=3, roles: Role*=4, request_id: string=5}
      GetUserRequest: {tenant: string=1, user: string=2}
      ListUsersRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListUsersResponse: {users: User*=1, next_page_token: string=2}
      UpdateUserRequest: {tenant: string=1, user: string=2, display_name: string=3, roles: Role*=4, status: UserStatus=5, request_id: string=6}
      Token: {id: string=1, tenant_id: string=2, user_id: string=3, name: string=4, created_at: Timestamp=5, expires_at: Timestamp=6, revoked_at: Timestamp=7}
      CreateTokenRequest: {tenant: string=1, user: string=2, name: string=3, ttl_seconds: uint64=4}
      CreateTokenResponse: {token: Token=1, secret: string=2}
      ListTokensRequest: {tenant: string=1, user: string=2, page_size: uint32=3, page_token: string=4}
      ListTokensResponse: {tokens: Token*=1, next_page_token: string=2}
      RevokeTokenRequest: {tenant: string=1, id: string=2, request_id: string=3}
      Broken: {reason: string=1, since: Timestamp=2}
      Connector: {id: string=1, tenant_id: string=2, name: string=3, kind: ConnectorKind=4, config_json: string=5, status: ConnectorStatus=6,
        broken: Broken=7, created_at: Timestamp=8, version: uint64=9, shards: Shard*=10}
      Shard: {id: uint64=1, stream: string=2, key: string=3, owner: uint64=4, epoch: uint64=5, position: string=6, next_offset: uint64=7, ended: bool=8}
      CreateConnectorRequest: {tenant: string=1, name: string=2, kind: ConnectorKind=3, config_json: string=4, request_id: string=5}
      PlanConnectorRequest: {tenant: string=1, connector: string=2, stream: string=3, scope: RunScope=4}
      PlanConnectorResponse: {streams: StreamPlan*=1, total: StreamPlan=2}
      StreamPlan: {stream: string=1, records: uint64=2, at_least: bool=3, requests: uint64=4, takes: Duration=5, done_at: Timestamp=6, detail: string=7,
        error: string=8}
      UpdateConnectorRequest: {tenant: string=1, connector: string=2, config_json: string=3, if_version: uint64=4, request_id: string=5}
      ListConnectorsRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListConnectorsResponse: {connectors: Connector*=1, next_page_token: string=2}
      GetConnectorRequest: {tenant: string=1, connector: string=2}
      TestConnectorRequest: {tenant: string=1, connector: string=2}
      Schedule: {connector_id: string=1, connector: string=2, cron: string=3, zone: string=4, jitter_seconds: uint64=5, created_at: Timestamp=6,
        next_at: Timestamp=7, last_at: Timestamp=8, missed: uint64=9, last_error: string=10}
      SetScheduleRequest: {tenant: string=1, connector: string=2, cron: string=3, zone: string=4, jitter_seconds: uint64=5}
      ListSchedulesRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListSchedulesResponse: {schedules: Schedule*=1, next_page_token: string=2}
      ClearScheduleRequest: {tenant: string=1, connector: string=2}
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
      DeleteConnectorResponse: {}
      IngestionRun: {id: string=1, tenant_id: string=2, connector_id: string=3, entity: string=4, mode: RunMode=5, status: RunStatus=6, stats_json: string=7,
        started_at: Timestamp=8, ended_at: Timestamp=9, replay_of: string=10, error: string=11, connector: string=12, counts: RunCounts=13, ledger: LedgerEntry*=14,
        scope: RunScope=15, waits_for: string=16, waits_since: Timestamp=17}
      RunCounts: {read: uint64=1, bytes: uint64=2, unmapped: uint64=3, rejected: uint64=4, accepted: uint64=5}
      LedgerEntry: {entity: string=1, accepted: uint64=2, rejected: uint64=3, flagged: uint64=4, warned: uint64=5, outcomes: Outcomes=6, residue: int64=7}
      Outcomes: {inserted: uint64=1, updated: uint64=2, deleted: uint64=3, unchanged: uint64=4, stale: uint64=5}
      StartRunRequest: {tenant: string=1, connector: string=2, stream: string=3, mode: RunMode=4, scope: RunScope=5, request_id: string=6}
      StartRunResponse: {runs: IngestionRun*=1, still_read: string*=2}
      GetRunRequest: {tenant: string=1, id: string=2}
      ListRunsRequest: {tenant: string=1, connector: string=2, status: RunStatus=3, page_size: uint32=4, page_token: string=5}
      ListRunsResponse: {runs: IngestionRun*=1, next_page_token: string=2}
      CancelRunRequest: {tenant: string=1, id: string=2, request_id: string=3}
      FollowRunRequest: {tenant: string=1, id: string=2}
      RunProgress: {run_id: string=1, stream: string=2, status: RunStatus=3, records: uint64=4, bytes: uint64=5, at: Timestamp=6, started_at: Timestamp=7,
        estimated_records: uint64=8, estimated_bytes: uint64=9, outcomes: Outcomes=10, rejected: uint64=11, unmapped: uint64=12, settling: uint64=13,
        error: string=14, alerts: Alert*=15, waits_for: string=16}
      PackFile: {path: string=1, content: bytes=2}
      Pack: {hash: string=1, name: string=2, created_at: Timestamp=3, entities: string*=4, pinned_by: string*=5}
      PackFault: {file: string=1, line: uint32=2, message: string=3}
      LoadPackRequest: {name: string=1, files: PackFile*=2, check_only: bool=3, pin_tenant: string=4, request_id: string=5}
      LoadPackResponse: {pack: Pack=1, faults: PackFault*=2, existed: bool=3}
      ListPacksRequest: {page_size: uint32=1, page_token: string=2}
      ListPacksResponse: {packs: Pack*=1, next_page_token: string=2}
      PinPackRequest: {tenant: string=1, pack: string=2, request_id: string=3}
      PinPackResponse: {pack: Pack=1, plan: PackPlanEntry*=2}
      PlanPackRequest: {tenant: string=1, pack: string=2, files: PackFile*=3}
      PackPlanEntry: {entity: string=1, action: PackPlanAction=2, columns: string*=3, reason: string=4, left: string*=5, rules: string*=6, rows: uint64=7,
        records: uint64=8, bytes: uint64=9}
      PlanPackResponse: {plan: PackPlanEntry*=1}
      DiffPackRequest: {tenant: string=1, pack: string=2, files: PackFile*=3, records: uint64=4}
      DiffPackProgress: {entity: string=1, records: uint64=2, of: uint64=3, report: DiffPackReport=4}
      DiffPackReport: {pinned: string=1, pack: string=2, entities: EntityDiff*=3, marts: MartDiff*=4}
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
        bytes: uint64=9, version: uint64=10, created_at: Timestamp=11, updated_at: Timestamp=12, pack: string=13}
      Column: {id: int32=1, name: string=2, type: string=3, nullable: bool=4, description: string=5, system: bool=6}
      Bucket: {number: uint32=1, owner: uint64=2, epoch: uint64=3, watermark: uint64=4, live_rows: uint64=5, lag_commits: uint64=6}
      ListTablesRequest: {tenant: string=1, layer: Layer=2, page_size: uint32=3, page_token: string=4}
      ListTablesResponse: {tables: Table*=1, next_page_token: string=2}
      DescribeTableRequest: {tenant: string=1, table: string=2}
      DescribeTableResponse: {table: Table=1, columns: Column*=2, buckets: Bucket*=3, rebuild: TableRebuild=4}
      RebuildTableRequest: {tenant: string=1, table: string=2, request_id: string=3}
      TableRebuild: {reason: string=1, requested_at: Timestamp=2, commit: uint64=3, watermark: uint64=4, records: uint64=5, done_at: Timestamp=6,
        pack: string=7, upto: uint64=8}
      VerifyTableRequest: {tenant: string=1, table: string=2}
      VerifyTableResponse: {files_checked: uint64=1, rows_checked: uint64=2, keys_checked: uint64=3, faults: string*=4}
      VerifyTableFromBronzeRequest: {tenant: string=1, table: string=2}
      VerifyTableProgress: {commit: uint64=1, watermark: uint64=2, records: uint64=3, rows_compared: uint64=4, rows_to_compare: uint64=5, report: VerifyTableReport=6}
      VerifyTableReport: {watermark: uint64=1, commits_merged: uint64=2, records_merged: uint64=3, rows_checked: uint64=4, keys_checked: uint64=5,
        faults: string*=6, fault_count: uint64=7}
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
      ListAlertsResponse: {alerts: Alert*=1, next_page_token: string=2}
      Webhook: {tenant_id: string=1, name: string=2, url: string=3, kinds: string*=4, created_at: Timestamp=5, delivered: uint64=6, given_up: uint64=7,
        attempts: uint32=8, retry_at: Timestamp=9, last_error: string=10}
      CreateWebhookRequest: {tenant: string=1, name: string=2, url: string=3, kinds: string*=4, request_id: string=5}
      CreateWebhookResponse: {webhook: Webhook=1, secret: string=2}
      ListWebhooksRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListWebhooksResponse: {webhooks: Webhook*=1, next_page_token: string=2}
      DeleteWebhookRequest: {tenant: string=1, name: string=2}
      DeleteWebhookResponse: {}
      TestWebhookRequest: {tenant: string=1, name: string=2}
      TestWebhookResponse: {}
      DeadLetter: {tenant_id: string=1, connector_id: string=2, ingestion_run_id: string=3, entity: string=4, address: string=5, source_key: string=6,
        reason: string=7, detail: string=8, rule: string=9, location: string=10, payload_bytes: uint64=11, payload_sha256: string=12, pack: string=13,
        rejected_at: Timestamp=14, payload: bytes=15, open: bool=16}
      ListDeadLettersRequest: {tenant: string=1, connector: string=2, run_id: string=3, entity: string=4, reason: string=5, page_size: uint32=6,
        page_token: string=7, open_only: bool=8}
      ListDeadLettersResponse: {dead_letters: DeadLetter*=1, next_page_token: string=2}
      GetDeadLetterRequest: {tenant: string=1, address: string=2, entity: string=3}
      ReplayDeadLettersRequest: {tenant: string=1, run_id: string=2, entity: string=3, reason: string=4, addresses: string*=5, request_id: string=6}
      ReplayDeadLettersResponse: {runs: IngestionRun*=1, records: uint64=2, skipped: uint64=3, mended: uint64=4}
      WalkLineageRequest: {tenant: string=1, table: string(from)=2, commit: uint64(from)=3, address: string(from)=4, direction: LineageDirection=5,
        max_depth: uint32=6, limit: uint32=7}
      LineageNode: {id: string=1, kind: LineageNodeKind=2, label: string=3, depth: uint32=4, facts: FactsEntry*=5, at: Timestamp=6}
      LineageNode.FactsEntry: {key: string=1, value: string=2}
      LineageEdge: {from: string=1, to: string=2, job: string=3}
      WalkLineageResponse: {nodes: LineageNode*=1, edges: LineageEdge*=2, truncated: bool=3}
      AuditEntry: {at: Timestamp=1, command_id: string=2, tenant: string=3, principal: string=4, action: string=5, refused: string=6}
      ListAuditRequest: {tenant: string=1, page_size: uint32=2, page_token: string=3}
      ListAuditResponse: {entries: AuditEntry*=1, next_page_token: string=2}
      ListMartsRequest: {tenant: string=1}
      ListMartsResponse: {marts: Mart*=1}
      Mart: {name: string=1, description: string=2, pack: string=3, grain: string*=4, stale: bool=5, built_at: Timestamp=6, as_of_date: string=7,
        rows: uint64=8, snapshot: uint64=9, took: Duration=10, error: string=11}
      RebuildMartRequest: {tenant: string=1, mart: string=2}
      ExplainRequest: {tenant: string=1, table: string=2, key: string*=3, column: string=4, scope: string=5, date: string=6, limit: uint32=7}
      ExplainResponse: {table: string=1, row_json: string=2, column: string=3, value_json: string=4, made_by: string=5, origin: RecordOrigin=6,
        verdict: RecordVerdict=7, history: RowChange*=8, mart: Mart=9, contributing_json: string*=10, truncated: bool=11, contributing_now: bool=12}
      RecordOrigin: {address: string=1, bronze_commit: uint64=2, run_id: string=3, connector: string=4, stream: string=5, pack: string=6, version: int64=7,
        ingested_at: Timestamp=8, location: string=9, request_id: string=10, payload: bytes=11, payload_bytes: uint64=12, expired: string=13}
      RecordVerdict: {is_valid: bool=1, failed_rules: string*=2, warnings: string*=3, flags: string*=4}
      RowChange: {change: string=1, commit: uint64=2, at: Timestamp=3, value_json: string=4}
      CreateBackupRequest: {}
      Backup: {id: string=1, cluster_id: string=2, incarnation: uint32=3, version: uint64=4, log_index: uint64=5, catalog_time: Timestamp=6, created_at: Timestamp=7,
        size: uint64=8, sha256: string=9, lakewright: string=10, key_fingerprint: string=11}
      ListBackupsRequest: {}
      ListBackupsResponse: {backups: Backup*=1, unreadable: string*=2, held_until: Timestamp=3}
      ExportBackupRequest: {}
      BackupChunk: {backup: Backup=1, data: bytes=2, sha256: string=3}
      ResealSecretsRequest: {}
      ResealSecretsResponse: {resealed: uint64=1, key_fingerprint: string=2}
      ReleaseBackupRequest: {}
      ReleaseBackupResponse: {released: bool=1}
      MemberState: {MEMBER_STATE_UNSPECIFIED: 0, MEMBER_STATE_ACTIVE: 1, MEMBER_STATE_DRAINING: 2, MEMBER_STATE_DEAD: 3, MEMBER_STATE_LEFT: 4}
      NodeHealth: {NODE_HEALTH_UNSPECIFIED: 0, NODE_HEALTH_OK: 1, NODE_HEALTH_DEGRADED: 2, NODE_HEALTH_STARTING: 3, NODE_HEALTH_STOPPING: 4}
      RaftRole: {RAFT_ROLE_UNSPECIFIED: 0, RAFT_ROLE_LEADER: 1, RAFT_ROLE_FOLLOWER: 2, RAFT_ROLE_CANDIDATE: 3, RAFT_ROLE_LEARNER: 4}
      Layer: {LAYER_UNSPECIFIED: 0, LAYER_BRONZE: 1, LAYER_SILVER: 2, LAYER_GOLD: 3, LAYER_PLATINUM: 4, LAYER_SYSTEM: 5}
      TenantStatus: {TENANT_STATUS_UNSPECIFIED: 0, TENANT_STATUS_ACTIVE: 1, TENANT_STATUS_SUSPENDED: 2}
      TenantPlan: {TENANT_PLAN_UNSPECIFIED: 0, TENANT_PLAN_STANDARD: 1, TENANT_PLAN_LARGE: 2}
      Role: {ROLE_UNSPECIFIED: 0, ROLE_ADMIN: 1, ROLE_OPERATOR: 2, ROLE_ENGINEER: 3, ROLE_ANALYST: 4}
      UserStatus: {USER_STATUS_UNSPECIFIED: 0, USER_STATUS_ACTIVE: 1, USER_STATUS_SUSPENDED: 2}
      ConnectorKind: {CONNECTOR_KIND_UNSPECIFIED: 0, CONNECTOR_KIND_FILES: 1, CONNECTOR_KIND_PARTNER_CENTRAL: 2}
      ConnectorStatus: {CONNECTOR_STATUS_UNSPECIFIED: 0, CONNECTOR_STATUS_ACTIVE: 1, CONNECTOR_STATUS_PAUSED: 2, CONNECTOR_STATUS_BROKEN: 3, CONNECTOR_STATUS_DELETED: 4}
      RunMode: {RUN_MODE_UNSPECIFIED: 0, RUN_MODE_BATCH: 1, RUN_MODE_STREAMING: 2}
      RunScope: {RUN_SCOPE_UNSPECIFIED: 0, RUN_SCOPE_INCREMENTAL: 1, RUN_SCOPE_FULL: 2, RUN_SCOPE_BACKFILL: 3}
      RunStatus: {RUN_STATUS_UNSPECIFIED: 0, RUN_STATUS_RUNNING: 1, RUN_STATUS_SETTLING: 2, RUN_STATUS_SUCCEEDED: 3, RUN_STATUS_FAILED: 4, RUN_STATUS_CANCELLED: 5}
      PackPlanAction: {PACK_PLAN_ACTION_UNSPECIFIED: 0, PACK_PLAN_ACTION_NOTHING: 1, PACK_PLAN_ACTION_CREATE: 2, PACK_PLAN_ACTION_ADD_COLUMNS: 3,
        PACK_PLAN_ACTION_REBUILD: 4, PACK_PLAN_ACTION_REFUSED: 5, PACK_PLAN_ACTION_LOOK_UP: 6}
      LineageDirection: {LINEAGE_DIRECTION_UNSPECIFIED: 0, LINEAGE_DIRECTION_UP: 1, LINEAGE_DIRECTION_DOWN: 2}
      LineageNodeKind: {LINEAGE_NODE_KIND_UNSPECIFIED: 0, LINEAGE_NODE_KIND_SOURCE: 1, LINEAGE_NODE_KIND_BRONZE_COMMIT: 2, LINEAGE_NODE_KIND_SILVER_COMMIT: 3,
        LINEAGE_NODE_KIND_GOLD_COMMIT: 4, LINEAGE_NODE_KIND_TABLE: 5, LINEAGE_NODE_KIND_RECORD: 6}
  lakewright.cluster.v1:
    Peer:
      Raft: [RaftCall, RaftAnswer]
      Propose: [ProposeRequest, ProposeAnswer]
      ReadIndex: [ReadIndexRequest, ReadIndexAnswer]
      Beat: [BeatRequest, BeatAnswer]
      Welcome: [WelcomeRequest, WelcomeAnswer]
      Compact: [CompactRequest, CompactAnswer]
      Join: [JoinRequest, JoinAnswer]
    messages:
      RaftCall: {kind: Kind=1, body: bytes=2}
      RaftCall.Kind: {KIND_UNSPECIFIED: 0, KIND_APPEND: 1, KIND_VOTE: 2, KIND_SNAPSHOT: 3, KIND_ELECT: 4}
      RaftAnswer: {body: bytes=1}
      ProposeRequest: {command: bytes=1}
      ProposeAnswer: {outcome: Outcome=1, reply: bytes=2, index: uint64=3, error: bytes=4}
      ProposeAnswer.Outcome: {OUTCOME_UNSPECIFIED: 0, OUTCOME_DONE: 1, OUTCOME_NOT_DONE: 2, OUTCOME_NOT_LEADER: 3, OUTCOME_UNKNOWN: 4}
      ReadIndexRequest: {node: uint64=1}
      ReadIndexAnswer: {index: uint64=1}
      UnitLoad: {shard: uint64=1, table: string=2, bucket: uint32=3, bytes_per_second: double=4}
      BeatRequest: {node: uint64=1, cluster_address: string=2, loads: UnitLoad*=3, leaving: bool=4, cores: uint32=5}
      BeatAnswer: {heard: bool=1, leader: uint64=2, leader_address: string=3}
      CompactRequest: {table: string=1, bucket: uint32=2}
      CompactAnswer: {}
      WelcomeRequest: {token: string=1, node: uint64=2, instance: string=3, version: string=4}
      WelcomeAnswer: {cluster_key: string=1, cluster_id: string=2}
      JoinRequest: {node: uint64=1, instance: string=2, cluster_address: string=3, flight_address: string=4, zone: string=5, is_new: bool=6, level: uint32=7}
      JoinAnswer: {accepted: bool=1, leader_address: string=2}
commands:
  lakewright:
    needs: []
    takes:
      --help: switch
      --version: switch
      --server: value or $LAKEWRIGHT_SERVER
      --flight: value or $LAKEWRIGHT_FLIGHT
      --token: value or $LAKEWRIGHT_TOKEN
      --data-dir: value or $LAKEWRIGHT_DATA_DIR
      --ca: value or $LAKEWRIGHT_CA
      --client-cert: value or $LAKEWRIGHT_CLIENT_CERT
      --client-key: value or $LAKEWRIGHT_CLIENT_KEY
      --tenant: value or $LAKEWRIGHT_TENANT
      --output: [table, json, csv]
  node:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  check-config:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value, --print-defaults: switch}
  status:
    needs: []
    takes: {}
  audit:
    needs: []
    takes: {--limit: value}
  sql:
    needs: []
    takes: {argument 1: value, --max-rows: value}
  completions:
    needs: [argument 1]
    takes:
      argument 1: [bash, elvish, fish, powershell, zsh]
  cluster status:
    needs: []
    takes: {}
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
  cluster drain:
    needs: [argument 1]
    takes: {argument 1: value, --no-wait: switch}
  cluster resume:
    needs: [argument 1]
    takes: {argument 1: value}
  cluster remove:
    needs: [argument 1]
    takes: {argument 1: value}
  tenant create:
    needs: [argument 1]
    takes:
      argument 1: value
      --name: value
      --plan: [standard, large]
  tenant list:
    needs: []
    takes: {--limit: value}
  tenant show:
    needs: [argument 1]
    takes: {argument 1: value}
  tenant update:
    needs: [argument 1]
    takes:
      argument 1: value
      --name: value
      --plan: [standard, large]
  tenant suspend:
    needs: [argument 1]
    takes: {argument 1: value}
  tenant resume:
    needs: [argument 1]
    takes: {argument 1: value}
  user create:
    needs: [--email, --role]
    takes:
      --email: value
      --name: value
      --role: [admin, operator, engineer, analyst]
  user list:
    needs: []
    takes: {--limit: value}
  user show:
    needs: [argument 1]
    takes: {argument 1: value}
  user update:
    needs: [argument 1]
    takes:
      argument 1: value
      --name: value
      --role: [admin, operator, engineer, analyst]
      --status: [active, suspended]
  token create:
    needs: []
    takes: {--user: value, --name: value, --ttl: value}
  token list:
    needs: []
    takes: {--user: value, --limit: value}
  token revoke:
    needs: [argument 1]
    takes: {argument 1: value}
  token recover:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value, --socket: value}
  connector create:
    needs: [--name, --kind, --config]
    takes:
      --name: value
      --kind: [files, partner-central]
      --config: value
  connector update:
    needs: [--config, argument 1]
    takes: {argument 1: value, --config: value, --if-version: value}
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
  schedule set:
    needs: [argument 1, argument 2]
    takes: {argument 1: value, argument 2: value, --zone: value, --jitter: value}
  schedule list:
    needs: []
    takes: {--limit: value}
  schedule clear:
    needs: [argument 1]
    takes: {argument 1: value}
  pack load:
    needs: [argument 1]
    takes: {argument 1: value, --name: value, --check: switch, --pin: switch, --rates: value}
  pack list:
    needs: []
    takes: {--limit: value}
  pack pin:
    needs: [argument 1]
    takes: {argument 1: value}
  pack plan:
    needs: [argument 1]
    takes: {argument 1: value}
  pack diff:
    needs: [argument 1]
    takes: {argument 1: value, --records: value}
  pack drift:
    needs: []
    takes: {--entity: value, --records: value}
  table list:
    needs: []
    takes:
      --layer: [bronze, silver, gold, platinum, system]
      --limit: value
  table describe:
    needs: [argument 1]
    takes: {argument 1: value}
  table verify:
    needs: [argument 1]
    takes: {argument 1: value, --from-bronze: switch}
  table compact:
    needs: [argument 1]
    takes: {argument 1: value}
  table rebuild:
    needs: [argument 1]
    takes: {argument 1: value, --no-wait: switch}
  mart list:
    needs: []
    takes: {}
  mart rebuild:
    needs: [argument 1]
    takes: {argument 1: value}
  explain row:
    needs: [argument 1, argument 2]
    takes: {argument 1: value, argument 2: values, --scope: value, --date: value, --limit: value}
  explain cell:
    needs: [argument 1, argument 2, argument 3]
    takes: {argument 1: value, argument 2: value, argument 3: values, --scope: value, --date: value, --limit: value}
  quality scores:
    needs: []
    takes: {--entity: value, --run: value, --limit: value}
  quality results:
    needs: []
    takes: {--entity: value, --run: value, --limit: value, --failed: switch}
  quality alerts:
    needs: []
    takes: {--kind: value, --connector: value, --run: value, --limit: value}
  webhook create:
    needs: [argument 1, argument 2]
    takes: {argument 1: value, argument 2: value, --kind: value}
  webhook list:
    needs: []
    takes: {--limit: value}
  webhook delete:
    needs: [argument 1]
    takes: {argument 1: value}
  webhook test:
    needs: [argument 1]
    takes: {argument 1: value}
  deadletter list:
    needs: []
    takes: {--connector: value, --run: value, --entity: value, --reason: value, --open: switch, --limit: value}
  deadletter show:
    needs: [argument 1]
    takes: {argument 1: value, --entity: value, --raw: switch}
  deadletter replay:
    needs: []
    takes: {argument 1: values, --run: value, --entity: value, --reason: value, --follow: switch}
  lineage walk:
    needs: [argument 1]
    takes: {argument 1: value, --commit: value, --address: value, --down: switch, --depth: value, --limit: value}
  backup create:
    needs: []
    takes: {--to: value, --offline: switch, --config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  backup list:
    needs: []
    takes: {--offline: switch, --config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value}
  backup restore:
    needs: []
    takes: {--config: value or $LAKEWRIGHT_CONFIG, --node: value, --set: value, --from: value, --yes: switch}
  backup release:
    needs: []
    takes: {}
outputs:
  status: [admin_address, cluster_id, flight_address, health, id, labels, layers, layers.bytes, layers.files, layers.layer, layers.rows, layers.tables,
    memory, memory_bytes, metrics_address, name, problems, raft, raft.last_applied, raft.last_log, raft.last_purged, raft.last_snapshot, raft.leader,
    raft.role, raft.term, raft.voters, started_at, storage_url, version, zone]
  cluster status: [admin_address, behind, buckets, cluster_address, flight_address, id, labels, leader, name, part, shards, since, state, version,
    voter, zone]
  tenant list: [created_at, id, name, pack, plan, slug, status]
  tenant show acme: [created_at, id, name, pack, plan, slug, status]
  user list --tenant acme: [created_at, display_name, email, id, roles, status, tenant_id]
  token list --tenant acme: [created_at, expires_at, id, name, revoked_at, state, tenant_id, user_id]
  backup list: [catalog_time, cluster_id, created_at, id, incarnation, key_fingerprint, lakewright, log_index, sha256, size, version]
  audit: [action, at, command_id, principal, refused, tenant]
  connector list: [broken, config_json, config_json.access_key_id, config_json.allow_http, config_json.endpoint, config_json.stream, config_json.url,
    created_at, id, kind, name, shards, status, tenant_id, version, config_json.settle_ms]
  connector show opportunities: [broken, config_json, config_json.settle_ms, config_json.stream, config_json.url, created_at, id, kind, name,
    shards, shards.ended, shards.epoch, shards.id, shards.key, shards.next_offset, shards.owner, shards.position, shards.stream, status, tenant_id,
    version]
  schedule list: [connector, connector_id, created_at, cron, jitter_seconds, last_at, last_error, missed, next_at, zone]
  mart list: [as_of_date, built_at, description, error, grain, name, pack, rows, snapshot, stale, took_seconds]
  pack list: [created_at, entities, hash, name, pinned_by]
  pack plan aws-partner: [action, bytes, columns, entity, left, reason, records, rows, rules, size]
  pack drift: [entity, missing, missing.column, missing.entity, missing.last_seen, missing.path, missing.records_since, more, of, records, since,
    table, unnamed]
  table list: [bytes, created_at, files, id, layer, name, pack, root, rows, size, subject, table, tenant_id, updated_at, version]
  table describe silver.partner_central_opportunity: [buckets, buckets.epoch, buckets.lag_commits, buckets.live_rows, buckets.number, buckets.owner,
    buckets.watermark, bytes, columns, columns.description, columns.id, columns.name, columns.nullable, columns.system, columns.type, created_at,
    files, id, layer, name, pack, root, rows, size, subject, table, tenant_id, updated_at, version]
  quality scores: [connector_id, entity, flagged, ingestion_run_id, quality_score, run_started_at, total_records, valid_records, warned]
  run list: [accepted, bytes, connector, connector_id, ended_at, entity, error, id, ledger, ledger.accepted, ledger.deleted, ledger.entity, ledger.flagged,
    ledger.inserted, ledger.rejected, ledger.residue, ledger.stale, ledger.unchanged, ledger.updated, ledger.warned, mode, read, rejected, replay_of,
    scope, started_at, stats_json, stats_json.commits, stats_json.counts, stats_json.counts.accepted, stats_json.counts.bytes, stats_json.counts.flagged,
    stats_json.counts.read, stats_json.counts.rejected, stats_json.counts.unmapped, stats_json.counts.warned, stats_json.exact, stats_json.last_commit,
    stats_json.ledger, stats_json.ledger.Deal, stats_json.ledger.Deal.checked, stats_json.ledger.Deal.checked.accepted, stats_json.ledger.Deal.checked.flagged,
    stats_json.ledger.Deal.checked.rejected, stats_json.ledger.Deal.checked.warned, stats_json.ledger.Deal.outcomes, stats_json.ledger.Deal.outcomes.deleted,
    stats_json.ledger.Deal.outcomes.inserted, stats_json.ledger.Deal.outcomes.stale, stats_json.ledger.Deal.outcomes.unchanged, stats_json.ledger.Deal.outcomes.updated,
    stats_json.trigger, status, tenant_id, unmapped, waits_for, waits_since]
  run show {run}: [accepted, bytes, connector, connector_id, ended_at, entity, error, id, ledger, ledger.accepted, ledger.deleted, ledger.entity,
    ledger.flagged, ledger.inserted, ledger.rejected, ledger.residue, ledger.stale, ledger.unchanged, ledger.updated, ledger.warned, mode, read,
    rejected, replay_of, scope, started_at, stats_json, stats_json.commits, stats_json.counts, stats_json.counts.accepted, stats_json.counts.bytes,
    stats_json.counts.flagged, stats_json.counts.read, stats_json.counts.rejected, stats_json.counts.unmapped, stats_json.counts.warned, stats_json.exact,
    stats_json.last_commit, stats_json.ledger, stats_json.ledger.Deal, stats_json.ledger.Deal.checked, stats_json.ledger.Deal.checked.accepted,
    stats_json.ledger.Deal.checked.flagged, stats_json.ledger.Deal.checked.rejected, stats_json.ledger.Deal.checked.warned, stats_json.ledger.Deal.outcomes,
    stats_json.ledger.Deal.outcomes.deleted, stats_json.ledger.Deal.outcomes.inserted, stats_json.ledger.Deal.outcomes.stale, stats_json.ledger.Deal.outcomes.unchanged,
    stats_json.ledger.Deal.outcomes.updated, stats_json.trigger, status, tenant_id, unmapped, waits_for, waits_since]
  webhook list: [attempts, created_at, delivered, given_up, kinds, last_error, name, retry_at, tenant_id, url]
  quality results: [address, checked_at, connector_id, entity, failed_rules, ingestion_run_id, is_valid, source_key, tenant_id, warnings]
  quality alerts: []
  deadletter list: [address, connector_id, detail, entity, ingestion_run_id, location, open, pack, payload_bytes, payload_sha256, reason, rejected_at,
    rule, source_key, tenant_id]
  deadletter show {letter}: [address, connector_id, detail, entity, ingestion_run_id, location, open, pack, payload, payload_bytes, payload_sha256,
    reason, rejected_at, rule, source_key, tenant_id]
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
settings:
  node: [id, data_dir, name, zone, labels]
  admin: [listen]
  flight: [listen, max_queries, query_memory_bytes, query_timeout]
  metrics: [listen]
  cluster: [listen, advertise, routes, join, join_token, cert, key, ca]
  tls: [cert, key, ca, insecure]
  storage: [url, endpoint, region, access_key_id, secret_access_key, allow_http]
  catalog: [snapshot_entries, snapshot_log_bytes, log_cache_bytes, state_cache_bytes, backup_every, backups_kept]
  ingest: [credit_bytes, tenant_credit_bytes, batch_bytes, batch_rows, commit_interval, silver_commit_interval, max_record_bytes]
  restart: [max_restarts, window, backoff_min, backoff_max]
  sources: [directories, own_credentials, private_endpoints]
  webhooks: [allow_private]
  log: [format, filter]
  keys: [cluster_key_file, cluster_key_env, cluster_key_command, other_key_file]
metrics:
  lakewright_records_total: [counter, tenant, connector]
  lakewright_bytes_total: [counter, tenant, connector]
  lakewright_merged_records_total: [counter, tenant, table]
  lakewright_merge_read_again_total: [counter, tenant, table]
  lakewright_merge_seconds: [histogram, tenant, table]
  lakewright_silver_commits_total: [counter, tenant, table]
  lakewright_folded_files_total: [counter, tenant]
  lakewright_orphans_deleted_total: [counter, tenant, table]
  lakewright_repacked_files_total: [counter, tenant, table]
  lakewright_silver_lag_commits: [gauge, tenant, table]
  lakewright_table_age_seconds: [gauge, tenant, table]
  lakewright_credit_in_use_bytes: [gauge]
  lakewright_tenant_credit_in_use_bytes: [gauge, tenant]
  lakewright_commit_seconds: [histogram, tenant, layer, connector, table]
  lakewright_restarts_total: [counter, tenant, what, connector]
  lakewright_broken_total: [counter, tenant, what, connector]
  lakewright_catalog_commit_seconds: [histogram]
  lakewright_catalog_snapshot_seconds: [histogram]
  lakewright_catalog_snapshots_received_total: [counter]
  lakewright_catalog_backup_written_at: [gauge]
  lakewright_catalog_queue_length: [gauge]
  lakewright_catalog_log_fsyncs_total: [counter]
  lakewright_cluster_leader: [gauge]
  lakewright_cluster_nodes: [gauge, state]
  lakewright_cluster_behind_entries: [gauge, node]
  lakewright_cluster_unplaced_units: [gauge]
  lakewright_exchange_parcels_total: [counter, outcome]
  lakewright_exchange_bytes_total: [counter, outcome]
  lakewright_webhook_deliveries_total: [counter, tenant, webhook, outcome]
  lakewright_certificate_days_left: [gauge, file]
  lakewright_queries_total: [counter, tenant]
  lakewright_query_failures_total: [counter, tenant]
  lakewright_query_rows_total: [counter, tenant]
  lakewright_query_bytes_total: [counter, tenant]
  lakewright_query_seconds: [histogram, tenant]
  lakewright_object_store_calls_total: [counter, op, outcome]
  lakewright_object_store_bytes_total: [counter, op]
  lakewright_object_store_seconds: [histogram, op]
sql:
  system:
    alerts: {at: timestamp, kind: string, subject: string, message: string, connector_id: string, run_id: string}
    audit: {at: timestamp, principal: string, action: string, done: bool, refused: string, command_id: string}
    connectors: {connector_id: string, name: string, kind: string, status: string, broken_reason: string, broken_since: timestamp, config: string,
      version: int64, created_at: timestamp}
    data_quality_results: {tenant_id: string, connector_id: string, ingestion_run_id: string, entity: string, address_shard: int64, address_offset: int64,
      source_key: string, is_valid: bool, failed_rules: list, warnings: list, checked_at: timestamp}
    files: {schema: string, table: string, file_id: string, bucket: int64, path: string, partition: string, bytes: int64, rows: int64, deleted_rows: int64,
      first_time: timestamp, last_time: timestamp, added_version: int64, written_at: timestamp}
    lineage: {from_kind: string, from_id: string, to_kind: string, to_id: string, run_id: string, connector_id: string, stream: string, shard: int64,
      from_position: string, to_position: string, commit_seq: int64, table: string, bucket: int64, watermark: int64, job: string}
    nodes: {node: int64, version: string, flight_address: string, catalog_version: int64}
    passport: {at: timestamp, snapshot: int64, schema: string, table: string, version: int64, rows: int64, fresh_as_of: timestamp, age_seconds: double,
      quality_score: double, quality_run: string, open_dead_letters: int64, built_at: timestamp, stale: bool}
    runs: {run_id: string, connector_id: string, connector: string, entity: string, mode: string, status: string, trigger: string, replay_of: string,
      started_at: timestamp, ended_at: timestamp, commits: int64, read: int64, accepted: int64, rejected: int64, unmapped: int64, flagged: int64,
      warned: int64, bytes: int64, inserted: int64, updated: int64, deleted: int64, unchanged: int64, stale: int64, exact: bool, error: string,
      waits_for: string, waits_since: timestamp}
    shards: {shard: int64, connector_id: string, stream: string, key: string, status: string, owner: int64, epoch: int64, position: string, position_no: int64,
      next_offset: int64}
    tables: {table_id: string, schema: string, name: string, subject: string, files: int64, rows: int64, bytes: int64, buckets: int64, pack: string,
      version: int64, created_at: timestamp, updated_at: timestamp}
    tenants: {tenant_id: string, slug: string, name: string, plan: string, status: string, created_at: timestamp}
    users: {user_id: string, email: string, display_name: string, roles: string, status: string, created_at: timestamp}
  functions: [abs, acos, acosh, approx_distinct, approx_median, approx_percentile_cont, approx_percentile_cont_with_weight, array_agg, array_any_value,
    array_append, array_cat, array_compact, array_concat, array_contains, array_dims, array_distance, array_distinct, array_element, array_empty,
    array_except, array_extract, array_has, array_has_all, array_has_any, array_indexof, array_intersect, array_join, array_length, array_max,
    array_min, array_ndims, array_normalize, array_pop_back, array_pop_front, array_position, array_positions, array_prepend, array_push_back,
    array_push_front, array_remove, array_remove_all, array_remove_n, array_repeat, array_replace, array_replace_all, array_replace_n, array_resize,
    array_reverse, array_slice, array_sort, array_to_string, array_union, arrays_overlap, arrays_zip, arrow_cast, arrow_field, arrow_metadata,
    arrow_try_cast, arrow_typeof, ascii, asin, asinh, atan, atan2, atanh, avg, bit_and, bit_length, bit_or, bit_xor, bool_and, bool_or, btrim,
    cardinality, cast_to_type, cbrt, ceil, char_length, character_length, chr, coalesce, concat, concat_ws, contains, corr, cos, cosh, cosine_distance,
    cot, count, covar, covar_pop, covar_samp, cume_dist, current_date, current_time, current_timestamp, date_bin, date_format, date_part, date_trunc,
    datepart, datetrunc, decode, degrees, dense_rank, digest, dot_product, element_at, empty, encode, ends_with, exp, factorial, find_in_set,
    first_value, flatten, floor, from_unixtime, gcd, generate_series, get_field, greatest, grouping, ifnull, initcap, inner_product, instr, isnan,
    iszero, json_as_text, json_contains, json_get_array, json_get_bool, json_get_float, json_get_int, json_get_json, json_get_str, json_keys,
    json_len, json_length, json_object_keys, lag, last_value, lcm, lead, least, left, length, levenshtein, list_any_value, list_append, list_cat,
    list_compact, list_concat, list_contains, list_dims, list_distance, list_distinct, list_element, list_empty, list_except, list_extract, list_has,
    list_has_all, list_has_any, list_indexof, list_intersect, list_join, list_length, list_max, list_ndims, list_normalize, list_pop_back, list_pop_front,
    list_position, list_positions, list_prepend, list_push_back, list_push_front, list_remove, list_remove_all, list_remove_n, list_repeat, list_replace,
    list_replace_all, list_replace_n, list_resize, list_reverse, list_slice, list_sort, list_to_string, list_union, list_zip, ln, log, log10,
    log2, lower, lpad, ltrim, make_array, make_date, make_list, make_time, map, map_entries, map_extract, map_keys, map_values, max, md5, mean,
    median, min, named_struct, nanvl, now, nth_value, ntile, nullif, nvl, nvl2, octet_length, overlay, percent_rank, percentile_cont, pi, position,
    pow, power, quantile_cont, radians, rand, random, range, rank, regexp_count, regexp_instr, regexp_like, regexp_match, regexp_replace, regr_avgx,
    regr_avgy, regr_count, regr_intercept, regr_r2, regr_slope, regr_sxx, regr_sxy, regr_syy, repeat, replace, reverse, right, round, row, row_number,
    rpad, rtrim, sha224, sha256, sha384, sha512, signum, sin, sinh, split_part, sqrt, starts_with, stddev, stddev_pop, stddev_samp, string_agg,
    string_to_array, string_to_list, strpos, struct, substr, substr_index, substring, substring_index, sum, tan, tanh, to_char, to_date, to_hex,
    to_local_time, to_time, to_timestamp, to_timestamp_micros, to_timestamp_millis, to_timestamp_nanos, to_timestamp_seconds, to_unixtime, today,
    translate, trim, trunc, try_cast_to_type, union_extract, union_tag, upper, uuid, var, var_pop, var_population, var_samp, var_sample, version,
    whole_seconds, with_metadata, '||']
packs:
  entities.yaml: [pack, rates, entities]
  entities: [name, table, streams, key, version, partition, operation, only, fields, rules, known, lookups]
  entities.key: [path, scope]
  entities.version: [path, type, older]
  entities.operation: [path, delete, absent]
  entities.only: [path, is]
  entities.fields: [name, type, from, first_of, lookup, currency, rates_at, format, zone, map, otherwise, flag_unknown, only_mapped, on_error,
    pii, payload, description, references]
  entities.fields.first_of: [field, times, times_default, currency]
  entities.rules: [name, type, required, path, matches, field, is, max_age, says]
  entities.lookups: [name, steps, latest]
  entities.lookups.steps: [table, 'on']
  rates: [from, rate]
  marts.yaml: [marts]
  marts: [name, description, sql, explain, grain, columns, debounce_seconds]
  types of fields: [string, enum, uuid, jsonb, int64, bool, date, timestamp, 'decimal(p,s)', list<string>]
  types of rules: [schema, format, business, freshness]
connectors:
  files:
    keys: [url, endpoint, region, access_key_id, secret_access_key, allow_http, virtual_hosted, pattern, format, compression, encoding, stream, stream_by,
      key_scope, max_record_bytes, shards, csv, settle_ms, poll_ms]
    csv: [delimiter, header, skip]
  partner-central:
    keys: [catalog, region, endpoint_url, sts_endpoint_url, access_key_id, secret_access_key, session_token, role_arn, external_id, account_id, key_scope,
      streams, overlap_seconds, poll_seconds, reconcile_hours, max_in_flight, reads_per_second, reads_per_day, max_keys, max_delete_percent]
