//! A pure function that orders the adoption of Bronze files across all shards.

use std::collections::BTreeMap;

use lakewright_proto::{RunId, ShardId, SourcePosition};
use lakewright_server::backup::inventory::{UnreferencedFile, shard_of};
use lakewright_storage::parquet::{Footer, Span};

use super::chain::{Base, FileSpan, chain};

/// Records of one file to adopt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The file's index in the input.
    pub file: usize,
    /// The first offset.
    pub from: u64,
    /// One past the last.
    pub to: u64,
    /// The source's position after them.
    pub position: SourcePosition,
    /// Whether the records may be uncommitted.
    pub in_doubt: bool,
}

/// A file that cannot be adopted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused {
    /// The file's index in the input.
    pub file: usize,
    /// The reason.
    pub why: String,
}

/// An adoption plan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// The steps in execution order.
    pub steps: Vec<Step>,
    /// The files that cannot be adopted.
    pub refused: Vec<Refused>,
}

/// Plans the adoption. The callback returns a shard's backup position, or why it cannot be adopted.
pub fn plan(
    files: &[UnreferencedFile],
    shard_base: impl Fn(&Footer) -> Result<Base, String>,
) -> Plan {
    let mut shards: BTreeMap<ShardId, Vec<usize>> = BTreeMap::new();
    let mut out = Plan::default();
    for (i, file) in files.iter().enumerate() {
        match shard_of(&file.footer) {
            Some(shard) => shards.entry(shard).or_default().push(i),
            None => {
                out.refused.push(Refused { file: i, why: "its footer has no shard".to_owned() })
            }
        }
    }
    let mut order = Vec::new();
    for mine in shards.into_values() {
        let base = match shard_base(&files[mine[0]].footer) {
            Ok(base) => base,
            Err(why) => {
                out.refused.extend(mine.into_iter().map(|file| Refused { file, why: why.clone() }));
                continue;
            }
        };
        order.extend(of_shard(files, &mine, base, &mut out.refused));
    }
    // Interleave shards by upload time, preserving each shard's offset order.
    order.sort_by_key(|(a, _)| *a);
    out.steps = order.into_iter().map(|(_, step)| step).collect();
    out
}

/// Time, run, shard, offset.
type Order = (i64, Option<RunId>, Option<ShardId>, u64);

fn of_shard(
    files: &[UnreferencedFile],
    mine: &[usize],
    base: Base,
    refused: &mut Vec<Refused>,
) -> Vec<(Order, Step)> {
    let labels: Vec<FileSpan> = mine.iter().map(|i| label(&files[*i].footer)).collect();
    let chained = chain(base, &labels);
    let mut pieces = chained.pieces;
    // Only the last part of a split file has a source position.
    let usable = pieces
        .iter()
        .rposition(|p| files[mine[p.file]].footer.next.is_some())
        .map_or(0, |last| last + 1);
    let in_doubt = chained.in_doubt && usable == pieces.len();
    for piece in pieces.drain(usable..) {
        refused.push(Refused {
            file: mine[piece.file],
            why: "the source position after its records is unknown".to_owned(),
        });
    }
    let end = pieces.last().map_or(base.next, |p| p.to);
    for file in chained.beyond {
        let shard = shard_of(&files[mine[file]].footer);
        let first = labels[file].first;
        let shard = shard.map(|s| s.to_string()).unwrap_or_default();
        refused.push(Refused {
            file: mine[file],
            why: format!("records {end} to {first} of shard {shard} are missing before it"),
        });
    }
    let mut time = i64::MIN;
    let mut out = Vec::with_capacity(pieces.len());
    for (i, piece) in pieces.iter().enumerate() {
        let file = &files[mine[piece.file]];
        let position = pieces[i..].iter().find_map(|p| files[mine[p.file]].footer.next.clone());
        let Some(position) = position else { continue };
        time = time.max(file.written_at);
        let order = (time, file.footer.run, shard_of(&file.footer), piece.from);
        let last = i + 1 == pieces.len();
        out.push((
            order,
            Step {
                file: mine[piece.file],
                from: piece.from,
                to: piece.to,
                position,
                in_doubt: in_doubt && last,
            },
        ));
    }
    out
}

fn label(footer: &Footer) -> FileSpan {
    let (first, end) = match footer.span {
        Span::Offsets { first, end } => (first, end),
        Span::Watermark { .. } | Span::Versions { .. } => (0, 0),
    };
    FileSpan {
        first,
        end,
        epoch: footer.epoch.0,
        packed: footer.origin.as_ref().is_some_and(|o| o.packed),
    }
}

#[cfg(test)]
mod tests {
    //! Tests of adoption order and rejection reasons.

    use lakewright_proto::{ClusterId, FileId, ShardEpoch, TableId, TenantId};
    use lakewright_storage::parquet::Owner;
    use uuid::Uuid;

    use super::*;

    const EPOCH: u64 = (1 << 40) | 5;

    fn unreferenced(
        shard: u64,
        first: u64,
        end: u64,
        written_at: i64,
        run: u128,
    ) -> UnreferencedFile {
        let id = Uuid::from_u128;
        let footer = Footer {
            cluster: ClusterId(id(1)),
            incarnation: 1,
            tenant: TenantId(id(2)),
            table: TableId(id(3)),
            file: FileId(id(4)),
            owner: Owner::Shard(ShardId(shard)),
            epoch: ShardEpoch(EPOCH),
            span: Span::Offsets { first, end },
            previous: None,
            next: Some(SourcePosition(format!("{end}"))),
            run: Some(RunId(id(run))),
            pack: None,
            origin: None,
        };
        UnreferencedFile {
            path: format!("{shard}/{first}"),
            size: 1,
            rows: end - first,
            written_at,
            footer,
        }
    }

    fn at_zero(_: &Footer) -> Result<Base, String> {
        Ok(Base { next: 0, epoch: EPOCH })
    }

    fn order(files: &[UnreferencedFile], plan: &Plan) -> Vec<String> {
        plan.steps.iter().map(|s| files[s.file].path.clone()).collect()
    }

    #[test]
    fn shards_are_interleaved_by_upload_time() {
        // The clock moved back for shard 1's second file. Ties are ordered by run.
        let files = [
            unreferenced(2, 0, 5, 20, 1),
            unreferenced(1, 4, 9, 5, 1),
            unreferenced(1, 0, 4, 10, 1),
            unreferenced(3, 0, 1, 30, 8),
            unreferenced(4, 0, 1, 30, 7),
            unreferenced(1, 9, 10, 40, 9),
        ];
        let plan = plan(&files, at_zero);
        assert_eq!(order(&files, &plan), ["1/0", "1/4", "2/0", "4/0", "3/0", "1/9"]);
        assert!(plan.refused.is_empty());
        let doubtful: Vec<_> =
            plan.steps.iter().filter(|s| s.in_doubt).map(|s| files[s.file].path.as_str()).collect();
        assert_eq!(doubtful, ["2/0", "4/0", "3/0", "1/9"], "the last file of each shard");
        assert_eq!(plan.steps[1].position, SourcePosition("9".into()));
    }

    #[test]
    fn each_rejected_file_has_a_reason() {
        let mut silver = unreferenced(1, 0, 1, 1, 1);
        silver.footer.owner = Owner::Bucket(0);
        let files = [
            unreferenced(1, 0, 4, 1, 1),
            unreferenced(1, 6, 8, 2, 1),
            unreferenced(1, 8, 9, 3, 1),
            unreferenced(2, 0, 3, 1, 1),
            silver,
        ];
        let shard_base = |f: &Footer| {
            if shard_of(f) == Some(ShardId(2)) {
                Err("tenant x is not in the backup".to_owned())
            } else {
                at_zero(f)
            }
        };
        let plan = plan(&files, shard_base);
        assert_eq!(order(&files, &plan), ["1/0"]);
        let mut refused: Vec<_> = plan.refused.iter().map(|r| (r.file, r.why.as_str())).collect();
        refused.sort_unstable();
        let expected = [
            (1, "records 4 to 6 of shard 1 are missing before it"),
            (2, "records 4 to 8 of shard 1 are missing before it"),
            (3, "tenant x is not in the backup"),
            (4, "its footer has no shard"),
        ];
        assert_eq!(refused, expected);
    }

    #[test]
    fn earlier_parts_use_the_position_of_a_later_part() {
        let mut files =
            [unreferenced(1, 0, 4, 1, 1), unreferenced(1, 4, 6, 2, 1), unreferenced(1, 6, 7, 3, 1)];
        files[0].footer.next = None;
        let positions = |files: &[UnreferencedFile]| {
            plan(files, at_zero).steps.into_iter().map(|s| s.position.0).collect::<Vec<_>>()
        };
        assert_eq!(positions(&files), ["6", "6", "7"]);
        files[2].footer.next = None;
        let left = plan(&files, at_zero);
        assert_eq!((left.steps.len(), left.refused.len()), (2, 1));
        assert!(left.steps.iter().all(|s| !s.in_doubt), "more was written after them");
    }
}
