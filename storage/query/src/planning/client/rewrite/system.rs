//! Expands the system functions that are constants or simple expressions. They are not registered,
//! because every session copies the function registry.

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    DataType, Expr, Ident, ObjectName, Query, TableAlias, TableFactor, VisitorMut,
};
use lakewright_sql::functions::forms::from_template;

use super::catalog_types::CatalogTypes;
use super::{as_call, last, operands};

/// The optimizer would remove a call whose result is not used.
const NESTED: &str = "set_config is supported only in the outermost SELECT";
const UNSEEN: &str =
    "set_config takes effect after its statement; read the setting in the next one";

/// Returns the expression for a function with this number of arguments.
fn template(name: &str, count: usize) -> Option<&'static str> {
    Some(match (name, count) {
        ("pg_advisory_unlock_all" | "pg_stat_clear_snapshot", 0) => "''",
        ("pg_is_wal_replay_paused" | "pg_jit_available", 0) | ("pg_column_is_updatable", 3) => {
            "false"
        }
        ("pg_export_snapshot", 0) => "CAST(txid_current() AS TEXT)",
        ("pg_current_xact_id", 0) => "txid_current()",
        ("txid_current_snapshot" | "pg_current_snapshot", 0) => {
            "concat(txid_current(), ':', txid_current(), ':')"
        }
        ("pg_current_wal_lsn" | "pg_current_wal_insert_lsn" | "pg_current_wal_flush_lsn", 0) => {
            "'0/0'"
        }
        ("pg_conf_load_time", 0) => "pg_postmaster_start_time()",
        ("pg_blocking_pids", 1) => "CAST(ARRAY[] AS INT[])",
        ("pg_trigger_depth", 0) | ("pg_relation_is_updatable", 2) => "CAST(0 AS INT)",
        ("txid_current_if_assigned" | "pg_current_xact_id_if_assigned", 0)
        | ("pg_relation_filenode" | "pg_partition_root", 1) => "CAST(NULL AS BIGINT)",
        ("pg_last_wal_receive_lsn" | "pg_last_wal_replay_lsn", 0)
        | (
            "pg_relation_filepath" | "pg_get_partition_constraintdef" | "pg_get_statisticsobjdef",
            1,
        )
        | ("pg_get_function_arg_default", 2) => "CAST(NULL AS TEXT)",
        ("pg_ts_dict_is_visible" | "pg_ts_parser_is_visible" | "pg_ts_template_is_visible", 1)
        | (
            "has_foreign_data_wrapper_privilege"
            | "has_language_privilege"
            | "has_server_privilege",
            2 | 3,
        ) => "CAST(NULL AS BOOLEAN)",
        ("has_tablespace_privilege", 2 | 3) => "false",
        ("has_type_privilege", 2 | 3) => "true",
        ("pg_indexam_has_property", 2) => "($2 IN ('can_order', 'can_unique', 'can_multi_col'))",
        ("pg_index_column_has_property", 3) => "($3 IN ('asc', 'nulls_last', 'orderable'))",
        ("pg_last_xact_replay_timestamp", 0) => "CAST(NULL AS TIMESTAMPTZ)",
        (_, 1) if name.starts_with("pg_stat_get_last_") => "CAST(NULL AS TIMESTAMPTZ)",
        ("pg_stat_get_live_tuples", 1) => {
            "(SELECT __s.n_live_tup FROM pg_catalog.pg_stat_all_tables __s WHERE __s.relid = $1)"
        }
        (_, 1) if name.strip_prefix("pg_stat_get_").is_some_and(is_counter) => "CAST(0 AS BIGINT)",
        // The arguments are a type's OID and modifier.
        ("_pg_char_max_length", 2) => "CASE WHEN $1 IN (1042, 1043) THEN nullif($2, -1) - 4 END",
        ("_pg_char_octet_length", 2) => {
            "CASE WHEN $1 IN (25, 1042, 1043) THEN coalesce((nullif($2, -1) - 4) * 4, 1073741824) END"
        }
        ("_pg_numeric_precision", 2) => {
            "CASE $1 WHEN 21 THEN 16 WHEN 23 THEN 32 WHEN 20 THEN 64 WHEN 700 THEN 24 \
             WHEN 701 THEN 53 WHEN 1700 THEN (nullif($2, -1) - 4) / 65536 END"
        }
        ("_pg_numeric_precision_radix", 2) => {
            "CASE WHEN $1 IN (20, 21, 23, 700, 701) THEN 2 WHEN $1 = 1700 THEN 10 END"
        }
        ("_pg_numeric_scale", 2) => {
            "CASE WHEN $1 IN (20, 21, 23) THEN 0 WHEN $1 = 1700 THEN (nullif($2, -1) - 4) % 65536 END"
        }
        ("_pg_datetime_precision", 2) => {
            "CASE WHEN $1 = 1082 THEN 0 WHEN $1 IN (1083, 1114, 1184, 1186, 1266) THEN 6 END"
        }
        ("_pg_interval_type", 2) => "CAST(NULL AS TEXT)",
        _ => return None,
    })
}

fn is_counter(name: &str) -> bool {
    let prefixes =
        ["numscans", "tuples_", "blocks_", "dead_tuples", "db_xact_", "db_tuples_", "db_blocks_"];
    name.ends_with("_count") || prefixes.iter().any(|prefix| name.starts_with(prefix))
}

pub(crate) struct SystemFunctions<'a> {
    pub(crate) types: &'a CatalogTypes,
    /// The names that the statement has passed to `set_config` so far.
    pub(crate) assigned: Vec<String>,
    /// The number of enclosing queries.
    pub(crate) depth: usize,
}

impl SystemFunctions<'_> {
    fn expand(&self, expr: &Expr) -> Option<Expr> {
        let (name, args) = as_call(expr)?;
        let template = match (name.as_str(), args) {
            ("age", [_]) if self.is_xid(&operands(args)?[0]) => "(txid_current() - $1)",
            // `now()` is the start of the transaction.
            ("clock_timestamp" | "statement_timestamp", []) => "pg_stat_get_snapshot_timestamp()",
            // The first argument is a row of `pg_attribute`. There are no domains to resolve.
            ("_pg_truetypid" | "_pg_truetypmod", [row, _]) => {
                let column = name.replace("_pg_true", "att");
                let row = row.to_string();
                return from_template(
                    &format!("{}.{column}", row.trim_end_matches(".*")),
                    Vec::new(),
                );
            }
            _ => template(&name, args.len())?,
        };
        from_template(template, operands(args)?)
    }

    fn is_xid(&self, value: &Expr) -> bool {
        matches!(value, Expr::Cast { data_type: DataType::Custom(name, _), .. } if last(name) == "xid")
            || self.types.declared(value) == Some("xid")
    }
}

impl VisitorMut for SystemFunctions<'_> {
    /// An error message.
    type Break = &'static str;

    fn pre_visit_query(&mut self, _: &mut Query) -> ControlFlow<Self::Break> {
        self.depth += 1;
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<Self::Break> {
        self.depth -= 1;
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<Self::Break> {
        if let Some((function, [first, ..])) = as_call(expr) {
            let name = || first.to_string().to_lowercase();
            match function.as_str() {
                "set_config" if self.depth > 1 => return ControlFlow::Break(NESTED),
                "set_config" => self.assigned.push(name()),
                "current_setting" if self.assigned.contains(&name()) => {
                    return ControlFlow::Break(UNSEEN);
                }
                _ => {}
            }
        }
        if let Some(expanded) = self.expand(expr) {
            *expr = expanded;
        }
        ControlFlow::Continue(())
    }

    fn post_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<Self::Break> {
        if matches!(factor, TableFactor::Table { name, args: Some(_), .. } if last(name) == "set_config")
        {
            return ControlFlow::Break(NESTED);
        }
        if let Some(expanded) = rows(factor) {
            *factor = expanded;
        }
        ControlFlow::Continue(())
    }
}

/// Returns the subquery for a function in FROM, or turns the call into the view of its rows.
fn rows(factor: &mut TableFactor) -> Option<TableFactor> {
    let TableFactor::Table { name, args, alias, with_ordinality: false, .. } = factor else {
        return None;
    };
    let values = operands(&args.as_ref()?.args)?;
    let function = last(name);
    let table_alias = alias.clone().unwrap_or_else(|| TableAlias {
        explicit: true,
        name: Ident::new(&function),
        columns: Vec::new(),
        at: None,
    });
    let query = match (function.as_str(), values.len()) {
        (
            "pg_show_all_settings"
            | "pg_available_extensions"
            | "pg_available_extension_versions"
            | "pg_timezone_names"
            | "pg_timezone_abbrevs",
            0,
        ) => {
            let view = Ident::new(function.replace("show_all_", ""));
            *name = ObjectName::from(vec![Ident::new("pg_catalog"), view]);
            *args = None;
            *alias = Some(table_alias);
            return None;
        }
        ("pg_options_to_table", 1) => "(SELECT split_part(__o, '=', 1) AS option_name, \
             substr(__o, strpos(__o, '=') + 1) AS option_value FROM unnest($1) AS __options(__o))"
            .to_owned(),
        (other, count) => format!("(SELECT {} AS {})", template(other, count)?, table_alias.name),
    };
    let Expr::Subquery(subquery) = from_template(&query, values)? else { return None };
    Some(TableFactor::Derived { lateral: false, subquery, alias: Some(table_alias), sample: None })
}
