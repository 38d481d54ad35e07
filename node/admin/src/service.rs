//! The admin service's state and RPC dispatch.

mod dispatch;

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::alerts::webhooks::NetworkPolicy;
use lakewright_actors::runtime::turns::Turns;
use lakewright_actors::services::{Services, in_progress::Work};
use lakewright_api::admin as pb;
use lakewright_catalog::records::SealedSecret;
use lakewright_proto::{ConnectorId, Error, TenantId, async_impl, boxed};
use lakewright_publish::tables::{Options, Publisher};
use lakewright_publish::vectors::LancePublisher;
use lakewright_query::QueryEngine;
use lakewright_query::activity::Client;
use lakewright_raft::RaftStatus;
use lakewright_server::auth::{DenialLog, Principal};
use lakewright_server::backup::Backups;
use lakewright_server::cluster::links::Links;
use lakewright_server::scrub::Scrubber;
use lakewright_server::secrets::{KeyRing, Purpose};
use lakewright_server::startup::RunningNode;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use self::dispatch::{calls, handler, run};
use crate::ecb::Ecb;
use crate::error_details;
use crate::logins::Logins;
use crate::new_tokens::NewTokens;
use crate::run_index::RunIndexes;
use crate::subject::Subject;
use crate::tenancy::watches::mail::{MailServerCalls, MailingCalls};

/// The responses of a streaming call.
pub(crate) type Responses<T> = ReceiverStream<Result<T, Status>>;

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
/// Maximum concurrent exports of data.
const MAX_EXPORTS: usize = 2;

/// How the access log records a call.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Access {
    /// Not at all.
    Unlogged,
    /// As a query, because it returns values of records.
    Query,
    /// As an export.
    Export,
}

/// What distinguishes a call from those that [`AdminService::once`] runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mark {
    /// It changes nothing, and a preview may make it.
    ReadOnly,
    /// Its handler honours `request_id`.
    OwnRetries,
}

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
    /// Runs the queries of answers. It is set once the SQL service exists.
    pub queries: Arc<std::sync::OnceLock<lakewright_flight::InternalQueries>>,
    pub(crate) ecb: Arc<Ecb>,
    pub(crate) scrubber: Arc<Scrubber>,
    /// Permits for verifications and pack diffs.
    verifying: Arc<Turns>,
    /// Permits for exports of data.
    pub(crate) exporting: Arc<Turns>,
    logins: Arc<Logins>,
    new_tokens: Arc<NewTokens>,
    denials: Arc<DenialLog>,
    run_indexes: RunIndexes,
    loads: Arc<lakewright_load::Loads>,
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
            ecb: Arc::new(Ecb::new(parts.config.network.ecb_url.clone())),
            scrubber: Arc::new(Scrubber::new(parts.config.scrub.clone())),
            facts: Arc::new(facts),
            verifying: Arc::new(Turns::new(MAX_VERIFICATIONS)),
            exporting: Arc::new(Turns::new(MAX_EXPORTS)),
            logins: Arc::new(logins),
            new_tokens: Arc::default(),
            queries: Arc::default(),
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

    /// Limits a preview to the calls that are declared [`Mark::ReadOnly`].
    fn admit_call(&self, by: Option<&Origin>, call: &str, marks: &[Mark]) -> Result<(), Error> {
        match by {
            Some((by, ..)) if !marks.contains(&Mark::ReadOnly) => {
                self.denials.audit(by, call, by.refuse_preview())
            }
            _ => Ok(()),
        }
    }

    /// Adds a call to the access log.
    #[boxed]
    async fn record(&self, origin: &Origin, call: &str, access: Access, error: Option<Error>) {
        let (by, client, subject) = origin;
        let mut tables = Vec::from_iter(subject.as_ref().and_then(Subject::written));
        if let Some(subject) = subject {
            let read = async { subject.relations(&self.engine.session(by.tenant_id, None)?).await };
            match read.await {
                Ok(found) if found.is_empty() => {}
                Ok(found) => tables = Vec::from_iter(found),
                Err(_) if error.is_some() => {}
                Err(e) => tracing::warn!(call, code = ?e.code, "cannot log the tables of a call"),
            }
        }
        let actor = by.actor(Client { is_export: access == Access::Export, ..*client });
        self.engine.activity().call(&actor, call, tables, error.as_ref());
    }

    fn respond<T>(
        &self,
        by: Option<&Origin>,
        call: &str,
        mut result: Result<T, Error>,
    ) -> Result<Response<T>, Status> {
        if let Some((by, ..)) = by {
            result = self.denials.audit(by, call, result);
        }
        result.map(Response::new).map_err(|e| {
            if e.code == lakewright_proto::ErrorCode::Internal {
                tracing::error!(call, error = %e, cause = e.causes(), "an admin call failed");
            }
            error_details::status(e)
        })
    }
}

/// Who sent a request, and the data that it names.
type Origin = (Principal, Client, Option<Subject>);

fn origin<T: 'static>(request: &Request<T>) -> Option<Origin> {
    let known = request.extensions();
    Some((
        known.get::<Principal>()?.clone(),
        known.get::<Client>().copied().unwrap_or_default(),
        Subject::of(request.get_ref()),
    ))
}

fn detailed<T: Send + 'static>(responses: Responses<T>) -> BoxStream<'static, Result<T, Status>> {
    responses.map_err(error_details::complete).boxed()
}

calls! {
    answers {
        get_node(GetNodeRequest) -> Node, Unlogged, ReadOnly;
        get_cluster(GetClusterRequest) -> Cluster, Unlogged, ReadOnly;
        check_clock(CheckClockRequest) -> ClockStatus, Unlogged;
        check_place(CheckPlaceRequest) -> PlaceStatus, Unlogged;
        create_join_token(CreateJoinTokenRequest) -> CreateJoinTokenResponse, Unlogged, OwnRetries;
        set_member_state(SetMemberStateRequest) -> Member, Unlogged, OwnRetries;
        delete(DeleteRequest) -> DeleteResponse, Unlogged, OwnRetries;
        create_tenant(CreateTenantRequest) -> Tenant, Unlogged, OwnRetries;
        get_tenant_storage(GetTenantStorageRequest) -> TenantStorage, Unlogged, ReadOnly;
        get_tenant(GetTenantRequest) -> Tenant, Unlogged, ReadOnly;
        list_tenants(ListTenantsRequest) -> ListTenantsResponse, Unlogged, ReadOnly;
        update_tenant(UpdateTenantRequest) -> Tenant, Unlogged, OwnRetries;
        suspend_tenant(SuspendTenantRequest) -> Tenant, Unlogged, OwnRetries;
        create_user(CreateUserRequest) -> User, Unlogged, OwnRetries;
        get_caller(GetCallerRequest) -> GetCallerResponse, Unlogged, ReadOnly;
        get_user(GetUserRequest) -> User, Unlogged, ReadOnly;
        list_users(ListUsersRequest) -> ListUsersResponse, Unlogged, ReadOnly;
        change_access(ChangeAccessRequest) -> ChangeAccessResponse, Unlogged;
        list_access_rules(ListAccessRulesRequest) -> ListAccessRulesResponse, Unlogged, ReadOnly;
        export_configuration(ExportConfigurationRequest) -> ExportConfigurationResponse, Unlogged, ReadOnly;
        apply_configuration(ApplyConfigurationRequest) -> ApplyConfigurationResponse, Query;
        list_fleet(ListFleetRequest) -> ListFleetResponse, Unlogged, ReadOnly;
        get_user_access(GetUserAccessRequest) -> UserAccess, Unlogged, ReadOnly;
        list_table_rules(ListTableRulesRequest) -> ListTableRulesResponse, Unlogged, ReadOnly;
        list_table_readers(ListTableReadersRequest) -> ListTableReadersResponse, Unlogged, ReadOnly;
        update_user(UpdateUserRequest) -> User, Unlogged, OwnRetries;
        create_token(CreateTokenRequest) -> CreateTokenResponse, Unlogged, OwnRetries;
        start_preview(StartPreviewRequest) -> CreateTokenResponse, Unlogged;
        list_tokens(ListTokensRequest) -> ListTokensResponse, Unlogged, ReadOnly;
        revoke_token(RevokeTokenRequest) -> Token, Unlogged, OwnRetries;
        get_token_limit(GetTokenLimitRequest) -> TokenLimit, Unlogged, ReadOnly;
        set_token_limit(SetTokenLimitRequest) -> TokenLimit, Unlogged, OwnRetries;
        approve_sign_in(ApproveSignInRequest) -> ApproveSignInResponse, Unlogged;
        save_bookmark(SaveBookmarkRequest) -> Bookmark, Unlogged;
        get_bookmark(BookmarkRequest) -> Bookmark, Unlogged, ReadOnly;
        list_bookmarks(ListBookmarksRequest) -> ListBookmarksResponse, Unlogged, ReadOnly;
        delete_bookmark(BookmarkRequest) -> Bookmark, Unlogged;
        set_watch(SetWatchRequest) -> WatchStatus, Unlogged;
        get_watch(BookmarkRequest) -> WatchStatus, Unlogged, ReadOnly;
        set_mailing(SetMailingRequest) -> Mailing, Unlogged => MailingCalls;
        list_mailings(ListMailingsRequest) -> ListMailingsResponse, Unlogged, ReadOnly => MailingCalls;
        send_mailing(MailingRequest) -> Mailing, Unlogged => MailingCalls;
        delete_mailing(MailingRequest) -> Mailing, Unlogged => MailingCalls;
        set_mail_server(SetMailServerRequest) -> MailServer, Unlogged => MailServerCalls;
        get_mail_server(GetMailServerRequest) -> MailServer, Unlogged, ReadOnly => MailServerCalls;
        test_mail_server(TestMailServerRequest) -> TestMailServerResponse, Unlogged => MailServerCalls;
        delete_mail_server(DeleteMailServerRequest) -> MailServer, Unlogged => MailServerCalls;
        list_reports(ListReportsRequest) -> ListReportsResponse, Unlogged, ReadOnly;
        get_report(ReportRequest) -> Report, Unlogged, ReadOnly;
        answer_report(AnswerReportRequest) -> ReportAnswer, Query, ReadOnly;
        export_report(ExportReportRequest) -> ReportWorkbook, Export, ReadOnly;
        save_report(SaveReportRequest) -> Report, Unlogged;
        delete_report(ReportRequest) -> Report, Unlogged;
        invite_user(InviteUserRequest) -> CreateTokenResponse, Unlogged;
        set_identity_provider(SetIdentityProviderRequest) -> IdentityProvider, Unlogged, OwnRetries;
        get_identity_provider(GetIdentityProviderRequest) -> IdentityProvider, Unlogged, ReadOnly;
        delete_identity_provider(DeleteIdentityProviderRequest) -> DeleteIdentityProviderResponse, Unlogged, OwnRetries;
        create_connector(CreateConnectorRequest) -> Connector, Unlogged, OwnRetries;
        describe_sources(DescribeSourcesRequest) -> DescribeSourcesResponse, Unlogged, ReadOnly;
        connect_source(ConnectSourceRequest) -> ConnectSourceResponse, Unlogged;
        update_connector(UpdateConnectorRequest) -> Connector, Unlogged, OwnRetries;
        change_credentials(ChangeCredentialsRequest) -> Connector, Unlogged;
        list_connectors(ListConnectorsRequest) -> ListConnectorsResponse, Unlogged, ReadOnly;
        get_connector(GetConnectorRequest) -> Connector, Unlogged, ReadOnly;
        test_connector(TestConnectorRequest) -> TestConnectorResponse, Unlogged;
        list_marts(ListMartsRequest) -> ListMartsResponse, Unlogged, ReadOnly;
        rebuild_mart(RebuildMartRequest) -> Mart, Unlogged;
        explain(ExplainRequest) -> ExplainResponse, Query, ReadOnly;
        explain_query(ExplainQueryRequest) -> ExplainResponse, Query, ReadOnly;
        list_metrics(ListMetricsRequest) -> ListMetricsResponse, Unlogged, ReadOnly;
        get_metric(GetMetricRequest) -> GetMetricResponse, Unlogged, ReadOnly;
        save_metric(SaveMetricRequest) -> SavedMetric, Unlogged;
        delete_metric(GetMetricRequest) -> SavedMetric, Unlogged;
        configure_calendar(ConfigureCalendarRequest) -> TenantCalendar, Unlogged;
        explain_metric_change(ExplainMetricChangeRequest) -> MetricChange, Query, ReadOnly;
        compare_metric(CompareMetricRequest) -> MetricComparison, Query, ReadOnly;
        configure_rates(ConfigureRatesRequest) -> ConfigureRatesResponse, Unlogged, OwnRetries;
        configure_pack(ConfigurePackRequest) -> ConfigurePackResponse, Unlogged, OwnRetries;
        close_month(CloseMonthRequest) -> Closing, Query, OwnRetries;
        list_closings(ListClosingsRequest) -> ListClosingsResponse, Query, ReadOnly;
        reopen_month(ReopenMonthRequest) -> ReopenMonthResponse, Unlogged, OwnRetries;
        plan_connector(PlanConnectorRequest) -> PlanConnectorResponse, Unlogged;
        discover_connector(DiscoverConnectorRequest) -> DiscoverConnectorResponse, Unlogged;
        pause_connector(PauseConnectorRequest) -> Connector, Unlogged, OwnRetries;
        resume_connector(ResumeConnectorRequest) -> Connector, Unlogged, OwnRetries;
        reset_connector(ResetConnectorRequest) -> Connector, Unlogged, OwnRetries;
        clear_broken(ClearBrokenRequest) -> Connector, Unlogged, OwnRetries;
        delete_connector(DeleteConnectorRequest) -> DeleteConnectorResponse, Unlogged, OwnRetries;
        list_models(ListModelsRequest) -> ListModelsResponse, Unlogged, ReadOnly;
        start_run(StartRunRequest) -> StartRunResponse, Unlogged, OwnRetries;
        get_run(GetRunRequest) -> IngestionRun, Unlogged, ReadOnly;
        list_runs(ListRunsRequest) -> ListRunsResponse, Unlogged, ReadOnly;
        cancel_run(CancelRunRequest) -> IngestionRun, Unlogged, OwnRetries;
        get_pack(GetPackRequest) -> GetPackResponse, Unlogged, ReadOnly;
        load_pack(LoadPackRequest) -> LoadPackResponse, Unlogged, OwnRetries;
        list_packs(ListPacksRequest) -> ListPacksResponse, Unlogged, ReadOnly;
        pin_pack(PinPackRequest) -> PinPackResponse, Unlogged, OwnRetries;
        plan_pack(PlanPackRequest) -> PlanPackResponse, Unlogged;
        infer_pack(InferPackRequest) -> InferPackResponse, Query;
        get_pack_drift(GetPackDriftRequest) -> GetPackDriftResponse, Query, ReadOnly;
        list_tables(ListTablesRequest) -> ListTablesResponse, Unlogged, ReadOnly;
        describe_table(DescribeTableRequest) -> DescribeTableResponse, Unlogged, ReadOnly;
        verify_table(VerifyTableRequest) -> VerifyTableResponse, Unlogged;
        rebuild_table(RebuildTableRequest) -> TableRebuild, Unlogged, OwnRetries;
        list_deleted_tables(ListDeletedTablesRequest) -> ListDeletedTablesResponse, Unlogged, ReadOnly;
        undelete_table(UndeleteTableRequest) -> UndeleteTableResponse, Unlogged;
        list_operations(ListOperationsRequest) -> ListOperationsResponse, Unlogged, ReadOnly;
        compact_table(CompactTableRequest) -> CompactTableResponse, Unlogged, OwnRetries;
        list_quality_scores(ListQualityScoresRequest) -> ListQualityScoresResponse, Unlogged, ReadOnly;
        list_quality_results(ListQualityResultsRequest) -> ListQualityResultsResponse, Query, ReadOnly;
        dismiss_alerts(DismissAlertsRequest) -> DismissAlertsResponse, Unlogged;
        list_open_alerts(ListOpenAlertsRequest) -> ListAlertsResponse, Unlogged, ReadOnly;
        list_alerts(ListAlertsRequest) -> ListAlertsResponse, Unlogged, ReadOnly;
        set_schedule(SetScheduleRequest) -> Schedule, Unlogged, OwnRetries;
        list_schedules(ListSchedulesRequest) -> ListSchedulesResponse, Unlogged, ReadOnly;
        clear_schedule(ClearScheduleRequest) -> ClearScheduleResponse, Unlogged, OwnRetries;
        create_webhook(CreateWebhookRequest) -> CreateWebhookResponse, Unlogged, OwnRetries;
        list_webhooks(ListWebhooksRequest) -> ListWebhooksResponse, Unlogged, ReadOnly;
        update_webhook(UpdateWebhookRequest) -> Webhook, Unlogged, OwnRetries;
        delete_webhook(DeleteWebhookRequest) -> DeleteWebhookResponse, Unlogged, OwnRetries;
        test_webhook(TestWebhookRequest) -> TestWebhookResponse, Unlogged;
        create_sink(CreateSinkRequest) -> Sink, Export, OwnRetries;
        list_sinks(ListSinksRequest) -> ListSinksResponse, Unlogged, ReadOnly;
        delete_sink(DeleteSinkRequest) -> DeleteSinkResponse, Unlogged, OwnRetries;
        list_lance_datasets(ListLanceDatasetsRequest) -> ListLanceDatasetsResponse, Unlogged, ReadOnly;
        publish_lance_datasets(PublishLanceDatasetsRequest) -> ListLanceDatasetsResponse, Unlogged;
        list_dead_letters(ListDeadLettersRequest) -> ListDeadLettersResponse, Query, ReadOnly;
        group_dead_letters(GroupDeadLettersRequest) -> GroupDeadLettersResponse, Query, ReadOnly;
        get_dead_letter(GetDeadLetterRequest) -> DeadLetter, Query, ReadOnly;
        replay_dead_letters(ReplayDeadLettersRequest) -> ReplayDeadLettersResponse, Unlogged, OwnRetries;
        dismiss_dead_letters(DismissDeadLettersRequest) -> DismissDeadLettersResponse, Unlogged;
        walk_lineage(WalkLineageRequest) -> WalkLineageResponse, Unlogged, ReadOnly;
        list_audit(ListAuditRequest) -> ListAuditResponse, Unlogged, ReadOnly;
        list_access_log(ListAccessLogRequest) -> ListAccessLogResponse, Query, ReadOnly;
        list_queries(ListQueriesRequest) -> ListQueriesResponse, Unlogged, ReadOnly;
        cancel_query(CancelQueryRequest) -> CancelQueryResponse, Unlogged;
        set_plan(SetPlanRequest) -> Plan, Unlogged, OwnRetries;
        list_plans(ListPlansRequest) -> ListPlansResponse, Unlogged, ReadOnly;
        delete_plan(DeletePlanRequest) -> DeletePlanResponse, Unlogged, OwnRetries;
        get_tenant_usage(GetTenantUsageRequest) -> TenantUsage, Unlogged, ReadOnly;
        create_backup(CreateBackupRequest) -> Backup, Unlogged;
        list_backups(ListBackupsRequest) -> ListBackupsResponse, Unlogged, ReadOnly;
        get_scrub(GetScrubRequest) -> ScrubStatus, Unlogged, ReadOnly;
        reseal_secrets(ResealSecretsRequest) -> ResealSecretsResponse, Unlogged;
        verify_key_copy(VerifyKeyCopyRequest) -> VerifyKeyCopyResponse, Unlogged;
        publish_tables(PublishTablesRequest) -> PublishTablesResponse, Unlogged;
        get_lifecycle_policy(GetLifecyclePolicyRequest) -> LifecyclePolicy, Unlogged, ReadOnly;
        update_lifecycle_policy(UpdateLifecyclePolicyRequest) -> LifecyclePolicy, Unlogged;
        expire_data(ExpireDataRequest) -> ExpireDataResponse, Unlogged;
        tier_files(TierFilesRequest) -> TierFilesResponse, Unlogged;
        get_storage_cost(GetStorageCostRequest) -> StorageCost, Unlogged, ReadOnly;
        create_hold(CreateHoldRequest) -> Hold, Unlogged, OwnRetries;
        list_holds(ListHoldsRequest) -> ListHoldsResponse, Unlogged, ReadOnly;
        release_hold(ReleaseHoldRequest) -> ReleaseHoldResponse, Unlogged, OwnRetries;
        plan_subject_erasure(PlanSubjectErasureRequest) -> SubjectErasurePlan, Query;
        start_subject_erasure(StartSubjectErasureRequest) -> SubjectErasure, Unlogged;
        get_subject_erasure(SubjectErasureRequest) -> SubjectErasure, Unlogged, ReadOnly;
        list_subject_erasures(ListSubjectErasuresRequest) -> ListSubjectErasuresResponse, Unlogged, ReadOnly;
        get_erasure_certificate(GetErasureCertificateRequest) -> ErasureCertificate, Unlogged, ReadOnly;
        lift_subject_erasure(SubjectErasureRequest) -> SubjectErasure, Unlogged;
        release_backup(ReleaseBackupRequest) -> ReleaseBackupResponse, Unlogged;
    }
    streams {
        answer_question(AnswerQuestionRequest) -> AnswerQuestionStream of Answer, Query, ReadOnly;
        alter_table(AlterTableRequest) -> AlterTableStream of AlterTableResponse, Query;
        diff_pack(DiffPackRequest) -> DiffPackStream of DiffPackProgress, Query;
        verify_table_from_bronze(VerifyTableFromBronzeRequest) -> VerifyTableFromBronzeStream of VerifyTableProgress, Query;
        repair_table(RepairTableRequest) -> RepairTableStream of RepairTableResponse, Unlogged;
        verify_connector(VerifyConnectorRequest) -> VerifyConnectorStream of SourceComparison, Query;
        verify_backup(VerifyBackupRequest) -> VerifyBackupStream of BackupVerification, Unlogged;
        run_scrub(RunScrubRequest) -> RunScrubStream of ScrubPass, Unlogged;
        apply_fleet(ApplyFleetRequest) -> ApplyFleetStream of FleetProgress, Query;
        export_tenant_data(ExportTenantDataRequest) -> ExportTenantDataStream of TenantDataChunk, Export;
        export_backup(ExportBackupRequest) -> ExportBackupStream of BackupChunk, Export;
        undo_operation(UndoOperationRequest) -> UndoOperationStream of UndoOperationResponse, Query;
        sync_connector(SyncConnectorRequest) -> SyncConnectorStream of SyncProgress, Unlogged, OwnRetries;
        follow_run(FollowRunRequest) -> FollowRunStream of RunProgress, Unlogged, ReadOnly;
    }
    uploads {
        upload_file(UploadFileRequest) -> UploadFileResponse, Unlogged;
    }
}
