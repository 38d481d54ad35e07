//! Protects views, marts and metrics from a column that becomes text. They would still plan, but
//! would compare its values as text or fail on them.

use std::collections::BTreeMap;

use arrow_schema::DataType;
use lakewright_proto::{Error, Layer, invalid, quote};
use lakewright_query::marts::{ColumnLineage, Origin, Role, VIEWS, stored_table};
use lakewright_query::views::Views;
use lakewright_query::{BuiltinPacks, QuerySession};
use lakewright_storage::pack::{FieldType, Pack};

/// The Silver column behind each layer, table and column that becomes text.
type Retyped = BTreeMap<(Layer, String, String), String>;

/// A stored query.
struct Reader {
    subject: String,
    /// The table that stores its result, if any.
    table: Option<(Layer, String)>,
    uses: ColumnLineage,
}

/// Returns a refusal for each query outside `pack` that needs a type that `pack` replaces by text.
pub(crate) async fn conflicts(
    pinned: &QuerySession,
    pack: &Pack,
    builtin: BuiltinPacks,
) -> Result<Vec<(String, Error)>, Error> {
    let mut retyped = Retyped::new();
    for entity in pack.entities() {
        let table = entity.table();
        let Ok(stored) = pinned.table_schema(Layer::Silver, table) else { continue };
        let is_typed =
            |kind: &DataType| kind.is_numeric() || kind.is_temporal() || *kind == DataType::Boolean;
        for field in entity.fields().iter().filter(|field| field.kind == FieldType::Text) {
            if stored.field_with_name(&field.name).is_ok_and(|old| is_typed(old.data_type())) {
                let key = (Layer::Silver, table.to_owned(), field.name.clone());
                retyped.insert(key, format!("{table}.{}", field.name));
            }
        }
    }
    if retyped.is_empty() {
        return Ok(Vec::new());
    }
    let readers =
        readers(&pinned.with_empty_marts()?.without_restrictions()?, pack, builtin).await?;
    while follow_copies(&readers, &mut retyped) {}
    let refusal = |reader: &Reader| {
        let all = reader.uses.columns.iter().flat_map(|(_, all)| all).chain(&reader.uses.rows);
        let mut typed = all.filter(|origin| !matches!(origin.role, Role::Identity | Role::GroupBy));
        let column = typed.find_map(|origin| source(&retyped, origin))?;
        let message = format!(
            "it depends on the type of {column}, which would become text; correct the values, or \
             read the column through TRY_CAST first"
        );
        Some((reader.subject.clone(), invalid(message)))
    };
    Ok(readers.iter().filter_map(refusal).collect())
}

fn source(retyped: &Retyped, origin: &Origin) -> Option<String> {
    let (layer, table) = &origin.table;
    retyped.get(&(*layer, stored_table(*layer, table).to_owned(), origin.column.clone())).cloned()
}

/// Adds the mart columns that copy a retyped column, and returns whether there were new ones.
fn follow_copies(readers: &[Reader], retyped: &mut Retyped) -> bool {
    let before = retyped.len();
    for reader in readers {
        let Some((layer, table)) = &reader.table else { continue };
        for (column, origins) in &reader.uses.columns {
            if let Some(changed_source) = origins.iter().find_map(|origin| source(retyped, origin))
            {
                retyped.insert((*layer, table.clone(), column.clone()), changed_source);
            }
        }
    }
    retyped.len() > before
}

async fn readers(
    session: &QuerySession,
    changed: &Pack,
    builtin: BuiltinPacks,
) -> Result<Vec<Reader>, Error> {
    let is_other = |name: &str| {
        name != changed.name() && builtin.iter().all(|(builtin_name, _)| *builtin_name != name)
    };
    let mut readers = Vec::new();
    // A query that is invalid already must not block the change.
    let mut add =
        |subject: String, table: Option<(Layer, String)>, uses: Result<ColumnLineage, Error>| {
            readers.extend(uses.ok().map(|uses| Reader { subject, table, uses }));
        };
    for (pack, mart) in session.marts()? {
        if is_other(pack.pack.name()) {
            let kind = if pack.pack.name() == VIEWS { "view" } else { "mart" };
            let uses = session.for_mart(&pack, &mart)?.typed_uses(&mart.sql).await;
            add(format!("{kind} {}", mart.name), Some((mart.layer, mart.name)), uses);
        }
    }
    let views = Views::of(&session.packs()?);
    let definitions = session.definitions()?;
    for (name, view) in views.views() {
        if !view.materialized {
            add(format!("view {name}"), None, session.typed_uses(&view.sql).await);
        }
    }
    for model in &definitions.models {
        if is_other(&model.origin.pack) {
            for (name, _) in &model.computed {
                let column = quote::identifier(name);
                let from = quote::identifier(&model.name);
                let uses =
                    session.typed_uses(&format!("SELECT {column} FROM metrics.{from}")).await;
                add(format!("dimension {name}"), None, uses);
            }
        }
        for metric in &model.metrics {
            if is_other(&metric.origin.pack) {
                let name = quote::identifier(&metric.name);
                let from = quote::identifier(&model.name);
                let sql = format!("SELECT MEASURE({name}) FROM metrics.{from}");
                add(format!("metric {}", metric.name), None, session.typed_uses(&sql).await);
            }
        }
    }
    Ok(readers)
}
