//! Runs the [tasks](crate::tasks) of other nodes.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use futures::future::BoxFuture;
use futures::{FutureExt as _, StreamExt as _, stream};
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;

use crate::error::WorkError;
use crate::handover::call::{Call, Messages, failed};
use crate::reprocess::rebuild::reader;
use crate::services::Services;
use crate::supervision::merge::{index, key_buckets};
use crate::supervision::shard::split;
use crate::tasks::{Answer, Header, Task, examine, rows};

/// Answers a call. Dropping the responses abandons its task.
pub fn serve(services: Arc<Services>, received: Messages) -> Messages {
    let (sender, mut sent) = mpsc::channel(1);
    let work = run(Arc::clone(&services), Call::new(sender, received, false));
    let task = AbortOnDropHandle::new(services.work.spawn(work));
    let end = async { task.await.map_err(failed).flatten().err().map(Err) };
    let sent = stream::poll_fn(move |cx| sent.poll_recv(cx));
    sent.map(Ok).chain(stream::once(end).filter_map(std::future::ready)).boxed()
}

async fn run(services: Arc<Services>, mut call: Call) -> Result<(), WorkError> {
    let Header { tenant, catalog_version, compresses, task } = call.receive().await?;
    call.compresses = compresses;
    let task_services = Arc::clone(&services);
    let own_splits = services.tasks.own_splits.load(Ordering::Relaxed);
    let is_busy = own_splits >= services.options.splits_per_node;
    let work: BoxFuture<'static, Result<(), WorkError>> = match task {
        // A node that is stopping needs these answered to finish its own merges.
        Task::Take => {
            return Box::pin(rows::serve(&task_services, tenant, call.receive().await?, call))
                .await;
        }
        // Two busy nodes would only pay for exchanging their splits.
        Task::Examine | Task::Ingest | Task::Revalidate if is_busy => {
            return call.send(&Answer::Declined).await;
        }
        Task::Examine => examine::serve(task_services, tenant, call.receive().await?, call).boxed(),
        Task::Ingest => split::serve(task_services, tenant, call.receive().await?, call).boxed(),
        Task::Revalidate => {
            reader::serve(task_services, tenant, call.receive().await?, call).boxed()
        }
        Task::Merge => {
            key_buckets::serve(task_services, tenant, call.receive().await?, call).boxed()
        }
        Task::MergeIndex => {
            index::serve(task_services, tenant, call.receive().await?, call).boxed()
        }
    };
    let work = async {
        services.wait_for(|view| Ok((view.version()? >= catalog_version).then_some(()))).await?;
        services.work.clone().of_tenant(tenant, work).await
    };
    let done = services.stop_merging.run_until_cancelled(Box::pin(work)).await;
    done.unwrap_or_else(|| Err(failed("it is stopping")))
}
