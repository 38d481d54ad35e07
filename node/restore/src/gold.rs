//! Recovers daily mart builds created after the backup. Past days cannot be recomputed, so the
//! newest full build of each is adopted, which may not be its last. The current day is rebuilt at
//! startup.

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, CommitGold, ReplaceDay, SubjectCommand, TableSpec};
use lakewright_catalog::keyspace::{GoldBuilds, TableIds};
use lakewright_catalog::records::{GoldBuild, Refresh, Table};
use lakewright_catalog::{Read as _, SilverFile};
use lakewright_proto::{CommitSeq, Error, FileId, Layer, TableId};
use lakewright_server::backup::inventory::{Inventory, UnreferencedFile};
use lakewright_storage::parquet::Span;
use lakewright_storage::paths::Key;
use lakewright_storage::table::DataFile;

use super::adopt::Failure;

/// Returns the newest full build for each table and day. The file of an incremental build has
/// only some of the rows, and its span starts at the previous build.
fn newest(files: &[UnreferencedFile]) -> BTreeMap<(TableId, u32), (u64, &UnreferencedFile)> {
    let mut newest: BTreeMap<(TableId, u32), (u64, &UnreferencedFile)> = BTreeMap::new();
    for file in files {
        let (Ok(Key::Gold { date, .. }), Span::Watermark { from: CommitSeq(0), to }) =
            (file.path.parse::<Key>(), file.footer.span)
        else {
            continue;
        };
        let day = date.0.signed_duration_since(NaiveDate::default()).num_days();
        let Ok(day) = u32::try_from(day) else { continue };
        let best = newest.entry((file.footer.table, day)).or_insert((to.0, file));
        if to.0 > best.0 {
            *best = (to.0, file);
        }
    }
    newest
}

/// Returns the builds in the backup of which some objects were deleted since, with their other files.
fn incomplete(
    services: &Services,
    inventory: &Inventory,
) -> Result<Vec<(Table, GoldBuild, Vec<SilverFile>)>, Error> {
    let view = services.catalog.view();
    let missing: BTreeSet<&str> = inventory.missing.iter().map(|m| m.path.as_str()).collect();
    let mut damaged_builds = Vec::new();
    for id in inventory.missing.iter().map(|m| m.table).collect::<BTreeSet<_>>() {
        let table = view.table(id)?;
        if table.layer != Layer::Gold {
            continue;
        }
        let files = view.table_snapshot(&table, None)?.files;
        for (_, build) in view.scan::<GoldBuilds>(&id)? {
            let build_files = files.iter().filter(|f| build.files.contains(&f.file.id)).cloned();
            let (gone, intact): (Vec<_>, Vec<_>) = build_files.partition(|f| {
                f.vector
                    .iter()
                    .map(|v| &v.path)
                    .chain([&f.file.path])
                    .any(|path| missing.contains(path.as_str()))
            });
            if !gone.is_empty() {
                damaged_builds.push((table.clone(), build, intact));
            }
        }
    }
    Ok(damaged_builds)
}

/// Describes a recovered build of the mart that `last` belongs to.
fn restored(last: &GoldBuild) -> Option<Box<Refresh>> {
    let latest = last.refresh.as_ref()?.latest;
    Some(Box::new(Refresh {
        latest,
        frozen: last.is_frozen(),
        lineage: last.lineage().cloned(),
        reason: "restored from a backup".to_owned(),
        ..Refresh::default()
    }))
}

/// Adopts the builds and returns their count and the rejected files with reasons.
pub async fn adopt(
    services: &Services,
    inventory: &Inventory,
) -> Result<(u64, Vec<(String, String)>), Error> {
    let mut adopted = 0;
    let mut refused = Vec::new();
    let mut newest = newest(&inventory.gold);
    // An uncommitted file that a fast clock dated would block the builds of all days until then.
    let today = services.catalog.store().clock()?.0 / 86_400_000_000;
    newest.retain(|(_, day), _| i64::from(*day) <= today);
    for (table, last, intact) in incomplete(services, inventory)? {
        let later =
            services.catalog.view().previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?;
        let is_earlier = later.is_some_and(|(_, later)| later.date > last.date);
        if is_earlier || last.is_shared() {
            // An erasure has rewritten the files of an earlier day, or it has expired.
            let copy = newest.get(&(table.id, last.stored_on()));
            let copy = copy.map(|(at, file)| commit(file, &table, last.date, *at, None));
            let file = copy.transpose()?.and_then(|mut copy| copy.files.pop());
            if file.is_none() && !last.expires_days() {
                let why = "the files of an earlier day were deleted, so that day has no rows";
                refused.push((table.root.clone(), why.to_owned()));
            }
            let build = last.clone();
            let day = Box::new(ReplaceDay { table: table.id, build, file, evidence: None });
            let command = Command::Subject(SubjectCommand::ReplaceDay(table.tenant_id, day));
            services.catalog.propose("restore", command).await?;
            if is_earlier {
                continue;
            }
        }
        // Nothing can compute the rows of a SQL table again.
        if last.is_frozen() && !intact.is_empty() {
            let live =
                |f: &SilverFile| f.file.rows - f.vector.as_ref().map_or(0, |v| v.cardinality);
            let rows = intact.iter().map(live).sum::<u64>();
            let files = intact.iter().map(|f| f.file.id);
            let why =
                format!("some of its files were deleted, so it has {rows} of {} rows", last.rows);
            let mut build = GoldBuild { rows, files: files.collect(), ..last };
            build.refresh.get_or_insert_default().base =
                Some(services.catalog.view().table(table.id)?.version);
            build.snapshot =
                build.snapshot.max(services.catalog.view().erasure_floor(&table.tenant_id)?);
            let failure = propose(services, command(&table, build, Vec::new())).await?;
            refused.push((table.root, failure.unwrap_or(why)));
            continue;
        }
        if newest.get(&(table.id, last.date)).is_none_or(|(at, _)| *at < last.snapshot) {
            let why =
                "the files of its last day in the backup were deleted, so that day has no rows";
            refused.push((table.root.clone(), why.to_owned()));
        }
        // The day is emptied even if it has a later build, because that build may be refused.
        let refresh = restored(&last);
        let build = GoldBuild { inputs: Vec::new(), files: Vec::new(), rows: 0, refresh, ..last };
        let why = propose(services, command(&table, build, Vec::new())).await?;
        refused.extend(why.map(|why| (table.root, why)));
    }
    for ((table, date), (snapshot, file)) in newest {
        let record = {
            let view = services.catalog.view();
            match view.get::<TableIds>(&table).map_err(Error::from)? {
                Some(_) => {
                    Some(view.table(table).map_err(Error::from)?).filter(|t| t.layer == Layer::Gold)
                }
                None => None,
            }
        };
        let Some(record) = record else {
            refused.push((file.path.clone(), "its mart is not in the backup".to_owned()));
            continue;
        };
        let last = services.catalog.view().previous::<GoldBuilds>(&table, &(table, u32::MAX))?;
        let last = last.map(|(_, last)| last);
        // The file may be that of a transaction that was rolled back.
        if last.as_ref().is_some_and(|last| last.is_frozen() && !last.files.is_empty()) {
            continue;
        }
        // The daily verification replaces a build with one of the same snapshot.
        if last.as_ref().is_some_and(|last| (last.date, last.snapshot) > (date, snapshot)) {
            continue;
        }
        let command = commit(file, &record, date, snapshot, last.as_ref().and_then(restored))?;
        match propose(services, command).await? {
            None => adopted += 1,
            Some(why) => refused.push((file.path.clone(), why)),
        }
    }
    Ok((adopted, refused))
}

/// Commits a build, or returns why the catalog refused it.
async fn propose(services: &Services, commit: CommitGold) -> Result<Option<String>, Error> {
    let result = services.catalog.propose("restore", Command::CommitGold(commit)).await;
    match result.map_err(|e| Failure::from(Error::from(e))) {
        Ok(_) => Ok(None),
        Err(Failure::Refused(why)) => Ok(Some(why)),
        Err(Failure::Fatal(e)) => Err(e),
    }
}

/// Empties a search index with missing segments so that it is rebuilt at startup.
pub async fn empty(services: &Services, table: &Table) -> Result<(), Error> {
    let build = GoldBuild {
        date: 0,
        snapshot: services.catalog.view().version().map_err(Error::from)?,
        inputs: Vec::new(),
        files: Vec::new(),
        rows: 0,
        pack: table.pack.clone().unwrap_or_default(),
        took_us: 0,
        built_at: 0,
        refresh: None,
    };
    let command = command(table, build, Vec::new());
    services.catalog.propose("restore", Command::CommitGold(command)).await.map_err(Error::from)?;
    Ok(())
}

fn command(table: &Table, build: GoldBuild, files: Vec<DataFile>) -> CommitGold {
    CommitGold { tenant: table.tenant_id, spec: spec(table), build, files, vectors: Vec::new() }
}

fn spec(table: &Table) -> TableSpec {
    TableSpec {
        id: table.id,
        layer: table.layer,
        name: table.name.clone(),
        subject: table.subject.clone(),
        root: table.root.clone(),
        schema_ipc: table.schema_ipc.clone(),
        streams: table.streams.clone(),
        changes: None,
        lookups: None,
        rebuild: None,
        key_types: None,
        parent: None,
    }
}

fn commit(
    file: &UnreferencedFile,
    table: &Table,
    date: u32,
    snapshot: u64,
    refresh: Option<Box<Refresh>>,
) -> Result<CommitGold, Error> {
    let id: FileId = file.footer.file;
    let data = DataFile {
        id,
        path: file.path.clone(),
        size: file.size,
        rows: file.rows,
        partition: file.path.parse::<Key>()?.partition(),
        time_range: (file.written_at, file.written_at),
        created_at: file.written_at,
        hidden: None,
        statistics: Vec::new(),
    };
    // The inputs are unknown, so the build counts as stale and the current day is rebuilt.
    let pack = file.footer.pack.clone().or_else(|| table.pack.clone()).unwrap_or_default();
    let build = GoldBuild {
        date,
        snapshot,
        inputs: Vec::new(),
        files: vec![id],
        rows: file.rows,
        pack,
        took_us: 0,
        built_at: 0,
        refresh,
    };
    Ok(command(table, build, vec![data]))
}
