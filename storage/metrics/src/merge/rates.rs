//! Finds the rows whose amounts lack an exchange rate. A metric that reads one is null.

use std::collections::BTreeSet;

use lakewright_proto::quote;
use lakewright_storage::pack::{Choice, Entity, FieldSource};

use crate::definitions::RateCheck;
use crate::formula::{Aggregate, Formula, Function, Part};
use crate::parse::sql::Sql;

/// How a row shows that a value of some columns lacks a rate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Rule {
    pub(super) columns: BTreeSet<String>,
    /// The SQL of the currency. It is null if no rate is lacking, and empty if the row names none.
    pub(super) currency: String,
    /// The checks that this SQL reads.
    pub(super) checks: Vec<RateCheck>,
    /// Whether nobody declared it. It then yields to an expression that supplies a default.
    pub(super) is_inferred: bool,
}

impl Rule {
    /// A null in the column lacks the rate of `currency`, unless that is null too.
    pub(super) fn of_null(column: &str, currency: &str) -> Self {
        let name = quote::identifier(column);
        let sql = format!("CASE WHEN {name} IS NULL THEN CAST(({currency}) AS TEXT) END");
        Self::of_any_value(column, sql)
    }

    /// The column lacks the rate of `currency` whatever its value, unless that is null.
    pub(super) fn of_any_value(column: &str, currency: String) -> Self {
        let columns = BTreeSet::from([column.to_owned()]);
        Self { columns, currency, checks: Vec::new(), is_inferred: false }
    }

    pub(super) fn inferred(self) -> Self {
        Self { is_inferred: true, ..self }
    }

    /// The part `amount` of an argument lacks the rate of `currency`.
    pub(super) fn of_amount(argument: Sql, amount: &str, currency: &str) -> Self {
        let sql =
            format!("CASE WHEN ({amount}) <> 0 THEN coalesce(CAST(({currency}) AS TEXT), '') END");
        Self { columns: argument.columns, currency: sql, checks: Vec::new(), is_inferred: false }
    }

    /// Returns a rule for each field that converts a currency.
    pub(super) fn of_entity(entity: &Entity) -> Vec<Self> {
        let fields = entity.fields();
        let name = |at: usize| quote::identifier(&fields[at].name);
        let case = |choice: &Choice| {
            let amount = name(choice.field);
            let code = choice.currency.map_or_else(
                || "CAST(NULL AS TEXT)".to_owned(),
                |at| format!("coalesce(CAST({} AS TEXT), '')", name(at)),
            );
            format!("WHEN {amount} IS NOT NULL THEN CASE WHEN {amount} <> 0 THEN {code} END")
        };
        let mut rules = Vec::new();
        for field in fields {
            let FieldSource::FirstOf(first) = &field.source else { continue };
            if first.choices.iter().any(|choice| choice.currency.is_some()) {
                let cases = Vec::from_iter(first.choices.iter().map(case)).join(" ");
                rules.push(Self::of_null(&field.name, &format!("CASE {cases} END")));
            }
        }
        rules
    }
}

/// Returns the SQL of the currency whose rate an expression lacks in a row. The rules for exactly
/// its columns take precedence, because they can know that a factor is zero.
fn currency(rules: &[Rule], sql: &Sql) -> Option<String> {
    let mut applicable =
        Vec::from_iter(rules.iter().filter(|rule| rule.columns.is_subset(&sql.columns)));
    if applicable.iter().any(|rule| !rule.is_inferred) {
        applicable.retain(|rule| !rule.is_inferred);
    }
    if applicable.iter().any(|rule| rule.columns == sql.columns) {
        applicable.retain(|rule| rule.columns == sql.columns);
    }
    let applied = |rule: &&Rule| match rule.is_inferred {
        true => format!("CASE WHEN ({}) IS NULL THEN {} END", sql.text, rule.currency),
        false => rule.currency.clone(),
    };
    first_of(applicable.iter().map(applied).collect())
}

/// Returns the SQL of the first currency that is not null.
pub(super) fn first_of(mut currencies: Vec<String>) -> Option<String> {
    match currencies.len() {
        0 | 1 => currencies.pop(),
        _ => Some(format!("coalesce({})", currencies.join(", "))),
    }
}

/// Returns the aggregates that yield a currency if `part` would need its rate, either for the
/// argument or to decide the condition.
pub(super) fn probes(
    rules: &[Rule],
    part: &Part,
    argument: Option<&Sql>,
    filter: Option<&Sql>,
) -> Vec<Part> {
    let probe = |sql: &Sql, filter: Option<String>| {
        Some(Part {
            aggregate: Aggregate::Min,
            distinct: false,
            argument: Some(currency(rules, sql)?),
            filter,
            timing: part.timing,
            model: part.model.clone(),
            joined: None,
        })
    };
    let of_argument = argument.and_then(|sql| probe(sql, part.filter.clone()));
    let of_filter = filter.and_then(|sql| probe(sql, Some(format!("({}) IS NULL", sql.text))));
    of_argument.into_iter().chain(of_filter).collect()
}

/// Returns the SQL that is true for the rows that a probe finds.
pub(super) fn condition(probe: &Part) -> String {
    let selected = probe.filter.as_ref().map(|sql| format!("({sql}) AND ")).unwrap_or_default();
    format!("{selected}({}) IS NOT NULL", probe.argument.as_deref().unwrap_or("NULL"))
}

/// Returns the formula that yields the first currency that any of the probes finds.
pub(super) fn formula(probes: Vec<Part>) -> Option<Formula> {
    let mut operands = Vec::from_iter(probes.into_iter().map(Formula::Part));
    match operands.len() {
        0 | 1 => operands.pop(),
        _ => Some(Formula::Call(Function::Coalesce, operands)),
    }
}
