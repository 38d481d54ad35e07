-- Modelled on postgresMetaQuery.ts in Grafana's PostgreSQL data source, and on its time macros.

-- version
SELECT current_setting('server_version_num')::int / 100 AS release

-- extensions
SELECT e.extversion FROM pg_extension e WHERE e.extname = 'timescaledb'

-- tables
SELECT CASE WHEN quote_ident(table_schema) IN (
    SELECT CASE WHEN trim(path[n]) = '"$user"' THEN user ELSE trim(path[n]) END
    FROM generate_series(array_lower(string_to_array(current_setting('search_path'), ','), 1),
        array_upper(string_to_array(current_setting('search_path'), ','), 1)) AS n,
      string_to_array(current_setting('search_path'), ',') path)
  THEN quote_ident(table_name) ELSE quote_ident(table_schema) || '.' || quote_ident(table_name) END AS "table"
FROM information_schema.tables WHERE table_name IN ('sale', 'totals', 'schemata')
ORDER BY CASE WHEN quote_ident(table_schema) IN (
    SELECT CASE WHEN trim(path[n]) = '"$user"' THEN user ELSE trim(path[n]) END
    FROM generate_series(array_lower(string_to_array(current_setting('search_path'), ','), 1),
        array_upper(string_to_array(current_setting('search_path'), ','), 1)) AS n,
      string_to_array(current_setting('search_path'), ',') path)
  THEN 0 ELSE 1 END, 1

-- columns
SELECT quote_ident(column_name) AS "column", data_type FROM information_schema.columns
WHERE CASE WHEN array_length(parse_ident('totals'), 1) = 2
  THEN table_schema = (parse_ident('totals'))[1] AND table_name = (parse_ident('totals'))[2]
  ELSE quote_ident(table_name) = 'totals' AND quote_ident(table_schema) IN (
    SELECT CASE WHEN trim(path[n]) = '"$user"' THEN user ELSE trim(path[n]) END
    FROM generate_series(array_lower(string_to_array(current_setting('search_path'), ','), 1),
        array_upper(string_to_array(current_setting('search_path'), ','), 1)) AS n,
      string_to_array(current_setting('search_path'), ',') path)
  END
ORDER BY 1

-- time series
SELECT floor(extract(epoch FROM sold_at) / 300) * 300 AS "time", email AS metric, sum(amount)
FROM sale WHERE sold_at BETWEEN '2026-01-01T00:00:00Z' AND '2026-06-01T05:06:17.123Z'
GROUP BY 1, 2 ORDER BY 1, 2
