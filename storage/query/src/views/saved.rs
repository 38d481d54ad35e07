//! View definitions, their dependencies and the pack files that store them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_schema::{DataType, Field, Schema, SchemaRef};
use lakewright_catalog::command::PinViews;
use lakewright_proto::{quote, Error, ErrorCode, UserId};
use lakewright_storage::pack::MARTS;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::invalid;

/// The pack file that holds the definitions.
pub const VIEWS_FILE: &str = "views.json";
/// The column in which a mart stores the day of its build.
pub(super) const DAY_COLUMN: &str = "as_of_date";
/// Maximum size of the pack, which must fit in one catalog command.
const MAX_PACK_BYTES: usize = 3 << 20;

/// A view's definition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    pub(super) renamed_from: Vec<String>,
    /// The relations that the query reads, as `schema.name`.
    pub(super) reads: BTreeSet<String>,
}

impl SavedView {
    /// Returns the view's columns.
    pub(crate) fn schema(&self) -> SchemaRef {
        let field = |(name, kind): &(String, String)| {
            Field::new(name, kind.parse().unwrap_or(DataType::Null), true)
        };
        Arc::new(Schema::new(self.columns.iter().map(field).collect::<Vec<_>>()))
    }

    /// Returns each column's name in the query and in the view.
    pub(super) fn names(&self) -> impl Iterator<Item = (&String, &String)> {
        let columns = self.columns.iter().enumerate();
        columns.map(|(at, (name, _))| (self.renamed_from.get(at).unwrap_or(name), name))
    }

    /// Returns a query with exactly the view's columns, even if `*` later includes more.
    fn mart_query(&self) -> String {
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
    /// The views by name.
    pub all: BTreeMap<String, Arc<SavedView>>,
    /// The pinned version of the pack, if any.
    pub hash: Option<String>,
    /// Whether the tenant has an ordinary pack with the same name.
    pub is_foreign: bool,
}

impl Views {
    /// Parses [`VIEWS_FILE`].
    pub fn parse(content: &[u8]) -> Result<Self, Error> {
        let all: BTreeMap<String, SavedView> =
            serde_json::from_slice(content).map_err(|e| invalid(format!("{VIEWS_FILE}: {e}")))?;
        let all = all.into_iter().map(|(name, view)| (name, Arc::new(view))).collect();
        Ok(Self { all, ..Self::default() })
    }

    /// Returns the files of the pack.
    pub fn files(&self) -> Result<Vec<(String, Vec<u8>)>, Error> {
        let head = format!("pack: {}\nentities: []\n", PinViews::PACK);
        let mut files = vec![("entities.yaml".to_owned(), head)];
        let (mut lines, mut marts) = (Vec::new(), Vec::new());
        for (name, view) in &self.all {
            let text = serde_json::to_string(view.as_ref()).map_err(|e| invalid(e.to_string()))?;
            lines.push(format!("  {}: {text}", json!(name)));
            if view.materialized {
                let path = PinViews::query_path(name);
                marts.push(format!(
                    "  - {{name: {}, description: Materialized view, sql: {path}, days: latest}}\n",
                    json!(name)
                ));
                files.push((path, view.mart_query()));
            }
        }
        files.push((VIEWS_FILE.to_owned(), format!("{{\n{}\n}}\n", lines.join(",\n"))));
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
    pub(super) fn in_order(&self, names: impl IntoIterator<Item = String>) -> Vec<String> {
        let mut names: Vec<String> = names.into_iter().collect();
        names.sort_by_cached_key(|name| self.sources(name).len());
        names
    }

    /// Returns whether a statement may read a view, without parsing it.
    pub fn may_be_read_by(&self, sql: &str) -> bool {
        let mut words =
            sql.split(|c: char| c.is_whitespace() || c.is_ascii_punctuation() && c != '_');
        !self.all.is_empty() && words.any(|word| self.all.contains_key(&word.to_lowercase()))
    }
}
