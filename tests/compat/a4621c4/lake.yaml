acme:
  tables:
    bronze.files_opportunity:
      rows: 601
      whole: 6fd13fd96f
      values: {_connector_id: 219246bf73, _event_time: b0e05b8a10, _ingested_at: aa0e6c7156, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: e86917a238, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.pipeline_mart:
      rows: 450
      whole: 799594ff40
      values: {_built_at: 0654139b54, _snapshot: 57c4577281, as_of_date: 50266d5506, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: 49124abd2a, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: 8733b75413,
        stage_conversion: 7cdd0d6867, win_rate: 57d2ea5a8a, without_value: 04d7fe0334, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: d2189ff9f1
      values: {_built_at: 4facdc88e4, _snapshot: d2b0c33ae4, as_of_date: 16091dd95e, changed_at: 8c1a966e6a, key_scope: 9e465b4378, pc_opportunity_id: c3aab7a201,
        review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 451
      whole: e0c6c26edc
      values: {_built_at: 65d5a48499, _snapshot: c3538b2689, as_of_date: 2e97fb00e7, close_date: cf429d083b, key_scope: 79723d1369, left_censored: b9cc8bff95,
        left_stage: a9ed8e457a, lifecycle_stage: 3fcd6a3f82, lost: 791b8ca7ce, moved_on: 3938d53edc, open_opportunities: 2c19fc7d75, opportunities: fd6e33ef45,
        partner_solution_id: 749bb59ae7, pc_opportunity_id: 02ff03059e, seconds_in_stage: ba60c7f6ef, seconds_to_win: fee0a03d1d, timed_wins: bdba921bf1,
        value_usd: 8594ff1824, won: bdba921bf1}
    gold.wins__days:
      rows: 1
      whole: cd363f6cb2
      values: {_built_at: 7b68d111c6, _snapshot: 71ee45a3c0, as_of_date: 92d4f18bea, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: e13f6adaf4
      values: {_built_at: 784484fe4f, _snapshot: fd62aef9f0, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 9a8603750e
      values: {_built_at: c9b2003d21, _snapshot: 9453ed431b, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: a8a47a8d41
      values: {_built_at: 315e446658, _snapshot: ce7bb5a503, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 197589dbf6
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: e2fbecdc99, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 848b407f0e,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 403d303209, _partition_at: 9691c6673d, _run_id: 19a3d286a3, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: 581868bf93, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, partner_opportunity_identifier: 7b9509f122,
        partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944,
        primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 88692fc894,
        review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8,
        software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769,
        street_address: 4fc2deb73a, tenant_id: 7e2baa908e, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 01be784aa2
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: 3664a12e67,
        _changed_at: e43c30dea2, _commit_seq: fb1c882c3f, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: c79c846a54, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 98f489fa26, _partition_at: 4f6c904437, _run_id: 5b38ac8c37, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: 40db7eb694, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 91292be95c, total_contract_value: c74478a277,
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
      whole: 62c3c4376d
      values: {address_offset: cc741e18d0, address_shard: 1963951d31, checked_at: aa0e6c7156, connector_id: 219246bf73, entity: 859656f792, failed_rules: d4cefe6199,
        ingestion_run_id: e86917a238, is_valid: 4916ef17ee, source_key: ff8dd23735, tenant_id: 6f9c21d31c, warnings: 9328a56d14}
    system.dead_letters:
      rows: 5
      whole: fb2e0b9758
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 3a2e01b383, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: da6a8a9cf5,
        location: 1b81345325, pack: 11355321eb, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 9dec221bed, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 2f8d508f27}
    system.runs:
      rows: 2
      whole: 0ad3d9463a
      values: {accepted: 89fe1563ed, bytes: 1fc8c9c89d, commits: c553228271, connector: 5e756334b3, connector_id: 2393973fe4, deleted: f20446c7ed,
        ended_at: 5160a7ed9f, entity: f4f764c2c4, error: 491c90f2dc, exact: 8e78f46a14, flagged: b60239929e, inserted: faf4c693a4, mode: 7d444cafea,
        read: 404e5419ef, rejected: aafbb8ed41, replay_of: 491c90f2dc, run_id: e929beb1bf, stale: 4ae8e3d8d0, started_at: 240c4b82ab, status: cfe9bb43a5,
        trigger: 0c1258f111, unchanged: dc32474978, unmapped: 758008efb9, updated: 63d5300e69, waits_for: 491c90f2dc, waits_since: 491c90f2dc,
        warned: b2804f23d5}
  connector:
    bucket:
      id: 01a2bc0e-7afb-73da-b93a-a6cbde816679
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    opportunities:
      id: 01a2bc0e-7a9e-73e3-b1f3-69964ee5984c
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_opportunity: {id: 01a2bc0e-7bbe-7198-96a6-0687cc549484, pack: null}
    silver.marketplace_entitlement: {id: 01a2bc0e-78c2-7420-981f-06e32d65058c, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_entitlement__changes: {id: 01a2bc0e-78c2-7420-981f-06e2cc3a2789, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice: {id: 01a2bc0e-78c3-7785-a5c3-73f9a0e8403b, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_invoice__changes: {id: 01a2bc0e-78c3-7785-a5c3-73f8cff140b3, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer: {id: 01a2bc0e-78bf-7420-8e53-048ba18d3bc7, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_offer__changes: {id: 01a2bc0e-78bf-7420-8e53-048ac526952f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product: {id: 01a2bc0e-78be-7665-84ac-84f327f7bec9, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_product__changes: {id: 01a2bc0e-78be-7665-84ac-84f2a62c177d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer: {id: 01a2bc0e-78c0-70ed-a70e-1f081758bf81, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.marketplace_public_offer__changes: {id: 01a2bc0e-78c0-70ed-a70e-1f07e51a11d0, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage: {id: 01a2bc0e-78c3-7785-a5c3-73f7c3ff4631, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.meter_usage__changes: {id: 01a2bc0e-78c2-7420-981f-06e420336225, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override: {id: 01a2bc0e-78c4-7571-b44c-0cf89585741d, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.mrr_override__changes: {id: 01a2bc0e-78c4-7571-b44c-0cf71c784a3f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association: {id: 01a2bc0e-78b8-767b-bfa2-4ab652f9d334, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_association__changes: {id: 01a2bc0e-78b8-767b-bfa2-4ab563a9d8e1, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity: {id: 01a2bc0e-78b1-76df-918e-2d7efef8ca5e, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_aws_opportunity__changes: {id: 01a2bc0e-78b0-7163-963e-f70943e7b57f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement: {id: 01a2bc0e-78b7-7616-825f-d982a04da1e8, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_engagement__changes: {id: 01a2bc0e-78b6-751d-8aea-bb84d365b25f, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation: {id: 01a2bc0e-78b7-7616-825f-d984689375e8, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_invitation__changes: {id: 01a2bc0e-78b7-7616-825f-d983529e5e14, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead: {id: 01a2bc0e-78b6-751d-8aea-bb83beca560e, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_lead__changes: {id: 01a2bc0e-78b5-77d7-b4f2-66baabceb5f9, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity: {id: 01a2bc0e-78af-75a0-b893-6edbdacf1e52, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_opportunity__changes: {id: 01a2bc0e-78ae-712b-a04c-823f48eb937a, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution: {id: 01a2bc0e-78b4-76e9-ad2c-92a4c1520ddf, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.partner_central_solution__changes: {id: 01a2bc0e-78b4-76e9-ad2c-92a39778031e, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription: {id: 01a2bc0e-78c1-7225-9848-955fba4d44bc, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    silver.subscription__changes: {id: 01a2bc0e-78c0-70ed-a70e-1f09e429b7e4, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.compliance_mart: {id: 01a2bc0e-c13b-70ce-86e0-d5f7fa774a95, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.pipeline_mart: {id: 01a2bc0e-8eae-7453-88aa-50297f36d2f2, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.review_changes: {id: 01a2bc0e-bfa7-71b5-bf7b-303b3a6261bb, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.stage_visits: {id: 01a2bc0e-8c87-74b1-ab81-f05192958c98, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    gold.wins: {id: 01a2bc0f-7723-7311-aa2b-41340df6dff8, pack: 29c1c7024dc39f83ac5147fea51a63095dd9419926a42fe546414eb64270bf28}
    platinum.customer_clusters: {id: 01a2bc0f-758f-7513-b70a-43f2d8c4ede0, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.edges: {id: 01a2bc0e-9d4e-7499-bf1f-43caf363a6cb, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.nodes: {id: 01a2bc0e-9a4e-76e1-a69c-ce133bf35320, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    platinum.opportunity_text: {id: 01a2bc0e-90bf-764a-b0f7-2e76bc2b90ef, pack: 559b320f4c015afad5fcee72d9a9747359fd1bbbed4f0abf4010de931726fc93}
    system.data_quality_results: {id: 01a2bc0e-6f8f-71cb-bf4a-5933b5343057, pack: null}
    system.dead_letters: {id: 01a2bc0e-6f8f-71cb-bf4a-5934f5600ab1, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: ac3c52e503
      values: {_connector_id: 8627e5eae2, _event_time: 3b903517c2, _ingested_at: 336e4256a3, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: 677669f203, _shard: 84035dd06a, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 4317df812f
      values: {_address_offset: de075c38f5, _address_shard: 9a441b91e9, _commit_seq: 42b8e78864, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 599d59671a,
        _key_scope: a3f7ddc3db, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 4cf7d89317, _run_id: ab00a582bd, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: d9df35788c
      values: {_address_offset: f20a92843b, _address_shard: 3b6a046597, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: fec069886e,
        _changed_at: cc53c0829d, _commit_seq: 934e5e8f22, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 4d00d8c345, _key_scope: a64f8ae5dd,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: b535a11849, _run_id: eedaae7a25, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: a13d70f064
      values: {address_offset: 2965d24b80, address_shard: 84035dd06a, checked_at: 336e4256a3, connector_id: 8627e5eae2, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: 677669f203, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: c867f044fe, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 1d6cf86d57
      values: {address_offset: d4735e3a26, address_shard: d4735e3a26, connector_id: 8a33bd8d47, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: aa61cce16b,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: b60e986c21, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 7011847cf2}
    system.runs:
      rows: 1
      whole: 44dfed67cc
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 8a33bd8d47, deleted: 5feceb66ff,
        ended_at: fca6ac1e19, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 566e0b22f9, stale: 5feceb66ff, started_at: 50d366c083, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2bc10-6c12-7152-bde4-8a818200d855
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:40059/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2bc10-6c55-708d-bca4-f8415799e944, pack: null}
    silver.deal: {id: 01a2bc10-6bb4-703e-911d-7d8c15ba8d86, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2bc10-6bb4-703e-911d-7d8b65e582d9, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2bc0e-707a-75c1-8f4f-766af81c04d1, pack: null}
    system.dead_letters: {id: 01a2bc0e-707b-72f7-9379-34ff6c8cf55e, pack: null}
initech:
  tables:
    bronze.files_notes:
      rows: 21
      whole: 9d4543b039
      values: {_connector_id: '1695426481', _event_time: b3f4f05a0d, _ingested_at: 6bd2d75004, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 16f7f584c4, _shard: 08676b75e0, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: dcf3b3ca7e
      values: {_connector_id: e0ed658048, _event_time: 643f5cc3b0, _ingested_at: d91a2ce4b5, _location: d01b675633, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: eaa3353b6c, _shard: 886a50383e, _source_key: d1eafb3b80, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_продажи:
      rows: 2
      whole: 8640fdf38d
      values: {_connector_id: 18181c347d, _event_time: 491c90f2dc, _ingested_at: 5527ca2f69, _location: bee486a46b, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 7aeb21e529, _shard: b48532d4b7, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    platinum.note_text:
      rows: 20
      whole: 8f2e573f50
      values: {_key_scope: ee95919e5c, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.note:
      rows: 20
      whole: 69ac490e9f
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 690bd94176, _commit_seq: d0d4e8ecd1, _extra: c997f61393, _flags: c997f61393, _ingested_at: 6cf89caf94,
        _key_scope: ee95919e5c, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: b0b010d859, _run_id: ebb3135ec6, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 881299a0f0
      values: {_address_offset: '5713241627', _address_shard: 2ff6a33599, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: ca980a07ba,
        _changed_at: 6e6044c978, _commit_seq: fb3c9c2200, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: 4df0b8f462, _key_scope: 078522372d,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 1287c45bb9, _run_id: 988d8fba66, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: fc30ba428a
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d91a2ce4b5,
        _key_scope: e0ed658048, _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: d91a2ce4b5, _run_id: eaa3353b6c, _source_key: d1eafb3b80,
        _version: 6e5cfb8e0f, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: d85c97b152
      values: {_address_offset: c4276dce1d, _address_shard: 886a50383e, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: 6e5cfb8e0f,
        _changed_at: a966ba50ea, _commit_seq: 6e5cfb8e0f, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d91a2ce4b5, _key_scope: e0ed658048,
        _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: d91a2ce4b5, _run_id: eaa3353b6c, _source_key: d1eafb3b80, _version: 6e5cfb8e0f,
        x: b473985a52}
    silver.продажи:
      rows: 2
      whole: 8a948bae6d
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 5527ca2f69,
        _key_scope: 18181c347d, _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 5527ca2f69, _run_id: 7aeb21e529, _source_key: 307093f92a,
        _version: 3d2a2dc5d3, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 923c493da7
      values: {_address_offset: 1e9987e996, _address_shard: b48532d4b7, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3d2a2dc5d3,
        _changed_at: 864e787203, _commit_seq: 3d2a2dc5d3, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 5527ca2f69, _key_scope: 18181c347d,
        _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 5527ca2f69, _run_id: 7aeb21e529, _source_key: 307093f92a, _version: 3d2a2dc5d3,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 26
      whole: f90bc272cc
      values: {address_offset: 2c71b29cda, address_shard: a8abf39b70, checked_at: 79dc461a3d, connector_id: '1115374274', entity: c362b3360f,
        failed_rules: 05a91ad105, ingestion_run_id: 1083f80190, is_valid: 3e480340e5, source_key: 8609bf8233, tenant_id: 8c424352c5, warnings: 05a91ad105}
    system.dead_letters:
      rows: 0
      whole: '-'
      values: {address_offset: '-', address_shard: '-', connector_id: '-', detail: '-', entity: '-', ingestion_run_id: '-', location: '-', pack: '-',
        payload: '-', payload_bytes: '-', payload_sha256: '-', reason: '-', rejected_at: '-', rule: '-', source_key: '-', tenant_id: '-'}
    system.runs:
      rows: 4
      whole: c76fc87ded
      values: {accepted: 7082c76c4d, bytes: 7eb86ef973, commits: 149051825a, connector: '8904576061', connector_id: 6f514ba4e0, deleted: 5b7d99b348,
        ended_at: 7e0427e68c, entity: '8904576061', error: ac8299c6aa, exact: 01b395c655, flagged: 5b7d99b348, inserted: 0c133bca39, mode: f4a9af010c,
        read: 7082c76c4d, rejected: 5b7d99b348, replay_of: ac8299c6aa, run_id: 2974f12617, stale: 5b7d99b348, started_at: d6d5791dae, status: 984fb8556c,
        trigger: 7c10f6dd79, unchanged: 5b7d99b348, unmapped: 5b7d99b348, updated: 276c9e0dfc, waits_for: ac8299c6aa, waits_since: ac8299c6aa,
        warned: 5b7d99b348}
  connector:
    notes:
      id: 01a2bc10-78d4-730f-b049-bddbf1de17fd
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2bc10-8b80-7546-9992-99af599e4727
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    продажи:
      id: 01a2bc10-8dda-76d2-a49c-fd9289cd7d92
      kind: files
      config_json: {header: auto, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_notes: {id: 01a2bc10-7916-770e-a431-afcba667feb5, pack: null}
    bronze.files_probes: {id: 01a2bc10-8bc0-77ae-a26d-ff5c71e32c7e, pack: null}
    bronze.files_продажи: {id: 01a2bc10-8e26-704b-b1d7-0d9c6919e4f1, pack: null}
    silver.note: {id: 01a2bc10-7889-7774-b550-b1b663b6016b, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2bc10-7889-7774-b550-b1b5f1de4b4a, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2bc10-8b44-774f-9801-a5c8cb40b7ef, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.probes__changes: {id: 01a2bc10-8b43-7579-b5ee-83dd09c1c213, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.продажи: {id: 01a2bc10-8d90-77a9-9e70-363bc9089ee9, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    silver.продажи__changes: {id: 01a2bc10-8d90-77a9-9e70-363afe2bbda4, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    platinum.note_text: {id: 01a2bc10-7e70-74a0-984e-f9756c351951, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2bc10-814e-7244-853b-2d72233c9a1b, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2bc10-77b5-7526-b83d-e6a9de778bd4, pack: null}
    system.dead_letters: {id: 01a2bc10-77b6-745e-acbd-a747ed486c7c, pack: null}
