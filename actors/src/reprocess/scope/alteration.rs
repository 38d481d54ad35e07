//! Determines which records two versions of an entity can read differently, if the versions differ
//! only by added, renamed and dropped columns.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_connector::METADATA_MEMBER;
use lakewright_storage::pack::{
    Entity, EntityChange, FieldDef, FieldSource, FieldType, KeyScope, Path, RuleCheck, Segment,
};

use crate::pipeline::scan::names::fold_name;

/// The new name of each old column, or `None` if it is dropped.
pub(super) type Successors = BTreeMap<String, Option<String>>;

/// The normalized names that lead to a source field, up to the first list.
type SourceField = Vec<String>;

fn source_field(path: &Path) -> SourceField {
    let name = |segment: &Segment| match segment {
        Segment::Field(name) => Some(fold_name(name)),
        _ => None,
    };
    path.0.iter().map_while(name).collect()
}

fn overlap(a: &[String], b: &[String]) -> bool {
    a.starts_with(b) || b.starts_with(a)
}

fn path_of(column: &FieldDef) -> Option<&Path> {
    match &column.source {
        FieldSource::Path(path, _) => Some(path),
        _ => None,
    }
}

/// Returns each alternative of each path that an entity reads.
fn read_paths(entity: &Entity) -> Vec<&Path> {
    let mut paths: Vec<&Path> = entity.key_paths().collect();
    if let KeyScope::Path(path) = entity.scope() {
        paths.push(path);
    }
    let version = entity.version().map(|version| version.0);
    paths
        .extend([version, entity.older(), entity.then(), entity.partition()].into_iter().flatten());
    paths.extend(entity.operation().map(|operation| &operation.path));
    paths.extend(entity.only().map(|only| &only.path));
    paths.extend(entity.fields().iter().filter_map(path_of));
    for rule in entity.rules() {
        if let RuleCheck::Matches(path, _)
        | RuleCheck::Absent(path, _)
        | RuleCheck::InCurrency(path, ..) = &rule.check
        {
            paths.push(path);
        }
    }
    paths.into_iter().flat_map(Path::alternatives).collect()
}

/// Returns whether a record can have a field without showing it in `_extra`.
fn absorbs(entity: &Entity, field: &[String]) -> bool {
    let mut paths = read_paths(entity).into_iter().chain(entity.known());
    overlap(field, &[fold_name(METADATA_MEMBER)])
        || paths.any(|path| overlap(&source_field(path), field))
}

/// Returns whether `new` has the alternatives of `old`, and possibly further ones.
fn extends(old: &Path, new: &Path) -> bool {
    old.0 == new.0 && new.1.starts_with(&old.1)
}

/// Describes how a column converts a value.
fn conversion(column: &FieldDef) -> String {
    let source = match &column.source {
        FieldSource::Path(_, transform) => format!("{transform:?}"),
        // It names columns by position. `EntityChange` compares them by name.
        FieldSource::FirstOf(_) => String::new(),
        other => format!("{other:?}"),
    };
    format!("{:?}", (column.kind, &column.sql_type, column.on_error, column.payload, source))
}

/// Returns whether each record that has a key under `old` has the same key under `new`.
pub(super) fn keeps_keys(old: &Entity, new: &Entity) -> bool {
    let rest = |e: &Entity| {
        let kind = (e.is_per_record(), e.is_rekeyed(), e.key_and().len());
        format!("{:?}", (kind, e.scope(), e.only(), e.operation(), e.key_types(), e.key_repair()))
    };
    rest(old) == rest(new) && old.key_paths().zip(new.key_paths()).all(|(a, b)| extends(a, b))
}

/// What distinguishes two versions of an entity. They give a record the same values and flags unless
/// it has one of `fields`, is rejected, or has a flag for one of `columns`.
#[derive(Debug, Default)]
pub(super) struct Alteration {
    fields: BTreeSet<SourceField>,
    /// The old columns that are renamed or dropped.
    columns: Vec<FieldDef>,
}

impl Alteration {
    /// Returns `None` if the versions may differ for any record.
    pub fn between(old: &Entity, new: &Entity, successors: &Successors) -> Option<Self> {
        let change = EntityChange::between(old, new);
        let is_comparable = keeps_keys(old, new)
            && new.list().is_none()
            && change.rules.is_empty()
            && change
                .other
                .iter()
                .all(|what| ["key", "version", "partition"].contains(&what.as_str()))
            && old.version().map(|of| of.1) == new.version().map(|of| of.1)
            && old.partition().is_some() == new.partition().is_some()
            && old.missing_is_null() == new.missing_is_null()
            && old.lookups() == new.lookups();
        if !is_comparable {
            return None;
        }
        let mut me = Self::default();
        let mut added = Vec::from_iter(new.fields());
        for (was, is) in old.key_paths().zip(new.key_paths()) {
            me.compare_paths(was, is)?;
        }
        let versions = old.version().zip(new.version()).map(|(was, is)| (was.0, is.0));
        for (was, is) in versions.into_iter().chain(old.partition().zip(new.partition())) {
            let kinds = [FieldType::Timestamp, FieldType::Int];
            if kinds.iter().any(|kind| old.format_at(was, *kind) != new.format_at(is, *kind)) {
                return None;
            }
            me.compare_paths(was, is)?;
        }
        let was_read = read_paths(old);
        let is_read = read_paths(new);
        for was in old.fields() {
            let successor = successors.get(&was.name)?.as_ref();
            if successor != Some(&was.name) {
                path_of(was)?;
                me.columns.push(was.clone());
            }
            let Some(name) = successor else {
                // An ignored field does not reach `_extra`, but its other readers may have used the
                // column's format.
                let is_ignored = |way: &Path| {
                    new.known().iter().any(|known_path| known_path.0 == way.0)
                        && !is_read
                            .iter()
                            .any(|read| overlap(&source_field(read), &source_field(way)))
                };
                me.fields.extend(
                    path_of(was)?.alternatives().filter(|way| !is_ignored(way)).map(source_field),
                );
                continue;
            };
            let is = added.swap_remove(added.iter().position(|is| is.name == *name)?);
            match path_of(was).zip(path_of(is)) {
                _ if conversion(was) != conversion(is) => return None,
                Some((was, is)) => me.compare_paths(was, is)?,
                None if change.changed.contains(name) => return None,
                None => {}
            }
        }
        for column in added {
            let FieldSource::Path(path, transform) = &column.source else { return None };
            if transform.otherwise.is_some() {
                return None;
            }
            me.fields.extend(path.alternatives().map(source_field));
        }
        for (entity, other, read) in [(old, new, &is_read), (new, old, &was_read)] {
            let is_covered = |path: &Path| {
                other.known().contains(path) || read.iter().any(|way| way.0 == path.0)
            };
            me.fields
                .extend(entity.known().iter().filter(|path| !is_covered(path)).map(source_field));
        }
        Some(me)
    }

    /// Notes the fallbacks that only one path has. Returns `None` for any other difference.
    fn compare_paths(&mut self, old: &Path, new: &Path) -> Option<()> {
        let (short, long) = if extends(old, new) { (old, new) } else { (new, old) };
        extends(short, long)
            .then(|| self.fields.extend(long.1[short.1.len()..].iter().map(source_field)))
    }

    /// Returns whether the versions agree on all records.
    pub fn is_empty(&self) -> bool {
        self.fields.is_empty() && self.columns.is_empty()
    }

    /// Returns whether `_extra` shows all the fields that matter, under a version of the entity.
    pub fn shows_fields(&self, entity: &Entity) -> bool {
        self.fields.iter().all(|field| !absorbs(entity, field))
    }

    /// Returns whether a record is unaffected if `first` gave it neither `_extra` nor `_flags`.
    pub fn spares_plain_records(&self, first: &Entity) -> bool {
        let was_checked = |column: &FieldDef| {
            let Some(path) = path_of(column) else { return false };
            let alike =
                first.fields().iter().filter(|field| conversion(field) == conversion(column));
            let checked =
                alike.filter_map(path_of).find(|checked_path| extends(checked_path, path));
            let mut unchecked = path
                .alternatives()
                .skip(checked.map_or(0, |checked_path| checked_path.1.len() + 1));
            unchecked.all(|way| !absorbs(first, &source_field(way)))
        };
        self.shows_fields(first) && self.columns.iter().all(was_checked)
    }

    /// Returns whether a record with this normalized top-level field may be affected.
    pub fn concerns_field(&self, name: &String) -> bool {
        self.fields.iter().any(|field| field.first() == Some(name))
    }

    /// Returns whether a row with this flag may be affected.
    pub fn concerns_flag(&self, flag: &str) -> bool {
        flag.split_once(':').is_some_and(|(kind, name)| {
            kind == "type_mismatch"
                || self.columns.iter().any(|column| column.display_name() == name)
        })
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_storage::pack::Pack;

    use super::*;
    use crate::testing::node::SHOP;

    fn entity(column: &str) -> Entity {
        let end = "from: $.total}";
        let text = SHOP.replace(end, &format!("{end}\n      - {{{column}}}"));
        Pack::parse(&[("entities.yaml".to_owned(), text.into_bytes())]).unwrap().entities()[0]
            .clone()
    }

    #[test]
    fn only_plain_column_changes_spare_records() {
        let old = entity("name: a, type: int64, from: $.x.a");
        for (successor, column, expected) in [
            (Some("b"), "name: b, type: int64, from: $.x.a", Some(true)),
            (Some("b"), "name: b, type: int64, from: $.x.a | $.x.b", Some(true)),
            (Some("b"), "name: b, type: int64, from: $.x.a | $.TOTAL", Some(false)),
            (Some("a"), "name: a, type: int64, from: $.x.b | $.x.a", None),
            (Some("a"), "name: a, type: string, from: $.x.a", None),
            (None, "name: b, type: int64, from: $.b", Some(false)),
        ] {
            let names = old.fields().iter().map(|field| field.name.clone());
            let mut successors: Successors = names.map(|name| (name.clone(), Some(name))).collect();
            successors.insert("a".to_owned(), successor.map(str::to_owned));
            let alteration = Alteration::between(&old, &entity(column), &successors);
            assert_eq!(
                alteration.map(|alteration| alteration.spares_plain_records(&old)),
                expected,
                "{column}"
            );
        }
    }
}
