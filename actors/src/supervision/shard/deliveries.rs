//! Assigns the records of a files connector to deliveries, which commit together with them.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;

use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, RecordBatch, StringArray};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{Delivery, FollowedPack, LoadedFile, MAX_DELIVERIES, Question};
use lakewright_connector::delivery::{Arrival, is_stamped};
use lakewright_proto::{Feature, RunId, ShardId};

use super::checked::Begun;
use super::validator::Validator;
use crate::error::WorkError;

/// A delivery that more records may belong to.
#[derive(Clone)]
struct Open {
    number: u64,
    /// Each part repeats it, so that a restore finds it in each Bronze file.
    question: Option<Question>,
}

/// The deliveries of one shard in one run.
pub(super) struct Deliveries {
    shard: ShardId,
    run: RunId,
    /// Whether an absence marker's key names its file.
    has_file_keys: bool,
    /// Whether other shards read files for the same rows, which no version orders.
    has_siblings: bool,
    is_loaded: bool,
    /// Whether the run belongs to a load, which withholds its exports itself.
    is_load: bool,
    /// Whether a node of release 1.1 may apply the commits.
    is_mixed: bool,
    /// The number of the latest export.
    export: u64,
    next: u64,
    /// The latest delivery of each file.
    open: HashMap<String, Open>,
    /// The file of the last record.
    last: String,
    uncommitted: BTreeMap<u64, Delivery>,
}

/// Returns the archives that a path may be a member of, and then the path itself.
fn enclosing(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(move |(end, _)| &path[..end]).chain([path])
}

impl Deliveries {
    /// Continues the ledger of a shard, if it reads files.
    pub fn resume(by: &Validator) -> Result<Option<Self>, WorkError> {
        let is_upgraded = by.services.catalog.supports(Feature::Version2)?;
        let view = by.services.catalog.view();
        let shard = &by.shard;
        let connector = view.get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
        if connector.is_none_or(|c| c.kind != "files") {
            return Ok(None);
        }
        let has_file_keys = by.pipeline.has_location_keys() || by.pipeline.has_positional_keys;
        let mut deliveries = Self {
            has_siblings: !has_file_keys
                && by.pipeline.entities().any(|entity| entity.version().is_none())
                && view.shards(shard.tenant_id, shard.connector_id, &shard.stream)?.len() > 1,
            is_loaded: shard.is_loaded,
            is_load: by.is_load,
            is_mixed: !is_upgraded,
            export: 0,
            shard: shard.id,
            run: by.run.id,
            has_file_keys,
            next: shard.next_delivery,
            open: HashMap::new(),
            last: String::new(),
            uncommitted: BTreeMap::new(),
        };
        let is_resumed = view.deliveries(shard, 1)?.iter().any(|last| last.run == deliveries.run);
        if is_resumed || !view.withdrawn(shard.id)?.is_empty() {
            for of in view.deliveries(shard, usize::MAX)?.into_iter().rev() {
                if of.file.export.is_some() {
                    continue;
                }
                let number = of.number;
                let question = of.question;
                deliveries.open.remove(&of.file.name);
                if question.is_some() || of.run == deliveries.run {
                    deliveries.last.clone_from(&of.file.name);
                    deliveries.open.insert(of.file.name, Open { number, question });
                }
            }
        }
        Ok(Some(deliveries))
    }

    /// Adds the Bronze rows of a batch, which start at offset `first`.
    pub fn add(
        &mut self,
        bronze: &RecordBatch,
        first: u64,
        begun: Begun,
        followed: Option<&FollowedPack>,
    ) {
        if let Some(export_arrival) =
            begun.arrivals.iter().find(|arrival| arrival.file.export.is_some())
        {
            return self.add_export(
                export_arrival,
                first..first + bronze.num_rows() as u64,
                followed,
            );
        }
        let column = |name: &str| bronze.column_by_name(name)?.as_string_opt::<i32>();
        let Some((locations, keys)) = column("_location").zip(column("_source_key")) else {
            return;
        };
        let arrivals: HashMap<&str, &Arrival> =
            begun.arrivals.iter().map(|arrival| (arrival.file.name.as_str(), arrival)).collect();
        let files =
            begun.arrivals.iter().map(|arrival| arrival.file.clone()).filter(|file| file.size > 0);
        let mut new: HashMap<String, (LoadedFile, Option<Question>)> =
            files.map(|file| (file.name.clone(), (file, None))).collect();
        for question in begun.questions {
            let entry = new.entry(question.file.clone()).or_default();
            entry.1 = Some(question);
        }
        for name in begun.locations.iter().chain(new.keys()) {
            self.open.remove(name);
        }
        for (path, rows) in spans(locations, self.has_file_keys.then_some(keys)) {
            if let Some(path) = path {
                let is_known =
                    |name: &&str| new.contains_key(*name) || self.open.contains_key(*name);
                self.last = enclosing(path).find(is_known).unwrap_or(path).to_owned();
            }
            let (file, question) = new.remove(&self.last).unwrap_or_default();
            let fresh = Open { number: self.next, question };
            let Open { number, question } =
                self.open.entry(self.last.clone()).or_insert(fresh).clone();
            self.next = self.next.max(number + 1);
            let arrival = enclosing(&self.last).find_map(|name| arrivals.get(name));
            let content = arrival.and_then(|arrival| arrival.file.content);
            let part = Delivery {
                shard: self.shard,
                number,
                run: self.run,
                file: LoadedFile { name: self.last.clone(), content, ..file },
                offsets: (first + rows.start as u64..first + rows.end as u64).into(),
                deletes: locations.slice(rows.start, rows.len()).null_count() > 0,
                at: 0,
                version: 0,
                followed: followed.cloned(),
                question,
                yields_to: arrival.map(|file| file.yields_to.clone()).unwrap_or_default(),
                compared: (self.has_siblings && is_stamped(&self.last)).then(BTreeMap::new),
                is_staged: false,
            };
            self.uncommitted
                .entry(number)
                .and_modify(|delivery| delivery.extend(&part))
                .or_insert(part);
        }
    }

    /// Adds a batch of an export, all of whose files are one delivery.
    fn add_export(
        &mut self,
        arrival: &Arrival,
        offsets: Range<u64>,
        followed: Option<&FollowedPack>,
    ) {
        if arrival.is_new {
            self.export = self.next;
            self.next += 1;
        }
        let part = Delivery {
            shard: self.shard,
            number: self.export,
            run: self.run,
            file: arrival.file.clone(),
            offsets: offsets.into(),
            deletes: false,
            at: 0,
            version: 0,
            followed: followed.cloned(),
            question: None,
            yields_to: Default::default(),
            compared: None,
            is_staged: !self.is_load,
        };
        self.uncommitted
            .entry(self.export)
            .and_modify(|delivery| delivery.extend(&part))
            .or_insert(part);
    }

    /// Returns the parts for the next commit, except those that the ledger would drop at once.
    pub fn take(&mut self) -> Vec<Delivery> {
        let first = self.next.saturating_sub(MAX_DELIVERIES);
        self.open.retain(|_, of| of.question.is_some() || of.number >= first);
        let is_kept = |part: &Delivery| {
            part.number >= first
                || self.is_loaded
                || part.is_permanent()
                || part.compared.is_some()
                || self.open.contains_key(&part.file.name)
        };
        let parts = std::mem::take(&mut self.uncommitted).into_values();
        let mut parts = Vec::from_iter(parts.filter(is_kept));
        if self.is_mixed {
            parts.iter_mut().for_each(Delivery::downgrade);
        }
        parts
    }
}

/// Returns the path in a key of the form `PATH#NUMBER` or `PATH@PLACE:HASH`.
fn path_of(key: &str) -> Option<&str> {
    let numbered = key.rsplit_once('#').filter(|(_, n)| n.bytes().all(|b| b.is_ascii_digit()));
    numbered.or_else(|| key.rsplit_once('@')).map(|(path, _)| path)
}

/// Groups consecutive rows by file. A marker has no location, but its key may name the file.
fn spans<'a>(
    locations: &'a StringArray,
    keys: Option<&'a StringArray>,
) -> Vec<(Option<&'a str>, Range<usize>)> {
    let mut spans: Vec<(Option<&str>, Range<usize>)> = Vec::new();
    for (row, location) in locations.iter().enumerate() {
        let path = match location {
            Some(location) => location.bytes().rposition(|b| b == b'@').map(|end| &location[..end]),
            None => {
                keys.filter(|keys| keys.is_valid(row)).and_then(|keys| path_of(keys.value(row)))
            }
        };
        match spans.last_mut() {
            Some((last, rows)) if *last == path => rows.end += 1,
            _ => spans.push((path, row..row + 1)),
        }
    }
    spans
}
