//! The catalog tables of indexes, and their definitions. An index is listed, but never built.

use lakewright_storage::error::Result;

use super::OWNER;
use super::keys::{Key, KeyKind, keys};
use crate::planning::client::expressions::{self, bare, function_of, index_part};
use crate::planning::client::identifiers::{qualified, quoted};
use crate::planning::client::relations::{Relation, schema_oid};
use crate::planning::client::table::{Generator, Metadata, SparseRow};
use crate::planning::client::types::{self, TYPES};
use crate::relations::system::cells::{Cell, maybe, number, text};
use crate::relations::tables::constraints::column_named;
use crate::relations::tables::definition::{Index, IndexPart, Timing};

/// PostgreSQL's access methods for indexes.
pub(super) const METHODS: [(&str, i64); 6] = [
    ("btree", BTREE),
    ("hash", 405),
    ("gist", 783),
    ("gin", 2_742),
    ("spgist", 4_000),
    ("brin", 3_580),
];
const BTREE: i64 = 403;
/// An operator class has this OID plus that of its type. They lie between functions and keys.
const FIRST_CLASS: i64 = 60_000;
const TEXT: i64 = 25;
const VARCHAR: i64 = 1_043;
const ANY_ARRAY: i64 = 2_277;

pub(crate) static TABLES: &[Generator] = &[
    Generator { name: "pg_index", rows },
    Generator { name: "pg_indexes", rows: definitions },
    Generator { name: "pg_stat_all_indexes", rows: statistics },
    Generator { name: "pg_stat_user_indexes", rows: statistics },
];

/// A column of an index.
pub(super) struct IndexColumn {
    pub(super) name: String,
    /// The number of the table's column, or 0 for an expression.
    number: i64,
    /// The OID and modifier of its type. An expression is not planned, and is listed as text.
    pub(super) of: (i64, i64),
}

/// Returns the expressions of the key, followed by the included columns.
fn parts(index: &Index) -> impl Iterator<Item = &String> {
    index.parts.iter().map(|part| &part.sql).chain(&index.included)
}

pub(super) fn columns(
    metadata: &Metadata<'_>,
    table: &Relation,
    index: &Index,
) -> Result<Vec<IndexColumn>> {
    let schema = table.columns(metadata.scope)?;
    let column = |sql: &String| match column_named(bare(sql))
        .and_then(|name| schema.column_with_name(&name))
    {
        Some((at, field)) => IndexColumn {
            name: field.name().clone(),
            number: at as i64 + 1,
            of: table.type_of(metadata.scope, field),
        },
        None => IndexColumn {
            name: function_of(sql).unwrap_or_else(|| "expr".to_owned()),
            number: 0,
            of: (TEXT, -1),
        },
    };
    Ok(parts(index).map(column).collect())
}

pub(super) fn method_oid(index: &Index) -> i64 {
    let method = METHODS.iter().find(|(name, _)| index.method.eq_ignore_ascii_case(name));
    method.map_or(BTREE, |(_, oid)| *oid)
}

/// Returns the column or expression at a position, which starts at 1.
pub(crate) fn part_definition(key: &Key, position: usize, is_pretty: bool) -> Option<String> {
    Some(index_part(parts(key.index.as_ref()?).nth(position.checked_sub(1)?)?, is_pretty))
}

/// Returns the statement that creates a key's index.
pub(crate) fn definition(key: &Key, is_pretty: bool) -> Option<String> {
    let index = key.index.as_ref()?;
    let part = |part: &IndexPart| {
        let order = match (part.is_descending, part.nulls_first) {
            (false, false) => "",
            (false, true) => " NULLS FIRST",
            (true, false) => " DESC NULLS LAST",
            (true, true) => " DESC",
        };
        let space = if part.class.is_empty() { "" } else { " " };
        format!("{}{space}{}{order}", index_part(&part.sql, is_pretty), part.class)
    };
    let mut sql = format!(
        "CREATE {}INDEX {} ON {} USING {} ({})",
        if index.is_unique { "UNIQUE " } else { "" },
        quoted(&key.name),
        qualified(&key.table.schema, &key.table.name),
        index.method,
        index.parts.iter().map(part).collect::<Vec<_>>().join(", ")
    );
    if !index.included.is_empty() {
        let names: Vec<_> = index.included.iter().map(|sql| index_part(sql, is_pretty)).collect();
        sql += &format!(" INCLUDE ({})", names.join(", "));
    }
    if let Some(condition) = &index.condition {
        sql += &format!(" WHERE {}", expressions::shown(condition, is_pretty));
    }
    Some(sql)
}

/// Returns the OID of the default operator class for a type.
fn class_oid(of: i64) -> i64 {
    FIRST_CLASS
        + match types::by_oid(of) {
            Some(_) if of == VARCHAR => TEXT,
            Some(_) => of,
            None => ANY_ARRAY,
        }
}

/// Lists the default operator classes.
pub(super) fn classes() -> Vec<SparseRow> {
    let scalars = TYPES.iter().filter(|t| t.list != 0).map(|t| (t.name, t.oid));
    let row = |(name, of): (&str, i64)| {
        vec![
            ("oid", number(FIRST_CLASS + of)),
            ("opcmethod", number(BTREE)),
            ("opcname", text(format!("{name}_ops"))),
            ("opcnamespace", number(schema_oid("pg_catalog"))),
            ("opcowner", number(OWNER)),
            ("opcintype", number(of)),
            ("opcdefault", Cell::Flag(true)),
        ]
    };
    scalars.chain([("array", ANY_ARRAY)]).map(row).collect()
}

fn rows(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let mut out = Vec::new();
    for key in keys(metadata)? {
        let Some((index, table)) = key.index.as_ref().zip(metadata.by_oid(key.table.oid)) else {
            continue;
        };
        let columns = columns(metadata, table, index)?;
        let width = index.parts.len();
        let computed = parts(index).zip(&columns).filter(|(_, column)| column.number == 0);
        let computed: Vec<_> = computed.map(|(sql, _)| expressions::shown(sql, false)).collect();
        let order = |p: &IndexPart| i64::from(p.is_descending) + 2 * i64::from(p.nulls_first);
        let classes = columns.iter().take(width).map(|column| class_oid(column.of.0));
        let mut row = vec![
            ("indexrelid", number(key.index_oid().unwrap_or(0))),
            ("indrelid", number(table.oid)),
            ("indnatts", number(columns.len())),
            ("indnkeyatts", number(width)),
            ("indisunique", Cell::Flag(index.is_unique)),
            ("indisprimary", Cell::Flag(key.kind == KeyKind::Primary)),
            ("indimmediate", Cell::Flag(key.options.timing == Timing::Immediate)),
            ("indkey", Cell::Numbers(columns.iter().map(|column| column.number).collect())),
            ("indcollation", Cell::Numbers(vec![0; width])),
            ("indclass", Cell::Numbers(classes.collect())),
            ("indoption", Cell::Numbers(index.parts.iter().map(order).collect())),
            ("indexprs", maybe((!computed.is_empty()).then(|| computed.join(", ")))),
            ("indpred", maybe(index.condition.as_ref().map(|sql| expressions::shown(sql, false)))),
        ];
        row.extend(["indisvalid", "indisready", "indislive"].map(|name| (name, Cell::Flag(true))));
        out.push(row);
    }
    Ok(out)
}

fn definitions(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |key: &Key| {
        Some(vec![
            ("indexdef", text(definition(key, false)?)),
            ("schemaname", text(&key.table.schema)),
            ("tablename", text(&key.table.name)),
            ("indexname", text(&key.name)),
        ])
    };
    Ok(keys(metadata)?.iter().filter_map(row).collect())
}

fn statistics(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |key: &Key| {
        Some(vec![
            ("indexrelid", number(key.index_oid()?)),
            ("relid", number(key.table.oid)),
            ("schemaname", text(&key.table.schema)),
            ("relname", text(&key.table.name)),
            ("indexrelname", text(&key.name)),
        ])
    };
    Ok(keys(metadata)?.iter().filter_map(row).collect())
}
