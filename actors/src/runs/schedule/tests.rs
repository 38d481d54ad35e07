//! Tests that scheduled runs start once, never overlap and catch up once.
#![expect(clippy::unwrap_used, reason = "tests")]

use lakewright_catalog::keyspace::{Alerts, Runs};
use lakewright_catalog::records::Run;
use lakewright_proto::{ConnectorId, TenantId};
use lakewright_storage::clock::now_us;
use serde_json::json;

use super::*;
use crate::testing::node::{SHOP, World};

const MINUTE: i64 = 60_000_000;

async fn set(world: &World, connector: ConnectorId, next_at: i64) {
    let schedule = Schedule {
        tenant_id: world.tenant,
        connector_id: connector,
        cron: "* * * * *".into(),
        zone: "UTC".into(),
        jitter_us: 0,
        created_at: 0,
        next_at,
        last_at: None,
        missed: 0,
        last_error: None,
        retry_at: 0,
    };
    world.propose(Command::SetSchedule(schedule)).await;
}

fn read(world: &World, connector: ConnectorId) -> Schedule {
    world.services.catalog.view().get::<Schedules>(&(world.tenant, connector)).unwrap().unwrap()
}

fn all_runs(world: &World, tenant: TenantId) -> Vec<Run> {
    world
        .services
        .catalog
        .view()
        .scan::<Runs>(&tenant)
        .unwrap()
        .into_iter()
        .map(|(_, r)| r)
        .collect()
}

#[tokio::test]
async fn missed_occurrences_start_one_run() {
    let world = World::new(SHOP).await;
    let connector = world.connect(json!({"stream": "orders"})).await;
    world.write("a.ndjson", "{\"id\": 1, \"v\": 1}\n");
    let now = now_us();
    set(&world, connector, now + MINUTE).await;
    assert_eq!(start_due(&world.services, &Waiting::default(), now).await.unwrap(), 0, "not due");
    // The schedule is ten minutes overdue.
    set(&world, connector, now - 10 * MINUTE).await;
    assert_eq!(start_due(&world.services, &Waiting::default(), now).await.unwrap(), 1);
    let s = read(&world, connector);
    assert!(s.next_at > now && s.missed >= 9, "{s:?}");
    assert_eq!(start_due(&world.services, &Waiting::default(), now).await.unwrap(), 0);
    let run = world.sealed(all_runs(&world, world.tenant)[0].id).await;
    assert_eq!((run.trigger.as_str(), run.counts.read), (Schedule::TRIGGER, 1));

    // Simulate a crash after the run started. Only the schedule needs to advance.
    set(&world, connector, run.started_at - MINUTE).await;
    assert_eq!(start_due(&world.services, &Waiting::default(), now).await.unwrap(), 0);
    assert!(read(&world, connector).next_at > now);
    assert_eq!(all_runs(&world, world.tenant).len(), 1);
    world.end().await;
}

#[tokio::test]
async fn open_run_or_pause_defers_the_start() {
    let world = World::new(SHOP).await;
    let connector = world.connect(json!({"stream": "orders"})).await;
    world.write("a.ndjson", "{\"id\": 1, \"v\": 1}\n");
    let record = world
        .services
        .catalog
        .view()
        .get::<Connectors>(&(world.tenant, connector))
        .unwrap()
        .unwrap();
    let going = runs::start(
        &world.services,
        "test",
        &record,
        Some("orders"),
        RunMode::Streaming,
        RunScope::Incremental,
        "manual",
    )
    .await
    .unwrap();
    let now = now_us();
    let waiting = Waiting::default();
    set(&world, connector, now - MINUTE).await;
    assert_eq!(start_due(&world.services, &waiting, now).await.unwrap(), 0);
    assert_eq!(read(&world, connector).next_at, now - MINUTE, "it stays due");
    // Discovery is skipped while the run is open, so the missing source causes no error.
    let away = world.files.path().with_extension("away");
    std::fs::rename(world.files.path(), &away).unwrap();
    assert_eq!(start_due(&world.services, &waiting, now).await.unwrap(), 0);
    assert_eq!(read(&world, connector).last_error, None);
    std::fs::rename(&away, world.files.path()).unwrap();

    let status = |status| Command::SetConnectorStatus { tenant: world.tenant, connector, status };
    world.propose(status(ConnectorStatus::Paused)).await;
    assert_eq!(start_due(&world.services, &waiting, now).await.unwrap(), 0);
    world.propose(status(ConnectorStatus::Active)).await;
    let end = Command::FinishRun {
        tenant: world.tenant,
        run: going,
        status: lakewright_catalog::records::RunStatus::Cancelled,
        error: None,
        breaks: false,
        read_by: None,
    };
    world.propose(end).await;
    assert_eq!(
        start_due(&world.services, &waiting, now).await.unwrap(),
        1,
        "the deferred run starts"
    );
    world.end().await;
}

#[tokio::test]
async fn unavailable_source_alerts_once_and_is_retried() {
    let world = World::new(SHOP).await;
    let gone = world.files.path().join("gone");
    let connector = world
        .connect(json!({"stream": "orders", "url": format!("file://{}", gone.display())}))
        .await;
    let now = now_us();
    set(&world, connector, now - MINUTE).await;
    for attempt in 0..3 {
        assert_eq!(
            start_due(&world.services, &Waiting::default(), now + attempt * MINUTE).await.unwrap(),
            0
        );
    }
    let alerts = world.services.catalog.view().scan::<Alerts>(&world.tenant).unwrap();
    assert_eq!(
        alerts.iter().map(|(_, a)| a.kind.as_str()).collect::<Vec<_>>(),
        ["schedule_failed"]
    );
    assert!(read(&world, connector).last_error.is_some());
    let failed = all_runs(&world, world.tenant);
    assert_eq!(failed.len(), 1, "the retries add no run");
    assert!(failed[0].error.as_ref().is_some_and(|error| error.text.contains("gone")));
    std::fs::create_dir(&gone).unwrap();
    std::fs::write(gone.join("a.ndjson"), "{\"id\": 1, \"v\": 1}\n").unwrap();
    assert_eq!(start_due(&world.services, &Waiting::default(), now + 3 * MINUTE).await.unwrap(), 1);
    assert_eq!(read(&world, connector).last_error, None);
    world.end().await;
}
