//! Pack RPCs.

pub(crate) mod adapt;
pub(crate) mod builtin;
mod calendar;
mod columns;
pub(crate) mod companion;
pub(crate) mod delete;
pub(crate) mod diff;
mod follow;
pub(crate) mod infer;
mod own_names;
pub mod rates;
pub(crate) mod review;
mod saved_metrics;
pub(crate) mod settings;
mod sql_limits;
pub(crate) mod store;
pub(crate) mod view_pack;

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Requester, Resource};
use lakewright_catalog::keyspace::{PackPins, Packs, Tenants};
use lakewright_catalog::records::{Pack as Record, PackFile};
use lakewright_marts::{Candidate, Proposal};
use lakewright_metrics::report;
use lakewright_proto::{Error, ErrorCode, TenantId, pages};
use lakewright_query::LoadedPack;
pub(crate) use lakewright_query::views::new_record;
use lakewright_server::auth::{Action, Principal};
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::{
    ADAPTATION, FOLLOWED_RATES, KEY_REPAIRS, Pack, PackFault, PackFaults, RATES, SETTINGS,
};
use tonic::Request;

use super::tables::TableHandler;
use super::verifications::Verifications;
use crate::access::not_found;
use crate::base::Base;
use crate::convert;
use crate::pages::page;

/// The system tenant, whose packs are available to all tenants.
const SYSTEM_TENANT: &str = "system";

/// Handles the calls on packs.
#[derive(Clone)]
pub struct PackHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) tables: Arc<TableHandler>,
    pub(crate) verifications: Arc<Verifications>,
}

impl PackHandler {
    pub(crate) async fn load_pack(
        &self,
        request: Request<pb::LoadPackRequest>,
    ) -> Result<pb::LoadPackResponse, Error> {
        let pin = request.get_ref().pin_tenant.clone();
        let caller = self.base.caller(&request, &pin, Action::ManagePacks)?;
        let mut r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        if r.files.is_empty() {
            r.files = companion::builtin_files(&r.name);
        }
        let has_settings = r.files.iter().any(|file| file.path == SETTINGS);
        let pack = self.read_files((!pin.is_empty()).then_some(caller.tenant.id), &mut r.files)?;
        let loaded = match pack {
            Ok(pack) => with_files(pack, r.files),
            Err(faults) => return Ok(rejection(&faults.0)),
        };
        if has_settings {
            loaded.pack.settings().require_known_currencies()?;
        }
        let faults = self.metric_faults(caller.tenant.id, &loaded, r.check_only).await?;
        if !faults.is_empty() {
            return Ok(rejection(&faults));
        }
        let pack = &loaded.pack;
        let hash = pack.hash().to_owned();
        let stored =
            self.base.services().catalog.view().get::<Packs>(&hash).map_err(Error::from)?;
        let first = self.base.services().catalog.previous_result(&by)?;
        // On a retry, a pack stored by the original request does not count as pre-existing.
        let existed = stored.is_some_and(|p| {
            p.tenants.contains(&caller.tenant.id)
                && first.is_none_or(|created| created.at != p.created_at)
        });
        if !r.name.is_empty() && r.name != pack.name() {
            let message = format!(
                "entities.yaml names the pack {:?}, not {:?}; change the name in that file",
                pack.name(),
                r.name
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let record = new_record(&loaded, caller.tenant.id);
        let mut notices = Vec::new();
        if !r.check_only {
            if pin.is_empty() {
                self.base.make(&by, Command::PutPack(record.clone())).await?;
                if existed && self.pack(caller.tenant.id, pack.name())?.hash != hash {
                    notices.push(format!(
                        "the name {} selects a version that was stored later; pin this one by its \
                         hash",
                        pack.name()
                    ));
                }
            } else {
                notices = self.free_table_names(&caller, &loaded).await?;
                let pinned =
                    self.pin(&by.step("pin"), Some(&by), caller.tenant.id, &loaded).await?;
                notices.extend(pinned.notices);
                notices.extend(Box::pin(self.pin_companion(&by, caller.tenant.id, &loaded)).await?);
            }
        }
        Ok(pb::LoadPackResponse {
            pack: Some(self.pack_message(&record, &caller.principal)?),
            faults: Vec::new(),
            existed,
            notices,
        })
    }

    pub(crate) async fn get_pack(
        &self,
        request: Request<pb::GetPackRequest>,
    ) -> Result<pb::GetPackResponse, Error> {
        let requested = request.get_ref().clone();
        let caller = self.base.caller(&request, &requested.tenant, Action::ReadPacks)?;
        let pinned = self.pinned_version(caller.tenant.id, &requested.pack)?;
        let pinned =
            pinned.as_ref().filter(|_| requested.prefer_pinned).map(|loaded| loaded.pack.hash());
        let record = self.pack(caller.tenant.id, pinned.unwrap_or(&requested.pack))?;
        let files = record.files.iter().filter(|f| f.path != KEY_REPAIRS && f.path != ADAPTATION);
        let files = files
            .map(|f| pb::PackFile { path: f.path.clone(), content: f.content.clone() })
            .collect();
        Ok(pb::GetPackResponse {
            pack: Some(self.pack_message(&record, &caller.principal)?),
            files,
        })
    }

    fn pack_message(&self, record: &Record, principal: &Principal) -> Result<pb::Pack, Error> {
        let catalog = &self.base.services().catalog;
        // A pack can be pinned by the tenants that loaded it, or by any tenant if it is shared.
        let may_pin = match self.is_shared(record)? {
            _ if !principal.is_system_admin => vec![principal.tenant_id],
            true => catalog.tenants().map_err(Error::from)?,
            false => record.tenants.iter().copied().collect(),
        };
        let mut pinned_by = Vec::new();
        for id in may_pin {
            let view = catalog.view();
            let pin = view.get::<PackPins>(&(id, record.name.clone())).map_err(Error::from)?;
            if pin.as_deref() == Some(&record.hash) {
                pinned_by.extend(
                    view.get::<Tenants>(&id).map_err(Error::from)?.map(|tenant| tenant.slug),
                );
            }
        }
        Ok(pb::Pack {
            hash: record.hash.clone(),
            name: record.name.clone(),
            created_at: Some(convert::time(record.created_at)),
            entities: self.parsed(record)?.entities().iter().map(|e| e.name().to_owned()).collect(),
            pinned_by,
        })
    }

    fn parsed(&self, record: &Record) -> Result<Pack, Error> {
        let files: Vec<(String, Vec<u8>)> =
            record.files.iter().map(|f| (f.path.clone(), f.content.clone())).collect();
        Pack::parse(&files).map_err(|e| {
            Error::new(ErrorCode::InvalidArgument, format!("pack {}: {e}", record.hash))
        })
    }

    /// Finds a pack available to a tenant by hash, hash prefix or name. A name selects the latest
    /// version.
    pub(crate) fn pack(&self, tenant: TenantId, name: &str) -> Result<Record, Error> {
        let mut matching_packs = self.packs_of(tenant)?;
        matching_packs.retain(|p| p.name == name || (name.len() >= 8 && p.hash.starts_with(name)));
        // An operation can pin an older version again, or store one that it never pins.
        let current = self.pinned_by_operation(tenant, name)?;
        matching_packs.sort_by_key(|p| match &current {
            Some((hash, at)) if *hash == p.hash => p.created_at.max(*at),
            _ if p.is_derived => 0,
            _ => p.created_at,
        });
        matching_packs.pop().ok_or_else(|| not_found(format_args!("pack {name:?}")))
    }

    /// Returns the tenant's packs and the shared packs.
    fn packs_of(&self, tenant: TenantId) -> Result<Vec<Record>, Error> {
        let mut packs = Vec::new();
        self.base
            .services()
            .catalog
            .each::<Packs>(&(), |_, pack| packs.push(pack))
            .map_err(Error::from)?;
        let system = self.system_tenant()?;
        packs.retain(|p| {
            p.tenants.contains(&tenant) || system.is_some_and(|s| p.tenants.contains(&s))
        });
        Ok(packs)
    }

    fn system_tenant(&self) -> Result<Option<TenantId>, Error> {
        Ok(self
            .base
            .services()
            .catalog
            .view()
            .tenant_by_slug(SYSTEM_TENANT)
            .map_err(Error::from)?
            .map(|t| t.id))
    }

    /// Returns whether a pack is shared with all tenants.
    fn is_shared(&self, record: &Record) -> Result<bool, Error> {
        Ok(self.system_tenant()?.is_some_and(|system| record.tenants.contains(&system)))
    }

    pub(crate) async fn list_packs(
        &self,
        request: Request<pb::ListPacksRequest>,
    ) -> Result<pb::ListPacksResponse, Error> {
        let principal =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReadPacks)?.principal;
        let r = request.into_inner();
        let packs = if principal.is_system_admin && r.tenant.is_empty() {
            self.base
                .services()
                .catalog
                .view()
                .all::<Packs>()
                .map_err(Error::from)?
                .into_iter()
                .map(|(_, p)| p)
                .collect()
        } else {
            self.packs_of(self.base.tenant(&principal, &r.tenant)?.id)?
        };
        let key = |p: &Record| pages::key(&[&pages::newest_first(p.created_at), &p.hash]);
        let (rows, next_page_token) = page(packs, r.page_size, &r.page_token, key)?;
        let packs =
            rows.iter().map(|p| self.pack_message(p, &principal)).collect::<Result<_, _>>()?;
        Ok(pb::ListPacksResponse { packs, next_page_token })
    }

    pub(crate) async fn pin_pack(
        &self,
        request: Request<pb::PinPackRequest>,
    ) -> Result<pb::PinPackResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManagePacks)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let mut record = self.pack(caller.tenant.id, &r.pack)?;
        let mut files: Vec<_> = record
            .files
            .iter()
            .map(|f| pb::PackFile { path: f.path.clone(), content: f.content.clone() })
            .collect();
        let pack = self.read_files(Some(caller.tenant.id), &mut files)?;
        let pack = pack.map_err(|e| {
            Error::new(ErrorCode::InvalidArgument, format!("pack {}: {e}", record.hash))
        })?;
        let pack = with_files(pack, files);
        let by =
            by.expecting(Resource::Pin(caller.tenant.id, pack.pack.name().to_owned()).at(&r.etag));
        // Changes of table names precede the pin.
        self.base.services().catalog.condition(by.id(), by.expected.as_ref())?;
        let stores = (pack.pack.hash() != record.hash).then(|| by.step("store"));
        if stores.is_some() {
            // The tenant's exchange rates produce a distinct version.
            record = new_record(&pack, caller.tenant.id);
        }
        let freed = self.free_table_names(&caller, &pack).await?;
        let pb::PlanPackResponse { plan, notices, .. } =
            self.pin(&by, stores.as_ref(), caller.tenant.id, &pack).await?;
        let added = Box::pin(self.pin_companion(&by, caller.tenant.id, &pack)).await?;
        Ok(pb::PinPackResponse {
            pack: Some(self.pack_message(&record, &caller.principal)?),
            plan,
            notices: [freed, notices, added].concat(),
            etag: pack.pack.hash().to_owned(),
        })
    }

    /// Returns the errors in a pack's metrics and reports. Pinning plans the metrics, so that is done here
    /// only if the pack is just being checked.
    async fn metric_faults(
        &self,
        tenant: TenantId,
        pack: &Arc<LoadedPack>,
        check_only: bool,
    ) -> Result<Vec<PackFault>, Error> {
        // A shared pack can extend packs that only other tenants have pinned.
        let is_shared = tenant == self.base.services().cluster.system_tenant && !check_only;
        if is_shared {
            return Ok(Vec::new());
        }
        let has_metrics =
            pack.files.iter().any(|(path, _)| lakewright_metrics::is_metrics_file(path));
        let faults = {
            let view = self.base.services().catalog.view();
            let files = &pack.files;
            let mut faults = Vec::new();
            if has_metrics {
                faults = lakewright_metrics::check(&view, tenant, files, &[])?;
            }
            if faults.is_empty() {
                faults = report::check(&view, tenant, &pack.pack, files, &[], BUILTIN)?;
            }
            faults
        };
        if !faults.is_empty() || !check_only || !has_metrics {
            return Ok(faults);
        }
        let proposal = Proposal::of(tenant, &Candidate::new(self.base.services(), tenant, pack)?);
        proposal.session(self.base.engine())?.check_metrics(pack).await
    }

    /// Pins a version. With `stores`, it is stored once it has passed the checks.
    async fn pin(
        &self,
        by: &Requester,
        stores: Option<&Requester>,
        tenant: TenantId,
        pack: &Arc<LoadedPack>,
    ) -> Result<pb::PlanPackResponse, Error> {
        if let Some(change) = Box::pin(self.restored_views(tenant, pack)).await? {
            let action = format!("restore views from pack {}", pack.pack.hash());
            Box::pin(self.pin_views(by, tenant, &change, action)).await?;
            if let Some(by) = stores {
                self.base.make(by, Command::PutPack(new_record(pack, tenant))).await?;
            }
            return Ok(pb::PlanPackResponse::default());
        }
        let (tables, planned) = self.plan(tenant, pack).await?;
        store::require_allowed(&planned.plan)?;
        if let Some(by) = stores {
            self.base.make(by, Command::PutPack(new_record(pack, tenant))).await?;
        }
        let command = Command::PinPack { tenant, hash: pack.pack.hash().to_owned(), tables };
        self.base.make(by, command).await?;
        self.after_pin(tenant, pack).await;
        Ok(planned)
    }

    /// Parses the supplied files, or loads the named pack if there are none.
    pub(crate) fn pack_or_files(
        &self,
        tenant: TenantId,
        name: &str,
        mut files: Vec<pb::PackFile>,
    ) -> Result<Arc<LoadedPack>, Error> {
        if files.is_empty() {
            let record = self.pack(tenant, name)?;
            let pack = self.parsed(&record)?;
            let files = record.files.into_iter().map(|f| (f.path, f.content));
            return Ok(LoadedPack::new(pack, files.collect()));
        }
        let pack = self.read_files(Some(tenant), &mut files)?;
        pack.map(|pack| with_files(pack, files)).map_err(|faults| {
            Error::new(ErrorCode::InvalidArgument, format!("the pack has {faults}"))
        })
    }

    /// Parses pack files, adding the tenant's exchange rates, settings and key repairs unless the
    /// files include them. A built-in pack is also adapted to the tenant.
    fn read_files(
        &self,
        tenant: Option<TenantId>,
        files: &mut Vec<pb::PackFile>,
    ) -> Result<Result<Pack, PackFaults>, Error> {
        let parse = |files: &[pb::PackFile]| {
            let files: Vec<(String, Vec<u8>)> =
                files.iter().map(|f| (f.path.clone(), f.content.clone())).collect();
            sql_limits::check(&files).and_then(|()| Pack::parse(&files))
        };
        files.retain(|f| f.path != ADAPTATION);
        for file in files.iter_mut() {
            // The YAML parser takes a byte order mark for indentation.
            if let Some(text) = file.content.strip_prefix("\u{feff}".as_bytes()) {
                file.content = text.to_vec();
            }
        }
        let pack = match parse(files) {
            Ok(pack) if self.restate_decisions(tenant, &pack, files)? => parse(files),
            Err(_) => {
                let marts = self.emptied_marts(tenant, files)?;
                files.extend(marts);
                parse(files)
            }
            parsed => parsed,
        };
        let pack = match pack {
            Ok(pack) => pack,
            faults => return Ok(faults),
        };
        let Some(tenant) = tenant else { return Ok(Ok(pack)) };
        let mut carried_files = {
            let view = self.base.services().catalog.view();
            let pinned =
                view.get::<PackPins>(&(tenant, pack.name().to_owned())).map_err(Error::from)?;
            let record = pinned
                .map(|hash| view.get::<Packs>(&hash))
                .transpose()
                .map_err(Error::from)?
                .flatten();
            record.map(|p| p.files).unwrap_or_default()
        };
        let settings = carried_files
            .iter()
            .find(|f| f.path == SETTINGS)
            .and_then(|f| pack.settings().inherit(&f.content));
        carried_files.retain(|f| [RATES, FOLLOWED_RATES, KEY_REPAIRS].contains(&f.path.as_str()));
        carried_files
            .retain(|f| f.path != FOLLOWED_RATES || files.iter().all(|sent| sent.path != RATES));
        carried_files
            .extend(settings.map(|content| PackFile { path: SETTINGS.to_owned(), content }));
        carried_files.retain(|f| files.iter().all(|sent| sent.path != f.path));
        let adaptation = adapt::file(&self.base.services().catalog.view(), tenant, &pack)?;
        if carried_files.is_empty() && adaptation.is_none() {
            return Ok(Ok(pack));
        }
        files.extend(adaptation);
        files.extend(
            carried_files.into_iter().map(|f| pb::PackFile { path: f.path, content: f.content }),
        );
        Ok(parse(files))
    }
}

fn with_files(pack: Pack, files: Vec<pb::PackFile>) -> Arc<LoadedPack> {
    LoadedPack::new(pack, files.into_iter().map(|f| (f.path, f.content)).collect())
}

fn rejection(faults: &[PackFault]) -> pb::LoadPackResponse {
    let fault = |f: &PackFault| pb::PackFault {
        file: f.file.clone(),
        line: f.line,
        message: f.message.clone(),
    };
    pb::LoadPackResponse { faults: faults.iter().map(fault).collect(), ..Default::default() }
}
