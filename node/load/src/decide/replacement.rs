//! Puts a load in the place of one earlier file, and points out a file that it may be meant to correct.
//!
//! The earlier file's records are withdrawn in the command that commits the load, so undoing the
//! load brings them back.

use lakewright_actors::transaction::files;
use lakewright_api::admin::{EarlierFile, SampleRow, TableFile};
use lakewright_catalog::records::{RecordSet, Rule, Slice};
use lakewright_connector::delivery::{Delivered, is_named_after};
use lakewright_proto::{Error, Step, quote};

use super::counts::{address_tests, count_rows};
use super::entries::source;
use super::{Job, Plan};
use crate::destination::Destination;
use crate::invalid;

/// The size of the sample of the rows that leave.
const SAMPLE_ROWS: usize = 5;
const SAMPLE_COLUMNS: usize = 20;
const SAMPLE_CHARS: usize = 60;

/// Describes a file of the ledger for the API.
pub fn table_file(file: &Delivered) -> TableFile {
    TableFile {
        id: file.ids.map(|(delivery, _)| delivery.to_string()).unwrap_or_default(),
        name: file.name.clone(),
        records: file.records.count(),
        arrived_at: Some(lakewright_api::time(file.arrived)),
        withdrawn: file.is_withdrawn,
    }
}

/// Returns the last file in effect whose name the plan's only file repeats or extends.
fn namesake(plan: &Plan) -> Option<Delivered> {
    let [input] = plan.inputs.as_slice() else { return None };
    let withdraws = plan.replaces || plan.slices.is_some() || !plan.displaced.records.is_empty();
    if withdraws || input.corrected().is_some() || source(input).is_empty() {
        return None;
    }
    let mut earlier = files::listed(&plan.to.ledger);
    earlier.retain(|file| !file.is_withdrawn && is_named_after(source(input), &file.path));
    // A file that has only grown continues its earlier version.
    earlier.pop().filter(|file| file.file.name != input.listed_name())
}

impl Job<'_> {
    /// Returns the file that the user wants replaced, if any.
    pub(super) fn replaced_file(self, to: &Destination) -> Result<Option<Delivered>, Error> {
        let wanted = &self.options.replace_file;
        if wanted.is_empty() {
            return Ok(None);
        }
        let name = &to.name;
        let Some(table) = &to.table else {
            let error =
                invalid(format!("table {name} does not exist, so it has no file to replace"));
            return Err(error.advise("; name the table with {}", [Step::ChooseTable]));
        };
        // The next export would not replace the new file, which belongs to none.
        if let Some(Rule::Replace(Slice::Folder | Slice::Manifest)) = table.rule() {
            return Err(invalid(format!(
                "the files of {name} are parts of exports; deliver the whole export again"
            )));
        }
        files::named(&self.lake.services.catalog.view(), table, &to.ledger, wanted).map(Some)
    }

    /// Returns the records that the replacement of a file must not overwrite.
    pub(super) fn successors(self, to: &Destination) -> Result<Option<RecordSet>, Error> {
        let view = || self.lake.services.catalog.view();
        let replaced = to.table.as_ref().zip(to.replaced_file.as_ref());
        replaced.map(|(table, file)| files::successors(&view(), table, &file.records)).transpose()
    }

    /// Describes the file that a plan replaces, or in a dry run its namesake.
    pub(super) async fn earlier_file(self, plan: &Plan) -> Result<Option<EarlierFile>, Error> {
        let Plan { to, inputs, .. } = plan;
        let is_preview = self.options.dry_run;
        let file = match &to.replaced_file {
            Some(file) => (!inputs.is_empty()).then(|| file.clone()),
            None => is_preview.then(|| namesake(plan)).flatten(),
        };
        let Some(file) = file else { return Ok(None) };
        let mut earlier = EarlierFile {
            file: Some(table_file(&file)),
            rows: count_rows(self.lake, to, &file.records).await?,
            ..EarlierFile::default()
        };
        if is_preview && to.replaced_file.is_some() && self.lake.host.may_query() {
            self.add_sample(to, &file.records, &mut earlier).await?;
        }
        Ok(Some(earlier))
    }

    async fn add_sample(
        self,
        to: &Destination,
        records: &RecordSet,
        earlier: &mut EarlierFile,
    ) -> Result<(), Error> {
        let tests = address_tests(records);
        let Some((stored, test)) = to.stored.as_ref().zip(tests.first()) else { return Ok(()) };
        let names = stored.entity.fields().iter().map(|column| column.name.clone());
        earlier.columns =
            names.filter(|name| !name.starts_with('_')).take(SAMPLE_COLUMNS).collect();
        let columns = Vec::from_iter(earlier.columns.iter().map(|name| quote::identifier(name)));
        let query = format!(
            "SELECT {} FROM silver.\"{}\" WHERE {test} ORDER BY _address_offset LIMIT {SAMPLE_ROWS}",
            columns.join(", "),
            to.name
        );
        let clip = |value: &String| value.chars().take(SAMPLE_CHARS).collect::<String>();
        for row in to.check(self.lake, &query).await? {
            earlier.sample.push(SampleRow { values: row.iter().map(clip).collect() });
        }
        Ok(())
    }
}
