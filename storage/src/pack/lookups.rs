//! Validates an entity's lookups.

use super::entity::*;
use super::load::Validator;
use super::load::raw::{RawEntity, RawField, RawLookup, RawPack};
use super::types::field_type;

const SECTION: &str = "lookups";

impl Validator<'_> {
    /// Validates the lookup definitions against the entity's columns.
    pub(super) fn lookups(
        &mut self,
        at: usize,
        raw: &RawEntity,
        fields: &[RawField],
    ) -> Vec<Lookup> {
        let mut out: Vec<Lookup> = Vec::new();
        for (j, value) in raw.lookups.iter().enumerate() {
            self.at = (at, SECTION, j);
            let Some(l) = self.read::<RawLookup>(value) else { continue };
            if l.name.is_empty() || l.name.contains('.') || out.iter().any(|o| o.name == l.name) {
                self.error(
                    "name:",
                    format!("lookup {:?} needs a unique name without dots", l.name),
                );
            }
            if l.steps.is_empty() || l.steps.iter().any(|s| s.on.is_empty()) {
                self.error(
                    "name:",
                    format!(
                        "lookup {:?} needs at least one step, and every step needs a column \
                         in `on`",
                        l.name
                    ),
                );
                continue;
            }
            for join_column in l.steps[0].on.values() {
                let text = |f: &&RawField| {
                    f.name == *join_column
                        && f.lookup.is_none()
                        && field_type(&f.kind) == Some(FieldType::Text)
                };
                if !fields.iter().any(|f| text(&f)) {
                    self.error(join_column, format!("lookup {:?} joins on {join_column:?}, which must be a string column read from \
                     the record", l.name));
                }
            }
            if l.steps.iter().any(|s| s.table == raw.table) {
                self.error(
                    "table:",
                    format!("lookup {:?} cannot reference the entity's own table", l.name),
                );
            }
            let steps = l
                .steps
                .into_iter()
                .map(|s| LookupStep { table: s.table, on: s.on.into_iter().collect() })
                .collect();
            out.push(Lookup { name: l.name, steps, latest: l.latest });
        }
        out
    }

    /// Parses `lookup: NAME.COLUMN`. If `from` is also set, the record's value takes precedence.
    pub(super) fn lookup_source(&mut self, f: &RawField) -> Option<FieldSource> {
        let text = f.lookup.as_deref().unwrap_or_default();
        if f.map.is_some() && f.from.is_none() || f.otherwise.is_some() || f.payload {
            self.error(
                "lookup:",
                format!(
                    "lookup column {:?} cannot use `otherwise` or `payload`, and can use `map` \
                     only with `from`",
                    f.name
                ),
            );
            return None;
        }
        if f.from.as_ref().is_some_and(|from| !from.starts_with("$.")) {
            self.error(
                "from:",
                format!("column {:?} has `lookup`, so `from` must be a path", f.name),
            );
            return None;
        }
        match text.split_once('.').filter(|(l, c)| !l.is_empty() && !c.is_empty()) {
            Some((lookup, column)) => {
                Some(FieldSource::Lookup(lookup.to_owned(), column.to_owned()))
            }
            None => {
                self.error("lookup:", format!("invalid lookup {text:?}; expected LOOKUP.COLUMN"));
                None
            }
        }
    }

    /// Creates the column that stores the record's value for a lookup column. The value is needed
    /// whenever a change in another table refreshes the lookup.
    pub(super) fn of_record(&mut self, f: &RawField, checked: &[FieldDef]) -> Option<FieldDef> {
        let from = f.from.as_ref().filter(|_| f.lookup.is_some())?;
        let column = checked.iter().find(|c| c.name == f.name)?.clone();
        let source = self.source(from, column.kind, f)?;
        // Stored in Silver schemas, so the text must not change.
        let description = format!("{} as the row's own record tells it", f.name);
        Some(FieldDef {
            name: format!("{OF_RECORD}{}", f.name),
            source,
            description,
            references: None,
            ..column
        })
    }

    /// Rejects a lookup that reads another lookup column. This keeps lookups at most one step
    /// behind the records and prevents tables from waiting for each other.
    fn reject_nested_lookup(&mut self, table: &str, column: &FieldDef, at: &str) {
        if matches!(column.source, FieldSource::Lookup(..)) {
            let name = &column.name;
            let why = format!(
                "{table}.{name} is itself a lookup column; reference its source table instead"
            );
            self.error(at, why);
        }
    }

    /// Checks that lookup targets exist, have the right type and are not lookup columns.
    pub(super) fn check_lookup_targets(&mut self, raw: &RawPack, entities: &[Entity]) {
        if entities.len() < raw.entities.len() {
            // An entity failed validation, so references to it would cause spurious errors.
            return;
        }
        let column = |table: &str, name: &str| {
            entities
                .iter()
                .find(|e| e.table == table)
                .and_then(|e| e.fields.iter().find(|f| f.name == name))
        };
        for (i, entity) in entities.iter().enumerate() {
            for (j, lookup) in entity.lookups.iter().enumerate() {
                self.at = (i, SECTION, j);
                for (k, step) in lookup.steps.iter().enumerate() {
                    if entities.iter().all(|e| e.table != step.table) {
                        self.error("table:", format!("the pack has no table {:?}", step.table));
                    } else if step.table != entity.table
                        && depends_on(entities, &step.table, &entity.table, &mut Vec::new())
                    {
                        let entity_table = &entity.table;
                        let other = &step.table;
                        let why = format!(
                            "circular lookup: {other:?} also depends on {entity_table:?}; remove one of \
                             the lookups"
                        );
                        self.error("table:", why);
                    }
                    let before = k.checked_sub(1).map(|k| &lookup.steps[k].table);
                    let joined_columns =
                        step.on.iter().map(|(joined_column, _)| (&step.table, joined_column));
                    let earlier_columns = step.on.iter().filter_map(|(_, earlier_column)| {
                        before.map(|table| (table, earlier_column))
                    });
                    for (table, name) in joined_columns.chain(earlier_columns) {
                        match column(table, name) {
                            Some(f) if f.kind == FieldType::Text => {
                                self.reject_nested_lookup(table, f, name)
                            }
                            _ => self.error(
                                name,
                                format!("the pack has no string column {table}.{name}"),
                            ),
                        }
                    }
                }
                let last = lookup.steps.last().map_or("", |s| s.table.as_str());
                let ordered = |kind| {
                    matches!(
                        kind,
                        FieldType::Timestamp
                            | FieldType::LocalTimestamp
                            | FieldType::Int
                            | FieldType::Date
                    )
                };
                if let Some(latest) = &lookup.latest {
                    match column(last, latest) {
                        Some(f) if ordered(f.kind) => self.reject_nested_lookup(last, f, "latest:"),
                        _ => self.error(
                            "latest:",
                            format!(
                                "the pack has no timestamp, date or int64 column {last}.{latest}"
                            ),
                        ),
                    }
                }
            }
            for (j, field) in entity.fields.iter().enumerate() {
                let FieldSource::Lookup(name, taken) = &field.source else { continue };
                self.at = (i, "fields", j);
                let Some(lookup) = entity.lookups.iter().find(|l| l.name == *name) else {
                    self.error("lookup:", format!("the entity has no lookup {name:?}"));
                    continue;
                };
                let last = lookup.steps.last().map_or("", |s| s.table.as_str());
                match column(last, taken) {
                    Some(f) if f.kind == field.kind && !f.payload && !f.kind.is_list() => {
                        self.reject_nested_lookup(last, f, "lookup:");
                    }
                    _ => self
                        .error("lookup:", format!("the pack has no scalar column {last}.{taken} with the same type as {:?}", field.name)),
                }
            }
        }
    }
}

/// Returns whether one table depends on another through lookups, directly or indirectly.
fn depends_on<'a>(
    entities: &'a [Entity],
    from: &'a str,
    to: &str,
    seen: &mut Vec<&'a str>,
) -> bool {
    if from == to || seen.contains(&from) {
        return from == to;
    }
    seen.push(from);
    let from = entities.iter().filter(|e| e.table == from);
    let mut steps = from.flat_map(|e| &e.lookups).flat_map(|l| &l.steps);
    steps.any(|s| depends_on(entities, &s.table, to, seen))
}

#[cfg(test)]
mod tests {
    //! Tests of lookup validation.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use insta::assert_snapshot;

    use crate::pack::{FieldSource, LookupStep, Pack, PackFaults};

    const ORDERS: &str = r#"
pack: shop
entities:
  - name: Customer
    table: customer
    streams: [customers]
    key: {path: $.id}
    fields:
      - {name: customer_no, type: string, from: $.id}
      - {name: region_no, type: string, from: $.region}
      - {name: since, type: date, from: $.since}
      - {name: tags, type: list<string>, from: '$.tags[*]'}
  - name: Region
    table: region
    streams: [regions]
    key: {path: $.id}
    fields:
      - {name: region_no, type: string, from: $.id}
      - {name: name, type: string, from: $.name}
      - {name: opened, type: date, from: $.opened}
  - name: Order
    table: shop_order
    streams: [orders]
    key: {path: $.id}
    fields:
      - {name: order_no, type: string, from: $.id}
      - {name: customer, type: string, from: $.customer}
      - {name: region, type: string, lookup: region.name}
    lookups:
      - name: region
        steps:
          - {table: customer, on: {customer_no: customer}}
          - {table: region, on: {region_no: region_no}}
        latest: opened
"#;

    fn parse(text: &str) -> Result<Pack, PackFaults> {
        Pack::parse(&[("entities.yaml".to_owned(), text.as_bytes().to_vec())])
    }

    fn errors(replace: &[(&str, &str)]) -> String {
        let text = replace.iter().fold(ORDERS.to_owned(), |text, (from, to)| {
            assert!(text.contains(from), "{from}");
            text.replace(from, to)
        });
        parse(&text).unwrap_err().to_string()
    }

    #[test]
    fn parses_a_multi_step_lookup() {
        let pack = parse(ORDERS).unwrap();
        let order = &pack.entities()[2];
        assert!(
            matches!(&order.fields()[2].source, FieldSource::Lookup(l, c) if (l.as_str(), c.as_str()) == ("region", "name"))
        );
        let first = LookupStep {
            table: "customer".into(),
            on: vec![("customer_no".into(), "customer".into())],
        };
        assert_eq!(
            (&order.lookups()[0].steps[0], order.lookups()[0].latest.as_deref()),
            (&first, Some("opened"))
        );
    }

    #[test]
    fn record_value_of_a_lookup_column_is_stored_separately() {
        let pack =
            parse(&ORDERS.replace("lookup: region.name", "lookup: region.name, from: $.region"))
                .unwrap();
        let order = &pack.entities()[2];
        let record_field = order.of_record("region").unwrap();
        assert_eq!(
            (record_field.name.as_str(), record_field.display_name()),
            ("_record_region", "region")
        );
        assert!(
            matches!(&record_field.source, FieldSource::Path(path, _) if path.to_string() == "$.region")
        );
        assert!(
            matches!(order.fields()[2].source, FieldSource::Lookup(..))
                && order.of_record("customer").is_none()
        );
    }

    #[test]
    fn rejects_circular_and_nested_lookups() {
        let tags = "      - {name: tags, type: list<string>, from: '$.tags[*]'}\n";
        let chained_lookup = "      - {name: place, type: string, lookup: place.name}
    lookups:
      - name: place
        steps:
          - {table: region, on: {region_no: region_no}}\n";
        let chain = ORDERS.replace(tags, chained_lookup);
        assert!(parse(&chain).is_ok(), "orders read no lookup column of customers");
        let back = "{table: shop_order, on: {order_no: region_no}}";
        let circle = chained_lookup.replace("{table: region, on: {region_no: region_no}}", back);
        let circle = circle.replace("place.name", "place.customer");
        let message = errors(&[(tags, &circle)]);
        assert!(message.contains("also depends on \"customer\""), "{message}");
        assert_snapshot!(errors(&[
            (tags, chained_lookup),
            ("lookup: region.name", "lookup: region.place"),
            ("          - {table: region, on: {region_no: region_no}}\n        latest: opened\n", ""),
        ]), @r#"
    1 error
      entities.yaml:32: customer.place is itself a lookup column; reference its source table instead
    "#);
    }

    #[test]
    fn reports_invalid_lookups_with_line_numbers() {
        assert_snapshot!(errors(&[("customer_no: customer}", "customer_no: buyer}")]), @r#"
    1 error
      entities.yaml:32: lookup "region" joins on "buyer", which must be a string column read from the record
    "#);
        assert_snapshot!(errors(&[("{table: region, on: {region_no: region_no}}", "{table: regions, on: {region_no: regio}}")]), @r#"
    5 errors
      entities.yaml:28: the pack has no scalar column regions.name with the same type as "region"
      entities.yaml:30: the pack has no string column customer.regio
      entities.yaml:32: the pack has no table "regions"
      entities.yaml:33: the pack has no string column regions.region_no
      entities.yaml:34: the pack has no timestamp, date or int64 column regions.opened
    "#);
        assert_snapshot!(errors(&[("latest: opened", "latest: name"), ("lookup: region.name", "lookup: region.opened")]), @r#"
    2 errors
      entities.yaml:28: the pack has no scalar column region.opened with the same type as "region"
      entities.yaml:34: the pack has no timestamp, date or int64 column region.name
    "#);
        assert_snapshot!(errors(&[("lookup: region.name", "lookup: area.name")]), @r#"
    1 error
      entities.yaml:28: the entity has no lookup "area"
    "#);
        assert_snapshot!(errors(&[("lookup: region.name", "lookup: region")]), @r#"
    1 error
      entities.yaml:28: invalid lookup "region"; expected LOOKUP.COLUMN
    "#);
        assert_snapshot!(errors(&[("lookup: region.name", "lookup: region.name, first_of: [{field: customer}]")]), @r#"
    1 error
      entities.yaml:28: column "region" cannot have both `lookup` and `first_of`
    "#);
        assert_snapshot!(errors(&[("lookup: region.name", "lookup: region.name, from: $id")]), @r#"
    1 error
      entities.yaml:28: column "region" has `lookup`, so `from` must be a path
    "#);
        assert_snapshot!(errors(&[("    lookups:\n", "    rules:\n      - {name: known, type: schema, required: [region]}\n    lookups:\n")]), @r#"
    1 error
      entities.yaml:30: rule "known" cannot reference lookup column "region"
    "#);
        assert_snapshot!(errors(&[("{table: customer, on: {customer_no: customer}}", "{table: shop_order, on: {order_no: customer}}")]), @r#"
    1 error
      entities.yaml:32: lookup "region" cannot reference the entity's own table
    "#);
    }
}
