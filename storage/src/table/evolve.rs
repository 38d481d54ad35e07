//! Schema evolution. Files are read by column ID, so a column keeps its ID for the life of the
//! table and IDs are never reused.

use std::collections::HashSet;

use arrow_schema::{DataType, Field, Schema, TimeUnit};

use super::schemas::{
    DATES, ELEMENT_ID, FIELD_ID, FIRST_FIELD_ID, FORMER_NAMES, column, text_list,
};

/// The result of evolving a table to a pack's schema.
#[derive(Clone, Debug, PartialEq)]
pub struct Evolution {
    /// The new schema: the pack's columns in order, followed by columns removed from the pack.
    pub schema: Schema,
    /// The last allocated column ID.
    pub last_id: i32,
    /// New columns, which are null in older rows.
    pub added: Vec<String>,
    /// Columns removed from the pack. They are kept and are null in newer rows.
    pub left: Vec<String>,
    /// Columns whose type is widened.
    pub widened: Vec<Refused>,
    /// Columns with an incompatible type change.
    pub refused: Vec<Refused>,
}

/// A change to a column's type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused {
    /// The column.
    pub column: String,
    /// Its type in the table.
    pub is: DataType,
    /// Its type in the pack.
    pub wanted: DataType,
}

impl Evolution {
    /// Returns whether the columns are unchanged.
    pub fn is_unchanged(&self) -> bool {
        self.added.is_empty()
            && self.left.is_empty()
            && self.widened.is_empty()
            && self.refused.is_empty()
    }
}

/// Evolves `old` to `wanted`, allocating new user column IDs after `last_id`. If the table is
/// `empty`, any type change is allowed and gives the column a new ID.
pub fn evolve(old: &Schema, last_id: i32, wanted: &Schema, empty: bool) -> Evolution {
    let mut out = Evolution {
        schema: Schema::empty(),
        last_id: last_id.max(largest_id(old)),
        added: Vec::new(),
        left: Vec::new(),
        widened: Vec::new(),
        refused: Vec::new(),
    };
    let mut fields: Vec<Field> = Vec::with_capacity(wanted.fields().len());
    for field in wanted.fields() {
        let name = field.name();
        let id = match (old.field_with_name(name).ok(), id_of(field)) {
            (_, Some(system_id)) if system_id < FIRST_FIELD_ID => system_id,
            (Some(existing), _) if same_type(existing, field) => {
                id_of(existing).unwrap_or_default()
            }
            (Some(existing), _) if !empty => {
                let is = existing.data_type().clone();
                let wanted = field.data_type().clone();
                let list =
                    if widened_at_15(&is, &wanted) { &mut out.widened } else { &mut out.refused };
                list.push(Refused { column: name.clone(), is, wanted });
                id_of(existing).unwrap_or_default()
            }
            (existing, _) => {
                if existing.is_none() {
                    out.added.push(name.clone());
                }
                out.last_id += 1;
                out.last_id
            }
        };
        let had_dates = old
            .field_with_name(name)
            .is_ok_and(|was| has_dates(was) || !empty && *was.data_type() == DataType::Date32);
        fields.push(with_dates(with_id(field, id), had_dates));
    }
    for field in old.fields().iter().filter(|f| !empty && wanted.field_with_name(f.name()).is_err())
    {
        out.left.push(field.name().clone());
        fields.push(field.as_ref().clone().with_nullable(true));
    }
    out.schema = Schema::new(fields);
    if let Some(names) = old.metadata().get(FORMER_NAMES) {
        out.schema.metadata.insert(FORMER_NAMES.to_owned(), names.clone());
    }
    out
}

/// Returns whether midnight UTC in a timestamp column stands for a date.
pub fn has_dates(field: &Field) -> bool {
    field.metadata().get(DATES).is_some_and(|mark| mark == "true")
}

/// Marks a timestamp column that holds `dates`, unless its pack has decided otherwise.
pub fn with_dates(mut field: Field, dates: bool) -> Field {
    if dates && matches!(field.data_type(), DataType::Timestamp(TimeUnit::Microsecond, Some(_))) {
        field.metadata_mut().entry(DATES.to_owned()).or_insert_with(|| true.to_string());
    }
    field
}

/// Returns a change table's schema, using the IDs of `table` and keeping the columns of `old`.
pub fn follow(old: Option<&Schema>, wanted: &Schema, table: &Schema) -> Schema {
    let assigned_id = |field: &Field| {
        table
            .field_with_name(field.name())
            .ok()
            .and_then(id_of)
            .or_else(|| id_of(field))
            .unwrap_or_default()
    };
    let dated = |field: &Field| table.field_with_name(field.name()).is_ok_and(has_dates);
    let mut fields: Vec<Field> =
        wanted.fields().iter().map(|f| with_dates(with_id(f, assigned_id(f)), dated(f))).collect();
    let left = old
        .into_iter()
        .flat_map(|o| o.fields())
        .filter(|f| wanted.field_with_name(f.name()).is_err());
    fields.extend(left.map(|f| f.as_ref().clone()));
    Schema::new_with_metadata(fields, old.map(|old| old.metadata().clone()).unwrap_or_default())
}

/// Returns exactly the `wanted` columns, with the IDs that they or their earlier names have in `old`.
pub fn revise(old: &Schema, last_id: i32, wanted: &Schema, renames: &[(String, String)]) -> Schema {
    let mut last_id = last_id.max(largest_id(old));
    let fields = wanted.fields().iter().map(|field| {
        let renamed = renames.iter().find(|(_, new)| new == field.name());
        let was = old.field_with_name(renamed.map_or(field.name(), |(was, _)| was));
        let had_dates = was.as_ref().is_ok_and(|was| has_dates(was));
        let id = id_of(field).filter(|id| *id < FIRST_FIELD_ID).or_else(|| id_of(was.ok()?));
        last_id += i32::from(id.is_none());
        with_dates(with_id(field, id.unwrap_or(last_id)), had_dates)
    });
    Schema::new(fields.collect::<Vec<_>>())
}

/// Validates a schema change and returns the last allocated ID. `apply` stores the error text in
/// the replicated state.
pub fn check(
    old: &Schema,
    last_id: i32,
    new: &Schema,
    empty: bool,
    widens: fn(&DataType, &DataType) -> bool,
) -> Result<i32, String> {
    let last_id = last_id.max(largest_id(old));
    let mut seen = HashSet::new();
    for field in new.fields() {
        let id = id_of(field).ok_or_else(|| format!("column {} has no id", field.name()))?;
        if !seen.insert(id) {
            return Err(format!("id {id} is given twice"));
        }
        match old.field_with_name(field.name()).ok() {
            Some(existing) if id_of(existing) == Some(id) && same_type(existing, field) => {}
            // Older files are read as the wider type.
            Some(existing)
                if id_of(existing) == Some(id)
                    && id >= FIRST_FIELD_ID
                    && widens(existing.data_type(), field.data_type()) => {}
            Some(existing) if id_of(existing) == Some(id) => {
                return Err(format!("column {} changes its type and keeps its id", field.name()));
            }
            Some(_) if !empty => return Err(format!("column {} changes its id", field.name())),
            _ if id >= FIRST_FIELD_ID && id <= last_id => {
                return Err(format!("id {id} of column {} was another column's", field.name()));
            }
            _ => {}
        }
    }
    match old.fields().iter().find(|f| !empty && new.field_with_name(f.name()).is_err()) {
        Some(gone) => Err(format!("column {} vanishes", gone.name())),
        None => Ok(last_id.max(largest_id(new))),
    }
}

/// The widening rules of marts from version 2.0. The build has checked that the stored values fit.
pub fn widened_in_marts(from: &DataType, to: &DataType) -> bool {
    widened_at_15(from, to) || gains_places(from, to)
}

/// Returns whether a decimal gets more places, if necessary at the expense of its integer digits.
pub fn gains_places(from: &DataType, to: &DataType) -> bool {
    matches!((from, to), (DataType::Decimal128(_, had), DataType::Decimal128(38, has)) if has > had)
}

/// The widening rules from catalog level 15. Revisions and earlier levels use [`widens`].
pub fn widened_at_15(from: &DataType, to: &DataType) -> bool {
    use DataType::{Interval, List, Time64, Timestamp, Utf8};
    match (from, to) {
        (Time64(_) | Interval(_), Utf8) => true,
        (List(item), Utf8) => !item.data_type().is_nested(),
        (List(a), List(b)) => widened_at_15(a.data_type(), b.data_type()),
        (Timestamp(a, None), Timestamp(b, Some(zone))) => a == b && zone.as_ref() == "UTC",
        _ => widens(from, to),
    }
}

/// Returns whether every value of `from` can be read as `to`. Decimals convert to the nearest
/// floating-point number.
pub fn widens(from: &DataType, to: &DataType) -> bool {
    use DataType::{Decimal128, Float64, Timestamp, Utf8};
    widened_at_8(from, to) || matches!((from, to), (Decimal128(..) | Float64 | Timestamp(..), Utf8))
}

/// The widening rules of catalog level 8.
pub fn widened_at_8(from: &DataType, to: &DataType) -> bool {
    widened_at_3(from, to) || matches!((from, to), (DataType::Decimal128(..), DataType::Float64))
}

/// The widening rules of catalog levels 3 to 7.
pub fn widened_at_3(from: &DataType, to: &DataType) -> bool {
    use DataType::Timestamp;
    use TimeUnit::{Microsecond, Nanosecond};
    // Older marts used nanosecond timestamps, whereas tables use microseconds.
    widened_at_2(from, to)
        || matches!((from, to), (Timestamp(Nanosecond, a), Timestamp(Microsecond, b)) if a == b)
}

/// The widening rules of catalog level 2.
pub fn widened_at_2(from: &DataType, to: &DataType) -> bool {
    use DataType::{Boolean, Date32, Decimal128, Int64, Timestamp, Utf8};
    match (from, to) {
        // Every 64-bit integer fits in 19 digits.
        (Int64, Decimal128(p, s)) => i32::from(*p) - i32::from(*s) >= 19,
        (Decimal128(p, s), Decimal128(q, t)) => {
            t >= s
                && i32::from(*q) - i32::from(*t) >= i32::from(*p) - i32::from(*s)
                && (p, s) != (q, t)
        }
        (Date32, Timestamp(_, _)) => true,
        (Int64 | Date32 | Boolean, Utf8) => true,
        _ => false,
    }
}

/// The largest id among a schema's columns.
pub fn largest_id(schema: &Schema) -> i32 {
    schema.fields().iter().filter_map(|f| id_of(f)).max().unwrap_or(0).max(FIRST_FIELD_ID - 1)
}

/// Returns the ID of a column, which outlasts its name.
pub fn id_of(field: &Field) -> Option<i32> {
    field.metadata().get(FIELD_ID)?.parse().ok()
}

fn same_type(a: &Field, b: &Field) -> bool {
    match (a.data_type(), b.data_type()) {
        (DataType::List(a), DataType::List(b)) => a.data_type() == b.data_type(),
        (a, b) => a == b,
    }
}

/// Returns the column with a new ID, from which a list's element ID is derived.
fn with_id(field: &Field, id: i32) -> Field {
    let data_type = match field.data_type() {
        DataType::List(element) if id >= FIRST_FIELD_ID => match text_list(ELEMENT_ID + id) {
            DataType::List(text) => DataType::List(
                text.as_ref().clone().with_data_type(element.data_type().clone()).into(),
            ),
            other => other,
        },
        other => other.clone(),
    };
    let mut metadata = field.metadata().clone();
    metadata.extend(column(id, field.name(), DataType::Null, true).metadata().clone());
    Field::new(field.name(), data_type, field.is_nullable()).with_metadata(metadata)
}

#[cfg(test)]
mod tests {
    //! Column IDs are stable across pack versions and never reused.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use proptest::prelude::*;

    use super::*;
    use crate::table::schemas::silver_system_columns;

    /// Returns a pack schema with IDs assigned by position.
    fn wanted(columns: &[(&str, DataType)]) -> Schema {
        let mut fields = silver_system_columns();
        for (i, (name, kind)) in columns.iter().enumerate() {
            let id = FIRST_FIELD_ID + i as i32;
            let kind = if matches!(kind, DataType::List(_)) {
                text_list(ELEMENT_ID + id)
            } else {
                kind.clone()
            };
            fields.push(column(id, name, kind, true));
        }
        Schema::new(fields)
    }

    fn ids(schema: &Schema) -> Vec<(String, i32)> {
        let user_fields = schema.fields().iter().filter(|f| id_of(f) >= Some(FIRST_FIELD_ID));
        user_fields.map(|f| (f.name().clone(), id_of(f).unwrap())).collect()
    }

    fn check(old: &Schema, last_id: i32, new: &Schema, empty: bool) -> Result<i32, String> {
        super::check(old, last_id, new, empty, widened_at_15)
    }

    #[test]
    fn reordered_columns_keep_their_ids() {
        let old = wanted(&[("a", DataType::Utf8), ("b", DataType::Int64)]);
        let new = evolve(
            &old,
            1001,
            &wanted(&[("c", DataType::Utf8), ("b", DataType::Int64), ("a", DataType::Utf8)]),
            false,
        );
        assert_eq!(ids(&new.schema), [("c".into(), 1002), ("b".into(), 1001), ("a".into(), 1000)]);
        assert_eq!(
            (new.added.as_slice(), new.left.len(), new.last_id),
            (["c".to_owned()].as_slice(), 0, 1002)
        );
        assert_eq!(check(&old, 1001, &new.schema, false), Ok(1002));
    }

    #[test]
    fn a_removed_and_restored_column_keeps_its_id() {
        let old = wanted(&[("a", DataType::Utf8), ("b", DataType::Int64)]);
        let less = evolve(&old, 1001, &wanted(&[("b", DataType::Int64)]), false);
        assert_eq!(
            (ids(&less.schema), less.left),
            (vec![("b".into(), 1001), ("a".into(), 1000)], vec!["a".to_owned()])
        );
        let back = evolve(
            &less.schema,
            less.last_id,
            &wanted(&[("a", DataType::Utf8), ("b", DataType::Int64)]),
            false,
        );
        assert_eq!(ids(&back.schema), ids(&old));
        assert!(back.is_unchanged());
    }

    #[test]
    fn incompatible_types_are_allowed_only_in_empty_tables() {
        let old = wanted(&[("a", DataType::Utf8), ("l", text_list(1))]);
        let new = wanted(&[("a", DataType::Date32), ("l", text_list(2))]);
        let refused = evolve(&old, 1001, &new, false).refused;
        assert_eq!(
            refused,
            [Refused { column: "a".into(), is: DataType::Utf8, wanted: DataType::Date32 }]
        );
        let free = evolve(&old, 1001, &new, true);
        assert_eq!(ids(&free.schema), [("a".into(), 1002), ("l".into(), 1001)]);
        assert_eq!(check(&old, 1001, &free.schema, true), Ok(1002));
        assert!(check(&old, 1001, &free.schema, false).is_err());
    }

    #[test]
    fn check_rejects_invalid_id_changes() {
        let old = wanted(&[("a", DataType::Utf8), ("b", DataType::Int64)]);
        for bad in [
            wanted(&[("b", DataType::Int64), ("a", DataType::Utf8)]),
            wanted(&[("a", DataType::Utf8)]),
            wanted(&[("a", DataType::Date32), ("b", DataType::Int64)]),
            wanted(&[("a", DataType::Utf8), ("c", DataType::Int64)]),
        ] {
            assert!(check(&old, 1001, &bad, false).is_err(), "{bad:?}");
        }
        // The ID belonged to a column that no longer exists.
        assert!(
            check(
                &old,
                1005,
                &wanted(&[("a", DataType::Utf8), ("b", DataType::Int64), ("c", DataType::Utf8)]),
                false
            )
            .is_err()
        );
    }

    fn kinds() -> impl Strategy<Value = DataType> {
        prop_oneof![Just(DataType::Utf8), Just(DataType::Int64), Just(text_list(0))]
    }

    proptest! {
        /// Over any history of packs no id ever means two columns, and every step passes `check`.
        #[test]
        fn ids_are_never_used_again(steps in prop::collection::vec((prop::collection::btree_map("[a-f]", kinds(), 1..6), any::<bool>()), 1..8)) {
            let mut table: Option<(Schema, i32)> = None;
            let mut assigned: std::collections::HashMap<i32, String> = Default::default();
            for (columns, empty) in steps {
                let columns: Vec<(&str, DataType)> = columns.iter().map(|(n, t)| (n.as_str(), t.clone())).collect();
                let pack = wanted(&columns);
                let (schema, last) = match &table {
                    None => (pack.clone(), largest_id(&pack)),
                    Some((old, last)) => {
                        let new = evolve(old, *last, &pack, empty);
                        if !new.refused.is_empty() {
                            continue;
                        }
                        prop_assert_eq!(check(old, *last, &new.schema, empty), Ok(new.last_id));
                        (new.schema, new.last_id)
                    }
                };
                for field in schema.fields() {
                    let what = field.name().clone();
                    let before = assigned.entry(id_of(field).unwrap()).or_insert(what.clone());
                    prop_assert_eq!(&*before, &what);
                }
                table = Some((schema, last));
            }
        }
    }

    #[test]
    fn a_wider_type_keeps_its_id_and_a_narrower_one_is_refused() {
        let decimal = DataType::Decimal128;
        let pairs = [
            (DataType::Int64, decimal(38, 2), true),
            (DataType::Int64, decimal(20, 2), false),
            (decimal(10, 2), decimal(12, 4), true),
            (decimal(12, 4), decimal(12, 2), false),
            (decimal(38, 6), DataType::Float64, true),
            (DataType::Float64, decimal(38, 6), false),
            (DataType::Int64, DataType::Utf8, true),
            (decimal(12, 4), DataType::Utf8, true),
            (DataType::Float64, DataType::Utf8, true),
            (DataType::Timestamp(TimeUnit::Microsecond, None), DataType::Utf8, true),
            (text_list(0), DataType::Utf8, true),
            (DataType::Utf8, text_list(0), false),
            (DataType::Utf8, DataType::Int64, false),
        ];
        for (is, wants, fits) in pairs {
            let old = wanted(&[("a", is.clone()), ("b", DataType::Utf8)]);
            let new =
                evolve(&old, 1001, &wanted(&[("a", wants.clone()), ("b", DataType::Utf8)]), false);
            assert_eq!(
                (new.widened.len() == 1, new.refused.len() == 1),
                (fits, !fits),
                "{is} {wants}"
            );
            assert_eq!(ids(&new.schema), ids(&old));
            assert_eq!(check(&old, 1001, &new.schema, false).is_ok(), fits);
        }
    }

    #[test]
    fn nanosecond_marts_can_migrate_to_microseconds() {
        let timestamp = |unit| DataType::Timestamp(unit, None);
        assert!(widens(&timestamp(TimeUnit::Nanosecond), &timestamp(TimeUnit::Microsecond)));
        assert!(!widened_at_2(&timestamp(TimeUnit::Nanosecond), &timestamp(TimeUnit::Microsecond)));
        assert!(!widens(&timestamp(TimeUnit::Microsecond), &timestamp(TimeUnit::Nanosecond)));
    }
}
