//! Sinks. One that changes is created again, and its store keeps the rows.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Sinks;
use lakewright_catalog::records::{Sink, SinkKind};
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::auth::Action;
use serde::{Deserialize, Serialize};

use super::is_default;
use crate::access::not_found;
use crate::call_log::{Access, origin};
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::configuration::secrets::{self, Reference};
use crate::data::sinks::record;

const FILE: &str = "sinks.yaml";
const KIND: &str = "sink";

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Store {
    Pgvector,
    Opensearch,
    Pinecone,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Target {
    index: String,
    kind: Store,
    url: String,
    #[serde(default)]
    target: String,
    #[serde(default, skip_serializing_if = "is_default")]
    secret: Option<Reference>,
}

fn describe(sink: &Sink, has_secret: bool) -> Target {
    let kind = match sink.kind {
        SinkKind::Pgvector => Store::Pgvector,
        SinkKind::OpenSearch => Store::Opensearch,
        SinkKind::Pinecone => Store::Pinecone,
    };
    let secret = has_secret.then(|| Reference::named(&[KIND, &sink.name]));
    Target {
        index: sink.index.clone(),
        kind,
        url: sink.url.clone(),
        target: sink.target.clone(),
        secret,
    }
}

/// A stored sink.
struct Stored {
    shown: Target,
    secret: Option<String>,
}

fn read(cx: Context<'_>) -> Result<BTreeMap<String, Stored>, Error> {
    cx.permit(Action::ReadConnectors)?;
    let sinks = cx.handler.base.services().catalog.view().scan::<Sinks>(&cx.id())?;
    let mut all = BTreeMap::new();
    for ((_, name), sink) in sinks {
        let secret = secrets::stored(cx, sink.id, Sink::SECRET)?.map(|secret| secret.text);
        all.insert(name, Stored { shown: describe(&sink, secret.is_some()), secret });
    }
    Ok(all)
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    let mut all = BTreeMap::new();
    let mut used = BTreeSet::new();
    for (name, Stored { mut shown, .. }) in read(cx)? {
        shown.secret = shown.secret.map(|reference| reference.unique(&mut used));
        all.insert(name, shown);
    }
    files.put_yaml(FILE, &all)
}

async fn delete(cx: Context<'_>, name: String) -> Result<(), Error> {
    let r = pb::DeleteSinkRequest { tenant: cx.tenant(), name, ..Default::default() };
    cx.handler.sinks.delete_sink(cx.request(r)).await.map(drop)
}

/// `indexes` are the search indexes that will have vectors.
pub(crate) async fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    indexes: &[String],
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let Some(declared) = cx.declared::<Target>(files, FILE)? else { return Ok(()) };
    let mut stored = read(cx)?;
    cx.declare(KIND, Action::ManageConnectors, declared.keys());
    for (name, new) in declared {
        let planned = plan_one(cx, &name, stored.remove(&name), new, indexes, steps).await;
        planned.map_err(|e| within(&format!("{KIND} {name}"), e))?;
    }
    for (name, old) in cx.pruned(KIND, stored) {
        cx.permit(Action::ManageConnectors)?;
        let notes = vec!["its rows remain in the vector store".to_owned()];
        let change = Change::of(KIND, &name, [Some(&old.shown), None], notes)?;
        // It must not send what the new definitions add to its index.
        steps.add(Phase::Before, change, delete(cx, name.clone()));
        steps.rehearse(Command::DeleteSink(cx.id(), name));
    }
    Ok(())
}

async fn plan_one<'a>(
    cx: Context<'a>,
    name: &str,
    old: Option<Stored>,
    new: Target,
    indexes: &[String],
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    // A stored secret must never be sent to another address.
    let kept = old.as_ref().filter(|old| old.shown.kind == new.kind && old.shown.url == new.url);
    let kept = kept.and_then(|old| old.secret.as_deref());
    let secret = new
        .secret
        .map(|reference| reference.value(cx, Action::ManageConnectors, kept))
        .transpose()?;
    let is_rotated = kept.is_some() && secret.is_some() && kept != secret.as_deref();
    let kind = match new.kind {
        Store::Pgvector => pb::SinkKind::Pgvector,
        Store::Opensearch => pb::SinkKind::Opensearch,
        Store::Pinecone => pb::SinkKind::Pinecone,
    };
    let r = pb::CreateSinkRequest {
        tenant: cx.tenant(),
        name: name.to_owned(),
        index: new.index,
        kind: kind.into(),
        url: new.url,
        target: new.target,
        secret: secret.unwrap_or_default(),
        ..Default::default()
    };
    let sink = record(cx.id(), &r)?;
    let before = old.map(|stored| stored.shown);
    let after = describe(&sink, !r.secret.is_empty());
    let notes = Vec::from_iter(is_rotated.then(|| "secret changes".to_owned()));
    let Some(change) = Change::of(KIND, name, [before.as_ref(), Some(&after)], notes)? else {
        return Ok(());
    };
    cx.permit(Action::ManageConnectors).and(cx.permit(Action::QueryData))?;
    if !indexes.contains(&sink.index) {
        return Err(not_found(format_args!("a search index {:?} with a model", sink.index)));
    }
    lakewright_sinks::check_store(cx.handler.base.services(), &sink, &r.secret).await?;
    let is_replaced = before.is_some();
    let created = (!is_replaced).then(|| Command::CreateSink(sink.clone(), None));
    steps.add(Phase::After, change, async move {
        if is_replaced {
            delete(cx, sink.name).await?;
        }
        // A sink exports data, so its creation is logged like the call.
        let request = cx.request(r);
        let by = origin(&request);
        let created = cx.handler.sinks.create_sink(request).await;
        if let Some(by) = &by {
            cx.handler
                .base
                .record(by, "create_sink", Access::Export, created.as_ref().err().cloned())
                .await;
        }
        let created = cx.handler.base.respond(by.as_ref(), "create_sink", created);
        created.map_err(|s| Error::new(ErrorCode::from_grpc(s.code()), s.message()))
    });
    if let Some(command) = created {
        steps.rehearse(command);
    }
    Ok(())
}
