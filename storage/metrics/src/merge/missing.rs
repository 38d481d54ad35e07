//! Builds the formula that counts the rows that a metric omits.

use crate::formula::{Aggregate, Formula, Operator, Part, Timing};

/// How a row shows that it lacks a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Gap {
    /// A SQL condition that is true for such a row.
    Condition(String),
    /// A SQL count of the source rows that the row omits.
    Count(String),
}

/// Counts each row once per timing, however many parts omit it.
pub(super) fn formula(gaps: &[(Timing, Gap)], metric: &Formula) -> Formula {
    let mut groups: Vec<(Timing, Vec<&Gap>)> = Vec::new();
    for (timing, gap) in gaps {
        match groups.iter_mut().find(|(other, _)| other == timing) {
            Some((_, group)) if group.contains(&gap) => {}
            Some((_, group)) => group.push(gap),
            None => groups.push((*timing, vec![gap])),
        }
    }
    groups
        .iter()
        .map(|(timing, gaps)| part(*timing, gaps))
        .reduce(|sum, next| Formula::Binary(Box::new(sum), Operator::Add, Box::new(next)))
        .unwrap_or_else(|| {
            let timing = metric.parts().first().map(|part| part.timing).unwrap_or_default();
            part(timing, &[&Gap::Condition("false".to_owned())])
        })
}

fn part(timing: Timing, gaps: &[&Gap]) -> Formula {
    let (mut conditions, mut counts) = (Vec::new(), Vec::new());
    for gap in gaps {
        match gap {
            Gap::Condition(sql) => conditions.push(sql.as_str()),
            Gap::Count(sql) => counts.push(sql.clone()),
        }
    }
    let condition = conditions.join(" OR ");
    let (aggregate, argument, filter) = if counts.is_empty() {
        (Aggregate::Count, None, Some(condition))
    } else {
        if !conditions.is_empty() {
            counts.push(format!("CASE WHEN {condition} THEN 1 ELSE 0 END"));
        }
        let greatest = || Some(format!("greatest({})", counts.join(", ")));
        (Aggregate::Sum, if counts.len() == 1 { counts.first().cloned() } else { greatest() }, None)
    };
    Formula::Part(Part { aggregate, distinct: false, argument, filter, timing })
}
