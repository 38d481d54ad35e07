//! Decides which files share a table, and names the tables.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lakewright_actors::packs::infer::keys::naming::{is_descriptive, own_key, plural_subject};
use lakewright_actors::packs::infer::spellings::spelling;
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::packs::infer::{
    FormatHints, Inference, distinct, stream_table_name, table_name,
};
use lakewright_api::admin::LoadOptions;
use lakewright_catalog::records::{Rule, Slice};
use lakewright_connector::delivery::is_stamped;
use lakewright_connector::{RawBatch, SourceNotice};
use lakewright_proto::{Error, ErrorCode, Layer, Message, Step};
use lakewright_sources::files::{
    CONTENT_SKIPPED, FilesConfig, Omission, archive_members, is_month, is_workbook, natural_order,
};
use serde_json::{Value, json};

use super::input::{DAMAGED_FILE, Input, full_path};
use super::json_lists::{self, Recorded, table_of_list};
use crate::client::Client;
use crate::find::arguments::may_have_records;
use crate::find::{LocalFile, incomplete_replacement};
use crate::host::Lake;
use crate::invalid;
use crate::options::given;

/// Extensions that may precede the last one, as in `deals.csv.gz`.
const EXTENSIONS: [&str; 11] =
    ["csv", "tsv", "txt", "json", "jsonl", "ndjson", "parquet", "avro", "snappy", "zstd", "gz"];

/// The files that are loaded into one table.
#[derive(Clone)]
pub(crate) struct Group {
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
    /// Whether its workbook has other tables.
    is_one_of_several: bool,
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

/// Returns an input for each file, or for each of its members if it is an archive.
async fn inputs(
    lake: Option<&Lake>,
    client: &Client,
    files: &[LocalFile],
    options: &LoadOptions,
) -> Vec<Input> {
    let mut config = json!({ "settle_ms": 0, "poll_ms": 10, "header": "auto" });
    for (key, value) in [
        ("encoding", &options.encoding),
        ("header", &options.header),
        ("total_row", &options.total_row),
    ] {
        if let Some(value) = given(value) {
            config[key] = Value::from(value);
        }
    }
    if options.no_quotes {
        config["csv"]["quotes"] = Value::from(false);
    }
    if options.binary_hex {
        config["binary_hex"] = Value::from(true);
    }
    if let Some(path) = json_lists::setting(options) {
        config["records_path"] = Value::from(path);
    }
    let limit = lake.map(|lake| lake.services.reach.record_bytes);
    if let Some(limit) = limit.filter(|limit| *limit < FilesConfig::default().max_record_bytes) {
        config["max_record_bytes"] = Value::from(limit);
    }
    let base = Input { config, lake: lake.cloned(), ..Input::default() };
    let mut inputs = Vec::new();
    let has_data = !files.iter().all(LocalFile::is_auxiliary);
    for file in files {
        if has_data && file.is_auxiliary() {
            let name = &file.origin.name;
            client
                .notice(format!("skipped {name}: {}; load it alone to read it", Omission::REASON))
                .await;
            continue;
        }
        let mut input = Input { file: Arc::new(file.clone()), ..base.clone() };
        let path = file.path.as_deref();
        input.has_manifests = path.is_none();
        let members = path.map(archive_members).unwrap_or_default();
        if members.is_empty() {
            inputs.push(input);
            continue;
        }
        for (member, omission) in members {
            let input = Input { member: Some(member), ..input.clone() };
            match omission {
                None => inputs.push(input),
                Some(Omission::Doubtful) => {
                    let name = full_path(&input).display().to_string();
                    client.notice(format!("skipped {name}: {}", Omission::REASON)).await;
                }
                Some(Omission::Certain) => {}
            }
        }
    }
    inputs
}

/// Names the table of a single input.
fn own_name(input: &Input) -> String {
    match input.file.path {
        Some(_) => name_of(&full_path(input)),
        None => table_name(input.shown().trim_end_matches('/')),
    }
}

/// Returns a name without numbers and months.
fn series(name: &str) -> Vec<&str> {
    let words = name.split(|c: char| c == '_' || c.is_ascii_digit());
    words.filter(|word| !word.is_empty() && !is_month(word)).collect()
}

impl Group {
    /// Creates the group of one input. Fails if it has no records.
    async fn of(mut input: Input) -> Result<Self, Error> {
        let mut inference = Inference::default();
        let mut is_json = false;
        let mut is_export = false;
        // The columns do not depend on the last row, about which the table may have an answer.
        let mut start = input.clone();
        start.config["total_row"] = Value::from("keep");
        let (notices, paths) = start
            .read_with_paths(|batch| {
                is_json = batch.format == lakewright_connector::PayloadFormat::Json;
                is_export = batch.arrivals.iter().any(|arrival| arrival.file.export.is_some());
                inference.take_with(&batch, |_, _, _| {});
                Ok(inference.is_empty())
            })
            .await?;
        if inference.is_empty() {
            let is_whole = notices.iter().all(|notice| notice.kind == CONTENT_SKIPPED);
            let read = paths.read.as_deref().or(input.config["records_path"].as_str());
            let is_page = is_whole && read.is_some() && read == input.records_path.as_deref();
            let mut advice = Vec::new();
            let text = |notice: SourceNotice| notice.message.into_text(&mut advice);
            let notices: Vec<String> = notices.into_iter().map(text).collect();
            let member =
                input.member.as_ref().map(|member| format!("/{member}")).unwrap_or_default();
            let empty = format!("no records found in {}{member}", input.shown());
            if is_page || notices.is_empty() && input.file.listed.is_some() {
                let empty = [vec![empty], notices].concat().join("; ");
                return Err(Error::new(ErrorCode::NotFound, Message::of(empty, &advice)));
            }
            let why = if notices.is_empty() { empty } else { notices.join("; ") };
            return Err(invalid(Message::of(why, &advice)));
        }
        let fields = inference.finish("", FormatHints::default()).fields;
        let path = full_path(&input);
        let name = own_name(&input);
        if paths.is_overriding && input.file.path.is_some() {
            input.config["records_path"] = Value::from(paths.read.clone().unwrap_or_default());
        }
        input.records_path = paths.read;
        let is_plain = |dir: &&Path| !crate::find::file_name(dir).contains('=');
        let folder = path.ancestors().skip(1).find(is_plain).unwrap_or(&path).to_owned();
        let context = format!("{}_{name}", name_of(&folder));
        let is_generic = !name.split('_').any(is_descriptive);
        // `SCHEMA.TABLE.csv` names its table.
        let is_dotted = name != table_name(&path.to_string_lossy());
        let subject = plural_subject(if is_generic { &context } else { &name })
            .or_else(|| name.rsplit('_').find(|w| is_dotted && is_descriptive(w) && !is_month(w)))
            .filter(|_| is_dotted || own_key(&name, &fields).is_some())
            .map(str::to_owned);
        input.is_json = is_json;
        input.has_manifests &= is_export;
        input.columns = fields.into_iter().map(|field| field.from).collect();
        let columns = input.columns.iter().map(|name| spelling(name)).collect();
        Ok(Self { name, inputs: vec![input], folder, columns, subject, is_one_of_several: false })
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
            let with_header = group.inputs.remove(0);
            if stored.known_names(&with_header.columns)
                > detected.max(with_header.columns.len() / 2)
            {
                *input = with_header;
            }
        }
    }

    /// Returns the worksheet, if the group is one of several tables in a workbook.
    pub fn sheet(&self) -> Option<&str> {
        self.inputs[0].config["sheet"].as_str().filter(|_| self.is_one_of_several)
    }

    /// Returns the path of its list, if a document gives a table for each.
    pub fn list(&self) -> Option<&str> {
        let config = &self.inputs[0].config;
        config["records_path"].as_str().filter(|_| config["skip_lists"].is_array())
    }

    /// Returns what follows the name of the file in that of the table, if the file has several.
    pub fn suffix(&self) -> Option<String> {
        let part = self.list().map(str::to_owned).or_else(|| self.sheet().map(table_name))?;
        stream_table_name(&format!("a_{part}")).strip_prefix('a').map(str::to_owned)
    }

    /// Returns the part before the first dot, if the table is named after a dotted file name.
    pub fn short_name(&self) -> Option<String> {
        let first = &self.inputs[0];
        let short = table_name(first.shown());
        // The store encodes other characters, so `continues` could not recognize the file.
        (self.name.is_ascii()
            && short != self.name
            && name_of(Path::new(first.shown())) == self.name)
            .then_some(short)
    }

    /// Returns whether the table `short` was loaded from files of these names, and from no others
    /// that start with `short`.
    pub async fn continues(&self, lake: &Lake, short: &str, stream: &str) -> Result<bool, Error> {
        let query = format!(
            "SELECT DISTINCT split_part(split_part(_location, '@', 1), '/', 1) AS file \
             FROM bronze.\"files_{stream}\""
        );
        let uploads = lake.host.query(&query).await.map_err(|e| {
            let file = self.inputs[0].shown();
            e.within(|why| format!("cannot check whether {file} belongs to table {short}: {why}"))
                .advise("; pass {}", [Step::ChooseTable])
        })?;
        let files = uploads.iter().flatten().filter_map(|name| Some(name.split_once('-')?.1));
        let related = files.filter(|file| table_name(file) == short);
        let names: HashSet<String> = related.map(|file| name_of(Path::new(file))).collect();
        let input_names: HashSet<String> =
            self.inputs.iter().map(|input| name_of(Path::new(input.shown()))).collect();
        Ok(!names.is_empty() && names.is_subset(&input_names))
    }

    /// Returns whether another group holds more rows of the same table.
    fn accepts(&self, other: &Self, is_named: bool) -> bool {
        let is_remote = |group: &Self| group.inputs[0].file.path.is_none();
        let subjects = self.subject.as_ref().zip(other.subject.as_ref());
        // The last word of `orders_netherlands` only looks like a plural.
        let starts = |group: &Self, word: &str| group.name.split('_').next() == Some(word);
        let is_unrelated = !is_named
            && subjects.is_some_and(|(a, b)| {
                let is_shared = |word: &str| starts(self, word) && starts(other, word);
                let is_dotted = self.short_name().is_some() || other.short_name().is_some();
                a != b && (is_dotted || !is_shared(a.as_str()) && !is_shared(b.as_str()))
            });
        let is_other_part = self.sheet() != other.sheet() || self.list() != other.list();
        if is_remote(self) || is_remote(other) || is_other_part || is_unrelated {
            return false;
        }
        // A series of exports may gain or lose columns.
        let is_nested =
            self.columns.is_subset(&other.columns) || other.columns.is_subset(&self.columns);
        self.columns == other.columns && (is_named || self.sheet().is_none())
            || (is_nested || self.is_continued_by(other))
                && series(&self.name) == series(&other.name)
    }

    /// Returns whether both are periods of one report or dated series, whose columns can be renamed.
    fn is_continued_by(&self, other: &Self) -> bool {
        let first = &self.inputs[0];
        let next = &other.inputs[0];
        let is_dated = |input: &Input| is_stamped(&crate::find::file_name(&full_path(input)));
        let is_series = first.file.listed.is_some() && next.file.listed.is_some()
            || self.folder == other.folder && is_dated(first) && is_dated(next);
        let shared = self.columns.intersection(&other.columns).count();
        is_series && shared > 1 && 2 * shared >= other.columns.len()
    }
}

/// Returns a group for each of a document's `lists` or a workbook's tables, or else one group.
async fn tables_of(
    client: &Client,
    input: Input,
    lists: Vec<Input>,
    skipped: &mut Vec<String>,
) -> Result<Vec<Group>, Error> {
    let mut sheets = Vec::new();
    let mut groups = Vec::new();
    for list in lists {
        groups.push(Group::of(list).await?);
    }
    if is_workbook(&full_path(&input).to_string_lossy()) {
        let mut book = input.clone();
        book.config["stream_by"] = Value::from("sheet");
        // Reading the workbook below reports why it cannot be listed.
        for stream in book.connector()?.discover().await.unwrap_or_default() {
            let mut sheet = input.clone();
            sheet.config["sheet"] = Value::from(stream.name);
            sheets.push(sheet);
        }
    }
    if sheets.len() > 1 {
        for sheet in sheets {
            let title = format!("skipped sheet {} of {}", sheet.config["sheet"], sheet.shown());
            match Group::of(sheet).await {
                Ok(group) if group.columns.len() > 1 => {
                    groups.push(Group { is_one_of_several: true, ..group })
                }
                Ok(_) => skipped.push(format!("{title}: it has only one column")),
                Err(e) if e.is(DAMAGED_FILE) => return Err(e),
                Err(e) => skipped.push(format!("{title}: {}", client.text(e.to_message()))),
            }
        }
    }
    match groups.as_mut_slice() {
        [] => groups = vec![Group::of(input).await?],
        [only] => only.is_one_of_several = false,
        _ => {}
    }
    Ok(groups)
}

/// Gives each group a name of its own.
fn name_tables(groups: &mut [Group], chosen: Option<&str>) {
    let files: Vec<Option<PathBuf>> =
        groups.iter().map(|g| g.inputs[0].file.path.clone()).collect();
    for (at, group) in groups.iter_mut().enumerate() {
        // An archive that holds one table is named like a compressed file.
        let first = &group.inputs[0];
        if first.member.is_some() && files.iter().filter(|f| **f == first.file.path).count() == 1 {
            group.name = name_of(Path::new(first.shown()));
        }
        let base_name = chosen.unwrap_or(&group.name);
        group.name = match (group.list(), group.sheet()) {
            (Some(path), _) => table_of_list(base_name, path),
            (_, Some(sheet)) if sheet != base_name => {
                stream_table_name(&format!("{base_name}_{}", table_name(sheet)))
            }
            (_, None) if chosen.is_some() && at > 0 => {
                stream_table_name(&format!("{base_name}_{}", group.name))
            }
            _ => base_name.to_owned(),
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

/// The inputs of a load.
#[derive(Default)]
pub(crate) struct Found {
    pub groups: Vec<Group>,
    /// Why each of the others is skipped.
    pub skipped: Vec<String>,
    /// Whether a document had an empty list at its table's path, which is no fault.
    pub has_empty_page: bool,
    /// The parts of exports that have no records, each with the likely name of its table.
    pub empty_parts: Vec<(String, Input)>,
}

/// Returns the encoding of the table that an input is likely to join. `name` is its first choice.
fn likely_encoding(input: &Input, name: &str, groups: &[Group]) -> Result<Option<String>, Error> {
    let Some(lake) = &input.lake else { return Ok(None) };
    let path = full_path(input);
    let neighbours = groups.iter().filter(|group| path.starts_with(&group.folder));
    let names = [name.to_owned(), name_of(Path::new(input.shown())), table_name(input.shown())];
    for name in names.iter().chain(neighbours.map(|group| &group.name)) {
        let table = lake.services.catalog.view().table_by_name(lake.tenant, Layer::Silver, name)?;
        if let Some(table) = table {
            return Ok(table.encoding);
        }
    }
    Ok(None)
}

/// Returns whether a file without records is a part of an export, and not a mistake.
fn may_be_empty(input: &Input, recorded: Option<Slice>, options: &LoadOptions) -> bool {
    let name = crate::find::file_name(&full_path(input));
    // A writer's task that has no rows leaves such a file.
    if name.starts_with("part-") || name.ends_with(".parquet") {
        return true;
    }
    let is_exception = options.append || options.replace || !options.mode.is_empty();
    let chosen = crate::options::rule(options).ok().flatten().map(|chosen| chosen.rule());
    match chosen.or(recorded.filter(|_| !is_exception).map(Rule::Replace)) {
        Some(Rule::Replace(Slice::File)) => true,
        // An empty file among those of a folder may be incomplete.
        Some(Rule::Replace(Slice::Folder)) => options.reload,
        _ => false,
    }
}

/// Returns whether an input is undamaged and has no records.
async fn is_empty(input: &Input) -> bool {
    let mut records = 0;
    let take = |batch: RawBatch| {
        records += batch.records();
        Ok(records == 0)
    };
    let notices = input.read(take).await;
    records == 0 && notices.is_ok_and(|all| all.iter().all(|notice| notice.kind == CONTENT_SKIPPED))
}

/// Groups the inputs by table. Fails if one is damaged, or if the load replaces tables and a skipped
/// input may hold some of their rows.
pub(crate) async fn find(
    lake: Option<&Lake>,
    client: &Client,
    files: &[LocalFile],
    options: &LoadOptions,
) -> Result<Found, Error> {
    let Found { mut groups, mut skipped, mut has_empty_page, mut empty_parts } = Found::default();
    let mut unread: Vec<(PathBuf, String)> = Vec::new();
    for mut input in inputs(lake, client, files, options).await {
        let name = given(&options.name).map_or_else(|| own_name(&input), str::to_owned);
        let encoding = likely_encoding(&input, &name, &groups)?;
        input.use_table_encoding(encoding.as_deref());
        let recorded = Recorded::read(&input, &name)?;
        let is_earlier = |group: &&Group| {
            let is_series = !options.name.is_empty() || series(&group.name) == series(&name);
            is_series && group.list().is_none()
        };
        let earlier = groups.iter().find(is_earlier).and_then(|g| g.inputs[0].records_path.clone());
        input.records_path = recorded.path.clone().or(earlier);
        let lists = Box::pin(recorded.split(&input, options)).await?;
        let is_remote = input.file.path.is_none();
        let path = full_path(&input);
        let is_listed = input.file.listed.is_some();
        let is_part = !is_remote && may_be_empty(&input, recorded.slice, options);
        let tables = Box::pin(tables_of(client, input.clone(), lists, &mut skipped)).await;
        // An export may have empty parts, but no unreadable ones.
        let is_empty_part = match &tables {
            Err(e) if is_listed => e.code == ErrorCode::NotFound,
            Err(_) => is_part && Box::pin(is_empty(&input)).await,
            Ok(_) => false,
        };
        if is_empty_part {
            empty_parts.push((name, input));
            continue;
        }
        let tables = match tables {
            Err(e)
                if e.code == ErrorCode::NotFound && !options.replace && !recorded.is_replaced =>
            {
                client.notice(e.to_message()).await;
                has_empty_page = true;
                continue;
            }
            Err(e) if !is_remote && !is_listed && !e.is(DAMAGED_FILE) => {
                unread.push((path, client.text(e.to_message())));
                skipped.push(e.message);
                continue;
            }
            tables => tables?,
        };
        for new in tables {
            match groups.iter_mut().find(|group| group.accepts(&new, !options.name.is_empty())) {
                Some(group) => {
                    group.columns.extend(new.columns);
                    group.inputs.extend(new.inputs);
                }
                None => groups.push(new),
            }
        }
    }
    for (path, why) in unread.iter().filter(|_| options.replace || !options.replace_file.is_empty())
    {
        let is_alike = |input: &Input| full_path(input).extension() == path.extension();
        if may_have_records(path) || groups.iter().flat_map(|group| &group.inputs).any(is_alike) {
            return Err(incomplete_replacement(why));
        }
    }
    name_tables(&mut groups, given(&options.name));
    if !options.keep_order {
        for group in &mut groups {
            group.inputs.sort_by_cached_key(|i| natural_order(&full_path(i).to_string_lossy()));
        }
    }
    Ok(Found { groups, skipped, has_empty_page, empty_parts })
}
