//! Reads the finished days of a dataset in order, for each account. Every call blocks its thread.

use std::collections::BTreeMap;
use std::time::Duration;

use chrono::{DateTime, NaiveDate};
use lakewright_connector::gap::Recovery;
use lakewright_connector::{DeclaredColumn, Fetch, SourceError, SourceNotice};
use lakewright_proto::SourcePosition;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::config::SubscriptionsConfig;
use super::folder::{self, DayFiles, Folder, MANIFEST};
use super::{changes, manifest};
use crate::common::batch::BatchBuilder;
use crate::common::positions;
use crate::files::decode::records::framer::Pull;
use crate::files::decode::records::rows::Rows;
use crate::files::find::listing::{FileInfo, Listing, now_micros};
use crate::files::find::source::{FileError, SourceFile};

/// The notice kind for an unfinished day that is overdue, or behind which a finished one waits.
const DAY_UNFINISHED: &str = "day_unfinished";
/// AWS finishes every day, so one of this age means that its deliveries have stopped.
const OVERDUE_DAYS: i64 = 3;

/// What has been reported about an unfinished day.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Report {
    Overdue,
    Blocking,
}

/// How far one account's folder has been read.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Cursor {
    /// The day at which reading began.
    first: NaiveDate,
    /// The first day that is not completely read.
    day: NaiveDate,
    /// The index of its next file in the manifest, and the next row of that file.
    file: usize,
    row: u64,
    /// A digest of the list of files to which `file` refers.
    #[serde(skip_serializing_if = "Option::is_none")]
    list: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    report: Option<Report>,
}

impl Cursor {
    fn new(first: NaiveDate) -> Self {
        Self { first, day: first, file: 0, row: 0, list: None, report: None }
    }

    fn move_to(&mut self, day: NaiveDate) {
        *self = Self { first: self.first, ..Self::new(day) };
    }

    /// Starts the day again if its manifest was corrected after part of it had been read.
    fn refer_to(&mut self, listed: &[FileInfo]) {
        let files: Vec<_> =
            listed.iter().map(|file| format!("{} {}", file.name, file.size)).collect();
        let list = Some(xxh3_64(files.join("\n").as_bytes()) as u32);
        if self.list != list {
            self.move_to(self.day);
            self.list = list;
        }
    }
}

fn day_after(day: NaiveDate) -> NaiveDate {
    day.succ_opt().unwrap_or(day)
}

/// The folder that is being read.
struct Current {
    folder: Folder,
    cursor: Cursor,
    days: BTreeMap<NaiveDate, DayFiles>,
    /// The files that the manifest of the cursor's day lists, once it has been read.
    listed: Vec<FileInfo>,
    rows: Option<Rows>,
}

impl Current {
    fn finish_day(&mut self) {
        self.cursor.move_to(day_after(self.cursor.day));
        self.listed.clear();
        self.rows = None;
    }

    /// Adds rows of the cursor's file to a batch, and moves the cursor past them. Returns the
    /// columns of the file, or its fault.
    fn read(
        &mut self,
        batch: &mut BatchBuilder,
        max_bytes: usize,
        max_record_bytes: usize,
    ) -> Result<Result<Vec<DeclaredColumn>, FileError>, SourceError> {
        let file = &self.listed[self.cursor.file];
        let label = format!("{}/{}/{}@", self.folder.account, self.folder.dataset, file.name);
        let open = || {
            let (content, _) = SourceFile::open(&self.folder.listing.root, file)?;
            Rows::parquet(&content, self.cursor.row, max_record_bytes)
        };
        let mut rows = match self.rows.take().map_or_else(open, Ok) {
            Ok(rows) => rows,
            Err(fault) => return Ok(Err(fault)),
        };
        let columns = rows.columns.clone();
        loop {
            match rows.pull(batch, &label, "")? {
                Pull::More if batch.bytes < max_bytes => {}
                Pull::More => {
                    self.cursor.row = rows.at;
                    self.rows = Some(rows);
                    return Ok(Ok(columns));
                }
                Pull::End(_) => break,
                Pull::Fault(fault) => return Ok(Err(fault)),
            }
        }
        self.cursor.file += 1;
        self.cursor.row = 0;
        if self.cursor.file == self.listed.len() {
            self.finish_day();
        }
        Ok(Ok(columns))
    }
}

/// The state of a stream's reader.
pub struct Days {
    root: Listing,
    stream: String,
    skip_through: Option<NaiveDate>,
    max_record_bytes: usize,
    poll: Duration,
    /// The position, which is a cursor for each account.
    cursors: BTreeMap<String, Cursor>,
    /// Whether the position has changed since it was last returned.
    has_moved: bool,
    notices: Vec<SourceNotice>,
    /// The accounts that this poll has yet to list, or `None` between polls.
    accounts: Option<Vec<String>>,
    current: Option<Current>,
    /// Why a day cannot be read. It ends the poll, after the other accounts have been read.
    failure: Option<String>,
}

impl Days {
    pub fn new(
        root: Listing,
        config: &SubscriptionsConfig,
        stream: String,
        position: Option<&SourcePosition>,
    ) -> Result<Self, SourceError> {
        Ok(Self {
            root,
            stream,
            skip_through: config.skip_through,
            max_record_bytes: config.files.max_record_bytes,
            poll: Duration::from_millis(config.files.poll_ms),
            cursors: positions::decode(position)?,
            has_moved: false,
            notices: Vec::new(),
            accounts: None,
            current: None,
            failure: None,
        })
    }

    /// Finds the next file to read and returns `None`, or returns another outcome.
    pub fn prepare(&mut self) -> Result<Option<Fetch>, SourceError> {
        if self.accounts.is_none() {
            self.accounts = Some(folder::accounts(&self.root)?);
        }
        loop {
            if !self.notices.is_empty() {
                return self.progress().map(Some);
            }
            if self.current.as_ref().is_some_and(|current| !current.listed.is_empty()) {
                return Ok(None);
            }
            if let Some(current) = self.current.take() {
                self.open_day(current)?;
            } else if let Some(account) = self.accounts.as_mut().and_then(Vec::pop) {
                self.current = self.list(&account)?;
            } else if self.has_moved {
                return self.progress().map(Some);
            } else {
                self.accounts = None;
                return match self.failure.take() {
                    Some(why) => Err(SourceError::fatal(why)),
                    None => Ok(Some(Fetch::Idle(self.poll))),
                };
            }
        }
    }

    /// Returns the next rows of the file that [`Self::prepare`] found.
    pub fn read(&mut self, max_bytes: usize) -> Result<Fetch, SourceError> {
        let Some(mut current) = self.current.take_if(|current| !current.listed.is_empty()) else {
            return Ok(Fetch::Again);
        };
        let mut batch = BatchBuilder::new();
        let columns = match current.read(&mut batch, max_bytes, self.max_record_bytes)? {
            Ok(columns) => columns,
            Err(fault) => {
                let name = current.listed[current.cursor.file].name.clone();
                let name = name.rsplit('/').next().unwrap_or_default();
                let why = format!("{name}: {}", describe(fault)?);
                self.fail_day(current, &why);
                return Ok(Fetch::Again);
            }
        };
        let account = current.folder.account.clone();
        let dataset = current.folder.dataset.clone();
        self.keep(current);
        if batch.is_empty() {
            return Ok(Fetch::Again);
        }
        let mut rows = batch.finish(self.position()?, Vec::new());
        rows.columns = columns;
        Ok(Fetch::Batch(changes::of(rows, &account, &dataset)))
    }

    fn position(&mut self) -> Result<SourcePosition, SourceError> {
        self.has_moved = false;
        positions::encode(&self.cursors)
    }

    fn progress(&mut self) -> Result<Fetch, SourceError> {
        Ok(Fetch::Progress(self.position()?, std::mem::take(&mut self.notices)))
    }

    /// Stores the cursor of a folder, and continues with that folder.
    fn keep(&mut self, current: Current) {
        self.cursors.insert(current.folder.account.clone(), current.cursor);
        self.has_moved = true;
        self.current = Some(current);
    }

    /// Lists the unread days of an account, if it has the dataset.
    fn list(&self, account: &str) -> Result<Option<Current>, SourceError> {
        let mut folders = Folder::all(&self.root, account)?.into_iter();
        let Some(folder) = folders.find(|of| folder::stream_of(&of.dataset) == self.stream) else {
            return Ok(None);
        };
        let Some(first) = folder.first_day()? else { return Ok(None) };
        // Nothing marks the first day of a subscription, so an earlier one can still appear.
        // Reading starts again there, and the rows that repeat change nothing.
        let stored = self.cursors.get(account).filter(|cursor| cursor.first <= first);
        let cursor = stored.copied().unwrap_or_else(|| Cursor::new(first));
        let days = folder.days_from(cursor.day)?;
        Ok(Some(Current { folder, cursor, days, listed: Vec::new(), rows: None }))
    }

    /// Reads the manifest of the cursor's day. The folder is dropped if it has nothing to read.
    fn open_day(&mut self, mut current: Current) -> Result<(), SourceError> {
        let day = current.cursor.day;
        let mut later = current.days.range(day..);
        let Some((&finished, files)) = later.find(|(_, files)| files.contains_key(MANIFEST)) else {
            self.report_if_overdue(current);
            return Ok(());
        };
        if finished > day {
            self.wait_before(current, finished);
            return Ok(());
        }
        match manifest::listed_files(&current.folder, day, files) {
            Ok(listed) => {
                current.cursor.refer_to(&listed);
                current.listed = listed;
                if current.cursor.file >= current.listed.len() {
                    current.finish_day();
                }
                self.keep(current);
            }
            Err(fault) => self.fail_day(current, &describe(fault)?),
        }
        Ok(())
    }

    /// Handles an unfinished day at the cursor, after which no day is ready.
    fn report_if_overdue(&mut self, mut current: Current) {
        let day = current.cursor.day;
        let today = DateTime::from_timestamp_micros(now_micros()).unwrap_or_default().date_naive();
        if current.cursor.report.is_some() || (today - day).num_days() < OVERDUE_DAYS {
            return;
        }
        let message = format!(
            "{} is overdue, and no later day has arrived; check in AWS that the subscription is \
             active, and can use its bucket and key",
            current.folder.path_of(day)
        );
        self.notices.push(SourceNotice::new(DAY_UNFINISHED, message));
        current.cursor.report = Some(Report::Overdue);
        self.keep(current);
    }

    /// Handles an unfinished day at the cursor, after which the day `finished` is ready.
    fn wait_before(&mut self, mut current: Current, finished: NaiveDate) {
        let day = current.cursor.day;
        let path = current.folder.path_of(day);
        if let Some(last) = self.skip_through.filter(|last| day <= *last) {
            let next = finished.min(day_after(last));
            self.report_gap(&format!("the days from {path} until before {next} are unfinished"));
            current.cursor.move_to(next);
            self.keep(current);
        } else if current.cursor.report != Some(Report::Blocking) {
            let message = format!(
                "{path} has no {MANIFEST} file, so {finished} and later days wait; if AWS will \
                 not deliver it, set the connector's skip_through to {}",
                finished.pred_opt().unwrap_or(day)
            );
            self.notices.push(SourceNotice::new(DAY_UNFINISHED, message));
            current.cursor.report = Some(Report::Blocking);
            self.keep(current);
        }
    }

    /// Handles a finished day that cannot be read.
    fn fail_day(&mut self, mut current: Current, why: &str) {
        let day = current.cursor.day;
        let problem = format!("{} cannot be read: {why}", current.folder.path_of(day));
        if self.skip_through.is_some_and(|last| day <= last) {
            self.report_gap(&problem);
            current.finish_day();
            self.keep(current);
        } else {
            self.failure.get_or_insert(format!(
                "{problem}; later days wait until it is corrected, or until the connector's \
                 skip_through is set to {day}"
            ));
        }
    }

    fn report_gap(&mut self, missing: &str) {
        let remedy = "skip_through passed over them; wait until they are complete";
        self.notices.push(SourceNotice::gap(missing, Recovery::FullRun(remedy)));
    }
}

/// Describes a lasting fault of a file, or returns a transient one as an error.
pub fn describe(fault: FileError) -> Result<String, SourceError> {
    match fault {
        FileError::Bad(_, why) => Ok(why),
        FileError::Transient(why) => Err(SourceError::retry(why, false)),
        FileError::Deleted | FileError::Changed => {
            Err(SourceError::retry("a file changed after it was listed".to_owned(), false))
        }
    }
}
