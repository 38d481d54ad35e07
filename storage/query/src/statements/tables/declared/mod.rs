//! Makes SQL tables and sequences match the files of a configuration, by ordinary statements in one
//! transaction.
//!
//! A file can spell a type or a constraint in many ways. A table whose file differs from its export
//! is therefore first created in a transaction that is discarded, and compared in that form.

mod document;
mod sequence;
mod statements;

use std::collections::{BTreeMap, BTreeSet};

use futures::FutureExt as _;
use lakewright_proto::{Error, ErrorCode, TenantId, quote};

use self::document::qualified;
use self::statements::{Script, Step};
use super::commit::Committer;
use super::constraints::first_value;
use super::{Draft, WriteStatement, execute};
use crate::planning::planner::Planner;
use crate::relations::resources::SessionRequest;
use crate::relations::views::{Views, invalid};
use crate::statements::views::edit::Author;

pub use document::DeclaredTable;
pub use sequence::DeclaredSequence;

/// The declared tables and sequences, and what is dropped.
#[derive(Clone, Debug, Default)]
pub struct TableDeclarations {
    /// The tables by key.
    pub tables: BTreeMap<String, DeclaredTable>,
    /// The sequences by `schema.name`.
    pub sequences: BTreeMap<String, DeclaredSequence>,
    /// The keys of the tables to drop, which must be empty.
    pub dropped: BTreeSet<String>,
    /// The sequences to drop.
    pub dropped_sequences: BTreeSet<String>,
}

/// What makes tables match their declarations.
#[derive(Default)]
pub struct TableChanges {
    /// The transaction.
    pub draft: Draft,
    /// Its statements, by the key of their table.
    pub statements: BTreeMap<String, Vec<String>>,
}

pub(crate) struct Runner<'a> {
    pub committer: &'a Committer,
    pub tenant: TenantId,
    pub committed: &'a Views,
    pub by: &'a Author,
    /// Whether an error may quote a row.
    pub shows_data: bool,
}

fn about(kind: &str, name: &str, e: Error) -> Error {
    Error { message: format!("{kind} {name}: {}", e.message), ..e }
}

fn sequence_address(title: &str) -> (&str, &str) {
    title.split_once('.').unwrap_or(("gold", title))
}

impl Runner<'_> {
    pub(crate) async fn declare(&self, wanted: &TableDeclarations) -> Result<TableChanges, Error> {
        let mut changes = TableChanges::default();
        let mut differing = Vec::from_iter(&wanted.tables);
        differing
            .retain(|(key, table)| self.committed.declared_table(key).as_ref() != Some(*table));
        for (key, table) in &differing {
            if self.committed.view(key).is_some() {
                let why = Error::new(ErrorCode::AlreadyExists, "a view has this name");
                return Err(about("table", key, why));
            }
            let schema = self.create_schema(&mut changes.draft, table.schema_name()).await;
            schema.map_err(|e| about("table", key, e))?;
        }
        self.declare_sequences(&mut changes.draft, &wanted.sequences).await?;
        if !differing.is_empty() {
            self.declare_tables(&mut changes, &differing).await?;
        }
        self.drop_tables(&mut changes.draft, &wanted.dropped).await?;
        for title in &wanted.dropped_sequences {
            let (schema, name) = sequence_address(title);
            let sql = format!("DROP SEQUENCE IF EXISTS {}", qualified(schema, name));
            self.run(&mut changes.draft, &sql).await.map_err(|e| about("sequence", title, e))?;
        }
        Ok(changes)
    }

    fn open(&self) -> Result<Planner, Error> {
        Planner::open(&self.committer.resources, self.tenant, SessionRequest::default())
    }

    async fn run(&self, draft: &mut Draft, sql: &str) -> Result<(), Error> {
        let statement = WriteStatement::parse(sql.to_owned())?;
        let statement = statement.ok_or_else(|| invalid(format!("{sql} is not a definition")))?;
        let reader = self.open()?;
        let host = &self.committer.host;
        *draft = execute::write(&reader, self.by, host, draft, &statement).await?.draft;
        Ok(())
    }

    /// Returns whether a committed table has a row that meets a condition.
    async fn has_row(&self, key: &str, condition: &str) -> Result<bool, Error> {
        let sql = format!("SELECT 1 FROM gold.{} WHERE {condition}", quote::identifier(key));
        Ok(first_value(&self.open()?, &sql).boxed().await?.is_some())
    }

    fn remove(&self, draft: &mut Draft, keys: &BTreeSet<String>) -> Result<(), Error> {
        let before = draft.apply(self.committed)?;
        let mut after = before.clone();
        after.all.retain(|key, _| !keys.contains(key));
        draft.record(&before, &after);
        Ok(())
    }

    async fn create_schema(&self, draft: &mut Draft, schema: &str) -> Result<(), Error> {
        if schema == "gold" || self.committed.schemas().any(|existing| existing == schema) {
            return Ok(());
        }
        self.run(draft, &format!("CREATE SCHEMA IF NOT EXISTS {}", quote::identifier(schema))).await
    }

    async fn declare_sequences(
        &self,
        draft: &mut Draft,
        wanted: &BTreeMap<String, DeclaredSequence>,
    ) -> Result<(), Error> {
        let stored = self.committed.declared_sequences();
        for (title, sequence) in wanted {
            let verb = match stored.get(title) {
                Some(old) if *old == sequence.shortest() => continue,
                Some(_) => "ALTER",
                None => "CREATE",
            };
            let (schema, name) = sequence_address(title);
            let fault = |e| about("sequence", title, e);
            self.create_schema(draft, schema).await.map_err(fault)?;
            let kind = sequence.kind().name();
            let options = sequence.options();
            let sql = format!("{verb} SEQUENCE {} AS {kind} {options}", qualified(schema, name));
            self.run(draft, &sql).await.map_err(fault)?;
        }
        Ok(())
    }

    async fn declare_tables(
        &self,
        changes: &mut TableChanges,
        wanted: &[(&String, &DeclaredTable)],
    ) -> Result<(), Error> {
        let mut trial = TableChanges { draft: changes.draft.clone(), ..TableChanges::default() };
        self.remove(&mut trial.draft, &wanted.iter().map(|(key, _)| (*key).clone()).collect())?;
        let mut scripts = Vec::new();
        for (key, table) in wanted {
            scripts.push((*key, Script::create(table).map_err(|e| about("table", key, e))?));
        }
        self.run_scripts(&mut trial, scripts, false).await?;

        let tried = trial.draft.apply(self.committed)?;
        let unnamed = |key: &str| about("table", key, invalid("SQL cannot name one of its types"));
        let mut described = Vec::new();
        for (key, _) in wanted {
            described.push((*key, tried.declared_table(key).ok_or_else(|| unnamed(key))?));
        }
        let mut scripts = Vec::new();
        for (key, new) in &described {
            let script = match self.committed.table(key).zip(tried.table(key)) {
                Some(saved) => {
                    let old = self.committed.declared_table(key).ok_or_else(|| unnamed(key))?;
                    Script::alter(&old, new, saved.into())
                }
                None => Script::create(new),
            };
            scripts.push((*key, script.map_err(|e| about("table", key, e))?));
        }
        self.run_scripts(changes, scripts, true).await
    }

    async fn run_scripts(
        &self,
        changes: &mut TableChanges,
        scripts: Vec<(&String, Script<'_>)>,
        has_rows: bool,
    ) -> Result<(), Error> {
        let mut steps = Vec::new();
        for (key, script) in scripts {
            steps.extend(script.steps.into_iter().map(|(stage, step)| (stage, key, step)));
        }
        steps.sort_by_key(|(stage, ..)| *stage);
        for (_, key, step) in steps {
            let sql = match step {
                Step::Sql(sql) => sql,
                Step::Sequence { column, options } => {
                    let views = changes.draft.apply(self.committed)?;
                    let id = views.table(key).and_then(|table| table.generator(&column));
                    let Some(placed) = id.and_then(|id| views.sequence_with_id(id)) else {
                        continue;
                    };
                    let name = qualified(&placed.schema, &placed.sequence.name);
                    format!("ALTER SEQUENCE {name} {options}")
                }
                Step::RequireNull { column, why } => {
                    let condition = format!("{} IS NOT NULL", quote::identifier(&column));
                    if self.has_row(key, &condition).await? {
                        return Err(about("table", key, Error::new(ErrorCode::Conflict, why)));
                    }
                    continue;
                }
            };
            if let Err(mut e) = self.run(&mut changes.draft, &sql).await {
                if has_rows && !self.shows_data {
                    "only an analyst or engineer can see the cause, which may quote data"
                        .clone_into(&mut e.message);
                }
                e.message = format!("cannot run `{sql}`: {}", e.message);
                return Err(about("table", key, e));
            }
            changes.statements.entry(key.clone()).or_default().push(sql);
        }
        Ok(())
    }

    async fn drop_tables(&self, draft: &mut Draft, keys: &BTreeSet<String>) -> Result<(), Error> {
        if keys.is_empty() {
            return Ok(());
        }
        let conflict =
            |key: &str, why: String| about("table", key, Error::new(ErrorCode::Conflict, why));
        for key in keys {
            let Some(table) = self.committed.table(key) else { continue };
            if self.has_row(key, "true").await? {
                let (schema, name) = table.address(key);
                let why = format!(
                    "it cannot be pruned, because it has rows; keep its file, or run `DROP TABLE {}`",
                    qualified(schema, name)
                );
                return Err(conflict(key, why));
            }
        }
        let links = draft.apply(self.committed)?.references();
        let mut lasting = links.iter().filter(|link| !keys.contains(&link.child));
        if let Some(link) = lasting.find(|link| keys.contains(&link.parent)) {
            let why = format!("it cannot be pruned, because table {} references it", link.child);
            return Err(conflict(&link.parent, why));
        }
        self.remove(draft, keys)
    }
}
