//! Moves catalog time back after a clock was ahead.
//!
//! The stored times that lie in the future become consecutive microseconds after the right time.
//! This keeps their order and equality, on which keys, searches and pins depend. Each key space
//! declares its times.

use lakewright_proto::time::DAY_US;
use lakewright_storage::error::Result;

use super::days::vacate;
use super::tables::touch;
use crate::keyspace::times::Times;
use crate::keyspace::{GoldBuilds, Nodes, SPACES, Tables};
use crate::records::NodeState;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

/// Records read at a time.
const PAGE: usize = 1_024;

pub(super) fn rewind(tx: &mut Tx<'_>, to: i64) -> Result<(), ApplyError> {
    remove_days_after(tx, (to / DAY_US) as u32)?;
    if to == tx.now {
        return Ok(());
    }
    let members = tx.all::<Nodes>()?.into_iter().filter(|(_, n)| n.state != NodeState::Left);
    let level = members.map(|(_, node)| node.level).min().unwrap_or(0);
    let mut times = Times::new(to, tx.now - to, level);
    visit(tx, &mut times, Pass::Collect)?;
    let now = times.spread();
    visit(tx, &mut times, Pass::Replace)?;
    tx.rewind(now);
    Ok(())
}

/// A build of a later day would hide and block the builds of all days until then.
fn remove_days_after(tx: &mut Tx<'_>, today: u32) -> Result<(), ApplyError> {
    for (_, mut table) in tx.all::<Tables>()? {
        let later =
            tx.between::<GoldBuilds>(&(table.id, today + 1), &(table.id, u32::MAX), usize::MAX)?;
        for (key, build) in &later {
            vacate(tx, &mut table, build)?;
            tx.remove::<GoldBuilds>(key);
        }
        if !later.is_empty() {
            touch(tx, table)?;
        }
    }
    Ok(())
}

#[derive(PartialEq)]
enum Pass {
    Collect,
    Replace,
}

fn visit(tx: &mut Tx<'_>, times: &mut Times, pass: Pass) -> Result<()> {
    for space in SPACES.iter() {
        let Some(map) = &space.times else { continue };
        let mut from = vec![space.prefix];
        let mut changed = Vec::new();
        loop {
            let page = tx.raw_range(&from, &[space.prefix + 1], PAGE)?;
            let Some((last, _)) = page.last() else { break };
            from = [last.as_slice(), &[0]].concat();
            for (key, value) in page {
                if let Some(new) = map(times, &key, &value)?.filter(|_| pass == Pass::Replace) {
                    tx.remove_key(key);
                    changed.push(new);
                }
            }
        }
        changed.into_iter().for_each(|(key, value)| tx.put_encoded(key, value));
    }
    Ok(())
}
