//! Validates a model against its tables.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_proto::quote;
use lakewright_storage::nearest::suggestion;

use super::copies::Tracer;
use super::rates::Rule;
use super::source::{AS_OF_DATE, Dates, Shape, Source};
use super::words::{Vocabulary, Words};
use crate::calendar::{Calendar, Grain, Span};
use crate::definitions::{Customer, Detail, Join, KNOWN_AT, MISSING, Model, ORDER, is_builtin};
use crate::formula::Joined;
use crate::parse::sql::Sql;
use crate::parse::yaml::{LineError, Located};
use crate::parse::{
    MAX_JOINS, RawDimension, RawExtension, RawJoin, RawMetric, RawModel, RawUnconverted,
    SharedJoin, values,
};
use crate::style::Order;

/// A valid model whose metrics are not yet resolved.
pub(super) struct Draft<'a> {
    pub(super) model: Model,
    /// The table's columns, the joined columns and the computed dimensions.
    pub(super) shape: Shape,
    words: Words,
    /// The SQL that replaces each computed dimension and each column in `dates`.
    inlined: BTreeMap<String, Sql>,
    /// Counts of omitted rows, by the column from which they are omitted.
    pub(super) missing: BTreeMap<String, Sql>,
    /// The built-in model that this one replaces.
    pub(super) replaces: Option<&'a RawModel>,
    pub(super) unconverted: Option<&'a RawUnconverted>,
    pub(super) metrics: Vec<&'a RawMetric>,
    pub(super) extensions: Vec<&'a RawExtension>,
}

impl Draft<'_> {
    pub(super) fn new(
        raw: &RawModel,
        sources: &[Arc<Source>],
        calendar: &Calendar,
        dates: &Dates<'_>,
    ) -> Result<Self, LineError> {
        let shape = Shape::find(sources, &raw.origin.pack, &raw.table.value);
        let model = Model {
            name: raw.name.clone(),
            label: raw.label.clone(),
            description: raw.description.clone(),
            schema: raw.table.value.schema.clone(),
            table: raw.table.value.name.clone(),
            key: shape.key.clone(),
            step: raw.step,
            until_today: raw.until_today,
            stays_open: raw.closes == Some(false),
            origin: raw.origin.clone(),
            ..Model::default()
        };
        let mut draft = Self::empty(model, shape);
        if let Some(key) = &raw.key {
            draft.model.key = key.iter().map(|c| draft.column(c)).collect::<Result<_, _>>()?;
        }
        for join in &raw.joins {
            draft.add_join(join, &Shape::find(sources, &raw.origin.pack, &join.table))?;
        }
        draft.add_words(raw)?;
        draft.add_dates(dates, &calendar.zone).map_err(|why| raw.table.error(why))?;
        draft.add_computed(raw)?;
        if let Some(time) = &raw.time {
            draft.model.time_sql = draft.inlined.get(&time.value).map(|sql| sql.text.clone());
            draft.model.time = Some(draft.column(time)?);
            draft.model.grains = grains(raw.step.unwrap_or(Grain::Day), calendar);
        }
        draft.add_detail(raw, sources)?;
        draft.add_dimensions(raw)?;
        draft.add_styles(raw)?;
        draft.add_customer(raw)?;
        let filter = raw.filter.as_ref().map(|sql| draft.located_sql(sql)).transpose()?;
        let selects_days = draft.model.time.as_deref() == Some(AS_OF_DATE)
            || filter.as_ref().is_some_and(|sql| sql.columns.contains(AS_OF_DATE));
        if draft.shape.is_daily && !selects_days {
            return Err(raw.table.error(format!(
                "{} repeats its rows for every day, so metrics would add up all days; omit \
                 __days, or use {AS_OF_DATE} in `time` or `where`",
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
        draft.add_rate_rules(raw)?;
        draft.inherit_rate_rules(sources);
        draft.trace_rate_rules(raw, sources);
        Ok(draft)
    }

    fn empty(model: Model, shape: Shape) -> Self {
        Self {
            model,
            shape,
            words: Words::new(),
            missing: BTreeMap::new(),
            replaces: None,
            unconverted: None,
            metrics: Vec::new(),
            inlined: BTreeMap::new(),
            extensions: Vec::new(),
        }
    }

    /// Adds the rules that built-in models declare for a table.
    pub(super) fn with_builtin_rules(sources: &[Arc<Source>], table: &str, shape: Shape) -> Shape {
        let mut draft = Self::empty(Model { table: table.to_owned(), ..Model::default() }, shape);
        draft.inherit_rate_rules(sources);
        draft.shape
    }

    /// Adds the rules that follow from the columns that the model's mart and its joins read.
    fn trace_rate_rules(&mut self, raw: &RawModel, sources: &[Arc<Source>]) {
        let pack = &raw.origin.pack;
        let mut tracer = Tracer::new(sources);
        let mut rules = tracer.added_rules(&self.shape);
        for join in self.model.joins.iter().filter(|_| !is_builtin(pack)) {
            let table = (join.schema.clone(), join.table.clone());
            for (name, column) in &join.take {
                rules.extend(tracer.of_joined(pack, &table, column, name));
            }
        }
        // The model of a table has only its reader's grants, which need not cover other tables.
        rules.retain(|rule| rule.checks.is_empty() || !pack.is_empty());
        let checks = BTreeSet::from_iter(rules.iter().flat_map(|rule| rule.checks.clone()));
        self.model.rate_checks.extend(checks);
        self.shape.rate_rules.extend(rules);
    }

    /// Adds the rules that a model of this table declares.
    fn add_rate_rules(&mut self, raw: &RawModel) -> Result<(), LineError> {
        let mut rules = Vec::new();
        for (currency, columns) in &raw.lacks_rate {
            let currency = self.located_sql(currency)?;
            for column in columns {
                rules.push(Rule::of_null(&self.column(column)?, &currency.text));
            }
        }
        let local = raw.unconverted.as_ref().filter(|of| of.model.is_none() && of.table.is_none());
        if let Some(unconverted) = local {
            let currency = self.located_sql(&unconverted.currency)?;
            for (argument, amount) in &unconverted.amounts {
                let argument = self.sql(argument).map_err(|why| amount.error(why))?;
                let amount = self.located_sql(amount)?;
                rules.push(Rule::of_amount(argument, &amount.text, &currency.text));
            }
        }
        rules.retain(|rule| !self.shape.rate_rules.contains(rule));
        self.shape.rate_rules.extend(rules);
        Ok(())
    }

    /// The rules of a built-in model describe its table, so they apply to all models of the table.
    fn inherit_rate_rules(&mut self, sources: &[Arc<Source>]) {
        let table = self.model.table.trim_end_matches("__days").to_owned();
        if sources.iter().any(|source| !is_builtin(&source.name) && source.defines(&table)) {
            return;
        }
        let builtin = sources.iter().filter(|source| is_builtin(&source.name));
        for raw in builtin.flat_map(|source| &source.parsed.models) {
            let detail = raw.detail.iter().map(|(detail, _)| detail);
            if detail.chain([&raw.table]).any(|read| read.value.name == table) {
                // Rules that need the other model's computed dimensions do not apply.
                self.add_rate_rules(raw).ok();
            }
        }
    }

    fn column(&self, name: &Located<String>) -> Result<String, LineError> {
        self.shape.require(&self.model.table, &name.value).map_err(|why| name.error(why))?;
        Ok(name.value.clone())
    }

    /// Checks an expression's columns and replaces its words and computed dimensions.
    pub(super) fn sql(&self, sql: &Sql) -> Result<Sql, String> {
        sql.columns.iter().try_for_each(|column| self.shape.require(&self.model.table, column))?;
        Vocabulary { words: &self.words, values: &self.shape.values }
            .apply(sql)?
            .inline(&self.inlined)
    }

    pub(super) fn located_sql(&self, sql: &Located<Sql>) -> Result<Sql, LineError> {
        self.sql(&sql.value).map_err(|why| sql.error(why))
    }

    /// Returns all dimensions, including the grains.
    pub(super) fn dimensions(&self) -> Vec<String> {
        self.model.all_dimensions().map(str::to_owned).collect()
    }

    /// Returns the joined row that supplies an argument, unless the model's own row contributes.
    pub(super) fn joined(&self, argument: &Sql) -> Result<Option<Box<Joined>>, String> {
        if self.model.joins.is_empty() {
            return Ok(None);
        }
        let mut joined_table: Option<Box<Joined>> = None;
        for column in argument.value_columns()? {
            let supplies = |join: &&Join| join.take.iter().any(|(name, _)| *name == column);
            let Some(join) = self.model.joins.iter().find(supplies) else { return Ok(None) };
            let new = || Box::new(Joined { table: join.table.clone(), key: Vec::new() });
            joined_table
                .get_or_insert_with(new)
                .key
                .extend(join.on.iter().map(|(_, model_column)| model_column.clone()));
        }
        Ok(joined_table)
    }

    pub(super) fn require_dimensions(&self, listed: &[Located<String>]) -> Result<(), LineError> {
        let dimensions = self.dimensions();
        let unknown = listed.iter().find(|d| !dimensions.contains(&d.value) && d.value != KNOWN_AT);
        let Some(name) = unknown else { return Ok(()) };
        let hint = match self.shape.columns.contains(&name.value) {
            true => "; add it to the model's `dimensions`".to_owned(),
            false => suggestion(&name.value, &dimensions),
        };
        Err(name
            .error(format!("{} is not a dimension of model {}{hint}", name.value, self.model.name)))
    }

    pub(super) fn has_metric(&self, name: &str) -> bool {
        self.metrics.iter().any(|metric| metric.name == name)
    }

    fn add_join(&mut self, raw: &RawJoin, joined: &Shape) -> Result<(), LineError> {
        let table = raw.table.name.clone();
        let mut on = Vec::new();
        let mut take = Vec::new();
        for (joined_column, model_column) in &raw.on {
            joined.require(&table, joined_column).map_err(|why| {
                model_column
                    .error(format!("`on` has the form {{JOINED_COLUMN: MODEL_COLUMN}}, and {why}"))
            })?;
            on.push((joined_column.clone(), self.column(model_column)?));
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

    /// Adds a join that is defined outside the model, and makes its columns dimensions.
    pub(super) fn add_shared_join(
        &mut self,
        raw: &SharedJoin,
        sources: &[Arc<Source>],
    ) -> Result<(), LineError> {
        if self.model.joins.len() >= MAX_JOINS {
            return Err(raw.origin.error(format!("a model can have at most {MAX_JOINS} joins")));
        }
        // The models that read a pack's tables are planned before it is pinned.
        let pack = &raw.origin.pack;
        let table = &raw.join.table.name;
        if !sources.iter().any(|source| source.name == *pack && source.defines(table)) {
            return Err(raw.origin.error(format!("{table} is not a table of this pack")));
        }
        self.add_join(&raw.join, &Shape::find(sources, pack, &raw.join.table))?;
        self.model.dimensions.extend(raw.join.take.iter().map(|(name, _)| name.clone()));
        Ok(())
    }

    /// Moves midnight UTC to the calendar's midnight, so that the date stays the same.
    fn add_dates(&mut self, dates: &Dates<'_>, zone: &str) -> Result<(), String> {
        for (table, column) in dates.iter().filter(|_| zone != "UTC") {
            let joins = self.model.joins.iter().filter(|join| join.table == *table);
            let taken = joins
                .flat_map(|join| &join.take)
                .filter(|(_, joined_column)| joined_column == column);
            let direct = (self.model.table == *table).then_some(*column);
            for name in taken.map(|(name, _)| name.as_str()).chain(direct) {
                let value = quote::identifier(name);
                let zone = quote::literal(zone);
                let utc = format!("({value} AT TIME ZONE 'UTC')");
                let sql = format!(
                    "CASE WHEN {utc} = date_trunc('day', {utc}) THEN {utc} AT TIME ZONE {zone} \
                     ELSE {value} END"
                );
                self.inlined.insert(name.to_owned(), Sql::parse(&sql)?);
            }
        }
        Ok(())
    }

    /// Returns whether a dimension is optional, and reads a column that the table lacks.
    fn omits(&self, dimension: &RawDimension) -> bool {
        let lacks = |column: &String| self.shape.require(&self.model.table, column).is_err();
        dimension.is_optional
            && match &dimension.expression {
                Some(sql) => sql.value.columns.iter().any(lacks),
                None => lacks(&dimension.name.value),
            }
    }

    /// A computed dimension can use those before it.
    fn add_computed(&mut self, raw: &RawModel) -> Result<(), LineError> {
        for dimension in &raw.dimensions {
            let Some(expression) = dimension.expression.as_ref().filter(|_| !self.omits(dimension))
            else {
                continue;
            };
            let name = &dimension.name.value;
            let sql = self.located_sql(expression)?;
            if !self.shape.columns.insert(name.clone()) {
                let message = format!("the model already has a column {name}; use another name");
                return Err(dimension.name.error(message));
            }
            self.model.computed.push((name.clone(), sql.text.clone()));
            self.inlined.insert(name.clone(), sql);
        }
        Ok(())
    }

    fn add_detail(&mut self, raw: &RawModel, sources: &[Arc<Source>]) -> Result<(), LineError> {
        let Some((table, names)) = &raw.detail else { return Ok(()) };
        let shape = Shape::find(sources, &raw.origin.pack, &table.value);
        if shape.is_daily != self.shape.is_daily {
            return Err(
                table.error("`detail` and the model's table must both end in __days, or neither")
            );
        }
        for name in names {
            let column = values::name(&name.value).map_err(|why| name.error(why))?;
            shape.require(&table.value.name, &column).map_err(|why| name.error(why))?;
            if self.shape.columns.contains(&column) {
                return Err(
                    name.error(format!("`detail`: the model already has a column {column}"))
                );
            }
        }
        self.model.detail = Some(Detail {
            schema: table.value.schema.clone(),
            table: table.value.name.clone(),
            dimensions: names.iter().map(|name| name.value.clone()).collect(),
        });
        Ok(())
    }

    fn add_styles(&mut self, raw: &RawModel) -> Result<(), LineError> {
        for dimension in &raw.dimensions {
            let (name, Some(style)) = (&dimension.name.value, &dimension.style) else { continue };
            if self.omits(dimension) {
                continue;
            }
            let has = |name: &String| self.model.dimensions.contains(name);
            if matches!(style.order, Some(Order::Listed(_)))
                && (!has(name) || has(&format!("{name}{ORDER}")))
            {
                return Err(dimension
                    .name
                    .error(format!("the `order` of {name} must be asc or desc")));
            }
            self.model.styles.insert(name.clone(), style.clone());
            self.model
                .descriptions
                .extend(dimension.description.clone().map(|d| (name.clone(), d)));
        }
        Ok(())
    }

    /// Without a declaration, the names that the built-in packs have always used apply.
    fn add_customer(&mut self, raw: &RawModel) -> Result<(), LineError> {
        let Some((name, key)) = &raw.customer else {
            let dimension =
                |name: &str| self.model.dimensions.iter().find(|listed| *listed == name).cloned();
            let key = dimension("customer_id");
            self.model.customer = dimension("customer_name").map(|name| Customer { name, key });
            return Ok(());
        };
        for dimension in std::iter::once(name).chain(key) {
            self.require_dimensions(std::slice::from_ref(dimension))?;
        }
        let key = key.as_ref().map(|key| key.value.clone());
        self.model.customer = Some(Customer { name: name.value.clone(), key });
        Ok(())
    }

    fn add_dimensions(&mut self, raw: &RawModel) -> Result<(), LineError> {
        let mut joined: Vec<String> =
            raw.joins.iter().flat_map(|join| &join.take).map(|(name, _)| name.clone()).collect();
        joined.extend(self.model.detail.iter().flat_map(|detail| detail.dimensions.clone()));
        let kept = Vec::from_iter(raw.dimensions.iter().filter(|d| !self.omits(d)));
        for dimension in kept.into_iter().map(|d| &d.name).filter(|d| !joined.contains(&d.value)) {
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

    /// Words are added together, so that a word's condition is read literally.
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
