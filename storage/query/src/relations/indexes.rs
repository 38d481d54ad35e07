//! A search index as of a session's catalog version.

use std::sync::Arc;

use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::records::Table;
use lakewright_catalog::{Read as _, TableSnapshot};
use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use lakewright_search::index::Index;
use lakewright_search::{vectors_of, version_of};
use lakewright_storage::error::Result;
use lakewright_storage::pack::{Model, SearchIndex};
use lakewright_storage::table::DataFile;

use crate::relations::scope::Scope;
use crate::relations::system::pages::in_catalog;

/// An index that can be searched.
#[derive(Debug)]
pub struct OpenIndex {
    /// The index definition from the pack.
    pub definition: SearchIndex,
    /// The embedding model and vector version. After a model change, this is the old model until
    /// the new vectors are built.
    pub model: Option<(Model, String)>,
    /// The chunks and vectors.
    pub index: Arc<Index>,
    /// Whether the chunks are up to date with the session's Silver rows. Never set for a Gold table,
    /// which a transaction or a build can have changed without a commit.
    pub(crate) is_current: bool,
}

/// The catalog state of an index's chunk or vector table.
struct Stored {
    definition: Option<SearchIndex>,
    files: Vec<DataFile>,
    is_current: bool,
}

impl Stored {
    /// Returns whether the files were built with the current definition.
    fn fits(&self) -> bool {
        let Some(definition) = &self.definition else { return true };
        let fingerprints =
            [Some(definition.fingerprint()), definition.model.as_ref().map(Model::fingerprint)];
        let fits = |file| {
            fingerprints
                .iter()
                .flatten()
                .any(|fingerprint| version_of(file).starts_with(fingerprint))
        };
        self.files.is_empty() || self.files.iter().any(fits)
    }
}

impl Scope {
    /// Reads the chunk and vector tables at the session's version, or at the latest version if the
    /// index has been redefined since. Hits are still checked against the session's rows.
    fn stored_tables(&self, name: &str) -> Result<[Option<Stored>; 2]> {
        let read = |at| -> Result<_> {
            Ok([
                self.stored_index(name, name, at)?,
                self.stored_index(&vectors_of(name), name, at)?,
            ])
        };
        let both = read(Some(self.version))?;
        if both.iter().flatten().all(Stored::fits) {
            return Ok(both);
        }
        read(None)
    }

    fn stored_index(&self, table: &str, index: &str, at: Option<u64>) -> Result<Option<Stored>> {
        let view = self.catalog.view();
        let Some(table) = view.table_by_name(self.tenant, Layer::Platinum, table)? else {
            return Ok(None);
        };
        let Some(build) = view.get::<GoldBuilds>(&(table.id, 0))? else { return Ok(None) };
        let is_unchanged = |table: &Table| table.version <= self.version;
        let is_current = match view.table_by_name(self.tenant, Layer::Silver, &table.subject)? {
            Some(silver) if is_unchanged(&table) && is_unchanged(&silver) => {
                self.overrides.is_empty() && build.inputs == [view.gold_input(&silver)?]
            }
            _ => false,
        };
        let TableSnapshot { files, .. } = view.table_snapshot(&table, at)?;
        // Reading a pack opens another view.
        drop(view);
        Ok(Some(Stored {
            definition: self.keys.search(&self.catalog, &build.pack, index)?,
            files: files.into_iter().map(|f| f.file).collect(),
            is_current,
        }))
    }

    /// Opens an index. Returns `None` if it does not exist or is not built yet.
    pub(crate) async fn search_index(&self, name: &str) -> Result<Option<OpenIndex>> {
        let scope = self.clone();
        let name = name.to_owned();
        let [chunks, of_vectors] = in_catalog(move || scope.stored_tables(&name)).await?;
        let Some(Stored { definition: Some(definition), files, is_current }) = chunks else {
            return Ok(None);
        };
        let mut model = None;
        let mut vectors = Vec::new();
        if let (Some(wanted), Some(stored)) = (&definition.model, of_vectors) {
            let live = stored.definition.and_then(|d| d.model).unwrap_or_else(|| wanted.clone());
            vectors = stored.files;
            let fingerprint = live.fingerprint();
            vectors.retain(|file| version_of(file).starts_with(&fingerprint));
            model = vectors.first().map(|file| (live, version_of(file).to_owned()));
        }
        let index = self.segments.open(self.store.as_ref(), files, vectors).await?;
        Ok(Some(OpenIndex { definition, model, index, is_current }))
    }

    /// Returns the names of the built indexes.
    fn search_indexes(&self) -> Result<Vec<String>> {
        let mut names = Vec::new();
        for name in self.names(Layer::Platinum)? {
            names.extend(
                self.stored_index(&name, &name, None)?.and_then(|s| s.definition).map(|d| d.name),
            );
        }
        Ok(names)
    }

    /// Opens an index at the session's version.
    ///
    /// # Errors
    /// Returns `NotFound`, listing the available indexes.
    #[boxed]
    pub(crate) async fn required_index(&self, name: &str) -> Result<OpenIndex, Error> {
        if let Some(open) = self.search_index(name).await? {
            return Ok(open);
        }
        let packs = self.packs()?;
        let defined =
            packs.iter().flat_map(|loaded| loaded.pack.search()).find(|index| index.name == name);
        if let Some(index) = defined.filter(|index| index.layer == Layer::Gold) {
            let why = match self.is_granted(index.layer, &index.table) {
                true => self.indexed_rows(index).err().map(|e| e.message),
                false => None,
            };
            let why = why.as_deref().unwrap_or("system.alerts reports a failed build");
            let message = format!("search index {name:?} is not built yet; {why}");
            return Err(Error::new(ErrorCode::NotFound, message));
        }
        let hint = match self.search_indexes()?.as_slice() {
            [] => "no indexes are available".to_owned(),
            names => format!("available indexes: {}", names.join(", ")),
        };
        let message = format!(
            "search index {name:?} does not exist or is not built yet ({hint}); define \
             indexes in a pack's platinum.yaml"
        );
        Err(Error::new(ErrorCode::NotFound, message))
    }
}
