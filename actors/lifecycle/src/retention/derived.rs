//! Expires old builds of Gold and Platinum tables, and the superseded rows of feature tables.

use std::collections::HashMap;

use arrow_array::cast::AsArray as _;
use arrow_array::types::TimestampMicrosecondType;
use futures::TryStreamExt as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Expired;
use lakewright_catalog::keyspace::{GoldBuilds, PackPins};
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode, FileId, Layer};
use lakewright_storage::error::Result;
use lakewright_storage::pack::Mart;
use lakewright_storage::silver::rows_between;
use lakewright_storage::table::DataFile;

use super::due::Due;
use crate::pass::Pass;

/// Builds per command.
const STEP: usize = 32;

/// How the tenant's packs define a table.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Definition {
    None,
    Features,
    Other,
}

pub(super) async fn expire(pass: &Pass, table: &Table, before: i64, removes: bool) -> Result<Due> {
    let mut builds = pass.services.catalog.view().scan::<GoldBuilds>(&table.id)?;
    let files: HashMap<FileId, DataFile> =
        pass.files(table).await?.into_iter().map(|entry| (entry.file.id, entry.file)).collect();
    match definition(pass, table)? {
        Definition::Features => {
            let due = features(pass, table, before, &files).await?;
            if removes && due.rows > 0 {
                pass.expire(table, before, Expired::Features).await?;
            }
            return Ok(due);
        }
        // The latest build reflects the current rows of Silver, however old it is.
        Definition::Other => drop(builds.pop()),
        Definition::None => drop(builds.pop_if(|(_, last)| last.is_frozen())),
    }
    builds.retain(|(_, build)| build.built_at < before);
    let mut due = Due::default();
    let mut days = Vec::new();
    'builds: for (_, build) in builds {
        let build_files: Vec<&DataFile> =
            build.files.iter().filter_map(|id| files.get(id)).collect();
        for file in &build_files {
            if due.spares(pass, table, file).await? {
                continue 'builds;
            }
        }
        for file in build_files {
            due.add(file, file.rows);
        }
        due.rows += build.rows;
        days.push(build.date);
    }
    if removes {
        for days in days.chunks(STEP) {
            pass.expire(table, before, Expired::Builds(days.to_vec())).await?;
        }
    }
    Ok(due)
}

fn definition(pass: &Pass, table: &Table) -> Result<Definition> {
    let services = &pass.services;
    let is_platinum = table.layer == Layer::Platinum;
    let pins = services.catalog.view().scan::<PackPins>(&pass.tenant)?;
    for (_, hash) in pins {
        let pack = services.packs.pack(&services.catalog, &hash);
        let pack = pack.map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
        let mart = pack.marts().iter().find(|m| m.layer == table.layer && m.name == table.name);
        if mart.is_some_and(Mart::is_features) {
            return Ok(Definition::Features);
        }
        let index = table.name.strip_suffix("__vectors").unwrap_or(&table.name);
        if mart.is_some() || is_platinum && pack.search().iter().any(|i| i.name == index) {
            return Ok(Definition::Other);
        }
    }
    Ok(Definition::None)
}

/// Counts the rows of a feature table that were superseded before an instant.
async fn features(
    pass: &Pass,
    table: &Table,
    before: i64,
    files: &HashMap<FileId, DataFile>,
) -> Result<Due> {
    let mut due = Due::default();
    for file in files.values() {
        let store = &pass.services.store;
        let mut rows = 0;
        let mut batches = rows_between(store, file, 0..file.rows, &["known_to"]).await?;
        while let Some(batch) = batches.try_next().await? {
            let column = batch.columns().first();
            let ends = column.and_then(|c| c.as_primitive_opt::<TimestampMicrosecondType>());
            rows += ends.into_iter().flatten().flatten().filter(|end| *end < before).count() as u64;
        }
        if rows == 0 {
            continue;
        }
        if let Some(hold) = pass.subject_hold(table, file).await? {
            return Ok(Due { hold: Some(hold), ..Due::default() });
        }
        due.add(file, rows);
        due.rows += rows;
    }
    Ok(due)
}
