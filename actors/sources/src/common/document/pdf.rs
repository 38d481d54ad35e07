//! Extracts the text of a PDF, and compensates for what the library reads wrongly or omits.

use pdf_extract::{Document, Object, ObjectId, PlainTextOutput};

const CORRUPT: &str = "the PDF is corrupt or unsupported";
/// A character identifier has two bytes.
const LAST_CID: i64 = 0xffff;

/// Returns the text, or the reason why there is none.
pub(super) fn text(bytes: &[u8]) -> Result<String, String> {
    // The library panics on some files.
    let text = std::panic::catch_unwind(|| read(bytes)).map_err(|_| CORRUPT)??;
    if text.trim().is_empty() {
        return Err("the PDF contains only images and no text".to_owned());
    }
    Ok(text)
}

fn read(bytes: &[u8]) -> Result<String, String> {
    let mut pdf = Document::load_mem(bytes).map_err(|e| e.to_string())?;
    if pdf.is_encrypted() {
        pdf.decrypt("").map_err(|e| e.to_string())?;
    }
    if pdf.get_pages().is_empty() || has_lost_page(&pdf) {
        return Err(format!("{CORRUPT}: its pages are damaged or nested too deeply"));
    }
    list_widths(&mut pdf);
    let mut text = String::new();
    // A shared output would join the last word of a page to a first word at the same height.
    for page in pdf.get_pages().into_keys() {
        pdf_extract::output_doc_page(&pdf, &mut PlainTextOutput::new(&mut text), page)
            .map_err(|e| e.to_string())?;
    }
    Ok(text)
}

/// Returns whether a page or its contents are in the file but could not be parsed. The library
/// omits them without an error.
fn has_lost_page(pdf: &Document) -> bool {
    let is_lost = |id: ObjectId| {
        let entry = pdf.reference_table.get(id.0);
        entry.is_some_and(|entry| entry.is_normal() || entry.is_compressed())
            && !pdf.objects.contains_key(&id)
    };
    let nodes = pdf.objects.values().filter_map(|object| object.as_dict().ok());
    let kids = nodes
        .filter(|node| node.has_type(b"Pages"))
        .filter_map(|node| node.get_deref(b"Kids", pdf).and_then(Object::as_array).ok())
        .flatten()
        .filter_map(|kid| kid.as_reference().ok());
    kids.chain(pdf.page_iter().flat_map(|page| pdf.get_page_contents(page))).any(is_lost)
}

/// Rewrites each range `FIRST LAST WIDTH` of a composite font as `FIRST [WIDTH ...]`. The library
/// ignores ranges, and then takes the gap after a glyph that seems too narrow for a space.
fn list_widths(pdf: &mut Document) {
    let rewritten: Vec<(ObjectId, Object)> = (pdf.objects.iter())
        .filter_map(|(id, object)| Some((*id, with_listed_widths(pdf, object)?)))
        .collect();
    pdf.objects.extend(rewritten);
}

/// Returns a rewritten copy of an object if it is or contains a font with widths.
fn with_listed_widths(pdf: &Document, object: &Object) -> Option<Object> {
    let mut copy = None;
    match object {
        Object::Array(items) => {
            for (at, item) in items.iter().enumerate() {
                if let Some(item) = with_listed_widths(pdf, item) {
                    copy.get_or_insert_with(|| object.clone()).as_array_mut().ok()?[at] = item;
                }
            }
        }
        Object::Dictionary(entries) => {
            for (key, value) in entries {
                let rewritten = match key.as_slice() {
                    b"W" if entries.has(b"FontDescriptor") => listed(pdf, value),
                    _ => with_listed_widths(pdf, value),
                };
                if let Some(value) = rewritten {
                    let copy = copy.get_or_insert_with(|| object.clone());
                    copy.as_dict_mut().ok()?.set(key.clone(), value);
                }
            }
        }
        _ => {}
    }
    copy
}

/// Converts a font's `W` array. Returns `None` if it is malformed.
fn listed(pdf: &Document, widths: &Object) -> Option<Object> {
    let resolve = |object| pdf.dereference(object).ok().map(|(_, resolved)| resolved);
    let mut items = resolve(widths)?.as_array().ok()?.iter();
    let mut listed = Vec::new();
    while let Some(first) = items.next() {
        let first = resolve(first)?.as_i64().ok()?;
        let widths = match resolve(items.next()?)? {
            Object::Array(widths) => widths.clone(),
            last => {
                let count = last.as_i64().ok()?.min(LAST_CID) - first.clamp(0, LAST_CID) + 1;
                vec![resolve(items.next()?)?.clone(); usize::try_from(count).unwrap_or(0)]
            }
        };
        listed.extend([Object::Integer(first), Object::Array(widths)]);
    }
    Some(Object::Array(listed))
}
