//! Plans `--append` into a table with a declared key, which must not change any row.

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_api::admin::LoadedTable;
use lakewright_proto::Error;

use super::{Job, Plan};
use crate::decode::groups::Group;
use crate::destination::Destination;
use crate::invalid;

impl Job<'_> {
    /// Plans a load that only adds rows. They have the declared key unless one would repeat it.
    pub async fn plan_append(self, group: Group, mut to: Destination) -> Result<Plan, Error> {
        let plan = Box::pin(self.plan(group.clone(), to.clone())).await?;
        let Some(stored) = to.stored.as_mut().filter(|_| !plan.summary.key.is_empty()) else {
            return Ok(plan);
        };
        let (table, key) = (&plan.to.name, plan.summary.key.join(","));
        let may_bypass = !stored.entity.is_rekeyed()
            && !stored.entity.is_unique()
            && group.inputs[0].file.path.is_some();
        let LoadedTable { updated, deleted, stale, .. } = Box::pin(self.rehearse(&plan)).await?;
        let count = updated + deleted + stale;
        if count == 0 {
            return Ok(plan);
        }
        if !may_bypass {
            return Err(invalid(format!(
                "cannot append to {table} because {count} records repeat its key {key}; omit \
                 --append to update those rows, or remove the key with `lakewright load --name \
                 {table} --key none`"
            )));
        }
        let notice = match Stored::new(stored.files.clone(), table, Some(true))?.identity {
            Identity::Declared => format!(
                "warning: the appended rows are not merged on the key {key}, so it may repeat; to \
                 merge them: lakewright table verify {table} --repair"
            ),
            _ => format!("warning: {table} no longer merges on its key; --key {key} restores it"),
        };
        stored.identity = Identity::Appended;
        let mut plan = Box::pin(self.plan(group, to)).await?;
        plan.summary.notices.push(notice);
        Ok(plan)
    }
}
