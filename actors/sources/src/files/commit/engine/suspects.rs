//! Identifies the file that is about to be read, and skips it if it has crashed a node twice.

use lakewright_catalog::records::SourceInput;
use lakewright_connector::SourceError;
use lakewright_connector::suspects::{FILE_SET_ASIDE, SET_ASIDE_REASON, Watched, file_input};

use super::Engine;
use crate::files::config::FilesConfig;
use crate::files::find::listing::{FileInfo, Root};
use crate::files::find::source::{FINGERPRINT_BYTES, FileError, SourceFile};

impl Engine {
    /// Looks up whether a file has crashed a node.
    pub(crate) fn suspect(&self, listed: &FileInfo) -> Option<Watched> {
        let input = || input(&self.config, &self.listing.root, listed);
        self.suspects.as_ref().map(|suspects| suspects.watch(input()))
    }

    /// Makes a file the watched input. Returns false if it is set aside.
    pub(crate) fn watch(&mut self, listed: &FileInfo) -> Result<bool, SourceError> {
        self.watched = self.suspect(listed);
        if !self.watched.is_some_and(|watched| watched.is_set_aside()) {
            return Ok(true);
        }
        if self.config.upload().is_some() {
            // The load must fail, because it has promised to read this file.
            return Err(SourceError::fatal(format!("{}: {SET_ASIDE_REASON}", listed.name)));
        }
        let fault = FileError::Bad(FILE_SET_ASIDE, SET_ASIDE_REASON.to_owned());
        self.handle_error(listed, listed, None, fault).map(|()| false)
    }
}

/// Returns the identity under which the crashes of a file are counted.
pub fn input(config: &FilesConfig, root: &Root, listed: &FileInfo) -> SourceInput {
    match root {
        // The name of an upload has its checksum.
        Root::Remote(..) if config.upload().is_some() => file_input(&listed.name, ""),
        Root::Remote(..) => file_input(&listed.name, &listed.id),
        // A file that grows between two crashes is still the same input.
        Root::Local(..) => {
            let head = SourceFile::open(root, listed)
                .ok()
                .and_then(|(file, _)| file.fingerprints(file.size.min(FINGERPRINT_BYTES)).ok());
            file_input(&listed.name, head.unwrap_or_default().0)
        }
    }
}
