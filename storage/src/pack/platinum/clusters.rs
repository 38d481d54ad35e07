//! `clusters` of `platinum.yaml`: groups of the things that rows belong to, by the rows' texts.

use lakewright_proto::Layer;
use serde::Deserialize;

use super::SearchIndex;
use crate::pack::entity::Entity;
use crate::pack::marts::{debounce, Mart};

/// The columns of a table of clusters.
const COLUMNS: [(&str, &str); 6] = [
    ("member", "what is grouped, as one of its rows writes it"),
    ("cluster_id", "the group's number, which it keeps from build to build"),
    ("label", "the words that set the group apart"),
    ("size", "how many members the group has"),
    ("rank", "1 is the group's most typical member"),
    ("similarity", "the cosine between the member and the centre of its group"),
];

/// How the rows of a query become clusters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clustering {
    /// The index whose texts are compared; by their vectors if it has a model.
    pub index: SearchIndex,
    /// How many groups there are at most.
    pub count: usize,
    /// The same seed and rows give the same first groups.
    pub seed: u64,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawClusters {
    pub name: String,
    #[serde(default)]
    description: String,
    index: String,
    by: String,
    count: usize,
    #[serde(default)]
    seed: u64,
    debounce_seconds: Option<f64>,
    /// Members and labels may tell of persons.
    #[serde(default)]
    pii: bool,
}

impl RawClusters {
    /// The table, whose query answers a member's id, its name and a text. The order of hashes keeps
    /// a member's rows together, and makes the first members a sample that hardly changes.
    pub fn checked(self, indexes: &[SearchIndex], entities: &[Entity]) -> Result<Mart, String> {
        crate::paths::validate_table(&self.name).map_err(|e| e.message)?;
        let index = indexes.iter().find(|index| index.name == self.index);
        let index = index.ok_or_else(|| format!("the pack has no index {}", self.index))?.clone();
        let (table, by) = (&index.table, &self.by);
        let fields = || entities.iter().filter(|e| e.table() == table).flat_map(Entity::fields);
        if fields().all(|field| field.name != *by) {
            return Err(format!("{table} has no column {by}"));
        }
        // Labels are words of the texts.
        let is_shown = |name: &String| name == by || index.text.iter().any(|of| of.name == *name);
        if let Some(field) = fields().find(|f| f.pii && is_shown(&f.name) && !self.pii) {
            return Err(format!("{} tells of persons; clusters of it say `pii: true`", field.name));
        }
        if !(2..=100).contains(&self.count) {
            return Err("count is between 2 and 100".to_owned());
        }
        let debounce = debounce(self.debounce_seconds.unwrap_or(60.0))?;
        let sql = format!(
            "SELECT md5(lower(name)) AS id, name, text FROM (SELECT trim(CAST(r.\"{by}\" AS VARCHAR)) AS name, {} AS text FROM silver.\"{table}\" AS r) AS t WHERE name <> '' AND text <> '' ORDER BY id, name, md5(text)",
            index.sql("r")
        );
        let explain = format!(
            "SELECT r._source_key, {} AS text FROM silver.\"{table}\" AS r WHERE lower(trim(CAST(r.\"{by}\" AS VARCHAR))) = lower(CAST($1 AS VARCHAR)) ORDER BY 1",
            index.sql("r")
        );
        Ok(Mart {
            layer: Layer::Platinum,
            name: self.name,
            description: self.description,
            sql,
            explain: Some(explain),
            grain: vec!["member".to_owned()],
            columns: COLUMNS.map(|(name, text)| (name.to_owned(), text.to_owned())).into(),
            debounce,
            clustering: Some(Box::new(Clustering { index, count: self.count, seed: self.seed })),
        })
    }
}
