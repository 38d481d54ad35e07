//! Finds the pack versions that make a tenant match its files, and pins them.

mod rebuilds;
mod renamed_from;
mod tables;
mod uploads;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chrono::Datelike as _;
use lakewright_actors::packs::renames::Renaming;
use lakewright_actors::packs::tables::plan_renamed;
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, PinViews, Rename, RenamingPin};
use lakewright_catalog::reads::lake::renamed::Renamed;
use lakewright_marts::Candidate;
use lakewright_metrics::SAVED_PACK;
use lakewright_proto::{Error, Layer, boxed, invalid};
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::{
    ADAPTATION, Adaptation, Entity, FOLLOWED_RATES, KEY_REPAIRS, MARTS, Pack, RATES, RateSheet,
    SETTINGS,
};

use self::renamed_from::Stated;
use self::tables::StoredTables;
use super::entered;
use super::pack_files::{self, ENTITIES, FOLDER, Folder, defines_nothing, describe, exported};
use crate::configuration::change::{Change, Context};
use crate::configuration::files::Files;
use crate::configuration::renames::{Predecessors, Stored};
use crate::data::packs::{adapt, new_record};

/// The replacement of one pack.
pub(super) struct PackStep {
    pub change: Change,
    pub candidate: Arc<Candidate>,
    /// The earlier version, which has another name if the pack is renamed.
    pub replaces: Option<Arc<LoadedPack>>,
    /// The version that is pinned under the pack's name.
    displaced: Option<Arc<LoadedPack>>,
    renamings: Vec<Renaming>,
    /// The commands that rename the connectors of its tables' uploads.
    upload_renames: Vec<Command>,
    /// The requests for the rebuilds that the pins do not cause.
    rebuilds: Vec<Command>,
    is_pruned: bool,
}

/// Returns the pinned packs that are configuration. Those of seeds hold the rows of SQL tables.
fn configured(cx: Context<'_>) -> Result<Vec<Arc<LoadedPack>>, Error> {
    let views = cx.handler.base.views(cx.id())?;
    let mut packs = cx.handler.base.engine().packs(cx.id())?.to_vec();
    let seeds = views.seeds();
    packs.retain(|loaded| {
        let is_seed = matches!(loaded.pack.entities(), [only] if seeds.contains(only.table()));
        (loaded.pack.name() != PinViews::PACK || views.is_foreign) && !is_seed
    });
    Ok(packs)
}

pub(super) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    for loaded in configured(cx)? {
        let name = pack_files::folder_name(loaded.pack.name());
        for (path, text) in exported(&loaded)? {
            if name.is_empty()
                || path.split('/').any(|segment| segment.is_empty() || segment.starts_with('.'))
            {
                let pack = loaded.pack.name();
                return Err(invalid(format!("{path:?} of pack {pack:?} cannot be a file")));
            }
            files.put(format!("{FOLDER}/{name}/{path}"), text);
        }
    }
    Ok(())
}

fn parse(files: Vec<(String, Vec<u8>)>) -> Result<Arc<LoadedPack>, Error> {
    let pack = Pack::parse(&files).map_err(|faults| invalid(format!("the pack has {faults}")))?;
    Ok(LoadedPack::new(pack, files))
}

/// Returns the version that a folder declares, with what it inherits from the pinned one, or from
/// the `former` one that takes its name.
fn declared_version(
    cx: Context<'_>,
    folder: &Folder,
    former: Option<&Arc<LoadedPack>>,
) -> Result<Arc<LoadedPack>, Error> {
    let file = |(path, text): (&String, &String)| pb::PackFile {
        path: path.clone(),
        content: text.clone().into_bytes(),
    };
    let tenant = cx.id();
    let mut pack_files = Vec::from_iter(folder.iter().map(file));
    // Omitted settings return to their defaults, so the stored ones need not suit this version.
    let omits_settings = !folder.contains_key(SETTINGS);
    if omits_settings {
        pack_files.push(pb::PackFile { path: SETTINGS.to_owned(), content: b"{}".to_vec() });
    }
    let loaded = cx.handler.packs.pack_or_files(tenant, "", pack_files)?;
    loaded.pack.settings().require_known_currencies()?;
    let namesake = cx.handler.packs.pinned_version(tenant, loaded.pack.name())?;
    let mut files = loaded.files.clone();
    files.retain(|(path, _)| !omits_settings || path != SETTINGS);
    let Some(pinned) = former.cloned().or(namesake) else { return parse(files) };
    for file @ (path, _) in former.iter().flat_map(|former| &former.files) {
        let is_inherited = path == KEY_REPAIRS
            || [RATES, FOLLOWED_RATES].contains(&path.as_str()) && !folder.contains_key(RATES);
        if is_inherited && files.iter().all(|(listed_path, _)| listed_path != path) {
            files.push(file.clone());
        }
    }
    // Rates and saved metrics are entered by users.
    let is_kept = |path: &str| entered::is_kept(cx, pinned.pack.name(), path);
    files.retain(|(path, _)| {
        let is_inherited = [RATES, FOLLOWED_RATES].contains(&path.as_str());
        folder.contains_key(path) || !is_inherited || is_kept(path)
    });
    if pinned.pack.name() == SAVED_PACK {
        let mut saved = pinned.files.clone();
        saved.retain(|(path, _)| {
            files.iter().all(|(listed_path, _)| listed_path != path) && is_kept(path)
        });
        files.extend(saved);
    }
    keep_published_rates(&pinned, &mut files)?;
    parse(files)
}

/// Keeps the rates that following a currency has added since the files were written.
fn keep_published_rates(
    pinned: &LoadedPack,
    files: &mut Vec<(String, Vec<u8>)>,
) -> Result<(), Error> {
    let old = RateSheet::of(&pinned.files)?;
    let declared = RateSheet::of(files)?;
    let mut sheet = declared.clone();
    for code in declared.followed.intersection(&old.followed) {
        let months = declared.rates.get(code).into_iter().flatten();
        let months: BTreeSet<_> = months.map(|(day, _)| day.with_day(1)).collect();
        for (day, rate) in old.rates.get(code).into_iter().flatten() {
            if !months.contains(&day.with_day(1)) {
                sheet.rates.entry(code.clone()).or_default().insert(*day, *rate);
            }
        }
    }
    if sheet != declared {
        sheet.write(files)?;
    }
    Ok(())
}

/// Returns a version that defines nothing.
fn emptied(name: &str) -> Result<Arc<LoadedPack>, Error> {
    let files = [(ENTITIES, pack_files::head(name)), (MARTS, "marts: []\n".to_owned())];
    parse(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into())
}

/// Leaves out the tables of a built-in pack whose names the tenant's own packs will take first.
fn adapted(pack: &Arc<LoadedPack>, others: &[Arc<LoadedPack>]) -> Result<Arc<LoadedPack>, Error> {
    let custom_packs = others.iter().filter(|other| !other.has_builtin_name(BUILTIN));
    let mut taken = Vec::from_iter(custom_packs.flat_map(|other| other.pack.entities()));
    taken.retain(|entity| {
        let mut rivals =
            pack.pack.entities().iter().filter(|rival| rival.table() == entity.table());
        rivals.any(|rival| rival.name() != entity.name())
            && adapt::is_optional(&pack.pack, entity.table())
    });
    if taken.is_empty() || !pack.has_builtin_name(BUILTIN) {
        return Ok(Arc::clone(pack));
    }
    let mut files = pack.files.clone();
    let mut adaptation = Adaptation::read(&files).map_err(|e| invalid(e.to_string()))?;
    adaptation.omitted.extend(taken.iter().map(|entity| entity.table().to_owned()));
    files.retain(|(path, _)| path != ADAPTATION);
    files.push((ADAPTATION.to_owned(), adaptation.file()?));
    parse(files)
}

/// A declared pack, before it is compared with the tenant's tables.
struct Declared {
    pack: Arc<LoadedPack>,
    /// Its files, or none if the pack is pruned.
    folder: Option<Folder>,
    stated: Stated,
    /// The pinned pack that takes its name.
    former: Option<Arc<LoadedPack>>,
}

fn read_folders(
    cx: Context<'_>,
    pinned: &[Arc<LoadedPack>],
    folders: BTreeMap<String, Folder>,
) -> Result<BTreeMap<String, Declared>, Error> {
    let find = |name: &str| pinned.iter().find(|loaded| loaded.pack.name() == name);
    let mut all = BTreeMap::new();
    for (name, mut folder) in folders {
        let located = |e: Error| Error { message: format!("{FOLDER}/{name}: {}", e.message), ..e };
        let stated = renamed_from::take(&mut folder).map_err(located)?;
        let folder = pack_files::expand(&name, folder, find(&name).map(Arc::as_ref));
        let folder = folder.map_err(located)?;
        let pack = match find(&name).filter(|pinned| entered::is_pinned(cx, &folder, pinned)) {
            Some(pinned) => Arc::clone(pinned),
            None => declared_version(cx, &folder, None).map_err(located)?,
        };
        let pack_name = pack.pack.name().to_owned();
        let is_taken = pack_name == PinViews::PACK
            || cx.handler.packs.pinned_version(cx.id(), &pack_name)?.is_some();
        let declared = Declared { pack, folder: Some(folder), stated, former: None };
        if is_taken && find(&pack_name).is_none() {
            return Err(located(invalid(format!("the name {pack_name} is reserved"))));
        } else if all.insert(pack_name.clone(), declared).is_some() {
            return Err(located(invalid(format!("another folder also defines pack {pack_name}"))));
        }
    }
    Ok(all)
}

/// Finds the pinned packs that the files have under other names.
fn match_renamed(
    cx: Context<'_>,
    pinned: &[Arc<LoadedPack>],
    wanted: &mut BTreeMap<String, Declared>,
) -> Result<(), Error> {
    let is_new = |declared: &Declared| {
        let mut namesakes =
            pinned.iter().filter(|old| old.pack.name() == declared.pack.pack.name());
        namesakes.all(|old| defines_nothing(old)) && !declared.pack.has_builtin_name(BUILTIN)
    };
    let catalog = &cx.handler.base.services().catalog;
    let mut stored = Vec::new();
    for old in pinned.iter().filter(|old| !old.has_builtin_name(BUILTIN)) {
        let name = old.pack.name().to_owned();
        let former_names = catalog.view().former_names(cx.id(), Renamed::Pack(&name))?;
        let is_declared = wanted.contains_key(&name);
        if !(is_declared && defines_nothing(old)) {
            stored.push(Stored { object: Arc::clone(old), name, former_names, is_declared });
        }
    }
    let mut predecessors = Predecessors::new("pack", stored);
    for (name, declared) in wanted.iter_mut().filter(|(_, declared)| is_new(declared)) {
        // Files that omit a pack may use its former name for other tables.
        let is_reverted = |old: &Arc<LoadedPack>| cx.prunes || shares_stream(old, &declared.pack);
        let former = predecessors.claim(name, &declared.stated.pack, is_reverted)?.cloned();
        if let Some((former, folder)) = former.as_ref().zip(declared.folder.as_ref()) {
            declared.pack = declared_version(cx, folder, Some(former))?;
        }
        declared.former = former;
    }
    for (name, declared) in wanted.iter().filter(|(_, new)| is_new(new) && new.former.is_none()) {
        let entities = declared.pack.pack.entities();
        for old in predecessors.omitted() {
            let is_shared = |was: &&Entity| {
                entities.iter().any(|is| (is.name(), is.table()) == (was.name(), was.table()))
            };
            for entity in old.pack.entities().iter().filter(is_shared) {
                let table = catalog.view().table_by_name(cx.id(), Layer::Silver, entity.table())?;
                if table.is_some_and(|table| table.rows > 0) {
                    return Err(invalid(format!(
                        "pack {name} would take silver.{} from pack {old}, without its rates and \
                         key repairs; add `renamed_from: {old}` to its {ENTITIES}",
                        entity.table(),
                        old = old.pack.name()
                    )));
                }
            }
        }
    }
    Ok(())
}

fn shares_stream(old: &LoadedPack, new: &LoadedPack) -> bool {
    let mut streams = old.pack.entities().iter().flat_map(Entity::streams);
    streams.any(|stream| new.pack.entities_for(stream).next().is_some())
}

/// Returns the steps in the order of writing: pruned packs, the tenant's own, and built-in ones.
pub(super) fn plan(
    cx: Context<'_>,
    folders: BTreeMap<String, Folder>,
) -> Result<Vec<PackStep>, Error> {
    let pinned = configured(cx)?;
    let find = |name: &str| pinned.iter().find(|loaded| loaded.pack.name() == name);
    let mut wanted = read_folders(cx, &pinned, folders)?;
    match_renamed(cx, &pinned, &mut wanted)?;
    let folders = wanted.iter().filter_map(|(name, pack)| Some((name, pack.folder.as_ref()?)));
    entered::declare(cx, folders);
    let mut kept = Vec::new();
    for old in cx.handler.base.engine().packs(cx.id())?.iter() {
        let name = old.pack.name();
        let mut formers = wanted.values().filter_map(|declared| declared.former.as_ref());
        if wanted.contains_key(name) || formers.any(|former| former.pack.name() == name) {
            continue;
        }
        if find(name).is_some() && !defines_nothing(old) && entered::is_pack_pruned(cx, old) {
            let stated = Stated::default();
            let pruned = Declared { pack: emptied(name)?, folder: None, stated, former: None };
            wanted.insert(name.to_owned(), pruned);
        } else {
            kept.push(Arc::clone(old));
        }
    }
    let all = Vec::from_iter(wanted.values().map(|declared| Arc::clone(&declared.pack)));
    let entities = all.iter().chain(&kept).flat_map(|loaded| loaded.pack.entities());
    let mut tables = StoredTables::read(cx, &entities.map(Entity::table).collect())?;
    let mut steps = Vec::new();
    for (name, Declared { pack, folder, stated, former }) in wanted {
        let displaced = find(&name).cloned();
        let replaces = former.clone().or(displaced.clone());
        if replaces.as_ref().is_some_and(|old| Arc::ptr_eq(old, &pack)) {
            continue;
        }
        let old = replaces.as_deref().map(exported).transpose()?.unwrap_or_default();
        let new = exported(&pack)?;
        let change = Change::between("pack", &name, describe(&old, &new), describe(&new, &old));
        let Some(mut change) = change else { continue };
        cx.permit(Action::ManagePacks)?;
        let is_pruned = folder.is_none();
        if is_pruned {
            change.notes.push("its tables stay; `lakewright table delete` removes them".to_owned());
        }
        let former_name = former.map(|former| former.pack.name().to_owned());
        change.notes.extend(former_name.as_ref().map(|old| format!("pack {old} is renamed")));
        let pack = adapted(&pack, &all)?;
        let renamings = tables.renamings(&pack, &stated)?;
        let (specs, entities) =
            plan_renamed(cx.handler.base.services(), cx.id(), &pack.pack, &renamings)?;
        let candidate = Arc::new(Candidate { pack, tables: specs, entities, former_name });
        let upload_renames = uploads::renames(cx, &candidate)?;
        steps.push(PackStep {
            change,
            candidate,
            replaces,
            displaced,
            renamings,
            upload_renames,
            rebuilds: Vec::new(),
            is_pruned,
        });
    }
    tables.require_no_copies()?;
    steps.sort_by_key(|step| (!step.is_pruned, step.candidate.pack.has_builtin_name(BUILTIN)));
    rebuilds::request(cx, &mut steps)?;
    Ok(steps)
}

/// Fails if a changed pack gives an entity the table of another pack's entity.
pub(super) fn require_distinct_tables(
    all: &[Arc<LoadedPack>],
    steps: &[PackStep],
) -> Result<(), Error> {
    for pack in steps.iter().map(|step| &step.candidate.pack.pack) {
        for other in all.iter().map(|other| &other.pack) {
            for entity in pack.entities() {
                let mut rivals = other.entities().iter().filter(|e| e.table() == entity.table());
                if rivals.any(|rival| rival.name() != entity.name()) {
                    let first = pack.name();
                    let second = other.name();
                    let table = entity.table();
                    let message = format!("packs {first} and {second} both define silver.{table}");
                    return Err(invalid(message));
                }
            }
        }
    }
    Ok(())
}

impl PackStep {
    /// Returns the versions that the step proposes. A former name then defines nothing.
    pub fn candidates(&self, cx: Context<'_>) -> Result<Vec<Arc<Candidate>>, Error> {
        let mut all = Vec::new();
        if let Some(name) = &self.candidate.former_name {
            all.push(Candidate::new(cx.handler.base.services(), cx.id(), &emptied(name)?)?);
        }
        all.push(Arc::clone(&self.candidate));
        Ok(all)
    }

    /// Fails if a column's values do not fit its new type.
    #[boxed]
    pub async fn require_fit(&self, cx: Context<'_>) -> Result<(), Error> {
        for renaming in &self.renamings {
            tables::require_fit(cx, &self.candidate.pack, renaming).await?;
        }
        Ok(())
    }

    /// Returns the commands that pin the version, and those that follow from it.
    pub fn commands(&self, cx: Context<'_>) -> Vec<Command> {
        [self.pin(cx), self.upload_renames.clone(), self.rebuilds.clone()].concat()
    }

    fn pin(&self, cx: Context<'_>) -> Vec<Command> {
        let Candidate { pack, tables, entities, former_name } = &*self.candidate;
        let tenant = cx.id();
        let record = new_record(pack, tenant);
        let hash = record.hash.clone();
        let tables = tables.clone();
        let hash_of = |old: &Arc<LoadedPack>| old.pack.hash().to_owned();
        let displaced = self.displaced.as_ref().map(hash_of);
        let former = former_name.clone().zip(self.replaces.as_ref().map(hash_of));
        let renamed = Vec::from_iter(entities.iter().filter_map(|plan| plan.rename.clone()));
        if former.is_some() || !renamed.is_empty() {
            let pin = Box::new(RenamingPin { hash, displaced, former, renamed, tables });
            return vec![Command::PutPack(record), Command::Rename(tenant, Rename::InPack(pin))];
        }
        match displaced {
            Some(old) => vec![Command::ReplacePack(tenant, old, record, tables)],
            None => vec![Command::PutPack(record), Command::PinPack { tenant, hash, tables }],
        }
    }
}
