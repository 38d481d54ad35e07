//! Finds the declared resources that were changed by other means since their files were applied.
//!
//! A resource's *place* is its path in an export, with its name if the file has several. An
//! application records a digest of each place that its plan has found declared. The files themselves
//! are not kept, because a tap's settings can hold secrets.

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
use super::files::entries;
use super::{ConfigurationHandler, lock};
use crate::access::Caller;
use crate::base::Base;

/// The files that belong to one user, or that declare nothing.
const UNTRACKED: [&str; 2] = ["questions.yaml", "access/external.yaml"];
/// The file that names the version of a built-in pack.
const BUILTIN: &str = "builtin.yaml";
/// The files that are one resource.
const WHOLE: [&str; 2] = ["mail.yaml", "sso.yaml"];

/// Digests by the place of their resource.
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

/// Returns the place of a view.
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
            let earlier = digests.entry(format!("packs/{folder}")).or_default();
            *earlier = digest([earlier.as_str(), inside, content]);
        } else if relation_folder(&path).is_some() || WHOLE.contains(&path.as_str()) {
            digests.insert(path, digest([content.as_str()]));
        } else if !UNTRACKED.contains(&path.as_str()) {
            let document: Value = serde_yaml_ng::from_str(&content).unwrap_or_default();
            for (place, value) in entries(&path, &document) {
                digests.insert(place, digest([super::files::yaml(value)?.as_str()]));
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
    places: &BTreeSet<String>,
    has_changes: bool,
) -> Result<Option<AppliedConfiguration>, Error> {
    let mut resources = digests(export(handler, caller, client).await?)?;
    resources.retain(|name, _| places.contains(name));
    let old = applied(&handler.base, caller.tenant.id)?.unwrap_or_default();
    // Without pruning, other directories may hold the files that this one lacks.
    for (name, digest) in old.resources.iter().filter(|_| !request.prune) {
        let path = name.split(": ").next().unwrap_or_default();
        if !request.files.iter().any(|file| file.path == path) && !places.contains(name) {
            resources.insert(name.clone(), digest.clone());
        }
    }
    let source = source(request);
    let is_stored = !has_changes && old.source == source && old.resources == resources;
    Ok((!is_stored).then(|| AppliedConfiguration { source, resources, ..Default::default() }))
}

/// Records that the tenant matches the files of a request, which declare these places.
pub(super) async fn note(
    handler: &ConfigurationHandler,
    caller: &Caller,
    client: Client,
    request: &pb::ApplyConfigurationRequest,
    places: &BTreeSet<String>,
    has_changes: bool,
) -> Result<(), Error> {
    let catalog = &handler.base.services().catalog;
    if !catalog.supports(Feature::Version2)?
        || !has_changes && renewed(handler, caller, client, request, places, false).await?.is_none()
    {
        return Ok(());
    }
    // The lock keeps half of another application out of the record.
    let work = Box::pin(async {
        if let Some(record) = renewed(handler, caller, client, request, places, has_changes).await?
        {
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
