//! `lakewright connector`.

use std::ffi::OsStr;
use std::sync::LazyLock;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, Subcommand};
use lakewright_api::admin::{
    self as api, ClearBrokenRequest, CreateConnectorRequest, DiscoverConnectorRequest,
    GetConnectorRequest, ListConnectorsRequest, PauseConnectorRequest, PlanConnectorRequest,
    ResetConnectorRequest, ResumeConnectorRequest, TestConnectorRequest, UpdateConnectorRequest,
};
use lakewright_proto::{Error, ErrorCode, SourceKind};
use serde_json::json;

use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::pages;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::output::{Format, derived, views};

/// Status message for slow requests.
const CONTACTING_SOURCE: &str = "contacting the source";

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create a connector.
    Create {
        /// Connector name, unique within the tenant.
        #[arg(long)]
        name: String,
        /// Type of source.
        #[arg(long, value_parser = kind_parser())]
        kind: api::ConnectorKind,
        /// Configuration as a JSON object, or @FILE to read it from a file.
        #[arg(long, value_parser = JsonOrFile)]
        config: String,
    },
    /// Replace a connector's configuration.
    ///
    /// Omitted secrets are kept if the source address is unchanged. Set a secret to null to remove
    /// it.
    Update {
        /// Connector name or ID.
        name: String,
        /// New configuration as a JSON object, or @FILE to read it from a file.
        #[arg(long, value_parser = JsonOrFile)]
        config: String,
        /// Update only if the connector's current version equals this value.
        #[arg(long, default_value_t = 0, hide_default_value = true)]
        if_version: u64,
        /// Remove all secrets that the new configuration omits.
        #[arg(long)]
        drop_secrets: bool,
    },
    /// Change a password, token or key, after testing it at the source.
    ///
    /// Prompts for each value, or reads one line for each from standard input.
    SetSecret {
        /// Connector name or ID.
        name: String,
        /// The credentials to change, such as `access_key_id secret_access_key`. Defaults to the
        /// connector's only secret.
        keys: Vec<String>,
    },
    /// List connectors.
    List(LimitArgs),
    /// Show one connector and its shards.
    Show {
        /// Connector name or ID.
        name: String,
    },
    /// Check that the source is reachable and readable, without ingesting data.
    Test {
        /// Connector name or ID.
        name: String,
    },
    /// List the source's streams.
    Discover {
        /// Connector name or ID.
        name: String,
    },
    /// Estimate a run's record count, quota use and duration without starting it.
    Plan {
        /// Connector name or ID.
        name: String,
        /// Estimate only this stream.
        #[arg(long, default_value = "", hide_default_value = true)]
        stream: String,
        /// Estimate a full run, which reads everything and deletes rows missing from the source.
        #[arg(long, conflicts_with = "backfill")]
        full: bool,
        /// Estimate a backfill, which reads everything at low priority.
        #[arg(long)]
        backfill: bool,
    },
    /// Compare a PostgreSQL source with Silver, and copy the rows that differ again.
    ///
    /// Ingests pending changes first. Fails if a difference remains.
    Verify {
        /// Connector name or ID.
        name: String,
        /// Verify only this stream.
        #[arg(long, default_value = "", hide_default_value = true)]
        stream: String,
        /// Report differences without repairing them.
        #[arg(long)]
        check: bool,
    },
    /// Pause a connector.
    Pause {
        /// Connector name or ID.
        name: String,
    },
    /// Resume a paused connector.
    Resume {
        /// Connector name or ID.
        name: String,
    },
    /// Reset checkpoints so that the next run reads from the beginning. Stored data is kept.
    Reset {
        /// Connector name or ID.
        name: String,
        /// Reset only this stream.
        #[arg(long, default_value = "", hide_default_value = true)]
        stream: String,
    },
    /// Re-enable a broken connector after fixing the cause.
    ClearBroken {
        /// Connector name or ID.
        name: String,
    },
    /// Delete a connector with its secrets and schedule, and cancel its runs. Ingested data is
    /// kept.
    Delete {
        /// Connector name or ID.
        name: String,
        /// Also undo its runs in every table, even if the connector is already deleted.
        #[arg(long)]
        with_records: bool,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
}

/// Parses `--kind`, whose values have hyphens in place of underscores.
fn kind_parser() -> impl TypedValueParser<Value = api::ConnectorKind> {
    static NAMES: LazyLock<[String; SourceKind::ALL.len()]> =
        LazyLock::new(|| SourceKind::ALL.map(|kind| kind.name().replace('_', "-")));
    let names = NAMES
        .iter()
        .zip(SourceKind::ALL)
        .map(|(name, kind)| PossibleValue::new(name.as_str()).help(kind.about()));
    PossibleValuesParser::new(names).try_map(|name| {
        let kind = SourceKind::named(&name.replace('-', "_"));
        kind.and_then(|kind| api::ConnectorKind::from_str_name(&kind.api_name()))
            .ok_or("the admin API has no such kind")
    })
}

/// Parses `--config`. Unlike clap's default parser, it omits the value from errors because it may
/// contain secrets.
#[derive(Clone)]
struct JsonOrFile;

impl TypedValueParser for JsonOrFile {
    type Value = String;

    fn parse_ref(
        &self,
        cmd: &clap::Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<String, clap::Error> {
        let text = value.to_str().ok_or_else(|| "the configuration is not UTF-8".to_owned());
        text.and_then(json_or_file).map_err(|why| {
            let name = arg.and_then(Arg::get_long).unwrap_or("config");
            clap::Error::raw(ErrorKind::ValueValidation, format!("--{name}: {why}\n")).with_cmd(cmd)
        })
    }
}

/// Returns the argument, or the contents of `@FILE`, after checking that it is a JSON object.
pub(super) fn json_or_file(s: &str) -> Result<String, String> {
    let text = match s.strip_prefix('@') {
        Some(path) => {
            std::fs::read_to_string(path).map_err(|e| format!("cannot read {path}: {e}"))?
        }
        None => s.to_owned(),
    };
    match serde_json::from_str::<serde_json::Value>(&text) {
        Ok(v) if v.is_object() => Ok(text),
        Ok(_) => Err("the configuration is not a JSON object".to_owned()),
        Err(e) => Err(format!("the configuration is not valid JSON: {e}")),
    }
}

/// Describes a connector. People see one status, its current state. Programs get both fields.
fn shown(ctx: &Context, connector: &api::Connector) -> serde_json::Value {
    let mut shown = derived::json(connector);
    if ctx.out.format() == Format::Table
        && let Some(fields) = shown.as_object_mut()
        && let Some(state) = fields.remove("state")
    {
        fields.remove("broken");
        fields.insert("status".to_owned(), state);
    }
    shown
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let request_id = String::new();
    let mut summary = None;
    let (name, response) = match cmd {
        Cmd::Create { name, kind, config } => {
            let request = CreateConnectorRequest {
                tenant: tenant.clone(),
                name: name.clone(),
                kind: kind.into(),
                config_json: config,
                request_id,
            };
            return match ctx.with_status(CONTACTING_SOURCE, admin.create_connector(request)).await {
                Ok(c) => {
                    let c = c.into_inner();
                    let connector = c.id.clone();
                    let kind = "key_scope_changed".to_owned();
                    let request =
                        api::ListAlertsRequest { tenant, connector, kind, ..Default::default() };
                    // The connector exists even if the user may not list alerts.
                    let listed = admin.list_alerts(request).await.into_iter();
                    for alert in listed.flat_map(|page| page.into_inner().alerts) {
                        ctx.out.remark(&format!("warning: {}", alert.message));
                    }
                    ctx.out.summary(
                        &format!(
                            "created connector {} ({}); next: lakewright connector test{t} \
                             {}, then lakewright run start{t} {} --follow",
                            c.name,
                            c.id,
                            c.name,
                            c.name,
                            t = ctx.tenant_flag()
                        ),
                        &derived::json(&c),
                    )
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
                }
            };
        }
        Cmd::SetSecret { name, keys } => {
            let connector = super::connector_secret::run(ctx, &name, &keys).await?;
            let summary = format!("the credentials passed the test, and connector {name} has them");
            return ctx.out.summary(&summary, &shown(ctx, &connector));
        }
        Cmd::List(args) => {
            let is_table = ctx.out.format() == Format::Table;
            return match pages!(
                admin,
                args.limit,
                list_connectors,
                ListConnectorsRequest { tenant: tenant, recent_runs: 0_u32 },
                connectors
            ) {
                Ok(connectors) => {
                    let rows: Vec<_> = connectors.iter().map(|c| shown(ctx, c)).collect();
                    let columns = [
                        ("NAME", "name"),
                        ("KIND", "kind"),
                        ("STATUS", "status"),
                        if is_table { ("FAILURE", "failure") } else { ("BROKEN", "broken") },
                        ("VERSION", "version"),
                        ("ID", "id"),
                    ];
                    ctx.out.list(
                        &rows,
                        &columns,
                        "no connectors; create one with `lakewright connector create`",
                    )
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
                }
            };
        }
        Cmd::Test { name } => {
            match ctx
                .with_status(
                    CONTACTING_SOURCE,
                    admin.test_connector(TestConnectorRequest {
                        tenant: tenant.clone(),
                        connector: name.clone(),
                    }),
                )
                .await
            {
                Ok(t) => {
                    let t = t.into_inner();
                    ctx.out.summary(&t.message, &json!({ "ok": t.ok, "message": t.message }))?;
                    return if t.ok {
                        Ok(())
                    } else {
                        Err(Error::new(
                            ErrorCode::Unavailable,
                            format!(
                                "connector {name} failed the connection test; see the message above"
                            ),
                        ))
                    };
                }
                Err(status) => (name, Err(status)),
            }
        }
        Cmd::Discover { name } => match admin
            .discover_connector(DiscoverConnectorRequest {
                tenant: tenant.clone(),
                connector: name.clone(),
            })
            .await
        {
            Ok(response) => {
                let rows = derived::rows(&response.into_inner().streams);
                let columns = [
                    ("STREAM", "name"),
                    ("RECORDS", "estimated_records"),
                    ("BYTES", "estimated_bytes"),
                    ("DESCRIPTION", "description"),
                ];
                return ctx.out.list(&rows, &columns, "the source has no streams");
            }
            Err(status) => (name, Err(status)),
        },
        Cmd::Plan { name, stream, full, backfill } => {
            let scope = super::run::scope(full, backfill);
            let request = PlanConnectorRequest {
                tenant: tenant.clone(),
                connector: name.clone(),
                stream,
                scope: scope.into(),
            };
            match ctx
                .with_status(
                    "listing records at the source; this can take up to two minutes",
                    admin.plan_connector(request),
                )
                .await
            {
                Ok(planned) => {
                    let api::PlanConnectorResponse { streams, total } = planned.into_inner();
                    let rows = streams
                        .iter()
                        .chain(&total)
                        .map(|p| views::stream_plan(p, ctx.out.format() == Format::Table));
                    let rows: Vec<_> = rows.collect();
                    let mut columns = vec![
                        ("STREAM", "stream"),
                        ("RECORDS", "records"),
                        ("REQUESTS", "requests"),
                        ("TAKES", "seconds"),
                        ("DONE AT", "done_at"),
                        ("DETAIL", "detail"),
                    ];
                    if matches!(ctx.out.format(), Format::Csv | Format::SafeCsv) {
                        columns.push(("AT LEAST", "at_least"));
                    }
                    return ctx.out.list(&rows, &columns, "the source has no streams");
                }
                Err(status) => (name, Err(status)),
            }
        }
        Cmd::Update { name, config, if_version, drop_secrets } => {
            let request = UpdateConnectorRequest {
                tenant: tenant.clone(),
                connector: name.clone(),
                config_json: config,
                if_version,
                request_id,
                drop_secrets,
                ..Default::default()
            };
            (name, admin.update_connector(request).await)
        }
        Cmd::Show { name } => {
            let response = admin
                .get_connector(GetConnectorRequest {
                    tenant: tenant.clone(),
                    connector: name.clone(),
                })
                .await;
            (name, response)
        }
        Cmd::Pause { name } => {
            let response = admin
                .pause_connector(PauseConnectorRequest {
                    tenant: tenant.clone(),
                    connector: name.clone(),
                    request_id,
                })
                .await;
            summary = Some(format!(
                "paused connector {name}; resume it with `lakewright connector resume{} {name}`",
                ctx.tenant_flag()
            ));
            (name, response)
        }
        Cmd::Resume { name } => {
            let response = admin
                .resume_connector(ResumeConnectorRequest {
                    tenant: tenant.clone(),
                    connector: name.clone(),
                    request_id,
                })
                .await;
            summary = Some(format!("resumed connector {name}"));
            (name, response)
        }
        Cmd::Reset { name, stream } => {
            let response = admin
                .reset_connector(ResetConnectorRequest {
                    tenant: tenant.clone(),
                    connector: name.clone(),
                    stream,
                    request_id,
                })
                .await;
            (name, response)
        }
        Cmd::ClearBroken { name } => {
            let response = admin
                .clear_broken(ClearBrokenRequest {
                    tenant: tenant.clone(),
                    connector: name.clone(),
                    request_id,
                })
                .await;
            summary = Some(format!(
                "re-enabled connector {name}; next: lakewright run start{} {name} --follow",
                ctx.tenant_flag()
            ));
            (name, response)
        }
        Cmd::Verify { name, stream, check } => {
            return super::connector_verify::run(ctx, &name, stream, check).await;
        }
        Cmd::Delete { name, with_records: true, yes } => {
            return Box::pin(super::connector_delete::with_records(ctx, name, yes)).await;
        }
        Cmd::Delete { name, yes, .. } => {
            return super::connector_delete::run(ctx, &name, yes).await;
        }
    };
    match response {
        Ok(c) => {
            let shown = shown(ctx, &c.into_inner());
            summary.map_or_else(|| ctx.out.one(&shown), |summary| ctx.out.summary(&summary, &shown))
        }
        Err(status) => {
            Err(explain_with_suggestions(&admin, What::Connector, &tenant, &name, status).await)
        }
    }
}
