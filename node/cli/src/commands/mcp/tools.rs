//! The tools and their parameters, from which both the schemas and the validation derive.

use Kind::{Limit, List, Text};
use lakewright_proto::{Error, invalid};
use serde_json::{Value, json};

/// Maximum rows of an answer.
const MAX_ROWS: u64 = 1_000;

#[derive(Clone, Copy)]
enum Kind {
    Text,
    List,
    Limit,
}

/// A name, a type and a description.
type Parameter = (&'static str, Kind, &'static str);

struct Tool {
    name: &'static str,
    description: &'static str,
    required: &'static [Parameter],
    optional: &'static [Parameter],
}

const METRIC: Parameter = ("metric", Text, "METRIC or MODEL.METRIC, from list_metrics.");
const BY: Parameter = ("by", List, "Dimensions to group by.");
const WHERE: Parameter =
    ("where", List, "SQL conditions on dimensions, such as month = '2026-03-01'.");
const FILTERS: Parameter = (
    "filters",
    List,
    "Each as DIMENSION=VALUE, or DIMENSION for null. Repeat one to allow several values.",
);
const PERIOD: Parameter =
    ("period", Text, "Such as 2026-03, 2026-Q1, 2026-01..2026-06, last_month or next_90_days.");
const CONTAINING: Parameter = ("containing", Text, "Lists only those with this text, in any case.");
const LIMIT: Parameter =
    ("limit", Limit, "Maximum rows. Without it, the answer is shortened to 8,000 characters.");

const TOOLS: [Tool; 9] = [
    Tool {
        name: "list_metrics",
        description: "Lists the business metrics with their descriptions and dimensions.",
        required: &[],
        optional: &[
            (
                "model",
                Text,
                "Lists only this model's metrics. silver:TABLE has a table's count and totals.",
            ),
            CONTAINING,
            LIMIT,
        ],
    },
    Tool {
        name: "list_dimension_values",
        description: "Lists the values of a metric's dimension, as filters must spell them.",
        required: &[METRIC, ("dimension", Text, "A dimension from list_metrics.")],
        optional: &[CONTAINING, LIMIT],
    },
    Tool {
        name: "query_metrics",
        description: "Computes metrics of one model, newest periods and largest values first. A \
            period is its first day. NAME__missing counts the rows that lack a value or a rate. \
            Without a rate, the value is null, and a notice has its parts by currency.",
        required: &[("metrics", List, "Each as METRIC or MODEL.METRIC.")],
        optional: &[BY, FILTERS, PERIOD, WHERE, LIMIT],
    },
    Tool {
        name: "compare_periods",
        description: "Explains why a metric changed between two periods. The contributions, `other` \
            and `unattributed` add up to the change.",
        required: &[
            METRIC,
            ("to", Text, "A period such as 2026-03, 2026-Q1, 2026 or 2026-01..2026-06."),
        ],
        optional: &[
            ("from", Text, "The base period. Defaults to the one before."),
            BY,
            FILTERS,
            WHERE,
            LIMIT,
        ],
    },
    Tool {
        name: "search",
        description: "Finds rows and documents by their text, best match first. To answer a \
            question from documents, pass `passages`, such as 3.",
        required: &[("query", Text, "Words or a question.")],
        optional: &[
            ("index", Text, "The search index, if there are several."),
            (
                "passages",
                Limit,
                "Returns up to this many matching parts of each document, instead of its whole text.",
            ),
            LIMIT,
        ],
    },
    Tool {
        name: "run_sql",
        description: "Runs one SELECT query in PostgreSQL's dialect. Other statements are syntax \
            errors. information_schema.columns lists the tables and their columns. For metrics, \
            prefer query_metrics, which also reports the amounts that they omit.",
        required: &[("sql", Text, "The query.")],
        optional: &[LIMIT],
    },
    Tool {
        name: "trace_figure",
        description: "Traces a metric's value to its largest rows and their source records.",
        required: &[METRIC],
        optional: &[
            ("key", List, "The group as DIMENSION=VALUE, such as month=2026-03-01."),
            FILTERS,
            PERIOD,
            WHERE,
            LIMIT,
        ],
    },
    Tool {
        name: "list_reports",
        description: "Lists the reports that the user can read, with their filters.",
        required: &[],
        optional: &[],
    },
    Tool {
        name: "read_report",
        description: "Answers each block of a report. Its notices say which filters do not apply.",
        required: &[("report", Text, "An ID from list_reports.")],
        optional: &[
            ("block", Text, "Answers only the block with this title."),
            FILTERS,
            PERIOD,
            LIMIT,
        ],
    },
];

/// Returns the tools in the protocol's format.
pub fn list() -> Value {
    let property = |(name, kind, description): &Parameter| {
        let mut schema = match kind {
            Text => json!({ "type": "string" }),
            List => json!({ "type": "array", "items": { "type": "string" } }),
            Limit => json!({ "type": "integer", "minimum": 1, "maximum": MAX_ROWS }),
        };
        schema["description"] = json!(description);
        (*name, schema)
    };
    let describe = |tool: &Tool| {
        let properties: Value = tool.required.iter().chain(tool.optional).map(property).collect();
        let required: Vec<&str> = tool.required.iter().map(|parameter| parameter.0).collect();
        json!({
            "name": tool.name, "description": tool.description,
            "annotations": { "readOnlyHint": true, "openWorldHint": false },
            "inputSchema": {
                "type": "object", "properties": properties, "required": required,
                "additionalProperties": false,
            },
        })
    };
    TOOLS.iter().map(describe).collect()
}

/// Validated arguments. An ignored one, such as a misspelled filter, would give a wrong number.
pub(super) struct Arguments<'a>(&'a Value);

impl<'a> Arguments<'a> {
    pub(super) fn new(tool: &str, arguments: &'a Value) -> Result<Self, Error> {
        let definition = TOOLS.iter().find(|definition| definition.name == tool);
        let definition = definition.ok_or_else(|| invalid(format!("unknown tool {tool}")))?;
        if let Some((name, ..)) =
            definition.required.iter().find(|(name, ..)| arguments[*name].is_null())
        {
            return Err(invalid(format!("{tool} requires the argument {name}")));
        }
        for (name, value) in
            arguments.as_object().into_iter().flatten().filter(|(_, v)| !v.is_null())
        {
            let parameter = definition
                .required
                .iter()
                .chain(definition.optional)
                .find(|p| p.0 == name.as_str());
            let expected = match parameter.map(|parameter| parameter.1) {
                None => return Err(invalid(format!("{tool} has no argument {name}"))),
                Some(Text) if !value.is_string() => "a string".to_owned(),
                Some(List)
                    if !value.as_array().is_some_and(|all| all.iter().all(Value::is_string)) =>
                {
                    "a list of strings".to_owned()
                }
                Some(Limit) if !matches!(value.as_u64(), Some(1..=MAX_ROWS)) => {
                    format!("between 1 and {MAX_ROWS}")
                }
                Some(_) => continue,
            };
            return Err(invalid(format!("{name} must be {expected}")));
        }
        Ok(Self(arguments))
    }

    pub(super) fn text(&self, name: &str) -> String {
        self.0[name].as_str().unwrap_or_default().to_owned()
    }

    pub(super) fn list(&self, name: &str) -> Vec<String> {
        self.0[name]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str)
            .map(str::to_owned)
            .collect()
    }

    pub(super) fn limit(&self, default: u32) -> u32 {
        self.number("limit").unwrap_or(default)
    }

    pub(super) fn number(&self, name: &str) -> Option<u32> {
        self.0[name].as_u64().map(|number| number as u32)
    }
}
