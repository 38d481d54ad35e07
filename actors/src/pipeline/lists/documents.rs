//! Writes a JSON document for each element of a list, in the form that `Entity::of_elements` reads.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use arrow_array::builder::BinaryViewBuilder;
use lakewright_storage::pack::{Entity, PARENT_KEY, Path, Segment};
use serde_json::value::RawValue;

use crate::pipeline::paths::{json_paths, paths};
use crate::pipeline::scan::names::fold_name;
use crate::pipeline::verdict::reject::{Reason, Reject};

/// The most weight of one record's elements. Each repeats the fields that it takes from its parent.
const MAX_EXPANDED_BYTES: usize = 128 << 20;
/// What an element weighs besides its document: its ID and system columns.
const ELEMENT_BYTES: usize = 256;

/// A record's row among the accepted ones, followed by a position in each list.
pub(super) type Place = Vec<u32>;

type Members<'a> = BTreeMap<String, &'a RawValue>;

/// The part of a record or an outer element that the columns read.
enum Read {
    Whole,
    /// The fields with these folded names.
    Fields(BTreeSet<String>),
}

/// One list on the way to the elements.
struct Level {
    /// Its path, with `[*]`.
    each: Path,
    /// The fields that lead to it from the record or the outer element.
    steps: Vec<String>,
    /// What is read of that record or element.
    outer: Read,
    /// The quoted names of its element and position.
    element: String,
    position: String,
}

/// Finds the elements of one child entity.
pub(super) struct Expansion {
    levels: Vec<Level>,
}

/// The documents of a batch's elements.
#[derive(Default)]
pub(super) struct Documents {
    pub texts: BinaryViewBuilder,
    pub places: Vec<Place>,
    /// The approximate size of their rows.
    pub weight: usize,
}

/// A record that a parent has accepted.
pub(super) struct Parent<'a> {
    /// Its row among the accepted ones.
    pub row: u32,
    pub key: &'a str,
    pub json: &'a str,
    pub is_lossy: bool,
}

/// The search of one record.
struct Search<'a> {
    /// The outer elements that have no row.
    skipped: &'a HashSet<Place>,
    place: Place,
    /// The members that precede the current element.
    start: String,
    is_lossy: bool,
    bytes: usize,
    elements: Vec<(Place, String)>,
    fault: Option<Reject>,
}

fn quoted(name: &str) -> String {
    serde_json::Value::from(name).to_string()
}

fn member(name: String) -> Path {
    Path(vec![Segment::Field(name)], Vec::new())
}

fn first_field(steps: &[Segment]) -> Option<&str> {
    let Segment::Field(name) = steps.first()? else { return None };
    Some(name)
}

impl Expansion {
    /// Prepares to read the elements at `list_path`, and keeps all else out of the reader's
    /// `_extra`.
    pub fn new(list_path: &Path, reader: &mut Entity) -> Self {
        let all = list_path.levels();
        let read = paths(reader).into_iter().chain(json_paths(reader));
        let read: Vec<Path> = read.flat_map(Path::alternatives).cloned().collect();
        let element_names: Vec<String> = all.iter().map(Path::element_member).collect();
        let mut known_paths =
            Vec::from_iter(all.iter().map(|level| member(level.position_member())));
        let mut levels = Vec::new();
        for (depth, level) in all.iter().enumerate() {
            let outer =
                depth.checked_sub(1).map(|above| (&element_names[above], all[above].0.len()));
            let names: Option<Vec<&str>> = match outer {
                None => {
                    let names = read.iter().filter_map(|path| first_field(&path.0));
                    Some(
                        names
                            .filter(|name| {
                                element_names.iter().all(|element_name| element_name != name)
                            })
                            .collect(),
                    )
                }
                Some((name, _)) => {
                    let inside = read.iter().filter(|p| first_field(&p.0) == Some(name.as_str()));
                    inside.map(|path| first_field(&path.0[1..])).collect()
                }
            };
            match outer {
                None => {
                    known_paths.extend(names.iter().flatten().map(|&name| member(name.to_owned())))
                }
                Some((name, _)) => known_paths.push(member(name.clone())),
            }
            let steps = Path(level.0[outer.map_or(0, |(_, end)| end)..].to_vec(), Vec::new());
            levels.push(Level {
                each: level.clone(),
                steps: steps.field_names().map(str::to_owned).collect(),
                outer: names.map_or(Read::Whole, |names| {
                    let names = names.into_iter().filter(|name| *name != PARENT_KEY);
                    Read::Fields(names.map(fold_name).collect())
                }),
                element: quoted(&element_names[depth]),
                position: quoted(&level.position_member()),
            });
        }
        reader.add_known(known_paths);
        Self { levels }
    }

    /// Returns the record's field that holds the outermost list.
    pub fn field(&self) -> &str {
        self.levels.first().and_then(|level| level.steps.first()).map_or("", String::as_str)
    }

    /// Returns the path of one element, such as `$.lines[2]`.
    pub fn describe(&self, place: &[u32]) -> String {
        let mut positions = place.iter().skip(1);
        let steps = self.levels.last().into_iter().flat_map(|level| &level.each.0);
        let at = |step: &Segment| match step {
            Segment::Each => {
                positions.next().map_or(Segment::Each, |n| Segment::Index(*n as usize))
            }
            other => other.clone(),
        };
        Path(steps.map(at).collect(), Vec::new()).primary_text()
    }

    /// Returns the unmapped fields of an element, given those of its document.
    pub fn own_fields<'a>(&self, extra: &'a str) -> &'a str {
        let name = self.levels.last().map_or("", |level| &level.element);
        let inner = || extra.strip_prefix('{')?.strip_prefix(name)?.strip_prefix(':');
        let inner = inner().and_then(|rest| rest.strip_suffix('}'));
        inner.filter(|text| serde_json::from_str::<Members<'_>>(text).is_ok()).unwrap_or(extra)
    }

    /// Adds the elements of a record. Returns the reason if some cannot be read.
    pub fn expand(
        &self,
        parent: &Parent<'_>,
        skipped: &HashSet<Place>,
        out: &mut Documents,
    ) -> Option<Reject> {
        let mut search = Search {
            skipped,
            place: vec![parent.row],
            start: format!("{{{}:{}", quoted(PARENT_KEY), quoted(parent.key)),
            is_lossy: parent.is_lossy,
            bytes: 0,
            elements: Vec::new(),
            fault: None,
        };
        self.search(0, parent.json, &mut search);
        if search.bytes > MAX_EXPANDED_BYTES {
            let detail = format!(
                "the elements of {} take more than {} MiB together with the fields of their \
                 parent; read fewer of those, or divide the record",
                self.describe(&[]),
                MAX_EXPANDED_BYTES >> 20
            );
            return Some(Reject::new(Reason::Oversize, detail));
        }
        for (place, text) in search.elements {
            out.weight += text.len() + ELEMENT_BYTES;
            out.places.push(place);
            out.texts.append_value(text);
        }
        search.fault
    }

    /// Searches the record or an outer element for the list at `depth`.
    fn search(&self, depth: usize, outer: &str, search: &mut Search<'_>) {
        let level = &self.levels[depth];
        let is_last = depth + 1 == self.levels.len();
        let members = serde_json::from_str::<Members<'_>>(outer);
        if let (0, Err(e)) = (depth, &members) {
            search.fault = Some(Reject::new(Reason::Parse, format!("cannot read its lists: {e}")));
        }
        let members = members.unwrap_or_default();
        let Some(list) = descend(outer, &members, &level.steps) else { return };
        let Ok(elements) = serde_json::from_str::<Vec<&RawValue>>(list) else {
            // The entity of an outer list reports its own.
            if is_last && search.fault.is_none() && (search.is_lossy || !is_blank(list)) {
                let path = self.describe(&search.place);
                let detail = format!("{} is not a list", path.trim_end_matches("[*]"));
                let rule = Some("list".to_owned());
                search.fault = Some(Reject { reason: Reason::Schema, detail, rule });
            }
            return;
        };
        let name = depth.checked_sub(1).map(|above| self.levels[above].element.as_str());
        level.outer.write(name, outer, &members, &mut search.start);
        let length = search.start.len();
        for (position, element) in (0..).zip(elements) {
            search.place.push(position);
            search.start.extend([",", &level.position, ":", &position.to_string()]);
            if is_last {
                let text = format!("{},{}:{}}}", search.start, level.element, element.get());
                search.bytes += text.len() + if search.is_lossy { 0 } else { ELEMENT_BYTES };
                search.elements.push((search.place.clone(), text));
            } else if !search.skipped.contains(&search.place) {
                self.search(depth + 1, element.get(), search);
            }
            search.start.truncate(length);
            search.place.pop();
            if search.bytes > MAX_EXPANDED_BYTES {
                return;
            }
        }
    }
}

impl Read {
    /// Appends the fields of a record, or an element as the member `name`.
    fn write(&self, name: Option<&str>, whole: &str, members: &Members<'_>, out: &mut String) {
        let fields: Vec<String> = match self {
            Self::Whole => return out.extend([",", name.unwrap_or_default(), ":", whole]),
            Self::Fields(names) if names.is_empty() => return,
            Self::Fields(names) => {
                let read = members.iter().filter(|(name, _)| names.contains(&fold_name(name)));
                read.map(|(name, value)| format!("{}:{}", quoted(name), value.get())).collect()
            }
        };
        match name {
            Some(name) => out.extend([",", name, ":{", &fields.join(","), "}"]),
            None => fields.iter().for_each(|field| out.extend([",", field])),
        }
    }
}

/// Returns whether a value is one of those that services send instead of an empty list.
fn is_blank(json: &str) -> bool {
    let inside = json.strip_prefix('{').and_then(|rest| rest.strip_suffix('}'));
    matches!(json, "false" | "\"\"") || inside.is_some_and(|members| members.trim().is_empty())
}

/// Returns the value at these fields of an object, unless it is null.
fn descend<'a>(whole: &'a str, members: &Members<'a>, steps: &[String]) -> Option<&'a str> {
    let mut value = match steps.first() {
        Some(name) => members.get(name).copied()?.get(),
        None => whole,
    };
    for name in steps.iter().skip(1) {
        value = serde_json::from_str::<Members<'a>>(value).ok()?.remove(name)?.get();
    }
    (value != "null").then_some(value)
}
