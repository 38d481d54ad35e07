//! Arranges a graph in columns from left to right.

use std::collections::{BTreeMap, BTreeSet};

/// The size of a node, as in the template.
const WIDTH: usize = 232;
const HEIGHT: usize = 52;
const COLUMN_GAP: usize = 64;
const ROW_GAP: usize = 16;

/// Pairs of an input and what is built from it.
pub(super) type Edges = BTreeSet<(String, String)>;

#[derive(Default)]
pub(super) struct Layout {
    pub width: usize,
    pub height: usize,
    /// The top left corner of each node.
    pub nodes: Vec<(String, usize, usize)>,
    pub paths: Vec<String>,
}

/// Places each node as close as possible to the left of its consumers.
fn ranks<'a>(focus: &'a str, edges: &'a Edges) -> BTreeMap<&'a str, usize> {
    let names = edges.iter().flat_map(|(from, to)| [from.as_str(), to.as_str()]).chain([focus]);
    let mut ranks: BTreeMap<&str, usize> = names.map(|name| (name, 0)).collect();
    let count = ranks.len();
    for _ in 0..count {
        for (from, to) in edges {
            let rank = ranks[to.as_str()].max(ranks[from.as_str()] + 1);
            ranks.insert(to, rank.min(count));
        }
    }
    let mut order: Vec<&str> = ranks.keys().copied().collect();
    order.sort_by_key(|name| std::cmp::Reverse(ranks[name]));
    for name in order {
        let nearest =
            edges.iter().filter(|(from, _)| from == name).map(|(_, to)| ranks[to.as_str()]).min();
        ranks.extend(nearest.map(|rank| (name, rank.saturating_sub(1))));
    }
    ranks
}

pub(super) fn layout(focus: &str, edges: &Edges) -> Layout {
    let ranks = ranks(focus, edges);
    // An edge gets a lane in each column that it crosses, so that it never runs behind a node.
    let mut columns = vec![BTreeSet::new(); ranks.values().max().map_or(1, |last| last + 1)];
    for (name, rank) in &ranks {
        columns[*rank].insert(*name);
    }
    for (from, to) in edges {
        for column in columns.iter_mut().take(ranks[to.as_str()]).skip(ranks[from.as_str()]) {
            column.insert(from.as_str());
        }
    }
    let space = |at: usize, name: &str| if ranks[name] == at { HEIGHT + ROW_GAP } else { ROW_GAP };
    let heights: Vec<usize> = columns
        .iter()
        .enumerate()
        .map(|(at, names)| names.iter().map(|name| space(at, name)).sum())
        .collect();
    let left = |at: usize| at * (WIDTH + COLUMN_GAP);
    let mut out = Layout {
        width: left(columns.len()) - COLUMN_GAP,
        height: heights.iter().copied().max().unwrap_or_default(),
        ..Layout::default()
    };
    let mut middles: BTreeMap<(usize, &str), usize> = BTreeMap::new();
    for (at, names) in columns.into_iter().enumerate() {
        // Ordering by the mean height of the inputs avoids most crossings.
        let mut names = Vec::from_iter(names);
        names.sort_by_cached_key(|name| {
            let inputs = edges
                .iter()
                .filter(|(_, to)| to == name && ranks[name] == at)
                .map(|(from, _)| from.as_str());
            let ys: Vec<usize> = inputs
                .chain([*name])
                .filter_map(|input| middles.get(&(at.checked_sub(1)?, input)).copied())
                .collect();
            ys.iter().sum::<usize>().checked_div(ys.len()).unwrap_or(usize::MAX)
        });
        let mut y = (out.height - heights[at]) / 2;
        for name in names {
            middles.insert((at, name), y + space(at, name) / 2);
            if ranks[name] == at {
                out.nodes.push((name.to_owned(), left(at), y + ROW_GAP / 2));
            }
            y += space(at, name);
        }
    }
    for (from, to) in edges {
        let first = ranks[from.as_str()];
        let last = ranks[to.as_str()];
        let mut y = middles[&(first, from.as_str())];
        let mut path = format!("M{} {y}", left(first) + WIDTH);
        for at in first + 1..=last {
            let next = middles[&(at, if at == last { to.as_str() } else { from.as_str() })];
            let x = left(at);
            let bend = left(at) - COLUMN_GAP / 2;
            path.push_str(&format!(
                "H{}C{bend} {y} {bend} {next} {} {next}H{x}",
                x - COLUMN_GAP,
                x - 8
            ));
            y = next;
        }
        out.paths.push(path);
    }
    out
}
