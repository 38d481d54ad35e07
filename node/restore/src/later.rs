//! Reads what a restore keeps although it returns to an earlier backup: table transactions,
//! revocations, suspensions, access rules, passwords, identity providers and legal holds.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use lakewright_actors::transaction::restore::Transactions;
use lakewright_catalog::command::{Command, IdentityCommand, LifecycleCommand, SubjectCommand};
use lakewright_catalog::keyspace::{
    Holds, IdentityProviders, OpenOperations, Passwords, Secrets, Tenants, TokenIds, Tokens, Users,
};
use lakewright_catalog::records::{IdentityProvider, Password, SubjectErasure};
use lakewright_catalog::{CACHE_BYTES, CatalogStore, Read as _, View};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_server::backup::survivor::Scratch;
use lakewright_server::backup::{Backup, archive, segment};
use lakewright_storage::object::Store;
use parking_lot::Mutex;

use super::rules::LaterRules;

/// Changes that the restored catalog lacks.
#[derive(Default)]
pub(super) struct Later {
    pub transactions: Transactions,
    /// The commands that withdraw credentials and place holds.
    pub restrictions: Vec<Command>,
    pub rules: LaterRules,
    /// Later backups that cannot be read, with reasons.
    pub passed_over: Vec<String>,
}

/// Collects what a later deletion would hide from the latest catalog.
#[derive(Default)]
struct Access {
    rules: LaterRules,
    /// The tenants before the current entry of the journal.
    tenants: BTreeSet<TenantId>,
    restrictions: BTreeMap<TenantId, Vec<Command>>,
}

impl Access {
    fn observe(&mut self, restored: &View<'_>, view: &View<'_>) -> Result<(), Error> {
        let tenants = BTreeSet::from_iter(view.all::<Tenants>()?.into_iter().map(|(id, _)| id));
        // The users of a deleted tenant are erased by later commands.
        self.restrict(restored, view, &self.tenants - &tenants)?;
        self.tenants = tenants;
        self.rules.observe(view)
    }

    fn restrict(
        &mut self,
        restored: &View<'_>,
        latest: &View<'_>,
        tenants: BTreeSet<TenantId>,
    ) -> Result<(), Error> {
        for tenant in tenants {
            if restored.get::<Tenants>(&tenant)?.is_some() {
                self.restrictions.insert(tenant, restrictions(restored, latest, tenant)?);
            }
        }
        Ok(())
    }
}

/// Follows the journal from `start`, whose file is `copy`, in a scratch catalog. After a gap, it
/// continues from the next backup.
pub(super) async fn read(
    store: &Store,
    start: &Backup,
    copy: &Path,
    restored: &Arc<CatalogStore>,
) -> Result<Later, Error> {
    let transactions = Arc::new(Mutex::new(Transactions::default()));
    let seen = Arc::clone(&transactions);
    let access = Arc::new(Mutex::new(Access::default()));
    let followed = Arc::clone(&access);
    let base = Arc::clone(restored);
    let observe: segment::Observer = Arc::new(move |state: &CatalogStore| {
        followed.lock().observe(&base.view(), &state.view())?;
        seen.lock().observe(&state.view())
    });
    let mut backups = archive::list(store).await?.backups;
    backups.retain(|backup| backup.cluster_id == start.cluster_id);
    backups.push(start.clone());
    let scratch = Scratch::next_to(copy)?;
    let mut later = Later::default();
    let mut reached = None;
    let mut first = 0;
    while let Some(backup) = backups.pop() {
        if Some((backup.incarnation, backup.log_index)) <= reached {
            continue;
        }
        let backup_scratch = Scratch::next_to(&scratch.0.join(backup.id.to_string()))?;
        let file =
            if reached.is_some() { backup_scratch.0.join("backup") } else { copy.to_owned() };
        let loaded = async {
            if reached.is_some() {
                archive::fetch(store, &backup, &file).await?;
            }
            let state =
                archive::load(file.clone(), backup_scratch.0.join("catalog"), CACHE_BYTES).await?;
            state.attach_lake(store.clone());
            if reached.is_some() {
                transactions.lock().catch_up(&state.view(), first)?;
            }
            observe(&state).map(|()| state)
        };
        let state = match loaded.await {
            Err(e) if matches!(e.code, ErrorCode::DataLoss | ErrorCode::NotFound) => {
                later.passed_over.push(format!("{}: {e}", backup.id));
                continue;
            }
            state => state?,
        };
        let incarnation = backup.incarnation;
        let observer = Some(Arc::clone(&observe));
        let replayed =
            segment::replay(store, &state, incarnation, backup.log_index, u64::MAX, observer)
                .await?;
        reached = Some((incarnation, replayed.index));
        let view = state.view();
        let open = view.all::<OpenOperations>()?.into_iter().map(|(_, open)| open.number);
        transactions.lock().set_deliveries(&view)?;
        first = open.min().unwrap_or(view.version()? + 1);
        let tenants = std::mem::take(&mut access.lock().tenants);
        access.lock().restrict(&restored.view(), &view, tenants)?;
    }
    let Access { rules, restrictions, .. } = std::mem::take(&mut *access.lock());
    later.rules = rules;
    later.restrictions = restrictions.into_values().flatten().collect();
    later.transactions = std::mem::take(&mut *transactions.lock());
    Ok(later)
}

/// A password or provider may have been replaced because it was compromised.
fn credentials(
    restored: &View<'_>,
    latest: &View<'_>,
    tenant: TenantId,
) -> Result<Vec<IdentityCommand>, Error> {
    let mut commands = Vec::new();
    for (_, user) in restored.scan::<Users>(&tenant)? {
        // The key has the address, which may have changed.
        let now = latest.get::<Users>(&(tenant, user.id))?;
        let password = latest.get::<Passwords>(&Password::key(now.as_ref().unwrap_or(&user)))?;
        if password != restored.get::<Passwords>(&Password::key(&user))? {
            commands.push(IdentityCommand::SetPassword {
                tenant,
                user: user.id,
                password,
                by: None,
            });
        }
    }
    let key = IdentityProvider::secret_key(tenant);
    let new = (latest.get::<IdentityProviders>(&tenant)?, latest.get::<Secrets>(&key)?);
    if new != (restored.get::<IdentityProviders>(&tenant)?, restored.get::<Secrets>(&key)?) {
        commands.push(match new {
            (Some(provider), secret) => {
                IdentityCommand::SetProvider(tenant, Box::new(provider), secret)
            }
            (None, _) => IdentityCommand::DeleteProvider(tenant),
        });
    }
    Ok(commands)
}

fn restrictions(
    restored: &View<'_>,
    latest: &View<'_>,
    tenant: TenantId,
) -> Result<Vec<Command>, Error> {
    let mut commands = Vec::new();
    for ((_, token), hash) in restored.scan::<TokenIds>(&tenant)? {
        let both = [restored.get::<Tokens>(&hash)?, latest.get::<Tokens>(&hash)?];
        if both.map(|record| record.is_some_and(|record| record.revoked_at.is_none()))
            == [true, false]
        {
            commands.push(Command::RevokeToken { tenant, token });
        }
    }
    commands.extend(credentials(restored, latest, tenant)?.into_iter().map(Command::Identity));
    commands.extend(super::people::restrictions(restored, latest, tenant)?);
    // A hold on a subject is hashed with this key.
    let at = SubjectErasure::secret_key(tenant);
    if let (None, Some(key)) = (restored.get::<Secrets>(&at)?, latest.get::<Secrets>(&at)?) {
        commands.push(Command::Subject(SubjectCommand::CreateKey(tenant, key)));
    }
    for (name, hold) in latest.scan::<Holds>(&tenant)? {
        if restored.get::<Holds>(&name)?.is_none() {
            commands.push(Command::Lifecycle(LifecycleCommand::PlaceHold(tenant, hold)));
        }
    }
    Ok(commands)
}
