acme:
  tables:
    bronze.files_opportunity:
      rows: 600
      whole: 6908b11650
      values: {_connector_id: 1ab9590025, _event_time: c1ffc05e6c, _ingested_at: ce2d88cb9c, _location: 37901ed316, _offset: 856ff9c846, _operation: 9a77b29e3e,
        _payload_format: f9312270a7, _request_id: c1ffc05e6c, _run_id: 31f3bc687b, _shard: 78a35ec244, _source_key: c1ffc05e6c, _source_version: c1ffc05e6c,
        payload: a6f45f677b}
    gold.pipeline_mart:
      rows: 393
      whole: 7596ba1c5f
      values: {_built_at: 7a58a4b89d, _snapshot: d48d8ab39e, as_of_date: eedcd42cdc, avg_days_in_stage: bf126a92cb, avg_days_to_win: bf126a92cb,
        close_quarter: 62bd506315, entered: 272ed905d2, left_censored: 4c4b730679, left_stage: 4c4b730679, lifecycle_stage: b262ff661d, lost: 944e291339,
        moved_on: 4c4b730679, open_opportunities: 6d9c48be24, opportunities: 272ed905d2, partner_solution_id: 407324961c, pipeline_value_usd: 7441d8cf9a,
        stage_conversion: cf2f18d385, win_rate: dea7e92e81, without_value: cab0986d1a, won: 9e5301af6a, won_value_usd: bfe77654ea}
    silver.partner_central_association:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', catalog: '-', engagement_id: '-', id: '-', resource_arn: '-',
        resource_id: '-', resource_owner: '-', resource_type: '-', tenant_id: '-'}
    silver.partner_central_association__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', catalog: '-', engagement_id: '-', id: '-', resource_arn: '-', resource_id: '-', resource_owner: '-', resource_type: '-',
        tenant_id: '-'}
    silver.partner_central_aws_opportunity:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', aws_closed_lost_reason: '-', aws_monthly_revenue: '-',
        aws_monthly_revenue_currency: '-', aws_next_steps: '-', aws_products: '-', aws_stage: '-', aws_target_close_date: '-', catalog: '-', engagement_score: '-',
        id: '-', involvement_type: '-', involvement_type_change_reason: '-', next_best_actions: '-', origin: '-', payload_json: '-', pc_opportunity_id: '-',
        solutions: '-', tenant_id: '-', visibility: '-'}
    silver.partner_central_aws_opportunity__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', aws_closed_lost_reason: '-', aws_monthly_revenue: '-', aws_monthly_revenue_currency: '-', aws_next_steps: '-', aws_products: '-',
        aws_stage: '-', aws_target_close_date: '-', catalog: '-', engagement_score: '-', id: '-', involvement_type: '-', involvement_type_change_reason: '-',
        next_best_actions: '-', origin: '-', pc_opportunity_id: '-', solutions: '-', tenant_id: '-', visibility: '-'}
    silver.partner_central_engagement:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', arn: '-', context_types: '-', created_at: '-', created_by: '-',
        description: '-', engagement_id: '-', id: '-', member_count: '-', modified_at: '-', modified_by: '-', payload_json: '-', tenant_id: '-',
        title: '-'}
    silver.partner_central_engagement__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', arn: '-', context_types: '-', created_at: '-', created_by: '-', description: '-', engagement_id: '-', id: '-', member_count: '-',
        modified_at: '-', modified_by: '-', tenant_id: '-', title: '-'}
    silver.partner_central_invitation:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', arn: '-', aws_maturity: '-', catalog: '-', country_code: '-',
        customer_company_name: '-', engagement_id: '-', expiration_date: '-', id: '-', industry: '-', invitation_date: '-', invitation_id: '-',
        market_segment: '-', payload_json: '-', payload_type: '-', receiver_aws_account_id: '-', rejection_reason: '-', sender_aws_account_id: '-',
        sender_company_name: '-', source: '-', source_id: '-', source_name: '-', status: '-', tenant_id: '-', title: '-', use_case: '-'}
    silver.partner_central_invitation__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', arn: '-', aws_maturity: '-', catalog: '-', country_code: '-', customer_company_name: '-', engagement_id: '-', expiration_date: '-',
        id: '-', industry: '-', invitation_date: '-', invitation_id: '-', market_segment: '-', payload_type: '-', receiver_aws_account_id: '-',
        rejection_reason: '-', sender_aws_account_id: '-', sender_company_name: '-', source: '-', source_id: '-', source_name: '-', status: '-',
        tenant_id: '-', title: '-', use_case: '-'}
    silver.partner_central_lead:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _record_aws_maturity: '-', _record_country_code: '-', _record_customer_company_name: '-', _record_expiration_date: '-',
        _record_industry: '-', _record_invitation_date: '-', _record_market_segment: '-', _record_sender_company_name: '-', _record_source: '-',
        _record_source_id: '-', _record_source_name: '-', _record_status: '-', _record_title: '-', _record_use_case: '-', _run_id: '-', _source_key: '-',
        _version: '-', aws_maturity: '-', context_id: '-', country_code: '-', created_at: '-', customer_company_name: '-', expiration_date: '-',
        id: '-', industry: '-', invitation_date: '-', invitation_type: '-', market_segment: '-', modified_at: '-', payload_json: '-', pc_lead_id: '-',
        record_id: '-', sender_company_name: '-', source: '-', source_id: '-', source_name: '-', status: '-', tenant_id: '-', title: '-', use_case: '-'}
    silver.partner_central_lead__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _record_aws_maturity: '-',
        _record_country_code: '-', _record_customer_company_name: '-', _record_expiration_date: '-', _record_industry: '-', _record_invitation_date: '-',
        _record_market_segment: '-', _record_sender_company_name: '-', _record_source: '-', _record_source_id: '-', _record_source_name: '-',
        _record_status: '-', _record_title: '-', _record_use_case: '-', _run_id: '-', _source_key: '-', _version: '-', aws_maturity: '-', context_id: '-',
        country_code: '-', created_at: '-', customer_company_name: '-', expiration_date: '-', id: '-', industry: '-', invitation_date: '-', invitation_type: '-',
        market_segment: '-', modified_at: '-', pc_lead_id: '-', record_id: '-', sender_company_name: '-', source: '-', source_id: '-', source_name: '-',
        status: '-', tenant_id: '-', title: '-', use_case: '-'}
    silver.partner_central_opportunity:
      rows: 394
      whole: 7d98dcba13
      values: {_address_offset: f01985a63a, _address_shard: 1eb36a0b70, _commit_seq: 6fb295a481, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 07f6aecd0a,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 7e39572874, _partition_at: 9691c6673d, _run_id: 7c6c9d59cf, _source_key: 0446072af0,
        _version: 0ed7caec60, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_monthly_revenue: 464ce48bb3, aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8,
        aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8, aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8,
        campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97, close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26,
        contract_months: 3680d3f7f8, country_code: b6af45dc16, created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8,
        customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175, customer_use_case: f9ee8baf06, delivery_models: 76ed51170d,
        duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8, expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: d976f7fbd8,
        id: c039195f99, industry: 63f5ec18e5, invitation_id: 3680d3f7f8, is_closed: fbad0e3843, last_modified_at: 9714b9bb27, lifecycle_stage: c8fc82e9f3,
        marketing_channels: 3680d3f7f8, marketing_source: b94219cba6, marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: ae6c06874f,
        next_steps_history: b196f85b55, opportunity_type: 307039a7e2, other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8,
        outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: 397e4eef77,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 275819ed17, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: ee70b86dad, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 394
      whole: ce722b8efa
      values: {_address_offset: f01985a63a, _address_shard: 1eb36a0b70, _change: 6bb6a892dc, _change_cause: 372ab0d1d1, _change_commit: 6fb295a481,
        _changed_at: 72723c4083, _commit_seq: 6fb295a481, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 07f6aecd0a, _key_scope: e708a7dc2b,
        _origin: 372ab0d1d1, _pack: 7e39572874, _partition_at: 9691c6673d, _run_id: 7c6c9d59cf, _source_key: 0446072af0, _version: 0ed7caec60,
        additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8, aws_engagement_score: 3680d3f7f8,
        aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8, aws_marketplace_offers: 2df1c575c6,
        aws_monthly_revenue: 464ce48bb3, aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8,
        aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8, aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055',
        catalog: e708a7dc2b, city: 8f9a09ac97, close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8,
        country_code: b6af45dc16, created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce,
        customer_company_name: c1ee369175, customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8,
        engagement_status: 3680d3f7f8, expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: d976f7fbd8, id: c039195f99, industry: 63f5ec18e5,
        invitation_id: 3680d3f7f8, is_closed: fbad0e3843, last_modified_at: 9714b9bb27, lifecycle_stage: c8fc82e9f3, marketing_channels: 3680d3f7f8,
        marketing_source: b94219cba6, marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: ae6c06874f, next_steps_history: b196f85b55,
        opportunity_type: 307039a7e2, other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8,
        outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, pc_opportunity_id: 0446072af0,
        postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8,
        review_status: 275819ed17, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8,
        software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769,
        street_address: 4fc2deb73a, tenant_id: ee70b86dad, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_solution:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', arn: '-', catalog: '-', category: '-', created_at: '-',
        id: '-', payload_json: '-', solution_id: '-', status: '-', tenant_id: '-', title: '-'}
    silver.partner_central_solution__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', arn: '-', catalog: '-', category: '-', created_at: '-', id: '-', solution_id: '-', status: '-', tenant_id: '-', title: '-'}
    system.data_quality_results:
      rows: 600
      whole: 352d17d263
      values: {address_offset: 856ff9c846, address_shard: 78a35ec244, checked_at: ce2d88cb9c, connector_id: 1ab9590025, entity: 983324f5f8, failed_rules: 056373a959,
        ingestion_run_id: 31f3bc687b, is_valid: 0b609a5da2, source_key: 35976d52bf, tenant_id: fcea077b8c, warnings: 7d337e37a2}
    system.dead_letters:
      rows: 5
      whole: f21ea4af61
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 3cea7bc269, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 4a19904c38,
        location: 1b81345325, pack: d752e62b30, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: bc3c24f5e0, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 27c27754e7}
    system.runs:
      rows: 1
      whole: aba9960a7e
      values: {accepted: a3aaf5a0e9, bytes: b23214f9b9, commits: 6b86b273ff, connector: 52719548df, connector_id: 7d0acee64b, deleted: eb1e33e8a8,
        ended_at: 156fe06b9c, entity: 2f653a8fd6, error: 74234e98af, exact: b5bea41b6c, flagged: d4735e3a26, inserted: 0dfcddb044, mode: 65329cc8b7,
        read: 284b7e6d78, rejected: ef2d127de3, replay_of: 74234e98af, run_id: ce3370ac7b, stale: e7f6c01177, started_at: e676de6dfe, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 59e19706d5, unmapped: 5feceb66ff, updated: 1253e9373e, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 2811745d7b}
  connector:
    bucket:
      id: 01a2a425-a741-7386-a690-656118840d21
      kind: files
      config_json: {access_key_id: AK, allow_http: true, endpoint: 'http://127.0.0.1:9', stream: opportunity}
    opportunities:
      id: 01a2a425-a63b-72c7-8dc4-972382f1d5c7
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2a425-ac88-7197-9460-ef440e6c4d71, pack: null}
    silver.partner_central_association: {id: 01a2a425-9a01-7507-a37c-dab1048e54c0, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_association__changes: {id: 01a2a425-9a00-756d-928b-c4f91e045704, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_aws_opportunity: {id: 01a2a425-99d6-761c-b254-f4cc720cffdc, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_aws_opportunity__changes: {id: 01a2a425-99d6-761c-b254-f4cb3a068936, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_engagement: {id: 01a2a425-99ee-766f-84f0-4bda34bef2a6, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_engagement__changes: {id: 01a2a425-99ee-766f-84f0-4bd9abce00f5, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_invitation: {id: 01a2a425-9a00-756d-928b-c4f8f62eff1a, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_invitation__changes: {id: 01a2a425-99ff-7557-922f-850dbc944a6d, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_lead: {id: 01a2a425-99ed-7028-ad4d-e6cbb0948349, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_lead__changes: {id: 01a2a425-99ec-75d3-b8b8-30fab19ee00b, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_opportunity: {id: 01a2a425-99d4-752c-804f-e6d421a1e316, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_opportunity__changes: {id: 01a2a425-99d3-77b0-9c23-60cc6c78aa19, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_solution: {id: 01a2a425-99eb-7183-a2e3-495eaaa3d0e9, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    silver.partner_central_solution__changes: {id: 01a2a425-99eb-7183-a2e3-495d2a84453b, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    gold.pipeline_mart: {id: 01a2a425-d9ac-757d-a882-f95a9a9d737e, pack: 1d973e0f4836a07842f1732718eda9c1309cea468a5d5ba75faf8f15bb2ca674}
    system.data_quality_results: {id: 01a2a425-8fbf-7566-8707-d9d50882c8b1, pack: null}
    system.dead_letters: {id: 01a2a425-8fc0-7657-9972-90798d321317, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 0896b5ec86
      values: {_connector_id: 8c04553a20, _event_time: 3b903517c2, _ingested_at: 29e2eed969, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: d11138152d, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: fcbf2439c3
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 7f368a145d, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: cd4cdce415,
        _key_scope: ca3b0158bd, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 6dc3bb811b, _run_id: 02c87096d4, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 53581fad74
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 444400ef68,
        _changed_at: 9bac409269, _commit_seq: 37894a1881, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 3e253dada5, _key_scope: 2d39982d12,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 9a5c0eabb4, _run_id: 41a883ec15, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: e2cfc2b632
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: 29e2eed969, connector_id: 8c04553a20, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: d11138152d, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 7882f74fff, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: e3a442c9bd
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: de4cbfa1ed, detail: c7380b797a, entity: 4bddd991c3, ingestion_run_id: f450c2fd26,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: c6a48a12b5, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: cc0f1ab6ee}
    system.runs:
      rows: 2
      whole: c348099043
      values: {accepted: fcd36f0b0c, bytes: 3603d289c8, commits: c553228271, connector: 99fe96bd6b, connector_id: 03268e0032, deleted: 758008efb9,
        ended_at: 09041a373c, entity: 99fe96bd6b, error: 491c90f2dc, exact: 8e78f46a14, flagged: 758008efb9, inserted: b598b3a62a, mode: 7d444cafea,
        read: 906f1e71d8, rejected: 1e9987e996, replay_of: 491c90f2dc, run_id: 3f9d5e600d, stale: 758008efb9, started_at: d47aac10d4, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: 758008efb9, unmapped: 758008efb9, updated: 1e9987e996, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: 758008efb9}
  connector:
    deals:
      id: 01a2a425-a8eb-73c2-a72b-2f5f98bb9612
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:36667/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2a425-af75-73fa-a6cd-a17cc3d62bab, pack: null}
    silver.deal: {id: 01a2a425-a4b9-70ea-85cb-a9b9df3c8eb1, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2a425-a4b8-7431-9807-3bb1667cdbe0, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2a425-9317-7294-96a7-b54d3105ab2e, pack: null}
    system.dead_letters: {id: 01a2a425-9318-74c8-beff-4efedc0abb81, pack: null}
