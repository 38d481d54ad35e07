//! Loads Markdown, HTML and PDF files as one row each.
//!
//! The text is extracted locally and uploaded as one file. A row's key is the document's absolute
//! path, so documents from different directories never overwrite each other.

use std::collections::{BTreeMap, HashSet};
use std::io::{self, BufWriter, Read as _, Write as _};
use std::path::{Path, PathBuf};

use encoding_rs::{Encoding, UTF_8};
use lakewright_actors::packs::infer::table_name;
use lakewright_proto::Error;
use lakewright_sources::document;
use lakewright_storage::pack::Pack;
use serde_json::{json, Value};

use super::{
    ingest_file, invalid, legacy_encoding, pin_files, stored_pack, Hints, LoadArgs, Spooled,
};
use crate::cli::client::Admin;
use crate::cli::commands::sql::text_rows;
use crate::cli::Context;

const DOCUMENTS: &[&str] = &["md", "markdown", "mdx", "html", "htm", "xhtml", "pdf"];
/// Directories that hold generated or third-party documents.
const GENERATED: &[&str] = &["node_modules", "_build", "_site"];
/// Documents that only accompany a data set.
const NOTICES: &[&str] = &["readme", "license", "licence", "changelog"];
/// Extensions of data files whose format is detected from their content.
const GENERIC_DATA: &[&str] = &["dat", "data", "log", "out"];
const IMAGES: &[&str] = &["gif", "jpeg", "jpg", "png", "svg", "webp"];
/// Bytes examined to distinguish a delimited `.txt` file from prose.
const SAMPLE_BYTES: u64 = 64 << 10;

/// The documents that are loaded into one table.
#[derive(Default)]
pub(super) struct Collection {
    name: String,
    /// The directories that were listed completely.
    roots: Vec<PathBuf>,
    /// The value of the `path` column, by absolute path.
    files: BTreeMap<PathBuf, String>,
    encoding: Option<&'static Encoding>,
    /// The temporary directory of files from a browser, which is not part of their keys.
    staging: PathBuf,
}

fn read_error(path: &Path) -> impl Fn(io::Error) -> Error + '_ {
    move |e| invalid(format!("cannot read {}: {e}", path.display()))
}

fn is_one_of(name: Option<&std::ffi::OsStr>, names: &[&str]) -> bool {
    name.is_some_and(|own| names.iter().any(|name| own.eq_ignore_ascii_case(name)))
}

fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// A file without an extension is data if it is numbered, like `part-0000` but not `Makefile`.
fn is_data(file: &Path) -> bool {
    lakewright_sources::files::has_data_extension(&file_name(file))
        || is_one_of(file.extension(), GENERIC_DATA)
        || file.extension().is_none() && file_name(file).contains(char::is_numeric)
}

/// Returns whether the name of an unreadable file suggests that it has records.
pub(super) fn may_have_records(file: &Path) -> bool {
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

/// Lists files recursively. Unlike data files, documents may have names such as `_index.md`.
fn list(dir: &Path, seen: &mut HashSet<PathBuf>, files: &mut Vec<PathBuf>) -> Result<(), Error> {
    // Symbolic links can form a cycle.
    if !seen.insert(dir.canonicalize().map_err(read_error(dir))?) {
        return Ok(());
    }
    let entries = std::fs::read_dir(dir).map_err(read_error(dir))?;
    let paths: io::Result<Vec<PathBuf>> = entries.map(|entry| entry.map(|e| e.path())).collect();
    let mut paths = paths.map_err(read_error(dir))?;
    paths.retain(|path| {
        !file_name(path).starts_with('.') && !is_one_of(path.file_name(), GENERATED)
    });
    paths.sort();
    for path in paths {
        if path.is_dir() {
            list(&path, seen, files)?;
        } else if path.is_file() {
            files.push(path);
        }
    }
    Ok(())
}

/// Returns the relative paths of a directory's documents, and adds its other inputs to `rest`.
fn split(ctx: &Context, dir: &Path, rest: &mut Vec<String>) -> Result<Vec<PathBuf>, Error> {
    let mut files = Vec::new();
    list(dir, &mut HashSet::new(), &mut files)?;
    let is_document = |file: &PathBuf| is_one_of(file.extension(), DOCUMENTS);
    let has_data = !files.iter().all(|f| is_document(f) || is_one_of(f.extension(), IMAGES));
    if !files.iter().any(|f| is_document(f) && !(has_data && is_one_of(f.file_stem(), NOTICES))) {
        rest.push(dir.display().to_string());
        return Ok(Vec::new());
    }
    let relative = |file: &PathBuf| file.strip_prefix(dir).unwrap_or(file).to_owned();
    let (documents, mut others): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|file| is_document(file) || is_prose(file));
    others
        .retain(|file| !relative(file).iter().any(|part| part.to_string_lossy().starts_with('_')));
    let (data, skipped): (Vec<_>, Vec<_>) = others.into_iter().partition(|file| is_data(file));
    if let Some(first) = skipped.first() {
        ctx.out.remark(&format!(
            "skipped files that are neither documents nor data: {} ({} in total)",
            first.display(),
            skipped.len()
        ));
    }
    rest.extend(data.iter().map(|file| file.display().to_string()));
    Ok(documents.iter().map(relative).collect())
}

/// Separates the documents among `inputs` from the remaining inputs.
pub(super) fn find(
    ctx: &Context,
    inputs: &[String],
    hints: &Hints,
) -> Result<(Vec<Collection>, Vec<String>), Error> {
    let (mut collections, mut rest) = (BTreeMap::<String, Collection>::new(), Vec::new());
    for input in inputs {
        let path = Path::new(input);
        let (dir, documents) = if path.is_dir() {
            (path.to_owned(), split(ctx, path, &mut rest)?)
        } else if path.is_file() && is_one_of(path.extension(), DOCUMENTS) {
            (path.with_file_name("."), vec![PathBuf::from(file_name(path))])
        } else {
            rest.push(input.clone());
            continue;
        };
        if documents.is_empty() {
            continue;
        }
        let dir = dir.canonicalize().map_err(read_error(path))?;
        let folder = if ctx.is_embedded() { "documents".to_owned() } else { file_name(&dir) };
        let name = hints.name.clone().unwrap_or_else(|| table_name(&folder));
        let collection = collections.entry(name.clone()).or_default();
        collection.name = name;
        if ctx.is_embedded() {
            collection.staging.clone_from(&dir);
        }
        if let Some(label) = &hints.encoding {
            let unknown = || invalid(format!("unknown encoding {label:?}"));
            collection.encoding = Some(Encoding::for_label(label.as_bytes()).ok_or_else(unknown)?);
        }
        collection.files.extend(documents.iter().map(|f| (dir.join(f), f.display().to_string())));
        collection.roots.extend(path.is_dir().then_some(dir));
    }
    Ok((collections.into_values().collect(), rest))
}

impl Collection {
    /// Returns the table's name. `taken` lists the tables of this command's data files.
    fn table(&self, taken: &[String]) -> String {
        let name = &self.name;
        if taken.contains(name) {
            format!("{name}_documents")
        } else {
            name.clone()
        }
    }

    /// Describes what [`load`] would do.
    pub fn preview(&self, taken: &[String]) -> Value {
        json!({ "table": self.table(taken), "documents": self.files.len() })
    }

    /// Extracts one document's record.
    fn record(&self, file: &Path, path: &str) -> Result<Value, String> {
        if std::fs::metadata(file).map_err(|e| e.to_string())?.len() > document::MAX_BYTES {
            return Err(format!(
                "the document exceeds the limit of {} MiB",
                document::MAX_BYTES >> 20
            ));
        }
        let bytes = std::fs::read(file).map_err(|e| e.to_string())?;
        let fields = if document::is_pdf(&bytes) {
            document::fields(path, &bytes)?
        } else {
            let detected = || Encoding::for_label(legacy_encoding(file)?.as_bytes());
            let (text, encoding, is_malformed) =
                self.encoding.or_else(detected).unwrap_or(UTF_8).decode(&bytes);
            if is_malformed {
                return Err(format!(
                    "the text is not valid {}; specify --encoding",
                    encoding.name()
                ));
            }
            document::fields(path, text.as_bytes())?
        };
        let key = file.strip_prefix(&self.staging).unwrap_or(file);
        let key = key.to_str().ok_or("the file name is not valid UTF-8")?;
        Ok(fields.into_iter().chain([("file", key.to_owned())]).collect())
    }

    /// Returns whether a stored document was removed from one of the listed directories.
    fn is_removed(&self, file: &Path) -> bool {
        self.roots.iter().any(|root| file.starts_with(root))
            && file.metadata().is_err_and(|e| {
                matches!(e.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory)
            })
    }
}

/// Creates the pack of a table of documents. Returns whether it existed.
async fn ensure_pack(admin: &Admin, tenant: &str, table: &str) -> Result<bool, Error> {
    if let Ok(pack) = Pack::parse(&stored_pack(admin, tenant, table).await?) {
        if pack.entities().iter().any(|e| {
            e.table() == table
                && e.operation().is_some()
                && e.fields().iter().any(|f| f.name == "file")
        }) {
            return Ok(true);
        }
        return Err(invalid(format!(
            "pack {table} already exists and has no table of documents with that name; choose \
             another table with --name"
        )));
    }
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
    pin_files(admin, tenant, table, vec![("entities.yaml".to_owned(), entities.into_bytes())])
        .await?;
    Ok(false)
}

/// Returns the keys of the stored documents to delete.
async fn deletions(
    ctx: &Context,
    (tenant, table): (&str, &str),
    collection: &Collection,
    replace: bool,
) -> Result<Vec<String>, Error> {
    let query = format!("SELECT _source_key FROM \"{tenant}\".silver.\"{table}\"");
    let stored = match text_rows(ctx, query).await {
        Err(e) if !replace => {
            ctx.out.remark(&format!(
                "{table}: rows of removed files are kept because the table cannot be queried: {e}"
            ));
            Vec::new()
        }
        stored => stored?,
    };
    let unlisted = stored
        .into_iter()
        .flatten()
        .filter(|key| !collection.files.contains_key(&collection.staging.join(key)));
    let (deleted, kept): (Vec<String>, Vec<String>) =
        unlisted.partition(|key| replace || collection.is_removed(Path::new(key)));
    if !kept.is_empty() && !collection.roots.is_empty() {
        ctx.out.remark(&format!(
            "{table}: kept {} documents from other locations; use --replace to delete them",
            kept.len()
        ));
    }
    Ok(deleted)
}

/// Loads a collection and returns its summary. `taken` lists the tables of this command's data
/// files. An unreadable document keeps its stored row. Returns `None` if no document beside those
/// files is readable.
pub(super) async fn load(
    ctx: &Context,
    admin: &Admin,
    tenant: &str,
    collection: &Collection,
    taken: &[String],
    args: &LoadArgs,
) -> Result<Option<Value>, Error> {
    let table = collection.table(taken);
    let (spooled, file) = Spooled::create()?;
    let write_error = |e: io::Error| invalid(format!("cannot write {}: {e}", spooled.0.display()));
    let (mut out, mut skipped) = (BufWriter::new(file), Vec::new());
    for (file, path) in &collection.files {
        match collection.record(file, path) {
            Ok(record) => writeln!(out, "{record}").map_err(write_error)?,
            Err(why) => {
                ctx.out.remark(&format!("skipped {}: {why}", file.display()));
                skipped.push(json!({ "location": file.display().to_string(), "detail": why }));
            }
        }
    }
    let count = collection.files.len() - skipped.len();
    if count == 0 {
        if !taken.is_empty() {
            return Ok(None);
        }
        return Err(invalid(format!("none of the documents for table {table} could be read")));
    }
    if ensure_pack(admin, tenant, &table).await? && !args.append {
        for key in deletions(ctx, (tenant, &table), collection, args.replace).await? {
            writeln!(out, "{}", json!({ "file": key, "op": "delete" })).map_err(write_error)?;
        }
    }
    out.flush().map_err(write_error)?;
    let config = json!({ "format": "ndjson" });
    let mut summary = Box::pin(ingest_file(ctx, admin, tenant, &table, &spooled.0, config)).await?;
    summary["documents"] = Value::from(count);
    summary["skipped_documents"] = Value::from(skipped);
    Ok(Some(summary))
}
