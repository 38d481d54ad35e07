//! Planned queries, with parameter binding and cached optimization.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use arrow::compute::can_cast_types;
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::common::tree_node::{TreeNode, TreeNodeRecursion};
use datafusion::common::{ParamValues, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::logical_expr::expr::Placeholder;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection, Volatility};
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, ErrorCode, reasons};
use lakewright_sql::prepare;
use lakewright_sql::statement::Sql;
use lakewright_sql::typing::{self, PG_TYPE, ResultTypes, Typed};

use crate::execution::failure::query_error;
use crate::execution::memory::planning;
use crate::execution::opaque::Opaque;
use crate::execution::stream::client_schema;
use crate::planning::marts::reuse::Reuse;
use crate::planning::search::table;

/// Maximum parameter rows per execution.
const MAX_ROWS: usize = 10_000;

fn invalid(message: String) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

/// A validated query that is ready to run.
#[derive(Clone, Debug)]
pub struct Planned {
    /// The logical plan. With several parameter rows, it is bound to the first.
    plan: Opaque<LogicalPlan>,
    /// Cached for both schema inference and execution.
    optimized: Arc<OnceLock<Opaque<Typed>>>,
    /// Set if an earlier build of a mart may have optimized the plan.
    reuse: Option<Arc<Reuse>>,
    result_types: ResultTypes,
    /// Set if the query runs once per parameter row.
    each: Option<(Repeated, RecordBatch)>,
    /// The plan as written, if its metrics must be expanded again once `known_at` is bound.
    deferred: Option<Opaque<LogicalPlan>>,
    /// The warnings of the metrics that it uses.
    pub(crate) metric_notices: Vec<String>,
}

/// What receives the values of each parameter row.
#[derive(Clone, Debug)]
pub(crate) enum Repeated {
    /// The plan without values.
    Plan(Box<Planned>),
    /// The syntax tree, which is then planned.
    Statement(Sql),
}

/// Fails unless a query with so many parameters can run for these rows.
pub(crate) fn require_rows(parameters: usize, rows: &RecordBatch) -> Result<(), Error> {
    if parameters != rows.num_columns() {
        return Err(invalid(format!(
            "the query has {parameters} parameters, but {} values were given",
            rows.num_columns()
        )));
    }
    if rows.num_rows() > MAX_ROWS {
        return Err(invalid(format!(
            "{} rows of parameters were bound; the limit is {MAX_ROWS}",
            rows.num_rows()
        ))
        .because(reasons::STATEMENT_LIMIT, &[]));
    }
    Ok(())
}

impl Planned {
    pub(crate) fn new(plan: LogicalPlan) -> Self {
        Self {
            plan: Opaque::new(plan),
            optimized: Arc::default(),
            reuse: None,
            result_types: ResultTypes::Stored,
            each: None,
            deferred: None,
            metric_notices: Vec::new(),
        }
    }

    pub(crate) fn returning(self, result_types: ResultTypes) -> Self {
        Self { result_types, optimized: Arc::default(), reuse: None, ..self }
    }

    pub(crate) fn reusing(self, reuse: Arc<Reuse>) -> Self {
        Self { reuse: Some(reuse), ..self }
    }

    /// Returns another plan, which computes and returns values as this query does.
    pub(crate) fn with_plan(&self, plan: LogicalPlan) -> Self {
        Self::new(plan).returning(self.result_types)
    }

    /// Optimizes a plan that was derived from this query, and lets `bind` supply what differs between
    /// builds. The builds of a mart share the optimized plan.
    pub(crate) fn derived(
        &self,
        plan: LogicalPlan,
        state: &SessionState,
        bind: &dyn Fn(LogicalPlan) -> DfResult<LogicalPlan>,
    ) -> Result<Self, Error> {
        let reuse = self.reuse.as_ref().and_then(|reuse| reuse.of_derived(&plan)).map(Arc::new);
        let generic = Self { reuse, ..self.with_plan(plan) };
        let typed = generic.typed(state)?;
        let plan = bind(typed.plan.clone()).map_err(|e| query_error(&e))?;
        let bound = Opaque::new(Typed { plan, type_names: typed.type_names.clone() });
        Ok(Self { optimized: Arc::new(OnceLock::from(bound)), reuse: None, ..generic })
    }

    /// Makes the query run `written`. The present plan then only describes the result.
    pub(crate) fn defer(self, written: LogicalPlan) -> Self {
        Self { deferred: Some(Opaque::new(written)), ..self }
    }

    pub(crate) fn deferred(&self) -> Option<&LogicalPlan> {
        self.deferred.as_deref()
    }

    pub(crate) fn plan(&self) -> &LogicalPlan {
        &self.plan
    }

    /// Returns the result schema if the optimized plan is cached.
    pub(crate) fn cached_schema(&self) -> Option<SchemaRef> {
        self.optimized.get().map(|typed| schema_of(typed))
    }

    /// Returns the result schema.
    pub(crate) fn schema(&self, state: &SessionState) -> Result<SchemaRef, Error> {
        self.typed(state).map(schema_of)
    }

    /// Returns the result schema without optimizing the plan, which would find further errors.
    pub(crate) fn analyzed_schema(&self, state: &SessionState) -> Result<SchemaRef, Error> {
        let typed = planning(|| {
            let typed = typing::assign(&self.plan, state, self.result_types)?;
            let prepared = prepare(typed.plan.clone())?;
            let mut rules = state.analyzer().rules.iter();
            let plan =
                rules.try_fold(prepared, |plan, rule| rule.analyze(plan, state.config_options()));
            plan.map(|plan| Typed { plan, ..typed })
        });
        Ok(schema_of(&typed.map_err(|e| query_error(&e))?))
    }

    /// Returns the names of the result columns.
    pub fn column_names(&self) -> Vec<String> {
        let schema = client_schema(self.plan.schema().as_arrow());
        schema.fields().iter().map(|field| field.name().clone()).collect()
    }

    /// Returns the optimized plan, computing it on first use.
    pub(crate) fn optimized(&self, state: &SessionState) -> Result<&LogicalPlan, Error> {
        Ok(&self.typed(state)?.plan)
    }

    fn typed(&self, state: &SessionState) -> Result<&Typed, Error> {
        if let Some(cached) = self.optimized.get() {
            return Ok(cached);
        }
        let optimize = || {
            let typed = planning(|| {
                let typed = typing::assign(&self.plan, state, self.result_types)?;
                state.optimize(&prepare(typed.plan)?).map(|plan| Typed { plan, ..typed })
            });
            typed.map_err(|e| query_error(&e))
        };
        let typed = match &self.reuse {
            Some(reuse) => reuse.optimized(state, &optimize)?,
            None => optimize()?,
        };
        Ok(self.optimized.get_or_init(|| Opaque::new(typed)))
    }

    /// Returns the rows of parameters, unless the query runs exactly once.
    pub(crate) fn each(&self) -> Option<&(Repeated, RecordBatch)> {
        self.each.as_ref()
    }

    /// Makes the query run once per row. The present plan then only describes the result.
    pub(crate) fn for_each(self, repeated: Repeated, rows: &RecordBatch) -> Self {
        Self { each: Some((repeated, rows.clone())), ..self }
    }

    /// Returns the query bound to one parameter row.
    pub(crate) fn with_row(&self, rows: &RecordBatch, row: usize) -> Result<Self, Error> {
        self.with_values(row_of(rows, row)?)
    }

    /// Gives the columns the names that they have without values. DataFusion names a computed column
    /// after its expression.
    pub(crate) fn named_like(self, generic: &Self) -> Result<Self, Error> {
        let columns = self.plan.schema().columns();
        let names: Vec<_> = generic.plan.schema().fields().iter().map(|f| f.name()).collect();
        let is_same = columns.iter().map(|column| &column.name).eq(names.iter().copied());
        if is_same || columns.len() != names.len() {
            return Ok(self);
        }
        let renamed = |plan: &LogicalPlan| {
            let columns = plan.schema().columns().into_iter().zip(generic.plan.schema().iter());
            let items = columns.map(|(column, (table, field))| {
                Expr::Column(column).alias_qualified(table.cloned(), field.name())
            });
            let projection = Projection::try_new(items.collect(), Arc::new(plan.clone()));
            projection
                .map(|new| Opaque::new(LogicalPlan::Projection(new)))
                .map_err(|e| query_error(&e))
        };
        let plan = renamed(self.plan())?;
        let deferred = self.deferred().map(renamed).transpose()?;
        Ok(Self { plan, deferred, optimized: Arc::default(), ..self })
    }

    /// Returns whether the query calls `nextval` or `setval`.
    pub fn changes_sequence(&self) -> Result<bool, Error> {
        let changes = |e: &Expr| matches!(e, Expr::ScalarFunction(f) if ["nextval", "setval"].contains(&f.name()));
        let mut can_change = false;
        let walk = self.plan.apply_with_subqueries(|node| {
            node.apply_expressions(|e| {
                can_change |= e.exists(|e| Ok(changes(e)))?;
                Ok(TreeNodeRecursion::Continue)
            })
        });
        walk.map_err(|e| query_error(&e))?;
        Ok(can_change)
    }

    /// Returns whether the query may depend on the current time, as with `now()`. A search filter
    /// always counts, because it is planned during execution.
    pub fn depends_on_now(&self) -> Result<bool, Error> {
        let is_timed = |e: &Expr| matches!(e, Expr::ScalarFunction(f) if f.func.signature().volatility == Volatility::Stable);
        let mut uses_time = false;
        let walk = self.plan.apply_with_subqueries(|node| {
            uses_time |= table::has_condition(node);
            node.apply_expressions(|e| {
                uses_time |= e.exists(|e| Ok(is_timed(e)))?;
                Ok(if uses_time { TreeNodeRecursion::Stop } else { TreeNodeRecursion::Continue })
            })
        });
        walk.map_err(|e| query_error(&e))?;
        Ok(uses_time)
    }

    /// Returns the `sql_type` of a result column that passes on stored values. Once the schema is
    /// known, a computed column of a model has one too.
    pub fn sql_type(&self, column: &str) -> Option<SqlType> {
        let (at, _) = self.plan.schema().fields().find(column)?;
        let computed = || {
            lakewright_sql::declared::type_named(
                self.optimized.get()?.type_names.get(at)?.as_deref()?,
            )
        };
        lakewright_sql::declared::of_column(self.plan(), at).or_else(computed)
    }

    /// Returns whether a result column is computed from timestamps that stand for dates.
    pub fn has_dates(&self, column: &str) -> bool {
        let field = self.plan.schema().fields().find(column);
        field.is_some_and(|(at, _)| lakewright_sql::declared::dates::in_column(self.plan(), at))
    }

    /// Returns whether some of those timestamps are instants.
    pub fn has_mixed_midnights(&self, column: &str) -> bool {
        let field = self.plan.schema().fields().find(column);
        field.is_some_and(|(at, _)| lakewright_sql::declared::dates::is_mixed(self.plan(), at))
    }

    /// Returns whether the query reads no tables.
    pub fn reads_nothing(&self) -> Result<bool, Error> {
        let mut has_source = false;
        let walk = self.plan.apply_with_subqueries(|node| {
            has_source |= node.inputs().is_empty()
                && !matches!(node, LogicalPlan::EmptyRelation(_) | LogicalPlan::Values(_));
            Ok(if has_source { TreeNodeRecursion::Stop } else { TreeNodeRecursion::Continue })
        });
        walk.map_err(|e| query_error(&e))?;
        Ok(!has_source)
    }

    /// Returns the parameters in order, with their inferred types.
    pub fn parameters(&self) -> Result<Vec<(String, Option<DataType>)>, Error> {
        let plan = self.deferred().unwrap_or(self.plan());
        let mut types = plan.get_parameter_types().map_err(|e| query_error(&e))?;
        for (name, of) in table::parameters(&self.plan).map_err(|e| query_error(&e))? {
            types.entry(name).or_insert(of);
        }
        let mut parameters: Vec<_> = types.into_iter().collect();
        parameters.sort_by_key(|(name, _)| {
            name.trim_start_matches('$').parse::<u32>().unwrap_or(u32::MAX)
        });
        Ok(parameters)
    }

    /// Returns the parameters that have a type in any of their occurrences, with `None` if these
    /// disagree. In [`Self::parameters`], an untyped occurrence hides the earlier ones.
    pub fn typed_parameters(&self) -> Result<Vec<(String, Option<Field>)>, Error> {
        let searched = table::parameters(&self.plan).map_err(|e| query_error(&e))?;
        let mut types: HashMap<String, Option<DataType>> =
            searched.into_iter().filter(|(_, of)| of.is_some()).collect();
        let walk = self.deferred().unwrap_or(self.plan()).apply_with_subqueries(|node| {
            node.apply_expressions(|expr| {
                expr.apply(|part| {
                    if let Expr::Placeholder(Placeholder { id, field: Some(field) }) = part {
                        let of = field.data_type();
                        let recorded_type =
                            types.entry(id.clone()).or_insert_with(|| Some(of.clone()));
                        recorded_type.take_if(|recorded_type| *recorded_type != *of);
                    }
                    Ok(TreeNodeRecursion::Continue)
                })
            })
        });
        walk.map_err(|e| query_error(&e))?;
        let is_postgres = self.result_types == ResultTypes::Postgres;
        // Some queries can be typed only with values.
        let typed = typing::parameters(&self.plan, self.result_types).unwrap_or_default();
        for (name, field) in &typed {
            let of = field.data_type().clone();
            let of = if of.is_integer() && !is_postgres { DataType::Int64 } else { of };
            let recorded_type = types.entry(name.clone()).or_insert_with(|| Some(of.clone()));
            if recorded_type.as_ref().is_some_and(|k| k.is_null() || is_postgres && k.is_numeric())
            {
                *recorded_type = Some(of);
            }
        }
        let described = types.into_iter().map(|(name, of)| {
            let field = of.map(|of| match typed.get(&name) {
                // Only the typing pass knows the types that Arrow lacks, such as `uuid` and `oid`.
                Some(typed_field)
                    if is_postgres && of.is_string() && typed_field.data_type().is_string() =>
                {
                    typed_field.clone()
                }
                Some(typed_field)
                    if is_postgres && of.is_integer() && *typed_field.data_type() == of =>
                {
                    typed_field.clone()
                }
                _ => Field::new(&name, of, true),
            });
            (name, field)
        });
        Ok(described.collect())
    }

    /// Binds values to the parameters.
    pub fn bind(self, values: Vec<ScalarValue>) -> Result<Self, Error> {
        let wanted = self.parameters()?.len();
        if wanted != values.len() {
            return Err(invalid(format!(
                "the query has {wanted} parameters, but {} values were given",
                values.len()
            )));
        }
        if values.is_empty() {
            return Ok(self);
        }
        self.with_values(values)
    }

    /// Binds the columns of a batch to the parameters. The query runs once per row, and the results
    /// are concatenated.
    pub fn bind_rows(self, rows: &RecordBatch) -> Result<Self, Error> {
        let wanted = self.parameters()?;
        require_rows(wanted.len(), rows)?;
        for ((name, wanted), field) in wanted.iter().zip(rows.schema_ref().fields()) {
            let Some(wanted) = wanted.as_ref().filter(|w| !can_cast_types(field.data_type(), w))
            else {
                continue;
            };
            return Err(invalid(format!(
                "parameter {name} requires type {wanted}, but {} was bound",
                field.data_type()
            )));
        }
        if wanted.is_empty() {
            return Ok(self);
        }
        if rows.num_rows() == 1 {
            return self.with_values(row_of(rows, 0)?);
        }
        // With no rows nothing runs, so bind NULLs to infer the result schema.
        let first = if rows.num_rows() == 0 { nulls(rows)? } else { row_of(rows, 0)? };
        Ok(self.with_values(first)?.for_each(Repeated::Plan(Box::new(self.clone())), rows))
    }

    /// Binds the named columns of a row to `$1`, `$2` and so on.
    pub fn bind_row(self, row: &RecordBatch, columns: &[String]) -> Result<Self, Error> {
        let value = |name: &String| {
            let column = row
                .column_by_name(name)
                .ok_or_else(|| invalid(format!("the row has no column {name:?}")))?;
            ScalarValue::try_from_array(column, 0).map_err(|e| query_error(&e))
        };
        let values = columns.iter().map(value).collect::<Result<_, Error>>()?;
        self.bind(values)
    }

    fn with_values(&self, values: Vec<ScalarValue>) -> Result<Self, Error> {
        let new = |plan| Self {
            metric_notices: self.metric_notices.clone(),
            ..Self::new(plan).returning(self.result_types)
        };
        if let Some(written) = self.deferred() {
            let written = Self::new(written.clone()).with_values(values.clone())?;
            let described = new(self.plan().clone()).with_values(values)?;
            return Ok(described.defer(written.plan().clone()));
        }
        let failed = |e| query_error(&e);
        let plan = table::bind(self.plan().clone(), &values).map_err(failed)?;
        if !plan.get_parameter_names().map_err(failed)?.is_empty() {
            return plan.with_param_values(ParamValues::from(values)).map(new).map_err(failed);
        }
        // Search arguments do not affect optimization, so reuse the optimized plan.
        let filled = new(plan);
        if let Some(cached) = self.optimized.get() {
            let plan = table::bind(cached.plan.clone(), &values).map_err(failed)?;
            filled.optimized.get_or_init(|| Opaque::new(Typed { plan, ..Typed::clone(cached) }));
        }
        Ok(filled)
    }
}

fn schema_of(typed: &Typed) -> SchemaRef {
    let schema = client_schema(typed.plan.schema().as_arrow());
    let fields = schema.fields().iter().zip(&typed.type_names).map(|(field, name)| {
        let metadata = name.iter().map(|name| (PG_TYPE.to_owned(), name.clone()));
        field.as_ref().clone().with_metadata(metadata.collect())
    });
    Arc::new(Schema::new(fields.collect::<Vec<_>>()))
}

fn row_of(rows: &RecordBatch, row: usize) -> Result<Vec<ScalarValue>, Error> {
    let value = |c: &ArrayRef| {
        ScalarValue::try_from_array(c, row)
            .map_err(|e| invalid(format!("row {} of the bound parameters: {e}", row + 1)))
    };
    rows.columns().iter().map(value).collect()
}

fn nulls(rows: &RecordBatch) -> Result<Vec<ScalarValue>, Error> {
    let null = |f: &arrow_schema::FieldRef| {
        ScalarValue::try_from(f.data_type()).map_err(|e| query_error(&e))
    };
    rows.schema_ref().fields().iter().map(null).collect()
}
