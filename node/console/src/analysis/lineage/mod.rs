//! The sources and consumers of one table, as a graph and as lists.

mod layout;

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use lakewright_api::admin as pb;

use self::layout::{Edges, Layout, layout};
use super::catalog::{self, link, qualified};
use super::{Choice, choices, clip, page};
use crate::web::{Context, Error, Response, Result, fmt, optional, segment, url};

const MAX_DEPTH: usize = 6;
/// Maximum nodes that are drawn per step and direction. The lists have the others.
const MAX_DRAWN: usize = 15;
/// The commits and source ranges that are examined to find a table's connectors.
const WALKED: u32 = 2_000;

#[derive(Clone, Default)]
struct Node {
    name: String,
    label: String,
    layer: String,
    detail: String,
    href: String,
    is_focus: bool,
    x: usize,
    y: usize,
}

struct Neighbour {
    node: Node,
    /// The node through which it is reached.
    next: String,
}

struct Side {
    title: &'static str,
    relation: &'static str,
    neighbours: Vec<Neighbour>,
}

#[derive(Default, Template)]
#[template(path = "analysis/lineage.html")]
struct Lineage {
    focus: String,
    href: String,
    tables: Vec<Choice>,
    depths: Vec<Choice>,
    layout: Layout,
    nodes: Vec<Node>,
    sides: Vec<Side>,
    notices: BTreeSet<&'static str>,
}

#[derive(Default)]
struct Graph {
    nodes: BTreeMap<String, Node>,
    edges: Edges,
}

impl Graph {
    async fn read(cx: &Context) -> Result<Self> {
        let mut graph = Self::default();
        let marts = catalog::marts(cx).await?;
        for table in catalog::tables(cx, pb::Layer::Unspecified).await? {
            if matches!(table.layer(), pb::Layer::Bronze | pb::Layer::System)
                || catalog::is_auxiliary(&table)
            {
                continue;
            }
            let name = qualified(&table);
            let mart = catalog::mart_of(&table, &marts);
            let rows = fmt::plural(mart.map_or(table.rows, |mart| mart.rows), "row");
            let is_stale = mart.is_some_and(|mart| mart.stale);
            graph.add(&name, &if is_stale { format!("{rows} · rebuild due") } else { rows });
            if table.layer() == pb::Layer::Platinum && mart.is_none() {
                graph.edges.insert((super::search::indexed_table(&table.subject), name));
            }
        }
        for mart in &marts {
            let name = graph.resolve(&mart.name, ["gold", "platinum"]);
            graph.add(&name, "not built");
            for input in &mart.reads {
                graph.connect(input, &name);
            }
        }
        let defined = catalog::metrics(cx).await?;
        for model in &defined.models {
            let name = format!("metrics.{}", model.name);
            let count = defined.metrics.iter().filter(|metric| metric.model == model.name).count();
            graph.add(&name, &fmt::plural(count as u64, "metric"));
            let input = graph.resolve(&model.table, ["gold", "silver"]);
            graph.connect(&input, &name);
        }
        Ok(graph)
    }

    /// Qualifies a name with the first of the layers that has it.
    fn resolve(&self, name: &str, layers: [&str; 2]) -> String {
        if name.contains('.') {
            return name.to_owned();
        }
        let mut names = layers.into_iter().map(|layer| format!("{layer}.{name}"));
        names.find(|name| self.nodes.contains_key(name)).unwrap_or_else(|| format!("gold.{name}"))
    }

    /// Replaces the name of a table's changes, history or days with that of the table.
    fn base<'a>(&self, name: &'a str) -> &'a str {
        match name.rsplit_once("__") {
            Some((base, _)) if !self.nodes.contains_key(name) && self.nodes.contains_key(base) => {
                base
            }
            _ => name,
        }
    }

    fn connect(&mut self, input: &str, to: &str) {
        let input = self.base(input);
        if input != to {
            self.edges.insert((input.to_owned(), to.to_owned()));
        }
    }

    fn add(&mut self, name: &str, detail: &str) -> &mut Node {
        let (layer, label) = name.split_once('.').unwrap_or(("view", name));
        self.nodes.entry(name.to_owned()).or_insert_with(|| Node {
            name: name.to_owned(),
            label: clip(label, 28),
            layer: layer.to_owned(),
            detail: clip(
                &if detail.is_empty() { layer.to_owned() } else { format!("{layer} · {detail}") },
                36,
            ),
            href: url("/lineage", &[("table", name)]),
            ..Node::default()
        })
    }

    /// Adds the connectors that wrote a Silver table. Returns whether older commits were skipped.
    async fn add_connectors(&mut self, cx: &Context, table: &str) -> Result<bool> {
        let graph = optional(cx.admin().walk_lineage(walk(cx, table, 2, WALKED)).await)?
            .unwrap_or_default();
        let ids: BTreeSet<String> =
            graph.nodes.iter().filter_map(|node| node.facts.get("connector").cloned()).collect();
        for id in ids {
            let request = pb::GetConnectorRequest { tenant: cx.tenant(), connector: id.clone() };
            let connector = optional(cx.admin().get_connector(request).await)?;
            let (name, detail, href) = match connector {
                Some(c) => (c.name, "", format!("/connectors/{}", segment(&id))),
                None => (id, "deleted", "/connectors".to_owned()),
            };
            let name = format!("connector.{name}");
            self.add(&name, detail).href = href;
            self.edges.insert((name, table.to_owned()));
        }
        Ok(graph.truncated)
    }
}

fn walk(cx: &Context, table: &str, max_depth: u32, limit: u32) -> pb::WalkLineageRequest {
    let from = Some(pb::walk_lineage_request::From::Table(table.to_owned()));
    pb::WalkLineageRequest {
        tenant: cx.tenant(),
        from,
        direction: pb::LineageDirection::Up.into(),
        max_depth,
        limit,
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let mut graph = Graph::read(&cx).await?;
    let degree =
        |name: &str| graph.edges.iter().filter(|(from, to)| from == name || to == name).count();
    let focus = match cx.param("table") {
        "" => graph.nodes.keys().rev().max_by_key(|name| degree(name)).cloned().unwrap_or_default(),
        name => graph.base(&graph.resolve(name, ["gold", "silver"])).to_owned(),
    };
    let is_known = graph.nodes.contains_key(&focus);
    let exists = is_known || focus.is_empty() || degree(&focus) > 0;
    // The API checks the right to see lineage, and finds all tables behind a view or a model.
    match cx.admin().walk_lineage(walk(&cx, &focus, 1, 200)).await {
        Ok(response) if !is_known || focus.starts_with("metrics.") => {
            for node in response.into_inner().nodes.iter().filter(|node| node.depth == 0) {
                graph.connect(node.label.split(' ').next().unwrap_or_default(), &focus);
            }
        }
        Err(status) if !exists || status.code() == tonic::Code::PermissionDenied => {
            return Err(Error::from(status));
        }
        _ => {}
    }
    // A mart can read an optional table that the tenant does not have.
    let href = if !is_known && focus.starts_with("silver.") {
        "/tables".to_owned()
    } else {
        link(&focus).href
    };
    let mut body = Lineage { href, focus, ..Lineage::default() };
    if !body.focus.is_empty() {
        let depth = cx.param("depth").parse::<usize>().unwrap_or(1).clamp(1, MAX_DEPTH);
        let node = graph.add(&body.focus, "");
        node.is_focus = true;
        node.href = body.href.clone();
        body.tables = choices(graph.nodes.keys(), &body.focus);
        body.depths = choices((1..=MAX_DEPTH).map(|n| n.to_string()), &depth.to_string());
        let mut drawn = follow(&cx, &mut graph, &mut body, true, depth).await?;
        drawn.extend(follow(&cx, &mut graph, &mut body, false, depth).await?);
        body.layout = layout(&body.focus, &drawn);
        for (name, x, y) in &body.layout.nodes {
            body.nodes.push(Node { x: *x, y: *y, ..graph.add(name, "").clone() });
        }
    }
    cx.render(page("lineage", "Lineage"), &body)
}

/// Lists the neighbours in one direction, and returns the edges to draw.
async fn follow(
    cx: &Context,
    graph: &mut Graph,
    body: &mut Lineage,
    is_up: bool,
    depth: usize,
) -> Result<Edges> {
    let mut drawn = Edges::new();
    let mut neighbours = Vec::new();
    let mut level = vec![body.focus.clone()];
    let mut seen = BTreeSet::from([body.focus.clone()]);
    for _ in 0..depth {
        for name in std::mem::take(&mut level) {
            if is_up && name.starts_with("silver.") && graph.add_connectors(cx, &name).await? {
                body.notices
                    .insert("Connectors are taken from recent commits, so some may be missing.");
            }
            let edges =
                graph.edges.iter().filter(|(from, to)| name == *if is_up { to } else { from });
            for edge in edges.cloned().collect::<Vec<_>>() {
                let other = if is_up { &edge.0 } else { &edge.1 };
                neighbours
                    .push(Neighbour { node: graph.add(other, "").clone(), next: name.clone() });
                if level.len() < MAX_DRAWN && seen.insert(other.clone()) {
                    level.push(other.clone());
                }
                match seen.contains(other) {
                    true => drawn.insert(edge),
                    false => body
                        .notices
                        .insert("Some neighbours are only listed below. Select one to follow it."),
                };
            }
        }
    }
    let (title, relation) = if is_up { ("Upstream", "feeds") } else { ("Downstream", "reads") };
    body.sides.push(Side { title, relation, neighbours });
    Ok(drawn)
}
