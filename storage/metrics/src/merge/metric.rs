//! Resolves a metric within its model: references, words, timing and dimensions.

use std::collections::BTreeSet;

use lakewright_storage::nearest::suggestion;

use super::missing::{self, Gap};
use super::model::Draft;
use super::place::{cycle_message, unknown_metric, MAX_DEPTH};
use crate::calendar::Span;
use crate::definitions::{Metric, KNOWN_AT};
use crate::formula::{Formula, Part, Timing, Window};
use crate::parse::expression::{Term, MAX_OPERANDS};
use crate::parse::sql::Sql;
use crate::parse::yaml::LineError;
use crate::parse::RawMetric;

/// The maximum size of a metric's SQL, including that of the metrics that it uses.
const MAX_METRIC_BYTES: usize = 32 << 10;

pub(super) fn resolve(draft: &Draft<'_>, raw: &RawMetric) -> Result<Metric, LineError> {
    if draft.model.dimensions.contains(&raw.name) {
        let message = format!("model {} has a dimension with the same name", draft.model.name);
        return Err(raw.origin.error(message));
    }
    let mut expansion = Expansion {
        draft,
        path: Vec::new(),
        operands: 0,
        bytes: 0,
        columns: BTreeSet::new(),
        dimensions: draft.dimensions(),
        gaps: Vec::new(),
    };
    let formula = expansion.metric(raw, Timing::default())?;
    let mut listed = raw.dimensions.iter().flatten().filter(|name| name.value != KNOWN_AT);
    if let Some(name) = listed.find(|name| !expansion.dimensions.contains(&name.value)) {
        return Err(name.error(format!(
            "dimension {} does not apply to every metric that this one uses",
            name.value
        )));
    }
    Ok(Metric {
        name: raw.name.clone(),
        description: raw.description.clone(),
        expression: raw.expression.value.text.clone(),
        timing: raw.timing.value,
        missing: missing::formula(&expansion.gaps, &formula),
        formula,
        dimensions: expansion.dimensions,
        columns: expansion.columns,
        origin: raw.origin.at(raw.expression.line),
    })
}

/// The state of a walk over a metric and the metrics that it uses.
struct Expansion<'a> {
    draft: &'a Draft<'a>,
    path: Vec<&'a str>,
    operands: usize,
    bytes: usize,
    columns: BTreeSet<String>,
    /// The dimensions that all visited metrics allow.
    dimensions: Vec<String>,
    gaps: Vec<(Timing, Gap)>,
}

impl<'a> Expansion<'a> {
    fn metric(&mut self, raw: &'a RawMetric, outer: Timing) -> Result<Formula, LineError> {
        let is_cycle = self.path.contains(&raw.name.as_str());
        self.path.push(&raw.name);
        if is_cycle {
            return Err(raw.expression.error(cycle_message(&self.path)));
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
            self.gaps
                .extend(formula.parts().iter().map(|p| (p.timing, Gap::Count(count.text.clone()))));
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
            Term::Reference(name) => {
                let draft = self.draft;
                let used = draft.metrics.iter().find(|metric| metric.name == *name);
                let used = used.ok_or_else(|| unknown_metric(name, &[draft]))?;
                let context =
                    if self.path.len() == 1 { format!("in {name}: ") } else { String::new() };
                self.metric(used, timing).map_err(|e| context + &e.message)?
            }
            Term::Part { aggregate, distinct, argument, filter } => {
                let argument = argument.as_ref().map(|sql| self.sql(sql)).transpose()?;
                let filter = filter.as_ref().map(|sql| self.sql(sql)).transpose()?.map(|s| s.text);
                if let Some(argument) = &argument {
                    self.add_gaps(argument, filter.as_deref(), timing);
                }
                let (aggregate, distinct) = (*aggregate, *distinct);
                let argument = argument.map(|sql| sql.text);
                Formula::Part(Part { aggregate, distinct, argument, filter, timing })
            }
        })
    }

    fn sql(&mut self, sql: &Sql) -> Result<Sql, String> {
        let sql = self.draft.sql(sql)?;
        self.bytes += sql.text.len();
        if self.bytes > MAX_METRIC_BYTES {
            return Err(format!("it expands to more than {MAX_METRIC_BYTES} bytes of SQL"));
        }
        self.columns.extend(sql.columns.iter().cloned());
        Ok(sql)
    }

    fn add_gaps(&mut self, argument: &Sql, filter: Option<&str>, timing: Timing) {
        let counts: Vec<_> =
            argument.columns.iter().filter_map(|c| self.draft.missing.get(c)).collect();
        if counts.is_empty() {
            let selected = filter.map(|filter| format!("({filter}) AND ")).unwrap_or_default();
            self.gaps
                .push((timing, Gap::Condition(format!("{selected}({}) IS NULL", argument.text))));
        }
        for count in counts {
            self.columns.extend(count.columns.iter().cloned());
            let sql = match filter {
                Some(filter) => format!("CASE WHEN {filter} THEN {} ELSE 0 END", count.text),
                None => count.text.clone(),
            };
            self.gaps.push((timing, Gap::Count(sql)));
        }
    }

    /// Combines a metric's timing with that of the metrics that use it.
    fn timing(&self, raw: &RawMetric, outer: Timing) -> Result<Timing, String> {
        let (own, model) = (raw.timing.value, &self.draft.model);
        if !own.is_plain() && model.time.is_none() {
            return Err(format!("`{own}` requires model {} to have `time`", model.name));
        }
        let span = if let Some(Window::Rolling(span)) = own.window { Some(span) } else { own.ago };
        if let Some(step) = model.step.filter(|step| span.is_some_and(|s| !s.is_multiple_of(*step)))
        {
            return Err(format!(
                "`{own}` must be a multiple of the model's step, a {}",
                step.name()
            ));
        }
        let conflict = || format!("`{outer}` cannot be applied to {}, which has `{own}`", raw.name);
        let selects_rows = |timing: Timing| timing.at.is_some() || timing.window.is_some();
        let repeats_at = own.at.is_some() && own.at == outer.at;
        if selects_rows(own) && selects_rows(outer) && !repeats_at {
            return Err(conflict());
        }
        let ago = match (own.ago, outer.ago) {
            (Some(Span::Days(a)), Some(Span::Days(b))) => Some(Span::Days(a + b)),
            (Some(Span::Months(a)), Some(Span::Months(b))) => Some(Span::Months(a + b)),
            (Some(_), Some(_)) => return Err(conflict()),
            (own, outer) => own.or(outer),
        };
        Ok(Timing { at: own.at.or(outer.at), window: own.window.or(outer.window), ago })
    }

    /// One grain allows all grains, and a join's key allows the columns that it supplies.
    fn restrict_dimensions(&mut self, raw: &RawMetric) -> Result<(), LineError> {
        let Some(listed) = &raw.dimensions else { return Ok(()) };
        let (model, known) = (&self.draft.model, self.draft.dimensions());
        if let Some(name) = listed.iter().find(|d| !known.contains(&d.value) && d.value != KNOWN_AT)
        {
            let hint = match self.draft.shape.columns.contains(&name.value) {
                true => "; add it to the model's `dimensions`".to_owned(),
                false => suggestion(&name.value, &known),
            };
            let message =
                format!("{} is not a dimension of model {}{hint}", name.value, model.name);
            return Err(name.error(message));
        }
        let mut allowed: BTreeSet<&str> = listed.iter().map(|name| name.value.as_str()).collect();
        let grains = || model.grains.iter().map(|grain| grain.name());
        let lists_time = model.time.as_deref().is_some_and(|time| allowed.contains(time));
        if lists_time || grains().any(|grain| allowed.contains(grain)) {
            for grain in grains() {
                allowed.insert(grain);
            }
        }
        for join in &model.joins {
            // A key column that is not a dimension, such as `catalog`, cannot be listed.
            let key: Vec<_> =
                join.on.iter().map(|(_, ours)| ours).filter(|c| known.contains(c)).collect();
            if !key.is_empty() && key.iter().all(|column| allowed.contains(column.as_str())) {
                allowed.extend(join.take.iter().map(|(name, _)| name.as_str()));
            }
        }
        self.dimensions.retain(|name| allowed.contains(name.as_str()));
        Ok(())
    }
}
