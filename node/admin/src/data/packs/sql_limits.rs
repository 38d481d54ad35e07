//! Applies the limits of a statement to a submitted pack, before its SQL files are parsed.

use lakewright_query::check_statement_text;
use lakewright_storage::pack::{PackFault, PackFaults, MARTS};

/// Refuses a query whose syntax tree could exhaust the stack.
pub(super) fn check(files: &[(String, Vec<u8>)]) -> Result<(), PackFaults> {
    let marts = files.iter().find(|(path, _)| path == MARTS);
    let marts = marts.map(|(_, text)| String::from_utf8_lossy(text)).unwrap_or_default();
    let is_query = |path: &str| path.ends_with(".sql") && marts.contains(path);
    for (file, text) in files.iter().filter(|(path, _)| is_query(path)) {
        check_statement_text(&String::from_utf8_lossy(text), "generic").map_err(|e| {
            PackFaults(vec![PackFault { file: file.clone(), line: 0, message: e.message }])
        })?;
    }
    Ok(())
}
