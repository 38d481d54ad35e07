//! Lists the files that a user's arguments name. This is the only part that runs on the client.

use std::collections::HashSet;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use lakewright_api::admin::LoadFile;
use lakewright_proto::Error;
use lakewright_sources::document::is_word;
use lakewright_sources::files::{
    Omission, delta_refusal, is_subscription_file, partition_prefix, subscription_refusal,
};

use super::spool::Spool;
use super::{LocalFile, file_name, read_error};
use crate::invalid;

const DOCUMENTS: &[&str] = &["md", "markdown", "mdx", "html", "htm", "xhtml", "pdf", "docx"];
/// Directories that hold generated or third-party documents.
const GENERATED: &[&str] = &["node_modules", "_build", "_site"];
/// Documents that only accompany a data set.
const NOTICES: &[&str] = &["readme", "license", "licence", "changelog"];
/// Extensions of data files whose format is detected from their content.
const GENERIC_DATA: &[&str] = &["dat", "data", "log", "out"];
const IMAGES: &[&str] = &["gif", "jpeg", "jpg", "png", "svg", "webp"];
/// Bytes examined to distinguish a delimited `.txt` file from prose.
const SAMPLE_BYTES: u64 = 64 << 10;

/// Which files are documents.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Documents {
    /// No file.
    None,
    /// All but the Word files in directories, which release 1.0 skips.
    Default,
    /// These too.
    WithWord,
}

/// The files of a load.
#[derive(Default)]
pub struct Found {
    /// The files, each listed once.
    pub files: Vec<LocalFile>,
    /// Notices about omitted files.
    pub notices: Vec<String>,
    /// Why data files cannot be opened.
    pub unreadable: Vec<String>,
    /// Whether the user chose the order of the files.
    pub keep_order: bool,
    /// Holds the copy of standard input.
    spool: Option<Spool>,
}

pub(crate) fn is_document(file: &Path) -> bool {
    is_one_of(file.extension(), DOCUMENTS)
}

/// Returns whether a listing of documents omits a file or directory.
pub(crate) fn is_unlisted(path: &Path) -> bool {
    // Word creates such a file beside each open document.
    let is_lock = file_name(path).starts_with("~$") && is_word(&file_name(path));
    file_name(path).starts_with('.') || is_lock || is_one_of(path.file_name(), GENERATED)
}

fn is_one_of(name: Option<&std::ffi::OsStr>, names: &[&str]) -> bool {
    name.is_some_and(|actual| names.iter().any(|name| actual.eq_ignore_ascii_case(name)))
}

/// A file without an extension is data if it is numbered, like `part-0000` but not `Makefile`.
fn is_data(file: &Path) -> bool {
    lakewright_sources::files::has_data_extension(&file_name(file))
        || is_one_of(file.extension(), GENERIC_DATA)
        || file.extension().is_none() && file_name(file).contains(char::is_numeric)
}

/// Returns whether the name of an unreadable file suggests that it has records.
pub(crate) fn may_have_records(file: &Path) -> bool {
    match is_one_of(file.extension(), &["txt"]) {
        true => !is_one_of(file.file_stem(), NOTICES),
        false => is_data(file),
    }
}

/// Returns whether a file is a `.txt` file in which most lines have no delimiter.
fn is_prose(path: &Path) -> bool {
    let mut head = Vec::new();
    let read = |file: std::fs::File| file.take(SAMPLE_BYTES).read_to_end(&mut head);
    if !is_one_of(path.extension(), &["txt"]) || std::fs::File::open(path).and_then(read).is_err() {
        return false;
    }
    let head = String::from_utf8_lossy(&head).replace(", ", " ");
    !['\t', ',', ';', '|'].into_iter().any(|delimiter| {
        let delimited = head.lines().filter(|line| line.contains(delimiter)).count();
        delimited > 1 && delimited * 2 > head.lines().count()
    })
}

/// Lists the files at or below a path in the order of their names. `admits` selects the entries of
/// each directory.
fn walk(root: &Path, mut admits: impl FnMut(&Path) -> bool) -> Result<Vec<PathBuf>, Error> {
    let mut files = Vec::new();
    let mut seen = HashSet::new();
    let mut open = vec![root.to_owned()];
    while let Some(path) = open.pop() {
        if path != root && !admits(&path) {
            continue;
        }
        if !path.is_dir() {
            files.push(path);
        } else if seen.insert(path.canonicalize().map_err(read_error(&path))?) {
            // Each directory is entered once, because symbolic links can form a cycle.
            open.extend(entries(&path)?.into_iter().rev());
        }
    }
    Ok(files)
}

/// Returns the relative paths of a directory's documents, and adds its other inputs to `rest`.
fn split(
    dir: &Path,
    wanted: Documents,
    rest: &mut Vec<String>,
    notices: &mut Vec<String>,
) -> Result<Vec<PathBuf>, Error> {
    // Unlike data files, documents may have names such as `_index.md`.
    let files = walk(dir, |path| !is_unlisted(path) && (path.is_dir() || path.is_file()))?;
    let is_omitted = |file: &Path| wanted != Documents::WithWord && is_word(&file_name(file));
    let is_read = |file: &Path| is_document(file) && !is_omitted(file);
    let omitted: Vec<&PathBuf> = files.iter().filter(|file| is_omitted(file)).collect();
    if let Some(first) = omitted.first() {
        notices.push(format!(
            "skipped Word files: {} ({} in total); pass --word to load them",
            first.display(),
            omitted.len()
        ));
    }
    let has_data = !files.iter().all(|f| is_read(f) || is_one_of(f.extension(), IMAGES));
    if !files.iter().any(|f| is_read(f) && !(has_data && is_one_of(f.file_stem(), NOTICES))) {
        rest.push(dir.display().to_string());
        return Ok(Vec::new());
    }
    let relative = |file: &PathBuf| file.strip_prefix(dir).unwrap_or(file).to_owned();
    let (documents, mut others): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|file| is_read(file) || is_prose(file));
    others.retain(|file| !is_omitted(file));
    others.retain(|file| {
        // A folder such as `_static` is reported only if it has data.
        let mut skip_notices = Vec::new();
        let mut parts = file.ancestors().take_while(|part| *part != dir);
        let is_kept = parts.all(|part| may_hold_data(part, &mut skip_notices));
        notices.extend(skip_notices.into_iter().filter(|_| is_data(file)));
        is_kept
    });
    notices.dedup();
    let (data, skipped): (Vec<_>, Vec<_>) = others.into_iter().partition(|file| is_data(file));
    if let Some(first) = skipped.first() {
        notices.push(format!(
            "skipped files that are neither documents nor data: {} ({} in total)",
            first.display(),
            skipped.len()
        ));
    }
    rest.extend(data.iter().map(|file| file.display().to_string()));
    Ok(documents.iter().map(relative).collect())
}

/// Selects the entries of a directory of data. Like Hadoop, a load skips all names that start with
/// `_`, and it reports those that could be data.
fn may_hold_data(entry: &Path, notices: &mut Vec<String>) -> bool {
    match entry.file_name().and_then(|name| name.to_str()) {
        Some(name) if name.starts_with('.') || Omission::of(name) == Some(Omission::Certain) => {}
        Some(name) if !name.starts_with('_') => return true,
        _ if entry.is_dir() || is_data(entry) => notices.push(format!(
            "skipped {} because of its name; pass it as an argument to load it",
            text(entry)
        )),
        _ => {}
    }
    false
}

/// Lists a directory in the order of its names.
fn entries(dir: &Path) -> Result<Vec<PathBuf>, Error> {
    if dir.join("_delta_log").is_dir() {
        return Err(invalid(delta_refusal(&text(dir))));
    }
    let entries = std::fs::read_dir(dir).map_err(read_error(dir))?;
    let paths: io::Result<Vec<PathBuf>> = entries.map(|entry| entry.map(|e| e.path())).collect();
    let mut paths = paths.map_err(read_error(dir))?;
    paths.sort();
    Ok(paths)
}

fn text(path: &Path) -> String {
    path.display().to_string()
}

/// Returns the `key=value` directories below `root`, and those with which its own path ends.
fn partitions(root: &Path, file: &Path) -> String {
    let is_plain = |dir: &&Path| *dir != file && !file_name(dir).contains('=');
    let top = root.ancestors().find(is_plain).unwrap_or(root);
    let inner = file.strip_prefix(top).unwrap_or(file);
    partition_prefix(&text(inner)).trim_end_matches('/').to_owned()
}

fn modified_us(file: &Path) -> Option<i64> {
    let modified = std::fs::metadata(file).ok()?.modified().ok()?;
    modified.duration_since(std::time::UNIX_EPOCH).ok()?.as_micros().try_into().ok()
}

impl Found {
    fn add(&mut self, origin: LoadFile, path: Option<PathBuf>) {
        self.files.push(LocalFile { origin, path, ..LocalFile::default() });
    }

    fn is_readable(&mut self, file: &Path) -> bool {
        let opened = match file.is_file() {
            true => std::fs::File::open(file).map(drop),
            false => Err(io::Error::other("it is not a regular file")),
        };
        opened.map_err(|e| self.unreadable.push(read_error(file)(e).message)).is_ok()
    }

    /// Adds the documents of an argument, and its other inputs to `rest`.
    fn add_documents(
        &mut self,
        input: &str,
        wanted: Documents,
        rest: &mut Vec<String>,
    ) -> Result<(), Error> {
        let path = Path::new(input);
        let (dir, documents) = if path.is_dir() {
            (path.to_owned(), split(path, wanted, rest, &mut self.notices)?)
        } else if path.is_file() && is_document(path) {
            (path.with_file_name("."), vec![PathBuf::from(file_name(path))])
        } else {
            rest.push(input.to_owned());
            return Ok(());
        };
        let dir = dir.canonicalize().map_err(read_error(path))?;
        let is_listed = path.is_dir();
        for document in documents {
            let file = dir.join(&document);
            let Some(path) = file.to_str().map(str::to_owned) else {
                self.notices.push(format!("skipped {}: the name is not valid UTF-8", text(&file)));
                continue;
            };
            let name = text(&document);
            let directory = text(&dir);
            let unreadable =
                std::fs::File::open(&file).err().map(|e| e.to_string()).unwrap_or_default();
            let content = unreadable.is_empty().then_some(file);
            self.add(
                LoadFile { name, path, directory, is_listed, unreadable, ..Default::default() },
                content,
            );
        }
        Ok(())
    }

    fn add_standard_input(&mut self) -> Result<(), Error> {
        let spool = Spool::new(&std::env::temp_dir())?;
        let (path, mut file) = self.spool.get_or_insert(spool).create("stdin")?;
        io::copy(&mut io::stdin().lock(), &mut file)
            .map_err(|e| invalid(format!("cannot copy standard input: {e}")))?;
        self.add(LoadFile { name: "stdin".to_owned(), ..LoadFile::default() }, Some(path));
        Ok(())
    }

    fn add_data(&mut self, input: &Path, seen: &mut HashSet<PathBuf>) -> Result<(), Error> {
        std::fs::metadata(input).map_err(read_error(input))?;
        let root = std::path::absolute(input).map_err(read_error(input))?;
        let real_root = root.canonicalize().map_err(read_error(input))?;
        let files = walk(input, |path| may_hold_data(path, &mut self.notices))?;
        for shown in files {
            if !self.is_readable(&shown) {
                continue;
            }
            let file = std::path::absolute(&shown).map_err(read_error(&shown))?;
            let real = file.canonicalize().unwrap_or_else(|_| file.clone());
            if is_subscription_file(&text(&real)) {
                return Err(invalid(subscription_refusal(&text(input))));
            }
            let origin = LoadFile {
                name: text(&shown),
                path: text(&file),
                real_path: text(&real),
                partitions: partitions(&root, &file),
                modified_us: modified_us(&file).unwrap_or_default(),
                root: if shown == input { String::new() } else { text(&real_root) },
                ..LoadFile::default()
            };
            if seen.insert(real) {
                self.add(origin, Some(file));
            }
        }
        Ok(())
    }
}

/// Lists the files of these paths, URLs and `-`.
///
/// # Errors
/// Fails if a path cannot be listed, or if there are arguments but no files.
pub fn find(inputs: &[String], wanted: Documents) -> Result<Found, Error> {
    let mut discovered = Found::default();
    let mut rest = Vec::new();
    let mut seen = HashSet::new();
    for input in inputs {
        match wanted {
            Documents::None => rest.push(input.clone()),
            _ => discovered.add_documents(input, wanted, &mut rest)?,
        }
    }
    // A shell expands `*` in byte order. Any other order of the arguments is deliberate.
    discovered.keep_order = !rest.is_sorted();
    for name in rest {
        if name.contains("://") {
            discovered.add(LoadFile { name, is_url: true, ..LoadFile::default() }, None);
        } else if name == "-" {
            discovered.add_standard_input()?;
        } else {
            discovered.add_data(Path::new(&name), &mut seen)?;
        }
    }
    if discovered.files.is_empty() && !inputs.is_empty() {
        let empty = || format!("no records found in {}", inputs.join(", "));
        return Err(invalid(discovered.unreadable.pop().unwrap_or_else(empty)));
    }
    Ok(discovered)
}
