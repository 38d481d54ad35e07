//! The `clusters` section of `platinum.yaml`, which groups items by the text of their rows.

use arrow_schema::{DataType, Field, Schema};
use lakewright_proto::Layer;
use serde::Deserialize;

use crate::pack::entity::Entity;
use crate::pack::marts::{Mart, debounce};
use crate::pack::search_index::{Clustering, SearchIndex};

/// The columns of a table of clusters.
const COLUMNS: [(&str, &str); 6] = [
    ("member", "the clustered item, as spelled in one of its rows"),
    ("cluster_id", "the cluster's ID, which is stable across builds"),
    ("label", "the cluster's most distinctive words"),
    ("size", "the number of members in the cluster"),
    ("rank", "the member's rank in its cluster; 1 is the most typical"),
    ("similarity", "the cosine similarity between the member and its cluster's centroid"),
];

impl Clustering {
    /// Returns the columns of a table of clusters.
    pub fn schema() -> Schema {
        let kind = |name: &str| match name {
            "member" | "label" => DataType::Utf8,
            "similarity" => DataType::Float64,
            _ => DataType::Int64,
        };
        Schema::new(COLUMNS.map(|(name, _)| Field::new(name, kind(name), true)).to_vec())
    }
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
    /// Allows PII in members and labels.
    #[serde(default)]
    pii: bool,
}

impl RawClusters {
    /// Validates the definition and returns a mart whose query yields member ID, name and text.
    /// Ordering by hash keeps each member's rows together and makes any prefix a stable sample.
    pub fn validate(self, indexes: &[SearchIndex], entities: &[Entity]) -> Result<Mart, String> {
        crate::paths::validate_table(&self.name).map_err(|e| e.message)?;
        let index = indexes.iter().find(|index| index.name == self.index);
        let index = index.ok_or_else(|| format!("the pack has no index {}", self.index))?.clone();
        if index.layer != Layer::Silver {
            return Err(format!("index {} must be on a Silver table", index.name));
        }
        let table = &index.table;
        let by = &self.by;
        let fields = || entities.iter().filter(|e| e.table() == table).flat_map(Entity::fields);
        if fields().all(|field| field.name != *by) {
            return Err(format!("{table} has no column {by}"));
        }
        // Labels expose words from the indexed text.
        let is_shown = |name: &String| name == by || index.text.iter().any(|of| of.name == *name);
        if let Some(field) = fields().find(|f| f.pii && is_shown(&f.name) && !self.pii) {
            return Err(format!(
                "column {} contains PII; set `pii: true` on the cluster table",
                field.name
            ));
        }
        if !(2..=100).contains(&self.count) {
            return Err("count must be between 2 and 100".to_owned());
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
            description: self.description,
            explain: Some(explain),
            grain: vec!["member".to_owned()],
            columns: COLUMNS.map(|(name, text)| (name.to_owned(), text.to_owned())).into(),
            debounce,
            clustering: Some(Box::new(Clustering { index, count: self.count, seed: self.seed })),
            ..Mart::new(Layer::Platinum, self.name, sql)
        })
    }
}
