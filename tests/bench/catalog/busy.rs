//! Streaming tables that each commit to Bronze and Silver every second. Each Silver commit updates a
//! row, so it adds a data file and a change file and replaces a deletion vector.

use std::collections::VecDeque;
use std::sync::atomic::Ordering;

use futures::future::try_join_all;
use lakewright_catalog::archive::{self, Archiver};
use lakewright_catalog::command::*;
use lakewright_catalog::keyspace::SPACES;
use lakewright_catalog::records::EntityCounts;
use lakewright_catalog::{CatalogStore, Read as _};
use lakewright_proto::*;
use lakewright_storage::table::{
    DataFile, DeletionVectorRef, OutcomeCounts, RunMode, SilverDelta, StreamCounts,
};

use crate::stream::{ROOT, Stream, file, pack_hash, table};
use crate::{Fallible, MEASURES, Simulation, cpu_seconds, measure, mib, sizes};

const SECOND_US: i64 = 1_000_000;
/// The defaults of `catalog.keep_records` and `catalog.backups_kept`.
const KEEP_RECORDS: usize = 500;
const BACKUPS_KEPT: usize = 24;
/// The rows of a table's first file, of which each later commit replaces one.
const ROWS: u64 = 1 << 24;
/// The small files of a table that are compacted together.
const COMPACTED: usize = 8;
const SAMPLES: u64 = 32;
/// The duration from which the sweep, which begins after a day, has filled the archive's cache
/// before the last quarter.
const LEVEL_AFTER_S: u64 = 36 * 3_600;

struct BusyTable {
    id: TableId,
    run: RunId,
    shard: ShardId,
    watermark: CommitSeq,
    /// Its first file, and the small ones.
    files: Vec<DataFile>,
}

impl BusyTable {
    async fn create(stream: &Stream, number: usize) -> Fallible<Self> {
        let tenant = stream.tenant;
        let name = format!("orders_{number}");
        let run = RunId::generate();
        let changes = format!("{name}_changes");
        let mut silver = table(Layer::Silver, &name, Some(&changes))?;
        silver.streams = vec![name.clone()];
        let id = silver.id;
        let tables = vec![silver, table(Layer::Silver, &changes, None)?];
        stream.propose(Command::PinPack { tenant, hash: pack_hash(), tables }).await?;
        let start = Command::StartRun {
            node: None,
            run,
            tenant,
            connector: stream.connector,
            bronze: table(Layer::Bronze, &format!("files_{name}"), None)?,
            stream: name,
            mode: RunMode::Streaming,
            trigger: "schedule".into(),
            replay_of: None,
            shards: vec![("all".into(), Vec::new())],
            scope: Default::default(),
        };
        let Reply::Run { shards, .. } = stream.propose(start).await? else {
            return Err("no run was started".into());
        };
        Ok(Self { id, run, shard: shards[0], watermark: CommitSeq(0), files: Vec::new() })
    }

    async fn commit(&mut self, stream: &Stream, offset: u64, now: i64) -> Fallible<()> {
        let table = self.id;
        let bucket = 0;
        let epoch = ShardEpoch(0);
        let bronze = CommitBronze {
            shard: self.shard,
            epoch,
            run: self.run,
            first_offset: offset,
            count: 1,
            files: vec![file(1, now)],
            quality: Vec::new(),
            dead_letters: Vec::new(),
            position: SourcePosition(format!("orders.ndjson:{offset}")),
            counts: StreamCounts { read: 1, accepted: 1, bytes: 100, ..Default::default() },
            entities: vec![(table, EntityCounts { accepted: 1, ..Default::default() })],
            deliveries: Vec::new(),
            profiles: Vec::new(),
            pack: pack_hash(),
            ingested_at: now,
        };
        let Reply::Bronze(to) = stream.propose(Command::CommitBronze(bronze)).await? else {
            return Err("nothing was committed".into());
        };
        let (added, outcomes) = match offset {
            0 => (file(ROWS, now), OutcomeCounts { inserted: ROWS, ..Default::default() }),
            _ => (file(1, now), OutcomeCounts { updated: 1, ..Default::default() }),
        };
        let vector = self.files.first().map(|first| DeletionVectorRef {
            data_file: first.id,
            version: offset as u32,
            path: format!("{ROOT}/{}.puffin", FileId::generate()),
            size: 400,
            offset: 4,
            length: 100,
            cardinality: offset,
        });
        self.files.push(added.clone());
        let delta = SilverDelta {
            added: vec![added],
            deletion_vectors: Vec::from_iter(vector),
            changes: vec![file(1, now)],
            outcomes: vec![(to, outcomes)],
            ..Default::default()
        };
        let from = std::mem::replace(&mut self.watermark, to);
        let merge = CommitSilver { table, bucket, epoch, from, to, delta };
        stream.propose(Command::CommitSilver(merge)).await?;
        if self.files.len() > COMPACTED + 1 {
            let small = self.files.split_off(1);
            self.files.push(file(small.iter().map(|file| file.rows).sum(), now));
            let delta = SilverDelta {
                added: self.files[1..].to_vec(),
                removed: small.iter().map(|file| file.id).collect(),
                ..Default::default()
            };
            let inputs = small.iter().map(|file| (file.id, 0)).collect();
            let compaction = CommitCompaction { table, bucket, epoch, inputs, delta };
            stream.propose(Command::CommitCompaction(compaction)).await?;
        }
        Ok(())
    }
}

/// Prints the largest key spaces, without their archived records and before any compression.
fn print_spaces(store: &CatalogStore) -> Fallible<()> {
    let mut spaces = Vec::new();
    for space in SPACES.iter() {
        let pairs = store.view().resident().raw_scan(&[space.prefix])?;
        let bytes: usize = pairs.iter().map(|(key, value)| key.len() + value.len()).sum();
        spaces.push((bytes, pairs.len(), space.name));
    }
    spaces.sort_unstable();
    println!("space\trecords\tMiB");
    for (bytes, records, name) in spaces.into_iter().rev().take(12) {
        println!("{name}\t{records}\t{:.2}", mib(bytes as u64));
    }
    Ok(())
}

/// Runs the tables for some minutes, in which they commit every `every` seconds. If that is long
/// enough, fails unless the peaks of the last quarter are close to the earlier ones.
pub async fn run(tables: usize, minutes: u64, every: u64) -> Fallible<()> {
    let seconds = minutes * 60;
    let simulation = Simulation::begin(seconds as i64 * SECOND_US)?;
    let catalog = &simulation.catalog;
    let store = simulation.catalog.store();
    let stream = Stream::create(catalog.clone()).await?;
    let mut all = Vec::new();
    for number in 0..tables {
        all.push(BusyTable::create(&stream, number).await?);
    }
    let mut archiver = Archiver::new(KEEP_RECORDS);
    let mut backups = VecDeque::new();
    let start = store.clock()?;
    let cpu = cpu_seconds()?;
    let mut samples = Vec::new();
    println!("minutes\t{}\t{}\tcommands", MEASURES[0].0, MEASURES[1].0);
    for second in 0..seconds {
        let now = start.0 + second as i64 * SECOND_US;
        let done = second + 1;
        simulation.log.now.store(now, Ordering::Relaxed);
        let due = all.iter_mut().filter(|_| second.is_multiple_of(every));
        try_join_all(due.map(|table| table.commit(&stream, second / every, now))).await?;
        if done.is_multiple_of(60) {
            stream.repack(now).await?;
            archiver.pass(catalog).await?;
        }
        if done.is_multiple_of(600) {
            stream.sweep(now).await?;
            archiver.pass(catalog).await?;
        }
        if done.is_multiple_of(3_600) {
            backups.push_front(store.clock()?.1);
            backups.truncate(BACKUPS_KEPT);
            archive::sweep(catalog, backups.back().copied().unwrap_or(0)).await?;
            archiver = Archiver::new(KEEP_RECORDS);
        }
        if done.is_multiple_of(seconds.div_ceil(SAMPLES)) {
            let [snapshot, memory] = sizes(store, simulation.dir.path())?;
            let commands = store.clock()?.1 - start.1;
            println!("{:.1}\t{snapshot:.2}\t{memory:.0}\t{commands}", done as f64 / 60.0);
            samples.push([snapshot, memory]);
        }
    }
    let rate = (store.clock()?.1 - start.1) as f64 / (cpu_seconds()? - cpu);
    let [.., restart] = measure(store, simulation.dir.path())?;
    println!("{rate:.0} commands per CPU second; a restart takes {restart:.2} CPU seconds");
    print_spaces(store)?;
    if seconds < LEVEL_AFTER_S {
        println!("the run is too short to show whether the catalog stays level");
        return Ok(());
    }
    let (earlier, last) = samples.split_at(samples.len() * 3 / 4);
    for (i, (name, factor)) in MEASURES.into_iter().take(2).enumerate() {
        let [before, after] =
            [earlier, last].map(|part| part.iter().map(|sample| sample[i]).fold(0.0, f64::max));
        if after > factor.max(1.1) * before {
            return Err(format!("{name} grew from {before:.2} to {after:.2}").into());
        }
    }
    Ok(())
}
