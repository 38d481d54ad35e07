//! Recognizes files that a table has loaded before, and names files in uploads.
//!
//! A row without a key is identified by its file's name in the upload. The name starts with a tag of
//! the path, so that a rewritten file replaces its rows, or also with a checksum, so that it adds
//! rows.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::supervision::shard::intake::{list_path, read_lists};
use lakewright_actors::transaction;
use lakewright_api::admin::LoadOptions;
use lakewright_catalog::records::LoadedFile;
use lakewright_connector::delivery::names::{
    follows, is_other_delivery, without_number, without_tag,
};
use lakewright_connector::delivery::Delivered;
use lakewright_proto::{Error, Feature};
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

/// Returns whether two uploaded files with equal content are one delivery.
pub(crate) fn is_copy(name: &str, other: &str) -> bool {
    !is_other_delivery(without_tag(name), without_tag(other))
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
        ENTRY_BYTES + file.name.len() + size_of_val(&file.sample[..]) + export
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
    let mut list = LoadedFile::default();
    if lake.services.catalog.supports(Feature::LoadSamples)? {
        let bytes = serde_json::to_vec(&all).map_err(crate::internal)?;
        list.digest = format!("{:032x}", xxh3_128(&bytes));
        lake.services.store.put(&list_path(lake.tenant, &list.digest), bytes.into()).await?;
    }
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

/// The files whose records are in a table.
pub(crate) struct Ledger<'a> {
    to: &'a Destination,
    identity: Identity,
    /// The last content of each name, oldest first.
    files: Vec<&'a LoadedFile>,
    /// The tags of the rows that files can replace by position.
    owners: HashSet<String>,
}

impl<'a> Ledger<'a> {
    pub fn new(to: &'a Destination, identity: Identity) -> Self {
        let mut names = HashSet::new();
        let all = to
            .loads
            .iter()
            .flat_map(|load| &load.files)
            .rev()
            .take_while(|file| !file.name.is_empty());
        let mut files: Vec<_> = all.filter(|file| names.insert(file.name.clone())).collect();
        files.reverse();
        let tags = files.iter().map(|file| tag(&file.name)).filter(|tag| tag.len() == PATH_TAG);
        let owners = tags.map(str::to_owned).collect();
        Self { to, identity, files, owners }
    }

    /// Gives each input the name that its file had before, or else a new one.
    pub async fn name(&mut self, lake: &Lake, inputs: &mut [Input]) -> Result<(), Error> {
        let by_path = self.identity == Identity::Position;
        if by_path && self.to.rows() > 0 {
            self.find_unlisted_owners(lake, inputs).await?;
        }
        let mut earlier = HashMap::new();
        for file in &self.files {
            let content = (tag(&file.name).len() > PATH_TAG).then(|| file.digest.clone());
            earlier.insert((file.path.clone(), content), file.name.clone());
        }
        let mut taken = HashMap::new();
        for input in inputs {
            input.is_rewritten = by_path && self.to.rows() > 0;
            let (origin, Some(path)) = (&input.file.origin, &input.file.path) else { continue };
            let content = (!by_path).then(|| digest(input));
            let known = earlier.get(&(path_hash(input), content)).cloned();
            let own = name_of(&origin.path, (!by_path).then_some(input.file.checksum));
            let real = name_of(&origin.real_path, (!by_path).then_some(input.file.checksum));
            let mut name = if origin.path.is_empty() {
                content_name(path)?
            } else if by_path {
                let mut names =
                    [Some(own.clone()), known, Some(real.clone())].into_iter().flatten();
                names.find(|name| self.owners.contains(tag(name))).unwrap_or(own)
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
            input.is_rewritten &= self.owners.contains(tag(&name));
            input.name = name;
        }
        Ok(())
    }

    /// Adds the tags of rows that were loaded before the table had a ledger.
    async fn find_unlisted_owners(&mut self, lake: &Lake, inputs: &[Input]) -> Result<(), Error> {
        let origins = inputs.iter().map(|input| &input.file.origin).filter(|o| !o.path.is_empty());
        let paths = origins.flat_map(|origin| [&origin.path, &origin.real_path]);
        let mut names: HashSet<String> = paths.map(|path| name_of(path, None)).collect();
        names.retain(|name| !self.owners.contains(tag(name)));
        if let Some(rows) = rows_of(names.iter()) {
            let table = &self.to.name;
            let query = format!(
                "SELECT DISTINCT split_part(_source_key, '-', 1) FROM silver.\"{table}\" WHERE {rows}"
            );
            self.owners.extend(self.to.check(lake, &query).await?.concat());
        }
        Ok(())
    }

    /// Returns whether each named input repeats loaded content, and must therefore be skipped.
    /// `is_ordered` is true if the inputs share keys.
    pub fn repeats(&self, inputs: &[Input], options: &LoadOptions, is_ordered: bool) -> Vec<bool> {
        let now = entries(inputs);
        // Repeating the last load cannot undo a later one, and may admit rejected records.
        let is_retry = self.to.loads.last().is_some_and(|last| last.files == now);
        if options.append || is_retry {
            return vec![false; inputs.len()];
        }
        let is_keyed = self.identity.is_keyed();
        let listed = self.to.loads[self.to.outdated..].iter().flat_map(|load| &load.files);
        let listed: HashSet<_> =
            listed.map(|file| &file.name).filter(|_| !options.replace).collect();
        let files = || self.files.iter().copied().filter(|file| listed.contains(&file.name));
        let latest: HashMap<_, _> = files().map(|file| (&file.path, &file.digest)).collect();
        // Reading a file under its own name again only rewrites its rows.
        let names: HashSet<_> = files().map(|file| &file.name).collect();
        let is_own =
            |name: &String| !is_keyed && (names.contains(name) || self.owners.contains(tag(name)));
        let rewritten: HashSet<_> = now.iter().map(|f| &f.name).filter(|n| is_own(n)).collect();
        let kept = files().filter(|file| !rewritten.contains(&file.name));
        let all = kept.chain(now.iter().filter(|file| is_own(&file.name)));
        let mut contents = HashMap::<&String, Vec<&String>>::new();
        for file in all {
            contents.entry(&file.digest).or_default().push(&file.name);
        }
        let (mut repeats, mut has_changes) = (HashSet::new(), false);
        for file in &now {
            // After a changed file, the later files of a series must override it again.
            let is_needed = match latest.get(&file.path).filter(|_| is_keyed) {
                Some(last) => **last != file.digest || has_changes && is_ordered,
                None if is_keyed => self
                    .files
                    .last()
                    .is_some_and(|last| follows(without_tag(&file.name), without_tag(&last.name))),
                None => is_own(&file.name),
            };
            let equal = contents.entry(&file.digest).or_default();
            if !is_needed && equal.iter().any(|other| is_copy(&file.name, other)) {
                repeats.insert(&file.name);
                continue;
            }
            has_changes = true;
            // Within one keyed load, the order of the files decides.
            if !is_keyed {
                equal.push(&file.name);
            }
        }
        inputs.iter().map(|input| repeats.contains(&input.name)).collect()
    }
}
