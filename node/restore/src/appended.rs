//! Recovers missing files of append-only tables (changes, quality results and dead letters) from
//! later compacted files, which record the catalog version of each row.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::appended::RepackGroup;
use lakewright_catalog::appended::write::write_rows;
use lakewright_catalog::command::{Command, ReplaceAppended};
use lakewright_catalog::keyspace::Files;
use lakewright_catalog::records::{FileEntry, FileRange, Table};
use lakewright_proto::{Error, FileId, ShardEpoch};
use lakewright_server::backup::inventory::{Inventory, UnreferencedFile, directory};
use lakewright_storage::parquet::{Owner, Span};
use lakewright_storage::paths::Key;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::tiers::MAX_INPUTS;

use super::adopt::Failure;
use super::report::Repaired;

/// Adjacent files of one partition to replace together, and the file holding their rows, if any.
#[derive(Debug)]
struct Piece<'a> {
    files: Vec<FileEntry>,
    source: Option<&'a UnreferencedFile>,
    /// Whether some files still exist. If so, replacement requires recovering every row.
    has_kept: bool,
}

impl Piece<'_> {
    fn rows(&self) -> u64 {
        self.files.iter().map(|e| e.file.visible_rows()).sum()
    }
}

/// Rewrites the recoverable rows and reports the rest, so that queries and consumers keep working.
pub async fn restore(
    services: &Services,
    inventory: &Inventory,
    table: &Table,
    mut erased: u64,
    out: &mut Repaired,
) -> Result<(), Error> {
    let missing: Vec<&str> =
        inventory.missing.iter().filter(|m| m.table == table.id).map(|m| m.path.as_str()).collect();
    let mut directories: BTreeMap<String, Vec<FileEntry>> = BTreeMap::new();
    for (_, entry) in
        services.catalog.view().scan::<Files>(&(table.id, 0u32)).map_err(Error::from)?
    {
        if entry.removed.is_none() {
            directories.entry(directory(&entry.file.path).to_owned()).or_default().push(entry);
        }
    }
    for (place, mut files) in directories {
        files.sort_by_key(FileEntry::place);
        let sources = inventory
            .appended
            .iter()
            .filter(|f| f.footer.table == table.id && directory(&f.path) == place);
        for piece in
            pieces(files, &sources.collect::<Vec<_>>(), |e| missing.contains(&e.file.path.as_str()))
        {
            let shown = piece.rows();
            let first = piece.files.first().map(|e| e.file.path.clone()).unwrap_or_default();
            match replace(services, table, &piece, erased).await {
                // Rows that were erased after the backup are not lost.
                Ok(rows) if rows + erased >= shown => {
                    erased -= shown.saturating_sub(rows);
                    out.appended_files += piece.files.len() as u64;
                }
                Ok(rows) => {
                    let why = format!(
                        "{} of {shown} rows starting at this file cannot be recovered",
                        shown - rows
                    );
                    out.lost.push((first, why));
                }
                Err(Failure::Refused(why)) => out.lost.push((first, why)),
                Err(Failure::Fatal(e)) => return Err(e),
            }
        }
    }
    Ok(())
}

/// Groups a partition's ordered files by the compacted file that contains their rows. Files of the
/// same version stay together.
fn pieces<'a>(
    files: Vec<FileEntry>,
    sources: &[&'a UnreferencedFile],
    is_missing: impl Fn(&FileEntry) -> bool,
) -> Vec<Piece<'a>> {
    let source_of = |file: &FileEntry| {
        let (from, to) = file.versions();
        let holds = |f: &&&UnreferencedFile| {
            span(f).is_some_and(|span| span.contains(&from) && span.contains(&to))
        };
        sources.iter().filter(holds).max_by_key(|f| (f.rows, &f.path)).copied()
    };
    let used: Vec<&UnreferencedFile> =
        files.iter().filter(|e| is_missing(e)).filter_map(source_of).collect();
    let mut out: Vec<Piece<'a>> = Vec::new();
    let mut is_behind_kept = false;
    for file in files {
        let source = source_of(&file).filter(|s| used.iter().any(|u| u.path == s.path));
        let is_kept = !is_missing(&file);
        if source.is_none() && is_kept {
            is_behind_kept = true;
            continue;
        }
        let continues = !std::mem::take(&mut is_behind_kept)
            && out.last().is_some_and(|piece| {
                let is_same = piece.source.map(|s| &s.path) == source.map(|s| &s.path);
                let is_parted =
                    piece.files.last().is_some_and(|last| last.versions().1 < file.versions().0);
                is_same && (piece.files.len() < MAX_INPUTS || source.is_some() && !is_parted)
            });
        match out.last_mut().filter(|_| continues) {
            Some(piece) => {
                piece.has_kept |= is_kept;
                piece.files.push(file);
            }
            None => out.push(Piece { files: vec![file], source, has_kept: is_kept }),
        }
    }
    out
}

fn span(file: &UnreferencedFile) -> Option<RangeInclusive<u64>> {
    match file.footer.span {
        Span::Versions { first, last } => Some(first..=last),
        _ => None,
    }
}

/// Writes and commits a replacement file and returns its row count.
async fn replace(
    services: &Services,
    table: &Table,
    piece: &Piece<'_>,
    erased: u64,
) -> Result<u64, Failure> {
    let versions = piece.files.iter().map(FileEntry::versions);
    let first = versions.clone().map(|(first, _)| first).min().unwrap_or_default();
    let last = versions.map(|(_, last)| last).max().unwrap_or_default();
    let id = FileId::generate();
    let place = piece.files.first().map(|e| e.file.path.as_str()).unwrap_or_default();
    let key = place.parse::<Key>()?.with_file(id);
    let label = services.footer(
        table.tenant_id,
        table.id,
        id,
        Owner::Bucket(0),
        ShardEpoch(0),
        Span::Versions { first, last },
    );
    let stretch =
        RepackGroup { table: table.clone(), files: piece.source.map(entry).into_iter().collect() };
    let output = write_rows(&services.store, &stretch, &(first..=last), key, &label).await?;
    let rows = output.rows;
    if piece.has_kept && !(rows..=rows + erased).contains(&piece.rows()) {
        return Err(Failure::Refused(format!(
            "replacement file {} has {rows} rows, expected {}",
            output.path,
            piece.rows()
        )));
    }
    let inputs = piece.files.iter().map(|e| e.file.id).collect();
    let command = Command::ReplaceAppended(ReplaceAppended { table: table.id, inputs, output });
    services.catalog.propose("restore", command).await.map_err(Error::from)?;
    Ok(rows)
}

/// Builds a catalog entry for an unreferenced file.
fn entry(unreferenced: &UnreferencedFile) -> FileEntry {
    let (first, last) = span(unreferenced).map_or((0, 0), |span| (*span.start(), *span.end()));
    let file = DataFile {
        id: unreferenced.footer.file,
        path: unreferenced.path.clone(),
        size: unreferenced.size,
        rows: unreferenced.rows,
        partition: String::new(),
        time_range: (0, 0),
        created_at: unreferenced.written_at,
        hidden: None,
        statistics: Vec::new(),
    };
    FileEntry { file, range: FileRange::Versions { first, last }, added: last, removed: None }
}

#[cfg(test)]
mod tests {
    //! Tests of grouping files for recovery.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::{ClusterId, TableId, TenantId};
    use lakewright_storage::parquet::Footer;
    use uuid::Uuid;

    use super::*;

    const PLACE: &str = "system/tenant_id=t/dead_letters/year=2026/month=12";

    fn id(n: u64) -> FileId {
        FileId(Uuid::from_u128(n.into()))
    }

    /// A file of one commit.
    fn file(version: u64) -> FileEntry {
        let file = DataFile {
            id: id(version),
            path: format!("{PLACE}/{version}.parquet"),
            size: 9,
            rows: 2,
            partition: String::new(),
            time_range: (0, 0),
            created_at: 0,
            hidden: None,
            statistics: Vec::new(),
        };
        FileEntry {
            file,
            range: FileRange::Versions { first: version, last: version },
            added: version,
            removed: None,
        }
    }

    fn packed(first: u64, last: u64) -> UnreferencedFile {
        let footer = Footer {
            cluster: ClusterId(Uuid::nil()),
            incarnation: 1,
            tenant: TenantId(Uuid::nil()),
            table: TableId(Uuid::nil()),
            file: id(1_000 + last),
            owner: Owner::Bucket(0),
            epoch: ShardEpoch(0),
            span: Span::Versions { first, last },
            previous: None,
            next: None,
            run: None,
            pack: None,
            origin: None,
        };
        UnreferencedFile {
            path: format!("{PLACE}/{first}-{last}.parquet"),
            size: 9,
            rows: 2 * (last + 1 - first),
            written_at: 0,
            footer,
        }
    }

    /// Returns each group's versions, its source and whether any of its files still exist.
    fn cut(
        files: impl Iterator<Item = u64>,
        sources: &[UnreferencedFile],
        missing: impl Fn(u64) -> bool,
    ) -> Vec<(Vec<u64>, Option<u64>, bool)> {
        let sources: Vec<&UnreferencedFile> = sources.iter().collect();
        let pieces = pieces(files.map(file).collect(), &sources, |e| missing(e.added));
        let describe = |p: Piece<'_>| {
            let from = p.source.map(|s| *span(s).unwrap().start());
            (p.files.iter().map(|f| f.added).collect(), from, p.has_kept)
        };
        pieces.into_iter().map(describe).collect()
    }

    #[test]
    fn files_are_recovered_from_their_compacted_file() {
        let sources = [packed(1, 4), packed(5, 40), packed(5, 8)];
        // File 9 still exists but was compacted. File 50 was never compacted.
        let pieces =
            cut([1, 2, 3, 4, 5, 6, 9, 41, 50].into_iter(), &sources, |v| v != 9 && v != 41);
        assert_eq!(
            pieces,
            [
                (vec![1, 2, 3, 4], Some(1), false),
                (vec![5, 6, 9], Some(5), true),
                (vec![50], None, false)
            ]
        );
    }

    #[test]
    fn intact_files_are_skipped_and_lost_files_are_grouped() {
        assert_eq!(cut(1..9, &[packed(1, 8)], |_| false), []);
        assert_eq!(
            cut(1..7, &[], |v| v != 4),
            [(vec![1, 2, 3], None, false), (vec![5, 6], None, false)]
        );
    }

    #[test]
    fn groups_respect_the_command_input_limit() {
        let pieces = cut(1..=600, &[packed(1, 600)], |_| true);
        assert_eq!(
            pieces.iter().map(|(files, ..)| files.len()).collect::<Vec<_>>(),
            [MAX_INPUTS, MAX_INPUTS, 600 - 2 * MAX_INPUTS]
        );
    }
}
