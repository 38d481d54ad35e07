//! Widens stored columns until later values fit, to text if necessary. Pinning the changed pack
//! rebuilds the table from Bronze, which restores the original text of the earlier values.

use std::sync::Arc;

use chrono::NaiveDate;
use lakewright_connector::DeclaredType;
use lakewright_storage::pack::draft::{ColumnDraft, EntityDraft};
use lakewright_storage::pack::origin::UNIT_PREFIX;
use lakewright_storage::pack::{
    Entity, FORMAT_SEPARATOR, FieldDef, FieldSource, FieldType, Format, ISO_FORMAT,
    NANOSECOND_FORMAT, OnError, TypeOrigin, VersionType,
};

use super::column::{Column, Origin};
use super::field::Field;
use super::guess::{guess, numeric_loss};
use super::kind::{FLOAT_DIGITS, Kind};
use super::matching::field_of;
use super::numeric_size::Size;
use crate::packs::infer::{Table, entities};
use crate::pipeline::values::lenient::{self, LenientValue};
use crate::pipeline::values::parse;
use crate::pipeline::values::typed::canonicalize;

/// A day in microseconds: more than any time zone offset, less than a swapped day and month.
const DAY: u64 = 86_400_000_000;

/// A new column with more distinct words than this is ordinary text.
const MAX_PLACEHOLDERS: usize = 3;

/// The type that a column needs, if it has to change, or else a value that it would misread.
type Widening = Result<Option<Kind>, String>;

/// What a column needs for a field's values.
struct Change<'a> {
    def: &'a FieldDef,
    kind: Option<Kind>,
    format: Option<String>,
    unit: Option<String>,
}

impl Change<'_> {
    fn apply(&self, column: &mut ColumnDraft) {
        if let Some(kind) = self.kind {
            entities::set_kind(column, self.def, kind);
            // Nobody chose text, so a replacement may restore the type.
            if matches!(kind, Kind::Text | Kind::Json) && self.def.origin == TypeOrigin::Declared {
                column.typed.origin = TypeOrigin::Inferred;
            }
        }
        if let Some(format) = &self.format {
            column.typed.format = Some(format.clone());
        }
        if let Some(unit) = &self.unit {
            column.typed.unit = Some(unit.clone());
            if self.def.description.is_empty() {
                column.description = Some(format!("{UNIT_PREFIX}{unit}"));
            }
        }
    }

    fn notices(&self) -> impl Iterator<Item = String> + use<> {
        let name = &self.def.name;
        let kind = self.kind.map(|kind| format!("widened {name} to {kind}"));
        let has_dates = (self.def.kind, self.kind) == (FieldType::Date, Some(Kind::Timestamp));
        let dates = has_dates.then(|| {
            format!(
                "in {name}, every value at midnight UTC counts as a date and keeps its day in all \
                 time zones; if they are instants, set `dates: false` in the pack"
            )
        });
        let format = self.format.as_ref().filter(|all| *all != NANOSECOND_FORMAT);
        let format = format.map(|all| format!("{name} now has the formats {all}"));
        let unit = self.unit.as_ref().map(|unit| {
            let unit = format!("{UNIT_PREFIX}{unit}");
            format!("described {name} as {unit:?}; check that earlier rows have the same currency")
        });
        [kind, dates, format, unit].into_iter().flatten()
    }
}

/// Widens column types in the `draft` of an entity. Returns a notice per affected column.
///
/// # Errors
/// Fails if a column would read the new values as different ones. The error has the fault and
/// the remedy for a load.
pub fn widen_columns(
    draft: &mut EntityDraft,
    table: &Table,
    entity: &Entity,
) -> Result<Vec<String>, (String, &'static str)> {
    let is_top_level =
        |def: &FieldDef| matches!(&def.source, FieldSource::Path(path, _) if path.0.len() == 1);
    widen_matching(draft, table, entity, &|def| {
        field_of(def, table, entity).filter(|_| is_top_level(def))
    })
}

/// Like [`widen_columns`], for the columns to which `source` gives a field of the table.
pub fn widen_matching<'a>(
    draft: &mut EntityDraft,
    table: &'a Table,
    entity: &Entity,
    source: &dyn Fn(&FieldDef) -> Option<&'a Field>,
) -> Result<Vec<String>, (String, &'static str)> {
    let mut changes = Vec::new();
    let mut needs_nanoseconds = false;
    for def in entity.fields() {
        let FieldSource::Path(path, transform) = &def.source else { continue };
        let Some(field) = source(def) else { continue };
        let converts =
            transform.map.is_some() || transform.format.as_ref().is_some_and(Format::is_conversion);
        if field.nulls >= table.records || converts {
            continue;
        }
        let mismatch = |value: &str| {
            let fault = format!(
                "table {} expects a different format for column {} than these files use (for \
                 example, {value:?})",
                table.name, def.name
            );
            (fault, "use the format of the earlier files, or choose another table")
        };
        let kind = match table.is_typed {
            true => super::arrow::wider(def, field)
                .map_err(|fault| (fault, "convert them to the column's type"))?,
            false => wider(def, transform.format.as_ref(), field).map_err(|v| mismatch(&v))?,
        };
        let is_untyped = matches!(kind, Some(Kind::Text | Kind::Json));
        // A type that rejects invalid records was chosen by the user.
        if is_untyped && def.on_error == OnError::Reject && def.kind != FieldType::Text {
            continue;
        }
        if def.on_error == OnError::Round && matches!(kind, Some(Kind::Decimal(..))) {
            continue;
        }
        // Without its format, a rebuild could not order the earlier records.
        let is_version = entity.version().is_some_and(|(version, _)| version == path);
        if is_untyped && is_version && transform.format.is_some() {
            return Err(mismatch(&field.example));
        }
        if def.origin == TypeOrigin::Written || def.origin == TypeOrigin::Fixed && kind.is_some() {
            continue;
        }
        needs_nanoseconds |= is_version
            && field.has_nanoseconds()
            && entity.older().or(entity.then()).is_none()
            && matches!(entity.version(), Some((_, VersionType::Timestamp)));
        let padded = field.format.clone().filter(|new| is_untyped && new == NANOSECOND_FORMAT);
        let is_number = def.kind == FieldType::Float || Size::of_type(def.kind).is_some();
        let lacks_unit = is_number
            && !is_untyped
            && def.unit.is_none()
            && (def.description.is_empty() || entity.is_inferred());
        changes.push(Change {
            def,
            kind,
            format: more_formats(def, transform.format.as_ref(), field)
                .filter(|_| !is_untyped)
                .or(padded),
            unit: field.unit().filter(|_| lacks_unit).map(str::to_owned),
        });
    }
    let mut notices: Vec<String> = changes.iter().flat_map(Change::notices).collect();
    notices.extend(needs_nanoseconds.then(|| "widened the version to nanoseconds".to_owned()));
    if notices.is_empty() {
        return Ok(notices);
    }
    if let Some(version) = draft.version.as_mut().filter(|_| needs_nanoseconds) {
        entities::NANOSECOND_VERSION.clone_into(&mut version.kind);
    }
    for change in &changes {
        draft.edit_column(&change.def.name, |column| change.apply(column));
    }
    Ok(notices)
}

impl Field {
    /// Returns whether the records reveal a type, which an empty column does not.
    pub fn has_type(&self) -> bool {
        self.column.values > self.column.markers || !self.column.declared.is_empty()
    }

    /// Infers the field again from the sampled values that `keeps` accepts.
    pub fn restricted(&self, keeps: impl Fn(&String) -> bool) -> Self {
        let mut column = Column::new(&self.column.name);
        column.is_from_sheet = self.column.is_from_sheet;
        column.shows_comma = self.column.shows_comma;
        for (origin, text) in self.column.samples.iter().filter(|(_, text)| keeps(text)) {
            column.take(*origin, text);
        }
        let guessed = guess(&column, self.hints);
        let kind = guessed.kind;
        let format = guessed.format.map(str::to_owned);
        let example = column.example.clone();
        Self { kind, format, example, column: Arc::new(column), remark: None, ..self.clone() }
    }

    /// Returns the sampled values that do not fit a column, each with the type that it needs.
    pub fn misfits(&self, def: &FieldDef) -> Vec<(String, Kind)> {
        let FieldSource::Path(_, transform) = &def.source else { return Vec::new() };
        let needs = |field: &Self| wider(def, transform.format.as_ref(), field).ok().flatten();
        let texts = self.column.samples.iter().map(|(_, text)| text);
        let of =
            |text: &String| Some((text.clone(), needs(&self.restricted(|sample| sample == text))?));
        needs(self).map(|_| texts.filter_map(of).collect()).unwrap_or_default()
    }

    /// Returns whether a typed column could hold the values only as text, or would misread them.
    pub fn needs_other_type(&self, def: &FieldDef) -> bool {
        let FieldSource::Path(_, transform) = &def.source else { return false };
        let widening = wider(def, transform.format.as_ref(), self);
        matches!(widening, Err(_) | Ok(Some(Kind::Text | Kind::Json)))
    }

    /// Returns the field with an `earlier` type if its own may be a narrower form of that.
    pub fn at_least(&self, earlier: Kind) -> Self {
        let kind = match (earlier, self.kind) {
            (Kind::Decimal(..) | Kind::Float, Kind::Int | Kind::Decimal(..)) => earlier,
            (Kind::Timestamp | Kind::LocalTimestamp, Kind::Date) if self.format.is_none() => {
                earlier
            }
            _ => self.kind,
        };
        Self { kind, ..self.clone() }
    }

    /// Returns the type of a text column's `stored` values, if only placeholders keep it from them.
    pub fn type_behind_placeholders(&self, stored: &[String]) -> Option<Kind> {
        let mut column = Column::new(&self.column.name);
        stored.iter().for_each(|text| column.take(Origin::Untyped, text));
        let all = Self { column: Arc::new(column), ..self.clone() }.restricted(|_| true);
        let words = all.placeholders();
        (!words.is_empty()).then(|| all.restricted(|text| !words.contains(text)).kind)
    }

    /// Returns whether no further value can give it a type, or make its words placeholders.
    pub fn stays_text(&self) -> bool {
        self.column.has_all_samples() || self.restricted(|text| !is_word(text)).column.is_text()
    }

    /// Returns the few words, such as `TBD`, that alone keep numbers or dates from having a type.
    pub fn placeholders(&self) -> Vec<String> {
        let texts = self.column.samples.iter().map(|(_, text)| text);
        let words: Vec<String> = texts.filter(|text| is_word(text)).cloned().collect();
        let is_spoiled = self.kind == Kind::Text
            && (self.column.declared.is_empty() || self.column.is_from_sheet)
            && (1..=MAX_PLACEHOLDERS).contains(&words.len())
            && self.restricted(|text| !is_word(text)).kind != Kind::Text;
        if is_spoiled { words } else { Vec::new() }
    }
}

fn is_word(text: &str) -> bool {
    !text.contains(|c: char| c.is_ascii_digit())
}

fn instant(text: &str, format: Option<&Format>) -> Option<i64> {
    parse::timestamp(&canonicalize(format, text).ok()?).ok()?
}

/// Returns a date column's formats followed by that of the field, if it needs this one too.
fn more_formats(def: &FieldDef, old: Option<&Format>, field: &Field) -> Option<String> {
    let is_needed = field.may_add_format
        && def.origin != TypeOrigin::Written
        && matches!(def.kind, FieldType::Date | FieldType::Timestamp | FieldType::LocalTimestamp)
        && field.kind.has_date()
        && field.column.samples.iter().any(|(_, text)| instant(text, old).is_none());
    let [stored, new] = [&def.format, &field.format].map(|f| f.as_deref().unwrap_or(ISO_FORMAT));
    let mut all: Vec<&str> = stored.split(FORMAT_SEPARATOR).collect();
    for format in [new].into_iter().chain(field.column.times.is_mixed().then_some(ISO_FORMAT)) {
        if !all.contains(&format) {
            all.push(format);
        }
    }
    Some(all.join(FORMAT_SEPARATOR)).filter(|all| is_needed && all != stored)
}

fn wider(def: &FieldDef, format: Option<&Format>, field: &Field) -> Widening {
    let column = &field.column;
    let is_stated_text = column.declared.contains(&DeclaredType::Text) && !column.is_from_sheet;
    match def.kind {
        FieldType::Json | FieldType::TextList | FieldType::List(_) => Ok(None),
        _ if format.is_some_and(Format::is_conversion) => Ok(None),
        _ if column.has_nested => Ok(Some(Kind::Json)),
        FieldType::Text => Ok(None),
        FieldType::Time | FieldType::Interval => {
            let fits = column.samples.iter().all(|(_, text)| match def.kind {
                FieldType::Time => parse::time(text).is_ok(),
                _ => parse::interval(text).is_ok(),
            });
            Ok((!fits).then_some(Kind::Text))
        }
        _ if is_stated_text => Ok(Some(Kind::Text)),
        FieldType::Bool => {
            let reads =
                |text: &str| parse::boolean(text).is_ok() || lenient::boolean(text).is_some();
            let fits = field.kind == Kind::Bool
                || column.markers == 0 && column.samples.iter().all(|(_, text)| reads(text));
            Ok((!fits).then_some(Kind::Text))
        }
        FieldType::Int | FieldType::Decimal { .. } if column.has_non_finite => {
            let is_short =
                matches!(def.kind, FieldType::Decimal { precision: ..=FLOAT_DIGITS, .. });
            let fits = column.numbers.reading(field.hints.points).is_some_and(|all| all.fits_float);
            Ok(Some(if is_short && fits { Kind::Float } else { Kind::Text }))
        }
        _ if column.markers == column.values => Ok(None),
        FieldType::Date | FieldType::Timestamp | FieldType::LocalTimestamp => {
            wider_time(def, format, field)
        }
        FieldType::Int | FieldType::Float | FieldType::Decimal { .. } => {
            wider_number(def, format, field)
        }
    }
}

fn wider_time(def: &FieldDef, old: Option<&Format>, field: &Field) -> Widening {
    let more = more_formats(def, old, field);
    let more = more.and_then(|all| Format::new(Some(&all), None, def.kind).ok());
    let old = more.as_ref().or(old);
    let column = &field.column;
    let texts = || column.samples.iter().map(|(_, text)| text.as_str());
    if let Some(pattern) = field.format.as_ref().filter(|_| field.kind.has_date()) {
        let new = Format::new(Some(pattern), None, FieldType::Timestamp).ok();
        // Add a synthetic date in case no sample can be read both ways.
        let noon = NaiveDate::from_ymd_opt(2026, 3, 4).and_then(|day| day.and_hms_opt(12, 0, 0));
        let synthetic = noon.map(|noon| noon.format(pattern).to_string());
        for text in column.samples.iter().map(|(_, text)| text).chain(&synthetic) {
            let both = instant(text, old).zip(instant(text, new.as_ref()));
            if both.is_some_and(|(read, meant)| read.abs_diff(meant) >= DAY) {
                return Err(text.to_owned());
            }
        }
    }
    // A local time has no place for an offset, and Unix time is an instant too.
    let loses_zone = def.kind == FieldType::LocalTimestamp
        && (column.times.has_offset || field.kind == Kind::Timestamp)
        && def.origin == TypeOrigin::Inferred;
    let is_mixed = def.kind == FieldType::Date && column.times.loss().is_some();
    let is_changed = column.times.has_nanoseconds || loses_zone || is_mixed;
    if is_changed || texts().any(|text| instant(text, old).is_none()) {
        return Ok(Some(Kind::Text));
    }
    let is_date = |text: &str| canonicalize(old, text).is_ok_and(|day| parse::date(&day).is_ok());
    // A format that the column has already may discard the time on purpose.
    let has_time = field.kind.is_timestamp() && (old.is_none() || more.is_some());
    let needs_time = def.kind == FieldType::Date && (has_time || !texts().all(is_date));
    let is_local = field.kind == Kind::LocalTimestamp || column.times.has_local;
    Ok(needs_time.then_some(if is_local { Kind::LocalTimestamp } else { Kind::Timestamp }))
}

fn wider_number(def: &FieldDef, old: Option<&Format>, field: &Field) -> Widening {
    let column = &field.column;
    let is_other_unit = match (def.unit.as_deref(), column.numbers.unit()) {
        (Some(stored), Some(new)) => stored != new,
        (Some(stored), None) => stored == "%",
        // Older packs record no unit, but values with a unit always had a format.
        (None, new) => new == Some("%") && old.is_none(),
    };
    let may_be_list = def.kind == FieldType::Int && old.is_none() && column.lone_comma().is_some();
    let is_lossless = !is_other_unit && !may_be_list && numeric_loss(column).is_none();
    let Some(reading) = column.numbers.reading(field.hints.points).filter(|_| is_lossless) else {
        return Ok(Some(Kind::Text));
    };
    let stays_int = def.kind == FieldType::Int && reading.fits_int;
    for (_, text) in column.samples.iter().filter(|(origin, _)| *origin != Origin::Literal) {
        match number(text, old, stays_int) {
            read if read == number(text, reading.format.as_ref(), false) => {}
            None => return Ok(Some(Kind::Text)),
            Some(_) => return Err(text.clone()),
        }
    }
    let Some(has) = Size::of_type(def.kind) else {
        return Ok((!reading.fits_float).then_some(Kind::Text));
    };
    let is_amount = column.has_untyped && has.places.max(reading.rounded.places) == 2;
    let needs = if is_amount { reading.rounded } else { reading.size };
    let fits = stays_int || has.max(needs) == has;
    Ok((!fits).then(|| needs.widen(def.kind).unwrap_or(Kind::Text)))
}

fn number(text: &str, format: Option<&Format>, is_whole: bool) -> Option<f64> {
    let text = canonicalize(format, text).ok()?;
    parse::float(&text).unwrap_or_else(|_| match lenient::number(&text, is_whole)? {
        LenientValue::Canonical(text) => parse::float(&text).ok()?,
        _ => None,
    })
}
