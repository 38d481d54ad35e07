//! Applies a table's mode to a load: whether its files are merged, appended or replace the rows.

use lakewright_actors::supervision::shard::intake::foreign::Fields;
use lakewright_actors::transaction::slices;
use lakewright_api::admin::{LoadOptions, LoadedTable};
use lakewright_catalog::records::{Disposition, Slice};
use lakewright_connector::delivery::Doubt;
use lakewright_proto::Error;

use super::corrections::corrected;
use super::{Job, Plan};
use crate::decode::groups::Group;
use crate::destination::Destination;
use crate::options::Sliced;
use crate::{invalid, options};

/// Adds the mode to a table's summary. Fails if the chosen one does not fit its key.
pub(crate) fn describe(to: &Destination, summary: &mut LoadedTable) -> Result<(), Error> {
    if let Some(slice) = &to.slice {
        summary.slice = match slice {
            Sliced::By(slice) => slices::name_of(to.table.as_ref(), *slice)?,
            Sliced::ByName(column) => format!("column:{column}"),
        };
        (summary.mode, summary.is_mode_set) = (Disposition::Replace.as_str().to_owned(), true);
        return Ok(());
    }
    let by_key = if summary.key.is_empty() { Disposition::Append } else { Disposition::Merge };
    let mode = to.disposition().filter(|own| *own == Disposition::Replace).unwrap_or(by_key);
    mode.as_str().clone_into(&mut summary.mode);
    summary.is_mode_set = to.disposition() == Some(mode);
    if mode == Disposition::Replace {
        "table".clone_into(&mut summary.slice);
    }
    let table = &to.name;
    match to.chosen.filter(|chosen| *chosen != mode) {
        None => Ok(()),
        Some(Disposition::Merge) => {
            Err(invalid(format!("{table} has no key to merge on; add --key COLUMNS")))
        }
        Some(_) => Err(invalid(format!(
            "{table} has a key; run `lakewright load --name {table} --mode append` without files \
             or --key to make a row of every record loaded so far"
        ))),
    }
}

impl Job<'_> {
    /// Plans a group in its table's mode. `unread` says why other files of the load were skipped.
    pub async fn plan_in_mode(
        self,
        mut group: Group,
        mut to: Destination,
        unread: &[String],
    ) -> Result<Plan, Error> {
        to.chosen = options::mode(self.options)?;
        self.choose_slice(&mut group, &mut to)?;
        let mut options = LoadOptions::clone(self.options);
        if let Some(why) = options.unreadable.iter().chain(unread).next() {
            if matches!(
                to.slice,
                Some(Sliced::By(Slice::Folder | Slice::Column(_)) | Sliced::ByName(_))
            ) {
                return Err(invalid(format!("{why}; a slice needs records from every file")));
            }
        }
        let is_default = !options.append
            && !options.replace
            && group.inputs.iter().all(|own| corrected(own).is_none());
        match to.disposition().filter(|_| is_default) {
            Some(Disposition::Replace) => {
                if let Some(why) = options.unreadable.first() {
                    return Err(invalid(format!(
                        "{why}; the mode replace needs records from every file"
                    )));
                }
                if let Some(why) = unread.first() {
                    return Err(invalid(format!(
                        "{why}; {} has the mode replace, so pass --replace to confirm that the \
                         other files are complete",
                        to.name
                    )));
                }
                options.replace = true;
            }
            Some(Disposition::Append) => {
                options.append = to.table.is_none() && options.key.is_empty()
            }
            _ => {}
        }
        let job = Job { options: &options, ..self };
        let mut plan = match options.append {
            true => Box::pin(job.plan_append(group, to)).await?,
            false => Box::pin(job.plan(group, to)).await?,
        };
        self.check_columns(&mut plan).await?;
        if let Some(Sliced::ByName(column)) = &plan.to.slice {
            if plan.target.entity.fields().iter().all(|def| def.name != *column) {
                return Err(invalid(format!("{} has no column {column}", plan.to.name)));
            }
        }
        describe(&plan.to, &mut plan.summary)?;
        Ok(plan)
    }

    /// Fails if a file has other columns than the table, unless the user has asked for that. One that
    /// shares the key may add columns to the rows, so a script only gets a warning.
    async fn check_columns(self, plan: &mut Plan) -> Result<(), Error> {
        let (to, options) = (&plan.to, self.options);
        let is_confirmed = options.append || options.replace || options.reload || to.rows() == 0;
        let Some(stored) = to.stored.as_ref().filter(|_| !is_confirmed) else { return Ok(()) };
        let is_keyed = stored.identity.is_keyed() && options.key.is_empty();
        let excluded = |is_keyed: bool| {
            let fields = Fields::of(&stored.entity, is_keyed, to.disposition());
            Vec::from_iter(plan.inputs.iter().filter(|input| fields.exclude(&input.columns)))
        };
        let (foreign, doubtful) = (excluded(false), excluded(is_keyed));
        let Some(input) = foreign.first().or(doubtful.first()) else { return Ok(()) };
        let what = format!("{} {}", input.shown(), Doubt::Foreign(Disposition::Merge));
        let replaces = plan.replaces || plan.slices.is_some();
        if foreign.is_empty() && !(replaces && doubtful.len() == plan.inputs.len()) {
            if !options.interactive || options.dry_run {
                let remedy = format!("if it belongs elsewhere, run `lakewright undo {}`", to.name);
                plan.summary.notices.push(format!("warning: {what}; {remedy}"));
                return Ok(());
            }
            if self.client.ask(format!("{what}. Load it (y) or not (n)?"), ["y", "n"]).await? {
                return Ok(());
            }
        }
        Err(invalid(format!(
            "nothing was loaded, because {what}; choose another table with --name, or pass --reload \
             to add its columns to {}",
            to.name
        )))
    }
}
