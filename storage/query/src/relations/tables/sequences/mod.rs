//! Sequences. A table's definition holds those that it owns, and the project holds the others. The
//! catalog has only their counters, which no rollback affects.
//!
//! A **placed** sequence is one together with its schema and the table that owns it, if any.

pub(crate) mod counter;
mod owned;
pub(crate) mod session;

use lakewright_catalog::records::{SequencePosition, SequenceRule};
use lakewright_proto::{Error, ErrorCode, quote, reasons};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::SavedTable;
use crate::relations::scope::Scope;
use crate::relations::views::names::TEMPORARY;
use crate::relations::views::{Heading, Views, invalid};
use counter::Counter;

/// The type of a sequence's values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum IntegerType {
    Small,
    Integer,
    Big,
}

impl IntegerType {
    pub fn name(self) -> &'static str {
        match self {
            Self::Small => "smallint",
            Self::Integer => "integer",
            Self::Big => "bigint",
        }
    }

    /// Returns the lowest and the highest value.
    pub fn limits(self) -> (i64, i64) {
        match self {
            Self::Small => (i16::MIN.into(), i16::MAX.into()),
            Self::Integer => (i32::MIN.into(), i32::MAX.into()),
            Self::Big => (i64::MIN, i64::MAX),
        }
    }
}

/// When an identity column takes its value from its sequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Identity {
    Always,
    ByDefault,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Sequence {
    /// Defaults name the sequence by this ID, so that it can be renamed.
    pub id: String,
    pub name: String,
    /// The column that owns it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub column: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<Identity>,
    pub kind: IntegerType,
    pub start: i64,
    pub rule: SequenceRule,
    /// The number of values that a session reserves at once.
    pub cache: i64,
    pub counter: Counter,
}

/// A sequence with its place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Placed {
    pub schema: String,
    /// The key of the table that owns it.
    #[serde(skip)]
    pub table: Option<String>,
    pub sequence: Sequence,
}

/// Distinguishes an ID from a name in the argument of `nextval`.
const ID_PREFIX: char = '#';

impl Sequence {
    /// Returns an uncommitted sequence that counts up from 1.
    pub fn new(name: String, kind: IntegerType) -> Self {
        Self {
            id: format!("{ID_PREFIX}{}", Uuid::new_v4().simple()),
            name,
            column: None,
            identity: None,
            kind,
            start: 1,
            rule: SequenceRule { increment: 1, min: 1, max: kind.limits().1, cycles: false },
            cache: 1,
            counter: Counter::uncommitted(1),
        }
    }

    /// Returns the default of a column that takes its values from this sequence.
    pub fn default_sql(&self) -> String {
        format!("nextval({})", quote::literal(&self.id))
    }

    pub fn position(&self, scope: &Scope) -> Result<SequencePosition, Error> {
        self.counter.position(scope)
    }

    /// Changes the type, and the limits that were those of the old type.
    pub fn retype(&mut self, kind: IntegerType) {
        let old = self.kind.limits();
        let new = kind.limits();
        self.kind = kind;
        if self.rule.min == old.0 {
            self.rule.min = new.0;
        }
        if self.rule.max == old.1 {
            self.rule.max = new.1;
        }
    }
}

/// Returns the IDs of the sequences that a stored default uses.
pub(crate) fn ids_in(sql: &str) -> impl Iterator<Item = &str> {
    sql.split('\'').filter(|text| is_id(text))
}

pub(crate) fn is_id(text: &str) -> bool {
    text.strip_prefix(ID_PREFIX)
        .is_some_and(|hex| hex.len() == 32 && hex.bytes().all(|digit| digit.is_ascii_hexdigit()))
}

pub(crate) fn same_schema(a: &str, b: &str) -> bool {
    a == b || [a, b].iter().all(|schema| ["gold", "public"].contains(schema))
}

pub(crate) fn no_sequence(name: &str) -> Error {
    Error::new(ErrorCode::NotFound, format!("sequence {name} does not exist"))
        .because(reasons::UNDEFINED_TABLE, &[])
}

impl SavedTable {
    pub(crate) fn identity(&self, column: &str) -> Option<Identity> {
        self.definition.identity_of(column)?.identity
    }

    /// Returns the ID of the sequence whose next value is a column's default.
    pub(crate) fn generator(&self, column: &str) -> Option<&str> {
        let sql = self.definition.defaults.get(column)?;
        sql.strip_prefix("nextval('")?.strip_suffix("')").filter(|id| is_id(id))
    }

    /// Returns whether a column's default is the next value of a sequence.
    pub(crate) fn is_generated(&self, column: &str) -> bool {
        self.generator(column).is_some()
    }

    /// Returns whether a sequence has any part in a column's default.
    pub(crate) fn uses_sequence(&self, column: &str) -> bool {
        let is_default = |sql: &String| ids_in(sql).next().is_some();
        self.definition.defaults.get(column).is_some_and(is_default)
            || self.definition.sequences.contains_key(column)
    }

    /// Returns whether it has `serial` columns that await their migration.
    pub fn has_serials(&self) -> bool {
        !self.definition.sequences.is_empty()
    }

    /// Fails if a statement cannot give a column any value but `DEFAULT`.
    pub(crate) fn require_assignable(&self, column: &str) -> Result<(), Error> {
        if self.identity(column) != Some(Identity::Always) {
            return Ok(());
        }
        let message = format!(
            "column {column} is GENERATED ALWAYS; assign DEFAULT, or insert with OVERRIDING SYSTEM VALUE"
        );
        Err(invalid(message).because(reasons::GENERATED_ALWAYS, &[]))
    }
}

impl Heading {
    /// Returns the integer type of a column, if it has one.
    pub(crate) fn integer_type(&self, column: &str) -> Option<IntegerType> {
        match self.columns.iter().find(|(name, _)| name == column)?.1.as_str() {
            "Int16" => Some(IntegerType::Small),
            "Int32" => Some(IntegerType::Integer),
            "Int64" => Some(IntegerType::Big),
            _ => None,
        }
    }
}

impl Views {
    /// Returns all sequences.
    pub(crate) fn sequences(&self) -> Vec<Placed> {
        self.sequences_where(|_| true)
    }

    pub(crate) fn sequences_where(&self, matches: impl Fn(&Sequence) -> bool) -> Vec<Placed> {
        let free = self.project.iter().flat_map(|project| project.sequences.values());
        let mut all: Vec<_> = free.filter(|placed| matches(&placed.sequence)).cloned().collect();
        for (key, table) in self.tables() {
            all.extend(table.definition.owned.iter().filter(|sequence| matches(sequence)).map(
                |sequence| {
                    let schema = table.address(key).0.to_owned();
                    Placed { schema, table: Some(key.clone()), sequence: sequence.clone() }
                },
            ));
        }
        all
    }

    pub(crate) fn sequence_with_id(&self, id: &str) -> Option<Placed> {
        self.sequences_where(|sequence| sequence.id == id).pop()
    }

    pub(crate) fn sequence_at(&self, schema: &str, name: &str) -> Option<Placed> {
        let named = self.sequences_where(|sequence| sequence.name == name);
        named.into_iter().find(|placed| same_schema(&placed.schema, schema))
    }

    /// Finds a sequence as a session's statement names it.
    pub(crate) fn sequence_named(
        &self,
        scope: &Scope,
        schema: Option<&str>,
        name: &str,
    ) -> Option<Placed> {
        let named = self.sequences_where(|sequence| sequence.name == name);
        let within =
            |schema| named.iter().find(|placed| same_schema(&placed.schema, schema)).cloned();
        let path = scope.session_settings.sequences.search_path.iter();
        let listed = path.flat_map(|path| path.split(", "));
        match schema {
            Some(schema) => within(schema),
            None => [TEMPORARY].into_iter().chain(listed).chain(["gold"]).find_map(within),
        }
    }

    /// Returns a column's default as PostgreSQL shows it, which is none for an identity column.
    /// `name` returns the text of a sequence's `regclass`.
    pub(crate) fn shown_default(
        &self,
        key: &str,
        column: &str,
        name: impl Fn(&Placed) -> String,
    ) -> Option<String> {
        let table = self.table(key).filter(|table| table.identity(column).is_none())?;
        let stored = table.definition.defaults.get(column)?.clone();
        let mut shown = stored.clone();
        for placed in ids_in(&stored).filter_map(|id| self.sequence_with_id(id)) {
            let regclass = format!("{}::regclass", quote::literal(&name(&placed)));
            shown = shown.replace(&quote::literal(&placed.sequence.id), &regclass);
        }
        Some(shown)
    }
}

/// Returns PostgreSQL's name for the sequence of a column, which has at most 63 bytes. A `number`
/// above 0 distinguishes it from names that are taken.
pub fn default_name(table: &str, column: &str, number: usize) -> String {
    let suffix = if number == 0 { "seq".to_owned() } else { format!("seq{number}") };
    let mut table = table.to_owned();
    let mut column = column.to_owned();
    while table.len() + column.len() + suffix.len() + 2 > 63 {
        let longer = if table.len() > column.len() { &mut table } else { &mut column };
        longer.pop();
    }
    format!("{table}_{column}_{suffix}")
}
