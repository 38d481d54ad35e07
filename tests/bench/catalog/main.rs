//! `catalog-growth [RUNS [MINUTES [KEEP]]]` measures the catalog while a stream commits one row
//! every `MINUTES`.
//!
//! It drives the state machine and the archiver on a simulated clock, without Raft or data files,
//! and fails unless size, memory and restart time are level over the second half. The audit log
//! grows for 50,000 runs or 400 days, so a pass needs twice as long. A second thread reads
//! throughout, also while the state is compacted.
//!
//! `catalog-growth busy [TABLES [MINUTES [SECONDS]]]` measures it while many tables commit every
//! `SECONDS`. See [`busy`].
#![expect(clippy::print_stdout, reason = "a benchmark")]

#[path = "../../../node/src/allocator.rs"]
mod allocator;
mod busy;
mod maintenance;
mod reader;
mod stream;

use std::fs::File;
use std::io::BufReader;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use lakewright_catalog::archive::{self, Archiver};
use lakewright_catalog::{CACHE_BYTES, Catalog, CatalogStore, Outcome, Proposer, Read as _};
use lakewright_proto::{Error, ErrorCode, RecordAddress, ShardId};
use lakewright_storage::object::Store;
use parking_lot::Mutex;
use stream::Stream;
use tempfile::TempDir;
use tokio::sync::oneshot;

type Fallible<T> = Result<T, Box<dyn std::error::Error>>;

const MINUTE_US: i64 = 60_000_000;
const DAY_US: i64 = 1_440 * MINUTE_US;
const SAMPLES: u64 = 10;
/// Each measure, with the factor by which it may grow over the second half.
const MEASURES: [(&str, f64); 3] =
    [("snapshot MiB", 1.05), ("memory MiB", 1.25), ("restart CPU s", 1.5)];

/// The most commands in a log entry. About as many commits fill the bytes that a node allows for one.
const ENTRY_COMMANDS: usize = 256;

/// A command, and where its response goes.
type Proposal = (Vec<u8>, oneshot::Sender<Vec<u8>>);

/// A log in which, as in a node's, concurrent commands share an entry.
struct Simulated {
    store: Arc<CatalogStore>,
    now: AtomicI64,
    waiting: Mutex<Vec<Proposal>>,
}

#[tonic::async_trait]
impl Proposer for Simulated {
    async fn propose(&self, command: Vec<u8>) -> Outcome {
        let (sender, answer) = oneshot::channel();
        self.waiting.lock().push((command, sender));
        tokio::task::yield_now().await;
        let (commands, senders): (Vec<_>, Vec<_>) = self.waiting.lock().drain(..).unzip();
        let mut senders = senders.into_iter();
        for entry in commands.chunks(ENTRY_COMMANDS) {
            let now = self.now.fetch_add(1, Ordering::Relaxed);
            let answers = match self.store.apply_entry(&now.to_be_bytes(), None, now, entry) {
                Ok(answers) => answers,
                Err(e) => return Outcome::Unknown(e.into()),
            };
            answers.into_iter().zip(&mut senders).for_each(|(answer, to)| drop(to.send(answer)));
        }
        let failed = || Error::new(ErrorCode::Internal, "its log entry was not applied");
        answer.await.map_or_else(|_| Outcome::Unknown(failed()), Outcome::Done)
    }
}

/// A catalog and its lake on a simulated clock.
struct Simulation {
    catalog: Catalog,
    log: Arc<Simulated>,
    dir: TempDir,
    lake: TempDir,
}

impl Simulation {
    /// Begins early enough to end before today, so that no new file looks like an orphan.
    fn begin(duration_us: i64) -> Fallible<Self> {
        let dir = tempfile::tempdir()?;
        let lake = tempfile::tempdir()?;
        let store = Arc::new(CatalogStore::open(&dir.path().join("state"), CACHE_BYTES)?.0);
        store.attach_lake(Store::local(lake.path())?);
        let now = AtomicI64::new(lakewright_storage::clock::now_us() - DAY_US - duration_us);
        let log = Arc::new(Simulated { store: Arc::clone(&store), now, waiting: Mutex::default() });
        let catalog = Catalog::new(store, Arc::clone(&log) as Arc<dyn Proposer>);
        Ok(Self { catalog, log, dir, lake })
    }
}

/// Returns a numbered field of `/proc/self/stat`.
fn stat(field: usize) -> Fallible<f64> {
    let line = std::fs::read_to_string("/proc/self/stat")?;
    Ok(line.split_whitespace().nth(field - 1).ok_or("a field is missing")?.parse()?)
}

fn cpu_seconds() -> Fallible<f64> {
    Ok((stat(14)? + stat(15)?) / 100.0)
}

fn mib(bytes: u64) -> f64 {
    bytes as f64 / f64::from(1 << 20)
}

/// Rebuilds the state from a snapshot, as a node does after a crash, and prints the CPU time.
fn restart(snapshot: &str) -> Fallible<()> {
    let dir = tempfile::tempdir()?;
    let (store, _) = CatalogStore::open(dir.path(), CACHE_BYTES)?;
    store.import(&mut BufReader::new(File::open(snapshot)?))?;
    println!("{}", cpu_seconds()?);
    Ok(())
}

/// Writes a snapshot, and returns its size and the resident memory in MiB.
fn sizes(store: &CatalogStore, dir: &Path) -> Fallible<[f64; 2]> {
    let snapshot = dir.join("snapshot");
    store.export(&mut File::create(&snapshot)?)?;
    let status = std::fs::read_to_string("/proc/self/status")?;
    let resident = status.split_whitespace().skip_while(|word| *word != "VmRSS:").nth(1);
    let resident = resident.ok_or("VmRSS is missing")?.parse::<u64>()? << 10;
    Ok([snapshot.metadata()?.len(), resident].map(mib))
}

fn measure(store: &CatalogStore, dir: &Path) -> Fallible<[f64; 3]> {
    let [snapshot, memory] = sizes(store, dir)?;
    // Other load on the machine only ever adds time.
    let mut fastest = f64::INFINITY;
    for _ in 0..5 {
        let mut child = std::process::Command::new(std::env::current_exe()?);
        let output = child.arg("restart").arg(dir.join("snapshot")).output()?;
        fastest = fastest.min(String::from_utf8(output.stdout)?.trim().parse::<f64>()?);
    }
    Ok([snapshot, memory, fastest])
}

async fn grow(runs: u64, interval: i64, keep: usize) -> Fallible<()> {
    let Simulation { catalog, log, dir, lake } = Simulation::begin(runs as i64 * interval)?;
    let store = Arc::clone(catalog.store());
    let mut stream = Stream::create(catalog.clone()).await?;
    let mut archiver = Archiver::new(keep);
    let mut samples = Vec::new();
    let (stop, stopped) = std::sync::mpsc::channel();
    let shared = Arc::clone(&store);
    let reader =
        std::thread::spawn(move || reader::run(&shared, &stopped).map_err(|e| e.to_string()));
    println!(
        "runs\t{}\tdisk MiB\tarchive MiB\tcompactions",
        MEASURES.map(|(name, _)| name).join("\t")
    );
    for done in 1..=runs {
        let now = log.now.fetch_add(interval, Ordering::Relaxed);
        stream.run(done - 1, now).await?;
        if done.is_multiple_of(100) {
            stream.repack(now).await?;
            stream.sweep(now).await?;
            archiver.pass(&catalog).await?;
            archive::sweep(&catalog, u64::MAX).await?;
        }
        if done.is_multiple_of(runs.div_ceil(SAMPLES)) {
            let sample = measure(&store, dir.path())?;
            let mut archived = 0;
            for file in std::fs::read_dir(lake.path().join(archive::ROOT)).into_iter().flatten() {
                archived += file?.metadata()?.len();
            }
            let figures = sample.map(|figure| format!("{figure:.2}")).join("\t");
            println!(
                "{done}\t{figures}\t{:.0}\t{:.1}\t{}",
                mib(store.bytes_on_disk()?),
                mib(archived),
                store.compactions()
            );
            // The file shrinks at each compaction, so it has a bound instead of a trend.
            if mib(store.bytes_on_disk()?) > 128.0 + 8.0 * sample[0] {
                return Err("the state's file is not being compacted".into());
            }
            samples.push(sample);
        }
    }
    drop(stop);
    let reads = reader.join().map_err(|_| "the reader panicked")??;
    println!("{reads} concurrent reads were correct");
    for offset in (0..runs).step_by(997) {
        let view = catalog.view();
        let commit = view.commit_of(RecordAddress { shard: ShardId(1), offset })?;
        if view.run(stream.tenant, commit.run)?.is_none_or(|run| run.scan != offset + 1) {
            return Err(format!("record {offset} does not lead to its run").into());
        }
    }
    let middle = samples[(samples.len() - 1) / 2];
    let last = samples[samples.len() - 1];
    for (i, (name, factor)) in MEASURES.into_iter().enumerate() {
        if last[i] > factor * middle[i] {
            return Err(format!("{name} grew from {:.2} to {:.2}", middle[i], last[i]).into());
        }
    }
    Ok(())
}

#[tokio::main]
async fn main() -> Fallible<()> {
    let argument =
        |n: usize, default: &str| std::env::args().nth(n).unwrap_or_else(|| default.into());
    match argument(1, "1000000").as_str() {
        "restart" => restart(&argument(2, "")),
        "busy" => {
            let tables = argument(2, "2000").parse()?;
            let minutes = argument(3, "2160").parse()?;
            Box::pin(busy::run(tables, minutes, argument(4, "1").parse()?)).await
        }
        runs => {
            let interval = argument(2, "1").parse::<i64>()? * MINUTE_US;
            Box::pin(grow(runs.parse()?, interval, argument(3, "500").parse()?)).await
        }
    }
}
