//! Decides which table each stream of a connector gets.
//!
//! A stream is *mapped* if a pinned pack gives it a table. Otherwise a table is inferred for it,
//! under a name that no other Silver table has.

use std::collections::{BTreeMap, HashMap, HashSet};

use lakewright_actors::packs::infer::{distinct, stream_table_name};
use lakewright_actors::runs::names::StreamNames;
use lakewright_actors::runs::{mapped_streams, stream_names};
use lakewright_actors::services::Services;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::records::Connector;
use lakewright_connector::StreamInfo;
use lakewright_proto::{Error, ErrorCode, Layer, invalid};
use lakewright_storage::paths::validate_table;

/// The Silver tables of a connector's tenant.
pub(super) struct StreamTables<'a> {
    services: &'a Services,
    connector: &'a Connector,
    names: HashSet<String>,
    /// A table, but no child table, that each stream feeds.
    by_stream: HashMap<String, String>,
}

/// Where the records of a connector's streams go.
#[derive(Default)]
pub(super) struct Assignment {
    /// The mapped streams that keep their tables.
    pub mapped: Vec<pb::Stream>,
    /// The other streams, each with the name of the table to infer.
    pub inferred: Vec<(String, String)>,
}

impl<'a> StreamTables<'a> {
    pub fn read(services: &'a Services, connector: &'a Connector) -> Result<Self, Error> {
        let mut names = HashSet::new();
        let mut by_stream = HashMap::new();
        let tables =
            services.catalog.view().scan::<Tables>(&(connector.tenant_id, Layer::Silver))?;
        for (_, table) in tables {
            if table.buckets > 0 && table.parent.is_none() {
                for stream in table.streams {
                    by_stream.entry(stream).or_insert_with(|| table.name.clone());
                }
            }
            names.insert(table.name);
        }
        Ok(Self { services, connector, names, by_stream })
    }

    /// Describes the streams that the source has, each with its default table.
    pub fn describe(&self, discovered: Vec<StreamInfo>) -> Result<Vec<pb::Stream>, Error> {
        let source_names = StreamNames::of(self.connector);
        let run_names = stream_names(self.services, self.connector.tenant_id, &discovered)?;
        let mut taken = self.names.clone();
        let describe = |(stream, run_name): (StreamInfo, String)| {
            let existing = self.by_stream.get(&run_name).cloned();
            pb::Stream {
                source_name: source_names.at_source(&stream.name).to_owned(),
                table_exists: existing.is_some(),
                table: existing
                    .unwrap_or_else(|| distinct(stream_table_name(&stream.name), &mut taken)),
                name: stream.name,
                description: stream.description,
                estimated_records: stream.estimate.map(|(records, _)| records),
                estimated_bytes: stream.estimate.map(|(_, bytes)| bytes),
            }
        };
        Ok(discovered.into_iter().zip(run_names).map(describe).collect())
    }

    /// Gives each stream the table that `choices` has under its source name, or else its default.
    pub fn assign(
        &self,
        streams: Vec<pb::Stream>,
        choices: &BTreeMap<String, String>,
    ) -> Result<Assignment, Error> {
        let is_known = |name: &String| streams.iter().any(|stream| stream.source_name == *name);
        if let Some(unknown) = choices.keys().find(|name| !is_known(name)) {
            return Err(invalid(format!("the source has no stream {unknown:?}")));
        }
        let mapped = mapped_streams(self.services, self.connector.tenant_id)?;
        let mut assignment = Assignment::default();
        for stream in streams {
            match choices.get(&stream.source_name).filter(|table| **table != stream.table) {
                Some(table) => {
                    assignment.inferred.push((self.stream_for(&stream, table)?, table.clone()));
                }
                None if mapped.contains(&stream.name) => assignment.mapped.push(stream),
                None => assignment.inferred.push((stream.name, stream.table)),
            }
        }
        let mut tables = HashSet::new();
        match assignment.inferred.iter().find(|(_, table)| !tables.insert(table.clone())) {
            Some((_, table)) => Err(invalid(format!("two streams cannot share the table {table}"))),
            None => Ok(assignment),
        }
    }

    /// Checks the name of a new table, and returns the stream that is to feed it.
    fn stream_for(&self, stream: &pb::Stream, table: &str) -> Result<String, Error> {
        validate_table(table)?;
        if self.names.contains(table) {
            let message = format!("table {table} already exists; choose another name");
            return Err(Error::new(ErrorCode::AlreadyExists, message));
        }
        if !stream.table_exists {
            return Ok(stream.name.clone());
        }
        let Connector { tenant_id, id, .. } = *self.connector;
        let has_read =
            !self.services.catalog.view().shards(tenant_id, id, &stream.name)?.is_empty();
        let unshared = StreamNames::of(self.connector).unshared(&stream.source_name);
        unshared.filter(|name| !has_read && !self.by_stream.contains_key(name)).ok_or_else(|| {
            invalid(format!(
                "stream {} already feeds table {}; rename that table, or connect the source with \
                 another stream name",
                stream.name, stream.table
            ))
        })
    }
}
