//! Computes all rows of a mart.

use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::Refresh;
use lakewright_proto::Error;

use super::job::Job;
use super::output::Output;
use super::stored::{check_grain, Part};
use crate::clusters;
use crate::grain::Grain;

/// Runs the query and writes its rows to one file.
pub(crate) async fn build(job: &Job<'_>, reason: &str) -> Result<CommitGold, Error> {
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
    let (mut output, mut grain) = (Output::new(job, &schema)?, Grain::default());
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
    let (spec, file) = output.finish(None).await?;
    let keys = match &file {
        Some(file) if is_keyed => {
            check_grain(&job.services.store, mart, &[Part::whole(file)]).await?
        }
        _ => 0,
    };
    let refresh = Refresh { reason: reason.to_owned(), keys, ..Refresh::default() };
    let build = job.record(file.iter(), file.as_ref().map_or(0, |file| file.rows), refresh)?;
    let files = Vec::from_iter(file);
    Ok(CommitGold { tenant: session.tenant(), spec, build, files, vectors: Vec::new() })
}
