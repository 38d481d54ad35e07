#!/usr/bin/env python3
"""DuckDB doing the work of a Lakewright run on the same file, with the rules of packs/aws-partner:

  bronze      every raw line with its offset and provenance columns
  quality     a data_quality_results row per record: failed rules, warnings
  dead        rejected records with reason, rule and payload
  silver      the latest live row per key, typed columns and the payload, by year and month of CreatedDate
  changes     what changed since the table before, which was empty: net of a key, as in one Silver commit
  outcomes    the ledger: what applying the records one at a time in order would have done

  duckdb_job.py opps.ndjson OUTDIR   prints a JSON line: seconds, counts

All Parquet, zstd level 1 as Lakewright writes it. No commit log, no fsync, no key index, no lineage, nothing
that a second run could go on from: this is a ceiling to be measured against, not a product of its kind.
The steps below are the fastest of those tried (one scan of the text, one typed table in memory).
"""
import json, os, pathlib, sys, time

THREADS = os.cpu_count() or 2
# What the pack names, and nothing else: DuckDB need not read the rest.
SHAPE = {
    "Id": "VARCHAR", "Catalog": "VARCHAR", "Arn": "VARCHAR", "PartnerOpportunityIdentifier": "VARCHAR", "OpportunityType": "VARCHAR", "_operation": "VARCHAR",
    "EngagementInvitationStatus": "VARCHAR",
    "LifeCycle": {"Stage": "VARCHAR", "ReviewStatus": "VARCHAR", "ClosedLostReason": "VARCHAR", "TargetCloseDate": "VARCHAR", "NextSteps": "VARCHAR",
                  "ReviewComments": "VARCHAR", "ReviewStatusReason": "VARCHAR", "NextStepsHistory": "JSON"},
    "Customer": {"Account": {"CompanyName": "VARCHAR", "Industry": "VARCHAR", "OtherIndustry": "VARCHAR", "WebsiteUrl": "VARCHAR", "AwsAccountId": "VARCHAR", "Duns": "VARCHAR",
                             "Address": {"StreetAddress": "VARCHAR", "City": "VARCHAR", "StateOrRegion": "VARCHAR", "PostalCode": "VARCHAR", "CountryCode": "VARCHAR"}},
                 "Contacts": [{"Email": "VARCHAR"}]},
    "Project": {"Title": "VARCHAR", "CustomerBusinessProblem": "VARCHAR", "CustomerUseCase": "VARCHAR", "DeliveryModels": ["VARCHAR"],
                "ExpectedCustomerSpend": [{"Amount": "VARCHAR", "CurrencyCode": "VARCHAR", "TargetCompany": "VARCHAR"}],
                "ExpectedContractDuration": {"Value": "VARCHAR"}, "SalesActivities": ["VARCHAR"], "CompetitorName": "VARCHAR", "AdditionalComments": "VARCHAR",
                "OtherCompetitorNames": "VARCHAR", "OtherSolutionDescription": "VARCHAR", "RelatedOpportunityIdentifier": "VARCHAR", "AwsPartition": "VARCHAR", "ApnPrograms": ["VARCHAR"]},
    "RelatedEntityIdentifiers": {"Solutions": ["VARCHAR"], "AwsProducts": ["VARCHAR"], "AwsMarketplaceOffers": ["VARCHAR"], "AwsMarketplaceOfferSets": ["VARCHAR"]},
    "PrimaryNeedsFromAws": ["VARCHAR"], "Marketing": {"Source": "VARCHAR", "CampaignName": "VARCHAR", "Channels": ["VARCHAR"], "UseCases": ["VARCHAR"], "AwsFundingUsed": "VARCHAR"}, "NationalSecurity": "VARCHAR",
    "SoftwareRevenue": {"DeliveryModel": "VARCHAR", "EffectiveDate": "VARCHAR", "ExpirationDate": "VARCHAR", "Value": {"Amount": "VARCHAR", "CurrencyCode": "VARCHAR"}},
    "CreatedDate": "VARCHAR", "LastModifiedDate": "VARCHAR",
}
EMAIL = r"[A-Za-z0-9._%+-]+@[A-Za-z0-9.-]+\.[A-Za-z]{2,}"
TENANT, CONNECTOR, RUN = (f"01a206c5-0000-7000-8000-00000000000{i}" for i in (1, 2, 3))

# Entity fields, in the pack's order. The id is a UUID of a SHA-1 of tenant, entity, scope and key, as a UUIDv5 is.
FIELDS = f"""
  CAST(substr(sha1('{TENANT}' || chr(25) || 'PartnerCentralOpportunity' || chr(length(r.Catalog)::INTEGER) || r.Catalog || chr(length(r.Id)::INTEGER) || r.Id), 1, 32) AS UUID)::VARCHAR AS id,
  '{TENANT}' AS tenant_id, r.Id AS pc_opportunity_id,
  CASE r.LifeCycle.Stage WHEN 'Prospect' THEN 'prospect' WHEN 'Qualified' THEN 'qualified' WHEN 'Technical Validation' THEN 'technical_validation'
    WHEN 'Business Validation' THEN 'business_validation' WHEN 'Committed' THEN 'committed' WHEN 'Launched' THEN 'launched' WHEN 'Closed Lost' THEN 'closed_lost'
    ELSE r.LifeCycle.Stage END AS lifecycle_stage,
  r.Customer.Account.CompanyName AS customer_company_name, expected_revenue_usd, close_date,
  r.RelatedEntityIdentifiers.Solutions[1] AS partner_solution_id, r.EngagementInvitationStatus AS engagement_status, payload AS payload_json,
  r.Catalog AS catalog, r.Arn AS arn, r.PartnerOpportunityIdentifier AS partner_opportunity_identifier, r.OpportunityType AS opportunity_type,
  CASE r.LifeCycle.Stage WHEN 'Launched' THEN 'won' WHEN 'Closed Lost' THEN 'lost' END AS outcome,
  coalesce(r.LifeCycle.Stage IN ('Launched', 'Closed Lost'), false) AS is_closed,
  r.LifeCycle.ReviewStatus AS review_status, r.LifeCycle.ClosedLostReason AS closed_lost_reason, r.LifeCycle.ReviewComments AS review_comments,
  r.LifeCycle.ReviewStatusReason AS review_status_reason, r.LifeCycle.NextSteps AS next_steps, r.LifeCycle.NextStepsHistory::VARCHAR AS next_steps_history,
  r.RelatedEntityIdentifiers.Solutions AS partner_solution_ids, r.RelatedEntityIdentifiers.AwsProducts AS aws_products,
  r.RelatedEntityIdentifiers.AwsMarketplaceOffers AS aws_marketplace_offers, r.RelatedEntityIdentifiers.AwsMarketplaceOfferSets AS aws_marketplace_offer_sets,
  total_contract_value, aws_monthly_revenue, total_contract_value_currency, aws_monthly_revenue_currency, expected_spend_amount, currency, contract_months,
  try_cast(r.SoftwareRevenue.Value.Amount AS DECIMAL(38,2)) AS software_value_amount, r.SoftwareRevenue.Value.CurrencyCode AS software_value_currency,
  r.SoftwareRevenue.DeliveryModel AS software_delivery_model, try_cast(r.SoftwareRevenue.EffectiveDate AS DATE) AS software_effective_date,
  try_cast(r.SoftwareRevenue.ExpirationDate AS DATE) AS software_expiration_date, r.Project.Title AS project_title, r.Project.CustomerBusinessProblem AS customer_business_problem,
  r.Project.CustomerUseCase AS customer_use_case, r.Project.DeliveryModels AS delivery_models, r.Project.SalesActivities AS sales_activities,
  r.Project.CompetitorName AS competitor_name, r.Project.OtherCompetitorNames AS other_competitor_names,
  r.Project.OtherSolutionDescription AS other_solution_description, r.Project.RelatedOpportunityIdentifier AS related_opportunity_id,
  r.Project.AwsPartition AS aws_partition, r.Project.ApnPrograms AS apn_programs, r.Project.AdditionalComments AS additional_comments, r.Customer.Account.Industry AS industry, r.Customer.Account.OtherIndustry AS other_industry,
  r.Customer.Account.WebsiteUrl AS website_url, r.Customer.Account.AwsAccountId AS customer_aws_account_id, r.Customer.Account.Duns AS duns,
  r.Customer.Account.Address.StreetAddress AS street_address, r.Customer.Account.Address.City AS city, r.Customer.Account.Address.StateOrRegion AS state_or_region,
  r.Customer.Account.Address.PostalCode AS postal_code, r.Customer.Account.Address.CountryCode AS country_code, r.PrimaryNeedsFromAws AS primary_needs_from_aws,
  r.Marketing.Source AS marketing_source, r.Marketing.CampaignName AS campaign_name, r.Marketing.Channels AS marketing_channels, r.Marketing.UseCases AS marketing_use_cases,
  CASE r.Marketing.AwsFundingUsed WHEN 'Yes' THEN true WHEN 'No' THEN false ELSE try_cast(r.Marketing.AwsFundingUsed AS BOOLEAN) END AS aws_funding_used,
  CASE r.NationalSecurity WHEN 'Yes' THEN true WHEN 'No' THEN false ELSE try_cast(r.NationalSecurity AS BOOLEAN) END AS national_security,
  try_cast(r.CreatedDate AS TIMESTAMPTZ) AS created_at, modified_at AS last_modified_at"""


def job(source, out):
    import duckdb
    begun = time.perf_counter()
    c = duckdb.connect()
    c.execute(f"SET threads={THREADS}; SET enable_progress_bar=false; SET TimeZone='UTC'; SET preserve_insertion_order=true")
    parquet = "FORMAT parquet, COMPRESSION zstd, COMPRESSION_LEVEL 1"
    shape = json.dumps(SHAPE)
    # Offsets need the order of the lines, so the scan keeps it; the writes below need not.
    c.execute(f"""CREATE TEMP TABLE raw AS SELECT row_number() OVER () - 1 AS _offset, line AS payload FROM
      read_csv('{source}', columns={{'line': 'VARCHAR'}}, delim='', quote='', escape='', header=false, auto_detect=false, max_line_size=20000000)""")
    c.execute("SET preserve_insertion_order=false")
    c.execute(f"""COPY (SELECT 1::BIGINT AS _shard, _offset, now() AS _ingested_at, '{RUN}' AS _run_id, '{CONNECTOR}' AS _connector_id, 'upsert' AS _operation,
      'json' AS _payload_format, 'opps.ndjson:' || _offset AS _location, payload FROM raw) TO '{out}/bronze.parquet' ({parquet})""")
    c.execute(f"""CREATE TEMP TABLE checked AS
      WITH parsed AS (SELECT _offset, payload, json_transform(payload, '{shape}') AS r FROM raw),
      typed AS (SELECT *, coalesce(r._operation = 'delete', false) AS is_delete, try_cast(r.LastModifiedDate AS TIMESTAMPTZ) AS modified_at,
        try_strptime(r.LifeCycle.TargetCloseDate, '%Y-%m-%d')::DATE AS close_date,
        list_filter(r.Project.ExpectedCustomerSpend, lambda s: s.TargetCompany = 'Self')[1] AS own, list_filter(r.Project.ExpectedCustomerSpend, lambda s: s.TargetCompany = 'AWS')[1] AS aws,
        try_cast(r.Project.ExpectedCustomerSpend[1].Amount AS DECIMAL(38,2)) AS expected_spend_amount, r.Project.ExpectedCustomerSpend[1].CurrencyCode AS currency,
        try_cast(r.Project.ExpectedContractDuration.Value AS BIGINT) AS contract_months FROM parsed),
      money AS (SELECT * EXCLUDE (own, aws), try_cast(own.Amount AS DECIMAL(38,2)) AS total_contract_value, try_cast(aws.Amount AS DECIMAL(38,2)) AS aws_monthly_revenue,
        own.CurrencyCode AS total_contract_value_currency, aws.CurrencyCode AS aws_monthly_revenue_currency FROM typed),
      chosen AS (SELECT *, coalesce(total_contract_value, try_cast(r.SoftwareRevenue.Value.Amount AS DECIMAL(38,2)), aws_monthly_revenue * coalesce(contract_months, 12)) AS picked,
        CASE WHEN total_contract_value IS NOT NULL THEN total_contract_value_currency
          WHEN r.SoftwareRevenue.Value.Amount IS NOT NULL THEN r.SoftwareRevenue.Value.CurrencyCode ELSE aws_monthly_revenue_currency END AS picked_currency FROM money),
      ruled AS (SELECT *, CASE WHEN picked_currency = 'USD' THEN picked END AS expected_revenue_usd,
        CASE WHEN r.Id IS NULL OR r.LastModifiedDate IS NULL THEN 'required_fields' WHEN modified_at IS NULL THEN 'type:last_modified_at'
             WHEN is_delete THEN NULL WHEN r.LifeCycle.TargetCloseDate IS NOT NULL AND close_date IS NULL THEN 'type:close_date'
             WHEN r.Customer.Account.CompanyName IS NULL THEN 'required_fields' END AS rejected_by FROM chosen)
      SELECT *,
        CASE WHEN rejected_by IS NOT NULL THEN [rejected_by]
             WHEN NOT is_delete AND len(list_filter(r.Customer.Contacts, lambda x: NOT regexp_full_match(x.Email, '{EMAIL}'))) > 0 THEN ['contact_email']
             ELSE []::VARCHAR[] END AS failed_rules,
        CASE WHEN rejected_by IS NOT NULL OR is_delete THEN []::VARCHAR[]
             ELSE list_filter([CASE WHEN picked IS NOT NULL AND expected_revenue_usd IS NULL THEN 'not_converted:expected_revenue_usd' END,
               CASE WHEN expected_revenue_usd <= 0 THEN 'revenue_above_zero' END, CASE WHEN expected_spend_amount < 0 THEN 'spend_not_negative' END], lambda w: w IS NOT NULL) END AS warnings
      FROM ruled""")
    c.execute("DROP TABLE raw")
    common = f"'{TENANT}' AS tenant_id, '{CONNECTOR}' AS connector_id, '{RUN}' AS ingestion_run_id, 'PartnerCentralOpportunity' AS entity, 1::BIGINT AS address_shard, _offset AS address_offset, r.Id AS source_key"
    c.execute(f"""COPY (SELECT {common}, len(failed_rules) = 0 AS is_valid, failed_rules, warnings, now() AS checked_at FROM checked)
      TO '{out}/quality.parquet' ({parquet})""")
    c.execute(f"""COPY (SELECT {common}, 'schema' AS reason, 'failed ' || rejected_by AS detail, rejected_by AS rule, 'opps.ndjson:' || _offset AS location,
      payload, strlen(payload) AS payload_bytes, 'pack' AS pack, now() AS rejected_at FROM checked WHERE rejected_by IS NOT NULL) TO '{out}/dead.parquet' ({parquet})""")
    # One at a time in order: a record counts when it is newer than all before it of its key; a repeat of the newest is unchanged.
    c.execute("""CREATE TEMP TABLE judged AS
      WITH keyed AS (SELECT _offset, r.Catalog AS scope, r.Id AS key, modified_at AS version, is_delete, CASE WHEN NOT is_delete THEN hash(payload) END AS content
                     FROM checked WHERE rejected_by IS NULL),
      seen AS (SELECT *, max(version) OVER w AS newest, arg_max(is_delete, version) OVER w AS dead, arg_max(content, version) OVER w AS old
               FROM keyed WINDOW w AS (PARTITION BY scope, key ORDER BY _offset ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING))
      SELECT *, CASE WHEN is_delete THEN CASE WHEN newest IS NULL OR dead THEN 'unchanged' WHEN version >= newest THEN 'deleted' ELSE 'stale' END
                     WHEN newest IS NULL THEN 'inserted' WHEN version > newest THEN CASE WHEN dead THEN 'inserted' ELSE 'updated' END
                     WHEN dead OR version < newest THEN 'stale' WHEN content = old THEN 'unchanged' ELSE 'updated' END AS outcome
      FROM seen""")
    counts = dict(c.execute("SELECT outcome, count(*) FROM judged GROUP BY 1").fetchall())
    read, rejected, flagged, warned = c.execute("""SELECT count(*), count(rejected_by), count(*) FILTER (rejected_by IS NULL AND len(failed_rules) > 0),
      count(*) FILTER (len(warnings) > 0) FROM checked""").fetchone()
    # The live row of a key is the last record that counted, unless that was a delete.
    c.execute("""CREATE TEMP TABLE live AS SELECT last AS _offset FROM (SELECT arg_max(_offset, _offset) AS last, arg_max(is_delete, _offset) AS dead FROM judged
      WHERE outcome IN ('inserted', 'updated', 'deleted') GROUP BY scope, key) WHERE NOT dead""")
    # A view: reading the typed table twice is cheaper than a third copy of it.
    system = f"""1::BIGINT AS _address_shard, _offset AS _address_offset, 1::BIGINT AS _commit_seq, epoch_us(modified_at) AS _version, r.Id AS _source_key, r.Catalog AS _key_scope,
      try_cast(r.CreatedDate AS TIMESTAMPTZ) AS _partition_at, now() AS _ingested_at, '{RUN}' AS _run_id, 'pack' AS _pack, 'source' AS _origin,
      CASE WHEN len(failed_rules) > 0 THEN failed_rules END AS _flags, NULL::VARCHAR AS _extra"""
    c.execute(f"CREATE TEMP VIEW silver AS SELECT {system}, {FIELDS} FROM checked WHERE _offset IN (SELECT _offset FROM live)")
    # A COPY for each month: PARTITION_BY took three times as long for the same files.
    for year, month in c.execute("SELECT DISTINCT year(_partition_at), month(_partition_at) FROM silver").fetchall():
        folder = pathlib.Path(out, "silver", f"year={year}", f"month={month:02}")
        folder.mkdir(parents=True)
        c.execute(f"""COPY (SELECT * FROM silver WHERE year(_partition_at) = {year} AND month(_partition_at) = {month})
          TO '{folder}/data.parquet' ({parquet})""")
    c.execute(f"""COPY (SELECT 'insert' AS _change, 1::BIGINT AS _change_commit, now() AS _changed_at, * EXCLUDE (payload_json) FROM silver) TO '{out}/changes.parquet' ({parquet})""")
    seconds = time.perf_counter() - begun
    return {"seconds": seconds, "read": read, "rejected": rejected, "flagged": flagged, "warned": warned,
            **{k: counts.get(k, 0) for k in ("inserted", "updated", "deleted", "unchanged", "stale")}, **read_back(c, out)}


def read_back(c, out):
    """What is in the files, read after the clock has stopped."""
    def one(what, files):
        return c.execute(f"SELECT {what} FROM read_parquet('{out}/{files}')").fetchone()[0]
    silver = "silver/**/*.parquet"
    return {"bronze_rows": one("count(*)", "bronze.parquet"), "quality_rows": one("count(*)", "quality.parquet"), "dead_rows": one("count(*)", "dead.parquet"),
            "live": one("count(*)", silver), "keys": one("count(DISTINCT pc_opportunity_id)", silver), "revenue": one("sum(expected_revenue_usd)::VARCHAR", silver),
            "changes_net": one("count(*) FILTER (_change = 'insert') - count(*) FILTER (_change = 'delete')", "changes.parquet")}


if __name__ == "__main__":
    source, out = sys.argv[1:]
    pathlib.Path(out).mkdir(parents=True, exist_ok=True)
    print(json.dumps(job(source, out)))
