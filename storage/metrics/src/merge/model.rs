//! Validates a model against its tables.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::source::{Shape, Source, AS_OF_DATE};
use super::words::{Vocabulary, Words};
use crate::calendar::{Calendar, Grain, Span};
use crate::definitions::{Join, Model, KNOWN_AT, MISSING};
use crate::parse::sql::Sql;
use crate::parse::yaml::{LineError, Located};
use crate::parse::{RawJoin, RawMetric, RawModel};

/// A valid model whose metrics are not yet resolved.
pub(super) struct Draft<'a> {
    pub(super) model: Model,
    /// The table's columns and the joined columns.
    pub(super) shape: Shape,
    words: Words,
    /// Counts of omitted rows, by the column from which they are omitted.
    pub(super) missing: BTreeMap<String, Sql>,
    /// The built-in model that this one replaces.
    pub(super) replaces: Option<&'a RawModel>,
    pub(super) metrics: Vec<&'a RawMetric>,
}

impl Draft<'_> {
    pub(super) fn new(
        raw: &RawModel,
        sources: &[Arc<Source>],
        calendar: &Calendar,
    ) -> Result<Self, LineError> {
        let shape = Shape::find(sources, &raw.origin.pack, &raw.table.value);
        let model = Model {
            name: raw.name.clone(),
            description: raw.description.clone(),
            schema: raw.table.value.schema.clone(),
            table: raw.table.value.name.clone(),
            key: shape.key.clone(),
            step: raw.step,
            until_today: raw.until_today,
            origin: raw.origin.clone(),
            ..Model::default()
        };
        let (words, missing) = (Words::new(), BTreeMap::new());
        let mut draft = Self { model, shape, words, missing, replaces: None, metrics: Vec::new() };
        if let Some(key) = &raw.key {
            draft.model.key = key.iter().map(|c| draft.column(c)).collect::<Result<_, _>>()?;
        }
        for join in &raw.joins {
            draft.add_join(join, &Shape::find(sources, &raw.origin.pack, &join.table))?;
        }
        if let Some(time) = &raw.time {
            draft.model.time = Some(draft.column(time)?);
            draft.model.grains = grains(raw.step.unwrap_or(Grain::Day), calendar);
        }
        draft.add_dimensions(raw)?;
        draft.add_words(raw)?;
        let filter = raw.filter.as_ref().map(|sql| draft.located_sql(sql)).transpose()?;
        let selects_days = draft.model.time.as_deref() == Some(AS_OF_DATE)
            || filter.as_ref().is_some_and(|sql| sql.columns.contains(AS_OF_DATE));
        if draft.shape.is_daily && !selects_days {
            return Err(raw.table.error(format!(
                "{} repeats its rows for every day, so metrics would add up all days; set \
                 `days: latest` on the mart, or use {AS_OF_DATE} in `time` or `where`",
                draft.model.table
            )));
        }
        draft.model.filter = filter.map(|sql| sql.text);
        for (count, columns) in &raw.missing {
            let count = draft.located_sql(count)?;
            for column in columns {
                if draft.missing.insert(draft.column(column)?, count.clone()).is_some() {
                    return Err(column.error(format!("`missing` lists {} twice", column.value)));
                }
            }
        }
        Ok(draft)
    }

    fn column(&self, name: &Located<String>) -> Result<String, LineError> {
        self.shape.require(&self.model.table, &name.value).map_err(|why| name.error(why))?;
        Ok(name.value.clone())
    }

    /// Checks an expression's columns and replaces its words.
    pub(super) fn sql(&self, sql: &Sql) -> Result<Sql, String> {
        sql.columns.iter().try_for_each(|column| self.shape.require(&self.model.table, column))?;
        Vocabulary { words: &self.words, values: &self.shape.values }.apply(sql)
    }

    pub(super) fn located_sql(&self, sql: &Located<Sql>) -> Result<Sql, LineError> {
        self.sql(&sql.value).map_err(|why| sql.error(why))
    }

    /// Returns all dimensions, including the grains.
    pub(super) fn dimensions(&self) -> Vec<String> {
        let grains = self.model.grains.iter().map(|grain| grain.name().to_owned());
        self.model.dimensions.iter().cloned().chain(grains).collect()
    }

    pub(super) fn has_metric(&self, name: &str) -> bool {
        self.metrics.iter().any(|metric| metric.name == name)
    }

    fn add_join(&mut self, raw: &RawJoin, joined: &Shape) -> Result<(), LineError> {
        let table = raw.table.name.clone();
        let (mut on, mut take) = (Vec::new(), Vec::new());
        for (theirs, ours) in &raw.on {
            joined.require(&table, theirs).map_err(|why| {
                ours.error(format!("`on` has the form {{JOINED_COLUMN: MODEL_COLUMN}}, and {why}"))
            })?;
            on.push((theirs.clone(), self.column(ours)?));
        }
        for (name, column) in &raw.take {
            joined.require(&table, &column.value).map_err(|why| column.error(why))?;
            if !self.shape.columns.insert(name.clone()) {
                let message =
                    format!("`take`: the model already has a column {name}; use another name");
                return Err(column.error(message));
            }
            if let Some(values) = joined.values.get(&column.value) {
                self.shape.values.insert(name.clone(), values.clone());
            }
            take.push((name.clone(), column.value.clone()));
        }
        self.model.joins.push(Join { schema: raw.table.schema.clone(), table, on, take });
        Ok(())
    }

    fn add_dimensions(&mut self, raw: &RawModel) -> Result<(), LineError> {
        let joined: Vec<String> =
            raw.joins.iter().flat_map(|join| &join.take).map(|(name, _)| name.clone()).collect();
        for dimension in raw.dimensions.iter().filter(|d| !joined.contains(&d.value)) {
            let name = &dimension.value;
            let grain = Grain::by_name(name).filter(|_| self.model.time.is_some());
            let is_other_column =
                self.shape.columns.contains(name) && self.model.time.as_ref() != Some(name);
            if grain.is_some_and(|grain| self.model.grains.contains(&grain)) && !is_other_column {
                continue;
            }
            let column = self.column(dimension)?;
            if grain.is_some() || name == KNOWN_AT || name.ends_with(MISSING) {
                return Err(dimension.error(format!(
                    "column {name} cannot be a dimension because the model derives a column with \
                     that name; omit it or rename it"
                )));
            }
            self.model.dimensions.push(column);
        }
        self.model.dimensions.extend(joined);
        Ok(())
    }

    /// Words are added last, so that a word's condition is read literally.
    fn add_words(&mut self, raw: &RawModel) -> Result<(), LineError> {
        let mut words = Words::new();
        for (column, word, condition) in &raw.words {
            self.shape.require(&self.model.table, column).map_err(|why| condition.error(why))?;
            let sql = self.located_sql(condition)?;
            self.model
                .words
                .entry(column.clone())
                .or_default()
                .insert(word.clone(), sql.text.clone());
            words.entry(column.clone()).or_default().insert(word.clone(), sql);
        }
        self.words = words;
        Ok(())
    }
}

/// Returns the grains that are no finer than `step`. Fiscal periods must also start on a step.
fn grains(step: Grain, calendar: &Calendar) -> Vec<Grain> {
    let is_aligned = match step.span() {
        Span::Months(months) => (calendar.fiscal_year_starts - 1).is_multiple_of(months),
        Span::Days(_) => true,
    };
    let is_fiscal = |grain: &Grain| matches!(grain, Grain::FiscalQuarter | Grain::FiscalYear);
    Grain::ALL.into_iter().filter(|g| *g >= step && (is_aligned || !is_fiscal(g))).collect()
}
