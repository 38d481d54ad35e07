acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: 4cb8601aa7
      values: {_connector_id: 6f24953d9f, _event_time: 74234e98af, _ingested_at: 1fc5a4e515, _location: 88e951b938, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: 354b1f8ad9, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: c64dc4a2df
      values: {_connector_id: 2ae8d17be0, _event_time: b0e05b8a10, _ingested_at: 0d9129ee03, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: b6188ab1b1, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: a0c6ff42bc
      values: {_built_at: 5399b8fc90, _snapshot: 0fd42b3f73, as_of_date: f2cf3ab571, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: 78df50915a
      values: {_built_at: b1d7747065, _snapshot: 91eb48fcc9, as_of_date: deb83222a7, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: cac9159bec
      values: {_built_at: c906697de6, _snapshot: b8833c30b6, as_of_date: 9a2d002f1b, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 8738bf8f39
      values: {_built_at: 72905b7a6f, _snapshot: e6287006dc, as_of_date: eb2c4dffe4, aws_origin: c9a29f99de, catalog: e48d4de64b, close_date: 81315967e4,
        entered: 0b78884a5d, industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08,
        lost: 8909c3bb75, lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de,
        partner_solution_id: 8c4752dae2, passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9,
        seconds_to_win: 06692b864f, stage_since: c4ca0f1142, timed_wins: e12de73df1, value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: d144dc491e
      values: {_built_at: c5e5aae564, _snapshot: 9537f32ec7, as_of_date: f2cf3ab571, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: de8bf80fd3
      values: {_built_at: 49bb5437df, _snapshot: bc0b33ea82, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 4d1c9848de
      values: {_built_at: 514f26116f, _snapshot: eddf4c20a3, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 10796ff5ad
      values: {_built_at: 94f814f4ff, _snapshot: 2ddfac3c80, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 659c46dda8
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 1fc5a4e515,
        _key_scope: 6f24953d9f, _origin: 073171f7f5, _pack: 428212b278, _partition_at: 1fc5a4e515, _run_id: 354b1f8ad9, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: 6aa401336b
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: '1408570646', _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 1fc5a4e515, _key_scope: 6f24953d9f,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: 1fc5a4e515, _run_id: 354b1f8ad9, _source_key: '7986405995', _version: d4735e3a26,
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
        product_id: '-', rate_card_currency: '-', rate_card_durations: '-', rate_card_prices: '-', released_at: '-', state: '-', target_agreement_id: '-',
        targeting: '-', tenant_id: '-', upfront_price: '-'}
    silver.marketplace_offer__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', buyer_accounts: '-', currency: '-', expires_at: '-', id: '-', instalment_amounts: '-', last_modified_at: '-', name: '-',
        offer_id: '-', pricing_model: '-', product_entity_id: '-', product_id: '-', rate_card_currency: '-', rate_card_durations: '-', rate_card_prices: '-',
        released_at: '-', state: '-', target_agreement_id: '-', targeting: '-', tenant_id: '-', upfront_price: '-'}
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
        _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-', _version: '-', account_owner_email: '-', aws_closed_lost_reason: '-',
        aws_marketplace_solutions: '-', aws_monthly_revenue: '-', aws_monthly_revenue_currency: '-', aws_next_steps: '-', aws_products: '-', aws_stage: '-',
        aws_target_close_date: '-', aws_team: '-', catalog: '-', engagement_score: '-', id: '-', involvement_type: '-', involvement_type_change_reason: '-',
        next_best_actions: '-', origin: '-', payload_json: '-', pc_opportunity_id: '-', sales_rep_email: '-', solutions: '-', tenant_id: '-',
        visibility: '-'}
    silver.partner_central_aws_opportunity__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', account_owner_email: '-', aws_closed_lost_reason: '-', aws_marketplace_solutions: '-', aws_monthly_revenue: '-', aws_monthly_revenue_currency: '-',
        aws_next_steps: '-', aws_products: '-', aws_stage: '-', aws_target_close_date: '-', aws_team: '-', catalog: '-', engagement_score: '-',
        id: '-', involvement_type: '-', involvement_type_change_reason: '-', next_best_actions: '-', origin: '-', pc_opportunity_id: '-', sales_rep_email: '-',
        solutions: '-', tenant_id: '-', visibility: '-'}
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
      whole: 30f95d8b2f
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 9baa9c76d6,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 6867cfb1e8, _partition_at: 9691c6673d, _run_id: f55a341605, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_account_owner_email: 3680d3f7f8,
        aws_closed_lost_reason: 3680d3f7f8, aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8,
        aws_marketplace_offer_sets: 3680d3f7f8, aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8,
        aws_monthly_revenue: 2f78f18c81, aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8,
        aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8, aws_products: ba68e8e65c, aws_sales_rep_email: 3680d3f7f8, aws_stage: 3680d3f7f8, aws_team: 3680d3f7f8,
        aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97, close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8,
        competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16, created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8,
        customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175, customer_use_case: f9ee8baf06, delivery_models: 76ed51170d,
        duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8, expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2,
        id: e0faf44aa7, industry: 63f5ec18e5, invitation_id: 3680d3f7f8, is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685,
        marketing_channels: 3680d3f7f8, marketing_source: b94219cba6, marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d,
        next_steps_history: eb838976fd, opportunity_type: 307039a7e2, other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8,
        outcome: 8e293aef95, owner_email: 3680d3f7f8, partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5,
        payload_json: f107ff4435, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3,
        related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e,
        software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8,
        software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: d80a5fd73f, total_contract_value: 3680d3f7f8,
        total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 9da2a79400
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: d0db414c43, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 60e79f33e5, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 77806e9438, _partition_at: 4f6c904437, _run_id: 954c3c7ef2, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_account_owner_email: c74478a277, aws_closed_lost_reason: c74478a277,
        aws_engagement_score: c74478a277, aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277,
        aws_marketplace_offers: ab1c882095, aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b,
        aws_monthly_revenue_currency: d742a9258a, aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277,
        aws_products: aa36fa4c7f, aws_sales_rep_email: c74478a277, aws_stage: c74478a277, aws_team: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db,
        catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e, closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277,
        country_code: aebad5519b, created_at: 4f6c904437, currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7,
        customer_company_name: 819bd0b03f, customer_use_case: eca908300a, delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277,
        engagement_status: c74478a277, expected_revenue_usd: a7133a7511, expected_spend_amount: 7309ac4799, id: 404c5efb71, industry: 1cf9f2e7c4,
        invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78, lifecycle_stage: b7d26875a3, marketing_channels: c74478a277,
        marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf, next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17,
        opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277, other_solution_description: c74478a277,
        outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde, partner_solution_ids: da13d14c75,
        pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee, related_opportunity_id: c74478a277,
        review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2, software_delivery_model: c74478a277,
        software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277, software_value_currency: c74478a277,
        state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 0ebb7a4584, total_contract_value: c74478a277, total_contract_value_currency: c74478a277,
        website_url: cc2f603e55}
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
        contract_value: '-', currency: '-', default_increases: '-', end_behavior: '-', end_date: '-', end_reason: '-', fixed_increases: '-', id: '-',
        initial_agreement_id: '-', instalment_amounts: '-', instalment_days: '-', last_updated_at: '-', license_arn: '-', lockout_periods: '-',
        monthly_fee: '-', offer_id: '-', offer_set_id: '-', payload_json: '-', payment_periods: '-', product_entity_id: '-', product_id: '-',
        renewal_limits: '-', renewal_month_days: '-', renewal_offsets: '-', renewal_percentages: '-', resource_type: '-', start_date: '-', status: '-',
        subscriber_account_id: '-', tenant_id: '-', term_price: '-', upfront_prices: '-', variable_cap: '-'}
    silver.subscription__changes:
      rows: 0
      whole: '-'
      values: {_address_offset: '-', _address_shard: '-', _change: '-', _change_cause: '-', _change_commit: '-', _changed_at: '-', _commit_seq: '-',
        _extra: '-', _flags: '-', _ingested_at: '-', _key_scope: '-', _origin: '-', _pack: '-', _partition_at: '-', _run_id: '-', _source_key: '-',
        _version: '-', accepted_at: '-', agreed_end: '-', agreement_id: '-', commitments: '-', contract_value: '-', currency: '-', default_increases: '-',
        end_behavior: '-', end_date: '-', end_reason: '-', fixed_increases: '-', id: '-', initial_agreement_id: '-', instalment_amounts: '-',
        instalment_days: '-', last_updated_at: '-', license_arn: '-', lockout_periods: '-', monthly_fee: '-', offer_id: '-', offer_set_id: '-',
        payment_periods: '-', product_entity_id: '-', product_id: '-', renewal_limits: '-', renewal_month_days: '-', renewal_offsets: '-', renewal_percentages: '-',
        resource_type: '-', start_date: '-', status: '-', subscriber_account_id: '-', tenant_id: '-', term_price: '-', upfront_prices: '-', variable_cap: '-'}
    system.data_quality_results:
      rows: 602
      whole: 7c176f8184
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: bd282424c9, connector_id: 1bef1f302a, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: 4c6b203b47, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: e0d81c0ef0, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: df64118911
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: af7b403581, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: e31be135fd,
        location: 1b81345325, pack: ab8a43fcf1, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 0e9356bbb2, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: '4080727652'}
    system.runs:
      rows: 3
      whole: 191e2e78cf
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: 7f18ca98a6, deleted: 23be1581ee,
        ended_at: 772c10c1f7, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: 8e1a2d1436, stale: 111ad62cc0, started_at: e7f13f562e, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2e2f6-3c63-71ef-907a-a799c18d28f3
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2e2f7-2b21-727e-93b7-1da07c55794c
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2e2f6-3c42-7054-ae95-4b0bce9b0d1c
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2e2f7-2b62-72f1-beb6-0d998a384b3f, pack: null}
    bronze.files_opportunity: {id: 01a2e2f6-3ce3-7469-ac47-3ef7844c1914, pack: null}
    silver.customer_override: {id: 01a2e2f6-3a0f-76e3-bbbb-e427fa0688f7, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.customer_override__changes: {id: 01a2e2f6-3a0f-76e3-bbbb-e426890e1128, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.daily_usage: {id: 01a2e2f7-2c69-7404-b834-95f7c0f1c222, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2e2f7-2c69-7404-b834-95f61b599621, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2e2f7-2b35-7718-8544-fcee5809cf55, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2e2f7-2b35-7718-8544-fced59b9bd24, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2e2f6-3a0e-7618-b2be-c71efb4cb238, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_entitlement__changes: {id: 01a2e2f6-3a0e-7618-b2be-c71d52a0d12d, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_invoice: {id: 01a2e2f6-3a0f-76e3-bbbb-e42390e2bcd7, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_invoice__changes: {id: 01a2e2f6-3a0f-76e3-bbbb-e4229fc8201e, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_offer: {id: 01a2e2f6-3a0e-7618-b2be-c718ecc1cc10, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_offer__changes: {id: 01a2e2f6-3a0e-7618-b2be-c717979f64ef, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_product: {id: 01a2e2f6-3a0e-7618-b2be-c71631cecb04, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_product__changes: {id: 01a2e2f6-3a0e-7618-b2be-c71526641784, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_public_offer: {id: 01a2e2f6-3a0e-7618-b2be-c71a59953199, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_public_offer__changes: {id: 01a2e2f6-3a0e-7618-b2be-c719f562d38a, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.meter_usage: {id: 01a2e2f6-3a0f-76e3-bbbb-e421386d405f, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.meter_usage__changes: {id: 01a2e2f6-3a0e-7618-b2be-c71fae77a68b, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.mrr_override: {id: 01a2e2f6-3a0f-76e3-bbbb-e425195a1679, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.mrr_override__changes: {id: 01a2e2f6-3a0f-76e3-bbbb-e4240b08371c, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_association: {id: 01a2e2f6-3a0e-7618-b2be-c714c668693f, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_association__changes: {id: 01a2e2f6-3a0e-7618-b2be-c71378f218bb, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_aws_opportunity: {id: 01a2e2f6-3a0d-77a3-8ba3-93a4f35bd1ce, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_aws_opportunity__changes: {id: 01a2e2f6-3a0d-77a3-8ba3-93a34b52aefa, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_engagement: {id: 01a2e2f6-3a0e-7618-b2be-c710831fe579, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_engagement__changes: {id: 01a2e2f6-3a0e-7618-b2be-c70f7f4f19b9, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_invitation: {id: 01a2e2f6-3a0e-7618-b2be-c7126411d090, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_invitation__changes: {id: 01a2e2f6-3a0e-7618-b2be-c711e3b51750, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_lead: {id: 01a2e2f6-3a0d-77a3-8ba3-93a89a9d67db, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_lead__changes: {id: 01a2e2f6-3a0d-77a3-8ba3-93a70e3007ad, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_opportunity: {id: 01a2e2f6-3a0d-77a3-8ba3-93a2505e60ad, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_opportunity__changes: {id: 01a2e2f6-3a0d-77a3-8ba3-93a1027ffb32, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_solution: {id: 01a2e2f6-3a0d-77a3-8ba3-93a63e3873c1, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_solution__changes: {id: 01a2e2f6-3a0d-77a3-8ba3-93a5c994b00e, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.subscription: {id: 01a2e2f6-3a0e-7618-b2be-c71cbc23d8e8, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.subscription__changes: {id: 01a2e2f6-3a0e-7618-b2be-c71b2f84783d, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.compliance_mart: {id: 01a2e2f6-7a10-73aa-a4d7-e6119135fa96, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.contract_invoices: {id: 01a2e2f7-2f58-743a-a887-0e2f98d78d8d, pack: e6eef01f5691f8827fe24d9267d46efa426b5f2b7d3e13f05fada7e030714122}
    gold.pipeline_mart: {id: 01a2e2f6-43c1-7695-ba67-6ad17fd80d8b, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.review_changes: {id: 01a2e2f6-794f-72e8-8544-9686950405da, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.stage_visits: {id: 01a2e2f6-42fb-7438-867d-a840e5cc1bee, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.wins: {id: 01a2e2f7-6aa7-7663-8f22-692e4701ff30, pack: e6eef01f5691f8827fe24d9267d46efa426b5f2b7d3e13f05fada7e030714122}
    platinum.customer_clusters: {id: 01a2e2f7-29eb-7339-90ec-1cfc8318b1bb, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    platinum.edges: {id: 01a2e2f6-525f-7280-ad15-4dbd068020cb, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    platinum.nodes: {id: 01a2e2f6-51d8-74b2-8f70-0a50bc64f551, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    platinum.opportunity_text: {id: 01a2e2f6-419d-7360-be63-812a8636ca7d, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    system.data_quality_results: {id: 01a2e2f6-34cb-71c0-9096-1a0b17470c5a, pack: null}
    system.dead_letters: {id: 01a2e2f6-34cb-71c0-9096-1a0cc284c44f, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: d802f3d467
      values: {_connector_id: d3c2846561, _event_time: 3b903517c2, _ingested_at: 2a2d25917b, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: c625a34933, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: e174d31de0
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 8a15719ea4,
        _key_scope: aa2b86546f, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: b39a4f681c, _run_id: 1f617eec5b, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 687f9a028f
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 5b07924dc1, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: a7da78fd87, _key_scope: 763baa55f5,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 423d0cab27, _run_id: c5021a6e1c, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 712959b5cb
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: 2a2d25917b, connector_id: d3c2846561, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: c625a34933, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: c165fd730f, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: af26cfab60
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: 19663e7a43, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: e948ec99b3,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 2b6d499e06, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: f370aa3dab}
    system.runs:
      rows: 1
      whole: 19f4b0b785
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 19663e7a43, deleted: 5feceb66ff,
        ended_at: 929fea77c1, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: 13f9639008, stale: 5feceb66ff, started_at: d1e1004303, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2e2f8-5911-72bf-a9b9-cf9e2c6bd79b
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:37605/', kinds: all}
    team: {url: 'http://127.0.0.1:37605/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2e2f8-5969-72ce-b640-1bcca976a085, pack: null}
    silver.deal: {id: 01a2e2f8-58c0-72d1-85eb-b4b38b3393f1, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2e2f8-58bc-75b3-a89d-1a420898805b, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2e2f6-354c-7149-9775-41f6b1787491, pack: null}
    system.dead_letters: {id: 01a2e2f6-354c-7149-9775-41f719f01539, pack: null}
initech:
  tables:
    bronze.files_baskets:
      rows: 4
      whole: 0ad8591d8c
      values: {_connector_id: 2fe96daa6b, _event_time: ac8299c6aa, _ingested_at: 9b11fd20c2, _location: a756bdd459, _offset: 9d3d950edf, _operation: 5194b6f9a4,
        _payload_format: 421594d8fb, _request_id: ac8299c6aa, _run_id: a13a8c3c67, _shard: f0af2b08b8, _source_key: ac8299c6aa, _source_version: ac8299c6aa,
        payload: a65baafb77}
    bronze.files_crates:
      rows: 2
      whole: 5c6644f778
      values: {_connector_id: 38c0d6b426, _event_time: 491c90f2dc, _ingested_at: 3a4ba93b39, _location: 9314f252f9, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 3c1e417f9c, _request_id: 491c90f2dc, _run_id: adf54aebce, _shard: 959726af02, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: a67cbeb1be}
    bronze.files_drafts:
      rows: 2
      whole: 8a3cf47eeb
      values: {_connector_id: cce54654cf, _event_time: 491c90f2dc, _ingested_at: 01618a16ea, _location: 04d4aa099c, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: fd05b1f01e, _shard: dc89d045a9, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: 2c832b6e63
      values: {_connector_id: 03311e479d, _event_time: 839081c442, _ingested_at: 6b96d80991, _location: a960de9e2b, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: b2cda23449, _shard: b08fb00df2, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: ed868f10bf
      values: {_connector_id: f97476a7b0, _event_time: b3f4f05a0d, _ingested_at: 2780cb51dd, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 8fc72742ab, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 356da7f99a
      values: {_connector_id: 7effe505ad, _event_time: 643f5cc3b0, _ingested_at: 47294e4383, _location: b3fb8c3759, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: c6db2284d5, _shard: 52aab3d2c2, _source_key: 167402345e, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: c1da8e0a17
      values: {_connector_id: dba1d2d04a, _event_time: a70255528d, _ingested_at: 12c302c9c8, _location: c74fe85cf6, _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: 6b6fb435d8, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 5d2741d472
      values: {_connector_id: 8ee152e88d, _event_time: 74234e98af, _ingested_at: cd70efc9a8, _location: a28bdaee19, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: bda0b4548d, _shard: 8527a891e2, _source_key: 4725c6a162, _source_version: 74234e98af,
        payload: 4dc2a335f7}
    bronze.files_shelves:
      rows: 5
      whole: e56c086e35
      values: {_connector_id: 473056b796, _event_time: 3b903517c2, _ingested_at: b9eb8d06f3, _location: ea9da01ec4, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: 36ee2c8603, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_spend:
      rows: 3
      whole: 1437ac91e4
      values: {_connector_id: 9f0020092f, _event_time: 643f5cc3b0, _ingested_at: 512a31abff, _location: 5973503bd8, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: a878de34d9, _request_id: 643f5cc3b0, _run_id: 34828e6df9, _shard: 85a2b35920, _source_key: 1b440bd307, _source_version: 643f5cc3b0,
        payload: b9ba9b2e0d}
    bronze.files_stock:
      rows: 6
      whole: 904c3f76ed
      values: {_connector_id: b10c9c1cba, _event_time: a70255528d, _ingested_at: ba63e1d78a, _location: 9ec66ecbe9, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 7fb9d31521, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: d753c440e2
      values: {_connector_id: 5a17e5a794, _event_time: 491c90f2dc, _ingested_at: 0e7f2f2a74, _location: ab646fd437, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 525f784893, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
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
      whole: f73fa51a77
      values: {_key_scope: 8ab817cc35, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.baskets:
      rows: 2
      whole: 9877c4088d
      values: {_address_offset: b598b3a62a, _address_shard: 2f93390736, _commit_seq: f548a1a7d9, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 9a91c16517,
        _key_scope: 316379c5df, _origin: be532bb3b3, _pack: b6d0ac0732, _partition_at: 30760a27d3, _run_id: 912f9b2b17, _source_key: 6e69a5967f,
        _version: f548a1a7d9, id: 9efc81cc8e, lines: 35daa0c825}
    silver.baskets__changes:
      rows: 4
      whole: eee090aaba
      values: {_address_offset: 041b4850f7, _address_shard: f0af2b08b8, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: bea0a0fb08,
        _changed_at: cc11bdd013, _commit_seq: 7549e94cfd, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 48f20b5df4, _key_scope: 2fe96daa6b,
        _origin: '4866487324', _pack: 41dc8073d0, _partition_at: a6d085ff83, _run_id: c4d58b0a33, _source_key: 3f8490b335, _version: 7549e94cfd,
        id: 9383be67d2, lines: 005cc43f15}
    silver.baskets_lines:
      rows: 2
      whole: aca453b58e
      values: {_address_offset: b598b3a62a, _address_shard: 2f93390736, _commit_seq: f548a1a7d9, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 9a91c16517,
        _key_scope: 316379c5df, _origin: be532bb3b3, _pack: b6d0ac0732, _partition_at: 30760a27d3, _run_id: 912f9b2b17, _source_key: 7a201ef8a7,
        _version: f548a1a7d9, baskets_id: 9efc81cc8e, lines_position: 758008efb9, sku: 3f258ccb7b}
    silver.baskets_lines__changes:
      rows: 6
      whole: 75b5772ae1
      values: {_address_offset: d63a5cdaa8, _address_shard: a4b4902ae2, _change: 05d6510880, _change_cause: b82c15c7c9, _change_commit: 66ee130f42,
        _changed_at: 435eb4de55, _commit_seq: acb2127688, _extra: a70255528d, _flags: a70255528d, _ingested_at: 01f36ca063, _key_scope: 546e85d3e3,
        _origin: b82c15c7c9, _pack: f480ead039, _partition_at: cef6645216, _run_id: 455c796199, _source_key: 338f1d22b3, _version: acb2127688,
        baskets_id: 07d97ae7a8, lines_position: d50ed51f84, sku: d49c549819}
    silver.crates:
      rows: 1
      whole: 40cfa66eca
      values: {_address_offset: 6b86b273ff, _address_shard: 3fdba35f04, _commit_seq: c2356069e9, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: e97bfc6b47,
        _key_scope: 63ef248427, _origin: 073171f7f5, _pack: 850cb8ea5d, _partition_at: e97bfc6b47, _run_id: 20d1cbf00c, _source_key: aa1973b691,
        _version: c2356069e9, id: 44c8031cb0, lines: 4096b4b7f8}
    silver.crates__changes:
      rows: 3
      whole: 89bb169b4f
      values: {_address_offset: e591590786, _address_shard: 1afdc26d80, _change: d0cee784be, _change_cause: 7f4a8acdc4, _change_commit: 8957e110d0,
        _changed_at: 6f13699b12, _commit_seq: e2320d41ec, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 8f56aa29f2, _key_scope: e64fbffb73,
        _origin: c9cddf3840, _pack: 6a3e712d41, _partition_at: 8f56aa29f2, _run_id: 2e3fbf0cf4, _source_key: c256ab4e5a, _version: e2320d41ec,
        id: 65c20bcbe2, lines: cda0762ae1}
    silver.crates_lines:
      rows: 2
      whole: e48d40dd9f
      values: {_address_offset: c553228271, _address_shard: 959726af02, _commit_seq: 384c00fbeb, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 8c10003217,
        _key_scope: 38c0d6b426, _origin: be532bb3b3, _pack: 270025a5ad, _partition_at: 8c10003217, _run_id: cf958297c7, _source_key: 4def1c371d,
        _version: 384c00fbeb, crates_id: 09eaefa9a0, lines_position: 1e9987e996, sku: a5cb3681d8}
    silver.crates_lines__changes:
      rows: 4
      whole: 6fdf1eb853
      values: {_address_offset: 199b3d62bd, _address_shard: b55b814628, _change: a0ccc218cc, _change_cause: 8a1c4f86b2, _change_commit: 1ca2fa41aa,
        _changed_at: 287e2278ec, _commit_seq: 22f0bdfecd, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 5352ad4549, _key_scope: 2175664d45,
        _origin: '4866487324', _pack: 0d87198ca1, _partition_at: 5352ad4549, _run_id: 7db444260c, _source_key: '5779499125', _version: 22f0bdfecd,
        crates_id: 6bd89062f2, lines_position: 276c9e0dfc, sku: 57e5a984f8}
    silver.inventory:
      rows: 2
      whole: d785a29832
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: d3db6d14a7,
        _key_scope: f696b6f01d, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: d3db6d14a7, _run_id: 1c04854eac, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 1d9c746a84
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: c0cdc02cb7, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: b0501ea59c, _key_scope: c24a2412b2,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: 0101794290, _run_id: 82abf7f215, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 2893fdc822
      values: {_address_offset: a5803a9b3e, _address_shard: c8616b5086, _commit_seq: 528a1fb737, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 44d24c4e18,
        _key_scope: caad8c3728, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 44d24c4e18, _run_id: f8e298e8a8, _source_key: abc82d04d7,
        _version: 528a1fb737, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: cc18c43d46
      values: {_address_offset: a5803a9b3e, _address_shard: c8616b5086, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 528a1fb737,
        _changed_at: 1b93911e2f, _commit_seq: 528a1fb737, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 44d24c4e18, _key_scope: caad8c3728,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 44d24c4e18, _run_id: f8e298e8a8, _source_key: abc82d04d7, _version: 528a1fb737,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 6b11d8c57c
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: d0e92c449c,
        _key_scope: 8ab817cc35, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 0a8787cd0e, _run_id: c7f20732e0, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 1e708c3192
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: 0c5c8db757, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: 01bb0570c4, _key_scope: f6e8f99c04,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 086d40a5b6, _run_id: ed281585e7, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: aa5451fce4
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 47294e4383,
        _key_scope: 7effe505ad, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 47294e4383, _run_id: c6db2284d5, _source_key: 167402345e,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: efc512d2bb
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: 8b87abe70c, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 47294e4383, _key_scope: 7effe505ad,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: 47294e4383, _run_id: c6db2284d5, _source_key: 167402345e, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: 1197be61d5
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: c3758ab538,
        _key_scope: 595d24451d, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: e828c7dea1, _run_id: 718499753f, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: e29d78f859
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: 79e3c46d30, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: d42c9f5e25, _key_scope: 54ba67fb31,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: 887eddf325, _run_id: d8639ad006, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 8c1cabcce3
      values: {_address_offset: 5feceb66ff, _address_shard: 8527a891e2, _commit_seq: b7a56873cd, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: cd70efc9a8,
        _key_scope: 8ee152e88d, _origin: 073171f7f5, _pack: a874982da2, _partition_at: cd70efc9a8, _run_id: bda0b4548d, _source_key: 4725c6a162,
        _version: b7a56873cd, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 6bceb6b6db, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: cda62dff1b
      values: {_address_offset: 5feceb66ff, _address_shard: 8527a891e2, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: b7a56873cd,
        _changed_at: 25a0464c40, _commit_seq: b7a56873cd, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: cd70efc9a8, _key_scope: 8ee152e88d,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: cd70efc9a8, _run_id: bda0b4548d, _source_key: 4725c6a162, _version: b7a56873cd,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 6bceb6b6db, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: 3f5d11d2e9
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 926f37e36c,
        _key_scope: c3da81fe75, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: 926f37e36c, _run_id: 79ad137dea, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: 6f63ded236
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: 2798e2582c, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: ae429114b5, _key_scope: 07c602cc2d,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: 008a39ab15, _run_id: '3568700221', _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.spend:
      rows: 2
      whole: 663294557c
      values: {_address_offset: b60239929e, _address_shard: 6e8ea9b454, _commit_seq: 8c4fef6483, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 062e72fe21,
        _key_scope: d98216cefa, _origin: be532bb3b3, _pack: 485e579c97, _partition_at: 062e72fe21, _run_id: 353424785b, _source_key: bd4712c337,
        _version: 8c4fef6483, cost: 745d8362a1, month: 6e1d934434}
    silver.spend__changes:
      rows: 4
      whole: c5bbf3f86a
      values: {_address_offset: ca782249f9, _address_shard: 909466905e, _change: a0ccc218cc, _change_cause: 38661d696b, _change_commit: d2d70172ce,
        _changed_at: 53f2747847, _commit_seq: 7682d81021, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: a6ba545b2a, _key_scope: 6fcd047423,
        _origin: '4866487324', _pack: e8d26e61d3, _partition_at: a6ba545b2a, _run_id: 12eb58f549, _source_key: b9d6b0c296, _version: 7682d81021,
        cost: 7d06f42cf5, month: a828a5395d}
    silver.продажи:
      rows: 2
      whole: 5a197cb7d0
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 0e7f2f2a74,
        _key_scope: 5a17e5a794, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 0e7f2f2a74, _run_id: 525f784893, _source_key: 26a9b27e87,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 8b566d203a
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: a8bb84c131, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 0e7f2f2a74, _key_scope: 5a17e5a794,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 0e7f2f2a74, _run_id: 525f784893, _source_key: 26a9b27e87, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1160
      whole: 9a138a74a5
      values: {address_offset: 178f627053, address_shard: ae559f27d7, checked_at: f76a659204, connector_id: 98217b007e, entity: 7418a7d37d, failed_rules: c9fce9632f,
        ingestion_run_id: eb0131874d, is_valid: fe5b732e70, source_key: 56052d178c, tenant_id: f09230cb97, warnings: 81b5368caf}
    system.dead_letters:
      rows: 1
      whole: 7cdd019c39
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: eb1003f4dd, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: a6c8bbb59d,
        location: 083a5b64ec, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 00b29d136a, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 85f7ea2212}
    system.runs:
      rows: 22
      whole: e1f46e0f34
      values: {accepted: ec6c9d0a6b, bytes: 3ef04db3c2, commits: 4dadede5c8, connector: d6e8433804, connector_id: 58ba76ca7b, deleted: f287f0dbae,
        ended_at: 93541b557b, entity: 8f37b4c729, error: 5e46438a36, exact: ad6449cfe7, flagged: 368361cfec, inserted: 9554e3f7c6, mode: 8c6021a5c0,
        read: 64f168a8bd, rejected: f287f0dbae, replay_of: 5e46438a36, run_id: 4c58d9dc20, stale: 5831e0b5db, started_at: 683a5764c0, status: 649879fb37,
        trigger: 4f406756db, unchanged: 7749d081cb, unmapped: 368361cfec, updated: e8a7d75ca6, waits_for: 5e46438a36, waits_since: 5e46438a36,
        warned: 368361cfec}
  connector:
    baskets:
      id: 01a2e2f8-8192-7594-81c6-0b7034ed5169
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, records_path: orders, row_keys: false, settle_ms: 0, stream: baskets}
    crates:
      id: 01a2e2f8-841a-7223-a72a-b1e60989ad93
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: crates}
    inventory:
      id: 01a2e2f8-6f7c-749c-8a8f-b75b39a53085
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2e2f8-9cd6-7733-a6a2-780cd868aa15
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2e2f8-5e55-764f-9821-ec070e0a29b9
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2e2f8-6d25-7786-b137-7291a8e55786
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2e2f8-7b61-7279-979c-a67494e04b8f
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2e2f8-7a85-7461-9c97-6aa2edd17ca3
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2e2f8-8725-763f-bb8b-fdcb0f0afb2e
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2e2f8-7687-7560-82ce-560b4562b2be
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    spend:
      id: 01a2e2f8-7eb0-73f5-adde-1cbdc9cc3256
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, read_copies: true, row_keys: true, settle_ms: 0, stream: spend}
    продажи:
      id: 01a2e2f8-6e58-7526-b9c8-9a1ec91b56a9
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_baskets: {id: 01a2e2f8-81bc-703d-ac48-5bf507b493c9, pack: null}
    bronze.files_crates: {id: 01a2e2f8-844f-7650-b889-39635f9a4567, pack: null}
    bronze.files_drafts: {id: 01a2e2f8-b3f4-7223-aa9a-75e8ee240cae, pack: null}
    bronze.files_members: {id: 01a2e2f8-9cfd-71a7-a9da-15089da02e35, pack: null}
    bronze.files_notes: {id: 01a2e2f8-5e9c-70d5-943c-77a7c2dd3d7d, pack: null}
    bronze.files_probes: {id: 01a2e2f8-6d50-7364-af7e-023227425504, pack: null}
    bronze.files_quotas: {id: 01a2e2f8-7ab5-73e8-9e19-9377a4f72ba3, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2e2f8-8790-730d-b18a-f60fe3d91ce2, pack: null}
    bronze.files_shelves: {id: 01a2e2f8-76bc-7026-8341-ba54f9889868, pack: null}
    bronze.files_spend: {id: 01a2e2f8-7eee-76f9-9fa0-9dd0296532ef, pack: null}
    bronze.files_stock: {id: 01a2e2f8-6fe8-77ee-82e9-ad2784ad3732, pack: null}
    bronze.files_продажи: {id: 01a2e2f8-6e90-7633-af8e-d680ac7f99e8, pack: null}
    silver.baskets: {id: 01a2e2f8-81a2-72ec-909c-af8055e9ef10, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets__changes: {id: 01a2e2f8-81a2-72ec-909c-af7f63126722, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets_lines: {id: 01a2e2f8-81a2-72ec-909c-af824dc6d98b, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets_lines__changes: {id: 01a2e2f8-81a2-72ec-909c-af818c91e951, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.crates: {id: 01a2e2f8-842a-7268-a515-1a1cdf56e2ad, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.crates__changes: {id: 01a2e2f8-842a-7268-a515-1a1bb0010fcc, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.crates_lines: {id: 01a2e2f8-842a-7268-a515-1a1e750367fe, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.crates_lines__changes: {id: 01a2e2f8-842a-7268-a515-1a1d9bcffd51, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.inventory: {id: 01a2e2f8-6f9b-735c-9fc1-616281516733, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2e2f8-6f9b-735c-9fc1-616194597f85, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2e2f8-9ce4-724b-b202-01eb0513f6ea, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2e2f8-9ce4-724b-b202-01eab336458a, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2e2f8-5e0c-76b0-b98b-f396b01f119f, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2e2f8-5e0c-76b0-b98b-f395de96accd, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2e2f8-6d31-77b8-a142-fa7211e43118, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2e2f8-6d31-77b8-a142-fa71ef8bd2e1, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2e2f8-7a8f-7418-aec8-486d861862a3, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2e2f8-7a8f-7418-aec8-486c0ed6aeaa, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2e2f8-8743-7395-ba11-1ba623714df2, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2e2f8-8743-7395-ba11-1ba5f77a00b8, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2e2f8-7694-7236-b7eb-b3c30da7656d, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2e2f8-7694-7236-b7eb-b3c2db449334, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.spend: {id: 01a2e2f8-7ec3-73f2-a5a9-350a00bd07c2, pack: 29e5e559ac7f69588ab0edd72afdaf2c9c2c93886f6419f5fd37954baaf1dbcb}
    silver.spend__changes: {id: 01a2e2f8-7ec3-73f2-a5a9-35099b896681, pack: 29e5e559ac7f69588ab0edd72afdaf2c9c2c93886f6419f5fd37954baaf1dbcb}
    silver.продажи: {id: 01a2e2f8-6e64-763e-82c5-2d05aeca3b3b, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2e2f8-6e64-763e-82c5-2d044680922b, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.badges: {id: 01a2e2f8-8a9a-7635-82fc-303fb1e92ab8, pack: 44b3f35a300120b5f0903cbb7297a99bbd81227fc4bc048ec3c72bb6e146dace}
    gold.first_shifts: {id: 01a2e2f8-88bb-7144-9866-589da614683d, pack: 6c815c980960527760d4e5d497e3554ee2d0bb40bca259e4232b4c74cc754150}
    gold.rota: {id: 01a2e2f8-8909-72f4-9850-9238b9b7fc16, pack: 85ecc84ff744966361e16ecfacbcf2058d31704c7a1b6a160732626dd9f84395}
    gold.staging__shifts: {id: 01a2e2f8-86bf-7591-99b4-5bbcda7d8dee, pack: 575959f04f94cecd28b2e3be7c7386ca6ee19e46d0ba0870c598e92aa99c0bff}
    platinum.note_text: {id: 01a2e2f8-610c-7161-b225-add71c1d9f57, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2e2f8-64dc-761e-82d5-5d724cf29d12, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2e2f8-5d5a-7217-bb2e-02d9b04e4f3f, pack: null}
    system.dead_letters: {id: 01a2e2f8-5d5a-7217-bb2e-02da49f05e30, pack: null}
