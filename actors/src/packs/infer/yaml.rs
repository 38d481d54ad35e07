//! Writes inferred tables as pack YAML.

use std::collections::HashSet;
use std::fmt::Write as _;

use lakewright_storage::pack::Entity;

use super::names::{distinct, yaml_name};
use super::stored::{dropped_names, spelling};
use super::types::field_of;
use super::{Field, Kind, Table};

/// Marks a key that was not guessed, so that `load` does not question it.
pub(super) const DECLARED: &str = lakewright_storage::pack::DECLARED_KEY;
/// Starts the comment on a key that is a placeholder for the connector's `row_keys`.
pub(super) const POSITIONAL: &str = "# No unique key was found";
/// Ends the line of a column whose type the user chose.
pub(super) const DECLARED_TYPE: &str = " # The type is declared.";
/// Keeps one invalid value from rejecting the whole record.
pub(super) const LENIENT: &str = ", on_error: null_and_flag";

/// Formats field names as a path.
pub(super) fn path(names: &[impl AsRef<str>]) -> String {
    let steps: String = names.iter().map(|name| step(name.as_ref())).collect();
    format!("${steps}")
}

fn step(name: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || matches!(c, '_' | ' ' | '-');
    if !name.is_empty() && name.chars().all(is_plain) && name.trim() == name {
        return format!(".{name}");
    }
    // An unescaped ` | ` would separate fallback paths.
    let text = format!("[{}]", serde_json::json!(name)).replace(" | ", " \\u007c ");
    // JSON allows these characters, but YAML refuses them or reads them as line breaks.
    let escape = |c: char| match c {
        '\u{7f}'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => {
            format!("\\u{:04x}", u32::from(c))
        }
        _ => c.to_string(),
    };
    text.chars().map(escape).collect()
}

pub(super) fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

/// Returns the settings that accompany a field's type.
pub(super) fn type_settings(f: &Field, with_unit: bool) -> String {
    let format = f.format.as_ref().map(|f| format!(", format: {}", quoted(f))).unwrap_or_default();
    let lenient = if f.kind == Kind::Text || f.kind == Kind::Json { "" } else { LENIENT };
    let unit = f.description().filter(|_| with_unit);
    let unit = unit.map(|d| format!(", description: {}", quoted(&d))).unwrap_or_default();
    // A JSON string is also valid YAML, and can hold any label of an enum on one line.
    let sql_type = f.sql_type.as_ref().map(|name| serde_json::Value::from(name.to_string()));
    let sql_type = sql_type.map(|name| format!(", sql_type: {name}")).unwrap_or_default();
    format!("{format}{lenient}{unit}{sql_type}")
}

fn field(f: &Field) -> String {
    let (name, kind, from) =
        (yaml_name(&f.name), quoted(&f.kind.to_string()), quoted(&path(&[&f.from])));
    format!("      - {{name: {name}, type: {kind}, from: {from}{}}}\n", type_settings(f, true))
}

/// Returns the `key` line for these paths. Without any, each record is a row.
pub(super) fn key_line(paths: &[String], is_rekeyed: bool) -> String {
    let paths: Vec<String> = paths.iter().map(|path| quoted(path)).collect();
    let key = match paths.as_slice() {
        [] => "per_record: true".to_owned(),
        [only] => format!("path: {only}"),
        [first, others @ ..] => format!("path: {first}, and: [{}]", others.join(", ")),
    };
    format!("    key: {{{key}{}}}\n", if is_rekeyed { ", rekey: true" } else { "" })
}

impl Table {
    /// Returns the `entities.yaml` for these tables.
    pub fn pack(pack: &str, tables: &[Self]) -> String {
        let mut out = format!("pack: {}\nentities:\n", yaml_name(pack));
        for table in tables {
            let (name, stream) = (yaml_name(&table.name), yaml_name(&table.stream));
            // Writing to a string cannot fail.
            let _ = writeln!(out, "  - name: {name}\n    table: {name}\n    streams: [{stream}]");
            out.push_str(&key_line(&table.key_paths(), false));
            if !table.source_key.is_empty() {
                let _ = writeln!(out, "    {DECLARED}");
            }
            if let Some(version) = table.version.and_then(|at| table.fields.get(at)) {
                let at = quoted(&path(&[&version.from]));
                let _ = writeln!(out, "    version: {{path: {at}, type: timestamp}}");
            }
            out.push_str("    fields:\n");
            table.fields.iter().for_each(|f| out.push_str(&field(f)));
        }
        out
    }

    /// Returns the pack of a table whose connector sets `row_keys` if it has no key. It avoids
    /// `per_record`, which nodes of earlier releases cannot read.
    pub(super) fn upload_pack(&self) -> String {
        // A list or an object at the key's path would flag its record.
        let scalar = self.fields.iter().find(|field| field.kind != Kind::Json);
        let first = path(&[scalar.map_or("_row", |field| field.from.as_str())]);
        let key = key_line(&[first], false);
        let key = format!("{key}    {POSITIONAL}: the connector must set `row_keys`.\n");
        Self::pack(&self.name, std::slice::from_ref(self)).replacen(&key_line(&[], false), &key, 1)
    }

    /// Returns a notice unless the key is declared.
    pub fn guessed_key(&self) -> Option<String> {
        let name = &self.name;
        self.source_key.is_empty().then(|| match self.key_paths().first() {
            Some(key) => {
                format!("The key of {name} is a guess: records with the same {key} are merged.")
            }
            None => format!(
                "No unique key was found for {name}: every record becomes a row. To merge \
                 updates, set `key: {{path: ...}}`."
            ),
        })
    }

    /// Returns the key's paths in pack syntax.
    fn key_paths(&self) -> Vec<String> {
        if !self.source_key.is_empty() {
            return self.source_key.iter().map(|names| path(names)).collect();
        }
        self.key.iter().filter_map(|at| self.fields.get(*at)).map(|f| path(&[&f.from])).collect()
    }

    /// Returns the columns that the entity lacks, with names that it does not use.
    pub fn new_fields(&self, entity: &Entity) -> Vec<Field> {
        let paired = entity.fields().iter().filter_map(|def| field_of(def, self, entity));
        let known: HashSet<&str> = paired.map(|field| field.from.as_str()).collect();
        let mut taken = entity.fields().iter().map(|def| def.name.clone()).collect();
        let mut added: Vec<Field> =
            self.fields.iter().filter(|f| !known.contains(f.from.as_str())).cloned().collect();
        let dropped = dropped_names(entity);
        added.retain(|field| !dropped.contains(&spelling(&field.from)));
        for field in &mut added {
            field.name = distinct(field.name.clone(), &mut taken);
        }
        added
    }
}

/// Appends columns to an entity's YAML. Returns `None` if the layout is not recognised.
pub fn append_fields(text: &str, table: &str, fields: &[Field]) -> Option<String> {
    let mut lines: Vec<&str> = text.lines().collect();
    let own = |line: &&str| line.trim() == format!("table: {}", yaml_name(table));
    let entity = lines.iter().position(own)?;
    let head = entity + lines[entity..].iter().position(|l| l.trim() == "fields:")?;
    let is_field = |line: &&&str| line.trim_start().starts_with("- {") || line.trim().is_empty();
    let count = lines[head + 1..].iter().take_while(is_field).count();
    let added: String = fields.iter().map(field).collect();
    let added: Vec<&str> = added.lines().collect();
    let at = head + 1 + count;
    lines.splice(at..at, added);
    Some(lines.join("\n") + "\n")
}
