//! The files of a pack that users also enter by hand: exchange rates and saved metrics. Like other
//! resources, each is pruned only if earlier files have declared it.

use lakewright_metrics::SAVED_PACK;
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use lakewright_storage::pack::{FOLLOWED_RATES, RATES, SETTINGS};

use super::PACK;
use super::pack_files::{ENTITIES, Folder, contents, pack_place};
use crate::configuration::change::Context;

const KIND: &str = "pack file";

fn is_entered(pack: &str, path: &str) -> bool {
    [RATES, FOLLOWED_RATES].contains(&path)
        || pack == SAVED_PACK && ![SETTINGS, ENTITIES].contains(&path)
}

/// Notes the declared packs, and those of their files that users could have entered.
pub(super) fn declare<'a>(cx: Context<'_>, packs: impl Iterator<Item = (&'a String, &'a Folder)>) {
    let mut names = Vec::new();
    let mut files = Vec::new();
    for (pack, folder) in packs {
        names.push(pack);
        let entered = folder.keys().filter(|path| is_entered(pack, path));
        files.extend(entered.map(|path| format!("{pack}/{path}")));
    }
    cx.ownership.declare_places(names.iter().map(|name: &&String| pack_place(name)));
    cx.declare(PACK, Action::ManagePacks, names);
    cx.declare(KIND, Action::ManagePacks, &files);
}

/// Returns whether a stored file stays although the folder of its pack omits it.
pub(super) fn is_kept(cx: Context<'_>, pack: &str, path: &str) -> bool {
    is_entered(pack, path) && !cx.is_pruned(KIND, &format!("{pack}/{path}"))
}

/// Returns whether a pack that the files omit is emptied. Users' saved metrics prevent that.
pub(super) fn is_pack_pruned(cx: Context<'_>, pinned: &LoadedPack) -> bool {
    let name = pinned.pack.name();
    let has_saved =
        name == SAVED_PACK && pinned.files.iter().any(|(path, _)| is_kept(cx, name, path));
    !has_saved && cx.is_pruned(PACK, name)
}

/// Returns whether a folder declares the pinned version, which then need not be parsed or checked.
pub(super) fn is_pinned(cx: Context<'_>, folder: &Folder, pinned: &LoadedPack) -> bool {
    contents(pinned).is_ok_and(|mut stored| {
        stored.retain(|path, _| {
            // Declared rates also decide which currencies are followed.
            let is_replaced = path == FOLLOWED_RATES && folder.contains_key(RATES);
            folder.contains_key(path) || is_replaced || !is_kept(cx, pinned.pack.name(), path)
        });
        stored == *folder
    })
}
