//! Turns Markdown, HTML, PDF and Word files into one record each.
//!
//! A row's key is the document's absolute path, so documents from different directories never
//! overwrite each other.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use encoding_rs::Encoding;
use lakewright_actors::packs::infer::stored::Files;
use lakewright_actors::packs::infer::table_name;
use lakewright_api::admin::LoadOptions;
use lakewright_proto::{Advise as _, Error, Message, Step};
use lakewright_sources::document;
use serde_json::Value;

use crate::find::arguments::{is_document, is_unlisted};
use crate::find::{LocalFile, file_name};
use crate::invalid;
use crate::options::given;

/// The documents that are loaded into one table.
#[derive(Clone, Default)]
pub(crate) struct Collection {
    pub name: String,
    /// The directories that were listed completely.
    pub roots: BTreeSet<String>,
    /// The documents by key.
    pub files: BTreeMap<String, LocalFile>,
    encoding: Option<&'static Encoding>,
}

/// Separates the documents from the remaining files.
pub(crate) fn separate(
    files: Vec<LocalFile>,
    options: &LoadOptions,
) -> Result<(Vec<Collection>, Vec<LocalFile>), Error> {
    let mut collections = BTreeMap::<String, Collection>::new();
    let mut rest = Vec::new();
    for file in files {
        let path = Path::new(&file.origin.path);
        let folder = match given(&file.origin.directory) {
            Some(directory) => file_name(Path::new(directory)),
            // A browser does not reveal directories.
            None if path.is_relative() && is_document(path) => "documents".to_owned(),
            None => {
                rest.push(file);
                continue;
            }
        };
        let name = given(&options.name).map_or_else(|| table_name(&folder), str::to_owned);
        let collection = collections.entry(name.clone()).or_default();
        collection.name = name;
        if let Some(label) = given(&options.encoding) {
            let unknown = || invalid(format!("unknown encoding {label:?}"));
            collection.encoding = Some(Encoding::for_label(label.as_bytes()).ok_or_else(unknown)?);
        }
        collection.roots.extend(file.origin.is_listed.then(|| file.origin.directory.clone()));
        collection.files.insert(file.origin.path.clone(), file);
    }
    Ok((collections.into_values().collect(), rest))
}

impl Collection {
    /// Extracts one document's record. `recorded` is the encoding that its table remembers.
    pub fn record(
        &self,
        key: &str,
        local: &LocalFile,
        recorded: Option<&str>,
    ) -> Result<Value, Message> {
        if let Some(why) = given(&local.origin.unreadable) {
            return Err(why.into());
        }
        let file = local.path.as_deref().ok_or("a URL is not a document")?;
        let path = local.origin.name.as_str();
        if std::fs::metadata(file).map_err(|e| e.to_string())?.len() > document::MAX_BYTES {
            return Err(format!(
                "the document exceeds the limit of {} MiB",
                document::MAX_BYTES >> 20
            )
            .into());
        }
        let bytes = std::fs::read(file).map_err(|e| e.to_string())?;
        let recorded = recorded.and_then(|label| Encoding::for_label(label.as_bytes()));
        if let (None, Some(recorded)) = (self.encoding, recorded) {
            document::check_recorded(&bytes, recorded)?;
        }
        let fields = match document::fields(path, &bytes, self.encoding.or(recorded)) {
            Err(e @ document::DocumentError::Encoding(_)) => {
                let problem = format!("{e}; name the file's encoding");
                return Err(problem.advise(" with {}", [Step::ChooseEncoding]));
            }
            fields => fields.map_err(|e| e.to_string())?,
        };
        Ok(fields.into_iter().chain([("file", key.to_owned())]).collect())
    }

    /// Returns whether the directories are known to have been listed with their Word files.
    pub fn lists_word(&self) -> bool {
        self.files.iter().any(|(key, file)| file.origin.is_listed && document::is_word(key))
    }

    /// Returns whether a document would have been sent if it still existed.
    pub fn covers(&self, key: &str) -> bool {
        let mut inner = self.roots.iter().filter_map(|root| Path::new(key).strip_prefix(root).ok());
        inner.any(|path| !path.ancestors().any(is_unlisted))
    }
}

/// Returns the pack of a new table of documents.
pub(crate) fn pack(table: &str) -> Files {
    let name = Value::from(table);
    let entities = format!(
        "pack: {name}
entities:
  - name: {name}
    table: {name}
    streams: [{name}]
    key: {{path: $.file}}
    operation: {{path: $.op, delete: [delete]}}
    fields:
      - {{name: path, type: string, from: $.path}}
      - {{name: title, type: string, from: $.title}}
      - {{name: text, type: string, from: $.text}}
      - {{name: file, type: string, from: $.file}}
"
    );
    vec![("entities.yaml".to_owned(), entities.into_bytes())]
}
