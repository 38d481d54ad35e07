//! `lakewright erase`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{ArgGroup, Args, Subcommand, ValueEnum};
use lakewright_api::admin as api;
use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};

use crate::Context;
use crate::client::confirm::confirm;
use crate::client::explain;
use crate::output::{Format, derived};

const POLL: Duration = Duration::from_millis(200);
/// Maximum bytes of a certificate, which lists every rewritten file.
const MAX_CERTIFICATE: usize = 256 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum OtherRows {
    Keep,
    Erase,
}

#[derive(Clone, Debug, Args)]
#[command(group(ArgGroup::new("identifiers").args(["subjects", "mentions"]).required(true).multiple(true)))]
pub(crate) struct Person {
    /// An identifier of the person: VALUE, COLUMN=VALUE or TABLE.COLUMN=VALUE. It must equal a whole
    /// field. Repeat it for more identifiers.
    #[arg(long = "subject", value_name = "IDENTIFIER")]
    subjects: Vec<String>,
    /// Erase the records that contain these whole words, even in free text. Can be repeated.
    #[arg(long = "mention", value_name = "TEXT")]
    mentions: Vec<String>,
    /// What happens to rows that have an identifier but are not evidently about the person. By
    /// default, a column such as owner_email is cleared, and an unclear one refuses the request.
    #[arg(long, value_enum, value_name = "ACTION")]
    other_rows: Option<OtherRows>,
}

impl Person {
    fn erases_other_rows(&self) -> Option<bool> {
        self.other_rows.map(|choice| choice == OtherRows::Erase)
    }
}

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Show what an erasure would remove, without changing anything.
    Plan(Person),
    /// Permanently erase a person and suppress their future records.
    Run {
        #[command(flatten)]
        person: Person,
        /// Your reference for the certificate, such as a ticket number.
        #[arg(long)]
        reference: Option<String>,
        /// Do not ask for confirmation.
        #[arg(long)]
        yes: bool,
        /// Return once the request is recorded.
        #[arg(long)]
        no_wait: bool,
    },
    /// List erasures and their progress.
    List,
    /// Print the signed certificate of an erasure as JSON.
    Certificate {
        /// Erasure number.
        number: u32,
        /// Print the certificate of the repetition after the latest restore.
        #[arg(long)]
        latest: bool,
    },
    /// Print the public key that verifies the tenant's certificates.
    Key,
    /// Check the signature of a certificate.
    Verify {
        /// Certificate file.
        file: PathBuf,
        /// Public key in hexadecimal. With it, no node is needed. Defaults to the tenant's key.
        #[arg(long)]
        public_key: Option<String>,
    },
    /// Accept an erased person's records again, or cancel an erasure that has removed nothing.
    Lift {
        /// Erasure number.
        number: u32,
        /// Do not ask for confirmation.
        #[arg(long)]
        yes: bool,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Plan(person) => show_plan(ctx, &plan(ctx, person).await?),
        Cmd::Run { person, reference, yes, no_wait } => {
            if !yes {
                let plan = plan(ctx, person.clone()).await?;
                confirm_plan(ctx, &plan)?;
            }
            let request = api::StartSubjectErasureRequest {
                tenant,
                erase_other_rows: person.erases_other_rows(),
                subjects: person.subjects,
                mentions: person.mentions,
                reference: reference.unwrap_or_default(),
                ..Default::default()
            };
            let started = ctx.admin().await?.start_subject_erasure(request).await;
            let erasure = started.map_err(|s| explain(&s))?.into_inner();
            if no_wait {
                let text =
                    format!("started erasure {}; see `lakewright erase list`", erasure.number);
                return ctx.out.summary(&text, &derived::json(&erasure));
            }
            follow(ctx, erasure).await
        }
        Cmd::List => list(ctx).await,
        Cmd::Certificate { number, latest } => {
            ctx.out.bytes(certificate(ctx, number, latest).await?.as_bytes())
        }
        Cmd::Key => {
            let key = tenant_key(ctx).await?;
            ctx.out.summary(&key, &json!({ "algorithm": "Ed25519", "public_key": key }))
        }
        Cmd::Verify { file, public_key } => {
            let failed =
                |e| Error::new(ErrorCode::InvalidArgument, format!("{}: {e}", file.display()));
            let document = std::fs::read(&file).map_err(failed)?;
            let key = match public_key {
                Some(key) => key,
                None => tenant_key(ctx).await?,
            };
            let signed = lakewright_erasure::certificate::verify(&document, &key)?;
            let number = &signed["certificate"]["number"];
            ctx.out.summary(
                &format!("the certificate of erasure {number} is valid"),
                &json!({ "number": number, "valid": true }),
            )
        }
        Cmd::Lift { number, yes } => {
            if !yes {
                confirm(
                    "Sources can then deliver the person's old records again.",
                    "Lift the erasure?",
                )?;
            }
            let lifted = ctx
                .admin()
                .await?
                .lift_subject_erasure(api::SubjectErasureRequest {
                    tenant,
                    number,
                    ..Default::default()
                })
                .await;
            let erasure = lifted.map_err(|s| explain(&s))?.into_inner();
            ctx.out.summary(
                &format!("erasure {number} no longer suppresses records"),
                &derived::json(&erasure),
            )
        }
    }
}

fn confirm_plan(ctx: &Context, plan: &api::SubjectErasurePlan) -> Result<(), Error> {
    if !plan.refusal.is_empty() {
        return Err(Error::new(ErrorCode::Unmet, plan.refusal.as_str()));
    }
    show_remains(ctx, plan);
    let listed = |count: fn(&api::SubjectErasureTable) -> u64| {
        let tables = plan.tables.iter().filter(|table| count(table) > 0);
        let counts =
            Vec::from_iter(tables.map(|table| format!("{} in {}", count(table), table.table)));
        if counts.is_empty() { "none".to_owned() } else { counts.join(", ") }
    };
    let what = format!(
        "Rows to erase: {}. Rows that only lose a value: {}. This cannot be undone, and deleted \
         tables can no longer be undeleted.",
        listed(|table| table.rows),
        listed(|table| table.cleared)
    );
    confirm(&what, "Erase the subject?")
}

async fn plan(ctx: &Context, person: Person) -> Result<api::SubjectErasurePlan, Error> {
    let request = api::PlanSubjectErasureRequest {
        tenant: ctx.tenant(),
        erase_other_rows: person.erases_other_rows(),
        subjects: person.subjects,
        mentions: person.mentions,
    };
    let mut admin = ctx.admin().await?;
    let plan = ctx.with_status("scanning all tables", admin.plan_subject_erasure(request)).await;
    Ok(plan.map_err(|s| explain(&s))?.into_inner())
}

fn show_plan(ctx: &Context, plan: &api::SubjectErasurePlan) -> Result<(), Error> {
    if matches!(ctx.out.format(), Format::Json) {
        return ctx.out.json(&derived::json(plan));
    }
    let columns = [
        ("TABLE", "table"),
        ("ROWS", "rows"),
        ("CLEARED", "cleared"),
        ("FILES", "files"),
        ("MENTIONS KEPT", "mentions"),
    ];
    ctx.out.list(&derived::rows(&plan.tables), &columns, "no stored row matches the subject")?;
    if plan.tables.iter().any(|table| table.mentions > 0) {
        ctx.out.remark("other records mention the subject; use --mention to erase them too");
    }
    show_remains(ctx, plan);
    if !plan.refusal.is_empty() {
        ctx.out.remark(&plan.refusal);
    }
    for hold in &plan.holds {
        ctx.out.remark(&format!("legal hold {hold} prevents this erasure"));
    }
    Ok(())
}

fn show_match(ctx: &Context, table: &str, column: &str, rows: u64) {
    let rows = if rows == 1 { "1 row has".to_owned() } else { format!("{rows} rows have") };
    ctx.out.remark(&format!("kept in {table}: {rows} one of the subject's values in {column}"));
}

/// Lists what the user must judge, and the catalog records that change.
fn show_remains(ctx: &Context, plan: &api::SubjectErasurePlan) {
    for table in
        plan.tables.iter().filter(|table| table.rows + table.cleared == 0 && table.files > 0)
    {
        ctx.out.remark(&format!(
            "{} loses any rows that were computed from the subject's",
            table.table
        ));
    }
    for matched in &plan.matches {
        show_match(ctx, &matched.table, &matched.column, matched.rows);
    }
    if !plan.matches.is_empty() {
        ctx.out.remark("if those rows are the subject's, add an identifier that they have");
    }
    if !plan.untraced_tables.is_empty() {
        let tables = plan.untraced_tables.join(", ");
        ctx.out.remark(&format!("values that come from the subject's may remain in {tables}"));
    }
    for api::SubjectErasureRecords { kind, cleared, kept, definitions } in &plan.catalog_records {
        if *cleared > 0 {
            ctx.out.remark(&format!("catalog records to clear or delete: {cleared} in {kind}"));
        }
        if *kept > 0 {
            let sql = match definitions.is_empty() {
                true => String::new(),
                false => format!(", with the SQL of {}", definitions.join(", ")),
            };
            ctx.out
                .remark(&format!("catalog records that keep an identifier: {kept} in {kind}{sql}"));
        }
    }
}

async fn follow(ctx: &Context, mut erasure: api::SubjectErasure) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let number = erasure.number;
    let mut shown = String::new();
    ctx.out.hint(&format!("started erasure {number}; it continues if you stop waiting"));
    while erasure.completed_at.is_none() {
        if !erasure.suppressed {
            return Err(Error::new(
                ErrorCode::Cancelled,
                format!("erasure {number} was cancelled"),
            ));
        }
        if !erasure.waiting_for.is_empty() && erasure.waiting_for != shown {
            shown.clone_from(&erasure.waiting_for);
            ctx.out.remark(&format!("waiting: {shown}"));
        }
        tokio::time::sleep(POLL).await;
        let request =
            api::SubjectErasureRequest { tenant: ctx.tenant(), number, ..Default::default() };
        erasure = admin.get_subject_erasure(request).await.map_err(|s| explain(&s))?.into_inner();
    }
    let signed: Value =
        serde_json::from_str(&certificate(ctx, number, true).await?).unwrap_or_default();
    let content = &signed["certificate"];
    for exception in content["exceptions"].as_array().into_iter().flatten() {
        ctx.out.remark(&format!("exception: {}", exception["reason"].as_str().unwrap_or_default()));
    }
    for matched in content["matches"].as_array().into_iter().flatten() {
        let name = |member: &str| matched[member].as_str().unwrap_or_default();
        show_match(
            ctx,
            name("table"),
            name("column"),
            matched["rows"].as_u64().unwrap_or_default(),
        );
    }
    let text = format!(
        "erasure {number} rewrote {} files, and the rescan found none of the subject's rows; print \
         the certificate with `lakewright erase certificate {number}`",
        content["files"].as_array().map_or(0, Vec::len)
    );
    ctx.out.summary(&text, &derived::json(&erasure))
}

async fn certificate(ctx: &Context, number: u32, latest: bool) -> Result<String, Error> {
    let mut admin = ctx.admin().await?.max_decoding_message_size(MAX_CERTIFICATE);
    let request = api::GetErasureCertificateRequest { tenant: ctx.tenant(), number, latest };
    Ok(admin.get_erasure_certificate(request).await.map_err(|s| explain(&s))?.into_inner().json)
}

async fn page(ctx: &Context, after: u32) -> Result<api::ListSubjectErasuresResponse, Error> {
    let request =
        api::ListSubjectErasuresRequest { tenant: ctx.tenant(), after, ..Default::default() };
    Ok(ctx
        .admin()
        .await?
        .list_subject_erasures(request)
        .await
        .map_err(|s| explain(&s))?
        .into_inner())
}

async fn tenant_key(ctx: &Context) -> Result<String, Error> {
    let key = Some(page(ctx, 0).await?.public_key).filter(|key| !key.is_empty());
    key.ok_or_else(|| {
        Error::new(ErrorCode::NotFound, "the tenant has no key before its first erasure")
    })
}

async fn list(ctx: &Context) -> Result<(), Error> {
    let mut rows = Vec::new();
    let mut after = Some(0);
    while let Some(number) = after {
        let erasures = page(ctx, number).await?.erasures;
        after = erasures.last().map(|erasure| erasure.number);
        rows.extend(erasures.iter().map(derived::json));
    }
    let columns = [
        ("NUMBER", "number"),
        ("STATUS", "status"),
        ("SUPPRESSED", "suppressed"),
        ("REFERENCE", "reference"),
        ("REQUESTED", "requested_at"),
        ("WAITING FOR", "waiting_for"),
    ];
    ctx.out.list(&rows, &columns, "no erasures")
}
