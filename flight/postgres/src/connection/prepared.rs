//! Prepared statements and the types of their parameters.

use std::collections::HashSet;
use std::sync::OnceLock;

use lakewright_flight::SqlSession;
use pgwire::api::Type;
use uuid::Uuid;

use crate::error::{Result, SqlState};
use crate::statement::command::{Argument, Command};
use crate::statement::template::{is_number, Placeholder, Template};
use crate::values::columns::{array_type, check_unchanged, field_type, Column};
use crate::values::parameters::{
    cast, from_binary, from_text, other_sample, sample, utf8, with_width,
};

/// The most parameters whose types are found by trial. Each doubles the number of attempts.
const MAX_GUESSES: usize = 3;

#[derive(Clone)]
pub(super) struct Parameter {
    pub(super) of: Type,
    /// Whether the client or a cast gave the type.
    is_explicit: bool,
    /// Whether the engine also accepts a string there, which it converts itself.
    was_text: bool,
}

impl Parameter {
    fn accepts(&self, text: &str) -> bool {
        match self.of {
            Type::FLOAT8 => text.trim().parse::<f64>().is_ok(),
            // Beside a date, a number counts days.
            Type::INTERVAL => text.trim().parse::<i64>().is_err(),
            _ => from_text(text, &self.of).is_ok(),
        }
    }

    /// Returns the SQL constant for a value in a `Bind` message.
    pub(super) fn constant(&self, value: Option<&[u8]>, is_binary: bool) -> Result<String> {
        let is_integer = matches!(self.of, Type::INT2 | Type::INT4 | Type::INT8);
        let constant = match value {
            None if self.of == Type::TEXT && !self.is_explicit => Ok("NULL".to_owned()),
            None => Ok(cast("NULL", &self.of)),
            Some(bytes) if is_binary => from_binary(bytes, &self.of),
            // `sum(n)` is declared as a bigint, where PostgreSQL would infer numeric.
            Some(bytes) if is_integer && !self.is_explicit && bytes.contains(&b'.') => {
                from_text(utf8(bytes)?, &Type::NUMERIC)
            }
            Some(bytes) if self.was_text && !self.accepts(utf8(bytes)?) => {
                from_text(utf8(bytes)?, &Type::TEXT)
            }
            Some(bytes) => from_text(utf8(bytes)?, &self.of),
        };
        Ok(with_width(constant?, &self.of))
    }

    /// Returns the SQL expression for an argument of `EXECUTE`.
    pub(super) fn argument(&self, argument: &Argument) -> Result<String> {
        match argument {
            Argument::Text(text) => self.constant(Some(text.as_bytes()), false),
            Argument::Expression(sql) if sql.eq_ignore_ascii_case("null") => {
                self.constant(None, false)
            }
            Argument::Expression(sql) => {
                let number = sql.parse::<f64>().ok().and_then(|_| from_text(sql, &self.of).ok());
                let value = number.unwrap_or_else(|| match self.of {
                    // A cast would fix the declared scale.
                    Type::NUMERIC | Type::NUMERIC_ARRAY => format!("({sql})"),
                    _ => cast(sql, &self.of),
                });
                Ok(with_width(value, &self.of))
            }
        }
    }
}

pub(super) struct Prepared {
    pub(super) template: Template,
    pub(super) parameters: Vec<Parameter>,
    /// The result columns, once a client may have cached them.
    pub(super) columns: OnceLock<Vec<Column>>,
    /// Its key in the plan cache. The unnamed statement is not cached.
    cache: Option<Uuid>,
}

impl Prepared {
    pub(super) async fn new(
        session: &SqlSession,
        sql: &str,
        mut types: Vec<Option<Type>>,
        is_named: bool,
    ) -> Result<Self> {
        let mut template = Template::new(sql)?;
        for of in &mut types {
            of.take_if(|of| *of == Type::UNKNOWN);
        }
        let mut seen = HashSet::new();
        for Placeholder { index, of, plain_cast, range, .. } in &mut template.placeholders {
            types.resize(types.len().max(*index + 1), None);
            // In `at >= $1 AND day >= $1::date`, the cast must not truncate the first value.
            let truncates =
                matches!(*of, Some(Type::DATE | Type::TIME | Type::TIMESTAMP | Type::FLOAT4));
            if seen.insert(*index) || !truncates {
                types[*index] = types[*index].take().or_else(|| of.clone());
            }
            let is_numeric = matches!(*of, Some(Type::NUMERIC | Type::NUMERIC_ARRAY));
            // The engine's cast to a plain `numeric` would round the value to a default scale.
            if let Some(cast) = plain_cast.take().filter(|_| is_numeric && *of == types[*index]) {
                *range = cast;
            }
        }
        let parameter = |of: Option<Type>| Parameter {
            was_text: false,
            is_explicit: of.is_some(),
            of: of.unwrap_or(Type::TEXT),
        };
        let parameters = types.into_iter().map(parameter).collect();
        let cache = is_named.then(Uuid::new_v4);
        let mut prepared = Self { template, parameters, columns: OnceLock::new(), cache };
        if prepared.parameters.iter().any(|p| !p.is_explicit) {
            let mut is_planned = prepared.infer_types(session, false).await?;
            prepared.follow_peers(session).await?;
            // A statement that could not be planned may now yield the types of its other parameters.
            if prepared.apply_signatures() && prepared.parameters.iter().any(|p| !p.is_explicit) {
                is_planned = prepared.infer_types(session, false).await?;
            }
            if !is_planned {
                prepared.guess_operands(session).await?;
            }
        }
        Ok(prepared)
    }

    /// Types the parameters that are added to a time or that multiply an interval, which the engine
    /// cannot plan without a type. The fewest with which it plans the statement are taken.
    async fn guess_operands(&mut self, session: &SqlSession) -> Result<()> {
        let mut open: Vec<(usize, Type)> = Vec::new();
        let all = self.template.placeholders.iter();
        for own in all.filter(|p| p.is_addend || p.is_augend || p.is_factor) {
            let parameter = &self.parameters[own.index];
            let is_open = !parameter.is_explicit && parameter.of == Type::TEXT;
            if is_open && open.len() < MAX_GUESSES && open.iter().all(|o| o.0 != own.index) {
                open.push((own.index, if own.is_factor { Type::FLOAT8 } else { Type::INTERVAL }));
            }
        }
        let mut subsets: Vec<u32> = (1..1 << open.len()).collect();
        subsets.sort_by_key(|subset| subset.count_ones());
        let untyped = self.parameters.clone();
        for subset in subsets {
            for (_, (index, of)) in
                open.iter().enumerate().filter(|(at, _)| (subset >> at) & 1 == 1)
            {
                let parameter = &mut self.parameters[*index];
                (parameter.of, parameter.is_explicit, parameter.was_text) =
                    (of.clone(), true, true);
            }
            if self.infer_types(session, true).await? {
                break;
            }
            self.parameters.clone_from(&untyped);
        }
        Ok(())
    }

    /// Finds the types of the parameters that have a peer, by comparing the two.
    async fn follow_peers(&mut self, session: &SqlSession) -> Result<()> {
        let (mut values, mut queries) = (self.samples(|p| p.is_explicit), Vec::new());
        for Placeholder { index, peer, .. } in &self.template.placeholders {
            if let Some(peer) = peer.as_ref().filter(|_| !self.parameters[*index].is_explicit) {
                values[*index] = format!("CASE WHEN ({peer}) = ${} THEN {peer} END", index + 1);
                // The arguments of a table function are not part of the plan.
                queries.push(format!("SELECT {}", values[*index]));
            }
        }
        if queries.is_empty() {
            return Ok(());
        }
        match Command::parse(&self.template.fill(&values)?)? {
            Command::Write(write) => {
                queries.extend(session.probes(&write).await.unwrap_or_default())
            }
            other => queries.extend(other.query().map(str::to_owned)),
        }
        let mut found = Vec::new();
        for sql in &queries {
            found.extend(session.parameters(sql).await.unwrap_or_default());
        }
        for placeholder in self.template.placeholders.iter_mut().filter(|p| p.peer.is_some()) {
            let name = format!("${}", placeholder.index + 1);
            let of = found.iter().find_map(|(own, of)| of.as_ref().filter(|_| *own == name));
            let fits = |of: &Type| match &placeholder.expected {
                // The step of a series of times is an interval.
                Some(expected) if *expected == Type::INTERVAL => is_number(of),
                // The functions of timestamps have no form for dates.
                Some(_) => !matches!(*of, Type::TEXT | Type::DATE),
                None => *of != Type::TEXT,
            };
            if let Some(of) = of.map(field_type).filter(fits) {
                placeholder.expected = Some(of);
            }
        }
        Ok(())
    }

    /// Types the parameters that first occur as arguments. Returns whether a type has changed.
    fn apply_signatures(&mut self) -> bool {
        let (mut seen, mut has_changed) = (HashSet::new(), false);
        for placeholder in self.template.placeholders.iter().filter(|p| seen.insert(p.index)) {
            let (Some(of), parameter) =
                (&placeholder.expected, &mut self.parameters[placeholder.index])
            else {
                continue;
            };
            let is_integer = matches!(parameter.of, Type::INT4 | Type::INT8);
            let is_open = parameter.of == Type::TEXT
                || parameter.of == Type::FLOAT4 && *of == Type::FLOAT8
                || is_integer && is_number(of)
                || *of == Type::INT4;
            if is_open && !parameter.is_explicit {
                parameter.was_text = parameter.of == Type::TEXT;
                (parameter.of, parameter.is_explicit, has_changed) = (of.clone(), true, true);
            }
        }
        has_changed
    }

    /// Gives the parameters that a write assigns the types of their columns, which `probe` casts to.
    fn apply_targets(&mut self, probe: &Template) {
        for Placeholder { index, of, .. } in &probe.placeholders {
            if let Some((parameter, of)) =
                self.parameters.get_mut(*index).filter(|p| !p.is_explicit).zip(of.as_ref())
            {
                (parameter.of, parameter.is_explicit, parameter.was_text) =
                    (of.clone(), true, true);
            }
        }
    }

    /// Returns whether the engine could plan its queries. Unless `plans_all`, it skips those of a
    /// write whose parameters all have types.
    async fn infer_types(&mut self, session: &SqlSession, plans_all: bool) -> Result<bool> {
        // The engine infers nothing for `x = ANY($1)`, so `x = $1` provides the element type.
        let (mut template, mut arrays) = (self.template.clone(), HashSet::new());
        for p in template.placeholders.iter_mut().filter(|p| !self.parameters[p.index].is_explicit)
        {
            if let Some(quantifier) = p.quantifier.take() {
                p.range = quantifier;
                arrays.insert(p.index);
            }
        }
        let command = Command::parse(&template.fill(&self.samples(|p| p.is_explicit))?)?;
        let mut queries = Vec::from_iter(command.query().map(str::to_owned));
        // Some statements can be planned only with values, so errors are left to `Bind`.
        if let Command::Write(statement) = &command {
            for probe in session.probes(statement).await.unwrap_or_default() {
                let probe = Template::new(&probe)?;
                self.apply_targets(&probe);
                if plans_all
                    || probe
                        .placeholders
                        .iter()
                        .filter_map(|p| self.parameters.get(p.index))
                        .any(|p| !p.is_explicit)
                {
                    queries.push(probe.fill(&self.samples(|p| p.is_explicit))?);
                }
            }
        }
        let (mut found, mut is_planned) = (Vec::new(), true);
        for sql in &queries {
            let parameters = session.parameters(sql).await;
            is_planned &= parameters.is_ok();
            found.extend(parameters.unwrap_or_default());
        }
        for (name, of) in found {
            let index = name.trim_start_matches('$').parse::<usize>().unwrap_or(0).wrapping_sub(1);
            if let Some((parameter, of)) = self.parameters.get_mut(index).zip(of) {
                parameter.was_text = of.data_type().is_string();
                parameter.of =
                    if arrays.contains(&index) { array_type(&of) } else { field_type(&of) };
            }
        }
        // The engine infers the type of the other operand, but times cannot be added.
        for placeholder in self.template.placeholders.iter().filter(|p| p.is_addend) {
            let parameter = &mut self.parameters[placeholder.index];
            let is_time = matches!(parameter.of, Type::TIME | Type::TIMESTAMP | Type::TIMESTAMPTZ);
            if is_time && !parameter.is_explicit {
                parameter.of = Type::INTERVAL;
            }
        }
        Ok(is_planned)
    }

    /// Returns sample values for the chosen parameters and placeholders for the others.
    pub(super) fn samples(&self, is_chosen: fn(&Parameter) -> bool) -> Vec<String> {
        let values = self.parameters.iter().zip(1..).map(|(p, number): (_, usize)| {
            if is_chosen(p) {
                with_width(sample(&p.of), &p.of)
            } else {
                format!("${number}")
            }
        });
        values.collect()
    }

    pub(super) fn check_count(&self, given: usize, state: SqlState) -> Result<()> {
        match self.parameters.len() {
            wanted if wanted == given => Ok(()),
            wanted => Err(state.error(format!(
                "the statement has {wanted} parameters, but {given} values were given"
            ))),
        }
    }

    /// Returns the columns of one execution, which must have the types of the first.
    pub(super) fn fix_columns(&self, columns: Vec<Column>) -> Result<Vec<Column>> {
        let known = self.columns.get_or_init(|| columns.clone());
        check_unchanged(known, &columns)?;
        let both = known.iter().zip(columns);
        Ok(both
            .map(
                |(known, now)| if known.of == now.of { now } else { known.clone().unconstrained() },
            )
            .collect())
    }

    /// Returns the statement with other sample values, if they could change a column's scale.
    pub(super) fn resampled(&self, columns: &[Column]) -> Result<Option<String>> {
        let values: Vec<_> =
            self.parameters.iter().map(|p| with_width(other_sample(&p.of), &p.of)).collect();
        let has_scale = columns.iter().any(|c| matches!(c.of, Type::NUMERIC | Type::NUMERIC_ARRAY));
        (has_scale && values != self.samples(|_| true))
            .then(|| self.template.fill(&values))
            .transpose()
    }

    /// Returns the key in the plan cache. Plans with parameter values are rarely used again.
    pub(super) fn cache_key(&self) -> Option<Uuid> {
        self.cache.filter(|_| self.parameters.is_empty())
    }

    /// Returns the approximate memory use in bytes.
    pub(super) fn size(&self) -> usize {
        let Template { sql, placeholders, .. } = &self.template;
        sql.len() + size_of_val(placeholders.as_slice()) + size_of_val(self.parameters.as_slice())
    }
}
