//! The RPC that closes dead letters without replaying them.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_actors::reprocess::replay::MAX_ADDRESSES;
use lakewright_actors::reprocess::resolved::Resolution::{Accepted, Superseded};
use lakewright_actors::supervision::merge::from_bronze::ranges;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{TableQuality, Tables};
use lakewright_catalog::records::Dismissal;
use lakewright_proto::{Error, ErrorCode, Layer, RecordAddress};
use lakewright_server::auth::Action;
use tonic::Request;

use super::{DeadLetterHandler, of_addresses, of_cause};
use crate::access::not_found;
use crate::sql::{equals, filter};

/// The maximum dead letters per catalog command.
const PER_COMMAND: usize = 10_000;

fn dismissals(letters: &[pb::DeadLetter]) -> Result<Vec<Dismissal>, Error> {
    let mut groups = BTreeMap::<_, Vec<u64>>::new();
    for letter in letters {
        let RecordAddress { shard, offset } = letter.address.parse()?;
        groups.entry((shard, &letter.ingestion_run_id, &letter.entity)).or_default().push(offset);
    }
    let mut all = Vec::new();
    for ((shard, run, entity), mut offsets) in groups {
        offsets.sort_unstable();
        let run = run.parse()?;
        let entity = entity.clone();
        all.push(Dismissal { shard, run, entity, ranges: ranges(&offsets) });
    }
    Ok(all)
}

impl DeadLetterHandler {
    pub(crate) async fn dismiss_dead_letters(
        &self,
        request: Request<pb::DismissDeadLettersRequest>,
    ) -> Result<pb::DismissDeadLettersResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReplayDeadLetters)?;
        let r = request.into_inner();
        let tenant = &caller.tenant;
        let catalog = &self.base.services().catalog;
        let of_run = self.of_run(tenant, &r.run_id).await?;
        let wanted = filter([
            self.of_connector(tenant, &r.connector)?,
            of_run,
            of_cause(r.cause.as_ref()),
            self.of_entity(&caller.tenant, &r.entity)?,
            equals("reason", &r.reason),
            of_addresses(&r.addresses)?,
        ]);
        if wanted.is_empty() && !r.all {
            let message = "specify the dead letters to dismiss by address or filter, or pass --all";
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let mut open = Vec::new();
        let mut unknown = BTreeSet::new();
        for address in &r.addresses {
            unknown.insert(address.parse::<RecordAddress>()?.to_string());
        }
        let select = |letters: Vec<pb::DeadLetter>| {
            for letter in letters {
                unknown.remove(&letter.address);
                open.extend(letter.open.then_some(letter));
            }
            open.len() < MAX_ADDRESSES
        };
        let is_complete =
            self.scan_letters(tenant, &wanted, &[Accepted, Superseded], select).await?;
        if let Some(address) = unknown.first().filter(|_| is_complete) {
            return Err(not_found(format_args!("dead letter {address}")));
        }
        for letters in open.chunks(PER_COMMAND) {
            let command = Command::Dismiss(tenant.id, dismissals(letters)?);
            self.base.propose(&caller.principal, "", command).await?;
        }
        let entities: BTreeSet<&String> = open.iter().map(|letter| &letter.entity).collect();
        let tables = catalog.view().scan::<Tables>(&(tenant.id, Layer::Silver))?;
        for (_, table) in tables {
            let summary = catalog.view().get::<TableQuality>(&(tenant.id, table.name.clone()))?;
            let Some(summary) = summary.filter(|_| entities.contains(&table.subject)) else {
                continue;
            };
            // The dismissal is durable, and the background count will see it.
            if let Err(e) = self.count_resolved(&table, &summary).await {
                tracing::warn!(table = table.name, error = %e, "failed to count open dead letters");
            }
        }
        Ok(pb::DismissDeadLettersResponse { dismissed: open.len() as u64, truncated: !is_complete })
    }
}
