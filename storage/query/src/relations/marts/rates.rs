//! `system.rates`, the exchange rates of packs as periods that do not overlap.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_array::{ArrayRef, Date32Array, Decimal128Array, Int64Array, RecordBatch, StringArray};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::PastRates;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Layer, TenantId};
use lakewright_storage::error::Result;

use super::packs::{LoadedPack, VIEWS, unstored};
use crate::relations::relation::Relation;
use crate::relations::scope::Scope;

pub(crate) const NAME: &str = "rates";
/// 9999-12-31, in days since 1970.
const LAST_DAY: i32 = 2_932_896;

/// Rates by pack, currency and first day.
type Rates = BTreeMap<(String, String, i32), i128>;

/// Returns the record that describes the table to clients.
pub(crate) fn record(tenant: TenantId) -> Result<Table> {
    unstored(tenant, Layer::System, NAME, &rows(&Rates::new())?.schema())
}

/// Returns the rates of the session's own pack, or those of all packs for a query or a view.
pub(crate) fn table(scope: &Scope) -> Result<Relation> {
    let at = scope.overlay.rates_at.or(scope.overlay.known_at);
    let rates = match scope
        .overlay
        .pack
        .as_ref()
        .filter(|current_pack| current_pack.pack.name() != VIEWS)
    {
        Some(current_pack) => known(scope, &[supplier(scope, current_pack)?], at)?,
        None => {
            scope.note_definitions();
            known(scope, &scope.packs()?, at)?
        }
    };
    let batch = rows(&rates)?;
    Ok(Relation::from_batches(batch.schema(), vec![batch])?.named(Layer::System, NAME))
}

/// A built-in pack without rates uses those of the first pinned pack that it reads.
fn supplier(scope: &Scope, current_pack: &Arc<LoadedPack>) -> Result<Arc<LoadedPack>> {
    if !current_pack.pack.rates().is_empty()
        || current_pack.pack.reads().is_empty()
        || !current_pack.has_builtin_name(scope.options.builtin)
    {
        return Ok(Arc::clone(current_pack));
    }
    scope.note_definitions();
    let packs = scope.packs()?;
    let pinned = |name: &String| packs.iter().find(|loaded| loaded.pack.name() == name.as_str());
    Ok(Arc::clone(current_pack.pack.reads().iter().find_map(pinned).unwrap_or(current_pack)))
}

impl Scope {
    /// Returns whether the exchange rates that were known at two instants differ.
    pub(crate) fn rates_differ(&self, since: i64, until: i64) -> std::result::Result<bool, Error> {
        let packs = self.packs()?;
        Ok(known(self, &packs, Some(since))? != known(self, &packs, Some(until))?)
    }
}

/// Returns the rates of the packs, without the changes after an instant.
pub(crate) fn known(scope: &Scope, packs: &[Arc<LoadedPack>], at: Option<i64>) -> Result<Rates> {
    let mut rates = Rates::new();
    for loaded in packs {
        let name = || loaded.pack.name().to_owned();
        let current = loaded.pack.rates_by_day().into_iter();
        rates.extend(current.map(|((currency, day), rate)| ((name(), currency, day), rate)));
        let Some(at) = at else { continue };
        let [from, to] = [at.max(0) as u64 + 1, u64::MAX].map(|time| (scope.tenant, name(), time));
        let later = scope.catalog.view().between::<PastRates>(&from, &to, usize::MAX)?;
        for (currency, day, rate) in later.into_iter().rev().flat_map(|(_, replaced)| replaced) {
            match rate.and_then(|rate| rate.parse::<i128>().ok()) {
                Some(rate) => rates.insert((name(), currency, day), rate),
                None => rates.remove(&(name(), currency, day)),
            };
        }
    }
    Ok(rates)
}

fn rows(all: &Rates) -> Result<RecordBatch> {
    let mut names = Vec::new();
    let mut currencies = Vec::new();
    let mut starts = Vec::new();
    let mut ends = Vec::new();
    let mut rates = Vec::new();
    let mut all = all.iter().peekable();
    while let Some(((pack, currency, from), rate)) = all.next() {
        let next =
            all.peek().map(|(key, _)| *key).filter(|key| key.0 == *pack && key.1 == *currency);
        names.push(pack.as_str());
        currencies.push(currency.as_str());
        starts.push(*from);
        ends.push(next.map_or(LAST_DAY, |key| key.2));
        rates.push(*rate);
    }
    let scaled: Int64Array = rates.iter().map(|rate| i64::try_from(*rate).ok()).collect();
    let columns: [(&str, ArrayRef); 6] = [
        ("pack", Arc::new(StringArray::from(names))),
        ("currency", Arc::new(StringArray::from(currencies))),
        ("valid_from", Arc::new(Date32Array::from(starts))),
        ("valid_to", Arc::new(Date32Array::from(ends))),
        ("rate", Arc::new(Decimal128Array::from(rates).with_precision_and_scale(38, 8)?)),
        ("rate_e8", Arc::new(scaled)),
    ];
    Ok(RecordBatch::try_from_iter_with_nullable(
        columns.map(|(name, values)| (name, values, true)),
    )?)
}
