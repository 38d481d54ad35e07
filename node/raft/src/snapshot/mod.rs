//! The snapshot directory. Snapshots are verified before being renamed into place, and two are
//! kept.

mod file;

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

use lakewright_storage::crash;
use parking_lot::Mutex;
use tokio::sync::watch;

use super::log_store::create_dir;
use super::state::ReplicatedState;
use super::types::{Durable, SnapshotMeta};

pub(super) use file::{body, name, verify, write};

/// How many snapshots are kept.
const KEEP: usize = 2;

#[derive(Clone, Debug)]
struct RetainedSnapshot {
    path: PathBuf,
    meta: SnapshotMeta,
}

/// The snapshots of one node.
pub struct SnapshotDir {
    dir: PathBuf,
    /// Valid snapshots, oldest first.
    kept: Mutex<Vec<RetainedSnapshot>>,
    durable: watch::Sender<Durable>,
}

impl SnapshotDir {
    /// Opens or creates `dir`, removes temporary files and renames corrupt snapshots to
    /// `*.damaged`. Blocks on disk.
    ///
    /// # Errors
    /// Fails on an I/O error.
    pub fn open(dir: &Path) -> io::Result<Self> {
        create_dir(dir)?;
        let mut kept = Vec::new();
        for entry in std::fs::read_dir(dir)? {
            let path = entry?.path();
            match path.extension().and_then(|e| e.to_str()) {
                Some("tmp") => std::fs::remove_file(&path)?,
                Some("snap") => match file::verify(&path) {
                    Ok(meta) => kept.push(RetainedSnapshot { path, meta }),
                    Err(e) if is_damage(&e) => quarantine(&path, &e)?,
                    Err(e) => return Err(e),
                },
                _ => {}
            }
        }
        kept.sort_by_key(|k| k.meta.last_log_id);
        let me = Self {
            dir: dir.to_owned(),
            kept: Mutex::new(kept),
            durable: watch::channel(Durable::default()).0,
        };
        me.publish(&me.kept.lock());
        Ok(me)
    }

    /// Subscribes to the durable snapshot positions.
    pub fn durable(&self) -> watch::Receiver<Durable> {
        self.durable.subscribe()
    }

    /// Returns the path and metadata of the newest valid snapshot.
    pub fn newest(&self) -> Option<(PathBuf, SnapshotMeta)> {
        self.kept.lock().last().map(|k| (k.path.clone(), k.meta.clone()))
    }

    /// Loads the newest valid snapshot, if any, quarantining corrupt ones. Blocks on disk.
    ///
    /// # Errors
    /// Fails on an I/O or import error.
    pub fn load_newest(&self, state: &dyn ReplicatedState) -> io::Result<Option<SnapshotMeta>> {
        loop {
            let Some((path, _)) = self.newest() else { return Ok(None) };
            match file::verify(&path).and_then(|_| file::load(&path, state)) {
                Ok(meta) => return Ok(Some(meta)),
                Err(e) if is_damage(&e) => {
                    quarantine(&path, &e)?;
                    let mut kept = self.kept.lock();
                    kept.pop();
                    self.publish(&kept);
                }
                Err(e) => return Err(e),
            }
        }
    }

    /// Exports `state` and verifies the file before using it. Blocks on disk.
    ///
    /// # Errors
    /// Fails on an I/O or export error, leaving older snapshots intact.
    pub fn create(&self, state: &dyn ReplicatedState) -> io::Result<SnapshotMeta> {
        let tmp = self.dir.join("new.snap.tmp");
        let created = file::write(&tmp, state).and_then(|written| {
            self.adopt(&tmp, &written, KEEP)?;
            Ok(written)
        });
        created.inspect_err(|_| discard(&tmp))
    }

    /// Creates an unlinked file for an incoming snapshot.
    ///
    /// # Errors
    /// Fails on an I/O error.
    pub fn receive(&self) -> io::Result<File> {
        let path = self.dir.join(format!("receiving-{}.tmp", uuid::Uuid::new_v4()));
        let file = File::options().read(true).write(true).create_new(true).open(&path)?;
        std::fs::remove_file(&path)?;
        crash::point("catalog.snapshot.receiving");
        Ok(file)
    }

    /// Verifies and loads a received snapshot, deleting older ones. Blocks on disk.
    ///
    /// # Errors
    /// Fails if it does not match `meta`, or on an I/O or import error.
    pub fn install(
        &self,
        received: &mut File,
        meta: &SnapshotMeta,
        state: &dyn ReplicatedState,
    ) -> io::Result<()> {
        let tmp = self.dir.join("installed.snap.tmp");
        io::Seek::rewind(received)?;
        let copied = File::create(&tmp).and_then(|mut out| {
            io::copy(received, &mut out)?;
            out.sync_all()
        });
        let path =
            copied.and_then(|()| self.adopt(&tmp, meta, 1)).inspect_err(|_| discard(&tmp))?;
        file::load(&path, state).map(drop)
    }

    /// Verifies `tmp`, renames it durably and deletes all but the newest `keep` snapshots.
    fn adopt(&self, tmp: &Path, expected: &SnapshotMeta, keep: usize) -> io::Result<PathBuf> {
        let meta = file::verify(tmp)?;
        if meta.last_log_id != expected.last_log_id {
            return Err(io::Error::new(
                io::ErrorKind::InvalidData,
                format!(
                    "{} covers {:?} where {:?} was expected",
                    tmp.display(),
                    meta.last_log_id,
                    expected.last_log_id
                ),
            ));
        }
        let (term, index) = meta.last_log_id.map_or((0, 0), |id| (id.leader_id.term, id.index));
        let path = self.dir.join(format!("snap-{term}-{index}.snap"));
        std::fs::rename(tmp, &path)?;
        File::open(&self.dir)?.sync_all()?;
        crash::point("catalog.snapshot.written");

        let mut kept = self.kept.lock();
        kept.retain(|k| k.path != path);
        kept.push(RetainedSnapshot { path: path.clone(), meta });
        kept.sort_by_key(|k| k.meta.last_log_id);
        while kept.len() > keep {
            let old = kept.remove(0);
            std::fs::remove_file(&old.path)?;
        }
        self.publish(&kept);
        if keep == 1 {
            // An installed snapshot replaces entries that this node never received.
            let newest = kept.last().and_then(|k| k.meta.last_log_id);
            self.durable.send_replace(Durable { newest, oldest: newest });
        }
        Ok(path)
    }

    fn publish(&self, kept: &[RetainedSnapshot]) {
        let newest = kept.last().and_then(|k| k.meta.last_log_id);
        let oldest =
            if kept.len() >= KEEP { kept.first().and_then(|k| k.meta.last_log_id) } else { None };
        self.durable.send_replace(Durable { newest, oldest });
    }
}

/// Deletes a failed snapshot to free space for the log.
fn discard(tmp: &Path) {
    match std::fs::remove_file(tmp) {
        Err(e) if e.kind() != io::ErrorKind::NotFound => {
            tracing::warn!(file = %tmp.display(), error = %e, "cannot remove an incomplete snapshot; it will be removed at the next start");
        }
        _ => {}
    }
}

fn is_damage(e: &io::Error) -> bool {
    matches!(e.kind(), io::ErrorKind::InvalidData | io::ErrorKind::UnexpectedEof)
}

fn quarantine(path: &Path, why: &io::Error) -> io::Result<()> {
    let aside = path.with_extension("snap.damaged");
    tracing::error!(file = %path.display(), aside = %aside.display(), error = %why, "quarantined a corrupt snapshot; falling back to an older one");
    std::fs::rename(path, &aside)?;
    match path.parent() {
        Some(dir) => File::open(dir)?.sync_all(),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests;
