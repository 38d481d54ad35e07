//! Property test: after any cluster events, placement obeys its rules and converges.

use proptest::prelude::*;

use super::*;

#[derive(Clone, Debug)]
enum Event {
    Joins {
        labels: usize,
        spare: u32,
    },
    /// A node toggles between active and inactive.
    Turns(usize),
    Leaves(usize),
    /// A tenant adds units with these loads.
    Begins {
        of: u64,
        loads: Vec<u32>,
        wants: usize,
    },
    Ends(usize),
    /// Each unit's load changes by its own factor, up to this.
    Loads(u32),
}

const LABELS: [&[(&str, &str)]; 7] = [
    &[],
    &[("disk", "nvme")],
    &[("spot", "")],
    &[("spot", ""), ("disk", "nvme")],
    &[("query", "")],
    &[("ingest", "")],
    &[("ingest", ""), ("spot", "1")],
];

fn event() -> impl Strategy<Value = Event> {
    // Labels that affect other nodes' eligibility are rare.
    let labels = prop_oneof![8 => 0usize..4, 1 => 4usize..7];
    prop_oneof![
        4 => (labels, 1u32..4).prop_map(|(labels, spare)| Event::Joins { labels, spare }),
        3 => any::<usize>().prop_map(Event::Turns),
        1 => any::<usize>().prop_map(Event::Leaves),
        4 => (0u64..6, prop::collection::vec(0u32..1_000, 1..40), prop_oneof![6 => Just(0usize), 1 => Just(1usize)])
            .prop_map(|(of, loads, wants)| Event::Begins { of, loads, wants }),
        1 => any::<usize>().prop_map(Event::Ends),
        2 => (2u32..20).prop_map(Event::Loads),
    ]
}

fn happen(problem: &mut Problem, event: Event, next: &mut u64) {
    *next += 1;
    let Problem { nodes, units } = problem;
    match event {
        Event::Joins { labels, spare } => {
            nodes.push(PlacementNode { spare: f64::from(spare), ..node(*next, LABELS[labels]) })
        }
        Event::Turns(n) if !nodes.is_empty() => {
            let n = n % nodes.len();
            nodes[n].takes_work = !nodes[n].takes_work;
        }
        Event::Leaves(n) if !nodes.is_empty() => _ = nodes.swap_remove(n % nodes.len()),
        Event::Begins { of, loads, wants } => units.extend(loads.into_iter().map(|load| {
            *next += 1;
            let unit = if load % 2 == 0 {
                shard(*next, of, load.into())
            } else {
                bucket(*next as u32, of, load.into())
            };
            PlacementUnit { wants: texts(LABELS[wants]), ..unit }
        })),
        Event::Ends(n) if !units.is_empty() => _ = units.swap_remove(n % units.len()),
        Event::Loads(most) => units
            .iter_mut()
            .zip(1u32..)
            .for_each(|(u, n)| u.load *= f64::from(1 + n * n % most) / f64::from(most) * 2.0),
        _ => {}
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    #[test]
    fn rules_hold_over_any_history(events in prop::collection::vec(event(), 1..16), limit in 1usize..20) {
        let mut problem = Problem::default();
        let mut next = 0;
        for event in events {
            happen(&mut problem, event, &mut next);
            let first = solve(&problem, limit);
            let mut turned = problem.clone();
            turned.nodes.reverse();
            let half = turned.units.len() / 2;
            turned.units.rotate_left(half);
            prop_assert_eq!(&first, &solve(&turned, limit), "the result depends on input order");
            let (settled, rounds) = settle(problem, limit);
            prop_assert_eq!(&first, &rounds[0], "the result is not deterministic");
            problem = settled;
        }
    }
}
