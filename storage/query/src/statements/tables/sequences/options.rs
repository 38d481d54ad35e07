//! Applies the options of a sequence, with PostgreSQL's defaults and limits.

use lakewright_proto::{Error, reasons};

use super::parse::SequenceOption;
use crate::relations::scope::Scope;
use crate::relations::tables::sequences::Sequence;
use crate::relations::tables::sequences::counter::Counter;
use crate::relations::views::invalid;

pub(super) fn bad_option(message: impl Into<String>) -> Error {
    invalid(message).because(reasons::INVALID_OPTION, &[])
}

/// Configures a new sequence. The caller applies `OWNED BY` and `SEQUENCE NAME`.
pub(super) fn create(
    scope: &Scope,
    sequence: &mut Sequence,
    options: &[SequenceOption],
) -> Result<(), Error> {
    // The default limits depend on the type and the direction, and the start on the limits.
    let mut all = vec![SequenceOption::Min(None), SequenceOption::Max(None)];
    all.extend_from_slice(options);
    set_rule(sequence, &all);
    let rule = sequence.rule;
    sequence.start = if rule.increment > 0 { rule.min } else { rule.max };
    all.insert(0, SequenceOption::Restart(None));
    alter(scope, sequence, &all)
}

/// Changes a sequence. The caller applies `OWNED BY`.
pub(super) fn alter(
    scope: &Scope,
    sequence: &mut Sequence,
    options: &[SequenceOption],
) -> Result<(), Error> {
    set_rule(sequence, options);
    let mut restart = None;
    for option in options {
        match option {
            SequenceOption::Start(start) => sequence.start = *start,
            SequenceOption::Restart(value) => restart = Some(*value),
            SequenceOption::Cache(cache) => sequence.cache = *cache,
            _ => {}
        }
    }
    if let Some(value) = restart {
        sequence.counter = Counter::uncommitted(value.unwrap_or(sequence.start));
    }
    validate(scope, sequence)
}

fn set_rule(sequence: &mut Sequence, options: &[SequenceOption]) {
    for option in options {
        match option {
            SequenceOption::Type(kind) => sequence.retype(*kind),
            SequenceOption::Increment(increment) => sequence.rule.increment = *increment,
            SequenceOption::Cycle(cycles) => sequence.rule.cycles = *cycles,
            _ => {}
        }
    }
    let (lowest, highest) = sequence.kind.limits();
    let rule = &mut sequence.rule;
    let (min, max) = if rule.increment > 0 { (1, highest) } else { (lowest, -1) };
    for option in options {
        match option {
            SequenceOption::Min(value) => rule.min = value.unwrap_or(min),
            SequenceOption::Max(value) => rule.max = value.unwrap_or(max),
            _ => {}
        }
    }
}

pub(super) fn validate(scope: &Scope, sequence: &Sequence) -> Result<(), Error> {
    let min = sequence.rule.min;
    let max = sequence.rule.max;
    let (lowest, highest) = sequence.kind.limits();
    if sequence.rule.increment == 0 {
        return Err(bad_option("INCREMENT must not be zero"));
    } else if sequence.cache < 1 {
        return Err(bad_option("CACHE must be at least 1"));
    } else if min < lowest || max > highest {
        let kind = sequence.kind.name();
        return Err(bad_option(format!("MINVALUE and MAXVALUE must fit the type {kind}")));
    } else if min >= max {
        return Err(bad_option(format!("MINVALUE ({min}) must be less than MAXVALUE ({max})")));
    }
    let values = [("START", sequence.start), ("RESTART", sequence.position(scope)?.value)];
    match values.into_iter().find(|(_, value)| !(min..=max).contains(value)) {
        Some((option, value)) => Err(bad_option(format!(
            "the {option} value ({value}) must be between MINVALUE ({min}) and MAXVALUE ({max})"
        ))),
        None => Ok(()),
    }
}
