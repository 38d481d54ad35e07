//! Reads the pages of a list call, and reports the entries that a limit omits.

use std::future::Future;
use std::ops::Deref;

use tonic::Status;

use crate::output::notice;

/// The entries of a list. If a limit omitted others, dropping it says so on standard error. The
/// notice thus follows the output, and no command can forget it.
#[derive(Debug)]
pub(crate) struct Listed<T> {
    entries: Vec<T>,
    pub has_more: bool,
}

impl<T> Deref for Listed<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.entries
    }
}

impl<T> Drop for Listed<T> {
    fn drop(&mut self) {
        if self.has_more {
            notice_limit(self.entries.len());
        }
    }
}

/// Says that a list has more entries than those shown.
pub(crate) fn notice_limit(shown: usize) {
    let entries = if shown == 1 { "entry" } else { "entries" };
    notice(&format!("showing the first {shown} {entries}; increase --limit to see more"));
}

/// Fetches pages until the list ends or has more than `limit` entries.
pub(crate) async fn fetch<T, F, R>(limit: Option<usize>, mut page: F) -> Result<Listed<T>, Status>
where
    F: FnMut(u32, String) -> R,
    R: Future<Output = Result<(Vec<T>, String), Status>>,
{
    let limit = limit.unwrap_or(usize::MAX);
    let mut entries = Vec::new();
    let mut token = String::new();
    // A token can lead to an empty page, so only another entry proves that there are more.
    while entries.len() <= limit {
        let size = (limit - entries.len()).saturating_add(1).min(1000) as u32;
        let (more, next) = page(size, token).await?;
        entries.extend(more);
        if next.is_empty() {
            break;
        }
        token = next;
    }
    let has_more = entries.len() > limit;
    entries.truncate(limit);
    Ok(Listed { entries, has_more })
}

/// Fetches a list up to a limit, which may be `None`: `pages!(admin, limit, list_users,
/// ListUsersRequest { tenant: tenant }, users)`.
macro_rules! pages {
    ($admin:expr, $limit:expr, $call:ident, $Request:ident { $($field:ident: $value:expr),* $(,)? }, $entries:ident) => {
        $crate::client::lists::fetch(Option::<usize>::from($limit), |page_size, page_token| {
            let mut admin = $admin.clone();
            let request = $Request { $($field: $value.clone(),)* page_size, page_token };
            async move { admin.$call(request).await.map(|r| { let r = r.into_inner(); (r.$entries, r.next_page_token) }) }
        })
        .await
    };
}
pub(crate) use pages;
