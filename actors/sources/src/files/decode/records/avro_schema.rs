//! Checks the schema of an Avro file before the library expands it. Named types let a flat schema
//! describe a tree of any depth and size, which the library would build recursively.

use std::collections::HashMap;

use serde_json::Value;

use crate::files::find::source::FileError;

/// Maximum depth of an Avro schema, including the outermost record.
const MAX_DEPTH: usize = 128;
/// Maximum number of types in a schema, counting each use of a named type.
const MAX_TYPES: usize = 200_000;

/// The size of an expanded type.
#[derive(Clone, Copy, Default)]
struct Extent {
    depth: usize,
    types: usize,
}

impl Extent {
    fn max(self, other: Self) -> Self {
        Self { depth: self.depth.max(other.depth), types: self.types.max(other.types) }
    }
}

/// Refuses a schema that is recursive or exceeds the limits.
pub fn check(schema: &str) -> Result<(), FileError> {
    // The parser has its own limit on the depth of the text, which also bounds `measure`.
    let schema: Value = serde_json::from_str(schema)
        .map_err(|e| invalid(format!("the schema is invalid or nested too deeply: {e}")))?;
    Names::default().measure(&schema).map(|_| ())
}

fn invalid(why: String) -> FileError {
    FileError::Bad("bad_avro", why)
}

fn short_name(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

/// The named types. Those that differ only in their namespace count as the largest of them.
#[derive(Default)]
struct Names<'a> {
    defined: HashMap<&'a str, Extent>,
    /// The records whose definitions enclose the current type.
    enclosing: Vec<&'a str>,
}

impl<'a> Names<'a> {
    fn measure(&mut self, schema: &'a Value) -> Result<Extent, FileError> {
        let extent = match schema {
            Value::String(name) => self.refer(name)?,
            Value::Array(branches) => self.combine(branches.iter(), 0)?,
            Value::Object(_) => self.define(schema)?,
            _ => Extent::default(),
        };
        let limit = match extent {
            Extent { depth, .. } if depth > MAX_DEPTH => format!("{MAX_DEPTH} levels"),
            Extent { types, .. } if types > MAX_TYPES => format!("{MAX_TYPES} types"),
            _ => return Ok(extent),
        };
        let why = format!("columns are nested beyond the limit of {limit}; flatten them");
        Err(FileError::beyond_limit(why))
    }

    fn refer(&self, name: &str) -> Result<Extent, FileError> {
        match self.defined.get(short_name(name)) {
            Some(extent) => Ok(*extent),
            None if name.contains('.') || !is_builtin(name) => {
                match self.enclosing.contains(&short_name(name)) {
                    true => Err(invalid(format!(
                        "type {name:?} is recursive, which is not supported; export the data as JSON"
                    ))),
                    false => Ok(Extent::default()),
                }
            }
            None => Ok(Extent { depth: 0, types: 1 }),
        }
    }

    /// Measures a type that adds `levels` to its deepest part.
    fn combine(
        &mut self,
        parts: impl Iterator<Item = &'a Value>,
        levels: usize,
    ) -> Result<Extent, FileError> {
        let mut whole = Extent { depth: levels, types: 1 };
        for part in parts {
            let Extent { depth, types } = self.measure(part)?;
            whole.depth = whole.depth.max(depth + levels);
            whole.types = whole.types.saturating_add(types);
        }
        Ok(whole)
    }

    fn define(&mut self, schema: &'a Value) -> Result<Extent, FileError> {
        let kind = &schema["type"];
        let name = schema["name"].as_str().map(short_name);
        // The library takes the kind of an incomplete definition for the name of a type.
        let named = self.measure(kind)?;
        let extent = match kind.as_str() {
            Some("array") => self.combine([&schema["items"]].into_iter(), 1)?,
            Some("map") => self.combine([&schema["values"]].into_iter(), 1)?,
            Some("record" | "error") => {
                let fields = schema["fields"].as_array().map_or(&[][..], Vec::as_slice);
                if !fields.iter().all(Value::is_object) {
                    return Err(invalid("a field of the schema is not an object".to_owned()));
                }
                self.enclosing.push(name.unwrap_or_default());
                let record = self.combine(fields.iter().map(|field| &field["type"]), 1)?;
                self.enclosing.pop();
                record
            }
            _ => named,
        };
        let is_definition = matches!(kind.as_str(), Some("record" | "error" | "enum" | "fixed"));
        if let Some(name) = name.filter(|_| is_definition) {
            let largest = self.defined.entry(name).or_default();
            *largest = largest.max(extent);
        }
        Ok(extent.max(named))
    }
}

fn is_builtin(name: &str) -> bool {
    const PRIMITIVE: [&str; 8] =
        ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];
    PRIMITIVE.contains(&name)
        || ["record", "error", "enum", "array", "map", "fixed"].contains(&name)
}
