//! The RPC that lists the rows that changed a metric.

use lakewright_api::admin as pb;
use lakewright_catalog::keyspace::Shards;
use lakewright_catalog::records::Privilege;
use lakewright_catalog::{Read as _, View};
use lakewright_marts::why::{
    BigDecimal, Cause, Line, PartChange, Period, Record, difference, parse_instant,
};
use lakewright_proto::{Error, ErrorCode, Layer, RecordAddress, quote};
use lakewright_server::auth::Action;
use serde_json::Value;
use tonic::Request;

use super::MetricHandler;
use crate::convert::time;

/// Default number of rows per part.
const DEFAULT_ROWS: u32 = 20;
/// Maximum number of rows per part.
const MAX_ROWS: u32 = 1_000;

impl MetricHandler {
    pub(crate) async fn explain_metric_change(
        &self,
        request: Request<pb::ExplainMetricChangeRequest>,
    ) -> Result<pb::MetricChange, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::TraceValues)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let services = self.base.services();
        if r.limit > MAX_ROWS {
            let message =
                format!("the limit is at most {MAX_ROWS}; select fewer rows with --where");
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let limit = if r.limit == 0 { DEFAULT_ROWS } else { r.limit } as usize;
        let reader = Box::new(self.base.session_of(&caller, None)?);
        reader.require_for_metric(Privilege::Trace, &r.metric)?;
        reader.require_own_rows(&r.metric, &r.filters).await?;
        let definitions = reader.definitions_for(&r.metric)?;
        let session = self.base.engine().session(tenant, None)?;
        let since = parse_instant(&r.since, &definitions.calendar)?;
        let until = match r.until.as_str() {
            "" => session.present()?,
            until => parse_instant(until, &definitions.calendar)?,
        };
        let period = Box::new(Period::open(services, &session, since, until).await?);
        let work = async move { period.explain(&definitions, &r.metric, &r.filters, limit).await };
        let mut change = services.work.clone().of_tenant(tenant, work).await?;
        for line in change.parts.iter_mut().flat_map(|part| &mut part.lines) {
            line.records
                .retain(|record| reader.require_trace(Layer::Silver, &record.table).is_ok());
        }
        let view = services.catalog.view();
        let is_known = change.lacking_rates.is_empty();
        let amount = difference(change.before.as_deref(), change.after.as_deref());
        Ok(pb::MetricChange {
            metric: change.metric,
            notices: [change.lacking_rates, change.notices].concat(),
            since: Some(time(since)),
            until: Some(time(until)),
            change: plain(amount.filter(|_| is_known)),
            before: change.before.unwrap_or_default(),
            after: change.after.unwrap_or_default(),
            parts: change
                .parts
                .into_iter()
                .map(|p| part(&view, p, is_known))
                .collect::<Result<_, _>>()?,
        })
    }
}

/// Formats a number without an exponent.
pub(super) fn plain(number: Option<BigDecimal>) -> String {
    number.map(|number| number.to_plain_string()).unwrap_or_default()
}

fn part(view: &View<'_>, part: PartChange, is_known: bool) -> Result<pb::MetricPartChange, Error> {
    let additive = part.additive;
    Ok(pb::MetricPartChange {
        expression: part.expression,
        change: plain(
            difference(part.before.as_deref(), part.after.as_deref()).filter(|_| is_known),
        ),
        before: part.before.unwrap_or_default(),
        after: part.after.unwrap_or_default(),
        additive,
        rows: part.lines.into_iter().map(|l| row(view, l, additive)).collect::<Result<_, _>>()?,
        remaining_rows: part.remaining,
        remainder: plain(additive.then_some(part.remainder)),
    })
}

fn row(view: &View<'_>, line: Line, additive: bool) -> Result<pb::MetricRowChange, Error> {
    Ok(pb::MetricRowChange {
        key_json: line.key.into_iter().collect::<Value>().to_string(),
        before: plain(line.before),
        after: plain(line.after),
        amount: plain(additive.then_some(line.amount)),
        cause: line.cause.name().to_owned(),
        records: line.records.into_iter().map(|r| record(view, r)).collect::<Result<_, _>>()?,
    })
}

fn record(view: &View<'_>, record: Record) -> Result<pb::MetricSourceRecord, Error> {
    let RecordAddress { shard, offset } = record.address.parse::<RecordAddress>()?;
    let bronze = view.get::<Shards>(&shard)?.map(|s| view.table(s.bronze_table)).transpose()?;
    let bytes_sql = bronze.map(|table| {
        format!(
            "SELECT _location, payload FROM bronze.{} WHERE _shard = {shard} AND _offset = {offset}",
            quote::identifier(&table.name)
        )
    });
    Ok(pb::MetricSourceRecord {
        table: format!("silver.{}", record.table),
        scope: record.scope,
        key: record.key,
        cause: record.cause.map(Cause::name).unwrap_or_default().to_owned(),
        address: record.address,
        bytes_sql: bytes_sql.unwrap_or_default(),
    })
}
