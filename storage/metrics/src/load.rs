//! Loads a tenant's definitions from the catalog.
//!
//! Definitions depend only on pack contents, so tenants with the same packs share them.

use std::sync::{Arc, LazyLock};

use lakewright_catalog::keyspace::{PackPins, Packs};
use lakewright_catalog::levels::check_command;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, ErrorCode, Feature, TenantId, invalid};
use lakewright_storage::cache::Cache;
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::pack::{Pack, PackFault};

use crate::definitions::{Definitions, Fault, Model};
use crate::merge::{Source, merge};
use crate::parse::is_metrics_file;
use crate::table::TableFile;

/// The approximate memory budget of each cache.
const CACHE_BYTES: u64 = 32 << 20;
/// The approximate size of a definition without its SQL.
const ENTRY_BYTES: usize = 2048;

static SOURCES: LazyLock<Cache<String, Arc<Source>>> = LazyLock::new(|| Cache::new(CACHE_BYTES));
static MERGED: LazyLock<Cache<MergeKey, Arc<Definitions>>> =
    LazyLock::new(|| Cache::new(CACHE_BYTES));

/// The hashes of a tenant's packs.
type MergeKey = Vec<String>;
type File = (String, Vec<u8>);

/// Returns the definitions in a tenant's pinned packs.
pub fn for_tenant(view: &View<'_>, tenant: TenantId) -> Result<Arc<Definitions>> {
    let hashes: Vec<String> = view.scan::<PackPins>(&tenant)?.into_iter().map(|(_, h)| h).collect();
    of_versions(view, hashes)
}

/// Returns the definitions in stored pack versions, which are ordered by the names of their packs.
pub fn of_versions(view: &View<'_>, hashes: Vec<String>) -> Result<Arc<Definitions>> {
    if let Some(cached) = MERGED.get(&hashes) {
        return Ok(cached);
    }
    let mut merged = Definitions::default();
    for hash in &hashes {
        if has_metrics(&stored_files(view, hash)?) {
            merged = merge(&sources(view, &hashes)?);
            break;
        }
    }
    let weight = weight(&merged) + hashes.iter().map(String::len).sum::<usize>();
    let merged = Arc::new(merged);
    MERGED.force_put(hashes, Arc::clone(&merged), weight);
    Ok(merged)
}

/// Returns the tenant's definitions together with the model of a table.
pub fn with_table(
    view: &View<'_>,
    tenant: TenantId,
    name: &str,
    file: &TableFile,
) -> Result<Arc<Definitions>> {
    const UNNAMED: &str = "lakewright_table_model";
    let hashes: Vec<String> = view.scan::<PackPins>(&tenant)?.into_iter().map(|(_, h)| h).collect();
    let text = file.text(UNNAMED)?;
    let key = [hashes.clone(), vec![name.to_owned(), text.clone()]].concat();
    if let Some(cached) = MERGED.get(&key) {
        return Ok(cached);
    }
    let mut sources = sources(view, &hashes)?;
    sources.push(Arc::new(Source::of_file(&text)));
    let merged = merge(&sources);
    let Some(model) = merged.models.iter().find(|model| model.origin.pack.is_empty()) else {
        let fault = merged.faults.iter().find(|fault| fault.origin.pack.is_empty());
        let cause = fault.map(|fault| fault.message.replace(UNNAMED, name));
        return Err(invalid(cause.unwrap_or_default()).into());
    };
    let mut model = Model { name: name.to_owned(), ..Model::clone(model) };
    // The metrics of packs stay in the models that they have without this one.
    model.metrics.retain(|metric| metric.origin.pack.is_empty());
    let mut all = Definitions { models: vec![Arc::new(model)], ..Definitions::default() };
    let weight = weight(&all) + text.len();
    let defined = for_tenant(view, tenant)?;
    all = Definitions {
        models: [defined.models.clone(), all.models].concat(),
        ..Definitions::clone(&defined)
    };
    let all = Arc::new(all);
    MERGED.force_put(key, Arc::clone(&all), weight);
    Ok(all)
}

/// Returns the definitions that a tenant would have after pinning some packs.
pub fn with_packs(
    view: &View<'_>,
    tenant: TenantId,
    packs: &[&[File]],
) -> Result<Arc<Definitions>> {
    Ok(Arc::new(propose(view, tenant, packs)?.map(|(_, merged)| merged).unwrap_or_default()))
}

/// Returns the errors in a pack's definitions or, if there are none, the errors that pinning it
/// would cause in the tenant's other packs. Types and functions are checked by the planner.
/// The packs `beside` it are pinned at the same time.
pub fn check(
    view: &View<'_>,
    tenant: TenantId,
    files: &[File],
    beside: &[&[File]],
) -> Result<Vec<PackFault>> {
    let packs = [beside, &[files]].concat();
    let Some((source, merged)) = propose(view, tenant, &packs)? else { return Ok(Vec::new()) };
    let name = source.name.as_str();
    if source.parsed.needs_version_2() {
        check_command(Feature::Version2, &view.members()?)?;
    }
    let (pack_faults, others): (Vec<Fault>, Vec<Fault>) =
        merged.faults.into_iter().partition(|fault| fault.origin.pack == name);
    if !pack_faults.is_empty() || others.is_empty() {
        return Ok(pack_faults
            .into_iter()
            .map(|fault| fault.origin.fault(fault.message))
            .collect());
    }
    let before = for_tenant(view, tenant)?;
    let is_new = |fault: &&Fault| before.faults.iter().all(|f| f.origin.pack != fault.origin.pack);
    let describe = |fault: &Fault| PackFault {
        file: "entities.yaml".to_owned(),
        line: 0,
        message: format!("this version would break pack {}: {fault}", fault.origin.pack),
    };
    Ok(others.iter().filter(is_new).map(describe).collect())
}

/// Returns the last pack, parsed, and the merged definitions, unless no pack has any.
fn propose(
    view: &View<'_>,
    tenant: TenantId,
    packs: &[&[File]],
) -> Result<Option<(Arc<Source>, Definitions)>> {
    let adds_metrics = packs.iter().any(|files| has_metrics(files));
    if !adds_metrics && *for_tenant(view, tenant)? == Definitions::default() {
        return Ok(None);
    }
    let mut pins = view.scan::<PackPins>(&tenant)?;
    let mut proposed = Vec::new();
    for files in packs {
        let pack = Pack::parse(files)
            .map_err(|e| Error::new(ErrorCode::InvalidArgument, format!("the pack has {e}")))?;
        pins.retain(|((_, name), _)| name != pack.name());
        proposed.push(SOURCES.get(&pack.hash().to_owned()).unwrap_or_else(|| parse(&pack, files)));
    }
    let others: Vec<String> = pins.into_iter().map(|(_, hash)| hash).collect();
    let sources = [sources(view, &others)?, proposed].concat();
    let merged = merge(&sources);
    Ok(sources.last().map(|last| (Arc::clone(last), merged)))
}

fn has_metrics(files: &[File]) -> bool {
    files.iter().any(|(path, _)| is_metrics_file(path))
}

fn stored_files(view: &View<'_>, hash: &String) -> Result<Vec<File>> {
    let missing = || StorageError::corrupt("the catalog", format!("pinned pack {hash} is missing"));
    let pack = view.get::<Packs>(hash)?.ok_or_else(missing)?;
    Ok(pack.files.into_iter().map(|file| (file.path, file.content)).collect())
}

fn sources(view: &View<'_>, hashes: &[String]) -> Result<Vec<Arc<Source>>> {
    let source = |hash: &String| -> Result<Arc<Source>> {
        if let Some(cached) = SOURCES.get(hash) {
            return Ok(cached);
        }
        let files = stored_files(view, hash)?;
        let pack = Pack::parse(&files)
            .map_err(|e| StorageError::corrupt(format!("pack {hash}"), e.to_string()))?;
        Ok(parse(&pack, &files))
    };
    hashes.iter().map(source).collect()
}

fn parse(pack: &Pack, files: &[File]) -> Arc<Source> {
    let source = Arc::new(Source::new(pack, files));
    // A parsed file takes several times as much memory as its text.
    let weight = ENTRY_BYTES + 8 * files.iter().map(|(_, content)| content.len()).sum::<usize>();
    SOURCES.force_put(pack.hash().to_owned(), Arc::clone(&source), weight);
    source
}

fn weight(definitions: &Definitions) -> usize {
    let parts = definitions.metrics().flat_map(|(_, m)| [m.formula.parts(), m.missing.parts()]);
    let sql = parts.flatten().flat_map(|part| part.argument.iter().chain(&part.filter));
    let entries =
        definitions.models.len() + definitions.metrics().count() + definitions.faults.len();
    (1 + entries) * ENTRY_BYTES + sql.map(String::len).sum::<usize>()
}
