//! SQL info and type info. Every code has a value because JDBC and ODBC drivers request all of them
//! and mishandle missing ones.

use std::collections::HashMap;
use std::time::Duration;

use arrow_flight::sql::metadata::{
    SqlInfoData, SqlInfoDataBuilder, XdbcTypeInfo, XdbcTypeInfoData, XdbcTypeInfoDataBuilder,
};
use arrow_flight::sql::{
    CommandGetSqlInfo, Nullable, Searchable, SqlInfo, SqlNullOrdering, SqlSupportedCaseSensitivity,
    SqlSupportedTransaction, SqlTransactionIsolationLevel, XdbcDataType, XdbcDatetimeSubcode,
};
use lakewright_proto::{Error, ErrorCode};

const TEXT: &[(SqlInfo, &str)] = &[
    (SqlInfo::FlightSqlServerName, "Lakewright"),
    (SqlInfo::FlightSqlServerVersion, lakewright_proto::version!()),
    (SqlInfo::FlightSqlServerArrowVersion, "1.3"),
    (SqlInfo::FlightSqlServerSubstraitMinVersion, ""),
    (SqlInfo::FlightSqlServerSubstraitMaxVersion, ""),
    (SqlInfo::SqlIdentifierQuoteChar, "\""),
    (SqlInfo::SqlSearchStringEscape, "\\"),
    (SqlInfo::SqlExtraNameCharacters, ""),
    (SqlInfo::SqlSchemaTerm, "schema"),
    (SqlInfo::SqlProcedureTerm, "procedure"),
    (SqlInfo::SqlCatalogTerm, "catalog"),
];

const YES: &[SqlInfo] = &[
    SqlInfo::FlightSqlServerBulkIngestion,
    SqlInfo::FlightSqlServerIngestTransactionsSupported,
    SqlInfo::SqlDdlSchema,
    SqlInfo::SqlDdlTable,
    SqlInfo::SqlBatchUpdatesSupported,
    SqlInfo::SqlSavepointsSupported,
    SqlInfo::FlightSqlServerSql,
    SqlInfo::FlightSqlServerCancel,
    SqlInfo::SqlAllTablesAreSelectable,
    SqlInfo::SqlSupportsColumnAliasing,
    SqlInfo::SqlNullPlusNullIsNull,
    SqlInfo::SqlSupportsTableCorrelationNames,
    SqlInfo::SqlSupportsExpressionsInOrderBy,
    SqlInfo::SqlSupportsOrderByUnrelated,
    SqlInfo::SqlSupportsLikeEscapeClause,
    SqlInfo::SqlSupportsNonNullableColumns,
    SqlInfo::SqlCatalogAtStart,
    SqlInfo::SqlCorrelatedSubqueriesSupported,
    SqlInfo::SqlLocatorsUpdateCopy,
    SqlInfo::SqlSupportsIntegrityEnhancementFacility,
    SqlInfo::SqlSelectForUpdateSupported,
];

const NO: &[SqlInfo] = &[
    SqlInfo::FlightSqlServerSubstrait,
    SqlInfo::SqlDdlCatalog,
    SqlInfo::SqlSupportsDifferentTableCorrelationNames,
    SqlInfo::SqlStoredProceduresSupported,
    SqlInfo::SqlMaxRowSizeIncludesBlobs,
    SqlInfo::SqlDataDefinitionCausesTransactionCommit,
    SqlInfo::SqlDataDefinitionsInTransactionsIgnored,
    SqlInfo::SqlNamedParametersSupported,
    SqlInfo::SqlStoredFunctionsUsingCallSyntaxSupported,
];

/// Bitmasks and enum values, as defined for each code.
const NUMBERS: &[(SqlInfo, i32)] = &[
    (SqlInfo::FlightSqlServerTransaction, SqlSupportedTransaction::Savepoint as i32),
    (SqlInfo::FlightSqlServerStatementTimeout, 0),
    (SqlInfo::SqlSupportedGroupBy, 0b11),
    (SqlInfo::SqlSupportedGrammar, 0b11),
    (SqlInfo::SqlAnsi92SupportedLevel, 0b1),
    (SqlInfo::SqlOuterJoinsSupportLevel, 0b110),
    (SqlInfo::SqlSchemasSupportedActions, 0b110),
    (SqlInfo::SqlCatalogsSupportedActions, 0),
    (SqlInfo::SqlSupportedPositionedCommands, 0),
    (SqlInfo::SqlSupportedSubqueries, 0b1111),
    (SqlInfo::SqlSupportedUnions, 0b11),
    (SqlInfo::SqlSupportedResultSetTypes, 0b10),
    (SqlInfo::SqlSupportedConcurrenciesForResultSetUnspecified, 0),
    (SqlInfo::SqlSupportedConcurrenciesForResultSetForwardOnly, 0b10),
    (SqlInfo::SqlSupportedConcurrenciesForResultSetScrollSensitive, 0),
    (SqlInfo::SqlSupportedConcurrenciesForResultSetScrollInsensitive, 0),
];

/// Enum values that must be 64 bits wide. With narrower values, ODBC drivers read out of bounds and
/// JDBC drivers fail.
const CHOICES: &[(SqlInfo, i64)] = &[
    (SqlInfo::SqlIdentifierCase, SqlSupportedCaseSensitivity::SqlCaseSensitivityLowercase as i64),
    (
        SqlInfo::SqlQuotedIdentifierCase,
        SqlSupportedCaseSensitivity::SqlCaseSensitivityUnknown as i64,
    ),
    (SqlInfo::SqlNullOrdering, SqlNullOrdering::SqlNullsSortedHigh as i64),
];

/// Limits, where 0 means unlimited or unknown.
const LIMITS: &[(SqlInfo, i64)] = &[
    (SqlInfo::SqlMaxBinaryLiteralLength, 0),
    (SqlInfo::SqlMaxCharLiteralLength, 0),
    (SqlInfo::SqlMaxColumnNameLength, 63),
    (SqlInfo::SqlMaxColumnsInGroupBy, 0),
    (SqlInfo::SqlMaxColumnsInIndex, 0),
    (SqlInfo::SqlMaxColumnsInOrderBy, 0),
    (SqlInfo::SqlMaxColumnsInSelect, 0),
    (SqlInfo::SqlMaxColumnsInTable, 0),
    (SqlInfo::SqlMaxConnections, 0),
    (SqlInfo::SqlMaxCursorNameLength, 0),
    (SqlInfo::SqlMaxIndexLength, 0),
    (SqlInfo::SqlDbSchemaNameLength, 0),
    (SqlInfo::SqlMaxProcedureNameLength, 0),
    (SqlInfo::SqlMaxCatalogNameLength, 63),
    (SqlInfo::SqlMaxRowSize, 0),
    (SqlInfo::SqlMaxStatementLength, 1 << 20),
    (SqlInfo::SqlMaxStatements, 0),
    (SqlInfo::SqlMaxTableNameLength, 63),
    (SqlInfo::SqlMaxTablesInSelect, 0),
    (SqlInfo::SqlMaxUsernameLength, 0),
];

const LISTS: &[(SqlInfo, &[&str])] = &[
    (SqlInfo::SqlKeywords, &["EXCLUDE", "ILIKE", "QUALIFY", "REPLACE", "UNNEST"]),
    (
        SqlInfo::SqlNumericFunctions,
        &[
            "ABS", "CEIL", "EXP", "FLOOR", "LN", "LOG", "LOG10", "MOD", "POWER", "RANDOM", "ROUND",
            "SIGN", "SQRT", "TRUNC",
        ],
    ),
    (
        SqlInfo::SqlStringFunctions,
        &[
            "ASCII", "CHR", "CONCAT", "LEFT", "LENGTH", "LOWER", "LPAD", "LTRIM", "REPEAT",
            "REPLACE", "REVERSE", "RIGHT", "RPAD", "RTRIM", "SUBSTR", "TRIM", "UPPER",
        ],
    ),
    (SqlInfo::SqlSystemFunctions, &["COALESCE", "GREATEST", "LEAST", "NULLIF", "NVL"]),
    (
        SqlInfo::SqlDatetimeFunctions,
        &[
            "CURRENT_DATE",
            "CURRENT_TIMESTAMP",
            "DATE_BIN",
            "DATE_PART",
            "DATE_TRUNC",
            "NOW",
            "TO_DATE",
            "TO_TIMESTAMP",
        ],
    ),
];

/// The facts that depend on the caller or on the node's settings.
#[derive(Clone, Copy, Default)]
pub(crate) struct Served {
    pub(crate) is_read_only: bool,
    /// Arrow's JDBC driver never begins a transaction, so its `rollback` would do nothing.
    pub(crate) is_jdbc: bool,
    pub(crate) transaction_timeout: Duration,
}

/// Builds the SQL info table.
pub(crate) fn sql_info(served: Served) -> Result<SqlInfoData, Error> {
    let mut b = SqlInfoDataBuilder::new();
    b.append(SqlInfo::FlightSqlServerReadOnly, served.is_read_only);
    let timeout_ms = i32::try_from(served.transaction_timeout.as_millis()).unwrap_or(i32::MAX);
    b.append(SqlInfo::FlightSqlServerTransactionTimeout, timeout_ms);
    // Bit 0 stands for no transactions, and the next four for the levels of the standard.
    let (default_level, levels) = match served.is_jdbc {
        true => (SqlTransactionIsolationLevel::SqlTransactionNone, 0b1_i32),
        false => (SqlTransactionIsolationLevel::SqlTransactionReadCommitted, 0b1_1110),
    };
    b.append(SqlInfo::SqlTransactionsSupported, !served.is_jdbc);
    b.append(SqlInfo::SqlDefaultTransactionIsolation, default_level as i64);
    b.append(SqlInfo::SqlSupportedTransactionsIsolationLevels, levels);
    TEXT.iter().for_each(|(code, v)| b.append(*code, *v));
    YES.iter().for_each(|code| b.append(*code, true));
    NO.iter().for_each(|code| b.append(*code, false));
    NUMBERS.iter().for_each(|(code, v)| b.append(*code, *v));
    CHOICES.iter().chain(LIMITS).for_each(|(code, v)| b.append(*code, *v));
    LISTS.iter().for_each(|(code, v)| b.append(*code, *v));
    // No conversions are listed for JDBC's CONVERT. This does not restrict CAST.
    b.append(SqlInfo::SqlSupportsConvert, HashMap::<i32, Vec<i32>>::new());
    b.build().map_err(|e| Error::new(ErrorCode::Internal, format!("SQL info: {e}")))
}

/// Newer codes that break older JDBC drivers, which request all codes.
const NEWER_CODES: [SqlInfo; 2] =
    [SqlInfo::FlightSqlServerBulkIngestion, SqlInfo::FlightSqlServerIngestTransactionsSupported];

/// Expands an empty request to the codes that all drivers support.
pub(crate) fn with_default_codes(query: CommandGetSqlInfo) -> CommandGetSqlInfo {
    if !query.info.is_empty() {
        return query;
    }
    let flags = YES.iter().chain(NO).copied();
    let numbers = NUMBERS.iter().map(|n| n.0).chain(CHOICES.iter().chain(LIMITS).map(|n| n.0));
    let texts = TEXT.iter().map(|t| t.0).chain(LISTS.iter().map(|l| l.0));
    let all = flags.chain(numbers).chain(texts).chain([
        SqlInfo::FlightSqlServerReadOnly,
        SqlInfo::FlightSqlServerTransactionTimeout,
        SqlInfo::SqlTransactionsSupported,
        SqlInfo::SqlDefaultTransactionIsolation,
        SqlInfo::SqlSupportedTransactionsIsolationLevels,
        SqlInfo::SqlSupportsConvert,
    ]);
    CommandGetSqlInfo {
        info: all.filter(|code| !NEWER_CODES.contains(code)).map(|code| code as u32).collect(),
    }
}

/// Builds the XDBC type info table.
pub(crate) fn types() -> Result<XdbcTypeInfoData, Error> {
    use XdbcDataType as T;
    let mut b = XdbcTypeInfoDataBuilder::new();
    // Name, type, size, literal prefix and maximum scale.
    let all = [
        ("BOOLEAN", T::XdbcBit, 1, None, None),
        ("TINYINT", T::XdbcTinyint, 3, None, Some(0)),
        ("SMALLINT", T::XdbcSmallint, 5, None, Some(0)),
        ("INTEGER", T::XdbcInteger, 10, None, Some(0)),
        ("BIGINT", T::XdbcBigint, 19, None, Some(0)),
        ("REAL", T::XdbcReal, 7, None, None),
        ("DOUBLE", T::XdbcDouble, 15, None, None),
        ("DECIMAL", T::XdbcDecimal, 38, None, Some(38)),
        ("VARCHAR", T::XdbcVarchar, i32::MAX, Some("'"), None),
        ("VARBINARY", T::XdbcVarbinary, i32::MAX, Some("X'"), None),
        ("DATE", T::XdbcDate, 10, Some("DATE '"), None),
        ("TIME", T::XdbcTime, 18, Some("TIME '"), Some(9)),
        ("TIMESTAMP", T::XdbcTimestamp, 35, Some("TIMESTAMP '"), Some(9)),
    ];
    for (name, data_type, size, prefix, scale) in all {
        let is_number = prefix.is_none() && data_type != T::XdbcBit;
        // Temporal types share the generic datetime type and differ by subcode.
        let subcode = match data_type {
            T::XdbcDate => Some(XdbcDatetimeSubcode::XdbcSubcodeYear),
            T::XdbcTime => Some(XdbcDatetimeSubcode::XdbcSubcodeTime),
            T::XdbcTimestamp => Some(XdbcDatetimeSubcode::XdbcSubcodeTimestamp),
            _ => None,
        };
        b.append(XdbcTypeInfo {
            type_name: name.into(),
            data_type,
            column_size: Some(size),
            literal_prefix: prefix.map(str::to_owned),
            literal_suffix: prefix.map(|_| "'".to_owned()),
            create_params: (name == "DECIMAL")
                .then(|| vec!["precision".to_owned(), "scale".to_owned()]),
            nullable: Nullable::NullabilityNullable,
            case_sensitive: name == "VARCHAR",
            searchable: Searchable::Full,
            unsigned_attribute: is_number.then_some(false),
            auto_increment: is_number.then_some(false),
            local_type_name: Some(name.into()),
            minimum_scale: scale.map(|_| 0),
            maximum_scale: scale,
            sql_data_type: if subcode.is_some() { T::XdbcDatetime } else { data_type },
            datetime_subcode: subcode,
            num_prec_radix: is_number.then_some(10),
            ..XdbcTypeInfo::default()
        });
    }
    b.build().map_err(|e| Error::new(ErrorCode::Internal, format!("type info: {e}")))
}

#[cfg(test)]
mod tests {
    //! Tests of SQL info coverage.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn every_code_has_a_value() {
        let codes: Vec<i32> = (0..=600).filter(|n| SqlInfo::try_from(*n).is_ok()).collect();
        assert!(codes.len() > 80);
        let requested = codes.iter().map(|n| *n as u32);
        let rows = sql_info(Served::default()).unwrap().record_batch(requested).unwrap().num_rows();
        assert_eq!(rows, codes.len());
        assert!(types().unwrap().record_batch(None).unwrap().num_rows() >= 10);
    }

    #[test]
    fn empty_request_omits_newer_codes() {
        let of = |info: Vec<u32>| with_default_codes(CommandGetSqlInfo { info }).info;
        let all = of(Vec::new());
        let code_count = (0..=600).filter(|n| SqlInfo::try_from(*n).is_ok()).count();
        assert_eq!(all.len(), code_count - NEWER_CODES.len());
        assert_eq!(of(vec![10]), [10]);
    }
}
