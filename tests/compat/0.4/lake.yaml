acme:
  tables:
    bronze.files_opportunity:
      rows: 601
      whole: 3af35c9938
      values: {_connector_id: 905a57e71c, _event_time: b0e05b8a10, _ingested_at: edb9d58011, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: 5eb636794a, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.pipeline_mart:
      rows: 450
      whole: 965bee0576
      values: {_built_at: b6b7a9044a, _snapshot: 57b9467281, as_of_date: 5177f8144f, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: bb45721a9a
      values: {_built_at: 08c0e4ca95, _snapshot: 5b4d4ca35d, as_of_date: 955cb93c57, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 8a8b7f4d2d
      values: {_built_at: baf76e2710, _snapshot: 0e6dd2f5fb, as_of_date: 172080af20, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: c9ad405a01
      values: {_built_at: 60e6b1ab64, _snapshot: a21855da08, as_of_date: ff883158e6, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: c88bbda8b1
      values: {_built_at: 9090c55538, _snapshot: f5d33efe1f, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 25c8e8963e
      values: {_built_at: 447078265d, _snapshot: d138427a78, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 1887cbfec9
      values: {_built_at: fdfcb85a57, _snapshot: ef8b912cc3, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
    platinum.opportunity_text:
      rows: 394
      whole: 4a1b818e52
      values: {_key_scope: e708a7dc2b, _source_key: 0446072af0, hash: c5b6dde543, part: a8989c3309, text: 3535f6c790, text_id: 686fc789a0}
    silver.customer_override:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', customer_id: '-', customer_name: '-', detach: '-', source: '-',
        source_id: '-'}
    silver.customer_override__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', customer_id: '-', customer_name: '-', detach: '-', source: '-', source_id: '-'}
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
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', account_id: '-', agreement_id: '-', currency: '-', from_month: '-',
        mrr: '-'}
    silver.mrr_override__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', account_id: '-', agreement_id: '-', currency: '-', from_month: '-', mrr: '-'}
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
      whole: 3159eccb75
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: e2fbecdc99, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 5ec46508ee,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: f1736b79af, _partition_at: 9691c6673d, _run_id: cd326a07c7, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: 43de13fbaf, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: e708f6708f, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: e6eaf424ae
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: 3664a12e67,
        _changed_at: 67386c8800, _commit_seq: fb1c882c3f, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 40a261979f, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 6da6607ae8, _partition_at: 4f6c904437, _run_id: f7d4f6607c, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: d98e110437, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 6ad746ea3c, total_contract_value: c74478a277,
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
        status: '-', subscriber_account_id: '-', tenant_id: '-', term_price: '-', variable_cap: '-'}
    silver.subscription__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', accepted_at: '-', agreed_end: '-', agreement_id: '-', contract_value: '-', currency: '-', end_date: '-', id: '-', initial_agreement_id: '-',
        instalment_amounts: '-', instalment_days: '-', last_updated_at: '-', license_arn: '-', monthly_fee: '-', offer_id: '-', product_entity_id: '-',
        product_id: '-', resource_type: '-', start_date: '-', status: '-', subscriber_account_id: '-', tenant_id: '-', term_price: '-', variable_cap: '-'}
    system.data_quality_results:
      rows: 601
      whole: a2207200ac
      values: {address_offset: cc741e18d0, address_shard: 1963951d31, checked_at: edb9d58011, connector_id: 905a57e71c, entity: 859656f792, failed_rules: d4cefe6199,
        ingestion_run_id: 5eb636794a, is_valid: 4916ef17ee, source_key: ff8dd23735, tenant_id: 3deabf20a9, warnings: 9328a56d14}
    system.dead_letters:
      rows: 5
      whole: 37bef36491
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 039baf4cbc, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 9f4e25fc84,
        location: 1b81345325, pack: fb3b07f3e1, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 478579aed6, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: f0d642fef6}
    system.runs:
      rows: 2
      whole: 470cb4ec7a
      values: {accepted: 89fe1563ed, bytes: 1fc8c9c89d, commits: c553228271, connector: 5e756334b3, connector_id: fc29fa74df, deleted: f20446c7ed,
        ended_at: 51c1bcab23, entity: f4f764c2c4, error: 491c90f2dc, exact: 8e78f46a14, flagged: b60239929e, inserted: faf4c693a4, mode: 7d444cafea,
        read: 404e5419ef, rejected: aafbb8ed41, replay_of: 491c90f2dc, run_id: 441eeae0c4, stale: 4ae8e3d8d0, started_at: 4bf8b7d85a, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: dc32474978, unmapped: 758008efb9, updated: 63d5300e69, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: b2804f23d5}
  connector:
    bucket:
      id: 01a2d02c-071a-71b9-b9cb-9a06fc07587b
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2d02c-06d3-7256-be9b-03523894f16d
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2d02c-07a5-75d5-a74e-c07df9c7638c, pack: null}
    silver.customer_override: {id: 01a2d02c-0181-72e5-b091-07d8561be79a, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.customer_override__changes: {id: 01a2d02c-0181-72e5-b091-07d7d184b654, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_entitlement: {id: 01a2d02c-017f-74ee-80d4-c394029c7cee, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_entitlement__changes: {id: 01a2d02c-017f-74ee-80d4-c393c94ad5ed, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_invoice: {id: 01a2d02c-0180-7119-b9f3-8c7b44f09a0a, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_invoice__changes: {id: 01a2d02c-0180-7119-b9f3-8c7af250f04f, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_offer: {id: 01a2d02c-017e-77c3-9305-0dfcc5642543, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_offer__changes: {id: 01a2d02c-017e-77c3-9305-0dfb286d4c6c, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_product: {id: 01a2d02c-017d-703d-87e4-7853e6ea7c18, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_product__changes: {id: 01a2d02c-017d-703d-87e4-7852b1dad594, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_public_offer: {id: 01a2d02c-017e-77c3-9305-0dfee19c190b, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.marketplace_public_offer__changes: {id: 01a2d02c-017e-77c3-9305-0dfda352ae9a, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.meter_usage: {id: 01a2d02c-0180-7119-b9f3-8c79e9603d04, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.meter_usage__changes: {id: 01a2d02c-0180-7119-b9f3-8c7804f63cb8, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.mrr_override: {id: 01a2d02c-0180-7119-b9f3-8c7d8dcc361c, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.mrr_override__changes: {id: 01a2d02c-0180-7119-b9f3-8c7c170a8fa7, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_association: {id: 01a2d02c-017d-703d-87e4-7851d8ce740b, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_association__changes: {id: 01a2d02c-017d-703d-87e4-7850189411d5, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_aws_opportunity: {id: 01a2d02c-017a-7131-bad6-a7889fb0221e, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_aws_opportunity__changes: {id: 01a2d02c-017a-7131-bad6-a787e61102a1, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_engagement: {id: 01a2d02c-017b-73c4-b604-2b683e732725, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_engagement__changes: {id: 01a2d02c-017b-73c4-b604-2b675ba3a35b, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_invitation: {id: 01a2d02c-017d-703d-87e4-784f2ac0e05e, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_invitation__changes: {id: 01a2d02c-017d-703d-87e4-784e8b3205bb, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_lead: {id: 01a2d02c-017b-73c4-b604-2b666fbdd6de, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_lead__changes: {id: 01a2d02c-017b-73c4-b604-2b65a08e9de1, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_opportunity: {id: 01a2d02c-017a-7131-bad6-a786ac398f66, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_opportunity__changes: {id: 01a2d02c-0179-731b-ae49-519ebef44f07, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_solution: {id: 01a2d02c-017b-73c4-b604-2b64c5d9cbd1, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.partner_central_solution__changes: {id: 01a2d02c-017b-73c4-b604-2b63895cda71, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.subscription: {id: 01a2d02c-017e-77c3-9305-0e009497668d, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    silver.subscription__changes: {id: 01a2d02c-017e-77c3-9305-0dff426127a0, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    gold.compliance_mart: {id: 01a2d02c-4999-74d3-8976-e69431a8625e, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    gold.pipeline_mart: {id: 01a2d02c-19f8-7168-a78e-5461a6403eb8, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    gold.review_changes: {id: 01a2d02c-4858-752e-9198-a8d576891c5f, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    gold.stage_visits: {id: 01a2d02c-1674-70e2-aed5-e9708c2a06cd, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    gold.wins: {id: 01a2d02d-1019-7329-8c4f-1a4a9b2397e4, pack: 89e9cc4d7d65bda33eec0bcf7f02aae20c42017399927ef26106452b72e4ae60}
    platinum.customer_clusters: {id: 01a2d02d-0a21-741d-8615-e813ef3e71d9, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    platinum.edges: {id: 01a2d02c-27b1-749f-8f98-a7cf6ec71a84, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    platinum.nodes: {id: 01a2d02c-219a-7634-b1e1-938c0c09ecd9, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    platinum.opportunity_text: {id: 01a2d02c-17dd-7782-902a-f9f3aa16355b, pack: 7f3572ab42df375a600a63df1d727e11bf2043af5c0a9cc0dfb5d49d45c8dd29}
    system.data_quality_results: {id: 01a2d02b-fdc2-75a3-8680-1abf5c3f5c65, pack: null}
    system.dead_letters: {id: 01a2d02b-fdc2-75a3-8680-1ac0c0d8e3d6, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: fb1f44c5a0
      values: {_connector_id: '0233340676', _event_time: 3b903517c2, _ingested_at: 2d24664a49, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: f545a77c87, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 1d91d616da
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 42b8e78864, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 0e9fbec63e,
        _key_scope: 5ee410cef6, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 0ae2ff904d, _run_id: 1099fc285e, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 5e991e6246
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: fec069886e,
        _changed_at: 9228b7f551, _commit_seq: 934e5e8f22, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 28ea54b4ce, _key_scope: e063cbc616,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 1e7f732b00, _run_id: 747f00b90e, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 653fdc44d9
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: 2d24664a49, connector_id: '0233340676', entity: 3673211a8d,
        failed_rules: bbb5511cb7, ingestion_run_id: f545a77c87, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 94f33fefa8, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 8e515cf6f1
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: e5c8e25b3e, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 43af969370,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: e20f1f3096, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: e9baba6a98}
    system.runs:
      rows: 1
      whole: 425c79b08b
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: e5c8e25b3e, deleted: 5feceb66ff,
        ended_at: 28395574eb, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 8c7d457089, stale: 5feceb66ff, started_at: c0e8c2e38d, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2d02e-0be1-705b-80ea-bafa69d2dcce
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:39447/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2d02e-0c23-7720-b743-76d3d7dbe9bb, pack: null}
    silver.deal: {id: 01a2d02e-0ba5-7721-9fb2-545c53bf6812, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2d02e-0ba5-7721-9fb2-545bf7c004e9, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2d02b-fe53-732a-976b-98d1468db797, pack: null}
    system.dead_letters: {id: 01a2d02b-fe53-732a-976b-98d2132408e8, pack: null}
initech:
  tables:
    bronze.files_members:
      rows: 1100
      whole: c67924c816
      values: {_connector_id: e3e908e867, _event_time: 839081c442, _ingested_at: 8b974a0dec, _location: '4218492463', _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: 07cf7ffee5, _shard: 81a9b59338, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 985d08a596
      values: {_connector_id: 25f22db916, _event_time: b3f4f05a0d, _ingested_at: 9f55d6de86, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: b07bdb99de, _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 3393d33bda
      values: {_connector_id: ffda06c108, _event_time: 643f5cc3b0, _ingested_at: f6cfb36eb0, _location: '2007565432', _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 2b9c03c2ae, _shard: 886a50383e, _source_key: c6b4febb5c, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: a293a5e738
      values: {_connector_id: 430b15a089, _event_time: 74234e98af, _ingested_at: 7c2811f00a, _location: cd6ec3198f, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: d5eda141ac, _shard: 7902699be4, _source_key: aebce17ca3, _source_version: 74234e98af,
        payload: 8c563d11ee}
    bronze.files_stock:
      rows: 6
      whole: fc312ad4c1
      values: {_connector_id: cbb433be0e, _event_time: a70255528d, _ingested_at: 8c927a8113, _location: de6e726deb, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: ea32221fb4, _shard: 8573013ca8, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: db2295226a
      values: {_connector_id: 7b66823464, _event_time: 491c90f2dc, _ingested_at: 79e5b26de9, _location: 1a1c16b546, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 5d265a801c, _shard: b48532d4b7, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    gold.first_shifts:
      rows: 1
      whole: c76e0a5715
      values: {added: 76ba62a96e, id: 6b86b273ff}
    platinum.note_text:
      rows: 20
      whole: 6d1f593771
      values: {_key_scope: 1574f6a139, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 709cefe2f4
      values: {_address_offset: 906f1e71d8, _address_shard: 30aaa547cc, _commit_seq: eb0de6356b, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: bf67301131,
        _key_scope: 39a8b62822, _origin: be532bb3b3, _pack: 0670acea60, _partition_at: bf67301131, _run_id: bcf8c8fbd5, _source_key: 45585016da,
        _version: eb0de6356b, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 03e1f8f43a
      values: {_address_offset: 9e0056cdbe, _address_shard: 423fa5717d, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: ebafabf1eb,
        _changed_at: e1f64d0113, _commit_seq: 87dbb0e6a4, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: a838e3d07b, _key_scope: 1523505da4,
        _origin: b546f3dfd3, _pack: f6bfc82c10, _partition_at: 357f32d640, _run_id: c747c40e92, _source_key: 15a1428000, _version: 87dbb0e6a4,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: b9c5bb4597
      values: {_address_offset: a5803a9b3e, _address_shard: 8d2d780976, _commit_seq: 5f9c9962ee, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: eb801b6f7a,
        _key_scope: 7e9d078860, _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: eb801b6f7a, _run_id: 14396fbf28, _source_key: abc82d04d7,
        _version: 5f9c9962ee, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 2d7c21d752
      values: {_address_offset: a5803a9b3e, _address_shard: 8d2d780976, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 5f9c9962ee,
        _changed_at: 488176f9b0, _commit_seq: 5f9c9962ee, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: eb801b6f7a, _key_scope: 7e9d078860,
        _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: eb801b6f7a, _run_id: 14396fbf28, _source_key: abc82d04d7, _version: 5f9c9962ee,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 7b9c6dbc52
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: d0d4e8ecd1, _extra: c997f61393, _flags: c997f61393, _ingested_at: 023ed14e0b,
        _key_scope: 1574f6a139, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 76ae382964, _run_id: 197cee0e2e, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: af948f8278
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: ca980a07ba,
        _changed_at: 8d8e2ec912, _commit_seq: fb3c9c2200, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: ccf13d2edb, _key_scope: 5781e4e759,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 7d23c3cdcb, _run_id: '7565033447', _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 62a0b9d3ff
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: f6cfb36eb0,
        _key_scope: ffda06c108, _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: f6cfb36eb0, _run_id: 2b9c03c2ae, _source_key: c6b4febb5c,
        _version: 6e5cfb8e0f, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: 5e3c0b9e8d
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: 6e5cfb8e0f,
        _changed_at: 4d3908fa14, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: f6cfb36eb0, _key_scope: ffda06c108,
        _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: f6cfb36eb0, _run_id: 2b9c03c2ae, _source_key: c6b4febb5c, _version: 6e5cfb8e0f,
        x: b473985a52}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 353aca82ac
      values: {_address_offset: 5feceb66ff, _address_shard: 7902699be4, _commit_seq: 6b51d431df, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 7c2811f00a,
        _key_scope: 430b15a089, _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 7c2811f00a, _run_id: d5eda141ac, _source_key: aebce17ca3,
        _version: 6b51d431df, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: a453f02e3d, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 92f5cfcdb4
      values: {_address_offset: 5feceb66ff, _address_shard: 7902699be4, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 6b51d431df,
        _changed_at: c97e8f3bb4, _commit_seq: 6b51d431df, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 7c2811f00a, _key_scope: 430b15a089,
        _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 7c2811f00a, _run_id: d5eda141ac, _source_key: aebce17ca3, _version: 6b51d431df,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: a453f02e3d, starts: dcfa8e4a96}
    silver.продажи:
      rows: 2
      whole: 18311f5dbc
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 79e5b26de9,
        _key_scope: 7b66823464, _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 79e5b26de9, _run_id: 5d265a801c, _source_key: ecb3821bdd,
        _version: 3d2a2dc5d3, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 28d6f86f96
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3d2a2dc5d3,
        _changed_at: 8e2f2817df, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 79e5b26de9, _key_scope: 7b66823464,
        _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 79e5b26de9, _run_id: 5d265a801c, _source_key: ecb3821bdd, _version: 3d2a2dc5d3,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1132
      whole: ec5d965f3e
      values: {address_offset: 9ef3e194d6, address_shard: 47a78bce78, checked_at: cf873ca9b3, connector_id: cd4496c33c, entity: cd973a6f33, failed_rules: 45963cc60e,
        ingestion_run_id: 61d2afc383, is_valid: 59c92d9c45, source_key: 8bd0bdc5d1, tenant_id: 197a34a24e, warnings: 39348c9b78}
    system.dead_letters:
      rows: 1
      whole: de057d7b1e
      values: {address_offset: 4b227777d4, address_shard: e7f6c01177, connector_id: 0b6359177e, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: 871a0f179e,
        location: b7070a6e11, pack: bd2832f823, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 97535ac2ab, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 9da7322c90}
    system.runs:
      rows: 9
      whole: d3167eb4e4
      values: {accepted: 20e813cabd, bytes: abedc248f9, commits: 1204327bb2, connector: ed2e0e36c8, connector_id: 39c302781e, deleted: 1cf0711c7a,
        ended_at: ea6849c226, entity: 071ec19388, error: 5b35731dcd, exact: b0c83bf55c, flagged: 1cf0711c7a, inserted: 04248efcf6, mode: b6314b62e8,
        read: 0c4b52f63b, rejected: f444edc2d7, replay_of: 5b35731dcd, run_id: e0ed9a02af, stale: 1cf0711c7a, started_at: 74e03a63df, status: ad826d3c52,
        trigger: 5b203d8380, unchanged: 1cf0711c7a, unmapped: 1cf0711c7a, updated: 5f5d7cdf15, waits_for: 5b35731dcd, waits_since: 5b35731dcd,
        warned: 1cf0711c7a}
  connector:
    inventory:
      id: 01a2d02e-2cea-7476-b3d2-74abc36c4cf6
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2d02e-5251-72e5-a918-724c396a60d8
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2d02e-182e-7140-a154-157060c01542
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2d02e-2974-70ba-ae28-f8009fd538e0
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    seed_staging_shifts_ecc50ade:
      id: 01a2d02e-3c3a-7259-a12d-c0ac903f55a4
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    продажи:
      id: 01a2d02e-2aed-722b-9519-07c56d2e71fa
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_members: {id: 01a2d02e-52a0-76e5-90db-1ce360fac62f, pack: null}
    bronze.files_notes: {id: 01a2d02e-186c-7384-9e8b-a9817ae3af70, pack: null}
    bronze.files_probes: {id: 01a2d02e-29a8-765f-a728-61d90e40b7a0, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2d02e-3c69-747a-81f0-81a71622daa2, pack: null}
    bronze.files_stock: {id: 01a2d02e-2d8e-7348-8a0a-cde6f489101d, pack: null}
    bronze.files_продажи: {id: 01a2d02e-2b68-7079-8ebb-7f19516cce51, pack: null}
    silver.inventory: {id: 01a2d02e-2d43-758d-aa5a-d07d5678389e, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.inventory__changes: {id: 01a2d02e-2d43-758d-aa5a-d07c35a3e202, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.members: {id: 01a2d02e-5273-722f-a955-16a8091c81d0, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.members__changes: {id: 01a2d02e-5273-722f-a955-16a71f40a02f, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.note: {id: 01a2d02e-1715-75d5-947a-52511fa2b873, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2d02e-1715-75d5-947a-5250eb0a45a6, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2d02e-298e-761d-908f-970f97aaab70, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.probes__changes: {id: 01a2d02e-298e-761d-908f-970e057912c6, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2d02e-3c46-7756-ba97-31243344a34a, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2d02e-3c46-7756-ba97-312303184c9e, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.продажи: {id: 01a2d02e-2b27-74ee-882a-66c2a8403010, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    silver.продажи__changes: {id: 01a2d02e-2b27-74ee-882a-66c1cc77c3f8, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    gold.first_shifts: {id: 01a2d02e-3dd4-727e-bc81-fe01d39d60fc, pack: b6f70b9496ca12a0558904b353159f91041b5da39c96bf875ba36bed19b04790}
    gold.staging__shifts: {id: 01a2d02e-3d44-756a-ab84-bd336c2e92a5, pack: 9a074d28f23f558e3885029e71497b0c4e3600f65a064d5452028fc01e52946e}
    platinum.note_text: {id: 01a2d02e-1dba-7239-ac10-3c6d8271c82f, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2d02e-2177-77f1-87c1-6fa7f32f3713, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2d02e-1622-7194-a5dc-b6a6446b0171, pack: null}
    system.dead_letters: {id: 01a2d02e-1622-7194-a5dc-b6a71841c2e2, pack: null}
