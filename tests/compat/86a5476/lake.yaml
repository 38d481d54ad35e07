acme:
  tables:
    bronze.files_opportunity:
      rows: 601
      whole: 72ecac9f8e
      values: {_connector_id: 8e746984dc, _event_time: b0e05b8a10, _ingested_at: b4c2bbf8b9, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: 383988a165, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.pipeline_mart:
      rows: 450
      whole: 29cb32e56e
      values: {_built_at: 3aaa6f5088, _snapshot: 3a8ce735f7, as_of_date: 728edc1e46, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: 49124abd2a, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: 8733b75413,
        stage_conversion: 7cdd0d6867, win_rate: 57d2ea5a8a, without_value: 04d7fe0334, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 0eaf486dee
      values: {_built_at: 5a281434ed, _snapshot: 11f6bf76aa, as_of_date: e30493f5f2, changed_at: 8c1a966e6a, key_scope: 9e465b4378, pc_opportunity_id: c3aab7a201,
        review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 451
      whole: bc3720748b
      values: {_built_at: 701f4fc8b7, _snapshot: 954e32b361, as_of_date: '6374008217', close_date: cf429d083b, key_scope: 79723d1369, left_censored: b9cc8bff95,
        left_stage: a9ed8e457a, lifecycle_stage: 3fcd6a3f82, lost: 791b8ca7ce, moved_on: 3938d53edc, open_opportunities: 2c19fc7d75, opportunities: fd6e33ef45,
        partner_solution_id: 749bb59ae7, pc_opportunity_id: 02ff03059e, seconds_in_stage: ba60c7f6ef, seconds_to_win: fee0a03d1d, timed_wins: bdba921bf1,
        value_usd: 8594ff1824, won: bdba921bf1}
    gold.wins__days:
      rows: 1
      whole: bb57055c05
      values: {_built_at: f1e3e05b34, _snapshot: a68b412c42, as_of_date: fd2b1a0695, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: 43e95b8349
      values: {_built_at: 7f686f7e06, _snapshot: 89b0b45c23, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 9929a09b0e
      values: {_built_at: 92b2a9f48b, _snapshot: 29d3c65c63, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 001e8f4595
      values: {_built_at: ee5bc7ee8e, _snapshot: 390d1f3a7c, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
    platinum.opportunity_text:
      rows: 394
      whole: 4a1b818e52
      values: {_key_scope: e708a7dc2b, _source_key: 0446072af0, hash: c5b6dde543, part: a8989c3309, text: 3535f6c790, text_id: 686fc789a0}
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
    silver.marketplace_invoice:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', agreement_id: '-', amount: '-', billing_month: '-', billing_year: '-',
        currency: '-', id: '-', invoice_id: '-', invoice_type: '-', invoicing_entity: '-', issued_at: '-', tenant_id: '-'}
    silver.marketplace_invoice__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', agreement_id: '-', amount: '-', billing_month: '-', billing_year: '-', currency: '-', id: '-', invoice_id: '-', invoice_type: '-',
        invoicing_entity: '-', issued_at: '-', tenant_id: '-'}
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
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', correlation_id: '-', customer_account_id: '-', customer_identifier: '-',
        dimension: '-', id: '-', license_arn: '-', payload_json: '-', quantity: '-', quantity_decimal: '-', tenant_id: '-', usage_time: '-'}
    silver.meter_usage__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', correlation_id: '-', customer_account_id: '-', customer_identifier: '-', dimension: '-', id: '-', license_arn: '-', quantity: '-',
        quantity_decimal: '-', tenant_id: '-', usage_time: '-'}
    silver.mrr_override:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', agreement_id: '-', from_month: '-', mrr: '-'}
    silver.mrr_override__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', agreement_id: '-', from_month: '-', mrr: '-'}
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
      whole: 0f9ab34be4
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: e2fbecdc99, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 28787548d9,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 403d303209, _partition_at: 9691c6673d, _run_id: a1b7e3b3f8, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: ee9a726ccd, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122,
        partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944,
        primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 88692fc894,
        review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8,
        software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769,
        street_address: 4fc2deb73a, tenant_id: 188b654ed5, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 4b8a2bda76
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: 3664a12e67,
        _changed_at: a59c1b20f6, _commit_seq: fb1c882c3f, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 331947a4df, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 98f489fa26, _partition_at: 4f6c904437, _run_id: 5384ceded0, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: 69fcf0c739, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 8da422f179, total_contract_value: c74478a277,
        total_contract_value_currency: c74478a277, website_url: cc2f603e55}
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
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', accepted_at: '-', agreed_end: '-', agreement_id: '-', contract_value: '-',
        currency: '-', end_date: '-', id: '-', initial_agreement_id: '-', instalment_amounts: '-', instalment_days: '-', last_updated_at: '-',
        license_arn: '-', monthly_fee: '-', offer_id: '-', payload_json: '-', product_entity_id: '-', product_id: '-', resource_type: '-', start_date: '-',
        status: '-', subscriber_account_id: '-', tenant_id: '-'}
    silver.subscription__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', accepted_at: '-', agreed_end: '-', agreement_id: '-', contract_value: '-', currency: '-', end_date: '-', id: '-', initial_agreement_id: '-',
        instalment_amounts: '-', instalment_days: '-', last_updated_at: '-', license_arn: '-', monthly_fee: '-', offer_id: '-', product_entity_id: '-',
        product_id: '-', resource_type: '-', start_date: '-', status: '-', subscriber_account_id: '-', tenant_id: '-'}
    system.data_quality_results:
      rows: 601
      whole: 107ba61dd1
      values: {address_offset: cc741e18d0, address_shard: 1963951d31, checked_at: b4c2bbf8b9, connector_id: 8e746984dc, entity: 859656f792, failed_rules: d4cefe6199,
        ingestion_run_id: 383988a165, is_valid: 4916ef17ee, source_key: ff8dd23735, tenant_id: 2195abe2d1, warnings: 9328a56d14}
    system.dead_letters:
      rows: 5
      whole: 375cb007f1
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: d1e631de1b, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: d2174aee3e,
        location: 1b81345325, pack: 11355321eb, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: bd539f3c0e, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 99cdc84360}
    system.runs:
      rows: 2
      whole: a2bb14e898
      values: {accepted: 89fe1563ed, bytes: 1fc8c9c89d, commits: c553228271, connector: 5e756334b3, connector_id: ffcd90f492, deleted: f20446c7ed,
        ended_at: 7a534276a3, entity: f4f764c2c4, error: 491c90f2dc, exact: 8e78f46a14, flagged: b60239929e, inserted: faf4c693a4, mode: 7d444cafea,
        read: 404e5419ef, rejected: aafbb8ed41, replay_of: 491c90f2dc, run_id: eff251b5a4, stale: 4ae8e3d8d0, started_at: 0dc8957607, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: dc32474978, unmapped: 758008efb9, updated: 63d5300e69, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: b2804f23d5}
  connector:
    bucket:
      id: 01a2c960-5fbd-707f-9336-2012f5779865
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2c960-5f33-70c7-b343-617cc9e14dce
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2c960-611b-7508-bcfc-8eadda23592f, pack: null}
    silver.marketplace_entitlement: {id: 01a2c960-5d52-7366-86fb-d8d23d8766ed, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_entitlement__changes: {id: 01a2c960-5d52-7366-86fb-d8d13d65d4f2, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice: {id: 01a2c960-5d5d-7252-bbfd-ed6283356f78, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice__changes: {id: 01a2c960-5d5c-76c8-98ae-9c1736a5bef6, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer: {id: 01a2c960-5d48-77ed-9e66-517fc3b4a42e, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer__changes: {id: 01a2c960-5d48-77ed-9e66-517ecdacc255, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product: {id: 01a2c960-5d42-7130-9450-013fed40ecd9, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product__changes: {id: 01a2c960-5d42-7130-9450-013e50936cf4, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer: {id: 01a2c960-5d49-70ac-9cd1-360a2b64c82f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer__changes: {id: 01a2c960-5d49-70ac-9cd1-360963203cd8, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage: {id: 01a2c960-5d57-76ba-bc74-cc170235fe19, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage__changes: {id: 01a2c960-5d56-72bc-8718-c5e5f18209f7, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override: {id: 01a2c960-5d5e-7441-9ed2-f74ba8baf314, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override__changes: {id: 01a2c960-5d5d-7252-bbfd-ed63f1f4f2c0, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association: {id: 01a2c960-5d41-743a-8c43-621db9ff1227, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association__changes: {id: 01a2c960-5d41-743a-8c43-621c9afaab39, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity: {id: 01a2c960-5d2d-73c4-9abc-c5014b180a5d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity__changes: {id: 01a2c960-5d2d-73c4-9abc-c500c008c2e4, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement: {id: 01a2c960-5d3a-7201-8c59-2f7bfac2d3a8, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement__changes: {id: 01a2c960-5d3a-7201-8c59-2f7afad8dcc8, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation: {id: 01a2c960-5d40-71e1-978d-e3ee2dc943ee, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation__changes: {id: 01a2c960-5d40-71e1-978d-e3edcc1aa7e6, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead: {id: 01a2c960-5d39-70b0-bd9b-a9b4ba757c92, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead__changes: {id: 01a2c960-5d38-7640-8ced-eb21eb3a7708, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity: {id: 01a2c960-5d2b-7716-b50a-c8c37d3c4f63, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity__changes: {id: 01a2c960-5d2a-72c0-87e7-9289e8123d29, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution: {id: 01a2c960-5d2f-7240-9880-e8a4be562cbd, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution__changes: {id: 01a2c960-5d2e-7689-b417-303fd4bd26e3, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription: {id: 01a2c960-5d4a-77d9-8641-2ba12ab5e750, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription__changes: {id: 01a2c960-5d4a-77d9-8641-2ba004ee68b7, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.compliance_mart: {id: 01a2c960-abbb-7303-bfc1-04582212e657, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.pipeline_mart: {id: 01a2c960-83c3-70a3-9f6a-1bf04ae64100, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.review_changes: {id: 01a2c960-a8cd-71f5-9784-7f4b3994cff3, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.stage_visits: {id: 01a2c960-7f70-7751-b077-64006a660d67, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.wins: {id: 01a2c961-696c-70fd-ad0a-5dfbf72e8566, pack: 333135bee853d958858446fcd84d4a5a42996b1862635e911a749135e9a3e723}
    platinum.customer_clusters: {id: 01a2c961-65cc-702a-a7f0-770d1e38c444, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.edges: {id: 01a2c960-8ff8-745c-9154-0410ab50af74, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.nodes: {id: 01a2c960-8b3b-7296-9a33-6d69273f64f5, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.opportunity_text: {id: 01a2c960-8c1d-7623-ac6a-9164d63e3962, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    system.data_quality_results: {id: 01a2c960-523f-752f-ba9a-cf66d4c8071f, pack: null}
    system.dead_letters: {id: 01a2c960-5246-7126-b60c-4419a05b9eff, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 4e2a02bf19
      values: {_connector_id: f9fd6b66a8, _event_time: 3b903517c2, _ingested_at: f44105334b, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: 7f083b4d28, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 760a20f2a8
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 42b8e78864, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 69743c70ac,
        _key_scope: 904df6395d, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: c49bcbe9b4, _run_id: c66ef9874e, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: ec8879ac11
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: fec069886e,
        _changed_at: 9dd0410d0f, _commit_seq: 934e5e8f22, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: f1b59eed92, _key_scope: b2088c8ec8,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: d09ee8e88b, _run_id: 4a0fb77a83, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 0ad4a2db95
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: f44105334b, connector_id: f9fd6b66a8, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: 7f083b4d28, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: ef86844b5c, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 58f24a85c5
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: fb16ea152d, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 88ce0e7713,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: ad8c1b5c34, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 45ea91eb35}
    system.runs:
      rows: 1
      whole: 138ab1948c
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: fb16ea152d, deleted: 5feceb66ff,
        ended_at: 655d52d277, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 0c900b755e, stale: 5feceb66ff, started_at: cb50a33853, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2c962-71cd-7061-a53a-e9c880cd6f56
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:33179/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2c962-72bf-7657-9737-c9ad1da94079, pack: null}
    silver.deal: {id: 01a2c962-70d2-7040-9577-1054e7023514, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2c962-70d2-7040-9577-1053a8d3923e, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2c960-53b9-7477-a362-7024afe7f0f6, pack: null}
    system.dead_letters: {id: 01a2c960-53ba-75ac-a4b4-b6cc2d62f24b, pack: null}
initech:
  tables:
    bronze.files_members:
      rows: 1100
      whole: 955c954a42
      values: {_connector_id: edfdb3b6a3, _event_time: 839081c442, _ingested_at: 1ff71d780d, _location: 168598911f, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: c4ef658948, _shard: 81a9b59338, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 4476ce1e62
      values: {_connector_id: fb4b7d06cc, _event_time: b3f4f05a0d, _ingested_at: e2ff71dab7, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 7bf446324c, _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: b728490b25
      values: {_connector_id: caced291d2, _event_time: 643f5cc3b0, _ingested_at: d2678b1bfb, _location: db1681327f, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: b29ea29237, _shard: 886a50383e, _source_key: d9919a4c18, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 6a5d3ad2f0
      values: {_connector_id: 56a4df2d8c, _event_time: 74234e98af, _ingested_at: 5d2f9cfcdc, _location: 909792ea34, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: 8d3d632c0b, _shard: 7902699be4, _source_key: f576a4580e, _source_version: 74234e98af,
        payload: 09a2b5ff28}
    bronze.files_stock:
      rows: 6
      whole: 53300dd452
      values: {_connector_id: ae0668d88a, _event_time: a70255528d, _ingested_at: aa1240eb35, _location: fe3b1a4995, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 301032f2f9, _shard: 8573013ca8, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: 4068182fa2
      values: {_connector_id: a4643c7a61, _event_time: 491c90f2dc, _ingested_at: b7fd00bf72, _location: 94ab279e6f, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: ac479700b5, _shard: b48532d4b7, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    gold.first_shifts:
      rows: 1
      whole: c76e0a5715
      values: {added: 76ba62a96e, id: 6b86b273ff}
    platinum.note_text:
      rows: 20
      whole: 41df157d62
      values: {_key_scope: a3463459d8, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 4338c81f44
      values: {_address_offset: 906f1e71d8, _address_shard: 30aaa547cc, _commit_seq: eb0de6356b, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 3a6dc80a89,
        _key_scope: 1fba672159, _origin: be532bb3b3, _pack: 0670acea60, _partition_at: 3a6dc80a89, _run_id: aff60d6ee4, _source_key: 45585016da,
        _version: eb0de6356b, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 50924fd639
      values: {_address_offset: 9e0056cdbe, _address_shard: 423fa5717d, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: ebafabf1eb,
        _changed_at: b9c8c716cc, _commit_seq: 87dbb0e6a4, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: d6198759b0, _key_scope: 49edb652dd,
        _origin: b546f3dfd3, _pack: f6bfc82c10, _partition_at: fb6409ad73, _run_id: 0b36245d42, _source_key: 15a1428000, _version: 87dbb0e6a4,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: '8704189731'
      values: {_address_offset: a5803a9b3e, _address_shard: 8d2d780976, _commit_seq: 5f9c9962ee, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: a6d9385007,
        _key_scope: 820e6479b3, _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: a6d9385007, _run_id: 5b0685e0e6, _source_key: abc82d04d7,
        _version: 5f9c9962ee, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 84c5732619
      values: {_address_offset: a5803a9b3e, _address_shard: 8d2d780976, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 5f9c9962ee,
        _changed_at: 4e6b99b182, _commit_seq: 5f9c9962ee, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: a6d9385007, _key_scope: 820e6479b3,
        _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: a6d9385007, _run_id: 5b0685e0e6, _source_key: abc82d04d7, _version: 5f9c9962ee,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 737580838a
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: d0d4e8ecd1, _extra: c997f61393, _flags: c997f61393, _ingested_at: 0afefbf4af,
        _key_scope: a3463459d8, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: fe5bacb468, _run_id: 5bbdb44c1e, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: cfeeeeb1ee
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: ca980a07ba,
        _changed_at: 1b29e5d7c4, _commit_seq: fb3c9c2200, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: f4e19aee1e, _key_scope: eae03061d4,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 312cd8d426, _run_id: f039fa9d77, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 173c0b21ba
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d2678b1bfb,
        _key_scope: caced291d2, _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: d2678b1bfb, _run_id: b29ea29237, _source_key: d9919a4c18,
        _version: 6e5cfb8e0f, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: b060e76f03
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: 6e5cfb8e0f,
        _changed_at: c1addc6d11, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d2678b1bfb, _key_scope: caced291d2,
        _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: d2678b1bfb, _run_id: b29ea29237, _source_key: d9919a4c18, _version: 6e5cfb8e0f,
        x: b473985a52}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 697e9f6d86
      values: {_address_offset: 5feceb66ff, _address_shard: 7902699be4, _commit_seq: 6b51d431df, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 5d2f9cfcdc,
        _key_scope: 56a4df2d8c, _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 5d2f9cfcdc, _run_id: 8d3d632c0b, _source_key: f576a4580e,
        _version: 6b51d431df, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 8068e752f5, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 751d49e32a
      values: {_address_offset: 5feceb66ff, _address_shard: 7902699be4, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 6b51d431df,
        _changed_at: 413338b654, _commit_seq: 6b51d431df, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 5d2f9cfcdc, _key_scope: 56a4df2d8c,
        _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 5d2f9cfcdc, _run_id: 8d3d632c0b, _source_key: f576a4580e, _version: 6b51d431df,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 8068e752f5, starts: dcfa8e4a96}
    silver.продажи:
      rows: 2
      whole: 73bd734c21
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: b7fd00bf72,
        _key_scope: a4643c7a61, _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: b7fd00bf72, _run_id: ac479700b5, _source_key: 66f665331e,
        _version: 3d2a2dc5d3, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: eb1adb6701
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3d2a2dc5d3,
        _changed_at: 6a1cc6274b, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: b7fd00bf72, _key_scope: a4643c7a61,
        _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: b7fd00bf72, _run_id: ac479700b5, _source_key: 66f665331e, _version: 3d2a2dc5d3,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1132
      whole: ee54672c63
      values: {address_offset: 9ef3e194d6, address_shard: 47a78bce78, checked_at: ed27faa7fa, connector_id: 6e01e89d6e, entity: cd973a6f33, failed_rules: 45963cc60e,
        ingestion_run_id: c3f9a37310, is_valid: 59c92d9c45, source_key: 6630cafe22, tenant_id: 4a9e7800eb, warnings: 39348c9b78}
    system.dead_letters:
      rows: 1
      whole: e7d9ecbea3
      values: {address_offset: 4b227777d4, address_shard: e7f6c01177, connector_id: bd94645265, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: 8922648a74,
        location: e9822b8509, pack: bd2832f823, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 925e0c7f6f, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 90a8a0b821}
    system.runs:
      rows: 9
      whole: bb2262ad48
      values: {accepted: 20e813cabd, bytes: abedc248f9, commits: 1204327bb2, connector: ed2e0e36c8, connector_id: f7b18011f9, deleted: 1cf0711c7a,
        ended_at: 5114f37bf9, entity: 071ec19388, error: 5b35731dcd, exact: b0c83bf55c, flagged: 1cf0711c7a, inserted: 04248efcf6, mode: b6314b62e8,
        read: 0c4b52f63b, rejected: f444edc2d7, replay_of: 5b35731dcd, run_id: 6fce9dfcb7, stale: 1cf0711c7a, started_at: 99e939c81a, status: ad826d3c52,
        trigger: 5b203d8380, unchanged: 1cf0711c7a, unmapped: 1cf0711c7a, updated: 5f5d7cdf15, waits_for: 5b35731dcd, waits_since: 5b35731dcd,
        warned: 1cf0711c7a}
  connector:
    inventory:
      id: 01a2c962-a76e-7038-a26a-0994655545e0
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2c962-cefa-738f-ab47-7c3d1cae73f8
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2c962-8cc0-741e-a61a-097cd8f5fdc9
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2c962-9de9-7444-a407-337bc4c9b3ab
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    seed_staging_shifts_ecc50ade:
      id: 01a2c962-c4f1-702d-b083-e67e812a8e93
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    продажи:
      id: 01a2c962-a34c-71ec-8a63-01d1ba2a9392
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_members: {id: 01a2c962-d0a4-751c-a508-0fefbed093b3, pack: null}
    bronze.files_notes: {id: 01a2c962-8d31-728e-a0fd-e3831adf117b, pack: null}
    bronze.files_probes: {id: 01a2c962-9f63-7454-8655-1784cc6e07fd, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2c962-c5af-73f0-9d7e-3804e9706f4f, pack: null}
    bronze.files_stock: {id: 01a2c962-a85c-7593-a312-1eef943940d9, pack: null}
    bronze.files_продажи: {id: 01a2c962-a47a-7783-99e6-dff87a950ac9, pack: null}
    silver.inventory: {id: 01a2c962-a7af-775c-b049-e5a8a59a03d3, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.inventory__changes: {id: 01a2c962-a7ae-75fd-98c9-8619d75b743c, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.members: {id: 01a2c962-cf8a-7476-bd78-c1307523fbef, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.members__changes: {id: 01a2c962-cf8a-7476-bd78-c12f96dbbdea, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.note: {id: 01a2c962-8ba9-72e4-91fc-bc5928e219d2, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2c962-8ba9-72e4-91fc-bc5825855a90, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2c962-9e8e-7425-a726-33855b359850, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.probes__changes: {id: 01a2c962-9e8e-7425-a726-3384e3f7619c, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2c962-c525-70a5-9331-59954926d369, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2c962-c525-70a5-9331-5994a73fc7e3, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.продажи: {id: 01a2c962-a3c2-709e-9bd0-a4d8c014b488, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    silver.продажи__changes: {id: 01a2c962-a3c2-709e-9bd0-a4d744fa510a, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    gold.first_shifts: {id: 01a2c962-caae-72a5-8795-031ca650e91c, pack: 86432f729bafb66daee733bfb818e030325e3feada824ff87a58612012f6458f}
    gold.staging__shifts: {id: 01a2c962-c950-75a9-bc50-b4321c7c3737, pack: dba7c93866bd7a0f1eb3d2ee8ac647ed64afc23195a51e7b34a8fd72385ed327}
    platinum.note_text: {id: 01a2c962-923c-710e-ade9-fe82e79dec1f, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2c962-94d3-777f-b127-6899603637ea, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2c962-88d7-7293-9f8e-2f8876db1ab6, pack: null}
    system.dead_letters: {id: 01a2c962-88d8-77ae-bd22-d753d79768fb, pack: null}
