//! Lists the tables of a publication and assigns a stream to each.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use lakewright_connector::SourceError;
use lakewright_connector::host::Streams;
use lakewright_connector::names::{sanitize, stream_name};
use lakewright_connector::postgres::retry;
use lakewright_proto::quote;
use tokio_postgres::Client;
use xxhash_rust::xxh3::xxh3_64;

use super::encoding::Encoding;
use super::position::Position;
use super::server::query_error;
use super::table::Table;

#[derive(Default)]
pub struct Publication {
    tables: Vec<Arc<Table>>,
}

impl Publication {
    pub async fn read(
        client: &Client,
        encoding: &Encoding,
        name: &str,
        streams: &Streams,
    ) -> Result<Self, SourceError> {
        let definitions: Vec<Vec<u8>> = client
            .query_scalar(include_str!("describe.sql"), &[&name])
            .await
            .map_err(query_error)?;
        let mut tables: Vec<Table> = Vec::new();
        for definition in definitions {
            tables.push(parse_table(&encoding.convert(client, definition).await?)?);
        }
        if tables.is_empty() {
            let name = quote::identifier(name);
            return Err(SourceError::fatal(format!(
                "publication {name} does not exist or has no tables; run CREATE PUBLICATION \
                 {name} FOR TABLE …"
            )));
        }
        Ok(Self::new(tables, streams))
    }

    fn new(mut tables: Vec<Table>, streams: &Streams) -> Self {
        for table in &mut tables {
            if table.is_offered {
                table.take_key_from_leaves();
            }
            table.key = table.key_columns.iter().map(|column| column.name.clone()).collect();
        }
        check_children(&mut tables);
        name_streams(&mut tables, streams);
        let (mut tables, roots): (Vec<_>, Vec<_>) = tables.into_iter().partition(|t| t.is_offered);
        for mut root in roots {
            combine_partitions(&mut root, &mut tables, streams);
            tables.push(root);
        }
        Self { tables: tables.into_iter().map(Arc::new).collect() }
    }

    /// Returns the tables that runs read.
    pub fn offered(&self) -> impl Iterator<Item = &Table> {
        self.tables.iter().filter(|table| table.is_offered).map(|table| &**table)
    }

    /// Finds a stream's table, offered or not.
    pub fn find(&self, stream: &str) -> Result<&Arc<Table>, SourceError> {
        let table = self.tables.iter().find(|table| table.stream == stream);
        table.ok_or_else(|| self.no_stream(stream))
    }

    /// Finds a stream's table, and checks that it can be replicated.
    pub fn table(&self, stream: &str) -> Result<Arc<Table>, SourceError> {
        let table = self.find(stream)?;
        table.check().map(|()| Arc::clone(table))
    }

    /// Like [`Self::table`], but accepts a locked table, of which only the row filter is unknown.
    pub fn definition(&self, stream: &str) -> Result<Arc<Table>, SourceError> {
        let table = self.find(stream)?;
        match table.check() {
            Err(refusal @ SourceError::Fatal(_)) => Err(refusal),
            _ => Ok(Arc::clone(table)),
        }
    }

    pub fn no_stream(&self, stream: &str) -> SourceError {
        let names: Vec<&str> = self.offered().map(|table| table.stream.as_str()).collect();
        SourceError::no_stream(stream, &names)
    }
}

fn parse_table(definition: &[u8]) -> Result<Table, SourceError> {
    let mut table: Table = serde_json::from_str(&String::from_utf8_lossy(definition))
        .map_err(|e| retry(format!("cannot parse the table definition: {e}")))?;
    if std::str::from_utf8(definition).is_err() {
        table.refusal = Some(format!(
            "table {} has a name, enum label or row filter that is not UTF-8; correct it in \
             PostgreSQL",
            table.sql()
        ));
    }
    Ok(table)
}

fn is_used(streams: &Streams, stream: &str) -> bool {
    streams.positions.contains_key(stream) || streams.mapped.contains(stream)
}

/// Refuses the tables whose rows include those of a child that is not published in the same way.
fn check_children(tables: &mut [Table]) {
    let published: HashMap<u32, &Table> = tables.iter().map(|table| (table.id, table)).collect();
    let refusal = |parent: &Table| {
        let is_complete = |child: &&Table| {
            (child.is_locked || child.filter == parent.filter)
                && parent.columns.iter().all(|column| child.has_column(&column.name))
        };
        let children = parent.partitions.iter().filter(|_| parent.is_inherited());
        let mut omitted = children.filter(|c| !published.get(&c.id).is_some_and(is_complete));
        Some(format!(
            "{} inherits from table {}; add it to the publication, with the same columns and row \
             filter",
            omitted.next()?.name,
            parent.sql()
        ))
    };
    let refusals: Vec<Option<String>> = tables.iter().map(refusal).collect();
    for (table, refusal) in tables.iter_mut().zip(refusals) {
        table.refusal = refusal.or(table.refusal.take());
    }
}

/// Gives each table a distinct stream name. A new table never takes over the stream of another.
fn name_streams(tables: &mut [Table], streams: &Streams) {
    let full_name = |table: &Table| match table.schema.as_str() {
        "public" => table.name.clone(),
        schema => format!("{schema}_{}", table.name),
    };
    let mut claims = Vec::new();
    let mut ascii_names: HashMap<String, usize> = HashMap::new();
    for table in tables.iter() {
        *ascii_names.entry(sanitize(&full_name(table))).or_default() += 1;
    }
    for (at, table) in tables.iter_mut().enumerate() {
        let full = full_name(table);
        let identity = table.identity();
        let has_read = |stream: &str| Position::of(streams, stream).identity == identity;
        // Earlier releases replaced all letters outside ASCII.
        let name = stream_name(&full);
        let ascii = sanitize(&full);
        let keeps_ascii = !streams.mapped.contains(&name)
            && (has_read(&ascii) || ascii_names[&ascii] == 1 && is_used(streams, &ascii));
        table.stream = format!("{name}_{:08x}", xxh3_64(table.sql().as_bytes()) as u32);
        if !is_used(streams, &table.stream) {
            let name = if keeps_ascii { ascii } else { name };
            claims.push((!has_read(&name), table.id, at, name));
        }
    }
    claims.sort_unstable();
    let mut taken = HashSet::new();
    for (_, _, at, name) in claims {
        if taken.insert(name.clone()) {
            tables[at].stream = name;
        }
    }
}

/// Offers a partitioned table in place of its published partitions, unless they lack a common key
/// or are already read as separate streams.
fn combine_partitions(root: &mut Table, tables: &mut [Table], streams: &Streams) {
    let leaves: Vec<&mut Table> = tables.iter_mut().filter(|t| t.root == Some(root.id)).collect();
    root.columns.retain(|column| leaves.iter().all(|leaf| leaf.has_column(&column.name)));
    root.rows = leaves.iter().filter_map(|leaf| leaf.rows).reduce(u64::saturating_add);
    root.bytes = leaves.iter().map(|leaf| leaf.bytes).sum();
    let key = |table: &Table| table.key.iter().cloned().collect::<BTreeSet<_>>();
    let is_uniform = leaves.len() == root.partitions.len()
        && leaves
            .iter()
            .all(|leaf| leaf.filter.is_none() && !leaf.is_locked && key(leaf) == key(root));
    let is_separate = !streams.mapped.contains(&root.stream)
        && leaves.iter().any(|leaf| is_used(streams, &leaf.stream));
    root.is_offered = is_uniform && !is_separate;
    for leaf in leaves {
        leaf.is_offered = !root.is_offered;
    }
}

#[cfg(test)]
mod tests {
    //! Tests of stream names and of the choice between a table and its partitions.

    use super::*;
    use crate::postgres::table::Partition;
    use crate::postgres::table::key::KeyColumn;

    fn table(id: u32, name: &str) -> Table {
        let schema = "public".to_owned();
        let name = name.to_owned();
        Table { id, schema, name, is_offered: true, ..Table::default() }
    }

    fn offered(tables: &[Table], mapped: &[&str]) -> Vec<String> {
        let mapped = mapped.iter().map(|name| (*name).to_owned()).collect();
        let streams = Streams { mapped, ..Streams::default() };
        Publication::new(tables.to_vec(), &streams).offered().map(|t| t.stream.clone()).collect()
    }

    #[test]
    fn colliding_tables_get_stable_names() {
        let names = offered(&[table(2, "Users"), table(1, "users")], &[]);
        assert!(names[0].starts_with("users_") && names[1] == "users", "{names:?}");
        assert_eq!(offered(&[table(2, "Users")], &[&names[0], "users"]), names[..1]);
    }

    #[test]
    fn non_latin_names_are_kept_unless_a_pack_has_the_ascii_name() {
        assert_eq!(offered(&[table(1, "цена"), table(2, "счет")], &[]), ["цена", "счет"]);
        assert_eq!(offered(&[table(1, "цена")], &["____"]), ["____"]);
    }

    #[test]
    fn partitions_are_combined_unless_a_pack_maps_them() {
        let partitions = vec![Partition::default()];
        let root = Table { is_offered: false, partitions, ..table(1, "sale") };
        let mut tables = [root, Table { root: Some(1), ..table(2, "sale_eu") }];
        assert_eq!(offered(&tables, &[]), ["sale"]);
        assert_eq!(offered(&tables, &["sale_eu"]), ["sale_eu"]);
        assert_eq!(offered(&tables, &["sale_eu", "sale"]), ["sale"]);
        tables[1].key_columns = vec![KeyColumn { name: "id".to_owned(), ..KeyColumn::default() }];
        assert_eq!(offered(&tables, &[]), ["sale_eu"]);
    }
}
