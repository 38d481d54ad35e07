//! Embeds the built-in packs.

use std::io;
use std::path::{Path, PathBuf};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=../../packs");
    let mut code = String::from("&[\n");
    for pack in entries(Path::new("../../packs"))?.iter().filter(|path| path.is_dir()) {
        let name = pack.file_name().unwrap_or_default().to_string_lossy();
        code += &format!("({name:?}, &[\n{}]),\n", embed(pack, pack)?);
    }
    let out = std::env::var("OUT_DIR").map_err(io::Error::other)?;
    std::fs::write(Path::new(&out).join("packs.rs"), code + "]")
}

/// Lists the entries of a directory that are not hidden, in order.
fn entries(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(dir)? {
        let entry = entry?;
        if !entry.file_name().to_string_lossy().starts_with('.') {
            paths.push(entry.path());
        }
    }
    paths.sort();
    Ok(paths)
}

/// Returns a `(path, contents)` literal for each file that `pack load` would read.
fn embed(pack: &Path, dir: &Path) -> io::Result<String> {
    let mut code = String::new();
    for path in entries(dir)? {
        if path.is_dir() {
            code += &embed(pack, &path)?;
        } else if path.extension().is_some_and(|e| e == "yaml" || e == "yml" || e == "sql") {
            let name = path.strip_prefix(pack).map_err(io::Error::other)?.to_string_lossy();
            code += &format!("({name:?}, {:?}),\n", std::fs::read_to_string(&path)?);
        }
    }
    Ok(code)
}
