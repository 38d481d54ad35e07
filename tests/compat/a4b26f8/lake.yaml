acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: 97fdc39d6e
      values: {_connector_id: 08baf48e6f, _event_time: 74234e98af, _ingested_at: 8c513f1287, _location: 725396f1a4, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: 367a146fde, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: 960e908715
      values: {_connector_id: b4e19f6a81, _event_time: b0e05b8a10, _ingested_at: 10588bc5cd, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: 13698cb351, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: 1ca5815fc0
      values: {_built_at: ff200572c0, _snapshot: 3346f2bbf6, as_of_date: 49a797306c, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: '1404575537'
      values: {_built_at: d8b779cba2, _snapshot: bd74d240b0, as_of_date: 6e339079c6, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 5a0d7abc4f
      values: {_built_at: 1c353de821, _snapshot: 0abfc8d821, as_of_date: b22bdfcf63, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 05adb22a4f
      values: {_built_at: 4ac08c7070, _snapshot: 1235ac6e71, as_of_date: 604e0ade8b, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: c2625d31fe
      values: {_built_at: a6a6315077, _snapshot: 482d9673cf, as_of_date: 49a797306c, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: 3445f5a3cc
      values: {_built_at: 51ec6fe59f, _snapshot: 432b28cb28, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: a95fe948f5
      values: {_built_at: 0596fad7b4, _snapshot: eddf4c20a3, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: e750bca05b
      values: {_built_at: 9aeace5a77, _snapshot: 2ddfac3c80, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 8cd090020f
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8c513f1287,
        _key_scope: 08baf48e6f, _origin: 073171f7f5, _pack: 428212b278, _partition_at: 8c513f1287, _run_id: 367a146fde, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: 98a9e8cd81
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: 3eca39a480, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8c513f1287, _key_scope: 08baf48e6f,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: 8c513f1287, _run_id: 367a146fde, _source_key: '7986405995', _version: d4735e3a26,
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
      whole: 70953e1145
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 23a5e73b4e,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: f8f86ee185, _partition_at: 9691c6673d, _run_id: 370680d75c, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: c7abc9d3ef, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: d3272189ec, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: b19ea22e4f
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: 5019f92665, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 59f8c3c491, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: edb8e6dde7, _partition_at: 4f6c904437, _run_id: 6749b06d59, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: 6a01d031ff, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: a9f2e9d6e6, total_contract_value: c74478a277,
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
      whole: c2031b050c
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: 2e5942a6ba, connector_id: a089ae70cd, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: cc1d19ebf7, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: f70cad8a79, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: c2bb3f87da
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: af9c6c29ff, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 7df8f98f5d,
        location: 1b81345325, pack: 9c9f0a0817, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: e79457c2cc, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 2165eb1006}
    system.runs:
      rows: 3
      whole: 58c0d14c7d
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: effd260c12, deleted: 23be1581ee,
        ended_at: 9089b29fd0, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: 6dab7858d0, stale: 111ad62cc0, started_at: a7d95e7c1a, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2daa3-7e1a-774c-980c-4e9397916c3e
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2daa4-a0a0-7636-8163-a54e497819c9
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2daa3-7cd6-7587-af20-0797a910532f
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2daa4-a2c9-7416-a199-d4c09329c378, pack: null}
    bronze.files_opportunity: {id: 01a2daa3-81b0-7646-93f8-c6f15cade8ef, pack: null}
    silver.customer_override: {id: 01a2daa3-686b-70ff-ae9d-90174b6fa2e1, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.customer_override__changes: {id: 01a2daa3-686a-73a6-8627-f323b5a61838, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.daily_usage: {id: 01a2daa4-ab22-7196-8ba9-47642f24545c, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2daa4-ab13-73b3-a3f6-f8ecb5c9bc6f, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2daa4-a142-778d-b46f-3ef6b3e20257, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2daa4-a13c-7585-8913-ffd3cb0cdcc2, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2daa3-6862-7114-b6ae-2b6c904b9720, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_entitlement__changes: {id: 01a2daa3-6862-7114-b6ae-2b6b04903eb8, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice: {id: 01a2daa3-6869-76f4-ad52-83ed2c5b40c6, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_invoice__changes: {id: 01a2daa3-6868-71e6-9c95-98bc0e6c69ab, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer: {id: 01a2daa3-6853-74a5-95f6-728171248620, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_offer__changes: {id: 01a2daa3-6853-74a5-95f6-72803235ae99, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product: {id: 01a2daa3-6852-7734-882c-7da0ed390a15, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_product__changes: {id: 01a2daa3-6848-71c1-8e4c-60311be1b382, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer: {id: 01a2daa3-6857-7297-99c5-6b68e6972957, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.marketplace_public_offer__changes: {id: 01a2daa3-6857-7297-99c5-6b67787fef57, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage: {id: 01a2daa3-6863-7026-95ad-2ba2dfde9728, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.meter_usage__changes: {id: 01a2daa3-6863-7026-95ad-2ba143b6308c, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override: {id: 01a2daa3-686a-73a6-8627-f32209e055ce, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.mrr_override__changes: {id: 01a2daa3-686a-73a6-8627-f3216c8391c4, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association: {id: 01a2daa3-6846-75fc-9443-9869164244e1, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_association__changes: {id: 01a2daa3-6846-75fc-9443-9868d2685587, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity: {id: 01a2daa3-682e-767f-84c4-49636345ea2a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_aws_opportunity__changes: {id: 01a2daa3-682d-7319-a9c0-8a88a0405c30, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement: {id: 01a2daa3-683e-7395-b200-c8bde72c19f8, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_engagement__changes: {id: 01a2daa3-683e-7395-b200-c8bc739017ee, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation: {id: 01a2daa3-683f-77fe-b686-03d4b22ac06b, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_invitation__changes: {id: 01a2daa3-683f-77fe-b686-03d334b264e0, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead: {id: 01a2daa3-6839-7280-b56d-c7389a1b521b, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_lead__changes: {id: 01a2daa3-6839-7280-b56d-c737b8207e14, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity: {id: 01a2daa3-6827-73c6-b0df-9ede92b9dd60, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_opportunity__changes: {id: 01a2daa3-6820-7514-b1e5-deffc0a70abc, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution: {id: 01a2daa3-682f-7125-b085-fbb900dd699b, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.partner_central_solution__changes: {id: 01a2daa3-682f-7125-b085-fbb88c7b3439, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription: {id: 01a2daa3-6861-77c1-8660-c561758d6216, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    silver.subscription__changes: {id: 01a2daa3-6861-77c1-8660-c5606c396e4a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.compliance_mart: {id: 01a2daa3-df11-75c7-be37-c7e5a2935ef5, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.contract_invoices: {id: 01a2daa4-ccc7-759e-a1a4-d1efbdccb3b3, pack: 7e8edb1b65ab946f5f657070bd3ce3204c7cbadeef26703cd2efe06b87073cb9}
    gold.pipeline_mart: {id: 01a2daa3-bb03-778a-96e8-f36e8cd7ae64, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.review_changes: {id: 01a2daa3-d6ba-717b-bdf5-2e4af4d67132, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.stage_visits: {id: 01a2daa3-aed2-70e6-a31f-15288288202a, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    gold.wins: {id: 01a2daa5-188f-7492-a037-dd225b710f28, pack: 7e8edb1b65ab946f5f657070bd3ce3204c7cbadeef26703cd2efe06b87073cb9}
    platinum.customer_clusters: {id: 01a2daa4-96f2-7415-b951-cf2724dbd97d, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.edges: {id: 01a2daa3-cc0c-7578-9072-2b0a3d3a245b, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.nodes: {id: 01a2daa3-c222-7246-a135-9c18b47eab75, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    platinum.opportunity_text: {id: 01a2daa3-b9ce-76a1-a793-a54787607106, pack: c98dec4d19c9c98e0d2ca5ad238a6205d63be7bd44776d96a570ec32745720dc}
    system.data_quality_results: {id: 01a2daa3-45ec-75bf-9fe2-8cdd65496329, pack: null}
    system.dead_letters: {id: 01a2daa3-45ed-7449-be24-61454cb54435, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 9ac65c3a5e
      values: {_connector_id: 6ae6df2d05, _event_time: 3b903517c2, _ingested_at: bee5f22866, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: c536f6d5bd, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 61f7fdb250
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 869692dc80,
        _key_scope: 2cd4564181, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: df136e0d7d, _run_id: 2a74db2355, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 1ad4d66d97
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 11025fd8b4, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 8e755ee5a9, _key_scope: bd1223f88b,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: f76c33be3c, _run_id: abd3895f3f, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 20f2bba87c
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: bee5f22866, connector_id: 6ae6df2d05, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: c536f6d5bd, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: ea5e219029, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 6bf59a0105
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: cbebc9e7d8, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: a97afc4f08,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: d31413374a, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 270473c8f4}
    system.runs:
      rows: 1
      whole: c3732e922b
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: cbebc9e7d8, deleted: 5feceb66ff,
        ended_at: e19bf38082, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 95554e3988, stale: 5feceb66ff, started_at: e1832b9bda, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2daa6-2dbd-77c2-8a15-94bc70925c81
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:42745/', kinds: all}
    team: {url: 'http://127.0.0.1:42745/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2daa6-30f7-7461-8374-6b129414919d, pack: null}
    silver.deal: {id: 01a2daa6-2bb0-77bd-b4c7-e73c323717d2, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2daa6-2baf-735b-aabc-6d5fb0a39760, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2daa3-486a-77d7-8641-02079c997151, pack: null}
    system.dead_letters: {id: 01a2daa3-486b-77e6-ad82-e85b5a5b72fb, pack: null}
initech:
  tables:
    bronze.files_drafts:
      rows: 2
      whole: 1f9e56711e
      values: {_connector_id: ab104a518a, _event_time: 491c90f2dc, _ingested_at: 978613a388, _location: bf19f8a7d1, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: 1d95f84fda, _shard: 959726af02, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: 04b7531fad
      values: {_connector_id: c45811749b, _event_time: 839081c442, _ingested_at: 5a9c5c1f06, _location: 0fe46c9aac, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: 3b048c8dd4, _shard: 86599bf5f1, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: c5dd2d33d9
      values: {_connector_id: b74140e881, _event_time: b3f4f05a0d, _ingested_at: 68ec42ce19, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 665ad848ab, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 97adcbdbb2
      values: {_connector_id: ec854b1678, _event_time: 643f5cc3b0, _ingested_at: 4fbd3ce191, _location: 806a23aacb, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 6dfb673cba, _shard: 52aab3d2c2, _source_key: c57236a284, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: 883da60f10
      values: {_connector_id: 1a0531c7af, _event_time: a70255528d, _ingested_at: db2206450f, _location: 3e26e7baea, _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: 9b8aa9d7d7, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 23afcf6b06
      values: {_connector_id: 05c876f65a, _event_time: 74234e98af, _ingested_at: 99c36a6d0c, _location: 0bc5b05d4e, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: fd22691387, _shard: 4fc82b26ae, _source_key: f5bf8f2f70, _source_version: 74234e98af,
        payload: 6ac5b790a1}
    bronze.files_shelves:
      rows: 5
      whole: 2659682d79
      values: {_connector_id: 21f851a011, _event_time: 3b903517c2, _ingested_at: c9e61499ae, _location: '2387709800', _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: 59caada201, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_stock:
      rows: 6
      whole: b554795869
      values: {_connector_id: 5df48de6e0, _event_time: a70255528d, _ingested_at: 241582f183, _location: 14a7e3628a, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: fb60357b74, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: f06b8f36a2
      values: {_connector_id: 1e7c4efc56, _event_time: 491c90f2dc, _ingested_at: 8972e919f4, _location: dac646b4c0, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 2e447dd95a, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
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
      whole: d715ca16dc
      values: {_key_scope: 35c26c329e, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: fb8ecc4e37
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: ecbad06177,
        _key_scope: 5efa46a765, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: ecbad06177, _run_id: 7cc49eacd9, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: c57534c2ea
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: 243367d62d, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: 67e1531de0, _key_scope: a5eaa23c0f,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: 4fcee74fdc, _run_id: b806ae9fea, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: ccd9a9e708
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 3c4c9de9dc,
        _key_scope: 67eee22a98, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 3c4c9de9dc, _run_id: 3d2bad6d5c, _source_key: abc82d04d7,
        _version: 31050dd144, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: ca213d84ed
      values: {_address_offset: a5803a9b3e, _address_shard: 0e29722da7, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 31050dd144,
        _changed_at: 5a105a850a, _commit_seq: 31050dd144, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 3c4c9de9dc, _key_scope: 67eee22a98,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 3c4c9de9dc, _run_id: 3d2bad6d5c, _source_key: abc82d04d7, _version: 31050dd144,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 82ffb36fe9
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: a9378a2bc1,
        _key_scope: 35c26c329e, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 19fb9270e2, _run_id: 295e5c0c9b, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 51d68274d4
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: 20f1135b4e, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: aa4e52b0b4, _key_scope: 726e4eeaea,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: e42b28991d, _run_id: de39e42ce2, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: bf6f121340
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 4fbd3ce191,
        _key_scope: ec854b1678, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 4fbd3ce191, _run_id: 6dfb673cba, _source_key: c57236a284,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: aed75d49eb
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: b647e5d64f, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 4fbd3ce191, _key_scope: ec854b1678,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 4fbd3ce191, _run_id: 6dfb673cba, _source_key: c57236a284, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: eb645345b4
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 368e8b2423,
        _key_scope: 4cddfa275a, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: 66cc2266cf, _run_id: b54b566228, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: ce90b90015
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: c057d70d5b, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: ea43292cc3, _key_scope: f51503d724,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: 99387586d4, _run_id: 1e9b2ad65e, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: d8044ab8ed
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 99c36a6d0c,
        _key_scope: 05c876f65a, _origin: 073171f7f5, _pack: a874982da2, _partition_at: 99c36a6d0c, _run_id: fd22691387, _source_key: f5bf8f2f70,
        _version: 9400f1b21c, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 74d5d1ec67, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 5b1cb5da5e
      values: {_address_offset: 5feceb66ff, _address_shard: 4fc82b26ae, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 9400f1b21c,
        _changed_at: cddc3ca441, _commit_seq: 9400f1b21c, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 99c36a6d0c, _key_scope: 05c876f65a,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: 99c36a6d0c, _run_id: fd22691387, _source_key: f5bf8f2f70, _version: 9400f1b21c,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 74d5d1ec67, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: 5beca53cfa
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 0c7ff1bdbf,
        _key_scope: 8ea4dfbe38, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: 0c7ff1bdbf, _run_id: 9570ad0009, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: 04b426bf65
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: a765dc588c, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: 4e2c5aea45, _key_scope: 09830bae55,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: 04af78d78a, _run_id: 94a37eff4f, _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.продажи:
      rows: 2
      whole: 9985013d87
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 8972e919f4,
        _key_scope: 1e7c4efc56, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 8972e919f4, _run_id: 2e447dd95a, _source_key: 09890716a6,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 57cf804430
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: eca0eb737f, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 8972e919f4, _key_scope: 1e7c4efc56,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 8972e919f4, _run_id: 2e447dd95a, _source_key: 09890716a6, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1145
      whole: f49b17d769
      values: {address_offset: 1397c3b8d0, address_shard: 325ad97236, checked_at: 89883c5c8e, connector_id: 4f2cb9a4ad, entity: 171bbf24b2, failed_rules: 332062a6a1,
        ingestion_run_id: 2d479f89b2, is_valid: 0d726fe5dc, source_key: a7cb132b2d, tenant_id: 2a21279560, warnings: f0b2539f4a}
    system.dead_letters:
      rows: 1
      whole: e3e8b093bd
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: 0de2df099d, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: f00484aedc,
        location: ae8875a287, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 5b732f7f7a, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 7a57a6adaa}
    system.runs:
      rows: 16
      whole: 4b70a6c32e
      values: {accepted: a4c8a118d2, bytes: f3ae3d131c, commits: 94867ecd55, connector: 3f8faa7c87, connector_id: '6505704836', deleted: 6e286628ad,
        ended_at: a22b325de7, entity: 51359665f6, error: 1f07898151, exact: 4ca5c024a5, flagged: 6e286628ad, inserted: e87cbc13e8, mode: 6f3f6fab8d,
        read: d2d9009aaf, rejected: b06c24afd5, replay_of: 1f07898151, run_id: 3f9208b176, stale: 6f918c9331, started_at: acd2385c82, status: 0df5a65255,
        trigger: 4199b1b6af, unchanged: 6e286628ad, unmapped: 6e286628ad, updated: 6fcd22fd46, waits_for: 1f07898151, waits_since: 1f07898151,
        warned: 6e286628ad}
  connector:
    inventory:
      id: 01a2daa6-a6cd-7595-bb96-2619a8f0e7af
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2daa8-993c-7016-880f-60ea1b97e881
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2daa6-6d82-7237-b660-a3fed7531d7e
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2daa6-9483-7195-bb8d-274c509e97fb
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2daa6-fd6a-7166-a97f-efd57e14ae28
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2daa6-f4e5-7223-a2e6-394054362957
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2daa7-1be6-70bb-872f-d59551f21d17
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2daa6-d39e-7268-a322-1a3765135296
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    продажи:
      id: 01a2daa6-9cbc-707f-86e0-2f7366832994
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_drafts: {id: 01a2daa9-bb4f-7466-97de-37b6f8a653be, pack: null}
    bronze.files_members: {id: 01a2daa8-9b80-7158-9a9a-9931ee6c66f8, pack: null}
    bronze.files_notes: {id: 01a2daa6-6ed1-723f-afc7-decc081a4972, pack: null}
    bronze.files_probes: {id: 01a2daa6-9634-74ad-9a99-fbdfc79dde68, pack: null}
    bronze.files_quotas: {id: 01a2daa6-f6d7-717d-bfa2-f6f2331dfd9b, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2daa7-1dc7-7626-a83a-a68a493af141, pack: null}
    bronze.files_shelves: {id: 01a2daa6-d63c-7465-a2a3-4211f695811c, pack: null}
    bronze.files_stock: {id: 01a2daa6-a82c-774d-8e69-9a14be524180, pack: null}
    bronze.files_продажи: {id: 01a2daa6-9e38-722c-ba06-947deedeecd1, pack: null}
    silver.inventory: {id: 01a2daa6-a743-73c5-9d1c-6fc2a3cf8867, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2daa6-a742-7555-9b9d-4735dc6f38fa, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2daa8-99e6-7597-b08d-a2019ac6e4f7, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2daa8-99e5-753e-a4d2-aa30d01a9dd8, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2daa6-6bb9-77c4-9f29-31e6eaeb046c, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2daa6-6bb8-7504-8aa0-3d67af6f9139, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2daa6-9513-7560-a86a-0372765b432b, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2daa6-9513-7560-a86a-0371edd22410, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2daa6-f5a5-7405-87c2-bcdf42f31550, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2daa6-f5a5-7405-87c2-bcdee4482e58, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2daa7-1c76-71fd-b441-f37f7576883b, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2daa7-1c76-71fd-b441-f37edf67d407, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2daa6-d46a-76ed-927c-c0a6f091dd4d, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2daa6-d46a-76ed-927c-c0a5d84f464a, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.продажи: {id: 01a2daa6-9d2d-7207-9671-87950ab2b639, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2daa6-9d2d-7207-9671-8794a6ce6b7d, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.badges: {id: 01a2daa7-3afd-7486-add6-c6586cb98f96, pack: 878ee82bf1978c35c0687191680d088c8253d3d4285e323c06636c3e3226f108}
    gold.first_shifts: {id: 01a2daa7-246b-7521-b35d-c99d06245273, pack: 7ee679c30efcf79320e935195f3222e904ef3258635080a13dd7cc4962397a85}
    gold.rota: {id: 01a2daa7-27b6-7086-98c9-3346d678d9f8, pack: 8ec53a2f076ebf1c23599c7d46ad1a84201b6994b00929f40d75eeaf52f79d4b}
    gold.staging__shifts: {id: 01a2daa7-1929-72a9-bbe6-121641aaf182, pack: 35ea0038702f5efc6dbd9b7e553f5e3ee57e687670422dc433ce7b4eb2d35a76}
    platinum.note_text: {id: 01a2daa6-79d1-766f-b2db-53df4a08327f, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2daa6-7f92-77c6-9cc3-2dd2b11cc0bd, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2daa6-6790-7366-8c95-dd56d40ca483, pack: null}
    system.dead_letters: {id: 01a2daa6-6791-74dd-bc1d-0558736123f3, pack: null}
