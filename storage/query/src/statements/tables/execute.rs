//! Applies a statement to a transaction's draft.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_proto::{Error, ErrorCode, Layer, reasons};

use super::actions::ChangedKeys;
use super::definition::{Alteration, CreateTable, TableEdit};
use super::parse::{Write, WriteStatement};
use super::{Draft, Returned, grants, plain_views, queries, references};
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;
use crate::relations::tables::SavedTable;
use crate::relations::tables::host::WriteHost;
use crate::relations::tables::rows::Rows;
use crate::relations::tables::sequences::same_schema;
use crate::relations::views::names::{TEMPORARY, is_builtin, key};
use crate::relations::views::{SavedRelation, SavedView, Views, invalid};
use crate::statements::syntax::ViewName;
use crate::statements::views::check;
use crate::statements::views::edit::{self, Author};
use crate::statements::views::statement::{CreateView, DropViews, ViewStatement};

/// The suffix of the name that dbt gives to a model while it replaces it.
const BACKUP: &str = "__dbt_backup";

/// Maximum relations and schemas that one transaction changes.
const MAX_CHANGES: usize = 2_500;

/// What a name refers to.
enum ResolvedRelation {
    Saved(String, Arc<SavedRelation>),
    Silver(String),
}

pub(crate) struct Execution<'a> {
    /// The user's session, with the draft as it was before the statement.
    pub reader: Planner,
    pub by: &'a Author,
    pub host: &'a Arc<dyn WriteHost>,
    pub views: Views,
    pub draft: Draft,
    pub count: u64,
    pub returned: Option<Returned>,
    pub sources: BTreeSet<String>,
    /// The changes for which the actions of foreign keys have yet to run.
    pub changed_keys: VecDeque<ChangedKeys>,
    /// The only rows that the next change needs to read from its table.
    pub candidates: Option<Rows>,
}

/// The outcome of a statement.
pub struct Written {
    /// The transaction's changes so far.
    pub draft: Draft,
    /// The number of rows that it affected.
    pub rows: u64,
    /// Its result, if it has one.
    pub returned: Option<Returned>,
    /// The relations that it read, as `schema.name`.
    pub sources: BTreeSet<String>,
}

/// Runs a statement of the user of `reader`.
pub(crate) fn write<'a>(
    reader: &'a Planner,
    by: &'a Author,
    host: &'a Arc<dyn WriteHost>,
    draft: &'a Draft,
    statement: &'a WriteStatement,
) -> BoxFuture<'a, Result<Written, Error>> {
    Box::pin(async move {
        let is_plain =
            |view: &&ViewStatement| plain_views::apply_to(&reader.scope, by, draft, view);
        if let Some(view) = statement.as_view().filter(is_plain) {
            let draft = plain_views::write(&reader.scope, by, host.as_ref(), draft, view).await?;
            return Ok(Written { draft, rows: 0, returned: None, sources: BTreeSet::new() });
        }
        let committed = Views::of(&reader.scope.resources.packs(reader.scope.tenant)?);
        let draft = Draft { has_only_plain_views: false, ..draft.clone() };
        let before = draft.apply(&committed)?;
        let mut reader = reader.clone();
        let changes_rows = matches!(statement.0, Write::Change(_));
        let reads_snapshot = changes_rows
            || matches!(&statement.0, Write::Ingest(ingest) if ingest.appends())
            || matches!(statement.0, Write::CreateTable(_))
                && reader.scope.session_settings.snapshot_reads.is_some();
        let has_snapshot = reader.scope.session_settings.snapshot_reads.is_some();
        let snapshot = (has_snapshot && !reads_snapshot).then_some(reader.scope.version);
        // The rows that a change of a definition copies must not be older than the table's revision.
        if !reads_snapshot {
            reader.scope.version = reader.scope.resources.version()?;
        }
        let reader = reader.with_draft(before.clone())?;
        let mut execution = Execution {
            reader,
            by,
            views: before.clone(),
            draft,
            host,
            count: 0,
            returned: None,
            sources: BTreeSet::new(),
            changed_keys: VecDeque::new(),
            candidates: None,
        };
        execution.run(&statement.0).boxed().await?;
        execution.run_actions().boxed().await?;
        if !changes_rows {
            execution.settle_sequences(&before, statement.0.cascades())?;
        }
        let Execution { reader, mut views, mut draft, count, returned, sources, .. } = execution;
        if !statement.0.cascades() {
            references::require_targets(&before, &views)?;
        }
        if !statement.0.renames() {
            references::verify_references(&reader, &committed, &before, &views).boxed().await?;
        }
        if let Some(snapshot) = snapshot {
            return_to_snapshot(&reader.scope, snapshot, &before, &mut views)?;
        }
        draft.record(&before, &views);
        let changes = draft.edits.len() + draft.schemas.len() + draft.sequences.len();
        if changes + draft.temporary.len() + draft.access.len() > MAX_CHANGES {
            let message = format!("a transaction can change at most {MAX_CHANGES} relations");
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        if draft.silver.is_some() && changes > 0 {
            return Err(not_alone());
        }
        if draft.silver.is_some() || changes > 0 {
            grants::check_beside_changes(&reader.scope, &draft, &before, &views)?;
        }
        // A later statement can drop what an earlier one has granted.
        if !draft.access.is_empty() {
            let permanent = draft.without_temporary().apply(&committed)?;
            let planner =
                queries::of_draft(&reader.scope.resources, reader.scope.tenant, permanent)?;
            grants::try_rules(&planner, &draft).await?;
        }
        Ok(Written { draft, rows: count, returned, sources })
    })
}

/// Makes later statements read the tables that this one has changed at the transaction's snapshot.
fn return_to_snapshot(
    scope: &Scope,
    snapshot: u64,
    before: &Views,
    after: &mut Views,
) -> Result<(), Error> {
    for (key, view) in &mut after.all {
        let is_changed = before.all.get(key).is_none_or(|old| !Arc::ptr_eq(old, view));
        let Some(table) = view.as_table() else { continue };
        if let Some(rows) = table.rows().filter(|rows| is_changed && rows.base.is_some()) {
            let mut rows = Rows::clone(rows);
            rows.return_to(scope, snapshot)?;
            *view = Arc::new(table.with_rows(rows).into());
        }
    }
    Ok(())
}

/// Fails for a table whose `serial` columns have no sequences yet.
pub(super) fn require_migrated(key: &str, relation: &SavedRelation) -> Result<(), Error> {
    if !relation.as_table().is_some_and(SavedTable::has_serials) {
        return Ok(());
    }
    let message = format!(
        "table {key} has serial columns of release 1.0, which are converted once every node has been \
         upgraded; repeat the statement then"
    );
    Err(Error::new(ErrorCode::Unavailable, message))
}

fn not_alone() -> Error {
    invalid("a change to a Silver table must be the only change of its transaction")
}

pub(super) fn exists(what: &str, name: &str) -> Error {
    Error::new(ErrorCode::AlreadyExists, format!("{what} {name} already exists"))
}

fn no_schema(name: &str) -> Error {
    Error::new(ErrorCode::NotFound, format!("schema {name} does not exist"))
}

pub(super) fn read_only(message: String) -> Error {
    invalid(message).because(reasons::READ_ONLY, &[])
}

pub(super) fn not_a_table(key: &str) -> Error {
    read_only(format!("{key} is a view, not a table"))
}

impl Execution<'_> {
    pub(super) async fn run(&mut self, write: &Write) -> Result<(), Error> {
        match write {
            Write::View(ViewStatement::Create(create)) => {
                self.create(create, None, false).boxed().await?
            }
            Write::TemporaryView(create) => self.create(create, None, true).boxed().await?,
            Write::CreateTable(table) => {
                self.create(&table.create, Some(table), table.is_temporary).boxed().await?
            }
            Write::View(ViewStatement::Drop(drop)) => self.remove(drop, false)?,
            Write::DropTables(drop) => self.remove(drop, true)?,
            Write::View(ViewStatement::Refresh(name)) => {
                let (key, relation) = self.saved(name)?;
                let Some(view) = relation.as_view().filter(|view| view.materialized) else {
                    return Err(invalid(format!("{key} is not a materialized view")));
                };
                self.put(key, SavedView { is_pending: true, ..view.clone() });
            }
            Write::Alter { name, if_exists, is_view, actions } => {
                if !is_view && self.alter_as_table(name, actions)? {
                    return Ok(());
                }
                match (self.find(name, *if_exists)?, actions.as_slice()) {
                    (None, _) => {}
                    (Some(ResolvedRelation::Silver(table)), [only]) => {
                        self.change_silver(table, *is_view, &only.of_silver()?)?
                    }
                    (Some(ResolvedRelation::Silver(_)), _) => return Err(not_alone()),
                    (Some(ResolvedRelation::Saved(key, view)), [Alteration::Rename(new)]) => {
                        self.rename(key.clone(), &view, (view.address(&key).0, new))?
                    }
                    (Some(ResolvedRelation::Saved(key, view)), [Alteration::Schema(schema)]) => {
                        self.move_to(schema, key, &view)?
                    }
                    (Some(ResolvedRelation::Saved(key, _)), [Alteration::Owner(owner)]) => {
                        self.change_owner(&key, owner)?
                    }
                    (Some(ResolvedRelation::Saved(key, view)), _) if !view.is_table() => {
                        return Err(invalid(format!(
                            "changing the columns of {key} is not supported; create it again"
                        )));
                    }
                    (Some(ResolvedRelation::Saved(key, _)), _) => {
                        for action in actions {
                            let table = self.table_at(&key)?.clone();
                            self.alter(&key, &table, action).boxed().await?;
                        }
                    }
                }
            }
            Write::Change(change) => self.change(change).boxed().await?,
            Write::Ingest(ingest) => self.ingest(ingest).await?,
            Write::Truncate { names, restarts, cascade } => {
                self.truncate_all(names, *restarts, *cascade)?
            }
            Write::Comment { on, text } => self.comment(on, text)?,
            Write::Index(index) => self.create_index(index).boxed().await?,
            Write::RenameIndex { name, if_exists, new } => {
                self.rename_index(name, *if_exists, new)?
            }
            Write::DropIndexes(drop) => {
                drop.names.iter().try_for_each(|name| self.drop_index(name))?
            }
            Write::View(ViewStatement::Access(all)) => {
                for statement in all {
                    self.change_access(statement)?;
                }
            }
            // Every commit records statistics and compacts files.
            Write::Maintenance(_) => {}
            Write::CreateSchema { name, if_not_exists } => {
                if !self.has_schema(name) {
                    self.draft.schemas.insert(name.clone(), true);
                } else if !if_not_exists {
                    return Err(exists("schema", name));
                }
            }
            Write::Sequence(statement) => self.change_sequence(statement)?,
            // Every engineer can change every schema, so it records no owner.
            Write::SchemaOwner { name, owner } => match self.has_schema(name) {
                true => _ = self.find_owner(owner)?,
                false => return Err(no_schema(name)),
            },
            Write::DropSchema { name, if_exists, cascade } => {
                let members =
                    self.views.all.iter().filter(|(key, view)| view.address(key).0 == name);
                let members: BTreeSet<String> = members.map(|(key, _)| key.clone()).collect();
                if is_builtin(name) {
                    return Err(read_only(format!("schema {name} is built in")));
                } else if !self.has_schema(name) {
                    return if *if_exists { Ok(()) } else { Err(no_schema(name)) };
                } else if !members.is_empty() && !cascade {
                    return Err(invalid(format!("schema {name} is not empty; use CASCADE")));
                }
                self.draft.dropped.extend(self.views.remove(&members, true, self.by)?);
                self.draft.dropped.extend(members);
                self.draft.schemas.insert(name.clone(), false);
            }
        }
        Ok(())
    }

    pub(super) fn put(&mut self, key: String, relation: impl Into<SavedRelation>) {
        self.views.all.insert(key, Arc::new(relation.into()));
    }

    /// Returns the table with a key.
    pub(super) fn table_at(&self, key: &str) -> Result<&SavedTable, Error> {
        self.views.table(key).ok_or_else(|| not_a_table(key))
    }

    /// Opens a session that hides no table, so that it can check the views of all users.
    pub(super) fn checker(&self) -> Result<Planner, Error> {
        check::checker(&self.reader.scope.resources, self.reader.scope.tenant)
    }

    pub(super) fn has_schema(&self, name: &str) -> bool {
        is_builtin(name)
            || name == "public"
            || self.views.schemas().any(|existing| existing == name)
    }

    fn find(
        &self,
        written: &ViewName,
        is_optional: bool,
    ) -> Result<Option<ResolvedRelation>, Error> {
        let scope = &self.reader.scope;
        let (schema, name) = written.split(&self.reader.scope.slug)?;
        let schema = schema.or(scope.listed_schema_of(name)?);
        if let Some((key, view)) = scope.view_named(schema, name)? {
            require_migrated(&key, &view)?;
            return Ok(Some(ResolvedRelation::Saved(key, view)));
        }
        let is_dropped = self.draft.edits.contains_key(name);
        let mut layers = scope.search.to_vec();
        layers.retain(|layer| schema.is_none_or(|schema| schema == layer.as_str()));
        match scope.locate(&layers, name)?.filter(|layer| *layer != Layer::Gold || !is_dropped) {
            Some(Layer::Silver) => Ok(Some(ResolvedRelation::Silver(name.to_owned()))),
            Some(layer) => Err(read_only(format!("{layer}.{name} is read-only in SQL"))),
            None if is_optional => Ok(None),
            None => {
                let message = format!("relation {} does not exist", written.0.join("."));
                Err(Error::new(ErrorCode::NotFound, message).because(reasons::UNDEFINED_TABLE, &[]))
            }
        }
    }

    pub(super) fn saved(&self, name: &ViewName) -> Result<(String, SavedRelation), Error> {
        match self.find(name, false)? {
            Some(ResolvedRelation::Saved(key, view)) => Ok((key, Arc::unwrap_or_clone(view))),
            _ => Err(read_only(format!(
                "{} is a Silver table, whose rows are read-only in SQL",
                name.0.join(".")
            ))
            .advise("; use `{}`", [lakewright_proto::Step::Load])),
        }
    }

    /// Returns the key for a new relation, and the relation that is in its way.
    fn place(
        &self,
        schema: &str,
        name: &str,
    ) -> Result<(String, Option<Arc<SavedRelation>>), Error> {
        if is_builtin(schema) && schema != "gold" && schema != TEMPORARY {
            return Err(read_only(format!(
                "schema {schema} is read-only in SQL; create {name} in gold or in a new schema"
            )));
        } else if !self.has_schema(schema) {
            return Err(no_schema(schema));
        }
        if self.views.sequence_at(schema, name).is_some_and(|placed| placed.table.is_none()) {
            return Err(exists("relation", name));
        }
        let key = key(Some(schema), name);
        let old = self.views.all.get(&key).cloned();
        match old.as_ref().map(|old| old.address(&key)) {
            Some(other) if other != (schema, name) => {
                let message = format!(
                    "{schema}.{name} and {}.{} would both be stored as gold.{key}; rename one",
                    other.0, other.1
                );
                return Err(Error::new(ErrorCode::AlreadyExists, message));
            }
            None if schema != TEMPORARY && !self.draft.edits.contains_key(&key) => {
                check::require_free_key(&self.checker()?.scope, &key)?
            }
            _ => {}
        }
        let is_free = self.views.project.as_ref().is_some_and(|p| p.replaceable.contains(&key));
        Ok((key, old.filter(|_| !is_free)))
    }

    async fn create(
        &mut self,
        create: &CreateView,
        table: Option<&CreateTable>,
        is_temporary: bool,
    ) -> Result<(), Error> {
        let (schema, name) = create.name.split(&self.reader.scope.slug)?;
        let settings = Arc::clone(&self.reader.scope.session_settings);
        let first = settings.listed_schemas().find(|schema| self.has_schema(schema));
        let first = first.filter(|schema| !is_builtin(schema) && *schema != "public");
        if is_temporary && table.is_none() && schema.is_some_and(|schema| schema != TEMPORARY) {
            return Err(invalid("a temporary view cannot be created in another schema"));
        }
        let schema = is_temporary.then_some(TEMPORARY).or(schema).or(first).unwrap_or("gold");
        let (key, old) = self.place(schema, name)?;
        match &old {
            Some(_) if create.if_not_exists => return Ok(()),
            Some(old) if !create.or_replace || old.is_table() => {
                return Err(exists("relation", name));
            }
            _ => {}
        }
        let mut view = edit::new_view(create, self.by);
        view.model = Some((schema.to_owned(), name.to_owned()));
        view.grantees = old.map(|old| old.grantees.clone()).unwrap_or_default();
        if let Some(table) = table {
            if let Some(columns) = &table.columns {
                let empty = SavedTable::new(view.heading);
                self.create_declared((&key, empty), columns).boxed().await?;
            } else {
                let (computed, count) =
                    self.computed((&key, view), &create.columns, table.has_rows).boxed().await?;
                self.count = count;
                self.put(key.clone(), computed);
            }
            self.definition_mut(&key)?.on_commit = table.on_commit;
            return Ok(());
        }
        view.is_pending = view.materialized;
        if view.is_temporary() && view.materialized {
            return Err(invalid("a materialized view cannot be temporary"));
        } else if view.is_temporary() {
            view.sql = queries::qualified(&self.reader, &view.sql, self.by).boxed().await?;
        }
        let reads = edit::default_reads(&self.reader, &self.views, &view.sql, self.by).await?;
        let mut keys = reads.iter().filter_map(|read| read.strip_prefix("gold."));
        if !view.is_temporary() && keys.any(|key| self.draft.temporary.contains_key(key)) {
            return Err(invalid("only a temporary view can read a temporary relation"));
        }
        let checker = self.checker()?;
        edit::define(&checker, &mut self.views, (&key, view), &create.columns, self.by)
            .boxed()
            .await?;
        check::check_view(&checker, &mut self.views, &key).boxed().await
    }

    fn remove(&mut self, drop: &DropViews, is_table: bool) -> Result<(), Error> {
        let mut keys = BTreeSet::new();
        for name in &drop.names {
            match self.find(name, drop.if_exists)? {
                Some(ResolvedRelation::Saved(key, view)) => {
                    view.require_kind(&key, is_table, drop.materialized)?;
                    keys.insert(key);
                }
                // pandas drops any table of that name before it ingests a SQL table.
                Some(ResolvedRelation::Silver(table))
                    if is_table
                        && name.0.len() == 1
                        && !self.reader.scope.session_settings.is_postgres =>
                {
                    return Err(invalid(format!(
                        "{table} is a Silver table; to drop it, name the schema silver"
                    )));
                }
                Some(ResolvedRelation::Silver(table)) => {
                    self.change_silver(table, !is_table, &TableEdit::Drop)?
                }
                None => {}
            }
        }
        self.draft.cascaded.extend(self.views.remove(&keys, drop.cascade, self.by)?);
        self.draft.dropped.extend(keys);
        Ok(())
    }

    fn move_to(&mut self, schema: &str, old: String, view: &SavedRelation) -> Result<(), Error> {
        let (present, name) = view.address(&old);
        if view.is_temporary() || schema == TEMPORARY {
            return Err(invalid("a relation cannot be moved into or out of the temporary schema"));
        } else if same_schema(present, schema) {
            return Ok(());
        }
        self.rename(old.clone(), view, (schema, name))
    }

    fn rename(
        &mut self,
        old: String,
        view: &SavedRelation,
        (schema, name): (&str, &str),
    ) -> Result<(), Error> {
        let (key, None) = self.place(schema, name)? else { return Err(exists("relation", name)) };
        // The rows are stored again under the new key.
        let mut renamed: SavedRelation = match view {
            SavedRelation::Table(table) if table.rows().is_some() => view.clone(),
            SavedRelation::Table(table) => table.with_rows(self.rows_of(&old, table)?).into(),
            SavedRelation::View(view) => {
                SavedView { is_pending: view.materialized, ..view.clone() }.into()
            }
        };
        self.views.all.remove(&old);
        let first = self.draft.renamed.remove(&old);
        let first = first.or_else(|| self.draft.is_original(&old).then(|| old.clone()));
        self.draft.renamed.extend(first.map(|first| (key.clone(), first)));
        if name.ends_with(BACKUP) {
            self.draft.backups.insert(old.clone(), key.clone());
        } else if !view.address(&old).1.ends_with(BACKUP) {
            self.reader.scope.require_renamable(view.address(&old))?;
        }
        renamed.model = Some((schema.to_owned(), name.to_owned()));
        self.put(key.clone(), renamed);
        self.rename_origins(&old, |column| Some((key.clone(), column.to_owned())));
        Ok(())
    }

    fn change_silver(
        &mut self,
        table: String,
        as_view: bool,
        edit: &TableEdit,
    ) -> Result<(), Error> {
        if as_view {
            return Err(invalid(format!("{table} is a table, not a view")));
        } else if self.draft.silver.is_some() {
            return Err(not_alone());
        }
        if let TableEdit::DropColumn(column, true) = edit
            && self.reader.scope.table_schema(Layer::Silver, &table)?.index_of(column).is_err()
        {
            return Ok(());
        }
        self.draft.silver = Some((table, edit.clone()));
        Ok(())
    }
}
