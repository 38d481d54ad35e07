//! Reads and writes the entries of loaded files in the catalog's ledger, and names files in uploads.
//!
//! A row without a key is identified by its file's name in the upload. The name starts with a tag of
//! the path, so that a rewritten file replaces its rows, or also with a checksum, so that it adds
//! rows.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::supervision::shard::intake::{list_path, read_lists};
use lakewright_actors::transaction;
use lakewright_catalog::records::LoadedFile;
use lakewright_connector::delivery::names::{without_number, without_tag};
use lakewright_connector::delivery::Delivered;
use lakewright_proto::Error;
use sha2::{Digest as _, Sha256};
use xxhash_rust::xxh3::xxh3_128;

use crate::decode::input::Input;
use crate::destination::Destination;
use crate::find::{file_name, read_error};
use crate::host::Lake;

/// The length of a tag that depends only on the path.
const PATH_TAG: usize = 8;
/// The maximum number of key ranges in a query.
const MAX_RANGES: usize = 16;
/// The record hashes in an entry.
pub(crate) const SAMPLE: usize = 16;
/// The size of the entries that one catalog command holds.
const MAX_BYTES: usize = 2 << 20;
/// The size of an entry without its name and sample.
const ENTRY_BYTES: usize = 128;

pub(crate) fn tag(name: &str) -> &str {
    name.split_once('-').map_or(name, |(tag, _)| tag)
}

fn name_of(path: &str, checksum: Option<u32>) -> String {
    let tag = hex::encode(&Sha256::digest(path)[..PATH_TAG / 2]);
    let checksum = checksum.map(|sum| format!("{sum:08x}")).unwrap_or_default();
    format!("{tag}{checksum}-{}", file_name(Path::new(path)))
}

/// Returns whether a delivered file with an input's name can also have its path. The console knows
/// only the name, and a folder only the path below it.
pub(super) fn may_share_path(input: &Input, old: &Delivered) -> bool {
    let path = Path::new(&input.file.origin.path);
    if !old.is_loaded && path.ends_with(without_number(&old.name)) {
        return true;
    }
    let bare = hash_path(&file_name(path));
    let own = path_hash(input);
    old.is_loaded
        && !input.file.origin.path.is_empty()
        && (own == bare
            || old.file.path == bare
            || old.file.path == own
            || old.file.name == input.listed_name())
}

/// Names standard input, which has no path.
fn content_name(path: &Path) -> Result<String, Error> {
    let mut file = std::fs::File::open(path).map_err(read_error(path))?;
    let mut sha = Sha256::new();
    std::io::copy(&mut file, &mut sha).map_err(read_error(path))?;
    Ok(format!("{}-{}", hex::encode(&sha.finalize()[..PATH_TAG]), file_name(path)))
}

/// Ends the digest of a file that was read with `binary_hex`.
const HEX: &str = "-hex";

/// Identifies the records of a file, which also depend on how it is read.
fn digest(input: &Input) -> String {
    let (file, config) = (&input.file, &input.config);
    let [header, encoding, sheet] = ["header", "encoding", "sheet"].map(|key| &config[key]);
    let mut all = format!("{} {header} {encoding} {sheet} {}", file.digest, file.origin.partitions);
    all.extend(config.pointer("/csv/quotes").map(|_| "/csv/quotes"));
    let form = if config["binary_hex"] == true { HEX } else { "" };
    format!("{:032x}{form}", xxh3_128(all.as_bytes()))
}

/// Returns whether a load that is in effect has read every binary value as hexadecimal.
pub(crate) fn has_binary_hex(to: &Destination) -> bool {
    to.loads.iter().flat_map(|load| &load.files).any(|file| file.digest.ends_with(HEX))
}

pub(super) fn hash_path(path: &str) -> String {
    format!("{:032x}", xxh3_128(path.as_bytes()))
}

fn path_hash(input: &Input) -> String {
    hash_path(&input.file.origin.real_path)
}

fn fit_command(files: &[LoadedFile]) -> bool {
    let size = |file: &LoadedFile| {
        let export = file.export.as_ref().map_or(0, |own| ENTRY_BYTES + own.series.len());
        let dates = file.dates.len() * ENTRY_BYTES;
        ENTRY_BYTES + file.name.len() + size_of_val(&file.sample[..]) + export + dates
    };
    files.iter().map(size).sum::<usize>() <= MAX_BYTES
}

/// Returns the ledger entries of loaded inputs. If there are too many, they are stored in the lake,
/// and one entry without a name stands for them.
pub(crate) async fn record(lake: &Lake, inputs: &[Input]) -> Result<Vec<LoadedFile>, Error> {
    let all = entries(inputs);
    if fit_command(&all) {
        return Ok(all);
    }
    let bytes = serde_json::to_vec(&all).map_err(crate::internal)?;
    let list = LoadedFile { digest: format!("{:032x}", xxh3_128(&bytes)), ..LoadedFile::default() };
    lake.services.store.put(&list_path(lake.tenant, &list.digest), bytes.into()).await?;
    Ok(vec![list])
}

/// Reads the loads of a table with all their entries. A list that is missing stays an entry without
/// a name, which makes all earlier ones outdated.
pub(crate) async fn read(lake: &Lake, to: &mut Destination) -> Result<(), Error> {
    to.loads = transaction::loads(&lake.services.catalog.view(), lake.tenant, &to.name)?;
    read_lists(&lake.services, lake.tenant, &mut to.loads).await?;
    to.read_ledger(lake).await?;
    for load in &mut to.loads {
        load.files.retain(|file| {
            let location = object_store::path::Path::from(file.name.as_str()).to_string();
            !to.ledger.is_corrected(&location, without_tag(&file.name))
        });
    }
    to.find_unlisted(lake)
}

pub(crate) fn entries(inputs: &[Input]) -> Vec<LoadedFile> {
    let mut entries: Vec<LoadedFile> = Vec::new();
    for input in inputs.iter().filter(|input| input.file.path.is_some()) {
        let (path, name) = (path_hash(input), input.name.clone());
        let sample = input.sample.clone();
        entries.push(LoadedFile {
            path,
            name,
            digest: digest(input),
            sample,
            content: input.content,
            size: input.content.and(input.file.path.as_deref()).map_or(0, crate::upload::size),
            export: input.export.clone().map(Box::new),
            dates: input.dates.clone(),
        });
    }
    entries.dedup_by(|a, b| a.name == b.name);
    entries
}

/// Returns the SQL condition for the rows that these files would replace by position.
pub(crate) fn rows_of<'a>(names: impl Iterator<Item = &'a String>) -> Option<String> {
    let mut tags: Vec<&str> = names.map(|name| tag(name)).filter(|tag| !tag.is_empty()).collect();
    if tags.is_empty() {
        return None;
    }
    tags.sort_unstable();
    // The ranges are redundant, but statistics let the scan skip the rows outside them.
    let range = |tags: &[&str]| {
        format!("_source_key BETWEEN '{}' AND '{}z'", tags[0], tags[tags.len() - 1])
    };
    let ranges: Vec<String> = tags.chunks(tags.len().div_ceil(MAX_RANGES)).map(range).collect();
    let (ranges, tags) = (ranges.join(" OR "), tags.join("', '"));
    Some(format!("({ranges}) AND split_part(_source_key, '-', 1) IN ('{tags}')"))
}

/// Returns the last entry of each name among a table's loads, oldest first.
pub(super) fn last_versions(to: &Destination) -> Vec<&LoadedFile> {
    let all = to.loads.iter().flat_map(|load| &load.files).rev();
    let (listed, mut names) = (all.take_while(|file| !file.name.is_empty()), HashSet::new());
    let mut files = Vec::from_iter(listed.filter(|file| names.insert(&file.name)));
    files.reverse();
    files
}

/// Gives each input the name that its file had before, or else a new one. Returns the tags of the
/// rows that files can replace by position.
pub(super) async fn name_inputs(
    lake: &Lake,
    to: &Destination,
    identity: Identity,
    inputs: &mut [Input],
) -> Result<HashSet<String>, Error> {
    let (files, by_path) = (last_versions(to), identity == Identity::Position);
    let tags = files.iter().map(|file| tag(&file.name)).filter(|tag| tag.len() == PATH_TAG);
    let mut owners: HashSet<String> = tags.map(str::to_owned).collect();
    if by_path && to.rows() > 0 {
        add_unlisted_owners(lake, to, inputs, &mut owners).await?;
    }
    let mut earlier = HashMap::new();
    for file in &files {
        let content = (tag(&file.name).len() > PATH_TAG).then(|| file.digest.clone());
        earlier.insert((file.path.clone(), content), file.name.clone());
    }
    let mut taken = HashMap::new();
    for input in inputs {
        input.is_rewritten = by_path && to.rows() > 0;
        let (origin, Some(path)) = (&input.file.origin, &input.file.path) else { continue };
        let content = (!by_path).then(|| digest(input));
        let known = earlier.get(&(path_hash(input), content)).cloned();
        let own = name_of(&origin.path, (!by_path).then_some(input.file.checksum));
        let real = name_of(&origin.real_path, (!by_path).then_some(input.file.checksum));
        let mut name = if origin.path.is_empty() {
            content_name(path)?
        } else if by_path {
            let mut names = [Some(own.clone()), known, Some(real.clone())].into_iter().flatten();
            names.find(|name| owners.contains(tag(name))).unwrap_or(own)
        } else {
            known.unwrap_or(own)
        };
        // A symbolic link and its former target can have the same earlier name.
        if taken.get(&name).is_some_and(|other| other != path) {
            name = real;
        }
        if taken.insert(name.clone(), path.clone()).is_some_and(|other| other != *path) {
            return Err(crate::invalid(format!("{} is listed twice", origin.name)));
        }
        input.is_rewritten &= owners.contains(tag(&name));
        input.name = name;
    }
    Ok(owners)
}

/// Adds the tags of rows that were loaded before the table had a ledger.
async fn add_unlisted_owners(
    lake: &Lake,
    to: &Destination,
    inputs: &[Input],
    owners: &mut HashSet<String>,
) -> Result<(), Error> {
    let origins = inputs.iter().map(|input| &input.file.origin).filter(|o| !o.path.is_empty());
    let paths = origins.flat_map(|origin| [&origin.path, &origin.real_path]);
    let mut names: HashSet<String> = paths.map(|path| name_of(path, None)).collect();
    names.retain(|name| !owners.contains(tag(name)));
    if let Some(rows) = rows_of(names.iter()) {
        let table = &to.name;
        let query = format!(
            "SELECT DISTINCT split_part(_source_key, '-', 1) FROM silver.\"{table}\" WHERE {rows}"
        );
        owners.extend(to.check(lake, &query).await?.concat());
    }
    Ok(())
}

/// Returns whether a record would inherit a value from the unrelated row that had its position.
pub(super) async fn moves_values(
    lake: &Lake,
    to: &Destination,
    target: &Stored,
    inputs: &[Input],
) -> Result<bool, Error> {
    let Some(stored) = to.stored.as_ref().filter(|old| !old.entity.missing_is_null()) else {
        return Ok(false);
    };
    for input in inputs.iter().filter(|input| input.is_rewritten) {
        let lacking = target.lacking(&input.columns);
        let columns = stored.entity.fields().iter().filter(|def| lacking.contains(&def.name));
        let tests: Vec<_> = columns.map(|def| format!("\"{}\" IS NOT NULL", def.name)).collect();
        if tests.is_empty() {
            continue;
        }
        let rows = rows_of([&input.name].into_iter()).unwrap_or_else(|| "true".to_owned());
        let (table, tests) = (&to.name, tests.join(" OR "));
        let query = format!("SELECT 1 FROM silver.\"{table}\" WHERE {rows} AND ({tests}) LIMIT 1");
        if !to.check(lake, &query).await?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}
