//! Drops and renames the tables of pinned packs.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use lakewright_actors::packs::alter;
use lakewright_actors::packs::infer::stored::Files;
use lakewright_actors::packs::tables::{plan_for, shards};
use lakewright_actors::transaction::discard_pack;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, PackSwap, PinViews, Requester, TableChange};
use lakewright_catalog::keyspace::{Connectors, OpenRuns, PackPins, Schedules, Sinks};
use lakewright_catalog::records::{
    self, Connector, ConnectorStatus, OperationKind, PackFile, SqlName, Table,
};
use lakewright_proto::{CommitSeq, Error, ErrorCode, TenantId};
use lakewright_storage::pack::Pack;
use lakewright_storage::paths::validate_table;
use serde_json::Value;

use super::dependents::refuse_broken;
use super::family::{self, Removal};
use super::{AlterHandler, Target, conflict};
use crate::access::Caller;
use crate::data::delete_table::undelete_note;

/// How long a drop waits for the table's pending merges.
const MERGE_WAIT: Duration = Duration::from_secs(20);

/// A checked drop or rename.
struct Plan {
    target: Target,
    /// The pack's next version, if it has one.
    pack: Option<records::Pack>,
    swap: PackSwap,
    /// The child tables that are dropped too, each before its parent.
    children: Vec<Table>,
    notes: Vec<String>,
}

impl Plan {
    fn tables(&self) -> impl Iterator<Item = &Table> {
        self.children.iter().chain([&self.target.table])
    }
}

/// Returns the catalog's record of an edited pack.
pub(crate) fn record_of(tenant: TenantId, pack: &Pack, files: Files) -> records::Pack {
    records::Pack {
        hash: pack.hash().to_owned(),
        name: pack.name().to_owned(),
        files: files.into_iter().map(|(path, content)| PackFile { path, content }).collect(),
        created_at: lakewright_storage::clock::now_us(),
        tenants: [tenant].into(),
        is_derived: false,
    }
}

impl AlterHandler {
    /// Drops a table that a pinned pack defines with its child tables, or only describes the effect.
    pub(crate) async fn drop_table(
        &self,
        caller: &Caller,
        by: &Requester,
        table: &Table,
        is_plan: bool,
    ) -> Result<pb::DeleteResponse, Error> {
        let mut plan = self.plan_drop(table).await?;
        if !is_plan {
            let mut names = Vec::from_iter(plan.tables().map(|member| member.name.clone()));
            // A fixed order prevents deadlocks.
            names.sort_unstable();
            let mut locks = Vec::new();
            for name in names {
                let summary = format!("delete table silver.{name}");
                locks.push(self.lock_table(caller, &name, OperationKind::Drop, summary).await?);
            }
            plan = self.plan_drop(table).await?;
            self.await_merges(&plan).await?;
            let children = Vec::from_iter(plan.children.iter().map(|child| child.id));
            let change = match children.is_empty() {
                true => TableChange::Drop(plan.swap.clone()),
                false => TableChange::DropWithChildren(plan.swap.clone(), children),
            };
            self.swap_pack(by, table, plan.pack.take(), plan.target.command(change)).await?;
            for lock in locks {
                lock.finish().await?;
            }
        }
        let what = match plan.children.len() {
            0 => format!("table silver.{}", table.name),
            1 => format!("table silver.{} and its child table", table.name),
            count => format!("table silver.{} and its {count} child tables", table.name),
        };
        plan.notes.push(undelete_note(table));
        Ok(pb::DeleteResponse { what, id: table.id.to_string(), notes: plan.notes, is_gone: false })
    }

    /// Waits briefly for the records that are still being merged into the tables of a plan.
    async fn await_merges(&self, plan: &Plan) -> Result<(), Error> {
        let catalog = &self.base.services().catalog;
        let deadline = Instant::now() + MERGE_WAIT;
        for id in Vec::from_iter(plan.tables().map(|table| table.id)) {
            while Instant::now() < deadline
                && !catalog.view().queue_after(id, CommitSeq(0), 1)?.is_empty()
            {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
        Ok(())
    }

    pub(super) async fn rename_table(
        &self,
        caller: &Caller,
        table: &Table,
        new: &str,
        is_plan: bool,
    ) -> Result<pb::AlterTableResponse, Error> {
        let new = new.strip_prefix("silver.").unwrap_or(new);
        let mut plan = self.plan_rename(caller, table, new).await?;
        if !is_plan {
            let mut locks = Vec::new();
            // A fixed order prevents deadlocks.
            for name in [new.min(table.name.as_str()), new.max(table.name.as_str())] {
                let summary = format!("rename table {} to {new}", table.name);
                locks.push(self.lock_table(caller, name, OperationKind::Alter, summary).await?);
            }
            plan = self.plan_rename(caller, table, new).await?;
            let by = Requester::from(caller.principal.email.as_str());
            let rename = plan.target.command(TableChange::Rename(new.to_owned(), plan.swap));
            self.swap_pack(&by, table, plan.pack, rename).await?;
            for lock in locks {
                lock.finish().await?;
            }
        }
        Ok(pb::AlterTableResponse {
            rows: plan.target.table.rows,
            dependents: alter::users(&plan.target.pack.files, &table.name, None)?,
            notes: plan.notes,
            ..Default::default()
        })
    }

    /// Proposes a command that pins a pack version, which is kept only if the command succeeds.
    pub(crate) async fn swap_pack(
        &self,
        by: &Requester,
        table: &Table,
        pack: Option<records::Pack>,
        command: Command,
    ) -> Result<(), Error> {
        let Some(pack) = pack else { return self.base.make(by, command).await.map(drop) };
        let hash = pack.hash.clone();
        let since = pack.created_at;
        // A retry of the request must store it again.
        self.base.make(&by.step(&format!("{hash} {since}")), Command::PutPack(pack)).await?;
        let outcome = self.base.make(by, command).await.map(drop);
        if outcome.is_err() {
            discard_pack(self.base.services(), table.tenant_id, &hash, since).await;
        }
        outcome
    }

    async fn plan_drop(&self, table: &Table) -> Result<Plan, Error> {
        let target = self.target(table)?;
        let tenant = table.tenant_id;
        let change = format!("delete table {}", table.name);
        let mut broken = Box::pin(self.readers_of(&target)).await?.names();
        let members = family::members(&target.pack.pack, &table.name);
        let mut children = Vec::new();
        for name in members.iter().filter(|name| **name != table.name) {
            let child = self.target(&self.base.table(tenant, &format!("silver.{name}"))?)?;
            broken.extend(Box::pin(self.readers_of(&child)).await?.names());
            children.push(child.table);
        }
        // The family's policies may read each other's tables, because they go and return together.
        let rules = self.base.engine().session(tenant, None)?.stored_rules()?;
        let qualified = BTreeSet::from_iter(members.iter().map(|name| format!("silver.{name}")));
        let family_policies = rules.policies_where(|of, _| qualified.contains(of));
        broken.retain(|reader| !family_policies.contains(reader));
        let removal = Removal::of(&target.pack.pack, &target.pack.files, &table.name)?;
        for (name, version) in &removal.steps {
            let users = alter::users(version, name, None)?;
            broken.extend(users.into_iter().filter(|user| !user.starts_with("index ")));
        }
        let mut listed = BTreeSet::new();
        broken.retain(|reader| listed.insert(reader.clone()));
        refuse_broken(&change, &broken)?;
        let mut plan = Plan { children, ..self.plan_swap(target, removal.rest, &change)? };
        let Target { table, pack } = &plan.target;
        let notes = &mut plan.notes;
        notes.push(format!("It contains {} rows. Its change history is also deleted.", table.rows));
        for Table { name, rows, .. } in plan.children.iter().rev() {
            notes.push(format!("Its child table {name} is also deleted, with {rows} rows."));
        }
        if rules.relations().contains(&format!("silver.{}", table.name)) {
            notes.push(
                "A new table of its name gets its policies and masks, but not its grants."
                    .to_owned(),
            );
        }
        notes.push(match plan.pack {
            Some(_) => format!("It is removed from pack {}.", pack.pack.name()),
            None => format!("Pack {} is unpinned.", pack.pack.name()),
        });
        notes.extend(plan.swap.indexes.iter().map(|name| format!("Index {name} is also deleted.")));
        if plan.swap.connector.is_some() {
            notes.push("Its connector is also deleted, and the loaded records stay in Bronze as withdrawn.".to_owned());
        }
        let view = self.base.services().catalog.view();
        if plan.pack.is_none() && view.scan::<PackPins>(&tenant)?.len() == 1 {
            let mut open = view.scan::<OpenRuns>(&tenant)?.into_iter();
            if let Some((_, run)) = open.find(|(key, _)| Some(key.1) != plan.swap.connector) {
                return Err(conflict(format!(
                    "cannot {change}, because run {run} needs the tenant's only pack; wait for \
                     the run or cancel it"
                )));
            }
        }
        let feeding: BTreeSet<_> =
            shards(&view, tenant, &table.streams)?.iter().map(|s| s.connector_id).collect();
        for id in feeding.into_iter().filter(|id| Some(*id) != plan.swap.connector) {
            let connector = view.get::<Connectors>(&(tenant, id))?;
            if let Some(kept) =
                connector.filter(|c| !matches!(c.status, ConnectorStatus::Deleted { .. }))
            {
                notes.push(format!(
                    "Connector {} and its unexpired Bronze records are kept.",
                    kept.name
                ));
            }
        }
        Ok(plan)
    }

    async fn plan_rename(&self, caller: &Caller, table: &Table, new: &str) -> Result<Plan, Error> {
        validate_table(new)?;
        let target = self.target(table)?;
        let tenant = table.tenant_id;
        let old = table.name.as_str();
        let taken = |what: &str| {
            Err(Error::new(
                ErrorCode::AlreadyExists,
                format!("{what} {new} already exists; choose another name"),
            ))
        };
        if self.base.views(tenant)?.all.contains_key(new) {
            return taken("view");
        }
        if self.base.engine().session(tenant, None)?.layer_of(new, None)?.is_some() {
            return taken("table");
        }
        let change = format!("rename table {old}");
        let readers = Box::pin(self.readers_of(&target)).await?;
        let saved = self.saved_items(caller, &SqlName::table("silver", old))?;
        refuse_broken(&change, &[readers.names(), readers.own_policies, saved].concat())?;
        let files = alter::rename_table(&target.pack.files, &table.subject, new)?;
        let (current, _) = plan_for(self.base.services(), tenant, &target.pack.pack)?;
        let renames_pack = target.pack.pack.name() == old;
        let mut plan = self.plan_swap(target, Some(files), &change)?;
        // Under its new name the table was planned as a new one, with other column IDs.
        for (spec, current) in plan.swap.tables.iter_mut().zip(current) {
            spec.schema_ipc = current.schema_ipc;
            spec.rebuild = None;
        }
        let view = self.base.services().catalog.view();
        if renames_pack {
            let is_builtin =
                self.base.engine().options().builtin.iter().any(|(name, _)| *name == new);
            if is_builtin
                || new == PinViews::PACK
                || view.get::<PackPins>(&(tenant, new.to_owned()))?.is_some()
            {
                return taken("pack");
            }
            plan.notes.push(format!("Pack {old} is also renamed."));
        }
        if plan.swap.connector.is_some() {
            if view.connector_by_name(tenant, new)?.is_some() {
                return taken("connector");
            }
            plan.notes.push(format!(
                "To update the table from a file with another name, load it into {new}."
            ));
        }
        plan.notes.extend(
            plan.swap.indexes.iter().map(|name| format!("Index {name} is rebuilt as {new}_text.")),
        );
        Ok(plan)
    }

    /// Plans the replacement of the table's pack with `files`.
    fn plan_swap(&self, target: Target, files: Option<Files>, change: &str) -> Result<Plan, Error> {
        let tenant = target.table.tenant_id;
        let old = &target.pack.pack;
        let new = files.as_deref().map(alter::parse).transpose()?;
        let mut indexes: Vec<String> =
            old.search().iter().map(|index| index.name.clone()).collect();
        indexes.retain(|name| new.iter().flat_map(Pack::search).all(|kept| kept.name != *name));
        let sinks = self.base.services().catalog.view().scan::<Sinks>(&tenant)?;
        let sinks = sinks.iter().filter(|(_, sink)| indexes.contains(&sink.index));
        refuse_broken(
            change,
            &sinks.map(|(_, sink)| format!("sink {}", sink.name)).collect::<Vec<_>>(),
        )?;
        let planned =
            new.as_ref().map(|new| plan_for(self.base.services(), tenant, new)).transpose()?;
        let swap = PackSwap {
            old: old.hash().to_owned(),
            new: new.as_ref().map(|new| new.hash().to_owned()),
            tables: planned.map(|(tables, _)| tables).unwrap_or_default(),
            indexes,
            connector: self.load_connector_of(&target.table)?.map(|connector| connector.id),
        };
        let pack = new.zip(files).map(|(new, files)| record_of(tenant, &new, files));
        Ok(Plan { target, pack, swap, children: Vec::new(), notes: Vec::new() })
    }

    /// Returns the connector that `load` created for a table.
    fn load_connector_of(&self, table: &Table) -> Result<Option<Connector>, Error> {
        let view = self.base.services().catalog.view();
        let Some(connector) = view.connector_by_name(table.tenant_id, &table.name)? else {
            return Ok(None);
        };
        let config: Value = serde_json::from_str(&connector.config_json).unwrap_or_default();
        let url = config["url"].as_str().unwrap_or_default();
        let is_loaded_url = url.contains("://")
            && !url.starts_with("file:")
            && config["row_keys"].is_boolean()
            && table.streams.iter().any(|stream| config["stream"] == *stream)
            && view.get::<Schedules>(&(table.tenant_id, connector.id))?.is_none();
        let is_own = connector.kind == "files" && (connector.reads_uploads() || is_loaded_url);
        Ok(is_own.then_some(connector))
    }
}
