//! Derives the model that divides the totals of another by currency, where rates are lacking.

use std::collections::BTreeMap;

use super::missing;
use super::model::Draft;
use crate::definitions::{CONVERTED, CURRENCY, Metric, Model, UNCONVERTED};
use crate::formula::{Aggregate, Formula, Part};
use crate::parse::RawUnconverted;
use crate::parse::sql::Sql;
use crate::parse::yaml::{LineError, Located};
use crate::style::Style;

/// Returns a model with the sums of `model` whose arguments `raw` lists, unless the model that
/// supplies its rows has been replaced.
pub(super) fn derive(
    drafts: &[Draft<'_>],
    home: &Draft<'_>,
    model: &Model,
    raw: &RawUnconverted,
) -> Result<Option<Model>, LineError> {
    let rows = match &raw.model {
        None => home,
        Some(name) => drafts
            .iter()
            .find(|draft| draft.model.name == name.value)
            .ok_or_else(|| name.error(format!("model {} does not exist", name.value)))?,
    };
    if rows.replaces.is_some_and(|old| old.origin.pack == model.origin.pack) {
        return Ok(None);
    }
    let mut derived = rows.model.clone();
    derived.name = format!("{}{UNCONVERTED}", model.name);
    if let Some(table) = &raw.table {
        derived.schema.clone_from(&table.schema);
        derived.table.clone_from(&table.name);
        derived.detail = None;
    }
    // The planner checks the columns of another table.
    let on_rows = |sql: &Located<Sql>| match raw.table {
        Some(_) => Ok(sql.value.clone()),
        None => rows.located_sql(sql),
    };
    // The grants of `model` apply, so no further dimension may be visible.
    derived.key.extend(model.key.iter().cloned());
    derived.dimensions.retain(|name| model.dimensions.contains(name) && name != CURRENCY);
    derived.styles.retain(|name, _| derived.dimensions.contains(name));
    derived.grains.retain(|grain| model.grains.contains(grain));
    derived.dimensions.push(CURRENCY.to_owned());
    derived.computed.insert(0, (CURRENCY.to_owned(), on_rows(&raw.currency)?.text));
    let has_own_rows = raw.model.is_none() && raw.table.is_none();
    let mut amounts = BTreeMap::new();
    let mut converted = BTreeMap::new();
    for (argument, amount) in &raw.amounts {
        let argument = home.sql(argument).map_err(|why| amount.error(why))?;
        amounts.insert(argument.text.clone(), on_rows(amount)?);
        if has_own_rows {
            converted.insert(argument.text.clone(), argument);
        }
    }
    for (argument, amount) in &raw.converted {
        let argument = home.sql(argument).map_err(|why| amount.error(why))?;
        converted.insert(argument.text, on_rows(amount)?);
    }
    for metric in &model.metrics {
        let Formula::Part(part) = &metric.formula else { continue };
        let is_sum = part.aggregate == Aggregate::Sum && !part.distinct && part.model.is_none();
        // A condition refers to the columns of its own model.
        let applies = is_sum && (has_own_rows || part.filter.is_none());
        let is_listed = |argument: &&String| applies && amounts.contains_key(*argument);
        let Some(argument) = part.argument.as_ref().filter(is_listed) else { continue };
        let mut dimensions: Vec<String> = derived.all_dimensions().map(str::to_owned).collect();
        dimensions.retain(|name| name == CURRENCY || metric.allows(name));
        for (suffix, by_argument) in [("", &amounts), (CONVERTED, &converted)] {
            let Some(amount) = by_argument.get(argument) else { continue };
            let formula =
                Formula::Part(Part { argument: Some(amount.text.clone()), ..part.clone() });
            derived.metrics.push(Metric {
                name: format!("{}{suffix}", metric.name),
                style: Style::default(),
                missing: missing::formula(&[], &formula),
                lacks_rate: None,
                formula,
                dimensions: dimensions.clone(),
                columns: amount.columns.clone(),
                ..metric.clone()
            });
        }
    }
    Ok(Some(derived))
}
