//! Makes a build current without running its query, if its inputs have new versions but the same
//! rows. A change thus stops at the first mart that it does not affect.

use lakewright_actors::services::Services;
use lakewright_catalog::appended::read::added_files;
use lakewright_catalog::command::CommitGold;
use lakewright_catalog::records::{GoldBuild, GoldInput, Refresh};
use lakewright_proto::{Error, Feature, Layer};
use lakewright_query::marts::last_build;

use super::schema::spec_of;
use super::stored::Stored;
use crate::plan::day;
use crate::task::{Mode, Task};

/// Returns the commit that renews `last`, or `None` if the query must run.
pub(crate) async fn build(
    services: &Services,
    task: &Task,
    last: &Stored,
) -> Result<Option<CommitGold>, Error> {
    let built = &last.build;
    let oldest = services.catalog.view().cluster()?.map_or(0, |c| c.oldest_readable);
    let oldest = oldest.max(services.catalog.view().erasure_floor(&task.tenant)?);
    let is_alike = task.is_repeatable
        && task.mode != Mode::Full
        && built.pack == task.pack.pack.hash()
        && built.date == day(task.now)
        && (oldest..=task.snapshot).contains(&built.snapshot)
        && built.inputs.len() == task.inputs.len()
        && services.catalog.supports(Feature::KeptBuilds)?
        && last.is_intact(&services.catalog.view());
    let Some(refresh) = built.refresh.as_deref().filter(|_| is_alike) else { return Ok(None) };
    for at in 0..task.inputs.len() {
        let (before, after) = (&built.inputs[at], &task.inputs[at]);
        if before == after {
            continue;
        }
        if !after.is_table() || (before.table, before.rebuilt_at) != (after.table, after.rebuilt_at)
        {
            return Ok(None);
        }
        let changes = services.catalog.view().table(after.table)?.changes;
        let is_same = match changes {
            Some(changes) => {
                let versions = built.snapshot + 1..=task.snapshot;
                added_files(&services.catalog, &services.store, changes, &versions)
                    .await?
                    .is_empty()
            }
            None => before.looked_up >= oldest && kept_its_files(services, before, after)?,
        };
        if !is_same {
            return Ok(None);
        }
    }
    let refresh = Refresh {
        now: task.now,
        base: Some(last.table.version),
        reason: String::new(),
        changed_keys: 0,
        supersedes: None,
        ..refresh.clone()
    };
    let build = GoldBuild {
        snapshot: task.snapshot,
        inputs: task.inputs.clone(),
        took_us: 0,
        refresh: Some(Box::new(refresh)),
        ..built.clone()
    };
    let spec = spec_of(task.tenant, &task.mart, last.table.schema_ipc.clone());
    Ok(Some(CommitGold {
        tenant: task.tenant,
        spec,
        build,
        files: Vec::new(),
        vectors: Vec::new(),
    }))
}

/// Returns whether an input is a Gold mart with the same files at both versions. A table that SQL
/// created, or a mart without rows, can change its columns without writing a file.
fn kept_its_files(
    services: &Services,
    before: &GoldInput,
    after: &GoldInput,
) -> Result<bool, Error> {
    let view = services.catalog.view();
    let table = view.table(after.table)?;
    let build = last_build(&view, table.id)?.filter(|_| table.layer == Layer::Gold);
    if build.is_none_or(|build| build.is_frozen() || build.files.is_empty()) {
        return Ok(false);
    }
    let old = view.table_snapshot(&table, Some(before.looked_up))?;
    Ok(old.files == view.table_snapshot(&table, Some(after.looked_up))?.files)
}
