//! Records a table's rule, with or without files, and applies the files that were held for it.

use lakewright_actors::packs::infer::keys::{Choice, Identity};
use lakewright_actors::rules::{declared_rule, record_rule};
use lakewright_actors::transaction::settle;
use lakewright_api::admin::LoadedTable;
use lakewright_api::admin::load_files_response::Event;
use lakewright_catalog::records::{OperationKind, Rule, Slice};
use lakewright_proto::{Error, Layer, Step};

use crate::decide::{Job, rekeyed, rule};
use crate::destination::Destination;
use crate::find::{LocalFile, exports};
use crate::options::Chosen;
use crate::{commit, invalid, options};

impl Job<'_> {
    /// Lets manifests select the files, unless the options or the table say otherwise. Returns the
    /// warnings.
    pub(super) fn follow_manifests(self, files: &mut Vec<LocalFile>) -> Result<Vec<String>, Error> {
        let options = self.options;
        let catalog = &self.lake.services.catalog;
        let table = catalog.view().table_by_name(self.lake.tenant, Layer::Silver, &options.name)?;
        let chosen = options::rule(options)?.map(|chosen| chosen.rule());
        let rule = chosen.or(table.and_then(|table| table.rule()));
        let is_listed = matches!(rule, None | Some(Rule::Replace(Slice::Manifest | Slice::Table)));
        let applies = options.replace || is_listed && !options.append;
        let warnings = if applies { exports::select(files) } else { Vec::new() };
        Ok(warnings.into_iter().map(|text| self.client.warning(text)).collect())
    }

    /// Stores the rule of a table whose rows have this identity, once everything else has succeeded.
    pub(super) async fn confirm_rule(self, to: &Destination, rows: Identity) -> Result<(), Error> {
        let lake = self.lake;
        if self.options.dry_run {
            return Ok(());
        }
        let (table, followed) = to.resolve_rule(lake)?;
        let implied = if rows.is_keyed() { Rule::Merge } else { Rule::Append };
        let has_chosen_key =
            !self.options.key.is_empty() || self.options.append && to.table.is_none();
        let rule = match followed.filter(|_| to.records_rule).or(table.rule()) {
            Some(slice @ Rule::Replace(_)) => Some(slice),
            // A declared key confirms the rule by itself.
            None if has_chosen_key && !rows.is_keyed() => Some(implied),
            Some(_) if has_chosen_key => Some(implied),
            recorded => recorded.filter(|rule| *rule == implied),
        };
        if rule != table.rule() {
            record_rule(&lake.services, &lake.principal, &table, rule).await?;
        }
        if to.records_rule || has_chosen_key {
            Box::pin(settle(&lake.services, &lake.principal, lake.tenant, &to.name)).await?;
        }
        Ok(())
    }

    /// Fails if the next export of a folder would replace a rule by that of its mode.
    fn require_no_other_mode(self, to: &Destination, rule: Rule) -> Result<(), Error> {
        let sources = to.sources(self.lake)?;
        match sources.iter().find(|source| declared_rule(source).is_some_and(|declared| declared != rule)) {
            None => Ok(()),
            Some(source) => Err(invalid(format!(
                "the mode of connector {} sets the rule of {}; first remove `mode` from its settings",
                source.name, to.name
            ))
            .advise(" with `{}`", [Step::UpdateConnector.on(&source.name)])),
        }
    }

    /// Confirms a table's rule, or changes its key and rebuilds it from Bronze.
    pub(super) async fn change_rule(self) -> Result<LoadedTable, Error> {
        let lake = self.lake;
        let table = &self.options.name;
        let chosen = options::rule(self.options)?;
        let mut columns = match options::choice(self.options) {
            Choice::Key(columns) => Some(columns),
            _ => None,
        };
        let needs_files =
            self.options.dry_run || self.options.replace || !self.options.nested.is_empty();
        if table.is_empty() || needs_files || columns.is_none() && chosen.is_none() {
            return Err(invalid("specify the files to load"));
        }
        let summary = match columns {
            Some(_) => format!("change the key to {}", self.options.key.join(",")),
            None => "remove the key".to_owned(),
        };
        let transaction = lake.begin(table, OperationKind::Alter, summary).await?;
        let mut to = Destination::existing(lake, table)?;
        let Some(stored) = to.stored.clone() else {
            return Err(invalid(format!(
                "table {table} does not exist; specify the files to load"
            )));
        };
        if let Some(chosen) = &chosen {
            self.require_no_other_mode(&to, chosen.rule())?;
        }
        to.records_rule = chosen.is_some();
        to.rule = chosen.or(to.table.as_ref().and_then(|table| table.rule()).map(Chosen::Rule));
        let has_folder = to.sources(lake)?.iter().any(|source| source.kind == "files");
        let drops_key = match to.rule.as_ref().map(Chosen::rule).filter(|_| to.records_rule) {
            Some(Rule::Append) => stored.identity.is_keyed(),
            // A folder would merge the rows of different slices on it. Loads ignore it.
            Some(Rule::Replace(slice)) => {
                slice != Slice::Table && stored.identity == Identity::Guessed && has_folder
            }
            _ => false,
        };
        if drops_key {
            columns.get_or_insert_default();
        }
        // The marts of a pack that someone wrote depend on its key.
        let is_inferred = stored.entity.is_inferred()
            && (stored.identity != Identity::Declared || stored.entity.is_rekeyed());
        let is_fixed = columns.is_some() && !(has_folder && is_inferred);
        if let Some(pack) = to.other_pack.as_ref().filter(|_| is_fixed) {
            return Err(invalid(format!(
                "table {table} belongs to pack {pack}; change its key there"
            )));
        }
        if to.connector.as_ref().is_some_and(|connector| connector.kind != "files") {
            to.check_source(None)?;
        }
        let mut target = stored.clone();
        let is_rekeyed = columns.map(|columns| target.declare_key(&columns)).transpose()?;
        let mut outcome = LoadedTable {
            table: table.clone(),
            key: target.key_columns(),
            previous_rows: Some(to.rows()),
            ..LoadedTable::default()
        };
        rule::describe(&to, &mut outcome)?;
        to.resolve_rule(lake)?;
        if target.files == stored.files {
            transaction.finish().await?;
        } else {
            commit::alter(lake, transaction, table, target.files).await?;
            outcome.notices.extend((is_rekeyed == Some(true)).then(|| self.client.text(rekeyed())));
        }
        self.confirm_rule(&to, target.identity).await?;
        outcome.rows = Destination::existing(lake, table)?.rows();
        self.client.send(Event::Outcome(outcome.clone())).await;
        Ok(outcome)
    }
}
