//! Prepared statements and the types of their parameters.

use std::collections::HashSet;
use std::sync::OnceLock;

use lakewright_flight::SqlSession;
use lakewright_query::tables::WriteStatement;
use lakewright_sql::dialect::parse_expression;
use lakewright_sql::statement::{Sql, Use, Value, Values, constant};
use pgwire::api::Type;
use sqlparser::ast::Expr;
use uuid::Uuid;

use crate::error::{Result, SqlState};
use crate::statement::command::{Argument, Command};
use crate::statement::template::{Placeholder, Template, is_number, type_name};
use crate::statement::tokens::Tokens;
use crate::values::columns::{Column, array_type, check_unchanged, field_type};
use crate::values::parameters::{
    cast, from_binary, from_text, other_sample, sample, utf8, with_width,
};

/// The most parameters whose types are found by trial. Each doubles the number of attempts.
const MAX_GUESSES: usize = 3;
/// The approximate memory that a token takes, with its share of the syntax tree.
const TOKEN_BYTES: usize = 200;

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

    /// Returns what replaces the parameter, given an expression of its type.
    fn bound(&self, expr: Expr) -> Value {
        match self.of {
            Type::NUMERIC | Type::NUMERIC_ARRAY => Value::Numeric(expr),
            _ => Value::Constant(with_width(expr, &self.of)),
        }
    }

    /// Reads a value in a `Bind` message.
    pub(super) fn value(&self, value: Option<&[u8]>, is_binary: bool) -> Result<Value> {
        let is_integer = matches!(self.of, Type::INT2 | Type::INT4 | Type::INT8);
        let expr = match value {
            None if self.of == Type::TEXT && !self.is_explicit => Ok(constant::null()),
            None => Ok(cast(constant::null(), &self.of)),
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
        Ok(self.bound(expr?))
    }

    /// Reads an argument of `EXECUTE`.
    pub(super) fn argument(&self, argument: &Argument) -> Result<Value> {
        let expr = match argument {
            Argument::Text(text) => return self.value(Some(text.as_bytes()), false),
            Argument::Expression(expr) if **expr == constant::null() => {
                return self.value(None, false);
            }
            Argument::Expression(expr) => expr.as_ref(),
        };
        let number = constant::as_number(expr).and_then(|digits| from_text(&digits, &self.of).ok());
        Ok(self.bound(number.unwrap_or_else(|| match self.of {
            // A cast would fix the declared scale.
            Type::NUMERIC | Type::NUMERIC_ARRAY => Expr::Nested(Box::new(expr.clone())),
            _ => cast(expr.clone(), &self.of),
        })))
    }
}

pub(super) struct Prepared {
    pub(super) template: Template,
    /// Set for a write that has parameters, so that it is parsed only once.
    write: Option<Box<WriteStatement>>,
    pub(super) parameters: Vec<Parameter>,
    /// The result columns, once a client may have cached them.
    pub(super) columns: OnceLock<Vec<Column>>,
    /// Its key in the plan cache. The unnamed statement is not cached.
    cache: Option<Uuid>,
}

impl Prepared {
    pub(super) async fn new(
        session: &SqlSession,
        sql: &Sql,
        mut types: Vec<Option<Type>>,
        is_named: bool,
    ) -> Result<Self> {
        let template = Template::new(sql)?;
        for of in &mut types {
            of.take_if(|of| *of == Type::UNKNOWN);
        }
        let mut seen = HashSet::new();
        for Placeholder { index, of, .. } in &template.placeholders {
            types.resize(types.len().max(*index + 1), None);
            // In `at >= $1 AND day >= $1::date`, the cast must not truncate the first value.
            let truncates =
                matches!(*of, Some(Type::DATE | Type::TIME | Type::TIMESTAMP | Type::FLOAT4));
            if seen.insert(*index) || !truncates {
                types[*index] = types[*index].take().or_else(|| of.clone());
            }
        }
        let parameter = |of: Option<Type>| Parameter {
            was_text: false,
            is_explicit: of.is_some(),
            of: of.unwrap_or(Type::TEXT),
        };
        let parameters = types.into_iter().map(parameter).collect();
        let cache = is_named.then(Uuid::new_v4);
        // A syntax error is reported when the statement is described or bound.
        let write = match (!template.placeholders.is_empty()).then(|| Command::parse(sql)) {
            Some(Ok(Command::Write(write))) if write.parameter_count() > 0 => Some(write),
            _ => None,
        };
        let mut prepared = Self { template, write, parameters, columns: OnceLock::new(), cache };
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

    /// Returns the statement with these values.
    pub(super) fn command(&self, values: &Values) -> Result<Command> {
        match &self.write {
            Some(write) => Ok(Command::Write(Box::new(write.bind(values)?))),
            None => Command::parse(&self.template.sql.bind(values)),
        }
    }

    /// Types the parameters that are added to a time or that multiply an interval, which the engine
    /// cannot plan without a type. The fewest with which it plans the statement are taken.
    async fn guess_operands(&mut self, session: &SqlSession) -> Result<()> {
        let mut open: Vec<(usize, Type)> = Vec::new();
        let all = self.template.placeholders.iter();
        for operand in all.filter(|p| p.is_addend || p.is_augend || p.is_factor) {
            let parameter = &self.parameters[operand.index];
            let is_open = !parameter.is_explicit && parameter.of == Type::TEXT;
            if is_open && open.len() < MAX_GUESSES && open.iter().all(|o| o.0 != operand.index) {
                open.push((
                    operand.index,
                    if operand.is_factor { Type::FLOAT8 } else { Type::INTERVAL },
                ));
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
                parameter.of = of.clone();
                parameter.is_explicit = true;
                parameter.was_text = true;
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
        let mut values = self.sample_list(|p| p.is_explicit);
        let mut queries = Vec::new();
        for Placeholder { index, peer, .. } in &self.template.placeholders {
            if let Some(peer) = peer.as_ref().filter(|_| !self.parameters[*index].is_explicit) {
                let compared = format!("CASE WHEN ({peer}) = ${} THEN {peer} END", index + 1);
                let Ok(expr) = parse_expression(&compared) else { continue };
                values[*index] = Value::Constant(expr);
                // The arguments of a table function are not part of the plan.
                queries.push(Sql::new(format!("SELECT {compared}")));
            }
        }
        if queries.is_empty() {
            return Ok(());
        }
        match self.command(&Values::from_iter(values))? {
            Command::Write(write) => {
                queries.extend(session.probes(&write).await.unwrap_or_default())
            }
            other => queries.extend(other.query().cloned()),
        }
        let mut inferred = Vec::new();
        for sql in &queries {
            inferred.extend(session.parameters(sql).await.unwrap_or_default());
        }
        for placeholder in self.template.placeholders.iter_mut().filter(|p| p.peer.is_some()) {
            let name = format!("${}", placeholder.index + 1);
            let of = inferred
                .iter()
                .find_map(|(inferred_name, of)| of.as_ref().filter(|_| *inferred_name == name));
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
        let mut seen = HashSet::new();
        let mut has_changed = false;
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
                parameter.of = of.clone();
                parameter.is_explicit = true;
                has_changed = true;
            }
        }
        has_changed
    }

    /// Gives the parameters that a write assigns the types of their columns, which a probe casts to.
    fn apply_targets(&mut self, uses: &[(usize, Use)]) {
        for (index, used) in uses {
            let Use::Cast(name) = used else { continue };
            let of = Tokens::of(&Sql::new(name)).ok().and_then(|mut name| type_name(&mut name));
            let parameter = self.parameters.get_mut(*index).filter(|p| !p.is_explicit);
            if let Some((parameter, of)) = parameter.zip(of) {
                *parameter = Parameter { of, is_explicit: true, was_text: true };
            }
        }
    }

    /// Returns whether the engine could plan its queries. Unless `plans_all`, it skips those of a
    /// write whose parameters all have types.
    async fn infer_types(&mut self, session: &SqlSession, plans_all: bool) -> Result<bool> {
        // The engine infers nothing for `x = ANY($1)`, so `x = $1` provides the element type.
        let mut values = self.sample_list(|p| p.is_explicit);
        let mut arrays = HashSet::new();
        for p in self.template.placeholders.iter().filter(|p| p.is_quantified) {
            if !self.parameters[p.index].is_explicit {
                values[p.index] = Value::Element;
                arrays.insert(p.index);
            }
        }
        let command = self.command(&Values::from_iter(values))?;
        let mut queries = Vec::from_iter(command.query().cloned());
        // Some statements can be planned only with values, so errors are left to `Bind`.
        if let Command::Write(statement) = &command {
            for probe in session.probes(statement).await.unwrap_or_default() {
                let uses = probe.uses();
                self.apply_targets(&uses);
                let mut used = uses.iter().filter_map(|(index, _)| self.parameters.get(*index));
                if plans_all || used.any(|p| !p.is_explicit) {
                    queries.push(probe.bind(&self.samples(|p| p.is_explicit)));
                }
            }
        }
        let mut inferred = Vec::new();
        let mut is_planned = true;
        for sql in &queries {
            let parameters = session.parameters(sql).await;
            is_planned &= parameters.is_ok();
            inferred.extend(parameters.unwrap_or_default());
        }
        for (name, of) in inferred {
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

    /// Returns sample values for the chosen parameters. The others stay.
    pub(super) fn samples(&self, is_chosen: fn(&Parameter) -> bool) -> Values {
        Values::from_iter(self.sample_list(is_chosen))
    }

    fn sample_list(&self, is_chosen: fn(&Parameter) -> bool) -> Vec<Value> {
        let value =
            |p: &Parameter| if is_chosen(p) { p.bound(sample(&p.of)) } else { Value::Unbound };
        self.parameters.iter().map(value).collect()
    }

    pub(super) fn check_count(&self, value_count: usize, state: SqlState) -> Result<()> {
        match self.parameters.len() {
            wanted if wanted == value_count => Ok(()),
            wanted => Err(state.error(format!(
                "the statement has {wanted} parameters, but {value_count} values were given"
            ))),
        }
    }

    /// Returns the columns of one execution, which must have the types of the first.
    pub(super) fn fix_columns(&self, columns: Vec<Column>) -> Result<Vec<Column>> {
        let described = self.columns.get_or_init(|| columns.clone());
        check_unchanged(described, &columns)?;
        let both = described.iter().zip(columns);
        Ok(both
            .map(
                |(earlier, now)| {
                    if earlier.of == now.of { now } else { earlier.clone().unconstrained() }
                },
            )
            .collect())
    }

    /// Returns other sample values, if they could change a column's scale.
    pub(super) fn resampled(&self, columns: &[Column]) -> Option<Values> {
        let values: Values = self.parameters.iter().map(|p| p.bound(other_sample(&p.of))).collect();
        let has_scale = columns.iter().any(|c| matches!(c.of, Type::NUMERIC | Type::NUMERIC_ARRAY));
        (has_scale && values != self.samples(|_| true)).then_some(values)
    }

    /// Returns the key in the plan cache. Plans with parameter values are rarely used again.
    pub(super) fn cache_key(&self) -> Option<Uuid> {
        self.cache.filter(|_| self.parameters.is_empty())
    }

    /// Returns the approximate memory use in bytes.
    pub(super) fn size(&self) -> usize {
        let Template { sql, placeholders, .. } = &self.template;
        sql.len()
            + TOKEN_BYTES * sql.lexemes().map_or(0, <[_]>::len)
            + size_of_val(placeholders.as_slice())
            + size_of_val(self.parameters.as_slice())
    }
}
