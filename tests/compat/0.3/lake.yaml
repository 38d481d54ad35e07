acme:
  tables:
    bronze.files_opportunity:
      rows: 601
      whole: f4bb4bb360
      values: {_connector_id: 06dae877e2, _event_time: b0e05b8a10, _ingested_at: d2968c4d2b, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: a04662d15b, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.pipeline_mart:
      rows: 450
      whole: 29430054f4
      values: {_built_at: f85881b2ae, _snapshot: 03f3889404, as_of_date: 728edc1e46, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: 49124abd2a, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: 8733b75413,
        stage_conversion: 7cdd0d6867, win_rate: 57d2ea5a8a, without_value: 04d7fe0334, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 1869f9a1c3
      values: {_built_at: b81e57e1a9, _snapshot: 337a8ecb6b, as_of_date: e30493f5f2, changed_at: 8c1a966e6a, key_scope: 9e465b4378, pc_opportunity_id: c3aab7a201,
        review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 451
      whole: eab6139a38
      values: {_built_at: 4c69e4132a, _snapshot: d0f9e21d5a, as_of_date: '6374008217', close_date: cf429d083b, key_scope: 79723d1369, left_censored: b9cc8bff95,
        left_stage: a9ed8e457a, lifecycle_stage: 3fcd6a3f82, lost: 791b8ca7ce, moved_on: 3938d53edc, open_opportunities: 2c19fc7d75, opportunities: fd6e33ef45,
        partner_solution_id: 749bb59ae7, pc_opportunity_id: 02ff03059e, seconds_in_stage: ba60c7f6ef, seconds_to_win: fee0a03d1d, timed_wins: bdba921bf1,
        value_usd: 8594ff1824, won: bdba921bf1}
    gold.wins__days:
      rows: 1
      whole: 89e08d963b
      values: {_built_at: 474d8b5622, _snapshot: 5316ca1c5d, as_of_date: fd2b1a0695, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: 9868f65581
      values: {_built_at: 866f5f6afe, _snapshot: 89b0b45c23, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 174ae2d55a
      values: {_built_at: 6a517760a0, _snapshot: e4a8f2ab92, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 7f957b84be
      values: {_built_at: 1236c48756, _snapshot: 38198167d7, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 3ac80393a2
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: e2fbecdc99, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 91d6d96310,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 403d303209, _partition_at: 9691c6673d, _run_id: a71f6392aa, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: a5499d6c9d, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122,
        partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944,
        primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 88692fc894,
        review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8,
        software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769,
        street_address: 4fc2deb73a, tenant_id: 2db1c63db4, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 588c2d3134
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: 3664a12e67,
        _changed_at: c704acebce, _commit_seq: fb1c882c3f, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 95c9df17e7, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 98f489fa26, _partition_at: 4f6c904437, _run_id: 14533342a4, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: da6708c997, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 8b9c16287a, total_contract_value: c74478a277,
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
      whole: 81e72a4cac
      values: {address_offset: cc741e18d0, address_shard: 1963951d31, checked_at: d2968c4d2b, connector_id: 06dae877e2, entity: 859656f792, failed_rules: d4cefe6199,
        ingestion_run_id: a04662d15b, is_valid: 4916ef17ee, source_key: ff8dd23735, tenant_id: e0f76993ef, warnings: 9328a56d14}
    system.dead_letters:
      rows: 5
      whole: 9d72e984f6
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 34d9ae4179, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 8891b2a3cf,
        location: 1b81345325, pack: 11355321eb, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: ad1e9b181c, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 599bc86d7f}
    system.runs:
      rows: 2
      whole: dbc59a6db1
      values: {accepted: 89fe1563ed, bytes: 1fc8c9c89d, commits: c553228271, connector: 5e756334b3, connector_id: 59c77ed22c, deleted: f20446c7ed,
        ended_at: 49a13bcc9b, entity: f4f764c2c4, error: 491c90f2dc, exact: 8e78f46a14, flagged: b60239929e, inserted: faf4c693a4, mode: 7d444cafea,
        read: 404e5419ef, rejected: aafbb8ed41, replay_of: 491c90f2dc, run_id: 9e95809a77, stale: 4ae8e3d8d0, started_at: 581c9ff782, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: dc32474978, unmapped: 758008efb9, updated: 63d5300e69, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: b2804f23d5}
  connector:
    bucket:
      id: 01a2c5d8-cfa6-7417-b778-30e41073f12c
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2c5d8-cf8b-7705-9ed3-b822574d6da4
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2c5d8-d016-7733-9abd-487b7ff57c56, pack: null}
    silver.marketplace_entitlement: {id: 01a2c5d8-cea5-73f0-a168-7e63b96e2c56, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_entitlement__changes: {id: 01a2c5d8-cea4-7489-8554-5e0917100643, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice: {id: 01a2c5d8-cea8-777c-80d7-fbc10ae1d3e3, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice__changes: {id: 01a2c5d8-cea8-777c-80d7-fbc0889bfe9a, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer: {id: 01a2c5d8-cea3-7420-b958-06ad354ce4f3, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer__changes: {id: 01a2c5d8-cea3-7420-b958-06ac753d29e1, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product: {id: 01a2c5d8-cea2-731a-801e-4b1b7947c990, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product__changes: {id: 01a2c5d8-cea2-731a-801e-4b1a8c2d53e7, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer: {id: 01a2c5d8-cea3-7420-b958-06af4178a741, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer__changes: {id: 01a2c5d8-cea3-7420-b958-06aedb6907c0, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage: {id: 01a2c5d8-cea7-759d-92e1-811abf67f78b, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage__changes: {id: 01a2c5d8-cea6-779f-9261-073f3aec9a3a, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override: {id: 01a2c5d8-ceaa-724e-a51d-20599e6040d6, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override__changes: {id: 01a2c5d8-cea9-77a5-b0b9-47059efc4375, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association: {id: 01a2c5d8-cea2-731a-801e-4b19470dfe5d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association__changes: {id: 01a2c5d8-cea2-731a-801e-4b185b5435eb, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity: {id: 01a2c5d8-ce9f-70f2-aa31-c65996e9e5e2, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity__changes: {id: 01a2c5d8-ce9f-70f2-aa31-c658ce8a46ca, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement: {id: 01a2c5d8-cea1-747e-a824-2de702a897ec, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement__changes: {id: 01a2c5d8-cea1-747e-a824-2de647aa46c1, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation: {id: 01a2c5d8-cea1-747e-a824-2de90bc47c10, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation__changes: {id: 01a2c5d8-cea1-747e-a824-2de808841388, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead: {id: 01a2c5d8-cea0-70ff-b17e-71b04e722ed1, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead__changes: {id: 01a2c5d8-cea0-70ff-b17e-71af4ac1d2cd, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity: {id: 01a2c5d8-ce9e-778e-8f17-2337b98a259b, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity__changes: {id: 01a2c5d8-ce9d-764e-bb57-6062a6aaad65, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution: {id: 01a2c5d8-ce9f-70f2-aa31-c65b265c490c, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution__changes: {id: 01a2c5d8-ce9f-70f2-aa31-c65a8f6e83d9, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription: {id: 01a2c5d8-cea4-7489-8554-5e08ae60f298, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription__changes: {id: 01a2c5d8-cea4-7489-8554-5e0778c4e18d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.compliance_mart: {id: 01a2c5d9-1074-7059-9a61-b1ea69972b21, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.pipeline_mart: {id: 01a2c5d8-da55-74ca-9073-f68f6bc87b8b, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.review_changes: {id: 01a2c5d9-0eac-7169-90be-796a9f1aaec7, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.stage_visits: {id: 01a2c5d8-d8b4-749d-987f-91614e203e39, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.wins: {id: 01a2c5d9-c7cd-7559-b4cf-a671e84d473a, pack: aaaccda36c7a533a3247a31b32b1cf60a1fff1e1ca7ce9978663a3fae54580db}
    platinum.customer_clusters: {id: 01a2c5d9-c663-767d-973a-a9d90fe74568, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.edges: {id: 01a2c5d8-eb28-7599-9361-e250e70c7463, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.nodes: {id: 01a2c5d8-e7e8-7218-9cbc-1d0cd475b284, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.opportunity_text: {id: 01a2c5d8-dabb-77fc-908c-a21b8603dd9a, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    system.data_quality_results: {id: 01a2c5d8-caa3-7385-a26f-ea8a2bf5f468, pack: null}
    system.dead_letters: {id: 01a2c5d8-caa4-73ae-a986-c1a245d32717, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 1768b02cc8
      values: {_connector_id: a542385f00, _event_time: 3b903517c2, _ingested_at: 08d748376b, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: 03a4973b39, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 74aecd9075
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 42b8e78864, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 8533f3bd19,
        _key_scope: 1fd0c05050, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 4b7d397569, _run_id: 3211023f68, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 5e41789913
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: fec069886e,
        _changed_at: 52974e5684, _commit_seq: 934e5e8f22, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: b2ea180296, _key_scope: 4a5bdfa9d3,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 2a75ca12db, _run_id: 9d19585d2a, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 2c42910899
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: 08d748376b, connector_id: a542385f00, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: 03a4973b39, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 47eb3fd25b, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 080112ee63
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: ac8a2245ff, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: a840475ae8,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 1aa36425bc, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 52749b959e}
    system.runs:
      rows: 1
      whole: 4c8661b6b8
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: ac8a2245ff, deleted: 5feceb66ff,
        ended_at: bd318d3972, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 514ce6918c, stale: 5feceb66ff, started_at: 712a747fa1, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2c5da-bdcd-75d6-8888-fc24ba69ad31
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:38095/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2c5da-be0a-7111-b399-dbf86ff06f09, pack: null}
    silver.deal: {id: 01a2c5da-bd7b-70b7-95a8-d3a5fde452fe, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2c5da-bd7b-70b7-95a8-d3a44f8ad395, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2c5d8-cb00-73f7-a486-0523cc911f35, pack: null}
    system.dead_letters: {id: 01a2c5d8-cb00-73f7-a486-0524e2d09c38, pack: null}
initech:
  tables:
    bronze.files_members:
      rows: 1100
      whole: 9bfef462c3
      values: {_connector_id: c7471127ce, _event_time: 839081c442, _ingested_at: 01a426d2c6, _location: 22f2110c8c, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: cb1f5041d9, _shard: 7db878c02b, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 68e2b3d95c
      values: {_connector_id: 9e2ced1d5c, _event_time: b3f4f05a0d, _ingested_at: aa2e5dd93d, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: da0b634036, _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 4468d94bd0
      values: {_connector_id: 30a3d63fb7, _event_time: 643f5cc3b0, _ingested_at: 69f9a3e52a, _location: 03452dc360, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 2b83e53e2a, _shard: 886a50383e, _source_key: cfab99d6f9, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_продажи:
      rows: 2
      whole: 65c9ab2fd6
      values: {_connector_id: 7c285c4d36, _event_time: 491c90f2dc, _ingested_at: cc936cc89b, _location: db5923743e, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: afaa40fee2, _shard: b48532d4b7, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    platinum.note_text:
      rows: 20
      whole: 70596e0382
      values: {_key_scope: fb1d3fa6d9, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.members:
      rows: 1099
      whole: b0238ad5a3
      values: {_address_offset: a5803a9b3e, _address_shard: b429d5b4a0, _commit_seq: 1be6f0b3bb, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: bd0735b103,
        _key_scope: 52fa31dd2b, _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: bd0735b103, _run_id: 4126737ab6, _source_key: abc82d04d7,
        _version: 1be6f0b3bb, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 9c70992886
      values: {_address_offset: a5803a9b3e, _address_shard: b429d5b4a0, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 1be6f0b3bb,
        _changed_at: 7f1f805ce4, _commit_seq: 1be6f0b3bb, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: bd0735b103, _key_scope: 52fa31dd2b,
        _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: bd0735b103, _run_id: 4126737ab6, _source_key: abc82d04d7, _version: 1be6f0b3bb,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 59c9eb5bc6
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: d0d4e8ecd1, _extra: c997f61393, _flags: c997f61393, _ingested_at: c747f28839,
        _key_scope: fb1d3fa6d9, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 748dd4b8ad, _run_id: 171d15350b, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: b527c313ed
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: ca980a07ba,
        _changed_at: 001b39667c, _commit_seq: fb3c9c2200, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: ee2c1312ef, _key_scope: 3cadde981a,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 3777ea38c0, _run_id: 61fc895b6d, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 95d585f08a
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 69f9a3e52a,
        _key_scope: 30a3d63fb7, _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: 69f9a3e52a, _run_id: 2b83e53e2a, _source_key: cfab99d6f9,
        _version: 6e5cfb8e0f, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: edab890eb8
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: 6e5cfb8e0f,
        _changed_at: 4913497f74, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 69f9a3e52a, _key_scope: 30a3d63fb7,
        _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: 69f9a3e52a, _run_id: 2b83e53e2a, _source_key: cfab99d6f9, _version: 6e5cfb8e0f,
        x: b473985a52}
    silver.продажи:
      rows: 2
      whole: f5d6448cfa
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: cc936cc89b,
        _key_scope: 7c285c4d36, _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: cc936cc89b, _run_id: afaa40fee2, _source_key: 0e07d106ed,
        _version: 3d2a2dc5d3, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 47ef4762e0
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3d2a2dc5d3,
        _changed_at: e2131d4ce9, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: cc936cc89b, _key_scope: 7c285c4d36,
        _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: cc936cc89b, _run_id: afaa40fee2, _source_key: 0e07d106ed, _version: 3d2a2dc5d3,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1125
      whole: f8d8104c83
      values: {address_offset: 44069f118c, address_shard: 00e5339d8b, checked_at: 1cc8ab1d86, connector_id: 51a0877002, entity: 0f3b4ed6cf, failed_rules: 0c1a20d596,
        ingestion_run_id: 07bc966238, is_valid: ab766cc4fd, source_key: 20818db832, tenant_id: 6a61223097, warnings: 0c1a20d596}
    system.dead_letters:
      rows: 0
      whole: '-'
      values: {address_offset: '-', address_shard: '-', connector_id: '-', detail: '-', entity: '-', ingestion_run_id: '-', location: '-', pack: '-',
        payload: '-', payload_bytes: '-', payload_sha256: '-', reason: '-', rejected_at: '-', rule: '-', source_key: '-', tenant_id: '-'}
    system.runs:
      rows: 5
      whole: d69bbef96e
      values: {accepted: 6119b14c85, bytes: cb73a20243, commits: e1e64d4a1d, connector: 32a3b03685, connector_id: c8dbac4ec9, deleted: 605a24fda3,
        ended_at: f5197b0db9, entity: 32a3b03685, error: 3b903517c2, exact: 1160e0fdd6, flagged: 605a24fda3, inserted: eec39cde3a, mode: 99df872bc1,
        read: 6119b14c85, rejected: 605a24fda3, replay_of: 3b903517c2, run_id: 4b4d815fa3, stale: 605a24fda3, started_at: a2bd8d5b94, status: 4da54e89af,
        trigger: a155aab20b, unchanged: 605a24fda3, unmapped: 605a24fda3, updated: c63a9cfb0c, waits_for: 3b903517c2, waits_since: 3b903517c2,
        warned: 605a24fda3}
  connector:
    members:
      id: 01a2c5da-e68f-72c4-a11e-3c126121fcec
      kind: files
      config_json: {header: auto, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2c5da-ce94-7496-93e8-1eeeb7a73a62
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2c5da-e0d9-749b-992a-f525fe163768
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    продажи:
      id: 01a2c5da-e306-7362-a4bd-656134e492f5
      kind: files
      config_json: {header: auto, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_members: {id: 01a2c5da-e6c7-73e5-93e5-d2de02bb0254, pack: null}
    bronze.files_notes: {id: 01a2c5da-cedd-77ad-a8d3-fe3733c55116, pack: null}
    bronze.files_probes: {id: 01a2c5da-e101-74ef-9d54-481c73854f28, pack: null}
    bronze.files_продажи: {id: 01a2c5da-e364-72cd-9292-4f188b2d8b3b, pack: null}
    silver.members: {id: 01a2c5da-e64e-71c0-b978-ce07f1e86565, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.members__changes: {id: 01a2c5da-e64d-764d-b079-4dbafc548e5d, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.note: {id: 01a2c5da-ce3c-72fe-8640-3b2790e15c94, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2c5da-ce3c-72fe-8640-3b260b4e9263, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2c5da-e0ad-72fc-a6e4-68dd17d7a6cb, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.probes__changes: {id: 01a2c5da-e0ad-72fc-a6e4-68dcbd0c98e8, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.продажи: {id: 01a2c5da-e29a-73e0-b85b-a48067eb7267, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    silver.продажи__changes: {id: 01a2c5da-e29a-73e0-b85b-a47f57882df7, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    platinum.note_text: {id: 01a2c5da-d4bb-71be-928f-d3e813f72c70, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2c5da-d81b-762c-b508-149f4cbcc5a6, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2c5da-cd85-7668-beac-d35b79209e97, pack: null}
    system.dead_letters: {id: 01a2c5da-cd85-7668-beac-d35cb7b9d0af, pack: null}
