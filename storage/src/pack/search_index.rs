//! The definition of a search index: its text, chunking and model.

use lakewright_proto::Layer;
use serde::Deserialize;
use sha2::{Digest as _, Sha256};

/// A search index on one Silver or Gold table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchIndex {
    /// The name used in `search()` and for the table in `platinum`.
    pub name: String,
    /// The description shown to users.
    pub description: String,
    /// The layer of the table.
    pub layer: Layer,
    /// The table.
    pub table: String,
    /// The columns that identify a row of a Gold table. Empty for Silver.
    pub key: Vec<String>,
    /// The indexed columns, in concatenation order.
    pub text: Vec<TextColumn>,
    /// How long text is split.
    pub chunking: Chunking,
    /// The embedding model. Without one, only keyword search is available.
    pub model: Option<Model>,
    /// The columns that its Lance dataset adds to the passages, unless it has the default ones.
    pub columns: Option<Vec<String>>,
    /// Whether the indexed columns may contain PII.
    pub allows_pii: bool,
}

/// An embedding model.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "RawModel")]
pub struct Model {
    /// The name known to the embedding service.
    pub name: String,
    /// The prefix for queries.
    pub query: String,
    /// The prefix for indexed passages.
    pub passage: String,
}

#[derive(Deserialize)]
#[serde(untagged)]
pub(super) enum RawModel {
    Name(String),
    #[serde(rename_all = "snake_case")]
    Whole {
        name: String,
        #[serde(default)]
        query: String,
        #[serde(default)]
        passage: String,
    },
}

impl From<RawModel> for Model {
    fn from(raw: RawModel) -> Self {
        match raw {
            RawModel::Name(name) => Self { name, query: String::new(), passage: String::new() },
            RawModel::Whole { name, query, passage } => Self { name, query, passage },
        }
    }
}

impl Model {
    /// Returns a hash of the settings that affect stored vectors.
    pub fn fingerprint(&self) -> String {
        fingerprint([[&self.name, &self.passage].as_slice()])
    }
}

fn fingerprint<'a>(lists: impl IntoIterator<Item = &'a [&'a String]>) -> String {
    let mut sha = Sha256::new();
    for list in lists {
        sha.update((list.len() as u64).to_be_bytes());
        list.iter().for_each(|part| {
            sha.update((part.len() as u64).to_be_bytes());
            sha.update(part);
        });
    }
    hex::encode(sha.finalize())[..12].to_owned()
}

/// A column that holds text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextColumn {
    /// Its name.
    pub name: String,
    /// Whether it is a list of strings. A pack does not know this of a Gold column.
    pub is_list: bool,
}

/// Chunking parameters. A token is a word or a punctuation mark.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Chunking {
    /// The maximum chunk length.
    pub max_tokens: usize,
    /// The overlap with the previous chunk.
    pub overlap_tokens: usize,
    /// Split points, in order of preference.
    pub separators: Vec<String>,
}

impl Default for Chunking {
    fn default() -> Self {
        let separators = ["\n## ", "\n### ", "\n\n", ". "].map(str::to_owned).into();
        Self { max_tokens: 800, overlap_tokens: 120, separators }
    }
}

impl SearchIndex {
    /// Returns a hash of the settings that affect stored chunks.
    pub fn fingerprint(&self) -> String {
        let Chunking { max_tokens, overlap_tokens, separators } = &self.chunking;
        let numbers = [max_tokens, overlap_tokens].map(|n| n.to_string());
        let columns: Vec<&String> = self.text.iter().map(|c| &c.name).collect();
        let numbers: Vec<&String> = numbers.iter().collect();
        let separators: Vec<&String> = separators.iter().collect();
        let subject = self.subject();
        let rows: Vec<&String> = [&subject].into_iter().chain(&self.key).collect();
        fingerprint([rows.as_slice(), &columns, &numbers, &separators])
    }

    /// Returns the table as a pack and the catalog name it, with a schema unless it is in Silver.
    pub fn subject(&self) -> String {
        match self.layer {
            Layer::Silver => self.table.clone(),
            layer => format!("{layer}.{}", self.table),
        }
    }

    /// Returns whether it indexes this table.
    pub fn is_on(&self, layer: Layer, table: &str) -> bool {
        self.layer == layer && self.table == table
    }

    /// Returns the SQL expression for the indexed text. `row` is the table alias.
    pub fn sql(&self, row: &str) -> String {
        let column = |c: &TextColumn| match c.is_list {
            true => format!("array_to_string({row}.\"{}\", ', ')", c.name),
            false => format!("{row}.\"{}\"", c.name),
        };
        let columns: Vec<String> = self.text.iter().map(column).collect();
        format!("concat_ws('\n\n', {})", columns.join(", "))
    }
}

/// Clustering parameters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clustering {
    /// The index that supplies the text, or embeddings if it has a model.
    pub index: SearchIndex,
    /// The maximum number of clusters.
    pub count: usize,
    /// The random seed for the initial clusters.
    pub seed: u64,
}
