//! Selects the replaced key index runs that no reader, rollback or backup needs.

use std::collections::BTreeSet;

use lakewright_proto::FileId;
use lakewright_storage::error::Result;
use lakewright_storage::table::IndexVersion;

use crate::keyspace::{BackupPins, Dropped, LoadingTables, ReaderPins, ReplacedRuns};
use crate::propose::Catalog;
use crate::records::ReplacedRun;
use crate::state::view::{Read as _, View};

/// Maximum runs per sweep step.
const MAX_DUE: usize = 4_096;

/// The catalog versions whose runs are kept.
struct Needed {
    readers: BTreeSet<IndexVersion>,
    backups: BTreeSet<u64>,
    /// This version and all later ones are needed.
    from: u64,
}

impl Needed {
    fn read(view: &View<'_>, from: u64, now_us: i64) -> Result<Self> {
        let readers = view.store().pins.held();
        let from = from.min(view.version()?);
        let mut needed = Self { readers, backups: BTreeSet::new(), from };
        for node in view.members()? {
            needed.readers.extend(view.get::<ReaderPins>(&node.id)?.unwrap_or_default());
        }
        let loading = view.all::<LoadingTables>()?.into_iter();
        needed.readers.extend(loading.map(|((_, table), of)| (table, of.last_visible())));
        for (_, pin) in view.all::<BackupPins>()? {
            if pin.is_pending(now_us) {
                needed.from = needed.from.min(pin.version);
            } else if !pin.has_expired(now_us) {
                needed.backups.insert(pin.version);
            }
        }
        Ok(needed)
    }

    fn includes(&self, run: &ReplacedRun) -> bool {
        let ReplacedRun { table, added, removed } = *run;
        removed > self.from
            || self.backups.range(added..removed).next().is_some()
            || self.readers.range((table, added)..(table, removed)).next().is_some()
    }
}

impl Catalog {
    /// Returns unpinned runs that were replaced up to version `upto`, each with its `ForgetFiles`
    /// key and its path. Returns none during a restore hold.
    pub fn reclaimable_runs(&self, upto: u64) -> Result<Vec<(u64, FileId, String)>> {
        let (now, _) = self.store().clock()?;
        if self.view().holds_objects(now)? {
            return Ok(Vec::new());
        }
        let needed = Needed::read(&self.view(), upto, now)?;
        let mut keys = Vec::new();
        let mut due = Vec::new();
        self.each::<ReplacedRuns>(&(), |key, run| {
            if keys.len() < MAX_DUE && !needed.includes(&run) {
                keys.push(key);
            }
        })?;
        for key in keys {
            due.extend(self.view().get::<Dropped>(&key)?.map(|file| (key.0, key.1, file.path)));
        }
        Ok(due)
    }
}
