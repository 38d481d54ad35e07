//! Finds the declared resources that were changed by other means since their files were applied.
//!
//! An application records a digest of each such resource as an export shows it. The files
//! themselves are not kept, because a tap's settings can hold secrets.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, FleetCommand};
use lakewright_catalog::keyspace::AppliedConfigurations;
use lakewright_catalog::records::AppliedConfiguration;
use lakewright_proto::{Error, Feature, TenantId};
use lakewright_query::activity::Client;
use lakewright_storage::pack::{FOLLOWED_RATES, RATES, SETTINGS};
use serde_yaml_ng::Value;
use sha2::{Digest as _, Sha256};
use tonic::Request;

use super::change::configuring;
use super::files::Files;
use super::variables::Variables;
use super::{ConfigurationHandler, lock};
use crate::access::Caller;
use crate::base::Base;

/// The files that belong to one user, or that declare nothing.
const UNTRACKED: [&str; 2] = ["questions.yaml", "access/external.yaml"];
/// The file that names the version of a built-in pack.
const BUILTIN: &str = "builtin.yaml";
/// The files that are one resource.
const WHOLE: [&str; 2] = ["mail.yaml", "sso.yaml"];

/// Digests by the name of their resource.
type Digests = BTreeMap<String, String>;

fn digest<'a>(texts: impl IntoIterator<Item = &'a str>) -> String {
    let mut digest = Sha256::new();
    for text in texts {
        digest.update((text.len() as u64).to_le_bytes());
        digest.update(text);
    }
    hex::encode(&digest.finalize()[..12])
}

/// Identifies files and their variables.
pub(super) fn source(request: &pb::ApplyConfigurationRequest) -> String {
    let files = request.files.iter().flat_map(|file| [&file.path, &file.content]);
    let variables = request.variables.iter().flat_map(|(name, value)| [name, value]);
    digest(files.chain(variables).map(String::as_str))
}

/// Returns the name under which a pack is recorded.
pub(super) fn pack_name(pack: &str) -> String {
    format!("packs/{pack}")
}

/// Returns the name under which a view is recorded.
pub(super) fn view_name(view: &str) -> String {
    format!("sql/views/{view}.yaml")
}

/// Splits the path of a pack's file into the folder and the path within it.
fn in_pack(path: &str) -> Option<(&str, &str)> {
    path.strip_prefix("packs/")?.split_once('/')
}

/// Returns `views` for the path of a view, and likewise for other relations.
fn relation_folder(path: &str) -> Option<&str> {
    Some(path.strip_prefix("sql/")?.split_once('/')?.0)
}

/// Returns the resources of a file that maps or lists them.
fn entries(path: &str, document: Value) -> Vec<(String, Value)> {
    let pairs = match document {
        Value::Mapping(all) => Vec::from_iter(all),
        Value::Sequence(all) => all.into_iter().map(|name| (name, Value::Null)).collect(),
        _ => Vec::new(),
    };
    let named = |(key, value): (Value, Value)| {
        Some((format!("{path}: {}", key.as_str()?.to_lowercase()), value))
    };
    pairs.into_iter().filter_map(named).collect()
}

/// Returns the names of the resources that a request may declare.
fn declared(request: &pb::ApplyConfigurationRequest) -> Result<BTreeSet<String>, Error> {
    let variables = Variables(request.variables.clone().into_iter().collect());
    let mut files = Files::new(&request.files, variables)?;
    let mut names = BTreeSet::new();
    for path in request.files.iter().map(|file| file.path.as_str()) {
        let mut document = || files.take_yaml::<Value>(path).ok().flatten().unwrap_or_default();
        if let Some((folder, inside)) = in_pack(path) {
            let head = if inside == "entities.yaml" { document() } else { Value::Null };
            names.insert(pack_name(head["pack"].as_str().unwrap_or(folder)));
        } else if let Some(folder) = relation_folder(path) {
            let relation = document();
            let stem = path.rsplit('/').next().unwrap_or_default().trim_end_matches(".yaml");
            let name = relation["name"].as_str().unwrap_or(stem);
            names.insert(format!("sql/{folder}/{name}.yaml"));
            if let Some(schema) = relation["schema"].as_str() {
                names.insert(format!("sql/{folder}/{schema}.{name}.yaml"));
            }
        } else if WHOLE.contains(&path) {
            names.insert(path.to_owned());
        } else if !UNTRACKED.contains(&path) {
            names.extend(entries(path, document()).into_iter().map(|(name, _)| name));
        }
    }
    Ok(names)
}

/// Returns a tenant's files, whatever the caller may read. They must not reach the caller.
pub(super) async fn export(
    handler: &ConfigurationHandler,
    caller: &Caller,
    client: Client,
) -> Result<Vec<pb::ConfigurationFile>, Error> {
    let tenant = caller.tenant.id.to_string();
    let mut request = Request::new(pb::ExportConfigurationRequest { tenant });
    request.extensions_mut().insert(configuring(caller).principal);
    request.extensions_mut().insert(client);
    Ok(Box::pin(handler.export_configuration(request)).await?.files)
}

/// Returns the version of each exported pack, which a tenant's settings and rates do not affect.
pub(super) fn pack_versions(exported: &[pb::ConfigurationFile]) -> BTreeMap<String, String> {
    let mut versions = BTreeMap::<String, String>::new();
    for pb::ConfigurationFile { path, content } in exported {
        let Some((folder, inside)) = in_pack(path) else { continue };
        let version = versions.entry(folder.to_owned()).or_default();
        match inside {
            SETTINGS | RATES | FOLLOWED_RATES => {}
            BUILTIN => {
                let reference: Value = serde_yaml_ng::from_str(content).unwrap_or_default();
                reference["version"].as_str().unwrap_or_default().clone_into(version);
            }
            _ => *version = digest([version.as_str(), inside, content.as_str()])[..12].to_owned(),
        }
    }
    versions
}

/// Returns the digests of all exported resources.
fn digests(exported: Vec<pb::ConfigurationFile>) -> Result<Digests, Error> {
    let mut digests = Digests::new();
    for pb::ConfigurationFile { path, content } in exported {
        if let Some((folder, inside)) = in_pack(&path) {
            // Nodes add published rates, and a release replaces its built-in packs.
            let content = match inside {
                RATES | FOLLOWED_RATES => continue,
                BUILTIN => "",
                _ => content.as_str(),
            };
            let earlier = digests.entry(pack_name(folder)).or_default();
            *earlier = digest([earlier.as_str(), inside, content]);
        } else if relation_folder(&path).is_some() || WHOLE.contains(&path.as_str()) {
            digests.insert(path, digest([content.as_str()]));
        } else {
            let document = serde_yaml_ng::from_str(&content).unwrap_or_default();
            for (name, value) in entries(&path, document) {
                digests.insert(name, digest([super::files::yaml(&value)?.as_str()]));
            }
        }
    }
    Ok(digests)
}

pub(super) fn applied(
    base: &Base,
    tenant: TenantId,
) -> Result<Option<AppliedConfiguration>, Error> {
    Ok(base.services().catalog.view().get::<AppliedConfigurations>(&tenant)?)
}

/// Returns the record of files that the tenant matches, unless it is the stored one.
async fn renewed(
    handler: &ConfigurationHandler,
    caller: &Caller,
    client: Client,
    request: &pb::ApplyConfigurationRequest,
    has_changes: bool,
) -> Result<Option<AppliedConfiguration>, Error> {
    let names = declared(request)?;
    let mut resources = digests(export(handler, caller, client).await?)?;
    resources.retain(|name, _| names.contains(name));
    let old = applied(&handler.base, caller.tenant.id)?.unwrap_or_default();
    // Without pruning, other directories may hold the files that this one lacks.
    for (name, digest) in old.resources.iter().filter(|_| !request.prune) {
        let path = name.split(": ").next().unwrap_or_default();
        if !request.files.iter().any(|file| file.path == path) && !names.contains(name) {
            resources.insert(name.clone(), digest.clone());
        }
    }
    let source = source(request);
    let is_stored = !has_changes && old.source == source && old.resources == resources;
    Ok((!is_stored).then(|| AppliedConfiguration { source, resources, ..Default::default() }))
}

/// Records that the tenant matches the files of a request.
pub(super) async fn note(
    handler: &ConfigurationHandler,
    caller: &Caller,
    client: Client,
    request: &pb::ApplyConfigurationRequest,
    has_changes: bool,
) -> Result<(), Error> {
    let catalog = &handler.base.services().catalog;
    if !catalog.supports(Feature::Version2)?
        || !has_changes && renewed(handler, caller, client, request, false).await?.is_none()
    {
        return Ok(());
    }
    // The lock keeps half of another application out of the record.
    let work = Box::pin(async {
        if let Some(record) = renewed(handler, caller, client, request, has_changes).await? {
            let command = Command::Fleet(caller.tenant.id, FleetCommand::NoteApplied(record));
            handler.base.propose(&caller.principal, "", command).await?;
        }
        Ok::<_, Error>(())
    });
    Box::pin(lock::holding(catalog, caller.tenant.id, work)).await
}

/// Returns the names of the recorded resources that have changed or are gone.
pub(super) fn changed(
    applied: &AppliedConfiguration,
    exported: Vec<pb::ConfigurationFile>,
) -> Result<Vec<String>, Error> {
    let digests = digests(exported)?;
    let differing = applied.resources.iter().filter(|(name, old)| digests.get(*name) != Some(old));
    Ok(differing.map(|(name, _)| name.clone()).collect())
}
