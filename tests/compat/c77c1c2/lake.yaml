acme:
  tables:
    bronze.files_opportunity:
      rows: 601
      whole: 6d547498b7
      values: {_connector_id: 6e4d4169e6, _event_time: b0e05b8a10, _ingested_at: cace6ded01, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: ba1bbc9cc9, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.pipeline_mart:
      rows: 450
      whole: 4eba71a01d
      values: {_built_at: a928cd29df, _snapshot: 2d48d423a5, as_of_date: 012d2a1f67, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 31690a66b7
      values: {_built_at: 3d431c4b01, _snapshot: 87627d4004, as_of_date: 6c5a1e68d0, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 8cae695703
      values: {_built_at: 07597cf215, _snapshot: 848f64e5e1, as_of_date: 30bfde21db, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: a4c13283ec
      values: {_built_at: a6540d311d, _snapshot: 49d180ecf5, as_of_date: 7bf6d2e4c9, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: 2a3d50c19c
      values: {_built_at: 08040fdf05, _snapshot: ea5f047b54, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 7aad7dc556
      values: {_built_at: 5938b2e448, _snapshot: 2f634212a4, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 18c88f1384
      values: {_built_at: e3464353fd, _snapshot: 8a4bdb71d2, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 6570c4af6d
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: e2fbecdc99, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 351f45415c,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 4163ff7d1a, _partition_at: 9691c6673d, _run_id: a1bdccac73, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: 5c96ea2823, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: 4e8ed0920a, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 2cca73cdde
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: 3664a12e67,
        _changed_at: f2bc5486a2, _commit_seq: fb1c882c3f, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 6a2b88b9c8, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: b4e84397a0, _partition_at: 4f6c904437, _run_id: c7ce789be3, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: 96b3c13ec4, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 80fe5a38db, total_contract_value: c74478a277,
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
      whole: d89c2b67a3
      values: {address_offset: cc741e18d0, address_shard: 1963951d31, checked_at: cace6ded01, connector_id: 6e4d4169e6, entity: 859656f792, failed_rules: d4cefe6199,
        ingestion_run_id: ba1bbc9cc9, is_valid: 4916ef17ee, source_key: ff8dd23735, tenant_id: ff8f664e6c, warnings: 9328a56d14}
    system.dead_letters:
      rows: 5
      whole: 6f642ba1b7
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 75d297d5bd, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 4fb2ffd9d3,
        location: 1b81345325, pack: c2499b3882, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 313793d5ae, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: d4df4cdd4b}
    system.runs:
      rows: 2
      whole: bed6f79823
      values: {accepted: 89fe1563ed, bytes: 1fc8c9c89d, commits: c553228271, connector: 5e756334b3, connector_id: f77de1d204, deleted: f20446c7ed,
        ended_at: 43e52a58f9, entity: f4f764c2c4, error: 491c90f2dc, exact: 8e78f46a14, flagged: b60239929e, inserted: faf4c693a4, mode: 7d444cafea,
        read: 404e5419ef, rejected: aafbb8ed41, replay_of: 491c90f2dc, run_id: dee78abdf6, stale: 4ae8e3d8d0, started_at: 8baeb6a730, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: dc32474978, unmapped: 758008efb9, updated: 63d5300e69, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: b2804f23d5}
  connector:
    bucket:
      id: 01a2ca70-27ce-71a9-9b2b-8d2374338d0c
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2ca70-2763-75d6-bf21-d426795896d0
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2ca70-2961-717b-926f-a528474d0031, pack: null}
    silver.customer_override: {id: 01a2ca70-1e4b-7182-8f82-99f1b5c64546, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.customer_override__changes: {id: 01a2ca70-1e4b-7182-8f82-99f0b7447cc8, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_entitlement: {id: 01a2ca70-1e48-7247-808c-391751a6333b, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_entitlement__changes: {id: 01a2ca70-1e48-7247-808c-39161fd5e702, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_invoice: {id: 01a2ca70-1e49-7381-819b-fb37bc22c428, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_invoice__changes: {id: 01a2ca70-1e49-7381-819b-fb36d5c81b44, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_offer: {id: 01a2ca70-1e45-709a-851e-5f4dce3f5972, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_offer__changes: {id: 01a2ca70-1e45-709a-851e-5f4cc7505b00, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_product: {id: 01a2ca70-1e44-740c-ad62-e6f82adb727f, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_product__changes: {id: 01a2ca70-1e44-740c-ad62-e6f715b63d20, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_public_offer: {id: 01a2ca70-1e46-7259-8790-0edfa689a333, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.marketplace_public_offer__changes: {id: 01a2ca70-1e46-7259-8790-0ede101fd005, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.meter_usage: {id: 01a2ca70-1e48-7247-808c-39195f9671a6, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.meter_usage__changes: {id: 01a2ca70-1e48-7247-808c-3918d66b5ece, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.mrr_override: {id: 01a2ca70-1e4a-7371-af9b-39331402d415, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.mrr_override__changes: {id: 01a2ca70-1e4a-7371-af9b-3932f4ea12d7, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_association: {id: 01a2ca70-1e44-740c-ad62-e6f6ead2b431, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_association__changes: {id: 01a2ca70-1e44-740c-ad62-e6f5953e5c66, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_aws_opportunity: {id: 01a2ca70-1e2a-70da-96e9-c54207272e14, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_aws_opportunity__changes: {id: 01a2ca70-1e2a-70da-96e9-c541a017723a, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_engagement: {id: 01a2ca70-1e37-7730-9006-ccfa47775e7c, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_engagement__changes: {id: 01a2ca70-1e37-7730-9006-ccf9c66d8337, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_invitation: {id: 01a2ca70-1e3e-757b-aed8-aa3d706048f3, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_invitation__changes: {id: 01a2ca70-1e3e-757b-aed8-aa3c02fcc425, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_lead: {id: 01a2ca70-1e36-746a-8b35-960f8b2551f9, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_lead__changes: {id: 01a2ca70-1e35-7164-b7a8-666cb9c38e5b, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_opportunity: {id: 01a2ca70-1e29-7481-a253-38acf064216a, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_opportunity__changes: {id: 01a2ca70-1e27-7690-a066-1abf46e1e87a, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_solution: {id: 01a2ca70-1e34-7125-8f33-254fb46e2923, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.partner_central_solution__changes: {id: 01a2ca70-1e2b-72e0-a20d-21cc2b79507f, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.subscription: {id: 01a2ca70-1e47-7730-8d54-3de0f670634a, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    silver.subscription__changes: {id: 01a2ca70-1e46-7259-8790-0ee0b5d0726d, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    gold.compliance_mart: {id: 01a2ca70-7b35-717c-bf14-f9c28da86903, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    gold.pipeline_mart: {id: 01a2ca70-59c4-761f-b578-f377547d9ee3, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    gold.review_changes: {id: 01a2ca70-75b8-7392-9986-60f3ddbb3bbb, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    gold.stage_visits: {id: 01a2ca70-53a1-7378-a535-3b32cc4c9994, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    gold.wins: {id: 01a2ca71-3d96-763a-b492-dd9f336a0473, pack: 77544a990ec407d25cefa97f2380736f8a5f8c789cc4d25db7a01d880e555eca}
    platinum.customer_clusters: {id: 01a2ca71-3a6c-737a-9ace-403f7f003dd5, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    platinum.edges: {id: 01a2ca70-6bd4-7243-a3a0-50f1d4ca5c38, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    platinum.nodes: {id: 01a2ca70-6285-74ef-9d88-c00c4030cc23, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    platinum.opportunity_text: {id: 01a2ca70-5024-749a-9d53-8ca90d4ae534, pack: c1997c08958fcda3cbf83389f6d0fbdd58a32e4e4904bc2a59fe308ecdf38e81}
    system.data_quality_results: {id: 01a2ca70-12a4-707b-8383-c1e0cad98d8b, pack: null}
    system.dead_letters: {id: 01a2ca70-12a5-73d5-b486-3fa12b2073e7, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 71d50441fa
      values: {_connector_id: c25b2e497f, _event_time: 3b903517c2, _ingested_at: a16bf8cdc0, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: ecbb01f38b, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: a4a2bdf240
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 42b8e78864, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 7ab4c29ccb,
        _key_scope: 41c3d81b13, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 2d8b8c62f2, _run_id: d45f580457, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 3f07fab66b
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: fec069886e,
        _changed_at: 033a196bd8, _commit_seq: 934e5e8f22, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 993ee9affd, _key_scope: 8be704252b,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: e638f12215, _run_id: 06de98b60d, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 873161689a
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: a16bf8cdc0, connector_id: c25b2e497f, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: ecbb01f38b, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 0422b2241c, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: d099aba527
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: 3b51fc68be, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: f9b35cd791,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: f84e6748f7, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 5d06499b30}
    system.runs:
      rows: 1
      whole: 7ed80d64c2
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 3b51fc68be, deleted: 5feceb66ff,
        ended_at: 8501b847b2, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: b9b7bb8b74, stale: 5feceb66ff, started_at: 9d8f7c0781, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2ca72-5a45-7229-972b-405ecc0e424f
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:37085/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2ca72-5b7c-7383-9f2f-69fcbc0941d7, pack: null}
    silver.deal: {id: 01a2ca72-583a-728c-92ea-8f44dbfa771c, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2ca72-583a-728c-92ea-8f4361c0f672, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2ca70-14a8-7648-bda1-bcc869f1b5b0, pack: null}
    system.dead_letters: {id: 01a2ca70-14a9-707f-9687-93359472e185, pack: null}
initech:
  tables:
    bronze.files_members:
      rows: 1100
      whole: dfca7f907e
      values: {_connector_id: b4b54230d7, _event_time: 839081c442, _ingested_at: 4b2fb96aee, _location: 6ce1dc5226, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: 89b0910c03, _shard: 81a9b59338, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: e519b0c72e
      values: {_connector_id: 0bfcbd346e, _event_time: b3f4f05a0d, _ingested_at: c319687f13, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: f7988fd935, _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 7dc81dd99b
      values: {_connector_id: 2d6ae0462d, _event_time: 643f5cc3b0, _ingested_at: d570884251, _location: e67b59d200, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 7263645d68, _shard: 886a50383e, _source_key: 0fd5a1d7ed, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 0bb8abf038
      values: {_connector_id: ad3d6660ed, _event_time: 74234e98af, _ingested_at: 8502fadd1c, _location: ba6e8d3332, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: aa7ddaac45, _shard: 7902699be4, _source_key: 7a4a72c00c, _source_version: 74234e98af,
        payload: e7f7ce9c91}
    bronze.files_stock:
      rows: 6
      whole: 3b054fa067
      values: {_connector_id: 7d0ae233ff, _event_time: a70255528d, _ingested_at: 5dd8c72d47, _location: 009fe39099, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 0ba21a5a2c, _shard: 8573013ca8, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: dd596158ba
      values: {_connector_id: 847ec179f4, _event_time: 491c90f2dc, _ingested_at: 2950f66c7c, _location: c3b615487b, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: f1aa4fb7be, _shard: b48532d4b7, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    gold.first_shifts:
      rows: 1
      whole: c76e0a5715
      values: {added: 76ba62a96e, id: 6b86b273ff}
    platinum.note_text:
      rows: 20
      whole: 69d3a76a76
      values: {_key_scope: d180e643a4, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 402c31cb05
      values: {_address_offset: 906f1e71d8, _address_shard: 30aaa547cc, _commit_seq: eb0de6356b, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 6329425ba0,
        _key_scope: 0ff452cec4, _origin: be532bb3b3, _pack: 0670acea60, _partition_at: 6329425ba0, _run_id: d589eb5fae, _source_key: 45585016da,
        _version: eb0de6356b, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 13342b2403
      values: {_address_offset: 9e0056cdbe, _address_shard: 423fa5717d, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: ebafabf1eb,
        _changed_at: 78991a33aa, _commit_seq: 87dbb0e6a4, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: a6efc03bae, _key_scope: dcfee92a56,
        _origin: b546f3dfd3, _pack: f6bfc82c10, _partition_at: 6ab7dba894, _run_id: 01acc850c0, _source_key: 15a1428000, _version: 87dbb0e6a4,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 5d2f689858
      values: {_address_offset: a5803a9b3e, _address_shard: 8d2d780976, _commit_seq: 5f9c9962ee, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 3de26993e1,
        _key_scope: fe3c3f61fb, _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: 3de26993e1, _run_id: 27b8290cf1, _source_key: abc82d04d7,
        _version: 5f9c9962ee, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 64432e582f
      values: {_address_offset: a5803a9b3e, _address_shard: 8d2d780976, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 5f9c9962ee,
        _changed_at: 30d7ab8b80, _commit_seq: 5f9c9962ee, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 3de26993e1, _key_scope: fe3c3f61fb,
        _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: 3de26993e1, _run_id: 27b8290cf1, _source_key: abc82d04d7, _version: 5f9c9962ee,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 7f473357c7
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: d0d4e8ecd1, _extra: c997f61393, _flags: c997f61393, _ingested_at: 47b8bc51fe,
        _key_scope: d180e643a4, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 12ffa72b65, _run_id: 4025ed1ce4, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: cd9a3d6aa6
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: ca980a07ba,
        _changed_at: eb83838ff1, _commit_seq: fb3c9c2200, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: 8c7ee06916, _key_scope: 5f04cb91db,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: e71076377f, _run_id: 016338c261, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 07cf9fa6c6
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d570884251,
        _key_scope: 2d6ae0462d, _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: d570884251, _run_id: 7263645d68, _source_key: 0fd5a1d7ed,
        _version: 6e5cfb8e0f, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: 92cdf18e00
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: 6e5cfb8e0f,
        _changed_at: 5013fa3ebc, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d570884251, _key_scope: 2d6ae0462d,
        _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: d570884251, _run_id: 7263645d68, _source_key: 0fd5a1d7ed, _version: 6e5cfb8e0f,
        x: b473985a52}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: b9a7fc0505
      values: {_address_offset: 5feceb66ff, _address_shard: 7902699be4, _commit_seq: 6b51d431df, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8502fadd1c,
        _key_scope: ad3d6660ed, _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 8502fadd1c, _run_id: aa7ddaac45, _source_key: 7a4a72c00c,
        _version: 6b51d431df, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: e6d5ef557a, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 9fd0a61448
      values: {_address_offset: 5feceb66ff, _address_shard: 7902699be4, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 6b51d431df,
        _changed_at: 8c946a73b0, _commit_seq: 6b51d431df, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8502fadd1c, _key_scope: ad3d6660ed,
        _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 8502fadd1c, _run_id: aa7ddaac45, _source_key: 7a4a72c00c, _version: 6b51d431df,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: e6d5ef557a, starts: dcfa8e4a96}
    silver.продажи:
      rows: 2
      whole: 8607cd6dc7
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 2950f66c7c,
        _key_scope: 847ec179f4, _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 2950f66c7c, _run_id: f1aa4fb7be, _source_key: 7bca1b25fd,
        _version: 3d2a2dc5d3, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: acbc01bd8d
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3d2a2dc5d3,
        _changed_at: 5f2ab7e8da, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 2950f66c7c, _key_scope: 847ec179f4,
        _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 2950f66c7c, _run_id: f1aa4fb7be, _source_key: 7bca1b25fd, _version: 3d2a2dc5d3,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1132
      whole: add166eeba
      values: {address_offset: 9ef3e194d6, address_shard: 47a78bce78, checked_at: 85fbff25a2, connector_id: 5a0faf1197, entity: cd973a6f33, failed_rules: 45963cc60e,
        ingestion_run_id: 91c366d4e1, is_valid: 59c92d9c45, source_key: fc46c88be5, tenant_id: 25cc19fe24, warnings: 39348c9b78}
    system.dead_letters:
      rows: 1
      whole: 4de9b06c53
      values: {address_offset: 4b227777d4, address_shard: e7f6c01177, connector_id: d305fe92da, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: 6bda6a63c8,
        location: dccbe77e83, pack: bd2832f823, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: da646f6a9f, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 1170b7c6e5}
    system.runs:
      rows: 9
      whole: f7244d898f
      values: {accepted: 20e813cabd, bytes: abedc248f9, commits: 1204327bb2, connector: ed2e0e36c8, connector_id: 6cf0555917, deleted: 1cf0711c7a,
        ended_at: 6e5653ed00, entity: 071ec19388, error: 5b35731dcd, exact: b0c83bf55c, flagged: 1cf0711c7a, inserted: 04248efcf6, mode: b6314b62e8,
        read: 0c4b52f63b, rejected: f444edc2d7, replay_of: 5b35731dcd, run_id: 0b53180ed3, stale: 1cf0711c7a, started_at: 30ce701098, status: ad826d3c52,
        trigger: 5b203d8380, unchanged: 1cf0711c7a, unmapped: 1cf0711c7a, updated: 5f5d7cdf15, waits_for: 5b35731dcd, waits_since: 5b35731dcd,
        warned: 1cf0711c7a}
  connector:
    inventory:
      id: 01a2ca72-9944-7076-8f1b-2c4598b0a9be
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2ca72-e051-70d4-821f-0c6e3e085222
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2ca72-7990-744d-be0f-2e0b19aae97b
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2ca72-8f88-76ed-b1ef-cc5fc23ad3dd
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    seed_staging_shifts_ecc50ade:
      id: 01a2ca72-b5c3-71c9-b889-514c888f5044
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    продажи:
      id: 01a2ca72-9498-77a9-9187-fc9a9535d74e
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_members: {id: 01a2ca72-e118-73da-a2bc-532e5c3a8e92, pack: null}
    bronze.files_notes: {id: 01a2ca72-7a19-7230-89a0-2fc1eee30b08, pack: null}
    bronze.files_probes: {id: 01a2ca72-9093-76ea-89bd-89888d317f00, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2ca72-b6ca-7793-a890-3c393e164191, pack: null}
    bronze.files_stock: {id: 01a2ca72-9a3c-7475-ad13-69db915060bf, pack: null}
    bronze.files_продажи: {id: 01a2ca72-95b4-72ba-888b-741c240ba182, pack: null}
    silver.inventory: {id: 01a2ca72-998e-7761-92d8-bfc4cefaab9a, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.inventory__changes: {id: 01a2ca72-998e-7761-92d8-bfc39f9ef5c6, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.members: {id: 01a2ca72-e097-7666-93bf-8c59ed9b2b78, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.members__changes: {id: 01a2ca72-e097-7666-93bf-8c58336cc3ee, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.note: {id: 01a2ca72-78ce-7365-8807-36ee5b3a3fd5, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2ca72-78ce-7365-8807-36ed3069cecd, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2ca72-9000-7235-857e-8be3e4177b5f, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.probes__changes: {id: 01a2ca72-8fff-75a4-bda4-eb0e00eea415, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2ca72-b606-743f-9fe0-1f064ac503cd, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2ca72-b605-71d3-ae49-23f3e8b5be70, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.продажи: {id: 01a2ca72-94ea-762a-8f7a-e9362735e359, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    silver.продажи__changes: {id: 01a2ca72-94ea-762a-8f7a-e935b8666cdc, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    gold.first_shifts: {id: 01a2ca72-bbb9-7492-b4db-154c70496de3, pack: 78222b9d054c23aace86fb6106fe877534ce190021cd227deda4055378dd8301}
    gold.staging__shifts: {id: 01a2ca72-b9fc-737d-b4bd-ac09c17b734b, pack: 7508d7cfff6a5328ee590d0ef836e442ca1357c6f911de04e9a188da6574072f}
    platinum.note_text: {id: 01a2ca72-7fa0-701f-a9b6-4e26d8c2aa2d, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2ca72-823d-70dd-b605-04f49fa948ee, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2ca72-7646-7497-9fa8-dac884b9d11f, pack: null}
    system.dead_letters: {id: 01a2ca72-7646-7497-9fa8-dac9ec68d174, pack: null}
