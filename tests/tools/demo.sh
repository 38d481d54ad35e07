#!/usr/bin/env bash
# Starts mock Partner Central, Marketplace and Salesforce servers and one node that ingests from them
# with the real connectors. Then changes the source data, and fails unless the pipeline mart is updated.
# Ends with the four marts, their metrics and a link to the console.
# The node keeps running until Ctrl-C, unless `--exit` is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
target=${CARGO_TARGET_DIR:-target}
lakewright=$target/debug/lakewright
data=${LAKEWRIGHT_DEMO_DIR:-demo-data}
records=${LAKEWRIGHT_DEMO_RECORDS:-20000}
stay=1
for arg in "$@"; do
  case $arg in
    --exit) stay=0 ;;
    *) echo "demo: unknown argument $arg (the only option is --exit)" >&2; exit 2 ;;
  esac
done
python=.venv-standin/bin/python
.venv/bin/python -c 'import botocore, cbor2' 2>/dev/null && python=.venv/bin/python
python=$PWD/$python

heading() { printf '\n\033[1m%s\033[0m\n' "$*"; }
node=
api=
shop=
crm=
cleanup() { for p in $node $api $shop $crm; do kill "$p" 2>/dev/null || true; wait "$p" 2>/dev/null || true; done; }
trap cleanup EXIT
trap 'exit 130' INT TERM
await() { # await FILE PROCESS LOG: waits until FILE is not empty
  for _ in $(seq 600); do
    [ -s "$1" ] && return
    kill -0 "$2" 2>/dev/null || { cat "$3" >&2; exit 1; }
    sleep 0.1
  done
  echo "demo: $1 was not written within a minute" >&2
  exit 1
}

rm -rf "$data"
mkdir -p "$data"
data=$(cd "$data" && pwd)

heading "1/8 Starting a mock Partner Central API with recorded responses and $records generated opportunities"
python3 tests/tools/gen_opportunities.py -n "$records" -o "$data/generated.ndjson" >/dev/null
# AWS identifies the partner's own spend entry as "Self".
sed -i 's/"TargetCompany": *"Partner"/"TargetCompany":"Self"/' "$data/generated.ndjson"
PYTHONPATH=tests/standin "$python" -m partner_central --recorded tests/fixtures --load "$data/generated.ndjson" --generate 100 \
  --reads-per-second 0 --reads-per-day 0 --changes-per-minute 6 --oddity amount-forms=off >"$data/api.json" 2>"$data/api.log" &
api=$!
await "$data/api.json" "$api" "$data/api.log"
mock_info() { python3 -c 'import json,sys; print(eval(sys.argv[2], {"t": json.load(open(sys.argv[1]))}))' "$data/${2:-api}.json" "$1"; }
advance() { python3 -c 'import sys, urllib.request as u; u.urlopen(sys.argv[1] + "/_standin/advance", sys.argv[2].encode()).read()' "$(mock_info 't["address"]')" "$1"; }
advance '{"changes": 16, "kinds": {"invite-lead": 3, "accept": 1}}'
"$python" tests/standin/marketplace.py >"$data/shop.json" 2>"$data/shop.log" &
shop=$!
"$python" tests/standin/salesforce.py "$data/generated.ndjson" >"$data/crm.json" 2>"$data/crm.log" &
crm=$!
echo "  Listening on $(mock_info 't["address"]'). One record changes every 10 seconds."

heading "2/8 Starting one node with local storage and an embedded catalog"
"$lakewright" node --set node.data_dir="$data/node" --set admin.listen=127.0.0.1:0 --set flight.listen=127.0.0.1:0 \
  --set metrics.listen=127.0.0.1:0 --set cluster.listen=127.0.0.1:0 --set sources.directories="$data" --set sources.private_endpoints=true 2>"$data/node.log" &
node=$!
await "$data/node/addresses.json" "$node" "$data/node.log"
address() { python3 -c 'import json,sys; print(json.load(open(sys.argv[1]))[sys.argv[2]])' "$data/node/addresses.json" "$1"; }
export LAKEWRIGHT_SERVER=http://$(address admin) LAKEWRIGHT_FLIGHT=http://$(address flight)
LAKEWRIGHT_TOKEN=$(cat "$data/node/admin.token")
export LAKEWRIGHT_TOKEN

heading "3/8 Creating a tenant and a user, loading a pack, and adding a connector"
"$lakewright" tenant create acme
"$lakewright" user create --tenant acme --email you@acme.example --role operator --role engineer --role analyst
LAKEWRIGHT_TOKEN=$("$lakewright" --output json token create --tenant acme --user you@acme.example | python3 -c 'import json,sys; print(json.load(sys.stdin)["secret"])')
(umask 077 && printf '%s\n' "$LAKEWRIGHT_TOKEN" >"$data/token")
printf '%s: [{from: 2020-01-01, rate: %s}]\n' EUR 1.08 GBP 1.27 CAD 0.73 AUD 0.66 JPY 0.0067 >"$data/rates.yaml"
"$lakewright" pack load packs/aws-partner --pin --tenant acme --rates "$data/rates.yaml"
# AWS allows 10 reads per second, but the mock server has no limit. The aws_opportunity_summary stream
# is omitted because it needs one request per opportunity.
(umask 077 && cat >"$data/connector.json" <<EOF
{"endpoint_url": "$(mock_info 't["address"]')", "sts_endpoint_url": "$(mock_info 't["address"]')",
 "access_key_id": "$(mock_info 't["vendor"]["access_key_id"]')", "secret_access_key": "$(mock_info 't["vendor"]["secret_access_key"]')",
 "role_arn": "$(mock_info 't["accounts"][0]["role_arn"]')", "external_id": "$(mock_info 't["accounts"][0]["external_id"]')",
 "streams": ["opportunity", "solution", "engagement", "engagement_invitation", "resource_association"],
 "poll_seconds": 1, "reads_per_second": 5000, "reads_per_day": 10000000, "max_in_flight": 16}
EOF
)
"$lakewright" connector create --tenant acme --name partner-central --kind partner-central --config "@$data/connector.json"
"$lakewright" connector test --tenant acme partner-central

heading "4/8 Ingesting raw records into Bronze, validating them, and merging them into Silver"
"$lakewright" run start --tenant acme partner-central --follow

heading "5/8 Querying the new tables"
"$lakewright" mart rebuild --tenant acme pipeline_mart >/dev/null
"$lakewright" table list --tenant acme
query="SELECT lifecycle_stage, COUNT(*) AS opportunities, SUM(expected_revenue_usd) AS expected_revenue_usd FROM partner_central_opportunity GROUP BY 1 ORDER BY 2 DESC"
printf '\n  %s\n' "$query"
"$lakewright" sql "$query"
"$lakewright" sql "SELECT status AS lead_status, COUNT(*) AS leads FROM partner_central_lead GROUP BY 1 ORDER BY 2 DESC"

heading "6/8 Adding AWS Marketplace and Salesforce, and joining CRM deals with AWS opportunities"
await "$data/shop.json" "$shop" "$data/shop.log"
await "$data/crm.json" "$crm" "$data/crm.log"
"$lakewright" pack load crm --pin --tenant acme
(umask 077 && cat >"$data/shop-connector.json" <<EOF && cat >"$data/crm-connector.json" <<EOF2
{"endpoint_url": "$(mock_info 't["address"]' shop)", "access_key_id": "AKIDEXAMPLE", "secret_access_key": "a secret", "product_codes": ["code-1"]}
EOF
{"url": "$(mock_info 't["address"]' crm)", "client_id": "demo", "client_secret": "a secret", "objects": ["Account", "Lead", "Opportunity"]}
EOF2
)
"$lakewright" connector create --tenant acme --name marketplace --kind marketplace --config "@$data/shop-connector.json"
"$lakewright" connector create --tenant acme --name crm --kind salesforce --config "@$data/crm-connector.json"
"$lakewright" run start --tenant acme marketplace --follow
"$lakewright" run start --tenant acme crm --follow
"$lakewright" sql "SELECT d.stage AS crm_stage, o.lifecycle_stage AS partner_central_stage, COUNT(*) AS deals FROM crm_deal d JOIN partner_central_opportunity o ON o.partner_opportunity_identifier = d.deal_id GROUP BY 1, 2 ORDER BY 3 DESC LIMIT 8"
"$lakewright" sql "SELECT p.title, s.status, s.contract_value FROM subscription s JOIN marketplace_product p ON p.id = s.product_id ORDER BY 1"

heading "7/8 Streaming changes from the source; gold.pipeline_mart is rebuilt automatically"
"$lakewright" run start --tenant acme partner-central --mode streaming >/dev/null
mart="SELECT lifecycle_stage, SUM(opportunities) AS opportunities, SUM(entered) AS entered, SUM(moved_on) AS moved_on, SUM(pipeline_value_usd) AS pipeline_value_usd FROM gold.pipeline_mart WHERE as_of_date = (SELECT MAX(as_of_date) FROM gold.pipeline_mart) GROUP BY 1 ORDER BY 2 DESC"
"$lakewright" sql "$mart"
figures() { "$lakewright" sql -o csv "$mart" | sort; }
first=$(figures)
now=$first
advance '{"changes": 200}'
started=$SECONDS
while [ "$now" = "$first" ]; do
  if [ $((SECONDS - started)) -gt 180 ]; then
    echo "demo: gold.pipeline_mart was not updated within 180 s of the source changes; see $data/node.log" >&2
    "$lakewright" mart list --tenant acme >&2
    "$lakewright" run list --tenant acme >&2
    exit 1
  fi
  sleep 0.5
  now=$(figures)
done
printf '  ... and %s seconds after 200 changes at the source:\n' "$((SECONDS - started))"
"$lakewright" sql "$mart"

heading "8/8 Adding three years of agreements and marketing spend, and querying the four marts"
show() { printf '\n  %s\n' "$1" && "$lakewright" sql "$1"; }
{
  echo day,channel,campaign,amount
  printf '2026-01-15,%s,launch,%s\n' Web $((records * 90)) Events $((records * 140)) Referral $((records * 20))
} >"$data/spend.csv"
"$lakewright" load --tenant acme "$data/spend.csv" --name marketing_spend >/dev/null 2>"$data/load.log" || { cat "$data/load.log" >&2; exit 1; }
python3 tests/python/revenue/agreement_histories.py 200 "$data/agreements.ndjson"
mkdir "$data/agreements"
head -n -10 "$data/agreements.ndjson" >"$data/agreements/1.ndjson"
"$lakewright" connector create --tenant acme --name agreements --kind files \
  --config "{\"url\": \"$data/agreements\", \"stream\": \"marketplace_agreement\", \"settle_ms\": 0}"
"$lakewright" run start --tenant acme agreements --follow >/dev/null
since=$(date -u +%FT%T.%6NZ)
tail -n 10 "$data/agreements.ndjson" >"$data/agreements/2.ndjson"
"$lakewright" run start --tenant acme agreements --follow >/dev/null
for name in revenue marketing compliance; do "$lakewright" mart rebuild --tenant acme "${name}_mart" >/dev/null; done
show "$mart"
show "SELECT month, SUM(opening_usd) AS opening, SUM(new_usd + reactivation_usd) AS won, SUM(expansion_usd + contraction_usd + fx_usd) AS changed, SUM(churn_usd) AS churned, SUM(mrr_usd) AS mrr FROM revenue_mart GROUP BY 1 ORDER BY 1 DESC LIMIT 6"
show "SELECT channel, SUM(mqls) AS mqls, SUM(sqls) AS sqls, SUM(won_usd) AS won_usd, SUM(spend_usd) AS spend_usd FROM marketing_mart GROUP BY 1 ORDER BY 1"
show "SELECT area, SUM(actions) AS actions, SUM(violations) AS violations, SUM(approvals) AS approvals FROM compliance_mart GROUP BY 1 ORDER BY 1"
show "SELECT year, round(MEASURE(win_rate)::numeric, 3) AS win_rate FROM metrics.opportunities WHERE year IS NOT NULL GROUP BY 1 ORDER BY 1"
printf '\n  lakewright metric why mrr --since %s\n' "$since"
"$lakewright" metric why mrr --tenant acme --since "$since"

printf '\nFor named customers, AWS attribution, usage and payouts, run this in an empty directory:\n  %s demo\n' "$lakewright"

cat <<EOF

Connect with any Arrow Flight SQL client (ADBC, JDBC, DBeaver, Superset):
  address   grpc://$(address flight)
  user      you@acme.example
  password  the token in $data/token
Or use the command line:
  export LAKEWRIGHT_SERVER=$LAKEWRIGHT_SERVER LAKEWRIGHT_FLIGHT=$LAKEWRIGHT_FLIGHT
  export LAKEWRIGHT_URI=grpc://$(address flight) LAKEWRIGHT_TOKEN=\$(cat $data/token)
  $lakewright sql "SELECT pc_opportunity_id, lifecycle_stage, expected_revenue_usd FROM partner_central_opportunity LIMIT 3"
  $lakewright explain cell silver.partner_central_opportunity lifecycle_stage $("$lakewright" sql -o csv "SELECT pc_opportunity_id FROM partner_central_opportunity LIMIT 1" 2>/dev/null | tail -1) --tenant acme

The node keeps ingesting changes until you press Ctrl-C.
EOF
heading "Open the console"
"$lakewright" console
if [ "$stay" = 1 ]; then wait "$node"; fi
