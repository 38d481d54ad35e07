//! Tests the detection of batch loads in progress.
#![expect(clippy::unwrap_used, reason = "tests")]

use lakewright_catalog::command::Command;
use lakewright_catalog::records::{RunMode, RunStatus};
use lakewright_storage::clock::now_us;

use crate::loading;
use crate::testing::lake::{Lake, Stream};

#[tokio::test]
async fn load_is_active_until_its_commits_are_merged() {
    let lake = Lake::new().await;
    let mut load = lake.stream_of("acme", RunMode::Batch).await;
    let mut endless = lake.stream("globex").await;
    let is_loading = |s: &Stream| {
        loading(&lake.services.catalog.view(), s.tenant, [s.silver].into_iter()).unwrap()
    };
    assert!(!is_loading(&load), "nothing is committed yet");
    lake.commit(&mut load, 3, now_us()).await;
    lake.commit(&mut endless, 3, now_us()).await;
    assert_eq!((is_loading(&load), is_loading(&endless)), (true, false));
    let tenant = load.tenant;
    let run = load.run;
    lake.propose(Command::FinishRun {
        tenant,
        run,
        status: RunStatus::Settling,
        error: None,
        breaks: false,
        read_by: None,
    })
    .await;
    assert!(is_loading(&load), "the commit is not merged yet");
    lake.settle(&load).await;
    assert!(!is_loading(&load));
}
