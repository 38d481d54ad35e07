//! `lakewright connector set-secret`. A secret is never an argument, which other users could see.

use std::collections::BTreeMap;
use std::io::{self, IsTerminal as _};

use lakewright_api::admin as api;
use lakewright_proto::{Error, invalid};

use super::login::read_hidden;
use crate::Context;
use crate::client::explain;

/// Returns the credentials that `keys` name, or else the only secret that the connector has.
fn select<'a>(
    connector: &'a api::Connector,
    keys: &[String],
) -> Result<Vec<&'a api::Credential>, Error> {
    let api::Connector { name, credentials, .. } = connector;
    if credentials.is_empty() {
        return Err(invalid(format!("connector {name} needs no credentials")));
    }
    let selected = if keys.is_empty() {
        let stored = Vec::from_iter(credentials.iter().filter(|of| of.secret && of.is_set));
        (stored.len() == 1).then_some(stored)
    } else {
        keys.iter().map(|key| credentials.iter().find(|of| of.key == *key)).collect()
    };
    // An unknown key is not quoted, because it may be the secret itself.
    selected.ok_or_else(|| {
        let keys = Vec::from_iter(credentials.iter().map(|of| of.key.as_str())).join(", ");
        invalid(format!("name the credentials to change; connector {name} takes {keys}"))
    })
}

/// Reads one line for each credential. A last one that can have several takes the rest of a pipe.
async fn read_values(credentials: &[&api::Credential]) -> Result<BTreeMap<String, String>, Error> {
    let mut values = BTreeMap::new();
    for (at, credential) in credentials.iter().enumerate() {
        let is_last = at + 1 == credentials.len();
        let value = if !credential.multiline {
            read_hidden(&credential.label).await?
        } else if is_last && !io::stdin().is_terminal() {
            io::read_to_string(io::stdin())
                .map_err(|e| invalid(format!("cannot read standard input: {e}")))?
        } else {
            let key = &credential.key;
            return Err(invalid(format!("{key} has several lines; name it last, and pipe it in")));
        };
        values.insert(credential.key.clone(), value);
    }
    Ok(values)
}

/// Changes credentials, and returns the connector.
pub(super) async fn run(
    ctx: &Context,
    name: &str,
    keys: &[String],
) -> Result<api::Connector, Error> {
    let mut admin = ctx.admin().await?;
    let request = api::GetConnectorRequest { tenant: ctx.tenant(), connector: name.to_owned() };
    let connector = admin.get_connector(request).await.map_err(|s| explain(&s))?.into_inner();
    let values = read_values(&select(&connector, keys)?).await?;
    let request = api::ChangeCredentialsRequest {
        tenant: ctx.tenant(),
        connector: connector.id,
        values,
        ..Default::default()
    };
    let changed = ctx.with_status("testing the credentials", admin.change_credentials(request));
    Ok(changed.await.map_err(|s| explain(&s))?.into_inner())
}
