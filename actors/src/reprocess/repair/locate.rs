//! Finds what uses an object, and whether its contents can be derived again.

use lakewright_catalog::archive;
use lakewright_catalog::keyspace::{
    ArchiveFiles, DeletionVectors, Files, GoldBuilds, IndexRuns, Manifests,
};
use lakewright_catalog::reads::lake::damage::publication_of;
use lakewright_catalog::records::{Contents, Damage, FileEntry, FileRange, RecordSet, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, FileId, Layer, TenantId, boxed};
use lakewright_storage::damage::{Fault, ObjectKind, check, lost_subject};
use lakewright_storage::integrity::sidecar;
use lakewright_storage::paths::{Key, manifest_root};

use super::implied;
use crate::services::Services;

/// What is known about an intact object.
enum Expected {
    Size(u64),
    Crc(u32),
    /// It exists.
    Present,
    /// The catalog does not list it, so it may have been deleted.
    Optional,
}

/// An object that is in use.
pub(super) struct Located {
    /// The record that it gets if it is damaged.
    pub damage: Damage,
    expected: Expected,
}

impl Located {
    /// Reads the whole object from the store.
    #[boxed]
    pub async fn fault(&self, services: &Services) -> Result<Option<Fault>, Error> {
        let store = &services.store;
        let path = self.damage.path.as_str();
        Ok(match self.expected {
            Expected::Size(size) => check(store, path, Some(size)).await?,
            Expected::Present => check(store, path, None).await?,
            Expected::Optional => match (check(store, path, None).await?, sidecar::key_of(path)) {
                // A deletion also removes the object's checksums.
                (Some(Fault::Missing), Some(key)) => {
                    lost_subject(store, &key).await?.map(|_| Fault::Missing)
                }
                (Some(Fault::Missing), None) => {
                    implied::includes(services, self.damage.tenant, path)
                        .await?
                        .then_some(Fault::Missing)
                }
                (fault, _) => fault,
            },
            Expected::Crc(crc) => match check(store, path, None).await? {
                None if crc32fast::hash(&store.get(path).await?) != crc => {
                    Some(Fault::Damaged("its checksum does not match the catalog".to_owned()))
                }
                fault => fault,
            },
        })
    }
}

pub(super) fn is_iceberg(kind: ObjectKind) -> bool {
    use ObjectKind::{IcebergData, IcebergHint, IcebergManifest, IcebergMetadata};
    matches!(kind, IcebergMetadata | IcebergManifest | IcebergData | IcebergHint)
}

fn underivable(what: &str) -> Option<String> {
    Some(format!("it held {what}, which cannot be derived; put the file back from a copy"))
}

/// Returns `None` if nothing current uses the object.
#[boxed]
pub(super) async fn locate(services: &Services, path: &str) -> Result<Option<Located>, Error> {
    let Some(kind) = ObjectKind::of(path) else { return Ok(None) };
    let owner =
        path.split('/').find_map(|part| part.strip_prefix("tenant_id=")?.parse::<TenantId>().ok());
    let mut damage = Damage {
        tenant: owner.unwrap_or(services.cluster.system_tenant),
        table: Damage::NO_TABLE,
        path: path.to_owned(),
        contents: Contents::Original,
        fault: String::new(),
        found_at: 0,
        failures: 0,
        loss: None,
        is_accepted: false,
        is_unindexed: false,
        unmerged: Vec::new(),
    };
    let expected = match path.parse::<Key>().ok().filter(|key| key.tenant().is_some()) {
        Some(key) => in_tables(services, key.file(), &mut damage).await?,
        None => outside_tables(&services.catalog.view(), kind, &mut damage)?,
    };
    Ok(expected.map(|expected| Located { damage, expected }))
}

fn outside_tables(
    view: &View<'_>,
    kind: ObjectKind,
    damage: &mut Damage,
) -> Result<Option<Expected>, Error> {
    Ok(match kind {
        _ if is_iceberg(kind) => {
            let publication = publication_of(view, damage.tenant, &damage.path)?;
            publication.filter(|of| of.announced.is_some()).map(|of| {
                damage.table = of.table;
                damage.contents = Contents::Publication;
                Expected::Present
            })
        }
        ObjectKind::Archive => {
            let mut files = view.all::<ArchiveFiles>()?.into_iter();
            files.find(|(_, file)| archive::path(file.id) == damage.path).map(|(last, file)| {
                damage.contents = Contents::Archive(last);
                damage.loss = underivable("the history of older runs, commits or operations");
                Expected::Crc(file.crc)
            })
        }
        // They are overwritten or deleted all the time, or checked before anything else.
        ObjectKind::Temporary
        | ObjectKind::Scrub
        | ObjectKind::Node
        | ObjectKind::JournalHead
        | ObjectKind::ClusterMarker => None,
        _ => {
            damage.loss = underivable(&format!("data of the kind {}", kind.name()));
            Some(Expected::Optional)
        }
    })
}

async fn in_tables(
    services: &Services,
    id: FileId,
    damage: &mut Damage,
) -> Result<Option<Expected>, Error> {
    let tables = services.catalog.view().tables(damage.tenant)?;
    for table in tables {
        let roots = [table.root.clone(), manifest_root(table.tenant_id, table.id)];
        if roots.iter().all(|root| !damage.path.starts_with(&format!("{root}/"))) {
            continue;
        }
        damage.table = table.id;
        let located = in_catalog(&services.catalog.view(), &table, id, damage)?;
        if located.is_some() {
            return Ok(located);
        }
        let manifests = services.catalog.view().scan::<Manifests>(&table.id)?;
        for (_, manifest) in manifests {
            if manifest.ended.is_some()
                || services.catalog.view().is_damaged(&table, &manifest.path)?
            {
                continue;
            }
            let entries =
                services.manifests.load(services.store.inner().as_ref(), &manifest).await?;
            if let Some(entry) = entries.iter().find(|of| of.file.id == id && of.removed.is_none())
            {
                classify(&services.catalog.view(), &table, entry, damage)?;
                return Ok(Some(Expected::Size(entry.file.size)));
            }
        }
    }
    Ok(None)
}

fn in_catalog(
    view: &View<'_>,
    table: &Table,
    id: FileId,
    damage: &mut Damage,
) -> Result<Option<Expected>, Error> {
    if let Some(entry) = view.get::<IndexRuns>(&(table.id, 0, id))? {
        damage.contents = Contents::Silver;
        return Ok(Some(Expected::Size(entry.run.size)));
    }
    if let Some(manifest) =
        view.get::<Manifests>(&(table.id, 0, id))?.filter(|of| of.ended.is_none())
    {
        let files = manifest.files;
        let layer = table.layer;
        let name = &table.name;
        damage.contents = Contents::FileList;
        damage.loss = underivable(&format!("the list of {files} files of {layer}.{name}"));
        return Ok(Some(Expected::Crc(manifest.crc)));
    }
    let mut vectors = view.scan::<DeletionVectors>(&table.id)?.into_iter().map(|(_, entry)| entry);
    let vector = vectors
        .find(|of| of.removed.is_none() && of.vector.path == damage.path)
        .map(|of| of.vector);
    let file = vector.as_ref().map_or(id, |vector| vector.data_file);
    let Some(entry) = view.get::<Files>(&(table.id, 0, file))?.filter(|of| of.removed.is_none())
    else {
        return Ok(None);
    };
    classify(view, table, &entry, damage)?;
    Ok(Some(Expected::Size(vector.map_or(entry.file.size, |vector| vector.size))))
}

/// Describes a data file or its deletion vector.
fn classify(
    view: &View<'_>,
    table: &Table,
    entry: &FileEntry,
    damage: &mut Damage,
) -> Result<(), Error> {
    let name = format!("{}.{}", table.layer, table.name);
    let build = view.previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?;
    if table.buckets > 0 {
        damage.contents = Contents::Silver;
    } else if build
        .is_some_and(|(_, last)| last.files.contains(&entry.file.id) && !last.is_frozen())
    {
        damage.contents = Contents::Build;
    } else if let (Layer::Bronze, FileRange::Offsets { shard, first, count }) =
        (table.layer, &entry.range)
    {
        let mut records = RecordSet::default();
        records.insert(*shard, &(*first..first + count).into());
        damage.contents = Contents::Records(records);
        damage.loss = underivable(&format!(
            "{count} records of {name}, from offset {first} of shard {shard}"
        ));
    } else {
        let rows = entry.file.visible_rows();
        let partition = &entry.file.partition;
        damage.loss = underivable(&format!("{rows} rows of {name} in partition {partition}"));
    }
    Ok(())
}
