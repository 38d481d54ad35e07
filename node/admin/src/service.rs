//! The admin service's state and RPC dispatch.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_actors::alerts::webhooks::NetworkPolicy;
use lakewright_actors::runtime::turns::Turns;
use lakewright_actors::services::Services;
use lakewright_api::admin as pb;
use lakewright_catalog::records::SealedSecret;
use lakewright_proto::{async_impl, ConnectorId, Error, TenantId};
use lakewright_publish::tables::{Options, Publisher};
use lakewright_publish::vectors::LancePublisher;
use lakewright_query::activity::Client;
use lakewright_query::QueryEngine;
use lakewright_raft::RaftStatus;
use lakewright_server::auth::{DenialLog, Principal};
use lakewright_server::backup::Backups;
use lakewright_server::cluster::links::Links;
use lakewright_server::secrets::{KeyRing, Purpose};
use lakewright_server::startup::RunningNode;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use crate::logins::Logins;
use crate::new_tokens::NewTokens;
use crate::run_index::RunIndexes;

/// Static information about this node.
#[derive(Clone, Debug, Default)]
pub struct NodeInfo {
    /// Display name.
    pub name: String,
    /// Admin API address.
    pub admin_address: String,
    /// Flight SQL address.
    pub flight_address: String,
    /// Metrics address.
    pub metrics_address: String,
    /// Console address, or empty if disabled.
    pub console_address: String,
    /// PostgreSQL address, or empty if disabled.
    pub postgres_address: String,
    /// Object store URL.
    pub storage_url: String,
    /// Availability zone.
    pub zone: String,
    /// Configured labels.
    pub labels: BTreeMap<String, String>,
    /// Addresses that webhooks may use.
    pub webhooks: NetworkPolicy,
    /// Start time, in microseconds since the Unix epoch.
    pub started_at: i64,
}

/// Maximum concurrent verifications and pack diffs. Each can use several hundred MiB.
const MAX_VERIFICATIONS: usize = 2;

/// The calls that return values of records, which the access log records as queries.
const DATA_CALLS: &[&str] = &[
    "alter_table",
    "close_month",
    "compare_metric",
    "diff_pack",
    "explain",
    "explain_metric_change",
    "explain_query",
    "get_dead_letter",
    "get_pack_drift",
    "group_dead_letters",
    "infer_pack",
    "list_closings",
    "list_dead_letters",
    "list_quality_results",
    "plan_subject_erasure",
    "undo_operation",
    "verify_connector",
    "verify_table_from_bronze",
];

/// The admin API implementation.
#[derive(Clone)]
pub struct AdminService {
    services: Arc<Services>,
    engine: Arc<QueryEngine>,
    lance: LancePublisher,
    publisher: Arc<Publisher>,
    secrets: Arc<KeyRing>,
    raft: RaftStatus,
    links: Links,
    facts: Arc<NodeInfo>,
    backups: Arc<Backups>,
    /// Permits for verifications and pack diffs.
    verifying: Arc<Turns>,
    logins: Arc<Logins>,
    new_tokens: Arc<NewTokens>,
    denials: Arc<DenialLog>,
    run_indexes: RunIndexes,
    loads: Arc<lakewright_load::Loads>,
    pub(crate) default_compatibility: lakewright_proto::Release,
}

impl AdminService {
    /// Creates the service for a running node.
    pub fn new(
        parts: &RunningNode,
        engine: Arc<QueryEngine>,
        backups: Arc<Backups>,
        facts: NodeInfo,
        logins: Logins,
    ) -> Result<Self, Error> {
        let (services, secrets) = (Arc::clone(&parts.services), Arc::clone(&parts.keys));
        let (raft, links) = (parts.raft.status(), parts.links.clone());
        let publish = &parts.config.publish;
        let options = Options { enabled: publish.enabled, interval: publish.interval };
        let mirror = lakewright_server::options::glue(&parts.config, &services)?;
        Ok(Self {
            default_compatibility: parts.config.node.default_compatibility,
            publisher: Publisher::new(Arc::clone(&services), Arc::clone(&engine), options, mirror),
            denials: Arc::new(DenialLog::new(services.catalog.clone())),
            lance: LancePublisher {
                services: Arc::clone(&services),
                engine: Arc::clone(&engine),
                is_enabled: parts.config.lance.enabled,
                publish_every: parts.config.lance.publish_every,
                keep_versions: parts.config.lance.keep_versions,
            },
            services,
            engine,
            secrets,
            raft,
            links,
            backups,
            facts: Arc::new(facts),
            verifying: Arc::new(Turns::new(MAX_VERIFICATIONS)),
            logins: Arc::new(logins),
            new_tokens: Arc::default(),
            run_indexes: RunIndexes::default(),
            loads: Arc::default(),
        })
    }

    /// Returns the backup service.
    pub fn backups(&self) -> &Arc<Backups> {
        &self.backups
    }

    /// Returns the services of the actors.
    pub fn services(&self) -> &Arc<Services> {
        &self.services
    }

    /// Returns the query engine.
    pub fn engine(&self) -> &QueryEngine {
        &self.engine
    }

    /// Returns the Iceberg publisher.
    pub fn publisher(&self) -> &Arc<Publisher> {
        &self.publisher
    }

    /// Returns the Lance publisher.
    pub fn lance(&self) -> &LancePublisher {
        &self.lance
    }

    /// Returns the turns of table verifications.
    pub fn verifying(&self) -> &Turns {
        &self.verifying
    }

    /// Returns the secrets that retried requests can still get.
    pub fn new_tokens(&self) -> &NewTokens {
        &self.new_tokens
    }

    pub(crate) fn logins(&self) -> &Arc<Logins> {
        &self.logins
    }

    pub(crate) fn run_indexes(&self) -> &RunIndexes {
        &self.run_indexes
    }

    pub(crate) fn loads(&self) -> &Arc<lakewright_load::Loads> {
        &self.loads
    }

    /// Returns the log of refused calls.
    pub fn denials(&self) -> &Arc<DenialLog> {
        &self.denials
    }

    pub(super) fn facts(&self) -> &NodeInfo {
        &self.facts
    }

    pub(super) fn links(&self) -> &Links {
        &self.links
    }

    pub(super) fn raft_state(&self) -> pb::RaftState {
        self.raft.state()
    }

    pub(super) fn seal(
        &self,
        tenant: TenantId,
        connector: ConnectorId,
        field: &str,
        version: u32,
        secret: &str,
    ) -> Result<SealedSecret, Error> {
        let sealed =
            self.seal_for(Purpose::ConnectorField { tenant, connector, field, version }, secret)?;
        Ok(SealedSecret { sealed, version })
    }

    pub(super) fn keys(&self) -> &KeyRing {
        &self.secrets
    }

    pub(super) fn seal_for(&self, purpose: Purpose<'_>, secret: &str) -> Result<Vec<u8>, Error> {
        self.secrets.seal(purpose, secret.as_bytes())
    }

    fn respond<T>(
        &self,
        by: Option<&Origin>,
        call: &str,
        mut result: Result<T, Error>,
    ) -> Result<Response<T>, Status> {
        if let Some((by, client, table)) = by {
            let is_export = matches!(call, "export_backup" | "create_sink");
            if is_export || DATA_CALLS.contains(&call) {
                let actor = by.actor(Client { is_export, ..*client });
                self.engine.activity().call(&actor, call, table.clone(), result.as_ref().err());
            }
            result = self.denials.audit(by, call, result);
        }
        result.map(Response::new).map_err(|e| {
            if e.code == lakewright_proto::ErrorCode::Internal {
                tracing::error!(call, error = %e, cause = e.causes(), "an admin call failed");
            }
            Status::from(e)
        })
    }
}

/// Who sent a request, and the table whose row it explains.
type Origin = (Principal, Client, Option<String>);

fn origin<T: 'static>(request: &Request<T>) -> Option<Origin> {
    let known = request.extensions();
    let explained = (request.get_ref() as &dyn std::any::Any).downcast_ref::<pb::ExplainRequest>();
    let table = explained.map(|r| format!("{:.200}", r.table));
    Some((
        known.get::<Principal>()?.clone(),
        known.get::<Client>().copied().unwrap_or_default(),
        table,
    ))
}

/// Forwards each RPC to the inherent method of the same name.
macro_rules! calls {
    (
        answers { $($call:ident($ask:ident) -> $answer:ident;)* }
        streams { $($follow:ident($of:ident) -> $stream:ident of $part:ident;)* }
        uploads { $($take:ident($piece:ident) -> $taken:ident;)* }
    ) => {
        #[async_impl]
        impl pb::admin_server::Admin for AdminService {
            $(async fn $call(&self, request: Request<pb::$ask>) -> Result<Response<pb::$answer>, Status> {
                let by = origin(&request);
                self.respond(by.as_ref(), stringify!($call), self.$call(request).await)
            })*
            $(async fn $take(
                &self,
                request: Request<Streaming<pb::$piece>>,
            ) -> Result<Response<pb::$taken>, Status> {
                let by = origin(&request);
                self.respond(by.as_ref(), stringify!($take), self.$take(request).await)
            })*
            type LoadFilesStream = ReceiverStream<Result<pb::LoadFilesResponse, Status>>;

            async fn load_files(
                &self,
                request: Request<Streaming<pb::LoadFilesRequest>>,
            ) -> Result<Response<Self::LoadFilesStream>, Status> {
                let by = origin(&request);
                self.respond(by.as_ref(), "load_files", self.load_files(request).await)
            }
            $(type $stream = ReceiverStream<Result<pb::$part, Status>>;

            async fn $follow(&self, request: Request<pb::$of>) -> Result<Response<Self::$stream>, Status> {
                let by = origin(&request);
                self.respond(by.as_ref(), stringify!($follow), self.$follow(request).await)
            })*
        }
    };
}

calls! {
    answers {
        get_node(GetNodeRequest) -> Node;
        get_cluster(GetClusterRequest) -> Cluster;
        check_clock(CheckClockRequest) -> ClockStatus;
        create_join_token(CreateJoinTokenRequest) -> CreateJoinTokenResponse;
        set_member_state(SetMemberStateRequest) -> Member;
        delete(DeleteRequest) -> DeleteResponse;
        create_tenant(CreateTenantRequest) -> Tenant;
        get_tenant_storage(GetTenantStorageRequest) -> TenantStorage;
        get_tenant(GetTenantRequest) -> Tenant;
        list_tenants(ListTenantsRequest) -> ListTenantsResponse;
        update_tenant(UpdateTenantRequest) -> Tenant;
        suspend_tenant(SuspendTenantRequest) -> Tenant;
        create_user(CreateUserRequest) -> User;
        get_caller(GetCallerRequest) -> GetCallerResponse;
        get_user(GetUserRequest) -> User;
        list_users(ListUsersRequest) -> ListUsersResponse;
        change_access(ChangeAccessRequest) -> ChangeAccessResponse;
        list_access_rules(ListAccessRulesRequest) -> ListAccessRulesResponse;
        get_user_access(GetUserAccessRequest) -> UserAccess;
        update_user(UpdateUserRequest) -> User;
        create_token(CreateTokenRequest) -> CreateTokenResponse;
        list_tokens(ListTokensRequest) -> ListTokensResponse;
        revoke_token(RevokeTokenRequest) -> Token;
        save_bookmark(SaveBookmarkRequest) -> Bookmark;
        get_bookmark(BookmarkRequest) -> Bookmark;
        list_bookmarks(ListBookmarksRequest) -> ListBookmarksResponse;
        delete_bookmark(BookmarkRequest) -> Bookmark;
        invite_user(InviteUserRequest) -> CreateTokenResponse;
        set_identity_provider(SetIdentityProviderRequest) -> IdentityProvider;
        get_identity_provider(GetIdentityProviderRequest) -> IdentityProvider;
        delete_identity_provider(DeleteIdentityProviderRequest) -> DeleteIdentityProviderResponse;
        create_connector(CreateConnectorRequest) -> Connector;
        describe_sources(DescribeSourcesRequest) -> DescribeSourcesResponse;
        connect_source(ConnectSourceRequest) -> ConnectSourceResponse;
        update_connector(UpdateConnectorRequest) -> Connector;
        list_connectors(ListConnectorsRequest) -> ListConnectorsResponse;
        get_connector(GetConnectorRequest) -> Connector;
        test_connector(TestConnectorRequest) -> TestConnectorResponse;
        list_marts(ListMartsRequest) -> ListMartsResponse;
        rebuild_mart(RebuildMartRequest) -> Mart;
        explain(ExplainRequest) -> ExplainResponse;
        explain_query(ExplainQueryRequest) -> ExplainResponse;
        list_metrics(ListMetricsRequest) -> ListMetricsResponse;
        get_metric(GetMetricRequest) -> GetMetricResponse;
        explain_metric_change(ExplainMetricChangeRequest) -> MetricChange;
        compare_metric(CompareMetricRequest) -> MetricComparison;
        configure_pack(ConfigurePackRequest) -> ConfigurePackResponse;
        close_month(CloseMonthRequest) -> Closing;
        list_closings(ListClosingsRequest) -> ListClosingsResponse;
        reopen_month(ReopenMonthRequest) -> ReopenMonthResponse;
        plan_connector(PlanConnectorRequest) -> PlanConnectorResponse;
        discover_connector(DiscoverConnectorRequest) -> DiscoverConnectorResponse;
        pause_connector(PauseConnectorRequest) -> Connector;
        resume_connector(ResumeConnectorRequest) -> Connector;
        reset_connector(ResetConnectorRequest) -> Connector;
        clear_broken(ClearBrokenRequest) -> Connector;
        delete_connector(DeleteConnectorRequest) -> DeleteConnectorResponse;
        list_models(ListModelsRequest) -> ListModelsResponse;
        start_run(StartRunRequest) -> StartRunResponse;
        get_run(GetRunRequest) -> IngestionRun;
        list_runs(ListRunsRequest) -> ListRunsResponse;
        cancel_run(CancelRunRequest) -> IngestionRun;
        get_pack(GetPackRequest) -> GetPackResponse;
        load_pack(LoadPackRequest) -> LoadPackResponse;
        list_packs(ListPacksRequest) -> ListPacksResponse;
        pin_pack(PinPackRequest) -> PinPackResponse;
        plan_pack(PlanPackRequest) -> PlanPackResponse;
        infer_pack(InferPackRequest) -> InferPackResponse;
        get_pack_drift(GetPackDriftRequest) -> GetPackDriftResponse;
        list_tables(ListTablesRequest) -> ListTablesResponse;
        describe_table(DescribeTableRequest) -> DescribeTableResponse;
        verify_table(VerifyTableRequest) -> VerifyTableResponse;
        rebuild_table(RebuildTableRequest) -> TableRebuild;
        list_operations(ListOperationsRequest) -> ListOperationsResponse;
        compact_table(CompactTableRequest) -> CompactTableResponse;
        list_quality_scores(ListQualityScoresRequest) -> ListQualityScoresResponse;
        list_quality_results(ListQualityResultsRequest) -> ListQualityResultsResponse;
        list_open_alerts(ListOpenAlertsRequest) -> ListAlertsResponse;
        list_alerts(ListAlertsRequest) -> ListAlertsResponse;
        set_schedule(SetScheduleRequest) -> Schedule;
        list_schedules(ListSchedulesRequest) -> ListSchedulesResponse;
        clear_schedule(ClearScheduleRequest) -> ClearScheduleResponse;
        create_webhook(CreateWebhookRequest) -> CreateWebhookResponse;
        list_webhooks(ListWebhooksRequest) -> ListWebhooksResponse;
        delete_webhook(DeleteWebhookRequest) -> DeleteWebhookResponse;
        test_webhook(TestWebhookRequest) -> TestWebhookResponse;
        create_sink(CreateSinkRequest) -> Sink;
        list_sinks(ListSinksRequest) -> ListSinksResponse;
        delete_sink(DeleteSinkRequest) -> DeleteSinkResponse;
        list_lance_datasets(ListLanceDatasetsRequest) -> ListLanceDatasetsResponse;
        publish_lance_datasets(PublishLanceDatasetsRequest) -> ListLanceDatasetsResponse;
        list_dead_letters(ListDeadLettersRequest) -> ListDeadLettersResponse;
        group_dead_letters(GroupDeadLettersRequest) -> GroupDeadLettersResponse;
        get_dead_letter(GetDeadLetterRequest) -> DeadLetter;
        replay_dead_letters(ReplayDeadLettersRequest) -> ReplayDeadLettersResponse;
        dismiss_dead_letters(DismissDeadLettersRequest) -> DismissDeadLettersResponse;
        walk_lineage(WalkLineageRequest) -> WalkLineageResponse;
        list_audit(ListAuditRequest) -> ListAuditResponse;
        list_queries(ListQueriesRequest) -> ListQueriesResponse;
        cancel_query(CancelQueryRequest) -> CancelQueryResponse;
        set_plan(SetPlanRequest) -> Plan;
        list_plans(ListPlansRequest) -> ListPlansResponse;
        delete_plan(DeletePlanRequest) -> DeletePlanResponse;
        get_tenant_usage(GetTenantUsageRequest) -> TenantUsage;
        create_backup(CreateBackupRequest) -> Backup;
        list_backups(ListBackupsRequest) -> ListBackupsResponse;
        reseal_secrets(ResealSecretsRequest) -> ResealSecretsResponse;
        publish_tables(PublishTablesRequest) -> PublishTablesResponse;
        get_lifecycle_policy(GetLifecyclePolicyRequest) -> LifecyclePolicy;
        update_lifecycle_policy(UpdateLifecyclePolicyRequest) -> LifecyclePolicy;
        expire_data(ExpireDataRequest) -> ExpireDataResponse;
        tier_files(TierFilesRequest) -> TierFilesResponse;
        get_storage_cost(GetStorageCostRequest) -> StorageCost;
        create_hold(CreateHoldRequest) -> Hold;
        list_holds(ListHoldsRequest) -> ListHoldsResponse;
        release_hold(ReleaseHoldRequest) -> ReleaseHoldResponse;
        plan_subject_erasure(PlanSubjectErasureRequest) -> SubjectErasurePlan;
        start_subject_erasure(StartSubjectErasureRequest) -> SubjectErasure;
        get_subject_erasure(SubjectErasureRequest) -> SubjectErasure;
        list_subject_erasures(ListSubjectErasuresRequest) -> ListSubjectErasuresResponse;
        get_erasure_certificate(GetErasureCertificateRequest) -> ErasureCertificate;
        lift_subject_erasure(SubjectErasureRequest) -> SubjectErasure;
        release_backup(ReleaseBackupRequest) -> ReleaseBackupResponse;
    }
    streams {
        alter_table(AlterTableRequest) -> AlterTableStream of AlterTableResponse;
        diff_pack(DiffPackRequest) -> DiffPackStream of DiffPackProgress;
        verify_table_from_bronze(VerifyTableFromBronzeRequest) -> VerifyTableFromBronzeStream of VerifyTableProgress;
        repair_table(RepairTableRequest) -> RepairTableStream of RepairTableResponse;
        verify_connector(VerifyConnectorRequest) -> VerifyConnectorStream of SourceComparison;
        verify_backup(VerifyBackupRequest) -> VerifyBackupStream of BackupVerification;
        export_backup(ExportBackupRequest) -> ExportBackupStream of BackupChunk;
        undo_operation(UndoOperationRequest) -> UndoOperationStream of UndoOperationResponse;
        follow_run(FollowRunRequest) -> FollowRunStream of RunProgress;
    }
    uploads {
        upload_file(UploadFileRequest) -> UploadFileResponse;
    }
}
