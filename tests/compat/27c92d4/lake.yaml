acme:
  tables:
    bronze.files_opportunity:
      rows: 601
      whole: e2d1f952a7
      values: {_connector_id: 2580451bde, _event_time: b0e05b8a10, _ingested_at: 168faffcef, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: 80fd4fcdea, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.pipeline_mart:
      rows: 450
      whole: b109ce87d8
      values: {_built_at: 92a45e652a, _snapshot: 03f3889404, as_of_date: 728edc1e46, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: 49124abd2a, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: 8733b75413,
        stage_conversion: 7cdd0d6867, win_rate: 57d2ea5a8a, without_value: 04d7fe0334, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 3941ac51c4
      values: {_built_at: 0e84fb055a, _snapshot: 11f6bf76aa, as_of_date: e30493f5f2, changed_at: 8c1a966e6a, key_scope: 9e465b4378, pc_opportunity_id: c3aab7a201,
        review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 451
      whole: d0c2bb7527
      values: {_built_at: 3ca559e203, _snapshot: 49c93efd6b, as_of_date: '6374008217', close_date: cf429d083b, key_scope: 79723d1369, left_censored: b9cc8bff95,
        left_stage: a9ed8e457a, lifecycle_stage: 3fcd6a3f82, lost: 791b8ca7ce, moved_on: 3938d53edc, open_opportunities: 2c19fc7d75, opportunities: fd6e33ef45,
        partner_solution_id: 749bb59ae7, pc_opportunity_id: 02ff03059e, seconds_in_stage: ba60c7f6ef, seconds_to_win: fee0a03d1d, timed_wins: bdba921bf1,
        value_usd: 8594ff1824, won: bdba921bf1}
    gold.wins__days:
      rows: 1
      whole: 7173d31de8
      values: {_built_at: 21043a54a8, _snapshot: a68b412c42, as_of_date: fd2b1a0695, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: 9fdf33a7d2
      values: {_built_at: 1b27e2a547, _snapshot: 89b0b45c23, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: ffc746f686
      values: {_built_at: 61fa0a17c8, _snapshot: f44b976332, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 4d2d97230a
      values: {_built_at: 33afce487b, _snapshot: 390d1f3a7c, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 5b48171451
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: e2fbecdc99, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: d4431a282e,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 403d303209, _partition_at: 9691c6673d, _run_id: 636f943c5a, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: c54f41e47a, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122,
        partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944,
        primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 88692fc894,
        review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8,
        software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769,
        street_address: 4fc2deb73a, tenant_id: dcc6abaf78, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: cde4cf2400
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: 3664a12e67,
        _changed_at: ce69bda6f7, _commit_seq: fb1c882c3f, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: bd934e8b25, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 98f489fa26, _partition_at: 4f6c904437, _run_id: 0dd63380fb, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: c8b3c9df94, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: a1a94be929, total_contract_value: c74478a277,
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
      whole: f16c7f2be2
      values: {address_offset: cc741e18d0, address_shard: 1963951d31, checked_at: 168faffcef, connector_id: 2580451bde, entity: 859656f792, failed_rules: d4cefe6199,
        ingestion_run_id: 80fd4fcdea, is_valid: 4916ef17ee, source_key: ff8dd23735, tenant_id: a7eacd5592, warnings: 9328a56d14}
    system.dead_letters:
      rows: 5
      whole: dcffd24ea7
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: a4a718c8c9, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: f893692ec2,
        location: 1b81345325, pack: 11355321eb, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: dd8bb3ffad, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: e061e03919}
    system.runs:
      rows: 2
      whole: 1a4af38c83
      values: {accepted: 89fe1563ed, bytes: 1fc8c9c89d, commits: c553228271, connector: 5e756334b3, connector_id: 3c2e0d64cc, deleted: f20446c7ed,
        ended_at: a37cc2807f, entity: f4f764c2c4, error: 491c90f2dc, exact: 8e78f46a14, flagged: b60239929e, inserted: faf4c693a4, mode: 7d444cafea,
        read: 404e5419ef, rejected: aafbb8ed41, replay_of: 491c90f2dc, run_id: b791d77733, stale: 4ae8e3d8d0, started_at: fd77268d40, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: dc32474978, unmapped: 758008efb9, updated: 63d5300e69, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: b2804f23d5}
  connector:
    bucket:
      id: 01a2c6e0-5b4c-75bf-807f-a155e530c291
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2c6e0-5aa7-771b-aced-ee41a521d487
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2c6e0-5d4c-7641-8a55-cc7e4bdb8fed, pack: null}
    silver.marketplace_entitlement: {id: 01a2c6e0-4fd3-71cd-85f4-2b21be4ae35d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_entitlement__changes: {id: 01a2c6e0-4fd2-71b8-8910-1bb4fb9c5731, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice: {id: 01a2c6e0-4fde-7146-9e18-1d7aceef16a3, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice__changes: {id: 01a2c6e0-4fdd-709f-b23c-92d9dad4781d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer: {id: 01a2c6e0-4fc6-74e4-afae-19c8f2448082, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer__changes: {id: 01a2c6e0-4fc6-74e4-afae-19c7c549bbfd, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product: {id: 01a2c6e0-4fc5-7510-a598-ad4784bf6a4f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product__changes: {id: 01a2c6e0-4fc4-713f-a8bc-ac907b7fbd4b, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer: {id: 01a2c6e0-4fd0-7585-abd1-fd02e36558a1, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer__changes: {id: 01a2c6e0-4fc7-755f-b307-c0087e7397a0, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage: {id: 01a2c6e0-4fdc-70e7-9f0b-f0f6cab19397, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage__changes: {id: 01a2c6e0-4fdc-70e7-9f0b-f0f52fc51603, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override: {id: 01a2c6e0-4fdf-74fc-b682-cf35f036ff28, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override__changes: {id: 01a2c6e0-4fde-7146-9e18-1d7b1aeea48d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association: {id: 01a2c6e0-4fba-76cd-b3d6-4d2bf838e7cb, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association__changes: {id: 01a2c6e0-4fba-76cd-b3d6-4d2a29840948, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity: {id: 01a2c6e0-4f6a-7545-a444-1c234797f875, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity__changes: {id: 01a2c6e0-4f69-75fc-be94-eb5c5d02e89b, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement: {id: 01a2c6e0-4fa9-743a-90ab-510b222c5e7e, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement__changes: {id: 01a2c6e0-4fa9-743a-90ab-510a3d2183f2, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation: {id: 01a2c6e0-4fb2-70db-bf23-9eb53fd37e07, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation__changes: {id: 01a2c6e0-4fb2-70db-bf23-9eb432963876, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead: {id: 01a2c6e0-4f9a-7470-a896-90d531a24fc2, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead__changes: {id: 01a2c6e0-4f9a-7470-a896-90d44d9d5aeb, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity: {id: 01a2c6e0-4f59-7259-8473-65be94a93289, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity__changes: {id: 01a2c6e0-4f51-7018-a499-1cdf6ca5fa77, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution: {id: 01a2c6e0-4f6b-733a-b1f0-a74775899127, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution__changes: {id: 01a2c6e0-4f6b-733a-b1f0-a746c8741448, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription: {id: 01a2c6e0-4fd1-705f-9638-c34a81a8ff10, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription__changes: {id: 01a2c6e0-4fd1-705f-9638-c349244fe3b2, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.compliance_mart: {id: 01a2c6e0-c190-7757-b6c1-489e33948fcc, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.pipeline_mart: {id: 01a2c6e0-9ec8-7507-852d-cccba28c27c9, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.review_changes: {id: 01a2c6e0-bcb5-70c3-83d8-32db5605aa9f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.stage_visits: {id: 01a2c6e0-9768-7126-bed0-e132db4af38f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.wins: {id: 01a2c6e1-7a38-7318-bb5f-60394d372bfb, pack: a1dd077c6337e7d346bec262f4bd9ebbea0f88a70b9a4df9713a77ebc69ef74f}
    platinum.customer_clusters: {id: 01a2c6e1-753b-704d-8222-d8021e6e540c, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.edges: {id: 01a2c6e0-aad9-728b-a264-912768b5c8a9, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.nodes: {id: 01a2c6e0-a604-70cb-9b2e-735f4acca1bb, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.opportunity_text: {id: 01a2c6e0-a2e0-744a-85b5-2c5a995ca5f1, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    system.data_quality_results: {id: 01a2c6e0-3012-704d-9aaa-1bf6eb577001, pack: null}
    system.dead_letters: {id: 01a2c6e0-3013-755c-b89c-37ffdbd92e70, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: c75eb5b3b3
      values: {_connector_id: db81e74b99, _event_time: 3b903517c2, _ingested_at: 63ba744473, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: d4ef179cb6, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: dc39957642
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 42b8e78864, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: f17f545d47,
        _key_scope: 27928ea87d, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: c6881cd42a, _run_id: 2a3da51dc3, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 3c29c8505f
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: fec069886e,
        _changed_at: 174e28c6f2, _commit_seq: 934e5e8f22, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 546ff0f6a8, _key_scope: 86ce3f4b83,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: d83505b25a, _run_id: 1218cbe3b5, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: f408a5b50e
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: 63ba744473, connector_id: db81e74b99, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: d4ef179cb6, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 65f69d5e4a, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 1af6533757
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: 64b6fdd717, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: a7c77cbfc7,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 554d2f7569, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 86e9883f07}
    system.runs:
      rows: 1
      whole: ad0266fc77
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 64b6fdd717, deleted: 5feceb66ff,
        ended_at: e6c06d899d, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: c82d5c2a85, stale: 5feceb66ff, started_at: e47d51b66a, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2c6e2-8183-7364-808c-5d15de0a1ad6
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:33801/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2c6e2-8351-7242-968f-ae2bb173c6f0, pack: null}
    silver.deal: {id: 01a2c6e2-7ecd-7699-965d-b17ddcb15d7c, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2c6e2-7ec3-73d9-9c4b-a43241f8ecdf, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2c6e0-332f-7286-a5e8-6c70b2644ca8, pack: null}
    system.dead_letters: {id: 01a2c6e0-3330-75f1-a765-0b4bbfb0100e, pack: null}
initech:
  tables:
    bronze.files_members:
      rows: 1100
      whole: 698ecbc40c
      values: {_connector_id: 879715b32e, _event_time: 839081c442, _ingested_at: 61ed2f6e2c, _location: 6a7d702695, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: 8b4d787f69, _shard: 8601a6682f, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 83f2647d2e
      values: {_connector_id: 5385c5c5dc, _event_time: b3f4f05a0d, _ingested_at: a03685af84, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 1608d5a000, _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: a110ee3624
      values: {_connector_id: dd27a3f1d3, _event_time: 643f5cc3b0, _ingested_at: 172ddda286, _location: 3ccfdae942, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: da5ea2b0e6, _shard: 886a50383e, _source_key: 1a87014c14, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_stock:
      rows: 6
      whole: c08d6893b2
      values: {_connector_id: c1a8f0aeaf, _event_time: a70255528d, _ingested_at: bc32efab67, _location: 539acd5912, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: c684f214e8, _shard: 8573013ca8, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: 1a096430c3
      values: {_connector_id: b766f664de, _event_time: 491c90f2dc, _ingested_at: 82681289b3, _location: 901a999da9, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: c61a3767ae, _shard: b48532d4b7, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    platinum.note_text:
      rows: 20
      whole: a3821e066c
      values: {_key_scope: daed4f890a, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 9e57cc8d14
      values: {_address_offset: 906f1e71d8, _address_shard: 30aaa547cc, _commit_seq: eb0de6356b, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: f3f5bbecaf,
        _key_scope: 2360c704cf, _origin: be532bb3b3, _pack: 0670acea60, _partition_at: f3f5bbecaf, _run_id: b3353c81df, _source_key: 45585016da,
        _version: eb0de6356b, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: ba2376578b
      values: {_address_offset: 9e0056cdbe, _address_shard: 423fa5717d, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: ebafabf1eb,
        _changed_at: e12066c579, _commit_seq: 87dbb0e6a4, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: e007185c2a, _key_scope: 5706c50394,
        _origin: b546f3dfd3, _pack: f6bfc82c10, _partition_at: 2868c1f175, _run_id: a6b79991b3, _source_key: 15a1428000, _version: 87dbb0e6a4,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 3798fc5965
      values: {_address_offset: a5803a9b3e, _address_shard: bfe5d634a6, _commit_seq: 0e29722da7, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: '5345759966',
        _key_scope: 21b383d640, _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: '5345759966', _run_id: fcaaf5a61c, _source_key: abc82d04d7,
        _version: 0e29722da7, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 82a30742b4
      values: {_address_offset: a5803a9b3e, _address_shard: bfe5d634a6, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 0e29722da7,
        _changed_at: 61ffbafb23, _commit_seq: 0e29722da7, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: '5345759966', _key_scope: 21b383d640,
        _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: '5345759966', _run_id: fcaaf5a61c, _source_key: abc82d04d7, _version: 0e29722da7,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 2a924c7a80
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: d0d4e8ecd1, _extra: c997f61393, _flags: c997f61393, _ingested_at: 554e819ed3,
        _key_scope: daed4f890a, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: ec908add26, _run_id: 3e851cce08, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 263e39e552
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: ca980a07ba,
        _changed_at: c4f11ae12f, _commit_seq: fb3c9c2200, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: cc4f837363, _key_scope: 155036fb44,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 0173026896, _run_id: b8de1b64d6, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 7e4059e25b
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 172ddda286,
        _key_scope: dd27a3f1d3, _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: 172ddda286, _run_id: da5ea2b0e6, _source_key: 1a87014c14,
        _version: 6e5cfb8e0f, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: a0f01390d1
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: 6e5cfb8e0f,
        _changed_at: 7a0ed75fe1, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 172ddda286, _key_scope: dd27a3f1d3,
        _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: 172ddda286, _run_id: da5ea2b0e6, _source_key: 1a87014c14, _version: 6e5cfb8e0f,
        x: b473985a52}
    silver.продажи:
      rows: 2
      whole: e6382baf6b
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 82681289b3,
        _key_scope: b766f664de, _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 82681289b3, _run_id: c61a3767ae, _source_key: 507ffe3ac5,
        _version: 3d2a2dc5d3, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 60aa8727d3
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3d2a2dc5d3,
        _changed_at: 0e3b890fdc, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 82681289b3, _key_scope: b766f664de,
        _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 82681289b3, _run_id: c61a3767ae, _source_key: 507ffe3ac5, _version: 3d2a2dc5d3,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1131
      whole: a1607bef22
      values: {address_offset: 81664e93fc, address_shard: 34a2e7bc8e, checked_at: 28620cbd48, connector_id: 9c012a5628, entity: 9891c9df77, failed_rules: 64ee331a50,
        ingestion_run_id: 63b617062d, is_valid: bddc67d4b7, source_key: 7c558c8b6c, tenant_id: 80897660d3, warnings: 1da184ce58}
    system.dead_letters:
      rows: 1
      whole: 5ab332ae10
      values: {address_offset: 4b227777d4, address_shard: e7f6c01177, connector_id: 6ccba5638b, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: e57f2fb3bc,
        location: 29bd1ab2c6, pack: bd2832f823, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: aeff912c2d, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: c907fdf70a}
    system.runs:
      rows: 8
      whole: c2a547e48b
      values: {accepted: 32bfe40d25, bytes: 90e1466f96, commits: 3a2ef5f3cf, connector: 83e7fe5cc4, connector_id: d7ea40c91e, deleted: b3aacbaaf6,
        ended_at: c6a016e814, entity: a921af517e, error: 7e95d2924f, exact: 544e7cffd8, flagged: b3aacbaaf6, inserted: 74157cb6f7, mode: 14356c6610,
        read: 4ec82316aa, rejected: 7319a910e4, replay_of: 7e95d2924f, run_id: 03a1c55ae8, stale: b3aacbaaf6, started_at: 41c7186c71, status: 818cd29ea6,
        trigger: 5751a4e5aa, unchanged: b3aacbaaf6, unmapped: b3aacbaaf6, updated: d9c5831482, waits_for: 7e95d2924f, waits_since: 7e95d2924f,
        warned: b3aacbaaf6}
  connector:
    inventory:
      id: 01a2c6e2-d374-7237-bf3d-fba0e5916346
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2c6e3-062a-7002-ab0b-bdcef836930d
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2c6e2-a777-76ce-aaf8-8b236c3169e5
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2c6e2-c5a0-75ac-9893-ff57abd2de69
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    продажи:
      id: 01a2c6e2-cbcb-73ac-a281-2eb4d9c32bba
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_members: {id: 01a2c6e3-076c-7034-ac7e-44071347acfb, pack: null}
    bronze.files_notes: {id: 01a2c6e2-a819-7064-b4e2-f539f2aa501a, pack: null}
    bronze.files_probes: {id: 01a2c6e2-c6a8-738c-b243-3a76f758a524, pack: null}
    bronze.files_stock: {id: 01a2c6e2-d4be-76ce-ab8a-91c198bd2b10, pack: null}
    bronze.files_продажи: {id: 01a2c6e2-cced-7053-b052-80a72d141da4, pack: null}
    silver.inventory: {id: 01a2c6e2-d3e0-716b-8145-e61bdfe67cfc, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.inventory__changes: {id: 01a2c6e2-d3e0-716b-8145-e61a035afc03, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.members: {id: 01a2c6e3-0695-72fc-9e37-f13d92f186bd, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.members__changes: {id: 01a2c6e3-0695-72fc-9e37-f13ca6952c52, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.note: {id: 01a2c6e2-a666-746f-a50c-c7d3e71604dd, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2c6e2-a666-746f-a50c-c7d214dd8064, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2c6e2-c5e9-745f-9598-996aba1391f3, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.probes__changes: {id: 01a2c6e2-c5e9-745f-9598-99692c81958c, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.продажи: {id: 01a2c6e2-cc2d-7562-aa70-cda2fb55e7a6, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    silver.продажи__changes: {id: 01a2c6e2-cc2c-72bd-93fd-79867f1e47d4, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    platinum.note_text: {id: 01a2c6e2-b1e8-724e-818a-d5e176b5304e, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2c6e2-b46c-758f-804e-611037590ae7, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2c6e2-a491-77ca-adbf-16c6523fd182, pack: null}
    system.dead_letters: {id: 01a2c6e2-a491-77ca-adbf-16c736426703, pack: null}
