//! Stores and deletes bookmarks.

use lakewright_proto::{TenantId, UserId};

use crate::command::Reply;
use crate::keyspace::{Bookmarks, Users};
use crate::records::{Bookmark, BookmarkKey};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;
use crate::wording::rejections::Rejection;

const MAX_BOOKMARKS: usize = 100;
const MAX_PINNED: usize = 8;

pub(super) fn set(
    tx: &mut Tx<'_>,
    key: &BookmarkKey,
    new: Option<&Bookmark>,
) -> Result<Reply, ApplyError> {
    tx.need::<Users>(&(key.0, key.1), || format!("user {}", key.1))?;
    tx.remove::<Bookmarks>(key);
    let Some(new) = new else { return Ok(Reply::Done) };
    let others = tx.scan::<Bookmarks>(&(key.0, key.1))?;
    if others.iter().any(|(_, other)| other.name == new.name) {
        return Rejection::BookmarkExists.refuse(&[]);
    }
    if others.len() >= MAX_BOOKMARKS {
        return Rejection::TooManyBookmarks.refuse(&[&MAX_BOOKMARKS]);
    }
    if new.is_pinned && others.iter().filter(|(_, other)| other.is_pinned).count() >= MAX_PINNED {
        return Rejection::TooManyPinned.refuse(&[&MAX_PINNED]);
    }
    tx.put::<Bookmarks>(key, new)?;
    Ok(Reply::Done)
}

pub(super) fn forget_user(tx: &mut Tx<'_>, user: (TenantId, UserId)) -> Result<(), ApplyError> {
    for (key, _) in tx.scan::<Bookmarks>(&user)? {
        tx.remove::<Bookmarks>(&key);
    }
    Ok(())
}
