"""What an expression of each type can look like, in words that PostgreSQL knows.

`$int` stands for an expression of that type, `$same` for one of the type that is made, `$any` for one of any type, and `$text_` for the
same expression each time. `$n` and the other names of WORDS stand for one of their texts. What two engines may rightly answer otherwise
is not here, such as the first of an unordered list.
"""

TYPES = ["int", "num", "real", "text", "bool", "date", "time", "span", "list", "json"]
# Those that can be compared, sorted and grouped.
PLAIN = ["int", "num", "text", "bool", "date", "time"]

SQL_TYPES = {"int": "bigint", "num": "numeric(20,2)", "real": "double precision", "text": "text", "bool": "boolean", "date": "date",
             "time": "timestamptz", "span": "interval", "list": "text[]", "json": "jsonb"}

LITERALS = {
    "int": ["0", "1", "2", "3", "5", "7", "10", "-1"],
    "num": ["0.05", "10.25", "33.33", "99.5", "-20.75", "2.5", "0.5"],
    "real": ["0.5::double precision", "2.25::double precision", "(-1.5)::double precision"],
    "text": ["'EU'", "'US'", "'won'", "'open'", "'Ada'", "'a_b'", "''", "'12'", "'Çelik'", "'O''Neil'"],
    "bool": ["true", "false"],
    "date": ["date '2026-01-31'", "date '2024-02-29'", "date '2026-03-29'", "date '2025-12-31'"],
    "time": ["timestamptz '2026-01-31 12:15:30+00'", "timestamptz '2026-03-29 00:30:00+00'", "timestamptz '2024-02-29 00:00:00+00'"],
    "span": ["interval '1 day'", "interval '36 hours'", "interval '90 minutes'", "interval '1 week'"],
    "list": ["ARRAY['vip', 'eu']", "ARRAY['new']", "ARRAY['x y', 'vip', 'eu']"],
    "json": [],
}

WORDS = {
    "n": ["1", "2", "3", "5"],
    "scale": ["0", "1", "2", "-1"],
    "compare": ["=", "<>", "<", "<=", ">", ">=", "="],
    "field": ["year", "month", "day", "quarter", "week", "dow", "isodow", "doy", "isoyear"],
    "clock": ["hour", "minute", "year", "month", "day", "dow", "week"],
    "unit": ["'day'", "'week'", "'month'", "'quarter'", "'year'"],
    "fine": ["'hour'", "'minute'", "'day'", "'month'", "'year'", "'week'"],
    "step": ["interval '1 day'", "interval '1 month'", "interval '2 weeks'", "interval '3 months'", "interval '1 year'"],
    "hours": ["interval '1 hour'", "interval '30 minutes'", "interval '1 day 2 hours'", "interval '1 month'"],
    "zone": ["'Europe/Berlin'", "'America/New_York'", "'UTC'"],
    "like": ["'%a%'", "'A%'", "'%o%'", "'_a%'", "'%50\\%%'", "'a\\_b'", "'E_'", "'%'"],
    "regex": ["'^a'", "'[0-9]+'", "'o|a'", "'^.{2}$'", "'E'"],
    "format": ["'YYYY-MM-DD'", "'YYYY-MM'", "'DD.MM.YYYY'", "'HH24:MI'", "'IYYY-IW'", "'FMDD Mon YYYY'"],
    "sep": ["','", "', '", "' '", "'-'", "''"],
    "key": ["'region'", "'n'"],
    "join": ["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN", "FULL JOIN"],
    "setop": ["UNION", "UNION ALL", "INTERSECT", "INTERSECT ALL", "EXCEPT", "EXCEPT ALL"],
    "direction": ["ASC", "DESC", "NULLS FIRST", "DESC NULLS LAST"],
    "in": ["IN", "NOT IN"],
    "logic": ["AND", "OR"],
    "excluded": ["CURRENT ROW", "GROUP", "TIES", "NO OTHERS"],
    "aggregate": [
        "count(qty)", "sum(amount)", "avg(qty)", "min(status)", "max(due)", "bool_or(paid)", "bit_or(qty)", "var_samp(qty)",
        "stddev_pop(qty)", "covar_pop(qty, sale_id)", "regr_count(qty, sale_id)", "regr_avgx(qty, sale_id)",
    ],
    "event": ["0", "1", "100", "8192"],
    "events": [
        "event_id = 18", "event_id > 15990", "event_id BETWEEN 8000 AND 12000", "event_id IN (1, 2, 101, 16001, 20000)", "kind = 'c'",
        "kind IS NULL", "kind <> 'a'", "day < date '2026-01-03'", "day = date '2026-02-10'", "price < 0.5", "price::int = 100",
        "weight IS NULL", "weight = 4", "weight IS DISTINCT FROM 1", "coalesce(weight, 7) > 5",
    ],
    "tag": ["'vip'", "'eu'", "'none'"],
}

# For every type that can be compared.
GENERIC = [
    "coalesce($same, $same)", "nullif($same, $same)", "CASE WHEN $bool THEN $same ELSE $same END", "CASE WHEN $bool THEN $same END",
    "greatest($same, $same)", "least($same, $same, $same)", "CASE $int WHEN $n THEN $same WHEN 0 THEN $same ELSE $same END",
]

TEMPLATES = {
    "int": [
        "$int + $int", "$int - $int", "$int * $n", "$int / $n", "$int % $n", "- $int", "$int + $int * $n", "$int - $int - $int",
        "abs($int)", "mod($int, $n)", "length($text)", "char_length($text)", "position($tag in $text)", "strpos($text, 'a')",
        "ascii($text)", "extract($field FROM $date)::int", "date_part('month', $date)::int", "extract($clock FROM $time)::int",
        "$date - $date", "$num::int", "$bool::int", "cardinality($list)", "array_length($list, 1)", "('' || $int)::bigint",
        "floor($num)::bigint", "ceil($num)::int", "round($num)::int", "sign($int)::int", "($json ->> 'n')::int", "octet_length($text)",
        "($num / 2)::int", "array_position($list, 'eu')", "extract(epoch FROM $span)::bigint",
    ],
    "num": [
        "$num + $num", "$num - $num", "$num * $n", "$num + $int", "$num * 0.19", "- $num", "abs($num)", "round($num, $scale)",
        "round($num)", "trunc($num, 1)", "floor($num)", "ceil($num)", "$int::numeric(10,2)", "$num::numeric(10,1)", "$num % 7",
        "trunc($num)", "$int * 1.5", "greatest($num, $int)", "coalesce($num, 0)",
    ],
    "real": [
        "$num / $n", "$num / nullif($int, 0)", "$real + $real", "$real * $n", "$num / nullif($num, 0)", "sqrt(abs($num))",
        "$int::double precision", "$num::double precision", "power($int, 2)", "power($int, 0)", "abs($real)", "1.0 * $int / $n",
        "100.0 * $int / nullif($int, 0)", "extract(epoch FROM $time)", "ln(abs($num) + 1)", "exp(least($int, 20) / 10.0)",
        "extract(epoch FROM $span) / 3600",
    ],
    "text": [
        "upper($text)", "lower($text)", "$text || $text", "$text || '-' || $int", "substr($text, $n)", "substring($text, $n, 2)",
        "substring($text from 2 for 3)", "left($text, $n)", "right($text, $n)", "trim($text)", "ltrim($text)", "btrim($text, 'a ')",
        "replace($text, 'a', $sep)", "lpad($text, 6, '*')", "rpad($text, 4, '.')", "lpad($int::text, 4, '0')", "reverse($text)",
        "split_part($text, ' ', $n)", "concat($text, $sep, $int)", "concat_ws($sep, $text, $text, $text)", "initcap($text)",
        "regexp_replace($text, $regex, '_')", "regexp_replace($text, $regex, '#', 'g')", "repeat($text, 2)", "$int::text", "$num::numeric(20,4)::text",
        "$date::text", "$bool::text", "md5($text)", "to_char($date, $format)", "to_char($time, $format)", "array_to_string($list, $sep)",
        "$json ->> $key", "$json -> 'deep' ->> 'k'", "translate($text, 'ae', 'xy')", "left($text, -1)",
        "overlay($text placing 'zz' from 2 for 1)", "CAST($text AS varchar(3))", "$time::text", "chr((65 + abs($int) % 20)::int)",
        "$json #>> '{deep,k}'", "($list)[1]", "substring($text from $regex)", "to_char($num, 'FM9990.00')",
        "trim(leading 'a' from $text)", "($int::double precision / 2)::text", "quote_literal($text)", "format('%s/%s', $text, $int)",
    ],
    "bool": [
        "$bool AND $bool", "$bool OR $bool", "NOT $bool", "$bool AND NOT $bool OR $bool", "$int $compare $int", "$num $compare $num",
        "$text $compare $text", "$date $compare $date", "$time $compare $time", "$int $compare $num", "$bool = $bool", "$any IS NULL",
        "$any IS NOT NULL", "$bool IS TRUE", "$bool IS NOT TRUE", "$bool IS FALSE", "$bool IS UNKNOWN", "$bool IS NOT FALSE",
        "$int IS DISTINCT FROM $int", "$text IS NOT DISTINCT FROM $text", "$int IS DISTINCT FROM $int AND $bool",
        "$date IS NOT DISTINCT FROM $date OR $bool", "$int BETWEEN $int AND $int", "$date BETWEEN $date AND $date",
        "$num NOT BETWEEN $num AND $num", "$int IN ($int, $int, $int)", "$text IN ($text, $text)", "$int NOT IN ($int, $int)",
        "$text NOT IN ($text, $text)", "$date IN ($date, $date)", "$text LIKE $like", "$text NOT LIKE $like", "$text ILIKE $like",
        "$text ~ $regex", "$text ~* $regex", "$text !~ $regex", "starts_with($text, 'A')", "$text = ANY($list)", "$text <> ALL($list)",
        "$tag = ANY($list)", "$list @> ARRAY['eu']", "$time >= $date", "$time < '2026-02-01'", "$date >= '2026-01-31'",
        "$int IN ('1', '3')", "$num > '10'", "($int, $text) = ($int, $text)", "($int, $int) IN (($int, $int), (1, 2))",
        "$span > interval '1 day'", "$list = $list", "$time::date = $date", "$text SIMILAR TO '%(a|o)%'", "$json ->> 'region' = 'EU'",
        "$int_ $in (1, 2) $logic $int_ $in (3, $int)", "($int, $date) IS NOT NULL", "$int * 0.1 $compare 0.3",
        "$text LIKE ANY (ARRAY[$like, $like])", "$bool = 'true'",
        "$real $compare $real", "($int, $int) < ($int, $int)",
        "$text LIKE '%' || $text || '%'", "$list && ARRAY['vip']", "('t' || '')::bool AND $bool",
    ],
    "date": [
        "$date + $int::int", "$date - $n", "$time::date", "($date + $step)::date", "($date - $step)::date",
        "date_trunc($unit, $date)::date", "to_date($date::text, 'YYYY-MM-DD')", "make_date(2026, (abs($int) % 12 + 1)::int, $n)",
        "($time AT TIME ZONE $zone)::date", "$date::text::date",
        "(date_trunc('month', $date) + interval '1 month' - interval '1 day')::date",
    ],
    "time": [
        "$time + $hours", "$time - $hours", "date_trunc($fine, $time)", "$date::timestamptz", "$date + $step",
        "$time + $int * interval '1 day'", "$time + $span", "$time AT TIME ZONE $zone", "date_trunc('day', $time AT TIME ZONE $zone)",
        "date_trunc($unit, $date::timestamp)", "$time::text::timestamptz", "$date::timestamp AT TIME ZONE $zone",
        "date_bin(interval '15 minutes', $time, timestamptz '2026-01-01 00:00:00+00')", "to_timestamp($int * 86400)",
        "$date + interval '90 minutes'", "to_timestamp($date::text || ' 10:30', 'YYYY-MM-DD HH24:MI')",
    ],
    "span": [
        "$time - $time", "$span + $span", "$span * $n", "$int * interval '1 day'", "$date::timestamp - $date::timestamp",
        "make_interval(days => $int::int)", "- $span",
    ],
    "list": [
        "array_append($list, $text)", "$list || $list", "array_remove($list, 'eu')", "string_to_array($text, ' ')",
        "ARRAY[$text, $text]", "($list)[1:2]", "array_cat($list, $list)",
    ],
    "json": ["$json -> 'deep'", "$json -> 'list' -> 0", "$json -> $key"],
}

# Over a group of rows. `$kept` is one of the group's orderings, which leaves no two rows alike.
AGGREGATES = {
    "int": [
        "count(*)", "count($any)", "count(DISTINCT $int)", "count(DISTINCT $text)", "min($int)", "max($int)", "max(length($text))",
        "count(*) FILTER (WHERE $bool)", "sum($int)::bigint", "sum(CASE WHEN $bool THEN 1 ELSE 0 END)", "regr_count($int, $int)",
    ],
    "num": [
        "sum($num)", "sum($int)", "min($num)", "max($num)", "sum($num) FILTER (WHERE $bool)", "sum(DISTINCT $num)",
        "coalesce(sum($num), 0)", "sum($num * $n)", "round(avg($num), 2)", "round(avg($int), 1)",
    ],
    "real": [
        "avg($num)", "avg($int)", "avg(DISTINCT $int)", "stddev($num)", "var_pop($int)", "sum($num) / count(*)", "avg($real)",
        "sum($real)", "stddev_pop($int)", "corr($int, $num)", "percentile_cont(0.5) WITHIN GROUP (ORDER BY $num)",
        "percentile_cont(0.9) WITHIN GROUP (ORDER BY $int)", "sum($num) / nullif(sum($int), 0)", "100.0 * count($int) / count(*)",
    ],
    "text": [
        "min($text)", "max($text)", "string_agg($text_, ',' ORDER BY $text_)", "string_agg(DISTINCT $text_, '|' ORDER BY $text_)",
        "string_agg($text, $sep ORDER BY $kept)", "string_agg(DISTINCT $text_, ', ' ORDER BY $text_ DESC)",
        "(array_agg($text ORDER BY $kept))[1]",
    ],
    "bool": [
        "bool_and($bool)", "bool_or($bool)", "every($bool)", "count(*) > $n", "sum($num) > 10", "count(DISTINCT $int) = 1",
        "bool_or($bool) FILTER (WHERE $bool)",
    ],
    "date": ["min($date)", "max($date)", "max($date) FILTER (WHERE $bool)"],
    "time": ["min($time)", "max($time)", "max($time) FILTER (WHERE $bool)"],
    "span": ["max($time) - min($time)"],
    "list": [
        "array_agg($text ORDER BY $kept)", "array_agg(DISTINCT $text_ ORDER BY $text_)",
        "array_agg($text_ ORDER BY $text_ DESC NULLS LAST) FILTER (WHERE $bool)",
    ],
    "json": [],
}

# Over a window. `$total` orders all rows, `$some` may leave rows beside each other.
WINDOWS = {
    "int": [
        "row_number() OVER ($part $total)", "rank() OVER ($part $some)", "dense_rank() OVER ($part $some)",
        "ntile($n) OVER ($part $total)", "lag($int) OVER ($part $total)", "lead($int, $n) OVER ($part $total)",
        "lag($int, 1, 0) OVER ($part $total)", "count(*) OVER ($part)", "count($any) OVER ($part $some)",
        "count(*) OVER ($part $total $frame)", "first_value($int) OVER ($part $total)", "max($int) OVER ($part $total $frame)",
        "min($int) OVER ($part $some)", "count(*) FILTER (WHERE $bool) OVER ($part)",
    ],
    "num": [
        "sum($num) OVER ($part $total)", "sum($num) OVER ($part $some)", "sum($num) OVER ($part $total $frame)",
        "sum($int) OVER ($part $some)", "$num - lag($num) OVER ($part $total)", "min($num) OVER ($part $total $frame)",
        "sum($num) OVER (ORDER BY $date RANGE BETWEEN interval '30 days' PRECEDING AND CURRENT ROW)",
        "sum($int) OVER (ORDER BY $int RANGE BETWEEN 1 PRECEDING AND 1 FOLLOWING)",
        "sum($num) OVER ($part $some GROUPS BETWEEN 1 PRECEDING AND CURRENT ROW)",
    ],
    "real": [
        "avg($num) OVER ($part $total $frame)", "avg($int) OVER ($part)", "percent_rank() OVER ($part $some)",
        "cume_dist() OVER ($part $some)", "100.0 * $num / sum(abs($num) + 1) OVER ($part)", "100 * $int / sum(abs($int) + 1) OVER ()",
    ],
    "text": [
        "lag($text) OVER ($part $total)", "last_value($text) OVER ($part $total $frame)", "nth_value($text, 2) OVER ($part $total)",
        "max($text) OVER ($part $some)", "first_value($text) OVER ($part $total $frame)", "lead($text, 1, 'none') OVER ($part $total)",
    ],
    "bool": ["bool_or($bool) OVER ($part $total)", "row_number() OVER ($part $total) = 1"],
    "date": ["max($date) OVER ($part $total $frame)", "lead($date) OVER ($part $total)", "first_value($date) OVER ($part $total)"],
    "time": ["min($time) OVER ($part $some)", "lag($time) OVER ($part $total)"],
    "span": ["$time - lag($time) OVER ($part $total)"],
    "list": [],
    "json": [],
}

# For want of a column of the type, one of another.
BRIDGES = {
    "int": [
        ("text", "length($text)"), ("date", "extract(day FROM $date)::int"), ("num", "$num::int"), ("time",
        "extract(hour FROM $time)::int"),
    ],
    "num": [("int", "$int * 1.5"), ("int", "$int::numeric(10,2)")],
    "real": [("num", "$num::double precision"), ("int", "$int / 2.0")],
    "text": [("int", "'n' || $int"), ("date", "to_char($date, 'YYYY-MM')"), ("bool", "CASE WHEN $bool THEN 'yes' ELSE 'no' END")],
    "bool": [("int", "$int > 2"), ("text", "$text <> 'EU'"), ("date", "$date > date '2026-01-01'"), ("num", "$num > 10")],
    "date": [("time", "$time::date"), ("int", "date '2026-01-01' + $int::int")],
    "time": [("date", "$date + interval '10 hours'"), ("int", "timestamptz '2026-01-01 10:00:00+00' + $int * interval '1 hour'")],
    "span": [("int", "$int * interval '1 hour'")],
    "list": [("text", "ARRAY[$text]")],
}

# Conditions that many rows meet.
FILTERS = [
    "$int > 1", "$int <> 3", "$num < 100", "$num >= 0.05", "$text <> 'EU'", "$text IS NOT NULL", "$int IS NOT NULL",
    "$date > date '2025-01-01'", "$date <= '2026-02-28'", "$bool IS NOT FALSE", "$time > timestamptz '2025-01-01 00:00:00+00'",
    "$int IN (1, 2, 3, 4, 5)", "$text NOT IN ('won', 'US')", "$int BETWEEN 1 AND 7", "$text LIKE '%e%' OR $int < 4",
    "NOT ($int = 2 AND $num > 0)", "$any IS NOT NULL", "$int < 4 OR $text IS NULL",
]

FRAMES = [
    "ROWS BETWEEN 1 PRECEDING AND CURRENT ROW", "ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING", "ROWS 2 PRECEDING",
    "ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING", "ROWS BETWEEN 1 FOLLOWING AND 2 FOLLOWING",
    "ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING", "RANGE BETWEEN UNBOUNDED PRECEDING AND CURRENT ROW",
    "ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING",
]
