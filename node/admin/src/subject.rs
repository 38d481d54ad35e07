//! What a call reads, so that the access log can name its tables.

use std::any::Any;
use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_proto::{Error, quote};
use lakewright_query::QuerySession;

/// The data that a request names.
pub(crate) enum Subject {
    Table(String),
    Index(String),
    Query(String),
    Metrics(Vec<String>),
}

impl Subject {
    pub(crate) fn of(request: &dyn Any) -> Option<Self> {
        let entity = |name: &String| Self::Table(format!("silver.{name}"));
        let table = |name: &String| Self::Table(name.clone());
        let metric = |name: &String| Self::Metrics(vec![name.clone()]);
        macro_rules! subjects {
            ($($of:ident.$field:ident => $subject:expr,)*) => {
                $(if let Some(r) = request.downcast_ref::<pb::$of>() {
                    return Some(&r.$field).filter(|named| !named.is_empty()).map($subject);
                })*
            };
        }
        subjects! {
            ExplainRequest.table => table,
            AlterTableRequest.table => table,
            UndoOperationRequest.table => table,
            VerifyTableFromBronzeRequest.table => table,
            GetPackDriftRequest.entity => entity,
            ListQualityResultsRequest.entity => entity,
            ListDeadLettersRequest.entity => entity,
            GroupDeadLettersRequest.entity => entity,
            GetDeadLetterRequest.entity => entity,
            ExplainMetricChangeRequest.metric => metric,
            CompareMetricRequest.metric => metric,
            CloseMonthRequest.metrics => |names| Self::Metrics(names.clone()),
            CreateSinkRequest.index => |name| Self::Index(name.clone()),
            ExplainQueryRequest.sql => |sql| Self::Query(sql.clone()),
        }
        None
    }

    /// Returns the name as the request wrote it, for a call that failed.
    pub(crate) fn written(&self) -> Option<String> {
        let Self::Table(name) = self else { return None };
        Some(format!("{name:.200}"))
    }

    pub(crate) async fn relations(
        &self,
        session: &QuerySession,
    ) -> Result<BTreeSet<String>, Error> {
        let mut tables = BTreeSet::new();
        match self {
            Self::Query(sql) => return session.relations_of(sql).await,
            Self::Table(name) => tables.extend([name.clone()]),
            Self::Index(name) => tables.extend([format!("platinum.{name}")]),
            Self::Metrics(names) => {
                for name in names {
                    let definitions = session.definitions_for(name)?;
                    for (schema, table) in definitions.metric(name)?.0.tables() {
                        let prefix =
                            schema.as_ref().map(|name| format!("{name}.")).unwrap_or_default();
                        tables.insert(prefix + table);
                    }
                }
            }
        }
        let mut table_names = BTreeSet::new();
        for table in tables {
            let name = Vec::from_iter(table.split('.').map(quote::identifier)).join(".");
            // A call can rename its table, and a model can join one that has no rows yet.
            let read = session.relations_of(&format!("SELECT 1 FROM {name}")).await;
            table_names.extend(read.unwrap_or_else(|_| [format!("{table:.200}")].into()));
        }
        Ok(table_names)
    }
}
