//! The metric to explain: how its rows are identified, and the queries that evaluate it.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_schema::SchemaRef;
use lakewright_metrics::{Definitions, Formula, KNOWN_AT, Metric, Model, Part};
use lakewright_proto::{Error, ErrorCode, Layer, quote};
use lakewright_query::LoadedPack;
use lakewright_storage::pack::Mart;
use lakewright_storage::table::schemas::CLOSED_ROWS;

use super::Period;
use super::moves::{self, Moves};
use super::terms::{Term, Unit};
use super::text::{columns_sql, tuple_sql};

/// The columns that identify a Silver row.
pub(super) fn silver_key() -> Vec<String> {
    vec!["_key_scope".to_owned(), "_source_key".to_owned()]
}

/// The kind of a model's table.
pub(super) enum Base {
    Silver,
    Mart(Arc<LoadedPack>, Box<Mart>),
    Other,
}

pub(super) struct Subject<'a> {
    definitions: &'a Definitions,
    pub(super) model: Cow<'a, Model>,
    pub(super) metric: &'a Metric,
    /// The user's `WHERE` clause, if any.
    filter: String,
    pub(super) base: Base,
    /// The query for all rows of the model's table.
    pub(super) table_sql: String,
    /// The columns of the model's table.
    pub(super) schema: SchemaRef,
    /// The Silver tables behind the model's table.
    pub(super) inputs: BTreeSet<String>,
    /// The moved rows of those that have no key.
    pub(super) moves: BTreeMap<String, Moves>,
    /// Whether `system` tables other than the rates are behind it.
    pub(super) reads_system: bool,
    /// The columns that identify a row.
    pub(super) key: Vec<String>,
    /// The key, followed by the columns that the model's joins use.
    pub(super) columns: Vec<String>,
    /// The words in all SQL that the metric depends on, which include the columns that it reads.
    pub(super) words: BTreeSet<String>,
}

fn words(sql: &str) -> impl Iterator<Item = String> + '_ {
    let code = sql.lines().filter(|line| !line.trim_start().starts_with("--"));
    code.flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && c != '_'))
        .map(str::to_lowercase)
}

impl<'a> Subject<'a> {
    /// Describes the rows that a metric reads from its own model, or from `other`.
    pub(super) async fn new(
        period: &Period,
        definitions: &'a Definitions,
        name: &str,
        other: Option<&str>,
        filters: &[String],
    ) -> Result<Subject<'a>, Error> {
        let (model, metric) = definitions.metric(name)?;
        let filter: Vec<String> = filters.iter().map(|sql| format!("({sql}\n)")).collect();
        let filter = filter.join(" AND ");
        if filter.split('\'').step_by(2).flat_map(words).any(|word| word == KNOWN_AT) {
            let message = "a filter cannot use known_at; use --since and --until";
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let filtered = filter.split('\'').step_by(2).flat_map(words).collect();
        let model =
            other.and_then(|name| definitions.model(name)).unwrap_or(model).reading(&filtered);
        let session = &period.unstored;
        let packs = session.packs()?;
        let session = match packs.iter().find(|p| p.pack.name() == model.origin.pack) {
            Some(pack) => session.for_pack(pack)?,
            None => session.clone(),
        };
        let qualifier =
            model.schema.as_ref().map(|s| format!("{}.", quote::identifier(s))).unwrap_or_default();
        let sql = format!("SELECT * FROM {qualifier}{}", quote::identifier(&model.table));
        let planned = period.plans.plan(&session, &sql).await?;
        let schema = session.schema(&planned).await?;
        let read = session.tables_of(&planned)?;
        let inputs: BTreeSet<String> = read
            .iter()
            .filter(|(layer, _)| *layer == Layer::Silver)
            .map(|(_, name)| name.trim_end_matches("__changes").to_owned())
            .collect();
        let reads_system = read
            .iter()
            .any(|(layer, name)| *layer == Layer::System && name != "rates" && name != CLOSED_ROWS);
        let mart = session.mart(Layer::Gold, &model.table)?;
        let (base, key) = match mart.filter(|_| model.schema.as_ref().is_none_or(|s| s == "gold")) {
            Some((pack, mart)) => (Base::Mart(pack, Box::new(mart.clone())), mart.grain),
            None if inputs.contains(&model.table) => (Base::Silver, silver_key()),
            None => (Base::Other, Vec::new()),
        };
        let described = model
            .time
            .iter()
            .chain(&model.dimensions)
            .filter(|name| model.expression(name).is_none() && !model.is_detail(name))
            .cloned()
            .collect();
        let key = [key, model.key.clone(), described].into_iter().find(|key| !key.is_empty());
        let key = key.unwrap_or_default();
        let joined = model.joins.iter().flat_map(|join| &join.on).map(|(_, column)| column);
        let columns = key.iter().chain(joined).cloned().collect();
        let words = dependencies(&model, metric, &filter, &packs);
        let filter = if filter.is_empty() { filter } else { format!("WHERE {filter}") };
        Ok(Subject {
            definitions,
            model,
            metric,
            filter,
            base,
            table_sql: sql,
            schema,
            moves: Box::pin(moves::find(period, &inputs)).await?,
            inputs,
            reads_system,
            key,
            columns,
            words,
        })
    }

    /// Returns the query for the total of a metric.
    pub(super) fn total_sql(&self, metric: &str) -> String {
        let metric = quote::identifier(metric);
        let model = quote::identifier(&self.model.name);
        format!("SELECT MEASURE({metric}) FROM metrics.{model} {}", self.filter)
    }

    /// Returns the names of the values that identify a line.
    pub(super) fn line_key(&self, term: &Term) -> Vec<String> {
        let is_time = |column: &String| self.model.time.as_ref() == Some(column);
        match &term.unit {
            Unit::Value(sql) => vec![sql.clone()],
            Unit::Balance => self.key.iter().filter(|c| !is_time(c)).cloned().collect(),
            Unit::Row | Unit::Sample => self.key.clone(),
        }
    }

    /// Returns definitions in which the term's parts are the metrics `why_0`, `why_1` and so on,
    /// and lines and rows are dimensions. The metric planner then applies balances and windows.
    pub(super) fn definitions(&self, term: &Term) -> Arc<Definitions> {
        let line = match &term.unit {
            Unit::Value(sql) => tuple_sql([format!("({sql})")].into_iter()),
            _ => columns_sql(&self.line_key(term)),
        };
        let names = ["why_line", "why_row"].map(str::to_owned);
        let mut model = self.model.clone().into_owned();
        model.computed.extend(names.iter().cloned().zip([line, columns_sql(&self.columns)]));
        model.dimensions.extend(names.clone());
        let mut metric = self.metric.clone();
        metric.dimensions.extend(names);
        metric.columns.extend(self.columns.iter().cloned());
        let parts = term.parts.iter().enumerate().map(|(i, (_, part))| Metric {
            name: format!("why_{i}"),
            formula: Formula::Part(Part { model: None, ..part.clone() }),
            missing: Formula::Number("0".to_owned()),
            lacks_rate: None,
            timing: part.timing,
            ..metric.clone()
        });
        model.metrics = parts.collect();
        Arc::new(Definitions { models: vec![Arc::new(model)], ..self.definitions.clone() })
    }

    /// Returns the query for the line, the row and each part of a term, ordered by line.
    pub(super) fn rows_sql(&self, term: &Term) -> String {
        let parts: Vec<_> = (0..term.parts.len()).map(|i| format!("MEASURE(why_{i})")).collect();
        format!(
            "SELECT why_line, why_row, {} FROM metrics.{} {} GROUP BY 1, 2 ORDER BY 1, 2",
            parts.join(", "),
            quote::identifier(&self.model.name),
            self.filter
        )
    }
}

fn dependencies(
    model: &Model,
    metric: &Metric,
    filter: &str,
    packs: &[Arc<LoadedPack>],
) -> BTreeSet<String> {
    let mut names: BTreeSet<String> = words(filter).collect();
    let is_timed = model.grains.iter().any(|grain| names.contains(grain.name()))
        || metric.formula.parts().iter().any(|part| !part.timing.is_plain());
    names.extend(model.time.clone().filter(|_| is_timed));
    for (column, conditions) in &model.words {
        if names.contains(column) {
            names.extend(conditions.values().flat_map(|sql| words(sql)));
        }
    }
    for (name, sql) in &model.computed {
        if names.contains(name) {
            names.extend(words(sql));
        }
    }
    for part in metric.formula.parts().into_iter().filter(|part| part.model.is_some()) {
        names.extend(part.argument.iter().chain(&part.filter).flat_map(|sql| words(sql)));
    }
    let expressions = metric.columns.iter().chain(&model.filter).chain([&model.table]);
    names.extend(expressions.flat_map(|sql| words(sql)));
    for join in model.joins.iter().rev() {
        for (name, column) in &join.take {
            if names.contains(name) {
                names.extend([join.table.clone(), column.clone()]);
                names.extend(join.on.iter().flat_map(|(a, b)| [a.clone(), b.clone()]));
            }
        }
    }
    let mut marts: Vec<&Mart> = packs.iter().flat_map(|loaded| loaded.pack.marts()).collect();
    while let Some(read) = marts.iter().position(|mart| names.contains(&mart.name)) {
        names.extend(words(&marts.swap_remove(read).sql));
    }
    names
}
