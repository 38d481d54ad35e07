//! Finds the earlier records that a load withdraws: the record that it corrects, or the corrections
//! and other versions of the files that it loads again.

use std::collections::HashSet;

use lakewright_actors::transaction::Displaced;
use lakewright_catalog::records::RecordSet;
use lakewright_proto::Error;

use super::entries::tag;
use super::{Job, Plan};
use crate::decode::input::Input;
use crate::invalid;

impl Job<'_> {
    /// Sets `plan.displaced`. `versions` has the records of the files' earlier versions.
    pub(super) async fn displace(self, plan: &mut Plan, versions: &RecordSet) -> Result<(), Error> {
        let services = &self.lake.services;
        let is_keyed = plan.target.identity.is_keyed();
        if let Some(address) = plan.inputs.iter().find_map(Input::corrected) {
            let is_plain = !plan.replaces && plan.inputs.len() == 1 && plan.records == 1;
            let Some(table) = plan.to.table.as_ref().filter(|_| is_plain) else {
                return Err(invalid(format!(
                    "the correction of {address} must add one record to the table that rejected it"
                )));
            };
            let original = Displaced::by_correction(services, table, address.parse()?, is_keyed);
            plan.displaced = Box::pin(original).await?;
            return Ok(());
        }
        if let (Some(table), Some(slices)) = (&plan.to.table, &mut plan.slices) {
            // The corrections of a slice's records go with them.
            let mut replaced = Displaced::default();
            replaced.add_versions(&services.catalog.view(), table, versions)?;
            *slices = replaced.records.with(versions);
        }
        if let Some((table, file)) = plan.to.table.as_ref().zip(plan.to.replaced_file.as_ref()) {
            // A file that is skipped as a copy replaces nothing.
            if !plan.inputs.is_empty() {
                let replaced = file.records.clone().with(versions);
                plan.displaced.is_named_file = true;
                plan.displaced.add_versions(&services.catalog.view(), table, &replaced)?;
            }
            return Ok(());
        }
        let adds = !is_keyed && !plan.replaces && plan.slices.is_none();
        let Some(table) = plan.to.table.as_ref().filter(|_| adds) else {
            return Ok(());
        };
        let tags: HashSet<&str> = plan.inputs.iter().map(|input| tag(&input.name)).collect();
        let is_loaded = |file: &str| tags.contains(tag(file));
        plan.displaced = Displaced::by_files(&services.catalog.view(), table, is_loaded)?;
        let count = plan.displaced.records.count();
        if count > 0 {
            plan.summary.notices.push(format!(
                "this version replaces the rows that were corrected in the console ({count}); a \
                 record that is still invalid must be corrected again"
            ));
        }
        if !versions.is_empty() {
            plan.displaced.add_versions(&services.catalog.view(), table, versions)?;
        }
        Ok(())
    }
}
