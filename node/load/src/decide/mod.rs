//! Stage 3: reads a group's files in full and plans its table, before anything is changed.

mod archives;
mod author;
mod corrections;
pub(crate) mod counts;
pub(crate) mod deliveries;
mod describe;
mod documents;
pub(crate) mod entries;
mod forecast;
mod inference;
mod nested;
mod order;
mod policies;
mod question;
mod reading;
mod replacement;
pub(crate) mod rule;
mod stored_rows;
mod types;
mod unlisted;
mod urls;
mod values;

use std::collections::BTreeSet;

use lakewright_actors::packs::infer::forecast::Forecast;
use lakewright_actors::packs::infer::keys::{Choice, Identity, Load};
use lakewright_actors::packs::infer::stored::{Files, Stored, extend_pack, new_pack};
use lakewright_actors::transaction::Displaced;
use lakewright_api::admin::{LoadOptions, LoadedTable};
use lakewright_catalog::records::{RecordSet, Rule};
use lakewright_connector::delivery;
use lakewright_proto::{Advise as _, Error, ErrorCode, Message, Step};
use lakewright_storage::pack::KeyScope;
use serde_json::Value;

use crate::client::Client;
use crate::decode::groups::Group;
use crate::decode::input::Input;
use crate::destination::{Destination, stream};
use crate::find::listing::Listing;
use crate::host::Lake;
use crate::options::Chosen;
use crate::upload::{Uploads, size};
use crate::{invalid, options};
use deliveries::Selection;
use entries::{has_binary_hex, name_inputs};
pub use inference::infer;
use inference::{Examined, ambiguity_messages, examine};
pub use question::rule_question;
pub use replacement::table_file;

/// A smaller file is stored too quickly to benefit from an early start.
const EARLY_BYTES: u64 = 16 << 20;

/// Returns the notice of a new key.
pub(crate) fn rekeyed() -> Message {
    "the key changed, so the table is rebuilt from every record loaded so far, including those that \
     later files updated or removed"
        .advise("; to keep only the current files, load them with {}", [Step::Replace])
}

/// A load in progress.
#[derive(Clone, Copy)]
pub(crate) struct Job<'a> {
    pub lake: &'a Lake,
    pub client: &'a Client,
    pub options: &'a LoadOptions,
    pub uploads: &'a Uploads,
    pub listing: &'a Listing,
    /// Whether the files belong to several tables.
    pub has_other_tables: bool,
    pub examination: Examination,
}

/// How much of its files a load examines.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Examination {
    Full,
    /// A new table may be inferred from the beginning of its file.
    Beginning,
    /// All, because that forecast has missed.
    Repeated,
}

/// The result of planning a table.
enum Planned {
    Ready(Box<Plan>),
    /// The table's rule has to be confirmed first.
    Held {
        choice: delivery::Choice,
        is_keyed: bool,
    },
}

/// Everything that is needed to load a table.
pub(crate) struct Plan {
    pub to: Destination,
    /// The table as it will be after the load.
    pub target: Stored,
    pub stream: String,
    /// The inputs to read, without those that would change nothing.
    pub inputs: Vec<Input>,
    /// The number of records in them, which is an estimate if there is a forecast.
    pub records: u64,
    /// What the records must look like, if only the first were examined.
    pub forecast: Option<Forecast>,
    /// Whether they share keys, so that their order matters.
    pub is_ordered: bool,
    /// Whether they replace the rows of an existing table.
    pub replaces: bool,
    /// The earlier records that they take the place of otherwise.
    pub displaced: Displaced,
    /// If they replace slices, the records that are already known to be in those.
    pub slices: Option<RecordSet>,
    /// The pack that reads the records, if empty columns get their types when the load commits.
    pub untyped: Option<Files>,
    /// What is known before the records are loaded.
    pub summary: LoadedTable,
}

impl Plan {
    pub fn is_pack_changed(&self) -> bool {
        self.to.stored.as_ref().is_none_or(|stored| stored.files != self.target.files)
    }

    /// Returns the hash of the target's pack, after checking and storing any new version.
    pub async fn store_pack(&self, lake: &Lake, dry_run: bool) -> Result<String, Error> {
        let current = self.to.table.as_ref().and_then(|table| table.pack.clone());
        if let Some(hash) = current.filter(|_| !self.is_pack_changed()) {
            return Ok(hash);
        }
        let revises = (self.replaces || self.untyped.is_some()).then_some(self.to.name.as_str());
        lake.host.store_pack(self.target.files.clone(), revises, dry_run).await
    }
}

/// Makes a table read the column spellings of all files.
fn respell(table: &mut Stored, group: &Group) -> Result<Vec<String>, Error> {
    let mut notices = Vec::new();
    for names in group.inputs.iter().map(|input| &input.columns).collect::<BTreeSet<_>>() {
        notices.extend(table.respell(names)?);
        notices.extend(table.separate_aliases(names)?);
    }
    Ok(notices)
}

impl Job<'_> {
    /// Plans the load of a group.
    async fn plan(self, mut group: Group, mut to: Destination) -> Result<Planned, Error> {
        self.prepare(&mut group, &mut to).await?;
        let revises = to.other_pack.is_none()
            && to.stored.as_ref().is_some_and(Stored::is_inferred)
            && self.lake.host.may_edit_packs();
        let mut is_revised = false;
        let first = self.attempt(group.clone(), to.clone(), revises, &mut is_revised);
        match Box::pin(first).await {
            // A rule, a view or a mart needs the old columns.
            Err(e) if is_revised && e.code == ErrorCode::InvalidArgument => {
                let mut planned = Box::pin(self.attempt(group, to, false, &mut is_revised)).await?;
                if let Planned::Ready(plan) = &mut planned {
                    plan.summary.notices.push(format!(
                        "the columns were not inferred again: {}",
                        self.client.text(e.to_message())
                    ));
                }
                Ok(planned)
            }
            planned => planned,
        }
    }

    /// Checks the options against the table, and completes the settings of the inputs.
    async fn prepare(self, group: &mut Group, to: &mut Destination) -> Result<(), Error> {
        let first = &group.inputs[0];
        let name = group.name.clone();
        to.check_source(first.file.path.is_none().then(|| first.shown()))?;
        to.read_history(self.lake).await?;
        to.replaced_file = self.replaced_file(to)?;
        self.order(group, to);
        nested::choose_path(self, group, to);
        self.use_table_settings(group, to)?;
        if to.settings()["binary_hex"] == true || has_binary_hex(to) {
            group.inputs.iter_mut().for_each(|i| i.config["binary_hex"] = Value::from(true));
        }
        let Some(stored) = &mut to.stored else { return Ok(()) };
        if self.options.header.is_empty() {
            group.match_header(stored).await;
        }
        // The marts of another pack depend on its key.
        if let Some(pack) = to.other_pack.as_ref().filter(|_| stored.identity.is_keyed()) {
            if self.options.append {
                return Err(invalid(format!(
                    "cannot append to {name} because pack {pack} defines its key"
                )));
            }
            stored.identity = Identity::Declared;
        }
        if self.options.replace && matches!(stored.entity.scope(), KeyScope::Path(_)) {
            return Err(invalid(format!(
                "a replacement cannot remove rows from {name}, because its key has a `scope`"
            )));
        }
        Ok(())
    }

    /// Returns whether a replacement chooses the key as for a new table.
    fn starts_over(self, group: &Group, to: &Destination, stored: &Stored) -> bool {
        let names = &group.inputs[0].columns;
        let key = stored.key_columns();
        match stored.identity {
            _ if to.is_blank => stored.has_generated_key(),
            _ if !self.options.key.is_empty() => false,
            Identity::Declared | Identity::Record => false,
            Identity::Guessed => stored.lacking(names).iter().any(|column| key.contains(column)),
            Identity::Position | Identity::Appended => stored.known_names(names) * 2 < names.len(),
        }
    }

    /// Returns how the user wants rows identified. Under a rule that needs no key, a guessed one
    /// could only lose records.
    fn key_choice(self, to: &Destination) -> Result<Choice, Error> {
        let choice = options::choice(self.options);
        let appends = to.rule.as_ref().map(Chosen::rule) == Some(Rule::Append);
        let ignores_key = match &to.stored {
            None => appends,
            Some(stored) => {
                stored.identity == Identity::Guessed && (appends || to.has_partial_slice())
            }
        };
        if choice != Choice::Automatic || !ignores_key {
            return Ok(choice);
        }
        if to.records_rule && !to.sources(self.lake)?.is_empty() {
            let error = invalid(format!("a connector merges on the key of {}", to.name));
            let resolve = [Step::Resolve.on(&to.name)];
            return Err(error.advise("; first confirm the rule with `{}`", resolve));
        }
        Ok(Choice::Append)
    }

    /// Makes one plan. Sets `is_revised` once a failure may be due to revised columns.
    async fn attempt(
        self,
        mut group: Group,
        to: Destination,
        revises: bool,
        is_revised: &mut bool,
    ) -> Result<Planned, Error> {
        let Self { lake, client, options, .. } = self;
        let mut stored = to.stored.clone();
        let choice = self.key_choice(&to)?;
        let respelled = stored.as_mut().map(|stored| respell(stored, &group)).transpose()?;
        let replaces = stored.is_some()
            && (options.replace || revises && to.is_blank && !to.has_partial_slice());
        let infers = revises && replaces;
        let basis = stored.as_ref().filter(|old| !(infers && self.starts_over(&group, &to, old)));
        let load = Load { choice: &choice, stored: basis, replaces: options.replace };
        self.upload_early(&group, &to)?;
        let mut examined = match Box::pin(self.examine_beginning(&group, &to, load)).await? {
            Some(examined) => examined,
            None => Box::pin(examine(client, &group, options, load)).await?,
        };
        if !examined.table.ambiguities.is_empty() {
            return Err(invalid(ambiguity_messages(client, &examined.table).join("; ")));
        }
        if examined.identity == Identity::Appended && infers {
            // The version, which prevented this, is removed.
            examined.identity = Identity::Position;
        }
        if examined.identity == Identity::Guessed && stored.is_none() && to.has_partial_slice() {
            examined.identity = Identity::Position;
            examined.table.key.clear();
            examined.table.version = None;
        }
        let identity = examined.identity;
        let keeps_key =
            basis.is_some_and(|old| old.identity == identity || !options.key.is_empty());
        // Row keys have only the name of an object, so its new version would overwrite the old.
        let is_appended = identity == Identity::Appended
            || identity == Identity::Position && to.records_rule && to.rows() > 0;
        if is_appended && group.inputs[0].file.path.is_none() && !replaces && to.slice().is_none() {
            let error = invalid(format!("cannot append from a URL to {}", group.name));
            return Err(error.advise("; first run `{}`", [Step::RemoveKey.on(&group.name)]));
        }
        examined.notices.extend(respelled.into_iter().flatten());
        let Selection { mut inputs, skipped, replaced, revived, question } =
            Box::pin(self.select(&mut group, &to, &mut examined)).await?;
        if let Some(choice) = question {
            return Ok(Planned::Held { choice, is_keyed: identity.is_keyed() });
        }
        // Skipping every file must not empty the table.
        let replaces = replaces && !inputs.is_empty();
        let records = examined.records.iter().sum::<u64>() - skipped;
        let may_repeat = identity == Identity::Position
            && !replaces
            && to.slice().is_none()
            && to.replaced_file.is_none()
            && group.inputs[0].file.path.is_some()
            && self.has_unlisted(&to)?;
        let is_renamed = may_repeat && Box::pin(self.rename_unlisted(&to, &mut inputs)).await?;
        if may_repeat
            && !is_renamed
            && to.rule.is_none()
            && !options.reload
            && let Some(choice) = unlisted::question(&to, &inputs, records)
        {
            return Ok(Planned::Held { choice, is_keyed: false });
        }
        let strays = match inputs.is_empty() {
            true => types::Strays::default(),
            false => Box::pin(self.strays(&to, stored.as_mut(), &mut examined, replaces)).await?,
        };
        let mut target = match stored {
            None => to.bind(lake, new_pack(&examined.table, identity))?,
            Some(stored) if inputs.is_empty() => stored,
            Some(mut stored) if infers => {
                *is_revised = true;
                stored.declare_types(&to.retyped_columns(lake)?)?;
                let columns =
                    Box::pin(self.kept_columns(&to, &stored, &examined.table, &strays)).await?;
                examined.notices.extend(stored.infer_again(
                    &examined.table,
                    identity,
                    keeps_key,
                    &columns,
                )?);
                stored
            }
            Some(mut stored) => {
                let is_explicit = !options.name.is_empty() || replaces;
                let merged = extend_pack(&examined.table, stored.files.clone(), is_explicit)?;
                examined.notices.extend(merged.remarks);
                merged.files.map(|files| stored.update(files)).transpose()?;
                stored
            }
        };
        examined.notices.extend(respell(&mut target, &group)?);
        strays.reject_in(&mut target, &examined.table)?;
        if let Choice::Key(columns) = &choice
            && target.declare_key(columns)?
            && !replaces
        {
            examined.notices.push(client.text(rekeyed()));
        }
        target.identity = identity;
        examined.notices.extend(Box::pin(self.type_key(&to, &mut target, replaces)).await?);
        if identity == Identity::Position && (infers && replaces || to.table.is_none()) {
            target.clear_missing_columns()?;
        }
        examined.notices.extend(Box::pin(self.nest(&group, &to, &mut target)).await?);
        let mut untyped = None;
        if revises && !replaces && !inputs.is_empty() {
            untyped = Box::pin(self.type_empty_columns(&to, &mut target, &examined.table)).await?;
            *is_revised = untyped.is_some();
        }
        if !inputs.is_empty() {
            let notices =
                Box::pin(self.check_values(&to, &target, &examined.table, replaces)).await?;
            examined.notices.extend(notices);
        }
        let type_changes =
            strays.changes(to.stored.as_ref().filter(|_| !to.is_blank), &target, &examined.table);
        let mut summary = describe::table(&to, &target, &examined);
        nested::describe(&to, &target, &mut summary)?;
        let has_slices = to.has_partial_slice() && !inputs.is_empty();
        let mut plan = Plan {
            displaced: Displaced::default(),
            slices: has_slices.then(|| replaced.clone()),
            summary: LoadedTable { type_changes, read: skipped, unchanged: skipped, ..summary },
            stream: stream(&target.entity, group.sheet()).to_owned(),
            records,
            is_ordered: examined.is_ordered(),
            forecast: examined.forecast,
            to,
            target,
            inputs,
            replaces,
            untyped,
        };
        Box::pin(self.displace(&mut plan, &replaced)).await?;
        // They are withdrawn already, but an undo must not restore them beside their new copies.
        plan.displaced.records = plan.displaced.records.with(&revived);
        plan.summary.earlier_file = Box::pin(self.earlier_file(&plan)).await?;
        self.suggest_table(&group, &mut plan)?;
        if is_renamed {
            Box::pin(self.require_rows_kept(&plan)).await?;
        }
        if let Some((table, stored)) = plan.to.first_attempt.take() {
            plan.to.table = Some(table);
            plan.to.stored = Some(stored);
            plan.replaces = true;
        }
        Ok(Planned::Ready(Box::new(self.check(plan).await?)))
    }

    /// Fails if the plan's pack could not be pinned.
    async fn check(self, mut plan: Plan) -> Result<Plan, Error> {
        policies::require_columns(self.lake, &plan).await?;
        if let Some(pack) = plan.to.other_pack.as_ref().filter(|_| plan.is_pack_changed()) {
            values::require_known_headers(&plan, pack)?;
            return Err(invalid(format!(
                "the files do not fit table {}, and `load` cannot change pack {pack}; they would need: {}",
                plan.to.name,
                plan.summary.notices.join("; ")
            )));
        }
        if let Err(mut e) = plan.store_pack(self.lake, true).await {
            for change in plan.summary.type_changes.iter().filter(|change| change.is_avoidable) {
                e = e
                    .within(|text| format!("{text}\n{}", change.message))
                    .advise("; pass {} to reject those records instead", [Step::RejectInvalid]);
            }
            return Err(e);
        }
        let masked = policies::keep_masks(self.lake, &plan, self.options.dry_run).await?;
        plan.summary.notices.extend(masked);
        let notices = stored_rows::notices(self.lake, &plan)?;
        plan.summary.notices.extend(notices.into_iter().map(|notice| self.client.text(notice)));
        Ok(plan)
    }

    /// In a dry run for a new table, names an existing one that has the same columns.
    fn suggest_table(self, group: &Group, plan: &mut Plan) -> Result<(), Error> {
        let summary = &mut plan.summary;
        if !(self.options.dry_run && self.options.name.is_empty() && summary.is_new) {
            return Ok(());
        }
        let suffix = group.suffix().unwrap_or_default();
        summary.similar_table =
            describe::similar_table(self.lake, &group.inputs[0].columns, &suffix)?;
        // The name applies to every table of the load.
        if !suffix.is_empty() || !self.has_other_tables {
            let name = summary.similar_table.strip_suffix(&suffix);
            name.unwrap_or_default().clone_into(&mut summary.similar_name);
        }
        Ok(())
    }

    /// Starts to store a single large file under its likely name, so that this overlaps examining it.
    fn upload_early(self, group: &Group, to: &Destination) -> Result<(), Error> {
        let [input] = group.inputs.as_slice() else { return Ok(()) };
        if input.file.path.as_deref().is_none_or(|path| size(path) < EARLY_BYTES) {
            return Ok(());
        }
        let mut inputs = [input.clone()];
        name_inputs(&mut inputs)?;
        self.uploads.prepare(self.lake, &to.name, &inputs)
    }
}
