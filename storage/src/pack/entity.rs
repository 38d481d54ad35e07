//! Validated entity definitions.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_schema::{Field, Schema, SchemaRef};
use lakewright_proto::sql_type::SqlType;
use regex::bytes::Regex;

use super::decisions::{Decisions, TypeOrigin};
use super::format::Format;
use super::path::Path;
pub use super::types::FieldType;
use crate::table::schemas::{
    ELEMENT_ID, FIRST_FIELD_ID, change_columns, column, silver_system_columns,
};

/// Restricts an entity to records with certain values at a path. Deletes always pass.
#[derive(Clone, Debug)]
pub struct Only {
    /// The path to test.
    pub path: Path,
    /// The accepted values.
    pub is: Vec<String>,
}

/// A chain of joins that fetches values from other Silver tables of the pack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lookup {
    /// Its name within the entity.
    pub name: String,
    /// The joins from the entity to the target table.
    pub steps: Vec<LookupStep>,
    /// The target column that selects the newest of several matches. Defaults to arrival order.
    pub latest: Option<String>,
}

/// One join of a lookup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LookupStep {
    /// The Silver table.
    pub table: String,
    /// Join columns: this table's column, then that of the previous table or the entity.
    pub on: Vec<(String, String)>,
}

/// Name prefix of the column that stores the record's value for a lookup column.
pub const OF_RECORD: &str = "_record_";

/// Where a field's value comes from.
#[derive(Clone, Debug)]
pub enum FieldSource {
    /// UUIDv5 of the key.
    Id,
    /// The tenant's id.
    Tenant,
    /// The whole record.
    Payload,
    /// A path into the record, then a transform.
    Path(Path, Transform),
    /// The first of some decimal fields that has a value, in one currency.
    FirstOf(FirstOf),
    /// A lookup name and its target column. A value in the matching [`OF_RECORD`] column takes
    /// precedence.
    Lookup(String, String),
    /// The place of a child's row in its record.
    Link(super::Link),
}

/// Transformations applied to a value before parsing.
#[derive(Clone, Debug, Default)]
pub struct Transform {
    /// The source's custom format for unmapped values.
    pub format: Option<Format>,
    /// Value replacements.
    pub map: Option<BTreeMap<String, String>>,
    /// The default for missing values and for values dropped by `only_mapped`.
    pub otherwise: Option<String>,
    /// Whether unmapped values are dropped.
    pub only_mapped: bool,
    /// Whether unmapped values flag the record.
    pub flag_unknown: bool,
}

/// The first non-null of several amounts, converted with dated exchange rates.
#[derive(Clone, Debug)]
pub struct FirstOf {
    /// In the order of preference.
    pub choices: Vec<Choice>,
    /// Index of the date field that picks the rate.
    pub rates_at: Option<usize>,
}

/// A candidate amount.
#[derive(Clone, Debug)]
pub struct Choice {
    /// Index of a decimal field.
    pub field: usize,
    /// An optional multiplier.
    pub times: Option<Times>,
    /// Index of the currency code field. Defaults to the pack's currency.
    pub currency: Option<usize>,
}

/// A multiplier: an integer field, or a default where it has no value.
#[derive(Clone, Debug)]
pub struct Times {
    /// Index of an integer field.
    pub field: usize,
    /// The multiplier if that field is null.
    pub default: i64,
}

/// The action for a value that cannot be parsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Deserialize, serde::Serialize)]
pub enum OnError {
    /// The record becomes a dead letter.
    #[serde(rename = "reject")]
    Reject,
    /// Like `Flag`, except that a number with too many places is rounded.
    #[serde(rename = "round_and_flag")]
    Round,
    /// The value is null and the record is flagged.
    #[serde(rename = "null_and_flag")]
    Flag,
}

/// One column of an entity.
#[derive(Clone, Debug)]
pub struct FieldDef {
    /// Its name.
    pub name: String,
    /// Its type.
    pub kind: FieldType,
    /// Who chose the type.
    pub origin: TypeOrigin,
    /// Its `format` as written.
    pub format: Option<String>,
    /// The currency or percent sign of its numbers.
    pub unit: Option<String>,
    /// Whether it is a timestamp in which midnight UTC stands for a date, if the pack says.
    pub has_dates: Option<bool>,
    /// The fields that it reads only because it was renamed to them.
    pub aliases: Vec<String>,
    /// The type that queries give the column or its elements, if it is more specific.
    pub sql_type: Option<SqlType>,
    /// Where its value comes from.
    pub source: FieldSource,
    /// The action for a value that cannot be parsed.
    pub on_error: OnError,
    /// Whether this is a raw payload, which change rows and the content hash omit.
    pub payload: bool,
    /// Whether the column contains PII.
    pub pii: bool,
    /// Whether the column identifies the person that the row is about.
    pub personal: bool,
    /// Whether the type is `enum`, for which new values are reported.
    pub enumerated: bool,
    /// The description shown to users.
    pub description: String,
    /// The foreign key's table and column. Reported to clients but not enforced.
    pub references: Option<(String, String)>,
}

impl FieldDef {
    /// Returns whether a row's content hash covers the field.
    pub fn is_hashed(&self) -> bool {
        !self.payload && !matches!(self.source, FieldSource::Id | FieldSource::Tenant)
    }

    /// Returns whether the column is a list that is read from text such as `{a,b}`.
    pub fn reads_array_text(&self) -> bool {
        matches!(&self.source, FieldSource::Path(_, how) if how.format == Some(Format::Array))
    }

    /// Returns whether trailing spaces are removed from the column's strings.
    pub fn strips_padding(&self) -> bool {
        matches!(self.sql_type, Some(SqlType::Char(1..)))
    }

    /// Returns whether the column's documents keep the whitespace of their source.
    pub fn keeps_whitespace(&self) -> bool {
        matches!(self.sql_type, Some(SqlType::Json | SqlType::Jsonb))
    }

    /// Returns the name shown in messages and flags.
    pub fn display_name(&self) -> &str {
        self.name.strip_prefix(OF_RECORD).unwrap_or(&self.name)
    }
}

/// Where the key's scope comes from.
#[derive(Clone, Debug)]
pub enum KeyScope {
    /// The connector's setting, or its id.
    Connector,
    /// A path into the record.
    Path(Path),
}

/// The type of a record version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionType {
    /// RFC 3339; microseconds since 1970.
    Timestamp,
    /// The same, in nanoseconds.
    Nanoseconds,
    /// An integer.
    Int,
}

/// Identifies records that delete their key.
#[derive(Clone, Debug)]
pub struct Operation {
    /// The path of the operation field.
    pub path: Path,
    /// The values that delete.
    pub delete: Vec<String>,
    /// The values that mean the source no longer lists the key. The row is restored if the key
    /// reappears.
    pub absent: Vec<String>,
}

/// The kind of a rule, which determines the action on failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RuleKind {
    /// Reject the record as a dead letter.
    Schema,
    /// Flag and continue.
    Format,
    /// Warn.
    Business,
    /// Raise an alert during the periodic freshness check.
    Freshness,
}

/// The scale of a constant that floating-point numbers are compared with.
pub const FLOAT_RULE_SCALE: i8 = 18;

/// A comparison of a typed field with a constant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// `> n`.
    Above(i128),
    /// `>= n`.
    AtLeast(i128),
    /// `< n`.
    Below(i128),
    /// `<= n`.
    AtMost(i128),
    /// `!= n`.
    Not(i128),
    /// `not null`.
    Present,
}

/// The condition of a rule.
#[derive(Clone, Debug)]
pub enum RuleCheck {
    /// These fields (by index) have a value.
    Required(Vec<usize>),
    /// The path has no value. The string is the rejection message.
    Absent(Path, String),
    /// Any currency sign at the path agrees with a field (by index), or else with USD. The string
    /// is the rejection message.
    InCurrency(Path, Option<usize>, String),
    /// Every string at the path matches.
    Matches(Path, Regex),
    /// A field (by index) satisfies the comparison. Constants use the field's scale.
    Compare(usize, Comparison),
    /// The maximum age of the entity's newest record, in microseconds.
    MaxAge(i64),
}

/// A rule.
#[derive(Clone, Debug)]
pub struct Rule {
    /// Its name, as in quality results.
    pub name: String,
    /// Its kind.
    pub kind: RuleKind,
    /// The condition.
    pub check: RuleCheck,
}

/// Dated rates to the pack's currency: currency -> (day since 1970, rate x 10^8), by day.
pub type CurrencyRates = BTreeMap<String, Vec<(i32, i128)>>;

/// A mapping from the records of some streams to a Silver table.
#[derive(Clone, Debug)]
pub struct Entity {
    pub(super) name: String,
    pub(super) table: String,
    pub(super) streams: Vec<String>,
    pub(super) list: Option<List>,
    pub(super) key: Path,
    pub(super) key_and: Vec<Path>,
    pub(super) key_details: super::key_details::KeyDetails,
    pub(super) decisions: Decisions,
    pub(super) is_version_optional: bool,
    pub(super) is_per_record: bool,
    pub(super) is_rekeyed: bool,
    pub(super) is_unique: bool,
    pub(super) scope: KeyScope,
    pub(super) version: Option<(Path, VersionType)>,
    pub(super) keeps_versions: bool,
    pub(super) older: Option<Path>,
    pub(super) then: Option<Path>,
    pub(super) partition: Option<Path>,
    pub(super) operation: Option<Operation>,
    pub(super) only: Option<Only>,
    pub(super) missing_is_null: bool,
    pub(super) fields: Vec<FieldDef>,
    pub(super) rules: Vec<Rule>,
    pub(super) known: Vec<Path>,
    pub(super) lookups: Vec<Lookup>,
    pub(super) rates: Arc<CurrencyRates>,
}

impl Entity {
    /// The nominal key path of an entity with a row per record.
    pub(super) const RECORD_KEY: &str = "$._record";

    /// Returns the name, such as `PartnerCentralOpportunity`.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the Silver table's name.
    pub fn table(&self) -> &str {
        &self.table
    }

    /// Returns the input streams.
    pub fn streams(&self) -> &[String] {
        &self.streams
    }

    /// Returns the key's path.
    pub fn key(&self) -> &Path {
        &self.key
    }

    /// Returns the remaining paths of a composite key.
    pub fn key_and(&self) -> &[Path] {
        &self.key_and
    }

    /// Returns whether each record is a row of its own, instead of being merged on a key.
    pub fn is_per_record(&self) -> bool {
        self.is_per_record
    }

    /// Returns whether the key replaces any earlier key, including keys supplied by the source.
    pub fn is_rekeyed(&self) -> bool {
        self.is_rekeyed
    }

    /// Returns whether a key that repeats within a file is an error instead of an update.
    pub fn is_unique(&self) -> bool {
        self.is_unique
    }

    /// Returns whether history also keeps versions that never became the current row.
    pub fn keeps_versions(&self) -> bool {
        self.keeps_versions
    }

    /// Returns the source of the key scope.
    pub fn scope(&self) -> &KeyScope {
        &self.scope
    }

    /// Returns the version's path and type. Without them, the scan number is the version.
    pub fn version(&self) -> Option<(&Path, VersionType)> {
        self.version.as_ref().map(|(p, t)| (p, *t))
    }

    /// Returns the custom format of the column with this path and type.
    pub fn format_at(&self, path: &Path, kind: FieldType) -> Option<&Format> {
        let is_local = |of| (of, kind) == (FieldType::LocalTimestamp, FieldType::Timestamp);
        self.fields.iter().filter(|f| f.kind == kind || is_local(f.kind)).find_map(|f| {
            match &f.source {
                FieldSource::Path(at, transform) if at == path => transform.format.as_ref(),
                _ => None,
            }
        })
    }

    /// Returns the timestamp path that orders unversioned records, which precede all others.
    pub fn older(&self) -> Option<&Path> {
        self.older.as_ref()
    }

    /// Returns the timestamp path that orders records with the same version.
    pub fn then(&self) -> Option<&Path> {
        self.then.as_ref()
    }

    /// Returns the partition timestamp's path. The default is the ingestion time.
    pub fn partition(&self) -> Option<&Path> {
        self.partition.as_ref()
    }

    /// Returns the definition of deletes.
    pub fn operation(&self) -> Option<&Operation> {
        self.operation.as_ref()
    }

    /// Returns the record filter, if any.
    pub fn only(&self) -> Option<&Only> {
        self.only.as_ref()
    }

    /// Returns whether columns missing from a file become null instead of keeping their values.
    pub fn missing_is_null(&self) -> bool {
        self.missing_is_null
    }

    /// Returns the columns in order.
    pub fn fields(&self) -> &[FieldDef] {
        &self.fields
    }

    /// Returns the rules.
    pub fn rules(&self) -> &[Rule] {
        &self.rules
    }

    /// Returns whether a rule compares the currency signs of amounts with their currency.
    pub fn checks_currency(&self) -> bool {
        self.rules.iter().any(|rule| matches!(rule.check, RuleCheck::InCurrency(..)))
    }

    /// Returns the source fields that are known but deliberately unmapped.
    pub fn known(&self) -> &[Path] {
        &self.known
    }

    /// Returns the lookups.
    pub fn lookups(&self) -> &[Lookup] {
        &self.lookups
    }

    /// Returns each freshness rule's name and maximum age in microseconds.
    pub fn freshness(&self) -> impl Iterator<Item = (&str, i64)> {
        self.rules.iter().filter_map(|r| match r.check {
            RuleCheck::MaxAge(us) => Some((r.name.as_str(), us)),
            _ => None,
        })
    }

    /// Returns the primary key: the `$id` column, or else the scope and source key.
    pub fn primary_key(&self) -> Vec<String> {
        let id = self.fields.iter().find(|f| matches!(f.source, FieldSource::Id));
        id.map_or_else(
            || vec!["_key_scope".to_owned(), "_source_key".to_owned()],
            |f| vec![f.name.clone()],
        )
    }

    /// Returns the column that stores the record's value for a lookup column.
    pub fn of_record(&self, name: &str) -> Option<&FieldDef> {
        self.fields.iter().find(|f| f.name.strip_prefix(OF_RECORD) == Some(name))
    }

    /// Returns the exchange rates.
    pub fn rates(&self) -> &CurrencyRates {
        &self.rates
    }

    /// Returns the Silver table's schema.
    pub fn silver_schema(&self) -> SchemaRef {
        let mut fields = silver_system_columns();
        fields.extend(self.columns().map(|(_, f)| f));
        Arc::new(Schema::new(fields))
    }

    /// Returns the change table's schema. It omits payloads, which can be fetched by address.
    pub fn changes_schema(&self) -> SchemaRef {
        let mut fields = change_columns();
        // A deleted row may predate any of these columns, so all are nullable.
        fields.extend(silver_system_columns().into_iter().map(|f| f.with_nullable(true)));
        fields.extend(self.columns().filter(|(d, _)| !d.payload).map(|(_, f)| f));
        Arc::new(Schema::new(fields))
    }

    fn columns(&self) -> impl Iterator<Item = (&FieldDef, Field)> {
        self.fields.iter().enumerate().map(|(i, d)| {
            let id = FIRST_FIELD_ID + i as i32;
            let mut field = column(id, &d.name, d.kind.arrow(ELEMENT_ID + id), true);
            let mut metadata = field.metadata().clone();
            if !d.description.is_empty() {
                metadata.insert("description".into(), d.description.clone());
            }
            // Queries do not pad the elements of a list.
            let applies = |of: &&SqlType| !d.kind.is_list() || !matches!(of, SqlType::Char(_));
            if let Some(sql_type) = d.sql_type.as_ref().filter(applies) {
                metadata.insert(SqlType::KEY.into(), sql_type.to_string());
            }
            if let Some(dates) = d.has_dates {
                metadata.insert(crate::table::schemas::DATES.into(), dates.to_string());
            }
            if d.pii {
                metadata.insert("lakewright.pii".into(), "true".into());
            }
            if matches!(d.source, FieldSource::Payload) {
                metadata.insert(crate::table::schemas::PAYLOAD.into(), "true".into());
            }
            field.set_metadata(metadata);
            (d, field)
        })
    }
}

/// The list whose elements are an entity's rows.
#[derive(Clone, Debug)]
pub struct List {
    /// The entity whose rows have the list.
    pub parent: Arc<Entity>,
    /// The path of the elements. It extends that of the parent's.
    pub each: Path,
}
