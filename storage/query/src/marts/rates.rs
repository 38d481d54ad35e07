//! `system.rates`, the exchange rates of packs as periods that do not overlap.

use std::sync::Arc;

use arrow_array::{ArrayRef, Date32Array, Decimal128Array, Int64Array, RecordBatch, StringArray};
use lakewright_catalog::records::Table;
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::error::Result;

use super::packs::{unstored, VIEWS};
use super::{LoadedPack, Relation};
use crate::table::resolve::Scope;

pub(crate) const NAME: &str = "rates";
/// 9999-12-31, in days since 1970.
const LAST_DAY: i32 = 2_932_896;

/// Returns the record that describes the table to clients.
pub(crate) fn record(tenant: TenantId) -> Result<Table> {
    unstored(tenant, Layer::System, NAME, &rows(&[])?.schema())
}

/// Returns the rates of the session's own pack, or those of all packs for a query or a view.
pub(crate) fn table(scope: &Scope) -> Result<Relation> {
    let batch = match scope.overlay.pack.as_ref().filter(|own| own.pack.name() != VIEWS) {
        Some(own) => rows(std::slice::from_ref(own))?,
        None => {
            scope.note_definitions();
            rows(&scope.packs()?)?
        }
    };
    Ok(Relation::from_batches(batch.schema(), vec![batch])?.named(Layer::System, NAME))
}

fn rows(packs: &[Arc<LoadedPack>]) -> Result<RecordBatch> {
    let (mut names, mut currencies) = (Vec::new(), Vec::new());
    let (mut starts, mut ends, mut rates) = (Vec::new(), Vec::new(), Vec::new());
    for loaded in packs {
        for (currency, dated) in loaded.pack.rates() {
            for (i, (from, rate)) in dated.iter().enumerate() {
                let to = dated.get(i + 1).map_or(LAST_DAY, |(next, _)| *next);
                // Of two rates for one day, ingestion also uses the last.
                if *from < to {
                    names.push(loaded.pack.name());
                    currencies.push(currency.as_str());
                    starts.push(*from);
                    ends.push(to);
                    rates.push(*rate);
                }
            }
        }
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
