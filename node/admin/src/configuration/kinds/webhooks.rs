//! Webhooks. A URL with more than a host is exported as a secret, because its path often is one.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Webhooks;
use lakewright_catalog::records::{Webhook, WebhookFormat};
use lakewright_proto::{Error, invalid};
use lakewright_server::auth::Action;
use reqwest::Url;
use serde::{Deserialize, Serialize};

use super::is_default;
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::configuration::secrets::{NOT_A_VALUE, Reference};
use crate::tenancy::watches;

const FILE: &str = "webhooks.yaml";
const KIND: &str = "webhook";
const WRITES: Action = Action::ManageWebhooks;

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Format {
    #[default]
    Alerts,
    Slack,
    Teams,
    Openlineage,
}

#[derive(Serialize, Deserialize)]
#[serde(untagged, expecting = "a URL, or {from_secret: NAME}")]
enum Address {
    Plain(String),
    Secret(Reference),
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Hook {
    url: Address,
    #[serde(default)]
    format: Format,
    /// Empty for all alerts.
    #[serde(default, skip_serializing_if = "is_default")]
    kinds: BTreeSet<String>,
    /// If it is omitted, the stored one is kept.
    #[serde(default, skip_serializing_if = "is_default")]
    signing_secret: Option<Reference>,
    #[serde(default, skip_serializing_if = "is_default")]
    api_key: Option<Reference>,
}

/// A webhook with its secrets.
struct Resolved {
    url: String,
    format: Format,
    kinds: BTreeSet<String>,
    /// The signing secret or API key, or empty.
    secret: String,
}

impl Resolved {
    fn describe(&self, name: &str) -> Hook {
        let reference = |field| Reference::named(&[KIND, name, field]);
        let is_origin =
            |url: Url| url.as_str() == format!("{}/", url.origin().ascii_serialization());
        let is_chat = matches!(self.format, Format::Slack | Format::Teams);
        let has_key = self.format == Format::Openlineage && !self.secret.is_empty();
        Hook {
            url: match !is_chat && self.url.parse().is_ok_and(is_origin) {
                true => Address::Plain(self.url.clone()),
                false => Address::Secret(reference("url")),
            },
            format: self.format,
            kinds: self.kinds.clone(),
            signing_secret: (self.format == Format::Alerts).then(|| reference("signing_secret")),
            api_key: has_key.then(|| reference("api_key")),
        }
    }
}

/// Returns a URL in the form in which it is stored.
fn normalized(url: String) -> String {
    url.parse::<Url>().map_or(url, String::from)
}

fn open(cx: Context<'_>, webhook: Webhook) -> Result<Resolved, Error> {
    let secret = cx.handler.base.services().secrets.open_webhook(
        webhook.tenant_id,
        &webhook.name,
        &webhook.secret,
    )?;
    let (format, url, secret) = match webhook.format {
        WebhookFormat::Alerts => (Format::Alerts, webhook.url, secret),
        WebhookFormat::OpenLineage => (Format::Openlineage, webhook.url, secret),
        WebhookFormat::Slack => (Format::Slack, secret, String::new()),
        WebhookFormat::Teams => (Format::Teams, secret, String::new()),
    };
    Ok(Resolved {
        url: normalized(url),
        format,
        kinds: webhook.kinds.into_iter().collect(),
        secret,
    })
}

fn read(cx: Context<'_>) -> Result<BTreeMap<String, Resolved>, Error> {
    let all = cx.handler.base.services().catalog.view().scan::<Webhooks>(&cx.id())?;
    all.into_iter().map(|((_, name), webhook)| Ok((name, open(cx, webhook)?))).collect()
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    // A system administrator sees only the hosts.
    cx.permit(Action::ReadAlerts).or_else(|_| cx.permit(Action::ManageUsers))?;
    let mut all = BTreeMap::new();
    let mut used = BTreeSet::new();
    for (name, resolved) in read(cx)? {
        let mut hook = resolved.describe(&name);
        if let Address::Secret(url) = hook.url {
            hook.url = Address::Secret(url.unique(&mut used));
        }
        hook.signing_secret = hook.signing_secret.map(|reference| reference.unique(&mut used));
        hook.api_key = hook.api_key.map(|reference| reference.unique(&mut used));
        all.insert(name, hook);
    }
    files.put_yaml(FILE, &all)
}

/// Returns the names of the webhooks that will accept watches.
pub(crate) fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    steps: &mut Steps<'a>,
) -> Result<BTreeSet<String>, Error> {
    let mut all = read(cx)?;
    let declared = cx.declared::<Hook>(files, FILE)?;
    if let Some(declared) = declared {
        cx.permit(Action::ReadAlerts).or_else(|_| cx.permit(Action::ManageUsers))?;
        cx.declare(KIND, WRITES, declared.keys());
        // Deleting comes first, so that a tenant at its limit can replace a webhook.
        let is_pruned = |name: &String| !declared.contains_key(name) && cx.is_pruned(KIND, name);
        for (name, old) in all.extract_if(.., |name, _| is_pruned(name)) {
            cx.permit(WRITES)?;
            let change = Change::of(KIND, &name, [Some(&old.describe(&name)), None], Vec::new())?;
            let r = pb::DeleteWebhookRequest {
                tenant: cx.tenant(),
                name: name.clone(),
                ..Default::default()
            };
            steps.add(Phase::After, change, cx.handler.webhooks.delete_webhook(cx.request(r)));
            steps.rehearse(Command::DeleteWebhook { tenant: cx.id(), name });
        }
        for (name, hook) in declared {
            let old = all.get(&name);
            let fault = |e| within(&format!("{KIND} {name}"), e);
            let new = resolve(cx, hook, old).map_err(fault)?;
            plan_one(cx, &name, old, &new, steps).map_err(fault)?;
            all.insert(name, new);
        }
    }
    all.retain(|_, webhook| {
        webhook.format != Format::Openlineage && webhook.kinds.contains(watches::KIND)
    });
    Ok(all.into_keys().collect())
}

fn resolve(cx: Context<'_>, hook: Hook, old: Option<&Resolved>) -> Result<Resolved, Error> {
    let Hook { url, format, kinds, signing_secret, api_key } = hook;
    let url = normalized(match url {
        Address::Secret(reference) => {
            // The URL of a chat is encrypted, and another format would show it.
            let kept = old.filter(|old| old.format == format);
            reference.value(cx, WRITES, kept.map(|old| old.url.as_str()))?
        }
        Address::Plain(_) if matches!(format, Format::Slack | Format::Teams) => {
            return Err(invalid(format!("url: {NOT_A_VALUE}")));
        }
        Address::Plain(url) => url,
    });
    let same = old.filter(|old| old.format == format && !old.secret.is_empty());
    // Unlike a signing secret, an API key is sent, so it never goes to another address.
    let kept = same
        .filter(|old| format == Format::Alerts || old.url == url)
        .map(|old| old.secret.as_str());
    let secret = match (format, signing_secret, api_key) {
        (Format::Alerts, Some(reference), None) | (Format::Openlineage, None, Some(reference)) => {
            reference.value(cx, WRITES, kept)?
        }
        (Format::Alerts, None, None) if old.is_some() && kept.is_none() => {
            return Err(invalid("the format alerts needs a signing_secret"));
        }
        (Format::Alerts, None, None) => kept.unwrap_or_default().to_owned(),
        (_, None, None) => String::new(),
        _ => {
            return Err(invalid("signing_secret needs the format alerts, and api_key openlineage"));
        }
    };
    Ok(Resolved { url, format, kinds, secret })
}

fn plan_one<'a>(
    cx: Context<'a>,
    name: &str,
    old: Option<&Resolved>,
    new: &Resolved,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let before = old.map(|old| old.describe(name));
    let after = new.describe(name);
    let mut notes = Vec::new();
    if let Some(old) = old {
        let is_hidden = matches!(after.url, Address::Secret(_));
        notes.extend((is_hidden && old.url != new.url).then(|| "url changes".to_owned()));
        notes.extend((old.secret != new.secret).then(|| "its secret changes".to_owned()));
    } else if new.format == Format::Alerts && new.secret.is_empty() {
        notes.push("its signing secret is random, so the receiver cannot verify it".to_owned());
    }
    let Some(change) = Change::of(KIND, name, [before.as_ref(), Some(&after)], notes)? else {
        return Ok(());
    };
    cx.permit(WRITES)?;
    let format = match new.format {
        Format::Alerts => pb::WebhookFormat::Alerts,
        Format::Slack => pb::WebhookFormat::Slack,
        Format::Teams => pb::WebhookFormat::Teams,
        Format::Openlineage => pb::WebhookFormat::Openlineage,
    };
    let secret_of = |format| (new.format == format).then(|| new.secret.clone());
    let api_key = secret_of(Format::Openlineage);
    let signing_secret = secret_of(Format::Alerts);
    let r = pb::CreateWebhookRequest {
        tenant: cx.tenant(),
        name: name.to_owned(),
        url: new.url.clone(),
        kinds: new.kinds.iter().cloned().collect(),
        format: format.into(),
        api_key: api_key.clone().unwrap_or_default(),
        signing_secret: signing_secret.clone().unwrap_or_default(),
        ..Default::default()
    };
    let stored_kinds = Vec::from_iter(old.iter().flat_map(|old| old.kinds.iter().cloned()));
    cx.handler.webhooks.check_webhook(&cx.caller.tenant, &r, &stored_kinds)?;
    if old.is_none() {
        steps.add(Phase::After, change, cx.handler.webhooks.create_webhook(cx.request(r)));
        steps.rehearse(Command::CreateWebhook(Webhook::named(cx.id(), name)));
        return Ok(());
    }
    let r = pb::UpdateWebhookRequest {
        tenant: r.tenant,
        name: r.name,
        url: Some(r.url),
        all_kinds: r.kinds.is_empty(),
        kinds: r.kinds,
        format: Some(r.format),
        api_key,
        signing_secret,
        ..Default::default()
    };
    steps.add(Phase::After, change, cx.handler.webhooks.update_webhook(cx.request(r)));
    Ok(())
}
