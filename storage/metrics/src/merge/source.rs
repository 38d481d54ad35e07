//! What one pack version contributes: its definitions and the columns of its tables.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_proto::Layer;
use lakewright_storage::nearest::suggestion;
use lakewright_storage::pack::{Entity, FieldSource, FieldType, Mart, Pack};
use sqlparser::ast::{Expr, SelectItem, SetExpr, Statement};
use sqlparser::dialect::GenericDialect;
use sqlparser::parser::Parser;

use super::conversions;
use super::lineage::{Lineage, Table, tables_in};
use super::rates::Rule;
use crate::definitions::{Fault, is_builtin};
use crate::parse::Parsed;
use crate::parse::sql::name_of;
use crate::parse::values::TableName;

/// The column that distinguishes the daily builds of a mart.
pub(super) const AS_OF_DATE: &str = "as_of_date";

/// A parsed pack version.
#[derive(Debug)]
pub(crate) struct Source {
    pub(crate) name: String,
    pub(crate) parsed: Parsed,
    /// In search path order.
    tables: Vec<(Layer, String, Shape)>,
}

impl Source {
    /// Parses a metrics file that belongs to no pack.
    pub(crate) fn of_file(text: &str) -> Self {
        let parsed = Parsed::new("", &[("metrics.yaml".to_owned(), text.into())]);
        Self { name: String::new(), parsed, tables: Vec::new() }
    }

    pub(super) fn defines(&self, table: &str) -> bool {
        self.tables.iter().any(|(_, name, _)| name == table)
    }

    pub(crate) fn new(pack: &Pack, files: &[(String, Vec<u8>)]) -> Self {
        let parsed = Parsed::new(pack.name(), files);
        // The built-in packs of this release declare their rules.
        let is_declared = is_builtin(pack.name()) && parsed.needs_version_2();
        let traced = (!is_declared).then_some(pack.name());
        let marts =
            pack.marts().iter().map(|m| (m.layer, m.name.clone(), Shape::of_mart(m, traced)));
        let entities = pack
            .entities()
            .iter()
            .map(|e| (Layer::Silver, e.table().to_owned(), Shape::of_entity(e)));
        let mut tables: Vec<_> = entities.chain(marts).collect();
        tables.sort_by_key(|(layer, ..)| *layer != Layer::Gold);
        Self { name: pack.name().to_owned(), parsed, tables }
    }
}

/// The timestamp columns that hold dates, each with its table.
pub(super) type Dates<'a> = BTreeSet<(&'a str, &'a str)>;

/// Collects and checks the `dates` of all packs.
pub(super) fn dates<'a>(
    active: &[&'a Source],
    all: &'a [Arc<Source>],
    faults: &mut Vec<Fault>,
) -> Dates<'a> {
    let mut dates = Dates::new();
    for (origin, written) in active.iter().flat_map(|source| &source.parsed.dates) {
        let (table, column) = written.split_once('.').unwrap_or_default();
        let shape =
            Shape::find(all, &origin.pack, &TableName { schema: None, name: table.to_owned() });
        let outcome = match shape.columns.is_empty() {
            true => Err(format!("expected TABLE.COLUMN of an existing table, found {written:?}")),
            false => shape.require(table, column),
        };
        match outcome {
            Ok(()) => dates.extend([(table, column)]),
            Err(why) => faults.push(origin.report("dates", "", &origin.error(why))),
        }
    }
    dates
}

/// What is known about a table without planning a query.
#[derive(Clone, Debug, Default)]
pub(super) struct Shape {
    pub(super) columns: BTreeSet<String>,
    /// Whether the table has no other columns. Otherwise, only the planner can check a name.
    pub(super) is_complete: bool,
    /// The declared values of enumerated columns.
    pub(super) values: BTreeMap<String, Vec<String>>,
    pub(super) key: Vec<String>,
    /// Whether the table repeats its rows for every day.
    pub(super) is_daily: bool,
    /// The rules of the columns that convert currencies.
    pub(super) rate_rules: Vec<Rule>,
    /// The query from which further rules follow.
    pub(super) query: Option<Arc<MartQuery>>,
}

impl Shape {
    /// Finds a table in `pack`, then in the tenant's own packs, then in the built-in ones.
    pub(super) fn find(sources: &[Arc<Source>], pack: &str, table: &TableName) -> Self {
        let mart = table.name.strip_suffix("__days");
        let matches = |(layer, name, _): &&(Layer, String, Shape)| {
            name == mart.unwrap_or(&table.name)
                && table.schema.as_deref().is_none_or(|schema| schema == layer.as_str())
        };
        let mut shape = sources
            .iter()
            .filter_map(|source| Some((&source.name, source.tables.iter().find(matches)?)))
            .min_by_key(|(name, _)| (*name != pack, is_builtin(name)))
            .map(|(_, (.., shape))| shape.clone())
            .unwrap_or_default();
        shape.is_daily = mart.is_some();
        if shape.is_daily && !shape.key.is_empty() {
            shape.key.insert(0, AS_OF_DATE.to_owned());
        }
        shape
    }

    fn of_entity(entity: &Entity) -> Self {
        let values = entity.fields().iter().filter_map(|field| {
            let FieldSource::Path(_, transform) = &field.source else { return None };
            let map = transform.map.as_ref()?;
            let is_closed = transform.only_mapped || transform.flag_unknown;
            let values: BTreeSet<_> = map.values().chain(&transform.otherwise).cloned().collect();
            (is_closed && field.kind == FieldType::Text)
                .then(|| (field.name.clone(), values.into_iter().collect()))
        });
        Self {
            columns: entity.silver_schema().fields().iter().map(|f| f.name().clone()).collect(),
            is_complete: true,
            values: values.collect(),
            key: entity.primary_key(),
            is_daily: false,
            rate_rules: Rule::of_entity(entity),
            query: None,
        }
    }

    /// `traced` is the mart's pack, unless that declares the rules of its marts.
    fn of_mart(mart: &Mart, traced: Option<&str>) -> Self {
        let parsed = Parser::parse_sql(&GenericDialect, &mart.sql);
        let query = match parsed.as_deref() {
            Ok([Statement::Query(query)]) if mart.clustering.is_none() => Some(query),
            _ => None,
        };
        let body = query.map(|query| &*query.body);
        let query = query.zip(traced).map(|(query, pack)| {
            Arc::new(MartQuery {
                pack: pack.to_owned(),
                lineage: Lineage::of(query),
                tables: tables_in(query),
                omits_amounts: is_builtin(pack),
            })
        });
        let selected = body.and_then(output);
        let converts = mart.sql.to_ascii_lowercase().contains("system.rates");
        let rate_rules = body.filter(|_| converts).map(conversions::rules).unwrap_or_default();
        let is_complete = selected.is_some();
        let mut columns =
            selected.unwrap_or_else(|| mart.columns.keys().chain(&mart.grain).cloned().collect());
        columns.insert(AS_OF_DATE.to_owned());
        Self { columns, is_complete, key: mart.grain.clone(), rate_rules, query, ..Self::default() }
    }

    /// Fails if `table` certainly lacks a column.
    pub(super) fn require(&self, table: &str, column: &str) -> Result<(), String> {
        if !self.is_complete || self.columns.contains(column) {
            return Ok(());
        }
        let user_columns: Vec<_> =
            self.columns.iter().filter(|name| !name.starts_with('_')).collect();
        Err(format!(
            "column {column} does not exist in {table}{}",
            suggestion(column, &user_columns)
        ))
    }
}

/// Returns a query's column names if it spells out all of them.
fn output(body: &SetExpr) -> Option<BTreeSet<String>> {
    let name = |item: &SelectItem| match item {
        SelectItem::ExprWithAlias { alias: name, .. }
        | SelectItem::UnnamedExpr(Expr::Identifier(name)) => Some(name_of(name)),
        SelectItem::UnnamedExpr(Expr::CompoundIdentifier(names)) => names.last().map(name_of),
        _ => None,
    };
    let mut body = body;
    loop {
        body = match body {
            SetExpr::Select(select) if !select.projection.is_empty() => {
                return select.projection.iter().map(name).collect();
            }
            SetExpr::Query(query) => &query.body,
            SetExpr::SetOperation { left, set_quantifier, .. }
                if !set_quantifier.to_string().ends_with("BY NAME") =>
            {
                left
            }
            _ => return None,
        };
    }
}

/// The query of a mart whose pack does not declare its rules.
#[derive(Debug)]
pub(super) struct MartQuery {
    pub(super) pack: String,
    pub(super) lineage: Lineage,
    pub(super) tables: BTreeSet<Table>,
    /// Whether it is an edited built-in mart from before version 2.0. Its columns in USD omit amounts
    /// instead of becoming null, so any of their values may be incomplete.
    pub(super) omits_amounts: bool,
}
