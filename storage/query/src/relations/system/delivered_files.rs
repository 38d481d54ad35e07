//! `system.delivered_files`: the ledger of deliveries, with a row for each range of their records.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Deliveries, Shards, SourceShards};
use lakewright_storage::error::Result;
use object_store::path::Path;

use super::cells::Kind::{Number, Text, Time};
use super::cells::{Cell, Kind, number, text};
use crate::relations::scope::Scope;

pub(super) const COLUMNS: &[(&str, Kind)] = &[
    ("delivery_id", Text),
    ("stream", Text),
    ("file", Text),
    ("status", Text),
    ("delivered_at", Time),
    ("run_id", Text),
    ("shard", Number),
    ("first_offset", Number),
    ("last_offset", Number),
];

pub(super) fn rows(scope: &Scope) -> Result<Vec<Vec<Cell>>> {
    let view = scope.catalog.view();
    let mut rows = Vec::new();
    for (_, id) in view.scan::<SourceShards>(&scope.tenant)? {
        let Some(shard) = view.get::<Shards>(&id)? else { continue };
        let withdrawn = view.withdrawn(id)?;
        for (_, delivery) in view.scan::<Deliveries>(&id)? {
            let name = delivery.file.name.as_str();
            // A load puts a hash before the name of each file that it uploads.
            let is_tag = |tag: &str| tag.len() >= 8 && tag.bytes().all(|b| b.is_ascii_hexdigit());
            let tagged = name.split_once('-').filter(|(tag, _)| shard.is_loaded && is_tag(tag));
            // The store has percent-encoded that name.
            let decoded = tagged.and_then(|(_, encoded)| Path::from_url_path(encoded).ok());
            let name = decoded.as_ref().map_or(name, Path::as_ref);
            let status = match delivery.offsets.without(&withdrawn).is_empty() {
                _ if delivery.question.is_some() => "held",
                true => "withdrawn",
                false => "applied",
            };
            rows.extend(delivery.offsets.ranges().map(|range| {
                vec![
                    text(delivery.id()),
                    text(&shard.stream),
                    text(name),
                    text(status),
                    number(delivery.at),
                    text(delivery.run),
                    number(id.0),
                    number(range.start),
                    number(range.end - 1),
                ]
            }));
        }
    }
    Ok(rows)
}
