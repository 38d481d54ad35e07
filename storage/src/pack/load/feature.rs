//! Finds the settings of a pack that a node of the previous release rejects.

use lakewright_proto::Feature;
use serde_yaml_ng::Value;

use crate::pack::marts::Mart;

fn items(list: &Value) -> &[Value] {
    list.as_sequence().map_or(&[], Vec::as_slice)
}

/// Returns whether a duration is one whole number of seconds, minutes, hours or days.
fn is_plain(duration: &str) -> bool {
    duration.strip_suffix(['s', 'm', 'h', 'd']).is_some_and(|count| count.parse::<u64>().is_ok())
}

fn needs_version_2(entity: &Value) -> bool {
    let has_new_format =
        |field: &Value| matches!(field["format"].as_str(), Some("nanoseconds" | "month"));
    let is_new_rule = |rule: &Value| {
        rule["is"].as_str() == Some("in_currency")
            || rule["max_age"].as_str().is_some_and(|age| !is_plain(age))
    };
    entity.get("loose_names").is_some()
        || entity["version"]["type"].as_str() == Some("nanoseconds")
        || items(&entity["fields"]).iter().any(has_new_format)
        || items(&entity["rules"]).iter().any(is_new_rule)
}

/// Returns the feature that a node needs to read these entities and marts.
pub(super) fn needed_by(entities: &[Value], marts: &[Mart]) -> Feature {
    let has_new_key = |mart: &Mart| mart.lock.is_some() || mart.alert.is_some();
    Feature::Version2.when(marts.iter().any(has_new_key) || entities.iter().any(needs_version_2))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::Feature;

    use crate::pack::Pack;

    const ENTITIES: &str = "pack: p
entities:
  - name: t
    table: t
    streams: [t]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
";

    fn parse(more: &str, marts: &str) -> Option<Pack> {
        let entities = ("entities.yaml".to_owned(), format!("{ENTITIES}{more}\n").into());
        let marts = ("marts.yaml".to_owned(), format!("marts: [{marts}]").into());
        let sql = ("marts/m.sql".to_owned(), "SELECT current_date AS day".into());
        Pack::parse(&[entities, marts, sql]).ok()
    }

    fn is_gated(pack: &Pack) -> bool {
        pack.feature() == Feature::Version2
    }

    fn freshness(age: &str) -> String {
        format!("    rules: [{{name: fresh, type: freshness, max_age: '{age}'}}]")
    }

    #[test]
    fn settings_decide_the_feature_however_they_are_written() {
        let plain = freshness("24h");
        let compound = freshness("1h 30m");
        for (more, is_new) in [
            ("# format: month, loose_names: true, lock: x", false),
            ("      - {name: a, type: date, from: $.a, description: 'format: month'}", false),
            (plain.as_str(), false),
            ("      - {name: a, type: date, from: $.a, format:   month}", true),
            ("      - {name: a, type: string, from: $.a, format: \"nano\\x73econds\"}", true),
            ("    version: {path: $.at, type:\n      nanoseconds}", true),
            ("    loose_names : false", true),
            ("    rules: [{name: r, type: schema, path: $.a, says: s, is:  in_currency}]", true),
            (compound.as_str(), true),
        ] {
            assert_eq!(parse(more, "").as_ref().map(is_gated), Some(is_new), "{more}");
        }
        let mart = |more: &str| {
            let mart = format!("{{name: m, description: d, sql: marts/m.sql{more}}}");
            is_gated(&parse("", &mart).unwrap())
        };
        assert_eq!((mart(""), mart(",lock: {by: day}")), (false, true));
    }

    #[test]
    fn the_durations_of_stored_packs_keep_their_meaning() {
        let seconds = |age: &str| {
            let pack = parse(&freshness(age), "")?;
            pack.entities()[0].freshness().map(|(_, us)| us / 1_000_000).next()
        };
        let stored = ["30s", "30m", "+24h", "007d", "106751991d"];
        let expected = [30, 1_800, 86_400, 604_800, 106_751_991 * 86_400];
        assert_eq!(stored.map(seconds), expected.map(Some));
        assert_eq!(seconds("1h 30m"), Some(5_400));
        assert_eq!(["0s", "-1h", "5M", "106751992d"].map(seconds), [None; 4]);
    }
}
