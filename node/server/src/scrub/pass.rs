//! One pass over the lake.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::TryStreamExt as _;
use lakewright_actors::repair::{self, implied};
use lakewright_actors::services::Services;
use lakewright_api::admin::ScrubPass;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Damages, FileTiers};
use lakewright_catalog::records::Alert;
use lakewright_proto::{Error, ErrorCode, FileId, boxed};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::damage::{Fault, ObjectKind, check, lost_subject, without_suspects};
use lakewright_storage::integrity::wrong_size;
use lakewright_storage::paths::tenant_roots;

use super::budget::Budget;
use super::expected::{self, Reference};
use super::state::{Progress, State};
use crate::backup::archive::read_part;

/// The interval at which the position is stored.
const CHECKPOINT_EVERY: Duration = Duration::from_secs(10);
/// The number of faults that a pass lists.
const MAX_FAULTS: usize = 1_000;
/// The objects in one page of a listing.
const PAGE: u64 = 1_000;

struct Finding {
    key: String,
    fault: Fault,
    /// Whether it counts only if the reference to the object still exists.
    is_referenced: bool,
}

struct Pass<'a> {
    services: &'a Arc<Services>,
    budget: Budget,
    progress: Progress,
    /// The findings that have not been confirmed and reported.
    findings: Vec<Finding>,
    saved_at: Instant,
}

/// Takes over a pass and runs it to its end.
#[boxed]
pub(super) async fn run(
    services: &Arc<Services>,
    mut progress: Progress,
    budget: Budget,
) -> Result<ScrubPass, Error> {
    services.check_store().await?;
    progress.runner = Some(FileId::generate());
    progress.node = services.node.0;
    progress.updated_at = cluster_us();
    progress.started_at.get_or_insert(progress.updated_at);
    let last = State::read(&services.store).await?.last;
    State { current: Some(progress.clone()), last }.write(&services.store).await?;
    let mut later = Vec::from_iter(services.catalog.tenants()?);
    later.retain(|tenant| Some(*tenant) > progress.tenant);
    later.sort_unstable();
    let mut pass =
        Pass { services, budget, progress, findings: Vec::new(), saved_at: Instant::now() };
    without_suspects(Box::pin(pass.visit_owner())).await?;
    for tenant in later {
        pass.progress.tenant = Some(tenant);
        pass.progress.after = String::new();
        without_suspects(Box::pin(pass.visit_owner())).await?;
    }
    pass.save(true).await?;
    let Progress { objects, faulty_objects, .. } = pass.progress;
    tracing::info!(objects, faulty_objects, "the scrub has completed a pass");
    Ok(pass.progress.message())
}

/// Returns whether an object of this kind is in use without a reference. Any other is garbage.
fn stands_alone(kind: ObjectKind) -> bool {
    use ObjectKind::*;
    match kind {
        Lance | AccessLog | Erasure | Ledger | LoadList | Inbox | Upload | Model | Checksums
        | BackupRecord | Journal | JournalHead | Node => true,
        Bronze | SilverRows | SilverChanges | SilverDeletes | KeyIndex | GoldRows | GoldDeletes
        | PlatinumRows | SearchSegment | SystemRows | Manifest | Archive | IcebergMetadata
        | IcebergManifest | IcebergData | IcebergHint | BackupPart | ClusterMarker => false,
        // Its parts are checked by their references.
        Bundle => false,
        // The contents of these do not matter.
        IdempotencyKey | Receipt | RestoreClaim | Scrub | Temporary => false,
    }
}

impl Pass<'_> {
    /// Visits the remaining objects of the current tenant, or of the cluster.
    async fn visit_owner(&mut self) -> Result<(), Error> {
        // References are read first, so the listing includes all of their objects that exist.
        let expected = expected::of(self.services, self.progress.tenant, &mut self.budget).await?;
        let mut sizes = self.list().await?;
        sizes.retain(|key, _| {
            expected.contains_key(key) || ObjectKind::of(key).is_some_and(stands_alone)
        });
        for key in expected.keys() {
            sizes.entry(key.clone()).or_default();
        }
        sizes.retain(|key, _| *key > self.progress.after);
        for (key, size) in sizes {
            let reference = expected.get(&key);
            let fault = match self.examine(&key, reference, size).await {
                Ok(fault) => fault,
                // An outage ends the pass, but a bad sector must not stop every pass at one object.
                Err(_) => {
                    self.services.check_store().await?;
                    let again = self.examine(&key, reference, size).await;
                    again.unwrap_or_else(|e| {
                        Some(Fault::Damaged(format!("it cannot be read: {}", e.message)))
                    })
                }
            };
            let is_referenced = reference.is_some();
            // Without a reference, a missing object has been deleted since the listing.
            if let Some(fault) = fault.filter(|fault| is_referenced || *fault != Fault::Missing) {
                self.findings.push(Finding { key: key.clone(), fault, is_referenced });
            }
            self.progress.objects += 1;
            self.progress.after = key;
            if self.saved_at.elapsed() >= CHECKPOINT_EVERY {
                self.report().await?;
                self.save(false).await?;
            }
        }
        self.report().await
    }

    /// Returns the sizes of the owner's objects.
    async fn list(&mut self) -> Result<BTreeMap<String, Option<u64>>, Error> {
        let mut sizes = BTreeMap::new();
        for root in self.progress.tenant.map_or(vec!["_lakewright".to_owned()], tenant_roots) {
            let mut objects = self.services.store.list(&root);
            let mut count = 0_u64;
            self.budget.pay_page().await;
            while let Some(object) = objects.try_next().await? {
                sizes.insert(object.location.to_string(), Some(object.size));
                count += 1;
                if count.is_multiple_of(PAGE) {
                    self.budget.pay_page().await;
                }
            }
        }
        Ok(sizes)
    }

    async fn examine(
        &mut self,
        key: &str,
        reference: Option<&Reference>,
        listed: Option<u64>,
    ) -> Result<Option<Fault>, Error> {
        let services = self.services;
        let budget = &mut self.budget;
        let store = &services.store;
        let size = match reference {
            None | Some(Reference::Name) => None,
            Some(Reference::Size(size)) => Some(*size),
            Some(Reference::Checked(fault)) => return Ok(fault.clone()),
            Some(Reference::BackupPart { backup, number, part }) => {
                let read = budget.spend(Box::pin(read_part(store, *backup, *number, part))).await;
                return Ok(read.err().map(|e| Fault::of(e.into())).transpose()?);
            }
            Some(&Reference::Data { table, file, size }) => {
                // Reading a cold file has a price, so only its entry in the listing is checked.
                if services.catalog.view().get::<FileTiers>(&(table, file))?.is_some() {
                    self.progress.cold_objects += 1;
                    let Some(actual) = listed else { return Ok(Some(Fault::Missing)) };
                    return Ok((actual != size).then(|| Fault::Damaged(wrong_size(actual, size))));
                }
                Some(size)
            }
        };
        let fault = budget.spend(Box::pin(check(store, key, size))).await?;
        let lost = match (ObjectKind::of(key).filter(|_| fault.is_none()), self.progress.tenant) {
            (Some(ObjectKind::Checksums), _) => {
                budget.spend(Box::pin(lost_subject(store, key))).await?
            }
            (Some(ObjectKind::AccessLog), Some(tenant)) => {
                budget.spend(Box::pin(implied::lost_log_part(services, tenant, key))).await?
            }
            _ => None,
        };
        self.findings.extend(lost.map(|key| Finding {
            key,
            fault: Fault::Missing,
            is_referenced: false,
        }));
        Ok(fault)
    }

    /// Reports the findings whose objects have not been replaced during the pass.
    async fn report(&mut self) -> Result<(), Error> {
        if self.findings.is_empty() {
            return Ok(());
        }
        // All objects of a lake that is not mounted would be missing.
        self.services.check_store().await?;
        let current = expected::of(self.services, self.progress.tenant, &mut self.budget).await?;
        let mut accepted = self.services.catalog.view().all::<Damages>()?;
        accepted.retain(|(_, damage)| damage.is_accepted_loss());
        for Finding { key, fault, is_referenced } in std::mem::take(&mut self.findings) {
            let is_accepted = accepted.iter().any(|(_, damage)| damage.path == key);
            if is_accepted || is_referenced && !current.contains_key(&key) {
                continue;
            }
            tracing::warn!(key, %fault, "the scrub has found a missing or damaged object");
            if let Err(e) = self.budget.spend(Box::pin(repair::report(self.services, &key))).await {
                let text = format!("the scrub cannot check {key}: {}", e.message);
                let alert = Alert::new(
                    self.services.cluster.system_tenant,
                    "object_unreadable",
                    "lake",
                    text,
                );
                Box::pin(self.services.catalog.propose("node", Command::RaiseAlert(alert))).await?;
            }
            self.progress.faulty_objects += 1;
            if self.progress.faults.len() < MAX_FAULTS {
                self.progress.faults.insert(key, fault.to_string());
            }
        }
        Ok(())
    }

    async fn save(&mut self, is_complete: bool) -> Result<(), Error> {
        let store = &self.services.store;
        let progress = &mut self.progress;
        let State { current, last } = State::read(store).await?;
        if current.as_ref().or(last.as_ref()).is_some_and(|pass| pass.runner != progress.runner) {
            let why =
                "another scrub has replaced this one; see `lakewright storage scrub --status`";
            return Err(Error::new(ErrorCode::Conflict, why));
        }
        let spent = std::mem::take(&mut self.budget.spent);
        progress.requests += spent.requests;
        progress.bytes += spent.bytes;
        progress.updated_at = cluster_us();
        self.saved_at = Instant::now();
        let state = match is_complete {
            true => State { current: None, last: Some(progress.clone()) },
            false => State { current: Some(progress.clone()), last },
        };
        state.write(store).await
    }
}
