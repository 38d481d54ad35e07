//! Requires every kind of catalog record to be exported, or declared as something else.

use std::collections::BTreeSet;

use lakewright_catalog::keyspace::SPACES;

/// The key spaces that hold configuration, and the code that exports each.
const EXPORTED: &[(&str, &str)] = &[
    ("access_rules", "kinds/access.rs"),
    ("bookmarks", "kinds/questions.rs"),
    ("connectors", "kinds/connectors.rs"),
    ("identity_providers", "kinds/provider.rs"),
    ("lifecycle_policies", "kinds/retention.rs"),
    ("mail_servers", "kinds/mail.rs"),
    ("mailings", "kinds/questions.rs"),
    ("pack_pins", "definitions"),
    ("packs", "definitions"),
    ("schedules", "kinds/schedules.rs"),
    ("secrets", "secrets.rs"),
    ("sinks", "kinds/sinks.rs"),
    ("table_records", "definitions/tables.rs"),
    ("tenants", "kinds/settings.rs"),
    ("token_limits", "kinds/settings.rs"),
    ("users", "kinds/users.rs"),
    ("watches", "kinds/questions.rs"),
    ("webhooks", "kinds/webhooks.rs"),
];

/// The other key spaces, with the reason why files must not set them.
const NOT_CONFIGURATION: &[(&str, &str)] = &[
    (
        "they belong to the cluster",
        "cluster sites nodes join_tokens plans archive_files stale_records replaced_archive_files \
         reader_pins backup_pins answers recent_answers answer_expiry quotas erasures",
    ),
    (
        "they are credentials",
        "tokens token_ids token_details token_children passwords external_accounts",
    ),
    (
        "they are derived from other records",
        "tenant_slugs user_emails connector_names counts table_ids",
    ),
    (
        "they are legal decisions, which a revert must not undo",
        "holds closings subject_erasures erased_keys rewritten_files erasure_counters banned_files \
         renamings",
    ),
    (
        "they are data",
        "tables files deletion_vectors index_runs replaced_runs manifests ended_files ended_vectors \
         dropped_tables deleted_tables buckets dropped table_record_versions \
         row_numbers sequence_counters expiries expired_ranges file_tiers packed damages \
         table_lineages",
    ),
    (
        "they are the progress of work",
        "shards source_shards open_runs stream_reads shards_read run_profiles stream_states queue \
         rebuild_stages checked_months open_operations suspect_inputs conditions lineage_queues lineage_events \
         publications audit_tallies access_tallies configuration_locks applied_resources loading_tables load_spans \
         mail_requests",
    ),
    (
        "they are history",
        "runs quiet_runs past_runs histories bronze_commits offsets replays operation_runs \
         withdrawals deliveries late_deliveries dismissals silver_commits gold_builds \
         lookup_commits arrivals standings index_probes table_events operations view_versions \
         past_rates former_names audit audit_of audit_counts audit_days access_days access_periods alerts \
         applied_configurations final_usages alert_counts",
    ),
];

#[test]
fn every_key_space_is_exported_or_is_not_configuration() {
    let others = NOT_CONFIGURATION.iter().flat_map(|(_, names)| names.split_whitespace());
    let mut listed = Vec::from_iter(EXPORTED.iter().map(|(name, _)| *name).chain(others));
    let spaces = BTreeSet::from_iter(SPACES.iter().map(|space| space.name));
    let new = Vec::from_iter(spaces.iter().filter(|name| !listed.contains(name)));
    assert!(new.is_empty(), "export {new:?}, or add them to NOT_CONFIGURATION");
    listed.sort_unstable();
    assert_eq!(listed, Vec::from_iter(spaces), "a name is repeated, or is that of no space");
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src/configuration");
    for (name, code) in EXPORTED {
        assert!(folder.join(code).exists(), "{code} does not export {name}");
    }
}
