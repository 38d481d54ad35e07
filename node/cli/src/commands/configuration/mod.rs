//! `lakewright export` and `lakewright apply`.

mod changes;
mod directory;
pub(crate) mod effects;
mod fleet;
mod fleet_file;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use lakewright_api::admin::{
    ApplyConfigurationRequest, ApplyConfigurationResponse, ApplyFleetRequest,
    ExportConfigurationRequest,
};
use lakewright_proto::{Error, ErrorCode, invalid};
use serde_json::json;

use crate::Context;
use crate::client::explain;
use crate::output::{Format, derived};

/// The reason of the error that `--detailed-exitcode` asks for.
pub(crate) const DRIFT: &str = "configuration_drift";
/// The exit status for that error. Other errors have 1, and usage errors 2.
pub(crate) const EXIT_DRIFT: u8 = 3;
/// Starts the environment variables that hold secrets.
const SECRET_PREFIX: &str = "LAKEWRIGHT_SECRET_";

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    /// Directory to write. It is created if necessary.
    dir: PathBuf,
    /// Replace the files of an earlier export, and delete those of resources that are gone.
    #[arg(long)]
    replace: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ApplyArgs {
    /// Directory of configuration files, or a fleet file. A secret NAME is read from
    /// LAKEWRIGHT_SECRET_NAME.
    path: PathBuf,
    /// With a fleet file, include only this tenant. Can be repeated.
    #[arg(long, value_name = "SLUG")]
    only: Vec<String>,
    /// Show the changes and their effects, and make none.
    #[arg(long)]
    dry_run: bool,
    /// With --dry-run, exit with status 3 if there are changes.
    #[arg(long, requires = "dry_run")]
    detailed_exitcode: bool,
    /// With --dry-run, omit the effects, which can take long to compute.
    #[arg(long, requires = "dry_run")]
    no_effects: bool,
    /// Delete the resources that only earlier files have declared. Data is never deleted.
    #[arg(long)]
    prune: bool,
    /// Set a variable. Can be repeated, and overrides --var-file.
    #[arg(long = "var", value_name = "NAME=VALUE", value_parser = assignment)]
    variables: Vec<(String, String)>,
    /// Read variables from a file with one NAME=VALUE per line. Can be repeated.
    #[arg(long = "var-file", value_name = "FILE")]
    variable_files: Vec<PathBuf>,
    /// Fail unless the plan is the one for which --dry-run printed this fingerprint.
    #[arg(long, value_parser = clap::builder::NonEmptyStringValueParser::new())]
    fingerprint: Option<String>,
}

fn assignment(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok((name.trim().to_owned(), value.to_owned()))
}

fn variables_in(file: &Path) -> Result<Vec<(String, String)>, Error> {
    let text = super::sink::secret_in(file)?;
    let lines =
        text.lines().zip(1..).filter(|(line, _)| !line.trim().is_empty() && !line.starts_with('#'));
    let read = |(line, number): (&str, u32)| {
        assignment(line).map_err(|why| invalid(format!("{}:{number}: {why}", file.display())))
    };
    lines.map(read).collect()
}

pub(crate) async fn export(ctx: &Context, args: ExportArgs) -> Result<(), Error> {
    let request = ExportConfigurationRequest { tenant: ctx.tenant() };
    let response =
        ctx.admin().await?.export_configuration(request).await.map_err(|s| explain(&s))?;
    let files = response.into_inner().files;
    directory::write(&args.dir, &files, args.replace)?;
    let paths = Vec::from_iter(files.iter().map(|file| file.path.as_str()));
    let text = format!("wrote {} files to {}", paths.len(), args.dir.display());
    ctx.out.summary(&text, &json!({ "files": paths }))
}

fn secrets() -> BTreeMap<String, String> {
    let secrets = std::env::vars_os().filter_map(|(name, value)| {
        Some((
            name.to_str()?.strip_prefix(SECRET_PREFIX)?.to_lowercase(),
            value.into_string().ok()?,
        ))
    });
    secrets.collect()
}

pub(crate) async fn apply(ctx: &Context, args: ApplyArgs) -> Result<(), Error> {
    let mut variables = BTreeMap::new();
    for file in &args.variable_files {
        variables.extend(variables_in(file)?);
    }
    variables.extend(args.variables.iter().cloned());
    let has_changes = if args.path.is_file() {
        Box::pin(apply_fleet(ctx, &args, &variables)).await?
    } else if args.only.is_empty() {
        Box::pin(apply_directory(ctx, &args, variables)).await?
    } else {
        return Err(invalid(format!("--only needs a fleet file, not {}", args.path.display())));
    };
    match args.detailed_exitcode && has_changes {
        true => Err(Error::new(ErrorCode::Conflict, "the tenant differs from the files")
            .because(DRIFT, &[])),
        false => Ok(()),
    }
}

/// Returns whether there are changes.
async fn apply_fleet(
    ctx: &Context,
    args: &ApplyArgs,
    variables: &BTreeMap<String, String>,
) -> Result<bool, Error> {
    // Otherwise a caller who means one tenant would change all.
    if !ctx.tenant().is_empty() && args.only.is_empty() {
        return Err(invalid("a fleet file names its tenants; use --only instead of --tenant"));
    }
    let mut declared = fleet_file::read(&args.path, &args.only)?;
    for tenant in &mut declared.tenants {
        tenant.variables.extend(variables.clone());
    }
    let request = ApplyFleetRequest {
        secrets: secrets(),
        validate_only: args.dry_run,
        prune: args.prune || declared.prune,
        fingerprint: args.fingerprint.clone().unwrap_or_default(),
        skip_effects: args.no_effects,
        ..declared
    };
    fleet::apply(ctx, request).await
}

/// Returns whether there are changes.
async fn apply_directory(
    ctx: &Context,
    args: &ApplyArgs,
    variables: BTreeMap<String, String>,
) -> Result<bool, Error> {
    let request = ApplyConfigurationRequest {
        tenant: ctx.tenant(),
        files: directory::read(&args.path)?,
        variables,
        secrets: secrets(),
        validate_only: args.dry_run,
        prune: args.prune,
        fingerprint: args.fingerprint.clone().unwrap_or_default(),
        skip_effects: args.no_effects,
        ..Default::default()
    };
    let mut admin = ctx.admin().await?;
    let doing = if args.dry_run { "planning..." } else { "applying..." };
    let result = ctx.with_status(doing, Box::pin(admin.apply_configuration(request))).await;
    let response = result.map_err(|s| explain(&s))?.into_inner();
    response.warnings.iter().for_each(|warning| ctx.out.notice(warning));
    print(ctx, &response, args.dry_run)?;
    Ok(!response.changes.is_empty())
}

fn print(ctx: &Context, response: &ApplyConfigurationResponse, is_plan: bool) -> Result<(), Error> {
    let ApplyConfigurationResponse { changes: all, fingerprint, effects, .. } = response;
    match ctx.out.format() {
        Format::Json => return ctx.out.json(&derived::json(response)),
        Format::Csv | Format::SafeCsv => {
            let rows = derived::rows(all);
            return ctx.out.list(
                &rows,
                &["action", "kind", "name"].map(|field| (field, field)),
                "",
            );
        }
        Format::Table if all.is_empty() => {
            return ctx.out.line("no changes; the tenant matches the files");
        }
        Format::Table => {}
    }
    let [created, updated, deleted] = changes::counts(all);
    let mut parts = Vec::new();
    if is_plan {
        parts.extend(all.iter().map(|change| changes::lines(change).join("\n")));
        parts.extend(
            effects
                .iter()
                .map(|effect| effects::lines(effect).join("\n"))
                .filter(|text| !text.is_empty()),
        );
        parts.push(format!(
            "plan: {created} to create, {updated} to update, {deleted} to delete; fingerprint {fingerprint}"
        ));
    } else {
        parts.push(Vec::from_iter(all.iter().map(changes::heading)).join("\n"));
        parts.push(format!("applied: {created} created, {updated} updated, {deleted} deleted"));
    }
    ctx.out.line(&parts.join("\n\n"))
}
