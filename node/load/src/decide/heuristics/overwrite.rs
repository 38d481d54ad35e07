//! Passes a load's files, and the rows that they would overwrite, to the check for unrelated files.

use lakewright_actors::packs::infer::keys::naming::{is_identifier, is_period};
use lakewright_actors::packs::infer::keys::{FirstRows, Identity, Overlap, Period};
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::packs::infer::{Field, Kind};
use lakewright_actors::supervision::shard::intake::unrelated::Check;
use lakewright_connector::delivery::heuristics::{decide, Decision, Facts};
use lakewright_connector::delivery::{Doubt, Policy};
use lakewright_proto::Error;
use lakewright_storage::pack::{FieldDef, FieldType, KeyOrigin};

use crate::decide::ledger::rows_of;
use crate::decide::Examined;
use crate::decode::examine::any_value;
use crate::decode::groups::Group;
use crate::destination::Destination;
use crate::host::Lake;
use crate::invalid;

/// The number of stored identifiers that are looked for in the files.
const SAMPLE_ROWS: usize = 1_000;
/// The number of stored values that are compared with the records of the same key.
const SAMPLE_VALUES: usize = 200_000;

/// Fails if the files do not resemble the rows that they would overwrite. Returns any notice.
pub(in crate::decide) async fn check(
    lake: &Lake,
    to: &Destination,
    group: &Group,
    found: &Examined,
    stored: &Stored,
) -> Result<Option<String>, Error> {
    let columns =
        stored.entity.fields().iter().filter_map(|def| {
            stored.field_of(def, &found.table).map(|(at, field)| (def, at, field))
        });
    let table = format!("silver.\"{}\"", group.name);
    let comparison = Comparison { lake, to, group, table, columns: columns.collect() };
    let key: Vec<&Field> = found.table.key.iter().map(|at| &found.table.fields[*at]).collect();
    let is_doubtful = found.identity == Identity::Guessed && !stored.has_plausible_key(&key);
    let is_declared = to.disposition().is_some();
    if is_declared && found.identity.is_keyed() {
        return Ok(None);
    }
    let difference = Box::pin(comparison.difference(found, is_doubtful)).await?;
    let facts = Facts { unrelated: difference.as_deref(), ..Facts::default() };
    let policy = Policy { is_declared, ..to.policy(&stored.entity, found.identity) };
    let Decision::Ask(Doubt::Overwrites(difference) | Doubt::Rewrites(difference)) =
        decide(policy, &facts)
    else {
        return Box::pin(comparison.duplicates(found)).await;
    };
    Err(invalid(format!(
        "{} would replace rows of {}, but {difference}; pass --append to keep both, --key COLUMNS \
         to merge on a key, or --replace to keep only the new rows",
        group.inputs[0].shown(),
        group.name
    )))
}

struct Comparison<'a> {
    lake: &'a Lake,
    to: &'a Destination,
    group: &'a Group,
    /// The table's qualified name.
    table: String,
    /// Each stored column, with its index and field in the files.
    columns: Vec<(&'a FieldDef, usize, &'a Field)>,
}

impl Comparison<'_> {
    /// A load treats the key of a folder's pack as declared, although it can be a guess.
    fn is_guessed(&self, found: &Examined) -> bool {
        let other = self.to.stored.as_ref().filter(|_| self.to.other_pack.is_some());
        found.identity == Identity::Guessed
            || other.is_some_and(|old| {
                old.entity.follows() && old.entity.key_origin() == KeyOrigin::Guessed
            })
    }

    /// Returns the SQL condition for the rows that a load would overwrite only because of their
    /// position in a file.
    fn rows_at_risk(&self, found: &Examined) -> Option<String> {
        let records = found.table.records;
        let is_numbered = found.evidence.is_row_number && records >= FirstRows::MIN_RECORDS;
        match found.identity {
            Identity::Position => rows_of(self.group.inputs.iter().map(|input| &input.name)),
            _ if is_numbered && self.is_guessed(found) => {
                Some(format!("{} <= {records}", self.number(found)))
            }
            _ => None,
        }
    }

    /// Returns a row's key as a SQL integer, preferably a column whose statistics limit the scan.
    fn number(&self, found: &Examined) -> String {
        let mut integers = self.columns.iter().filter(|c| c.0.kind == FieldType::Int);
        match integers.find(|c| found.table.key == [c.1]) {
            Some((def, ..)) => format!("\"{}\"", def.name),
            None => "TRY_CAST(_source_key AS bigint)".to_owned(),
        }
    }

    /// Describes how the files differ from the rows that they would overwrite, if they are unrelated.
    async fn difference(
        &self,
        found: &Examined,
        is_doubtful: bool,
    ) -> Result<Option<String>, Error> {
        let mut check = Check::default();
        if let Some(condition) = self.rows_at_risk(found) {
            let rows = format!("{} WHERE {condition}", self.table);
            self.sample_periods(&mut check, &rows).await?;
            match found.identity {
                Identity::Position => self.sample_identifiers(&mut check, &rows).await?,
                _ => self.sample_first_rows(&mut check, found).await?,
            }
        }
        let columns = check.columns();
        if !columns.is_empty() {
            any_value(self.group, &columns, |_, at, text| check.take(at, text)).await?;
        }
        if let ([key], true) = (found.table.key.as_slice(), self.is_guessed(found)) {
            let is_compared = |name: &str| is_doubtful || is_period(name);
            let counts = self.overlap(*key, is_compared, &self.table).await?;
            let key = format!("key {}", found.table.fields[*key].name);
            if is_doubtful {
                check.compare_values(&key, counts);
            } else if found.table.version.is_none() {
                check.compare_periods(&key, counts);
            }
        }
        Ok(check.finish())
    }

    async fn sample_periods(&self, check: &mut Check, rows: &str) -> Result<(), Error> {
        for &(def, at, field) in self.columns.iter().filter(|c| Period::is_dated(c.2)) {
            let column = &def.name;
            let day = |of: &str| format!("left(CAST({of}(\"{column}\") AS text), 10) AS {of}_day");
            let query = format!("SELECT {}, {} FROM {rows}", day("min"), day("max"));
            let range = self.to.check(self.lake, &query).await?.concat();
            let [first, last] = range.as_slice() else { continue };
            if let Some(period) = Period::new(field, first, last) {
                let bounds = self.lake.host.may_query().then_some((first.as_str(), last.as_str()));
                check.expect_period(at, column, period, bounds);
            }
        }
        Ok(())
    }

    async fn sample_identifiers(&self, check: &mut Check, rows: &str) -> Result<(), Error> {
        if let Some(&(def, at, _)) = self.columns.iter().find(|c| is_identifier(c.2)) {
            let query = format!("SELECT \"{}\" FROM {rows} LIMIT {SAMPLE_ROWS}", def.name);
            let values = self.to.check(self.lake, &query).await?.concat();
            check.expect_identifiers(at, &def.name, &values);
        }
        Ok(())
    }

    async fn sample_first_rows(&self, check: &mut Check, found: &Examined) -> Result<(), Error> {
        let names: Vec<String> = self.columns.iter().map(|c| format!("\"{}\"", c.0.name)).collect();
        let query = format!(
            "SELECT {}, _source_key FROM {} WHERE {} BETWEEN 1 AND {}",
            names.join(", "),
            self.table,
            self.number(found),
            FirstRows::LAST
        );
        let mut stored = FirstRows::default();
        for row in self.to.check(self.lake, &query).await? {
            let Some(number) = row.last().and_then(|key| key.parse::<u64>().ok()) else { continue };
            for (column, value) in self.columns.iter().zip(&row) {
                stored.take(number, column.1, value);
            }
        }
        let fields = found.table.fields.iter().enumerate();
        let others = fields.filter(|(at, _)| !found.table.key.contains(at));
        let others = others.map(|(at, field)| (at, field.kind == Kind::Text));
        check.compare_first_rows(&stored, &found.first_rows, others);
        Ok(())
    }

    /// Returns a notice if the files look like a later export of rows that came from other files.
    async fn duplicates(&self, found: &Examined) -> Result<Option<String>, Error> {
        let is_added = self.group.inputs.iter().all(|input| input.corrects.is_empty());
        let own =
            self.rows_at_risk(found).filter(|_| is_added && found.identity == Identity::Position);
        let identifier = self.columns.iter().find(|c| is_identifier(c.2));
        let (Some(own), Some(&(def, at, _))) = (own, identifier) else { return Ok(None) };
        let rows = format!("{} WHERE NOT ({own})", self.table);
        let (shared, identical) = self.overlap(at, |_: &str| true, &rows).await?;
        Ok((identical > 0 && identical * 3 >= shared).then(|| {
            format!(
                "at least {identical} records duplicate rows from other files; to keep one row per \
                 {0}: lakewright load --name {1} --key {0}",
                def.name, self.group.name
            )
        }))
    }

    /// Compares a sample of `rows` with the records of the same `key`; see [`Overlap::finish`].
    async fn overlap(
        &self,
        key: usize,
        is_compared: impl Fn(&str) -> bool,
        rows: &str,
    ) -> Result<(u64, u64), Error> {
        let mut columns: Vec<(usize, &FieldDef)> =
            self.columns.iter().map(|c| (c.1, c.0)).collect();
        columns.retain(|c| c.0 == key || is_compared(c.1.name.as_str()));
        columns.sort_by_key(|c| c.0 != key);
        if columns.len() < 2 {
            return Ok((0, 0));
        }
        let names: Vec<String> = columns.iter().map(|c| format!("\"{}\"", c.1.name)).collect();
        let limit = SAMPLE_VALUES / columns.len();
        let query = format!("SELECT {} FROM {rows} LIMIT {limit}", names.join(", "));
        let values = self.to.check(self.lake, &query).await?;
        let Some(mut overlap) = Overlap::new(&columns, &values).filter(|_| !values.is_empty())
        else {
            return Ok((0, 0));
        };
        let take = |record: u64, column: usize, text: &str| {
            overlap.take(record, column, text);
            false
        };
        let compared: Vec<usize> = columns.iter().map(|c| c.0).collect();
        any_value(self.group, &compared, take).await?;
        Ok(overlap.finish())
    }
}
