//! A single-pass JSON scanner. It checks syntax and depth, detects duplicate keys and type
//! mismatches, fingerprints each record's shape, and extracts the columns and JSON values that the
//! [`Layout`] requests.

mod bytes;
pub mod columnar;
pub mod columns;
pub mod json_columns;
pub mod json_text;
pub mod key_prediction;
pub mod layout;
pub mod names;
pub mod null_words;
pub mod projection;

use std::collections::BTreeMap;

use arrow_array::{Array as _, RecordBatch, StringViewArray};

use super::verdict::reject::{Reason, Reject};
pub(crate) use bytes::string_end;
use bytes::{deduplicate_keys, has_duplicates, key_hash, scalar_end, skip_space};
use columns::ColumnBuilders;
use key_prediction::{KeyPredictor, NONE, RECORD};
use layout::{Kind, Layout, ROOT, child, element};

/// The maximum nesting depth, which protects recursive decoders.
pub const MAX_DEPTH: usize = 128;

/// A batch whose mapped fields are extracted as strings.
pub struct Decoded {
    /// The columns of the projection. Rejected records are null.
    pub columns: RecordBatch,
    /// The records as JSON. They are null for CSV if no entity reads them.
    pub texts: json_text::Texts,
    /// Each record's shape, or `None` if it is rejected.
    pub scans: Vec<Option<Scan>>,
    /// Records rejected for all entities.
    pub rejects: BTreeMap<usize, Reject>,
    /// Values that stay JSON.
    pub captures: Vec<Capture>,
    /// Values of the wrong kind.
    pub mismatches: Vec<Mismatch>,
}

/// The result of scanning one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scan {
    /// Fingerprint of the keys outside lists, in order, with their depth.
    pub shape: u64,
    /// Whether an object has duplicate keys. The last value wins.
    pub duplicate_keys: bool,
}

/// A value kept as JSON: its slot of the layout, and its bytes in the record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Capture {
    /// The record.
    pub row: u32,
    /// The slot.
    pub slot: u16,
    /// First byte.
    pub start: u32,
    /// After the last byte.
    pub end: u32,
}

/// A value whose kind does not match its slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The record.
    pub row: u32,
    /// The slot.
    pub slot: u16,
}

/// A value whose key matches a pack field only after normalization.
struct Alias {
    slot: u16,
    /// The path of the pack field.
    path: u64,
    start: usize,
    end: usize,
    escaped: bool,
}

/// An object or a list that is open.
#[derive(Clone, Copy)]
struct Frame {
    object: bool,
    /// The parent path of its fields or entries.
    path: u64,
    /// The slot of the list entries.
    entries: Option<u16>,
    /// The column that counts the entries.
    counts: Option<u16>,
    capture: Option<(u16, u32)>,
    /// The key that contains this frame, and the last key seen in it.
    owner: u32,
    last: u32,
    /// The object's sequence number, used to detect duplicate keys.
    object_number: u64,
    /// The start of this frame's uncached key hashes in `Scanner::keys`.
    first_key: usize,
}

/// Scans records one at a time, reusing its buffers.
pub struct Scanner<'a> {
    layout: &'a Layout,
    frames: Vec<Frame>,
    predictor: KeyPredictor,
    objects: u64,
    keys: Vec<u64>,
    aliases: Vec<Alias>,
    row: u32,
    /// The output columns.
    pub gather: ColumnBuilders<'a>,
    /// Values kept as JSON, in the order of records.
    pub captures: Vec<Capture>,
    /// Type mismatches, in record order.
    pub mismatches: Vec<Mismatch>,
    /// The row, start and end of each `NaN` or infinity.
    pub non_finite: Vec<(u32, u32, u32)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Expect {
    Value,
    ValueOrEnd,
    Key,
    KeyOrEnd,
    Colon,
    CommaOrEnd,
}

type Refusal = (Reason, String);

impl<'a> Scanner<'a> {
    /// Creates a scanner for a layout.
    pub fn new(layout: &'a Layout) -> Self {
        let gather = ColumnBuilders::new(layout);
        Self {
            layout,
            frames: Vec::new(),
            predictor: KeyPredictor::default(),
            objects: 0,
            keys: Vec::new(),
            aliases: Vec::new(),
            row: 0,
            gather,
            captures: Vec::new(),
            mismatches: Vec::new(),
            non_finite: Vec::new(),
        }
    }

    /// Scans the records that are not in `rejects`, and adds those that are invalid.
    pub(super) fn scan_all(
        &mut self,
        json: &StringViewArray,
        rejects: &mut BTreeMap<usize, Reject>,
    ) -> Vec<Option<Scan>> {
        (0..json.len())
            .map(|row| {
                if rejects.contains_key(&row) {
                    return None;
                }
                match self.scan(row, json.value(row).as_bytes()) {
                    Ok(scan) => Some(scan),
                    Err((reason, detail)) => {
                        rejects.insert(row, Reject::new(reason, detail));
                        None
                    }
                }
            })
            .collect()
    }

    /// Scans one record, which must be valid UTF-8.
    pub fn scan(&mut self, row: usize, bytes: &[u8]) -> Result<Scan, Refusal> {
        let captures = self.captures.len();
        let mismatches = self.mismatches.len();
        self.row = row as u32;
        self.gather.begin(row);
        let mut scan = self.record(bytes);
        if scan.as_ref().is_ok_and(|s| s.duplicate_keys) {
            // The last duplicate wins, so deduplicate the record and scan it again.
            self.gather.undo();
            let captures = self.captures.len();
            let mismatches = self.mismatches.len();
            let last = deduplicate_keys(bytes).ok_or_else(|| {
                (Reason::Parse, "cannot parse a record with duplicate keys".to_owned())
            });
            scan = last.and_then(|text| self.record(text.as_bytes())).and(scan);
            self.captures.truncate(captures);
            self.mismatches.truncate(mismatches);
        }
        if scan.is_err() {
            self.gather.undo();
            self.captures.truncate(captures);
            self.mismatches.truncate(mismatches);
        }
        scan
    }

    fn record(&mut self, bytes: &[u8]) -> Result<Scan, Refusal> {
        let bad = |why: &str, at: usize| Err((Reason::Parse, format!("{why} at byte {at}")));
        self.frames.clear();
        self.keys.clear();
        self.aliases.clear();
        let record = self.objects + 1;
        let mut scan = Scan { shape: 0, duplicate_keys: false };
        let mut lists = 0usize;
        let mut i = skip_space(bytes, 0);
        match bytes.get(i) {
            None => return bad("empty record", 0),
            Some(b'{') => {}
            Some(_) => return bad("expected a JSON object", i),
        }
        let mut expect = Expect::Value;
        // The path, owning key and slot of the next value.
        let mut path = ROOT;
        let mut owner = RECORD;
        let mut slot = None;
        loop {
            i = skip_space(bytes, i);
            let Some(&b) = bytes.get(i) else { return bad("unexpected end of record", i) };
            match (expect, b) {
                (Expect::Key | Expect::KeyOrEnd, b'"') => {
                    let depth = self.frames.len() as u64;
                    let Some(frame) = self.frames.last_mut() else {
                        return bad("key outside the object", i);
                    };
                    let hash;
                    if let Some((key, len)) =
                        self.predictor.guess((frame.path, frame.owner, frame.last), &bytes[i..])
                    {
                        frame.last = key;
                        owner = key;
                        i += len;
                        expect = Expect::Value;
                        let key = self.predictor.key(key);
                        hash = key.hash;
                        path = key.path;
                        slot = key.slot;
                    } else {
                        let Some(end) = string_end(bytes, i + 1) else {
                            return bad("unterminated or invalid string", i);
                        };
                        let name = &bytes[i + 1..end];
                        let read = key_hash(name);
                        hash = read.0;
                        path = child(frame.path, hash);
                        match self.predictor.find(
                            self.layout,
                            (frame.path, frame.owner, frame.last),
                            name,
                            read,
                        ) {
                            Some(key) => {
                                frame.last = key;
                                owner = key;
                                slot = self.predictor.key(key).slot;
                            }
                            None => {
                                self.keys.push(hash);
                                owner = NONE;
                                slot = self.layout.slot(path);
                            }
                        }
                        expect = Expect::Colon;
                        i = end + 1;
                    }
                    scan.duplicate_keys |=
                        owner != NONE && self.predictor.mark_seen(owner, frame.object_number);
                    if lists == 0 {
                        scan.shape = (scan.shape.rotate_left(5) ^ hash ^ depth)
                            .wrapping_mul(0x9e37_79b9_7f4a_7c15);
                    }
                }
                (Expect::Colon, b':') => {
                    expect = Expect::Value;
                    i += 1;
                }
                (Expect::CommaOrEnd, b',') => {
                    let Some(frame) = self.frames.last() else {
                        return bad("comma outside the object", i);
                    };
                    if frame.object {
                        expect = Expect::Key;
                    } else {
                        expect = Expect::Value;
                        path = frame.path;
                        owner = frame.owner;
                        slot = frame.entries;
                    }
                    i += 1;
                }
                (Expect::Value | Expect::ValueOrEnd, b'{' | b'[') => {
                    if self.frames.len() == MAX_DEPTH {
                        return Err((
                            Reason::TooDeep,
                            format!("nesting exceeds {MAX_DEPTH} levels at byte {i}"),
                        ));
                    }
                    self.count_entry();
                    let object = b == b'{';
                    let capture = self
                        .check_kind(slot, if object { Kind::Object } else { Kind::List })
                        .map(|s| (s, i as u32));
                    let mut entries = None;
                    let mut counts = None;
                    if object {
                        self.objects += 1;
                        expect = Expect::KeyOrEnd;
                    } else {
                        lists += 1;
                        path = element(path);
                        if let Some(list) = slot.map(|s| self.layout.expects(s)) {
                            entries = list.entries;
                            counts = list.column.filter(|_| list.kind == Some(Kind::List));
                        }
                        counts.iter().for_each(|list| self.gather.list(*list));
                        slot = entries;
                        expect = Expect::ValueOrEnd;
                    }
                    let object_number = self.objects;
                    let first_key = self.keys.len();
                    self.frames.push(Frame {
                        object,
                        path,
                        entries,
                        counts,
                        capture,
                        owner,
                        last: NONE,
                        object_number,
                        first_key,
                    });
                    i += 1;
                }
                (Expect::KeyOrEnd | Expect::ValueOrEnd | Expect::CommaOrEnd, b'}' | b']') => {
                    let Some(frame) = self.frames.pop() else {
                        return bad("unexpected closing bracket", i);
                    };
                    if frame.object != (b == b'}') {
                        return bad("mismatched closing bracket", i);
                    }
                    i += 1;
                    if let Some((slot, start)) = frame.capture {
                        self.captures.push(Capture { row: self.row, slot, start, end: i as u32 });
                    }
                    lists -= usize::from(!frame.object);
                    if self.keys.len() > frame.first_key {
                        scan.duplicate_keys |= has_duplicates(&mut self.keys[frame.first_key..]);
                        self.keys.truncate(frame.first_key);
                    }
                    if self.frames.is_empty() {
                        let rest = skip_space(bytes, i);
                        if rest < bytes.len() {
                            return bad("unexpected data after the object", rest);
                        }
                        return match self.take_aliases(bytes, record) {
                            Ok(()) => Ok(scan),
                            Err(why) => bad(why, 0),
                        };
                    }
                    expect = Expect::CommaOrEnd;
                }
                (Expect::Value | Expect::ValueOrEnd, _) => {
                    self.count_entry();
                    let Some((end, escaped)) = scalar_end(bytes, i) else {
                        return bad("invalid JSON value", i);
                    };
                    let is_own = slot.is_none() && owner != NONE && self.frames.len() == 1;
                    let alias = is_own.then(|| self.predictor.key(owner).alias).flatten();
                    if let Some((slot, path)) = alias.filter(|_| b != b'n') {
                        self.aliases.push(Alias { slot, path, start: i, end, escaped });
                    }
                    if matches!(bytes[end - 1], b'N' | b'y') && b != b'"' {
                        self.non_finite.push((self.row, i as u32, end as u32));
                    }
                    if let Some(slot) = slot {
                        let kind = if b == b'n' { Kind::Null } else { Kind::Scalar };
                        if self.check_kind(Some(slot), kind).is_some() {
                            self.captures.push(Capture {
                                row: self.row,
                                slot,
                                start: i as u32,
                                end: end as u32,
                            });
                        }
                        let wanted = self.layout.expects(slot);
                        if let Some(column) = wanted
                            .column
                            .filter(|_| kind == Kind::Scalar && wanted.kind == Some(Kind::Scalar))
                            && let Err(why) = self.gather.scalar(column, &bytes[i..end], escaped)
                        {
                            return bad(why, i);
                        }
                    }
                    expect = Expect::CommaOrEnd;
                    i = end;
                }
                (Expect::Key | Expect::KeyOrEnd, _) => return bad("expected a key", i),
                (Expect::Colon, _) => return bad("expected a colon", i),
                (Expect::CommaOrEnd, _) => return bad("expected a comma or closing bracket", i),
            }
        }
    }

    /// Fills each absent pack field from its alias, provided that there is exactly one.
    fn take_aliases(&mut self, bytes: &[u8], record: u64) -> Result<(), &'static str> {
        let aliases = std::mem::take(&mut self.aliases);
        for alias in &aliases {
            let is_one = aliases.iter().filter(|a| a.slot == alias.slot).count() == 1;
            if !is_one || self.predictor.was_seen(alias.path, record) {
                continue;
            }
            let start = alias.start as u32;
            let end = alias.end as u32;
            if self.check_kind(Some(alias.slot), Kind::Scalar).is_some() {
                self.captures.push(Capture { row: self.row, slot: alias.slot, start, end });
            }
            let wanted = self.layout.expects(alias.slot);
            if let Some(column) = wanted.column.filter(|_| wanted.kind == Some(Kind::Scalar)) {
                self.gather.scalar(column, &bytes[alias.start..alias.end], alias.escaped)?;
            }
        }
        self.aliases = aliases;
        Ok(())
    }

    /// Counts the next value if it is an entry of a mapped list.
    fn count_entry(&mut self) {
        if let Some(list) = self.frames.last().and_then(|f| f.counts) {
            self.gather.entry(list);
        }
    }

    /// Records any type mismatch. Returns the slot if its value is kept as JSON.
    fn check_kind(&mut self, slot: Option<u16>, kind: Kind) -> Option<u16> {
        let slot = slot?;
        let expected = self.layout.expects(slot);
        if kind == Kind::Null {
            return None;
        }
        if expected.kind.is_some_and(|k| k != kind) {
            self.mismatches.push(Mismatch { row: self.row, slot });
        }
        expected.keep.then_some(slot)
    }
}
