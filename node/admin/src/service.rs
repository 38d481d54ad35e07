//! Routes each call of the admin API to the handler of its area.

mod dispatch;
mod handlers;
mod servers;

use std::sync::Arc;

use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::services::in_progress::Work;
use lakewright_api::admin as pb;
use lakewright_proto::{Error, async_impl};
use tonic::{Request, Response, Status, Streaming};

use self::dispatch::{calls, run};
pub use self::handlers::AdminService;
use crate::call_log::{Access, Origin, origin};
use crate::error_details;
use crate::follow::Responses;

/// Maximum concurrent verifications and pack diffs. Each can use several hundred MiB.
const MAX_VERIFICATIONS: usize = 2;
/// Maximum concurrent exports of data.
const MAX_EXPORTS: usize = 2;

/// What distinguishes a call from those that [`crate::retries::Retries::once`] runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mark {
    /// It changes nothing, and a preview may make it.
    ReadOnly,
    /// Its handler honours `request_id`.
    OwnRetries,
}

impl AdminService {
    /// Limits a preview to the calls that are declared [`Mark::ReadOnly`].
    fn admit_call(&self, by: Option<&Origin>, call: &str, marks: &[Mark]) -> Result<(), Error> {
        match by {
            Some((by, ..)) if !marks.contains(&Mark::ReadOnly) => {
                self.base.denials().audit(by, call, by.refuse_preview())
            }
            _ => Ok(()),
        }
    }
}

fn detailed<T: Send + 'static>(responses: Responses<T>) -> BoxStream<'static, Result<T, Status>> {
    responses.map_err(error_details::complete).boxed()
}

calls! {
    answers {
        cluster.get_node(GetNodeRequest) -> Node, Unlogged, ReadOnly;
        cluster.get_cluster(GetClusterRequest) -> Cluster, Unlogged, ReadOnly;
        cluster.check_clock(CheckClockRequest) -> ClockStatus, Unlogged;
        cluster.check_place(CheckPlaceRequest) -> PlaceStatus, Unlogged;
        cluster.create_join_token(CreateJoinTokenRequest) -> CreateJoinTokenResponse, Unlogged, OwnRetries;
        cluster.set_member_state(SetMemberStateRequest) -> Member, Unlogged, OwnRetries;
        cluster.get_scrub(GetScrubRequest) -> ScrubStatus, Unlogged, ReadOnly;
        cluster.reseal_secrets(ResealSecretsRequest) -> ResealSecretsResponse, Unlogged;
        cluster.verify_key_copy(VerifyKeyCopyRequest) -> VerifyKeyCopyResponse, Unlogged;

        deletion.delete(DeleteRequest) -> DeleteResponse, Unlogged, OwnRetries;

        tenants.create_tenant(CreateTenantRequest) -> Tenant, Unlogged, OwnRetries;
        tenants.get_tenant_storage(GetTenantStorageRequest) -> TenantStorage, Unlogged, ReadOnly;
        tenants.get_tenant(GetTenantRequest) -> Tenant, Unlogged, ReadOnly;
        tenants.list_tenants(ListTenantsRequest) -> ListTenantsResponse, Unlogged, ReadOnly;
        tenants.update_tenant(UpdateTenantRequest) -> Tenant, Unlogged, OwnRetries;
        tenants.suspend_tenant(SuspendTenantRequest) -> Tenant, Unlogged, OwnRetries;
        tenants.set_plan(SetPlanRequest) -> Plan, Unlogged, OwnRetries;
        tenants.list_plans(ListPlansRequest) -> ListPlansResponse, Unlogged, ReadOnly;
        tenants.delete_plan(DeletePlanRequest) -> DeletePlanResponse, Unlogged, OwnRetries;
        tenants.get_tenant_usage(GetTenantUsageRequest) -> TenantUsage, Unlogged, ReadOnly;

        users.create_user(CreateUserRequest) -> User, Unlogged, OwnRetries;
        users.get_caller(GetCallerRequest) -> GetCallerResponse, Unlogged, ReadOnly;
        users.get_user(GetUserRequest) -> User, Unlogged, ReadOnly;
        users.list_users(ListUsersRequest) -> ListUsersResponse, Unlogged, ReadOnly;
        users.update_user(UpdateUserRequest) -> User, Unlogged, OwnRetries;

        grants.change_access(ChangeAccessRequest) -> ChangeAccessResponse, Unlogged;
        grants.list_access_rules(ListAccessRulesRequest) -> ListAccessRulesResponse, Unlogged, ReadOnly;
        grants.get_user_access(GetUserAccessRequest) -> UserAccess, Unlogged, ReadOnly;
        grants.list_table_rules(ListTableRulesRequest) -> ListTableRulesResponse, Unlogged, ReadOnly;
        grants.list_table_readers(ListTableReadersRequest) -> ListTableReadersResponse, Unlogged, ReadOnly;

        configuration.export_configuration(ExportConfigurationRequest) -> ExportConfigurationResponse, Unlogged, ReadOnly;
        configuration.apply_configuration(ApplyConfigurationRequest) -> ApplyConfigurationResponse, Query;

        fleet.list_fleet(ListFleetRequest) -> ListFleetResponse, Unlogged, ReadOnly;

        identity.create_token(CreateTokenRequest) -> CreateTokenResponse, Unlogged, OwnRetries;
        identity.start_preview(StartPreviewRequest) -> CreateTokenResponse, Unlogged;
        identity.list_tokens(ListTokensRequest) -> ListTokensResponse, Unlogged, ReadOnly;
        identity.revoke_token(RevokeTokenRequest) -> Token, Unlogged, OwnRetries;
        identity.get_token_limit(GetTokenLimitRequest) -> TokenLimit, Unlogged, ReadOnly;
        identity.set_token_limit(SetTokenLimitRequest) -> TokenLimit, Unlogged, OwnRetries;
        identity.approve_sign_in(ApproveSignInRequest) -> ApproveSignInResponse, Unlogged;
        identity.invite_user(InviteUserRequest) -> CreateTokenResponse, Unlogged;
        identity.set_identity_provider(SetIdentityProviderRequest) -> IdentityProvider, Unlogged, OwnRetries;
        identity.get_identity_provider(GetIdentityProviderRequest) -> IdentityProvider, Unlogged, ReadOnly;
        identity.delete_identity_provider(DeleteIdentityProviderRequest) -> DeleteIdentityProviderResponse, Unlogged, OwnRetries;

        bookmarks.save_bookmark(SaveBookmarkRequest) -> Bookmark, Unlogged;
        bookmarks.get_bookmark(BookmarkRequest) -> Bookmark, Unlogged, ReadOnly;
        bookmarks.list_bookmarks(ListBookmarksRequest) -> ListBookmarksResponse, Unlogged, ReadOnly;
        bookmarks.delete_bookmark(BookmarkRequest) -> Bookmark, Unlogged;

        watches.set_watch(SetWatchRequest) -> WatchStatus, Unlogged;
        watches.get_watch(BookmarkRequest) -> WatchStatus, Unlogged, ReadOnly;

        mailings.set_mailing(SetMailingRequest) -> Mailing, Unlogged;
        mailings.list_mailings(ListMailingsRequest) -> ListMailingsResponse, Unlogged, ReadOnly;
        mailings.send_mailing(MailingRequest) -> Mailing, Unlogged;
        mailings.delete_mailing(MailingRequest) -> Mailing, Unlogged;

        mail_server.set_mail_server(SetMailServerRequest) -> MailServer, Unlogged;
        mail_server.get_mail_server(GetMailServerRequest) -> MailServer, Unlogged, ReadOnly;
        mail_server.test_mail_server(TestMailServerRequest) -> TestMailServerResponse, Unlogged;
        mail_server.delete_mail_server(DeleteMailServerRequest) -> MailServer, Unlogged;

        reports.list_reports(ListReportsRequest) -> ListReportsResponse, Unlogged, ReadOnly;
        reports.get_report(ReportRequest) -> Report, Unlogged, ReadOnly;
        reports.answer_report(AnswerReportRequest) -> ReportAnswer, Query, ReadOnly;
        reports.export_report(ExportReportRequest) -> ReportWorkbook, Export, ReadOnly;
        reports.save_report(SaveReportRequest) -> Report, Unlogged;
        reports.delete_report(ReportRequest) -> Report, Unlogged;
        reports.compare_metric(CompareMetricRequest) -> MetricComparison, Query, ReadOnly;

        connectors.create_connector(CreateConnectorRequest) -> Connector, Unlogged, OwnRetries;
        connectors.update_connector(UpdateConnectorRequest) -> Connector, Unlogged, OwnRetries;
        connectors.change_credentials(ChangeCredentialsRequest) -> Connector, Unlogged;
        connectors.list_connectors(ListConnectorsRequest) -> ListConnectorsResponse, Unlogged, ReadOnly;
        connectors.get_connector(GetConnectorRequest) -> Connector, Unlogged, ReadOnly;
        connectors.test_connector(TestConnectorRequest) -> TestConnectorResponse, Unlogged;
        connectors.plan_connector(PlanConnectorRequest) -> PlanConnectorResponse, Unlogged;
        connectors.discover_connector(DiscoverConnectorRequest) -> DiscoverConnectorResponse, Unlogged;
        connectors.pause_connector(PauseConnectorRequest) -> Connector, Unlogged, OwnRetries;
        connectors.resume_connector(ResumeConnectorRequest) -> Connector, Unlogged, OwnRetries;
        connectors.reset_connector(ResetConnectorRequest) -> Connector, Unlogged, OwnRetries;
        connectors.clear_broken(ClearBrokenRequest) -> Connector, Unlogged, OwnRetries;
        connectors.delete_connector(DeleteConnectorRequest) -> DeleteConnectorResponse, Unlogged, OwnRetries;
        connectors.start_run(StartRunRequest) -> StartRunResponse, Unlogged, OwnRetries;
        connectors.get_run(GetRunRequest) -> IngestionRun, Unlogged, ReadOnly;
        connectors.list_runs(ListRunsRequest) -> ListRunsResponse, Unlogged, ReadOnly;
        connectors.cancel_run(CancelRunRequest) -> IngestionRun, Unlogged, OwnRetries;
        connectors.set_schedule(SetScheduleRequest) -> Schedule, Unlogged, OwnRetries;
        connectors.list_schedules(ListSchedulesRequest) -> ListSchedulesResponse, Unlogged, ReadOnly;
        connectors.clear_schedule(ClearScheduleRequest) -> ClearScheduleResponse, Unlogged, OwnRetries;

        connect.describe_sources(DescribeSourcesRequest) -> DescribeSourcesResponse, Unlogged, ReadOnly;
        connect.connect_source(ConnectSourceRequest) -> ConnectSourceResponse, Unlogged;

        marts.list_marts(ListMartsRequest) -> ListMartsResponse, Unlogged, ReadOnly;
        marts.rebuild_mart(RebuildMartRequest) -> Mart, Unlogged;

        explain.explain(ExplainRequest) -> ExplainResponse, Query, ReadOnly;
        explain.explain_query(ExplainQueryRequest) -> ExplainResponse, Query, ReadOnly;
        explain.walk_lineage(WalkLineageRequest) -> WalkLineageResponse, Unlogged, ReadOnly;

        metrics.list_metrics(ListMetricsRequest) -> ListMetricsResponse, Unlogged, ReadOnly;
        metrics.get_metric(GetMetricRequest) -> GetMetricResponse, Unlogged, ReadOnly;
        metrics.explain_metric_change(ExplainMetricChangeRequest) -> MetricChange, Query, ReadOnly;
        metrics.close_month(CloseMonthRequest) -> Closing, Query, OwnRetries;
        metrics.list_closings(ListClosingsRequest) -> ListClosingsResponse, Query, ReadOnly;
        metrics.reopen_month(ReopenMonthRequest) -> ReopenMonthResponse, Unlogged, OwnRetries;

        packs.save_metric(SaveMetricRequest) -> SavedMetric, Unlogged;
        packs.delete_metric(GetMetricRequest) -> SavedMetric, Unlogged;
        packs.configure_calendar(ConfigureCalendarRequest) -> TenantCalendar, Unlogged;
        packs.configure_pack(ConfigurePackRequest) -> ConfigurePackResponse, Unlogged, OwnRetries;
        packs.get_pack(GetPackRequest) -> GetPackResponse, Unlogged, ReadOnly;
        packs.load_pack(LoadPackRequest) -> LoadPackResponse, Unlogged, OwnRetries;
        packs.list_packs(ListPacksRequest) -> ListPacksResponse, Unlogged, ReadOnly;
        packs.pin_pack(PinPackRequest) -> PinPackResponse, Unlogged, OwnRetries;
        packs.plan_pack(PlanPackRequest) -> PlanPackResponse, Unlogged;
        packs.infer_pack(InferPackRequest) -> InferPackResponse, Query;
        packs.get_pack_drift(GetPackDriftRequest) -> GetPackDriftResponse, Query, ReadOnly;

        rates.configure_rates(ConfigureRatesRequest) -> ConfigureRatesResponse, Unlogged, OwnRetries;

        models.list_models(ListModelsRequest) -> ListModelsResponse, Unlogged, ReadOnly;

        tables.list_tables(ListTablesRequest) -> ListTablesResponse, Unlogged, ReadOnly;
        tables.describe_table(DescribeTableRequest) -> DescribeTableResponse, Unlogged, ReadOnly;
        tables.rebuild_table(RebuildTableRequest) -> TableRebuild, Unlogged, OwnRetries;
        tables.compact_table(CompactTableRequest) -> CompactTableResponse, Unlogged, OwnRetries;

        verify.verify_table(VerifyTableRequest) -> VerifyTableResponse, Unlogged;

        undelete.list_deleted_tables(ListDeletedTablesRequest) -> ListDeletedTablesResponse, Unlogged, ReadOnly;
        undelete.undelete_table(UndeleteTableRequest) -> UndeleteTableResponse, Unlogged;

        undo.list_operations(ListOperationsRequest) -> ListOperationsResponse, Unlogged, ReadOnly;

        quality.list_quality_scores(ListQualityScoresRequest) -> ListQualityScoresResponse, Unlogged, ReadOnly;
        quality.list_quality_results(ListQualityResultsRequest) -> ListQualityResultsResponse, Query, ReadOnly;

        alerts.dismiss_alerts(DismissAlertsRequest) -> DismissAlertsResponse, Unlogged;
        alerts.list_open_alerts(ListOpenAlertsRequest) -> ListAlertsResponse, Unlogged, ReadOnly;
        alerts.list_alerts(ListAlertsRequest) -> ListAlertsResponse, Unlogged, ReadOnly;

        webhooks.create_webhook(CreateWebhookRequest) -> CreateWebhookResponse, Unlogged, OwnRetries;
        webhooks.list_webhooks(ListWebhooksRequest) -> ListWebhooksResponse, Unlogged, ReadOnly;
        webhooks.update_webhook(UpdateWebhookRequest) -> Webhook, Unlogged, OwnRetries;
        webhooks.delete_webhook(DeleteWebhookRequest) -> DeleteWebhookResponse, Unlogged, OwnRetries;
        webhooks.test_webhook(TestWebhookRequest) -> TestWebhookResponse, Unlogged;

        sinks.create_sink(CreateSinkRequest) -> Sink, Export, OwnRetries;
        sinks.list_sinks(ListSinksRequest) -> ListSinksResponse, Unlogged, ReadOnly;
        sinks.delete_sink(DeleteSinkRequest) -> DeleteSinkResponse, Unlogged, OwnRetries;

        lake.list_lance_datasets(ListLanceDatasetsRequest) -> ListLanceDatasetsResponse, Unlogged, ReadOnly;
        lake.publish_lance_datasets(PublishLanceDatasetsRequest) -> ListLanceDatasetsResponse, Unlogged;
        lake.publish_tables(PublishTablesRequest) -> PublishTablesResponse, Unlogged;
        lake.get_lifecycle_policy(GetLifecyclePolicyRequest) -> LifecyclePolicy, Unlogged, ReadOnly;
        lake.update_lifecycle_policy(UpdateLifecyclePolicyRequest) -> LifecyclePolicy, Unlogged;
        lake.expire_data(ExpireDataRequest) -> ExpireDataResponse, Unlogged;
        lake.tier_files(TierFilesRequest) -> TierFilesResponse, Unlogged;
        lake.get_storage_cost(GetStorageCostRequest) -> StorageCost, Unlogged, ReadOnly;
        lake.create_hold(CreateHoldRequest) -> Hold, Unlogged, OwnRetries;
        lake.list_holds(ListHoldsRequest) -> ListHoldsResponse, Unlogged, ReadOnly;
        lake.release_hold(ReleaseHoldRequest) -> ReleaseHoldResponse, Unlogged, OwnRetries;
        lake.plan_subject_erasure(PlanSubjectErasureRequest) -> SubjectErasurePlan, Query;
        lake.start_subject_erasure(StartSubjectErasureRequest) -> SubjectErasure, Unlogged;
        lake.get_subject_erasure(SubjectErasureRequest) -> SubjectErasure, Unlogged, ReadOnly;
        lake.list_subject_erasures(ListSubjectErasuresRequest) -> ListSubjectErasuresResponse, Unlogged, ReadOnly;
        lake.get_erasure_certificate(GetErasureCertificateRequest) -> ErasureCertificate, Unlogged, ReadOnly;
        lake.lift_subject_erasure(SubjectErasureRequest) -> SubjectErasure, Unlogged;

        dead_letters.list_dead_letters(ListDeadLettersRequest) -> ListDeadLettersResponse, Query, ReadOnly;
        dead_letters.group_dead_letters(GroupDeadLettersRequest) -> GroupDeadLettersResponse, Query, ReadOnly;
        dead_letters.get_dead_letter(GetDeadLetterRequest) -> DeadLetter, Query, ReadOnly;
        dead_letters.replay_dead_letters(ReplayDeadLettersRequest) -> ReplayDeadLettersResponse, Unlogged, OwnRetries;
        dead_letters.dismiss_dead_letters(DismissDeadLettersRequest) -> DismissDeadLettersResponse, Unlogged;

        activity.list_audit(ListAuditRequest) -> ListAuditResponse, Unlogged, ReadOnly;
        activity.list_access_log(ListAccessLogRequest) -> ListAccessLogResponse, Query, ReadOnly;
        activity.list_queries(ListQueriesRequest) -> ListQueriesResponse, Unlogged, ReadOnly;
        activity.cancel_query(CancelQueryRequest) -> CancelQueryResponse, Unlogged;

        backup.create_backup(CreateBackupRequest) -> Backup, Unlogged;
        backup.list_backups(ListBackupsRequest) -> ListBackupsResponse, Unlogged, ReadOnly;
        backup.release_backup(ReleaseBackupRequest) -> ReleaseBackupResponse, Unlogged;
    }
    streams {
        reports.answer_question(AnswerQuestionRequest) -> AnswerQuestionStream of Answer, Query, ReadOnly;
        alter.alter_table(AlterTableRequest) -> AlterTableStream of AlterTableResponse, Query;
        packs.diff_pack(DiffPackRequest) -> DiffPackStream of DiffPackProgress, Query;
        verify.verify_table_from_bronze(VerifyTableFromBronzeRequest) -> VerifyTableFromBronzeStream of VerifyTableProgress, Query;
        verify.verify_connector(VerifyConnectorRequest) -> VerifyConnectorStream of SourceComparison, Query;
        unique_keys.repair_table(RepairTableRequest) -> RepairTableStream of RepairTableResponse, Unlogged;
        backup.verify_backup(VerifyBackupRequest) -> VerifyBackupStream of BackupVerification, Unlogged;
        backup.export_backup(ExportBackupRequest) -> ExportBackupStream of BackupChunk, Export;
        cluster.run_scrub(RunScrubRequest) -> RunScrubStream of ScrubPass, Unlogged;
        fleet.apply_fleet(ApplyFleetRequest) -> ApplyFleetStream of FleetProgress, Query;
        exports.export_tenant_data(ExportTenantDataRequest) -> ExportTenantDataStream of TenantDataChunk, Export;
        undo.undo_operation(UndoOperationRequest) -> UndoOperationStream of UndoOperationResponse, Query;
        sync.sync_connector(SyncConnectorRequest) -> SyncConnectorStream of SyncProgress, Unlogged, OwnRetries;
        connectors.follow_run(FollowRunRequest) -> FollowRunStream of RunProgress, Unlogged, ReadOnly;
    }
    uploads {
        uploads.upload_file(UploadFileRequest) -> UploadFileResponse, Unlogged;
    }
}
