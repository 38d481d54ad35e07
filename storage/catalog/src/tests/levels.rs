//! Rolling upgrades reject unsupported commands and outdated nodes.

use std::sync::Arc;

use lakewright_proto::{Advise as _, ErrorCode, Feature, NodeId, Step};

use super::world::*;
use crate::command::*;
use crate::keyspace::Alerts;
use crate::levels::{LEVEL, PREVIOUS_LEVEL};
use crate::records::{Alert, NodeRecord, NodeState, Status};
use crate::{Catalog, CatalogStore, LocalProposer, ProposeError, Read as _};

/// A node after it was upgraded to a build of this level.
fn at(level: u32, n: u64) -> Command {
    Command::PutNode(NodeRecord { level, version: format!("0.{level}.0"), ..a_node(n) })
}

#[tokio::test]
async fn a_command_is_rejected_until_every_node_supports_it() {
    let World { store, dir: _dir, .. } = World::new();
    let store = Arc::new(store);
    let catalog =
        Catalog::new(Arc::clone(&store), Arc::new(LocalProposer::new(Arc::clone(&store))));
    for n in 1..=3 {
        catalog.propose("node", at(PREVIOUS_LEVEL, n)).await.unwrap();
    }
    let newer = Envelope::new(
        "ana",
        Command::UpdateTenant {
            tenant: tenant(),
            name: None,
            plan: None,
            status: Some(Status::Active),
        },
    );
    for (upgraded, left) in [(2, "node 1 (0.26.0), node 3 (0.26.0)"), (1, "node 3 (0.26.0)")] {
        catalog.propose("node", at(LEVEL, upgraded)).await.unwrap();
        let before = store.clock().unwrap();
        let Err(ProposeError::NotDone(refusal)) =
            catalog.propose_at(Feature::Version2, &newer).await
        else {
            panic!("the command would stop node 3")
        };
        assert!(
            refusal.code == ErrorCode::Unavailable
                && refusal.message.contains(&format!("upgrade {left}, or")),
            "{refusal}"
        );
        assert_eq!(store.clock().unwrap(), before, "the command reached the log");
        catalog
            .propose_at(Feature::Base, &Envelope::new("ana", newer.command.clone()))
            .await
            .unwrap();
    }
    catalog.propose("node", at(LEVEL, 3)).await.unwrap();
    catalog.propose_at(Feature::Version2, &newer).await.unwrap();
}

#[tokio::test]
async fn advice_reaches_the_log_only_when_every_node_can_decode_it() {
    let World { store, dir: _dir, .. } = World::new();
    let store = Arc::new(store);
    let catalog =
        Catalog::new(Arc::clone(&store), Arc::new(LocalProposer::new(Arc::clone(&store))));
    let message = "it failed".advise("; see `{}`", [Step::ListRuns]);
    let raise = Command::RaiseAlert(Alert::new(tenant(), "k", "s", message.clone()));
    for (level, advice) in [(PREVIOUS_LEVEL, Vec::new()), (LEVEL, message.advice.clone())] {
        catalog.propose("node", at(level, 1)).await.unwrap();
        catalog.propose_envelope(&Envelope::new("ana", raise.clone())).await.unwrap();
        let (_, alert) = store.view().scan::<Alerts>(&tenant()).unwrap().pop().unwrap();
        assert_eq!((&alert.message, alert.advice), (&message.text, advice));
    }
}

#[test]
fn a_pack_needs_the_feature_of_its_settings() {
    let entity = "name: t, table: t, streams: [t], key: {path: $.id}";
    let fields = "fields: [{name: id, type: string, from: $.id}]";
    for (setting, feature) in [("", Feature::Base), (",loose_names: true", Feature::Version2)] {
        let text = format!("pack: p # lock: no\nentities: [{{{entity}, {fields}{setting}}}]");
        let mut record = pack();
        record.files[0].content = text.into();
        assert_eq!(Command::PutPack(record.clone()).feature(), feature);
        let replace = Command::ReplacePack(tenant(), "p0".into(), record, Vec::new());
        assert_eq!(replace.feature(), feature);
    }
}

#[test]
fn removed_nodes_do_not_lower_the_cluster_level() {
    let mut w = World::new();
    for n in 1..=2 {
        w.done(at(1, n));
    }
    assert_eq!(w.refused(at(0, 3)), ErrorCode::Conflict, "the cluster has been upgraded");
    assert_eq!(w.refused(at(0, 2)), ErrorCode::Conflict, "downgrades are rejected");
    w.done(at(2, 2));
    w.done(at(1, 2));
    w.done(at(2, 2));
    w.done(Command::SetNodeState { node: NodeId(1), state: NodeState::Left });
    assert_eq!(w.refused(at(1, 2)), ErrorCode::Conflict);
}

#[test]
fn an_outdated_build_rejects_the_state_without_changing_it() {
    let mut w = World::new();
    w.done(at(LEVEL + 1, 1));
    let mut exported = Vec::new();
    w.store.export(&mut exported).unwrap();
    let refusal = World::empty().store.import(&mut exported.as_slice()).unwrap_err().to_string();
    assert!(
        refusal
            .contains(&format!("older than the cluster, which was upgraded to 0.{}.0", LEVEL + 1)),
        "{refusal}"
    );
    let World { store, dir, .. } = w;
    store.close().unwrap();
    drop(store);
    for _ in 0..2 {
        let refusal = CatalogStore::open(dir.path(), 1 << 20).map(drop).unwrap_err();
        assert_eq!(refusal.code(), ErrorCode::Conflict, "{refusal}");
    }
}

#[test]
fn released_levels_keep_their_features() {
    // Stored logs were applied at these levels.
    let released = [
        (0, "Base"),
        (2, "QuietRuns"),
        (3, "WideningAt3"),
        (4, "RejectionRates SharedWaits"),
        (5, "Deletions ObjectLimits"),
        (6, "Sinks IndexProbes"),
        (7, "ShortPositions"),
        (8, "Floats"),
        (9, "RunGaps RevisedMerges WideningAt9"),
        (10, "Views Closings TableHistory AuditDays"),
        (11, "Publications Lifecycle SubjectErasure LineageEvents"),
        (12, "IndexMerges StagedRebuilds"),
        (13, "Operations AlterTable Dismissals StreamStates FormerPositions"),
        (14, "Archive ClockJumps Journal KeptBuilds"),
        (15, "SqlTypes"),
        (16, "Identity AccessRules Usage Bookmarks PastRates"),
        (17, "Compatibility SupersededMarts"),
        (18, "Deliveries PartialRebuilds FirstReleaseCompatibility Accounts Succession"),
        (19, "Precedence Damage Undelete Sites QueryExposure"),
        (20, "Watches StreamReads ObservedRuns"),
        (21, "SuspectInputs RewoundDamage"),
        (22, "TableRecords Sequences"),
        (23, "ExpiringCommands RowNumbers"),
        (24, "SharedDays ConfigurationLocks ClosingChecks"),
        (26, "ChildSwaps"),
    ];
    for (level, expected) in released {
        let features = Feature::ALL.iter().filter(|feature| feature.level() == level);
        let names: Vec<String> = features.map(|feature| format!("{feature:?}")).collect();
        assert_eq!(names.join(" "), expected, "level {level}");
    }
    assert!(Feature::ALL.is_sorted_by_key(|feature| feature.level()));
}
