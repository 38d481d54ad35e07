//! Validates an entity's rules.

use lakewright_proto::duration::parse_duration;
use regex::bytes::Regex;

use super::entity::*;
use super::format::numbers::scaled;
use super::load::Validator;
use super::load::raw::{RawField, RawRule};
use super::types::field_type;

impl Validator<'_> {
    /// Validates a rule against the entity's columns.
    pub(super) fn rule(&mut self, r: &RawRule, fields: &[RawField]) -> Option<Rule> {
        let kind = match r.kind.as_str() {
            "schema" => RuleKind::Schema,
            "format" => RuleKind::Format,
            "business" => RuleKind::Business,
            "freshness" => RuleKind::Freshness,
            other => {
                self.error(
                    "type:",
                    format!(
                        "unknown rule type {other:?}; use schema, format, business or freshness"
                    ),
                );
                return None;
            }
        };
        let mut index = |name: &str| {
            let position = fields.iter().position(|f| f.name == name);
            if position.is_none() {
                self.error(name, format!("rule {:?} references unknown column {name:?}", r.name));
            }
            if position.is_some_and(|i| fields[i].lookup.is_some()) {
                // Rules see one record, but lookup values change independently of it.
                self.error(
                    name,
                    format!("rule {:?} cannot reference lookup column {name:?}", r.name),
                );
            }
            position
        };
        let check = match (kind, &r.required, &r.matches, &r.field, &r.is, &r.max_age) {
            (RuleKind::Schema, Some(required), None, None, None, None) if r.path.is_none() => {
                // Resolve all columns first, so that every missing one is reported.
                let positions: Vec<Option<usize>> = required.iter().map(|n| index(n)).collect();
                RuleCheck::Required(positions.into_iter().collect::<Option<_>>()?)
            }
            (RuleKind::Schema, None, None, currency, Some(is), None)
                if (is == "in_currency" || is == "absent" && currency.is_none())
                    && r.path.is_some()
                    && r.says.is_some() =>
            {
                let currency = match currency {
                    Some(name) => Some(index(name)?),
                    None => None,
                };
                let path = self.path(r.path.as_deref().unwrap_or_default())?;
                if self.as_read(&path).is_list() {
                    self.error(
                        "path:",
                        format!("rule {:?} requires a path to a single value, not a list", r.name),
                    );
                    return None;
                }
                let says = r.says.clone().unwrap_or_default();
                match is.as_str() {
                    "absent" => RuleCheck::Absent(path, says),
                    _ => RuleCheck::InCurrency(path, currency, says),
                }
            }
            (RuleKind::Format, None, Some(pattern), None, None, None) => {
                let path = self.path(r.path.as_deref().unwrap_or_default())?;
                // The pattern must match the whole string.
                match Regex::new(&format!("^(?:{pattern})$")) {
                    Ok(regex) => RuleCheck::Matches(path, regex),
                    Err(e) => {
                        let why = e.to_string();
                        let why =
                            why.lines().last().unwrap_or_default().trim_start_matches("error: ");
                        self.error(
                            "matches:",
                            format!("the pattern of rule {:?} does not compile: {why}", r.name),
                        );
                        return None;
                    }
                }
            }
            (RuleKind::Business, None, None, Some(field), Some(is), None) if r.path.is_none() => {
                let field = index(field)?;
                let scale = match field_type(&fields[field].kind) {
                    Some(FieldType::Decimal { scale, .. }) => scale,
                    Some(FieldType::Float) => FLOAT_RULE_SCALE,
                    Some(FieldType::Int) => 0,
                    _ if is == "not null" => 0,
                    _ => {
                        self.error(
                            "field:",
                            format!(
                                "rule {:?} compares non-numeric column {:?}",
                                r.name, fields[field].name
                            ),
                        );
                        return None;
                    }
                };
                let Some(comparison) = comparison(is, scale) else {
                    self.error(
                        "is:",
                        format!(
                            "invalid comparison {is:?}; use one of: > n, >= n, < n, <= n, != n, \
                             not null"
                        ),
                    );
                    return None;
                };
                RuleCheck::Compare(field, comparison)
            }
            (RuleKind::Freshness, None, None, None, None, Some(age)) if r.path.is_none() => {
                let micros = parse_duration(age).ok().map(|age| age.as_micros());
                match micros.and_then(|us| i64::try_from(us).ok()).filter(|us| *us > 0) {
                    Some(us) => RuleCheck::MaxAge(us),
                    None => {
                        self.error(
                            "max_age:",
                            format!("invalid duration {age:?}; examples: 30m, 24h, 7d"),
                        );
                        return None;
                    }
                }
            }
            _ => {
                let kinds = "schema takes `required`, or `path`, `is: absent` and `says`; format takes \
                     `path` and `matches`; business takes `field` and `is`; freshness takes \
                     `max_age`";
                self.error(
                    "name:",
                    format!("rule {:?} has the wrong keys for its type: {kinds}", r.name),
                );
                return None;
            }
        };
        if r.says.is_some() && !matches!(check, RuleCheck::Absent(..) | RuleCheck::InCurrency(..)) {
            self.error(
                "says:",
                format!("rule {:?}: `says` requires `is: absent` or `is: in_currency`", r.name),
            );
        }
        Some(Rule { name: r.name.clone(), kind, check })
    }
}

fn comparison(text: &str, scale: i8) -> Option<Comparison> {
    if text == "not null" {
        return Some(Comparison::Present);
    }
    let (op, number) = text.split_once(' ')?;
    let n = scaled(number.trim(), scale as u32)?;
    Some(match op {
        ">" => Comparison::Above(n),
        ">=" => Comparison::AtLeast(n),
        "<" => Comparison::Below(n),
        "<=" => Comparison::AtMost(n),
        "!=" => Comparison::Not(n),
        _ => return None,
    })
}
