//! The `system` tables that are views of the catalog. They show the tenant's current records
//! regardless of the session's version, and never expose secrets or token hashes.

mod access;
mod audit_days;
pub(crate) mod cells;
mod damage;
mod delivered_files;
mod files;
mod iceberg;
mod lineage;
mod metrics;
pub(crate) mod pages;
mod runs_and_audit;
mod samples;
mod short_tables;
mod storage;

use std::fmt;
use std::sync::Arc;

use Kind::{Date, Flag, Number, Real, Text, Time};
use arrow_schema::SchemaRef;
use chrono::{DateTime, SecondsFormat};
use datafusion::catalog::{Session, TableProvider};
use datafusion::datasource::memory::MemorySourceConfig;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::{Expr, TableProviderFilterPushDown, TableType};
use datafusion::physical_plan::ExecutionPlan;
use lakewright_proto::{Error, ErrorCode, async_impl};

use crate::relations::activity;
use crate::relations::scope::Scope;
use cells::{Kind, batch, schema};
use pages::{ScanRequest, in_catalog};

pub(crate) use access::access_days_at;
pub(crate) use audit_days::audit_days_at;
pub(crate) use samples::removed_samples_at;
pub use samples::sample_connectors;

/// A table of schema `system`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SystemTable {
    Tenants,
    Users,
    Connectors,
    Shards,
    Runs,
    Tables,
    Files,
    Lineage,
    Alerts,
    Audit,
    AuditDays,
    Nodes,
    Passport,
    Storage,
    Indexes,
    MartBuilds,
    Metrics,
    MetricDimensions,
    IcebergTables,
    AccessLog,
    AccessDays,
    RunningQueries,
    DamagedObjects,
    RemovedSamples,
    DeliveredFiles,
}

impl SystemTable {
    pub(crate) const ALL: [Self; 25] = [
        Self::Tenants,
        Self::Users,
        Self::Connectors,
        Self::Shards,
        Self::Runs,
        Self::Tables,
        Self::Files,
        Self::Lineage,
        Self::Alerts,
        Self::Audit,
        Self::AuditDays,
        Self::Nodes,
        Self::Passport,
        Self::Storage,
        Self::Indexes,
        Self::MartBuilds,
        Self::Metrics,
        Self::MetricDimensions,
        Self::IcebergTables,
        Self::AccessLog,
        Self::AccessDays,
        Self::RunningQueries,
        Self::DamagedObjects,
        Self::RemovedSamples,
        Self::DeliveredFiles,
    ];

    pub(crate) fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|t| t.name() == name)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Tenants => "tenants",
            Self::Users => "users",
            Self::Connectors => "connectors",
            Self::Shards => "shards",
            Self::Runs => "runs",
            Self::Tables => "tables",
            Self::Files => "files",
            Self::Lineage => "lineage",
            Self::Alerts => "alerts",
            Self::Audit => "audit",
            Self::AuditDays => "audit_days",
            Self::Nodes => "nodes",
            Self::Passport => "passport",
            Self::Storage => "storage",
            Self::Indexes => "indexes",
            Self::MartBuilds => "mart_builds",
            Self::Metrics => "metrics",
            Self::MetricDimensions => "metric_dimensions",
            Self::IcebergTables => "iceberg_tables",
            Self::DamagedObjects => "damaged_objects",
            Self::AccessLog => "access_log",
            Self::AccessDays => "access_days",
            Self::DeliveredFiles => "delivered_files",
            Self::RemovedSamples => "removed_samples",
            Self::RunningQueries => "running_queries",
        }
    }

    pub(crate) fn columns(self) -> &'static [(&'static str, Kind)] {
        match self {
            Self::Tenants => &[
                ("tenant_id", Text),
                ("slug", Text),
                ("name", Text),
                ("plan", Text),
                ("status", Text),
                ("created_at", Time),
            ],
            Self::Users => &[
                ("user_id", Text),
                ("email", Text),
                ("display_name", Text),
                ("roles", Text),
                ("status", Text),
                ("created_at", Time),
            ],
            Self::Connectors => &[
                ("connector_id", Text),
                ("name", Text),
                ("kind", Text),
                ("status", Text),
                ("broken_reason", Text),
                ("broken_since", Time),
                ("config", Text),
                ("version", Number),
                ("created_at", Time),
            ],
            Self::Shards => &[
                ("shard", Number),
                ("connector_id", Text),
                ("stream", Text),
                ("key", Text),
                ("status", Text),
                ("owner", Number),
                ("epoch", Number),
                ("position", Text),
                ("position_no", Number),
                ("next_offset", Number),
            ],
            Self::Runs => runs_and_audit::RUN_COLUMNS,
            Self::Tables => &[
                ("table_id", Text),
                ("schema", Text),
                ("name", Text),
                ("subject", Text),
                ("files", Number),
                ("rows", Number),
                ("bytes", Number),
                ("buckets", Number),
                ("pack", Text),
                ("version", Number),
                ("created_at", Time),
                ("updated_at", Time),
            ],
            Self::Files => files::COLUMNS,
            Self::Storage => storage::COLUMNS,
            Self::Indexes => &[
                ("name", Text),
                ("table", Text),
                ("segments", Number),
                ("chunks", Number),
                ("vectors", Number),
                ("bytes", Number),
                ("built_at", Time),
                ("stale", Flag),
                ("age_seconds", Real),
                ("vectors_stale", Flag),
                ("recall", Real),
                ("probed_at", Time),
                ("text_columns", Text),
            ],
            Self::MartBuilds => &[
                ("mart", Text),
                ("as_of_date", Date),
                ("built_at", Time),
                ("snapshot", Number),
                ("rows", Number),
                ("files", Number),
                ("took_ms", Number),
                ("refresh", Text),
                ("full_reason", Text),
                ("changed_keys", Number),
            ],
            Self::IcebergTables => iceberg::COLUMNS,
            Self::DamagedObjects => damage::COLUMNS,
            Self::DeliveredFiles => delivered_files::COLUMNS,
            Self::AccessLog => activity::COLUMNS,
            Self::AccessDays => access::DAY_COLUMNS,
            Self::RemovedSamples => samples::COLUMNS,
            Self::RunningQueries => access::RUNNING_COLUMNS,
            Self::Lineage => lineage::COLUMNS,
            Self::Metrics => metrics::METRIC_COLUMNS,
            Self::MetricDimensions => metrics::DIMENSION_COLUMNS,
            Self::Alerts => &[
                ("at", Time),
                ("kind", Text),
                ("subject", Text),
                ("message", Text),
                ("connector_id", Text),
                ("run_id", Text),
            ],
            Self::Audit => runs_and_audit::AUDIT_COLUMNS,
            Self::AuditDays => {
                &[("day", Date), ("kind", Text), ("actions", Number), ("refused", Number)]
            }
            Self::Nodes => &[
                ("node", Number),
                ("version", Text),
                ("flight_address", Text),
                ("catalog_version", Number),
            ],
            Self::Passport => &[
                ("at", Time),
                ("snapshot", Number),
                ("schema", Text),
                ("table", Text),
                ("version", Number),
                ("rows", Number),
                ("fresh_as_of", Time),
                ("age_seconds", Real),
                ("quality_score", Real),
                ("quality_run", Text),
                ("open_dead_letters", Number),
                ("built_at", Time),
                ("stale", Flag),
                ("notices", Text),
            ],
        }
    }

    pub(crate) fn provider(self, scope: Scope) -> SystemProvider {
        SystemProvider { table: self, scope, schema: schema(self.columns()) }
    }

    fn rows(self, scope: &Scope) -> lakewright_storage::error::Result<Vec<Vec<cells::Cell>>> {
        match self {
            Self::Tenants => short_tables::tenants(scope),
            Self::Users => short_tables::users(scope),
            Self::Connectors => short_tables::connectors(scope),
            Self::Shards => short_tables::shards(scope),
            Self::Tables => short_tables::tables(scope),
            // These can be large, so `scan` streams them.
            Self::Files
            | Self::Lineage
            | Self::Runs
            | Self::Audit
            | Self::Storage
            | Self::AccessLog => Ok(Vec::new()),
            Self::Alerts => short_tables::alerts(scope),
            Self::AuditDays => audit_days::rows(scope),
            Self::MartBuilds => short_tables::mart_builds(scope),
            Self::Metrics => metrics::metrics(scope),
            Self::MetricDimensions => metrics::dimensions(scope),
            Self::IcebergTables => iceberg::rows(scope),
            Self::DamagedObjects => damage::rows(scope),
            Self::DeliveredFiles => delivered_files::rows(scope),
            Self::AccessDays => access::days(scope, None),
            Self::RemovedSamples => samples::rows(scope, i64::MAX),
            Self::RunningQueries => access::running(scope),
            Self::Nodes => short_tables::nodes(scope),
            Self::Passport => Ok(short_tables::passport(scope)),
            Self::Indexes => short_tables::indexes(scope),
        }
    }
}

/// A system table in a session; its rows are read when it is scanned.
pub(crate) struct SystemProvider {
    table: SystemTable,
    scope: Scope,
    schema: SchemaRef,
}

impl SystemProvider {
    /// Returns the table's name.
    pub(crate) fn name(&self) -> &'static str {
        self.table.name()
    }
}

impl fmt::Debug for SystemProvider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "system.{}", self.name())
    }
}

#[async_impl]
impl TableProvider for SystemProvider {
    fn schema(&self) -> SchemaRef {
        self.schema.clone()
    }

    fn table_type(&self) -> TableType {
        TableType::View
    }

    fn supports_filters_pushdown(
        &self,
        filters: &[&Expr],
    ) -> DfResult<Vec<TableProviderFilterPushDown>> {
        let supported = match self.table {
            SystemTable::Files
            | SystemTable::Lineage
            | SystemTable::Runs
            | SystemTable::Audit
            | SystemTable::AccessLog => TableProviderFilterPushDown::Inexact,
            _ => TableProviderFilterPushDown::Unsupported,
        };
        Ok(vec![supported; filters.len()])
    }

    async fn scan(
        &self,
        _state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let table = self.table;
        let scope = self.scope.clone();
        let request = ScanRequest { schema: self.schema.clone(), projection, filters, limit };
        match table {
            SystemTable::Files => return files::scan(scope, &request),
            SystemTable::Lineage => return lineage::scan(scope, &request),
            SystemTable::Runs => return runs_and_audit::runs(scope, &request),
            SystemTable::Audit => return runs_and_audit::audit(scope, &request),
            SystemTable::AccessLog => return access::log(scope, &request),
            SystemTable::Storage => return storage::scan(scope, &request),
            _ => {}
        }
        let read = in_catalog(move || batch(table.columns(), &table.rows(&scope)?)).await;
        let batch = read.map_err(|e| DataFusionError::External(Box::new(e)))?;
        Ok(MemorySourceConfig::try_new_exec(
            &[vec![batch]],
            self.schema.clone(),
            projection.cloned(),
        )?)
    }
}

/// Reports that `what` cannot be reconstructed. `first` is `None` until a rebuild finishes.
pub(crate) fn unknown(what: &str, at: i64, why: &str, first: Option<i64>) -> Error {
    let first = first.map_or_else(|| "the end of the table's pending rebuild".to_owned(), instant);
    let at = instant(at);
    let message = format!(
        "{what} is not known at {at}, because {why}; the first instant that works is {first}"
    );
    Error::new(ErrorCode::InvalidArgument, message)
}

pub(crate) fn instant(at: i64) -> String {
    DateTime::from_timestamp_micros(at)
        .map_or_else(|| at.to_string(), |at| at.to_rfc3339_opts(SecondsFormat::AutoSi, true))
}
