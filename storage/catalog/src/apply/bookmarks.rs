//! Stores and deletes bookmarks, with their watches and mailings.

use lakewright_proto::{TenantId, UserId};

use crate::command::Reply;
use crate::keyspace::{Bookmarks, Users, Watches, Webhooks};
use crate::records::{Bookmark, BookmarkKey, Watch, WatchState};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;
use crate::wording::rejections::Rejection;

pub(super) fn set(
    tx: &mut Tx<'_>,
    key: &BookmarkKey,
    new: Option<&Bookmark>,
) -> Result<Reply, ApplyError> {
    tx.need::<Users>(&(key.0, key.1), || format!("user {}", key.1))?;
    let old = tx.get::<Bookmarks>(key)?;
    // The owner chose the thresholds and the recipients for the earlier question.
    if old.as_ref().map(|old| &old.address) != new.map(|new| &new.address) {
        remove_watch(tx, key)?;
    }
    tx.remove::<Bookmarks>(key);
    let Some(new) = new else { return super::mail::remove(tx, key).map(|()| Reply::Done) };
    let others = tx.scan::<Bookmarks>(&(key.0, key.1))?;
    if others.iter().any(|(_, other)| other.name == new.name) {
        return Rejection::BookmarkExists.refuse(&[]);
    }
    if others.len() >= Bookmark::MAX_PER_USER {
        return Rejection::TooManyBookmarks.refuse(&[&Bookmark::MAX_PER_USER]);
    }
    if new.is_pinned
        && others.iter().filter(|(_, other)| other.is_pinned).count() >= Bookmark::MAX_PINNED
    {
        return Rejection::TooManyPinned.refuse(&[&Bookmark::MAX_PINNED]);
    }
    tx.put::<Bookmarks>(key, new)?;
    Ok(Reply::Done)
}

pub(super) fn forget_user(tx: &mut Tx<'_>, user: (TenantId, UserId)) -> Result<(), ApplyError> {
    for (key, _) in tx.scan::<Bookmarks>(&user)? {
        tx.remove::<Bookmarks>(&key);
        remove_watch(tx, &key)?;
        super::mail::remove(tx, &key)?;
    }
    Ok(())
}

/// Writes nothing without a watch, as a node of an earlier level does.
fn remove_watch(tx: &mut Tx<'_>, key: &BookmarkKey) -> Result<(), ApplyError> {
    if tx.get::<Watches>(key)?.is_some() {
        tx.remove::<Watches>(key);
    }
    Ok(())
}

pub(super) fn set_watch(
    tx: &mut Tx<'_>,
    key: &BookmarkKey,
    new: Option<&Watch>,
) -> Result<Reply, ApplyError> {
    tx.need::<Bookmarks>(key, || "the saved item".to_owned())?;
    remove_watch(tx, key)?;
    if let Some(new) = new {
        let name = new.webhook.clone().unwrap_or_default();
        tx.need::<Webhooks>(&(key.0, name.clone()), || format!("webhook {name:?}"))?;
        tx.put::<Watches>(key, new)?;
    }
    Ok(Reply::Done)
}

pub(super) fn note_watch(
    tx: &mut Tx<'_>,
    key: &BookmarkKey,
    read: &Watch,
    state: &WatchState,
) -> Result<Reply, ApplyError> {
    if tx.get::<Watches>(key)?.as_ref() == Some(read) {
        tx.put::<Watches>(key, &Watch { state: state.clone(), ..read.clone() })?;
    }
    Ok(Reply::Done)
}

pub(super) fn forget_webhook(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    name: &str,
) -> Result<(), ApplyError> {
    for (key, watch) in tx.scan::<Watches>(&tenant)? {
        if watch.webhook.as_deref() == Some(name) {
            tx.put::<Watches>(&key, &Watch { webhook: None, ..watch })?;
        }
    }
    Ok(())
}
