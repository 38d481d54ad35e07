//! Tests of configuration changes and stale merge notifications.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Buckets, Connectors};
use lakewright_catalog::records::Connector;
use lakewright_proto::TableId;
use ractor::Actor as _;
use serde_json::json;

use super::{TenantActor, TenantArgs, TenantDesired, TenantMsg};
use crate::testing::node::{SHOP, World};

#[tokio::test]
async fn open_run_resumes_with_the_new_configuration() {
    let world = World::new(SHOP).await;
    let connector = world.connect(json!({"stream": "orders", "pattern": "a.*"})).await;
    let record = world
        .services
        .catalog
        .view()
        .get::<Connectors>(&(world.tenant, connector))
        .unwrap()
        .unwrap();
    world.write("a.ndjson", "{\"id\": 1, \"v\": 1}\n");
    world.write("b.ndjson", "{\"id\": 2, \"v\": 1}\n");
    let run = world.start(connector).await;
    world.read_up_to(run, 1).await;
    let config_json = record.config_json.replace("a.*", "b.*");
    world
        .propose(Command::UpdateConnector {
            connector: Connector { config_json, ..record },
            secrets: vec![],
            forget: vec![],
        })
        .await;
    world.read_up_to(run, 2).await;
    world.end().await;
}

async fn merged(world: &World, table: TableId) {
    let mut changed = world.services.catalog.store().subscribe();
    let claimed = async {
        while world
            .services
            .catalog
            .view()
            .get::<Buckets>(&(table, 0))
            .unwrap()
            .unwrap()
            .owner
            .is_none()
        {
            changed.changed().await.unwrap();
        }
    };
    tokio::time::timeout(Duration::from_secs(20), claimed).await.unwrap();
}

#[tokio::test]
async fn stale_end_notification_does_not_affect_the_current_merge() {
    let more = "  - {name: Item, table: item, streams: [items], key: {path: $.id}, fields: [{name: id, type: string, from: $.id}]}\n";
    let world = World::new(&format!("{SHOP}{more}")).await;
    let orders = world.table("purchase").id;
    let items = world.table("item").id;
    let merges =
        |merges: &[TableId]| TenantDesired { merges: merges.to_vec(), ..TenantDesired::default() };
    let args = TenantArgs {
        services: Arc::clone(&world.services),
        tenant: world.tenant,
        desired: merges(&[orders]),
    };
    let (tenant, _) = TenantActor::spawn(None, TenantActor, args).await.unwrap();
    merged(&world, orders).await;
    // Use any actor ID except that of the running merge.
    tenant.cast(TenantMsg::MergeEnded(orders, tenant.get_id())).unwrap();
    tenant.cast(TenantMsg::Desired(merges(&[orders, items]))).unwrap();
    merged(&world, items).await;
    assert_eq!(tenant.get_children().len(), 2, "one merge per table");
    tenant.stop_and_wait(None, None).await.unwrap();
    world.end().await;
}
