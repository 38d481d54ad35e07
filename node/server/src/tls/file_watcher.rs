//! Reloads values such as certificates when their files change.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use arc_swap::ArcSwap;
use parking_lot::Mutex;
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

/// The files' contents, in their order.
pub type Contents = [Zeroizing<Vec<u8>>];
type Make<T> = Box<dyn Fn(&Contents) -> Result<T, String> + Send + Sync>;

/// A value loaded from files.
pub struct Watched<T> {
    /// A description for log messages.
    what: &'static str,
    files: Vec<PathBuf>,
    make: Make<T>,
    /// Minimum interval between checks.
    check_interval: Duration,
    used: ArcSwap<T>,
    last_check: Mutex<LastCheck>,
}

struct LastCheck {
    at: Instant,
    /// The digest of the last read, whether valid or not.
    digest: [u8; 32],
}

/// The result of a reload check.
#[derive(Debug, PartialEq, Eq)]
pub enum ReloadOutcome {
    /// The files have not changed.
    Unchanged,
    /// The new contents are in use.
    Reloaded,
    /// The new contents are invalid, for the given reason.
    Refused(String),
}

impl<T: Send + Sync + 'static> Watched<T> {
    /// Loads the initial value. Blocks on disk.
    ///
    /// # Errors
    /// Fails if the files are unreadable or invalid.
    pub fn new(
        what: &'static str,
        files: Vec<PathBuf>,
        check_interval: Duration,
        make: impl Fn(&Contents) -> Result<T, String> + Send + Sync + 'static,
    ) -> Result<Self, String> {
        let read = read(&files);
        let last_check = Mutex::new(LastCheck { at: Instant::now(), digest: digest(&read) });
        let used = ArcSwap::from_pointee(make(&read?)?);
        Ok(Self { what, files, make: Box::new(make), check_interval, used, last_check })
    }

    /// Returns the value without checking the files.
    pub fn used(&self) -> Arc<T> {
        self.used.load_full()
    }

    /// Sets the check interval.
    #[cfg(test)]
    pub fn check_interval(&mut self, every: Duration) {
        self.check_interval = every;
    }

    /// Replaces the value.
    #[cfg(test)]
    pub fn put(&self, value: T) {
        self.used.store(Arc::new(value));
    }

    /// Returns the value, reloading it first if a check is due.
    pub async fn current(self: &Arc<Self>) -> Arc<T> {
        if self.check_is_due() {
            let me = Arc::clone(self);
            // The reload logs its own errors.
            let _ = tokio::task::spawn_blocking(move || me.reload_if_changed()).await;
        }
        self.used()
    }

    /// Returns `true` to one caller per interval. Other callers keep using the current value.
    fn check_is_due(&self) -> bool {
        let Some(mut last_check) = self.last_check.try_lock() else { return false };
        let due = last_check.at.elapsed() >= self.check_interval;
        if due {
            last_check.at = Instant::now();
        }
        due
    }

    /// Reloads changed files if they are valid, logging each error once. Blocks on disk.
    pub fn reload_if_changed(&self) -> ReloadOutcome {
        let mut last_check = self.last_check.lock();
        let read = read(&self.files);
        let current_digest = digest(&read);
        if current_digest == last_check.digest {
            return ReloadOutcome::Unchanged;
        }
        last_check.digest = current_digest;
        match read.and_then(|contents| (self.make)(&contents)) {
            Ok(parsed) => {
                self.used.store(Arc::new(parsed));
                ReloadOutcome::Reloaded
            }
            Err(why) => {
                let file = self.files.first().map(|f| f.display().to_string()).unwrap_or_default();
                tracing::warn!(
                    file,
                    why,
                    "{} changed but is invalid; keeping the previous version",
                    self.what
                );
                ReloadOutcome::Refused(why)
            }
        }
    }
}

fn read(files: &[PathBuf]) -> Result<Vec<Zeroizing<Vec<u8>>>, String> {
    let read = |path: &PathBuf| {
        std::fs::read(path)
            .map(Zeroizing::new)
            .map_err(|e| format!("{} cannot be read: {e}", path.display()))
    };
    files.iter().map(read).collect()
}

/// Hashes the file contents or the read error.
fn digest(read: &Result<Vec<Zeroizing<Vec<u8>>>, String>) -> [u8; 32] {
    let of = |part: &[u8]| Sha256::digest(part);
    // Hash each file separately to keep their boundaries unambiguous.
    match read {
        Ok(parts) => parts.iter().fold(Sha256::new(), |all, part| all.chain_update(of(part))),
        Err(why) => Sha256::new().chain_update(of(why.as_bytes())),
    }
    .finalize()
    .into()
}

#[cfg(test)]
mod tests {
    //! Tests of file reloading.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn number(contents: &Contents) -> Result<u64, String> {
        let text = std::str::from_utf8(&contents[0]).map_err(|e| e.to_string())?;
        text.trim().parse().map_err(|e| format!("{text:?} is no number: {e}"))
    }

    #[tokio::test]
    async fn valid_files_are_reloaded_and_errors_reported_once() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("number");
        let watch_every = |every| Watched::new("a test's file", vec![file.clone()], every, number);
        assert!(watch_every(Duration::ZERO).err().unwrap().contains("cannot be read"));
        std::fs::write(&file, "one").unwrap();
        assert!(watch_every(Duration::ZERO).err().unwrap().contains("no number"));

        std::fs::write(&file, "1").unwrap();
        let eager = Arc::new(watch_every(Duration::ZERO).unwrap());
        let lazy = Arc::new(watch_every(Duration::from_secs(3_600)).unwrap());
        assert_eq!(eager.reload_if_changed(), ReloadOutcome::Unchanged);
        std::fs::write(&file, "2").unwrap();
        assert_eq!((*eager.current().await, *lazy.current().await), (2, 1));
        std::fs::write(&file, "two").unwrap();
        assert!(matches!(eager.reload_if_changed(), ReloadOutcome::Refused(_)));
        assert_eq!(eager.reload_if_changed(), ReloadOutcome::Unchanged, "reported once");
        std::fs::remove_file(&file).unwrap();
        assert!(matches!(eager.reload_if_changed(), ReloadOutcome::Refused(_)));
        assert_eq!(*eager.current().await, 2);
        std::fs::write(&file, "3").unwrap();
        assert_eq!(lazy.reload_if_changed(), ReloadOutcome::Reloaded);
        assert_eq!(*lazy.used(), 3);
    }

    #[test]
    fn only_one_caller_checks_per_interval() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), "1").unwrap();
        let watched = Watched::new(
            "a test's file",
            vec![file.path().to_owned()],
            Duration::from_secs(3_600),
            number,
        )
        .unwrap();
        assert!(!watched.check_is_due());
        watched.last_check.lock().at -= Duration::from_secs(3_600);
        assert!(watched.check_is_due());
        assert!(!watched.check_is_due());
    }
}
