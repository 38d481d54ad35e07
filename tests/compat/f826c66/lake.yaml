acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: b55e8319d5
      values: {_connector_id: 3c13a9581d, _event_time: 74234e98af, _ingested_at: 3de9ab3420, _location: f6a84e896e, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: 7d8f0128f3, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: da66af0079
      values: {_connector_id: c349cbe783, _event_time: b0e05b8a10, _ingested_at: 25cf4760b2, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: 7ed1a2e045, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: 6b96d47bc3
      values: {_built_at: 3db7e2e4f6, _snapshot: b1556dea32, as_of_date: 49a797306c, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: 11e388c179
      values: {_built_at: b75eda4fcb, _snapshot: 7cae1a5d36, as_of_date: 6e339079c6, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: afbb07cf04
      values: {_built_at: 462b9663b4, _snapshot: c541076127, as_of_date: b22bdfcf63, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: b618361d71
      values: {_built_at: 67cca15e50, _snapshot: 2081902f27, as_of_date: 604e0ade8b, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: 025483407a
      values: {_built_at: ae7758f210, _snapshot: 482d9673cf, as_of_date: 49a797306c, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: 40e1ee76b2
      values: {_built_at: 6258b6316a, _snapshot: 477a749bbe, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: dba597d8de
      values: {_built_at: c10e754374, _snapshot: eddf4c20a3, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 5661e782c7
      values: {_built_at: 0e4e702018, _snapshot: 2ddfac3c80, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: ca55620f50
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 3de9ab3420,
        _key_scope: 3c13a9581d, _origin: 073171f7f5, _pack: 428212b278, _partition_at: 3de9ab3420, _run_id: 7d8f0128f3, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: 7f0d791875
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: cc15834a8f, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 3de9ab3420, _key_scope: 3c13a9581d,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: 3de9ab3420, _run_id: 7d8f0128f3, _source_key: '7986405995', _version: d4735e3a26,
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
      whole: 3459de4906
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 9f60becc21,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: f8f86ee185, _partition_at: 9691c6673d, _run_id: d57fb0c8ae, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: ca8e53ded8, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: 0e8f3694e9, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: d6a18cdf15
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: 43907709ff, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: d081aafb23, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: edb8e6dde7, _partition_at: 4f6c904437, _run_id: 4d5051cee7, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: 7bb7121a4f, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 76d20c0230, total_contract_value: c74478a277,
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
      whole: e79b950bff
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: 0292e7aef1, connector_id: 649445cfa4, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: e8966a36bf, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: 235435ed4c, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: 28e44fad3a
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: bde8159a9d, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: a04b9c0426,
        location: 1b81345325, pack: 9c9f0a0817, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: e6b242855d, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: '3922098925'}
    system.runs:
      rows: 3
      whole: 776309892e
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: c23d0a5129, deleted: 23be1581ee,
        ended_at: 7a453783fb, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: 7d1d410f0b, stale: 111ad62cc0, started_at: 11869d18ef, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2d9e0-6cc6-749b-84ae-0933ac8808ed
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2d9e1-5f23-728a-9428-4f1f46af5f46
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2d9e0-6c86-7330-a033-8340b2014855
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2d9e1-5fb0-74b9-af9d-4726b4f8d45d, pack: null}
    bronze.files_opportunity: {id: 01a2d9e0-6dd7-722e-b0ce-7530f5706c46, pack: null}
    silver.customer_override: {id: 01a2d9e0-6933-763a-97e7-9147d8b94078, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.customer_override__changes: {id: 01a2d9e0-6933-763a-97e7-914674d8c687, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.daily_usage: {id: 01a2d9e1-61d9-7146-9ae1-c7d3532e283b, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2d9e1-61d9-7146-9ae1-c7d2f8cc5116, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2d9e1-5f45-76fb-94d0-94b3dd7d63ea, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2d9e1-5f45-76fb-94d0-94b275f7bd57, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2d9e0-6932-7093-adc3-78002c6c59a5, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_entitlement__changes: {id: 01a2d9e0-6932-7093-adc3-77ff5f916607, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice: {id: 01a2d9e0-6933-763a-97e7-91434672bfd6, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice__changes: {id: 01a2d9e0-6933-763a-97e7-91422a5d7584, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer: {id: 01a2d9e0-6932-7093-adc3-77fa516a208a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer__changes: {id: 01a2d9e0-692d-730d-bcf8-406bca06fcf3, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product: {id: 01a2d9e0-692d-730d-bcf8-406ac5f90421, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product__changes: {id: 01a2d9e0-692d-730d-bcf8-40693ba2bb03, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer: {id: 01a2d9e0-6932-7093-adc3-77fcaf30b062, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer__changes: {id: 01a2d9e0-6932-7093-adc3-77fbcd88bff3, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage: {id: 01a2d9e0-6933-763a-97e7-9141d0f9b020, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage__changes: {id: 01a2d9e0-6933-763a-97e7-9140e45a30a1, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override: {id: 01a2d9e0-6933-763a-97e7-9145ef7deb3f, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override__changes: {id: 01a2d9e0-6933-763a-97e7-91442bc6ca31, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association: {id: 01a2d9e0-692d-730d-bcf8-40683a5f08f8, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association__changes: {id: 01a2d9e0-692d-730d-bcf8-40670b531306, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity: {id: 01a2d9e0-692c-772e-a7d0-8a16afbfd9f6, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity__changes: {id: 01a2d9e0-692c-772e-a7d0-8a15bdbeaf3d, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement: {id: 01a2d9e0-692d-730d-bcf8-406456f1ad23, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement__changes: {id: 01a2d9e0-692d-730d-bcf8-4063ff423f89, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation: {id: 01a2d9e0-692d-730d-bcf8-406657ba7723, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation__changes: {id: 01a2d9e0-692d-730d-bcf8-4065ba326ffb, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead: {id: 01a2d9e0-692d-730d-bcf8-40624fa0a3be, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead__changes: {id: 01a2d9e0-692d-730d-bcf8-4061e787abdb, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity: {id: 01a2d9e0-692b-71b1-9cba-2fe2bea5677a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity__changes: {id: 01a2d9e0-692b-71b1-9cba-2fe162446716, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution: {id: 01a2d9e0-692c-772e-a7d0-8a1850bf053e, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution__changes: {id: 01a2d9e0-692c-772e-a7d0-8a17e76adc98, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription: {id: 01a2d9e0-6932-7093-adc3-77fe081d7444, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription__changes: {id: 01a2d9e0-6932-7093-adc3-77fd0c8cfc0a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.compliance_mart: {id: 01a2d9e0-acb7-770c-9df8-2af6d5d314a7, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.contract_invoices: {id: 01a2d9e1-65f1-7117-b4f1-e269f047e7ca, pack: eddc46e200830164cbe1f86c35e48911c40e5492722678fad81fa40835ceee34}
    gold.pipeline_mart: {id: 01a2d9e0-7716-7149-bf4b-c5f4522031fb, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.review_changes: {id: 01a2d9e0-abdb-7648-9b63-916201040d9f, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.stage_visits: {id: 01a2d9e0-75cd-7422-ae47-61107d41fc52, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.wins: {id: 01a2d9e1-9e26-7594-84fe-f331ea0d964c, pack: eddc46e200830164cbe1f86c35e48911c40e5492722678fad81fa40835ceee34}
    platinum.customer_clusters: {id: 01a2d9e1-5d49-776e-8c96-61f6bafc997a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.edges: {id: 01a2d9e0-8610-7005-8dcb-13a313b0c2b8, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.nodes: {id: 01a2d9e0-84f8-7442-94bc-351a819cb959, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.opportunity_text: {id: 01a2d9e0-7667-7283-a710-50045884aa6f, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    system.data_quality_results: {id: 01a2d9e0-603e-7531-9012-9c7e0ab8cf79, pack: null}
    system.dead_letters: {id: 01a2d9e0-603f-74d9-8f44-d0c3758e22b8, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 695e80d13f
      values: {_connector_id: a01fd9278f, _event_time: 3b903517c2, _ingested_at: db0904b8db, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: e96886f0cd, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: e7067bc07a
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 5bc542bd5c,
        _key_scope: 7c802949e2, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: dc373fda31, _run_id: cde0876115, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: f14e1167b9
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 37610b825a, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 4a51ac6ca5, _key_scope: 01efbf236f,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 17887f9f4e, _run_id: eda440c45c, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: edd1716b38
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: db0904b8db, connector_id: a01fd9278f, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: e96886f0cd, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 1e16642d1d, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: d0f47cb660
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: ab7fc9f19a, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 803029fb79,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 4c69c96423, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 194b235764}
    system.runs:
      rows: 1
      whole: 48fa8ea25a
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: ab7fc9f19a, deleted: 5feceb66ff,
        ended_at: '5589544261', entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: d5d65a41e8, stale: 5feceb66ff, started_at: 67f11cf568, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2d9e2-8e0f-7629-9c2f-90acc5ef636e
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:40293/', kinds: all}
    team: {url: 'http://127.0.0.1:40293/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2d9e2-8ebf-74f3-8ae0-fcfdbb4c9cbd, pack: null}
    silver.deal: {id: 01a2d9e2-8d6e-7069-ab01-11f393c472ac, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2d9e2-8d6e-7069-ab01-11f2ea995fec, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2d9e0-60fb-744a-886b-9745a204e21f, pack: null}
    system.dead_letters: {id: 01a2d9e0-60fc-7005-80ea-19cd5c4de31a, pack: null}
initech:
  tables:
    bronze.files_drafts:
      rows: 2
      whole: b1319cc3c2
      values: {_connector_id: cb2b5550b5, _event_time: 491c90f2dc, _ingested_at: a6ddfa0175, _location: 22cb914cd3, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: f6267816f9, _shard: 959726af02, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: eaa4972647
      values: {_connector_id: f4dc9eae58, _event_time: 839081c442, _ingested_at: 5659aef827, _location: 0669c73383, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: 1e1a87da02, _shard: 86599bf5f1, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 64d727c204
      values: {_connector_id: d943c4b119, _event_time: b3f4f05a0d, _ingested_at: 1dd5d44d53, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 2d4e21874a, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: e3a12d68ea
      values: {_connector_id: 09053e3fa9, _event_time: 643f5cc3b0, _ingested_at: 5922d032f0, _location: e2f0d6ce5b, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 9a23fd2327, _shard: 52aab3d2c2, _source_key: f0e6bf5f19, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: 36b13c0895
      values: {_connector_id: 7da0154b0c, _event_time: a70255528d, _ingested_at: 06bc44d07c, _location: '5540802204', _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: d46561dde6, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: cf16538457
      values: {_connector_id: 533d469399, _event_time: 74234e98af, _ingested_at: 8ab2ee5f2b, _location: f8e6e379b8, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: 369f61f535, _shard: 4fc82b26ae, _source_key: 245631037e, _source_version: 74234e98af,
        payload: d84b95bf34}
    bronze.files_shelves:
      rows: 5
      whole: 704ed6d83c
      values: {_connector_id: 2574ac09b9, _event_time: 3b903517c2, _ingested_at: b3481144c3, _location: 702cbbab49, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: 88586ccfea, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_stock:
      rows: 6
      whole: b7ae1dde34
      values: {_connector_id: eed8260a3a, _event_time: a70255528d, _ingested_at: 5b470df224, _location: f8b1f9cb4f, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 33d7e5efaf, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: a7b5a92664
      values: {_connector_id: 2dbd3ba891, _event_time: 491c90f2dc, _ingested_at: 18337f8534, _location: 65dbf011f7, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: e062d1583e, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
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
      whole: ba62aeba10
      values: {_key_scope: 1e40e5edd9, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 68105f479c
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 42661ffdb1,
        _key_scope: e7d3ff03e3, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: 42661ffdb1, _run_id: 2557bab5c4, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 36135bfb3f
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: c4cf4b0618, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: dcfd54dcf1, _key_scope: e9f07af306,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: c1748462e3, _run_id: d1760df367, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 4b5cad3831
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: b6ef0ba4d5,
        _key_scope: a71fb84e17, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: b6ef0ba4d5, _run_id: f28372711a, _source_key: abc82d04d7,
        _version: 31050dd144, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: f2c23484ad
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 31050dd144,
        _changed_at: 738912ecf0, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: b6ef0ba4d5, _key_scope: a71fb84e17,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: b6ef0ba4d5, _run_id: f28372711a, _source_key: abc82d04d7, _version: 31050dd144,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: ab210b56d4
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: 1a851ead90,
        _key_scope: 1e40e5edd9, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 5cd655840a, _run_id: e4204f754e, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 5e28c515db
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: 6003f54649, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: 3afdac398e, _key_scope: 0603752a7c,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 9a6a0e61a2, _run_id: fa898bb498, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: f27b437582
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 5922d032f0,
        _key_scope: 09053e3fa9, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 5922d032f0, _run_id: 9a23fd2327, _source_key: f0e6bf5f19,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: f82f992afd
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: e0e34fac3f, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 5922d032f0, _key_scope: 09053e3fa9,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 5922d032f0, _run_id: 9a23fd2327, _source_key: f0e6bf5f19, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: bec159492b
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: c47a29775a,
        _key_scope: fdb096e5cb, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: 642fb9a226, _run_id: 82ee0f10b0, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: 49c9319bbd
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: e1522504aa, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: fb5c19f8d0, _key_scope: 9edb3011b1,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: 632ce248ca, _run_id: 9c8c56b9ea, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 3bcd4c8ad2
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8ab2ee5f2b,
        _key_scope: 533d469399, _origin: 073171f7f5, _pack: a874982da2, _partition_at: 8ab2ee5f2b, _run_id: 369f61f535, _source_key: 245631037e,
        _version: 9400f1b21c, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: e1d963820f, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: da40b13fb8
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 9400f1b21c,
        _changed_at: 633431eb4e, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8ab2ee5f2b, _key_scope: 533d469399,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: 8ab2ee5f2b, _run_id: 369f61f535, _source_key: 245631037e, _version: 9400f1b21c,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: e1d963820f, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: 4fc75a886e
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d709a5e1b6,
        _key_scope: 9a71186a67, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: d709a5e1b6, _run_id: adae06a38b, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: 56877edd2e
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: 15bf595ec5, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: 10d780137e, _key_scope: 5c88401194,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: 9ee9ae5aef, _run_id: 1d04999b22, _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.продажи:
      rows: 2
      whole: e1d495f1bf
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 18337f8534,
        _key_scope: 2dbd3ba891, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 18337f8534, _run_id: e062d1583e, _source_key: 02b53539cd,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 3a3d0a7d1a
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: ffe55cd9e0, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 18337f8534, _key_scope: 2dbd3ba891,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 18337f8534, _run_id: e062d1583e, _source_key: 02b53539cd, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1145
      whole: d4273b24e0
      values: {address_offset: 1397c3b8d0, address_shard: 325ad97236, checked_at: 08b21e5ffc, connector_id: 9825689bdc, entity: 171bbf24b2, failed_rules: 332062a6a1,
        ingestion_run_id: f7d78e41d7, is_valid: 0d726fe5dc, source_key: 6c5f58f72f, tenant_id: 7670991f2a, warnings: f0b2539f4a}
    system.dead_letters:
      rows: 1
      whole: 0adb9f930c
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: f68f3baa3e, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: 4f74116798,
        location: 535bf8b052, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 8fdb6a67ce, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: c34b3710e3}
    system.runs:
      rows: 16
      whole: 8ba1977bdd
      values: {accepted: a4c8a118d2, bytes: f3ae3d131c, commits: 94867ecd55, connector: 3f8faa7c87, connector_id: a5f02c0aac, deleted: 6e286628ad,
        ended_at: 12da1842c0, entity: 51359665f6, error: 1f07898151, exact: 4ca5c024a5, flagged: 6e286628ad, inserted: e87cbc13e8, mode: 6f3f6fab8d,
        read: d2d9009aaf, rejected: b06c24afd5, replay_of: 1f07898151, run_id: cb3804fc38, stale: 6f918c9331, started_at: 10e0d6c371, status: 0df5a65255,
        trigger: 4199b1b6af, unchanged: 6e286628ad, unmapped: 6e286628ad, updated: 6fcd22fd46, waits_for: 1f07898151, waits_since: 1f07898151,
        warned: 6e286628ad}
  connector:
    inventory:
      id: 01a2d9e2-b213-72bf-b0c5-a625ef96c87f
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2d9e2-f963-767e-b0f5-e88f45e652ba
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2d9e2-99df-77ec-bcef-bbdd60abddeb
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2d9e2-acbd-76bc-9851-d921b5e9308d
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2d9e2-cb9c-7508-bc56-352503b9b211
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2d9e2-ca0a-73f7-a751-89e5e4c36c40
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2d9e2-d2b8-759e-8a08-27799397e0aa
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2d9e2-bffb-75df-a410-beed7c14fbbd
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    продажи:
      id: 01a2d9e2-afe8-74ef-b2a5-d6bb862f3527
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_drafts: {id: 01a2d9e3-299e-7566-b5a5-8ef580cf31e0, pack: null}
    bronze.files_members: {id: 01a2d9e2-f9d2-770f-b70c-3a3b2812804c, pack: null}
    bronze.files_notes: {id: 01a2d9e2-9a30-7340-9679-77ee54d2a419, pack: null}
    bronze.files_probes: {id: 01a2d9e2-ad8c-724f-a4b8-f1ad986e9b2f, pack: null}
    bronze.files_quotas: {id: 01a2d9e2-ca7a-74e7-b373-c26dd15fb4cc, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2d9e2-d3a1-7371-a664-fe76f74d3eca, pack: null}
    bronze.files_shelves: {id: 01a2d9e2-c0ae-709c-a462-660b8da2dfe0, pack: null}
    bronze.files_stock: {id: 01a2d9e2-b2aa-743c-ace0-4c3bfa850f86, pack: null}
    bronze.files_продажи: {id: 01a2d9e2-b061-76b3-81ad-17c7d31dc22a, pack: null}
    silver.inventory: {id: 01a2d9e2-b251-767a-ab92-4a548fca3cca, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2d9e2-b250-7245-a8e7-7d7df5ae8c36, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2d9e2-f988-760a-b0a4-c0beb4ea7030, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2d9e2-f988-760a-b0a4-c0bd35db5e71, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2d9e2-9960-752e-9a8f-d6a5f9e83560, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2d9e2-9960-752e-9a8f-d6a4c0e9b335, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2d9e2-acff-7243-812a-7455d6d61ceb, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2d9e2-acff-7243-812a-7454722cc237, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2d9e2-ca30-7680-a1c3-f64831cfc36d, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2d9e2-ca30-7680-a1c3-f647f734e613, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2d9e2-d2f7-724d-bb52-54b3d7b7c488, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2d9e2-d2f7-724d-bb52-54b2c8941877, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2d9e2-c02d-74ba-a964-745cf5be7948, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2d9e2-c02d-74ba-a964-745bec1bc925, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.продажи: {id: 01a2d9e2-b010-7403-bcb8-ea2131e78074, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2d9e2-b010-7403-bcb8-ea200df7343b, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.first_shifts: {id: 01a2d9e2-d5bc-7374-bea2-c4e5247b95d7, pack: 13b5e0265ad54ac7b67b04727c81199b58e93964e87eaa69936bcd42ecad1444}
    gold.rota: {id: 01a2d9e2-d6a6-77f9-a0db-5c5cc8182403, pack: 7deda8b52292751b45f5b1cf48cdc29c4a137e8eea5ddddf606e7aa7dd42e95e}
    gold.staging__shifts: {id: 01a2d9e2-d1d8-7385-bca5-74505dcbfd0e, pack: 976b05aed0b4b93e88a74f9e98b99669cc1c1df54767098987b35dbcfa765fbb}
    platinum.note_text: {id: 01a2d9e2-9ff3-76e5-8095-6ec421a0c674, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2d9e2-a36a-72f7-a4de-c2d17513a191, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2d9e2-9858-7405-9b65-b63e5639a06b, pack: null}
    system.dead_letters: {id: 01a2d9e2-9858-7405-9b65-b63fd8dd45a2, pack: null}
