//! `lakewright pack set` and `lakewright model enable`, which change the settings of packs.

use lakewright_api::admin::{ConfigurePackRequest, ConfigurePackResponse, PackSetting};
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::EMBEDDING_MODEL;
use serde_json::{Value, json};

use crate::Context;
use crate::client::explain;

async fn configure(
    ctx: &Context,
    pack: &str,
    assignments: &[String],
) -> Result<ConfigurePackResponse, Error> {
    let mut request =
        ConfigurePackRequest { tenant: ctx.tenant(), pack: pack.to_owned(), ..Default::default() };
    for text in assignments {
        let Some((name, value)) = text.split_once('=') else {
            return Err(invalid(format!("invalid setting {text:?}; use the form NAME=VALUE")));
        };
        request.settings.push(PackSetting {
            name: name.to_owned(),
            value: value.to_owned(),
            ..Default::default()
        });
    }
    let response = ctx.admin().await?.configure_pack(request).await;
    Ok(response.map_err(|status| explain(&status))?.into_inner())
}

pub(super) async fn set(ctx: &Context, pack: &str, assignments: &[String]) -> Result<(), Error> {
    let configured = configure(ctx, pack, assignments).await?;
    let row =
        |s: &PackSetting| json!({ "name": s.name, "value": s.value, "default": s.default_value });
    let rows: Vec<Value> = configured.settings.iter().map(row).collect();
    let columns = [("NAME", "name"), ("VALUE", "value"), ("DEFAULT", "default")];
    ctx.out.list(&rows, &columns, "the pack has no settings")
}

/// Gives an embedding model to the search indexes of the pinned built-in packs.
/// `ensure_model` stores it and returns its name. It runs only if a pack can use the model.
pub(crate) async fn enable_model(
    ctx: &Context,
    ensure_model: impl Future<Output = Result<String, Error>>,
) -> Result<(), Error> {
    let mut packs = Vec::new();
    for (name, _) in BUILTIN {
        match configure(ctx, name, &[]).await {
            Ok(configured) if configured.settings.iter().any(|s| s.name == EMBEDDING_MODEL) => {
                packs.push(*name)
            }
            Err(e) if e.code != ErrorCode::NotFound => return Err(e),
            _ => {}
        }
    }
    if packs.is_empty() {
        return Err(invalid(
            "no built-in pack with a search index is pinned; pin one first, as in `lakewright pack \
             load aws-partner --pin`",
        ));
    }
    let name = ensure_model.await?;
    for pack in &packs {
        configure(ctx, pack, &[format!("{EMBEDDING_MODEL}={name}")]).await?;
    }
    let text = format!(
        "the search indexes of {} use model {name}; system.indexes shows their progress",
        packs.join(" and ")
    );
    ctx.out.summary(&text, &json!({ "name": name, "packs": packs }))
}
