acme:
  tables:
    bronze.files_opportunity:
      rows: 600
      whole: b75e0d60c0
      values: {_connector_id: 5ff77f90bc, _event_time: c1ffc05e6c, _ingested_at: 2bbc25d839, _location: 37901ed316, _offset: 856ff9c846, _operation: 9a77b29e3e,
        _payload_format: f9312270a7, _request_id: c1ffc05e6c, _run_id: 120c5b733b, _shard: 78a35ec244, _source_key: c1ffc05e6c, _source_version: c1ffc05e6c,
        payload: a6f45f677b}
    gold.pipeline_mart:
      rows: 393
      whole: 3e937bb2cc
      values: {_built_at: 7dc53638e9, _snapshot: 2d22f9452f, as_of_date: 091f7f4fe7, avg_days_in_stage: bf126a92cb, avg_days_to_win: bf126a92cb,
        close_quarter: 62bd506315, entered: 272ed905d2, left_censored: 4c4b730679, left_stage: 4c4b730679, lifecycle_stage: b262ff661d, lost: 944e291339,
        moved_on: 4c4b730679, open_opportunities: 6d9c48be24, opportunities: 272ed905d2, partner_solution_id: 407324961c, pipeline_value_usd: 7441d8cf9a,
        stage_conversion: cf2f18d385, win_rate: dea7e92e81, without_value: cab0986d1a, won: 9e5301af6a, won_value_usd: bfe77654ea}
    platinum.customer_clusters:
      rows: 367
      whole: 01d3ffe631
      values: {_built_at: 8b1379d348, _snapshot: a573796d8e, cluster_id: b25a91dbf6, label: 150d1a8c4d, member: 2d758fa6e2, rank: b21085541e,
        similarity: bb3a4bebce, size: 2c37bb1c3c}
    platinum.edges:
      rows: 1949
      whole: 39c7093268
      values: {_built_at: 6d84a82662, _snapshot: fb7607aed5, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: c824bc92be
      values: {_built_at: 8ff89bbdd0, _snapshot: 304a697b74, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 0d56b30a08
      values: {_address_offset: f01985a63a, _address_shard: 1eb36a0b70, _commit_seq: 1eb36a0b70, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 440212efe2,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: c0782c1eae, _partition_at: 9691c6673d, _run_id: 0eafb8f7f5, _source_key: 0446072af0,
        _version: 0ed7caec60, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 464ce48bb3,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: d976f7fbd8, id: ba09ac4fa3, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 9714b9bb27, lifecycle_stage: c8fc82e9f3, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: ae6c06874f, next_steps_history: b196f85b55, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122,
        partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: 397e4eef77, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944,
        primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 275819ed17,
        review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8,
        software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769,
        street_address: 4fc2deb73a, tenant_id: da31388be0, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 394
      whole: 90ed22da50
      values: {_address_offset: f01985a63a, _address_shard: 1eb36a0b70, _change: 6bb6a892dc, _change_cause: 372ab0d1d1, _change_commit: 1eb36a0b70,
        _changed_at: 3471141d9b, _commit_seq: 1eb36a0b70, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 440212efe2, _key_scope: e708a7dc2b,
        _origin: 372ab0d1d1, _pack: c0782c1eae, _partition_at: 9691c6673d, _run_id: 0eafb8f7f5, _source_key: 0446072af0, _version: 0ed7caec60,
        additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8, aws_engagement_score: 3680d3f7f8,
        aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8, aws_marketplace_offers: 2df1c575c6,
        aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 464ce48bb3, aws_monthly_revenue_currency: 734b15c10a,
        aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8, aws_products: ba68e8e65c,
        aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97, close_date: 3cc196c96a,
        closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16, created_at: 9691c6673d,
        currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175, customer_use_case: f9ee8baf06,
        delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8, expected_revenue_usd: 7fdf2a8d38,
        expected_spend_amount: d976f7fbd8, id: ba09ac4fa3, industry: 63f5ec18e5, invitation_id: 3680d3f7f8, is_closed: fbad0e3843, last_modified_at: 9714b9bb27,
        lifecycle_stage: c8fc82e9f3, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6, marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4,
        next_steps: ae6c06874f, next_steps_history: b196f85b55, opportunity_type: 307039a7e2, other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8,
        other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663,
        partner_solution_ids: d9c402d7c5, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3,
        related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 275819ed17, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e,
        software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8,
        software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: da31388be0, total_contract_value: 3680d3f7f8,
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
      whole: 2fc4cbebf1
      values: {address_offset: 856ff9c846, address_shard: 78a35ec244, checked_at: 2bbc25d839, connector_id: 5ff77f90bc, entity: 983324f5f8, failed_rules: 056373a959,
        ingestion_run_id: 120c5b733b, is_valid: 0b609a5da2, source_key: 35976d52bf, tenant_id: 24140d5777, warnings: 7d337e37a2}
    system.dead_letters:
      rows: 5
      whole: 81b457fb83
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: af6beb8f62, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 92ff742afb,
        location: 1b81345325, pack: 6a2c2eea21, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 5acb0408a6, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: b5a6e24f7b}
    system.runs:
      rows: 1
      whole: be75d64945
      values: {accepted: a3aaf5a0e9, bytes: b23214f9b9, commits: 6b86b273ff, connector: 52719548df, connector_id: e74ebd306e, deleted: eb1e33e8a8,
        ended_at: 185784e0e5, entity: 2f653a8fd6, error: 74234e98af, exact: b5bea41b6c, flagged: d4735e3a26, inserted: 0dfcddb044, mode: 65329cc8b7,
        read: 284b7e6d78, rejected: ef2d127de3, replay_of: 74234e98af, run_id: 401238adda, stale: e7f6c01177, started_at: aaf4de52b0, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 59e19706d5, unmapped: 5feceb66ff, updated: 1253e9373e, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 2811745d7b}
  connector:
    bucket:
      id: 01a2ba36-ab1c-7248-a10c-ed8ecb17028f
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2ba36-ab06-753a-9a42-8cd040f5529c
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2ba36-ab7c-7546-9e7e-4901f21fe7e9, pack: null}
    silver.marketplace_entitlement: {id: 01a2ba36-a975-726d-aad5-3011c5da0f39, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_entitlement__changes: {id: 01a2ba36-a974-7763-822d-817bf03e5ed7, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_offer: {id: 01a2ba36-a973-70c5-83ce-bbd36b8fdcd3, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_offer__changes: {id: 01a2ba36-a973-70c5-83ce-bbd281144e8a, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_product: {id: 01a2ba36-a973-70c5-83ce-bbd1e4e846b5, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_product__changes: {id: 01a2ba36-a973-70c5-83ce-bbd0923eb2f9, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_public_offer: {id: 01a2ba36-a974-7763-822d-8178b7b6091b, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.marketplace_public_offer__changes: {id: 01a2ba36-a974-7763-822d-81771ad6c4d2, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.meter_usage: {id: 01a2ba36-a975-726d-aad5-301343733ad7, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.meter_usage__changes: {id: 01a2ba36-a975-726d-aad5-3012c3b1a814, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_association: {id: 01a2ba36-a972-70f9-a685-130ee7ce998b, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_association__changes: {id: 01a2ba36-a972-70f9-a685-130dd0b7b664, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_aws_opportunity: {id: 01a2ba36-a970-74c6-9811-e9f830b84f18, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_aws_opportunity__changes: {id: 01a2ba36-a96f-74ff-9550-9b49dbb0e4f8, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_engagement: {id: 01a2ba36-a971-7455-a4ff-a374286e9a06, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_engagement__changes: {id: 01a2ba36-a971-7455-a4ff-a3734d94a931, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_invitation: {id: 01a2ba36-a972-70f9-a685-130c7face753, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_invitation__changes: {id: 01a2ba36-a972-70f9-a685-130b2d1776d9, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_lead: {id: 01a2ba36-a971-7455-a4ff-a372e57d41c5, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_lead__changes: {id: 01a2ba36-a970-74c6-9811-e9fbb958f95f, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_opportunity: {id: 01a2ba36-a96f-74ff-9550-9b48e589fa69, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_opportunity__changes: {id: 01a2ba36-a96e-7134-9d25-9d5ecd43a466, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_solution: {id: 01a2ba36-a970-74c6-9811-e9fae509f014, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.partner_central_solution__changes: {id: 01a2ba36-a970-74c6-9811-e9f9901ea4c9, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.subscription: {id: 01a2ba36-a974-7763-822d-817a3d59bd9b, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    silver.subscription__changes: {id: 01a2ba36-a974-7763-822d-81799e4f93ef, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    gold.pipeline_mart: {id: 01a2ba36-c41e-7302-b5ce-d2a95623390a, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.customer_clusters: {id: 01a2ba37-9f8e-74ae-8063-90f2b7663b3f, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.edges: {id: 01a2ba36-c98f-764b-ada7-e9ef546cee79, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.nodes: {id: 01a2ba36-c6e7-72d4-8106-be3489abdad9, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    platinum.opportunity_text: {id: 01a2ba36-b7d8-74c6-9fdd-39e747351df8, pack: 74b8aff5016172c6eb44199d0fe604b9586ddd1ac20ec1133a8e1eb2acb160f1}
    system.data_quality_results: {id: 01a2ba36-a723-724e-8a0a-ae68bb5f77c5, pack: null}
    system.dead_letters: {id: 01a2ba36-a723-724e-8a0a-ae691c07fb34, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: f179e35468
      values: {_connector_id: b4a0302d56, _event_time: 3b903517c2, _ingested_at: 63c3381de7, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: 91184e883a, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 07e51e3163
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 9cd171ebba, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 685e213db0,
        _key_scope: 7b97e7dade, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 293463f4ea, _run_id: 2b7f912010, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 7731294c45
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 48a0306869,
        _changed_at: 79d7a01f20, _commit_seq: fe0e766012, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: db19d7130d, _key_scope: 7d6c74b2b4,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: cd76eb42b1, _run_id: 98bea2f717, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 7f1c0a9596
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: 63c3381de7, connector_id: b4a0302d56, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: 91184e883a, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 0a600d42f9, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: b8a3aaa404
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: 1187f0fcd7, detail: c7380b797a, entity: 4bddd991c3, ingestion_run_id: ca6acf4f2f,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: e4d52cfa62, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: bb6e65ddd1}
    system.runs:
      rows: 1
      whole: 52b21bff90
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 1187f0fcd7, deleted: 5feceb66ff,
        ended_at: bfe5bf440e, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 38c70faa40, stale: 5feceb66ff, started_at: 0bc7e3f7a2, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2ba37-a2ee-732b-a22e-51f16a1c2279
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:35807/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2ba37-a321-771c-98b1-3d07a086d2f3, pack: null}
    silver.deal: {id: 01a2ba37-a2bf-766a-a319-1f3b4c69421f, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2ba37-a2bf-766a-a319-1f3a604c327f, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2ba36-a77b-77ec-88e9-7bdfdff3d756, pack: null}
    system.dead_letters: {id: 01a2ba36-a77c-71f3-860a-c8c6a9f02b5e, pack: null}
initech:
  tables:
    bronze.files_notes:
      rows: 21
      whole: f93c794622
      values: {_connector_id: 1357ed247c, _event_time: b3f4f05a0d, _ingested_at: f290b0a009, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 74fabdf41a, _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 0e05be2bdd
      values: {_connector_id: 477c1474f9, _event_time: 643f5cc3b0, _ingested_at: c548faa636, _location: fb75f2b04d, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 3ddfb98cc2, _shard: 886a50383e, _source_key: fde172d63c, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    platinum.note_text:
      rows: 20
      whole: fdd0b9042a
      values: {_key_scope: c92b1c907d, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.note:
      rows: 20
      whole: f2df793680
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: 2d8bba779f, _extra: c997f61393, _flags: c997f61393, _ingested_at: 649740d290,
        _key_scope: c92b1c907d, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 035f380498, _run_id: 2ed411f680, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 018c4229eb
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: e588a66ec7,
        _changed_at: '4725494625', _commit_seq: 4c980cf0db, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: b682707c8d, _key_scope: 3f22a3c46d,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 70959bed8e, _run_id: 4b7617a470, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 5e0070644d
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _commit_seq: 3512cbf78e, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: c548faa636,
        _key_scope: 477c1474f9, _origin: c9cddf3840, _pack: dc2b2f65e5, _partition_at: c548faa636, _run_id: 3ddfb98cc2, _source_key: fde172d63c,
        _version: 3512cbf78e, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: 836064b00b
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: 3512cbf78e,
        _changed_at: 6347b091da, _commit_seq: 3512cbf78e, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: c548faa636, _key_scope: 477c1474f9,
        _origin: c9cddf3840, _pack: dc2b2f65e5, _partition_at: c548faa636, _run_id: 3ddfb98cc2, _source_key: fde172d63c, _version: 3512cbf78e,
        x: b473985a52}
    system.data_quality_results:
      rows: 24
      whole: ef1d730591
      values: {address_offset: 48d765ae4f, address_shard: 9cf5f260c3, checked_at: 300ab5a562, connector_id: 33c018731c, entity: d6fbad9385, failed_rules: f649e46037,
        ingestion_run_id: 10db37e125, is_valid: 3746fe6bff, source_key: 3a3403f8e0, tenant_id: 75b3c9ff82, warnings: f649e46037}
    system.dead_letters:
      rows: 0
      whole: '-'
      values: {address_offset: '-', address_shard: '-', connector_id: '-', detail: '-', entity: '-', ingestion_run_id: '-', location: '-', pack: '-',
        payload: '-', payload_bytes: '-', payload_sha256: '-', reason: '-', rejected_at: '-', rule: '-', source_key: '-', tenant_id: '-'}
    system.runs:
      rows: 3
      whole: 284ea513b3
      values: {accepted: d9cffe68a0, bytes: 9b85f46bca, commits: 3a146bbd85, connector: c87e78ed1f, connector_id: 671a6f7536, deleted: cffb57f282,
        ended_at: 08822363f0, entity: c87e78ed1f, error: 643f5cc3b0, exact: 3d632062ee, flagged: cffb57f282, inserted: 1f45a29186, mode: c4308a8881,
        read: d9cffe68a0, rejected: cffb57f282, replay_of: 643f5cc3b0, run_id: 16dbeaba09, stale: cffb57f282, started_at: 39fc67139b, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: cffb57f282, unmapped: cffb57f282, updated: e591590786, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: cffb57f282}
  connector:
    notes:
      id: 01a2ba37-ac8c-7381-bb42-928d728b94e8
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2ba37-bbc7-7175-9eff-a2ac00e678c0
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
  schedule: {}
  webhook: {}
  table:
    bronze.files_notes: {id: 01a2ba37-acaf-7331-81e2-231d69f63528, pack: null}
    bronze.files_probes: {id: 01a2ba37-bbe8-7757-a931-b95052a9baf9, pack: null}
    silver.note: {id: 01a2ba37-ac70-7072-b712-955e8c0f7487, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2ba37-ac70-7072-b712-955d3e931da0, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2ba37-bbbf-77f8-98b5-07cee1e9c1e8, pack: 7304383865fd8da15a80ecb3c8a2150893de949d65da87576efe97e2e672f48a}
    silver.probes__changes: {id: 01a2ba37-bbbf-77f8-98b5-07cdcb1233ba, pack: 7304383865fd8da15a80ecb3c8a2150893de949d65da87576efe97e2e672f48a}
    platinum.note_text: {id: 01a2ba37-b00e-74ec-a050-451d594ddb34, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2ba37-b3be-73a0-86c6-66f400792cea, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2ba37-abf2-7321-9970-bf2f39b26675, pack: null}
    system.dead_letters: {id: 01a2ba37-abf2-7321-9970-bf3075a0792a, pack: null}
