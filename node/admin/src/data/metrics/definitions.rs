//! RPCs that return metric definitions.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_metrics::{Calendar, Definitions, Formula, Metric, Model, Order, Style};
use lakewright_proto::{Error, ErrorCode, pages};
use lakewright_server::auth::Action;
use lakewright_storage::nearest::suggestion;
use tonic::Request;

use super::MetricHandler;
use crate::access::Caller;
use crate::pages::page;

impl MetricHandler {
    pub(crate) async fn list_metrics(
        &self,
        request: Request<pb::ListMetricsRequest>,
    ) -> Result<pb::ListMetricsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ListTables)?;
        let definitions = self.metric_definitions(&caller, &request.get_ref().model).await?;
        let wanted = &request.get_ref().model;
        if !wanted.is_empty() && definitions.model(wanted).is_none() {
            let model_names: Vec<_> = definitions.models.iter().map(|model| &model.name).collect();
            let message =
                format!("model {wanted} does not exist{}", suggestion(wanted, &model_names));
            return Err(Error::new(ErrorCode::NotFound, message));
        }
        let mut metrics = Vec::new();
        let mut models = Vec::new();
        let session = self.base.listing(&caller)?;
        for model in definitions.models.iter().filter(|m| wanted.is_empty() || m.name == *wanted) {
            if session.as_ref().is_some_and(|session| session.require_model(&model.name).is_err()) {
                continue;
            }
            metrics.extend(model.metrics.iter().map(|metric| metric_message(model, metric)));
            models.push(model_message(model, &definitions.calendar));
        }
        metrics.sort_by_key(|metric: &pb::Metric| (metric.model.clone(), metric.name.clone()));
        let errors = definitions.faults.iter().map(ToString::to_string).collect();
        let r = request.get_ref();
        let (metrics, next_page_token) =
            page(metrics, r.page_size, &r.page_token, |m| pages::key(&[&m.model, &m.name]))?;
        Ok(pb::ListMetricsResponse { metrics, models, errors, next_page_token })
    }

    pub(crate) async fn get_metric(
        &self,
        request: Request<pb::GetMetricRequest>,
    ) -> Result<pb::GetMetricResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ListTables)?;
        let definitions = self.metric_definitions(&caller, &request.get_ref().metric).await?;
        let (model, metric) = definitions.metric(&request.get_ref().metric)?;
        self.base.listing(&caller)?.map_or(Ok(()), |session| session.require_model(&model.name))?;
        Ok(pb::GetMetricResponse {
            metric: Some(metric_message(model, metric)),
            model: Some(model_message(model, &definitions.calendar)),
            parts: parts(&metric.formula),
            missing: parts(&metric.missing),
        })
    }

    /// The first call parses the tenant's packs, so it runs off the request threads.
    async fn metric_definitions(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<Arc<Definitions>, Error> {
        let handler = self.clone();
        let tenant = caller.tenant.id;
        let name = name.to_owned();
        let listing = self.base.listing(caller)?;
        let read = move || match listing {
            Some(session) => session.definitions_for(&name),
            None if lakewright_metrics::TableModelName::parse(&name).is_some() => {
                handler.base.engine().session(tenant, None)?.definitions_for(&name)
            }
            None => lakewright_metrics::for_tenant(&handler.base.services().catalog.view(), tenant)
                .map_err(Error::from),
        };
        tokio::task::spawn_blocking(read)
            .await
            .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot read the metrics: {e}")))?
    }
}

fn parts(formula: &Formula) -> Vec<String> {
    formula.parts().iter().map(ToString::to_string).collect()
}

pub(crate) fn metric_message(model: &Model, metric: &Metric) -> pb::Metric {
    let unconverted = model.unconverted.as_ref().and_then(|of| of.metric(&metric.name));
    pb::Metric {
        name: metric.name.clone(),
        model: model.name.clone(),
        description: metric.description.clone(),
        expression: metric.expression.clone(),
        timing: metric.timing.to_string(),
        dimensions: metric.dimensions.clone(),
        unconverted_dimensions: unconverted.map(|of| of.dimensions.clone()).unwrap_or_default(),
        needs_rates: metric.lacks_rate.is_some(),
        additive: metric.timing.is_plain() && metric.formula.is_additive(),
        pack: metric.origin.pack.clone(),
        file: metric.origin.file.clone(),
        line: metric.origin.line,
        style: Some(style_message(&metric.style)),
        hidden: metric.is_hidden,
        default_by: metric.default_by.clone(),
        missing_reason: metric.missing_reason.clone().unwrap_or_default(),
        aggregate: metric.formula.builder_aggregate().to_owned(),
    }
}

pub(crate) fn model_message(model: &Model, calendar: &Calendar) -> pb::MetricModel {
    let dimension = |name: &str| pb::MetricDimension {
        name: name.to_owned(),
        description: model.descriptions.get(name).cloned().unwrap_or_default(),
        expression: model.expression(name).cloned().unwrap_or_default(),
        style: model.styles.get(name).map(style_message),
    };
    let customer = model.customer.clone();
    pb::MetricModel {
        customer_name: customer.as_ref().map(|customer| customer.name.clone()).unwrap_or_default(),
        customer_key: customer.and_then(|customer| customer.key).unwrap_or_default(),
        name: model.name.clone(),
        label: model.label.clone().unwrap_or_default(),
        description: model.description.clone(),
        table: match &model.schema {
            Some(schema) => format!("{schema}.{}", model.table),
            None => model.table.clone(),
        },
        filter: model.filter.clone().unwrap_or_default(),
        time: model.time.clone().unwrap_or_default(),
        step: model.step.map(|step| step.name().to_owned()).unwrap_or_default(),
        zone: calendar.zone.clone(),
        fiscal_year_starts: calendar.fiscal_year_starts,
        dimensions: model.all_dimensions().map(dimension).collect(),
    }
}

fn style_message(style: &Style) -> pb::ColumnStyle {
    pb::ColumnStyle {
        label: style.label.clone().unwrap_or_default(),
        format: style.format.as_ref().map(ToString::to_string).unwrap_or_default(),
        order: style.order.as_ref().map(Order::name).unwrap_or_default().to_owned(),
        null_label: style.null_label.clone().unwrap_or_default(),
        values: style.order.as_ref().map(Order::values).unwrap_or_default(),
    }
}
