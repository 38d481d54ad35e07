//! Names the files of a load in its upload, and describes them for the table's ledger.
//!
//! A row without a key is identified by that name and by its position. The name starts with a *tag*
//! of the file's path and content, so a file never overwrites the rows of another.

use std::collections::HashMap;
use std::path::Path;

use lakewright_actors::supervision::shard::intake::list_path;
use lakewright_catalog::records::LoadedFile;
use lakewright_proto::{Error, Feature};
use sha2::{Digest as _, Sha256};
use xxhash_rust::xxh3::xxh3_128;

use crate::decode::input::Input;
use crate::destination::Destination;
use crate::find::file_name;
use crate::host::Lake;
use crate::upload::size;
use crate::{internal, invalid};

/// The bytes of a path's hash in a tag.
const PATH_BYTES: usize = 4;
/// The size of the entries that one catalog command holds.
const MAX_BYTES: usize = 2 << 20;
/// Ends the stored digest of a file that was read with `binary_hex`.
const HEX: &str = "-hex";

pub(crate) fn tag(name: &str) -> &str {
    name.split_once('-').map_or(name, |(tag, _)| tag)
}

pub(super) fn path_tag(path: &str) -> String {
    hex::encode(&Sha256::digest(path)[..PATH_BYTES])
}

/// Sets the name of each input that is not a URL.
pub(super) fn name_inputs(inputs: &mut [Input]) -> Result<(), Error> {
    let mut taken = HashMap::new();
    for input in inputs {
        let Some(spooled) = &input.file.path else { continue };
        let path = &input.file.origin.path;
        input.name = match path.is_empty() {
            // Standard input has no path.
            true => {
                let tag = hex::encode(&input.file.sha256[..2 * PATH_BYTES]);
                format!("{tag}-{}", file_name(spooled))
            }
            false => {
                let checksum = input.file.checksum;
                format!("{}{checksum:08x}-{}", path_tag(path), file_name(Path::new(path)))
            }
        };
        if taken.insert(input.name.clone(), spooled.clone()).is_some_and(|other| other != *spooled)
        {
            return Err(invalid(format!("{} is listed twice", input.shown())));
        }
    }
    Ok(())
}

/// Returns the path under which the ledger knows an input. A manifest lists unresolved paths.
pub(crate) fn source(input: &Input) -> &str {
    match input.file.listed {
        Some(_) => &input.file.origin.path,
        None => &input.file.origin.real_path,
    }
}

/// Identifies the records of a file, which also depend on how it is read.
pub(super) fn digest(input: &Input) -> String {
    let config = &input.config;
    let [header, encoding, sheet] = ["header", "encoding", "sheet"].map(|key| &config[key]);
    let partitions = &input.file.origin.partitions;
    let mut text = format!("{} {header} {encoding} {sheet} {partitions}", input.file.digest);
    text.extend(config.pointer("/csv/quotes").map(|_| "/csv/quotes"));
    let form = if config["binary_hex"] == true { HEX } else { "" };
    format!("{:032x}{form}", xxh3_128(text.as_bytes()))
}

/// Returns whether a load that is in effect has read every binary value as hexadecimal.
pub(super) fn has_binary_hex(to: &Destination) -> bool {
    to.loads.iter().flat_map(|load| &load.files).any(|file| file.digest.ends_with(HEX))
}

/// Returns an entry for each uploaded file.
pub(crate) fn entries(lake: &Lake, inputs: &[Input]) -> Result<Vec<LoadedFile>, Error> {
    let mut files = Vec::new();
    for input in inputs {
        let Some(spooled) = &input.file.path else { continue };
        files.push(LoadedFile {
            path: format!("{:032x}", xxh3_128(input.file.origin.real_path.as_bytes())),
            name: input.name.clone(),
            source: source(input).to_owned(),
            digest: digest(input),
            content: input.content,
            size: input.content.map_or(0, |_| size(spooled)),
            evidence: input.evidence.clone(),
            export: input.export.clone().map(Box::new),
            modified: input.file.origin.modified_us,
            ..LoadedFile::default()
        });
    }
    files.dedup_by(|a, b| a.name == b.name);
    if !lake.services.catalog.supports(Feature::Version2)? {
        files.iter_mut().for_each(LoadedFile::downgrade);
    }
    Ok(files)
}

/// Returns the entries for a load's commit. If there are too many, they are stored in the lake, and
/// one entry without a name stands for them.
pub(crate) async fn record(lake: &Lake, inputs: &[Input]) -> Result<Vec<LoadedFile>, Error> {
    let files = entries(lake, inputs)?;
    let bytes = serde_json::to_vec(&files).map_err(internal)?;
    if bytes.len() <= MAX_BYTES {
        return Ok(files);
    }
    let list = LoadedFile { digest: format!("{:032x}", xxh3_128(&bytes)), ..LoadedFile::default() };
    lake.services.store.put(&list_path(lake.tenant, &list.digest), bytes.into()).await?;
    Ok(vec![list])
}
