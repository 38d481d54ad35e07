//! Computes all rows of a mart.

use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::Refresh;
use lakewright_proto::{Error, Feature};
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;

use super::job::Job;
use super::output::Output;
use super::stored::{check_grain, Part, Stored};
use crate::clusters;
use crate::grain::Grain;

/// Returns the file of `last` if it has the form of the one that this build writes.
fn reusable<'a>(job: &Job<'_>, last: &'a Stored) -> Option<&'a DataFile> {
    let is_alike = last.build.date == job.date()
        && last.build.pack == job.pack
        && job.services.catalog.supports(Feature::KeptBuilds).ok()?;
    last.whole_file().filter(|_| is_alike)
}

/// Runs the query and writes its rows to one file, unless `last` has the same rows.
pub(crate) async fn build(
    job: &Job<'_>,
    reason: &str,
    last: Option<&Stored>,
) -> Result<CommitGold, Error> {
    let previous = last.and_then(|last| reusable(job, last));
    let (session, mart) = (&job.session, job.mart);
    let result = session.run(job.planned.clone()).await?;
    let (schema, mut rows) = match &mart.clustering {
        None => (session.schema(&job.planned).await?, result.boxed()),
        Some(clustering) => {
            let rows = Box::pin(clusters::rows(session, &mart.name, clustering, result)).await?;
            (
                rows.schema(),
                futures::stream::iter((rows.num_rows() > 0).then_some(Ok(rows))).boxed(),
            )
        }
    };
    let (mut output, mut grain) =
        (Output::new(job, &schema, previous.is_some())?, Grain::default());
    // A mart with a key may be too large to check in one pass, so it is checked from its file.
    let is_keyed = !mart.by.is_empty();
    while let Some(batch) = rows.try_next().await? {
        if !is_keyed {
            grain.take(mart, &batch)?;
        }
        output.write(&batch).await?;
    }
    drop(rows);
    grain.check(mart)?;
    let mut kept = None;
    if let Some(file) = previous {
        let mut all = RoaringTreemap::new();
        all.insert_range(0..file.rows);
        kept = output.repeats(&[(file, all)]).await.then_some(file);
    }
    let (spec, written) = match kept {
        Some(_) => (output.discard().await, None),
        None => output.finish(None).await?,
    };
    let file = kept.or(written.as_ref());
    let keys = match file {
        Some(file) if is_keyed => {
            check_grain(&job.services.store, mart, &[Part::whole(file)]).await?
        }
        _ => 0,
    };
    let refresh = Refresh { reason: reason.to_owned(), keys, ..Refresh::default() };
    let build = job.record(file.into_iter(), file.map_or(0, |file| file.rows), refresh)?;
    let files = Vec::from_iter(written);
    Ok(CommitGold { tenant: session.tenant(), spec, build, files, vectors: Vec::new() })
}
