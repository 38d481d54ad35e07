//! Finds the rows of a table without a key that only moved within their file. Their position
//! identifies them, so removing one line updates every later row.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use futures::TryStreamExt as _;
use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_proto::{Error, ErrorCode, quote};

use super::Period;
use super::text::{self, columns_sql};

/// Maximum moved rows of one table.
const MAX_MOVED: usize = 1_000_000;

/// The hashed keys of the moved rows at both instants.
#[derive(Default)]
pub(super) struct Moves([HashSet<u64>; 2]);

fn hash(key: &[Option<String>]) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(key)
}

impl Moves {
    /// Returns whether the first row with this scope and key moved away, and whether another moved in.
    pub(super) fn at(&self, key: &[Option<String>]) -> [bool; 2] {
        self.0.each_ref().map(|keys| keys.contains(&hash(key)))
    }

    /// Pairs the old and new positions of identical rows.
    fn pair(&mut self, positions: &mut [Vec<u64>; 2]) {
        let [old, new] = std::mem::take(positions);
        for (old, new) in old.into_iter().zip(new) {
            self.0[0].insert(old);
            self.0[1].insert(new);
        }
    }
}

/// Returns the moves in those of `tables` that have no key.
pub(super) async fn find(
    period: &Period,
    tables: &BTreeSet<String>,
) -> Result<BTreeMap<String, Moves>, Error> {
    let packs = period.changes.packs()?;
    let mut moves_by_table = BTreeMap::new();
    for table in tables {
        let pack = packs.iter().find(|p| p.pack.entities().iter().any(|e| e.table() == table));
        let stored = pack.and_then(|pack| Stored::new(pack.files.clone(), table, None).ok());
        let Some(stored) = stored.filter(|stored| stored.identity == Identity::Position) else {
            continue;
        };
        let columns: Vec<String> =
            stored.entity.fields().iter().filter(|f| !f.payload).map(|f| f.name.clone()).collect();
        match in_table(period, table, &columns).await {
            Ok(moves) => moves_by_table.extend([(table.clone(), moves)]),
            // The amounts still add up if rows are compared by position.
            Err(e) => {
                tracing::warn!(table, error = e.redacted(), "cannot match moved rows by content")
            }
        }
    }
    Ok(moves_by_table)
}

async fn in_table(period: &Period, table: &str, columns: &[String]) -> Result<Moves, Error> {
    // The net effect of a position's changes is to lose one content and to gain another.
    let sql = format!(
        "SELECT _key_scope, _source_key, content, sum(step) > 0 AS is_new
        FROM (
            SELECT _key_scope, _source_key, md5({}) AS content,
                CASE WHEN _change IN ('update_before', 'delete') THEN -1 ELSE 1 END AS step
            FROM silver.{}
        ) AS c
        GROUP BY 1, 2, 3 HAVING sum(step) <> 0 ORDER BY 3, 1, 2",
        columns_sql(columns),
        quote::identifier(&format!("{table}__changes"))
    );
    let mut rows = text::query(&period.changes, &sql).await?;
    let mut moves = Moves::default();
    let mut content = None;
    let mut positions = [Vec::new(), Vec::new()];
    while let Some(mut row) = rows.try_next().await? {
        if row[2] != content {
            content = row[2].take();
            moves.pair(&mut positions);
        }
        let side = usize::from(row[3].as_deref() == Some("true"));
        positions[side].push(hash(&row[..2]));
        if moves.0[side].len() + positions[side].len() > MAX_MOVED {
            let message = format!("more than {MAX_MOVED} rows have moved");
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
    }
    moves.pair(&mut positions);
    Ok(moves)
}
