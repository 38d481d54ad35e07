//! Rebuilds marts and indexes after an erasure. Erased rows leave no change rows, so incremental
//! builds would keep them.

use lakewright_actors::services::Services;
use lakewright_actors::services::erased::pinned_packs;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_search::vectors_of;
use lakewright_storage::clock::cluster_us;

use crate::chain::{Outcome, Round};
use crate::search::Extent;
use crate::task::Mode;
use crate::{search, vectors};

/// Rebuilds a tenant's indexes and the current day of its marts, and returns their tables. A mart
/// whose query fails is not among them. The indexes of Gold tables are, but the caller must follow
/// with [`rebuild_gold_indexes`].
#[boxed]
pub async fn rebuild(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
) -> Result<Vec<(Layer, String)>, Error> {
    let mut rebuilt = Vec::new();
    for pack in pinned_packs(services, tenant)? {
        for index in pack.search() {
            if search::last(&services.catalog.view(), tenant, &index.name)?.is_none() {
                continue;
            }
            if index.layer == Layer::Silver {
                let hash = pack.hash();
                Box::pin(search::build(services, engine, tenant, hash, index, Extent::Changes))
                    .await?;
                Box::pin(vectors::compact(services, engine, tenant, index)).await?;
            }
            rebuilt.push((Layer::Platinum, index.name.clone()));
            rebuilt.push((Layer::Platinum, vectors_of(&index.name)));
        }
    }
    let session = engine.session(tenant, None)?;
    let mut round = Round::open(services, &session, None, cluster_us()).await?;
    for at in 0..round.nodes.len() {
        if round.is_idle(at) {
            continue;
        }
        let layer = round.nodes[at].mart.layer;
        let name = round.nodes[at].mart.name.clone();
        let built = match Box::pin(round.build(services, engine, at, Mode::Full)).await {
            Ok(Outcome::Built(built)) if built.snapshot == round.snapshot => Ok(built),
            // A concurrent build has overtaken the round.
            Ok(_) => {
                Box::pin(crate::build(services, engine, tenant, layer, &name, cluster_us())).await
            }
            Err(e) => Err(e),
        };
        match built {
            Ok(_) => rebuilt.push((layer, name)),
            Err(e) if matches!(e.code, ErrorCode::Conflict | ErrorCode::Unavailable) => {
                return Err(e);
            }
            Err(e) => {
                tracing::warn!(mart = name, code = ?e.code, "cannot rebuild a mart after an erasure")
            }
        }
    }
    Ok(rebuilt)
}

/// Rebuilds the indexes of Gold tables, once the person's rows have left all of these. No segment is
/// kept, because a build since the erasure began can have read those rows.
#[boxed]
pub async fn rebuild_gold_indexes(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
) -> Result<(), Error> {
    for pack in pinned_packs(services, tenant)? {
        for index in pack.search().iter().filter(|index| index.layer == Layer::Gold) {
            if search::input(&services.catalog.view(), tenant, index)?.is_none() {
                continue;
            }
            let build = |extent: Extent| {
                Box::pin(search::build(services, engine, tenant, pack.hash(), index, extent))
            };
            match build(Extent::All).await {
                Ok(_) => {}
                Err(e) if matches!(e.code, ErrorCode::Conflict | ErrorCode::Unavailable) => {
                    return Err(e);
                }
                // A duplicate key, for example, must neither stop the erasure nor keep the text.
                Err(e) => {
                    tracing::warn!(index = index.name, code = ?e.code, "cannot rebuild an index after an erasure");
                    if search::last(&services.catalog.view(), tenant, &index.name)?.is_some() {
                        build(Extent::Nothing).await?;
                    }
                }
            }
            Box::pin(vectors::compact(services, engine, tenant, index)).await?;
        }
    }
    Ok(())
}
