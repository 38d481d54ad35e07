//! Resolves a metric within its model: references, words, timing and dimensions.

use std::collections::BTreeSet;

use lakewright_storage::paths::is_identifier;

use super::missing::{self, Gap, Rows};
use super::model::Draft;
use super::place::{MAX_DEPTH, cycle_message, find};
use super::rates;
use crate::calendar::{Grain, Span};
use crate::definitions::{KNOWN_AT, Metric, Model, is_builtin};
use crate::formula::{Aggregate, Formula, Part, Timing, Window};
use crate::parse::RawMetric;
use crate::parse::expression::{MAX_OPERANDS, Term};
use crate::parse::sql::Sql;
use crate::parse::yaml::LineError;

/// The maximum size of a metric's SQL, including that of the metrics that it uses.
const MAX_METRIC_BYTES: usize = 32 << 10;

pub(super) fn resolve(
    drafts: &[Draft<'_>],
    draft: &Draft<'_>,
    raw: &RawMetric,
) -> Result<Metric, LineError> {
    if draft.model.dimensions.contains(&raw.name) {
        let message = format!("model {} has a dimension with the same name", draft.model.name);
        return Err(raw.origin.error(message));
    }
    let mut expansion = Expansion {
        drafts,
        home: &draft.model.name,
        draft,
        path: Vec::new(),
        operands: 0,
        bytes: 0,
        columns: BTreeSet::new(),
        dimensions: draft.dimensions(),
        gaps: Vec::new(),
        rate_probes: Vec::new(),
    };
    let formula = expansion.metric(raw, Timing::default())?;
    let mut listed = raw.dimensions.iter().flatten().filter(|name| name.value != KNOWN_AT);
    if let Some(name) = listed.find(|name| !expansion.dimensions.contains(&name.value)) {
        return Err(name.error(format!(
            "dimension {} does not apply to every metric that this one uses",
            name.value
        )));
    }
    let mut style = raw.style.clone();
    let mut is_hidden = raw.is_hidden;
    let mut default_by = &raw.default_by;
    for extension in draft.extensions.iter().filter(|extension| extension.metric == raw.name) {
        let added = extension.style.clone();
        style.label = added.label.or(style.label);
        style.format = added.format.or(style.format);
        style.order = added.order.or(style.order);
        is_hidden = extension.is_hidden.unwrap_or(is_hidden);
        default_by = extension.default_by.as_ref().unwrap_or(default_by);
    }
    let applies = |name: &String| expansion.dimensions.contains(name);
    // Built-in metrics and extensions also apply to a replacement, which may have fewer dimensions.
    let is_inherited = draft.replaces.is_some() && is_builtin(&raw.origin.pack);
    if let Some(name) = raw.default_by.iter().find(|name| !is_inherited && !applies(&name.value)) {
        return Err(name.error(format!("`default_by`: it has no dimension {}", name.value)));
    }
    let default_by = default_by.iter().map(|name| name.value.clone()).filter(applies).collect();
    // These rows count even if the definition has a count of its own.
    for probe in &expansion.rate_probes {
        let rows = (probe.model.clone(), probe.timing);
        expansion.gaps.push((rows, Gap::Condition(rates::condition(probe))));
    }
    Ok(Metric {
        name: raw.name.clone(),
        description: raw.description.clone(),
        expression: raw.expression.value.text.clone(),
        style,
        is_hidden,
        default_by,
        missing_reason: raw.missing_reason.clone(),
        timing: raw.timing.value,
        missing: missing::formula(&expansion.gaps, &formula),
        formula,
        dimensions: expansion.dimensions,
        columns: expansion.columns,
        lacks_rate: rates::formula(expansion.rate_probes),
        origin: raw.origin.at(raw.expression.line),
    })
}

/// The state of a walk over a metric and the metrics that it uses.
struct Expansion<'a> {
    drafts: &'a [Draft<'a>],
    /// The model of the outermost metric.
    home: &'a str,
    /// The model of the metric that is being visited.
    draft: &'a Draft<'a>,
    path: Vec<&'a RawMetric>,
    operands: usize,
    bytes: usize,
    columns: BTreeSet<String>,
    /// The dimensions that all visited metrics allow.
    dimensions: Vec<String>,
    gaps: Vec<(Rows, Gap)>,
    /// The aggregates that find amounts without an exchange rate.
    rate_probes: Vec<Part>,
}

impl<'a> Expansion<'a> {
    fn metric(&mut self, raw: &'a RawMetric, outer: Timing) -> Result<Formula, LineError> {
        let is_cycle = self.path.iter().any(|visited| std::ptr::eq(*visited, raw));
        self.path.push(raw);
        if is_cycle {
            let names: Vec<&str> = self.path.iter().map(|metric| metric.name.as_str()).collect();
            return Err(raw.expression.error(cycle_message(&names)));
        }
        if self.path.len() > MAX_DEPTH {
            let message = format!("metrics are nested more than {MAX_DEPTH} levels deep");
            return Err(raw.expression.error(message));
        }
        let timing = self.timing(raw, outer).map_err(|why| raw.timing.error(why))?;
        let first_gap = self.gaps.len();
        let formula = self
            .term(&raw.expression.value.term, timing)
            .map_err(|why| raw.expression.error(why))?;
        if let Some(count) = &raw.missing {
            let count = self.sql(&count.value).map_err(|why| count.error(why))?;
            self.gaps.truncate(first_gap);
            for part in formula.parts() {
                self.gaps.push(((self.other_model(), part.timing), Gap::Count(count.text.clone())));
            }
        }
        self.restrict_dimensions(raw)?;
        self.path.pop();
        Ok(formula)
    }

    fn term(&mut self, term: &Term, timing: Timing) -> Result<Formula, String> {
        self.operands += usize::from(matches!(term, Term::Number(_) | Term::Part { .. }));
        if self.operands > MAX_OPERANDS {
            return Err(format!("it expands to more than {MAX_OPERANDS} operands"));
        }
        Ok(match term {
            Term::Number(number) => Formula::Number(number.clone()),
            Term::Binary(left, op, right) => {
                let left = Box::new(self.term(left, timing)?);
                Formula::Binary(left, *op, Box::new(self.term(right, timing)?))
            }
            Term::Call(function, operands) => {
                let operands = operands.iter().map(|operand| self.term(operand, timing));
                Formula::Call(*function, operands.collect::<Result<_, _>>()?)
            }
            Term::Reference(model, name) => self.reference(model.as_deref(), name, timing)?,
            Term::Part { aggregate, distinct, argument, filter } => {
                let argument = argument.as_ref().map(|sql| self.sql(sql)).transpose()?;
                let filter = filter.as_ref().map(|sql| self.sql(sql)).transpose()?;
                let condition = filter.as_ref().map(|sql| sql.text.clone());
                if let Some(argument) = &argument {
                    self.add_gaps(argument, condition.as_deref(), timing);
                }
                let counts_repeats =
                    !*distinct && !matches!(aggregate, Aggregate::Min | Aggregate::Max);
                let joined = match &argument {
                    Some(argument) if counts_repeats => self.draft.joined(argument)?,
                    _ => None,
                };
                let part = Part {
                    aggregate: *aggregate,
                    distinct: *distinct,
                    argument: argument.as_ref().map(|sql| sql.text.clone()),
                    filter: condition,
                    timing,
                    model: self.other_model(),
                    joined,
                };
                let rules = &self.draft.shape.rate_rules;
                // A count of values is how a user finds the nulls.
                let amount = argument.as_ref().filter(|_| *aggregate != Aggregate::Count);
                for probe in rates::probes(rules, &part, amount, filter.as_ref()) {
                    if !self.rate_probes.contains(&probe) {
                        self.rate_probes.push(probe);
                    }
                }
                if !survives_division(&part)
                    && self.path.last().is_some_and(|m| m.dimensions.is_none())
                {
                    self.dimensions.retain(|name| !self.draft.model.is_detail(name));
                }
                Formula::Part(part)
            }
        })
    }

    /// Expands another metric. A name without a model is first looked up in the current one.
    fn reference(
        &mut self,
        model: Option<&str>,
        name: &str,
        timing: Timing,
    ) -> Result<Formula, String> {
        let drafts = self.drafts;
        let draft = self.draft;
        let is_local = draft.has_metric(name)
            || draft.shape.columns.contains(name)
            || self.path.last().is_some_and(|user| is_builtin(&user.origin.pack));
        let (at, used) =
            find(drafts, model.or(is_local.then_some(draft.model.name.as_str())), name)?;
        let other = &drafts[at];
        check_timing(timing, &other.model)?;
        let shared = other.dimensions();
        let is_time = |of: &Draft<'_>, name: &String| of.model.time.as_ref() == Some(name);
        self.dimensions.retain(|name| {
            shared.contains(name)
                && (Grain::by_name(name).is_some() || is_time(draft, name) == is_time(other, name))
        });
        let context = if self.path.len() == 1 { format!("in {name}: ") } else { String::new() };
        self.draft = other;
        let formula = self.metric(used, timing).map_err(|e| context + &e.message);
        self.draft = draft;
        formula
    }

    fn other_model(&self) -> Option<String> {
        (self.draft.model.name != self.home).then(|| self.draft.model.name.clone())
    }

    fn add_columns(&mut self, sql: &Sql) {
        if self.draft.model.name == self.home {
            self.columns.extend(sql.columns.iter().cloned());
        }
    }

    fn sql(&mut self, sql: &Sql) -> Result<Sql, String> {
        let sql = self.draft.sql(sql)?;
        self.bytes += sql.text.len();
        if self.bytes > MAX_METRIC_BYTES {
            return Err(format!("it expands to more than {MAX_METRIC_BYTES} bytes of SQL"));
        }
        self.add_columns(&sql);
        Ok(sql)
    }

    fn add_gaps(&mut self, argument: &Sql, filter: Option<&str>, timing: Timing) {
        let draft = self.draft;
        let rows = (self.other_model(), timing);
        let counts: Vec<_> = argument.columns.iter().filter_map(|c| draft.missing.get(c)).collect();
        if counts.is_empty() {
            let selected = filter.map(|filter| format!("({filter}) AND ")).unwrap_or_default();
            self.gaps.push((
                rows.clone(),
                Gap::Condition(format!("{selected}({}) IS NULL", argument.text)),
            ));
        }
        for count in counts {
            self.add_columns(count);
            let sql = match filter {
                Some(filter) => format!("CASE WHEN {filter} THEN {} ELSE 0 END", count.text),
                None => count.text.clone(),
            };
            self.gaps.push((rows.clone(), Gap::Count(sql)));
        }
    }

    /// Combines a metric's timing with that of the metrics that use it.
    fn timing(&self, raw: &RawMetric, outer: Timing) -> Result<Timing, String> {
        let inner_timing = raw.timing.value;
        check_timing(inner_timing, &self.draft.model)?;
        let conflict =
            || format!("`{outer}` cannot be applied to {}, which has `{inner_timing}`", raw.name);
        let selects_rows = |timing: Timing| timing.at.is_some() || timing.window.is_some();
        let repeats_at = inner_timing.at.is_some() && inner_timing.at == outer.at;
        if selects_rows(inner_timing) && selects_rows(outer) && !repeats_at {
            return Err(conflict());
        }
        let ago = match (inner_timing.ago, outer.ago) {
            (Some(Span::Days(a)), Some(Span::Days(b))) => Some(Span::Days(a + b)),
            (Some(Span::Months(a)), Some(Span::Months(b))) => Some(Span::Months(a + b)),
            (Some(_), Some(_)) => return Err(conflict()),
            (inner_timing, outer) => inner_timing.or(outer),
        };
        Ok(Timing {
            at: inner_timing.at.or(outer.at),
            window: inner_timing.window.or(outer.window),
            ago,
        })
    }

    /// One grain allows all grains, and a join's key allows the columns that it supplies.
    fn restrict_dimensions(&mut self, raw: &RawMetric) -> Result<(), LineError> {
        let Some(listed) = &raw.dimensions else { return Ok(()) };
        let model = &self.draft.model;
        let dimensions = self.draft.dimensions();
        self.draft.require_dimensions(listed)?;
        let extensions = self.draft.extensions.iter().filter(|e| e.metric == raw.name);
        let listed = listed.iter().chain(extensions.flat_map(|e| &e.dimensions));
        let mut allowed: BTreeSet<&str> = listed.map(|name| name.value.as_str()).collect();
        let grains = || model.grains.iter().map(|grain| grain.name());
        let lists_time = model.time.as_deref().is_some_and(|time| allowed.contains(time));
        if lists_time || grains().any(|grain| allowed.contains(grain)) {
            for grain in grains() {
                allowed.insert(grain);
            }
        }
        for join in &model.joins {
            // A key column that is not a dimension, such as `catalog`, cannot be listed.
            let key: Vec<_> = join
                .on
                .iter()
                .map(|(_, model_column)| model_column)
                .filter(|c| dimensions.contains(c))
                .collect();
            if !key.is_empty() && key.iter().all(|column| allowed.contains(column.as_str())) {
                allowed.extend(join.take.iter().map(|(name, _)| name.as_str()));
            }
        }
        self.dimensions.retain(|name| allowed.contains(name.as_str()));
        Ok(())
    }
}

fn check_timing(timing: Timing, model: &Model) -> Result<(), String> {
    if !timing.is_plain() && model.time.is_none() {
        return Err(format!("`{timing}` requires model {} to have `time`", model.name));
    }
    let Some(step) = model.step else { return Ok(()) };
    let fits = match timing.window {
        Some(Window::Rolling(span)) => span.is_multiple_of(step),
        Some(Window::ToDate(grain)) => grain >= step,
        _ => true,
    };
    match fits && timing.ago.is_none_or(|span| span.is_multiple_of(step)) {
        true => Ok(()),
        false => {
            Err(format!("`{timing}` must be a multiple of the model's step, a {}", step.name()))
        }
    }
}

/// Returns whether a part keeps its total when a detail table divides the rows.
fn survives_division(part: &Part) -> bool {
    let is_column = |sql: &str| is_identifier(sql.trim());
    let adds_columns =
        part.argument.as_ref().is_some_and(|sql| sql.split(['+', '-']).all(is_column));
    part.aggregate == Aggregate::Sum && adds_columns && !part.distinct && part.filter.is_none()
}
