//! Protects the rows of files that early releases loaded, and that the ledger therefore lacks.
//!
//! Their keys start with a tag of the path alone. Such a file is read under that name again, and
//! the load is refused if that changes a row. Any other file may be a copy of one, so it is held.

use std::collections::HashSet;
use std::path::Path;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Deliveries;
use lakewright_catalog::records::OffsetSet;
use lakewright_connector::delivery::{Answer, Choice};
use lakewright_proto::{Error, Step};

use super::entries::{path_tag, source};
use super::{Job, Plan};
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::find::file_name;
use crate::invalid;

/// The maximum number of key ranges in a query.
const MAX_RANGES: usize = 16;

/// Returns the SQL condition for the rows whose keys have these sorted tags.
fn rows_of(tags: &[String]) -> String {
    // The ranges are redundant, but statistics let the scan skip the rows outside them.
    let range = |tags: &[String]| {
        format!("_source_key BETWEEN '{}' AND '{}z'", tags[0], tags[tags.len() - 1])
    };
    let ranges: Vec<String> = tags.chunks(tags.len().div_ceil(MAX_RANGES)).map(range).collect();
    let ranges = ranges.join(" OR ");
    format!("({ranges}) AND split_part(_source_key, '-', 1) IN ('{}')", tags.join("', '"))
}

fn paths(input: &Input) -> [&String; 2] {
    [&input.file.origin.path, &input.file.origin.real_path]
}

/// Returns the question about files with this many records.
pub(super) fn question(to: &Destination, inputs: &[Input], records: u64) -> Option<Choice> {
    Some(Choice {
        file: inputs.first()?.shown().to_owned(),
        reason: "cannot be compared with the files that an early release has loaded".to_owned(),
        files: 1,
        rows: to.rows(),
        answers: vec![(Answer::Append, to.rows() + records), (Answer::Table, records)],
    })
}

impl Job<'_> {
    /// Returns whether loaded records precede the table's ledger and are in effect.
    pub(super) fn has_unlisted(self, to: &Destination) -> Result<bool, Error> {
        let view = self.lake.services.catalog.view();
        for stream in to.table.iter().flat_map(|table| &table.streams) {
            for feed in view.feeds(self.lake.tenant, stream)?.iter().filter(|of| of.is_loaded()) {
                let first = view.get::<Deliveries>(&(feed.shard.id, 0))?;
                let listed = first.and_then(|first| first.offsets.ranges().next());
                let end = listed.map_or(feed.shard.next_offset, |range| range.start);
                if !OffsetSet::from(0..end).without(&view.withdrawn(feed.shard.id)?).is_empty() {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Gives such inputs their earlier names. Returns whether there are any.
    pub(super) async fn rename_unlisted(
        self,
        to: &Destination,
        inputs: &mut [Input],
    ) -> Result<bool, Error> {
        let listed = to.ledger.files().filter(|old| old.file.content.is_some());
        let listed: HashSet<&str> = listed.map(|old| old.path.as_str()).collect();
        let is_unlisted = |input: &Input| {
            let path = source(input);
            let is_named = listed.contains(path) || listed.contains(&*file_name(Path::new(path)));
            !path.is_empty() && !is_named
        };
        let unlisted = inputs.iter().filter(|input| is_unlisted(input));
        let mut tags: Vec<String> = unlisted.flat_map(paths).map(|path| path_tag(path)).collect();
        tags.sort_unstable();
        tags.dedup();
        if tags.is_empty() {
            return Ok(false);
        }
        let query = format!(
            "SELECT DISTINCT split_part(_source_key, '-', 1) FROM silver.\"{}\" WHERE {}",
            to.name,
            rows_of(&tags)
        );
        let stored = HashSet::<String>::from_iter(to.check(self.lake, &query).await?.concat());
        for input in inputs {
            let path = paths(input).into_iter().find(|path| stored.contains(&path_tag(path)));
            if let Some(path) = path {
                input.name = format!("{}-{}", path_tag(path), file_name(Path::new(path)));
            }
        }
        Ok(!stored.is_empty())
    }

    /// Fails if a plan with such inputs would change a row.
    pub(super) async fn require_rows_kept(self, plan: &Plan) -> Result<(), Error> {
        let updated = Box::pin(self.rehearse(plan)).await?.updated;
        if updated == 0 {
            return Ok(());
        }
        Err(invalid(format!(
            "nothing was loaded, because the files would overwrite {updated} rows of {} that came \
             from the same paths",
            plan.to.name
        ))
        .advise(
            "; pass {} to keep both, or {} to keep only these files",
            [Step::Append, Step::Replace],
        ))
    }
}
