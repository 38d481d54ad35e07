acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: 0af0fa9af1
      values: {_connector_id: bc93f10755, _event_time: 74234e98af, _ingested_at: e1af8e40a5, _location: 4b8a0a7bcf, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: dd75e0f237, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: f8b815a475
      values: {_connector_id: bad0b6b5be, _event_time: b0e05b8a10, _ingested_at: 53d3e397e5, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: ebd53ebbe5, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: 4f2921a425
      values: {_built_at: 7e3225ab89, _snapshot: f6e0a1e2ac, as_of_date: 49a797306c, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: 919cecee6e
      values: {_built_at: cbdfc6050d, _snapshot: b4582bda79, as_of_date: 6e339079c6, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 6abfd0aa26
      values: {_built_at: e270fc026d, _snapshot: d7575fa2d2, as_of_date: b22bdfcf63, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 5fc7176525
      values: {_built_at: fb84a47ec5, _snapshot: 1e02589957, as_of_date: 604e0ade8b, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: 7cb5a6a9de
      values: {_built_at: 1cd91a2658, _snapshot: 3346f2bbf6, as_of_date: 49a797306c, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: f8ec2c40f8
      values: {_built_at: 2dfcedd241, _snapshot: bc0b33ea82, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 5293d3baa6
      values: {_built_at: 5072b43be0, _snapshot: eddf4c20a3, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: d1c7c48eff
      values: {_built_at: b6d8cb9e5a, _snapshot: 2ddfac3c80, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
    silver.daily_usage:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _commit_seq: '-', _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-',
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', agreement_id: '-', charge_item: '-', correlation_id: '-',
        currency: '-', deleted_at: '-', dimension: '-', end_user_account: '-', estimated_revenue: '-', id: '-', offer_id: '-', payer_account: '-',
        product_entity_id: '-', quantity: '-', rate: '-', region: '-', revision_from: '-', tenant_id: '-', unit: '-', usage_time: '-'}
    silver.daily_usage__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', agreement_id: '-', charge_item: '-', correlation_id: '-', currency: '-', deleted_at: '-', dimension: '-', end_user_account: '-',
        estimated_revenue: '-', id: '-', offer_id: '-', payer_account: '-', product_entity_id: '-', quantity: '-', rate: '-', region: '-', revision_from: '-',
        tenant_id: '-', unit: '-', usage_time: '-'}
    silver.daily_usage_revision:
      rows: 1
      whole: 612abdbccf
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: e1af8e40a5,
        _key_scope: bc93f10755, _origin: 073171f7f5, _pack: 428212b278, _partition_at: e1af8e40a5, _run_id: dd75e0f237, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: 048244635e
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: 33a9b04c73, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: e1af8e40a5, _key_scope: bc93f10755,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: e1af8e40a5, _run_id: dd75e0f237, _source_key: '7986405995', _version: d4735e3a26,
        id: '7986405995', note: c0a7f2fb3e}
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
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', buyer_accounts: '-', currency: '-', expires_at: '-', id: '-',
        instalment_amounts: '-', last_modified_at: '-', name: '-', offer_id: '-', payload_json: '-', pricing_model: '-', product_entity_id: '-',
        product_id: '-', released_at: '-', state: '-', targeting: '-', tenant_id: '-', upfront_price: '-'}
    silver.marketplace_offer__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', buyer_accounts: '-', currency: '-', expires_at: '-', id: '-', instalment_amounts: '-', last_modified_at: '-', name: '-',
        offer_id: '-', pricing_model: '-', product_entity_id: '-', product_id: '-', released_at: '-', state: '-', targeting: '-', tenant_id: '-',
        upfront_price: '-'}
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
      whole: 9eda35dc0e
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 44b02cc0d7,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 757758884a, _partition_at: 9691c6673d, _run_id: 32a0c8e0a7, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: 60ba28403f, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: ae3c2f1d08, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 281d078409
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: ab0bcc8d57, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 3e72b86a55, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 767d400ba8, _partition_at: 4f6c904437, _run_id: 9f51871874, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: 23c08d80a1, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 964149554b, total_contract_value: c74478a277,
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
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', accepted_at: '-', agreed_end: '-', agreement_id: '-', commitments: '-',
        contract_value: '-', currency: '-', end_behavior: '-', end_date: '-', end_reason: '-', id: '-', initial_agreement_id: '-', instalment_amounts: '-',
        instalment_days: '-', last_updated_at: '-', license_arn: '-', monthly_fee: '-', offer_id: '-', offer_set_id: '-', payload_json: '-', product_entity_id: '-',
        product_id: '-', resource_type: '-', start_date: '-', status: '-', subscriber_account_id: '-', tenant_id: '-', term_price: '-', upfront_prices: '-',
        variable_cap: '-'}
    silver.subscription__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', accepted_at: '-', agreed_end: '-', agreement_id: '-', commitments: '-', contract_value: '-', currency: '-', end_behavior: '-',
        end_date: '-', end_reason: '-', id: '-', initial_agreement_id: '-', instalment_amounts: '-', instalment_days: '-', last_updated_at: '-',
        license_arn: '-', monthly_fee: '-', offer_id: '-', offer_set_id: '-', product_entity_id: '-', product_id: '-', resource_type: '-', start_date: '-',
        status: '-', subscriber_account_id: '-', tenant_id: '-', term_price: '-', upfront_prices: '-', variable_cap: '-'}
    system.data_quality_results:
      rows: 602
      whole: b46aedaf7f
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: 0151cd59f8, connector_id: d555bd889e, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: 858ad43399, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: 1e90dcb0bd, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: 32719fe6b5
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: ebd55e9cc2, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 350b3db533,
        location: 1b81345325, pack: ca2a069c1e, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 1a2465341f, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 8b0d70c8c8}
    system.runs:
      rows: 3
      whole: 056c22a886
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: f33886834b, deleted: 23be1581ee,
        ended_at: 8d4e9a60f9, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: cd51521ab3, stale: 111ad62cc0, started_at: c1c072026c, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2dc50-06b6-71ff-a721-0def0f9261c1
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2dc51-2dbb-744b-b2de-744dfbfeff24
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2dc50-05ed-76b4-bd4b-d7bd25842b77
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2dc51-3205-773b-a370-1e7c4d4b41b9, pack: null}
    bronze.files_opportunity: {id: 01a2dc50-0971-7168-8e26-d3b235796182, pack: null}
    silver.customer_override: {id: 01a2dc4f-f0e3-7416-8908-1d421d7a6a5a, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.customer_override__changes: {id: 01a2dc4f-f0e3-7416-8908-1d416f08d3c7, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.daily_usage: {id: 01a2dc51-41a8-71d1-9950-e6262db01b4b, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2dc51-41a7-7463-8626-6894495d0b02, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2dc51-2e97-7333-a022-a56e95324aa9, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2dc51-2e96-74af-b7d9-eb6236342ea6, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2dc4f-f0e1-7507-87dd-fdd5bcf4f232, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_entitlement__changes: {id: 01a2dc4f-f0e1-7507-87dd-fdd43cf23756, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_invoice: {id: 01a2dc4f-f0e2-7321-b377-dbc32a8da05b, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_invoice__changes: {id: 01a2dc4f-f0e2-7321-b377-dbc28d3ddc7b, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_offer: {id: 01a2dc4f-f0d9-71b2-9c45-d937ca597d64, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_offer__changes: {id: 01a2dc4f-f0d8-70c6-934d-47f8eb433c5e, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_product: {id: 01a2dc4f-f0d5-705a-83f7-efb281eda9f2, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_product__changes: {id: 01a2dc4f-f0d2-76f7-a3c9-abf26dd2d325, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_public_offer: {id: 01a2dc4f-f0df-7509-9575-2332a61565c3, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.marketplace_public_offer__changes: {id: 01a2dc4f-f0df-7509-9575-233186657ba2, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.meter_usage: {id: 01a2dc4f-f0e2-7321-b377-dbc193c3ac37, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.meter_usage__changes: {id: 01a2dc4f-f0e2-7321-b377-dbc0d8c7cd2f, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.mrr_override: {id: 01a2dc4f-f0e3-7416-8908-1d40900dcb29, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.mrr_override__changes: {id: 01a2dc4f-f0e2-7321-b377-dbc4ade56945, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_association: {id: 01a2dc4f-f0d1-77b9-a7d9-d4bad96e6161, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_association__changes: {id: 01a2dc4f-f0d1-77b9-a7d9-d4b93ae943ba, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_aws_opportunity: {id: 01a2dc4f-f0c1-7038-b31c-90e66d01a192, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_aws_opportunity__changes: {id: 01a2dc4f-f0c1-7038-b31c-90e53ec3b60f, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_engagement: {id: 01a2dc4f-f0c4-70b1-9bd8-03e6c33e5b53, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_engagement__changes: {id: 01a2dc4f-f0c3-7794-957d-8af318e90acb, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_invitation: {id: 01a2dc4f-f0d1-77b9-a7d9-d4b84acdeea3, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_invitation__changes: {id: 01a2dc4f-f0d1-77b9-a7d9-d4b7fe24751c, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_lead: {id: 01a2dc4f-f0c3-7794-957d-8af26a61d6b8, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_lead__changes: {id: 01a2dc4f-f0c3-7794-957d-8af1da662b24, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_opportunity: {id: 01a2dc4f-f0b7-7237-94c0-0c1caecadbd6, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_opportunity__changes: {id: 01a2dc4f-f0b6-77e0-99b4-06f52ef808d7, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_solution: {id: 01a2dc4f-f0c2-774d-90ea-389370143c42, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.partner_central_solution__changes: {id: 01a2dc4f-f0c2-774d-90ea-389260d5528b, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.subscription: {id: 01a2dc4f-f0e0-76ca-ba3c-c545f4888f11, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    silver.subscription__changes: {id: 01a2dc4f-f0e0-76ca-ba3c-c5441a6a8e41, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    gold.compliance_mart: {id: 01a2dc50-6172-76aa-aa83-6706a1e48a4e, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    gold.contract_invoices: {id: 01a2dc51-5cae-7263-95fc-9a521ab96e29, pack: dd35a7b4cc0eb0e7ef3a5eb9b318761a950d0bcd6ae9c0eac8acb3822d553d13}
    gold.pipeline_mart: {id: 01a2dc50-3e85-74b0-a25d-9e6a5c571b99, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    gold.review_changes: {id: 01a2dc50-5bcf-7388-936a-f2a35d52ac79, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    gold.stage_visits: {id: 01a2dc50-318c-7546-9dc7-7b9af541c944, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    gold.wins: {id: 01a2dc51-91a2-7727-945a-9101961c5770, pack: dd35a7b4cc0eb0e7ef3a5eb9b318761a950d0bcd6ae9c0eac8acb3822d553d13}
    platinum.customer_clusters: {id: 01a2dc51-20ad-7391-8485-701c9fb4d40f, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    platinum.edges: {id: 01a2dc50-4ccd-779c-8944-3f4c206f561c, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    platinum.nodes: {id: 01a2dc50-44e9-77b6-84ee-38cc8bd740e0, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    platinum.opportunity_text: {id: 01a2dc50-3c14-7352-80b3-7d1d29f61416, pack: f5cb2c5ee7b28e6a80fb8026c9e5c7ae5474510a2f877d96c9c6d0ebabcf766f}
    system.data_quality_results: {id: 01a2dc4f-c476-755a-a5b7-778f24b92ee9, pack: null}
    system.dead_letters: {id: 01a2dc4f-c476-755a-a5b7-7790c6b7fb9d, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 3ce0fafb49
      values: {_connector_id: 0108df8544, _event_time: 3b903517c2, _ingested_at: a3dd6e2856, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: '7483292018', _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: b2fccf61d5
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 515d0df269,
        _key_scope: cd16814566, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 6c8d16f662, _run_id: 4ed21e577f, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: f536941379
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 195c41ad11, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: fa5c1e6d3a, _key_scope: e00c4f1eba,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 2528e967ac, _run_id: 2d87269a54, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: f2eafd8bdb
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: a3dd6e2856, connector_id: 0108df8544, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: '7483292018', is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 5a3bb2c0c2, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 69e72a6db9
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: ef6efc48eb, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 9f48441c64,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 282065424c, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 25dba739ef}
    system.runs:
      rows: 1
      whole: 845e03adec
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: ef6efc48eb, deleted: 5feceb66ff,
        ended_at: 1eeea083b0, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 365448e9f2, stale: 5feceb66ff, started_at: bdc21640ef, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2dc52-a5ae-7705-be5e-2465fbfc408b
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:34625/', kinds: all}
    team: {url: 'http://127.0.0.1:34625/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2dc52-a8ad-7720-a962-aa81f4e4041b, pack: null}
    silver.deal: {id: 01a2dc52-a25a-77f4-b367-0e50e462f89c, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2dc52-a25a-77f4-b367-0e4f30e7590f, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2dc4f-c74a-709c-a67c-42804cfc4a7c, pack: null}
    system.dead_letters: {id: 01a2dc4f-c74b-7007-b1bc-22682d7add6a, pack: null}
initech:
  tables:
    bronze.files_drafts:
      rows: 2
      whole: 4c7e7b49d3
      values: {_connector_id: 61829d2847, _event_time: 491c90f2dc, _ingested_at: a7bdb7582e, _location: e5e402e2fd, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: e47fe76a8a, _shard: 959726af02, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: b2626af812
      values: {_connector_id: dd1a80a73f, _event_time: 839081c442, _ingested_at: 9a24bbbb79, _location: 8c56028d55, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: 929f03ae58, _shard: 86599bf5f1, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 631ace657b
      values: {_connector_id: b9475c5fe4, _event_time: b3f4f05a0d, _ingested_at: 025f1d8f14, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: c1896826d9, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 9afcb02d89
      values: {_connector_id: 21fce9fb64, _event_time: 643f5cc3b0, _ingested_at: e85f66bbea, _location: e33ca1845e, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 541c47f250, _shard: 52aab3d2c2, _source_key: 7ae2d0bc97, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: 3c01ad1d92
      values: {_connector_id: df37bf1f2d, _event_time: a70255528d, _ingested_at: 4f17c36926, _location: 6ecf9d9a69, _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: b99ec3d1d0, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: daf9c17b15
      values: {_connector_id: bf296b9bdb, _event_time: 74234e98af, _ingested_at: 760cce8f42, _location: 8491dc8cb3, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: 0bc0f4dd24, _shard: 4fc82b26ae, _source_key: f4e1f38f3c, _source_version: 74234e98af,
        payload: 93ec44836d}
    bronze.files_shelves:
      rows: 5
      whole: a3f96a3edf
      values: {_connector_id: de0b9a71a8, _event_time: 3b903517c2, _ingested_at: 0cca4c6ca1, _location: e1da7ff7de, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: 6c0a80130e, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_stock:
      rows: 6
      whole: 3871713fb3
      values: {_connector_id: 14a3814852, _event_time: a70255528d, _ingested_at: fac1bd660d, _location: 58bfd9da92, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: cbc800f8fa, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: 617460aad9
      values: {_connector_id: 5201fa0549, _event_time: 491c90f2dc, _ingested_at: 0c01df38dc, _location: ab5c20b36f, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: b49dad5f8e, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    gold.badges:
      rows: 4
      whole: 3b979ee2fd
      values: {holder: 0482489dc0, id: 67497b7768, number: bed3dae8c0, rota: 67497b7768}
    gold.first_shifts:
      rows: 1
      whole: c76e0a5715
      values: {added: 76ba62a96e, id: 6b86b273ff}
    gold.rota:
      rows: 4
      whole: 0bea1b0bec
      values: {id: 67497b7768, note: 09aa7ebdcd, shift: 149051825a, state: 0482489dc0}
    platinum.note_text:
      rows: 20
      whole: 99b6188cf6
      values: {_key_scope: d1e4c80fbe, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 4ad0f69e8f
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: ee7597927d,
        _key_scope: 5a5ad27790, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: ee7597927d, _run_id: 217e845404, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 299f7e29f3
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: c15b03f793, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: 6c3222325a, _key_scope: dd409ca81c,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: 7f50aa088e, _run_id: 89ea0ba02b, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 94d297de3a
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: aa41da4327,
        _key_scope: bd650e19c1, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: aa41da4327, _run_id: 8af35361ac, _source_key: abc82d04d7,
        _version: 31050dd144, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 6352424d87
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 31050dd144,
        _changed_at: a85f09f263, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: aa41da4327, _key_scope: bd650e19c1,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: aa41da4327, _run_id: 8af35361ac, _source_key: abc82d04d7, _version: 31050dd144,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 311ed37ede
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: bc540bc250,
        _key_scope: d1e4c80fbe, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: d1eec96761, _run_id: b983a5a2e3, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 1c408e6dc9
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: a9ca60501a, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: cbf90239da, _key_scope: e24a406d00,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 6865c5c870, _run_id: ad11ec473d, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: d2a691739c
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: e85f66bbea,
        _key_scope: 21fce9fb64, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: e85f66bbea, _run_id: 541c47f250, _source_key: 7ae2d0bc97,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: da60926ba8
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: f91ae4ef7e, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: e85f66bbea, _key_scope: 21fce9fb64,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: e85f66bbea, _run_id: 541c47f250, _source_key: 7ae2d0bc97, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: e37fa62585
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 47016462eb,
        _key_scope: e00d9aaad5, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: 138b49ae3b, _run_id: 4e8d238417, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: c8474f3583
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: d940aadc44, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 7597cf333e, _key_scope: af4f66b50e,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: 722151d926, _run_id: 70967ec3dc, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: de26cb5366
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 760cce8f42,
        _key_scope: bf296b9bdb, _origin: 073171f7f5, _pack: a874982da2, _partition_at: 760cce8f42, _run_id: 0bc0f4dd24, _source_key: f4e1f38f3c,
        _version: 9400f1b21c, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 4f2da3a52e, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 671998c71e
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 9400f1b21c,
        _changed_at: 732912785b, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 760cce8f42, _key_scope: bf296b9bdb,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: 760cce8f42, _run_id: 0bc0f4dd24, _source_key: f4e1f38f3c, _version: 9400f1b21c,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 4f2da3a52e, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: f8178a4ccd
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 70c0084554,
        _key_scope: f4e759b83c, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: 70c0084554, _run_id: 2aa6399f60, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: 4a31cebc0a
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: 5c873209e5, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: 46b0c67193, _key_scope: f602623106,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: 28ce37cb0a, _run_id: cb237cb62d, _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.продажи:
      rows: 2
      whole: c698593201
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 0c01df38dc,
        _key_scope: 5201fa0549, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 0c01df38dc, _run_id: b49dad5f8e, _source_key: 066b95f51b,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 49e2267a59
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: 36ddda852e, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 0c01df38dc, _key_scope: 5201fa0549,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 0c01df38dc, _run_id: b49dad5f8e, _source_key: 066b95f51b, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1145
      whole: 45fa861b5d
      values: {address_offset: 1397c3b8d0, address_shard: 325ad97236, checked_at: bcd29244a7, connector_id: b0b9a47f58, entity: 171bbf24b2, failed_rules: 332062a6a1,
        ingestion_run_id: ae96cc91a6, is_valid: 0d726fe5dc, source_key: 837e7dedb4, tenant_id: 43ccb2f6c4, warnings: f0b2539f4a}
    system.dead_letters:
      rows: 1
      whole: 7222fff19f
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: ac19873c92, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: abeacd9826,
        location: 5496884dc6, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 795a0c777d, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 24711f13d0}
    system.runs:
      rows: 16
      whole: c889bad0b6
      values: {accepted: a4c8a118d2, bytes: f3ae3d131c, commits: 94867ecd55, connector: 3f8faa7c87, connector_id: 97fe9874c2, deleted: 6e286628ad,
        ended_at: 31f29850cb, entity: 51359665f6, error: 1f07898151, exact: 4ca5c024a5, flagged: 6e286628ad, inserted: e87cbc13e8, mode: 6f3f6fab8d,
        read: d2d9009aaf, rejected: b06c24afd5, replay_of: 1f07898151, run_id: be7931c280, stale: 6f918c9331, started_at: 125134f122, status: 0df5a65255,
        trigger: 4199b1b6af, unchanged: 6e286628ad, unmapped: 6e286628ad, updated: 6fcd22fd46, waits_for: 1f07898151, waits_since: 1f07898151,
        warned: 6e286628ad}
  connector:
    inventory:
      id: 01a2dc53-0e41-76c6-a8ee-d01527df03a6
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2dc54-0ae1-7706-83a3-0ea21260a276
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2dc52-d8f5-7782-9ff8-831d6d576a10
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2dc52-fe15-75bb-8cca-858439ed9a01
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2dc53-5a88-71af-a6d0-4691cdf6e3f5
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2dc53-54d8-71c0-b262-3a29051b0a4a
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2dc53-703f-72f0-a669-b218bc83973f
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2dc53-3a2d-7091-a388-6d0f556a29af
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    продажи:
      id: 01a2dc53-053c-77f4-a827-b75cca5b5157
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_drafts: {id: 01a2dc54-6d3c-729b-8f3c-d6bdcc3e9c34, pack: null}
    bronze.files_members: {id: 01a2dc54-0beb-71e7-9ec6-b2b92e54f689, pack: null}
    bronze.files_notes: {id: 01a2dc52-da39-72e2-af5c-2d57468f3926, pack: null}
    bronze.files_probes: {id: 01a2dc52-ffa1-73c4-853e-51d1656f130e, pack: null}
    bronze.files_quotas: {id: 01a2dc53-560f-72cf-8b09-6f8316c20474, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2dc53-716c-7762-aa2d-1b363c81b5ce, pack: null}
    bronze.files_shelves: {id: 01a2dc53-3b9b-745e-9a37-7ff95547a28c, pack: null}
    bronze.files_stock: {id: 01a2dc53-0f6d-731b-8406-0fc9cbde387a, pack: null}
    bronze.files_продажи: {id: 01a2dc53-0789-73b2-9c18-89911f47030f, pack: null}
    silver.inventory: {id: 01a2dc53-0e9a-7711-8a7d-50b3becb737a, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2dc53-0e9a-7711-8a7d-50b2ed0e8201, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2dc54-0b27-76d8-afe9-7508329ffd85, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2dc54-0b27-76d8-afe9-75075e6a4155, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2dc52-d7e5-77c5-ae85-8379ad237f68, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2dc52-d7e5-77c5-ae85-83789bd23bc9, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2dc52-fe6a-7698-8038-487ff2119e2e, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2dc52-fe6a-7698-8038-487ed0264f70, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2dc53-5537-710a-99f6-255b1d15fcdb, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2dc53-5537-710a-99f6-255a407a5b9f, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2dc53-7080-711b-939d-41f9b6a30a4b, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2dc53-7080-711b-939d-41f88e166e98, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2dc53-3a80-735d-b92e-f70c264ca4b3, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2dc53-3a80-735d-b92e-f70bde7c891d, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.продажи: {id: 01a2dc53-05c6-7026-a231-34189bc89b90, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2dc53-05c6-7026-a231-3417c359dc32, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.badges: {id: 01a2dc53-8623-76bf-868e-82b65a37fa82, pack: 0f56debaedeb5706a4bb992ccef2025c146ca81bd2520452b6306cf1b5d7fbbc}
    gold.first_shifts: {id: 01a2dc53-77ed-71e9-a0ab-e1f4dd6b1da7, pack: 43fdce1afe2fd8bda3c2003e23e3e355ed0f6ea49fa8ad5d336d7f85bebdc1f1}
    gold.rota: {id: 01a2dc53-79fc-75e9-87d1-44a4722fcb80, pack: e513d77005bf0ca3c46ad351938ade21662840603939249bf69dcbf62ea0334f}
    gold.staging__shifts: {id: 01a2dc53-6e8f-745a-9278-13d8d4c0cb5c, pack: 8244489ba5809ffd6104c3d4e2bdcaefd00fa1062414fd5106edc35933579868}
    platinum.note_text: {id: 01a2dc52-e404-75f7-a622-d17bafffb2d5, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2dc52-e83f-70b9-80d2-ffa1840ed33c, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2dc52-d4c8-7727-9148-246597f56c01, pack: null}
    system.dead_letters: {id: 01a2dc52-d4c8-7727-9148-24666c4030a9, pack: null}
