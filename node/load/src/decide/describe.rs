//! Describes a planned table to the user.

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_api::admin::{LoadedColumn, LoadedTable};
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_storage::pack::{FieldDef, FieldType};

use super::Examined;
use crate::destination::Destination;
use crate::host::Lake;

/// The number of recently changed tables that are compared with a new one.
const MAX_COMPARED: usize = 200;

/// Describes the target table, with examples from the new records.
pub(super) fn table(to: &Destination, target: &Stored, examined: &Examined) -> LoadedTable {
    let key = target.key_columns();
    let version = target.entity.version().and_then(|(path, _)| target.column_at(path));
    let column = |def: &FieldDef| {
        let role = match () {
            () if key.contains(&def.name) => "key",
            () if !key.is_empty() && version.is_some_and(|v| v.name == def.name) => "version",
            () => "",
        };
        let field = target.field_of(def, &examined.table).map(|(_, field)| field);
        let format = field.filter(|_| def.kind != FieldType::Text).and_then(|f| f.format.clone());
        LoadedColumn {
            name: def.name.clone(),
            data_type: def.kind.to_string(),
            format: format.unwrap_or_default(),
            source: field
                .filter(|f| f.from != def.name)
                .map(|f| f.from.clone())
                .unwrap_or_default(),
            example: field.map(|f| f.example.clone()).unwrap_or_default(),
            role: role.to_owned(),
        }
    };
    let identity = match target.identity {
        Identity::Declared | Identity::Guessed => "key",
        Identity::Position => "position",
        Identity::Appended | Identity::Record => "record",
    };
    LoadedTable {
        table: to.name.clone(),
        connector: to.name.clone(),
        is_new: to.table.is_none(),
        identity: identity.to_owned(),
        columns: target.entity.fields().iter().map(column).collect(),
        key,
        notices: examined.notices.clone(),
        ..LoadedTable::default()
    }
}

/// Returns the latest loaded table that has nearly the same fields, or an empty string. Its name
/// must end with `suffix`.
pub(super) fn similar_table(lake: &Lake, names: &[String], suffix: &str) -> Result<String, Error> {
    let mut tables = lake.services.catalog.view().tables(lake.tenant)?;
    tables.retain(|table| table.layer == Layer::Silver && table.changes.is_some());
    tables.retain(|table| table.name.ends_with(suffix));
    tables.sort_by_key(|table| std::cmp::Reverse(table.updated_at));
    let mut best = (0, String::new());
    for table in tables.into_iter().take(MAX_COMPARED) {
        let to = match Destination::find(lake, &table.name, true) {
            // The table does not accept files.
            Err(e) if e.code == ErrorCode::InvalidArgument => continue,
            outcome => outcome?,
        };
        let Some(stored) = to.stored.as_ref().filter(|_| to.check_source(None).is_ok()) else {
            continue;
        };
        let percent =
            stored.known_names(names) * 100 / names.len().max(stored.entity.fields().len()).max(1);
        if percent >= 75 && percent > best.0 {
            best = (percent, table.name);
        }
    }
    Ok(best.1)
}
