//! Finds the records that a column change may affect. Most commits are cleared by their counts.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_array::Array as _;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Packs;
use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_proto::{RecordAddress, ShardId};
use lakewright_storage::pack::{Entity, Pack};

use super::addresses::Addresses;
use super::alteration::Alteration;
use super::results::Search;
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::pipeline::bronze::{csv_of, from_rows};
use crate::pipeline::verdict::missing_columns::names;
use crate::services::Services;
use crate::supervision::merge::from_bronze::revalidate_all;

/// A pack version that defines a table.
#[derive(Clone)]
pub(super) struct Version {
    pub pack: Arc<Pack>,
    position: usize,
}

impl Version {
    pub fn of(pack: &Arc<Pack>, table: &Table) -> Option<Self> {
        let position = pack.entities().iter().position(|entity| entity.name() == table.subject)?;
        Some(Self { pack: Arc::clone(pack), position })
    }

    /// Returns `None` if the version was deleted or lacks the table.
    pub fn stored(
        services: &Services,
        table: &Table,
        hash: &str,
    ) -> Result<Option<Self>, WorkError> {
        match services.packs.pack(&services.catalog, hash) {
            Err(_) if services.catalog.view().get::<Packs>(&hash.to_owned())?.is_none() => Ok(None),
            pack => Ok(Self::of(&pack?, table)),
        }
    }

    pub fn entity(&self) -> &Entity {
        &self.pack.entities()[self.position]
    }
}

/// Applies an alteration of the version `old` to commits.
pub(super) struct Affected<'a> {
    services: &'a Services,
    table: &'a Table,
    old: Version,
    alteration: Alteration,
    /// Whether the records that a pack version counted as plain are unaffected.
    spares: HashMap<String, bool>,
}

impl<'a> Affected<'a> {
    pub fn new(
        services: &'a Services,
        table: &'a Table,
        old: Version,
        alteration: Alteration,
    ) -> Self {
        Self { services, table, old, alteration, spares: HashMap::new() }
    }

    /// Adds the affected records among a commit's `offsets` to `addresses`, or leaves them to a
    /// search for `invalid` ones.
    pub async fn find(
        &mut self,
        commit: &BronzeCommit,
        offsets: &[(u64, u64)],
        invalid: &mut Search<'_>,
        addresses: &mut Addresses,
    ) -> Result<(), WorkError> {
        if self.alteration.is_empty() {
            return Ok(());
        }
        let counts = commit.counts;
        let is_plain = counts.plain == counts.accepted && self.spares_plain_records(commit)?;
        if is_plain && (counts.rejected + counts.flagged == 0 || invalid.include(commit, offsets)) {
            return Ok(());
        }
        let mut outcome = Ok(());
        let inspect = |outputs: Vec<PipelineOutput>| {
            if outcome.is_ok() {
                outcome = self.inspect(commit.shard, &outputs[0], addresses);
            }
        };
        revalidate_all(
            self.services,
            commit,
            offsets,
            std::slice::from_ref(&self.old.pack),
            inspect,
        )
        .await?;
        outcome
    }

    fn spares_plain_records(&mut self, commit: &BronzeCommit) -> Result<bool, WorkError> {
        if !self.spares.contains_key(&commit.pack) {
            let first = Version::stored(self.services, self.table, &commit.pack)?;
            // Records that a filter excluded were not counted.
            let filter =
                |of: &Version| format!("{:?}", (of.entity().only(), of.entity().operation()));
            let spares = first.is_some_and(|first| {
                filter(&first) == filter(&self.old)
                    && self.alteration.spares_plain_records(first.entity())
            });
            self.spares.insert(commit.pack.clone(), spares);
        }
        Ok(self.spares[&commit.pack] && commit.feeds.contains(&self.table.id))
    }

    fn inspect(
        &self,
        shard: ShardId,
        output: &PipelineOutput,
        addresses: &mut Addresses,
    ) -> Result<(), WorkError> {
        let mut add =
            |offset: i64| addresses.insert(RecordAddress { shard, offset: offset as u64 });
        for offset in output.dead_letters["address_offset"].as_primitive::<Int64Type>().values() {
            add(*offset);
        }
        let Some(accepted) = output.entities.iter().find(|of| of.entity == self.table.subject)
        else {
            return Ok(());
        };
        let records = from_rows(&output.bronze).map_err(|e| WorkError::restart(e.to_string()))?;
        let mut headers = HashMap::new();
        let mut has_field = |at: usize| {
            let format = records.format.value(at);
            let test = || {
                let names = names(format, &String::from_utf8_lossy(records.payload.value(at)));
                // The scanner accepts some records that are not strictly JSON.
                names.is_empty() || names.iter().any(|name| self.alteration.concerns_field(name))
            };
            if csv_of(format).is_some() {
                *headers.entry(format).or_insert_with(test)
            } else {
                test()
            }
        };
        let rows = &accepted.rows;
        let is_shown = self.alteration.shows_fields(self.old.entity());
        let extra = &rows["_extra"];
        let flags = rows["_flags"].as_list::<i32>();
        for (row, offset) in
            rows["_address_offset"].as_primitive::<Int64Type>().values().iter().enumerate()
        {
            let is_flagged = flags.is_valid(row)
                && flags
                    .value(row)
                    .as_string::<i32>()
                    .iter()
                    .flatten()
                    .any(|flag| self.alteration.concerns_flag(flag));
            let may_have_field = !is_shown || extra.is_valid(row);
            if is_flagged
                || may_have_field
                    && has_field(records.offsets.values().partition_point(|other| other < offset))
            {
                add(*offset);
            }
        }
        Ok(())
    }
}
