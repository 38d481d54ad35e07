//! The `pg_catalog` tables that do not depend on the tenant's relations.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use chrono::{Days, Offset as _, TimeZone as _, Utc};
use chrono_tz::{OffsetComponents as _, OffsetName as _, TZ_VARIANTS, TzOffset};
use datafusion::sql::sqlparser::keywords::ALL_KEYWORDS;
use lakewright_proto::quote;
use lakewright_storage::error::Result;

use super::{DATABASE, HEAP, OWNER, TABLESPACE, indexes, policies, type_names};
use crate::planning::client::relations::{PUBLIC, schema_oid, schemas};
use crate::planning::client::table::{Generator, KEYWORDS, Metadata, SparseRow};
use crate::planning::client::{identifiers, setting_value};
use crate::relations::activity::QueryState;
use crate::relations::client::backend::Backend;
use crate::relations::client::settings::{SETTINGS, Setting};
use crate::relations::system::cells::{Cell, maybe, number, text};

pub(crate) static TABLES: &[Generator] = &[
    Generator {
        name: "pg_namespace",
        rows: |metadata| {
            let row = |name: &String| {
                vec![
                    ("oid", number(schema_oid(name))),
                    ("nspname", text(name)),
                    ("nspowner", number(OWNER)),
                    (
                        "nspacl",
                        if name == PUBLIC { public_privileges(metadata) } else { Cell::Null },
                    ),
                ]
            };
            Ok(schemas(metadata.scope)?.iter().map(row).collect())
        },
    },
    Generator { name: "pg_type", rows: |_| Ok(type_names::rows()) },
    Generator { name: "pg_proc", rows: |_| Ok(type_names::procedures()) },
    Generator { name: KEYWORDS, rows: |_| Ok(ALL_KEYWORDS.iter().copied().map(keyword).collect()) },
    Generator {
        name: "pg_am",
        rows: |_| {
            let row = |oid: i64, name: &str, kind: &str| {
                vec![("oid", number(oid)), ("amname", text(name)), ("amtype", text(kind))]
            };
            let of_indexes = indexes::METHODS.map(|(name, oid)| row(oid, name, "i"));
            Ok([row(HEAP, "heap", "t")].into_iter().chain(of_indexes).collect())
        },
    },
    Generator { name: "pg_opclass", rows: |_| Ok(indexes::classes()) },
    Generator {
        name: "pg_tablespace",
        rows: |_| {
            Ok(vec![vec![
                ("oid", number(TABLESPACE)),
                ("spcname", text("pg_default")),
                ("spcowner", number(OWNER)),
            ]])
        },
    },
    Generator { name: "pg_database", rows: databases },
    Generator {
        name: "pg_settings",
        rows: |metadata| Ok(SETTINGS.values().map(|s| setting(metadata, s)).collect()),
    },
    Generator { name: "pg_stat_activity", rows: activity },
    Generator { name: "pg_stat_gssapi", rows: |metadata| connection(metadata, |_, _| Vec::new()) },
    Generator {
        name: "pg_stat_ssl",
        rows: |metadata| {
            connection(metadata, |_, backend| vec![("ssl", Cell::Flag(backend.is_encrypted))])
        },
    },
    Generator {
        name: "pg_stat_database",
        rows: |metadata| {
            Ok(vec![vec![("datid", number(DATABASE)), ("datname", text(&metadata.scope.slug))]])
        },
    },
    Generator { name: "pg_timezone_names", rows: |_| Ok(zones()) },
    Generator { name: "pg_timezone_abbrevs", rows: |_| Ok(abbreviations()) },
    Generator { name: "pg_roles", rows: role },
    Generator {
        name: "pg_user",
        rows: |metadata| {
            Ok(vec![vec![
                ("usename", text(&metadata.scope.session_settings.user)),
                ("usesysid", number(OWNER)),
            ]])
        },
    },
];

/// Returns PostgreSQL's initial privileges on `public`. A dump would revoke those that are missing.
fn public_privileges(metadata: &Metadata<'_>) -> Cell {
    let owner = quote::identifier(&metadata.scope.session_settings.user);
    Cell::Texts(vec![format!("{owner}=UC/{owner}"), format!("=U/{owner}")])
}

fn keyword(word: &str) -> SparseRow {
    let word = word.to_lowercase();
    let (code, category) =
        if identifiers::is_reserved(&word) { ("R", "reserved") } else { ("U", "unreserved") };
    vec![("word", text(word)), ("catcode", text(code)), ("catdesc", text(category))]
}

fn databases(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let row = |(name, oid): (&String, i64)| {
        vec![
            ("oid", number(oid)),
            ("datname", text(name)),
            ("datdba", number(OWNER)),
            // UTF-8.
            ("encoding", number(6)),
            ("datlocprovider", text("c")),
            ("datallowconn", Cell::Flag(true)),
            ("datconnlimit", number(-1)),
            ("dattablespace", number(TABLESPACE)),
            ("datcollate", text("C")),
            ("datctype", text("C")),
        ]
    };
    let backend = metadata.scope.session_settings.backend.as_ref();
    let alias = backend.and_then(|backend| backend.database_alias.as_ref());
    Ok([&metadata.scope.slug].into_iter().chain(alias).zip(DATABASE..).map(row).collect())
}

/// Lists only the current user.
fn role(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let rules = metadata.scope.resources.access_rules(metadata.scope.tenant)?;
    let mut all = policies::roles(metadata.scope)?;
    all.insert(OWNER, metadata.scope.session_settings.user.clone());
    let row = |(oid, name): (i64, String)| {
        vec![
            ("oid", number(oid)),
            ("rolname", text(&name)),
            ("rolinherit", Cell::Flag(true)),
            ("rolcanlogin", Cell::Flag(!rules.groups.contains_key(&name))),
            ("rolconnlimit", number(-1)),
        ]
    };
    Ok(all.into_iter().map(row).collect())
}

fn setting(metadata: &Metadata<'_>, s: &Setting) -> SparseRow {
    let now = setting_value(metadata.scope, s.name).unwrap_or_default();
    let mut row = vec![
        ("name", text(s.shown)),
        ("source", text(if now == s.default { "default" } else { "session" })),
        ("setting", text(now)),
        ("short_desc", text(s.about)),
        ("context", text(if s.is_fixed() { "internal" } else { "user" })),
        ("vartype", text(s.standard.map_or("string", |standard| standard.kind))),
        ("boot_val", text(s.default)),
        ("reset_val", text(s.default)),
    ];
    if let Some(standard) = s.standard {
        let limits =
            [("unit", standard.unit), ("min_val", standard.min), ("max_val", standard.max)];
        row.extend(limits.map(|(column, v)| (column, maybe(Some(v).filter(|v| !v.is_empty())))));
        if standard.kind == "enum" {
            row.push((
                "enumvals",
                Cell::Texts(standard.choices.split(',').map(str::to_owned).collect()),
            ));
        }
    }
    row
}

/// Lists only the current connection.
fn connection(
    metadata: &Metadata<'_>,
    columns: fn(&Metadata<'_>, &Backend) -> SparseRow,
) -> Result<Vec<SparseRow>> {
    let row = |backend: &Backend| {
        [vec![("pid", number(backend.pid))], columns(metadata, backend)].concat()
    };
    Ok(metadata.scope.session_settings.backend.as_deref().map(row).into_iter().collect())
}

/// Lists the visible connections of all nodes, and the queries of other protocols.
fn activity(metadata: &Metadata<'_>) -> Result<Vec<SparseRow>> {
    let backend =
        |pid: i32, user: &str, address: Option<SocketAddr>, since: i64, application: &str| {
            let mut row = vec![
                ("datid", number(DATABASE)),
                ("datname", text(&metadata.scope.slug)),
                ("pid", number(pid)),
                (
                    "usesysid",
                    if user == metadata.scope.session_settings.user {
                        number(OWNER)
                    } else {
                        Cell::Null
                    },
                ),
                ("usename", text(user)),
                ("application_name", text(application)),
                ("client_addr", maybe(address.map(|address| address.ip()))),
                ("client_port", address.map_or(Cell::Null, |address| number(address.port()))),
                ("backend_start", number(since)),
                ("backend_type", text("client backend")),
            ];
            row.extend(
                ["leader_pid", "backend_xid", "backend_xmin", "query_id"].map(|c| (c, Cell::Null)),
            );
            row
        };
    let running = metadata.scope.running()?;
    let mut rows = BTreeMap::new();
    for c in running.connections {
        let mut row = backend(c.pid, &c.user, c.address, c.connected_at, &c.application);
        let state = if c.is_in_transaction { "idle in transaction" } else { "idle" };
        row.extend([("state", text(state)), ("query", text(""))]);
        rows.insert(c.pid, row);
    }
    // Later values replace earlier ones.
    for q in running.queries {
        let row = rows
            .entry(q.pid)
            .or_insert_with(|| backend(q.pid, &q.user, q.address, q.started_at, &q.protocol));
        row.extend([("state", text("active")), ("query", text(q.statement))]);
        row.extend(["query_start", "state_change"].map(|column| (column, number(q.started_at))));
        if q.state == QueryState::Queued {
            row.extend([("wait_event_type", text("Lock")), ("wait_event", text("QuerySlot"))]);
        }
    }
    Ok(rows.into_values().collect())
}

fn offset_row(offset: &TzOffset) -> SparseRow {
    vec![
        ("abbrev", text(offset)),
        ("utc_offset", text(format!("{} seconds", offset.fix().local_minus_utc()))),
        ("is_dst", Cell::Flag(!offset.dst_offset().is_zero())),
    ]
}

fn zones() -> Vec<SparseRow> {
    let now = Utc::now().naive_utc();
    let rows = TZ_VARIANTS.iter().map(|zone| {
        [vec![("name", text(zone.name()))], offset_row(&zone.offset_from_utc_datetime(&now))]
            .concat()
    });
    rows.collect()
}

/// Lists the abbreviations of both seasons. An ambiguous one has its most common meaning.
fn abbreviations() -> Vec<SparseRow> {
    let now = Utc::now().naive_utc();
    let mut all = BTreeMap::<String, Vec<TzOffset>>::new();
    for at in [0, 120, 240].map(|days| now + Days::new(days)) {
        for offset in TZ_VARIANTS.iter().map(|zone| zone.offset_from_utc_datetime(&at)) {
            if let Some(name) = offset.abbreviation() {
                all.entry(name.to_owned()).or_default().push(offset);
            }
        }
    }
    let common = all.values().filter_map(|uses| {
        uses.iter()
            .max_by_key(|usage| uses.iter().filter(|other| other.fix() == usage.fix()).count())
    });
    common.map(offset_row).collect()
}
