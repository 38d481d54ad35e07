//! Lists the rows of Gold and Platinum that have a person's values but that an erasure keeps.

use std::collections::{BTreeMap, BTreeSet};

use arrow::array::RecordBatch;
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_storage::Result;

use super::days::{Lineages, Queries, days};
use super::edited::Spared;
use super::gold::Marts;
use super::recompute::Origins;
use super::tables;
use super::values::{Evidence, Scale};
use crate::rewrite::Hits;

/// The kept rows that have one of a person's values in one column.
#[derive(Clone, Debug)]
pub struct Match {
    /// The qualified name of the table.
    pub table: String,
    /// The column.
    pub column: String,
    /// The number of rows, in all stored days.
    pub rows: u64,
}

/// Whether the rows have been erased yet.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stage {
    Before,
    After,
}

/// What an erasure keeps and, before it, what it is expected to remove.
#[derive(Default)]
pub(crate) struct Review {
    pub matches: Vec<Match>,
    /// The SQL tables that have matches.
    pub sql_tables: BTreeSet<String>,
    /// The rows without an identifier that lineage leads to, and their days, by table. A SQL table
    /// can also lose rows in which no value is recognizable, so it is listed even without any.
    pub removed: BTreeMap<String, Hits>,
    /// The tables in which values that were computed from the person's may remain.
    pub untraced: BTreeSet<String>,
}

/// What becomes of the rows of a day that have no identifier.
enum Fate<'a> {
    Kept,
    /// Only the lineage of their columns can remove them.
    Weighed,
    /// They are computed again.
    Recomputed,
    /// The same, except for those that no query supplied.
    Compared(Spared<'a>),
}

#[derive(Default)]
struct Tally {
    /// Whether the day's queries run again.
    is_compared: bool,
    removed: u64,
    /// By column.
    kept: BTreeMap<String, u64>,
}

impl Tally {
    fn add(&mut self, scale: &Scale<'_>, fate: &Fate<'_>, rows: &RecordBatch) -> Result<()> {
        // A reference is cleared, so it neither removes its row nor stays.
        let cleared = scale.values.identifiers.clear("", rows)?;
        let mut weights = BTreeMap::<usize, (Evidence, BTreeSet<usize>)>::new();
        scale.visit(&cleared, &mut |row, column, evidence| {
            let (strongest, columns) = weights.entry(row).or_insert((evidence, BTreeSet::new()));
            *strongest = evidence.max(*strongest);
            columns.insert(column);
        })?;
        let unexplained = match fate {
            Fate::Compared(pass) => pass.rows(scale, rows)?,
            _ => vec![false; rows.num_rows()],
        };
        let identified = scale.values.identified(rows)?;
        for (row, (evidence, columns)) in weights {
            let is_removed = match fate {
                Fate::Kept => false,
                _ if identified[row] => continue,
                Fate::Weighed => evidence == Evidence::Certain,
                _ => evidence >= Evidence::Likely && !unexplained[row],
            };
            self.removed += u64::from(is_removed);
            for column in columns.into_iter().filter(|_| !is_removed) {
                *self.kept.entry(rows.schema_ref().field(column).name().clone()).or_default() += 1;
            }
        }
        Ok(())
    }
}

impl Marts<'_> {
    async fn tally(&self, scale: &Scale<'_>, fate: Fate<'_>) -> Result<Tally> {
        let mut tally = Tally::default();
        let mut batches = scale.day.live_rows(&self.services.store);
        while let Some(rows) = batches.try_next().await? {
            tally.add(scale, &fate, &rows)?;
            tokio::task::yield_now().await;
        }
        Ok(tally)
    }

    /// Predicts what becomes of a day of an affected table. Also returns false if its queries are
    /// known not to account for every row.
    async fn predict(&self, scale: &Scale<'_>, queries: &mut Queries<'_>) -> Result<(Tally, bool)> {
        let day = scale.day;
        let is_table = scale.day.build.is_frozen();
        if !is_table {
            // A mart's query runs only if the result decides whether a row is kept.
            let tally = self.tally(scale, Fate::Weighed).await?;
            if tally.kept.is_empty() {
                return Ok((tally, true));
            }
        }
        let is_rebuilt = self.is_rebuilt(day)?;
        let mut compared = None;
        if let Some(lineage) = scale.lineage.filter(|_| !is_rebuilt) {
            let baseline = self.baseline(queries, day, lineage, scale.upstream).boxed().await?;
            compared = baseline.map(|baseline| (lineage, baseline));
        }
        let fate = match &compared {
            Some((lineage, baseline)) if lineage.is_partial(baseline) => {
                Fate::Compared(Spared::new(lineage, baseline))
            }
            None if !is_rebuilt => Fate::Weighed,
            _ => Fate::Recomputed,
        };
        let is_traced = matches!(fate, Fate::Recomputed);
        let mut tally = self.tally(scale, fate).await?;
        tally.is_compared = compared.is_some();
        tally.kept.retain(|_, _| is_table || !is_traced);
        Ok((tally, is_traced))
    }

    /// Searches all SQL tables, and the days of marts that are not computed again.
    pub async fn review(&self, stage: Stage) -> Result<Review> {
        let services = self.services;
        let store = &self.services.store;
        let floor = services.catalog.view().erasure_floor(&self.tenant)?;
        let all = tables::all(services, self.tenant, self.findings)?;
        let mut lineages = Lineages::new(self.engine);
        let mut queries = Queries::new(self.engine, store);
        let mut review = Review::default();
        let mut upstream = Origins::new();
        let suspected = |rows: &RecordBatch| self.values.suspected(rows);
        for derived in &all {
            let name = derived.name();
            let mut kept = BTreeMap::<String, u64>::new();
            for day in days(services, &derived.table)? {
                let is_table = day.build.is_frozen();
                let is_recomputed = stage == Stage::After
                    && (day.build.snapshot >= floor || self.findings.days.contains(&day.id()));
                if day.is_index() || day.files.is_empty() {
                    continue;
                }
                if !is_table && (!derived.is_affected || is_recomputed) {
                    continue;
                }
                // The readers of an affected SQL table need its origins in any case.
                if !(is_table && derived.is_affected)
                    && day.count(store, &suspected).await?.iter().all(|rows| *rows == 0)
                {
                    continue;
                }
                let lineage = lineages.of(&day).await?;
                if let Some(lineage) = lineage.as_ref().filter(|_| is_table) {
                    lineage.extend(&derived.table, &mut upstream);
                }
                let values = &self.values;
                let lineage = lineage.as_deref();
                let scale = Scale { values, day: &day, lineage, tables: &all, upstream: &upstream };
                let (tally, is_traced) = match stage == Stage::Before && derived.is_affected {
                    true => self.predict(&scale, &mut queries).boxed().await?,
                    false => (self.tally(&scale, Fate::Kept).await?, true),
                };
                review.untraced.extend((!is_traced).then(|| name.clone()));
                review
                    .sql_tables
                    .extend((is_table && !tally.kept.is_empty()).then(|| name.clone()));
                if tally.removed > 0 || is_table && tally.is_compared {
                    let removed = review.removed.entry(name.clone()).or_default();
                    removed.rows += tally.removed;
                    removed.files += 1;
                }
                for (column, rows) in tally.kept {
                    *kept.entry(column).or_default() += rows;
                }
            }
            for (column, rows) in kept {
                review.matches.push(Match { table: name.clone(), column, rows });
            }
        }
        Ok(review)
    }
}
