//! Loads rows that bulk ingestion has staged as an upload.

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::{Stored, extend_pack};
use lakewright_actors::packs::infer::{Kind, Table};
use lakewright_actors::transaction::{self, Transaction};
use lakewright_catalog::records::OperationKind;
use lakewright_proto::{Error, ErrorCode, boxed, upload};
use lakewright_storage::pack::{FieldDef, FieldType};
use serde_json::json;

use super::{abandon, wait};
use crate::destination::{Destination, stream};
use crate::host::Lake;
use crate::invalid;

/// Staged rows with declared types.
pub struct Bulk<'a> {
    /// The destination and the columns of the rows.
    pub table: &'a Table,
    /// The name of the upload.
    pub upload: &'a str,
    /// The number of rows.
    pub rows: u64,
    /// Whether they replace those of the table.
    pub replaces: bool,
}

/// A column that has received values.
pub struct LoadedColumn {
    /// The name under which they were sent.
    pub sent: String,
    /// Its name in the table.
    pub name: String,
    /// Its type.
    pub kind: FieldType,
    /// The type that its earlier rows had, if the table keeps them.
    pub earlier: Option<FieldType>,
}

struct Written {
    /// The hash of any new pack version.
    pinned: Option<String>,
    columns: Vec<LoadedColumn>,
}

impl Bulk<'_> {
    /// Loads the rows in a transaction. `check` runs once the table is locked.
    ///
    /// # Errors
    /// Fails without a change if any row is rejected, or if an appended one repeats a key.
    #[boxed]
    pub async fn load(
        &self,
        lake: &Lake,
        check: &(dyn Fn() -> Result<(), Error> + Sync),
    ) -> Result<Vec<LoadedColumn>, Error> {
        let name = &self.table.name;
        let summary = format!("bulk ingestion of {} rows", self.rows);
        let transaction = lake.begin(name, OperationKind::Load, summary).await?;
        let span = super::span(lake, name, &transaction);
        super::traced(span, self.load_within(lake, transaction, check)).await
    }

    #[boxed]
    async fn load_within(
        &self,
        lake: &Lake,
        mut transaction: Transaction,
        check: &(dyn Fn() -> Result<(), Error> + Sync),
    ) -> Result<Vec<LoadedColumn>, Error> {
        let written = match check() {
            Ok(()) => Box::pin(self.write(lake, &mut transaction)).await,
            Err(e) => Err(e),
        };
        let Written { pinned, columns } = match written {
            Ok(written) => written,
            Err(e) => return Err(abandon(transaction, e).await),
        };
        Box::pin(transaction.commit(Vec::new())).await?;
        if let Some(hash) = pinned {
            lake.host.after_pin(&*lake.pack(&hash)?).await;
        }
        Ok(columns)
    }

    /// Gives the columns the types that were sent, unless a user has chosen theirs.
    fn retype(&self, lake: &Lake, to: &mut Destination, target: &mut Stored) -> Result<(), Error> {
        let differs = |def: &&FieldDef| {
            target.field_of(def, self.table).is_some_and(|(_, field)| {
                // pandas sends a column without values as text or as floats.
                let has_type = self.rows == 0 || field.nulls < self.table.records;
                has_type && field.kind != Kind::from(def.kind)
            })
        };
        let names: Vec<String> =
            target.entity.fields().iter().filter(differs).map(|def| def.name.clone()).collect();
        if names.is_empty() {
            return Ok(());
        }
        to.loads = transaction::loads(&lake.services.catalog.view(), lake.tenant, &to.name)?;
        target.declare_types(&to.retyped_columns(lake)?)?;
        target.infer_types(self.table, |name| names.contains(name))
    }

    fn columns(&self, old: Option<&Stored>, new: &Stored) -> Vec<LoadedColumn> {
        let old = old.filter(|_| !self.replaces).map_or(&[][..], |old| old.entity.fields());
        let loaded = |def: &FieldDef| {
            Some(LoadedColumn {
                sent: new.field_of(def, self.table)?.1.from.clone(),
                name: def.name.clone(),
                kind: def.kind,
                earlier: old.iter().find(|was| was.name == def.name).map(|was| was.kind),
            })
        };
        new.entity.fields().iter().filter_map(loaded).collect()
    }

    async fn write(&self, lake: &Lake, transaction: &mut Transaction) -> Result<Written, Error> {
        let mut to = Destination::find(lake, &self.table.name, false)?;
        let revises = self.replaces && to.stored.is_some();
        let (target, row_keys) = match to.stored.clone() {
            Some(mut target) => {
                if revises {
                    self.retype(lake, &mut to, &mut target)?;
                }
                if let Some(files) = extend_pack(self.table, target.files.clone(), true)?.files {
                    target.update(files)?;
                }
                let is_declared = target.identity == Identity::Declared;
                (target, !is_declared && to.row_keys().unwrap_or(true))
            }
            None => {
                let files = extend_pack(self.table, Vec::new(), true)?.files;
                (to.bind(lake, files.unwrap_or_default())?, true)
            }
        };
        let columns = self.columns(to.stored.as_ref(), &target);
        let mut pinned = None;
        if to.stored.as_ref().is_none_or(|stored| stored.files != target.files) {
            let revised = revises.then_some(to.name.as_str());
            pinned = Some(lake.host.store_pack(target.files.clone(), revised, false).await?);
        }
        let stream = stream(&target.entity, None);
        let config = json!({
            "url": upload::url_of(self.upload), "pattern": "**", "stream": stream,
            "row_keys": row_keys, "settle_ms": 0, "poll_ms": 10,
        });
        let connector = to.connect(lake, &config).await?;
        let current = to.table.as_ref().and_then(|table| table.pack.clone()).filter(|_| revises);
        if let Some(current) = &current {
            Box::pin(transaction.replace(pinned.as_ref().unwrap_or(current), &connector)).await?;
        } else if let Some(hash) = &pinned {
            Box::pin(transaction.pin(hash, &connector)).await?;
        }
        let id = Box::pin(transaction.start_run(&connector, stream, &config)).await?;
        let run = wait(lake, id, |_| {}).await?;
        let counts = &run.counts;
        if counts.read < self.rows {
            let message =
                format!("only {} of {} staged rows could be read", counts.read, self.rows);
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        let name = &to.name;
        if counts.rejected > 0 {
            return Err(invalid(format!(
                "{} of {} rows were rejected, so {name} was not changed; see system.dead_letters",
                counts.rejected, self.rows
            )));
        }
        let outcomes = run.ledger.get(target.entity.name()).map(|entity| entity.outcomes);
        let repeated = outcomes.map_or(0, |of| of.updated + of.unchanged + of.stale + of.deleted);
        if repeated > 0 && !self.replaces {
            let message = format!(
                "cannot append to {name} because {repeated} rows repeat its key {}; to update rows \
                 by key, use `lakewright load`",
                target.key_columns().join(",")
            );
            return Err(Error::new(ErrorCode::AlreadyExists, message));
        }
        Ok(Written { pinned, columns })
    }
}
