"""What a stored lake answers: the rows of every table, and what tenants have set up."""
import datetime, hashlib, json

# Tables that go on by themselves: a mart has rows of each day, and a schedule starts runs.
UNTIL = {"gold": "as_of_date <= DATE '{made}'", "system.runs": "started_at < DATE '{made}' + INTERVAL '1 day'"}
APPENDED = ("dead_letters", "data_quality_results", "runs")
# What is listed by which name, and what of it stays as it is.
LISTED = {
    "connector": ("name", ("id", "kind", "config_json")),
    "schedule": ("connector", ("cron", "zone", "jitter_seconds")),
    "webhook": ("name", ("url", "kinds")),
    "table": ("table", ("id", "pack")),
}


def content(node, tokens, made):
    """By tenant; `made` is the day on which the lake was stored."""
    return {tenant: {"tables": tables(node, token, made), **listed(node, token)} for tenant, token in tokens.items()}


def tables(node, token, made):
    """Each table's number of rows, and for each column a digest of its values."""
    out, columns = {}, {}
    with node.connect(token) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT table_schema, table_name, column_name FROM information_schema.columns ORDER BY 1, 2, 3")
        for schema, table, column in cursor.fetchall():
            if schema in ("bronze", "silver", "gold", "platinum") or schema == "system" and table in APPENDED:
                columns.setdefault((schema, table), []).append(f'"{column}"')
        for (schema, table), names in columns.items():
            name = f"{schema}.{table}"
            # The newest build changes every day, and the compliance mart with every audited call.
            if (schema, f"{table}__days") in columns or table.startswith("compliance_mart"):
                continue
            until = UNTIL.get(name) or '"as_of_date"' in names and UNTIL.get(schema)
            cursor.execute(f"SELECT {', '.join(names)} FROM {name}" + (f" WHERE {until.format(made=made)}" if until else ""))
            rows = cursor.fetch_arrow_table()
            cells = {c: [json.dumps(v, default=str) for v in rows[c].to_pylist()] for c in rows.column_names}
            out[name] = {"rows": rows.num_rows, "whole": digest(map(",".join, zip(*cells.values()))), "values": {c: digest(v) for c, v in cells.items()}}
    return out


def digest(texts):
    """Of texts in any order; `-` where there is none."""
    texts = sorted(texts)
    return hashlib.sha256("\n".join(texts).encode()).hexdigest()[:10] if texts else "-"


def listed(node, token):
    """Connectors and the like by name. Where a connector reads is the matter of the machine."""
    out = {}
    for what, (name, kept) in LISTED.items():
        out[what] = {x[name]: {k: x[k] for k in kept} for x in node.json(what, "list", token=token)}
    for connector in out["connector"].values():
        connector["config_json"].pop("url")
    return out


def today():
    return datetime.datetime.now(datetime.timezone.utc).date().isoformat()
