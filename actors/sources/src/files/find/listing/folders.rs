//! Lists a tree one folder at a time, for a reader that knows its layout.

use std::io;
use std::path::Path;

use lakewright_connector::SourceError;
use lakewright_connector::access::SourceReach;
use object_store::ObjectStore as _;

use super::{Listing, Root, local_failure};
use crate::files::find::local::CheckedPath;

fn directories(parent: &Path, reach: &SourceReach) -> io::Result<Vec<String>> {
    let place = CheckedPath::find(parent, reach)?;
    let mut names = Vec::new();
    for entry in place.entries()? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            names.extend(entry.file_name().into_string().ok());
        }
    }
    Ok(names)
}

impl Listing {
    /// Returns the sorted names of the folders in `parent`, blocking the thread.
    pub fn folders(&self, parent: &str) -> Result<Vec<String>, SourceError> {
        let mut names = match &self.root {
            Root::Local(root, reach) => {
                let parent = root.join(parent);
                directories(&parent, reach).map_err(|e| local_failure(&parent, &e))?
            }
            Root::Remote(store, handle) => {
                let prefix = object_store::path::Path::from(parent);
                let listed = handle.block_on(store.inner().list_with_delimiter(Some(&prefix)));
                let listed = listed.map_err(|e| self.remote_failure(store, handle, &e.into()))?;
                self.refuse_lake(handle)?;
                let folders = listed.common_prefixes.iter();
                folders.filter_map(|folder| folder.filename().map(str::to_owned)).collect()
            }
        };
        names.sort_unstable();
        Ok(names)
    }

    /// Returns a listing of every file below a folder, including markers such as `_SUCCESS`.
    pub fn below(&self, folder: &str) -> Result<Self, SourceError> {
        let root = match &self.root {
            Root::Local(root, reach) => Root::Local(root.join(folder), reach.clone()),
            Root::Remote(store, handle) => {
                let store = store.below(folder).map_err(|e| SourceError::fatal(e.to_string()))?;
                Root::Remote(store, handle.clone())
            }
        };
        Ok(Self { root, pattern: None, asked: None, ..self.clone() })
    }
}
