//! The entries that wait on the node's disk. They survive the process, but are not synced.
//!
//! A *period* is a directory with the entries that are counted together. Each of its parts becomes
//! one file in the lake. Once a full part is uploaded, only its totals stay.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use lakewright_catalog::records::AccessCounts;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{FileId, TenantId};
use parking_lot::Mutex;
use uuid::Uuid;

use super::entry::Entry;
use crate::execution::log;

pub(super) const PART_BYTES: u64 = 2 << 20;
/// Bounds a tenant's spool during an outage of the lake.
const MAX_SPOOL_BYTES: u64 = 256 << 20;

/// One tenant's periods, oldest first.
#[derive(Default)]
pub(super) struct Spool {
    pub(super) periods: Mutex<Vec<Period>>,
    /// The part that received the last entry. A flush closes it, so idle tenants hold no file.
    pub(super) file: Mutex<Option<(PathBuf, fs::File)>>,
    /// Orders the uploads of a growing part.
    pub(super) turn: tokio::sync::Mutex<()>,
}

#[derive(Clone)]
pub(super) struct Period {
    pub(super) id: FileId,
    pub(super) opened_at: i64,
    pub(super) dir: PathBuf,
    pub(super) counts: AccessCounts,
    pub(super) parts: BTreeMap<u32, Part>,
    /// The part that receives entries, or `None` if the period is closed.
    pub(super) current: Option<u32>,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Part {
    pub(super) bytes: u64,
    pub(super) uploaded: u64,
    pub(super) is_recovered: bool,
}

impl Period {
    fn new(id: FileId, opened_at: i64, dir: PathBuf, current: Option<u32>) -> Self {
        Self { id, opened_at, dir, current, counts: AccessCounts::new(), parts: BTreeMap::new() }
    }

    pub(super) fn day(&self) -> u32 {
        (self.opened_at / DAY_US) as u32
    }

    pub(super) fn file(&self, part: u32) -> PathBuf {
        self.dir.join(format!("{part}.entries"))
    }
}

impl Spool {
    /// Returns the IDs of the readable entries on the disk.
    pub(super) fn ids(&self) -> HashSet<Uuid> {
        let mut ids = HashSet::new();
        for period in self.periods.lock().iter() {
            for (number, part) in &period.parts {
                let entries = read(&period.file(*number), part.bytes).unwrap_or_default();
                ids.extend(entries.iter().map(|entry| entry.id));
            }
        }
        ids
    }

    pub(super) fn append(&self, root: &Path, tenant: TenantId, entry: &Entry) -> io::Result<()> {
        let mut line = serde_json::to_vec(entry)?;
        line.push(b'\n');
        let mut periods = self.periods.lock();
        let bytes: u64 = periods.iter().flat_map(|p| p.parts.values()).map(|part| part.bytes).sum();
        if bytes >= MAX_SPOOL_BYTES {
            return Err(io::Error::other("too many entries are waiting for the lake"));
        }
        let open = periods
            .iter()
            .position(|p| p.current.is_some() && i64::from(p.day()) == entry.at / DAY_US);
        let at = open.unwrap_or(periods.len());
        if open.is_none() {
            let id = FileId::generate();
            let dir = root.join(format!("{tenant}_{}_{id}", entry.at));
            fs::create_dir_all(&dir)?;
            periods.push(Period::new(id, entry.at, dir, Some(0)));
        }
        let period = &mut periods[at];
        let number = period.current.unwrap_or_default();
        let path = period.file(number);
        let mut open_file = self.file.lock();
        let file = match open_file.take() {
            Some((last, file)) if last == path => file,
            _ => fs::File::options().write(true).create(true).truncate(false).open(&path)?,
        };
        let part = period.parts.entry(number).or_default();
        // This overwrites what a failed write has left.
        file.write_all_at(&line, part.bytes)?;
        *open_file = Some((path, file));
        part.bytes += line.len() as u64;
        period.current = Some(number + u32::from(part.bytes >= PART_BYTES));
        entry.count(&mut period.counts);
        Ok(())
    }
}

/// Reads the start of a part. A crash of the machine can leave an incomplete line.
pub(super) fn read(file: &Path, bytes: u64) -> io::Result<Vec<Entry>> {
    let mut all = fs::read(file)?;
    all.truncate(bytes as usize);
    let parse = |line: &[u8]| {
        let entry = serde_json::from_slice::<Entry>(line);
        entry
            .inspect_err(
                |error| tracing::warn!(target: log::ACTIVITY_SPOOL, ?file, %error, "skipped a damaged entry of the access log"),
            )
            .ok()
    };
    Ok(all.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()).filter_map(parse).collect())
}

/// Replaces an uploaded part with its totals.
pub(super) fn retire(file: &Path, counts: &AccessCounts) -> io::Result<()> {
    let totals = file.with_extension("counts");
    fs::write(&totals, serde_json::to_vec(counts)?)?;
    fs::File::open(totals)?.sync_all()?;
    fs::remove_file(file)
}

/// Returns the periods of earlier processes, all closed.
pub(super) fn recover(root: &Path) -> io::Result<HashMap<TenantId, Arc<Spool>>> {
    fs::create_dir_all(root)?;
    let mut all: HashMap<TenantId, Arc<Spool>> = HashMap::new();
    for dir in fs::read_dir(root)? {
        let Some((tenant, mut period)) = parse(&dir?.path()) else { continue };
        if let Err(error) = recover_parts(&mut period) {
            tracing::error!(target: log::ACTIVITY_SPOOL, dir = ?period.dir, %error, "cannot read a part of the access log's spool");
            continue;
        }
        all.entry(tenant).or_default().periods.lock().push(period);
    }
    Ok(all)
}

fn recover_parts(period: &mut Period) -> io::Result<()> {
    for file in fs::read_dir(&period.dir)? {
        let file = file?.path();
        let Some(number) = file.file_stem().and_then(|stem| stem.to_str()?.parse::<u32>().ok())
        else {
            continue;
        };
        if file == period.file(number) {
            let bytes = fs::metadata(&file)?.len();
            read(&file, bytes)?.iter().for_each(|entry| entry.count(&mut period.counts));
            period.parts.insert(number, Part { bytes, uploaded: 0, is_recovered: true });
        } else if !period.file(number).exists() {
            for (kind, count) in serde_json::from_slice::<AccessCounts>(&fs::read(&file)?)? {
                period.counts.entry(kind).or_default().add_all(&count);
            }
        }
    }
    Ok(())
}

fn parse(dir: &Path) -> Option<(TenantId, Period)> {
    let (tenant, rest) = dir.file_name()?.to_str()?.split_once('_')?;
    let (at, id) = rest.split_once('_')?;
    Some((
        tenant.parse().ok()?,
        Period::new(id.parse().ok()?, at.parse().ok()?, dir.to_owned(), None),
    ))
}
