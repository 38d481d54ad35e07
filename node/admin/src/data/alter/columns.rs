//! Drops, renames and retypes columns. Each change is a revision with an edited pack.

use std::sync::Arc;

use lakewright_actors::packs::alter::{self, Column};
use lakewright_actors::packs::infer::stored::{Files, Stored};
use lakewright_actors::services::erased::renamings;
use lakewright_actors::transaction::losses;
use lakewright_api::admin as pb;
use lakewright_api::admin::alter_table_request::Change;
use lakewright_catalog::command::TableChange;
use lakewright_catalog::keyspace::SubjectErasures;
use lakewright_catalog::records::{OperationKind, SqlName, Table, TermScope};
use lakewright_proto::Error;
use lakewright_query::LoadedPack;
use lakewright_storage::pack::{EntityChange, OF_RECORD};
use lakewright_storage::table::stored_schema::decode_schema;

use super::dependents::refuse_broken;
use super::{AlterHandler, Target, conflict, describe, invalid};
use crate::access::Caller;

/// An edited pack and its effect.
#[derive(Default)]
pub(super) struct Edit {
    pub files: Files,
    pub notes: Vec<String>,
    pub invalid_values: u64,
}

impl AlterHandler {
    pub(super) async fn alter_column(
        &self,
        caller: &Caller,
        table: &Table,
        change: &Change,
        is_plan: bool,
    ) -> Result<pb::AlterTableResponse, Error> {
        let lock = match is_plan {
            true => None,
            false => Some(
                self.lock_table(
                    caller,
                    &table.name,
                    OperationKind::Alter,
                    describe(&table.name, change),
                )
                .await?,
            ),
        };
        let target = self.target(table)?;
        let (files, response) = Box::pin(self.plan_column(caller, &target, change)).await?;
        let pack =
            Box::pin(self.packs.store_pack(caller, files, Some(&table.name), is_plan)).await?;
        let Some(lock) = lock else { return Ok(response) };
        let mut renames = Vec::new();
        if let Change::RenameColumn(pb::ColumnRename { column, name }) = change {
            if self.base.services().catalog.view().erasure_generation(&table.tenant_id)? > 0 {
                let step = TableChange::ExtendErasures { column: column.clone(), to: name.clone() };
                self.base.propose(&caller.principal, "", target.command(step)).await?;
            }
            renames.extend(
                ["", OF_RECORD]
                    .map(|prefix| (format!("{prefix}{column}"), format!("{prefix}{name}"))),
            );
        }
        lock.alter(pack.pack.hash(), renames).await?;
        Box::pin(self.packs.after_pin(table.tenant_id, &pack)).await;
        Ok(response)
    }

    async fn plan_column(
        &self,
        caller: &Caller,
        target: &Target,
        change: &Change,
    ) -> Result<(Files, pb::AlterTableResponse), Error> {
        let table = &target.table;
        let shown = describe(&table.name, change);
        let stored = Stored::new(target.pack.files.clone(), &table.name, None)?;
        // Pinning a pack keeps the columns that it no longer defines.
        let schema = decode_schema(&table.name, &table.schema_ipc)?;
        let is_left = |name: &&String| {
            !name.starts_with('_') && stored.entity.fields().iter().all(|def| def.name != **name)
        };
        let left: Vec<&String> = schema.fields().iter().map(|f| f.name()).filter(is_left).collect();
        let readers = Box::pin(self.readers_of(target)).await?;
        let (name, mut edit) = match change {
            Change::DropColumn(name) if left.contains(&name) => {
                (name, Edit { files: stored.files.clone(), ..Edit::default() })
            }
            Change::DropColumn(name) => (name, self.drop_column(table, &stored, name)?),
            Change::RenameColumn(c) if schema.index_of(&c.name).is_ok() => {
                return Err(conflict(format!(
                    "table {} already has a column {}",
                    table.name, c.name
                )));
            }
            Change::RenameColumn(c) => (&c.column, self.rename_column(table, &stored, c).await?),
            Change::RetypeColumn(c) => (&c.column, self.retype_column(table, &stored, c).await?),
            Change::Rename(_) => return Err(invalid("specify a column".to_owned())),
        };
        let others = left.iter().filter(|other| **other != name);
        edit.notes.extend(others.map(|other| {
            format!("Column {other} is also dropped, because the pack no longer defines it.")
        }));
        let mut dependents = alter::users(&stored.files, &table.name, Some(name))?;
        let parsed = alter::parse(&edit.files);
        if let Err(e) = &parsed
            && !matches!(change, Change::RenameColumn(_))
            && !dependents.is_empty()
        {
            refuse_broken(&shown, &[format!("{}: {}", dependents.join(", "), e.message)])?;
        }
        let pack = LoadedPack::new(parsed?, edit.files.clone());
        let mut broken = Box::pin(self.broken_by(table, &readers, &pack)).await?;
        if matches!(change, Change::RenameColumn(_)) {
            let column = SqlName::table("silver", &table.name).column(name);
            broken.extend(self.saved_items(caller, &column)?);
        }
        refuse_broken(&shown, &broken)?;
        dependents.extend(readers.names());
        let session = self.base.engine().session(table.tenant_id, None)?;
        dependents.extend(session.column_dependents(table, name)?);
        if matches!(change, Change::DropColumn(_)) {
            edit.notes.extend(session.kept_masks(&pack.pack)?);
        }
        let Edit { files, notes, invalid_values } = edit;
        Ok((
            files,
            pb::AlterTableResponse {
                rows: table.rows,
                dependents,
                invalid_values,
                notes,
                ..Default::default()
            },
        ))
    }

    fn drop_column(&self, table: &Table, stored: &Stored, name: &String) -> Result<Edit, Error> {
        let column = Column::find(&stored.files, &stored.entity, name)?;
        let refuse = |why: &str| {
            Err(conflict(format!("cannot drop column {}.{name}, because {why}", table.name)))
        };
        if stored.entity.fields().len() == 1 {
            return refuse("it is the only one; delete the table instead");
        }
        if stored.key_columns().contains(name) {
            return refuse("it is part of the key; change the key first");
        }
        if column.lends_format() {
            return refuse(
                "its format is needed to order the records; change the entity's `version` or `partition` first",
            );
        }
        if let Some(number) = self.erasure_by(table, name)? {
            return refuse(&format!("erasure {number} recognizes a person's records by it"));
        }
        let mut notes = vec!["Later loads and runs ignore its source field.".to_owned()];
        notes.push(match self.base.services().catalog.view().retained_offsets(table)? {
            Some(_) => "Values whose source records have expired cannot be restored.".to_owned(),
            None => "Bronze keeps its values.".to_owned(),
        });
        if stored.entity.version().is_some_and(|(path, _)| column.path() == Some(path)) {
            notes[0] = "Records still need its source field, which is their version.".to_owned();
        }
        if column.def.pii {
            notes.push(
                "Readers of the table's files can see its values until it is rebuilt.".to_owned(),
            );
        }
        if column.def.personal {
            notes.push(
                "New records of erased people are no longer recognized by this field.".to_owned(),
            );
        }
        Ok(Edit { files: column.dropped()?, notes, invalid_values: 0 })
    }

    /// Returns an erasure that would no longer suppress a person's records without a column.
    fn erasure_by(&self, of: &Table, name: &str) -> Result<Option<u32>, Error> {
        let renamings = renamings(self.base.services(), of.tenant_id)?;
        let mut number = None;
        self.base.services().catalog.each::<SubjectErasures>(&of.tenant_id, |_, request| {
            let reads = request.terms_after(&renamings).iter().any(|term| {
                matches!(&term.scope, TermScope::Column { table, column }
                    if column == name && table.as_ref().is_none_or(|table| *table == of.name))
            });
            if reads && !request.is_lifted {
                number = Some(request.number);
            }
        })?;
        Ok(number)
    }

    async fn rename_column(
        &self,
        table: &Table,
        stored: &Stored,
        change: &pb::ColumnRename,
    ) -> Result<Edit, Error> {
        let column = Column::find(&stored.files, &stored.entity, &change.column)?;
        let files = column.renamed(&change.name)?;
        let plain = Arc::new(alter::parse(&files)?);
        let mut renamed = Stored::new(files, &table.name, None)?;
        let fallback = Column::find(&renamed.files, &renamed.entity, &change.name)?
            .with_fallback(&change.name)?;
        if let Some(files) = fallback {
            let pack = Arc::new(alter::parse(&files)?);
            let extended = Stored::new(files, &table.name, None)?;
            let is_reordered =
                !EntityChange::between(&renamed.entity, &extended.entity).other.is_empty();
            let has_expired =
                self.base.services().catalog.view().retained_offsets(table)?.is_some();
            // Stored records may have an unrelated field with the new name.
            if !(is_reordered && has_expired)
                && losses(self.base.services(), table, &pack, &plain).await?.is_empty()
                && losses(self.base.services(), table, &plain, &pack).await?.is_empty()
            {
                renamed = extended;
            }
        }
        let path = Column::find(&renamed.files, &renamed.entity, &change.name)?.path();
        let notes = Vec::from_iter(path.map(|path| format!("The column reads {path}.")));
        Ok(Edit { files: renamed.files, notes, invalid_values: 0 })
    }
}
