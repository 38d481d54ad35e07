//! Reads one column of the records that have no row because they were rejected.

use arrow::util::display::array_value_to_string;
use arrow_array::Array as _;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_schema::ArrowError;
use lakewright_proto::Error;
use lakewright_storage::pack::{Entity, FieldSource};

use super::PipelineOutput;
use super::batch::internal_error;
use super::values::{extract, typed};
use super::verdict::row_state::RowState;

/// A record's offset, and its value as text.
type Value = (u64, Option<String>);

impl PipelineOutput {
    /// Returns the values that an entity's rejected records have in a column. One that does not fit
    /// the type is returned as written. Malformed records and computed columns have none.
    pub(crate) fn rejected_values(
        &self,
        entity: &Entity,
        column: &str,
    ) -> Result<Vec<Value>, Error> {
        self.read_rejected(entity, column).map_err(internal_error)
    }

    fn read_rejected(&self, entity: &Entity, column: &str) -> Result<Vec<Value>, ArrowError> {
        let def = entity.fields().iter().find(|def| def.name == column);
        let Some((def, decoded)) = def.zip(self.decoded.as_ref()) else { return Ok(Vec::new()) };
        let FieldSource::Path(path, transform) = &def.source else { return Ok(Vec::new()) };
        let schema = entity.silver_schema();
        let field = schema.field_with_name(column)?;
        let mut state = RowState::default();
        let values = typed::column(decoded, def, path, transform, field, &mut state)?;
        let texts = extract::texts(decoded, path)?;
        let all = self.bronze["_offset"].as_primitive::<Int64Type>().values();
        let offsets = self.dead_letters["address_offset"].as_primitive::<Int64Type>().values();
        let mut rejected_values = Vec::new();
        for (of, offset) in self.dead_letters["entity"].as_string::<i32>().iter().zip(offsets) {
            let row = all.partition_point(|other| other < offset);
            let is_malformed = decoded.columns().iter().all(|column| column.is_null(row));
            if of != Some(entity.name()) || is_malformed {
                continue;
            }
            let value = match values.is_valid(row) {
                true => Some(array_value_to_string(&values, row)?),
                false => (state.is_rejected(row) && texts.is_valid(row))
                    .then(|| texts.value(row).to_owned()),
            };
            rejected_values.push((*offset as u64, value));
        }
        Ok(rejected_values)
    }
}
