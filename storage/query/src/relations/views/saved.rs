//! A tenant's views and SQL tables, their dependencies, and the pack files that store the views.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_catalog::command::PinViews;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::{MARTS, Mart};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{SavedRelation, SavedView, invalid};
use crate::relations::tables::SavedTable;
use crate::relations::tables::lineage::Provenance;
use crate::relations::tables::records::Records;
use crate::relations::tables::sequences::Placed;

/// The pack file that holds the definitions.
const VIEWS_FILE: &str = "views.json";
/// The column in which a mart stores the day of its build.
pub(crate) const DAY_COLUMN: &str = "as_of_date";
/// Maximum size of the pack, which must fit in one catalog command.
const MAX_PACK_BYTES: usize = 3 << 20;

/// The state that write transactions add to the pack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Project {
    #[serde(default)]
    pub(crate) schemas: BTreeSet<String>,
    /// The views that dbt believes to have dropped, and will create again.
    #[serde(default)]
    pub(crate) replaceable: BTreeSet<String>,
    /// The sequences that no table owns, by ID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) sequences: BTreeMap<String, Placed>,
}

#[derive(Serialize)]
struct ProjectFile<'a> {
    #[serde(flatten)]
    project: &'a Project,
    #[serde(flatten)]
    provenance: Option<&'a Provenance>,
}

/// All views and SQL tables of a tenant.
#[derive(Clone, Debug, Default)]
pub struct Views {
    /// The views and tables by key.
    pub all: BTreeMap<String, Arc<SavedRelation>>,
    /// The pinned version of the pack, if any.
    pub hash: Option<String>,
    /// Whether the tenant has an ordinary pack with the same name.
    pub is_foreign: bool,
    /// Set from the first write transaction on.
    pub project: Option<Project>,
    /// The committed tables, unless they are still stored in the pack.
    pub records: Option<Arc<Records>>,
    /// Set if these are only the definitions with which the queries of one table are repeated.
    pub provenance: Option<Arc<Provenance>>,
}

fn parse_file<T: DeserializeOwned>(
    files: &[(String, Vec<u8>)],
    path: &str,
) -> Result<Option<T>, Error> {
    let Some((_, content)) = files.iter().find(|file| file.0 == path) else { return Ok(None) };
    serde_json::from_slice(content).map(Some).map_err(|e| invalid(format!("{path}: {e}")))
}

impl Views {
    /// Returns the view or materialized view with a key.
    pub fn view(&self, key: &str) -> Option<&SavedView> {
        self.all.get(key)?.as_view()
    }

    /// Returns the table with a key.
    pub fn table(&self, key: &str) -> Option<&SavedTable> {
        self.all.get(key)?.as_table()
    }

    /// Like [`Self::table`], to change it.
    pub fn table_mut(&mut self, key: &str) -> Option<&mut SavedTable> {
        let relation = self.all.get_mut(key).filter(|relation| relation.is_table())?;
        Arc::make_mut(relation).as_table_mut()
    }

    /// Returns the views and materialized views with their keys.
    pub fn views(&self) -> impl Iterator<Item = (&String, &SavedView)> {
        self.all.iter().filter_map(|(key, relation)| Some((key, relation.as_view()?)))
    }

    /// Returns the tables with their keys.
    pub fn tables(&self) -> impl Iterator<Item = (&String, &SavedTable)> {
        self.all.iter().filter_map(|(key, relation)| Some((key, relation.as_table()?)))
    }

    /// Adds or replaces a relation.
    pub fn put(&mut self, key: &str, relation: impl Into<SavedRelation>) {
        self.all.insert(key.to_owned(), Arc::new(relation.into()));
    }

    /// Returns whether `as_of_date` is a column of a relation's own, instead of the day of a build.
    pub fn has_own_day(&self, key: &str) -> bool {
        self.all.get(key).is_some_and(|view| view.has_own_day())
    }

    /// Parses the files of a pack. Returns `None` if it holds no views.
    pub fn parse(files: &[(String, Vec<u8>)]) -> Result<Option<Self>, Error> {
        let Some(all) = parse_file::<BTreeMap<String, SavedRelation>>(files, VIEWS_FILE)? else {
            return Ok(None);
        };
        let all = all.into_iter().map(|(name, view)| (name, Arc::new(view))).collect();
        let project = parse_file(files, Mart::PROJECT_FILE)?;
        let provenance = parse_file::<Provenance>(files, Mart::PROJECT_FILE)?;
        let provenance = provenance.filter(|provenance| provenance.table.is_some()).map(Arc::new);
        Ok(Some(Self { all, project, provenance, ..Self::default() }))
    }

    /// Returns the schemas that users have created.
    pub fn schemas(&self) -> impl Iterator<Item = &str> {
        self.project.iter().flat_map(|project| &project.schemas).map(String::as_str)
    }

    /// Returns whether the readers of a view need no new check in `other`.
    pub(crate) fn defines_alike(&self, other: &Self, key: &str) -> bool {
        let [a, b] = [self, other].map(|views| {
            let relation = views.all.get(key)?;
            let view = relation.as_view();
            let query = view.map(|v| (v.materialized, &v.earlier, &v.sql, &v.renamed_from));
            Some((query, relation.reads(), &relation.columns, &relation.type_names))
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
        let mut lines = Vec::new();
        let mut marts = Vec::new();
        for (name, relation) in &self.all {
            let text =
                serde_json::to_string(relation.as_ref()).map_err(|e| invalid(e.to_string()))?;
            lines.push(format!("  {}: {text}", json!(name)));
            if let Some(view) = relation.as_view().filter(|view| view.materialized) {
                let path = PinViews::query_path(name);
                let description = match view.description.as_str() {
                    "" if self.provenance.is_some() => "Table".to_owned(),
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
        let project = self
            .project
            .as_ref()
            .map(|project| json!(ProjectFile { project, provenance: self.provenance.as_deref() }));
        files.extend(project.map(|content| (Mart::PROJECT_FILE.to_owned(), content.to_string())));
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
        let mut sources = BTreeSet::new();
        let mut pending = vec![name];
        while let Some(name) = pending.pop() {
            for read in self.all.get(name).into_iter().flat_map(|view| view.reads()) {
                if sources.insert(read.clone()) {
                    pending.extend(read.strip_prefix("gold."));
                }
            }
        }
        sources
    }

    /// Returns the views that read a matching `schema.name`, directly or through other views.
    pub fn readers(&self, matches: impl Fn(&str) -> bool) -> BTreeSet<String> {
        let mut dependents = BTreeSet::<String>::new();
        loop {
            let before = dependents.len();
            for (name, view) in &self.all {
                let is_found =
                    |r: &str| r.strip_prefix("gold.").is_some_and(|v| dependents.contains(v));
                if view.reads().iter().any(|read| matches(read) || is_found(read)) {
                    dependents.insert(name.clone());
                }
            }
            if dependents.len() == before {
                return dependents;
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
