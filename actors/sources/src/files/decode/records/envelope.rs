//! Names the data that a JSON document has outside its list of records. It takes the bytes before
//! and after that list in pieces of any size, and its memory is bounded.

use std::io::{self, BufRead as _, BufReader, Read, Write};

use lakewright_connector::SourceNotice;

/// The notice kind for a part of a file that is not read.
pub const CONTENT_SKIPPED: &str = "content_skipped";
/// The notice kind for unread JSON that may hold more records of the same table.
pub const BAD_JSON: &str = "bad_json";

/// Members that describe a response, in lower case and without punctuation.
const METADATA: [&str; 27] = [
    "bbox",
    "consumedcapacity",
    "count",
    "crs",
    "cursor",
    "cursors",
    "lastevaluatedkey",
    "links",
    "meta",
    "metadata",
    "next",
    "nextpage",
    "page",
    "pageable",
    "pageinfo",
    "pagination",
    "paging",
    "prev",
    "previous",
    "previouspage",
    "prevpage",
    "responsemetadata",
    "schemas",
    "shards",
    "sort",
    "status",
    "total",
];
/// A longer string or member is data, whatever its name.
const METADATA_BYTES: u64 = 8 << 10;
/// The members that a notice names.
const MAX_NAMED: usize = 20;
/// The bytes that are kept of a member's name.
const NAME_BYTES: usize = 100;
/// The bytes that a search for a list reads at a time.
const SEEK_BYTES: usize = 256 << 10;
/// Deeper values count as part of the object at this depth.
const MAX_OPEN: usize = 128;

/// An open object, or an open list that is a member of one.
#[derive(Clone, Debug, Default)]
struct Container {
    name: String,
    start: u64,
    is_list: bool,
    commas: u64,
    /// Whether it is the list of records, or encloses it.
    is_read: bool,
    /// Whether it has a value other than null. The values of its `lists` do not count.
    has_values: bool,
    /// Whether it has an object within a list.
    has_records: bool,
    /// Whether it has the key of a hyperlink.
    has_links: bool,
    /// Descriptions of the unread lists in it.
    lists: Vec<String>,
    /// Descriptions of its other unread members.
    others: Vec<String>,
}

impl Container {
    fn is_metadata(&self, end: u64) -> bool {
        let name = self.name.replace(|c: char| !c.is_alphanumeric(), "").to_lowercase();
        METADATA.contains(&name.as_str())
            && end - self.start <= METADATA_BYTES
            && (self.has_links || !self.has_records)
    }
}

/// Appends descriptions, keeping one more than a notice names.
fn append(to: &mut Vec<String>, more: impl IntoIterator<Item = String>) {
    to.extend(more);
    to.truncate(MAX_NAMED + 1);
}

/// What is known about the document around a list of records.
#[derive(Clone, Debug, Default)]
pub struct Envelope {
    /// The open containers, outermost first.
    open: Vec<Container>,
    /// The depth of the current value within the innermost container.
    depth: u64,
    /// The number of bytes taken.
    at: u64,
    /// The last byte outside a string that is not white space.
    last: u8,
    /// Where the current string starts.
    quote: Option<u64>,
    is_escaped: bool,
    /// The start of the last string.
    text: Vec<u8>,
    key: String,
    /// The path of the list of records.
    records: String,
    has_list_ended: bool,
    is_malformed: bool,
    /// The unread members, once the document has ended.
    unread: Option<Vec<String>>,
    /// Where text follows the document.
    trailer: Option<u64>,
    has_more_documents: bool,
    /// The paths of the lists that are not reported.
    skipped: Vec<String>,
}

impl Envelope {
    /// Starts with the bytes up to and including the bracket that opens the list of records.
    pub fn new(head: &[u8]) -> Self {
        let mut own = Self::default();
        own.feed(head);
        own.begin_records()
    }

    fn begin_records(mut self) -> Self {
        self.is_malformed = self.depth > 0 || self.open.last().is_none_or(|list| !list.is_list);
        self.open.iter_mut().for_each(|container| container.is_read = true);
        self.records = self.path(None);
        self
    }

    /// Reads a document up to the first list that `is_wanted`, given its path and the first byte in
    /// it. Returns that byte too. Lists within lists have no path, and `skipped` ones no notice.
    pub fn seek(
        read: impl Read,
        skipped: &[String],
        mut is_wanted: impl FnMut(&str, u8) -> bool,
    ) -> io::Result<Option<(Self, u8)>> {
        let mut own = Self { skipped: skipped.to_vec(), ..Self::default() };
        let mut read = BufReader::with_capacity(SEEK_BYTES, read);
        // The white space after the bracket of a list that has just begun.
        let mut blanks = None;
        loop {
            let block = read.fill_buf()?;
            for &byte in block {
                if let Some(count) = blanks.take() {
                    if byte <= b' ' {
                        blanks = Some(count + 1);
                        continue;
                    }
                    if is_wanted(&own.path(None), byte) {
                        return Ok(Some((own.begin_records(), byte)));
                    }
                    own.at += count;
                }
                let before = own.open.len();
                own.feed(&[byte]);
                if own.unread.is_some() || own.open.is_empty() && byte == b'[' {
                    return Ok(None);
                }
                blanks = (byte == b'[' && own.open.len() > before).then_some(0);
            }
            match block.len() {
                0 => return Ok(None),
                length => read.consume(length),
            }
        }
    }

    /// Returns the path of the list of records.
    pub fn records(&self) -> &str {
        &self.records
    }

    /// Returns the number of bytes taken.
    pub fn length(&self) -> u64 {
        self.at
    }

    /// Notes that the bytes so far included the list of records and its end.
    pub fn require_list_end(&mut self) {
        self.is_malformed |= !self.has_list_ended;
    }

    /// Takes the next bytes. The elements of the list of records may be omitted.
    pub fn feed(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            if self.is_malformed {
                return;
            }
            self.at += 1;
            match self.quote {
                Some(start) => self.continue_string(byte, start),
                None if byte <= b' ' => {}
                None if self.unread.is_some() => {
                    self.trailer.get_or_insert(self.at - 1);
                    self.has_more_documents |= matches!(byte, b'{' | b'[');
                }
                None => {
                    self.take_token(byte);
                    self.last = byte;
                }
            }
        }
    }

    fn continue_string(&mut self, byte: u8, start: u64) {
        if byte != b'"' || self.is_escaped {
            self.is_escaped = byte == b'\\' && !self.is_escaped;
            if self.text.len() < NAME_BYTES {
                self.text.push(byte);
            }
            return;
        }
        self.quote = None;
        if self.at - start > METADATA_BYTES && self.is_in_object() {
            let described = format!("{:?}", self.path(Some(&self.key)));
            if let Some(object) = self.open.last_mut() {
                append(&mut object.others, [described]);
            }
        }
    }

    /// Returns whether the current token belongs directly to an open object.
    fn is_in_object(&self) -> bool {
        self.depth == 0 && self.open.last().is_some_and(|own| !own.is_list)
    }

    fn take_token(&mut self, byte: u8) {
        let is_member = self.is_in_object();
        let is_key = is_member && self.last != b':';
        let has_room = self.open.len() < MAX_OPEN;
        let Some(own) = self.open.last_mut() else {
            // Only a byte order mark can precede the document.
            self.open.extend((byte == b'{').then(Container::default));
            return;
        };
        match byte {
            b'"' => {
                own.has_values |= !is_key;
                self.quote = Some(self.at);
                self.text.clear();
            }
            b':' if is_member => {
                own.has_links |= self.text == b"href";
                self.key = String::from_utf8_lossy(&self.text).into_owned();
            }
            b':' => own.has_links |= self.text == b"href" || self.text == b"rel",
            b',' => own.commas += u64::from(self.depth == 0),
            // A stray bracket has ended the list too early.
            b'{' | b'[' if is_key && own.is_read => self.is_malformed = true,
            b'{' | b'[' if is_member && has_room => {
                let (name, start, is_list) = (self.key.clone(), self.at, byte == b'[');
                self.open.push(Container { name, start, is_list, ..Container::default() });
            }
            b'{' | b'[' => {
                own.has_records |= byte == b'{';
                self.depth += 1;
            }
            b'}' | b']' if self.depth > 0 => self.depth -= 1,
            b'}' | b']' if own.is_read && own.is_list != (byte == b']') => self.is_malformed = true,
            b'}' | b']' => self.close(),
            b'n' | b'u' | b'l' => {}
            _ => own.has_values = true,
        }
    }

    /// Returns the path of the innermost container, or of one of its members.
    fn path(&self, member: Option<&str>) -> String {
        let names = self.open.iter().skip(1).map(|container| container.name.as_str());
        names.chain(member).collect::<Vec<_>>().join(".")
    }

    /// Passes what is unread in the innermost container to its parent.
    fn close(&mut self) {
        let Some(mut own) = self.open.pop() else { return };
        let path = self.path(Some(&own.name));
        self.has_list_ended |= own.is_read;
        let Some(parent) = self.open.last_mut() else {
            append(&mut own.lists, own.others);
            self.unread = Some(own.lists);
            return;
        };
        parent.has_records |= own.has_records;
        parent.has_links |= own.has_links;
        if own.is_read {
            append(&mut parent.others, own.others);
        } else if own.is_metadata(self.at) || self.skipped.contains(&path) {
            return;
        } else if own.has_values && own.is_list {
            let entries = own.commas + 1;
            let noun = if entries == 1 { "entry" } else { "entries" };
            own.lists.push(format!("{path:?} ({entries} {noun})"));
        } else if own.has_values {
            parent.has_values = true;
            append(&mut parent.others, [format!("{path:?}")]);
        }
        append(&mut parent.lists, own.lists);
    }

    /// Reports what was not read, at the end of the file.
    pub fn finish(mut self) -> Vec<SourceNotice> {
        // A missing quote or bracket hides the structure of everything after it.
        self.is_malformed |= self.has_list_ended && !self.open.is_empty();
        while !self.open.is_empty() {
            self.close();
        }
        let (records, mut unread) = (self.records, self.unread.unwrap_or_default());
        let mut notices = Vec::new();
        if !unread.is_empty() {
            if let Some(excess) = unread.get_mut(MAX_NAMED) {
                *excess = "and others".to_owned();
            }
            let message = format!(
                "read the list {records:?} and skipped {}; to give each list a table, pass \
                 `--records-path '*'` to `load`, or set a files connector's `records_path`",
                unread.join(", ")
            );
            notices.push(SourceNotice { kind: CONTENT_SKIPPED, message });
        }
        if self.is_malformed {
            let message = format!(
                "the JSON around the list {records:?} is malformed or incomplete, and what follows \
                 the list was skipped; correct the file"
            );
            notices.push(SourceNotice { kind: BAD_JSON, message });
        } else if let Some(start) = self.trailer {
            let skipped =
                format!("skipped {} bytes after the first JSON document", self.at - start);
            notices.push(match self.has_more_documents {
                true => SourceNotice {
                    kind: BAD_JSON,
                    message: format!("{skipped}; save each document as a separate file"),
                },
                false => SourceNotice { kind: CONTENT_SKIPPED, message: skipped },
            });
        }
        notices
    }
}

impl Write for Envelope {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.feed(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
