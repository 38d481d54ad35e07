//! RPCs that erase a person.

use futures::future::BoxFuture;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::SubjectErasures;
use lakewright_catalog::records::SubjectErasure;
use lakewright_erasure::certificate;
use lakewright_erasure::request::{self as erasures, Identifiers, OtherRows};
use lakewright_proto::{Error, ErrorCode, TenantId};
use lakewright_server::auth::Action;
use tokio_util::task::AbortOnDropHandle;
use tonic::Request;

use super::LakeHandler;
use crate::convert::time;
use crate::pages;

/// Maximum erasures per page.
const PAGE: usize = 1_000;

impl LakeHandler {
    pub(crate) async fn plan_subject_erasure(
        &self,
        request: Request<pb::PlanSubjectErasureRequest>,
    ) -> Result<pb::SubjectErasurePlan, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let services = self.base.services().clone();
        let handler = self.clone();
        let scan = Box::pin(async move {
            erasures::plan(
                &services,
                handler.base.engine(),
                tenant,
                identifiers(&r.subjects, &r.mentions, r.erase_other_rows),
            )
            .await
        });
        let plan = self.scan_tenant(tenant, scan).await?;
        let tables = plan.tables.into_iter().map(|(table, t)| pb::SubjectErasureTable {
            table,
            rows: t.rows,
            cleared: t.cleared,
            files: t.files,
            mentions: t.mentions,
        });
        let matches = plan.matches.into_iter().map(|matched| pb::SubjectErasureMatch {
            table: matched.table,
            column: matched.column,
            rows: matched.rows,
        });
        let records = plan.records.into_iter().map(|(kind, counts)| pb::SubjectErasureRecords {
            kind: kind.to_owned(),
            cleared: counts.cleared,
            kept: counts.kept,
            definitions: counts.definitions.into_iter().collect(),
        });
        Ok(pb::SubjectErasurePlan {
            tables: tables.collect(),
            holds: plan.holds,
            refusal: plan.refusal.unwrap_or_default(),
            matches: matches.collect(),
            catalog_records: records.collect(),
            untraced_tables: plan.untraced.into_iter().collect(),
        })
    }

    pub(crate) async fn start_subject_erasure(
        &self,
        request: Request<pb::StartSubjectErasureRequest>,
    ) -> Result<pb::SubjectErasure, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let handler = self.clone();
        let start = Box::pin(async move {
            let who = identifiers(&r.subjects, &r.mentions, r.erase_other_rows);
            let user = &caller.principal.email;
            erasures::start(
                handler.base.services(),
                handler.base.engine(),
                tenant,
                who,
                user,
                &r.reference,
            )
            .await
        });
        self.scan_tenant(tenant, start).await.map(message)
    }

    /// Runs a scan of all tables among the tenant's background work.
    async fn scan_tenant<T: Send + 'static>(
        &self,
        tenant: TenantId,
        scan: BoxFuture<'static, Result<T, Error>>,
    ) -> Result<T, Error> {
        let work = &self.base.services().work;
        let task = AbortOnDropHandle::new(work.spawn(work.clone().of_tenant(tenant, scan)));
        task.await.map_err(|e| Error::new(ErrorCode::Internal, format!("the scan failed: {e}")))?
    }

    pub(crate) async fn get_subject_erasure(
        &self,
        request: Request<pb::SubjectErasureRequest>,
    ) -> Result<pb::SubjectErasure, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTables)?;
        erasures::get(self.base.services(), caller.tenant.id, request.get_ref().number).map(message)
    }

    pub(crate) async fn list_subject_erasures(
        &self,
        request: Request<pb::ListSubjectErasuresRequest>,
    ) -> Result<pb::ListSubjectErasuresResponse, Error> {
        let tenant =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReadTables)?.tenant.id;
        let r = request.get_ref();
        let after = pages::position::<pb::SubjectErasure, u32>(&r.page_token)?.unwrap_or(r.after);
        let size = if r.page_size == 0 { PAGE } else { pages::limit(r.page_size) };
        let from = (tenant, after.saturating_add(1));
        let to = (tenant, u32::MAX);
        let mut page =
            self.base.services().catalog.view().between::<SubjectErasures>(&from, &to, size + 1)?;
        let has_more = page.len() > size;
        page.truncate(size);
        let last = page.last().filter(|_| has_more).map(|(key, _)| key.1);
        let next_page_token = last.map(pages::token_at::<pb::SubjectErasure>).unwrap_or_default();
        let public_key = match page.is_empty() {
            true => String::new(),
            false => certificate::public_key(self.base.services(), tenant)?,
        };
        let erasures = page.into_iter().map(|(_, erasure)| message(erasure)).collect();
        Ok(pb::ListSubjectErasuresResponse { erasures, public_key, next_page_token })
    }

    pub(crate) async fn get_erasure_certificate(
        &self,
        request: Request<pb::GetErasureCertificateRequest>,
    ) -> Result<pb::ErasureCertificate, Error> {
        let r = request.get_ref();
        let caller = self.base.caller(&request, &r.tenant, Action::ReadTables)?;
        let erasure = erasures::get(self.base.services(), caller.tenant.id, r.number)?;
        Ok(pb::ErasureCertificate {
            json: certificate::read(self.base.services(), &erasure, r.latest).await?,
        })
    }

    pub(crate) async fn lift_subject_erasure(
        &self,
        request: Request<pb::SubjectErasureRequest>,
    ) -> Result<pb::SubjectErasure, Error> {
        let r = request.get_ref();
        let caller = self.base.caller(&request, &r.tenant, Action::MaintainTables)?;
        erasures::lift(self.base.services(), caller.tenant.id, r.number, &caller.principal.email)
            .await
            .map(message)
    }
}

fn identifiers<'a>(
    subjects: &'a [String],
    mentions: &'a [String],
    erases_others: Option<bool>,
) -> Identifiers<'a> {
    let other_rows = match erases_others {
        None => OtherRows::Undecided,
        Some(false) => OtherRows::Keep,
        Some(true) => OtherRows::Erase,
    };
    Identifiers { subjects, mentions, other_rows }
}

fn message(erasure: SubjectErasure) -> pb::SubjectErasure {
    pb::SubjectErasure {
        number: erasure.number,
        status: erasure.step.as_str().to_owned(),
        waiting_for: erasure.waiting_for.unwrap_or_default(),
        reference: erasure.reference,
        requested_by: erasure.requested_by,
        requested_at: Some(time(erasure.requested_at)),
        completed_at: erasure.completed_at.map(time),
        suppressed: !erasure.is_lifted,
    }
}
