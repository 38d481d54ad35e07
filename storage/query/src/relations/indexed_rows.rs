//! Writes the SQL that reads the rows of a search index, so that builds, searches and Lance datasets
//! identify a row in the same way.

use arrow_schema::{DataType, SchemaRef};
use lakewright_proto::{Error, Layer, invalid, quote};
use lakewright_storage::pack::SearchIndex;

use crate::execution::stream::client_schema;
use crate::relations::scope::Scope;

/// Stands for null in the key of a Gold row.
const NULL: &str = "%00";

/// A key column that a lookup can compare without converting it.
#[derive(Clone, Debug)]
enum PlainKey {
    Text(String),
    Integer(String),
}

/// The rows of an index's table in one session.
#[derive(Clone, Debug)]
pub struct IndexedRows {
    /// The table's columns.
    pub(crate) schema: SchemaRef,
    /// The expression of the indexed text.
    pub text: String,
    layer: Layer,
    /// The quoted name, which also qualifies the columns.
    table: String,
    scope: String,
    key: String,
    plain_key: Option<PlainKey>,
}

impl IndexedRows {
    /// Returns a query of the scope, the key and further `items` of the rows that meet a condition.
    pub fn select(&self, items: &[String], condition: Option<&str>) -> String {
        let Self { layer, table, scope, key, .. } = self;
        let items: String = items.iter().map(|item| format!(", {item}")).collect();
        let filter =
            condition.map(|condition| format!(" WHERE (\n{condition}\n)")).unwrap_or_default();
        format!(
            "SELECT {scope} AS _key_scope, {key} AS _source_key{items} FROM {layer}.{table}{filter}"
        )
    }

    /// Returns the expression of a column.
    pub fn column(&self, name: &str) -> String {
        format!("{}.{}", self.table, quote::identifier(name))
    }

    /// Returns a condition that the rows with these keys meet.
    pub(crate) fn with_keys(&self, keys: &[&str]) -> String {
        let is_number = |key: &&str| key.parse::<i64>().is_ok_and(|n| n.to_string() == *key);
        let texts = || Vec::from_iter(keys.iter().map(|key| quote::literal(key))).join(", ");
        match &self.plain_key {
            Some(PlainKey::Integer(column)) if keys.iter().all(is_number) => {
                format!("{column} IN ({})", keys.join(", "))
            }
            Some(PlainKey::Text(column)) if !keys.contains(&NULL) => {
                format!("{column} IN ({})", texts())
            }
            _ => format!("{} IN ({})", self.key, texts()),
        }
    }

    fn type_of(&self, name: &str) -> Result<&DataType, Error> {
        let field = self.schema.field_with_name(name).ok();
        let missing = || invalid(format!("table {} has no column {name}", self.table));
        Ok(field.ok_or_else(missing)?.data_type())
    }

    /// Derives the key and text of a Gold row. Only those types can be part of a key whose text is
    /// the same in every session.
    fn of_gold(mut self, index: &SearchIndex) -> Result<Self, Error> {
        let mut parts = Vec::new();
        for name in &index.key {
            let column = self.column(name);
            let kind = self.type_of(name)?.clone();
            let plain = match kind {
                _ if kind.is_string() => Some(PlainKey::Text(column.clone())),
                _ if kind.is_integer() => Some(PlainKey::Integer(column.clone())),
                DataType::Date32 | DataType::Boolean => None,
                _ => {
                    let why = "must be a string, an integer, a date or a boolean";
                    return Err(invalid(format!("key column {name} {why}")));
                }
            };
            let mut text = format!("CAST({column} AS text)");
            match index.key.len() {
                1 => self.plain_key = plain,
                _ => text = format!("replace(replace({text}, '%', '%25'), '/', '%2F')"),
            }
            parts.push(format!("coalesce({text}, '{NULL}')"));
        }
        self.scope = "''".to_owned();
        self.key = format!("({})", parts.join(" || '/' || "));
        let mut typed = index.clone();
        for column in &mut typed.text {
            column.is_list = match self.type_of(&column.name)? {
                kind if kind.is_string() => false,
                DataType::List(item) if item.data_type().is_string() => true,
                _ => {
                    let name = &column.name;
                    return Err(invalid(format!("column {name} must be a string or list<string>")));
                }
            };
        }
        self.text = typed.sql(&self.table);
        Ok(self)
    }
}

impl Scope {
    /// Describes the rows of an index.
    ///
    /// # Errors
    /// Fails if a Gold table does not exist, or lacks the columns that the index needs.
    pub(crate) fn indexed_rows(&self, index: &SearchIndex) -> Result<IndexedRows, Error> {
        let table = quote::identifier(&index.table);
        let mut rows = IndexedRows {
            schema: self.table_schema(index.layer, &index.table)?,
            text: index.sql(&table),
            layer: index.layer,
            scope: format!("{table}._key_scope"),
            key: format!("{table}._source_key"),
            table,
            plain_key: None,
        };
        if index.layer == Layer::Silver {
            return Ok(rows);
        }
        if let Some(view) = self.saved_views()?.all.get(&index.table) {
            rows.schema = client_schema(&view.schema());
        }
        rows.of_gold(index)
    }
}
