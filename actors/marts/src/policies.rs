//! Reports broken row policies, and extends presets to newly pinned packs.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_actors::services::policy_inputs::{PolicyInputs, PolicyTracer};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, GrantCommand};
use lakewright_catalog::keyspace::{Conditions, PackPins, TenantRules, Tenants};
use lakewright_catalog::records::{Alert, POLICY_BROKEN, POLICY_RESTORED, Status};
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_query::access::{BrokenPolicy, PolicyReview, PresetChoice};
use lakewright_storage::clock::cluster_us;

/// A scheduled run keeps the job's state.
const IDLE_PERIOD: Duration = Duration::from_secs(3_600);

/// Checks a tenant's policies after its rules, packs or columns have changed.
pub struct PolicyJob(pub Arc<QueryEngine>);

impl PolicyJob {
    /// Returns the policies that have an open alert.
    fn reported(&self, tenant: TenantId) -> Result<BTreeSet<String>, Error> {
        let open =
            self.0.catalog().view().scan::<Conditions>(&(tenant, POLICY_BROKEN.to_owned()))?;
        Ok(open.into_iter().map(|((.., subject), _)| subject).collect())
    }

    /// Hashes what the policies depend on, so that new rows cause no planning.
    fn fingerprint(&self, tenant: TenantId) -> Result<u64, Error> {
        let view = self.0.catalog().view();
        let mut hasher = DefaultHasher::new();
        view.get::<TenantRules>(&tenant)?.map(|rules| rules.revision).hash(&mut hasher);
        view.scan::<PackPins>(&tenant)?.hash(&mut hasher);
        for table in view.tables(tenant)? {
            (table.name, table.schema_ipc).hash(&mut hasher);
        }
        Ok(hasher.finish())
    }

    async fn extend_presets(&self, tenant: TenantId) -> Result<(), Error> {
        let groups = self.0.session(tenant, None)?.stored_rules()?.groups;
        for (name, group) in groups {
            if group.preset.is_none() {
                continue;
            }
            let choice = PresetChoice { name, ..PresetChoice::default() };
            if let Some(preset) = self.0.session(tenant, None)?.apply_preset(&choice).await? {
                let change = GrantCommand::Replace { rules: preset.rules, action: preset.action };
                self.0.catalog().propose("node", Command::Grants(tenant, change)).await?;
            }
        }
        Ok(())
    }

    async fn review(&self, tenant: TenantId) -> Result<(), Error> {
        let catalog = self.0.catalog();
        let session = self.0.session(tenant, None)?;
        let PolicyReview { broken, .. } = session.review_policies().await?;
        let mut reported = self.reported(tenant)?;
        let mut alerts = Vec::new();
        for BrokenPolicy { title, cause, .. } in broken {
            if !reported.remove(&title) {
                let message =
                    format!("{title} is broken: {cause}; use ALTER POLICY to bind it again");
                alerts.push(Alert::new(tenant, POLICY_BROKEN, title, message));
            }
        }
        for title in reported {
            let message = format!("{title} has been repaired or dropped");
            alerts.push(Alert::new(tenant, POLICY_RESTORED, title, message));
        }
        for alert in alerts {
            catalog.propose("node", Command::RaiseAlert(alert)).await?;
        }
        Ok(())
    }
}

impl PolicyTracer for PolicyJob {
    fn inputs<'a>(
        &'a self,
        tenant: TenantId,
        table: &'a str,
    ) -> BoxFuture<'a, Result<PolicyInputs, Error>> {
        Box::pin(async move { self.0.session(tenant, None)?.policy_inputs(table).await })
    }
}

impl TenantJob for PolicyJob {
    /// The fingerprint at the last review.
    type State = Option<u64>;

    fn name(&self) -> &'static str {
        "policies"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::ZERO,
            min_interval: Duration::from_secs(2),
            max_tenants: 2,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let rules = self.0.catalog().view().get::<TenantRules>(&tenant)?.unwrap_or_default();
        let has_work = rules.has_presets()
            || !rules.row_security.is_empty()
            || !self.reported(tenant)?.is_empty();
        let record = self.0.catalog().view().get::<Tenants>(&tenant)?;
        Ok(has_work && record.is_some_and(|record| record.status == Status::Active))
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, seen: &mut Self::State) -> Result<Option<i64>, Error> {
        let current = Some(self.fingerprint(tenant)?);
        if *seen != current {
            self.review(tenant).await?;
            self.extend_presets(tenant).await?;
            *seen = current;
        }
        Ok(Some(after(cluster_us(), IDLE_PERIOD)))
    }
}
