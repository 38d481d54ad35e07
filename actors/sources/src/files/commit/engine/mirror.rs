//! Starts and ends the complete listings of a mirror of documents.

use lakewright_connector::{SourceNotice, is_damage};
use lakewright_proto::SourcePosition;

use super::Engine;
use crate::files::config::Mode;
use crate::files::decide::position::Inventory;
use crate::files::decide::snapshot::{Snapshot, mirrors};
use crate::files::find::listing::FileInfo;

/// Maximum unreadable documents whose rows a listing protects individually.
const MAX_UNREAD: usize = 100_000;

impl Engine {
    /// Returns whether each complete listing deletes any number of rows.
    pub fn replaces(&self) -> bool {
        mirrors(&self.config) && self.config.mode == Mode::Replacement
    }

    /// Starts a complete listing if the names call for one. Returns whether the position was rewound.
    pub(super) fn plan_listing(&mut self, now: Inventory, changed: &[FileInfo]) -> bool {
        let last = self.state.inventory;
        if self.export.is_some() {
            // A folder whose names change during a listing needs another one.
            self.state.inventory = last.filter(|last| last.names == now.names);
            return false;
        }
        let continues = now.continues(&self.state, changed);
        self.state.inventory = Some(now);
        if continues {
            return false;
        }
        // A folder that suddenly has no files is more likely unmounted than emptied.
        let is_plausible = now.files > 0 || last.is_some_and(|last| last.files == 1);
        self.export = Some(true);
        self.snapshot =
            Snapshot { is_confirmed: is_plausible || self.replaces(), ..Snapshot::default() };
        self.state.rewind();
        true
    }

    /// Reports the notices of an opened file, which include archive members that failed to open.
    pub(super) fn note_opened(&mut self, name: &str, notices: Vec<SourceNotice>) {
        for SourceNotice { kind, message } in notices {
            self.note(kind, message);
            if is_damage(kind) || kind == "no_records" {
                self.mark_unread(name);
            }
        }
    }

    /// Prevents the deletion of rows that a file could have supplied.
    pub(super) fn mark_unread(&mut self, name: &str) {
        self.has_unread = true;
        if self.export != Some(true) {
            return;
        }
        if !name.to_ascii_lowercase().ends_with(".zip") && self.snapshot.unread.len() < MAX_UNREAD {
            let suffix = if self.config.row_keys { "#1" } else { "" };
            self.snapshot.unread.push(format!("{name}{suffix}"));
        } else {
            self.export = Some(false);
            let text = format!("no rows were deleted because {name} was not read completely");
            self.note("absence_refused", text);
        }
    }

    /// Finishes a listing and returns the position after it, or `None` if none is complete.
    pub fn end_export(&mut self) -> Option<SourcePosition> {
        let is_complete = self.export.take() == Some(true);
        self.state.encode().ok().filter(|_| is_complete)
    }
}
