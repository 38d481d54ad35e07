//! Tests the scheduling of marts that read each other.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;
use std::time::Duration;

use arrow_schema::Schema;
use lakewright_catalog::records::{GoldBuild, GoldInput, Refresh};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Layer, TableId, TenantId};
use lakewright_query::marts::Input;
use lakewright_query::{LoadedPack, MartShape};
use lakewright_storage::pack::{Mart, Pack};
use uuid::Uuid;

use crate::chain::schedule::Action::{Build, Rest, Wait};
use crate::chain::schedule::{Action, chains, decide};
use crate::chain::{Node, Round};
use crate::plan::{Failure, Pace, day};
use crate::refresh::verify;
use crate::task::Mode::Auto;

const S: i64 = 1_000_000;
const T: i64 = 20_000 * DAY_US;

/// Returns marts that were built at `T`, given each one's debounce seconds and upstream marts. All
/// read one Silver table.
fn round(marts: &[(u64, &[usize])]) -> Round {
    let files =
        vec![("entities.yaml".into(), "pack: p".into()), ("marts.yaml".into(), "marts: []".into())];
    let pack = LoadedPack::new(Pack::parse(&files).unwrap(), files);
    let state = |id: usize| GoldInput::at_version(TableId(Uuid::from_u128(id as u128 + 1)), 1);
    let mut round = Round { tenant: TenantId::generate(), snapshot: 1, now: T, nodes: Vec::new() };
    for (at, (seconds, upstream)) in marts.iter().enumerate() {
        let shape = MartShape {
            frozen: Vec::new(),
            schema: Arc::new(Schema::empty()),
            reads: vec![(Layer::Silver, "t".to_owned())],
            lent: Vec::new(),
            uses_definitions: false,
            is_repeatable: true,
            is_dated: false,
            depth: 1,
        };
        round.nodes.push(Node {
            pack: Arc::clone(&pack),
            mart: Mart {
                debounce: Duration::from_secs(*seconds),
                ..Mart::new(Layer::Gold, format!("m{at}"), "")
            },
            shape: Ok(Arc::new(shape)),
            upstream: upstream.to_vec(),
            tables: vec![Input { state: state(100), changed_at: Some(T), layer: Layer::Silver }],
            is_loading: false,
            rebuilding: Vec::new(),
            last: None,
            output: Some(state(at)),
            kept: None,
            unchanged_since: None,
        });
        built(&mut round, at, 0);
    }
    round
}

fn built(round: &mut Round, at: usize, took_us: i64) {
    let inputs = round.inputs(at);
    let pack = round.nodes[at].pack.pack.hash().to_owned();
    let node = &mut round.nodes[at];
    node.output.as_mut().unwrap().looked_up += 1;
    node.last = Some(GoldBuild {
        date: day(T),
        snapshot: 1,
        inputs,
        files: Vec::new(),
        rows: 0,
        pack,
        took_us,
        built_at: round.now,
        refresh: None,
    });
}

/// Changes the Silver table and advances the clock by a second.
fn change(round: &mut Round) {
    for node in &mut round.nodes {
        node.tables[0].state.looked_up += 1;
        node.tables[0].changed_at = Some(round.now);
    }
    round.now += S;
}

fn actions(round: &Round) -> Vec<Action> {
    decide(round, &vec![Pace::default(); round.nodes.len()], &[])
}

#[test]
fn a_downstream_mart_follows_without_its_own_debounce() {
    let mut round = round(&[(1, &[]), (1, &[]), (3_600, &[0])]);
    assert_eq!(actions(&round), [Rest; 3]);
    change(&mut round);
    assert_eq!(actions(&round), [Build(Auto); 3]);
    assert_eq!(chains(&round, &[0, 1, 2]), [vec![0, 2], vec![1]]);
}

#[test]
fn a_check_waits_longer_for_a_load_than_other_downstream_marts() {
    let mut round = round(&[(1, &[]), (1, &[0]), (1, &[1])]);
    round.nodes[2].mart.checks = vec!["m1".to_owned()];
    round.nodes[1].is_loading = true;
    change(&mut round);
    assert_eq!(actions(&round), [Build(Auto), Wait(T + 61 * S), Wait(T + 241 * S)]);
    round.nodes[1].is_loading = false;
    assert_eq!(actions(&round), [Build(Auto); 3]);
}

#[test]
fn a_mart_waits_for_a_stale_or_failed_upstream_mart() {
    let mut round = round(&[(30, &[]), (0, &[0])]);
    change(&mut round);
    assert_eq!(actions(&round), [Wait(T + 30 * S), Rest]);
    round.now = T + 40 * S;
    let failed =
        Pace { failure: Some(Failure::after(None, round.inputs(0), T)), ..Pace::default() };
    assert_eq!(decide(&round, &[failed, Pace::default()], &[]), [Wait(T + 60 * S), Rest]);
}

#[test]
fn continuous_changes_do_not_starve_a_mart_with_two_upstream_schedules() {
    let mut round = round(&[(6, &[]), (21, &[]), (0, &[0, 1])]);
    let mut builds = [0; 3];
    for _ in 0..189 {
        change(&mut round);
        for (at, action) in actions(&round).into_iter().enumerate() {
            if matches!(action, Build(_)) {
                built(&mut round, at, 0);
                assert!(round.current()[at], "built from a stale mart");
                builds[at] += 1;
            }
        }
    }
    assert_eq!(builds, [12, 3, 3]);
}

#[test]
fn an_upstream_mart_keeps_its_pause_while_its_reader_is_deferred() {
    let mut round = round(&[(30, &[]), (0, &[0])]);
    built(&mut round, 0, 0);
    change(&mut round);
    assert_eq!(actions(&round), [Build(Auto); 2]);
    let paces = [Pace::default(), Pace::default()];
    assert_eq!(decide(&round, &paces, &[1]), [Wait(T + 30 * S), Wait(T + S)]);
}

#[test]
fn builds_pause_only_while_changes_continue() {
    let mut round = round(&[(1, &[])]);
    let mut pace = Pace::default();
    let pauses = [0, 0, 0, 0, 300, 0].map(|quiet_seconds: i64| {
        built(&mut round, 0, 30 * S);
        round.now += quiet_seconds * S;
        change(&mut round);
        pace = pace.rested();
        pace.note_pending(round.nodes[0].last.as_ref(), round.now);
        decide(&round, std::slice::from_ref(&pace), &[]) != [Build(Auto)]
    });
    assert_eq!(pauses, [false, false, true, true, false, false]);
}

#[test]
fn one_full_build_between_refreshes_causes_no_pause() {
    let mut round = round(&[(1, &[]), (1, &[0])]);
    built(&mut round, 0, 30 * S);
    built(&mut round, 1, S);
    change(&mut round);
    let busy = Pace { early_builds: 3, ..Pace::default() };
    let keyed = Pace { follows_keyed: true, ..busy.clone() };
    assert_eq!(decide(&round, &[keyed, busy.clone()], &[]), [Build(Auto); 2]);
    assert_eq!(decide(&round, &[busy, Pace::default()], &[])[0], Wait(T + 300 * S));
}

#[test]
fn a_mart_with_a_short_debounce_follows_a_change_after_a_quiet_second_at_once() {
    let mut round = round(&[(5, &[]), (5, &[]), (15, &[])]);
    let busy = Pace { early_builds: 3, ..Pace::default() };
    let paces = [Pace::default(), busy, Pace::default()];
    round.now += 2 * S;
    change(&mut round);
    round.now = T + 2 * S;
    assert_eq!(decide(&round, &paces, &[]), [T + 2 * S + S / 10, T + 7 * S, T + 17 * S].map(Wait));
    round.nodes[0].is_loading = true;
    assert_eq!(decide(&round, &paces, &[])[0], Wait(T + 302 * S));
}

#[test]
fn marts_are_verified_in_turn_within_a_budget() {
    let round = round(&[(1, &[])]);
    let today = day(T) + 1;
    let build = |verified_on, is_unverified| GoldBuild {
        refresh: Some(Box::new(Refresh { verified_on, is_unverified, ..Refresh::default() })),
        ..round.nodes[0].last.clone().unwrap()
    };
    // A build of unknown cost uses the whole budget.
    let due =
        |builds: &[GoldBuild]| verify::due(&builds.iter().map(Some).collect::<Vec<_>>(), today);
    assert_eq!(due(&[build(None, false), build(Some(9), true), build(Some(8), true)]), [2]);
    assert!(due(&[build(Some(9), true), build(Some(today), false)]).is_empty());
    let failing = GoldBuild { date: today - 2, ..build(None, true) };
    assert_eq!(due(&[failing, build(Some(9), true)]), [1]);
}
