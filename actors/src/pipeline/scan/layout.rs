//! Maps record paths to their expected kinds and output columns.

use std::collections::{BTreeSet, HashMap};
use std::hash::{BuildHasherDefault, Hasher};

use arrow_schema::{DataType, Fields, Schema};
use lakewright_storage::pack::{Path, step};
use xxhash_rust::xxh3::xxh3_64;

use super::names::fold_name;

/// The path of the record itself.
pub const ROOT: u64 = 0x6c61_6b65;

/// Returns the path hash of a field.
pub fn child(parent: u64, key: u64) -> u64 {
    let mixed = (parent.rotate_left(23) ^ key).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed ^ (mixed >> 29)
}

/// Returns the path hash of a list's entries.
pub fn element(list: u64) -> u64 {
    child(list, 0x5b5d)
}

/// Kinds of JSON values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Null, which matches any kind.
    Null,
    /// A string, number or boolean.
    Scalar,
    /// An object.
    Object,
    /// A list.
    List,
}

/// The expected value at a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slot {
    /// The path in pack syntax.
    pub path: String,
    /// The expected kind, or `None` for any.
    pub kind: Option<Kind>,
    /// The value is kept as JSON.
    pub keep: bool,
    /// The output column.
    pub column: Option<u16>,
    /// The slot of the list entries, if they are mapped.
    pub entries: Option<u16>,
}

/// The positions that index a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Domain {
    /// The records.
    Rows,
    /// The entries of the lists of a column.
    Entries(u16),
}

/// A column to gather: of scalars, or of lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ColumnDef {
    /// Lists, not scalars.
    pub list: bool,
    /// The column's domain.
    pub domain: Domain,
    /// Whether JSON numbers get the [`NUMBER`] suffix, which exempts them from a custom format.
    pub marks_numbers: bool,
}

/// A suffix that marks a JSON number without changing its value, as in `12.5e+0`.
pub const NUMBER: &str = "e+0";

/// A pass-through hasher for keys that are already hashes.
#[derive(Default)]
pub struct IdentityHasher(u64);

impl Hasher for IdentityHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0 = xxh3_64(bytes);
    }

    fn write_u64(&mut self, n: u64) {
        self.0 = n;
    }
}

/// Slots by path.
#[derive(Default)]
pub struct Layout {
    slots: Vec<Slot>,
    columns: Vec<ColumnDef>,
    by_path: HashMap<u64, u16, BuildHasherDefault<IdentityHasher>>,
    /// Top-level fields by normalized name. `None` marks an ambiguous name.
    folded: HashMap<String, Option<(u16, u64)>>,
}

impl Layout {
    /// Creates the layout for `projection` and the JSON values at the `kept` paths.
    pub fn new<'a>(projection: &Schema, kept: impl IntoIterator<Item = &'a Path>) -> Self {
        let mut layout = Self::default();
        layout.fields(ROOT, "$", projection.fields(), Domain::Rows);
        let mut alone = Vec::new();
        for path in kept.into_iter().flat_map(Path::alternatives) {
            let mut hash = ROOT;
            let mut text = "$".to_owned();
            let names: Vec<&str> = path.field_names().collect();
            if let [name] = names[..] {
                alone.push(name.to_owned());
            }
            for (i, name) in names.iter().enumerate() {
                hash = child(hash, xxh3_64(name.as_bytes()));
                text.push_str(&step(name));
                let last = i + 1 == names.len();
                layout.add(
                    hash,
                    Slot {
                        path: text.clone(),
                        kind: (!last).then_some(Kind::Object),
                        keep: last,
                        column: None,
                        entries: None,
                    },
                );
            }
        }
        let field_names = projection.fields().iter().map(|f| f.name().clone()).chain(alone);
        for name in field_names.collect::<BTreeSet<String>>() {
            let path = child(ROOT, xxh3_64(name.as_bytes()));
            let slot = layout.slot(path).map(|slot| (slot, path));
            let folded_slot = layout.folded.entry(fold_name(&name)).or_insert(slot);
            *folded_slot = folded_slot.filter(|earlier| Some(*earlier) == slot);
        }
        for (path, slot) in &layout.by_path {
            layout.slots[usize::from(*slot)].entries = layout.by_path.get(&element(*path)).copied();
        }
        layout
    }

    fn add(&mut self, hash: u64, slot: Slot) {
        match self.by_path.get(&hash) {
            Some(at) => {
                let there = &mut self.slots[usize::from(*at)];
                there.keep |= slot.keep;
                there.kind = there.kind.or(slot.kind);
            }
            None => {
                self.by_path.insert(hash, self.slots.len() as u16);
                self.slots.push(slot);
            }
        }
    }

    fn fields(&mut self, parent: u64, text: &str, fields: &Fields, domain: Domain) {
        for field in fields {
            let path = format!("{text}{}", step(field.name()));
            self.value(
                child(parent, xxh3_64(field.name().as_bytes())),
                path,
                field.data_type(),
                domain,
            );
        }
    }

    fn value(&mut self, hash: u64, path: String, data_type: &DataType, domain: Domain) {
        let (kind, column) = match data_type {
            DataType::Struct(_) => (Kind::Object, None),
            DataType::List(_) => {
                (Kind::List, Some(ColumnDef { list: true, domain, marks_numbers: false }))
            }
            _ => (Kind::Scalar, Some(ColumnDef { list: false, domain, marks_numbers: false })),
        };
        // A list's column comes before the columns of its entries.
        let number = self.columns.len() as u16;
        self.columns.extend(column);
        match data_type {
            DataType::Struct(fields) => self.fields(hash, &path, fields, domain),
            DataType::List(item) => self.value(
                element(hash),
                format!("{path}[*]"),
                item.data_type(),
                Domain::Entries(number),
            ),
            _ => {}
        }
        self.add(
            hash,
            Slot {
                path,
                kind: Some(kind),
                keep: false,
                column: column.map(|_| number),
                entries: None,
            },
        );
    }

    /// Enables the [`NUMBER`] suffix at a path.
    pub fn mark_numbers(&mut self, path: &str) {
        let column = self.named(path).and_then(|slot| self.expects(slot).column);
        if let Some(column) = column.and_then(|column| self.columns.get_mut(usize::from(column))) {
            column.marks_numbers = true;
        }
    }

    /// Returns the output columns in projection order.
    pub fn columns(&self) -> &[ColumnDef] {
        &self.columns
    }

    /// Returns the slot of a path hash.
    pub fn slot(&self, path: u64) -> Option<u16> {
        self.by_path.get(&path).copied()
    }

    /// Returns the slot and path of the top-level field with the same normalized name.
    pub fn alias(&self, name: &str) -> Option<(u16, u64)> {
        self.folded.get(&fold_name(name)).copied().flatten()
    }

    /// Returns a slot's definition.
    pub fn expects(&self, slot: u16) -> &Slot {
        &self.slots[usize::from(slot)]
    }

    /// Returns the slot of a path in pack syntax.
    pub fn named(&self, path: &str) -> Option<u16> {
        self.slots.iter().position(|s| s.path == path).map(|i| i as u16)
    }
}
