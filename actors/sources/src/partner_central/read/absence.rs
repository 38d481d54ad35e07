//! Compares a full listing with the ingested keys to find missed and deleted records.

use std::collections::HashMap;

use lakewright_connector::Known;

/// The differences between the source and the table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Differences {
    /// Listed keys that are missing or outdated in the table.
    pub missed: Vec<String>,
    /// Ingested keys that are not listed, with their versions.
    pub absent: Vec<(String, i64)>,
    /// The reason that deletions were skipped, if they were.
    pub refused: Option<String>,
}

/// Compares a full listing with the ingested keys. Set `versions` if the listed timestamps are
/// comparable with row versions.
pub fn compare(
    listed: &HashMap<Box<str>, Option<i64>>,
    stored: &Known,
    versions: bool,
    max_percent: u32,
) -> Differences {
    let mut differences = Differences::default();
    for (id, changed) in listed {
        let is_missed = match (stored.get(id), changed) {
            (None, _) => true,
            (Some(version), Some(changed)) => versions && version < changed,
            (Some(_), None) => false,
        };
        if is_missed {
            differences.missed.push(id.to_string());
        }
    }
    differences.absent = stored
        .iter()
        .filter(|(id, _)| !listed.contains_key(*id))
        .map(|(id, v)| (id.to_string(), *v))
        .collect();
    let absent = differences.absent.len() as u64;
    let all = stored.len() as u64;
    if absent * 100 > all * u64::from(max_percent) {
        differences.refused = Some(format!(
            "{absent} of {all} known keys are missing from the source, which exceeds the \
             limit of {max_percent}%, so no rows were deleted; if the deletions are intended, \
             raise max_delete_percent and start a full run"
        ));
        differences.absent.clear();
    }
    differences.missed.sort_unstable();
    differences.absent.sort_unstable();
    differences
}

/// Returns the message for deletions that are skipped because some entries have no readable key.
pub fn unreadable(entries: usize) -> String {
    format!("{entries} entries in the source's listing cannot be parsed, so no rows were deleted")
}

#[cfg(test)]
mod tests {
    //! Tests the detection of missed and deleted keys.

    use std::collections::HashMap;

    use lakewright_connector::Known;

    use super::{Differences, compare};

    fn listed(of: &[(&str, Option<i64>)]) -> HashMap<Box<str>, Option<i64>> {
        of.iter().map(|(id, at)| ((*id).into(), *at)).collect()
    }

    fn known(of: &[(&str, i64)]) -> Known {
        of.iter().map(|(id, at)| ((*id).into(), *at)).collect()
    }

    #[test]
    fn missed_are_unknown_or_older_and_absent_are_known_and_not_listed() {
        let list = listed(&[
            ("new", Some(5)),
            ("newer", Some(5)),
            ("same", Some(5)),
            ("undated", None),
            ("older", Some(3)),
        ]);
        let have = known(&[("newer", 4), ("same", 5), ("undated", 9), ("older", 4), ("gone", 2)]);
        let differences = compare(&list, &have, true, 20);
        assert_eq!(
            differences,
            Differences {
                missed: vec!["new".into(), "newer".into()],
                absent: vec![("gone".into(), 2)],
                refused: None
            }
        );
        // Without comparable versions, only unknown keys count as missed.
        assert_eq!(compare(&list, &have, false, 20).missed, ["new"]);
    }

    #[test]
    fn deletions_above_the_limit_are_refused() {
        let have = known(&[("a", 1), ("b", 1), ("c", 1), ("d", 1), ("e", 1)]);
        let list = listed(&[("a", Some(1)), ("b", Some(1)), ("c", Some(1))]);
        let differences = compare(&list, &have, true, 20);
        assert!(
            differences.absent.is_empty()
                && differences.refused.is_some_and(|why| why.contains("2 of 5"))
        );
        assert_eq!(compare(&list, &have, true, 40).absent.len(), 2);
        // An empty listing is subject to the same limit.
        assert!(compare(&listed(&[]), &have, true, 99).refused.is_some());
        assert_eq!(compare(&listed(&[]), &known(&[]), true, 20), Differences::default());
    }
}
