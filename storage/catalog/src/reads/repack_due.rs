//! Selects Bronze files for the repack job.

use lakewright_proto::{Layer, ShardId, TableId, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::table::tiers::{LARGE, MAX_INPUTS};

use super::manifests::RECENT;
use crate::keyspace::*;
use crate::records::*;
use crate::state::view::{Read, View};

/// Minimum number of small files worth repacking.
pub const MANY: usize = 16;
/// How long a group waits for more files, in microseconds.
const CLOSED: i64 = 3_600 * 1_000_000;
/// Entry count above which groups stop waiting, because folded files cannot be repacked.
const PRESSURE: usize = RECENT / 2;

/// A group of Bronze files to repack into one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RepackPlan {
    /// The Bronze table.
    pub table: TableId,
    /// The shard.
    pub shard: ShardId,
    /// The first offset.
    pub first: u64,
    /// Files in offset order, without a gap, of one ingest day.
    pub inputs: Vec<FileEntry>,
}

/// Returns up to `limit` due repacks for the tenants that `mine` selects.
pub fn repack_due(
    view: &View<'_>,
    mine: &dyn Fn(TenantId) -> bool,
    now_us: i64,
    limit: usize,
) -> Result<Vec<RepackPlan>> {
    let mut plans = Vec::new();
    for (_, table) in view
        .all::<Tables>()?
        .into_iter()
        .filter(|(_, t)| t.layer == Layer::Bronze && t.files >= 2 && mine(t.tenant_id))
    {
        let mut entries = Vec::new();
        for (_, entry) in view.scan::<Files>(&(table.id, 0u32))? {
            // Rewriting a tiered file incurs retrieval and early-deletion fees.
            if entry.removed.is_none() && view.tier(table.id, entry.file.id)?.is_none() {
                entries.push(entry);
            }
        }
        for (shard, first, inputs) in due(entries, now_us) {
            if plans.len() == limit {
                return Ok(plans);
            }
            let end = inputs.last().and_then(span).map_or(first, |(_, first, count)| first + count);
            let whole = view.get::<Offsets>(&(shard, first))?.is_some()
                && (view.get::<Offsets>(&(shard, end))?.is_some()
                    || view.get::<Shards>(&shard)?.is_some_and(|s| s.next_offset == end));
            if whole {
                plans.push(RepackPlan { table: table.id, shard, first, inputs });
            }
        }
    }
    Ok(plans)
}

fn span(e: &FileEntry) -> Option<(ShardId, u64, u64)> {
    match &e.range {
        FileRange::Offsets { shard, first, count } => Some((*shard, *first, *count)),
        FileRange::Commit(_) | FileRange::Watermark(_) | FileRange::Versions { .. } => None,
    }
}

/// Groups a table's live files for repacking.
fn due(entries: Vec<FileEntry>, now_us: i64) -> Vec<(ShardId, u64, Vec<FileEntry>)> {
    let pressure = entries.len() > PRESSURE;
    let mut small: Vec<((ShardId, u64, u64), FileEntry)> = entries
        .into_iter()
        .filter(|e| e.file.size < LARGE)
        .filter_map(|e| Some((span(&e)?, e)))
        .collect();
    small.sort_by_key(|(at, _)| *at);
    let mut out = Vec::new();
    let mut group: Vec<((ShardId, u64, u64), FileEntry)> = Vec::new();
    for (at, entry) in small {
        let follows = group.last().is_some_and(|((shard, first, count), last)| {
            (*shard, first + count) == (at.0, at.1) && last.file.partition == entry.file.partition
        });
        if !follows {
            close(std::mem::take(&mut group), pressure, now_us, &mut out);
        }
        group.push((at, entry));
        // A full group need not wait.
        if group.len() > 1 && (bytes(&group) >= LARGE || group.len() == MAX_INPUTS) {
            emit(std::mem::take(&mut group), &mut out);
        }
    }
    close(group, pressure, now_us, &mut out);
    out
}

fn bytes(group: &[((ShardId, u64, u64), FileEntry)]) -> u64 {
    group.iter().map(|(_, e)| e.file.size).sum()
}

fn emit(
    group: Vec<((ShardId, u64, u64), FileEntry)>,
    out: &mut Vec<(ShardId, u64, Vec<FileEntry>)>,
) {
    if let Some(((shard, first, _), _)) = group.first() {
        out.push((*shard, *first, group.into_iter().map(|(_, e)| e).collect()));
    }
}

/// Emits a partial group if it has enough files and is old or close to being folded.
fn close(
    mut group: Vec<((ShardId, u64, u64), FileEntry)>,
    pressure: bool,
    now_us: i64,
    out: &mut Vec<(ShardId, u64, Vec<FileEntry>)>,
) {
    // Do not rewrite a file that is larger than all following files combined.
    while group.len() >= MANY && group.first().is_some_and(|(_, e)| e.file.size * 2 > bytes(&group))
    {
        group.remove(0);
    }
    let old = |e: &FileEntry| e.file.created_at.saturating_add(CLOSED) < now_us;
    if group.len() >= MANY && (pressure || group.last().is_some_and(|(_, e)| old(e))) {
        emit(group, out);
    }
}

#[cfg(test)]
mod tests {
    //! Selection of files for repacking.

    use lakewright_proto::FileId;
    use uuid::Uuid;

    use super::*;
    use lakewright_storage::table::DataFile;

    const KB: u64 = 1 << 10;
    const NOON: i64 = 1_760_000_000_000_000;

    /// Returns consecutive files of the given sizes with ten records each.
    fn files(shard: u64, first: u64, day: &str, sizes: &[u64]) -> Vec<FileEntry> {
        let at = |i: usize| first + 10 * i as u64;
        let file = |i: usize, size: u64| DataFile {
            id: FileId(Uuid::from_u128(u128::from(shard) << 64 | u128::from(at(i)))),
            path: String::new(),
            size,
            rows: 10,
            partition: day.into(),
            time_range: (0, 0),
            created_at: NOON,
            hidden: None,
            statistics: Vec::new(),
        };
        let range = |i| FileRange::Offsets { shard: ShardId(shard), first: at(i), count: 10 };
        sizes
            .iter()
            .enumerate()
            .map(|(i, size)| FileEntry {
                file: file(i, *size),
                range: range(i),
                added: 1,
                removed: None,
            })
            .collect()
    }

    fn chosen(entries: Vec<FileEntry>, now: i64) -> Vec<(u64, u64, usize)> {
        due(entries, now)
            .into_iter()
            .map(|(shard, first, inputs)| (shard.0, first, inputs.len()))
            .collect()
    }

    #[test]
    fn small_files_are_repacked_after_an_hour_or_under_pressure() {
        let some = files(1, 0, "d1", &[KB; 16]);
        assert_eq!(chosen(some.clone(), NOON + CLOSED), []);
        assert_eq!(chosen(some, NOON + CLOSED + 1), [(1, 0, 16)]);
        assert_eq!(chosen(files(1, 0, "d1", &[KB; 15]), NOON + 2 * CLOSED), []);
        assert_eq!(chosen(files(1, 0, "d1", &[KB; PRESSURE + 1]), NOON), [(1, 0, PRESSURE + 1)]);
    }

    #[test]
    fn groups_are_contiguous_within_one_shard_and_day() {
        let later = NOON + 2 * CLOSED;
        let mut all = files(1, 0, "d1", &[KB; 20]);
        all.extend(files(1, 200, "d2", &[KB; 17]));
        all.extend(files(2, 0, "d1", &[KB; 16]));
        all.extend(files(2, 170, "d1", &[KB; 15]));
        all.reverse();
        assert_eq!(chosen(all, later), [(1, 0, 20), (1, 200, 17), (2, 0, 16)]);
        // A large file ends a group on both sides.
        let mut sizes = [KB; 33];
        sizes[16] = LARGE;
        assert_eq!(chosen(files(1, 0, "d1", &sizes), later), [(1, 0, 16), (1, 170, 16)]);
    }

    #[test]
    fn full_groups_are_bounded_and_due_immediately() {
        let quarter = LARGE / 4;
        assert_eq!(chosen(files(1, 0, "d1", &[quarter; 9]), NOON), [(1, 0, 4), (1, 40, 4)]);
        let n = MAX_INPUTS + 20;
        assert_eq!(
            chosen(files(1, 0, "d1", &vec![KB; n]), NOON),
            [(1, 0, MAX_INPUTS), (1, 10 * MAX_INPUTS as u64, 20)]
        );
        for (_, _, inputs) in due(files(1, 0, "d1", &[LARGE - 1; 7]), NOON) {
            assert!(inputs.iter().map(|e| e.file.size).sum::<u64>() < 2 * LARGE);
        }
    }

    #[test]
    fn a_dominant_leading_file_is_not_rewritten() {
        let later = NOON + 2 * CLOSED;
        let mut sizes = [KB; 17];
        sizes[0] = 40 << 20;
        assert_eq!(chosen(files(1, 0, "d1", &sizes), later), [(1, 10, 16)]);
        assert_eq!(chosen(files(1, 0, "d1", &sizes[..16]), later), []);
    }
}
