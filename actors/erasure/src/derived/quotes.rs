//! Clears the catalog records that quote a person's values.

use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{QuotedValue, SubjectCommand};
use lakewright_catalog::keyspace::{Alerts, Closings, Histories, PastRuns, RunProfiles, Runs};
use lakewright_catalog::records::{Run, SubjectErasure};
use lakewright_catalog::Catalog;
use lakewright_proto::{Error, TenantId};

use crate::commands::{propose, BATCH};

fn find(catalog: &Catalog, tenant: TenantId, subject: &Subject) -> Result<Vec<QuotedValue>, Error> {
    let (quotes, mut found) = (|text: &String| subject.text(text.as_bytes()), Vec::new());
    catalog.each::<Alerts>(&tenant, |(_, at), alert| {
        found.extend(quotes(&alert.message).then_some(QuotedValue::Alert(at)));
    })?;
    let of_run = |run: Run| {
        run.error.iter().chain(&run.gaps).any(quotes).then_some(QuotedValue::Run(run.id))
    };
    catalog.each::<Runs>(&tenant, |_, run| found.extend(of_run(run)))?;
    catalog.each::<PastRuns>(&tenant, |_, run| found.extend(of_run(run)))?;
    catalog.each::<RunProfiles>(&tenant, |(_, run, entity), profile| {
        let columns = profile.values.into_iter().filter(|(_, all)| all.seen.iter().any(quotes));
        found.extend(columns.map(|(column, _)| QuotedValue::Profile(run, entity.clone(), column)));
    })?;
    catalog.each::<Histories>(&tenant, |(_, connector, entity), history| {
        let columns = history.values.into_iter().filter(|(_, all)| all.last.keys().any(quotes));
        found.extend(
            columns.map(|(column, _)| QuotedValue::History(connector, entity.clone(), column)),
        );
    })?;
    catalog.each::<Closings>(&tenant, |(_, month, revision), closing| {
        if closing.restated.values().any(|figure| quotes(&figure.why)) {
            found.push(QuotedValue::Closing(month, revision));
        }
    })?;
    Ok(found)
}

/// Clears alerts, run errors, profiles and restatements.
pub async fn clear(
    services: &Services,
    request: &SubjectErasure,
    subject: &Subject,
) -> Result<(), Error> {
    for some in find(&services.catalog, request.tenant, subject)?.chunks(BATCH) {
        propose(services, SubjectCommand::Clear(request.tenant, request.number, some.to_vec()))
            .await?;
    }
    Ok(())
}
