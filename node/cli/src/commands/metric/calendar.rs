//! `lakewright metric calendar`.

use lakewright_api::admin as pb;
use lakewright_proto::Error;
use serde_json::json;

use crate::Context;
use crate::client::explain;

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// The time zone in which days begin, such as America/New_York.
    #[arg(long, value_parser = clap::builder::NonEmptyStringValueParser::new())]
    zone: Option<String>,
    /// The first month of the fiscal year, from 1 to 12.
    #[arg(long, value_name = "MONTH", value_parser = clap::value_parser!(u32).range(1..=12))]
    fiscal_year_starts: Option<u32>,
}

pub(super) async fn run(ctx: &Context, args: Args) -> Result<(), Error> {
    let request = pb::ConfigureCalendarRequest {
        tenant: ctx.tenant(),
        zone: args.zone.unwrap_or_default(),
        fiscal_year_starts: args.fiscal_year_starts.unwrap_or_default(),
        ..Default::default()
    };
    let response = ctx.admin().await?.configure_calendar(request).await.map_err(|s| explain(&s))?;
    let calendar = response.into_inner();
    ctx.out
        .one(&json!({ "zone": calendar.zone, "fiscal_year_starts": calendar.fiscal_year_starts }))
}
