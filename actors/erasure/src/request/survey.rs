//! Determines what an erasure would remove and whether a legal hold forbids it.

use std::sync::Arc;

use lakewright_actors::pipeline::subject::{ErasureKey, Subject};
use lakewright_actors::services::erased::pinned_packs;
use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{HoldScope, SubjectTerm, TermScope};
use lakewright_catalog::Read as _;
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_storage::pack::Pack;

use crate::derived::{gold, traces};
use crate::journal::Findings;
use crate::rewrite::{self, Found};

/// Maximum keys of Silver rows per request.
const MAX_KEYS: usize = 250_000;

/// A person within a tenant.
pub(crate) struct Person<'a> {
    services: &'a Arc<Services>,
    tenant: TenantId,
    pub key: ErasureKey,
    terms: &'a [SubjectTerm],
    pub findings: Findings,
    packs: Vec<Arc<Pack>>,
}

impl<'a> Person<'a> {
    pub fn new(
        services: &'a Arc<Services>,
        tenant: TenantId,
        key: ErasureKey,
        terms: &'a [SubjectTerm],
    ) -> Result<Self, Error> {
        let packs = pinned_packs(services, tenant)?;
        Ok(Self { services, tenant, key, terms, findings: Findings::default(), packs })
    }

    fn matcher(&self, terms: &[SubjectTerm]) -> Arc<Subject> {
        let subject = Subject::of(&self.key, terms, self.packs.iter().map(|pack| &**pack));
        Arc::new(subject.with_keys(self.findings.keys.iter().copied()))
    }

    /// Matches the records that are erased.
    pub fn subject(&self) -> Arc<Subject> {
        self.matcher(self.terms)
    }

    fn widened(&self) -> impl Iterator<Item = SubjectTerm> + '_ {
        self.terms.iter().map(|term| match term.scope {
            TermScope::Column { .. } if !term.is_email => term.clone(),
            _ => SubjectTerm { scope: TermScope::Mention, ..term.clone() },
        })
    }

    /// Also matches other people's records that mention an identifier.
    pub fn mentions(&self) -> Arc<Subject> {
        self.matcher(&self.widened().collect::<Vec<_>>())
    }

    /// Matches the rows of marts that were derived from the person's rows.
    pub fn traces(&self) -> Arc<Subject> {
        self.matcher(&[self.terms, self.findings.traces.as_slice()].concat())
    }

    /// Matches messages that quote any of the person's values.
    pub fn quotes(&self) -> Arc<Subject> {
        self.matcher(
            &self.widened().chain(self.findings.traces.iter().cloned()).collect::<Vec<_>>(),
        )
    }

    /// Scans the tenant's tables and adds to the findings.
    pub async fn survey(&mut self) -> Result<Found, Error> {
        let (services, tenant) = (self.services, self.tenant);
        let mut found = rewrite::find(services, tenant, &self.subject()).await?;
        if self.add_keys(&found)? {
            found = rewrite::find(services, tenant, &self.subject()).await?;
        }
        let (subject, known) = (self.subject(), &self.findings.traces);
        let traces = traces::find(services, tenant, &self.key, &subject, &found, known).await?;
        self.findings.traces = traces.into_iter().collect();
        found.tables.extend(gold::count(services, tenant, &self.traces(), u64::MAX).await?);
        Ok(found)
    }

    /// Returns whether any key was new.
    fn add_keys(&mut self, found: &Found) -> Result<bool, Error> {
        let mut positional = Vec::new();
        for (_, connector) in self.services.catalog.view().scan::<Connectors>(&self.tenant)? {
            let config: serde_json::Value =
                serde_json::from_str(&connector.config_json).unwrap_or_default();
            if config["row_keys"] == true {
                positional.push(
                    config["key_scope"]
                        .as_str()
                        .map_or_else(|| connector.id.to_string(), str::to_owned),
                );
            }
        }
        // A load's settings belong to its run instead of its connector.
        let (tables, mut keyless) = (self.services.catalog.view().tables(self.tenant)?, Vec::new());
        for table in tables {
            let view = self.services.catalog.view();
            for operation in view.operations(table.id) {
                if operation?.row_keys == Some(true) {
                    keyless.push(table.name.clone());
                    break;
                }
            }
        }
        let before = self.findings.keys.len();
        for (table, scope, key) in &found.keys {
            // A later version of the file has someone else at the same position.
            let is_position = key.rsplit_once('#').is_some_and(|(_, n)| n.parse::<u64>().is_ok());
            if !(is_position && (positional.contains(scope) || keyless.contains(table))) {
                self.findings.keys.insert(self.key.row(table, scope, key));
            }
        }
        if self.findings.keys.len() > MAX_KEYS {
            let why = format!(
                "the subject matches more than {MAX_KEYS} rows; erase it table by table with \
                 TABLE.COLUMN=VALUE"
            );
            return Err(Error::new(ErrorCode::InvalidArgument, why));
        }
        Ok(self.findings.keys.len() > before)
    }

    /// Returns the names of the legal holds that cover any of the found rows.
    pub async fn holds(&self, found: &Found) -> Result<Vec<String>, Error> {
        let (services, tenant, mut names) = (self.services, self.tenant, Vec::new());
        let holds = services.catalog.view().holds(tenant)?;
        for hold in holds {
            let covers = match &hold.scope {
                HoldScope::Tenant => true,
                HoldScope::Table(..) => false,
                HoldScope::Subject(terms) => {
                    // The hold may name the same person by another identifier.
                    let held = Arc::new(Subject::new(services, tenant, terms)?);
                    terms.iter().any(|term| self.terms.contains(term))
                        || rewrite::find(services, tenant, &held).await?.overlaps(found)
                }
            };
            names.extend(covers.then_some(hold.name));
        }
        let view = services.catalog.view();
        for (layer, name) in found.tables.keys() {
            if let Some(table) = view.table_by_name(tenant, *layer, name)? {
                names.extend(view.hold_on(&table)?.map(|hold| hold.name));
            }
        }
        names.sort();
        names.dedup();
        Ok(names)
    }

    /// Fails if a legal hold covers any of the person's rows.
    pub async fn check_holds(&mut self) -> Result<(), Error> {
        if self.services.catalog.view().holds(self.tenant)?.is_empty() {
            return Ok(());
        }
        // Every step must work with the findings in the journal.
        let recorded = self.findings.clone();
        let found = self.survey().await?;
        self.findings = recorded;
        let Some(name) = self.holds(&found).await?.pop() else { return Ok(()) };
        let why = format!("legal hold {name:?} covers the subject's data; release the hold first");
        Err(Error::new(ErrorCode::Unmet, why))
    }
}
