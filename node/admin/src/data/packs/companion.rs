//! Pins `aws-usage` together with `aws-feeds`, because AWS delivers their feeds to one bucket.

use lakewright_api::admin as pb;
use lakewright_catalog::command::Requester;
use lakewright_proto::{Error, TenantId};
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;

use super::PackHandler;

const FEEDS: &str = "aws-feeds";
const USAGE: &str = "aws-usage";

/// Returns the files of a built-in pack, or none for another name.
pub(crate) fn builtin_files(name: &str) -> Vec<pb::PackFile> {
    let files = BUILTIN
        .iter()
        .filter(|(builtin_name, _)| *builtin_name == name)
        .flat_map(|(_, files)| files.iter());
    files
        .map(|&(path, text)| pb::PackFile { path: path.to_owned(), content: text.into() })
        .collect()
}

impl PackHandler {
    /// Pins the usage pack after `pack`, unless the tenant has a version or a copy of it.
    /// Returns notices.
    pub(super) async fn pin_companion(
        &self,
        by: &Requester,
        tenant: TenantId,
        pack: &LoadedPack,
    ) -> Result<Vec<String>, Error> {
        if pack.pack.name() != FEEDS || !pack.is_builtin(BUILTIN) {
            return Ok(Vec::new());
        }
        let has_usage = self.base.engine().packs(tenant)?.iter().any(|other| {
            other.pack.name() == USAGE
                || other.pack.entities().iter().any(|e| e.table() == "daily_usage")
        });
        if has_usage {
            return Ok(Vec::new());
        }
        let usage = self.pack_or_files(tenant, USAGE, builtin_files(USAGE))?;
        let pins = by.step("pin usage");
        let stores = by.step("store usage");
        Ok(match self.pin(&pins, Some(&stores), tenant, &usage).await {
            Ok(pinned) => pinned.notices,
            // The requested pack is pinned, and works without usage.
            Err(e) => vec![format!("pack {USAGE} could not be pinned: {}", e.message)],
        })
    }
}
