//! Reads and writes a directory of configuration files.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Component, Path};

use lakewright_api::admin::ConfigurationFile;
use lakewright_proto::{Error, invalid};

/// Ends a loop of symbolic links.
const MAX_DEPTH: usize = 16;

fn at<T>(path: &Path, result: io::Result<T>) -> Result<T, Error> {
    result.map_err(|e| invalid(format!("{}: {e}", path.display())))
}

/// Lists the YAML files of a directory and all files of its folders, except hidden ones.
fn list(root: &Path) -> Result<Vec<String>, Error> {
    let mut paths = Vec::new();
    let mut folders = vec![String::new()];
    while let Some(folder) = folders.pop() {
        let place = root.join(&folder);
        if folder.matches('/').count() > MAX_DEPTH {
            return Err(invalid(format!("{} is nested too deeply", place.display())));
        }
        for entry in at(&place, fs::read_dir(&place))? {
            let entry = at(&place, entry)?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.starts_with('.') {
                continue;
            } else if entry.path().is_dir() {
                folders.push(format!("{folder}{name}/"));
            } else if !folder.is_empty() || name.ends_with(".yaml") || name.ends_with(".yml") {
                paths.push(format!("{folder}{name}"));
            }
        }
    }
    paths.sort();
    Ok(paths)
}

pub(super) fn read(root: &Path) -> Result<Vec<ConfigurationFile>, Error> {
    let read = |path: String| {
        let file = root.join(&path);
        Ok(ConfigurationFile { content: at(&file, fs::read_to_string(&file))?, path })
    };
    list(root)?.into_iter().map(read).collect()
}

/// Returns whether an export can lack a path, although an earlier one had it.
fn is_optional(path: &str) -> bool {
    path.starts_with("packs/") && [".yaml", ".yml", ".sql"].iter().any(|end| path.ends_with(end))
        || path.starts_with("sql/views/") && path.ends_with(".yaml")
        || path.starts_with("sql/tables/") && path.ends_with(".yaml")
        || ["mail.yaml", "sql/schemas.yaml", "sql/sequences.yaml", "sso.yaml"].contains(&path)
}

/// Fails if a file is in a linked folder, whose files belong to another directory.
fn require_unlinked(root: &Path, path: &str) -> Result<(), Error> {
    let folders =
        Path::new(path).ancestors().skip(1).filter(|folder| !folder.as_os_str().is_empty());
    match folders.map(|folder| root.join(folder)).find(|folder| folder.is_symlink()) {
        Some(link) => Err(invalid(format!(
            "{} is a symbolic link; export to another directory",
            link.display()
        ))),
        None => Ok(()),
    }
}

/// Writes an export. With `replaces`, it takes the place of an earlier one.
pub(super) fn write(root: &Path, files: &[ConfigurationFile], replaces: bool) -> Result<(), Error> {
    let is_inside =
        |path: &str| Path::new(path).components().all(|part| matches!(part, Component::Normal(_)));
    if let Some(file) = files.iter().find(|file| !is_inside(&file.path)) {
        return Err(invalid(format!("the path {:?} is outside the directory", file.path)));
    }
    at(root, fs::create_dir_all(root))?;
    let mut old = list(root)?;
    if let Some(first) = old.first().filter(|_| !replaces) {
        let shown = root.display();
        return Err(invalid(format!(
            "{shown} already has {first}; use --replace, or another directory"
        )));
    }
    old.retain(|path| is_optional(path) || files.iter().any(|file| file.path == *path));
    let mut touched = old.iter().chain(files.iter().map(|file| &file.path));
    touched.try_for_each(|path| require_unlinked(root, path))?;
    for path in &old {
        let file = root.join(path);
        at(&file, fs::remove_file(&file))?;
    }
    for ConfigurationFile { path, content } in files {
        let file = root.join(path);
        at(&file, file.parent().map_or(Ok(()), fs::create_dir_all))?;
        // Where names ignore letter case, one file must not overwrite another.
        at(
            &file,
            fs::File::create_new(&file).and_then(|mut new| new.write_all(content.as_bytes())),
        )?;
    }
    Ok(())
}
