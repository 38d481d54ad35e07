//! `lakewright backup`: catalog backup and cluster restore.

use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use lakewright_api::admin::{
    self as api, CreateBackupRequest, ExportBackupRequest, ListBackupsRequest, ReleaseBackupRequest,
};
use lakewright_proto::{Error, ErrorCode};
use lakewright_restore::report::{Report, time};
use lakewright_restore::{Restore, SiteCommand};
use lakewright_server::backup::message as backup_message;
use lakewright_server::backup::{Backup, archive, survivor};
use lakewright_server::config::Config;
use lakewright_server::options::store_config;
use lakewright_server::platform::telemetry;
use lakewright_server::threads;
use lakewright_storage::object::Store;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::Context;
use crate::client::args::ConfigArgs;
use crate::client::explain;
use crate::output::{Column, bytes, derived, views};

const COLUMNS: [Column<'static>; 6] = [
    ("ID", "id"),
    ("OF", "catalog_time"),
    ("VERSION", "version"),
    ("INCARNATION", "incarnation"),
    ("BYTES", "size"),
    ("LAKEWRIGHT", "lakewright"),
];

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Back up the catalog to the object store while the cluster is running.
    Create {
        /// Write the backup to this file instead. The file must not exist.
        #[arg(long, value_name = "FILE")]
        to: Option<PathBuf>,
        /// Back up from a stopped node's data directory. Use this if the remaining nodes cannot
        /// elect a leader.
        #[arg(long, requires = "to")]
        offline: bool,
        #[command(flatten)]
        config: ConfigArgs,
    },
    /// List the backups in the object store, newest first.
    List {
        /// Read the object store directly instead of connecting to a node.
        #[arg(long)]
        offline: bool,
        #[command(flatten)]
        config: ConfigArgs,
    },
    /// Check that a restore from the object store would equal the live cluster.
    Verify {
        /// Read all files outside the cold tiers, instead of the newest 256 MiB.
        #[arg(long)]
        read_all: bool,
    },
    /// Restore a cluster from its object store into an empty local data directory.
    Restore(RestoreArgs),
    /// Resume garbage collection, which is paused after a restore.
    Release,
}

#[derive(Debug, Args)]
pub(crate) struct RestoreArgs {
    #[command(flatten)]
    config: ConfigArgs,
    /// Backup ID or file to return to. Defaults to the newest valid backup in the object store,
    /// followed by the journal.
    #[arg(long, value_name = "BACKUP|FILE")]
    from: Option<String>,
    /// Also repeat all changes after the backup. This is the default without --from.
    #[arg(long, conflicts_with = "skip_journal")]
    replay_journal: bool,
    /// Discard the administrative changes after the backup, except revocations, suspensions,
    /// legal holds and
    /// erasures. Later records are still recovered. This is the default with --from.
    #[arg(long)]
    skip_journal: bool,
    /// The lake is a copy whose original continues: take a new cluster ID, and keep the
    /// integrations paused.
    #[arg(long = "clone", conflicts_with = "moved")]
    cloned: bool,
    /// The lake is a copy whose original has stopped for good: resume its integrations.
    #[arg(long)]
    moved: bool,
    /// Continue without the lost cluster key. Stored secrets are discarded, and the configured
    /// key, which is created if it is missing, becomes the cluster's.
    #[arg(long)]
    new_key: bool,
    /// Skip the confirmation prompt.
    #[arg(long)]
    yes: bool,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    match cmd {
        Cmd::Create { to: None, .. } => {
            let created = ctx
                .admin()
                .await?
                .create_backup(CreateBackupRequest::default())
                .await
                .map_err(|s| explain(&s))?
                .into_inner();
            ctx.out.summary(
                &format!(
                    "created backup {} of catalog version {} ({})",
                    created.id,
                    created.version,
                    bytes(created.size)
                ),
                &derived::json(&created),
            )
        }
        Cmd::Create { to: Some(file), offline: true, config } => {
            save(ctx, &crate::load_config(&config)?, &file).await
        }
        Cmd::Create { to: Some(file), .. } => export(ctx, &file).await,
        Cmd::List { offline: true, config } => {
            let store = Store::open(&store_config(&crate::load_config(&config)?))
                .await
                .map_err(Error::from)?;
            let listing = archive::list(&store).await?;
            let unreadable =
                listing.unreadable.iter().map(|(id, e)| format!("{id}: {e}")).collect();
            list(ctx, &listing.backups.iter().map(backup_message).collect::<Vec<_>>(), unreadable)
        }
        Cmd::List { .. } => {
            let request = ListBackupsRequest::default();
            let listing =
                lakewright_api::whole_list!(ctx.admin().await?, list_backups, backups, request)
                    .map_err(|s| explain(&s))?
                    .into_inner();
            if let Some(until) = views::time(&listing.held_until).as_str() {
                ctx.out.remark(&format!(
                    "garbage collection is paused until {until} after the restore; resume it \
                     with `lakewright backup release`"
                ));
            }
            list(ctx, &listing.backups, listing.unreadable)
        }
        Cmd::Release => {
            let response = ctx
                .admin()
                .await?
                .release_backup(ReleaseBackupRequest::default())
                .await
                .map_err(|s| explain(&s))?
                .into_inner();
            let summary = if response.released {
                "garbage collection resumed; unreferenced objects are deleted once they are a \
                 day old"
            } else {
                "garbage collection was not paused"
            };
            ctx.out.summary(summary, &json!({ "released": response.released }))
        }
        Cmd::Verify { read_all } => verify(ctx, read_all).await,
        Cmd::Restore(_) => Ok(()),
    }
}

async fn verify(ctx: &Context, read_all: bool) -> Result<(), Error> {
    let stream = ctx.admin().await?.verify_backup(api::VerifyBackupRequest { read_all }).await;
    let result = stream.map_err(|s| explain(&s))?.into_inner().message().await;
    let stopped = || Error::new(ErrorCode::Unavailable, "the node stopped during the verification");
    let result = result.map_err(|s| explain(&s))?.ok_or_else(stopped)?;
    let value = derived::json(&result);
    if result.unread_objects > 0 {
        let count = result.unread_objects;
        ctx.out.remark(&format!("only the sizes of {count} old or cold files were checked"));
    }
    if result.differences.is_empty() {
        let text =
            format!("the restored catalog equals the live one at version {}", result.version);
        return ctx.out.summary(&text, &value);
    }
    ctx.out.summary(&result.differences.join("\n"), &value)?;
    Err(Error::new(ErrorCode::DataLoss, "a restore would differ from the live cluster"))
}

fn list(ctx: &Context, backups: &[api::Backup], unreadable: Vec<String>) -> Result<(), Error> {
    for backup in unreadable {
        ctx.out.remark(&format!("damaged: {backup}"));
    }
    let rows = derived::rows(backups);
    ctx.out.list(&rows, &COLUMNS, "no backups; create one with `lakewright backup create`")
}

fn write_error(file: &Path) -> impl Fn(io::Error) -> Error + use<'_> {
    |e| Error::new(ErrorCode::Unavailable, format!("cannot write {}: {e}", file.display()))
}

/// Creates a temporary file next to `file`, readable only by its owner.
fn begin(file: &Path) -> Result<(PathBuf, File), Error> {
    if file.exists() {
        return Err(Error::new(
            ErrorCode::AlreadyExists,
            format!("{} already exists; choose another file name", file.display()),
        ));
    }
    let mut draft = file.as_os_str().to_owned();
    draft.push(".new");
    let draft = PathBuf::from(draft);
    let out = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(&draft)
        .map_err(write_error(file))?;
    Ok((draft, out))
}

/// Moves the completed file to its final name.
fn finish(draft: &Path, file: &Path) -> Result<(), Error> {
    let failed = write_error(file);
    // Unlike a rename, a hard link cannot overwrite a file created in the meantime.
    std::fs::hard_link(draft, file).and_then(|()| std::fs::remove_file(draft)).map_err(&failed)?;
    let dir = file.parent().filter(|d| !d.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(dir).and_then(|d| d.sync_all()).map_err(failed)
}

/// Backs up the catalog of a stopped node.
async fn save(ctx: &Context, config: &Config, file: &Path) -> Result<(), Error> {
    let (draft, _) = begin(file)?;
    let saved = survivor::save(config, &draft).await?;
    finish(&draft, file)?;
    let created = backup_message(&saved.backup);
    let left_out = saved.left_out;
    if left_out > 0 {
        ctx.out.remark(&format!(
            "skipped the last {left_out} log entries because they may not have been replicated"
        ));
    }
    let mut value = derived::json(&created);
    value["file"] = file.display().to_string().into();
    value["left_out"] = left_out.into();
    let summary = format!(
        "wrote {} with the catalog of node {} as of {} (version {}, {}). Later commits by \
         other nodes are not included: a restore recovers them from the object store",
        file.display(),
        config.node.id,
        time(saved.backup.catalog_time),
        created.version,
        bytes(created.size)
    );
    ctx.out.summary(&summary, &value)
}

/// Downloads a backup to a new file.
async fn export(ctx: &Context, file: &Path) -> Result<(), Error> {
    let failed = write_error(file);
    let mut chunks = ctx
        .admin()
        .await?
        .export_backup(ExportBackupRequest {})
        .await
        .map_err(|s| explain(&s))?
        .into_inner();
    let (draft, mut out) = begin(file)?;
    let mut hasher = Sha256::new();
    let mut size = 0u64;
    let mut backup = api::Backup::default();
    let mut sum = String::new();
    while let Some(chunk) = chunks.message().await.map_err(|s| explain(&s))? {
        out.write_all(&chunk.data).map_err(&failed)?;
        hasher.update(&chunk.data);
        size += chunk.data.len() as u64;
        backup = chunk.backup.unwrap_or(backup);
        sum = chunk.sha256;
    }
    if hex::encode(hasher.finalize()) != sum {
        return Err(Error::new(
            ErrorCode::DataLoss,
            format!("download of {} failed its checksum; try again", draft.display()),
        ));
    }
    out.sync_all().map_err(failed)?;
    finish(&draft, file)?;
    let created = api::Backup { size, sha256: sum, ..backup };
    let mut value = derived::json(&created);
    value["file"] = file.display().to_string().into();
    ctx.out.summary(
        &format!(
            "wrote {} with catalog version {} ({})",
            file.display(),
            created.version,
            bytes(size)
        ),
        &value,
    )
}

/// Runs a restore on the same multi-threaded runtime that a node uses.
pub(crate) fn restore(ctx: &Context, args: &RestoreArgs) -> Result<(), Error> {
    let mut config = crate::load_config(&args.config)?;
    // Progress is printed separately, so log only problems.
    config.log.filter = "warn,openraft=error,chunked_wal=error,raft_log=error".to_owned();
    telemetry::init_logs(&config.log)?;
    threads::serving()?.block_on(Box::pin(async {
        let mut restore = Restore::prepare(config, args.from.as_deref(), args.new_key).await?;
        restore.replays_journal = args.replay_journal || args.from.is_none() && !args.skip_journal;
        restore.choice =
            args.cloned.then_some(SiteCommand::Cloned).or(args.moved.then_some(SiteCommand::Moved));
        for damaged in &restore.passed_over {
            ctx.out.remark(&format!("damaged: {damaged}"));
        }
        if let Some(newer) = &restore.newer {
            ctx.out.remark(&format!(
                "the object store has a newer backup, {} (catalog as of {}); omit --from to \
                 restore it",
                newer.id,
                time(newer.catalog_time)
            ));
        }
        if !args.yes {
            confirm(&restore.backup)?;
        }
        let report = Box::pin(restore.run(&|progress_line| ctx.out.remark(&progress_line))).await?;
        let text = [report.lines(), vec![String::new(), "next:".to_owned()], report.next_steps()]
            .concat()
            .join("\n");
        ctx.out.summary(&text, &outcome(&report))
    }))
}

fn confirm(backup: &Backup) -> Result<(), Error> {
    let what = format!(
        "Backup {} contains the catalog as of {}.\nThe cluster will be restored on this \
         machine, and later changes will be recovered from the object store. Any nodes still \
         running on this object store will stop permanently.",
        backup.id,
        time(backup.catalog_time)
    );
    crate::client::confirm::confirm(&what, "Restore it?")
}

fn outcome(r: &Report) -> Value {
    let (files, records) =
        r.adopted.values().fold((0, 0), |(f, n), a| (f + a.files, n + a.records));
    let pairs = |all: &[(String, String)]| {
        all.iter().map(|(what, why)| json!({ "what": what, "why": why })).collect::<Vec<_>>()
    };
    json!({
        "backup": derived::json(&backup_message(&r.backup)),
        "passed_over": r.passed_over,
        "incarnation": r.incarnation,
        "catalog_time": time(r.catalog_time),
        "journal": { "entries": r.journal_entries, "gap": r.journal_gap },
        "adopted": {
            "files": files, "records": records, "in_doubt": r.in_doubt, "until": r.adopted_until.map(time),
            "sources": r.adopted.iter().map(|(s, a)| json!({ "source": s, "files": a.files, "records": a.records })).collect::<Vec<_>>(),
        },
        "lost": r.lost.iter().map(|l| json!({ "path": l.path, "records": l.records, "why": l.why })).collect::<Vec<_>>(),
        "rewritten_bronze_files": r.repaired.bronze_files,
        "rewritten_other_files": r.repaired.appended_files,
        "rebuilt": r.repaired.rebuilt,
        "damaged": pairs(&r.repaired.damaged),
        "gone": pairs(&r.repaired.lost),
        "gold_days": r.gold_days,
        "gold_refused": pairs(&r.gold_refused),
        "replaced_packs": r.replaced_packs,
        "open_runs": r.runs.iter().map(|run| json!({ "id": run.id.to_string(), "stream": run.entity })).collect::<Vec<_>>(),
        "held_until": r.held_until.map(time),
        "next_backup": r.next_backup.map(|id| id.to_string()),
        "next": r.next_steps(),
    })
}
