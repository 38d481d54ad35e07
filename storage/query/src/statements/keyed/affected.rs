//! Derives how to find the keys whose rows a change can affect. The rows of every other key are the
//! same before and after it.
//!
//! Where a node passes the key on, the changed rows of a table have it themselves. Elsewhere they
//! have a *link*, such as the operand of a join or the partition of a window, and a query finds the
//! keys of the rows with that link.
//!
//! ```text
//! Mart:    SELECT s.id, p.label FROM sale s JOIN product p ON p.id = s.product_id
//! sale:    the id of each changed row
//! product: SELECT id FROM sale WHERE product_id IN <the id of each changed row>
//! ```

use std::collections::HashMap;

use arrow_schema::{DataType, SchemaRef};
use datafusion::common::TableReference;
use datafusion::logical_expr::{Expr, Join, LogicalPlan, RecursiveQuery, TableScan};

use super::columns::{column, key_types, rename};
use super::equality::{Equality, from_side, in_inputs, of_correlation, translate};
use super::nodes::{
    each, has_one_type, keeps_apart, lateral, listed, natural_link, partition, passed, subqueries,
};
use super::reads::work_table;

/// Maximum queries that find the keys of one refresh.
const MAX_LINKS: usize = 12;
/// Maximum columns of a key or link that is chosen among many.
pub(super) const MAX_PARTS: usize = 8;

/// Expressions over a node's output, and the types in which their values are compared.
#[derive(Clone, PartialEq)]
pub(super) struct Key {
    pub exprs: Vec<Expr>,
    pub types: Vec<DataType>,
}

impl Key {
    /// Keeps the expressions that can be part of a key. Returns `None` if there are none.
    pub fn of(plan: &LogicalPlan, exprs: Vec<Expr>) -> Option<Self> {
        let (exprs, types): (Vec<_>, Vec<_>) = key_types(plan.schema(), exprs).unzip();
        (!exprs.is_empty()).then_some(Self { exprs, types })
    }

    fn rewritten(&self, rewrite: impl Fn(&Expr) -> Option<Expr>) -> Option<Self> {
        Some(Self { exprs: each(&self.exprs, rewrite)?, types: self.types.clone() })
    }
}

/// Evaluates a key on some rows.
#[derive(PartialEq)]
pub(super) struct Step {
    pub key: Key,
    pub rows: Rows,
}

#[derive(PartialEq)]
pub(super) enum Rows {
    /// The old and new rows of a changed table, which the scan calls by this name.
    Changed(usize, TableReference),
    Linked(Box<Linked>),
}

/// The rows of a plan whose link is among the results of earlier steps.
#[derive(PartialEq)]
pub(super) struct Linked {
    pub plan: LogicalPlan,
    pub link: Key,
    pub from: Vec<usize>,
    /// The parts of the link in which a null matches nothing.
    pub required: Vec<usize>,
    /// Whether the rows before the change are needed too.
    pub has_earlier: bool,
}

/// Why no key can be derived.
pub(super) struct Unproved(pub &'static str);

/// The steps whose results together are the affected keys.
type StepPositions = Result<Vec<usize>, Unproved>;

pub(super) const ALL_ROWS: Unproved = Unproved("a changed row can affect all keys");
const RECURSION: Unproved = Unproved("a recursive query does not return the key unchanged");

/// A changed table and the columns of its changed rows.
pub(super) struct ChangedScan {
    pub input: usize,
    /// `None` stands for all columns.
    pub columns: Option<SchemaRef>,
}

pub(super) struct Derivation<'a> {
    changed: &'a dyn Fn(&TableScan) -> Option<ChangedScan>,
    /// Whether a node reads a changed table, by its address.
    is_changed: HashMap<usize, bool>,
    pub steps: Vec<Step>,
    /// The number of further steps that may follow a link.
    links: usize,
}

/// Returns whether a recursive query computes the rows with one value in a column only from rows
/// with the same value.
pub(super) fn is_kept_by(query: &RecursiveQuery, at: usize) -> bool {
    let term = query.recursive_term.as_ref();
    let changed = |scan: &TableScan| {
        (work_table(scan)? == query.name).then_some(ChangedScan { input: 0, columns: None })
    };
    let mut derivation = Derivation { links: 0, ..Derivation::new(&changed) };
    let Some(key) = Key::of(term, Vec::from_iter(column(term.schema(), at))) else { return false };
    let is_same = |step: &Step| {
        let key_column = step.key.exprs[0].try_as_col();
        key_column.is_some_and(|column| column.name == *query.static_term.schema().field(at).name())
    };
    derivation.keys(term, &key).is_ok() && derivation.steps.iter().all(is_same)
}

impl<'a> Derivation<'a> {
    pub fn new(changed: &'a dyn Fn(&TableScan) -> Option<ChangedScan>) -> Self {
        Self { changed, is_changed: HashMap::new(), steps: Vec::new(), links: MAX_LINKS }
    }

    /// Returns whether a key of one part can be derived, with or without links.
    pub fn can_derive(&mut self, plan: &LogicalPlan, part: &Expr, with_links: bool) -> bool {
        let Some(key) = Key::of(plan, vec![part.clone()]) else { return false };
        let steps = self.steps.len();
        let links = self.links;
        self.links = if with_links { links } else { 0 };
        let affected = self.keys(plan, &key);
        self.steps.truncate(steps);
        self.links = links;
        affected.is_ok()
    }

    /// Adds the steps that find the affected values of a key in a node's output.
    pub fn keys(&mut self, plan: &LogicalPlan, key: &Key) -> StepPositions {
        if !self.has_changed(plan) {
            return Ok(Vec::new());
        }
        match self.through(plan, key) {
            Some(affected) => affected,
            None => self.widen(plan, key),
        }
    }

    fn has_changed(&mut self, plan: &LogicalPlan) -> bool {
        let address = std::ptr::from_ref(plan).addr();
        if let Some(cached) = self.is_changed.get(&address) {
            return *cached;
        }
        let is_changed = match plan {
            LogicalPlan::TableScan(scan) => (self.changed)(scan).is_some(),
            _ => {
                plan.inputs().into_iter().any(|input| self.has_changed(input))
                    || self.has_changed_subquery(plan)
            }
        };
        self.is_changed.insert(address, is_changed);
        is_changed
    }

    fn has_changed_subquery(&mut self, plan: &LogicalPlan) -> bool {
        subqueries(plan).iter().any(|subquery| self.has_changed(&subquery.subquery))
    }

    fn add(&mut self, key: &Key, rows: Rows) -> Vec<usize> {
        let step = Step { key: key.clone(), rows };
        let position = self.steps.iter().position(|listed| *listed == step);
        let at = position.unwrap_or(self.steps.len());
        self.steps.extend(position.is_none().then_some(step));
        vec![at]
    }

    fn spend_link(&mut self) -> Result<(), Unproved> {
        let left = self.links.checked_sub(1);
        self.links = left.ok_or(Unproved("the keys are too many joins away from the change"))?;
        Ok(())
    }

    /// Derives keys in a part of the plan that cannot run alone.
    fn without_links(&mut self, derive: impl FnOnce(&mut Self) -> StepPositions) -> StepPositions {
        let links = std::mem::take(&mut self.links);
        let derived = derive(self);
        self.links = links;
        derived
    }

    /// Returns `None` if the node computes the key from several rows or inputs.
    fn through(&mut self, plan: &LogicalPlan, key: &Key) -> Option<StepPositions> {
        match plan {
            LogicalPlan::TableScan(scan) => Some(self.scan(scan, key)),
            LogicalPlan::Union(_) => {
                key.exprs.iter().all(|part| has_one_type(plan, part)).then(|| self.union(plan, key))
            }
            LogicalPlan::RecursiveQuery(query) => {
                let is_kept = |part: &Expr| {
                    let at = part.try_as_col().and_then(|c| query.schema.maybe_index_of_column(c));
                    at.is_some_and(|at| is_kept_by(query, at))
                };
                Some(match key.exprs.iter().all(is_kept) {
                    true => self.without_links(|derivation| derivation.union(plan, key)),
                    false => Err(RECURSION),
                })
            }
            LogicalPlan::Join(_) if self.has_changed_subquery(plan) => Some(Err(ALL_ROWS)),
            LogicalPlan::Join(join) => self.join(join, key),
            _ => {
                let key = key.rewritten(|part| passed(plan, part))?;
                Some(self.unary(plan, &key))
            }
        }
    }

    fn scan(&mut self, scan: &TableScan, key: &Key) -> StepPositions {
        let Some(changed) = (self.changed)(scan) else { return Ok(Vec::new()) };
        let mut columns = key.exprs.iter().flat_map(Expr::column_refs);
        match columns
            .all(|column| changed.columns.iter().all(|all| all.index_of(&column.name).is_ok()))
        {
            true => Ok(self.add(key, Rows::Changed(changed.input, scan.table_name.clone()))),
            false => Err(Unproved("the changes of an input do not list the key")),
        }
    }

    fn union(&mut self, plan: &LogicalPlan, key: &Key) -> StepPositions {
        let mut affected = Vec::new();
        for input in plan.inputs() {
            let input_key = key.rewritten(|part| {
                rename(part, plan.schema(), input.schema()).filter(|_| has_one_type(plan, part))
            });
            let input_key = input_key.ok_or(Unproved("the key has different types in a UNION"))?;
            affected.extend(self.keys(input, &input_key)?);
        }
        Ok(affected)
    }

    /// `key` is over the node's input.
    fn unary(&mut self, plan: &LogicalPlan, key: &Key) -> StepPositions {
        let input = plan.inputs().pop().ok_or(ALL_ROWS)?;
        let mut affected = self.input_rows(plan, input, key)?;
        if !key.exprs.iter().all(|part| keeps_apart(plan, part)) {
            let link = Key::of(input, partition(plan)).ok_or(ALL_ROWS)?;
            self.spend_link()?;
            let from = self.input_rows(plan, input, &link)?;
            affected.extend(self.linked(input, key, (link, from), Vec::new()));
        }
        Ok(affected)
    }

    /// Finds the keys of the input rows that changed, or for which a subquery's result may have.
    fn input_rows(&mut self, plan: &LogicalPlan, input: &LogicalPlan, key: &Key) -> StepPositions {
        let mut affected = self.keys(input, key)?;
        for subquery in subqueries(plan) {
            let inner = subquery.subquery.as_ref();
            affected.extend(match listed(plan, &subquery) {
                Some(equality) => self.matched((input, key), inner, &[equality], true)?,
                None => self.correlated((input, key), inner)?,
            });
        }
        Ok(affected)
    }

    fn correlated(&mut self, outer: (&LogicalPlan, &Key), plan: &LogicalPlan) -> StepPositions {
        if !self.has_changed(plan) {
            return Ok(Vec::new());
        }
        if let LogicalPlan::Filter(filter) = plan {
            let equalities = of_correlation(outer.0, filter);
            if !equalities.is_empty() {
                return self.matched(outer, plan, &equalities, false);
            }
        }
        // In a nested subquery, the same names may refer to another outer query.
        let is_opaque = matches!(plan, LogicalPlan::Subquery(_) | LogicalPlan::RecursiveQuery(_));
        if is_opaque || plan.inputs().is_empty() || self.has_changed_subquery(plan) {
            return Err(ALL_ROWS);
        }
        let mut affected = Vec::new();
        for input in plan.inputs() {
            affected.extend(self.correlated(outer, input)?);
        }
        Ok(affected)
    }

    /// Finds the keys of the outer rows that match a changed row of `inner`. The caller adds the
    /// keys of the outer rows that changed themselves, so their earlier state is not needed.
    fn matched(
        &mut self,
        (outer, key): (&LogicalPlan, &Key),
        inner: &LogicalPlan,
        equalities: &[Equality],
        runs_alone: bool,
    ) -> StepPositions {
        if !self.has_changed(inner) {
            return Ok(Vec::new());
        }
        let of_inner = |derivation: &mut Self, key: &Key| match runs_alone {
            true => derivation.keys(inner, key),
            false => derivation.without_links(|derivation| derivation.keys(inner, key)),
        };
        if let Some(key) = key.rewritten(|part| translate(outer, part, equalities)) {
            return of_inner(self, &key);
        }
        let pairing = Equality::pairing(outer, equalities).ok_or(ALL_ROWS)?;
        self.spend_link()?;
        let from = of_inner(self, &Key { exprs: pairing.to, types: pairing.types.clone() })?;
        let link = Key { exprs: pairing.from, types: pairing.types };
        Ok(self.linked(outer, key, (link, from), pairing.required))
    }

    fn linked(
        &mut self,
        plan: &LogicalPlan,
        key: &Key,
        (link, from): (Key, Vec<usize>),
        required: Vec<usize>,
    ) -> Vec<usize> {
        let linked = Linked { plan: plan.clone(), link, from, required, has_earlier: false };
        self.add(key, Rows::Linked(Box::new(linked)))
    }

    fn join(&mut self, join: &Join, key: &Key) -> Option<StepPositions> {
        let inputs = [join.left.as_ref(), join.right.as_ref()];
        let keys = [0, 1].map(|side| key.rewritten(|part| in_inputs(join, part)[side].take()));
        let subquery = lateral(&join.right);
        let side =
            keys.iter().position(Option::is_some).filter(|at| *at == 0 || subquery.is_none())?;
        let outer = (inputs[side], keys[side].as_ref()?);
        let other = match (subquery, &keys[1 - side]) {
            (Some(subquery), _) => self.correlated(outer, subquery),
            (None, Some(key)) => self.keys(inputs[1 - side], key),
            (None, None) => self.matched(outer, inputs[1 - side], &from_side(join, side), true),
        };
        Some(other.and_then(|other| Ok([other, self.keys(outer.0, outer.1)?].concat())))
    }

    /// Reads the key from a node's own output, before and after the change.
    fn widen(&mut self, plan: &LogicalPlan, key: &Key) -> StepPositions {
        self.spend_link().map_err(|_| ALL_ROWS)?;
        let mut link = natural_link(plan);
        let others: Vec<Expr> = match link.is_empty() {
            true => plan.schema().iter().map(Expr::from).collect(),
            false => key.exprs.iter().filter(|part| !link.contains(part)).cloned().collect(),
        };
        link.extend(others.into_iter().filter(|e| self.can_derive(plan, e, false)).take(MAX_PARTS));
        let link = Key::of(plan, link).ok_or(ALL_ROWS)?;
        let from = self.through(plan, &link).ok_or(ALL_ROWS)??;
        let linked =
            Linked { plan: plan.clone(), link, from, required: Vec::new(), has_earlier: true };
        Ok(self.add(key, Rows::Linked(Box::new(linked))))
    }
}
