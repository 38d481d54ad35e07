//! Etags, which let a command require that a resource is as its caller has read it.
//!
//! An etag is a digest of what an update can change, so it needs no stored counter, and the
//! progress of a schedule or a watch does not affect it. `apply` compares etags: the fields of a
//! digest may change only with a new feature.

use lakewright_proto::{ConnectorId, Error, NodeId, TenantId, UserId};
use lakewright_storage::error::Result;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::Rejection;
use crate::keyspace as space;
use crate::records::*;
use crate::state::view::Read;

/// A record that has an etag.
pub trait Tagged {
    /// Returns the etag.
    fn etag(&self) -> String;
}

fn digest(fields: &impl Serialize) -> String {
    // Only a map whose keys are not strings could fail, and no record here has one.
    let digest = Sha256::digest(serde_json::to_vec(fields).unwrap_or_default());
    digest.iter().take(12).map(|byte| format!("{byte:02x}")).collect()
}

macro_rules! tagged {
    ($($record:ty: |$binding:ident| $fields:expr;)+) => {
        $(impl Tagged for $record {
            fn etag(&self) -> String {
                let $binding = self;
                digest(&$fields)
            }
        })+
    };
}

tagged! {
    Tenant: |t| (t.id, &t.name, &t.plan, t.status, t.postgres_compatibility, t.compatibility);
    User: |u| (u.id, &u.email, &u.display_name, &u.roles, u.status);
    IdentityProvider: |provider| provider;
    Connector: |c| (c.id, c.version);
    Schedule: |s| (s.connector_id, &s.cron, &s.zone, s.jitter_us);
    PlanLimits: |limits| limits;
    LifecyclePolicy: |policy| policy;
    Bookmark: |bookmark| bookmark;
    Watch: |w| (&w.webhook, &w.above, &w.below, w.is_weekly, w.is_current);
    Webhook: |w| (&w.url, &w.kinds, w.format, w.secret.version);
    MailServer: |server| server;
    Mailing: |m| (m.schedule, &m.recipients);
    NodeRecord: |node| (node.id, node.state);
    u64: |number| number;
}

/// A missing record has an etag too, so that a caller can require that it is still missing.
impl<T: Tagged> Tagged for Option<T> {
    fn etag(&self) -> String {
        self.as_ref().map_or_else(|| MISSING.to_owned(), Tagged::etag)
    }
}

const MISSING: &str = "none";

/// Something that an update replaces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Resource {
    /// A tenant's settings.
    Tenant(TenantId),
    /// A user.
    User(TenantId, UserId),
    /// A tenant's identity provider.
    Provider(TenantId),
    /// The longest lifetime of a tenant's tokens.
    TokenLimit(TenantId),
    /// A connector's configuration.
    Connector(TenantId, ConnectorId),
    /// A connector's schedule.
    Schedule(TenantId, ConnectorId),
    /// The pinned version of a pack. Its etag is its hash.
    Pin(TenantId, String),
    /// A plan.
    Plan(String),
    /// A tenant's retention and storage tiers.
    LifecyclePolicy(TenantId),
    /// A saved question.
    Bookmark(BookmarkKey),
    /// The watch of a saved question.
    Watch(BookmarkKey),
    /// A webhook.
    Webhook(TenantId, String),
    /// The state of a node.
    Member(NodeId),
    /// A tenant's mail server.
    MailServer(TenantId),
    /// The e-mail schedule of a saved report.
    Mailing(BookmarkKey),
}

impl Resource {
    /// Returns the condition that a request sets with an etag. An empty etag sets none.
    pub fn at(self, etag: &str) -> Option<Expected> {
        (!etag.is_empty()).then(|| Expected { resource: self, etag: etag.to_owned() })
    }

    fn etag(&self, catalog: &impl Read) -> Result<String> {
        Ok(match self {
            Self::Tenant(id) => catalog.get::<space::Tenants>(id)?.etag(),
            Self::User(tenant, id) => catalog.get::<space::Users>(&(*tenant, *id))?.etag(),
            Self::Provider(tenant) => catalog.get::<space::IdentityProviders>(tenant)?.etag(),
            Self::TokenLimit(tenant) => catalog.get::<space::TokenLimits>(tenant)?.etag(),
            Self::Connector(tenant, id) => {
                catalog.get::<space::Connectors>(&(*tenant, *id))?.etag()
            }
            Self::Schedule(tenant, id) => catalog.get::<space::Schedules>(&(*tenant, *id))?.etag(),
            Self::Pin(tenant, name) => catalog
                .get::<space::PackPins>(&(*tenant, name.clone()))?
                .unwrap_or_else(|| MISSING.to_owned()),
            Self::Plan(name) => catalog.get::<space::Plans>(name)?.etag(),
            Self::LifecyclePolicy(tenant) => {
                catalog.get::<space::LifecyclePolicies>(tenant)?.unwrap_or_default().etag()
            }
            Self::Bookmark(key) => catalog.get::<space::Bookmarks>(key)?.etag(),
            Self::Watch(key) => catalog.get::<space::Watches>(key)?.etag(),
            Self::Webhook(tenant, name) => {
                catalog.get::<space::Webhooks>(&(*tenant, name.clone()))?.etag()
            }
            Self::Member(node) => catalog.get::<space::Nodes>(node)?.etag(),
            Self::MailServer(tenant) => catalog.get::<space::MailServers>(tenant)?.etag(),
            Self::Mailing(key) => catalog.get::<space::Mailings>(key)?.etag(),
        })
    }
}

/// The condition that a resource has an etag.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Expected {
    /// The resource.
    pub resource: Resource,
    /// The etag that the caller has read.
    pub etag: String,
}

impl Expected {
    pub(crate) fn holds(&self, catalog: &impl Read) -> Result<bool> {
        Ok(self.resource.etag(catalog)? == self.etag)
    }

    /// Returns the error of an update whose etag is outdated.
    pub fn conflict() -> Error {
        Rejection::EtagOutdated.error(&[])
    }
}
