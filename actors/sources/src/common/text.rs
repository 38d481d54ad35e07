//! Decodes the text of every source. The encoding is that of a byte order mark, else the declared
//! one, else UTF-8. Nothing is guessed or replaced: other bytes are an error that names their line.

use std::io::{self, BufRead as _, BufReader, Read};

use encoding_rs::{DecoderResult, Encoding, UTF_8};
use memchr::{memchr, memchr_iter, memchr2};

/// The notice kind for bytes that are not text in their encoding.
pub const BAD_ENCODING: &str = "bad_encoding";
/// What the user of a file does about [`InvalidText`].
pub const REMEDY: &str = "name the file's encoding, such as windows-1252, shift_jis or utf-16le";

const BLOCK_BYTES: usize = 64 << 10;
/// The length of the start of a page in which HTML and XML must declare their encoding.
const DECLARATION_BYTES: usize = 1_024;

/// Bytes that are not text in their encoding.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("line {line} is not valid {}", encoding.name())]
pub struct InvalidText {
    /// The line, from 1.
    pub line: u64,
    /// Whether the input only ends within a character.
    pub is_cut: bool,
    encoding: &'static Encoding,
}

impl InvalidText {
    /// Returns the cause of a [`Decoder`]'s error, unless its input failed.
    pub fn of(error: &io::Error) -> Option<Self> {
        error.get_ref()?.downcast_ref().copied()
    }
}

/// Reads bytes as UTF-8 text. It returns all text before the first invalid byte, and then fails.
pub struct Decoder<R> {
    input: BufReader<R>,
    decoder: encoding_rs::Decoder,
    buffer: Vec<u8>,
    /// The decoded part of `buffer` that has not been read.
    unread: std::ops::Range<usize>,
    /// The line that follows the decoded text.
    line: u64,
    checks_first_line: bool,
    /// The outcome, once the input has ended or is invalid.
    end: Option<Result<(), InvalidText>>,
}

impl<R: Read> Decoder<R> {
    /// Decodes a text from its start, and removes its byte order mark.
    pub fn new(input: R, declared: Option<&'static Encoding>) -> Self {
        Self::with(input, declared.unwrap_or(UTF_8).new_decoder(), true)
    }

    /// Checks UTF-8 and keeps every byte, so that offsets in the text are those of the input.
    pub fn verbatim(input: R, is_at_start: bool) -> Self {
        Self::with(input, UTF_8.new_decoder_without_bom_handling(), is_at_start)
    }

    fn with(input: R, decoder: encoding_rs::Decoder, is_at_start: bool) -> Self {
        Self {
            input: BufReader::with_capacity(BLOCK_BYTES, input),
            decoder,
            buffer: vec![0; BLOCK_BYTES],
            unread: 0..0,
            line: 1,
            checks_first_line: is_at_start,
            end: None,
        }
    }

    fn decode_block(&mut self) -> io::Result<()> {
        let bytes = self.input.fill_buf()?;
        let is_last = bytes.is_empty();
        let (result, consumed, mut length) =
            self.decoder.decode_to_utf8_without_replacement(bytes, &mut self.buffer, is_last);
        self.input.consume(consumed);
        let mut is_invalid = matches!(result, DecoderResult::Malformed(..));
        // UTF-16 without a mark passes as UTF-8, but no text has a null character in its first line.
        if self.checks_first_line {
            match memchr2(0, b'\n', &self.buffer[..length]) {
                Some(at) if self.buffer[at] == 0 => {
                    is_invalid = true;
                    length = at;
                }
                Some(_) => self.checks_first_line = false,
                None => {}
            }
        }
        self.line += memchr_iter(b'\n', &self.buffer[..length]).count() as u64;
        self.unread = 0..length;
        if is_invalid {
            self.end = Some(Err(InvalidText {
                line: self.line,
                is_cut: is_last,
                encoding: self.decoder.encoding(),
            }));
        } else if is_last && result == DecoderResult::InputEmpty {
            self.end = Some(Ok(()));
        }
        Ok(())
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.unread.is_empty() {
            match self.end {
                None => self.decode_block()?,
                Some(Ok(())) => return Ok(0),
                Some(Err(e)) => return Err(io::Error::new(io::ErrorKind::InvalidData, e)),
            }
        }
        let length = (&self.buffer[self.unread.clone()]).read(out)?;
        self.unread.start += length;
        Ok(length)
    }
}

/// Decodes a whole text.
pub fn decode(bytes: &[u8], declared: Option<&'static Encoding>) -> io::Result<String> {
    io::read_to_string(Decoder::new(bytes, declared))
}

/// Explains why UTF-8 is refused by a table that remembers another encoding, which would garble it.
pub fn conflict(recorded: &'static Encoding) -> String {
    format!(
        "the table's encoding is {}, but the file is valid UTF-8; name the file's encoding",
        recorded.name()
    )
}

/// Returns the encoding that a `Content-Type` header declares.
pub fn charset(content_type: &str) -> Option<&'static Encoding> {
    label_after(content_type.as_bytes(), "charset=")
}

/// Returns the encoding that the start of an HTML or XML text declares.
pub fn markup_encoding(bytes: &[u8]) -> Option<&'static Encoding> {
    let head = bytes[..bytes.len().min(DECLARATION_BYTES)].trim_ascii_start();
    let declaration = head.strip_prefix(b"<?xml").and_then(|rest| rest.get(..memchr(b'>', rest)?));
    let declared = declaration.and_then(|declaration| label_after(declaration, "encoding="));
    let declared = declared.or_else(|| label_after(head.strip_prefix(b"<")?, "charset="));
    // A declaration that reads as ASCII is not in UTF-16, whatever it says.
    declared.map(Encoding::output_encoding)
}

fn label_after(text: &[u8], key: &str) -> Option<&'static Encoding> {
    let start = memchr::memmem::find(&text.to_ascii_lowercase(), key.as_bytes())? + key.len();
    let mut words = text[start..].split(|byte| b"\"';>/? ".contains(byte));
    Encoding::for_label_no_replacement(words.find(|word| !word.is_empty())?)
}

#[cfg(test)]
mod tests {
    use encoding_rs::{SHIFT_JIS, UTF_16LE, WINDOWS_1252};

    use super::*;

    #[test]
    fn a_mark_precedes_the_declared_encoding_and_nothing_is_guessed() {
        let cases: [(&[u8], _, _); 10] = [
            (b"a\n\xa3512", Some(WINDOWS_1252), "a\n£512"),
            (b"\x97\xd1", Some(SHIFT_JIS), "林"),
            (b"\xef\xbb\xbf\xc2\xa3", Some(WINDOWS_1252), "£"),
            (b"\xfe\xff\0a", None, "a"),
            (b"a\0b\0", Some(UTF_16LE), "ab"),
            (b"a\nb\0", None, "a\nb\0"),
            (b"a\0b\0", None, "line 1 is not valid UTF-8"),
            (b"a\n\xa3512", None, "line 2 is not valid UTF-8"),
            (b"a\nb\ncaf\xe9", None, "line 3 is not valid UTF-8"),
            (b"a\n\x97\n", Some(SHIFT_JIS), "line 2 is not valid Shift_JIS"),
        ];
        for (bytes, declared, expected) in cases {
            assert_eq!(decode(bytes, declared).unwrap_or_else(|e| e.to_string()), expected);
        }
    }

    #[test]
    fn characters_and_lines_continue_across_blocks() {
        let text = "é林\n".repeat(BLOCK_BYTES);
        let bytes = [text.as_bytes(), b"\xff"].concat();
        let mut decoded = Vec::new();
        let error = Decoder::verbatim(bytes.as_slice(), true).read_to_end(&mut decoded).err();
        assert!(decoded == text.as_bytes());
        let line = error.as_ref().and_then(InvalidText::of).map(|invalid| invalid.line);
        assert_eq!(line, Some(BLOCK_BYTES as u64 + 1));
    }

    #[test]
    fn headers_and_markup_declare_encodings() {
        assert_eq!(charset("text/csv; Charset=\"ISO-8859-1\""), Some(WINDOWS_1252));
        assert_eq!(charset("text/csv"), None);
        for (page, expected) in [
            ("<?xml version='1.0' encoding='Shift_JIS'?><a/>", Some(SHIFT_JIS)),
            ("\n<html><meta charset=windows-1252>", Some(WINDOWS_1252)),
            ("<meta content=\"text/html; charset=utf-16\">", Some(UTF_8)),
            ("Set charset=shift_jis in the header.", None),
        ] {
            assert_eq!(markup_encoding(page.as_bytes()), expected, "{page}");
        }
    }
}
