//! Orders the files of a load.

use lakewright_connector::delivery::Listed;

use super::Job;
use crate::decode::groups::Group;
use crate::decode::input::full_path;
use crate::destination::Destination;
use crate::find::file_name;

impl Job<'_> {
    /// Puts the inputs in the table's order, unless the user has chosen one.
    pub(super) fn order(self, group: &mut Group, to: &Destination) {
        if self.options.keep_order || group.inputs.len() < 2 {
            return;
        }
        let paths: Vec<_> = group.inputs.iter().map(full_path).collect();
        let top =
            paths[0].ancestors().skip(1).find(|dir| paths.iter().all(|path| path.starts_with(dir)));
        let names: Vec<String> = paths
            .iter()
            .map(|path| match top.and_then(|top| path.strip_prefix(top).ok()) {
                Some(inner) => inner.to_string_lossy().into_owned(),
                None => file_name(path),
            })
            .collect();
        let listed = names.iter().zip(&group.inputs);
        let listed =
            listed.map(|(name, input)| Listed { name, modified: input.file.origin.modified_us });
        let order = to.ledger.order(&listed.collect::<Vec<_>>());
        group.inputs = order.into_iter().map(|at| group.inputs[at].clone()).collect();
    }
}
