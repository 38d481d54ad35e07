//! The types, ranges and defaults of PostgreSQL's own settings, from `postgres.txt`.

use std::sync::LazyLock;

/// Units with their sizes, largest first.
const MEMORY: [(&str, f64); 5] = [
    ("TB", 1_099_511_627_776.0),
    ("GB", 1_073_741_824.0),
    ("MB", 1_048_576.0),
    ("kB", 1_024.0),
    ("B", 1.0),
];
const TIME: [(&str, f64); 6] =
    [("d", 86_400e6), ("h", 3_600e6), ("min", 60e6), ("s", 1e6), ("ms", 1e3), ("us", 1.0)];

/// A row of `pg_settings`. Absent values are empty.
pub(crate) struct Standard {
    /// The name in lower case.
    pub(crate) name: String,
    pub(crate) shown: &'static str,
    pub(crate) default: &'static str,
    pub(crate) unit: &'static str,
    pub(crate) kind: &'static str,
    pub(crate) context: &'static str,
    pub(crate) min: &'static str,
    pub(crate) max: &'static str,
    pub(crate) choices: &'static str,
}

pub(super) static STANDARD: LazyLock<Vec<Standard>> = LazyLock::new(|| {
    let parse = |line: &'static str| {
        let mut parts = line.split('|');
        let [shown, default, unit, kind, context, min, max, choices]: [&str; 8] =
            std::array::from_fn(|_| parts.next().unwrap_or_default());
        Standard {
            name: shown.to_lowercase(),
            shown,
            default,
            unit,
            kind,
            context,
            min,
            max,
            choices,
        }
    };
    include_str!("postgres.txt").lines().skip(1).map(parse).collect()
});

/// Parses a Boolean in lower case into `on` or `off`.
pub(crate) fn switch(text: &str) -> Option<&'static str> {
    match text {
        "on" | "true" | "t" | "yes" | "y" | "1" => Some("on"),
        "off" | "false" | "f" | "no" | "n" | "0" => Some("off"),
        _ => None,
    }
}

impl Standard {
    /// Returns the units that the setting accepts, and the size of its own.
    fn units(&self) -> Option<(&'static [(&'static str, f64)], f64)> {
        let (name, count) =
            self.unit.strip_prefix('8').map_or((self.unit, 1.0), |name| (name, 8.0));
        let all: [&'static [(&str, f64)]; 2] = [&MEMORY, &TIME];
        all.into_iter()
            .find_map(|units| Some((units, units.iter().find(|u| u.0 == name)?.1 * count)))
    }

    /// Returns a valid value in the form that `pg_settings` shows.
    pub(crate) fn parse(&self, value: &str) -> Option<String> {
        let value = value.trim();
        let lower = value.to_lowercase();
        match self.kind {
            "string" => Some(value.to_owned()),
            "bool" => switch(&lower).map(str::to_owned),
            "enum" => {
                let word = switch(&lower).unwrap_or(&lower);
                self.choices.split(',').find(|choice| *choice == word).map(str::to_owned)
            }
            kind => {
                let (amount, unit) =
                    value.split_at(value.trim_end_matches(char::is_alphabetic).len());
                let mut amount: f64 = amount.trim().parse().ok()?;
                if !unit.is_empty() {
                    let (units, base_unit) = self.units()?;
                    amount *= units.iter().find(|u| u.0 == unit)?.1 / base_unit;
                }
                let amount = if kind == "integer" { amount.round() } else { amount };
                let range = self.min.parse::<f64>().ok()?..=self.max.parse::<f64>().ok()?;
                range.contains(&amount).then(|| amount.to_string())
            }
        }
    }

    /// Returns a positive amount in the largest unit that divides it.
    pub(super) fn with_unit(&self, value: &str) -> Option<String> {
        let (units, base_unit) = self.units()?;
        let amount = value.parse::<f64>().ok().filter(|amount| *amount > 0.0)? * base_unit;
        let (unit, size) = units.iter().find(|(_, size)| amount % size == 0.0)?;
        Some(format!("{}{unit}", amount / size))
    }
}
