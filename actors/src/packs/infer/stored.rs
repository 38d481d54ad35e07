//! What becomes of a table's pack when more records come: it gains what it lacks. Pure.

use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::pack::Pack;

use super::formats::misread;
use super::{yaml, Table};

/// The file that names the columns.
const FILE: &str = "entities.yaml";

/// A pack's files: their paths and texts.
pub type Files = Vec<(String, Vec<u8>)>;

/// What is to be stored.
#[derive(Debug, Default)]
pub struct Merged {
    /// The pack; none: it has all already.
    pub files: Option<Files>,
    /// What people should know.
    pub remarks: Vec<String>,
}

/// The pack of a table that was understood. `stored`: the files of the pack of its name, if there is
/// one. `is_meant`: the table was named by whoever brings the records.
///
/// # Errors
/// If the pack or the table is another one that happens to have the name, or would lose or misread
/// values.
pub fn merged(table: &Table, stored: Files, is_meant: bool) -> Result<Merged, Error> {
    let invalid = |message: String| Error::new(ErrorCode::InvalidArgument, message);
    let known = Pack::parse(&stored).ok();
    let entity = known.as_ref().and_then(|p| p.entities().iter().find(|e| e.table() == table.name));
    let Some(entity) = entity else {
        if known.is_some() {
            return Err(invalid(format!(
                "the pack {0} has no table {0}: choose another one by --name",
                table.name
            )));
        }
        let text = Table::pack(&table.name, std::slice::from_ref(table)).into_bytes();
        return Ok(Merged { files: Some(vec![(FILE.to_owned(), text)]), remarks: Vec::new() });
    };
    if let Some(why) = table.is_typed.then(|| yaml::unfit(table, entity)).flatten() {
        return Err(invalid(why));
    }
    let added = table.new_fields(entity);
    // Files of another kind that happen to have the same name.
    let lacking = (entity.fields().len() + added.len()).saturating_sub(table.fields.len());
    let is_other = added.len() * 2 >= table.fields.len() && lacking * 2 >= entity.fields().len();
    if is_other && !is_meant {
        return Err(invalid(format!(
            "the table {0} has other columns: choose another one by --name, or say --name {0} to add these to it",
            table.name
        )));
    }
    if let Some(why) = (!table.is_typed).then(|| misread(table, entity)).flatten() {
        return Err(invalid(format!(
            "{why}: write them as its earlier files did, or choose another table by --name"
        )));
    }
    let text = stored.iter().find(|(path, _)| path == FILE).map(|(_, text)| text.clone());
    let text = String::from_utf8(text.unwrap_or_default()).unwrap_or_default();
    let (text, mut remarks) = yaml::widened(&text, table, entity);
    let names: Vec<&str> = added.iter().map(|f| f.name.as_str()).collect();
    let text = match (added.is_empty(), yaml::extended(&text, &table.name, &added)) {
        (true, _) if remarks.is_empty() => return Ok(Merged::default()),
        (true, _) => text,
        (false, Some(text)) => {
            remarks.push(format!("new columns: {}", names.join(", ")));
            text
        }
        (false, None) => {
            remarks.push(format!(
                "the pack {} does not name {}: see `lakewright pack show {}`",
                table.name,
                names.join(", "),
                table.name
            ));
            return Ok(Merged { files: None, remarks });
        }
    };
    let others = stored.into_iter().filter(|(path, _)| path != FILE);
    let files = others.chain([(FILE.to_owned(), text.into_bytes())]).collect();
    Ok(Merged { files: Some(files), remarks })
}
