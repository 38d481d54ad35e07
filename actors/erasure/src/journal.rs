//! A copy of each request in the object store, from which a restore learns about erasures that are
//! newer than its backup.

use std::collections::{BTreeMap, BTreeSet};

use futures::TryStreamExt as _;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::SubjectCommand;
use lakewright_catalog::keyspace::{Secrets, SubjectErasures, Tenants};
use lakewright_catalog::records::{ErasureStep, SealedSecret, SubjectErasure, SubjectTerm};
use lakewright_proto::{Error, ErrorCode, TableId, TenantId, boxed};
use lakewright_storage::paths::erasure_request;
use serde::{Deserialize, Serialize};

use crate::commands::{add_keys, propose};

const FOLDER: &str = "_erasures";
const FILE: &str = "request.json";

/// The number of rows that were erased after a backup, by tenant and qualified table name.
pub type ErasedRows = BTreeMap<(TenantId, String), u64>;

/// Returns whether an object is a journal entry or a certificate.
pub fn contains(path: &str) -> bool {
    path.split('/').nth(2) == Some(FOLDER)
}

/// What is known about a person beyond the identifiers in the request.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Findings {
    /// HMACs of the keys of their rows.
    pub keys: BTreeSet<[u8; 32]>,
    /// The values that occurred only in their rows.
    pub traces: Vec<SubjectTerm>,
    /// Their IDs that can be any number elsewhere, and their texts that a SQL table or a query has.
    #[serde(default)]
    pub ambiguous: Vec<SubjectTerm>,
    /// Digests of both kinds, by the qualified Silver column in which only their rows had them.
    #[serde(default)]
    pub columns: BTreeMap<String, BTreeSet<u64>>,
    /// The qualified names of the tables that had their rows. Older entries have no list.
    #[serde(default)]
    pub tables: Option<BTreeSet<String>>,
    /// The Silver tables in which their records described something else, such as a product.
    #[serde(default)]
    pub shared: BTreeSet<String>,
    /// The days of marts that their queries reproduced before anything was erased.
    #[serde(default)]
    pub days: BTreeSet<DayId>,
    /// The same for the tables that statements have changed, whose queries explain only some rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub edited: Vec<(DayId, Baseline)>,
    /// The marts with days that could only be searched for values.
    #[serde(default)]
    pub untraced: BTreeSet<String>,
    /// The number of saved charts and queries that had an identifier.
    #[serde(default)]
    pub saved_items: usize,
}

impl Findings {
    /// Returns the baseline of a day, if it can be recomputed.
    pub fn baseline(&self, day: DayId) -> Option<&Baseline> {
        static EXACT: Baseline = Baseline {
            is_irreplaceable: false,
            derived: BTreeSet::new(),
            unexplained: Vec::new(),
            generated: BTreeSet::new(),
            entered: Vec::new(),
        };
        let edited = self.edited.iter().find(|(id, _)| *id == day).map(|(_, baseline)| baseline);
        edited.or(self.days.contains(&day).then_some(&EXACT))
    }
}

/// How a changed table compared with its queries before anything was erased.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Baseline {
    /// Whether it is the result of one query, but a new result cannot replace its rows.
    #[serde(default)]
    pub is_irreplaceable: bool,
    /// The columns that are computed from one with an identifier.
    pub derived: BTreeSet<String>,
    /// The stored labels that the queries did not return.
    pub unexplained: Vec<u64>,
    /// The columns outside the label whose values differ from one run of the queries to the next.
    #[serde(default)]
    pub generated: BTreeSet<String>,
    /// The fingerprints and numbers of the other rows that the queries did not supply.
    #[serde(default)]
    pub entered: Vec<(u64, u32)>,
}

/// A table, a day and the catalog version that its build read or, for a SQL table, its commit time.
pub(crate) type DayId = (TableId, u32, u64);

#[derive(Serialize, Deserialize)]
pub(crate) struct Entry {
    request: SubjectErasure,
    /// The tenant's erasure key, encrypted with the cluster key.
    key: SealedSecret,
    pub findings: Findings,
    /// Erased rows by table.
    pub rows: BTreeMap<String, u64>,
}

impl Entry {
    /// Returns the entry of a request, which is empty if it has not been written.
    #[boxed]
    pub async fn of(services: &Services, request: &SubjectErasure) -> Result<Self, Error> {
        let key =
            services.catalog.view().get::<Secrets>(&SubjectErasure::secret_key(request.tenant))?;
        let key =
            key.ok_or_else(|| Error::new(ErrorCode::NotFound, "the erasure key does not exist"))?;
        let (findings, rows) =
            match Self::read(services, &erasure_request(request.tenant, request.number)).await {
                Ok(old) if old.request.terms == request.terms => (old.findings, old.rows),
                Err(e) if e.code != ErrorCode::NotFound => return Err(e),
                _ => Default::default(),
            };
        Ok(Self { request: request.clone(), key, findings, rows })
    }

    async fn read(services: &Services, path: &str) -> Result<Self, Error> {
        serde_json::from_slice(&services.store.get(path).await?)
            .map_err(|e| Error::new(ErrorCode::DataLoss, format!("{path} cannot be read: {e}")))
    }

    /// Replaces the stored entry or, without `replace`, only creates it.
    #[boxed]
    pub async fn write(&self, services: &Services, replace: bool) -> Result<(), Error> {
        let path = erasure_request(self.request.tenant, self.request.number);
        let bytes = serde_json::to_vec(self)
            .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot encode {path}: {e}")))?;
        if replace {
            services.store.put(&path, bytes.into()).await?;
        } else {
            services.store.put_if_absent(&path, bytes.into()).await?;
        }
        Ok(())
    }
}

/// Adds the erasures that a restored catalog lacks. The node repeats them when it starts. Those
/// that are damaged, or that need a lost cluster key, are added to `lost`.
#[boxed(?Send)]
pub async fn reinstate(
    services: &Services,
    lacks_key: bool,
    lost: &mut Vec<(String, String)>,
) -> Result<ErasedRows, Error> {
    let mut erased = ErasedRows::new();
    let mut objects = services.store.list("system");
    while let Some(object) = objects.try_next().await? {
        let path = object.location.to_string();
        if !contains(&path) || !path.ends_with(FILE) {
            continue;
        }
        let Entry { mut request, key, findings, rows } = match Entry::read(services, &path).await {
            Err(e) if e.code == ErrorCode::DataLoss => {
                let remedy = "repeat this erasure unless `lakewright erase list` shows it";
                lost.push((path, format!("{}; {remedy}", e.message)));
                continue;
            }
            entry => entry?,
        };
        let tenant = request.tenant;
        let number = request.number;
        let stored_erasure = services.catalog.view().get::<SubjectErasures>(&(tenant, number))?;
        let is_known = stored_erasure
            .is_some_and(|k| !k.step.is_open() && (k.is_lifted || !request.is_lifted));
        if is_known || services.catalog.view().get::<Tenants>(&tenant)?.is_none() {
            continue;
        }
        if lacks_key {
            lost.push((path, "this erasure needs the lost key; request it again".to_owned()));
            continue;
        }
        let at = SubjectErasure::secret_key(tenant);
        if services.catalog.view().get::<Secrets>(&at)?.is_none() {
            let opened = services.secrets.open(tenant, at.1, &at.2, &key);
            opened.map_err(|e| Error::new(e.code, format!("{path}: {}", e.message)))?;
            propose(services, SubjectCommand::CreateKey(tenant, key)).await?;
        }
        if !request.is_lifted {
            request.step = ErasureStep::Find;
            request.waiting_for = None;
        }
        propose(services, SubjectCommand::Reinstate(Box::new(request))).await?;
        add_keys(services, tenant, number, &Vec::from_iter(findings.keys)).await?;
        for (table, count) in rows {
            *erased.entry((tenant, table)).or_default() += count;
        }
    }
    Ok(erased)
}
