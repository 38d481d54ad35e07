//! Finds a subject in the source fields of dropped columns and tables.

use std::collections::BTreeMap;

use arrow_array::RecordBatch;
use arrow_schema::ArrowError;
use lakewright_catalog::records::TermScope;
use lakewright_storage::pack::{Entity, FieldDef, FieldSource, Path};

use super::matcher::Subject;
use super::text::scalars;
use crate::pipeline::batch::Pipeline;
use crate::pipeline::bronze;
use crate::pipeline::scan::json_text;
use crate::pipeline::scan::names::fold_name;

/// A column that only another pack version has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormerColumn {
    table: String,
    name: String,
    /// The folded field names on its path.
    steps: Vec<String>,
    is_personal: bool,
    /// Whether a filter or list selector chose its values, so that an ID in the field proves nothing.
    is_selective: bool,
}

fn paths(def: &FieldDef) -> Vec<&Path> {
    match &def.source {
        FieldSource::Path(path, _) => path.alternatives().collect(),
        _ => Vec::new(),
    }
}

impl Pipeline {
    /// Returns the columns of another version of an entity whose fields this pipeline does not read.
    pub fn former_columns(&self, old: &Entity) -> Vec<FormerColumn> {
        let current = self.readers().find(|entity| entity.name() == old.name());
        let is_dropped = |def: &FieldDef, path: &Path| {
            current.is_none_or(|now| {
                // A column that only reads another field now was mapped by mistake.
                let is_remapped = now.fields().iter().any(|other| other.name == def.name)
                    && now.known().iter().all(|known_path| known_path.0 != path.0);
                !is_remapped && now.fields().iter().flat_map(paths).all(|read| read.0 != path.0)
            })
        };
        let mut columns = Vec::new();
        for def in old.fields() {
            for path in paths(def).into_iter().filter(|path| is_dropped(def, path)) {
                let steps: Vec<String> = path.field_names().map(fold_name).collect();
                columns.push(FormerColumn {
                    table: current.unwrap_or(old).table().to_owned(),
                    name: def.name.clone(),
                    is_personal: def.personal,
                    is_selective: old.only().is_some()
                        || steps.len() < path.0.len() && !path.is_list(),
                    steps,
                });
            }
        }
        columns
    }
}

impl Subject {
    /// Sets `hits` for the Bronze rows in which a former column identifies the subject.
    pub fn mark_former(
        &self,
        columns: &[FormerColumn],
        rows: &RecordBatch,
        hits: &mut [bool],
    ) -> Result<(), ArrowError> {
        if !columns.iter().any(|c| c.is_personal || self.reads(&c.table, &c.name)) {
            return Ok(());
        }
        let input = bronze::from_rows(rows)?;
        let json = json_text::records(&input, &mut BTreeMap::new()).json;
        for (row, hit) in hits.iter_mut().enumerate().filter(|(_, hit)| !**hit) {
            scalars(json.value(row), &mut |names, value| {
                let steps: Vec<String> = names.iter().map(|name| fold_name(name)).collect();
                for column in columns.iter().filter(|column| column.steps == steps) {
                    self.visit_cell(&column.table, &column.name, value, &mut |term| {
                        // The pipeline has already searched the fields for terms without a column.
                        let is_named = matches!(term.scope, TermScope::Column { .. });
                        *hit |= is_named && (term.is_email || !column.is_selective);
                    });
                    if column.is_personal {
                        // Like a personal column, the key is always compared.
                        self.visit_cell(&column.table, "_source_key", value, &mut |term| {
                            *hit |= term.scope == TermScope::Field;
                        });
                    }
                }
            });
        }
        Ok(())
    }
}
