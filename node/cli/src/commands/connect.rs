//! `lakewright connect`.

use clap::{Args, ValueEnum};
use lakewright_api::admin as pb;
use lakewright_proto::{Error, invalid};

use super::connector::json_or_file;
use super::{load, pack, progress};
use crate::client::explain;
use crate::{Context, local};

#[derive(Debug, Args)]
pub(crate) struct ConnectArgs {
    /// `aws` for Partner Central, Marketplace, data feeds and data subscriptions, or a connector kind.
    source: String,
    /// Text settings and comma-separated lists, such as role_arn=ARN or streams=orders,customers.
    #[arg(value_name = "KEY=VALUE")]
    fields: Vec<String>,
    /// Further settings as JSON, or @FILE. Use a file for secrets.
    #[arg(long, value_parser = json_or_file)]
    config: Option<String>,
    /// Connector name, or the prefix of several. Defaults to the source.
    #[arg(long)]
    name: Option<String>,
    /// Cron expression in UTC, or `none`. Defaults to hourly.
    #[arg(long)]
    schedule: Option<String>,
    /// What objects and lists become in the tables that are inferred.
    #[arg(long, value_enum)]
    nested: Option<load::Nested>,
    /// Give a stream a new table with this name. Can be repeated.
    #[arg(long = "table", value_name = "STREAM=TABLE", value_parser = table_choice)]
    tables: Vec<(String, String)>,
    /// Print what the AWS role needs, instead of connecting.
    #[arg(long, value_enum)]
    print: Option<Document>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Document {
    /// A CloudFormation template that creates the role.
    Template,
    /// The role's permissions.
    Policy,
    /// The role's trust policy, with the external ID.
    TrustPolicy,
}

fn table_choice(text: &str) -> Result<(String, String), &'static str> {
    let (stream, table) = text.rsplit_once('=').ok_or("expected STREAM=TABLE")?;
    Ok((stream.to_owned(), table.to_owned()))
}

pub(crate) async fn run(ctx: &Context, args: ConnectArgs) -> Result<(), Error> {
    let mut settings = pb::SourceSettings {
        source: args.source,
        config_json: args.config.unwrap_or_default(),
        ..Default::default()
    };
    for field in &args.fields {
        let (key, value) = field
            .split_once('=')
            .ok_or_else(|| invalid("each setting must have the form KEY=VALUE"))?;
        if settings.fields.insert(key.to_owned(), value.to_owned()).is_some() {
            return Err(invalid(format!("{key} is set twice; remove one")));
        }
    }
    let (ctx, _) = Box::pin(local::ready(ctx)).await?;
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let settings = Some(settings);
    if let Some(document) = args.print {
        let request = pb::DescribeSourcesRequest { tenant, settings };
        let aws = admin.describe_sources(request).await.map_err(|s| explain(&s))?.into_inner();
        let text = match document {
            Document::TrustPolicy => aws.trust_policy,
            _ if aws.policy.is_empty() => {
                return Err(invalid("these settings name no AWS service, bucket, queue or stream"));
            }
            Document::Template => aws.cloudformation,
            Document::Policy => aws.policy,
        };
        return ctx.out.bytes(format!("{text}\n").as_bytes());
    }
    let request = pb::ConnectSourceRequest {
        tenant: tenant.clone(),
        settings,
        name: args.name.unwrap_or_default(),
        nested: load::value_name(args.nested),
        tables: args.tables.into_iter().collect(),
        cron: args.schedule.map(|cron| if cron == "none" { String::new() } else { cron }),
        ..Default::default()
    };
    let done =
        ctx.with_status("testing access and pinning packs", admin.connect_source(request)).await;
    let done = done.map_err(|s| explain(&s))?.into_inner();
    let mut failures = Vec::new();
    for check in done.checks {
        let text = format!("{}: {}", check.connector, check.message);
        if check.ok { ctx.out.hint(&text) } else { failures.push(text) }
    }
    if !failures.is_empty() {
        return Err(invalid(format!(
            "the test failed, so nothing was saved; correct this and repeat the command:\n- {}",
            failures.join("\n- ")
        )));
    }
    done.notices.iter().for_each(|notice| ctx.out.remark(notice));
    if done.runs.is_empty() {
        return super::run_report::list(&ctx, &[], "no run was started");
    }
    if done.runs.len() > 1 {
        ctx.out.hint("figures appear as streams finish; the runs continue if you press Ctrl-C");
    }
    progress::follow(&ctx, &admin, &tenant, done.runs.into_iter().map(|run| run.id).collect())
        .await?;
    Box::pin(pack::rates::offer(&ctx)).await;
    ctx.out.hint("connected; see your numbers with `lakewright console`");
    Ok(())
}
