//! Decides which files share a table, and names the tables.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lakewright_actors::packs::infer::keys::naming::{is_descriptive, own_key, plural_subject};
use lakewright_actors::packs::infer::stored::{spelling, Stored};
use lakewright_actors::packs::infer::{
    distinct, stream_table_name, table_name, FormatHints, Inference,
};
use lakewright_proto::Error;
use lakewright_sources::files::{archive_members, is_workbook};
use serde_json::{json, Value};

use super::documents::may_have_records;
use super::input::{legacy_encoding, read_error, Input, Spooled};
use super::{invalid, Hints};
use crate::cli::commands::sql::text_rows;
use crate::cli::Context;

/// Extensions that may precede the last one, as in `deals.csv.gz`.
const EXTENSIONS: [&str; 11] =
    ["csv", "tsv", "txt", "json", "jsonl", "ndjson", "parquet", "avro", "snappy", "zstd", "gz"];
/// Month names in file names indicate a series.
const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// The files that are loaded into one table.
pub(super) struct Group {
    /// The table's name.
    pub name: String,
    /// The inputs in load order. There is at least one.
    pub inputs: Vec<Input>,
    /// The directory or archive of the first input.
    folder: PathBuf,
    /// The spellings of the columns.
    columns: BTreeSet<String>,
    /// What the rows are, if the name clearly says so.
    subject: Option<String>,
}

fn is_month(word: &str) -> bool {
    word.len() >= 3 && MONTHS.iter().any(|month| month.starts_with(word))
}

/// Names a table after a file, without extensions and parts such as the date in `a.2026-01.csv`.
fn name_of(file: &Path) -> String {
    let stem = file.file_stem().unwrap_or_default().to_string_lossy();
    let is_name = |(at, part): &(usize, &str)| {
        let part = part.to_lowercase();
        let is_word = |word: &str| is_descriptive(word) && !is_month(word);
        *at == 0 || !EXTENSIONS.contains(&part.as_str()) && part.split(['_', '-']).any(is_word)
    };
    let parts: Vec<&str> = stem.split('.').enumerate().filter(is_name).map(|(_, p)| p).collect();
    stream_table_name(&parts.join("_"))
}

/// Returns a sort key that puts `part2` before `part10`, and `jan` before `feb`.
fn natural_order(name: &str) -> (Vec<(String, u128)>, Option<usize>) {
    let letters: Vec<char> = name.to_lowercase().chars().collect();
    let class = |c: &char| (c.is_ascii_digit(), c.is_alphabetic());
    let (mut key, mut month) = (Vec::new(), None);
    for run in letters.chunk_by(|a, b| class(a) == class(b)) {
        let word: String = run.iter().collect();
        match word.parse::<u128>() {
            Ok(number) => key.push((String::new(), number)),
            Err(_) if is_month(&word) => month = MONTHS.iter().position(|m| m.starts_with(&word)),
            Err(_) => key.push((word, 0)),
        }
    }
    (key, month)
}

/// Collects files recursively, skipping hidden ones.
fn collect_files(path: &Path, out: &mut Vec<PathBuf>) -> Result<(), Error> {
    if !path.is_dir() {
        out.push(path.to_owned());
        return Ok(());
    }
    let entries = std::fs::read_dir(path).map_err(|e| read_error(path, &e))?;
    let mut entries: Vec<PathBuf> = entries.filter_map(|e| Some(e.ok()?.path())).collect();
    entries.sort();
    let is_hidden =
        |p: &Path| p.file_name().and_then(|n| n.to_str()).is_none_or(|n| n.starts_with(['.', '_']));
    entries.iter().filter(|p| !is_hidden(p)).try_for_each(|p| collect_files(p, out))
}

/// Lists the files and archive members that the arguments name, each once.
fn inputs(ctx: &Context, paths: &[String], hints: &Hints) -> Result<Vec<Input>, Error> {
    let mut config = json!({ "settle_ms": 0, "poll_ms": 10, "header": "auto" });
    for (key, value) in [("encoding", &hints.encoding), ("header", &hints.header)] {
        if let Some(value) = value {
            config[key] = Value::from(value.as_str());
        }
    }
    let (mut inputs, mut seen) = (Vec::new(), HashSet::new());
    for path in paths {
        let mut base = Input { shown: path.clone(), config: config.clone(), ..Input::default() };
        let mut files = Vec::new();
        if path.contains("://") {
            inputs.push(base);
            continue;
        } else if path == "-" {
            let (spooled, mut file) = Spooled::create()?;
            std::io::copy(&mut std::io::stdin().lock(), &mut file)
                .map_err(|e| invalid(format!("cannot copy standard input: {e}")))?;
            files.push(spooled.0.clone());
            base.spooled = Some(Arc::new(spooled));
        } else {
            std::fs::metadata(path).map_err(|e| read_error(Path::new(path), &e))?;
            collect_files(Path::new(path), &mut files)?;
        }
        for file in files {
            let shown = if path == "-" { "stdin".to_owned() } else { file.display().to_string() };
            let file = std::path::absolute(&file).map_err(|e| read_error(&file, &e))?;
            if !seen.insert(file.clone()) {
                continue;
            }
            let mut input = Input { shown, path: Some(file.clone()), ..base.clone() };
            if ctx.is_embedded() {
                input.shown = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
                input.is_from_browser = true;
            }
            if let Some(encoding) = legacy_encoding(&file).filter(|_| hints.encoding.is_none()) {
                ctx.out.remark(&format!("reading {} as {encoding}", input.shown));
                input.config["encoding"] = Value::from(encoding);
            }
            let members = archive_members(&file);
            if members.is_empty() {
                inputs.push(input);
            } else {
                inputs.extend(
                    members.into_iter().map(|m| Input { member: Some(m), ..input.clone() }),
                );
            }
        }
    }
    Ok(inputs)
}

/// Returns an input's path, followed by its path in the archive.
fn full_path(input: &Input) -> PathBuf {
    let file = input.path.clone().filter(|_| input.spooled.is_none());
    let mut path = file.unwrap_or_else(|| PathBuf::from(&input.shown));
    path.extend(&input.member);
    path
}

impl Group {
    /// Creates the group of one input. Fails if it has no records.
    async fn of(mut input: Input) -> Result<Self, Error> {
        let mut inference = Inference::default();
        let notices = input
            .read(|batch| {
                inference.take_with(&batch, |_, _, _| {});
                Ok(inference.is_empty())
            })
            .await?;
        if inference.is_empty() {
            let notices: Vec<String> = notices.into_iter().map(|n| n.message).collect();
            let member = input.member.map(|member| format!("/{member}")).unwrap_or_default();
            let empty = format!("no records found in {}{member}", input.shown);
            return Err(invalid(if notices.is_empty() { empty } else { notices.join("; ") }));
        }
        let fields = inference.finish("", FormatHints::default()).fields;
        let path = full_path(&input);
        let name = match input.path {
            Some(_) => name_of(&path),
            None => table_name(input.shown.trim_end_matches('/')),
        };
        let folder = path.parent().unwrap_or(&path).to_owned();
        let context = format!("{}_{name}", name_of(&folder));
        let is_generic = !name.split('_').any(is_descriptive);
        // `SCHEMA.TABLE.csv` names its table.
        let is_dotted = name != table_name(&path.to_string_lossy());
        let subject = plural_subject(if is_generic { &context } else { &name })
            .or_else(|| name.rsplit('_').find(|w| is_dotted && is_descriptive(w) && !is_month(w)))
            .filter(|_| is_dotted || own_key(&name, &fields).is_some())
            .map(str::to_owned);
        input.columns = fields.into_iter().map(|field| field.from).collect();
        let columns = input.columns.iter().map(|name| spelling(name)).collect();
        Ok(Self { name, inputs: vec![input], folder, columns, subject })
    }

    /// Uses a file's first line as its header if that matches the table better than the detected one.
    pub async fn match_header(&mut self, stored: &Stored) {
        for input in &mut self.inputs {
            let detected = stored.known_names(&input.columns);
            if detected == input.columns.len() {
                continue;
            }
            let mut first_line = input.clone();
            first_line.config["header"] = Value::from("1");
            let Ok(mut group) = Box::pin(Self::of(first_line)).await else { continue };
            let found = group.inputs.remove(0);
            if stored.known_names(&found.columns) > detected.max(found.columns.len() / 2) {
                *input = found;
            }
        }
    }

    /// Returns the worksheet, if the group is one of several tables in a workbook.
    pub fn sheet(&self) -> Option<&str> {
        self.inputs[0].config["sheet"].as_str()
    }

    /// Returns the part before the first dot, if the table is named after a dotted file name.
    pub fn short_name(&self) -> Option<String> {
        let first = &self.inputs[0];
        let short = table_name(&first.shown);
        // The store encodes other characters, so `continues` could not recognize the file.
        (self.name.is_ascii()
            && short != self.name
            && name_of(Path::new(&first.shown)) == self.name)
            .then_some(short)
    }

    /// Returns whether the table `short` was loaded from files of these names, and from no others
    /// that start with `short`.
    pub async fn continues(&self, ctx: &Context, tenant: &str, short: &str) -> Result<bool, Error> {
        let query = format!(
            "SELECT DISTINCT split_part(split_part(_location, '@', 1), '/', 1) AS file \
             FROM \"{tenant}\".bronze.\"files_{short}\""
        );
        let uploads = Box::pin(text_rows(ctx, query)).await.map_err(|e| {
            let file = &self.inputs[0].shown;
            invalid(format!(
                "cannot check whether {file} belongs to table {short}: {}; pass --name",
                e.message
            ))
        })?;
        let files = uploads.iter().flatten().filter_map(|name| Some(name.split_once('-')?.1));
        let related = files.filter(|file| table_name(file) == short);
        let names: HashSet<String> = related.map(|file| name_of(Path::new(file))).collect();
        let own: HashSet<String> =
            self.inputs.iter().map(|input| name_of(Path::new(&input.shown))).collect();
        Ok(!names.is_empty() && names.is_subset(&own))
    }

    /// Returns the name without numbers and months.
    fn series(&self) -> Vec<&str> {
        let words = self.name.split(|c: char| c == '_' || c.is_ascii_digit());
        words.filter(|word| !word.is_empty() && !is_month(word)).collect()
    }

    /// Returns whether another group holds more rows of the same table.
    fn accepts(&self, other: &Self, is_named: bool) -> bool {
        let is_remote = |group: &Self| group.inputs[0].path.is_none();
        let subjects = self.subject.as_ref().zip(other.subject.as_ref());
        // The last word of `orders_netherlands` only looks like a plural.
        let starts = |group: &Self, word: &str| group.name.split('_').next() == Some(word);
        let is_unrelated = !is_named
            && subjects.is_some_and(|(a, b)| {
                let is_shared = |word: &str| starts(self, word) && starts(other, word);
                let is_dotted = self.short_name().is_some() || other.short_name().is_some();
                a != b && (is_dotted || !is_shared(a.as_str()) && !is_shared(b.as_str()))
            });
        if is_remote(self) || is_remote(other) || self.sheet() != other.sheet() || is_unrelated {
            return false;
        }
        // A series of exports may gain or lose columns.
        let is_nested =
            self.columns.is_subset(&other.columns) || other.columns.is_subset(&self.columns);
        self.columns == other.columns && (is_named || self.sheet().is_none())
            || is_nested && self.series() == other.series()
    }
}

/// Returns a group for each table of a workbook, or one group for any other input.
async fn tables_of(input: Input, skipped: &mut Vec<String>) -> Result<Vec<Group>, Error> {
    let mut sheets = Vec::new();
    if input.path.is_some() && is_workbook(&full_path(&input).to_string_lossy()) {
        let mut book = input.clone();
        book.config["stream_by"] = Value::from("sheet");
        // Reading the workbook below reports why it cannot be listed.
        for stream in book.connector()?.discover().await.unwrap_or_default() {
            let mut sheet = input.clone();
            sheet.config["sheet"] = Value::from(stream.name);
            sheets.push(sheet);
        }
    }
    let mut found = Vec::new();
    if sheets.len() > 1 {
        for sheet in sheets {
            let title = format!("skipped sheet {} of {}", sheet.config["sheet"], sheet.shown);
            match Group::of(sheet).await {
                Ok(group) if group.columns.len() > 1 => found.push(group),
                Ok(_) => skipped.push(format!("{title}: it has only one column")),
                Err(e) => skipped.push(format!("{title}: {}", e.message)),
            }
        }
    }
    if found.len() < 2 {
        found = vec![Group::of(input).await?];
    }
    Ok(found)
}

/// Gives each group a name of its own.
fn name_tables(groups: &mut [Group], chosen: Option<&str>) {
    let files: Vec<Option<PathBuf>> = groups.iter().map(|g| g.inputs[0].path.clone()).collect();
    for (at, group) in groups.iter_mut().enumerate() {
        // An archive that holds one table is named like a compressed file.
        let first = &group.inputs[0];
        if first.member.is_some() && files.iter().filter(|f| **f == first.path).count() == 1 {
            group.name = name_of(Path::new(&first.shown));
        }
        let own = chosen.unwrap_or(&group.name);
        group.name = match group.sheet() {
            Some(sheet) if sheet != own => {
                stream_table_name(&format!("{own}_{}", table_name(sheet)))
            }
            None if chosen.is_some() && at > 0 => {
                stream_table_name(&format!("{own}_{}", group.name))
            }
            _ => own.to_owned(),
        };
    }
    let places: Vec<_> = groups.iter().map(|g| (g.name.clone(), g.folder.clone())).collect();
    let mut taken = HashSet::new();
    for group in groups {
        if places.iter().any(|(name, folder)| *name == group.name && *folder != group.folder) {
            group.name = stream_table_name(&format!("{}_{}", name_of(&group.folder), group.name));
        }
        group.name = distinct(group.name.clone(), &mut taken);
    }
}

/// Groups the inputs by table. Also returns a message for each input that is skipped, which
/// is an error if the load `replaces` tables and the input may hold some of their rows.
pub(super) async fn find(
    ctx: &Context,
    paths: &[String],
    hints: &Hints,
    replaces: bool,
) -> Result<(Vec<Group>, Vec<String>), Error> {
    let (mut groups, mut skipped) = (Vec::<Group>::new(), Vec::new());
    let mut unread: Vec<(PathBuf, String)> = Vec::new();
    for input in inputs(ctx, paths, hints)? {
        let is_remote = input.path.is_none();
        let path = full_path(&input);
        let found = match Box::pin(tables_of(input, &mut skipped)).await {
            Err(e) if !is_remote => {
                unread.push((path, e.message.clone()));
                skipped.push(e.message);
                continue;
            }
            found => found?,
        };
        for new in found {
            match groups.iter_mut().find(|group| group.accepts(&new, hints.name.is_some())) {
                Some(group) => {
                    group.columns.extend(new.columns);
                    group.inputs.extend(new.inputs);
                }
                None => groups.push(new),
            }
        }
    }
    for (path, why) in unread.iter().filter(|_| replaces) {
        let is_alike = |input: &Input| full_path(input).extension() == path.extension();
        if may_have_records(path) || groups.iter().flat_map(|group| &group.inputs).any(is_alike) {
            return Err(invalid(format!("{why}; --replace needs records from every file")));
        }
    }
    name_tables(&mut groups, hints.name.as_deref());
    // A shell expands `*` in byte order. Any other order of the arguments is deliberate.
    if paths.is_sorted() {
        for group in &mut groups {
            group.inputs.sort_by_cached_key(|i| natural_order(&full_path(i).to_string_lossy()));
        }
    }
    Ok((groups, skipped))
}
