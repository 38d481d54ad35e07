//! View definitions, their dependencies and the pack files that store them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_schema::{DataType, Field, Schema, SchemaRef};
use lakewright_catalog::command::PinViews;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{quote, Error, ErrorCode, UserId};
use lakewright_storage::pack::{Mart, MARTS};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::invalid;
use super::names::TEMPORARY;
use crate::relations::access;
use crate::relations::tables::definition::SavedTable;
use crate::relations::tables::origins::{SourceQuery, Supply};
use crate::relations::tables::records::Records;
use crate::relations::tables::rows::Rows;
use crate::relations::tables::sequences::Placed;

/// The pack file that holds the definitions.
const VIEWS_FILE: &str = "views.json";
/// The column in which a mart stores the day of its build.
pub(crate) const DAY_COLUMN: &str = "as_of_date";
/// Maximum size of the pack, which must fit in one catalog command.
const MAX_PACK_BYTES: usize = 3 << 20;

/// A view's definition.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedView {
    /// The query as it was written.
    pub sql: String,
    /// Whether the rows are stored.
    pub materialized: bool,
    /// The user who created the view.
    pub owner: UserId,
    /// Column names and Arrow types. They let clients list views without planning them.
    pub(crate) columns: Vec<(String, String)>,
    /// The query's own names for the columns, if a column list renames them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) renamed_from: Vec<String>,
    /// The relations that the query reads, as `schema.name`.
    pub(crate) reads: BTreeSet<String>,
    /// The keys that only earlier releases and their migration read.
    #[serde(flatten)]
    pub earlier: BTreeMap<String, serde_json::Value>,
    /// The schema and name, if a write transaction created it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) model: Option<(String, String)>,
    /// Set for a table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) table: Option<SavedTable>,
    /// The text of `COMMENT ON`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The comments by column.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) comments: BTreeMap<String, String>,
    /// The PostgreSQL types of a model's columns, where the Arrow type implies another.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) type_names: BTreeMap<String, String>,
    /// Those who were granted `SELECT` by a transaction that wrote it. Their grants end with it.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) grantees: BTreeSet<String>,
    /// The rows that the open transaction has yet to store.
    #[serde(skip)]
    pub(crate) pending: Option<Pending>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Pending {
    /// The query has not run yet.
    Query,
    Rows(Arc<Rows>),
}

/// The state that write transactions add to the pack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Project {
    pub(crate) schemas: BTreeSet<String>,
    /// The views that dbt believes to have dropped, and will create again.
    pub(crate) replaceable: BTreeSet<String>,
    /// The sequences that no table owns, by ID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) sequences: BTreeMap<String, Placed>,
    /// The table that this version describes, if it is not a version of all views.
    pub builds: Option<String>,
    /// The queries that supplied that table's rows, unless these are exactly the result of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) queries: Option<Vec<SourceQuery>>,
    /// How that table got its rows. Earlier releases do not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) supply: Option<Supply>,
    /// The time zone in which those queries are repeated, unless it is UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) zone: Option<String>,
    /// Where that table's values come from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub derivation: Option<access::Derivation>,
    /// Whether the derivation names the columns of the SQL tables that it reads.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) traces_tables: bool,
    /// The Silver columns that the derivation names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) inputs: Vec<access::InputColumn>,
    /// The time of the earliest build since which the derivation covers all rows of the table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) covers_since: Option<i64>,
}

impl SavedView {
    pub(crate) fn has_own_day(&self) -> bool {
        self.columns.iter().any(|(name, _)| name == DAY_COLUMN)
    }

    /// Returns whether this is a table, whose rows change only through statements.
    pub fn is_table(&self) -> bool {
        self.table.is_some()
    }

    /// Returns whether this is a materialized view.
    pub fn is_mart(&self) -> bool {
        self.materialized && !self.is_table()
    }

    /// Returns whether only engineers can change it.
    pub fn is_model(&self) -> bool {
        self.model.is_some()
    }

    /// Returns the schema and name of the view with this key.
    pub(crate) fn address<'a>(&'a self, key: &'a str) -> (&'a str, &'a str) {
        self.model.as_ref().map_or(("gold", key), |(schema, name)| (schema.as_str(), name.as_str()))
    }

    /// Returns whether the Gold table with the same key has the rows.
    pub(crate) fn is_stored(&self) -> bool {
        self.materialized && self.pending.is_none()
    }

    pub(crate) fn is_temporary(&self) -> bool {
        self.address("").0 == TEMPORARY
    }

    /// Returns the rows of a table that the open transaction has changed.
    pub(crate) fn rows(&self) -> Option<&Arc<Rows>> {
        let Some(Pending::Rows(rows)) = &self.pending else { return None };
        Some(rows)
    }

    /// Returns the table with these rows, which depend on no other relation.
    pub(crate) fn with_rows(&self, rows: Rows) -> Self {
        let (sql, renamed_from, reads) = Default::default();
        Self {
            sql,
            renamed_from,
            reads,
            pending: Some(Pending::Rows(Arc::new(rows))),
            ..self.clone()
        }
    }

    /// Returns the view's columns.
    pub(crate) fn schema(&self) -> SchemaRef {
        let field = |(name, kind): &(String, String)| {
            let metadata = [("description", &self.comments), (SqlType::KEY, &self.type_names)]
                .map(|(key, values)| Some((key.to_owned(), values.get(name)?.clone())));
            Field::new(name, kind.parse().unwrap_or(DataType::Null), true)
                .with_metadata(metadata.into_iter().flatten().collect())
        };
        Arc::new(Schema::new(self.columns.iter().map(field).collect::<Vec<_>>()))
    }

    /// Returns each column's name in the query and in the view.
    pub fn names(&self) -> impl Iterator<Item = (&String, &String)> {
        let columns = self.columns.iter().enumerate();
        columns.map(|(at, (name, _))| (self.renamed_from.get(at).unwrap_or(name), name))
    }

    /// Returns a query with exactly the view's columns, even if `*` later includes more.
    pub fn mart_query(&self) -> String {
        if self.renamed_from.is_empty() && !self.sql.contains('*') {
            return self.sql.clone();
        }
        let distinct: BTreeSet<_> = self.names().map(|(own, _)| own).collect();
        if distinct.len() < self.columns.len() {
            let own: Vec<_> = (0..self.columns.len()).map(|at| format!("c{at}")).collect();
            let items = own
                .iter()
                .zip(&self.columns)
                .map(|(own, (name, _))| format!("{own} AS {}", quote::identifier(name)));
            let items = items.collect::<Vec<_>>().join(", ");
            return format!("SELECT {items} FROM ({}) AS v ({})", self.sql, own.join(", "));
        }
        let items: Vec<_> = self
            .names()
            .map(|(own, name)| format!("{} AS {}", quote::identifier(own), quote::identifier(name)))
            .collect();
        format!("SELECT {} FROM ({}) AS v", items.join(", "), self.sql)
    }
}

/// All views of a tenant.
#[derive(Clone, Debug, Default)]
pub struct Views {
    /// The views and tables by key.
    pub all: BTreeMap<String, Arc<SavedView>>,
    /// The pinned version of the pack, if any.
    pub hash: Option<String>,
    /// Whether the tenant has an ordinary pack with the same name.
    pub is_foreign: bool,
    /// Set from the first write transaction on.
    pub project: Option<Project>,
    /// The committed tables, unless they are still stored in the pack.
    pub records: Option<Arc<Records>>,
}

impl Views {
    /// Returns whether `as_of_date` is a column of a relation's own, instead of the day of a build.
    pub fn has_own_day(&self, key: &str) -> bool {
        self.all.get(key).is_some_and(|view| view.has_own_day())
    }

    /// Parses the files of a pack. Returns `None` if it holds no views.
    pub fn parse(files: &[(String, Vec<u8>)]) -> Result<Option<Self>, Error> {
        let file =
            |name: &str| files.iter().find(|file| file.0 == name).map(|file| file.1.as_slice());
        let Some(content) = file(VIEWS_FILE) else { return Ok(None) };
        let all: BTreeMap<String, SavedView> =
            serde_json::from_slice(content).map_err(|e| invalid(format!("{VIEWS_FILE}: {e}")))?;
        let all = all.into_iter().map(|(name, view)| (name, Arc::new(view))).collect();
        let project = file(Mart::PROJECT_FILE).map(serde_json::from_slice::<Project>).transpose();
        let project = project.map_err(|e| invalid(format!("{}: {e}", Mart::PROJECT_FILE)))?;
        Ok(Some(Self { all, project, ..Self::default() }))
    }

    /// Returns the schemas that users have created.
    pub fn schemas(&self) -> impl Iterator<Item = &str> {
        self.project.iter().flat_map(|project| &project.schemas).map(String::as_str)
    }

    /// Returns whether the readers of a view need no new check in `other`.
    pub(crate) fn defines_alike(&self, other: &Self, key: &str) -> bool {
        let [a, b] = [self, other].map(|views| {
            let v = views.all.get(key)?;
            let kind = (v.materialized, v.is_table(), &v.earlier);
            Some((kind, &v.sql, &v.columns, &v.type_names, &v.renamed_from, &v.reads))
        });
        a == b
    }

    /// Returns the views that read those with these keys, directly or through other views.
    pub fn readers_of(&self, keys: &BTreeSet<String>) -> BTreeSet<String> {
        self.readers(|read| read.strip_prefix("gold.").is_some_and(|key| keys.contains(key)))
    }

    /// Returns the files of the pack.
    pub fn files(&self) -> Result<Vec<(String, Vec<u8>)>, Error> {
        let head = format!("pack: {}\nentities: []\n", PinViews::PACK);
        let mut files = vec![("entities.yaml".to_owned(), head)];
        let (mut lines, mut marts) = (Vec::new(), Vec::new());
        for (name, view) in &self.all {
            let text = serde_json::to_string(view.as_ref()).map_err(|e| invalid(e.to_string()))?;
            lines.push(format!("  {}: {text}", json!(name)));
            if view.is_mart() {
                let path = PinViews::query_path(name);
                let is_table = self.project.as_ref().is_some_and(|p| p.builds.is_some());
                let description = match view.description.as_str() {
                    "" if is_table => "Table".to_owned(),
                    "" => "Materialized view".to_owned(),
                    text => json!(text).to_string(),
                };
                let columns = match view.comments.is_empty() {
                    true => String::new(),
                    false => format!(", columns: {}", json!(view.comments)),
                };
                marts.push(format!(
                    "  - {{name: {}, description: {description}, sql: {path}, days: latest{columns}}}\n",
                    json!(name)
                ));
                files.push((path, view.mart_query()));
            }
        }
        files.push((VIEWS_FILE.to_owned(), format!("{{\n{}\n}}\n", lines.join(",\n"))));
        files.extend(
            self.project.iter().map(|p| (Mart::PROJECT_FILE.to_owned(), json!(p).to_string())),
        );
        if !marts.is_empty() {
            files.push((MARTS.to_owned(), format!("marts:\n{}", marts.concat())));
        }
        if files.iter().map(|(_, text)| text.len()).sum::<usize>() > MAX_PACK_BYTES {
            let message = format!(
                "a tenant's view definitions are limited to {MAX_PACK_BYTES} bytes; drop unused views"
            );
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        Ok(files.into_iter().map(|(path, text)| (path, text.into_bytes())).collect())
    }

    /// Returns every relation that a view reads, directly or through other views, as `schema.name`.
    pub fn sources(&self, name: &str) -> BTreeSet<String> {
        let (mut found, mut pending) = (BTreeSet::new(), vec![name]);
        while let Some(name) = pending.pop() {
            for read in self.all.get(name).into_iter().flat_map(|view| &view.reads) {
                if found.insert(read.clone()) {
                    pending.extend(read.strip_prefix("gold."));
                }
            }
        }
        found
    }

    /// Returns the views that read a matching `schema.name`, directly or through other views.
    pub fn readers(&self, matches: impl Fn(&str) -> bool) -> BTreeSet<String> {
        let mut found = BTreeSet::<String>::new();
        loop {
            let before = found.len();
            for (name, view) in &self.all {
                let is_found = |r: &str| r.strip_prefix("gold.").is_some_and(|v| found.contains(v));
                if view.reads.iter().any(|read| matches(read) || is_found(read)) {
                    found.insert(name.clone());
                }
            }
            if found.len() == before {
                return found;
            }
        }
    }

    /// Lists the first few names for a message.
    pub fn list(names: &BTreeSet<String>) -> String {
        let shown: Vec<&str> = names.iter().take(10).map(String::as_str).collect();
        match names.len() - shown.len() {
            0 => shown.join(", "),
            more => format!("{} and {more} more", shown.join(", ")),
        }
    }

    /// Orders views so that each follows those that it reads.
    pub(crate) fn in_order(&self, names: impl IntoIterator<Item = String>) -> Vec<String> {
        let mut names: Vec<String> = names.into_iter().collect();
        names.sort_by_cached_key(|name| self.sources(name).len());
        names
    }

    /// Returns whether a statement may read a view, without parsing it.
    pub fn may_be_read_by(&self, sql: &str) -> bool {
        let mut words =
            sql.split(|c: char| c.is_whitespace() || c.is_ascii_punctuation() && c != '_');
        // A name in another schema differs from its key.
        self.project.is_some()
            || !self.all.is_empty() && words.any(|word| self.all.contains_key(&word.to_lowercase()))
    }
}
