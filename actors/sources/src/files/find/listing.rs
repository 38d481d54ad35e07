//! Lists the names, sizes, timestamps and identities of files in a directory or S3 prefix.

mod folders;

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::{SystemTime, UNIX_EPOCH};

use cpu_time::ThreadTime;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_connector::SourceError;
use lakewright_connector::access::{SourceReach, lake_access_message};
use lakewright_connector::delivery::manifest::Manifest;
use lakewright_connector::wording::s3_reason;
use lakewright_proto::ErrorCode;
use lakewright_storage::StorageError;
use lakewright_storage::object::{OwnBucket, Store, StoreConfig, StoreUrl};
use lakewright_storage::shares::TenantShare;
use parking_lot::Mutex;
use regex::{Regex, RegexBuilder};
use tokio::runtime::Handle;

use super::auxiliary::{DELTA_LOG, Omission, delta_refusal, has_manifest_name, is_listed_manifest};
use super::file::file_info;
pub use super::file::{FileInfo, Root};
use super::local::{CheckedPath, is_policy_denial};
use super::source::FileError;
use super::subscriptions::{SUBSCRIPTIONS_FOLDER, is_subscription_file, subscription_refusal};
use crate::common::clock;
use crate::files::config::{FilesConfig, Format, glob};

/// The part of a bucket to list. Directories are always listed in full.
#[derive(Clone, Debug)]
pub enum Extent {
    /// Every object.
    Whole,
    /// Objects whose names sort after this one.
    After(String),
    /// One object, which shows that the bucket can be listed.
    First,
}

/// The number of skipped files and one example, by the extension or name that excludes them.
type SkippedFiles = BTreeMap<String, (u64, FileInfo)>;

/// Maximum unsupported extensions reported.
const MAX_SKIPPED_EXTENSIONS: usize = 20;
/// The number of files listed between CPU share checks.
const STEP: usize = 512;
/// The most possible manifests that a listing keeps.
const MAX_MANIFESTS: usize = 100_000;

/// Lists the matching files under a root.
#[derive(Clone)]
pub struct Listing {
    /// The directory or prefix.
    pub root: Root,
    /// Without a pattern, every file is listed.
    pattern: Option<Regex>,
    /// The configured pattern, which can ask for auxiliary files. `None` if all are wanted.
    asked: Option<String>,
    /// Whether the configuration names manifests, which makes them the data.
    reads_manifests: bool,
    /// The doubtful files of the last listing.
    doubtful: Arc<Mutex<SkippedFiles>>,
    /// The possible manifests of the last listing, even if the pattern excludes them.
    pub manifests: Arc<Mutex<Vec<FileInfo>>>,
    /// Whether all supported files are included.
    takes_all: bool,
    /// The unsupported files found so far.
    passed: Arc<Mutex<SkippedFiles>>,
    /// Used to diagnose a failed listing.
    settings: Option<StoreConfig>,
    /// The lake's location, which the source must not alias.
    lake: Option<OwnBucket>,
    /// Set once the source is verified not to be the lake.
    is_elsewhere: OnceLock<()>,
    /// Whether all files existed before the first listing.
    is_complete: bool,
    share: Option<TenantShare>,
}

/// Returns the current time in Unix microseconds.
pub fn now_micros() -> i64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |d| i64::try_from(d.as_micros()).unwrap_or(i64::MAX))
}

/// Returns a file's metadata, following symlinks. If the target is not allowed, returns the
/// symlink's metadata so that the read reports the error.
fn entry_metadata(entry: &fs::DirEntry, path: &Path, reach: &SourceReach) -> Option<fs::Metadata> {
    let itself = entry.metadata().ok()?;
    if !itself.is_symlink() {
        return Some(itself).filter(fs::Metadata::is_file);
    }
    match CheckedPath::find(path, reach) {
        Ok(place) => place.metadata().ok().filter(fs::Metadata::is_file),
        Err(e) => is_policy_denial(&e).then_some(itself),
    }
}

/// Returns an absolute path for messages, since users do not know the node's working directory.
fn full(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}

/// Explains why a directory cannot be listed.
fn local_failure(what: &Path, e: &io::Error) -> SourceError {
    let why = match e.kind() {
        io::ErrorKind::NotFound => "does not exist; mount it or correct `url`".to_owned(),
        _ if is_policy_denial(e) => format!("is not accessible: {e}"),
        io::ErrorKind::PermissionDenied => {
            "is not readable by this process; change its permissions".to_owned()
        }
        _ => format!("cannot be read: {e}"),
    };
    SourceError::Retry {
        message: format!(
            "{} {why}; ingestion resumes from the same position once it is available",
            full(what).display()
        ),
        after: None,
    }
}

impl Listing {
    /// Opens the root. Call it within a runtime.
    pub fn open(
        config: &FilesConfig,
        reach: &Arc<SourceReach>,
        settings: StoreConfig,
        uploads: Option<Store>,
    ) -> Result<Self, SourceError> {
        if let Some(store) = uploads {
            let listing = Self::over(Root::Remote(store, Handle::current()), config)?;
            // The sender of an upload has already chosen its files.
            return Ok(Self { asked: None, is_complete: config.settle_ms == 0, ..listing });
        }
        let fatal = |e: String| SourceError::fatal(e);
        let root = match StoreUrl::parse(&config.url).map_err(|e| fatal(e.message))? {
            StoreUrl::Local(dir) => Root::Local(dir, Arc::clone(reach)),
            StoreUrl::S3 { .. } => {
                let store = Store::open_source(&settings)
                    .map_err(|e| fatal(format!("{}: {e}", config.url)))?;
                Root::Remote(store, Handle::current())
            }
        };
        Ok(Self { settings: Some(settings), lake: reach.lake.clone(), ..Self::over(root, config)? })
    }

    /// Creates a listing over an open root.
    pub fn over(root: Root, config: &FilesConfig) -> Result<Self, SourceError> {
        let pattern = glob::compile(&config.file_pattern()).map_err(SourceError::fatal)?;
        // Windows programs often use upper-case names such as `DEALS.CSV`.
        let any_case =
            RegexBuilder::new(pattern.as_str()).case_insensitive(config.pattern.is_none()).build();
        Ok(Self {
            root,
            pattern: Some(any_case.unwrap_or(pattern)),
            asked: (config.format != Format::Document)
                .then(|| config.pattern.clone().unwrap_or_default()),
            reads_manifests: config
                .pattern
                .iter()
                .chain([&config.stream])
                .any(|name| has_manifest_name(name)),
            doubtful: Arc::default(),
            manifests: Arc::default(),
            takes_all: config.takes_all(),
            passed: Arc::default(),
            settings: None,
            lake: None,
            is_elsewhere: OnceLock::new(),
            is_complete: false,
            share: None,
        })
    }

    /// Charges the listing's CPU time to a tenant.
    #[must_use]
    pub fn sharing(self, share: Option<TenantShare>) -> Self {
        Self { share, ..self }
    }

    /// Returns how long new files can still appear with a past timestamp, in microseconds. This
    /// depends on the resolution of the kernel's or server's clock.
    pub fn margin(&self) -> i64 {
        match self.root {
            _ if self.is_complete => 0,
            Root::Local(..) => 20_000,
            Root::Remote(..) => 2_000_000,
        }
    }

    /// Returns whether the root is in an object store.
    pub fn is_bucket(&self) -> bool {
        matches!(self.root, Root::Remote(..))
    }

    /// Returns the configured pattern, or nothing if there is none or the files are documents.
    pub fn asked_pattern(&self) -> &str {
        self.asked.as_deref().unwrap_or_default()
    }

    /// Returns whether the root is a single local file.
    pub fn is_one_file(&self) -> bool {
        matches!(&self.root, Root::Local(path, _) if path.is_file())
    }

    /// Classifies the parts of a path that the pattern does not spell out.
    fn omission(&self, path: &str) -> Option<Omission> {
        let asked = self.asked.as_ref()?;
        let is_asked = |name: &str| {
            let parts = asked.split(['/', '{', ',']);
            let mut starts = parts.filter_map(|part| part.split(['*', '?', '[', '}']).next());
            starts.any(|start| !start.is_empty() && name.starts_with(start))
        };
        path.split('/').filter_map(|name| Omission::of(name).filter(|_| !is_asked(name))).max()
    }

    fn omits(&self, path: &str) -> bool {
        self.omission(path) == Some(Omission::Certain)
    }

    fn is_doubtful(&self, file: &FileInfo) -> Result<bool, FileError> {
        let is_named = self.reads_manifests && has_manifest_name(&file.name);
        Ok(!is_named
            && (self.omission(&file.name).is_some() || is_listed_manifest(&self.root, file)?))
    }

    /// Removes and returns the files that the last listing omitted although they could be data.
    pub fn take_doubtful(&self) -> SkippedFiles {
        std::mem::take(&mut self.doubtful.lock())
    }

    /// Returns whether a file of this name is read.
    pub fn is_included(&self, path: &str) -> bool {
        self.matches(path) && self.omission(path).is_none()
    }

    /// Returns whether a file is read or reported as doubtful. Files without an extension match by
    /// default, except markers such as `_SUCCESS`.
    fn matches(&self, path: &str) -> bool {
        if self.omits(path) {
            return false;
        }
        let name = path.rsplit('/').next().unwrap_or(path);
        self.pattern.as_ref().is_none_or(|pattern| pattern.is_match(path))
            || self.takes_all && !name.contains('.') && !name.starts_with('_')
    }

    fn record_manifest(&self, file: impl FnOnce() -> Option<FileInfo>) {
        let mut all = self.manifests.lock();
        if !self.reads_manifests && all.len() < MAX_MANIFESTS {
            all.extend(file());
        }
    }

    /// Records an excluded file.
    fn record_skipped(&self, file: impl FnOnce() -> Option<FileInfo>, path: &str) {
        if Manifest::is_named(path) {
            return self.record_manifest(file);
        }
        let is_reported = self.takes_all && !self.omits(path) && !path.ends_with(".crc");
        let Some((_, ending)) = path.rsplit_once('.').filter(|_| is_reported) else {
            return;
        };
        let mut passed = self.passed.lock();
        if let Some((files, _)) = passed.get_mut(ending) {
            *files += 1;
        } else if passed.len() < MAX_SKIPPED_EXTENSIONS && !ending.contains('/') {
            file().map(|file| passed.insert(ending.to_owned(), (1, file)));
        }
    }

    /// Removes and returns the unsupported files of the last listing.
    pub fn take_skipped(&self) -> BTreeMap<String, (u64, FileInfo)> {
        std::mem::take(&mut self.passed.lock())
    }

    /// Visits each file in arbitrary order, blocking the thread. Discard the results on error.
    pub fn each(
        &self,
        extent: &Extent,
        visit: &mut dyn FnMut(FileInfo),
    ) -> Result<(), SourceError> {
        let mut visited = 0;
        let mut since = ThreadTime::now();
        let is_selective = !self.is_one_file() && self.asked.is_some();
        let mut failure = None;
        let mut doubtful = SkippedFiles::new();
        self.manifests.lock().clear();
        let url = self.settings.as_ref().filter(|_| self.asked.is_some()).map(|store| &store.url);
        let visit = &mut |file: FileInfo| {
            if url.is_some_and(|url| is_subscription_file(&format!("{url}/{}", file.name))) {
                doubtful.entry(SUBSCRIPTIONS_FOLDER.to_owned()).or_insert((0, file)).0 += 1;
                return;
            }
            if is_selective && Manifest::is_named(&file.name) {
                self.record_manifest(|| Some(file.clone()));
            }
            match (is_selective && failure.is_none()).then(|| self.is_doubtful(&file)) {
                Some(Ok(true)) => {
                    let part = file.name.split('/').find(|part| Omission::of(part).is_some());
                    let cause = part.unwrap_or_default().to_owned();
                    doubtful.entry(cause).or_insert((0, file)).0 += 1;
                }
                Some(Err(FileError::Transient(why))) => {
                    failure = Some(format!("cannot read {}: {why}", file.name))
                }
                // Reading the file reports any other error.
                _ => visit(file),
            }
            visited += 1;
            if let Some(share) = self.share.as_ref().filter(|_| visited % STEP == 0) {
                share.add(std::mem::replace(&mut since, ThreadTime::now()).elapsed());
                while let Some(pause) = share.pause() {
                    std::thread::sleep(pause);
                }
            }
        };
        match &self.root {
            Root::Local(root, reach) => self.list_local(root, reach, visit)?,
            Root::Remote(store, handle) => {
                self.list_remote(store, handle, extent, visit)?;
                self.refuse_lake(handle)?;
            }
        }
        // Beside other files, such as the seller data feeds, subscriptions are only skipped.
        if let (Some(url), Extent::Whole, 0) = (url, extent, visited)
            && doubtful.contains_key(SUBSCRIPTIONS_FOLDER)
        {
            return Err(SourceError::fatal(subscription_refusal(url)));
        }
        *self.doubtful.lock() = doubtful;
        failure.map_or(Ok(()), |message| Err(SourceError::Retry { message, after: None }))
    }

    /// Fails if the source is the lake under another name. Runs once, after a successful listing.
    fn refuse_lake(&self, handle: &Handle) -> Result<(), SourceError> {
        let (Some(lake), Some(settings), None) =
            (&self.lake, &self.settings, self.is_elsewhere.get())
        else {
            return Ok(());
        };
        match handle.block_on(lake.is_aliased_by(settings)) {
            Ok(true) => Err(SourceError::fatal(lake_access_message(&settings.url))),
            Ok(false) => {
                self.is_elsewhere.get_or_init(|| ());
                Ok(())
            }
            Err(e) => Err(SourceError::Retry {
                message: format!("{} cannot be read: {e}", settings.url),
                after: None,
            }),
        }
    }

    fn list_local(
        &self,
        root: &Path,
        reach: &SourceReach,
        visit: &mut dyn FnMut(FileInfo),
    ) -> Result<(), SourceError> {
        let top = CheckedPath::find(root, reach)
            .and_then(|place| place.metadata())
            .map_err(|e| local_failure(root, &e))?;
        if top.is_file() {
            if let Some(name) = root.file_name().and_then(|n| n.to_str()) {
                visit(file_info(name.to_owned(), &top));
            }
            return Ok(());
        }
        let mut dirs = vec![(root.to_owned(), String::new(), None::<PathBuf>)];
        while let Some((dir, prefix, delta)) = dirs.pop() {
            // Keep the handle open, because the entries are resolved through it.
            let (entries, _place) = match CheckedPath::find(&dir, reach)
                .and_then(|place| Ok((place.entries()?, place)))
            {
                Ok(entries) => entries,
                // Ignore subdirectories that are deleted or become symlinks during the listing.
                Err(e)
                    if dir != root
                        && (e.kind() == io::ErrorKind::NotFound || is_policy_denial(&e)) =>
                {
                    continue;
                }
                Err(e) => return Err(local_failure(&dir, &e)),
            };
            let has_log = self.pattern.is_some()
                && fs::symlink_metadata(dir.join(DELTA_LOG)).is_ok_and(|m| !m.is_file());
            let delta = delta.or_else(|| has_log.then(|| full(&dir)));
            for entry in entries {
                let entry = entry.map_err(|e| local_failure(&dir, &e))?;
                let file_name = entry.file_name();
                let Some(name) = file_name.to_str() else {
                    tracing::warn!(path = %dir.join(&file_name).display(), "skipping file with a non-UTF-8 name");
                    continue;
                };
                // Hidden files are usually incomplete temporary files.
                if name.starts_with('.') || self.omits(name) {
                    continue;
                }
                let path = format!("{prefix}{name}");
                match entry.file_type() {
                    Ok(t) if t.is_dir() => {
                        dirs.push((dir.join(name), format!("{path}/"), delta.clone()))
                    }
                    Ok(_) if self.matches(&path) => {
                        if let Some(table) = &delta {
                            return Err(SourceError::fatal(delta_refusal(
                                &table.to_string_lossy(),
                            )));
                        }
                        if let Some(m) = entry_metadata(&entry, &dir.join(name), reach) {
                            visit(file_info(path, &m));
                        }
                    }
                    Ok(_) => {
                        let file = || {
                            Some(file_info(
                                path.clone(),
                                &entry_metadata(&entry, &dir.join(name), reach)?,
                            ))
                        };
                        self.record_skipped(file, &path);
                    }
                    Err(_) => {}
                }
            }
        }
        Ok(())
    }

    fn list_remote(
        &self,
        store: &Store,
        handle: &Handle,
        extent: &Extent,
        visit: &mut dyn FnMut(FileInfo),
    ) -> Result<(), SourceError> {
        let mut objects = match extent {
            Extent::Whole => store.list(""),
            Extent::After(name) => store.list_after(name),
            Extent::First => store.list("").take(1).boxed(),
        };
        // Objects are listed in name order, so those of a table surround its log.
        let mut table = None::<String>;
        let mut included = None::<String>;
        let mut refused = None;
        let listed = loop {
            // A visit may read the object, so it runs outside `block_on`.
            let m = match handle.block_on(objects.try_next()) {
                Ok(Some(m)) => m,
                end => break end.map(drop),
            };
            let path = m.location.as_ref().to_owned();
            let time = m.last_modified.timestamp_micros();
            // Without an ETag, rely on the timestamp.
            let id = m.e_tag.unwrap_or_default();
            let info = FileInfo { name: m.location.into(), size: m.size, time, modified: time, id };
            if let Some((folder, rest)) = path.split_once(DELTA_LOG)
                && rest.starts_with('/')
                && (folder.is_empty() || folder.ends_with('/'))
            {
                table = Some(folder.to_owned());
            }
            if self.matches(&path) {
                visit(info);
                included = Some(path);
            } else {
                self.record_skipped(|| Some(info), &path);
            }
            if table.as_ref().zip(included.as_ref()).is_some_and(|(t, name)| name.starts_with(t)) {
                refused = table.take();
            }
        };
        if let Some(table) = refused.filter(|_| self.pattern.is_some()) {
            return Err(SourceError::fatal(delta_refusal(&format!("{store}/{table}"))));
        }
        listed.map_err(|e| self.remote_failure(store, handle, &e))
    }

    /// Explains why a bucket cannot be listed.
    fn remote_failure(&self, store: &Store, handle: &Handle, e: &StorageError) -> SourceError {
        let detail = e.to_string();
        if clock::is_skew_error(&detail) {
            return SourceError::Retry { message: clock::explain(&detail), after: None };
        }
        // The store's health check produces a clearer message.
        let clear =
            self.settings.as_ref().and_then(|s| handle.block_on(Store::check_source(s)).err());
        let is_persistent = lakewright_connector::http::is_tls_mismatch(e)
            || clear.as_ref().is_some_and(|c| {
                matches!(
                    c.code(),
                    ErrorCode::NotFound | ErrorCode::InvalidArgument | ErrorCode::PermissionDenied
                )
            });
        let reported = clear.map_or_else(
            || format!("{store} cannot be listed: {e}"),
            |c| format!("{c}{}", s3_reason(&detail)),
        );
        SourceError::retry(reported, is_persistent)
    }
}
