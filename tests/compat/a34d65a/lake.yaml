acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: a4b7007346
      values: {_connector_id: 1c17435a43, _event_time: 74234e98af, _ingested_at: 86577a2818, _location: e06c6a7ebf, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: c0f8d35962, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: 49c668197a
      values: {_connector_id: 8adcb365e4, _event_time: b0e05b8a10, _ingested_at: c62ce8d842, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: f36be18f23, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: 709a8f1b12
      values: {_built_at: f422b8be44, _snapshot: f6e0a1e2ac, as_of_date: 49a797306c, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: 3ae92f5591
      values: {_built_at: dc06e982a0, _snapshot: b4582bda79, as_of_date: 6e339079c6, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 795afbb74d
      values: {_built_at: aa980e7555, _snapshot: 14e92931e7, as_of_date: b22bdfcf63, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: c056f01ea1
      values: {_built_at: 7e30beff2e, _snapshot: 1e02589957, as_of_date: 604e0ade8b, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: d53015cba9
      values: {_built_at: e813532bc4, _snapshot: 482d9673cf, as_of_date: 49a797306c, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: b1e204517b
      values: {_built_at: 6989116b72, _snapshot: beade48e6e, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 57eeba766a
      values: {_built_at: 42c46b0020, _snapshot: eddf4c20a3, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 09e2c75039
      values: {_built_at: 687fecd6bf, _snapshot: 2ddfac3c80, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: a1d7423b39
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 86577a2818,
        _key_scope: 1c17435a43, _origin: 073171f7f5, _pack: 428212b278, _partition_at: 86577a2818, _run_id: c0f8d35962, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: cbe16cf431
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: c019440037, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 86577a2818, _key_scope: 1c17435a43,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: 86577a2818, _run_id: c0f8d35962, _source_key: '7986405995', _version: d4735e3a26,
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
      whole: 0081f33cef
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 3cfb8da71d,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: f8f86ee185, _partition_at: 9691c6673d, _run_id: 63c8228e40, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: 7c38b0b800, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: f3c558860a, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 98e5442f43
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: 660ee1dc24, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 1f007f23df, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: edb8e6dde7, _partition_at: 4f6c904437, _run_id: ae54a0a13f, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: f848058830, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 8ae5f24d8c, total_contract_value: c74478a277,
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
      whole: fc262d6619
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: b7272364e8, connector_id: 72962119a3, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: e7dfa9bdd4, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: 07f05491fe, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: 2cc9872e04
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: ac4f595894, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 31d1244d40,
        location: 1b81345325, pack: 9c9f0a0817, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 5865e4c02d, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 557dd937d2}
    system.runs:
      rows: 3
      whole: 02b0fca9ca
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: f400fb54a7, deleted: 23be1581ee,
        ended_at: 290aa6caab, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: fd6d906be8, stale: 111ad62cc0, started_at: f44a0d9443, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2db7d-57c0-7151-838f-ee6beb7fc174
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2db7e-61b1-749c-8c9f-73d132fca11e
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2db7d-5701-711f-85b7-00e5d553808a
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2db7e-641a-7545-8e34-92a1e5b9bdf0, pack: null}
    bronze.files_opportunity: {id: 01a2db7d-5963-7374-8272-2e2b89c4e31f, pack: null}
    silver.customer_override: {id: 01a2db7d-4e9e-7630-ad3a-174489177b0c, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.customer_override__changes: {id: 01a2db7d-4e9c-77dd-b97d-99f5c0952b0f, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.daily_usage: {id: 01a2db7e-6d0a-740f-b378-d04efdc526a5, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2db7e-6d09-7795-8a61-728ee5fe4397, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2db7e-6232-74c6-97d8-501df717c8a7, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2db7e-6232-74c6-97d8-501c681492ec, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2db7d-4e97-7584-81be-8d931166f173, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_entitlement__changes: {id: 01a2db7d-4e97-7584-81be-8d92d9d9afa4, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice: {id: 01a2db7d-4e9b-7088-9397-b0c009318846, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice__changes: {id: 01a2db7d-4e9b-7088-9397-b0bf4d84d861, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer: {id: 01a2db7d-4e95-756d-9922-3958fd2821da, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer__changes: {id: 01a2db7d-4e95-756d-9922-395734765ca8, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product: {id: 01a2db7d-4e94-779a-83ca-077623990a7b, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product__changes: {id: 01a2db7d-4e94-779a-83ca-0775e1c3efda, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer: {id: 01a2db7d-4e96-7639-87a8-05323c5227bd, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer__changes: {id: 01a2db7d-4e96-7639-87a8-0531f2128840, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage: {id: 01a2db7d-4e9a-7100-995d-fd34cde765df, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage__changes: {id: 01a2db7d-4e9a-7100-995d-fd336a818790, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override: {id: 01a2db7d-4e9b-7088-9397-b0c21f1c89cc, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override__changes: {id: 01a2db7d-4e9b-7088-9397-b0c10f58aa5e, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association: {id: 01a2db7d-4e93-7594-a56a-30ac13a4ec76, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association__changes: {id: 01a2db7d-4e93-7594-a56a-30abf1993a9a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity: {id: 01a2db7d-4e8f-71f8-8b44-008499ec5a28, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity__changes: {id: 01a2db7d-4e8f-71f8-8b44-00834c603c27, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement: {id: 01a2db7d-4e92-72a4-805e-059249176505, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement__changes: {id: 01a2db7d-4e92-72a4-805e-0591d38713aa, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation: {id: 01a2db7d-4e93-7594-a56a-30aad8117de9, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation__changes: {id: 01a2db7d-4e92-72a4-805e-0593c4ed8645, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead: {id: 01a2db7d-4e91-7173-b9a5-8d67a2f4d415, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead__changes: {id: 01a2db7d-4e91-7173-b9a5-8d66dc9e2154, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity: {id: 01a2db7d-4e8d-757c-81bd-5228a3542849, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity__changes: {id: 01a2db7d-4e8b-7399-9c35-16a98eceba56, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution: {id: 01a2db7d-4e90-7289-b629-bb1ea2d1ada8, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution__changes: {id: 01a2db7d-4e90-7289-b629-bb1dfffd3262, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription: {id: 01a2db7d-4e97-7584-81be-8d9195457ba7, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription__changes: {id: 01a2db7d-4e97-7584-81be-8d90fa26108d, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.compliance_mart: {id: 01a2db7d-9ea9-74b6-99dd-8da023920e1e, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.contract_invoices: {id: 01a2db7e-8395-749b-a767-9323c38a8a8b, pack: e813692f6a361805a33e372a97d6c7cf65b909347ea07b083b4822ae1ffea950}
    gold.pipeline_mart: {id: 01a2db7d-6d03-72b2-b6be-597cd937957d, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.review_changes: {id: 01a2db7d-9bf7-7313-85e2-61de067620a8, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.stage_visits: {id: 01a2db7d-6903-7536-9309-1fb3059d44f3, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.wins: {id: 01a2db7e-b785-761f-82cb-0f604aff56f2, pack: e813692f6a361805a33e372a97d6c7cf65b909347ea07b083b4822ae1ffea950}
    platinum.customer_clusters: {id: 01a2db7e-5a7d-77cc-a637-925643350f62, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.edges: {id: 01a2db7d-79ce-72e0-a796-25f5357f9e62, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.nodes: {id: 01a2db7d-7620-73ba-b5ea-3a0653587e18, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.opportunity_text: {id: 01a2db7d-6d64-7519-a958-97b86fc9ff16, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    system.data_quality_results: {id: 01a2db7d-3dbd-7340-bd59-80774257fb44, pack: null}
    system.dead_letters: {id: 01a2db7d-3dbd-7340-bd59-8078c298298c, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: b7ff0ab740
      values: {_connector_id: daf3e6c67e, _event_time: 3b903517c2, _ingested_at: 73ed850d3b, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: 3606b6a94d, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 446b726c5a
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 8c94fc941e,
        _key_scope: d53c0c4917, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 6ae9ad4059, _run_id: d52731935e, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: a84cde32ea
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 8e5cc64eda, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: de7a1c0a30, _key_scope: 32d2e53b09,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 7e51683f22, _run_id: 040a0489de, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: c9c6af1cd1
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: 73ed850d3b, connector_id: daf3e6c67e, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: 3606b6a94d, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 5eb8c2249e, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 33722bf42a
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: 0bc5c63949, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 3f5a2cd007,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: bc49bb9b04, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: deb3b16937}
    system.runs:
      rows: 1
      whole: 1f219b5539
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 0bc5c63949, deleted: 5feceb66ff,
        ended_at: 29a2415d2f, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: afec67b5f0, stale: 5feceb66ff, started_at: bca4d0aa59, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2db7f-c1d6-7163-9f1e-047ddd95e049
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:46541/', kinds: all}
    team: {url: 'http://127.0.0.1:46541/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2db7f-c3aa-70af-86ae-7e19a835afd1, pack: null}
    silver.deal: {id: 01a2db7f-bf98-7101-8289-5e2eb4ee3b44, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2db7f-bf98-7101-8289-5e2dc0685de1, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2db7d-3f03-7383-baa3-4b0a57807085, pack: null}
    system.dead_letters: {id: 01a2db7d-3f03-7383-baa3-4b0bc756b02f, pack: null}
initech:
  tables:
    bronze.files_drafts:
      rows: 2
      whole: 1d131c94ae
      values: {_connector_id: de6dc5ce53, _event_time: 491c90f2dc, _ingested_at: 092d189354, _location: 4cbddfa706, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: 13b9f25c4a, _shard: 959726af02, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: 4418bb460f
      values: {_connector_id: 790a8ee3ef, _event_time: 839081c442, _ingested_at: f564e7c172, _location: 6d19a619b8, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: 67162a2346, _shard: 86599bf5f1, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 8324c5c9ef
      values: {_connector_id: 88e3765e35, _event_time: b3f4f05a0d, _ingested_at: 4d14d83630, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: f53b74d488, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: db0e2a9f42
      values: {_connector_id: 85d5ce949e, _event_time: 643f5cc3b0, _ingested_at: 2faab4fc94, _location: 77595b664a, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: f1703684e3, _shard: 52aab3d2c2, _source_key: 7b992b62df, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: a6570ca8c9
      values: {_connector_id: dfa377e6c3, _event_time: a70255528d, _ingested_at: 91878fc7a5, _location: 53b44e7b1d, _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: 3d9a255ef8, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 0d0452e8f4
      values: {_connector_id: 76d1221e43, _event_time: 74234e98af, _ingested_at: 63137bf836, _location: 840605b112, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: 380f090894, _shard: 4fc82b26ae, _source_key: 4487ed3afd, _source_version: 74234e98af,
        payload: 482cf1acbf}
    bronze.files_shelves:
      rows: 5
      whole: e0d0757cec
      values: {_connector_id: a727c0de9b, _event_time: 3b903517c2, _ingested_at: 341a31d5fa, _location: 3d3950a18b, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: a52735e6ba, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_stock:
      rows: 6
      whole: 6115c7b39b
      values: {_connector_id: cc56ebc87c, _event_time: a70255528d, _ingested_at: aa49414e7c, _location: d735847d79, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: effc38617d, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: e5b1705ab1
      values: {_connector_id: 085e999656, _event_time: 491c90f2dc, _ingested_at: b000957df5, _location: a87e9bbae5, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 71aa5a3736, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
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
      whole: ac876dbbdd
      values: {_key_scope: dd198f814a, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 78aa826658
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: af4a88d2c6,
        _key_scope: 7b029e4180, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: af4a88d2c6, _run_id: f175c7519b, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 57995ef901
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: 1cd3bfe3b5, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: 5749264af5, _key_scope: 6d05fbd0d8,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: c3e123f1a2, _run_id: 57b86cb263, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 11f98b8598
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: b89118bbe1,
        _key_scope: 3480d48a6f, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: b89118bbe1, _run_id: ddf963909f, _source_key: abc82d04d7,
        _version: 31050dd144, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 2333cd8b00
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 31050dd144,
        _changed_at: 7f09a6df85, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: b89118bbe1, _key_scope: 3480d48a6f,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: b89118bbe1, _run_id: ddf963909f, _source_key: abc82d04d7, _version: 31050dd144,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: e411c2ad9e
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: 820af2a31c,
        _key_scope: dd198f814a, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 3d5975ef94, _run_id: bc74d235ef, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: ee8bf0128f
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: de4b7d8135, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: 1b0e902f9b, _key_scope: 361c69aeb1,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: eeedd0146b, _run_id: 77d8e04e73, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 2fd830bcf1
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 2faab4fc94,
        _key_scope: 85d5ce949e, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 2faab4fc94, _run_id: f1703684e3, _source_key: 7b992b62df,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: 6691530b93
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: 50d845abdf, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 2faab4fc94, _key_scope: 85d5ce949e,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 2faab4fc94, _run_id: f1703684e3, _source_key: 7b992b62df, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: 5cc19010c5
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 8c878ba888,
        _key_scope: 9d200a8cc6, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: d462d5a1bc, _run_id: 13e4271e28, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: 32f0405a77
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: 467f07b972, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 6fa5a08b4c, _key_scope: e8fc498b81,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: 04a1927b5c, _run_id: 80cba81bf2, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 532ceb31f4
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 63137bf836,
        _key_scope: 76d1221e43, _origin: 073171f7f5, _pack: a874982da2, _partition_at: 63137bf836, _run_id: 380f090894, _source_key: 4487ed3afd,
        _version: 9400f1b21c, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 61ef366f00, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 8f5b3e7e04
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 9400f1b21c,
        _changed_at: 7f375e6f6b, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 63137bf836, _key_scope: 76d1221e43,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: 63137bf836, _run_id: 380f090894, _source_key: 4487ed3afd, _version: 9400f1b21c,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 61ef366f00, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: b272bb0699
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 5d52a1fc21,
        _key_scope: 82e3ebc21f, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: 5d52a1fc21, _run_id: 672d973aae, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: a475565526
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: 30a3d0bc4b, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: 19b6c6d11f, _key_scope: 8c5122bf36,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: b305da1b80, _run_id: f15df91e74, _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.продажи:
      rows: 2
      whole: ee57b8eeaa
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: b000957df5,
        _key_scope: 085e999656, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: b000957df5, _run_id: 71aa5a3736, _source_key: de91de5545,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 914747af07
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: 0ff4f65c2e, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: b000957df5, _key_scope: 085e999656,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: b000957df5, _run_id: 71aa5a3736, _source_key: de91de5545, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1145
      whole: 346afd9c75
      values: {address_offset: 1397c3b8d0, address_shard: 325ad97236, checked_at: 75217c27b6, connector_id: 8408f11396, entity: 171bbf24b2, failed_rules: 332062a6a1,
        ingestion_run_id: d1df74ecef, is_valid: 0d726fe5dc, source_key: 6157e13230, tenant_id: e7aef33134, warnings: f0b2539f4a}
    system.dead_letters:
      rows: 1
      whole: a6676e570d
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: f48d9a6726, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: 38c517d296,
        location: eddce9235d, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 35eef36129, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 31dd3a8539}
    system.runs:
      rows: 16
      whole: 7a7d6f22d4
      values: {accepted: a4c8a118d2, bytes: f3ae3d131c, commits: 94867ecd55, connector: 3f8faa7c87, connector_id: 96d751f969, deleted: 6e286628ad,
        ended_at: 78781c361b, entity: 51359665f6, error: 1f07898151, exact: 4ca5c024a5, flagged: 6e286628ad, inserted: e87cbc13e8, mode: 6f3f6fab8d,
        read: d2d9009aaf, rejected: b06c24afd5, replay_of: 1f07898151, run_id: 52f48c6410, stale: 6f918c9331, started_at: 05d85dc08c, status: 0df5a65255,
        trigger: 4199b1b6af, unchanged: 6e286628ad, unmapped: 6e286628ad, updated: 6fcd22fd46, waits_for: 1f07898151, waits_since: 1f07898151,
        warned: 6e286628ad}
  connector:
    inventory:
      id: 01a2db80-1637-7666-b7db-a6dbde850020
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2db81-2a21-72c4-b699-efe165974fb8
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2db7f-ebf6-757e-8462-4e586018f68f
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2db80-09b3-7340-8b96-2b6225b9f379
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2db80-5df1-72ad-99ee-de97ac64fe98
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2db80-5911-778e-b3fa-73c7636a4d5b
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2db80-7189-7727-a537-b13543c09cd9
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2db80-3f29-738f-98ff-d5eb2dd275c0
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    продажи:
      id: 01a2db80-0f34-77b8-b1f3-4fbda533fdf4
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_drafts: {id: 01a2db81-b4ec-70e4-881b-8cfcaf3dc944, pack: null}
    bronze.files_members: {id: 01a2db81-2bb0-7707-bdf3-53047e9c74b7, pack: null}
    bronze.files_notes: {id: 01a2db7f-ed04-7319-a79b-be2d5d0f04cb, pack: null}
    bronze.files_probes: {id: 01a2db80-0b10-7421-a7f9-cde272fd5147, pack: null}
    bronze.files_quotas: {id: 01a2db80-5aaa-7341-bc8b-8a806bc409e7, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2db80-731c-7219-b32f-dd6ea3cf9630, pack: null}
    bronze.files_shelves: {id: 01a2db80-4140-72f6-8dd8-63b9560199b4, pack: null}
    bronze.files_stock: {id: 01a2db80-179e-70b2-aa18-8e8d06fdb750, pack: null}
    bronze.files_продажи: {id: 01a2db80-1064-772c-a441-ff1ded5bba62, pack: null}
    silver.inventory: {id: 01a2db80-16a7-744b-9a8c-9d3c565d6129, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2db80-16a7-744b-9a8c-9d3b324a1a71, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2db81-2aa1-74f9-b12f-2332c32e7a41, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2db81-2aa1-74f9-b12f-2331859d99b6, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2db7f-ea9a-7670-bf44-cbe102b2940f, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2db7f-ea9a-7670-bf44-cbe0660e40a9, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2db80-0a38-712d-b499-9933a7725b19, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2db80-0a38-712d-b499-99325e20bc82, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2db80-5986-7310-8acb-ba54d6f34c0d, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2db80-5986-7310-8acb-ba5317ed6bf1, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2db80-7235-737c-9ce9-7350ba26f8f1, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2db80-7235-737c-9ce9-734f39466275, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2db80-3fe7-77cf-9c49-b2f20f1ce421, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2db80-3fe7-77cf-9c49-b2f11f21670a, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.продажи: {id: 01a2db80-0f92-7471-87fe-a797a6797f36, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2db80-0f92-7471-87fe-a79636e1f782, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.badges: {id: 01a2db80-858a-76cc-8100-80d4a0bd681d, pack: 93156c2c0908ed9250b617668e7c14a1a40662cd7f9e067753678d4ba16dc65b}
    gold.first_shifts: {id: 01a2db80-783c-7568-8e62-cb367f1fb096, pack: ac53ea5dc94c5adf33a71ac592bf088f2eb7879df7ef8c4e013631873350cb9d}
    gold.rota: {id: 01a2db80-7a08-732c-b693-fec3afa761e4, pack: bc723a1179b7c681a88c0aebadf3963bdc5e03a39b34578fc280ba4e1569ae51}
    gold.staging__shifts: {id: 01a2db80-6f3f-7119-b506-08c3476b7f40, pack: bf1c00d292a3abacd3e55f534ec8e12baea0eeccca3424eed43a0727c35a8e4f}
    platinum.note_text: {id: 01a2db7f-f55c-7126-b4c3-b45a554c7c04, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2db7f-f809-71fd-8a8b-e45981ddb1e4, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2db7f-e821-7193-9294-7b20d7864072, pack: null}
    system.dead_letters: {id: 01a2db7f-e826-7700-b7bf-d71e0b7ee56f, pack: null}
