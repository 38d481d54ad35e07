//! Adds the files to the operations that a table's history lists.

use lakewright_actors::transaction::files::intersects;
use lakewright_api::admin as pb;
use lakewright_catalog::records::{Delivery, Operation, OperationKind};
use lakewright_connector::delivery::Delivered;

/// The files that one operation lists.
const MAX_FILES: usize = 100;
/// The replaced files that it names.
const MAX_REPLACED: usize = 3;

/// Sets the files that an operation has read and replaced. `files` are the table's, oldest first.
pub(super) fn add_files(
    listed: &mut pb::TableOperation,
    operation: &Operation,
    files: &[Delivered],
) {
    let is_delivery = Delivery::key_of(operation.id).is_some();
    let is_part = |file: &&Delivered| {
        file.ids.is_some_and(|(delivery, run)| match is_delivery {
            true => delivery == operation.id,
            false => operation.runs.contains(&run),
        })
    };
    let parts = files.iter().rev().filter(is_part).take(MAX_FILES);
    listed.files = parts.map(lakewright_load::table_file).collect();
    if operation.kind != OperationKind::Replace && !operation.replaced.is_empty() {
        // A correction withdraws one record, and leaves its file in effect.
        let is_replaced =
            |file: &&Delivered| file.is_withdrawn && intersects(&file.records, &operation.replaced);
        let replaced = files.iter().filter(is_replaced).take(MAX_REPLACED);
        listed.replaced_files = replaced.map(|file| file.name.clone()).collect();
    }
}
