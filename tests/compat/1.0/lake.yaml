acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: fd3f64ae4e
      values: {_connector_id: 8ca1f7783e, _event_time: 74234e98af, _ingested_at: 3bf64ea928, _location: 5c1e6e1652, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: f6e8326db0, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: 67f4212d15
      values: {_connector_id: a604e183af, _event_time: b0e05b8a10, _ingested_at: 84b24604e7, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: e3516fac5e, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: c9ccf20f04
      values: {_built_at: 6d2878c6b8, _snapshot: 37834f2f25, as_of_date: 4cb7f522c9, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: c4b31482c0
      values: {_built_at: f290bdf1e9, _snapshot: ff4c4fe2ac, as_of_date: 29df6299df, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 2ce8116f95
      values: {_built_at: dd00fcecc1, _snapshot: 02c403fecc, as_of_date: 6ff7847ebb, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 3d8cf3080d
      values: {_built_at: 326f692061, _snapshot: 27d2cd6da3, as_of_date: 5547e6e990, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: 19b40878e8
      values: {_built_at: 1ee4a86e76, _snapshot: ad57366865, as_of_date: 4cb7f522c9, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: c7c7c15f00
      values: {_built_at: 1a89451c1b, _snapshot: 3863f59d7e, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 6a2dbed592
      values: {_built_at: 4cac87736a, _snapshot: 2f634212a4, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 828cf6c0f0
      values: {_built_at: d04518447c, _snapshot: 8a4bdb71d2, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 24a19de97b
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 3bf64ea928,
        _key_scope: 8ca1f7783e, _origin: 073171f7f5, _pack: 428212b278, _partition_at: 3bf64ea928, _run_id: f6e8326db0, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: 4f535faf61
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: e4d7f56e0d, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 3bf64ea928, _key_scope: 8ca1f7783e,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: 3bf64ea928, _run_id: f6e8326db0, _source_key: '7986405995', _version: d4735e3a26,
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
      whole: b09a8190f5
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 729df06a4e,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: f8f86ee185, _partition_at: 9691c6673d, _run_id: 5b42139463, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: 7c350c6fe4, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: 07d5cbe81b, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 3154867a83
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: a13721e34d, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 941ac959c2, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: edb8e6dde7, _partition_at: 4f6c904437, _run_id: 48f9b2c00c, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: c32fd827ea, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 7a781344ae, total_contract_value: c74478a277,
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
      whole: ce7c5a5a17
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: 70d26ac4e2, connector_id: 10e49d31cc, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: 18ae85b2a6, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: 194899a600, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: 5a04a4ca11
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 7c6d20a4bf, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: d35bd4898a,
        location: 1b81345325, pack: 9c9f0a0817, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 13ddeb31fb, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: ecf5414a67}
    system.runs:
      rows: 3
      whole: e09e9b101f
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: a59fbee415, deleted: 23be1581ee,
        ended_at: a6e7fd82b6, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: 1d5e84fe72, stale: 111ad62cc0, started_at: 7a2abf981a, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2d5d4-5d99-7083-89ef-611757648718
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2d5d5-518b-7101-8511-19257fe0fcd4
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2d5d4-5d67-73ef-ba67-93c1a3c430dd
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2d5d5-51d7-7424-8c44-be6e0754722e, pack: null}
    bronze.files_opportunity: {id: 01a2d5d4-5e46-7329-a08e-5ef02334b8a8, pack: null}
    silver.customer_override: {id: 01a2d5d4-58ba-7528-9b43-a47ee05e58a2, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.customer_override__changes: {id: 01a2d5d4-58ba-7528-9b43-a47d992e73cd, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.daily_usage: {id: 01a2d5d5-5296-72ce-88a0-0b1bf255ce14, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2d5d5-5296-72ce-88a0-0b1a7f11ba07, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2d5d5-51a8-74e6-bb88-2c51e549e2c4, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2d5d5-51a8-74e6-bb88-2c5039517aed, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2d5d4-58b9-7487-8ce5-3c0c7f88fc12, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_entitlement__changes: {id: 01a2d5d4-58b9-7487-8ce5-3c0b56d903ba, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice: {id: 01a2d5d4-58b9-7487-8ce5-3c10ecd5ae8f, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice__changes: {id: 01a2d5d4-58b9-7487-8ce5-3c0f6b3900d5, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer: {id: 01a2d5d4-58b8-7610-a0b4-8279fbe4eedf, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer__changes: {id: 01a2d5d4-58b8-7610-a0b4-827871d0e1ff, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product: {id: 01a2d5d4-58b7-73bd-a915-92c185962b09, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product__changes: {id: 01a2d5d4-58b7-73bd-a915-92c0a65df7d5, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer: {id: 01a2d5d4-58b8-7610-a0b4-827b6d09aa1d, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer__changes: {id: 01a2d5d4-58b8-7610-a0b4-827a7a0c4c9d, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage: {id: 01a2d5d4-58b9-7487-8ce5-3c0eefd2c11b, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage__changes: {id: 01a2d5d4-58b9-7487-8ce5-3c0dd0640bc0, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override: {id: 01a2d5d4-58ba-7528-9b43-a47cb10f6756, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override__changes: {id: 01a2d5d4-58ba-7528-9b43-a47bae7a5015, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association: {id: 01a2d5d4-58b7-73bd-a915-92bff8d37412, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association__changes: {id: 01a2d5d4-58b7-73bd-a915-92be7ad8653b, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity: {id: 01a2d5d4-58b5-73b3-a8cf-c27553e1e96e, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity__changes: {id: 01a2d5d4-58b5-73b3-a8cf-c274fc951090, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement: {id: 01a2d5d4-58b6-7123-9f54-ff35fcf8862c, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement__changes: {id: 01a2d5d4-58b6-7123-9f54-ff34fff122bb, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation: {id: 01a2d5d4-58b7-73bd-a915-92bde5522171, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation__changes: {id: 01a2d5d4-58b7-73bd-a915-92bcba6aaefd, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead: {id: 01a2d5d4-58b6-7123-9f54-ff33dd90240c, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead__changes: {id: 01a2d5d4-58b6-7123-9f54-ff3227422492, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity: {id: 01a2d5d4-58b4-70af-b1ae-6a740e0d4980, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity__changes: {id: 01a2d5d4-58b4-70af-b1ae-6a73967f3994, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution: {id: 01a2d5d4-58b6-7123-9f54-ff31c6665fc4, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution__changes: {id: 01a2d5d4-58b6-7123-9f54-ff3093f07aab, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription: {id: 01a2d5d4-58b8-7610-a0b4-827d129357dc, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription__changes: {id: 01a2d5d4-58b8-7610-a0b4-827c0ccea75d, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.compliance_mart: {id: 01a2d5d4-9e2e-7496-ac94-9ee4cb345731, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.contract_invoices: {id: 01a2d5d5-5620-7598-b4c4-abc803718b01, pack: e7f3b8d654b46e75ebc9f1362d82a8e45e9046a3a9fafad1a866edf2fdce78fd}
    gold.pipeline_mart: {id: 01a2d5d4-67e8-722e-9fad-28f919b22002, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.review_changes: {id: 01a2d5d4-9ce5-7489-8f8d-18599ab16c19, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.stage_visits: {id: 01a2d5d4-66bb-7774-9736-99e1d7681ea4, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.wins: {id: 01a2d5d5-9490-7497-abde-2de319e1d172, pack: e7f3b8d654b46e75ebc9f1362d82a8e45e9046a3a9fafad1a866edf2fdce78fd}
    platinum.customer_clusters: {id: 01a2d5d5-4f8b-751b-9183-bfdba331b856, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.edges: {id: 01a2d5d4-774e-77dc-8132-e286669cc5cc, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.nodes: {id: 01a2d5d4-762f-74ac-838d-cdb00d0851f7, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.opportunity_text: {id: 01a2d5d4-6563-7424-9204-3fbaa95b8aea, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    system.data_quality_results: {id: 01a2d5d4-53e3-76ad-951f-ef89e2c3e888, pack: null}
    system.dead_letters: {id: 01a2d5d4-53e3-76ad-951f-ef8ac9e5a640, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 06789fe074
      values: {_connector_id: 13594d5be3, _event_time: 3b903517c2, _ingested_at: cce1378142, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: 8cf05dc2ce, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: c523727b65
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 3492f1254b,
        _key_scope: 438239456a, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 7244a1d505, _run_id: b159d0e699, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 88c09501e0
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 5337c6ecfa, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: a2120645da, _key_scope: 676289ac93,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: bc60d5a2b5, _run_id: 5dc7908dd2, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 1c56654f80
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: cce1378142, connector_id: 13594d5be3, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: 8cf05dc2ce, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 2cf1b1456e, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 5622b58854
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: 2ef73efb1c, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 117143d040,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: a7b6a6fd9c, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: e8d2141fea}
    system.runs:
      rows: 1
      whole: 2e9f5f6bc6
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 2ef73efb1c, deleted: 5feceb66ff,
        ended_at: 9f6b6c4840, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 38d5b0b37b, stale: 5feceb66ff, started_at: 5649917ab2, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2d5d6-870d-7570-9dea-7a108141c942
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:42901/', kinds: all}
    team: {url: 'http://127.0.0.1:42901/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2d5d6-8760-717f-ad3f-df84b1db4bc8, pack: null}
    silver.deal: {id: 01a2d5d6-86c8-710d-8649-e7ed45f93ebd, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2d5d6-86c8-710d-8649-e7ec8a3ff4e1, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2d5d4-54de-73ab-851e-18d1898a7580, pack: null}
    system.dead_letters: {id: 01a2d5d4-54de-73ab-851e-18d2f189d352, pack: null}
initech:
  tables:
    bronze.files_drafts:
      rows: 2
      whole: 532954a785
      values: {_connector_id: 2680fde13b, _event_time: 491c90f2dc, _ingested_at: ec92427793, _location: 03f93e676d, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: 46996ea332, _shard: 959726af02, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: 1e9831d791
      values: {_connector_id: 216b25c0c5, _event_time: 839081c442, _ingested_at: 318e7a37f2, _location: ec5f419422, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: f2efbf075d, _shard: 86599bf5f1, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 563b1255dc
      values: {_connector_id: d5b2b9afd8, _event_time: b3f4f05a0d, _ingested_at: ebe7c80f25, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: f623c97216, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: ded5f65c48
      values: {_connector_id: a3a075b52e, _event_time: 643f5cc3b0, _ingested_at: 75610a845b, _location: b86a7428d6, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 93c28d2649, _shard: 52aab3d2c2, _source_key: ece2aee55d, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: e15a08931c
      values: {_connector_id: fc2c019695, _event_time: a70255528d, _ingested_at: b7e056d5ad, _location: 174c2c5854, _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: fecb0770b0, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 6d93e9ca17
      values: {_connector_id: 0e58cabb7c, _event_time: 74234e98af, _ingested_at: 76988a3112, _location: bd3b7fbb1d, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: 076b4ecf5d, _shard: 4fc82b26ae, _source_key: 5f89d1f1b5, _source_version: 74234e98af,
        payload: 0eb86018f8}
    bronze.files_shelves:
      rows: 5
      whole: 2242f08edb
      values: {_connector_id: c5ffe4d888, _event_time: 3b903517c2, _ingested_at: af50c74e8f, _location: b7e8c797d2, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: 2b5d9f74f7, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_stock:
      rows: 6
      whole: b20d4ba3b8
      values: {_connector_id: b8923b73e0, _event_time: a70255528d, _ingested_at: c5be8fa409, _location: e3ba2f4257, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 3b1e71d556, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: 183a60a2a1
      values: {_connector_id: b31b1c4bb8, _event_time: 491c90f2dc, _ingested_at: d8928d87dc, _location: 90143abbd2, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: ee52d59a82, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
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
      whole: 2ca1b97749
      values: {_key_scope: ed06b7532a, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 4c222b8abe
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 8976db753d,
        _key_scope: 4a8b794197, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: 8976db753d, _run_id: f81177be4e, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 4c7549de15
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: 51d05f25df, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: c08be2e094, _key_scope: 6fc14c7d6f,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: afe924c177, _run_id: 4f32e19425, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: e4a758931e
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 83fca65934,
        _key_scope: 303cb9aae3, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 83fca65934, _run_id: 33b446062d, _source_key: abc82d04d7,
        _version: 31050dd144, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: b97a594b01
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 31050dd144,
        _changed_at: fdce95c750, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 83fca65934, _key_scope: 303cb9aae3,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 83fca65934, _run_id: 33b446062d, _source_key: abc82d04d7, _version: 31050dd144,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: cba6a01454
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: 202e70d6aa,
        _key_scope: ed06b7532a, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: bf1f77144c, _run_id: 7b2f7f058e, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 4e0478617b
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: e942200553, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: 93d89c4459, _key_scope: 7ddcbbb58c,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 69b5ae4e05, _run_id: 745e240876, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: e337d0be38
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 75610a845b,
        _key_scope: a3a075b52e, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 75610a845b, _run_id: 93c28d2649, _source_key: ece2aee55d,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: b6197bcd61
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: 8859cb36a5, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 75610a845b, _key_scope: a3a075b52e,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 75610a845b, _run_id: 93c28d2649, _source_key: ece2aee55d, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: 9b5c1e5c0e
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: bae1caf327,
        _key_scope: 596e4ac908, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: cec61157e2, _run_id: da281b287b, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: b7221deb68
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: ecc1188a3c, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 76ca97f078, _key_scope: b204304094,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: e281471060, _run_id: 5cca842827, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 475329910f
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 76988a3112,
        _key_scope: 0e58cabb7c, _origin: 073171f7f5, _pack: a874982da2, _partition_at: 76988a3112, _run_id: 076b4ecf5d, _source_key: 5f89d1f1b5,
        _version: 9400f1b21c, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: a9e48a61a1, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 8eee5f204e
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 9400f1b21c,
        _changed_at: 2d5d4ff1e4, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 76988a3112, _key_scope: 0e58cabb7c,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: 76988a3112, _run_id: 076b4ecf5d, _source_key: 5f89d1f1b5, _version: 9400f1b21c,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: a9e48a61a1, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: 992b8bfdea
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 64d49647df,
        _key_scope: b18a129cca, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: 64d49647df, _run_id: 506d74e503, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: 4df9f947e1
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: 65e30f9058, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: d40d591916, _key_scope: 8be0aa6dc2,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: cb4d379ab2, _run_id: 388e90782b, _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.продажи:
      rows: 2
      whole: 4edc33cccf
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: d8928d87dc,
        _key_scope: b31b1c4bb8, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: d8928d87dc, _run_id: ee52d59a82, _source_key: fd23e44c55,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: aa24163805
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: e16318849c, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: d8928d87dc, _key_scope: b31b1c4bb8,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: d8928d87dc, _run_id: ee52d59a82, _source_key: fd23e44c55, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1145
      whole: 2f88796e4d
      values: {address_offset: 1397c3b8d0, address_shard: 325ad97236, checked_at: e990e99b20, connector_id: 1380079b89, entity: 171bbf24b2, failed_rules: 332062a6a1,
        ingestion_run_id: 6f2a07b434, is_valid: 0d726fe5dc, source_key: 1e4e9622b3, tenant_id: 85c85e86e1, warnings: f0b2539f4a}
    system.dead_letters:
      rows: 1
      whole: 026d4fa999
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: 6c97c24a26, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: f5d9ccce86,
        location: a0351a5abe, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: a6ff4ec7f4, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: cfdc5df35d}
    system.runs:
      rows: 16
      whole: ed9481f629
      values: {accepted: a4c8a118d2, bytes: f3ae3d131c, commits: 94867ecd55, connector: 3f8faa7c87, connector_id: 6a92950570, deleted: 6e286628ad,
        ended_at: bfa9f9ef7f, entity: 51359665f6, error: 1f07898151, exact: 4ca5c024a5, flagged: 6e286628ad, inserted: e87cbc13e8, mode: 6f3f6fab8d,
        read: d2d9009aaf, rejected: b06c24afd5, replay_of: 1f07898151, run_id: cc600fb02b, stale: 6f918c9331, started_at: fba9f4be0c, status: 0df5a65255,
        trigger: 4199b1b6af, unchanged: 6e286628ad, unmapped: 6e286628ad, updated: 6fcd22fd46, waits_for: 1f07898151, waits_since: 1f07898151,
        warned: 6e286628ad}
  connector:
    inventory:
      id: 01a2d5d6-a381-7724-9f11-c7f97e4c4c18
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2d5d6-de50-740b-a461-d2e853d7be63
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2d5d6-8ed3-7242-b0bd-c62ff9d2b3d6
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2d5d6-9fd9-7297-b743-5eb6cfcf7f0b
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2d5d6-b37f-703d-b382-1e106dae8c8c
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2d5d6-b270-767d-ac55-e7ab289f0899
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2d5d6-b7ff-725f-8106-9c827fc2d95a
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2d5d6-ad5a-715f-b38c-62f8c5c79b0c
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    продажи:
      id: 01a2d5d6-a194-77c4-9da4-b6f10cf79e3e
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_drafts: {id: 01a2d5d6-fc91-72a2-8d30-07143005f74d, pack: null}
    bronze.files_members: {id: 01a2d5d6-deae-7147-ab52-9cfdc36fceaf, pack: null}
    bronze.files_notes: {id: 01a2d5d6-8eff-731f-a42e-4a01a76c95aa, pack: null}
    bronze.files_probes: {id: 01a2d5d6-a041-72fc-bcbd-d909baf40942, pack: null}
    bronze.files_quotas: {id: 01a2d5d6-b2c8-7210-80a6-83093455ccd8, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2d5d6-b86e-7479-9ea0-8fd8839bfef7, pack: null}
    bronze.files_shelves: {id: 01a2d5d6-addb-70a4-887b-9ace474ead34, pack: null}
    bronze.files_stock: {id: 01a2d5d6-a3ef-71f8-88e5-0ba1909f5795, pack: null}
    bronze.files_продажи: {id: 01a2d5d6-a1db-72de-9a17-ac836918abdc, pack: null}
    silver.inventory: {id: 01a2d5d6-a39c-7663-8e3a-aa87da6962d5, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2d5d6-a39c-7663-8e3a-aa86cac00cc7, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2d5d6-de74-72d0-9e78-ea35b98bbc1a, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2d5d6-de74-72d0-9e78-ea34556aea05, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2d5d6-8e94-7709-b1ba-bb6fd895f556, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2d5d6-8e94-7709-b1ba-bb6ea2cfd1aa, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2d5d6-9ff4-72aa-9cd4-33b302147e78, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2d5d6-9ff4-72aa-9cd4-33b2a50a2d8f, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2d5d6-b292-776c-b746-b8221951f6c8, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2d5d6-b292-776c-b746-b82184d0fa1d, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2d5d6-b818-75b8-8b6a-d6c4ec6e2ce9, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2d5d6-b818-75b8-8b6a-d6c3a07e8b0e, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2d5d6-ad85-7091-849d-67444be6b129, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2d5d6-ad84-7111-bdb2-439307dae382, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.продажи: {id: 01a2d5d6-a1a6-72ed-a041-9325fc40ca21, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2d5d6-a1a6-72ed-a041-9324fb72de14, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.first_shifts: {id: 01a2d5d6-b9e2-7764-acef-330f3361e6fa, pack: bfe46e2a1875e459e206967e740c69157fffc9df51146cea738a96cfaf663cb6}
    gold.rota: {id: 01a2d5d6-bad7-7675-a75c-2089d559b991, pack: db31acc08fd60b6bf15568c031fefdb172e91623180b85ba352f9851e24d6ac5}
    gold.staging__shifts: {id: 01a2d5d6-b797-7303-9ee5-935b4b62a09e, pack: cb974c5cb3dad8a95d2a82960161181d794da97ff66a3aa9c2d06705d2c56ff9}
    platinum.note_text: {id: 01a2d5d6-934b-7206-a46c-72b5f7ccccd1, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2d5d6-97a8-76e7-be65-8111d2d34c84, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2d5d6-8e0b-736e-bb75-565cd8137a6f, pack: null}
    system.dead_letters: {id: 01a2d5d6-8e0b-736e-bb75-565d25ef727e, pack: null}
