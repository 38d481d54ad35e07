//! When the sources of a result were last read, and whether they are failing.
//!
//! A notice never quotes a source's error, which can contain values that the reader may not see.

use std::collections::BTreeMap;

use lakewright_catalog::keyspace::{Connectors, OpenRuns, Runs, SourceShards, StreamReads};
use lakewright_catalog::records::{Connector, ConnectorStatus, RunMode, RunScope};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::error::Result;

use super::{Passport, SourcePassport, TablePassport};

/// Adds the sources of a passport's tables, and a notice for each one that is failing.
pub(crate) fn add(view: &View<'_>, tenant: TenantId, passport: &mut Passport) -> Result<()> {
    let all = view.scan::<Connectors>(&tenant)?.into_iter().map(|(_, connector)| connector);
    let connectors = Vec::from_iter(all.filter(is_read));
    if connectors.is_empty() {
        return Ok(());
    }
    let mut sources =
        Sources { view, tenant, connectors, now: passport.at, passports: BTreeMap::new() };
    for table in &mut passport.tables {
        sources.visit(table)?;
    }
    passport.sources = sources.passports.into_values().collect();
    passport.notices.extend(passport.sources.iter().filter(|source| source.is_failing).map(notice));
    Ok(())
}

/// Returns whether a connector reads a source. Uploads and pushed records arrive by themselves.
fn is_read(connector: &Connector) -> bool {
    !matches!(connector.status, ConnectorStatus::Deleted { .. })
        && connector.kind != "push"
        && !connector.reads_uploads()
}

fn notice(source: &SourcePassport) -> String {
    let lack = match source.last_read_at.and_then(chrono::DateTime::from_timestamp_micros) {
        Some(at) => format!("its changes since {}", at.format("%-d %B %Y, %H:%M UTC")),
        None => "some of its records".to_owned(),
    };
    format!("the source {} is failing, so this result may lack {lack}", source.name)
}

fn earliest(a: Option<i64>, b: Option<i64>) -> Option<i64> {
    a.into_iter().chain(b).min()
}

struct Sources<'a, 'v> {
    view: &'a View<'v>,
    tenant: TenantId,
    connectors: Vec<Connector>,
    now: i64,
    passports: BTreeMap<String, SourcePassport>,
}

impl Sources<'_, '_> {
    /// Sets a table's last read to the oldest of its sources.
    fn visit(&mut self, table: &mut TablePassport) -> Result<()> {
        if let Some(build) = &mut table.build {
            build.made_of.iter_mut().try_for_each(|input| self.visit(input))?;
            let read = build.made_of.iter().filter_map(|input| input.last_read_at).min();
            table.last_read_at =
                read.map(|at| if build.stale { at.min(build.built_at) } else { at });
        }
        if table.layer != Layer::Silver {
            return Ok(());
        }
        let name = table.table.trim_end_matches("__changes");
        let Some(stored) = self.view.table_by_name(self.tenant, Layer::Silver, name)? else {
            return Ok(());
        };
        for connector in &self.connectors {
            let mut streams = Vec::new();
            for stream in &stored.streams {
                streams.extend(self.of_stream(connector, stream)?);
            }
            let Some(first) = streams.first() else { continue };
            // A table can accept several names for one stream, of which the source uses the latest.
            let last_read_at = streams.iter().filter_map(|stream| stream.last_read_at).max();
            let source = self
                .passports
                .entry(first.name.clone())
                .or_insert_with(|| SourcePassport { last_read_at, ..first.clone() });
            source.is_failing |= streams.iter().any(|stream| stream.is_failing);
            source.last_read_at = source.last_read_at.min(last_read_at);
            table.last_read_at = earliest(table.last_read_at, last_read_at);
        }
        let unmerged = self.view.queue(stored.id, 1)?.first().map(|commit| commit.committed_at);
        table.last_read_at = table.last_read_at.and(earliest(table.last_read_at, unmerged));
        Ok(())
    }

    /// Returns the state of a stream, if the connector has it.
    fn of_stream(&self, connector: &Connector, stream: &str) -> Result<Option<SourcePassport>> {
        let view = self.view;
        let tenant = self.tenant;
        let id = connector.id;
        let key = (tenant, id, stream.to_owned());
        if view
            .next::<SourceShards>(&key, &(tenant, id, stream.to_owned(), String::new()))?
            .is_none()
        {
            return Ok(None);
        }
        let mut read = view.get::<StreamReads>(&key)?.unwrap_or_default();
        let open = view.get::<OpenRuns>(&(tenant, id, RunScope::Incremental.open_name(stream)))?;
        let open = open.map(|run| view.get::<Runs>(&(tenant, run))).transpose()?.flatten();
        if let Some(run) = open.filter(|run| run.mode == RunMode::Streaming) {
            match view.wait_reason(&run)? {
                None => read.succeeded_at = Some(self.now),
                Some(wait) => {
                    read.succeeded_at =
                        read.succeeded_at.max(wait.since.filter(|_| run.commits > 0))
                }
            }
        }
        let is_failing = view.source_failure(connector)?.is_some()
            || view.is_stream_failing(connector, stream)?;
        Ok(Some(SourcePassport {
            name: connector.name.clone(),
            last_read_at: read.succeeded_at,
            is_failing,
        }))
    }
}
