//! Parses the sitemaps.org formats: an XML URL set, an XML sitemap index, or one URL per line.

use std::io::Read as _;

use flate2::read::MultiGzDecoder;
use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::Event;

use crate::common::text;

/// The protocol's limit on the uncompressed size of a sitemap.
const MAX_BYTES: u64 = 50 << 20;

/// The entries of a sitemap.
#[derive(Debug, PartialEq, Eq)]
pub enum Listed {
    Pages(Vec<String>),
    Maps(Vec<String>),
}

/// Parses a sitemap, which may be gzipped.
pub fn parse(fetched: &[u8]) -> Result<Listed, String> {
    let mut bytes = fetched;
    let mut unpacked = Vec::new();
    if infer::archive::is_gz(bytes) {
        let read = MultiGzDecoder::new(bytes).take(MAX_BYTES + 1).read_to_end(&mut unpacked);
        read.map_err(|e| e.to_string())?;
        bytes = &unpacked;
    }
    if bytes.len() as u64 > MAX_BYTES {
        return Err(format!("the file exceeds {} MiB", MAX_BYTES >> 20));
    }
    let content = text::decode(bytes, text::markup_encoding(bytes)).map_err(|e| e.to_string())?;
    match content.trim() {
        text if text.starts_with('<') => xml(text).map_err(|e| e.to_string()),
        text if text.starts_with("http") => {
            let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
            Ok(Listed::Pages(lines.map(str::to_owned).collect()))
        }
        _ => Err("the content is neither XML nor a list of URLs".to_owned()),
    }
}

fn xml(text: &str) -> Result<Listed, Box<dyn std::error::Error>> {
    let mut reader = Reader::from_str(text);
    let mut urls = Vec::new();
    let mut depth = 0;
    let mut is_index = false;
    loop {
        match reader.read_event()? {
            Event::Start(root) if depth == 0 => {
                is_index = root.local_name().as_ref() == "sitemapindex";
                if !is_index && root.local_name().as_ref() != "urlset" {
                    return Err("the root element must be <urlset> or <sitemapindex>".into());
                }
                depth = 1;
            }
            // Image and video `loc` elements are nested deeper.
            Event::Start(tag) if depth == 2 && tag.local_name().as_ref() == "loc" => {
                let written = reader.read_text(tag.name())?;
                let literal = written.trim().strip_prefix("<![CDATA[");
                urls.push(match literal.and_then(|rest| rest.strip_suffix("]]>")) {
                    Some(url) => url.trim().to_owned(),
                    None => unescape(written.trim())?.into_owned(),
                });
            }
            Event::Start(_) => depth += 1,
            Event::End(_) if depth > 1 => depth -= 1,
            Event::Empty(_) if depth > 0 => {}
            Event::End(_) | Event::Empty(_) => break,
            // Accepting a partial sitemap would delete the missing pages.
            Event::Eof => return Err("the XML is truncated".into()),
            _ => {}
        }
    }
    if text.get(reader.buffer_position() as usize..).is_some_and(|rest| rest.contains("loc>")) {
        return Err("more entries follow the end of the root element".into());
    }
    Ok(if is_index { Listed::Maps(urls) } else { Listed::Pages(urls) })
}

#[cfg(test)]
mod tests {
    //! Tests sitemap parsing.

    use super::*;

    #[test]
    fn escaped_cdata_and_plain_urls_are_parsed() {
        let map = "\u{feff}<?xml version='1.0'?><urlset><url><loc> http://a/?x=1&amp;y=2 </loc>\
            <image:image><image:loc>http://a/i.png</image:loc></image:image><link/></url>\
            <url><loc><![CDATA[http://a/b&c]]></loc></url></urlset>";
        let pages = Ok(Listed::Pages(vec!["http://a/?x=1&y=2".into(), "http://a/b&c".into()]));
        assert_eq!(parse(map.as_bytes()), pages);
        assert_eq!(parse(b"http://a/?x=1&y=2\r\n\r\nhttp://a/b&c\r\n"), pages);
    }

    #[test]
    fn invalid_or_truncated_sitemaps_are_rejected() {
        for (text, why) in [
            ("<urlset><url><loc>http://a/</loc></url>", "truncated"),
            ("<!DOCTYPE html><html><body>Not found</body></html>", "<urlset>"),
            ("<urlset/><urlset><url><loc>http://a/</loc></url></urlset>", "more entries"),
            ("", "neither XML"),
        ] {
            assert!(
                parse(text.as_bytes()).is_err_and(|error_text| error_text.contains(why)),
                "{text}"
            );
        }
    }
}
