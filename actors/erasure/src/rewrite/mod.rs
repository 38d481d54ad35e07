//! Finds a subject's rows in Bronze, Silver and the append-only tables, and physically removes them.
//!
//! The order of a pass lets it be interrupted at any commit and then repeated:
//!
//! 1. Bronze records become stubs, whose addresses identify the derived rows from then on.
//! 2. Silver tables are rewritten, each after the tables that it looks up.
//! 3. Quality results and dead letters are rewritten.
//! 4. Change tables are rewritten in the opposite order, because a table's history is the last
//!    evidence of the values that lookups have copied from it.

mod appended;
mod bronze;
mod bucket;
mod closed_rows;
mod files;
mod former;
mod scan;
mod search;
mod silver;
mod target;

use std::sync::Arc;

use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_storage::error::Result;

pub use self::bucket::{BucketRewrite, paused};
pub(crate) use self::files::{CHUNK_BYTES, blocking, concurrently, deleted, describe};
pub use self::files::{unfold, unfold_entry};
use self::search::Search;
pub(crate) use self::search::key_of;
pub use self::search::{Found, Hits, RowKey};
use self::target::Target;

/// The maximum passes of one erasure attempt. Later passes read only new files.
const MAX_PASSES: usize = 16;

/// Counts the subject's stored rows and collects its keys, without changing anything.
pub async fn find(
    services: &Arc<Services>,
    tenant: TenantId,
    subject: &Arc<Subject>,
) -> Result<Found, Error> {
    let mut search = Search::new(services, tenant, subject, None);
    Box::pin(pass(&mut search)).await?;
    Ok(search.matches)
}

/// Waits until Silver has all of the tenant's committed records.
pub(crate) async fn wait_for_silver(
    services: &Arc<Services>,
    tenant: TenantId,
    subject: &Arc<Subject>,
) -> Result<()> {
    let search = Search::new(services, tenant, subject, None);
    bronze::wait_for_merges(&search, |table| table.buckets > 0).await
}

/// Rewrites files until a pass finds nothing. The replaced files are dropped but not deleted.
pub async fn erase(
    services: &Arc<Services>,
    tenant: TenantId,
    subject: &Arc<Subject>,
    request: u32,
) -> Result<(), Error> {
    let mut search = Search::new(services, tenant, subject, Some(request));
    let mut cause = String::new();
    for _ in 0..MAX_PASSES {
        search.matches = Found::default();
        match Box::pin(pass(&mut search)).await {
            Ok(()) => {
                let Some((layer, name)) = search.matches.tables.keys().next() else {
                    return Ok(());
                };
                cause = format!("{layer}.{name} keeps receiving the subject's rows");
                search.origins.clear();
                search.is_first_pass = false;
            }
            // A repack, fold, rebuild or new owner committed first.
            Err(e) if matches!(e.code(), ErrorCode::Conflict | ErrorCode::Fenced) => {
                cause = e.to_string();
            }
            Err(e) => return Err(e.into()),
        }
    }
    let why = format!("the rewrite did not finish in {MAX_PASSES} passes: {cause}");
    Err(Error::new(ErrorCode::Unavailable, why))
}

async fn pass(search: &mut Search) -> Result<()> {
    let tables = search.services.catalog.view().tables(search.tenant)?;
    let targets = Target::all(&search.services, &tables)?;
    search.former =
        former::Former::of(&search.services, targets.iter().map(|target| target.table.id))?;
    search.stored.clear();
    for table in &tables {
        if table.layer == Layer::Bronze {
            Box::pin(bronze::visit(search, table, &targets)).await?;
        }
    }
    if search.request.is_some() {
        let rebuilt = search
            .wait("rebuild", |view, table| Ok(view.table(table.id)?.pending_rebuild.is_some()));
        rebuilt.await?;
    }
    for target in &targets {
        Box::pin(silver::visit(search, target)).await?;
    }
    for table in &tables {
        if table.layer == Layer::System {
            Box::pin(appended::visit(search, table, None)).await?;
        }
    }
    if search.request.is_some() {
        for target in targets.iter().rev() {
            let copies = target.copies(search).await?;
            let scope = Some((target, copies.as_ref()));
            Box::pin(appended::visit(search, &target.changes, scope)).await?;
        }
    }
    Ok(())
}
