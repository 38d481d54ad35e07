//! Keyset pagination of changes, without I/O. HubSpot sorts by one property and caps a search at
//! 10,000 results, so each page is a new search.

use serde_json::{Value, json};

use crate::crm::Cursor;

/// HubSpot's maximum page size for searches.
pub const PAGE: usize = 200;

/// Returns the property that holds an object's modification time.
pub fn stamp(object: &str) -> &'static str {
    if object == "contacts" { "lastmodifieddate" } else { "hs_lastmodifieddate" }
}

/// Builds the search request for changes starting at `from`.
pub fn body(object: &str, from: &Cursor) -> Value {
    let stamp = stamp(object);
    let at = (from.at / 1_000).to_string();
    let filter = |property: &str, operator: &str, value: &str| json!({"propertyName": property, "operator": operator, "value": value});
    let (filters, order) = match &from.id {
        None => (vec![filter(stamp, "GTE", &at)], stamp),
        Some(id) => {
            let same = [filter(stamp, "GTE", &at), filter(stamp, "LTE", &at)];
            ([&same[..], &[filter("hs_object_id", "GT", id)]].concat(), "hs_object_id")
        }
    };
    json!({
        "filterGroups": [{"filters": filters}],
        "sorts": [{"propertyName": order, "direction": "ASCENDING"}],
        "properties": [stamp],
        "limit": PAGE,
    })
}

/// Returns the search hits to fetch now and the cursor for the next page.
///
/// Search sorts by slightly stale values but returns current ones, so a record that just changed
/// can have a later timestamp than its successors. Its timestamp is clamped to theirs, and the next
/// poll finds it again.
pub fn page(
    from: &Cursor,
    mut changes: Vec<(String, i64)>,
) -> (Vec<(String, i64)>, Option<Cursor>) {
    let is_last = changes.len() < PAGE;
    let mut latest = if from.id.is_some() { from.at } else { i64::MAX };
    for (_, changed) in changes.iter_mut().rev() {
        latest = latest.min(*changed);
        *changed = latest;
    }
    let Some((last, at)) = changes.last().cloned() else {
        let next = from.id.as_ref().map(|_| Cursor { at: from.at + 1_000, id: None });
        return (changes, next);
    };
    if from.id.is_some() {
        let next = if is_last {
            Cursor { at: from.at + 1_000, id: None }
        } else {
            Cursor { at: from.at, id: Some(last) }
        };
        return (changes, Some(next));
    }
    if is_last {
        return (changes, None);
    }
    // More records with the last timestamp may follow on the next page.
    changes.retain(|(_, changed)| *changed < at);
    let id = changes.is_empty().then(|| "0".to_owned());
    (changes, Some(Cursor { at, id }))
}

#[cfg(test)]
mod tests {
    //! Tests pagination when many records share a timestamp.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::collections::BTreeSet;

    use super::*;

    /// Simulates HubSpot's search.
    fn search(records: &[(u64, i64)], body: &Value) -> Vec<(String, i64)> {
        let mut matches = records.to_vec();
        for filter in body["filterGroups"][0]["filters"].as_array().unwrap() {
            let value: i64 = filter["value"].as_str().unwrap().parse().unwrap();
            matches.retain(|(id, at)| match filter["operator"].as_str().unwrap() {
                "GTE" => at / 1_000 >= value,
                "LTE" => at / 1_000 <= value,
                _ => *id as i64 > value,
            });
        }
        match body["sorts"][0]["propertyName"].as_str().unwrap() {
            "hs_object_id" => matches.sort_by_key(|(id, _)| *id),
            _ => matches.sort_by_key(|(id, at)| (*at, u64::MAX - id)),
        }
        matches.into_iter().take(PAGE).map(|(id, at)| (id.to_string(), at)).collect()
    }

    #[test]
    fn all_changes_are_returned_in_order() {
        for instants in [1, 2, 3, 7, 1_000] {
            let records: Vec<(u64, i64)> =
                (1..=1_000).map(|id| (id, (id as i64 % instants) * 1_000)).collect();
            let mut met = Vec::new();
            let mut next = Some(Cursor::default());
            while let Some(mark) = next {
                let (changes, then) = page(&mark, search(&records, &body("deals", &mark)));
                met.extend(changes);
                next = then;
            }
            assert!(met.is_sorted_by_key(|(_, at)| *at));
            assert_eq!((met.len(), met.iter().collect::<BTreeSet<_>>().len()), (1_000, 1_000));
        }
    }
}
