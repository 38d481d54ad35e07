//! Applies a table's choices about nested data: the path of its records, and `--nested`.

use std::collections::HashSet;

use lakewright_actors::packs::infer::nested::{Nesting, Survey};
use lakewright_actors::packs::infer::stored::Stored;
use lakewright_actors::reprocess::survey::survey_bronze;
use lakewright_api::admin::load_files_response::Event;
use lakewright_api::admin::{LoadedChild, LoadedColumn, LoadedTable};
use lakewright_catalog::command::{Command, OperationCommand, OperationStep};
use lakewright_connector::records_path::{ALL_LISTS, WHOLE_DOCUMENT, is_in_column, nested_fields};
use lakewright_proto::{Error, ErrorCode, RunId};
use lakewright_storage::pack::{FieldDef, Nested};

use super::Job;
use crate::client::Client;
use crate::decode::groups::Group;
use crate::destination::{Destination, parse};
use crate::invalid;

/// Adds the objects and lists of a group's records to a survey.
async fn examine(client: &Client, group: &Group, survey: &mut Survey) -> Result<(), Error> {
    for input in &group.inputs {
        let take = |batch| {
            let begun = std::time::Instant::now();
            survey.take(&batch);
            client.charge(begun).map(|()| true)
        };
        input.read(take).await?;
    }
    Ok(())
}

/// Examines the objects and lists of all records.
pub(super) async fn survey(client: &Client, group: &Group, mode: Nested) -> Result<Survey, Error> {
    let mut survey = Survey::new(mode);
    examine(client, group, &mut survey).await?;
    Ok(survey)
}

/// Makes the inputs read documents at the table's path, and notes a path that the user has chosen.
pub(super) fn choose_path(job: Job<'_>, group: &mut Group, to: &mut Destination) {
    let recorded = to.table.as_ref().and_then(|table| table.records_path.clone());
    let fields = to.stored.as_ref().map(|stored| nested_fields(&stored.entity)).unwrap_or_default();
    for input in group.inputs.iter_mut().filter(|_| recorded.is_none()) {
        let is_column = input.records_path.as_ref().is_some_and(|list| is_in_column(list, &fields));
        if is_column && input.config["records_path"].is_null() {
            input.config["records_path"] = "".into();
            input.records_path = None;
        }
    }
    let first = &group.inputs[0];
    let is_chosen = first.is_json && !job.options.records_path.is_empty() || group.list().is_some();
    to.records_path = match first.config["records_path"].as_str().filter(|_| is_chosen) {
        Some("") => Some(WHOLE_DOCUMENT.to_owned()),
        Some(path) => Some(path.to_owned()),
        None => recorded.clone().or_else(|| first.records_path.clone()),
    };
    group.inputs.iter_mut().for_each(|input| input.records_path.clone_from(&recorded));
}

/// Adds the path and the child tables to a table's summary.
pub(super) fn describe(
    to: &Destination,
    target: &Stored,
    out: &mut LoadedTable,
) -> Result<(), Error> {
    out.records_path = to.records_path.clone().unwrap_or_default();
    let pack = parse(&target.files)?;
    let children = pack.entities().iter().filter(|entity| entity.list().is_some());
    let children = children.filter(|child| child.root().name() == target.entity.name());
    let column = |def: &FieldDef| LoadedColumn {
        name: def.name.clone(),
        data_type: def.kind.to_string(),
        ..LoadedColumn::default()
    };
    for child in children {
        let table = child.table().to_owned();
        out.child_tables.push(table.clone());
        let columns = child.fields().iter().map(column).collect();
        out.children.push(LoadedChild { table, columns, rows: None });
    }
    Ok(())
}

impl Job<'_> {
    /// Fails unless the user's role allows the options.
    pub fn require_nested_options(self) -> Result<(), Error> {
        let lake = self.lake;
        let options = self.options;
        let is_used = !(options.records_path.is_empty() && options.nested.is_empty());
        if is_used && !lake.host.may_edit_packs() {
            let why =
                "choosing the list of records or the form of nested data needs the role engineer";
            return Err(Error::new(ErrorCode::PermissionDenied, why));
        }
        Ok(())
    }

    /// Gives a table the columns and child tables that its nested data needs. Returns notices.
    pub(super) async fn nest(
        self,
        group: &Group,
        to: &Destination,
        target: &mut Stored,
    ) -> Result<Vec<String>, Error> {
        let recorded = to.stored.as_ref().map(|stored| stored.entity.decisions().nested);
        let recorded = recorded.filter(|_| to.other_pack.is_none());
        let mode = Nested::parse(&self.options.nested)?.or(recorded).unwrap_or_default();
        if mode == Nested::Json && recorded.is_none_or(|recorded| recorded == mode) {
            return Ok(Vec::new());
        }
        let mut survey = Survey::new(mode);
        // The new columns and tables are also built from the table's earlier records.
        let earlier = to.table.as_ref().filter(|_| recorded.is_some_and(|old| old < mode));
        if let Some(table) = earlier {
            survey_bronze(&self.lake.services, table, &mut survey).await?;
        }
        if survey.is_needed() {
            examine(self.client, group, &mut survey).await?;
        }
        let tables = self.lake.services.catalog.view().tables(self.lake.tenant)?;
        let mut taken: HashSet<String> = tables.into_iter().map(|table| table.name).collect();
        let mut nesting = Nesting::new(target.draft()?, &mut taken, false);
        nesting.apply(target.entity.table(), &survey).map_err(invalid)?;
        if earlier.is_some() {
            // The first pass adds columns with the types that the new files declare. Only a column
            // that exists is widened for the values of the earlier records.
            nesting.apply(target.entity.table(), &survey).map_err(invalid)?;
        }
        target.set_draft(&nesting.draft)?;
        Ok(nesting.notices)
    }

    /// Stores the path of a table's records, once everything else has succeeded.
    pub async fn record_path(self, to: &Destination) -> Result<(), Error> {
        let catalog = &self.lake.services.catalog;
        let recorded = to.table.as_ref().and_then(|table| table.records_path.as_ref());
        let is_new = to.records_path.is_some() && to.records_path.as_ref() != recorded;
        if is_new && !self.options.dry_run {
            let command = OperationCommand {
                tenant: self.lake.tenant,
                table: to.name.clone(),
                id: RunId::generate(),
                step: OperationStep::SetRecordsPath(to.records_path.clone()),
            };
            Box::pin(catalog.propose(&self.lake.principal, Command::Operation(command))).await?;
        }
        Ok(())
    }

    /// Changes only the path, for the files that arrive from now on.
    pub async fn change_path(self) -> Result<LoadedTable, Error> {
        let name = &self.options.name;
        let path = &self.options.records_path;
        if name.is_empty() || path == ALL_LISTS || self.options.dry_run {
            return Err(invalid("specify the files to load"));
        }
        let others = [&self.options.mode, &self.options.slice, &self.options.nested];
        if !self.options.key.is_empty() || others.iter().any(|option| !option.is_empty()) {
            return Err(invalid(
                "without files, the path of records cannot change with other settings",
            ));
        }
        let mut to = Destination::find(self.lake, name, true)?;
        if to.table.is_none() {
            return Err(invalid(format!("table {name} does not exist; specify the files to load")));
        }
        let records_path = path.strip_prefix("$.").unwrap_or(path).to_owned();
        to.records_path = Some(records_path.clone());
        self.record_path(&to).await?;
        let outcome = LoadedTable {
            table: name.clone(),
            key: to.stored.as_ref().map(Stored::key_columns).unwrap_or_default(),
            records_path,
            rows: to.rows(),
            previous_rows: Some(to.rows()),
            ..LoadedTable::default()
        };
        self.client.send(Event::Outcome(outcome.clone())).await;
        Ok(outcome)
    }
}
