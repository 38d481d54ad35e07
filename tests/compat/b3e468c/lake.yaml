acme:
  tables:
    bronze.files_opportunity:
      rows: 600
      whole: ac7ebc6ff8
      values: {_connector_id: 9941d35d65, _event_time: c1ffc05e6c, _ingested_at: 4fdda87d51, _location: 37901ed316, _offset: 856ff9c846, _operation: 9a77b29e3e,
        _payload_format: f9312270a7, _request_id: c1ffc05e6c, _run_id: 1690c5137d, _shard: 78a35ec244, _source_key: c1ffc05e6c, _source_version: c1ffc05e6c,
        payload: a6f45f677b}
    gold.pipeline_mart:
      rows: 393
      whole: 7ba48b53f8
      values: {_built_at: 57f96d6217, _snapshot: 2d22f9452f, as_of_date: 296664b565, avg_days_in_stage: bf126a92cb, avg_days_to_win: bf126a92cb,
        close_quarter: 62bd506315, entered: 272ed905d2, left_censored: 4c4b730679, left_stage: 4c4b730679, lifecycle_stage: b262ff661d, lost: 944e291339,
        moved_on: 4c4b730679, open_opportunities: 6d9c48be24, opportunities: 272ed905d2, partner_solution_id: 407324961c, pipeline_value_usd: 7441d8cf9a,
        stage_conversion: cf2f18d385, win_rate: dea7e92e81, without_value: cab0986d1a, won: 9e5301af6a, won_value_usd: bfe77654ea}
    platinum.customer_clusters:
      rows: 367
      whole: 3edb010129
      values: {_built_at: ee23499b4f, _snapshot: a573796d8e, cluster_id: b25a91dbf6, label: 150d1a8c4d, member: 2d758fa6e2, rank: b21085541e,
        similarity: bb3a4bebce, size: 2c37bb1c3c}
    platinum.edges:
      rows: 1949
      whole: 8f7c67c958
      values: {_built_at: e8307411e4, _snapshot: fb7607aed5, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 6fc86c1ba4
      values: {_built_at: 6954dc1428, _snapshot: 304a697b74, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
    platinum.opportunity_text:
      rows: 394
      whole: a6474ce431
      values: {_key_scope: e708a7dc2b, _source_key: 0446072af0, hash: 8a5fb112f6, part: a8989c3309, text: c0e25f41ab, text_id: 6188b9a699}
    silver.marketplace_entitlement:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', customer_account_id: '-', customer_identifier: '-', dimension: '-',
        expires_at: '-', id: '-', license_arn: '-', product_code: '-', tenant_id: '-', value: '-'}
    silver.marketplace_entitlement__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', customer_account_id: '-', customer_identifier: '-', dimension: '-', expires_at: '-', id: '-', license_arn: '-', product_code: '-',
        tenant_id: '-', value: '-'}
    silver.marketplace_offer:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', buyer_accounts: '-', id: '-', last_modified_at: '-', name: '-',
        offer_id: '-', payload_json: '-', pricing_model: '-', product_entity_id: '-', product_id: '-', state: '-', targeting: '-', tenant_id: '-'}
    silver.marketplace_offer__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', buyer_accounts: '-', id: '-', last_modified_at: '-', name: '-', offer_id: '-', pricing_model: '-', product_entity_id: '-',
        product_id: '-', state: '-', targeting: '-', tenant_id: '-'}
    silver.marketplace_product:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', arn: '-', categories: '-', entity_id: '-', entity_type: '-',
        id: '-', last_modified_at: '-', long_description: '-', payload_json: '-', pricing_model: '-', product_code: '-', product_state: '-', short_description: '-',
        tenant_id: '-', title: '-', visibility: '-'}
    silver.marketplace_product__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', arn: '-', categories: '-', entity_id: '-', entity_type: '-', id: '-', last_modified_at: '-', long_description: '-', pricing_model: '-',
        product_code: '-', product_state: '-', short_description: '-', tenant_id: '-', title: '-', visibility: '-'}
    silver.marketplace_public_offer:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', id: '-', last_modified_at: '-', offer_id: '-', pricing_model: '-',
        product_entity_id: '-'}
    silver.marketplace_public_offer__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', id: '-', last_modified_at: '-', offer_id: '-', pricing_model: '-', product_entity_id: '-'}
    silver.meter_usage:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', correlation_id: '-', customer_account_id: '-', dimension: '-',
        id: '-', license_arn: '-', payload_json: '-', quantity: '-', quantity_decimal: '-', tenant_id: '-', usage_time: '-'}
    silver.meter_usage__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', correlation_id: '-', customer_account_id: '-', dimension: '-', id: '-', license_arn: '-', quantity: '-', quantity_decimal: '-',
        tenant_id: '-', usage_time: '-'}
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
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', aws_closed_lost_reason: '-', aws_marketplace_solutions: '-',
        aws_monthly_revenue: '-', aws_monthly_revenue_currency: '-', aws_next_steps: '-', aws_products: '-', aws_stage: '-', aws_target_close_date: '-',
        catalog: '-', engagement_score: '-', id: '-', involvement_type: '-', involvement_type_change_reason: '-', next_best_actions: '-', origin: '-',
        payload_json: '-', pc_opportunity_id: '-', solutions: '-', tenant_id: '-', visibility: '-'}
    silver.partner_central_aws_opportunity__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', aws_closed_lost_reason: '-', aws_marketplace_solutions: '-', aws_monthly_revenue: '-', aws_monthly_revenue_currency: '-',
        aws_next_steps: '-', aws_products: '-', aws_stage: '-', aws_target_close_date: '-', catalog: '-', engagement_score: '-', id: '-', involvement_type: '-',
        involvement_type_change_reason: '-', next_best_actions: '-', origin: '-', pc_opportunity_id: '-', solutions: '-', tenant_id: '-', visibility: '-'}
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
      whole: 6e4c11065d
      values: {_address_offset: f01985a63a, _address_shard: 1eb36a0b70, _commit_seq: 1eb36a0b70, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 2b67a7626a,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: c0782c1eae, _partition_at: 9691c6673d, _run_id: 0ef1ccc937, _source_key: 0446072af0,
        _version: 0ed7caec60, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 464ce48bb3,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: d976f7fbd8, id: 67be11e0cd, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 9714b9bb27, lifecycle_stage: c8fc82e9f3, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: ae6c06874f, next_steps_history: b196f85b55, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122,
        partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: 397e4eef77, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944,
        primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 275819ed17,
        review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8,
        software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769,
        street_address: 4fc2deb73a, tenant_id: 52931b4d25, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 394
      whole: 8e29aa7c4b
      values: {_address_offset: f01985a63a, _address_shard: 1eb36a0b70, _change: 6bb6a892dc, _change_cause: 372ab0d1d1, _change_commit: 1eb36a0b70,
        _changed_at: 4f90555d92, _commit_seq: 1eb36a0b70, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 2b67a7626a, _key_scope: e708a7dc2b,
        _origin: 372ab0d1d1, _pack: c0782c1eae, _partition_at: 9691c6673d, _run_id: 0ef1ccc937, _source_key: 0446072af0, _version: 0ed7caec60,
        additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8, aws_engagement_score: 3680d3f7f8,
        aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8, aws_marketplace_offers: 2df1c575c6,
        aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 464ce48bb3, aws_monthly_revenue_currency: 734b15c10a,
        aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8, aws_products: ba68e8e65c,
        aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97, close_date: 3cc196c96a,
        closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16, created_at: 9691c6673d,
        currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175, customer_use_case: f9ee8baf06,
        delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8, expected_revenue_usd: 7fdf2a8d38,
        expected_spend_amount: d976f7fbd8, id: 67be11e0cd, industry: 63f5ec18e5, invitation_id: 3680d3f7f8, is_closed: fbad0e3843, last_modified_at: 9714b9bb27,
        lifecycle_stage: c8fc82e9f3, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6, marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4,
        next_steps: ae6c06874f, next_steps_history: b196f85b55, opportunity_type: 307039a7e2, other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8,
        other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663,
        partner_solution_ids: d9c402d7c5, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3,
        related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 275819ed17, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e,
        software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8,
        software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: 52931b4d25, total_contract_value: 3680d3f7f8,
        total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_solution:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', arn: '-', aws_marketplace_solution_arn: '-', catalog: '-',
        category: '-', created_at: '-', id: '-', payload_json: '-', solution_id: '-', status: '-', tenant_id: '-', title: '-'}
    silver.partner_central_solution__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', arn: '-', aws_marketplace_solution_arn: '-', catalog: '-', category: '-', created_at: '-', id: '-', solution_id: '-', status: '-',
        tenant_id: '-', title: '-'}
    silver.subscription:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', accepted_at: '-', agreement_id: '-', contract_value: '-',
        currency: '-', end_date: '-', id: '-', initial_agreement_id: '-', last_updated_at: '-', license_arn: '-', offer_id: '-', payload_json: '-',
        product_entity_id: '-', product_id: '-', start_date: '-', status: '-', subscriber_account_id: '-', tenant_id: '-'}
    silver.subscription__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', accepted_at: '-', agreement_id: '-', contract_value: '-', currency: '-', end_date: '-', id: '-', initial_agreement_id: '-',
        last_updated_at: '-', license_arn: '-', offer_id: '-', product_entity_id: '-', product_id: '-', start_date: '-', status: '-', subscriber_account_id: '-',
        tenant_id: '-'}
    system.data_quality_results:
      rows: 600
      whole: f8f82d4a00
      values: {address_offset: 856ff9c846, address_shard: 78a35ec244, checked_at: 4fdda87d51, connector_id: 9941d35d65, entity: 983324f5f8, failed_rules: 056373a959,
        ingestion_run_id: 1690c5137d, is_valid: 0b609a5da2, source_key: 35976d52bf, tenant_id: cea84da919, warnings: 7d337e37a2}
    system.dead_letters:
      rows: 5
      whole: 15738ca3c7
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: b1edf634a9, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: fb9e8855bc,
        location: 1b81345325, pack: 6a2c2eea21, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: d16d987243, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 624f4a0a12}
    system.runs:
      rows: 1
      whole: 70de52d68c
      values: {accepted: a3aaf5a0e9, bytes: b23214f9b9, commits: 6b86b273ff, connector: 52719548df, connector_id: 393df94639, deleted: eb1e33e8a8,
        ended_at: 8c8e018eed, entity: 2f653a8fd6, error: 74234e98af, exact: b5bea41b6c, flagged: d4735e3a26, inserted: 0dfcddb044, mode: 65329cc8b7,
        read: 284b7e6d78, rejected: ef2d127de3, replay_of: 74234e98af, run_id: c769a6bdc7, stale: e7f6c01177, started_at: dee41c14c7, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 59e19706d5, unmapped: 5feceb66ff, updated: 1253e9373e, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 2811745d7b}
  connector:
    bucket:
      id: 01a2aed9-8727-75be-be3f-eeba30371016
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2aed9-86e2-72cf-ac90-d1771df49ad4
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2aed9-883c-72a1-8d0b-976f3b4ec64d, pack: null}
    silver.marketplace_entitlement: {id: 01a2aed9-832a-70b9-9ded-f53ace5c8980, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_entitlement__changes: {id: 01a2aed9-832a-70b9-9ded-f539d439fce8, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_offer: {id: 01a2aed9-8328-746f-b2af-88b461a63416, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_offer__changes: {id: 01a2aed9-8327-77a4-80bf-d03f6f74e954, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_product: {id: 01a2aed9-8327-77a4-80bf-d03e4fd513e1, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_product__changes: {id: 01a2aed9-8326-7140-ad5d-209371d804f6, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_public_offer: {id: 01a2aed9-8328-746f-b2af-88b69201bb73, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_public_offer__changes: {id: 01a2aed9-8328-746f-b2af-88b520a31d6e, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.meter_usage: {id: 01a2aed9-832b-711d-af7d-c586dac99beb, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.meter_usage__changes: {id: 01a2aed9-832a-70b9-9ded-f53b61b51f8f, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_association: {id: 01a2aed9-8326-7140-ad5d-209226326a67, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_association__changes: {id: 01a2aed9-8326-7140-ad5d-2091c4700dbe, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_aws_opportunity: {id: 01a2aed9-8321-7694-a976-331ef45be88f, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_aws_opportunity__changes: {id: 01a2aed9-8321-7694-a976-331dedee7627, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_engagement: {id: 01a2aed9-8324-7217-9d7f-ec5cf95e9c2c, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_engagement__changes: {id: 01a2aed9-8324-7217-9d7f-ec5bf7386ab5, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_invitation: {id: 01a2aed9-8325-75b8-b54c-e3d5219ea0c0, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_invitation__changes: {id: 01a2aed9-8325-75b8-b54c-e3d413ff6805, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_lead: {id: 01a2aed9-8323-741d-b7ef-83639ecde461, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_lead__changes: {id: 01a2aed9-8322-75d5-8bc0-8e930b3cab40, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_opportunity: {id: 01a2aed9-831f-76e9-b104-ad1f8dba875a, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_opportunity__changes: {id: 01a2aed9-831e-721c-8361-daaf48fba8ea, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_solution: {id: 01a2aed9-8322-75d5-8bc0-8e92701a2ff6, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_solution__changes: {id: 01a2aed9-8321-7694-a976-331fba04c465, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.subscription: {id: 01a2aed9-8329-74d0-b47b-d277be0753a9, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.subscription__changes: {id: 01a2aed9-8329-74d0-b47b-d276f7c460f3, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    gold.pipeline_mart: {id: 01a2aed9-a7d5-7448-a5c4-4ed6d82fb8ce, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.customer_clusters: {id: 01a2aeda-7cae-7461-9ca0-8b81f012363b, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.edges: {id: 01a2aed9-b11f-7103-8cc7-473ea6a3d2df, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.nodes: {id: 01a2aed9-acb8-77f9-9bc8-9103ba939bba, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.opportunity_text: {id: 01a2aed9-9843-7793-b1b5-9da961e01329, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    system.data_quality_results: {id: 01a2aed9-7ff6-71e6-adc1-75852c269015, pack: null}
    system.dead_letters: {id: 01a2aed9-7ff7-7557-83cc-e1f567d2cec0, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: a2bb501ebc
      values: {_connector_id: 39b402b1f0, _event_time: 3b903517c2, _ingested_at: f8ffa2914d, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: ba89410ba7, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: f07cf027ed
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 9cd171ebba, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: ee3f1e76ec,
        _key_scope: e1cca9cbad, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 0bcb26764a, _run_id: 5cd08fa6e9, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 6fdcad48aa
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 48a0306869,
        _changed_at: 42fcd449ec, _commit_seq: fe0e766012, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: b4e5d71915, _key_scope: f3e9a8e25a,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: ede69ebeb9, _run_id: 3489e7e657, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: c91854883f
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: f8ffa2914d, connector_id: 39b402b1f0, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: ba89410ba7, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 6e0f7576e8, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: a2e407e5bb
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: 012667b0ed, detail: c7380b797a, entity: 4bddd991c3, ingestion_run_id: 08e98ae632,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 6b9b8b11f5, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: a5699ae8cd}
    system.runs:
      rows: 1
      whole: 81dd1fde7c
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 012667b0ed, deleted: 5feceb66ff,
        ended_at: 1893b60e31, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: deb1af3a9e, stale: 5feceb66ff, started_at: 9e448decff, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2aeda-7f37-7598-a78b-8df7aacac3d7
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:44093/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2aeda-7f8a-7613-9f37-ad60fa059319, pack: null}
    silver.deal: {id: 01a2aeda-7ee3-7152-84d8-27ba007110ad, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2aeda-7ee2-779f-ab35-198824143a75, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2aed9-80a2-7023-b9e0-1cc9751b6806, pack: null}
    system.dead_letters: {id: 01a2aed9-80a2-7023-b9e0-1cca7a840d62, pack: null}
initech:
  tables:
    bronze.files_notes:
      rows: 21
      whole: 8771b1bffb
      values: {_connector_id: e1ce1bf789, _event_time: b3f4f05a0d, _ingested_at: cede39a6e5, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: '5690304894', _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    platinum.note_text:
      rows: 20
      whole: 9a5c565673
      values: {_key_scope: cb756e8a54, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.note:
      rows: 20
      whole: fc78463ea3
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: 2d8bba779f, _extra: c997f61393, _flags: c997f61393, _ingested_at: 6de1966066,
        _key_scope: cb756e8a54, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 784acf7a9a, _run_id: 9fd93e54b6, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 5b4f01bebd
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: e588a66ec7,
        _changed_at: 6a0bfebc4a, _commit_seq: 4c980cf0db, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: 30a223ad45, _key_scope: 8a3b558ec3,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: b71a7bc4bf, _run_id: 8ec0ad412d, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    system.data_quality_results:
      rows: 21
      whole: 90e4440da6
      values: {address_offset: 2c5ad1cb2c, address_shard: 08676b75e0, checked_at: cede39a6e5, connector_id: e1ce1bf789, entity: a3d14dcbce, failed_rules: f4c84e96d9,
        ingestion_run_id: '5690304894', is_valid: 7d69b3eed0, source_key: 115ec7be47, tenant_id: 4ae4eb8022, warnings: f4c84e96d9}
    system.dead_letters:
      rows: 0
      whole: '-'
      values: {address_offset: '-', address_shard: '-', connector_id: '-', detail: '-', entity: '-', ingestion_run_id: '-', location: '-', pack: '-',
        payload: '-', payload_bytes: '-', payload_sha256: '-', reason: '-', rejected_at: '-', rule: '-', source_key: '-', tenant_id: '-'}
    system.runs:
      rows: 2
      whole: 76098ff397
      values: {accepted: d42b15db72, bytes: aedc9aaebd, commits: c553228271, connector: 319444f2ad, connector_id: bd5e7fd650, deleted: 758008efb9,
        ended_at: 9cde0d5f41, entity: 319444f2ad, error: 491c90f2dc, exact: 8e78f46a14, flagged: 758008efb9, inserted: 6f8a5eba67, mode: 7d444cafea,
        read: d42b15db72, rejected: 758008efb9, replay_of: 491c90f2dc, run_id: 24fa53cb81, stale: 758008efb9, started_at: ad19d65464, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: 758008efb9, unmapped: 758008efb9, updated: 1e9987e996, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: 758008efb9}
  connector:
    notes:
      id: 01a2aeda-8acd-7140-b1e5-41a8257d04d3
      kind: files
      config_json: {settle_ms: 0, stream: notes}
  schedule: {}
  webhook: {}
  table:
    bronze.files_notes: {id: 01a2aeda-8b1d-7163-bb4e-64fa8c9f1894, pack: null}
    silver.note: {id: 01a2aeda-8a7e-716c-87aa-7330002e0079, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2aeda-8a7e-716c-87aa-732f2ed0df1f, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text: {id: 01a2aeda-912c-7181-a543-e1cde4cb5e76, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2aeda-9599-7497-86d1-9b7839e5d995, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2aeda-898c-7551-9686-5d95a69a1a56, pack: null}
    system.dead_letters: {id: 01a2aeda-898d-7335-90b9-527dd6d3899e, pack: null}
