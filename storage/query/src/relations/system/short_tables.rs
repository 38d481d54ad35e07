//! Rows of the small `system` tables, each restricted to the session's tenant.

use lakewright_catalog::{Read, View};
use lakewright_proto::{Layer, TenantId};
use lakewright_search::vectors_of;
use lakewright_storage::error::Result;

use super::cells::{Cell, maybe, maybe_number, number, text, word};
use crate::relations::marts::inputs::{input_of, recorded_by_index};
use crate::relations::passport;
use crate::relations::scope::Scope;
use lakewright_catalog::keyspace::*;
use lakewright_catalog::records::*;

type Rows = Result<Vec<Vec<Cell>>>;

pub(crate) fn tenants(s: &Scope) -> Rows {
    let record = s.catalog.view().get::<Tenants>(&s.tenant)?;
    let row = |t: Tenant| {
        vec![
            text(t.id),
            text(t.slug),
            text(t.name),
            text(t.plan),
            word(&t.status),
            number(t.created_at),
        ]
    };
    Ok(record.into_iter().map(row).collect())
}

pub(crate) fn users(s: &Scope) -> Rows {
    let row = |u: User| {
        let roles: Vec<String> = u
            .roles
            .iter()
            .filter_map(|r| if let Cell::Text(w) = word(r) { Some(w) } else { None })
            .collect();
        vec![
            text(u.id),
            text(u.email),
            text(u.display_name),
            text(roles.join(",")),
            word(&u.status),
            number(u.created_at),
        ]
    };
    Ok(s.catalog.view().scan::<Users>(&s.tenant)?.into_iter().map(|(_, u)| row(u)).collect())
}

pub(crate) fn connectors(s: &Scope) -> Rows {
    let row = |c: Connector| {
        let (reason, since) = match &c.status {
            ConnectorStatus::Broken { reason, since } => (Some(reason.clone()), Some(*since)),
            _ => (None, None),
        };
        vec![
            text(c.id),
            text(&c.name),
            text(&c.kind),
            word(&c.status),
            maybe(reason),
            maybe_number(since),
            text(&c.config_json),
            number(c.version),
            number(c.created_at),
        ]
    };
    Ok(s.catalog.view().scan::<Connectors>(&s.tenant)?.into_iter().map(|(_, c)| row(c)).collect())
}

pub(crate) fn tenant_shards(view: &View<'_>, tenant: TenantId) -> Result<Vec<Shard>> {
    let ids = view.scan::<SourceShards>(&tenant)?;
    let shards: Result<Vec<Option<Shard>>> =
        ids.into_iter().map(|(_, id)| view.get::<Shards>(&id)).collect();
    Ok(shards?.into_iter().flatten().collect())
}

pub(crate) fn shards(s: &Scope) -> Rows {
    let row = |h: Shard| {
        vec![
            number(h.id.0),
            text(h.connector_id),
            text(h.stream),
            text(h.key),
            word(&h.status),
            maybe_number(h.owner.map(|o| o.0 as i64)),
            number(h.epoch.0),
            maybe(h.position),
            number(h.position_no),
            number(h.next_offset),
        ]
    };
    Ok(tenant_shards(&s.catalog.view(), s.tenant)?.into_iter().map(row).collect())
}

pub(crate) fn tables(s: &Scope) -> Rows {
    let row = |t: Table| {
        vec![
            text(t.id),
            text(t.layer),
            text(t.name),
            text(t.subject),
            number(t.files),
            number(t.rows),
            number(t.bytes),
            number(t.buckets),
            maybe(t.pack),
            number(t.version),
            number(t.created_at),
            number(t.updated_at),
        ]
    };
    let view = s.catalog.view();
    view.tables(s.tenant)?.into_iter().map(|table| Ok(row(view.committed_table(table)?))).collect()
}

/// Lists search indexes, excluding Platinum tables built with SQL.
pub(crate) fn indexes(s: &Scope) -> Rows {
    let tables = s.catalog.view().scan::<Tables>(&(s.tenant, Layer::Platinum))?;
    let mut rows = Vec::new();
    for (_, table) in tables {
        let Some(build) = s.catalog.view().get::<GoldBuilds>(&(table.id, 0))? else { continue };
        let Some(index) = s.keys.search(&s.catalog, &build.pack, &table.name)? else { continue };
        let view = s.catalog.view();
        let indexed = view.table_by_name(s.tenant, index.layer, &index.table)?;
        let input = indexed.map(|indexed| input_of(&view, &indexed)).transpose()?;
        let input = input.map(|input| recorded_by_index(index.layer, input));
        let pins = view.scan::<PackPins>(&s.tenant)?;
        let is_pinned = pins.iter().any(|(_, hash)| *hash == build.pack);
        let is_stale =
            |of: &GoldBuild| !is_pinned || of.inputs != input.as_slice() || of.pack != build.pack;
        let vectors = view.table_by_name(s.tenant, Layer::Platinum, &vectors_of(&table.name))?;
        let embedded = vectors.as_ref().map(|v| view.get::<GoldBuilds>(&(v.id, 0)));
        let embedded = embedded.transpose()?.flatten();
        let probe = view.get::<IndexProbes>(&table.id)?;
        let age = chrono::Utc::now().timestamp_micros() - build.built_at;
        rows.push(vec![
            text(&table.name),
            text(&table.subject),
            number(table.files),
            number(table.rows),
            number(vectors.as_ref().map_or(0, |v| v.rows)),
            number(table.bytes + vectors.map_or(0, |v| v.bytes)),
            number(build.built_at),
            Cell::Flag(is_stale(&build)),
            Cell::Real(age.max(0) as f64 / 1e6),
            index.model.map_or(Cell::Null, |_| Cell::Flag(embedded.as_ref().is_none_or(is_stale))),
            probe.as_ref().and_then(IndexProbe::recall).map_or(Cell::Null, Cell::Real),
            maybe_number(probe.map(|probe| probe.at)),
            text(Vec::from_iter(index.text.into_iter().map(|column| column.name)).join(", ")),
        ]);
    }
    Ok(rows)
}

/// Lists all alerts. Only a tenant's most recent ones are retained, so no paging is needed.
pub(crate) fn alerts(s: &Scope) -> Rows {
    let mut all = s.catalog.view().scan::<Alerts>(&s.tenant)?;
    all.reverse();
    let row = |a: Alert| {
        let message = a.display_message();
        vec![
            number(a.at),
            text(a.kind),
            text(a.subject),
            text(message),
            maybe(a.connector),
            maybe(a.run),
        ]
    };
    Ok(all.into_iter().map(|(_, a)| row(a)).collect())
}

/// Lists the passport of the client's last query that read a stored table.
pub(crate) fn passport(s: &Scope) -> Vec<Vec<Cell>> {
    let Some(p) = s.last.as_deref() else { return Vec::new() };
    let real = |v: Option<f64>| v.map_or(Cell::Null, Cell::Real);
    let row = |t: &passport::TablePassport| {
        vec![
            number(p.at),
            number(p.snapshot),
            text(t.layer),
            text(&t.table),
            number(t.version),
            number(t.rows),
            maybe_number(t.fresh_as_of),
            real(p.age(t).map(|us| us as f64 / 1e6)),
            real(t.quality_score()),
            maybe(t.quality_run.as_ref()),
            maybe_number(t.open_dead_letters.and_then(|n| n.try_into().ok())),
            maybe_number(t.build.as_ref().map(|b| b.built_at)),
            t.build.as_ref().map_or(Cell::Null, |b| Cell::Flag(b.stale)),
            maybe((!p.notices.is_empty()).then(|| p.notices.join("\n"))),
        ]
    };
    p.tables.iter().map(row).collect()
}

pub(crate) fn nodes(s: &Scope) -> Rows {
    let version = s.catalog.view().version()?;
    let o = &s.options;
    Ok(vec![vec![
        number(o.node.0),
        text(lakewright_proto::version!()),
        text(&o.flight_address),
        number(version),
    ]])
}

/// Lists the last build of each day of each mart.
pub(crate) fn mart_builds(s: &Scope) -> Rows {
    let marts = s.catalog.view().scan::<Tables>(&(s.tenant, Layer::Gold))?;
    let mut rows = Vec::new();
    for (_, mart) in marts {
        let builds = s.catalog.view().scan::<GoldBuilds>(&mart.id)?;
        rows.extend(builds.iter().map(|(_, b)| {
            vec![
                text(&mart.name),
                number(b.date),
                number(b.built_at),
                number(b.snapshot),
                number(b.rows),
                number(b.files.len()),
                number(b.took_us / 1_000),
                text(b.method()),
                maybe(b.full_reason()),
                b.changed_keys().map_or(Cell::Null, number),
            ]
        }));
    }
    Ok(rows)
}
