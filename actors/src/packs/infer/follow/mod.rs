//! Compares a pack with a batch from its source. An inferred entity is adapted, and a hand-written
//! one gets a description of the edit that it needs. Does no I/O.
//!
//! [`declared`] compares schemas, and [`observed`] applies the rules of `load` to values.

mod declared;
mod observed;
mod presence;
mod sample;
mod types;

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

use lakewright_catalog::records::{StreamColumn, StreamSchema};
use lakewright_connector::SourceNotice;
use lakewright_connector::schema::SourceColumn;
use lakewright_proto::Message;
use lakewright_storage::pack::draft::{ColumnDraft, Draft, EntityDraft};
use lakewright_storage::pack::{
    Entity, FieldDef, FieldSource, FieldType, Path, Segment, TypeOrigin,
};

pub use self::presence::Presence;
use super::nested::Survey;
use super::{Kind, Table, entities};

/// Earlier names remembered for each column.
const FORMER_NAMES: usize = 8;

/// What a batch shows about its source's schema.
#[derive(Default)]
pub struct Evidence {
    /// The declared columns.
    pub columns: Vec<SourceColumn>,
    /// Whether they are those of the whole stream, not of one file.
    is_of_stream: bool,
    /// The columns inferred from the values, if they were examined.
    observed: Option<Table>,
    /// The values inside objects and lists, for each table that has columns for them.
    nested: Vec<(String, Survey)>,
    /// The fields of JSON records without a schema.
    pub presence: Presence,
    /// The validation labels of values that could not be read.
    failures: BTreeSet<String>,
    /// Whether some record was accepted, or was rejected for a type.
    has_accepted: bool,
    /// Whether the columns are known to have changed, even if the earlier ones were not stored.
    pub was_altered: bool,
}

/// The result of a comparison.
#[derive(Debug, Default)]
pub struct Review {
    /// The adapted entities. The batch must be compared with them again.
    pub draft: Option<Draft>,
    /// Describes the adaptations.
    pub changes: Vec<String>,
    /// The edits that the user must make before the batch can be ingested.
    pub mismatches: Vec<String>,
    /// The values that ingesting the batch sets to null.
    pub notices: Vec<SourceNotice>,
    /// The schema to remember if the batch is ingested.
    pub schema: StreamSchema,
}

/// One entity under review.
struct Subject<'a> {
    entity: &'a Entity,
    evidence: &'a Evidence,
    before: &'a StreamSchema,
    /// The pack's entities, if this one follows the source. They are copied when they change.
    draft: Option<Cow<'a, Draft>>,
    review: &'a mut Review,
}

/// Compares a stream's entities with a batch. Without the `pinned` draft, none is adapted.
/// `before` is the last schema that they fitted.
pub fn review<'a>(
    pinned: Option<&Draft>,
    entities: impl Iterator<Item = &'a Entity>,
    evidence: &Evidence,
    before: &StreamSchema,
) -> Review {
    let mut review = Review { schema: next_schema(evidence, before), ..Review::default() };
    for entity in entities {
        let adapted = review.draft.take();
        let old = adapted.as_ref().or(pinned).filter(|_| entity.follows());
        let draft = old.map(Cow::Borrowed);
        let mut subject = Subject { entity, evidence, before, draft, review: &mut review };
        let mut compared = subject.compare_declared();
        if compared.is_ok() && !subject.differs_from(old) {
            compared = subject.compare_observed();
        }
        if compared.is_ok() && !subject.differs_from(old) {
            compared = subject.compare_nested();
        }
        subject.report_nulls();
        subject.report_ended();
        let is_changed = subject.differs_from(old);
        let new = subject.draft.filter(|_| is_changed).map(Cow::into_owned);
        review.mismatches.extend(compared.err());
        review.draft = new.or(adapted);
    }
    review
}

/// Returns the schema to remember for a stream that has declared these columns and no earlier ones.
pub fn first_schema(columns: Vec<SourceColumn>) -> StreamSchema {
    next_schema(&Evidence { columns, ..Evidence::default() }, &StreamSchema::default())
}

fn next_schema(evidence: &Evidence, before: &StreamSchema) -> StreamSchema {
    let by_id: HashMap<u64, &StreamColumn> =
        before.columns.iter().filter_map(|old| Some((old.id?, old))).collect();
    let column = |SourceColumn { column, id }: &SourceColumn| {
        let old = id.and_then(|id| by_id.get(&id));
        let names = old.into_iter().flat_map(|old| std::iter::once(&old.name).chain(&old.former));
        StreamColumn {
            name: column.name.clone(),
            declared: column.declared.to_string(),
            id: *id,
            former: names
                .filter(|name| **name != column.name)
                .take(FORMER_NAMES)
                .cloned()
                .collect(),
        }
    };
    let mut schema = before.clone();
    if !evidence.columns.is_empty() {
        schema.columns = evidence.columns.iter().map(column).collect();
    }
    evidence.presence.update(&mut schema.regular);
    schema
}

fn path_of(def: &FieldDef) -> Option<&Path> {
    let FieldSource::Path(path, _) = &def.source else { return None };
    Some(path)
}

/// Returns the top-level field at which a path starts, ignoring its fallbacks.
fn root(path: &Path) -> Option<&str> {
    let Some(Segment::Field(name)) = path.0.first() else { return None };
    Some(name)
}

/// Returns the source columns that a column reads, in order of preference.
pub(crate) fn sources(def: &FieldDef) -> impl Iterator<Item = &str> {
    path_of(def).into_iter().flat_map(Path::alternatives).filter_map(root)
}

impl Subject<'_> {
    fn differs_from(&self, old: Option<&Draft>) -> bool {
        matches!(&self.draft, Some(Cow::Owned(new)) if Some(new) != old)
    }

    /// Returns a column's name for messages.
    fn name(&self, def: &FieldDef) -> String {
        format!("{}.{}", self.entity.table(), def.display_name())
    }

    fn is_read(&self, source: &str) -> bool {
        self.entity.fields().iter().flat_map(sources).any(|name| name == source)
    }

    /// Returns whether `known` lists a source column, which leaves its mapping to the user.
    fn is_known(&self, source: &str) -> bool {
        let paths = self.entity.known().iter().flat_map(Path::alternatives);
        paths.filter(|path| path.0.len() == 1).any(|path| root(path) == Some(source))
    }

    fn is_settled(&self, def: &FieldDef) -> bool {
        def.origin == TypeOrigin::Fixed || sources(def).any(|source| self.is_known(source))
    }

    fn notice(&mut self, kind: &'static str, message: impl Into<Message>) {
        self.review.notices.push(SourceNotice::new(kind, message));
    }

    /// Edits the entity in the draft.
    fn edit(&mut self, change: impl FnOnce(&mut EntityDraft)) -> Result<(), String> {
        if let Some(draft) = &mut self.draft {
            change(draft.to_mut().entity_mut(self.entity.table()).map_err(|e| e.message)?);
        }
        Ok(())
    }

    fn edit_field(
        &mut self,
        def: &FieldDef,
        change: impl FnOnce(&mut ColumnDraft),
    ) -> Result<(), String> {
        self.edit(|entity| entity.edit_column(&def.name, change))
    }

    fn widen(&mut self, def: &FieldDef, kind: Kind) -> Result<(), String> {
        // A table converts integers to floats only by way of a decimal.
        let is_indirect = def.kind == FieldType::Int && kind == Kind::Float;
        let kind = if is_indirect { Kind::Decimal(0, types::INT_DIGITS) } else { kind };
        let change = format!("widened {} to {kind}", def.name);
        self.review.changes.push(change);
        self.edit_field(def, |field| {
            entities::set_kind(field, def, kind);
            if def.kind.is_list() && !matches!(kind, Kind::Native(_)) {
                field.typed.sql_type = None;
            }
        })
    }
}

#[cfg(test)]
mod tests;
