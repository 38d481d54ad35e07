//! Lists the reports and saved questions that a rename would break.

use std::sync::Arc;

use lakewright_catalog::keyspace::{Bookmarks, Users};
use lakewright_catalog::records::{Pack, SqlName};
use lakewright_catalog::{Read as _, View};
use lakewright_metrics::report::{Report, Saved, name_of};
use lakewright_proto::Error;
use lakewright_query::LoadedPack;

use crate::access::Caller;
use crate::saved_names::{blocks_at, names};

/// Returns the titles of the reports in a tenant's own packs that use a name.
pub(crate) fn in_packs(pinned: &[Arc<LoadedPack>], name: &SqlName) -> Vec<String> {
    let mut titles = Vec::new();
    for loaded in pinned.iter().filter(|loaded| !Pack::BUILTIN.contains(&loaded.pack.name())) {
        for (path, content) in &loaded.files {
            let Some(id) = name_of(path) else { continue };
            let Ok(report) = Report::parse(&String::from_utf8_lossy(content)) else { continue };
            if report.blocks.iter().any(|block| names(block, name)) {
                titles.push(format!("report {id} of pack {}", loaded.pack.name()));
            }
        }
    }
    titles
}

/// Returns the titles of the users' items that use a name, among those that the caller can see.
/// Listing another user's private item would disclose what it reads, and only its owner could
/// change it. It fails after the rename instead.
pub(crate) fn of_users(
    view: &View<'_>,
    caller: &Caller,
    name: &SqlName,
) -> Result<Vec<String>, Error> {
    let mut titles = Vec::new();
    for ((tenant, owner, _), saved) in view.scan::<Bookmarks>(&caller.tenant.id)? {
        let Some(user) = view.get::<Users>(&(tenant, owner))? else { continue };
        let is_callers = owner == caller.principal.user_id;
        let kind = match Saved::parse(&saved.address) {
            Ok(Some(Saved::Own(report))) if report.is_shared || is_callers => "report",
            Ok(None) if is_callers => "saved question",
            _ => continue,
        };
        // Such an item means whatever had the name before.
        let is_outdated =
            saved.renames.iter().any(|rename| [name, &name.relation()].contains(&&rename.from));
        if !is_outdated && blocks_at(&saved.address).iter().any(|block| names(block, name)) {
            titles.push(format!("{kind} {:?} of {}", saved.name, user.email));
        }
    }
    Ok(titles)
}
