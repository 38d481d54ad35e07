//! Passes the values of a group's files to inference and to the key check, reading as little as
//! gives the same table.

mod parquet_rows;

use std::collections::{BTreeSet, HashMap};
use std::time::Instant;

use lakewright_actors::packs::infer::divided::Examination;
use lakewright_actors::packs::infer::keys::naming::version;
use lakewright_actors::packs::infer::keys::{Evidence, FirstRows, KeyCheck, Load};
use lakewright_actors::packs::infer::spellings::spelling;
use lakewright_actors::packs::infer::{FormatHints, Inference, Relevant, Table};
use lakewright_actors::tasks::examine::Examiner;
use lakewright_api::admin::LoadProgress;
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::Error;

use super::groups::Group;
use super::input::Input;
use crate::client::{Client, PROGRESS, stage};
use crate::invalid;
use parquet_rows::{Records, Rest};

/// The first spelling of each CSV column, so that all files contribute to one inferred column.
#[derive(Default)]
struct Spellings(HashMap<String, String>);

impl Spellings {
    fn unify(&mut self, mut batch: RawBatch) -> RawBatch {
        if let Some(header) = &mut batch.csv_header {
            let reduced: Vec<String> = header.iter().map(|name| spelling(name)).collect();
            if reduced.iter().collect::<BTreeSet<_>>().len() == header.len() {
                for (name, reduced) in header.iter_mut().zip(reduced) {
                    *name = self.0.entry(reduced).or_insert_with(|| name.clone()).clone();
                }
            }
        }
        batch
    }
}

/// What the files of a group contain.
#[derive(Default)]
pub(crate) struct Scan {
    pub inference: Inference,
    /// The columns that were verified as the key.
    pub key: Vec<usize>,
    pub evidence: Evidence,
    /// The first rows of the first two files, which show whether row numbers identify rows.
    pub beginnings: [FirstRows; 2],
    /// The number of records in each input, including malformed ones.
    pub records: Vec<u64>,
    /// The names of the objects below a URL.
    pub objects: Vec<String>,
}

/// Reads the batches that have the first `bytes` of an input's records, if they are CSV.
pub(crate) async fn beginning(input: &Input, bytes: usize) -> Result<Vec<RawBatch>, Error> {
    let mut batches = Vec::new();
    let mut read = 0;
    let take = |batch: RawBatch| {
        if !matches!(batch.format, PayloadFormat::Csv(_)) {
            return Ok(false);
        }
        read += batch.payload.size();
        batches.push(batch);
        Ok(read < bytes)
    };
    input.read(take).await?;
    Ok(batches)
}

/// Examines the [`beginning`] of a group's only file.
pub(crate) fn scan_beginning(
    group: &Group,
    batches: &[RawBatch],
    hints: FormatHints,
    load: Load<'_>,
    client: &Client,
) -> Result<Scan, Error> {
    let mut pass = Pass::new(group, hints, load, client);
    let mut start = None;
    for batch in batches {
        let begun = Instant::now();
        pass.take(0, &mut start, batch)?;
        pass.advance(batch.records(), begun)?;
    }
    pass.scan.records.push(pass.records);
    pass.scan.evidence = pass.check.finish().map_err(spill_error)?;
    Ok(pass.scan)
}

/// How Parquet files are read after their first records.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Depth {
    /// The key, the version and the columns that were empty so far, if no others can affect the
    /// table.
    Keys,
    /// All columns.
    Columns,
    /// As JSON records, exactly as the connector reads them.
    Records,
}

/// Examines a group. This blocks the thread, while other tasks read and upload.
pub(crate) async fn scan(
    group: &Group,
    hints: FormatHints,
    load: Load<'_>,
    client: &Client,
) -> Result<Scan, Error> {
    let mut depth = Depth::Keys;
    loop {
        client.progress(stage("examining", &group.name, 0));
        let mut pass = Pass::new(group, hints, load, client);
        let Some(deeper) = Box::pin(pass.run(depth)).await? else { return Ok(pass.scan) };
        depth = deeper;
    }
}

fn spill_error(e: std::io::Error) -> Error {
    invalid(format!("cannot verify the key: {e}; set TMPDIR to a directory with free space"))
}

/// One reading of a group's files.
struct Pass<'a> {
    name: &'a str,
    inputs: &'a [Input],
    hints: FormatHints,
    load: Load<'a>,
    client: &'a Client,
    records: u64,
    reported: Instant,
    scan: Scan,
    check: KeyCheck,
    spellings: Spellings,
}

impl<'a> Pass<'a> {
    fn new(group: &'a Group, hints: FormatHints, load: Load<'a>, client: &'a Client) -> Self {
        Self {
            name: &group.name,
            inputs: &group.inputs,
            hints,
            load,
            client,
            records: 0,
            reported: Instant::now(),
            scan: Scan::default(),
            check: KeyCheck::new(&[], 1),
            spellings: Spellings::default(),
        }
    }

    /// Reads all files. Returns a greater depth if this one does not determine the table.
    async fn run(&mut self, depth: Depth) -> Result<Option<Depth>, Error> {
        let mut has_columns = false;
        let mut projection = None;
        for (file, input) in self.inputs.iter().enumerate() {
            let before = self.records;
            let mut records = Records::open(input, depth != Depth::Records).await?;
            Box::pin(self.take_file(file, &mut records)).await?;
            let (_, rest) = records.finish();
            if let Some(mut rest) = rest {
                has_columns = true;
                projection = self.key_columns(&rest).filter(|_| depth == Depth::Keys);
                if let Some(columns) = &projection {
                    rest = rest.project([columns.as_slice(), &self.empty_columns()].concat());
                }
                if !self.take_rest(rest) {
                    return Ok(Some(Depth::Records));
                }
            }
            self.check.end_file();
            self.scan.records.push(self.records - before);
        }
        self.scan.evidence = std::mem::take(&mut self.check).finish().map_err(spill_error)?;
        if has_columns && self.relevant_values() == Relevant::All {
            return Ok(Some(Depth::Records));
        }
        // The connector may reject a row for an unread column. That cannot break a key that holds
        // in all rows, but the row may be the one that breaks it.
        Ok(projection.filter(|columns| !self.holds(columns)).map(|_| Depth::Columns))
    }

    /// Examines the batches of a file. On a node, those after its beginning are divided among cores.
    async fn take_file(&mut self, file: usize, records: &mut Records<'_>) -> Result<(), Error> {
        let lake = self.inputs[file].lake.as_ref();
        let mut examiner = lake.map(|lake| Examiner::new(&lake.services, lake.tenant));
        let mut start = None;
        let before = self.scan.inference.records();
        while let Some(batch) = records.next().await? {
            let mut begun = Instant::now();
            let count = batch.records();
            let mut batch = self.spellings.unify(batch);
            if self.inputs[file].file.path.is_none() {
                self.scan.objects.extend(batch.started_files.iter().flatten().cloned());
            }
            // The strings of a correction are typed into a form, so they declare no type.
            if self.inputs[file].corrected().is_some() && batch.format == PayloadFormat::Json {
                batch.format = PayloadFormat::SheetJson;
            }
            let first = start.unwrap_or(before);
            let has_begun = self.scan.inference.records() - first >= FirstRows::LAST
                && (start.is_some() || file >= self.scan.beginnings.len());
            match examiner.as_mut().filter(|_| has_begun) {
                Some(examiner) => {
                    examiner.take(&mut self.examination(), batch).await?;
                    // The examiner has charged the tenant.
                    begun = Instant::now();
                }
                None => self.take(file, &mut start, &batch)?,
            }
            self.check.end_batch().map_err(spill_error)?;
            self.advance(count, begun)?;
        }
        match &mut examiner {
            Some(examiner) => examiner.finish(&mut self.examination()).await,
            None => Ok(()),
        }
    }

    fn examination(&mut self) -> Examination<'_> {
        Examination { inference: &mut self.scan.inference, check: &mut self.check }
    }

    /// Counts examined records. Fails if the load was cancelled.
    fn advance(&mut self, records: u64, begun: Instant) -> Result<(), Error> {
        self.records += records;
        if self.reported.elapsed() >= PROGRESS {
            self.reported = Instant::now();
            let start = stage("examining", self.name, 0);
            self.client.progress(LoadProgress { done: self.records, ..start });
        }
        self.client.charge(begun)
    }

    /// Examines records. `start` is the number of the first record of their file.
    fn take(
        &mut self,
        file: usize,
        start: &mut Option<u64>,
        batch: &RawBatch,
    ) -> Result<(), Error> {
        let Scan { inference, key, beginnings, .. } = &mut self.scan;
        if inference.is_empty() {
            let mut first = Inference::default();
            first.take_with(batch, |_, _, _| {});
            if first.is_empty() {
                return Ok(());
            }
            let first = first.finish(self.name, self.hints);
            *key = self.load.candidate(&first)?;
            let entity =
                self.load.stored.filter(|_| !self.load.replaces).map(|stored| &stored.entity);
            let optional = self.load.stored.map(|stored| stored.optional_in(&first, key));
            self.check = KeyCheck::new(key, self.inputs.len())
                .with_optional(optional.unwrap_or_default())
                .with_types(&first, entity);
        }
        let is_beginning = start.is_none_or(|at| inference.records() - at < FirstRows::LAST);
        let mut beginning = beginnings.get_mut(file).filter(|_| is_beginning);
        inference.take_with(batch, |record, column, text| {
            if self.check.reads(column) {
                self.check.take(record, column, text);
            }
            if let Some(rows) = &mut beginning {
                rows.take(record + 1 - *start.get_or_insert(record), column, text);
            }
        });
        Ok(())
    }

    fn take_rest(&mut self, rest: Rest) -> bool {
        let wanted: Vec<bool> =
            (0..self.table().fields.len()).map(|at| self.check.reads(at)).collect();
        rest.read(|rows| {
            let begun = Instant::now();
            let check_cell = |record: u64, at: usize, text: &str| self.check.take(record, at, text);
            self.scan.inference.take_rows(rows, |at| wanted.get(at) == Some(&true), check_cell)?;
            self.check.end_batch()?;
            self.advance(rows.num_rows() as u64, begun).map_err(std::io::Error::other)?;
            Ok(true)
        })
    }

    fn table(&self) -> Table {
        self.scan.inference.finish(self.name, self.hints)
    }

    fn relevant_values(&self) -> Relevant {
        self.table().relevant_values(self.load.stored.map(|stored| &stored.entity))
    }

    /// Returns the key and version columns, unless others can affect the table. Several files are
    /// compared by content, and a replacement must be readable in full.
    fn key_columns(&self, rest: &Rest) -> Option<Vec<usize>> {
        if self.inputs.len() > 1 || self.load.replaces || rest.has_nanoseconds() {
            return None;
        }
        let fields = self.table().fields;
        let key = &self.scan.key;
        let is_settled = self.relevant_values() == Relevant::None;
        let version = version(self.name, &fields).filter(|_| !key.is_empty());
        is_settled.then(|| key.iter().copied().chain(version).collect())
    }

    /// Returns the columns for which it is still unknown whether they have any value.
    fn empty_columns(&self) -> Vec<usize> {
        let fields = self.table().fields;
        (0..fields.len()).filter(|at| fields[*at].example.is_empty()).collect()
    }

    /// Returns whether the key is unique and every row has a value in these columns.
    fn holds(&self, columns: &[usize]) -> bool {
        let table = self.table();
        let Evidence { repeated, complete, .. } = self.scan.evidence;
        let is_complete = |at: &usize| table.fields[*at].nulls == 0 && complete == table.records;
        repeated == 0 && columns.iter().all(is_complete)
    }
}
