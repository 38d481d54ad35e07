//! Clears the catalog records that quote a person's values, and deletes the saved items that do.

use std::collections::BTreeSet;

use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::Catalog;
use lakewright_catalog::command::{Command, QuotedValue, SubjectCommand};
use lakewright_catalog::keyspace::{
    Alerts, Bookmarks, Closings, Connectors, Histories, KeySpace, LineageEvents, OpenOperations,
    PastRuns, Publications, RunProfiles, Runs, Schedules, Sinks, StreamStates, Watches, Webhooks,
};
use lakewright_catalog::records::{BookmarkKey, ErrorRecord, KeepsErrors, Run, SubjectErasure};
use lakewright_proto::{Error, TenantId};

use crate::commands::{BATCH, propose};

/// Collects the records whose errors quote a person, with their catalog keys.
struct ErrorSearch<'a> {
    catalog: &'a Catalog,
    tenant: TenantId,
    quotes: &'a dyn Fn(&str) -> bool,
    records: Vec<(Vec<u8>, ErrorRecord)>,
}

impl ErrorSearch<'_> {
    fn add<S: KeySpace<Value: KeepsErrors>>(
        &mut self,
        record: impl Fn(S::Key) -> ErrorRecord,
    ) -> Result<(), Error> {
        let Self { catalog, tenant, quotes, records } = self;
        // Only runs are archived, and those that have ended wait for nothing.
        Ok(catalog.each_resident::<S>(&*tenant, |key, mut value| {
            if value.errors().iter().any(|text| quotes(text.as_str())) {
                records.push((S::key(&key), record(key)));
            }
        })?)
    }
}

fn find_errors(
    catalog: &Catalog,
    tenant: TenantId,
    subject: &Subject,
) -> Result<Vec<(Vec<u8>, ErrorRecord)>, Error> {
    let quotes = |text: &str| subject.text(text.as_bytes());
    let mut search = ErrorSearch { catalog, tenant, quotes: &quotes, records: Vec::new() };
    search.add::<Connectors>(|(_, id)| ErrorRecord::Connector(id))?;
    search.add::<Schedules>(|(_, id)| ErrorRecord::Schedule(id))?;
    search.add::<StreamStates>(|(_, id, stream)| ErrorRecord::Stream(id, stream))?;
    search.add::<Runs>(|(_, run)| ErrorRecord::Wait(run))?;
    search.add::<OpenOperations>(|(_, table)| ErrorRecord::Operation(table))?;
    search.add::<Webhooks>(|(_, name)| ErrorRecord::Webhook(name))?;
    search.add::<Watches>(|(_, user, name)| ErrorRecord::Watch(user, name))?;
    search.add::<Sinks>(|(_, name)| ErrorRecord::Sink(name))?;
    search.add::<Publications>(|(_, layer, name)| ErrorRecord::Publication(layer, name))?;
    search.add::<LineageEvents>(|(_, number)| ErrorRecord::LineageEvent(number))?;
    Ok(search.records)
}

fn find(catalog: &Catalog, tenant: TenantId, subject: &Subject) -> Result<Vec<QuotedValue>, Error> {
    let quotes = |text: &String| subject.text(text.as_bytes());
    let mut quoted_values = Vec::new();
    catalog.each::<Alerts>(&tenant, |(_, at), alert| {
        quoted_values.extend(quotes(&alert.message).then_some(QuotedValue::Alert(at)));
    })?;
    let of_run = |run: Run| {
        let mut messages = run.error.iter().chain(&run.gaps);
        messages.any(|message| quotes(&message.text)).then_some(QuotedValue::Run(run.id))
    };
    catalog.each::<Runs>(&tenant, |_, run| quoted_values.extend(of_run(run)))?;
    catalog.each::<PastRuns>(&tenant, |_, run| quoted_values.extend(of_run(run)))?;
    catalog.each::<RunProfiles>(&tenant, |(_, run, entity), profile| {
        let columns = profile.values.into_iter().filter(|(_, all)| all.seen.iter().any(quotes));
        quoted_values
            .extend(columns.map(|(column, _)| QuotedValue::Profile(run, entity.clone(), column)));
    })?;
    catalog.each::<Histories>(&tenant, |(_, connector, entity), history| {
        let columns = history.values.into_iter().filter(|(_, all)| all.last.keys().any(quotes));
        quoted_values.extend(
            columns.map(|(column, _)| QuotedValue::History(connector, entity.clone(), column)),
        );
    })?;
    catalog.each::<Closings>(&tenant, |(_, month, revision), closing| {
        if closing.restated.values().any(|figure| quotes(&figure.why)) {
            quoted_values.push(QuotedValue::Closing(month, revision));
        }
    })?;
    Ok(quoted_values)
}

/// Returns the saved charts and queries whose name, filters or SQL have an identifier.
pub fn saved_items(
    catalog: &Catalog,
    tenant: TenantId,
    subject: &Subject,
) -> Result<Vec<BookmarkKey>, Error> {
    let mut keys = Vec::new();
    catalog.each::<Bookmarks>(&tenant, |key, saved| {
        let texts = [saved.name, saved.address.replace('+', " ")];
        keys.extend(texts.iter().any(|text| subject.text(text.as_bytes())).then_some(key));
    })?;
    Ok(keys)
}

/// Deletes saved items with their watches. Without the identifier, one would ask another question.
pub async fn delete_saved(services: &Services, keys: Vec<BookmarkKey>) -> Result<(), Error> {
    for key in keys {
        services.catalog.propose("node", Command::SetBookmark(key, None)).await?;
    }
    Ok(())
}

/// Returns the catalog keys of the records that an erasure would clear or delete.
pub fn keys(
    catalog: &Catalog,
    tenant: TenantId,
    subject: &Subject,
    quotes: &Subject,
) -> Result<BTreeSet<Vec<u8>>, Error> {
    let saved = saved_items(catalog, tenant, subject)?;
    let mut keys: BTreeSet<_> = saved.iter().map(Bookmarks::key).collect();
    for value in find(catalog, tenant, quotes)? {
        let key = match value {
            QuotedValue::Alert(at) => Alerts::key(&(tenant, at)),
            QuotedValue::Run(run) => {
                keys.insert(PastRuns::key(&(tenant, run)));
                Runs::key(&(tenant, run))
            }
            QuotedValue::Profile(run, entity, _) => RunProfiles::key(&(tenant, run, entity)),
            QuotedValue::History(of, entity, _) => Histories::key(&(tenant, of, entity)),
            QuotedValue::Closing(month, revision) => Closings::key(&(tenant, month, revision)),
            QuotedValue::Error(_) => continue,
        };
        keys.insert(key);
    }
    keys.extend(find_errors(catalog, tenant, quotes)?.into_iter().map(|(key, _)| key));
    Ok(keys)
}

/// Clears alerts, errors, profiles and restatements.
pub async fn clear(
    services: &Services,
    request: &SubjectErasure,
    subject: &Subject,
) -> Result<(), Error> {
    let mut values = find(&services.catalog, request.tenant, subject)?;
    let errors = find_errors(&services.catalog, request.tenant, subject)?;
    values.extend(errors.into_iter().map(|(_, record)| QuotedValue::Error(record)));
    for some in values.chunks(BATCH) {
        propose(services, SubjectCommand::Clear(request.tenant, request.number, some.to_vec()))
            .await?;
    }
    Ok(())
}
