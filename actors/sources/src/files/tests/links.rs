//! Tests that symlinks cannot escape the allowed directories, even in a race.

use std::fs;
use std::os::unix::fs::symlink;

use super::*;

/// `in` may be read by all tenants, `own/acme` by this one; `node` is the node's.
fn bounds(dir: &Path) -> SourceReach {
    let at = |name: &str| dir.join(name);
    for name in ["in/sub", "own/acme", "own/other", "node"] {
        fs::create_dir_all(at(name)).unwrap();
    }
    fs::write(at("node/cluster.key"), "secret\n").unwrap();
    fs::write(at("own/other/lake.ndjson"), "{\"other\":1}\n").unwrap();
    fs::write(at("own/acme/mine.ndjson"), "{\"mine\":1}\n").unwrap();
    SourceReach {
        directories: vec![at("in"), at("own/{tenant}")],
        node_directories: vec![at("node")],
        ..SourceReach::default()
    }
    .of_tenant("acme")
}

async fn reader(config: &Value, reach: SourceReach) -> Box<dyn ShardReader> {
    let connector = FilesKind.build(config, within(reach)).unwrap();
    let shard = connector.shards("records", RunScope::Incremental).await.unwrap().remove(0);
    connector.open(at("records", shard, None)).await.unwrap()
}

#[tokio::test]
async fn symlinks_are_followed_only_within_allowed_directories() {
    let dir = tempfile::tempdir().unwrap();
    let reach = bounds(dir.path());
    let at = |name: &str| dir.path().join(name);
    let refused = ["in/key.ndjson", "in/other.ndjson", "in/sub/later.ndjson"];
    symlink(at("node/cluster.key"), at(refused[0])).unwrap();
    symlink("../own/other/lake.ndjson", at(refused[1])).unwrap();
    symlink(at("own/other/there is none"), at(refused[2])).unwrap();
    symlink(at("own/acme/mine.ndjson"), at("in/mine.ndjson")).unwrap();
    symlink("nothing here", at("in/dangling.ndjson")).unwrap();
    fs::write(at("in/plain.ndjson"), "{\"plain\":1}\n").unwrap();
    let got = drain(&mut reader(&config(&at("in"), json!({})), reach).await, 1 << 20).await;
    assert_eq!(got.texts(), ["{\"mine\":1}", "{\"plain\":1}"]);
    assert_eq!(got.kinds(), ["file_unreadable"; 3]);
    for (name, notice) in refused.iter().zip(&got.notices) {
        let name = name.trim_start_matches("in/");
        let reported =
            format!("{name}: access denied: the path resolves outside the allowed directories");
        assert!(
            notice.message.starts_with(&reported) && notice.message.contains("sources.directories"),
            "{}",
            notice.message
        );
        assert!(
            !notice.message.contains("other/") && !notice.message.contains("cluster.key"),
            "{}",
            notice.message
        );
    }
}

#[tokio::test]
async fn symlink_created_after_listing_is_not_followed() {
    let dir = tempfile::tempdir().unwrap();
    let reach = bounds(dir.path());
    let at = |name: &str| dir.path().join(name);
    let lines = |n: usize| format!("{{\"n\":{n}}}\n").repeat(1000);
    fs::write(at("in/a.ndjson"), lines(1)).unwrap();
    fs::write(at("in/b.ndjson"), lines(2)).unwrap();
    fs::write(at("in/sub/lake.ndjson"), lines(3)).unwrap();
    let mut reader = reader(&config(&at("in"), json!({})), reach).await;
    let mut got = Output::default();
    // Once the first records arrive, all three files have been listed.
    while got.payloads.is_empty() {
        got.add(fetch(&mut reader, 100).await.unwrap());
    }
    fs::remove_file(at("in/b.ndjson")).unwrap();
    symlink(at("node/cluster.key"), at("in/b.ndjson")).unwrap();
    fs::remove_dir_all(at("in/sub")).unwrap();
    symlink(at("own/other"), at("in/sub")).unwrap();
    while got.add(fetch(&mut reader, 1 << 20).await.unwrap()) {}
    assert_eq!(got.texts(), vec!["{\"n\":1}"; 1000]);
    assert_eq!(got.kinds()[..2], ["file_unreadable"; 2], "{:?}", got.notices);
}

#[tokio::test]
async fn a_directory_that_becomes_a_link_is_not_listed() {
    let dir = tempfile::tempdir().unwrap();
    let reach = bounds(dir.path());
    let at = |name: &str| dir.path().join(name);
    let connector = FilesKind
        .build(&config(&at("in/sub"), json!({"stream_by": "directory"})), within(reach))
        .unwrap();
    fs::write(at("in/sub/a.ndjson"), "{}\n").unwrap();
    assert_eq!(connector.discover().await.unwrap().len(), 1);
    fs::remove_dir_all(at("in/sub")).unwrap();
    symlink(at("own"), at("in/sub")).unwrap();
    let refused = connector.discover().await.unwrap_err().to_string();
    assert!(
        refused.contains("resolves outside the allowed directories") && !refused.contains("other"),
        "{refused}"
    );
}

#[tokio::test]
async fn url_can_be_a_symlink_to_a_file() {
    let dir = tempfile::tempdir().unwrap();
    let reach = bounds(dir.path());
    let at = |name: &str| dir.path().join(name);
    symlink(at("own/acme/mine.ndjson"), at("in/now.ndjson")).unwrap();
    let got =
        drain(&mut reader(&config(&at("in/now.ndjson"), json!({})), reach).await, 1 << 20).await;
    assert_eq!((got.texts(), got.kinds()), (vec!["{\"mine\":1}".to_owned()], vec![]));
}
