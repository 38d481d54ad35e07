//! Saves the count, total or average of a table as a metric, in a pack with one file for each.

use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_catalog::command::Requester;
use lakewright_metrics::question::{Dates, Question};
use lakewright_metrics::{Grain, SAVED_PACK, TableModelName};
use lakewright_proto::{Error, ErrorCode, TenantId, invalid};
use lakewright_query::{LoadedPack, QuerySession};
use lakewright_server::auth::Action;
use tonic::Request;

use super::PackHandler;
use super::settings::Files;
use crate::access::not_found;

const MAX_LABEL_CHARACTERS: usize = 100;

struct Definition {
    /// `MODEL.METRIC`.
    metric: String,
    path: String,
    text: String,
}

fn path_of(model: &str) -> String {
    format!("metrics/{model}.yaml")
}

fn exists(label: &str) -> Error {
    Error::new(
        ErrorCode::AlreadyExists,
        format!("a metric is already called {label}; choose another name"),
    )
}

/// Defines the first metric of a question over the rows that its filters select.
fn define(session: &QuerySession, address: &str, label: &str) -> Result<Definition, Error> {
    if !(1..=MAX_LABEL_CHARACTERS).contains(&label.chars().count()) {
        return Err(invalid(format!("a name must have 1 to {MAX_LABEL_CHARACTERS} characters")));
    }
    let question =
        Question::parse(address).ok_or_else(|| invalid("this address has no question"))?;
    let definitions = session.definitions_for(question.first_metric()?)?;
    let ask = Question { dates: Dates::default(), known_at: Vec::new(), ..question }
        .bind_to(&definitions)?;
    let of = TableModelName::parse(&ask.outline.model)
        .ok_or_else(|| invalid("this is already a metric; save its chart instead"))?;
    // In a definition, `month` would name a column of the table instead of the period.
    let has_period =
        ask.question.filters.iter().any(|filter| Grain::by_name(&filter.dimension).is_some());
    if has_period || !ask.question.conditions.is_empty() {
        return Err(invalid(
            "a saved metric can have filters on columns, but no period or SQL condition",
        ));
    }
    let mut taken = BTreeSet::new();
    for (_, metric) in session.definitions()?.metrics() {
        if metric.origin.pack == SAVED_PACK && metric.style.label.as_deref() == Some(label) {
            return Err(exists(label));
        }
        taken.insert(metric.name.clone());
    }
    let mut file = session.table_file(of)?;
    let name = file.keep(&ask.metrics[0].name, label, &ask.conditions()?, taken)?;
    // Without the prefix, it could replace a built-in model.
    let model = format!("saved_{name}");
    Ok(Definition {
        metric: format!("{model}.{name}"),
        path: path_of(&model),
        text: file.text(&model)?,
    })
}

impl PackHandler {
    /// Pins an empty pack for the definitions that users save, unless the tenant has one.
    pub(super) async fn pin_saved_pack(
        &self,
        by: &Requester,
        tenant: TenantId,
    ) -> Result<(), Error> {
        let is_first =
            self.base.engine().packs(tenant)?.iter().all(|old| old.pack.name() != SAVED_PACK);
        if is_first {
            // A pack must have a metrics file, even before its first metric and after its last.
            let files = [
                ("entities.yaml", format!("pack: {SAVED_PACK}\n")),
                ("metrics.yaml", "metrics: []\n".to_owned()),
            ];
            let files = files.map(|(path, text)| pb::PackFile {
                path: path.to_owned(),
                content: text.into_bytes(),
            });
            let empty = self.pack_or_files(tenant, "", files.into())?;
            Box::pin(self.pin(&by.step("pin"), Some(&by.step("store")), tenant, &empty)).await?;
        }
        Ok(())
    }

    pub(crate) async fn save_metric(
        &self,
        request: Request<pb::SaveMetricRequest>,
    ) -> Result<pb::SavedMetric, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManagePacks)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let by = self.base.requester(&caller, "", &r)?;
        let label = r.label.trim();
        let new = define(&self.base.engine().session(tenant, None)?, &r.address, label)?;
        Box::pin(self.pin_saved_pack(&by, tenant)).await?;
        let add = |old: &LoadedPack| -> Result<Option<Files>, Error> {
            if old.files.iter().any(|(path, _)| *path == new.path) {
                return Err(exists(label));
            }
            let mut files = old.files.clone();
            files.push((new.path.clone(), new.text.clone().into_bytes()));
            Ok(Some(files))
        };
        Box::pin(self.edit_pack(by, tenant, SAVED_PACK, &add)).await?;
        Ok(pb::SavedMetric { metric: new.metric })
    }

    pub(crate) async fn delete_metric(
        &self,
        request: Request<pb::GetMetricRequest>,
    ) -> Result<pb::SavedMetric, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManagePacks)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, "", &r)?;
        let model_path = path_of(r.metric.split('.').next().unwrap_or_default());
        let remove = |old: &LoadedPack| -> Result<Option<Files>, Error> {
            let mut files = old.files.clone();
            files.retain(|(path, _)| *path != model_path);
            if files.len() == old.files.len() {
                return Err(not_found(format_args!("saved metric {}", r.metric)));
            }
            Ok(Some(files))
        };
        Box::pin(self.edit_pack(by, caller.tenant.id, SAVED_PACK, &remove)).await?;
        Ok(pb::SavedMetric { metric: r.metric })
    }
}
