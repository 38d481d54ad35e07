//! Validates an entity's columns.

use lakewright_proto::sql_type::SqlType;

use super::entity::*;
use super::format::Format;
use super::lists::Link;
use super::load::Validator;
use super::load::raw::RawField;
use super::origin::described_unit;
use super::path::Segment;
use super::types::field_type;

impl Validator<'_> {
    /// Validates the column `f`, which is `all[at]`.
    pub(super) fn field(&mut self, at: usize, f: &RawField, all: &[RawField]) -> Option<FieldDef> {
        if !crate::paths::is_identifier(&f.name) {
            self.error(
                "name:",
                format!(
                    "invalid column name {:?}; use up to 63 bytes of lower-case letters, digits \
                     and '_', starting with a letter",
                    f.name
                ),
            );
        }
        if all[..at].iter().any(|o| o.name == f.name) {
            self.error("name:", format!("duplicate column {:?}", f.name));
        }
        let Some(kind) = field_type(&f.kind) else {
            self.error(
                "type:",
                format!(
                    "unknown type {:?}; use one of: string, enum, uuid, jsonb, int64, float64, \
                     bool, date, timestamp, local_timestamp, time, interval, decimal(p,s), \
                     list<string>, list<TYPE>",
                    f.kind
                ),
            );
            return None;
        };
        let on_error = match f.on_error.as_deref() {
            None | Some("reject") => OnError::Reject,
            Some("null_and_flag") => OnError::Flag,
            Some("round_and_flag") => OnError::Round,
            Some(other) => {
                self.error(
                    "on_error:",
                    format!(
                        "on_error must be reject, null_and_flag or round_and_flag, not {other:?}"
                    ),
                );
                return None;
            }
        };
        let source = match (&f.from, &f.first_of) {
            (_, None) if f.lookup.is_some() => self.lookup_source(f)?,
            (_, Some(_)) if f.lookup.is_some() => {
                self.error(
                    "lookup:",
                    format!("column {:?} cannot have both `lookup` and `first_of`", f.name),
                );
                return None;
            }
            (Some(from), None) => self.source(from, kind, f)?,
            (None, Some(_)) if matches!(kind, FieldType::Decimal { .. }) => {
                FieldSource::FirstOf(self.first_of(f, all)?)
            }
            (None, Some(_)) => {
                self.error(
                    "first_of:",
                    format!(
                        "column {:?} uses `first_of`, so its type must be decimal, not {:?}",
                        f.name, f.kind
                    ),
                );
                return None;
            }
            _ => {
                self.error(
                    "name:",
                    format!("column {:?} needs one of `from`, `first_of` and `lookup`", f.name),
                );
                return None;
            }
        };
        Some(FieldDef {
            name: f.name.clone(),
            kind,
            origin: f.origin,
            format: f.format.clone(),
            has_dates: f.dates.filter(|_| kind == FieldType::Timestamp),
            unit: f.unit.clone().or_else(|| described_unit(f.description.as_deref()?)),
            aliases: f.aliases.clone(),
            sql_type: f.sql_type.as_deref().and_then(|name| self.sql_type(name, kind)),
            on_error,
            payload: f.payload || matches!(source, FieldSource::Payload),
            source,
            pii: f.pii || f.personal,
            personal: f.personal,
            enumerated: f.kind == "enum",
            description: f.description.clone().unwrap_or_default(),
            references: f.references.as_deref().and_then(|r| self.reference(r)),
        })
    }

    fn sql_type(&mut self, name: &str, kind: FieldType) -> Option<SqlType> {
        let is_list = kind.is_list();
        let kind = kind.element();
        let sql_type = SqlType::parse(name).filter(|parsed| match parsed {
            SqlType::SmallInt | SqlType::Integer => kind == FieldType::Int,
            SqlType::Numeric => matches!(kind, FieldType::Decimal { .. }),
            SqlType::Real => kind == FieldType::Float,
            SqlType::Char(_) | SqlType::Varchar | SqlType::Uuid => kind == FieldType::Text,
            SqlType::Tid => false,
            SqlType::Enum(_) => kind == FieldType::Text && !is_list,
            SqlType::Json | SqlType::Jsonb => kind == FieldType::Json,
        });
        if SqlType::parse(name).is_none() {
            let why = format!(
                "unknown sql_type {name:?}; use smallint, integer, numeric, real, char(n), \
                 varchar, uuid, enum('a', 'b'), json or jsonb"
            );
            self.error("sql_type:", why);
        }
        // An edit of `type` overrides an inferred `sql_type`.
        sql_type
    }

    /// Parses `table.column`. Existence is checked after all entities are read.
    fn reference(&mut self, text: &str) -> Option<(String, String)> {
        let parts = text.split_once('.').filter(|(t, c)| {
            crate::paths::validate_table(t).is_ok() && !c.is_empty() && !c.contains('.')
        });
        if parts.is_none() {
            self.error("references:", format!("invalid reference {text:?}; expected TABLE.COLUMN"));
        }
        parts.map(|(t, c)| (t.to_owned(), c.to_owned()))
    }

    pub(super) fn source(
        &mut self,
        from: &str,
        kind: FieldType,
        f: &RawField,
    ) -> Option<FieldSource> {
        let transform = Transform {
            format: self.format(f, kind),
            map: f.map.clone(),
            otherwise: f.otherwise.clone(),
            only_mapped: f.only_mapped,
            flag_unknown: f.flag_unknown,
        };
        let transformed = transform.map.is_some() || transform.otherwise.is_some();
        if (f.flag_unknown || f.only_mapped) && f.map.is_none() {
            self.error(
                "name:",
                format!("column {:?}: `flag_unknown` and `only_mapped` require `map`", f.name),
            );
        }
        if transformed
            && (kind.is_list()
                || kind == FieldType::Json
                || from.starts_with("$") && !from.starts_with("$."))
        {
            self.error(
                "from:",
                format!(
                    "column {:?}: `map` and `otherwise` require a path to a scalar value",
                    f.name
                ),
            );
        }
        let (source, fits) = match from {
            "$payload" if self.each.is_some() => {
                self.error("from:", "an entity with a `parent` cannot read $payload");
                return None;
            }
            "$id" => (FieldSource::Id, kind == FieldType::Text),
            "$tenant_id" => (FieldSource::Tenant, kind == FieldType::Text),
            "$payload" => (FieldSource::Payload, matches!(kind, FieldType::Json | FieldType::Text)),
            other => match self.link(other) {
                Some(link @ Link::Position(_)) => (FieldSource::Link(link), kind == FieldType::Int),
                Some(link) => (FieldSource::Link(link), kind == FieldType::Text),
                None => {
                    let path = self.path(other)?;
                    let read = self.as_read(&path);
                    let fits = match kind {
                        FieldType::Json => read.0.iter().all(|s| matches!(s, Segment::Field(_))),
                        _ if kind.is_list() && transform.format.is_none() => read.is_list(),
                        _ => !read.is_list(),
                    };
                    (FieldSource::Path(path, transform), fits)
                }
            },
        };
        if !fits {
            let hint = match kind {
                _ if matches!(source, FieldSource::Link(_)) => {
                    "use int64 for $position and string for $parent_key"
                }
                _ if kind.is_list() => {
                    "a list requires a path with [*] or `format: '{a,b}'`, but not both"
                }
                FieldType::Json => "jsonb requires $payload or a path without list selectors",
                _ => {
                    "use list<string> for a path with [*], uuid for $id and $tenant_id, and jsonb \
                     for $payload"
                }
            };
            self.error("from:", format!("{from:?} is incompatible with type {:?}; {hint}", f.kind));
            return None;
        }
        Some(source)
    }

    fn format(&mut self, f: &RawField, kind: FieldType) -> Option<Format> {
        let format = f.format.as_deref();
        let zone = f.zone.as_deref();
        format.or(zone)?;
        let near = if format.is_some() { "format:" } else { "zone:" };
        Format::new(format, zone, kind)
            .map_err(|e| self.error(near, format!("column {:?}: {e}", f.name)))
            .ok()
    }

    fn first_of(&mut self, f: &RawField, all: &[RawField]) -> Option<FirstOf> {
        let mut index = |name: &str, fits: fn(FieldType) -> bool, what: &str| {
            // `first_of` cannot be nested: it is computed in one pass, after the plain columns.
            let position = all
                .iter()
                .position(|o| o.name == name && o.first_of.is_none() && o.lookup.is_none());
            let fitting = position.filter(|i| field_type(&all[*i].kind).is_some_and(fits));
            if fitting.is_none() {
                self.error(
                    name,
                    format!(
                        "{name:?}, used by column {:?}, must be {what} column read directly \
                         from the record",
                        f.name
                    ),
                );
            }
            fitting
        };
        let text = |t| t == FieldType::Text;
        let mut choices = Vec::new();
        for c in f.first_of.iter().flatten() {
            let field = index(&c.field, |t| matches!(t, FieldType::Decimal { .. }), "a decimal")?;
            let times = match &c.times {
                Some(t) => Some(Times {
                    field: index(t, |t| t == FieldType::Int, "an int64")?,
                    default: c.times_default.unwrap_or(1),
                }),
                None => None,
            };
            let currency = match c.currency.as_ref().or(f.currency.as_ref()) {
                Some(name) => Some(index(name, text, "a string")?),
                None => None,
            };
            choices.push(Choice { field, times, currency });
        }
        let rates_at = match &f.rates_at {
            Some(d) => Some(index(d, |t| t == FieldType::Date, "a date")?),
            None => None,
        };
        let scale = |kind: &str| match field_type(kind) {
            Some(FieldType::Decimal { scale, .. }) => Some(scale),
            _ => None,
        };
        if choices.iter().any(|c| scale(&all[c.field].kind) != scale(&f.kind)) {
            self.error(
                "first_of:",
                format!("column {:?} and its `first_of` columns must have the same scale", f.name),
            );
            return None;
        }
        Some(FirstOf { choices, rates_at })
    }
}
