//! The queries that answer a question.

use lakewright_proto::{Error, invalid, quote};

use super::{Bound, Filter, Measure};
use crate::calendar::Grain;
use crate::definitions::{KNOWN_AT, ORDER, SCHEMA};
use crate::style::Order;

/// The order of an answer's groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sort {
    /// By the dimensions. If the first metric defines an order, it ranks the last dimension.
    Defined,
    /// By the dimensions. A single dimension without an order is ranked by the first metric.
    Ranked,
    /// The newest periods and the largest values come first, so that a limit keeps them.
    Newest,
}

pub(super) fn is_time(dimension: &str) -> bool {
    dimension == KNOWN_AT || Grain::by_name(dimension).is_some()
}

impl Measure {
    /// Returns the SQL of the value.
    pub fn sql(&self) -> String {
        format!("MEASURE({})", quote::identifier(&self.name))
    }

    /// Returns a sort key. Without an order, a total ranks by size, so large losses come first too.
    fn ranking(&self, order: Option<&Order>) -> String {
        let value = self.sql();
        match order {
            Some(Order::Ascending) => value,
            None if self.aggregate == "sum" => {
                format!("greatest({value}, -{value}) DESC NULLS LAST")
            }
            _ => format!("{value} DESC NULLS LAST"),
        }
    }
}

impl Bound {
    /// Selects the keys, then the metrics, then the number of rows that each omits.
    pub fn statement(&self) -> Result<String, Error> {
        let values = self.metrics.iter().map(|metric| metric.name.clone());
        self.select(
            &Vec::from_iter(values.chain(self.metrics.iter().map(Measure::missing))),
            Sort::Ranked,
        )
    }

    /// Selects the keys and then `measures`, which name metrics or their counts of omitted rows.
    pub fn select(&self, measures: &[String], sort: Sort) -> Result<String, Error> {
        self.select_groups(measures, "", &self.sorted(sort))
    }

    /// Like [`Self::select`], but the values of a dimension that `named` does not list form one
    /// group. Its column has the position of a value in the list, or null.
    pub fn select_named(&self, measures: &[String], named: &[Filter]) -> Result<String, Error> {
        let by = &self.question.by;
        by.iter().try_for_each(|name| self.require(name))?;
        if let Some(other) = named.iter().find(|groups| !by.contains(&groups.dimension)) {
            return Err(invalid(format!("the question is not grouped by {}", other.dimension)));
        }
        let mut keys = Vec::new();
        let mut order = Vec::new();
        for name in by {
            let Some(groups) = named.iter().find(|groups| groups.dimension == *name) else {
                keys.push(quote::identifier(name));
                order.push(self.order(name));
                continue;
            };
            let case = |(at, value): (usize, &Option<String>)| {
                format!("WHEN {} THEN {at}", Filter::equals(name, value.as_deref()))
            };
            let cases = Vec::from_iter(groups.values.iter().enumerate().map(case));
            keys.push(format!("CASE {} END", cases.join(" ")));
            order.push(keys.len().to_string());
        }
        let values =
            measures.iter().map(|name| format!("MEASURE({0}) AS {0}", quote::identifier(name)));
        Ok(format!(
            "SELECT {0}, {1}\n{2}\nGROUP BY {0}\nORDER BY {3}",
            keys.join(", "),
            Vec::from_iter(values).join(", "),
            self.source()?,
            order.join(", ")
        ))
    }

    /// Selects the groups that meet a condition, if there is one, in an order.
    pub(crate) fn select_groups(
        &self,
        measures: &[String],
        having: &str,
        order: &[String],
    ) -> Result<String, Error> {
        self.question.by.iter().try_for_each(|name| self.require(name))?;
        let keys = Vec::from_iter(self.question.by.iter().map(|name| quote::identifier(name)));
        let values =
            measures.iter().map(|name| format!("MEASURE({0}) AS {0}", quote::identifier(name)));
        let columns = Vec::from_iter(keys.iter().cloned().chain(values)).join(", ");
        let sql = format!("SELECT {columns}\n{}", self.source()?);
        if keys.is_empty() {
            return Ok(sql);
        }
        let keys = keys.join(", ");
        let order = order.join(", ");
        let keyword = if having.is_empty() { "" } else { "\nHAVING " };
        Ok(format!("{sql}\nGROUP BY {keys}{keyword}{having}\nORDER BY {order}"))
    }

    /// Returns the `FROM` and `WHERE` clauses.
    pub fn source(&self) -> Result<String, Error> {
        let conditions = self.conditions()?;
        let keyword = if conditions.is_empty() { "" } else { "\nWHERE " };
        Ok(format!("FROM {}{keyword}{}", self.table(), conditions.join("\n  AND ")))
    }

    /// Returns the model's name in SQL.
    pub fn table(&self) -> String {
        format!("{SCHEMA}.{}", quote::identifier(&self.outline.model))
    }

    /// Selects the values of a dimension that contain some text, regardless of the filters.
    pub fn values(&self, dimension: &str, containing: &str) -> Result<String, Error> {
        self.require(dimension)?;
        let column = quote::identifier(dimension);
        let text = quote::literal(containing.trim());
        Ok(format!(
            "SELECT {column} FROM {} \
             WHERE strpos(lower(coalesce(CAST({column} AS TEXT), '')), lower({text})) > 0 \
             GROUP BY 1 ORDER BY {}",
            self.table(),
            self.order(dimension)
        ))
    }

    /// Returns the keys of `ORDER BY` for a grouped dimension.
    pub fn order(&self, dimension: &str) -> String {
        let column = quote::identifier(dimension);
        match self.outline.style(dimension).order {
            Some(Order::Listed(_)) => {
                format!("min({}), {column}", quote::identifier(&format!("{dimension}{ORDER}")))
            }
            Some(Order::Descending) => format!("{column} DESC NULLS LAST"),
            _ => column,
        }
    }

    pub(crate) fn sorted(&self, sort: Sort) -> Vec<String> {
        let by = &self.question.by;
        let first = &self.metrics[0];
        let is_ranked = match sort {
            Sort::Defined => first.style.order.is_some(),
            Sort::Ranked => by.len() == 1,
            Sort::Newest => {
                let periods = by.iter().filter(|name| is_time(name));
                let periods =
                    periods.map(|name| format!("{} DESC NULLS LAST", quote::identifier(name)));
                let others =
                    by.iter().filter(|name| !is_time(name)).map(|name| quote::identifier(name));
                return periods.chain([first.ranking(None)]).chain(others).collect();
            }
        };
        let mut keys = Vec::from_iter(by.iter().map(|name| self.order(name)));
        if is_ranked
            && by
                .last()
                .is_some_and(|name| !is_time(name) && self.outline.style(name).order.is_none())
        {
            keys.insert(by.len() - 1, first.ranking(first.style.order.as_ref()));
        }
        keys
    }

    /// Fails unless all of the metrics have a dimension.
    pub(super) fn require(&self, dimension: &str) -> Result<(), Error> {
        let Some(metric) = self.metrics.iter().find(|metric| !metric.allows(dimension)) else {
            return Ok(());
        };
        let available = [metric.dimensions.as_slice(), &[KNOWN_AT.to_owned()]].concat().join(", ");
        Err(invalid(format!(
            "{dimension} is not a dimension of metric {}; available: {available}",
            metric.name
        )))
    }
}
