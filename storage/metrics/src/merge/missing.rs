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

/// The model and the timing of a part.
pub(super) type Rows = (Option<String>, Timing);

/// Counts each row once per timing, however many parts omit it.
pub(super) fn formula(gaps: &[(Rows, Gap)], metric: &Formula) -> Formula {
    let mut groups: Vec<(&Rows, Vec<&Gap>)> = Vec::new();
    for (rows, gap) in gaps {
        match groups.iter_mut().find(|(other, _)| *other == rows) {
            Some((_, group)) if group.contains(&gap) => {}
            Some((_, group)) => group.push(gap),
            None => groups.push((rows, vec![gap])),
        }
    }
    groups
        .into_iter()
        .map(|(rows, gaps)| part(rows.clone(), &gaps))
        .reduce(|sum, next| Formula::Binary(Box::new(sum), Operator::Add, Box::new(next)))
        .unwrap_or_else(|| {
            let rows = metric.parts().first().map(|part| (part.model.clone(), part.timing));
            part(rows.unwrap_or_default(), &[&Gap::Condition("false".to_owned())])
        })
}

fn part((model, timing): Rows, gaps: &[&Gap]) -> Formula {
    let mut conditions = Vec::new();
    let mut counts = Vec::new();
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
    Formula::Part(Part {
        aggregate,
        distinct: false,
        argument,
        filter,
        timing,
        model,
        joined: None,
    })
}
