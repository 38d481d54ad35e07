//! The member columns of a Bronze table, which only its files record.

use std::sync::Arc;

use arrow_schema::Schema as ArrowSchema;
use iceberg::spec::{NestedField, NestedFieldRef, Schema, Type};
use lakewright_storage::error::Result;
use lakewright_storage::records::{FIRST_MEMBER_ID, is_member};

use crate::error::invalid;
use crate::schema::{id_of, primitive};

/// The most member columns that a table publishes.
const MAX_MEMBERS: usize = 2_000;

/// The member columns that a table has published, in order of their appearance.
#[derive(Clone, Default)]
pub(crate) struct Members(Vec<NestedFieldRef>);

impl Members {
    /// Returns those of a published schema.
    pub(crate) fn of(published: Option<&Schema>) -> Self {
        let fields = published.into_iter().flat_map(|schema| schema.as_struct().fields());
        Self(fields.filter(|field| field.id >= FIRST_MEMBER_ID).cloned().collect())
    }

    /// Adds the member columns of a file. Returns false, and adds none, if one has another type than
    /// the published column of its name. The file must then be published with its payloads.
    pub(crate) fn admit(&mut self, file: &ArrowSchema) -> bool {
        let mut added = Vec::new();
        for field in file.fields().iter().filter(|field| is_member(field)) {
            let Some(id) = id_of(field) else { return false };
            let kind = Type::Primitive(primitive(field.data_type()));
            let column = NestedField::optional(id, field.name(), kind);
            match self.0.iter().find(|listed| listed.id == id || listed.name == column.name) {
                Some(listed) if **listed == column => {}
                Some(_) => return false,
                None => added.push(Arc::new(column)),
            }
        }
        let fits = self.0.len() + added.len() <= MAX_MEMBERS;
        if fits {
            self.0.extend(added);
        }
        fits
    }

    /// Inserts the member columns before the system columns of a table.
    pub(crate) fn add_to(&self, table_schema: &Schema) -> Result<Schema> {
        let mut fields = table_schema.as_struct().fields().to_vec();
        let at = fields.iter().take_while(|field| !field.name.starts_with('_')).count();
        fields.splice(at..at, self.0.iter().cloned());
        Schema::builder().with_fields(fields).build().map_err(invalid)
    }
}
