acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: 92de7dd052
      values: {_connector_id: 2cdbcef2d4, _event_time: 74234e98af, _ingested_at: 8acc024a61, _location: 898d910861, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: 95be79b5d4, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: 83e2f67868
      values: {_connector_id: 29932bae55, _event_time: b0e05b8a10, _ingested_at: b3b308d5a1, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: 51924e7bd4, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: e85be823ad
      values: {_built_at: eaadfde251, _snapshot: 0fd42b3f73, as_of_date: f2cf3ab571, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: 2ad74d4941
      values: {_built_at: a53a4c3773, _snapshot: a8ec9777fd, as_of_date: deb83222a7, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: 6ef2044bad
      values: {_built_at: 43c531a91e, _snapshot: 63b8e75dd8, as_of_date: 9a2d002f1b, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 16e15d12d7
      values: {_built_at: 8dbdfbffb9, _snapshot: '6819364346', as_of_date: eb2c4dffe4, aws_origin: c9a29f99de, catalog: e48d4de64b, close_date: 81315967e4,
        entered: 0b78884a5d, industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08,
        lost: 8909c3bb75, lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de,
        partner_solution_id: 8c4752dae2, passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9,
        seconds_to_win: 06692b864f, stage_since: c4ca0f1142, timed_wins: e12de73df1, value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: e8c344e5fc
      values: {_built_at: 9233a0cebf, _snapshot: 3346f2bbf6, as_of_date: f2cf3ab571, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: fce25b41bb
      values: {_built_at: e0c087ddaa, _snapshot: 36adbc660c, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 396c95825b
      values: {_built_at: f94b99ac7d, _snapshot: 19601f00b3, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 0878da6c59
      values: {_built_at: 3c86f392e2, _snapshot: 31b4235b59, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: e4836c3457
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8acc024a61,
        _key_scope: 2cdbcef2d4, _origin: 073171f7f5, _pack: 428212b278, _partition_at: 8acc024a61, _run_id: 95be79b5d4, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: 027524da67
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: 2636f2517d, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 8acc024a61, _key_scope: 2cdbcef2d4,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: 8acc024a61, _run_id: 95be79b5d4, _source_key: '7986405995', _version: d4735e3a26,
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
      whole: 917d4946ef
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: e8a88aab5f,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: b47ebabb7a, _partition_at: 9691c6673d, _run_id: 8a04b5dd49, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_account_owner_email: 3680d3f7f8,
        aws_closed_lost_reason: 3680d3f7f8, aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8,
        aws_marketplace_offer_sets: 3680d3f7f8, aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8,
        aws_monthly_revenue: 2f78f18c81, aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8,
        aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8, aws_products: ba68e8e65c, aws_sales_rep_email: 3680d3f7f8, aws_stage: 3680d3f7f8, aws_team: 3680d3f7f8,
        aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97, close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8,
        competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16, created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8,
        customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175, customer_use_case: f9ee8baf06, delivery_models: 76ed51170d,
        duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8, expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2,
        id: b3ab952f0a, industry: 63f5ec18e5, invitation_id: 3680d3f7f8, is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685,
        marketing_channels: 3680d3f7f8, marketing_source: b94219cba6, marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d,
        next_steps_history: eb838976fd, opportunity_type: 307039a7e2, other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8,
        outcome: 8e293aef95, owner_email: 3680d3f7f8, partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5,
        payload_json: f107ff4435, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3,
        related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e,
        software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8,
        software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: 7a43365162, total_contract_value: 3680d3f7f8,
        total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 6b6e66a7e5
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: 026acdef7e, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 7310919c61, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: afa080d15d, _partition_at: 4f6c904437, _run_id: 2a71519996, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_account_owner_email: c74478a277, aws_closed_lost_reason: c74478a277,
        aws_engagement_score: c74478a277, aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277,
        aws_marketplace_offers: ab1c882095, aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b,
        aws_monthly_revenue_currency: d742a9258a, aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277,
        aws_products: aa36fa4c7f, aws_sales_rep_email: c74478a277, aws_stage: c74478a277, aws_team: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db,
        catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e, closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277,
        country_code: aebad5519b, created_at: 4f6c904437, currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7,
        customer_company_name: 819bd0b03f, customer_use_case: eca908300a, delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277,
        engagement_status: c74478a277, expected_revenue_usd: a7133a7511, expected_spend_amount: 7309ac4799, id: 0f78e64128, industry: 1cf9f2e7c4,
        invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78, lifecycle_stage: b7d26875a3, marketing_channels: c74478a277,
        marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf, next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17,
        opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277, other_solution_description: c74478a277,
        outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde, partner_solution_ids: da13d14c75,
        pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee, related_opportunity_id: c74478a277,
        review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2, software_delivery_model: c74478a277,
        software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277, software_value_currency: c74478a277,
        state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: 6e5d692c90, total_contract_value: c74478a277, total_contract_value_currency: c74478a277,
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
      whole: b3276002a9
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: 86b4709b4f, connector_id: f477e76cda, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: aa15dbef03, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: 034cdf8581, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: 017cc9bbce
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 0bcf87c7f8, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: a936739982,
        location: 1b81345325, pack: 7ef25d17dd, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: f6f3eecb21, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 91f367928c}
    system.runs:
      rows: 3
      whole: 7d426f4a75
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: b74040b604, deleted: 23be1581ee,
        ended_at: 401b344c76, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: 5fc072c637, stale: 111ad62cc0, started_at: d531089c99, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2dec6-8506-7524-af2a-7cc317452f33
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2dec7-b8ef-7675-bcf5-6ac57a9db420
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2dec6-83cd-7401-a050-8a8960f9430e
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2dec7-bfc4-757f-a032-351fbac6e479, pack: null}
    bronze.files_opportunity: {id: 01a2dec6-88e6-7123-8249-c2cceab9dfde, pack: null}
    silver.customer_override: {id: 01a2dec6-67d9-779a-821e-e27181e0239c, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.customer_override__changes: {id: 01a2dec6-67d9-779a-821e-e270f8ae250f, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.daily_usage: {id: 01a2dec7-d1ec-7161-96aa-56ba90802bbd, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2dec7-d1ec-7161-96aa-56b9bce986f6, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2dec7-bb2b-763e-8c46-5789a8f20b02, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2dec7-bb0d-7609-94c1-fcc355a10fdd, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2dec6-67d7-7686-89aa-a36f361990fd, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_entitlement__changes: {id: 01a2dec6-67d7-7686-89aa-a36ea78f307d, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_invoice: {id: 01a2dec6-67d8-7220-8e13-259bc88d5495, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_invoice__changes: {id: 01a2dec6-67d8-7220-8e13-259a963486dc, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_offer: {id: 01a2dec6-67c6-725e-8414-39ebcbcb224f, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_offer__changes: {id: 01a2dec6-67c5-72d4-b3c0-fc13612403dd, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_product: {id: 01a2dec6-67c5-72d4-b3c0-fc12e94e46bc, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_product__changes: {id: 01a2dec6-67c5-72d4-b3c0-fc113b8210fc, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_public_offer: {id: 01a2dec6-67d6-71e9-852b-8b60d0b9b4ff, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.marketplace_public_offer__changes: {id: 01a2dec6-67d6-71e9-852b-8b5f429aed98, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.meter_usage: {id: 01a2dec6-67d8-7220-8e13-2599ed27b25e, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.meter_usage__changes: {id: 01a2dec6-67d8-7220-8e13-25981209726d, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.mrr_override: {id: 01a2dec6-67d8-7220-8e13-259dc310e05b, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.mrr_override__changes: {id: 01a2dec6-67d8-7220-8e13-259c69be6a8c, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_association: {id: 01a2dec6-67c5-72d4-b3c0-fc10ef15ece5, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_association__changes: {id: 01a2dec6-67c5-72d4-b3c0-fc0f5463bd0c, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_aws_opportunity: {id: 01a2dec6-67b5-739c-80ab-616443aa0a1e, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_aws_opportunity__changes: {id: 01a2dec6-67b0-7733-8f81-ccf68e1fc95c, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_engagement: {id: 01a2dec6-67c4-75b8-878a-1d3b1170e85b, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_engagement__changes: {id: 01a2dec6-67c4-75b8-878a-1d3a379dcbc9, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_invitation: {id: 01a2dec6-67c4-75b8-878a-1d3d725b253c, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_invitation__changes: {id: 01a2dec6-67c4-75b8-878a-1d3cdd13b152, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_lead: {id: 01a2dec6-67c1-75bd-b3a5-ebd04e46e684, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_lead__changes: {id: 01a2dec6-67c1-75bd-b3a5-ebcf2d929078, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_opportunity: {id: 01a2dec6-67ab-76b6-bdb6-f79254c73263, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_opportunity__changes: {id: 01a2dec6-67ab-76b6-bdb6-f791bf35901f, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_solution: {id: 01a2dec6-67c0-7683-b68e-9cd2eb4a543e, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.partner_central_solution__changes: {id: 01a2dec6-67b6-757e-b2db-c7c87a542fdc, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.subscription: {id: 01a2dec6-67d7-7686-89aa-a36d5b94e1e3, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    silver.subscription__changes: {id: 01a2dec6-67d7-7686-89aa-a36c6e296417, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    gold.compliance_mart: {id: 01a2dec6-f2ba-704b-a7c6-474d69f45155, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    gold.contract_invoices: {id: 01a2dec7-ff0f-7133-84f4-82fc3e101e40, pack: 34dce2eb6836e58096f40cac36e93843077765bb78fc9061f71d2185e4690131}
    gold.pipeline_mart: {id: 01a2dec6-cb43-73b6-906d-be50254a142f, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    gold.review_changes: {id: 01a2dec6-e8a4-75bd-b906-6e4793b80ca3, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    gold.stage_visits: {id: 01a2dec6-bf9c-70ea-b973-b66bacb1166f, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    gold.wins: {id: 01a2dec8-2a4b-754a-ad55-3b15530a7b96, pack: 34dce2eb6836e58096f40cac36e93843077765bb78fc9061f71d2185e4690131}
    platinum.customer_clusters: {id: 01a2dec7-ab1b-7223-94bd-1f4ac50a1e9d, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    platinum.edges: {id: 01a2dec6-e15d-75e8-8e90-ccba60bf653e, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    platinum.nodes: {id: 01a2dec6-d8eb-73d3-a0c6-4f2b20f909b5, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    platinum.opportunity_text: {id: 01a2dec6-d45b-7571-8698-e32af7863fe2, pack: 7cf9e59a3396712e6d8afc3ae49163b7b6b80f22bc30df5ddef3d969b10f26e9}
    system.data_quality_results: {id: 01a2dec6-37a5-74e9-bfb0-63083bebba43, pack: null}
    system.dead_letters: {id: 01a2dec6-37a6-7113-9e94-62f2c0221967, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 5c0afb8a4e
      values: {_connector_id: 8f37a06ace, _event_time: 3b903517c2, _ingested_at: fe2ae2791e, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: fb83c2c1e0, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 82a4673c50
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: f3d26d8a8f,
        _key_scope: 10d0114382, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: 995f65cbe8, _run_id: ed9bd76b21, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 1c931e9bb5
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 1a11f554d3, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: b6c2c8f3bf, _key_scope: 976622ace8,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 3c07bede71, _run_id: 452ef5a68a, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 62419ce333
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: fe2ae2791e, connector_id: 8f37a06ace, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: fb83c2c1e0, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: b0f6d8ba59, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 15ebc584af
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: 7c4d2fb2e7, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 1b2a22ab31,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 1876eac049, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 97a35daf15}
    system.runs:
      rows: 1
      whole: 6cf2a5c80d
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 7c4d2fb2e7, deleted: 5feceb66ff,
        ended_at: 8205fce019, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: c42d2944a2, stale: 5feceb66ff, started_at: 234050aee7, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2dec9-5494-7513-ac9a-80aece4d6149
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:35375/', kinds: all}
    team: {url: 'http://127.0.0.1:35375/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2dec9-56fc-73c3-8e3c-690a4abc7604, pack: null}
    silver.deal: {id: 01a2dec9-5103-76f7-a64e-89fd4d97e5a4, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2dec9-50ec-7007-b64a-b23b2a493664, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2dec6-3b05-70be-8c90-dab4ac23fdcc, pack: null}
    system.dead_letters: {id: 01a2dec6-3b06-75f1-8b04-7a32ab54943c, pack: null}
initech:
  tables:
    bronze.files_baskets:
      rows: 4
      whole: cfa3f9fecb
      values: {_connector_id: cc93ae7daa, _event_time: ac8299c6aa, _ingested_at: d570c65574, _location: 994eacec0f, _offset: 9d3d950edf, _operation: 5194b6f9a4,
        _payload_format: 421594d8fb, _request_id: ac8299c6aa, _run_id: 72b1d031bf, _shard: f0af2b08b8, _source_key: ac8299c6aa, _source_version: ac8299c6aa,
        payload: a65baafb77}
    bronze.files_drafts:
      rows: 2
      whole: ed408d9c55
      values: {_connector_id: dfa91aea17, _event_time: 491c90f2dc, _ingested_at: b657f67baf, _location: 05facc8265, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: 4f964e3025, _shard: c5fb24bcbb, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: 3c34ac5541
      values: {_connector_id: a17d143f21, _event_time: 839081c442, _ingested_at: 6a6c14c67f, _location: 16a29c3868, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: f5e431f759, _shard: a06bc065dd, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: a48680d654
      values: {_connector_id: 1a51dd6bba, _event_time: b3f4f05a0d, _ingested_at: 94af90d39a, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 0d75f5aae1, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 69945d9d24
      values: {_connector_id: bd6dd3bc64, _event_time: 643f5cc3b0, _ingested_at: d806c36a33, _location: 028c1850fe, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 12c58bd5c6, _shard: 52aab3d2c2, _source_key: a481776069, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: 3ae8b2dafe
      values: {_connector_id: 8450b3aa53, _event_time: a70255528d, _ingested_at: c87f869cd9, _location: fdec004d0c, _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: dd1dcec378, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 4c2d9ee343
      values: {_connector_id: d6d657193e, _event_time: 74234e98af, _ingested_at: b0d3f47bfe, _location: 3affb0854a, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: 78a0688d8a, _shard: 3fdba35f04, _source_key: e6958db1ff, _source_version: 74234e98af,
        payload: 762dee72c6}
    bronze.files_shelves:
      rows: 5
      whole: 659f28e539
      values: {_connector_id: 6c3df37d9a, _event_time: 3b903517c2, _ingested_at: c29cd9dfe3, _location: 8829fd7cc1, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: 7d3375c18f, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_spend:
      rows: 3
      whole: 4c8a804e29
      values: {_connector_id: d58a7943b8, _event_time: 643f5cc3b0, _ingested_at: 6144e5301c, _location: 0f0f23136d, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: a878de34d9, _request_id: 643f5cc3b0, _run_id: 5deaf68d22, _shard: 85a2b35920, _source_key: 5ccb7d7ca3, _source_version: 643f5cc3b0,
        payload: b9ba9b2e0d}
    bronze.files_stock:
      rows: 6
      whole: 5bec85338a
      values: {_connector_id: 8fd4923368, _event_time: a70255528d, _ingested_at: 7b2462d978, _location: 5461845a65, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 54032b2162, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: 1b58882ef2
      values: {_connector_id: 8ad736db44, _event_time: 491c90f2dc, _ingested_at: bbd4a0253b, _location: 5c1d5c8f3e, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 0a9d728453, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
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
      whole: a8019c8fba
      values: {_key_scope: cb7bf854c2, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.baskets:
      rows: 2
      whole: 21cd81c03d
      values: {_address_offset: b598b3a62a, _address_shard: 2f93390736, _commit_seq: f548a1a7d9, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 7370216a0b,
        _key_scope: 440048f567, _origin: be532bb3b3, _pack: b6d0ac0732, _partition_at: d6d0dfadcf, _run_id: fa9d93ce92, _source_key: 6e69a5967f,
        _version: f548a1a7d9, id: 9efc81cc8e, lines: 35daa0c825}
    silver.baskets__changes:
      rows: 4
      whole: d19b7dfe3a
      values: {_address_offset: 041b4850f7, _address_shard: f0af2b08b8, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: bea0a0fb08,
        _changed_at: c1b4aa6339, _commit_seq: 7549e94cfd, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: dafbb098b3, _key_scope: cc93ae7daa,
        _origin: '4866487324', _pack: 41dc8073d0, _partition_at: 27a5cc0e0f, _run_id: 8265fb0416, _source_key: 3f8490b335, _version: 7549e94cfd,
        id: 9383be67d2, lines: 005cc43f15}
    silver.baskets_lines:
      rows: 2
      whole: e7379d83ac
      values: {_address_offset: b598b3a62a, _address_shard: 2f93390736, _commit_seq: f548a1a7d9, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 7370216a0b,
        _key_scope: 440048f567, _origin: be532bb3b3, _pack: b6d0ac0732, _partition_at: d6d0dfadcf, _run_id: fa9d93ce92, _source_key: 7a201ef8a7,
        _version: f548a1a7d9, baskets_id: 9efc81cc8e, lines_position: 758008efb9, sku: 3f258ccb7b}
    silver.baskets_lines__changes:
      rows: 6
      whole: 23e3d2f3d9
      values: {_address_offset: d63a5cdaa8, _address_shard: a4b4902ae2, _change: 05d6510880, _change_cause: b82c15c7c9, _change_commit: 66ee130f42,
        _changed_at: 0b25eb1eab, _commit_seq: acb2127688, _extra: a70255528d, _flags: a70255528d, _ingested_at: 17718859df, _key_scope: 1d3308db30,
        _origin: b82c15c7c9, _pack: f480ead039, _partition_at: 298d34d568, _run_id: f57f23c665, _source_key: 338f1d22b3, _version: acb2127688,
        baskets_id: 07d97ae7a8, lines_position: d50ed51f84, sku: d49c549819}
    silver.inventory:
      rows: 2
      whole: '4626277548'
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 5d093a9753,
        _key_scope: 553d7bdbef, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: 5d093a9753, _run_id: d0a693c87d, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 5b5b5b3856
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: '2299406688', _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: ab6fa790fb, _key_scope: 1436dd23d2,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: 1948515bf2, _run_id: 7d9250da6d, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 3463e4e0d8
      values: {_address_offset: a5803a9b3e, _address_shard: 3b699eeac5, _commit_seq: da6d6d97a3, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: b082fb5d0f,
        _key_scope: 9501141fe3, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: b082fb5d0f, _run_id: 46f985ad72, _source_key: abc82d04d7,
        _version: da6d6d97a3, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 9c7f17dcce
      values: {_address_offset: a5803a9b3e, _address_shard: 3b699eeac5, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: da6d6d97a3,
        _changed_at: e00441e1d4, _commit_seq: da6d6d97a3, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: b082fb5d0f, _key_scope: 9501141fe3,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: b082fb5d0f, _run_id: 46f985ad72, _source_key: abc82d04d7, _version: da6d6d97a3,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 610c0068f2
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: 0e2eb2727e,
        _key_scope: cb7bf854c2, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: a400e335be, _run_id: 1031cbe360, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: e201a87141
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: 98e32940f0, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: a594ae10d4, _key_scope: e5e862e664,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: cf2a4da6e8, _run_id: e76069f352, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: 2f86ec0da3
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d806c36a33,
        _key_scope: bd6dd3bc64, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: d806c36a33, _run_id: 12c58bd5c6, _source_key: a481776069,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: 3eee0f80ce
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: d707cc15e1, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d806c36a33, _key_scope: bd6dd3bc64,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: d806c36a33, _run_id: 12c58bd5c6, _source_key: a481776069, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: 476edd042a
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 0b30677089,
        _key_scope: a7a0f6a9cb, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: 1e0a41d909, _run_id: 78ad8393fb, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: c94cb56c27
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: 0f47353a1a, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: e1cec95d42, _key_scope: c8b7f4ea26,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: eb2a64f73d, _run_id: cbc0388e50, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 2810c008ae
      values: {_address_offset: 5feceb66ff, _address_shard: 3fdba35f04, _commit_seq: 535fa30d7e, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: b0d3f47bfe,
        _key_scope: d6d657193e, _origin: 073171f7f5, _pack: a874982da2, _partition_at: b0d3f47bfe, _run_id: 78a0688d8a, _source_key: e6958db1ff,
        _version: 535fa30d7e, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 620c2be073, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 31eef482d4
      values: {_address_offset: 5feceb66ff, _address_shard: 3fdba35f04, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 535fa30d7e,
        _changed_at: adbe16b2a0, _commit_seq: 535fa30d7e, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: b0d3f47bfe, _key_scope: d6d657193e,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: b0d3f47bfe, _run_id: 78a0688d8a, _source_key: e6958db1ff, _version: 535fa30d7e,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: 620c2be073, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: e0303016df
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 37d103090e,
        _key_scope: c256cdb9e3, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: 37d103090e, _run_id: 16ac184408, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: babfddcbc8
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: f2df9da489, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: 8f89774184, _key_scope: 828f53123e,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: 4019485be1, _run_id: ae92b7d571, _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.spend:
      rows: 2
      whole: 1328daa107
      values: {_address_offset: b60239929e, _address_shard: 6e8ea9b454, _commit_seq: 8c4fef6483, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 154b8e35bc,
        _key_scope: e709ac277d, _origin: be532bb3b3, _pack: 485e579c97, _partition_at: 154b8e35bc, _run_id: 11571594fa, _source_key: 89e6cb8fcc,
        _version: 8c4fef6483, cost: 745d8362a1, month: 6e1d934434}
    silver.spend__changes:
      rows: 4
      whole: 230f6cc939
      values: {_address_offset: ca782249f9, _address_shard: 909466905e, _change: a0ccc218cc, _change_cause: 38661d696b, _change_commit: d2d70172ce,
        _changed_at: 0c45866bf6, _commit_seq: 7682d81021, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 938372149d, _key_scope: 155bea4465,
        _origin: '4866487324', _pack: e8d26e61d3, _partition_at: 938372149d, _run_id: 71faca642c, _source_key: 9a3108eb24, _version: 7682d81021,
        cost: 7d06f42cf5, month: a828a5395d}
    silver.продажи:
      rows: 2
      whole: b1bbcc5d3d
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: bbd4a0253b,
        _key_scope: 8ad736db44, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: bbd4a0253b, _run_id: 0a9d728453, _source_key: badae1b31a,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 9dd1ccb02e
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: e46811ffd5, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: bbd4a0253b, _key_scope: 8ad736db44,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: bbd4a0253b, _run_id: 0a9d728453, _source_key: badae1b31a, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1156
      whole: 2f530eabce
      values: {address_offset: e88e399e6d, address_shard: c49fc1fd0e, checked_at: 5aa386f802, connector_id: 8fb714b9f8, entity: 2293e85407, failed_rules: 0e4b7562c6,
        ingestion_run_id: 8c7f6a1878, is_valid: b1c58f6de7, source_key: b82d22b843, tenant_id: 5ffe73757a, warnings: 90b25cb6bb}
    system.dead_letters:
      rows: 1
      whole: a62c113d82
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: 3650e506da, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: a033c28640,
        location: 18995c9dec, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 305c936b17, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: f65b869067}
    system.runs:
      rows: 20
      whole: 8afce96028
      values: {accepted: de9e87bbb8, bytes: ebde6585f2, commits: aa1b9a1572, connector: ab2ae78706, connector_id: ffea2c52dc, deleted: fd81bf7cdd,
        ended_at: ad7b77fcef, entity: 3483a3ce95, error: c997f61393, exact: db2fe591d8, flagged: baae9a8f42, inserted: 6c12e1972f, mode: 28a8a30d4b,
        read: f37961ebaf, rejected: fd81bf7cdd, replay_of: c997f61393, run_id: eb5c51effa, stale: e6c3c6a8a7, started_at: ea5be926f1, status: 60506f8dcb,
        trigger: 17d765f2ee, unchanged: 27479b5a8e, unmapped: baae9a8f42, updated: f771c5934d, waits_for: c997f61393, waits_since: c997f61393,
        warned: baae9a8f42}
  connector:
    baskets:
      id: 01a2deca-98de-7209-b760-a4f49dd24ce7
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, records_path: orders, row_keys: false, settle_ms: 0, stream: baskets}
    inventory:
      id: 01a2dec9-e436-76fe-9033-6c74433228db
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2decb-d20a-76ed-84c7-d00eb1ca520e
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2dec9-9c91-75ca-a356-ede2aef4e8b9
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2dec9-ce9a-7240-af72-b6b37fcd4981
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2deca-55b5-757b-9b43-dd0112941adc
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2deca-4ae1-727e-9091-dce036dc326c
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2deca-bb4b-7252-8ba3-9da324ecc477
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2deca-24cd-7201-8285-c49445f6e2f8
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    spend:
      id: 01a2deca-7ce7-7025-b555-3608475f2c30
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, read_copies: true, row_keys: true, settle_ms: 0, stream: spend}
    продажи:
      id: 01a2dec9-d9e0-766a-84f3-985f9eca5c3e
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_baskets: {id: 01a2deca-a068-76c4-8499-1468ab713ffb, pack: null}
    bronze.files_drafts: {id: 01a2decd-33ef-74e3-843f-1b550ca289af, pack: null}
    bronze.files_members: {id: 01a2decb-d5be-7664-bb68-4f073b52ddba, pack: null}
    bronze.files_notes: {id: 01a2dec9-9d82-7738-87a2-a460981ad8e9, pack: null}
    bronze.files_probes: {id: 01a2dec9-d065-73f0-b80a-7ecf607a4181, pack: null}
    bronze.files_quotas: {id: 01a2deca-4e1f-75ff-9a6e-89265604ef83, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2deca-bd6b-76df-86d7-aada19b67b16, pack: null}
    bronze.files_shelves: {id: 01a2deca-26f8-74d0-9734-97fca2684a3e, pack: null}
    bronze.files_spend: {id: 01a2deca-7f22-73c9-ad39-ac5390a6a47e, pack: null}
    bronze.files_stock: {id: 01a2dec9-e5dc-72f1-a65c-fd5e61fbf5e0, pack: null}
    bronze.files_продажи: {id: 01a2dec9-dc0f-7238-b306-1cda15f723c8, pack: null}
    silver.baskets: {id: 01a2deca-9c56-75de-8e32-8a6cb876560c, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets__changes: {id: 01a2deca-9c56-75de-8e32-8a6b95d6cfad, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets_lines: {id: 01a2deca-9c60-75f5-bacf-64c15c10f1d5, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets_lines__changes: {id: 01a2deca-9c60-75f5-bacf-64c0d68b00c8, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.inventory: {id: 01a2dec9-e4c0-74a3-9632-bc6e252b891f, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2dec9-e4c0-74a3-9632-bc6db852208e, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2decb-d309-7467-aca9-e62194fba775, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2decb-d309-7467-aca9-e620ea458173, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2dec9-9af2-74dc-8a15-6d26deac697c, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2dec9-9aee-7112-9076-7fc68bfeff2e, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2dec9-cf28-7496-9312-9a56888f2b56, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2dec9-cf28-7496-9312-9a55cc1b93ce, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2deca-4b8b-7668-b32d-241ad80ea3a6, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2deca-4b8b-7668-b32d-2419122277d1, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2deca-bbf7-73ae-b8f7-7647d93b0d22, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2deca-bbf7-73ae-b8f7-764677913471, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2deca-257a-7335-a118-5c89c198f204, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2deca-257a-7335-a118-5c8888416957, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.spend: {id: 01a2deca-7d63-74e3-b540-a0e0b738434f, pack: 29e5e559ac7f69588ab0edd72afdaf2c9c2c93886f6419f5fd37954baaf1dbcb}
    silver.spend__changes: {id: 01a2deca-7d63-74e3-b540-a0df925c9051, pack: 29e5e559ac7f69588ab0edd72afdaf2c9c2c93886f6419f5fd37954baaf1dbcb}
    silver.продажи: {id: 01a2dec9-da54-72d9-b970-c55dba40ed8a, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2dec9-da54-72d9-b970-c55ce647a195, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.badges: {id: 01a2deca-de78-7133-842b-0fd825fcd0b5, pack: 4e7ab4ab8b85b27500dda881b8a5074bf096d8ecfd56d5775b4920f649a43500}
    gold.first_shifts: {id: 01a2deca-c614-711d-a72b-d2552e495b97, pack: 055830ac496c30a98a97ea9785842b50340353fa85b48393c3ec147e910a37fe}
    gold.rota: {id: 01a2deca-c892-77b3-96f7-7199f86cc696, pack: 3ea666fbef9999742291062d410828d27c042dd77d151aa1e4a09d5369d6c139}
    gold.staging__shifts: {id: 01a2deca-b83f-767c-9fd6-d9fa2ef9f62e, pack: 03d574027acfe811ae53ef2bb3846f4c798ae12ada1e491dbc6c9361fd5f9764}
    platinum.note_text: {id: 01a2dec9-aabd-75cf-a209-812ae1b5fcee, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2dec9-b3ab-75f0-8636-36bbf1075500, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2dec9-97b7-7183-a268-6343a89aaac9, pack: null}
    system.dead_letters: {id: 01a2dec9-97b7-7183-a268-63446abba879, pack: null}
