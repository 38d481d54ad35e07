//! Saved charts and queries. Their names and filters can contain data, so only the owner lists them.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Resource, Tagged as _};
use lakewright_catalog::keyspace::Bookmarks;
use lakewright_catalog::records::{Bookmark, BookmarkKey};
use lakewright_metrics::report::Saved;
use lakewright_proto::{Error, ErrorCode, TenantId, invalid, pages};
use lakewright_server::auth::Action;
use tonic::Request;

use crate::access::{Caller, not_found};
use crate::base::Base;
use crate::pages::page;
use crate::saved_names;

const MAX_NAME_CHARACTERS: usize = 100;
pub(super) const MAX_ADDRESS_BYTES: usize = 32 << 10;

pub(crate) fn check_bookmark(new: &Bookmark) -> Result<(), Error> {
    if !(1..=MAX_NAME_CHARACTERS).contains(&new.name.trim().chars().count()) {
        return Err(invalid(format!("a name must have 1 to {MAX_NAME_CHARACTERS} characters")));
    }
    let is_page =
        matches!(new.address.split_once('?'), Some(("/sql" | "/metrics" | "/compare", _)));
    if !is_page || !new.address.bytes().all(|b| b.is_ascii_graphic()) {
        return Err(invalid(
            "the address must be URL-encoded and start with /sql?, /metrics? or /compare?",
        ));
    }
    if new.address.len() > MAX_ADDRESS_BYTES {
        return Err(invalid("the query is too long to save; create a view instead"));
    }
    Ok(())
}

pub(crate) fn new_key(owner: &Caller) -> BookmarkKey {
    (owner.tenant.id, owner.principal.user_id, hex::encode(rand::random::<[u8; 12]>()))
}

pub(crate) fn id_of(key: &BookmarkKey) -> String {
    format!("{}-{}", key.1, key.2)
}

/// Handles the calls on saved items.
#[derive(Clone)]
pub(crate) struct BookmarkHandler {
    pub base: Arc<Base>,
}

impl BookmarkHandler {
    pub(crate) async fn save_bookmark(
        &self,
        request: Request<pb::SaveBookmarkRequest>,
    ) -> Result<pb::Bookmark, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let r = request.into_inner();
        let name = r.name.trim().to_owned();
        let new = Bookmark { name, address: r.address, is_pinned: r.pinned, ..Bookmark::default() };
        check_bookmark(&new)?;
        let old = self.own_bookmarks(&caller)?.into_iter().find(|(_, old)| old.name == new.name);
        let (key, new) = match old {
            Some((key, old)) if r.replace => (key, saved_names::replacing(Some(&old), new)),
            _ => (new_key(&caller), new),
        };
        let expected = Resource::Bookmark(key.clone()).at(&r.etag);
        self.base
            .propose_if(
                &caller.principal,
                "",
                expected,
                Command::SetBookmark(key.clone(), Some(new.clone())),
            )
            .await?;
        Ok(describe(&key, new, &caller.principal.email))
    }

    pub(crate) async fn get_bookmark(
        &self,
        request: Request<pb::BookmarkRequest>,
    ) -> Result<pb::Bookmark, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let (key, bookmark) = self.question(caller.tenant.id, &request.get_ref().id)?;
        Ok(describe(&key, bookmark, &self.base.user(key.0, &key.1.to_string())?.email))
    }

    pub(crate) async fn list_bookmarks(
        &self,
        request: Request<pb::ListBookmarksRequest>,
    ) -> Result<pb::ListBookmarksResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let mut all = self.own_bookmarks(&caller)?;
        all.sort_by_cached_key(|(_, bookmark)| bookmark.name.to_lowercase());
        let all = all
            .into_iter()
            .map(|(key, bookmark)| describe(&key, bookmark, &caller.principal.email));
        let r = request.get_ref();
        let key = |b: &pb::Bookmark| pages::key(&[&b.name.to_lowercase(), &b.id]);
        let (bookmarks, next_page_token) = page(all.collect(), r.page_size, &r.page_token, key)?;
        Ok(pb::ListBookmarksResponse { bookmarks, next_page_token })
    }

    pub(crate) async fn delete_bookmark(
        &self,
        request: Request<pb::BookmarkRequest>,
    ) -> Result<pb::Bookmark, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::RunQueries)?;
        let (key, bookmark) = self.question(caller.tenant.id, &request.get_ref().id)?;
        if key.1 != caller.principal.user_id {
            return Err(Error::new(
                ErrorCode::PermissionDenied,
                "only its owner can delete a saved item",
            ));
        }
        self.base.propose(&caller.principal, "", Command::SetBookmark(key.clone(), None)).await?;
        Ok(describe(&key, bookmark, &caller.principal.email))
    }

    /// Returns the caller's saved items, except for reports, which have their own calls.
    fn own_bookmarks(&self, caller: &Caller) -> Result<Vec<(BookmarkKey, Bookmark)>, Error> {
        let owner = (caller.tenant.id, caller.principal.user_id);
        let mut all = self.base.services().catalog.view().scan::<Bookmarks>(&owner)?;
        all.retain(|(_, bookmark)| !Saved::is_address(&bookmark.address));
        Ok(all)
    }

    fn question(&self, tenant: TenantId, id: &str) -> Result<(BookmarkKey, Bookmark), Error> {
        let bookmark = Some(self.base.bookmark(tenant, id)?);
        let bookmark = bookmark.filter(|(_, bookmark)| !Saved::is_address(&bookmark.address));
        bookmark.ok_or_else(|| not_found("the saved item"))
    }
}

fn describe(key: &BookmarkKey, bookmark: Bookmark, owner: &str) -> pb::Bookmark {
    let etag = bookmark.etag();
    let Bookmark { name, address, is_pinned: pinned, renames } = bookmark;
    let problem = saved_names::problem(&address, &renames).unwrap_or_default();
    pb::Bookmark { id: id_of(key), name, address, pinned, owner: owner.to_owned(), problem, etag }
}
