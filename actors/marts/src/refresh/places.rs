//! Checks that a mart's earlier rows fit a decimal column that gains places.
//!
//! A decimal has at most 38 digits, so more places leave fewer digits before the point.

use arrow::compute::cast;
use arrow_schema::{Field, Schema};
use futures::TryStreamExt as _;
use lakewright_catalog::levels::check_command;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Feature, invalid};
use lakewright_storage::error::StorageError;
use lakewright_storage::table::evolve::{gains_places, widens};
use lakewright_storage::table::stored_schema::decode_schema;

use super::job::Job;
use super::stored::Part;

/// Fails unless every stored value can be read with its column's type in `wanted`.
pub(super) async fn require_room(
    job: &Job<'_>,
    table: &Table,
    wanted: &Schema,
) -> Result<(), Error> {
    let stored = decode_schema(&table.name, &table.schema_ipc)?;
    let loses_digits = |new: &&Field| {
        stored.field_with_name(new.name()).is_ok_and(|old| {
            gains_places(old.data_type(), new.data_type())
                && !widens(old.data_type(), new.data_type())
        })
    };
    let fields: Vec<&Field> =
        wanted.fields().iter().map(|field| field.as_ref()).filter(loses_digits).collect();
    if fields.is_empty() || table.files == 0 {
        return Ok(());
    }
    let services = job.services;
    let members = services.catalog.view().members()?;
    check_command(Feature::Version2, &members)?;
    let names: Vec<String> = fields.iter().map(|field| field.name().clone()).collect();
    let files = services.catalog.view().table_snapshot(table, None)?.files;
    for file in &files {
        // A scan converts deleted rows too.
        let part = Part::whole(&file.file);
        let mut batches = part.read(&services.caching_store, Some(&names)).await?;
        while let Some(batch) = batches.try_next().await? {
            for field in &fields {
                let Some(old) = batch.column_by_name(field.name()) else { continue };
                let new = cast(old, field.data_type()).map_err(StorageError::from)?;
                if new.null_count() > old.null_count() {
                    return Err(invalid(format!(
                        "mart {}: an earlier value of column {} is too large for its new type {}; \
                         cast the column to a type with fewer places, or give it another name",
                        table.name,
                        field.name(),
                        field.data_type()
                    )));
                }
            }
        }
    }
    Ok(())
}
