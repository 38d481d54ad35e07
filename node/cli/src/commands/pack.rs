//! `lakewright pack`.

mod bundle;
mod pack_diff;
pub(super) mod plan;
pub(super) mod rates;
pub(super) mod settings;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use lakewright_api::admin::delete_request::What as DeleteTarget;
use lakewright_api::admin::{
    GetPackDriftRequest, GetPackRequest, InferPackRequest, ListPacksRequest, LoadPackRequest,
    PackFile, PinPackRequest, PlanPackRequest,
};
use lakewright_proto::{Error, invalid};
use lakewright_storage::nearest::suggestion;
use lakewright_storage::pack::{MARTS, RATES};
use serde_json::{Value, json};

use super::{load, pack_drift};
use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{Admin, explain, pages};
use crate::output::{Format, derived};

/// Extensions of pack files. Other files are ignored.
const EXTENSIONS: [&str; 3] = ["yaml", "yml", "sql"];
/// Maximum pack size, chosen to fit gRPC's 4 MiB message limit.
const MAX_BYTES: usize = 3 << 20;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Print a stored pack as one text, which can be edited and loaded again.
    Show {
        /// Pack name (selects the pinned version, or else the latest) or version hash.
        pack: String,
    },
    /// Infer a pack from files or a connector and print it, without loading data.
    Infer {
        /// Files, directories, s3://bucket/prefix, or - for standard input.
        #[arg(required_unless_present = "connector", value_name = "FILE")]
        files: Vec<String>,
        /// Sample records from this connector instead of from files.
        #[arg(long, conflicts_with_all = ["files", "key", "header", "records_path"])]
        connector: Option<String>,
        /// Sample only this stream of the connector.
        #[arg(long, default_value = "", hide_default_value = true, requires = "connector")]
        stream: String,
        #[command(flatten)]
        hints: load::Hints,
    },
    /// Validate and store a pack version.
    Load {
        /// Pack directory, a file from `pack show`, or a built-in pack: aws-partner, aws-feeds,
        /// aws-usage, aws-outlook, ace-exports, crm or documents.
        dir: PathBuf,
        /// Fail unless the pack's entities.yaml declares this name.
        #[arg(long)]
        name: Option<String>,
        /// Validate the pack without storing it.
        #[arg(long)]
        check: bool,
        /// Also pin the pack for the selected tenant.
        #[arg(long)]
        pin: bool,
        /// YAML file of exchange rates, such as `EUR: [{from: 2026-01-01, rate: 1.08}]`. The tenant
        /// keeps these rates until they are replaced.
        #[arg(long, value_name = "FILE")]
        rates: Option<PathBuf>,
    },
    /// List packs.
    List(LimitArgs),
    /// Activate a pack version for the tenant.
    Pin {
        /// Pack name (selects the latest version) or version hash.
        pack: String,
    },
    /// Change or list the settings of a pinned pack.
    Set {
        /// Pack name.
        pack: String,
        /// New values. Commas separate the items of a list, and an empty value restores the default.
        #[arg(value_name = "NAME=VALUE")]
        settings: Vec<String>,
    },
    /// List the exchange rates of the pinned packs, or follow those of the European Central Bank.
    Rates(rates::Args),
    /// Delete a pack version that no table was built with.
    Delete {
        /// Pack name (selects the latest version) or version hash.
        pack: String,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
    /// Preview the changes to tables, marts and metrics, and the rebuild cost, of pinning a pack version.
    Plan {
        /// Pack directory, name or version hash.
        pack: String,
    },
    /// Preview how a pack version would change the tenant's rows, rule results, marts and metrics.
    Diff {
        /// Pack directory, name or version hash.
        pack: String,
        /// Maximum number of recent records to compare per entity.
        #[arg(long, default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1..))]
        records: u64,
    },
    /// Show schema drift: source fields that no pack maps, and mapped fields that sources no longer
    /// send.
    Drift {
        /// Check only this entity.
        #[arg(long, default_value = "", hide_default_value = true)]
        entity: String,
        /// Maximum number of recent records to sample per entity.
        #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u64).range(1..))]
        records: u64,
    },
}

/// Returns the files of a built-in pack.
fn builtin(name: &str) -> Option<Vec<PackFile>> {
    let (_, files) =
        lakewright_server::packs::BUILTIN.iter().find(|(builtin_name, _)| *builtin_name == name)?;
    let file = |(path, content): &(&str, &str)| PackFile {
        path: (*path).to_owned(),
        content: content.as_bytes().to_vec(),
    };
    Some(files.iter().map(file).collect())
}

/// Resolves a pack argument to a stored version's name or to files. The name of a built-in pack
/// means this release's version, unless a stored version is waiting to be pinned.
pub(crate) async fn resolve_argument(
    ctx: &Context,
    admin: &mut Admin,
    pack: &str,
) -> Result<(String, Vec<PackFile>), Error> {
    let path = Path::new(pack);
    let tenant = ctx.tenant();
    if path.is_dir() || path.is_file() && pack.contains(['.', '/']) {
        return Ok((String::new(), read_dir(path)?));
    }
    if let Some(files) = builtin(pack) {
        let stored = admin
            .get_pack(GetPackRequest {
                tenant: tenant.clone(),
                pack: pack.to_owned(),
                prefer_pinned: false,
            })
            .await;
        let stored = stored.ok().and_then(|response| response.into_inner().pack);
        if stored.is_none_or(|p| p.pinned_by.iter().any(|by| tenant.is_empty() || *by == tenant)) {
            ctx.out.remark(&format!(
                "using this release's version; `lakewright pack load {pack} --pin` pins it"
            ));
            return Ok((String::new(), files));
        }
    }
    Ok((pack.to_owned(), Vec::new()))
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let tenant = ctx.tenant();
    if let Cmd::Load { dir, name, check, pin, rates } = cmd {
        return load_dir(ctx, &dir, name, check, pin, rates.as_deref()).await;
    }
    if let Cmd::Infer { files, connector: None, hints, .. } = cmd {
        return load::infer(ctx, &files, &hints).await;
    }
    let mut admin = ctx.admin().await?;
    match cmd {
        Cmd::Infer { connector, stream, hints, .. } => {
            let connector = connector.unwrap_or_default();
            let request = InferPackRequest {
                tenant: tenant.clone(),
                connector: connector.clone(),
                stream,
                nested: load::value_name(hints.nested),
            };
            match ctx.with_status("sampling records", admin.infer_pack(request)).await {
                Ok(response) => {
                    let inferred = response.into_inner();
                    inferred.remarks.iter().for_each(|remark| ctx.out.remark(remark));
                    inferred.files.iter().try_for_each(|file| ctx.out.bytes(&file.content))
                }
                Err(status) => Err(explain_with_suggestions(
                    &admin,
                    What::Connector,
                    &tenant,
                    &connector,
                    status,
                )
                .await),
            }
        }
        Cmd::Show { pack } => {
            match admin
                .get_pack(GetPackRequest {
                    tenant: tenant.clone(),
                    pack: pack.clone(),
                    prefer_pinned: true,
                })
                .await
            {
                Ok(response) => show(ctx, &response.into_inner().files),
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Pack, &tenant, &pack, status).await)
                }
            }
        }
        Cmd::List(args) => {
            let any = String::new();
            let packs =
                pages!(admin, args.limit, list_packs, ListPacksRequest { tenant: any }, packs)
                    .map_err(|s| explain(&s))?;
            let rows = derived::rows(&packs);
            let columns = [
                ("NAME", "name"),
                ("HASH", "hash"),
                ("ENTITIES", "entities"),
                ("PINNED BY", "pinned_by"),
                ("LOADED", "created_at"),
            ];
            ctx.out.list(&rows, &columns, "no packs; load one with `lakewright pack load DIR`")
        }
        Cmd::Pin { pack } => {
            let response = admin
                .pin_pack(PinPackRequest {
                    tenant: tenant.clone(),
                    pack: pack.clone(),
                    ..Default::default()
                })
                .await;
            match response {
                Ok(done) => {
                    plan::show(ctx, &done.get_ref().plan, Vec::new(), &done.get_ref().notices)
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Pack, &tenant, &pack, status).await)
                }
            }
        }
        Cmd::Plan { pack } => {
            let (name, files) = resolve_argument(ctx, &mut admin, &pack).await?;
            match admin
                .plan_pack(PlanPackRequest { tenant: tenant.clone(), pack: name, files })
                .await
            {
                Ok(response) => plan::show_planned(ctx, response.get_ref()),
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Pack, &tenant, &pack, status).await)
                }
            }
        }
        Cmd::Diff { pack, records } => {
            match pack_diff::diff(ctx, &mut admin, &tenant, &pack, records).await {
                Ok(done) => done,
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Pack, &tenant, &pack, status).await)
                }
            }
        }
        Cmd::Drift { entity, records } => {
            match admin
                .get_pack_drift(GetPackDriftRequest { tenant: tenant.clone(), entity, records })
                .await
            {
                Ok(response) => pack_drift::show(ctx, &response.into_inner().entities),
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
                }
            }
        }
        Cmd::Set { pack, settings } => settings::set(ctx, &pack, &settings).await,
        Cmd::Rates(args) => rates::run(ctx, args).await,
        Cmd::Delete { pack, yes } => super::delete::run(ctx, DeleteTarget::Pack(pack), yes).await,
        Cmd::Load { .. } => Ok(()),
    }
}

fn show(ctx: &Context, files: &[PackFile]) -> Result<(), Error> {
    if ctx.out.format() == Format::Json {
        let text = |f: &PackFile| String::from_utf8_lossy(&f.content).into_owned();
        let all = files.iter().map(|f| json!({ "path": f.path, "content": text(f) })).collect();
        return ctx.out.json(&Value::Array(all));
    }
    ctx.out.bytes(&bundle::join(files))
}

async fn load_dir(
    ctx: &Context,
    dir: &Path,
    name: Option<String>,
    check: bool,
    pin: bool,
    rates: Option<&Path>,
) -> Result<(), Error> {
    let mut files = match dir.to_str().filter(|_| !dir.exists()).and_then(builtin) {
        Some(files) => files,
        None => read_dir(dir).map_err(|mut e| {
            if !dir.exists() && dir.components().count() == 1 {
                let builtin_names: Vec<&str> =
                    lakewright_server::packs::BUILTIN.iter().map(|(name, _)| *name).collect();
                e.message += &format!(
                    ", and no built-in pack has this name{}",
                    suggestion(&dir.to_string_lossy(), &builtin_names)
                );
            }
            e
        })?,
    };
    if let Some(path) = rates {
        let content = std::fs::read(path)
            .map_err(|e| invalid(format!("cannot read {}: {e}", path.display())))?;
        files.retain(|f| f.path != RATES);
        files.push(PackFile { path: RATES.to_owned(), content });
    }
    let name = name.unwrap_or_default();
    let named = if pin { ctx.tenant() } else { String::new() };
    let mut admin = ctx.admin().await?;
    let mut pin_tenant = named.clone();
    if pin && !check && named.is_empty() {
        // A single call stores the version only if it can be pinned.
        let caller = admin.get_caller(lakewright_api::admin::GetCallerRequest::default()).await;
        let caller = caller.map_err(|s| crate::client::explain(&s))?.into_inner();
        pin_tenant = caller.tenant.unwrap_or_default().slug;
    }
    let request = LoadPackRequest {
        name,
        files,
        check_only: check,
        pin_tenant: pin_tenant.clone(),
        ..Default::default()
    };
    let response = match admin.load_pack(request).await {
        Ok(response) => response.into_inner(),
        Err(status) => {
            return Err(
                explain_with_suggestions(&admin, What::Tenant, "", &pin_tenant, status).await
            );
        }
    };
    if !response.faults.is_empty() {
        let place = |file: &str| {
            rates.filter(|_| file == RATES).map_or_else(|| dir.join(file), Path::to_owned)
        };
        let lines: Vec<_> = response
            .faults
            .iter()
            .map(|f| match f.line {
                0 => format!("  {}: {}", place(&f.file).display(), f.message),
                n => format!("  {}:{n}: {}", place(&f.file).display(), f.message),
            })
            .collect();
        return Err(invalid(format!(
            "the pack has {} errors and was not stored:\n{}",
            lines.len(),
            lines.join("\n")
        )));
    }
    response.notices.iter().for_each(|notice| ctx.out.remark(notice));
    let Some(pack) = response.pack else {
        return ctx.out.summary("the pack is valid; nothing was stored", &json!({ "faults": [] }));
    };
    let user = if named.is_empty() { "the token's tenant" } else { &named };
    let did = if check {
        "is valid"
    } else if response.existed {
        "already exists"
    } else {
        "was stored"
    };
    let next = match (check, pin) {
        (true, _) => String::new(),
        (false, true) => {
            format!(
                " and is pinned for {user}; tables are updated in the background (see `lakewright \
                 table list`)"
            )
        }
        (false, false) => format!("; next: lakewright pack pin {:.12} --tenant ...", pack.hash),
    };
    ctx.out.summary(
        &format!("pack {} {did} (version {}){next}", pack.name, pack.hash),
        &derived::json(&pack),
    )
}

/// Reads a pack's files, sorted by path so that the hash is deterministic.
pub(crate) fn read_dir(dir: &Path) -> Result<Vec<PackFile>, Error> {
    let mut files = Vec::new();
    let mut todo = vec![dir.to_owned()];
    while let Some(at) = todo.pop() {
        let failed = |e: std::io::Error| invalid(format!("cannot read {}: {e}", at.display()));
        if at.is_file() {
            files.extend(bundle::split(&std::fs::read(&at).map_err(failed)?));
            continue;
        }
        for entry in std::fs::read_dir(&at).map_err(failed)? {
            let entry = entry.map_err(failed)?;
            let path = entry.path();
            let hidden = entry.file_name().to_string_lossy().starts_with('.');
            if hidden {
                continue;
            }
            if entry.file_type().map_err(failed)?.is_dir() || path == dir.join("entities.yaml") {
                todo.push(path);
            } else if path
                .extension()
                .and_then(|e| e.to_str())
                .is_some_and(|e| EXTENSIONS.contains(&e))
            {
                let inside =
                    path.strip_prefix(dir).ok().and_then(Path::to_str).ok_or_else(|| {
                        invalid(format!("file name {} is not valid UTF-8", path.display()))
                    })?;
                let content = std::fs::read(&path)
                    .map_err(|e| invalid(format!("cannot read {}: {e}", path.display())))?;
                files.push(PackFile { path: inside.to_owned(), content });
            }
        }
    }
    if !files.iter().any(|f| f.path == "entities.yaml") {
        files.push(default_entities(dir, &files)?);
    }
    files.sort_by(|a, b| a.path.cmp(&b.path));
    if let Some(pair) = files.windows(2).find(|pair| pair[0].path == pair[1].path) {
        return Err(invalid(format!("{} contains {} twice", dir.display(), pair[0].path)));
    }
    let bytes: usize = files.iter().map(|f| f.content.len()).sum();
    if bytes > MAX_BYTES {
        return Err(invalid(format!("the pack is {bytes} bytes; the limit is {MAX_BYTES}")));
    }
    Ok(files)
}

/// Names a pack that has only marts, metrics or reports after its directory.
fn default_entities(dir: &Path, files: &[PackFile]) -> Result<PackFile, Error> {
    let defines = |f: &PackFile| {
        f.path == MARTS
            || lakewright_metrics::is_metrics_file(&f.path)
            || lakewright_metrics::report::is_report_file(&f.path)
    };
    let full = dir.canonicalize().unwrap_or_default();
    let Some(name) = full.file_name().filter(|_| files.iter().any(defines)) else {
        return Err(invalid(format!("{} is not a pack: it has no entities.yaml", dir.display())));
    };
    let content = format!("pack: {}\n", json!(name.to_string_lossy())).into_bytes();
    Ok(PackFile { path: "entities.yaml".to_owned(), content })
}
