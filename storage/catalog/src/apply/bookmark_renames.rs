//! Notes a rename in each bookmark that may use the former name, in the command that renames.
//!
//! The catalog parses no SQL, so it only searches an address for the words of a name. Whoever runs
//! the bookmark decides whether a note applies.

use lakewright_proto::{Feature, TenantId};
use percent_encoding::percent_decode_str;

use crate::command::PinViews;
use crate::keyspace::Bookmarks;
use crate::records::{Bookmark, NameMove, SqlName};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

/// Notes renames that happen at the same time.
pub(super) fn note(tx: &mut Tx<'_>, tenant: TenantId, moves: &[NameMove]) -> Done {
    update(tx, tenant, moves, &[])
}

/// Notes the renames of views, SQL tables and their columns.
pub(super) fn note_commit(tx: &mut Tx<'_>, c: &PinViews) -> Done {
    let mut moves = Vec::new();
    let mut dropped = Vec::new();
    for change in &c.names {
        let Some(former) = &change.from else { continue };
        let from = SqlName::table(change.from_schema.as_ref().unwrap_or(&change.schema), former);
        match &change.to {
            Some(name) => moves.push(NameMove { from, to: SqlName::table(&change.schema, name) }),
            None => dropped.push(from),
        }
    }
    dropped.retain(|name| moves.iter().all(|moved| moved.from != *name));
    let columns = c.records.iter().flat_map(|records| &records.masks.renamed);
    for rename in columns.filter(|rename| rename.from.column != rename.to.column) {
        let [from, to] = [&rename.from, &rename.to]
            .map(|name| SqlName::table(&name.schema, &name.table).column(&name.column));
        moves.push(NameMove { from, to });
    }
    update(tx, c.tenant, &moves, &dropped)
}

fn update(tx: &mut Tx<'_>, tenant: TenantId, moves: &[NameMove], dropped: &[SqlName]) -> Done {
    if moves.is_empty() && dropped.is_empty() || !tx.supports(Feature::Version2)? {
        return Ok(());
    }
    for (key, bookmark) in tx.scan::<Bookmarks>(&tenant)? {
        let renames = followed(&bookmark, moves, dropped);
        if renames != bookmark.renames {
            tx.put::<Bookmarks>(&key, &Bookmark { renames, ..bookmark })?;
        }
    }
    Ok(())
}

/// Returns the notes of a bookmark after a command.
fn followed(bookmark: &Bookmark, moves: &[NameMove], dropped: &[SqlName]) -> Vec<NameMove> {
    let mut notes = bookmark.renames.clone();
    // Scripts replace a relation by renaming it, creating its successor and dropping it.
    notes.retain(|note| !dropped.contains(&note.to.relation()));
    let earlier = notes.clone();
    for note in &mut notes {
        let moved = |name: &SqlName| moves.iter().find(|moved| moved.from == *name);
        if let Some(moved) = moved(&note.to) {
            note.to = moved.to.clone();
        } else if let Some(moved) = moved(&note.to.relation()) {
            note.to = SqlName { column: note.to.column.take(), ..moved.to.clone() };
        }
    }
    for NameMove { from, to } in moves {
        // The address can have an earlier name of a column's table.
        let relation = from.relation();
        let of_table = earlier.iter().filter(|note| note.to == relation);
        let former =
            of_table.map(|note| SqlName { column: from.column.clone(), ..note.from.clone() });
        let is_taken = earlier.iter().any(|note| note.from == relation);
        for written in former.chain((!is_taken).then(|| from.clone())) {
            if notes.iter().all(|note| note.from != written) && mentions(bookmark, &written) {
                notes.push(NameMove { from: written, to: to.clone() });
            }
        }
    }
    notes.retain(|note| note.from != note.to);
    notes
}

/// Only words are compared, because SQL and YAML escape other characters. An escape such as `\n` can
/// precede a word.
fn mentions(bookmark: &Bookmark, name: &SqlName) -> bool {
    let is_separator = |c: char| !c.is_alphanumeric();
    let text = percent_decode_str(&bookmark.address).decode_utf8_lossy().to_lowercase();
    let name = format!("{} {}", name.table, name.column.as_deref().unwrap_or_default());
    let is_written = |word: &str| text.split(is_separator).any(|written| written.ends_with(word));
    name.to_lowercase().split(is_separator).all(is_written)
}
