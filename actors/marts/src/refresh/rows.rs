//! Computes the rows of the affected keys, or of all keys.

use std::time::Instant;

use arrow::compute::filter_record_batch;
use futures::{FutureExt as _, StreamExt as _, TryFutureExt as _, TryStreamExt as _};
use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::Refresh;
use lakewright_proto::{Error, Layer};
use lakewright_query::keyed::{KeyedQuery, Search};

use super::difference::{self, Difference, Replaced};
use super::job::{Fallback, Job};
use super::output::Output;
use super::stored::{ROWS_PER_PASS, Stored};
use super::{changes, cost, keys};
use crate::clusters;
use crate::grain::select;

/// How much of the last build can be used.
#[derive(Clone, Copy)]
pub(crate) enum Start<'a> {
    /// Nothing, for this reason. The build writes one file.
    Full(&'a str),
    /// The rows that are computed again. The query must run for all keys, for this reason.
    AllKeys(&'a Stored, &'a str),
    /// The rows of all keys that the changes of input tables do not affect.
    Changes(&'a Stored),
}

/// Returns the commit of a build. It has no new files or vectors if no row has changed.
pub(crate) async fn compute(job: &Job<'_>, start: Start<'_>) -> Result<CommitGold, Error> {
    let commit = match start {
        Start::Full(reason) => all_keys(job, None, reason).boxed().await,
        Start::AllKeys(last, reason) => all_keys(job, Some(last), reason).boxed().await,
        Start::Changes(last) => match affected_keys(job, last).boxed().await {
            Ok(commit) => Ok(commit),
            Err(Fallback(reason)) => all_keys(job, Some(last), &reason).boxed().await,
        },
    };
    let tenant = job.session.catalog_name().to_owned();
    let mart = job.mart.name.clone();
    ::metrics::counter!("lakewright_mart_rows_scanned_total", "tenant" => tenant, "mart" => mart)
        .increment(job.keyed.as_ref().map_or(0, KeyedQuery::rows_scanned));
    commit
}

async fn all_keys(job: &Job<'_>, last: Option<&Stored>, reason: &str) -> Result<CommitGold, Error> {
    let session = &job.session;
    let mart = job.mart;
    let begun = Instant::now();
    // The query starts while the stored rows are read.
    let result = job.run(job.planned.clone()).await?;
    let (schema, mut rows) = match &mart.clustering {
        None => (session.schema(&job.planned).await?, result.boxed()),
        Some(clustering) => {
            let rows = Box::pin(clusters::rows(session, &mart.name, clustering, result)).await?;
            let schema = rows.schema();
            (schema, futures::stream::iter((rows.num_rows() > 0).then_some(Ok(rows))).boxed())
        }
    };
    let output = Output::new(job, &schema).boxed().await?;
    let last = last.filter(|last| {
        let is_recorded = last.build.refresh.is_some() || mart.layer == Layer::Platinum;
        is_recorded && last.build.rows <= ROWS_PER_PASS
    });
    let mut unmatched = None;
    if let Some(stored) = last {
        let columns = output.columns.clone();
        let replaced = Replaced::all(job, stored).and_then(|all| all.read(job, columns));
        match replaced.await {
            Ok(read) => unmatched = Some(read),
            Err(e) => tracing::warn!(error = %e, "cannot compare a mart with its last build"),
        }
    }
    let mut difference = Difference::new(job, output, unmatched, None);
    while let Some(batch) = rows.try_next().await? {
        difference.write(&batch).await?;
    }
    drop(rows);
    let mut commit =
        difference.finish(Refresh { reason: reason.to_owned(), ..Refresh::default() }).await?;
    let measured = cost::of_all_keys(commit.build.rows, begun.elapsed());
    cost::record(&mut commit, measured);
    Ok(commit)
}

async fn affected_keys(job: &Job<'_>, last: &Stored) -> Result<CommitGold, Fallback> {
    let query = continued(job, last)?;
    let changed = changes::read(job, query, &last.build).boxed().await?;
    if changed.is_empty() {
        let mut commit = difference::none(job, last);
        commit.build.took_us = 0;
        cost::record(&mut commit, cost::known(last));
        return Ok(commit);
    }
    cost::check_inputs(job, query, last)?;
    if query.is_sorted() && job.mart.by.is_empty() {
        return Err(Fallback("the query sorts its rows".to_owned()));
    }
    let columns = keys::columns(job, last).await?;
    let output = Output::new(job, &columns).boxed().await?;
    let mut search = Search::new(query, &changed, !cost::is_ignored())?;
    let keys::Affected { key, values, replaced } =
        keys::find(job, (query, &mut search), &changed, last).boxed().await?;
    let mut touched = replaced.count();
    let unmatched = replaced.read(job, output.columns.clone()).await?;
    let mut difference = Difference::new(job, output, Some(unmatched), Some(&key.columns));
    if values.count() > 0 {
        let mut rows = query.run(search.restrict(&key, &values).await?).await?;
        while let Some(batch) = rows.try_next().await? {
            let wanted = values.contains(select(&batch, &key.columns)?.columns())?;
            touched += wanted.true_count() as u64;
            if touched > 2 * ROWS_PER_PASS {
                return Err(Fallback("too many rows are affected".to_owned()));
            }
            difference.write(&filter_record_batch(&batch, &wanted)?).await?;
        }
    }
    let refresh = Refresh { changed_keys: values.count(), ..Refresh::default() };
    let mut commit = difference.finish(refresh).await?;
    cost::record(&mut commit, cost::known(last));
    Ok(commit)
}

/// Returns the query if nothing but the rows of its inputs can have changed since `last`.
fn continued<'a>(job: &'a Job<'_>, last: &Stored) -> Result<&'a KeyedQuery, Fallback> {
    let query = job.keyed.as_ref().map_err(|e| Fallback(e.message.clone()))?;
    if let Some(name) = query.untracked() {
        return Err(Fallback(format!("the query uses {name}, which can change at any time")));
    }
    let why = match &last.build.refresh {
        _ if job.mart.layer != Layer::Gold => "the table is not in Gold",
        None => "the last build ran before all nodes were upgraded",
        Some(refresh) if refresh.definition == query.definition() => return Ok(query),
        Some(_) => "the query or the columns of an input changed",
    };
    Err(Fallback(why.to_owned()))
}
