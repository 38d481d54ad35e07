//! A published table, and the queries that read its current rows.

pub(crate) mod key;

use futures::TryStreamExt as _;
use lakewright_connector::schema::{Money, NativeType, SourceColumn};
use lakewright_connector::{DeclaredColumn, DeclaredType, SourceError};
use lakewright_proto::quote;
use lakewright_proto::sql_type::SqlType;
use lakewright_storage::pack::FieldType;
use serde::Deserialize;
use tokio_postgres::types::Type;
use tokio_postgres::{Client, SimpleQueryMessage, SimpleQueryRow};
use xxhash_rust::xxh3::xxh3_64;

use super::server::{invalid_text, locked, query_error};
use key::KeyColumn;

/// The row limit for one page of a copy, followed by the byte limit.
pub const PAGE_ROWS: usize = 32_000;
pub const PAGE_BYTES: usize = 2 << 20;
/// The element type of a `numeric[]` without a scale.
const OPEN_NUMERIC: FieldType = FieldType::Decimal { precision: 38, scale: 20 };

#[derive(Clone, Debug, Default, Deserialize)]
pub struct Column {
    pub name: String,
    /// The attribute number, which a rename keeps and no later column reuses.
    pub number: u16,
    pub type_id: u32,
    pub modifier: i32,
    /// The type and its modifier after resolving domains.
    pub base_type: u32,
    pub base_modifier: i32,
    /// The base type and modifier of the elements, if this is an array of one dimension.
    pub element: Option<(u32, i32)>,
    /// The labels in order, if this is an enum.
    pub labels: Option<Vec<String>>,
    pub money: Option<Money>,
    /// Changes whenever the column is altered.
    pub version: String,
    /// Changes with the enum labels and composite attributes within the type.
    pub type_version: Option<String>,
    /// Whether the rows that are older than the column have its default, without storing it.
    pub has_missing: bool,
}

impl Column {
    /// Returns the type that determines the JSON encoding. Domains over booleans and JSON are
    /// encoded as text, because existing packs map them to strings.
    pub fn encoding(&self) -> u32 {
        let is_kept =
            [Type::BOOL.oid(), Type::JSON.oid(), Type::JSONB.oid()].contains(&self.base_type);
        if is_kept { self.type_id } else { self.base_type }
    }

    pub fn declared(&self) -> DeclaredColumn {
        let declared = match Type::from_oid(self.base_type).unwrap_or(Type::TEXT) {
            Type::BOOL => DeclaredType::Boolean,
            Type::INT2 | Type::INT4 | Type::INT8 | Type::OID => DeclaredType::Integer,
            Type::NUMERIC => numeric(self.base_modifier),
            Type::FLOAT4 | Type::FLOAT8 => DeclaredType::Float,
            Type::DATE => DeclaredType::Date,
            Type::TIMESTAMP | Type::TIMESTAMPTZ => DeclaredType::Timestamp,
            Type::UUID => DeclaredType::Uuid,
            Type::JSON | Type::JSONB if self.type_id == self.base_type => DeclaredType::Json,
            _ => DeclaredType::Text,
        };
        DeclaredColumn { native: self.native(), ..DeclaredColumn::new(self.name.clone(), declared) }
    }

    fn native(&self) -> NativeType {
        use FieldType::{
            Bool, Date, Decimal, Float, Int, Interval, LocalTimestamp, Text, Time, Timestamp,
        };
        let (id, modifier) = self.element.unwrap_or((self.base_type, self.base_modifier));
        let (kind, sql_type) = match Type::from_oid(id).unwrap_or(Type::TEXT) {
            Type::BOOL => (Bool, None),
            Type::INT2 => (Int, Some(SqlType::SmallInt)),
            Type::INT4 => (Int, Some(SqlType::Integer)),
            Type::INT8 | Type::OID => (Int, None),
            Type::FLOAT4 => (Float, Some(SqlType::Real)),
            Type::FLOAT8 => (Float, None),
            Type::VARCHAR => (Text, Some(SqlType::Varchar)),
            Type::UUID => (Text, Some(SqlType::Uuid)),
            Type::JSON if id == self.type_id => (Text, Some(SqlType::Json)),
            Type::JSONB if id == self.type_id => (Text, Some(SqlType::Jsonb)),
            Type::NUMERIC => match numeric(modifier) {
                DeclaredType::Decimal(None) => (OPEN_NUMERIC, Some(SqlType::Numeric)),
                DeclaredType::Decimal(Some((precision @ 1..=38, scale))) => {
                    (Decimal { precision, scale: scale as i8 }, None)
                }
                _ => (Text, None),
            },
            Type::DATE => (Date, None),
            Type::TIMESTAMPTZ => (Timestamp, None),
            Type::TIMESTAMP => (LocalTimestamp, None),
            Type::TIME => (Time, None),
            Type::INTERVAL => (Interval, None),
            Type::BPCHAR => (Text, Some(SqlType::Char(u32::try_from(modifier - 4).unwrap_or(0)))),
            _ => (Text, self.labels.clone().map(SqlType::Enum)),
        };
        let kind = match self.element {
            Some(_) => kind.list(),
            None => matches!(kind, LocalTimestamp | Time | Interval).then_some(kind),
        };
        NativeType { kind, sql_type, money: self.money.clone() }
    }
}

/// Decodes a `numeric` modifier. Its 11-bit scale may be negative or exceed the precision.
fn numeric(modifier: i32) -> DeclaredType {
    if modifier < 4 {
        return DeclaredType::Decimal(None);
    }
    let precision = (modifier - 4) >> 16;
    let scale = (((modifier - 4) & 0x7ff) ^ 0x400) - 0x400;
    let digits = (precision - scale).max(0) + scale.max(0);
    match (u8::try_from(digits), u8::try_from(scale.max(0))) {
        (Ok(digits), Ok(scale)) => DeclaredType::Decimal(Some((digits, scale))),
        _ => DeclaredType::Text,
    }
}

/// A leaf of a partitioned table, or a member of a family of inheriting tables.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct Partition {
    pub id: u32,
    pub name: String,
    /// False for an unlogged or foreign table.
    pub is_logged: bool,
    /// The columns of its replica identity, unless that is `FULL`.
    pub logged_key: Vec<KeyColumn>,
    /// The data file. It equals the ID until the partition is truncated or rewritten.
    pub file: u32,
    /// The transaction that made it a partition.
    pub link: i64,
    /// Whether it was a separate table before that.
    pub was_attached: bool,
}

#[derive(Clone, Debug, Default, Deserialize)]
pub struct Table {
    pub id: u32,
    pub schema: String,
    pub name: String,
    #[serde(skip)]
    pub stream: String,
    /// Whether runs read it. Either a partitioned table is offered, or its partitions are.
    pub is_offered: bool,
    pub is_partitioned: bool,
    /// False for an unlogged or foreign partition.
    pub is_logged: bool,
    /// Whether a lock hides the row filter, so that the description is incomplete.
    pub is_locked: bool,
    /// Why its layout cannot be replicated.
    #[serde(skip)]
    pub refusal: Option<String>,
    /// The leaves, in order of their IDs. A table that others inherit from is one of its leaves.
    pub partitions: Vec<Partition>,
    /// The partitioned table through which this partition is published.
    pub root: Option<u32>,
    /// The data file, which changes when the table is rewritten.
    pub file: u32,
    /// The publication's row filter.
    pub filter: Option<String>,
    /// Changes when the publication is altered, or the table is removed from it and added again.
    pub membership: String,
    /// The publication's entries that cover the table, also through a schema or an ancestor. It was
    /// published without interruption as long as one of them remains.
    pub routes: Vec<String>,
    pub has_all_changes: bool,
    /// Includes dropped columns, so that a recreated column is detected.
    pub last_column: i16,
    pub columns: Vec<Column>,
    /// The generated columns, unless the publication has a column list.
    pub generated: Vec<String>,
    pub key_columns: Vec<KeyColumn>,
    /// The names of the key columns.
    #[serde(skip)]
    pub key: Vec<String>,
    #[serde(skip)]
    pub has_unproven_key: bool,
    /// The columns of the replica identity, unless that is `FULL`.
    pub logged_key: Vec<KeyColumn>,
    /// PostgreSQL's row count estimate.
    pub rows: Option<u64>,
    pub bytes: u64,
}

fn list(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join(", ")
}

pub fn hash(value: &serde_json::Value) -> u64 {
    xxh3_64(value.to_string().as_bytes())
}

impl Table {
    pub fn has_partition(&self, id: u32) -> bool {
        self.partitions.iter().any(|partition| partition.id == id)
    }

    /// Returns whether other tables inherit from it. Its rows then include theirs.
    pub fn is_inherited(&self) -> bool {
        !self.is_partitioned && !self.partitions.is_empty()
    }

    pub fn is_keyless(&self) -> bool {
        self.key.is_empty()
    }

    pub fn has_column(&self, name: &str) -> bool {
        self.columns.iter().any(|column| column.name == name)
    }

    pub fn source_columns(&self) -> Vec<SourceColumn> {
        let id = |column: &Column| Some((u64::from(self.id) << 16) | u64::from(column.number));
        self.columns.iter().map(|c| SourceColumn { column: c.declared(), id: id(c) }).collect()
    }

    /// Describes the generated columns that the publication omits.
    pub fn omission(&self) -> Option<String> {
        let omitted = self.generated.iter().filter(|name| !self.has_column(name));
        let names = list(omitted.map(|name| quote::identifier(name)));
        (!names.is_empty())
            .then(|| format!("the publication omits generated columns of {}: {names}", self.sql()))
    }

    /// Checks that the table can be replicated.
    pub fn check(&self) -> Result<(), SourceError> {
        if !self.has_all_changes {
            let why = "the publication omits some operations; alter it with SET (publish = 'insert, \
                 update, delete, truncate')";
            return Err(SourceError::fatal(why.to_owned()));
        }
        if self.is_locked {
            return Err(locked());
        }
        if let Some(why) = &self.refusal {
            return Err(SourceError::fatal(why.clone()));
        }
        let unlogged = self.partitions.iter().find(|leaf| !leaf.is_logged);
        if let Some(name) =
            unlogged.map(|leaf| &leaf.name).or((!self.is_logged).then_some(&self.name))
        {
            return Err(SourceError::fatal(format!(
                "the WAL lacks changes to table {}, because {name} is unlogged or foreign; alter \
                 it with SET LOGGED, or detach it",
                self.sql()
            )));
        }
        if !self.columns.is_empty() && self.key.iter().all(|name| self.has_column(name)) {
            return Ok(());
        }
        Err(SourceError::fatal(format!(
            "the publication omits the key or all columns of table {}; publish them, or leave the \
             table out of `streams`",
            self.sql()
        )))
    }

    pub fn sql(&self) -> String {
        format!("{}.{}", quote::identifier(&self.schema), quote::identifier(&self.name))
    }

    /// Hashes the properties whose change can remove rows without a WAL record.
    pub fn identity(&self) -> u64 {
        let key = self.columns.iter().filter(|column| self.key.contains(&column.name));
        let types: Vec<u32> = key.map(|column| column.type_id).collect();
        hash(&serde_json::json!([self.id, self.membership, self.filter, self.key, types]))
    }

    /// Hashes the columns, whose change can alter values without a WAL record.
    pub fn shape(&self) -> u64 {
        let all: Vec<_> = self.columns.iter().map(|c| (&c.name, c.type_id, c.modifier)).collect();
        hash(&serde_json::json!([all, self.last_column]))
    }

    fn literals(&self, key: &[String]) -> Vec<String> {
        self.key_columns.iter().zip(key).map(|(column, text)| column.literal(text)).collect()
    }

    fn key_list(&self) -> String {
        list(self.key.iter().map(|name| quote::identifier(name)))
    }

    /// Compares each key column with an SQL value. The operators are qualified, because a type
    /// such as `citext` is otherwise compared as text if its schema is not on the search path.
    fn compare(&self, operator: &str, values: &[String]) -> Vec<String> {
        let parts = self.key_columns.iter().zip(values);
        parts
            .map(|(column, value)| {
                format!(
                    "{} OPERATOR({}.{operator}) {value}",
                    quote::identifier(&column.name),
                    quote::identifier(&column.operator_schema)
                )
            })
            .collect()
    }

    /// Builds the condition for rows after a key of SQL values.
    fn after(&self, values: &[String]) -> String {
        if self.key_columns.iter().all(|column| column.operator_schema == "pg_catalog") {
            return format!("({}) > ({})", self.key_list(), values.join(", "));
        }
        // A row comparison cannot take its operators from several schemas.
        let parts = self.compare(">=", values).into_iter().zip(self.compare(">", values));
        parts.rev().fold("false".to_owned(), |rest, (at_least, above)| {
            format!("{at_least} AND ({above} OR {rest})")
        })
    }

    /// Builds a query in key order.
    fn select(&self, columns: &[&str], condition: &str) -> String {
        format!("{} ORDER BY {}", self.select_unordered(columns, condition), self.key_list())
    }

    /// Builds the query for all rows.
    pub fn scan_query(&self) -> String {
        self.select_unordered(&self.column_names(), "true")
    }

    fn select_unordered(&self, columns: &[&str], condition: &str) -> String {
        let columns = list(columns.iter().map(|name| quote::identifier(name)));
        format!("SELECT {columns} {}", self.published_rows(condition))
    }

    /// Builds the `FROM` and `WHERE` clauses for the published rows that meet `condition`.
    fn published_rows(&self, condition: &str) -> String {
        format!(
            "FROM {} {} WHERE {condition} AND ({})",
            // The changes of a child that is newer than this description would not follow.
            if self.is_partitioned || self.is_inherited() { "" } else { "ONLY" },
            self.sql(),
            self.row_filter(),
        )
    }

    pub fn row_filter(&self) -> &str {
        self.filter.as_deref().unwrap_or("true")
    }

    pub fn column_list(&self) -> String {
        list(self.columns.iter().map(|column| quote::identifier(&column.name)))
    }

    /// Returns where each key column is among the columns.
    pub fn key_positions(&self) -> Vec<usize> {
        let position = |name: &String| self.columns.iter().position(|column| column.name == *name);
        self.key.iter().filter_map(position).collect()
    }

    fn column_names(&self) -> Vec<&str> {
        self.columns.iter().map(|column| column.name.as_str()).collect()
    }

    /// Checks that the user may run the queries of a copy.
    pub async fn probe(&self, client: &Client) -> Result<(), SourceError> {
        let itself: Vec<String> = self.key.iter().map(|name| quote::identifier(name)).collect();
        let select = match self.is_keyless() {
            true => self.scan_query(),
            false => self.select(&self.column_names(), &self.after(&itself)),
        };
        rows(client, &format!("{select} LIMIT 0")).await.map(drop)
    }

    /// Fails if the key of a row that meets `condition` is null, or is that of another row.
    ///
    /// A copy would skip or merge such rows. No index is read, so a damaged one hides nothing.
    pub async fn check_key(
        &self,
        client: &Client,
        condition: Option<&str>,
    ) -> Result<(), SourceError> {
        let columns: Vec<&str> = self.key.iter().map(String::as_str).collect();
        let key = self.key_list();
        let candidates = condition.map_or("true".to_owned(), |condition| {
            let selected = self.select_unordered(&columns, &format!("({condition})"));
            format!("(({key}) IN ({selected}) OR num_nulls({key}) > 0)")
        });
        let sql = format!(
            "SET LOCAL enable_indexscan = off; SET LOCAL enable_indexonlyscan = off;
             SET LOCAL enable_bitmapscan = off;
             SELECT {} GROUP BY {key} HAVING count(*) > 1 OR num_nulls({key}) > 0 LIMIT 1",
            self.published_rows(&candidates)
        );
        match rows(client, &sql).await?.is_empty() {
            true => Ok(()),
            false => Err(self.ambiguous_key()),
        }
    }

    /// Returns whether a rewritten table has certainly stayed logged since transaction `horizon`.
    ///
    /// `SET LOGGED` stamps every row with its own transaction, whereas `VACUUM FULL` and `CLUSTER`
    /// keep the older IDs. After `TRUNCATE`, its transaction must be the last that altered the
    /// table, and must have left no rows.
    pub async fn stayed_logged(
        &self,
        client: &Client,
        horizon: Option<u32>,
        truncated_by: Option<u32>,
    ) -> Result<bool, SourceError> {
        let table = self.sql();
        let id = self.id;
        let proof = match (truncated_by, horizon) {
            (Some(xid), _) => format!(
                "SELECT 1 FROM pg_class WHERE oid = {id} AND xmin = '{xid}'::xid
                 AND NOT EXISTS (SELECT FROM ONLY {table} t WHERE t.xmin = '{xid}'::xid)"
            ),
            (None, Some(xid)) => {
                format!("SELECT 1 FROM ONLY {table} WHERE age(xmin) > age('{xid}'::xid) LIMIT 1")
            }
            (None, None) => return Ok(false),
        };
        match rows(client, &proof).await {
            // Privileges on single columns do not cover `xmin`.
            Err(SourceError::Fatal(_)) => Ok(false),
            matching_rows => Ok(!matching_rows?.is_empty()),
        }
    }

    /// Builds the condition for rows in the partitions whose ID is above `above`. Unlike a
    /// condition on `tableoid`, it lets the server skip the other partitions.
    pub async fn in_partitions(&self, client: &Client, above: u32) -> Result<String, SourceError> {
        let ids: Vec<u32> = self.partitions.iter().map(|p| p.id).filter(|id| *id > above).collect();
        let sql = "SELECT coalesce(string_agg(pg_get_partition_constraintdef(id), ' OR '), 'true')
            FROM unnest($1::oid[]) id";
        client.query_one_scalar(sql, &[&ids]).await.map_err(query_error)
    }

    /// Builds the query for a page of the rows that meet `condition`. The page starts after `key`,
    /// unless that is empty.
    pub fn page_query(&self, condition: &str, key: &[String], limit: usize) -> String {
        let after =
            if key.is_empty() { "true".to_owned() } else { self.after(&self.literals(key)) };
        let select = self.select(&self.column_names(), &format!("({condition}) AND {after}"));
        format!("{select} LIMIT {limit}")
    }

    /// Builds a query for selected columns of rows. They follow the number of rows that have the
    /// row's key, and the position of that key. A leaf without an index is scanned only once.
    pub fn rows_query(&self, keys: &[Vec<String>], columns: &[&str]) -> String {
        let matches = |key: &Vec<String>| self.compare("=", &self.literals(key)).join(" AND ");
        let matches: Vec<String> = keys.iter().map(matches).collect();
        format!(
            "SELECT count(*) OVER (PARTITION BY c0), *
             FROM (SELECT unnest(array_positions(ARRAY[{}], true)) - 1, {} {}) matched({})",
            matches.join(", "),
            list(columns.iter().map(|name| quote::identifier(name))),
            self.published_rows(&format!("({})", matches.join(" OR "))),
            list((0..=columns.len()).map(|at| format!("c{at}"))),
        )
    }
}

/// Returns the size of a row's values.
pub fn size(row: &SimpleQueryRow) -> usize {
    (0..row.len()).filter_map(|at| row.get(at)).map(str::len).sum()
}

/// Checks that `get` can read a row. A UTF-8 database sends what it stores without checking it.
pub fn check_text(row: &SimpleQueryRow) -> Result<(), SourceError> {
    (0..row.len()).try_for_each(|at| row.try_get(at).map(drop)).map_err(|_| invalid_text())
}

/// Reads the rows of a query until they fill a page.
pub async fn rows(client: &Client, sql: &str) -> Result<Vec<SimpleQueryRow>, SourceError> {
    let mut messages = std::pin::pin!(client.simple_query_raw(sql).await.map_err(query_error)?);
    let mut rows = Vec::new();
    let mut bytes = 0;
    while let Some(message) = messages.try_next().await.map_err(query_error)? {
        let SimpleQueryMessage::Row(row) = message else { continue };
        check_text(&row)?;
        bytes += size(&row);
        rows.push(row);
        if bytes >= PAGE_BYTES {
            break;
        }
    }
    Ok(rows)
}

#[cfg(test)]
mod tests {
    //! Tests of type modifiers.

    use super::*;

    #[test]
    fn numeric_modifiers_give_a_type_that_holds_every_value() {
        let of = |precision: i32, scale: i32| numeric(((precision << 16) | (scale & 0x7ff)) + 4);
        assert_eq!(of(9, 3), DeclaredType::Decimal(Some((9, 3))));
        assert_eq!(of(2, -3), DeclaredType::Decimal(Some((5, 0))));
        assert_eq!(of(3, 5), DeclaredType::Decimal(Some((5, 5))));
        assert_eq!(of(1000, 2), DeclaredType::Text);
        assert_eq!(numeric(-1), DeclaredType::Decimal(None));
    }
}
