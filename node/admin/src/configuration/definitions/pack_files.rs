//! The folder of a pack in a configuration. That of a built-in pack names its version, and has only
//! the tenant's own files.

use std::collections::BTreeMap;

use lakewright_proto::{Error, invalid};
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::{ADAPTATION, FOLLOWED_RATES, KEY_REPAIRS, Pack, RATES, SETTINGS};
use serde::Deserialize;
use sha2::{Digest as _, Sha256};

use crate::configuration::files::Files;

pub(super) const FOLDER: &str = "packs";
pub(super) const ENTITIES: &str = "entities.yaml";
/// The file that stands for those of a built-in pack.
const REFERENCE: &str = "builtin.yaml";
/// The files that a tenant adds to any pack.
const OWN: [&str; 3] = [SETTINGS, RATES, FOLLOWED_RATES];
/// The files in which nodes record the state of one tenant's tables.
const STATE: [&str; 2] = [ADAPTATION, KEY_REPAIRS];

/// The text of a pack's files by path.
pub(super) type Folder = BTreeMap<String, String>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Reference {
    /// Without it, the pack follows the release.
    version: Option<String>,
}

/// Removes the folders of all packs from a configuration.
pub(super) fn take(files: &mut Files) -> Result<BTreeMap<String, Folder>, Error> {
    let mut folders = BTreeMap::<String, Folder>::new();
    for (path, text) in files.take_folder(FOLDER)? {
        let Some((folder, inside)) = path.split_once('/') else {
            return Err(invalid(format!("{FOLDER}/{path} is not in the folder of a pack")));
        };
        if STATE.contains(&inside) {
            return Err(invalid(format!("{FOLDER}/{path} is not configuration; remove it")));
        }
        folders.entry(folder.to_owned()).or_default().insert(inside.to_owned(), text);
    }
    Ok(folders)
}

/// Returns the name of a pack's folder, which any file system accepts.
pub(super) fn folder_name(pack: &str) -> String {
    let escape = |byte: u8| match byte.is_ascii_lowercase() || b"0123456789-_".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    pack.bytes().map(escape).collect()
}

/// Returns the path of a pack's folder.
pub(in crate::configuration) fn pack_place(pack: &str) -> String {
    format!("{FOLDER}/{}", folder_name(pack))
}

/// Returns whether a version only holds the place of a pack, because a pack cannot be unpinned.
pub(super) fn defines_nothing(loaded: &LoadedPack) -> bool {
    let defines = |(path, content): &(String, Vec<u8>)| {
        (lakewright_metrics::is_metrics_file(path) && content != b"metrics: []\n")
            || lakewright_metrics::report::is_report_file(path)
    };
    let pack: &Pack = &loaded.pack;
    pack.entities().len() + pack.marts().len() + pack.search().len() + pack.rates().len() == 0
        && !loaded.files.iter().any(defines)
}

/// Returns the files of a version that are configuration.
pub(super) fn contents(loaded: &LoadedPack) -> Result<Folder, Error> {
    let mut folder = Folder::new();
    for (path, content) in loaded.files.iter().filter(|(path, _)| !STATE.contains(&path.as_str())) {
        let text = String::from_utf8(content.clone()).map_err(|_| {
            invalid(format!("file {path} of pack {} is not valid UTF-8", loaded.pack.name()))
        })?;
        if !OWN.contains(&path.as_str()) || !["", "{}"].contains(&text.trim()) {
            folder.insert(path.clone(), text);
        }
    }
    Ok(folder)
}

fn without_own(mut folder: Folder) -> Folder {
    folder.retain(|path, _| !OWN.contains(&path.as_str()));
    folder
}

fn version_of(folder: &Folder) -> String {
    let mut digest = Sha256::new();
    for text in folder.iter().flat_map(|(path, text)| [path, text]) {
        digest.update((text.len() as u64).to_le_bytes());
        digest.update(text);
    }
    hex::encode(&digest.finalize()[..6])
}

fn builtin(name: &str) -> Option<Folder> {
    let (_, files) = BUILTIN.iter().find(|(builtin_name, _)| *builtin_name == name)?;
    Some(files.iter().map(|(path, text)| ((*path).to_owned(), (*text).to_owned())).collect())
}

/// Returns the folder that an export writes for a version.
pub(super) fn exported(loaded: &LoadedPack) -> Result<Folder, Error> {
    if defines_nothing(loaded) {
        return Ok(Folder::new());
    }
    let mut folder = contents(loaded)?;
    let release = builtin(loaded.pack.name())
        .filter(|builtin_files| *builtin_files == without_own(folder.clone()));
    if let Some(release) = release {
        folder.retain(|path, _| OWN.contains(&path.as_str()));
        folder.insert(REFERENCE.to_owned(), format!("version: '{}'\n", version_of(&release)));
    }
    Ok(folder)
}

/// Returns all files that a declared folder stands for. `pinned` is the pack with its name.
pub(super) fn expand(
    name: &str,
    mut folder: Folder,
    pinned: Option<&LoadedPack>,
) -> Result<Folder, Error> {
    if folder.contains_key(ENTITIES) {
        return Ok(folder);
    }
    let Some(text) = folder.remove(REFERENCE) else {
        folder.insert(ENTITIES.to_owned(), head(name));
        return Ok(folder);
    };
    let Reference { version } =
        serde_yaml_ng::from_str(&text).map_err(|e| invalid(format!("{REFERENCE}: {e}")))?;
    let release = builtin(name).ok_or_else(|| invalid("no built-in pack has this name"))?;
    if let Some(path) = folder.keys().find(|path| !OWN.contains(&path.as_str())) {
        return Err(invalid(format!("{path} cannot be added to a built-in pack")));
    }
    let current = version_of(&release);
    let version = version.unwrap_or_else(|| current.clone());
    let base_packs = [Some(release), pinned.map(contents).transpose()?.map(without_own)];
    let Some(files) =
        base_packs.into_iter().flatten().find(|base_files| version_of(base_files) == version)
    else {
        return Err(invalid(format!(
            "version {version} is not pinned, and this release has version {current}; change \
             {REFERENCE}"
        )));
    };
    folder.extend(files);
    Ok(folder)
}

/// Returns the `entities.yaml` of a pack without entities.
pub(super) fn head(name: &str) -> String {
    format!("pack: {}\n", serde_json::json!(name))
}

/// Joins the files that differ from those of `other`, or returns `None` for an empty folder.
pub(super) fn describe(folder: &Folder, other: &Folder) -> Option<String> {
    let differing = folder.iter().filter(|(path, text)| other.get(*path) != Some(text));
    let file = |(path, text): (&String, &String)| match text.ends_with('\n') {
        true => format!("# {path}\n{text}"),
        false => format!("# {path} (no final line break)\n{text}\n"),
    };
    (!folder.is_empty()).then(|| differing.map(file).collect())
}
