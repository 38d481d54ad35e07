//! Determines what an erasure would remove and whether a legal hold forbids it.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_actors::pipeline::subject::{ErasureKey, Generations, Subject};
use lakewright_actors::services::Services;
use lakewright_actors::services::erased::pinned_packs;
use lakewright_catalog::records::{HoldScope, SubjectTerm, TermScope};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_query::QueryEngine;
use lakewright_storage::pack::Pack;

use super::keys::Keys;
use super::owners;
use crate::derived::values::Values;
use crate::derived::{gold, tables, traces};
use crate::journal::Findings;
use crate::rewrite::{self, Found};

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
        let generations = Generations::new(&self.services.catalog, self.tenant);
        Arc::new(subject.with_keys(self.findings.keys.iter().copied(), generations))
    }

    /// Matches the records that are erased.
    pub fn subject(&self) -> Arc<Subject> {
        self.matcher(self.terms)
    }

    fn widened(&self) -> impl Iterator<Item = SubjectTerm> + '_ {
        self.terms.iter().map(|term| match term.scope {
            TermScope::Column { .. } if !term.is_email => {
                SubjectTerm { keeps_references: false, ..term.clone() }
            }
            _ => SubjectTerm { scope: TermScope::Mention, keeps_references: false, ..term.clone() },
        })
    }

    /// Also matches other people's records that mention an identifier.
    pub fn mentions(&self) -> Arc<Subject> {
        self.matcher(&self.widened().collect::<Vec<_>>())
    }

    fn values(&self) -> Values<'_> {
        Values::new(&self.key, self.terms, self.widened().collect(), &self.findings)
    }

    /// Returns the tenant's marts, for the removal of the person's rows.
    pub fn marts<'b>(&'b self, engine: &'b QueryEngine) -> gold::Marts<'b> {
        gold::Marts {
            services: self.services,
            engine,
            tenant: self.tenant,
            findings: &self.findings,
            values: self.values(),
            today: (lakewright_storage::clock::cluster_us() / 86_400_000_000) as u32,
        }
    }

    /// Matches messages that quote any of the person's values.
    pub fn quotes(&self) -> Arc<Subject> {
        self.matcher(
            &self.widened().chain(self.findings.traces.iter().cloned()).collect::<Vec<_>>(),
        )
    }

    /// Scans the tenant's tables and adds to the findings.
    pub async fn survey(&mut self, engine: &QueryEngine) -> Result<Found, Error> {
        let services = self.services;
        let tenant = self.tenant;
        let by_identifier = self.subject();
        let mut matches = rewrite::find(services, tenant, &by_identifier).await?;
        let keys = Keys::new(services, tenant, &self.key)?;
        let recorded = self.findings.keys.clone();
        self.findings.keys.extend(keys.claims(&matches, &BTreeSet::new())?);
        if self.findings.keys != recorded {
            let by_key = self.subject();
            let named = matches;
            matches = rewrite::find(services, tenant, &by_key).await?;
            let contested = owners::contested(
                services,
                tenant,
                (&*by_identifier, &named),
                (&*by_key, &matches),
            );
            let contested = Box::pin(contested).await?;
            if !contested.is_empty() {
                self.findings.keys = recorded;
                self.findings.keys.extend(keys.claims(&matches, &contested)?);
                matches = rewrite::find(services, tenant, &self.subject()).await?;
            }
        }
        let identified = gold::find(services, engine, tenant, &self.values()).await?;
        let identifiers = Subject::of(&self.key, self.terms, []);
        for (layer, name) in identified.tables.keys() {
            let table = services.catalog.view().table_by_name(tenant, *layer, name)?;
            if let Some(table) = table {
                let texts = traces::in_sql_table(services, &self.key, &identifiers, &table).await?;
                self.findings.ambiguous.extend(texts);
            }
        }
        let subject = self.subject();
        let findings = &mut self.findings;
        traces::find(services, tenant, &self.key, &subject, &matches, findings).await?;
        if !findings.keys.is_empty() {
            let texts = findings.traces.iter().filter(|term| term.scope == TermScope::Mention);
            findings.keys.extend(texts.map(|term| term.hmac).chain(keys.reusable(&matches)));
        }
        matches.tables.extend(identified.tables);
        matches.undecided.extend(identified.undecided);
        matches.required.extend(identified.required);
        findings.shared.extend(matches.shared.iter().cloned());
        let names = matches.tables.keys().map(|(layer, name)| tables::input_name(*layer, name));
        findings.tables.get_or_insert_default().extend(names);
        Ok(matches)
    }

    /// Returns the names of the legal holds that cover any of the found rows.
    pub async fn holds(&self, matches: &Found) -> Result<Vec<String>, Error> {
        let services = self.services;
        let tenant = self.tenant;
        let mut names = Vec::new();
        let holds = services.catalog.view().holds(tenant)?;
        for hold in holds {
            let covers = match &hold.scope {
                HoldScope::Tenant => true,
                HoldScope::Table(..) => false,
                HoldScope::Subject(terms) => {
                    // The hold may name the same person by another identifier.
                    let held_subject = Arc::new(Subject::new(services, tenant, terms)?);
                    let is_named = |term: &SubjectTerm| {
                        terms.contains(&SubjectTerm { keeps_references: false, ..term.clone() })
                    };
                    self.terms.iter().any(is_named)
                        || rewrite::find(services, tenant, &held_subject).await?.overlaps(matches)
                }
            };
            names.extend(covers.then_some(hold.name));
        }
        let marts = tables::all(services, tenant, &self.findings)?;
        let view = services.catalog.view();
        for mart in marts.iter().filter(|mart| mart.is_affected) {
            names.extend(view.hold_on(&mart.table)?.map(|hold| hold.name));
        }
        for (layer, name) in matches.tables.keys() {
            if let Some(table) = view.table_by_name(tenant, *layer, name)? {
                names.extend(view.hold_on(&table)?.map(|hold| hold.name));
            }
        }
        names.sort();
        names.dedup();
        Ok(names)
    }

    /// Fails if a legal hold covers any of the person's rows.
    pub async fn check_holds(&mut self, engine: &QueryEngine) -> Result<(), Error> {
        if self.services.catalog.view().holds(self.tenant)?.is_empty() {
            return Ok(());
        }
        // Every step must work with the findings in the journal.
        let recorded = self.findings.clone();
        let matches = self.survey(engine).await?;
        let mut holds = self.holds(&matches).await?;
        self.findings = recorded;
        let Some(name) = holds.pop() else { return Ok(()) };
        let why = format!("legal hold {name:?} covers the subject's data; release the hold first");
        Err(Error::new(ErrorCode::Unmet, why))
    }
}
