//! The kinds of alerts that a webhook can select.

use lakewright_proto::{Error, invalid};
use lakewright_storage::nearest::suggestion;

/// The test of the manual's reference pages compares these with the kinds that are raised.
const KINDS: &str = "\
    absence_refused alerts_dismissed anomaly_missing anomaly_nulls anomaly_rejects \
    anomaly_scale anomaly_values anomaly_volume archive_failed backup_differs backup_new \
    backup_old bad_archive bad_avro bad_binary bad_compression bad_document bad_encoding bad_header bad_json \
    bad_parquet bad_total bad_workbook catalog_differs clock_agrees clock_differs \
    clock_jumped clock_settled column_missing connector_broken \
    content_skipped day_unfinished deletions_forgotten delivery_held embedding_refused \
    encoding_changed file_ledger_full file_ledger_lost \
    file_limit_exceeded file_outdated file_set_aside \
    file_skipped file_unreadable file_vanished files_read_again folder_differs \
    footer_passed freshness freshness_restored glue_optimizer_removed glue_optimizer_unchecked \
    glue_table_changed header_guessed index_caught_up index_late index_merge_failed \
    index_recall index_recall_restored key_duplicated key_exported key_not_exported \
    key_repeated key_scope_changed lake_away lake_back lake_copied \
    lake_declared lance_failed ledger_residue line_completed lineage_dropped lists_nested \
    mail_failed mail_restored \
    mart_check_failed mart_differs mart_failed metric_check_failed metric_restated \
    metric_restored midnight_ambiguous midnight_read_as_date mixed_binary names_missing \
    no_records node_back node_dead object_damaged object_lost \
    object_repaired object_unreadable page_skipped policy_broken policy_restored \
    publish_stalled publish_withdrawn quoted_lines rates_outdated rates_restored rebuild_failed \
    rebuild_incomplete rebuild_rejected record_refused records_misrouted records_set_aside \
    restore_incomplete rollback_failed rows_expiring run_failed schedule_failed schema_changed \
    schema_mismatch sink_failed sink_restored sink_unindexed slot_lost source_gap \
    source_refused source_restored source_unavailable stream_unknown \
    title_passed upgrade_incomplete values_unreadable wal_retained watch \
    webhook_gone webhook_test";

/// Fails for a kind that no alert has, unless it is among those that are `stored`.
pub(crate) fn require_known(kinds: &[String], stored: &[String]) -> Result<(), Error> {
    let available: Vec<&str> = KINDS.split(' ').collect();
    match kinds.iter().find(|kind| !available.contains(&kind.as_str()) && !stored.contains(kind)) {
        Some(kind) => {
            Err(invalid(format!("unknown alert kind {kind:?}{}", suggestion(kind, &available))))
        }
        None => Ok(()),
    }
}
