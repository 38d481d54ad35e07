//! Plans a load by its table's rule: append, merge by key, or replace a slice.

use lakewright_actors::supervision::shard::intake::foreign::Fields;
use lakewright_actors::transaction::slices;
use lakewright_api::admin::{LoadOptions, LoadedTable};
use lakewright_catalog::records::{Rule, Slice};
use lakewright_proto::{Error, Step};

use super::{Job, Plan, Planned};
use crate::decode::groups::Group;
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::find::exports::folder_of;
use crate::options::Chosen;
use crate::{internal, invalid, options};

/// Adds the rule to a table's summary. Fails if the chosen one does not fit its key.
pub(crate) fn describe(to: &Destination, summary: &mut LoadedTable) -> Result<(), Error> {
    // A load with `--append` or `--replace` follows no rule, but the table keeps its slice.
    let recorded = to.table.as_ref().and_then(|table| table.rule()).map(Chosen::Rule);
    let shown = to.rule.as_ref().or(recorded.as_ref());
    summary.slice = match shown {
        Some(Chosen::Rule(Rule::Replace(slice))) => slices::name_of(to.table.as_ref(), *slice)?,
        Some(Chosen::Column(name)) => format!("column:{name}"),
        _ => String::new(),
    };
    let implied = if summary.key.is_empty() { Rule::Append } else { Rule::Merge };
    let confirmed = shown.map(Chosen::rule);
    let rule = confirmed.filter(|rule| matches!(rule, Rule::Replace(_))).unwrap_or(implied);
    summary.mode = options::mode_name(rule).to_owned();
    summary.is_mode_set = confirmed == Some(rule);
    let table = &to.name;
    match implied {
        _ if summary.is_mode_set || !to.records_rule => Ok(()),
        Rule::Append => Err(invalid(format!("{table} has no key to merge on"))
            .advise("; add {}", [Step::ChooseKey])),
        _ => Err(invalid(format!("{table} has a key")).advise(
            "; run `{} append` to make a row of every record loaded so far",
            [Step::Resolve.on(table)],
        )),
    }
}

/// Fails if the inputs lack what a slice needs.
fn require_parts(to: &Destination, slice: Slice, inputs: &[Input]) -> Result<(), Error> {
    let has_manifest =
        inputs.iter().any(|input| input.file.listed.is_some() || input.has_manifests);
    let lacks = |input: &Input| match slice {
        Slice::Table => None,
        Slice::Manifest => (!has_manifest).then_some("a manifest that lists it"),
        _ if input.file.path.is_none() => Some("a local path; a connector can read the URL"),
        Slice::Folder => folder_of(&input.file).is_empty().then_some("a folder"),
        Slice::File => input.file.origin.path.is_empty().then_some("a name"),
        Slice::Column(_) => None,
    };
    match inputs.iter().find_map(|input| Some((input.shown(), lacks(input)?))) {
        Some((file, what)) => {
            let why = format!("the slice of {} requires {file} to have {what}", to.name);
            Err(invalid(why).advise("; pass {} to add its records regardless", [Step::Append]))
        }
        None => Ok(()),
    }
}

impl Job<'_> {
    /// Plans a group, after asking for its table's rule if a file is held. `unread` says why other
    /// files of the load were skipped.
    pub async fn plan_by_rule(
        self,
        group: Group,
        to: Destination,
        unread: &[String],
    ) -> Result<Plan, Error> {
        let options = match Box::pin(self.follow_rule(group.clone(), to.clone(), unread)).await? {
            Planned::Ready(plan) => return Ok(*plan),
            Planned::Held { choice, is_keyed } => {
                // No answer would admit a file of another table.
                self.check_columns(&to, &group.inputs)?;
                self.ask_rule(&to, &choice, is_keyed).await?
            }
        };
        match Box::pin(Job { options: &options, ..self }.follow_rule(group, to, unread)).await? {
            Planned::Ready(plan) => Ok(*plan),
            Planned::Held { .. } => Err(internal("a file is held although the rule is confirmed")),
        }
    }

    /// Sets `to.rule`: the chosen or recorded one, or else that of the files' manifests.
    fn choose_rule(self, group: &mut Group, to: &mut Destination) -> Result<(), Error> {
        let is_exception = self.options.append
            || self.options.replace
            || !self.options.replace_file.is_empty()
            || group.inputs.iter().any(|input| input.corrected().is_some());
        if !is_exception {
            let recorded = to.table.as_ref().and_then(|table| table.rule());
            let is_listed =
                group.inputs.iter().any(|input| input.file.listed.is_some() || input.has_manifests);
            let implied =
                (is_listed && recorded.is_none()).then_some(Rule::Replace(Slice::Manifest));
            let chosen = options::rule(self.options)?.or(implied.map(Chosen::Rule));
            to.records_rule = chosen.is_some();
            to.rule = chosen.or(recorded.map(Chosen::Rule));
        }
        if to.slice().is_none() && !self.options.replace {
            group.inputs.iter_mut().for_each(|input| input.has_manifests = false);
        }
        to.slice().map_or(Ok(()), |slice| require_parts(to, slice, &group.inputs))
    }

    async fn follow_rule(
        self,
        mut group: Group,
        mut to: Destination,
        unread: &[String],
    ) -> Result<Planned, Error> {
        self.choose_rule(&mut group, &mut to)?;
        let needs_all = matches!(to.slice(), Some(Slice::Table | Slice::Folder | Slice::Column(_)));
        if let Some(why) = self.options.unreadable.iter().chain(unread).next().filter(|_| needs_all)
        {
            return Err(invalid(format!("{why}; a slice needs records from every file")));
        }
        let replace = self.options.replace || to.slice() == Some(Slice::Table);
        let options = LoadOptions { replace, ..self.options.clone() };
        let job = Job { options: &options, ..self };
        let mut plan = match Box::pin(job.plan(group, to)).await? {
            Planned::Ready(plan) => plan,
            unready => return Ok(unready),
        };
        self.check_columns(&plan.to, &plan.inputs)?;
        if let Some(Chosen::Column(name)) = &plan.to.rule
            && plan.target.entity.fields().iter().all(|def| def.name != *name)
        {
            return Err(invalid(format!("{} has no column {name}", plan.to.name)));
        }
        describe(&plan.to, &mut plan.summary)?;
        if self.options.append {
            Box::pin(self.require_new_keys(&plan)).await?;
        }
        Ok(Planned::Ready(plan))
    }

    /// Fails if `--append` would store a declared key twice, or change a row.
    async fn require_new_keys(self, plan: &Plan) -> Result<(), Error> {
        if plan.summary.key.is_empty() {
            return Ok(());
        }
        let LoadedTable { updated, deleted, stale, .. } = Box::pin(self.rehearse(plan)).await?;
        let table = &plan.to.name;
        match updated + deleted + stale {
            0 => Ok(()),
            count => Err(invalid(format!(
                "cannot append to {table} because {count} records repeat its key {}",
                plan.summary.key.join(",")
            ))
            .advise(
                "; omit --append to update those rows, or remove the key with `{}`",
                [Step::RemoveKey.on(table)],
            )),
        }
    }

    /// Fails if a file has other columns than the table, unless the user has asked for that.
    fn check_columns(self, to: &Destination, inputs: &[Input]) -> Result<(), Error> {
        let options = self.options;
        let is_intended = options.append || options.replace || options.reload || to.rows() == 0;
        let Some(stored) = to.stored.as_ref().filter(|_| !is_intended) else { return Ok(()) };
        let fields = Fields::of(&stored.entity, &self.policy(to, stored, stored.identity));
        match inputs.iter().find(|input| fields.exclude(&input.columns)) {
            None => Ok(()),
            Some(input) => Err(invalid(format!(
                "nothing was loaded, because {} has none of the table's columns, apart from any \
                 key",
                input.shown()
            ))
            .advise(
                &format!(
                    "; choose another table with {{}}, or pass {{}} to add its columns to {}",
                    to.name
                ),
                [Step::ChooseTable, Step::Reload],
            )),
        }
    }
}
