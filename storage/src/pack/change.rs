//! Compares two versions of an entity.

use std::collections::BTreeSet;

use super::entity::{
    Entity, FieldDef, FieldSource, FieldType, KeyScope, OnError, Rule, RuleCheck, RuleKind,
};

/// The differences between two versions of an entity.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EntityChange {
    /// New columns, excluding lookup columns.
    pub added: Vec<String>,
    /// Columns whose definition changed.
    pub changed: Vec<String>,
    /// Other changed settings that affect the resulting rows.
    pub other: Vec<String>,
    /// Added (`+`), removed (`-`) and changed (`~`) rules.
    pub rules: Vec<String>,
    /// Reasons why the change is not allowed.
    pub refused: Vec<String>,
}

impl EntityChange {
    /// Compares `old` with `new`.
    pub fn between(old: &Entity, new: &Entity) -> Self {
        let mut me = Self::default();
        for field in new.fields().iter().filter(|f| !matches!(f.source, FieldSource::Lookup(..))) {
            match old.fields().iter().find(|f| f.name == field.name) {
                None => me.added.push(field.name.clone()),
                Some(was) if field_signature(old, was) != field_signature(new, field) => {
                    me.changed.push(field.name.clone())
                }
                Some(_) => {}
            }
        }
        let is_same_key = identity(old) == identity(new);
        // A child's key is checked with its parent.
        let parents = old.list().zip(new.list()).map(|(old, new)| (&old.parent, &new.parent));
        let is_allowed = old.list().map(|list| &list.each) == new.list().map(|list| &list.each)
            && (parents.is_some() || keeps_keys(old, new) || old.is_rekeyed() || new.is_rekeyed());
        if !is_same_key && !is_allowed {
            me.refused.push(format!(
                "cannot change the key from {} to {}: every row would get a new identity; \
                 give the entity another name and table",
                identity(old),
                identity(new)
            ));
        }
        // Removing a column needs no rebuild, unless it gave the key its type.
        let is_rebuilt = !(is_same_key && me.added.is_empty() && me.changed.is_empty());
        let mut other = |what: &str, same: bool| {
            if !same {
                me.other.push(what.to_owned());
            }
        };
        let is_read_alike =
            old.is_rekeyed() == new.is_rekeyed() && old.key_repair() == new.key_repair();
        other("key", is_same_key && is_read_alike || !is_allowed);
        other("key type", is_rebuilt || old.key_types() == new.key_types());
        other("version", format!("{:?}", old.version()) == format!("{:?}", new.version()));
        other(
            "version of those without one",
            old.older() == new.older() && old.is_version_optional() == new.is_version_optional(),
        );
        other("order within a version", old.then() == new.then());
        other("versions", old.keeps_versions() || !new.keeps_versions());
        other("operation", format!("{:?}", old.operation()) == format!("{:?}", new.operation()));
        other("only", format!("{:?}", old.only()) == format!("{:?}", new.only()));
        other("streams", BTreeSet::from_iter(old.streams()) == BTreeSet::from_iter(new.streams()));
        other("partition", old.partition() == new.partition());
        other("parent", parents.is_none_or(|(old, new)| accepts_alike(old, new)));
        let converts = new.fields().iter().any(|f| matches!(f.source, FieldSource::FirstOf(_)));
        let removed: Vec<&str> = old
            .rates()
            .keys()
            .filter(|c| !new.rates().contains_key(*c))
            .map(String::as_str)
            .collect();
        if converts && !removed.is_empty() {
            me.other.push(format!("rates (removed: {})", removed.join(", ")));
        }
        let find = |e: &Entity, name: &str| {
            e.rules().iter().find(|r| r.name == name).map(|r| rule_signature(e, r))
        };
        for rule in new.rules() {
            match find(old, &rule.name) {
                None => me.rules.push(format!("+{}", rule.name)),
                Some(was) if was != rule_signature(new, rule) => {
                    me.rules.push(format!("~{}", rule.name))
                }
                Some(_) => {}
            }
        }
        me.rules.extend(
            old.rules()
                .iter()
                .filter(|r| find(new, &r.name).is_none())
                .map(|r| format!("-{}", r.name)),
        );
        me
    }

    /// Returns the reason to rebuild the table from Bronze, if there is one.
    pub fn reason(&self) -> Option<String> {
        let part = |what: &str, list: &[String]| {
            (!list.is_empty()).then(|| format!("{what} {}", list.join(", ")))
        };
        let parts = [
            part("new:", &self.added),
            part("changed:", &self.changed),
            part("other", &self.other),
            part("rules:", &self.rules),
        ];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        (!parts.is_empty()).then(|| parts.join("; "))
    }
}

/// Returns whether existing records keep their keys, which holds if one version only appends
/// fallback paths to the other. The scope must be identical, because a record without a scope uses
/// the connector's.
fn keeps_keys(old: &Entity, new: &Entity) -> bool {
    let scope = |e: &Entity| match e.scope() {
        KeyScope::Path(scope) => Some(scope.clone()),
        KeyScope::Connector => None,
    };
    scope(old) == scope(new)
        && old.key_and().len() == new.key_and().len()
        && std::iter::once((old.key(), new.key()))
            .chain(old.key_and().iter().zip(new.key_and()))
            .flat_map(|(old, new)| old.alternatives().zip(new.alternatives()))
            .all(|(old, new)| old.0 == new.0)
}

/// Returns whether two versions of a parent accept the same records under the same keys, so that
/// its children need no rebuild when it has one.
fn accepts_alike(old: &Entity, new: &Entity) -> bool {
    let has_rules = [old, new].iter().flat_map(|e| e.rules()).any(|r| r.kind == RuleKind::Schema);
    let may_reject = |field: &&FieldDef| {
        has_rules
            || field.on_error == OnError::Reject
                && !matches!(field.kind, FieldType::Text | FieldType::Json)
    };
    let checks = |entity: &Entity| -> BTreeSet<String> {
        entity.fields().iter().filter(may_reject).map(|f| field_signature(entity, f)).collect()
    };
    let schema_rules = |entity: &Entity| -> BTreeSet<String> {
        let rules = entity.rules().iter().filter(|rule| rule.kind == RuleKind::Schema);
        rules.map(|rule| rule_signature(entity, rule)).collect()
    };
    old.name() == new.name()
        && old.key_types() == new.key_types()
        && checks(old) == checks(new)
        && schema_rules(old) == schema_rules(new)
        && EntityChange::between(old, new).other.is_empty()
}

/// Describes the entity's key and scope.
fn identity(entity: &Entity) -> String {
    let list_path = entity.list().map(|list| &list.each);
    let all: Vec<String> = entity.key_paths().chain(list_path).map(ToString::to_string).collect();
    match entity.scope() {
        KeyScope::Path(scope) => format!("{} within {scope}", all.join(" and ")),
        KeyScope::Connector => all.join(" and "),
    }
}

/// Describes a rule independently of column positions.
fn rule_signature(entity: &Entity, rule: &Rule) -> String {
    let name = |i: usize| entity.fields().get(i).map_or("?", |f| f.name.as_str());
    let check = match &rule.check {
        RuleCheck::Required(columns) => {
            format!("{:?}", columns.iter().map(|i| name(*i)).collect::<Vec<_>>())
        }
        RuleCheck::Compare(column, comparison) => format!("{} {comparison:?}", name(*column)),
        RuleCheck::InCurrency(path, column, says) => {
            format!("{path} in {:?}: {says}", column.map(name))
        }
        other => format!("{other:?}"),
    };
    format!("{:?} {check}", rule.kind)
}

/// Describes a column's definition independently of column positions.
fn field_signature(entity: &Entity, field: &FieldDef) -> String {
    let source = match &field.source {
        FieldSource::FirstOf(sum) => {
            let name = |i: usize| entity.fields().get(i).map_or("?", |f| f.name.as_str());
            let choices: Vec<String> = sum
                .choices
                .iter()
                .map(|c| {
                    let times =
                        c.times.as_ref().map(|t| format!("{} or {}", name(t.field), t.default));
                    format!("{} {:?} {:?}", name(c.field), times, c.currency.map(name))
                })
                .collect();
            format!("{choices:?} {:?} {:?}", sum.rates_at.map(name), entity.rates())
        }
        other => format!("{other:?}"),
    };
    format!(
        "{:?} {source} {:?} {} {}",
        field.kind,
        field.on_error,
        field.payload,
        field.strips_padding() || field.keeps_whitespace()
    )
}

#[cfg(test)]
mod tests {
    //! Tests of entity comparison.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::EntityChange;
    use crate::pack::Pack;

    const AWS: &str = include_str!("../../../packs/aws-partner/entities.yaml");

    fn pack(text: &str) -> Pack {
        Pack::parse(&[("entities.yaml".to_owned(), text.as_bytes().to_vec())]).unwrap()
    }

    fn change(edit: impl Fn(String) -> String) -> EntityChange {
        EntityChange::between(&pack(AWS).entities()[0], &pack(&edit(AWS.to_owned())).entities()[0])
    }

    fn replace(from: &'static str, to: &'static str) -> impl Fn(String) -> String {
        move |text| {
            assert!(text.contains(from), "{from}");
            text.replacen(from, to, 1)
        }
    }

    const REGION: &str = "      - {name: duns,";

    #[test]
    fn descriptions_and_column_order_are_ignored() {
        assert_eq!(change(|t| t), EntityChange::default());
        assert_eq!(
            change(replace("the id in the partner's CRM", "another text")),
            EntityChange::default()
        );
        // Inserting a column shifts the indexes that `first_of` refers to.
        let added = change(replace(
            "      - {name: id, type: uuid",
            "      - {name: first, type: string, from: $.First}\n      - {name: id, type: uuid",
        ));
        assert_eq!((added.added, added.changed), (vec!["first".to_owned()], vec![]));
    }

    #[test]
    fn distinguishes_added_from_changed_columns() {
        let new = change(replace(
            REGION,
            "      - {name: fax, type: string, from: $.Customer.Fax}\n      - {name: duns,",
        ));
        assert_eq!(new.reason().unwrap(), "new: fax");
        let other = change(replace("from: $.Customer.Account.Duns", "from: $.Customer.Duns"));
        assert_eq!(other.reason().unwrap(), "changed: duns");
        // A new exchange rate changes the converted column.
        let rate = change(replace("rate: \"1\"", "rate: \"2\""));
        assert_eq!(rate.changed, ["expected_revenue_usd"]);
        let removed = change(replace("  USD:", "  CHF:"));
        assert_eq!(
            removed.reason().unwrap(),
            "changed: expected_revenue_usd; other rates (removed: USD)"
        );
    }

    #[test]
    fn key_changes_are_rejected_and_rule_changes_need_a_rebuild() {
        let key = change(replace(
            "key: {path: $.Id, scope: $.Catalog}",
            "key: {path: $.Arn, scope: $.Catalog}",
        ));
        assert!(key.refused[0].contains("another name and table"), "{:?}", key.refused);
        let rule = change(replace(
            "      - {name: spend_not_negative,",
            "      - {name: cheap, type: business, field: contract_months, is: \"< 99\"}\n      - {name: spend_not_negative,",
        ));
        assert_eq!(rule.reason().unwrap(), "rules: +cheap");
        let changed = change(replace(
            "field: expected_spend_amount, is: \">= 0\"",
            "field: expected_spend_amount, is: \"> 0\"",
        ));
        assert_eq!(changed.rules, ["~spend_not_negative"]);
        let scope = change(replace("key: {path: $.Id, scope: $.Catalog}", "key: {path: $.Id}"));
        assert!(
            scope.refused[0].contains("from $.Id within $.Catalog to $.Id:"),
            "{:?}",
            scope.refused
        );
        assert_eq!(
            change(replace("partition: $.CreatedDate", "partition: $.LastModifiedDate")).other,
            ["partition"]
        );
        assert_eq!(change(replace("absent: [absent]", "absent: [missing]")).other, ["operation"]);
    }

    #[test]
    fn trailing_key_fallbacks_can_be_added_and_removed() {
        let key = |from: &'static str, to: &'static str| {
            let with = |key: &str| {
                AWS.replacen(
                    "key: {path: $.Id, scope: $.Catalog}",
                    &format!("key: {{path: {key:?}, scope: $.Catalog}}"),
                    1,
                )
            };
            EntityChange::between(&pack(&with(from)).entities()[0], &pack(&with(to)).entities()[0])
        };
        // Existing keys are unchanged, and a rebuild adds the records that had no key.
        for (from, to) in [
            ("$.Id", "$.Id | $.Arn"),
            ("$.Id | $.Arn", "$.Id | $.Arn | $.Name"),
            ("$.Id | $.Arn", "$.Id"),
        ] {
            let change = key(from, to);
            assert_eq!(
                (change.refused, change.other),
                (vec![], vec!["key".to_owned()]),
                "{from} to {to}"
            );
        }
        // Replacing a path changes the key of some records.
        for (from, to) in
            [("$.Id", "$.Arn | $.Id"), ("$.Id | $.Arn", "$.Id | $.Name"), ("$.Id | $.Arn", "$.Arn")]
        {
            let change = key(from, to);
            assert!(
                change.refused[0].contains(&format!("{from} within $.Catalog to {to} within")),
                "{from} to {to}: {change:?}"
            );
            assert!(change.other.is_empty());
        }
        assert_eq!(key("$.Id", "$.Id"), EntityChange::default());
        // A fallback scope would change the identity of rows that use the connector's scope.
        let scope = change(replace("scope: $.Catalog}", "scope: $.Catalog | $.Name}"));
        assert!(!scope.refused.is_empty() && scope.other.is_empty());
    }
}
