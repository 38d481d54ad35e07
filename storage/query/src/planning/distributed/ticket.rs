//! The description of a distributed query that its nodes exchange.

use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode, TenantId};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::planning::planner::Planner;
use crate::relations::client::session_settings::SessionSettings;
use crate::relations::resources::{Resources, SessionRequest};

/// The header that carries a [`Ticket`] as JSON.
pub(super) const TICKET_HEADER: &str = "lakewright-query";

/// Increase this when an encoded plan changes its meaning. Builds can share a version number.
const PLAN_FORMAT: u32 = 2;

/// Hashes and aggregate states are compatible only within one build.
fn build() -> String {
    let version = lakewright_proto::version!();
    let engine = datafusion::DATAFUSION_VERSION;
    let arch = std::env::consts::ARCH;
    format!("version {version} with DataFusion {engine} and plan format {PLAN_FORMAT} on {arch}")
}

/// Describes a query in every call between its nodes.
#[derive(Serialize, Deserialize)]
pub(crate) struct Ticket {
    pub id: Uuid,
    build: String,
    tenant: TenantId,
    zone: Option<Arc<str>>,
    now_us: i64,
    timeout: Duration,
    /// The join keys that every node collects in full.
    pub keys: Vec<usize>,
    #[serde(default)]
    caches_as_mart: bool,
}

impl Ticket {
    pub fn new(planner: &Planner, id: Uuid, keys: Vec<usize>) -> Self {
        let scope = &planner.scope;
        Self {
            id,
            build: build(),
            tenant: scope.tenant,
            zone: scope.session_settings.zone.clone(),
            now_us: scope.overlay.now_us,
            timeout: scope.options.timeout,
            keys,
            caches_as_mart: scope.overlay.caches_as_mart,
        }
    }

    pub fn open(&self, resources: &Resources) -> Result<Planner, Error> {
        if self.build != build() {
            let message = format!("it runs {}, but the query requires {}", build(), self.build);
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        let zone = self.zone.clone();
        let timeout = Some(self.timeout);
        let now_us = Some(self.now_us);
        let session_settings = SessionSettings { zone, timeout, ..SessionSettings::default() };
        let request = SessionRequest { session_settings, now_us, ..SessionRequest::default() };
        let mut planner = Planner::open(resources, self.tenant, request)?;
        if self.caches_as_mart {
            planner.scope.overlay.caches_as_mart = true;
            return Planner::of(&planner.scope);
        }
        Ok(planner)
    }
}
