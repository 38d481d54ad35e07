acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: 6b45990581
      values: {_connector_id: b399623708, _event_time: 74234e98af, _ingested_at: bca2a80e09, _location: 320a1f0fd3, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: ba932ab9cd, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: 258674dcd8
      values: {_connector_id: fe0bda6107, _event_time: b0e05b8a10, _ingested_at: 4659ea74d6, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: 74418c6d05, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: bafd65074e
      values: {_built_at: 374716cb76, _snapshot: 0fd42b3f73, as_of_date: f2cf3ab571, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: 45cd508250
      values: {_built_at: 15fa6fb8d3, _snapshot: d5f7c7bcbc, as_of_date: deb83222a7, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: f39ed9537f
      values: {_built_at: 97e22ff95e, _snapshot: c3d73f0e35, as_of_date: 9a2d002f1b, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 897ab542e0
      values: {_built_at: a6f42fb140, _snapshot: 4322cc02af, as_of_date: eb2c4dffe4, aws_origin: c9a29f99de, catalog: e48d4de64b, close_date: 81315967e4,
        entered: 0b78884a5d, industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08,
        lost: 8909c3bb75, lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de,
        partner_solution_id: 8c4752dae2, passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9,
        seconds_to_win: 06692b864f, stage_since: c4ca0f1142, timed_wins: e12de73df1, value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: 864f36378f
      values: {_built_at: d73ef7cebd, _snapshot: 9537f32ec7, as_of_date: f2cf3ab571, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: c15a33025b
      values: {_built_at: 373c2be07b, _snapshot: bc0b33ea82, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 2789cc4885
      values: {_built_at: 08d3dfc316, _snapshot: eddf4c20a3, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: 38ef21cb8b
      values: {_built_at: 1c745fbb2b, _snapshot: 2ddfac3c80, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: 3e8e2cba4b
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: bca2a80e09,
        _key_scope: b399623708, _origin: 073171f7f5, _pack: 428212b278, _partition_at: bca2a80e09, _run_id: ba932ab9cd, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: f345eedbf4
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: 5333633fcf, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: bca2a80e09, _key_scope: b399623708,
        _origin: 073171f7f5, _pack: 428212b278, _partition_at: bca2a80e09, _run_id: ba932ab9cd, _source_key: '7986405995', _version: d4735e3a26,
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
      whole: 1d9472d913
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 1abca57ba6,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 6867cfb1e8, _partition_at: 9691c6673d, _run_id: 2c25d9dc02, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_account_owner_email: 3680d3f7f8,
        aws_closed_lost_reason: 3680d3f7f8, aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8,
        aws_marketplace_offer_sets: 3680d3f7f8, aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8,
        aws_monthly_revenue: 2f78f18c81, aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8,
        aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8, aws_products: ba68e8e65c, aws_sales_rep_email: 3680d3f7f8, aws_stage: 3680d3f7f8, aws_team: 3680d3f7f8,
        aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97, close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8,
        competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16, created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8,
        customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175, customer_use_case: f9ee8baf06, delivery_models: 76ed51170d,
        duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8, expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2,
        id: c6de7e07f4, industry: 63f5ec18e5, invitation_id: 3680d3f7f8, is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685,
        marketing_channels: 3680d3f7f8, marketing_source: b94219cba6, marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d,
        next_steps_history: eb838976fd, opportunity_type: 307039a7e2, other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8,
        outcome: 8e293aef95, owner_email: 3680d3f7f8, partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5,
        payload_json: f107ff4435, pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3,
        related_opportunity_id: 3680d3f7f8, review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e,
        software_delivery_model: 3680d3f7f8, software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8,
        software_value_currency: 3680d3f7f8, state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: c1b71bbddd, total_contract_value: 3680d3f7f8,
        total_contract_value_currency: 3680d3f7f8, website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 6044c62ed6
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: 9a658b319d, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 4f88d7aaab, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 77806e9438, _partition_at: 4f6c904437, _run_id: 9933617f40, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_account_owner_email: c74478a277, aws_closed_lost_reason: c74478a277,
        aws_engagement_score: c74478a277, aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277,
        aws_marketplace_offers: ab1c882095, aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b,
        aws_monthly_revenue_currency: d742a9258a, aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277,
        aws_products: aa36fa4c7f, aws_sales_rep_email: c74478a277, aws_stage: c74478a277, aws_team: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db,
        catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e, closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277,
        country_code: aebad5519b, created_at: 4f6c904437, currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7,
        customer_company_name: 819bd0b03f, customer_use_case: eca908300a, delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277,
        engagement_status: c74478a277, expected_revenue_usd: a7133a7511, expected_spend_amount: 7309ac4799, id: 78c30db741, industry: 1cf9f2e7c4,
        invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78, lifecycle_stage: b7d26875a3, marketing_channels: c74478a277,
        marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf, next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17,
        opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277, other_solution_description: c74478a277,
        outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde, partner_solution_ids: da13d14c75,
        pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee, related_opportunity_id: c74478a277,
        review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2, software_delivery_model: c74478a277,
        software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277, software_value_currency: c74478a277,
        state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: c90ee7b94f, total_contract_value: c74478a277, total_contract_value_currency: c74478a277,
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
      whole: 875501dbed
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: d233d36369, connector_id: c74ede1655, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: a1a62dc451, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: 10bb937e1b, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: 2f603aa42c
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: 57166d9867, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 7e97ec15f2,
        location: 1b81345325, pack: ab8a43fcf1, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 5975d6b372, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: 30057a9c42}
    system.runs:
      rows: 3
      whole: 75bb9c5536
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: 25384f8021, deleted: 23be1581ee,
        ended_at: e8e3372fca, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: ad9d7940e5, stale: 111ad62cc0, started_at: b5e607fbd6, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2e05f-1a8c-725a-bace-931c32a6f5a5
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2e060-2605-7237-a3cf-e488f572f4ed
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2e05f-19c5-7025-b0a6-5faf333be34b
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2e060-2899-7761-8557-14e062b2d50a, pack: null}
    bronze.files_opportunity: {id: 01a2e05f-1da4-719f-8c81-4e0835a36bc1, pack: null}
    silver.customer_override: {id: 01a2e05f-0cbf-751a-be37-d7cf94e6773e, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.customer_override__changes: {id: 01a2e05f-0cbf-751a-be37-d7ce067b61c0, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.daily_usage: {id: 01a2e060-3336-7384-a3ab-7f3d2b6501d8, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage__changes: {id: 01a2e060-3336-7384-a3ab-7f3c80517a94, pack: 1cee8363989963b4d072547ebe55274369ca1529d5a6009ca511de6051c93bc3}
    silver.daily_usage_revision: {id: 01a2e060-266e-70a1-bb4c-6742c17ebaaf, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.daily_usage_revision__changes: {id: 01a2e060-266e-70a1-bb4c-67416487ddf4, pack: 7559f62e4ef434ba7958e26a064cefd4a184aab0686980ea1076a8e63deea546}
    silver.marketplace_entitlement: {id: 01a2e05f-0cbc-73fa-a542-ebd357051484, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_entitlement__changes: {id: 01a2e05f-0cbc-73fa-a542-ebd222916d1e, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_invoice: {id: 01a2e05f-0cbd-74dd-aad8-72a927a31d1f, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_invoice__changes: {id: 01a2e05f-0cbc-73fa-a542-ebd68af5702c, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_offer: {id: 01a2e05f-0cae-7140-854c-14ae5efe2f3e, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_offer__changes: {id: 01a2e05f-0cae-7140-854c-14add2c6da79, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_product: {id: 01a2e05f-0cae-7140-854c-14acba3c7935, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_product__changes: {id: 01a2e05f-0cae-7140-854c-14ab3b4c9f06, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_public_offer: {id: 01a2e05f-0cbb-7217-beb8-ef4bfb170bcf, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.marketplace_public_offer__changes: {id: 01a2e05f-0cbb-7217-beb8-ef4a7c0a6627, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.meter_usage: {id: 01a2e05f-0cbc-73fa-a542-ebd52f3445c2, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.meter_usage__changes: {id: 01a2e05f-0cbc-73fa-a542-ebd4069569a6, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.mrr_override: {id: 01a2e05f-0cbd-74dd-aad8-72abd5bbd831, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.mrr_override__changes: {id: 01a2e05f-0cbd-74dd-aad8-72aa902f8de5, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_association: {id: 01a2e05f-0cae-7140-854c-14aacab7e3d1, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_association__changes: {id: 01a2e05f-0cae-7140-854c-14a933833515, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_aws_opportunity: {id: 01a2e05f-0ca5-737e-a446-3fbc6d3ed6d9, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_aws_opportunity__changes: {id: 01a2e05f-0ca5-737e-a446-3fbbfd736b07, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_engagement: {id: 01a2e05f-0cad-7310-a41a-c1e23e0d1677, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_engagement__changes: {id: 01a2e05f-0cad-7310-a41a-c1e1dda37274, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_invitation: {id: 01a2e05f-0cae-7140-854c-14a88aa75b72, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_invitation__changes: {id: 01a2e05f-0cae-7140-854c-14a7058fd06a, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_lead: {id: 01a2e05f-0cad-7310-a41a-c1e03c198e0c, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_lead__changes: {id: 01a2e05f-0cad-7310-a41a-c1df37de2384, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_opportunity: {id: 01a2e05f-0ca4-7786-b13e-22da1369db71, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_opportunity__changes: {id: 01a2e05f-0ca4-7786-b13e-22d981c225a8, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_solution: {id: 01a2e05f-0cac-74ee-92be-4461fcbf3580, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.partner_central_solution__changes: {id: 01a2e05f-0cac-74ee-92be-446003e4385e, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.subscription: {id: 01a2e05f-0cbc-73fa-a542-ebd1123166b8, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    silver.subscription__changes: {id: 01a2e05f-0cbc-73fa-a542-ebd0095b741d, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.compliance_mart: {id: 01a2e05f-6b48-7057-b556-7ca66aeaacad, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.contract_invoices: {id: 01a2e060-45ae-76bf-acb1-471a48f0b6a9, pack: 276376e6bf9368b67116153c7d122ee7c93fe488a42c20aec33f9ad6a211ba38}
    gold.pipeline_mart: {id: 01a2e05f-3c9e-7393-ba96-10a05403998f, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.review_changes: {id: 01a2e05f-6684-77d7-ac25-9ec59d5e801b, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.stage_visits: {id: 01a2e05f-3641-7513-85ab-6c6817ea5cb8, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    gold.wins: {id: 01a2e060-7824-71cc-8289-c97216d19cb4, pack: 276376e6bf9368b67116153c7d122ee7c93fe488a42c20aec33f9ad6a211ba38}
    platinum.customer_clusters: {id: 01a2e060-1ebb-725d-b9ad-df0d4d55a687, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    platinum.edges: {id: 01a2e05f-42fc-7174-bfc6-68772920be62, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    platinum.nodes: {id: 01a2e05f-4005-700f-90a0-309a2c847feb, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    platinum.opportunity_text: {id: 01a2e05f-3e20-703d-932b-a9776177d806, pack: 302810e05a6dffd3a08d5aed6cc94c280ec0940394653435b448ede728f57a9b}
    system.data_quality_results: {id: 01a2e05e-f586-71a3-8dfc-abaea9956a70, pack: null}
    system.dead_letters: {id: 01a2e05e-f591-7694-8068-aea5af6c724c, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 3b33944783
      values: {_connector_id: 3e40fb0c55, _event_time: 3b903517c2, _ingested_at: 42ebcb80c1, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: f36eb5d7e0, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: bb034ab6d7
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 9c511e0f03,
        _key_scope: d260c82317, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: fe204934ec, _run_id: 3e8dbfa9ea, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 45d7abae04
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: 8d86583aa8, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 9fc06f2945, _key_scope: dbd256bd8c,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: cca67bfa77, _run_id: 904cfac981, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 4746e2532d
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: 42ebcb80c1, connector_id: 3e40fb0c55, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: f36eb5d7e0, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: f9f67e4b79, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: 24cb12b570
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: 17ff738a2e, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: 1497f061af,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: cfea03b057, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: e3792dc9a0}
    system.runs:
      rows: 1
      whole: f478ff872c
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 17ff738a2e, deleted: 5feceb66ff,
        ended_at: bbd07aa3e9, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: ce9ac82c88, stale: 5feceb66ff, started_at: ce1cc10e63, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2e061-7cf5-73da-8136-c37537970468
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:39987/', kinds: all}
    team: {url: 'http://127.0.0.1:39987/', kinds: watch}
  table:
    bronze.files_deals: {id: 01a2e061-804b-7496-947d-4c52a060d63f, pack: null}
    silver.deal: {id: 01a2e061-7ac7-7425-ae39-23a3e6dfe70f, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2e061-7ac7-7425-ae39-23a248de1f46, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2e05e-f7e8-76ae-b01c-0f439846e05c, pack: null}
    system.dead_letters: {id: 01a2e05e-f7e8-76ae-b01c-0f44544e1403, pack: null}
initech:
  tables:
    bronze.files_baskets:
      rows: 4
      whole: f6fbd53ddb
      values: {_connector_id: c2e2ff40a7, _event_time: ac8299c6aa, _ingested_at: 4ee48f63a1, _location: 6928591bb3, _offset: 9d3d950edf, _operation: 5194b6f9a4,
        _payload_format: 421594d8fb, _request_id: ac8299c6aa, _run_id: 9463eae830, _shard: f0af2b08b8, _source_key: ac8299c6aa, _source_version: ac8299c6aa,
        payload: a65baafb77}
    bronze.files_crates:
      rows: 2
      whole: d5926d322b
      values: {_connector_id: 6a87f8c670, _event_time: 491c90f2dc, _ingested_at: 85616ca91a, _location: f7c935950e, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 3c1e417f9c, _request_id: 491c90f2dc, _run_id: e0972343a3, _shard: 959726af02, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: a67cbeb1be}
    bronze.files_drafts:
      rows: 2
      whole: f58ef12d71
      values: {_connector_id: 8a2f4778bf, _event_time: 491c90f2dc, _ingested_at: 4a1e3ca9f4, _location: 37278d29b6, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 2ae7ef319c, _request_id: 491c90f2dc, _run_id: f40d185e26, _shard: dc89d045a9, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: 349581fa35}
    bronze.files_members:
      rows: 1100
      whole: f123de37ae
      values: {_connector_id: cc14c9085d, _event_time: 839081c442, _ingested_at: 1b94362381, _location: a7d5333156, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: ca32e86136, _shard: b08fb00df2, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: c91c6056b6
      values: {_connector_id: a38df5e580, _event_time: b3f4f05a0d, _ingested_at: ab9f9d2055, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: 4e0ea54f26, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 1b8e57c6ac
      values: {_connector_id: fdca01c9be, _event_time: 643f5cc3b0, _ingested_at: d34502ad39, _location: 69a6367202, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: fff4eaa35c, _shard: 52aab3d2c2, _source_key: 9f35a1b465, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_quotas:
      rows: 6
      whole: 4a51f9ff6d
      values: {_connector_id: 6107df7d99, _event_time: a70255528d, _ingested_at: 6ee37bbfd7, _location: d4f3a75d5c, _offset: dc707ce4ed, _operation: 4d03dfc6b6,
        _payload_format: 26613f580f, _request_id: a70255528d, _run_id: a0a7822a0d, _shard: 74d95c206b, _source_key: a70255528d, _source_version: a70255528d,
        payload: 9e3cee6947}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: ade2046900
      values: {_connector_id: aba95007d0, _event_time: 74234e98af, _ingested_at: 4a7007c3a3, _location: 488c3477cd, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: d1bb9f4834, _shard: 8527a891e2, _source_key: 6382080ddc, _source_version: 74234e98af,
        payload: 801e6a5be7}
    bronze.files_shelves:
      rows: 5
      whole: 4d28323c31
      values: {_connector_id: 7aecbcb59f, _event_time: 3b903517c2, _ingested_at: 7e707a2fe6, _location: e74eca5839, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: 5e2664e73c, _request_id: 3b903517c2, _run_id: 33199ee446, _shard: 9612b305d5, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: 0607419d11}
    bronze.files_spend:
      rows: 3
      whole: c414e042c7
      values: {_connector_id: f957968fc9, _event_time: 643f5cc3b0, _ingested_at: 3f407d0dd4, _location: 423365dc97, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: a878de34d9, _request_id: 643f5cc3b0, _run_id: a51e315914, _shard: 85a2b35920, _source_key: 4a0c28839e, _source_version: 643f5cc3b0,
        payload: b9ba9b2e0d}
    bronze.files_stock:
      rows: 6
      whole: 4a1ca300c8
      values: {_connector_id: c88bac5e3e, _event_time: a70255528d, _ingested_at: 80c31daa67, _location: 3d3d2dbb29, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 5975a61545, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: 507ebd7a64
      values: {_connector_id: 8de0f1be17, _event_time: 491c90f2dc, _ingested_at: 1778694da2, _location: 1613cd21cd, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 08823280df, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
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
      whole: 9e66f9b7d4
      values: {_key_scope: cca2f60bb5, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.baskets:
      rows: 2
      whole: 9986b3daf5
      values: {_address_offset: b598b3a62a, _address_shard: 2f93390736, _commit_seq: f548a1a7d9, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 4728fa3131,
        _key_scope: ae7d46f678, _origin: be532bb3b3, _pack: b6d0ac0732, _partition_at: c6334f9015, _run_id: 31f7454210, _source_key: 6e69a5967f,
        _version: f548a1a7d9, id: 9efc81cc8e, lines: 35daa0c825}
    silver.baskets__changes:
      rows: 4
      whole: c15d2066e9
      values: {_address_offset: 041b4850f7, _address_shard: f0af2b08b8, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: bea0a0fb08,
        _changed_at: 206e2a92bd, _commit_seq: 7549e94cfd, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 4f42d1fdfa, _key_scope: c2e2ff40a7,
        _origin: '4866487324', _pack: 41dc8073d0, _partition_at: 913158efd3, _run_id: f0101df76f, _source_key: 3f8490b335, _version: 7549e94cfd,
        id: 9383be67d2, lines: 005cc43f15}
    silver.baskets_lines:
      rows: 2
      whole: 8c71009910
      values: {_address_offset: b598b3a62a, _address_shard: 2f93390736, _commit_seq: f548a1a7d9, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 4728fa3131,
        _key_scope: ae7d46f678, _origin: be532bb3b3, _pack: b6d0ac0732, _partition_at: c6334f9015, _run_id: 31f7454210, _source_key: 7a201ef8a7,
        _version: f548a1a7d9, baskets_id: 9efc81cc8e, lines_position: 758008efb9, sku: 3f258ccb7b}
    silver.baskets_lines__changes:
      rows: 6
      whole: 4094f29940
      values: {_address_offset: d63a5cdaa8, _address_shard: a4b4902ae2, _change: 05d6510880, _change_cause: b82c15c7c9, _change_commit: 66ee130f42,
        _changed_at: 1da09d6b77, _commit_seq: acb2127688, _extra: a70255528d, _flags: a70255528d, _ingested_at: d8eb0a8877, _key_scope: af66fd54e5,
        _origin: b82c15c7c9, _pack: f480ead039, _partition_at: c019980d13, _run_id: 0ac73e231e, _source_key: 338f1d22b3, _version: acb2127688,
        baskets_id: 07d97ae7a8, lines_position: d50ed51f84, sku: d49c549819}
    silver.crates:
      rows: 1
      whole: cb73c8a738
      values: {_address_offset: 6b86b273ff, _address_shard: 3fdba35f04, _commit_seq: c2356069e9, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: e0293db63c,
        _key_scope: 2eb1494a31, _origin: 073171f7f5, _pack: 850cb8ea5d, _partition_at: e0293db63c, _run_id: 2eecc0a4b1, _source_key: aa1973b691,
        _version: c2356069e9, id: 44c8031cb0, lines: 4096b4b7f8}
    silver.crates__changes:
      rows: 3
      whole: 42d83f3b8e
      values: {_address_offset: e591590786, _address_shard: 1afdc26d80, _change: d0cee784be, _change_cause: 7f4a8acdc4, _change_commit: 8957e110d0,
        _changed_at: 1a5e72531e, _commit_seq: e2320d41ec, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: eb3d7851e0, _key_scope: 496fd4b43f,
        _origin: c9cddf3840, _pack: 6a3e712d41, _partition_at: eb3d7851e0, _run_id: 402a8ffd93, _source_key: c256ab4e5a, _version: e2320d41ec,
        id: 65c20bcbe2, lines: cda0762ae1}
    silver.crates_lines:
      rows: 2
      whole: 80e4754f67
      values: {_address_offset: c553228271, _address_shard: 959726af02, _commit_seq: 384c00fbeb, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: b591130dd6,
        _key_scope: 6a87f8c670, _origin: be532bb3b3, _pack: 270025a5ad, _partition_at: b591130dd6, _run_id: 2c44d60bd0, _source_key: 4def1c371d,
        _version: 384c00fbeb, crates_id: 09eaefa9a0, lines_position: 1e9987e996, sku: a5cb3681d8}
    silver.crates_lines__changes:
      rows: 4
      whole: afaa7b868b
      values: {_address_offset: 199b3d62bd, _address_shard: b55b814628, _change: a0ccc218cc, _change_cause: 8a1c4f86b2, _change_commit: 1ca2fa41aa,
        _changed_at: 4bbb4f5f35, _commit_seq: 22f0bdfecd, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: c93f20faa2, _key_scope: fccda1877a,
        _origin: '4866487324', _pack: 0d87198ca1, _partition_at: c93f20faa2, _run_id: d04aa7155f, _source_key: '5779499125', _version: 22f0bdfecd,
        crates_id: 6bd89062f2, lines_position: 276c9e0dfc, sku: 57e5a984f8}
    silver.inventory:
      rows: 2
      whole: 5dc79ac20e
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: df80b96c41,
        _key_scope: 3d257ad3ff, _origin: be532bb3b3, _pack: 8141c41168, _partition_at: df80b96c41, _run_id: 1cff15b1b3, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 7088f9a77e
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: fe31a6924b, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: 5591d456a5, _key_scope: fbe21704d5,
        _origin: b546f3dfd3, _pack: 0559ab29d8, _partition_at: 4cf465d300, _run_id: 891f692be8, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: 5005fa3ccd
      values: {_address_offset: a5803a9b3e, _address_shard: c8616b5086, _commit_seq: 528a1fb737, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 6b72bd6a7b,
        _key_scope: 1e830802b0, _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 6b72bd6a7b, _run_id: 7bd82cf2b3, _source_key: abc82d04d7,
        _version: 528a1fb737, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 351a7da45b
      values: {_address_offset: a5803a9b3e, _address_shard: c8616b5086, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 528a1fb737,
        _changed_at: 2c4c79e3ca, _commit_seq: 528a1fb737, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 6b72bd6a7b, _key_scope: 1e830802b0,
        _origin: fc8cfa71b1, _pack: 23d14945cd, _partition_at: 6b72bd6a7b, _run_id: 7bd82cf2b3, _source_key: abc82d04d7, _version: 528a1fb737,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: b330025865
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: 6188eeac8b,
        _key_scope: cca2f60bb5, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: 736e3d2895, _run_id: 40613984b1, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 604c478d99
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: f7f33514f5, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: a808fe91a5, _key_scope: c7ce7a88a4,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: 3ed019572f, _run_id: 93d13f04a4, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: fd37ab044d
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d34502ad39,
        _key_scope: fdca01c9be, _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: d34502ad39, _run_id: fff4eaa35c, _source_key: 9f35a1b465,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: 277468fa7c
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: 42a105218e, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: d34502ad39, _key_scope: fdca01c9be,
        _origin: c9cddf3840, _pack: 2c61dd1166, _partition_at: d34502ad39, _run_id: fff4eaa35c, _source_key: 9f35a1b465, _version: e8a4cbacb1,
        x: b473985a52}
    silver.quotas:
      rows: 2
      whole: 2a5939f02c
      values: {_address_offset: b598b3a62a, _address_shard: 3bb0210a28, _commit_seq: e67e3acc12, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 478ab95e14,
        _key_scope: 2ba60f4ed5, _origin: be532bb3b3, _pack: 406ae234b6, _partition_at: 816bd83d30, _run_id: a5ce886b01, _source_key: 27f939af85,
        _version: e67e3acc12, id: 7376cbefaf, month: cca6e9d8db, n: e7ac93969c}
    silver.quotas__changes:
      rows: 4
      whole: e66b8a9f0a
      values: {_address_offset: 041b4850f7, _address_shard: df71da6794, _change: 70c6cb72ce, _change_cause: '4866487324', _change_commit: 0b31c3c75b,
        _changed_at: a3faa54bd9, _commit_seq: eedfb970bf, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 5c97f80b0b, _key_scope: 3ed2b732e3,
        _origin: '4866487324', _pack: af4fada0ec, _partition_at: f05e442da6, _run_id: 6f44078e6f, _source_key: cc20e5dce1, _version: eedfb970bf,
        id: 1423b74ceb, month: ea2bd9e775, n: c58c79d4ef}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 5577e19de1
      values: {_address_offset: 5feceb66ff, _address_shard: 8527a891e2, _commit_seq: b7a56873cd, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 4a7007c3a3,
        _key_scope: aba95007d0, _origin: 073171f7f5, _pack: a874982da2, _partition_at: 4a7007c3a3, _run_id: d1bb9f4834, _source_key: 6382080ddc,
        _version: b7a56873cd, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: a844e01000, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 299e3d192b
      values: {_address_offset: 5feceb66ff, _address_shard: 8527a891e2, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: b7a56873cd,
        _changed_at: 73ce283aa8, _commit_seq: b7a56873cd, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 4a7007c3a3, _key_scope: aba95007d0,
        _origin: 073171f7f5, _pack: a874982da2, _partition_at: 4a7007c3a3, _run_id: d1bb9f4834, _source_key: 6382080ddc, _version: b7a56873cd,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: a844e01000, starts: dcfa8e4a96}
    silver.shelves:
      rows: 3
      whole: a8ab1d4f20
      values: {_address_offset: c4276dce1d, _address_shard: e8a4cbacb1, _commit_seq: 1afdc26d80, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 456162c43e,
        _key_scope: 802f844a94, _origin: c9cddf3840, _pack: ef62c35ab7, _partition_at: 456162c43e, _run_id: d77a933080, _source_key: 86f94171bb,
        _version: 1afdc26d80, id: 60f4dd8329, units: ad53e8806d}
    silver.shelves__changes:
      rows: 9
      whole: 938d144cc3
      values: {_address_offset: ded00c0c09, _address_shard: fc5537b565, _change: dd95c6f552, _change_cause: f78d9e0730, _change_commit: c74a49a86c,
        _changed_at: f9429c303d, _commit_seq: 68c5dfa628, _extra: 5b35731dcd, _flags: 5b35731dcd, _ingested_at: 312958add3, _key_scope: 1a6fdb8190,
        _origin: 6b8ceab7ba, _pack: bc004cfc46, _partition_at: 7bb4a22fc2, _run_id: 3a49bb9799, _source_key: abab252ca9, _version: 68c5dfa628,
        id: 9bc596b629, units: a337c9f46b}
    silver.spend:
      rows: 2
      whole: dfd8621104
      values: {_address_offset: b60239929e, _address_shard: 6e8ea9b454, _commit_seq: 8c4fef6483, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 4b373e11df,
        _key_scope: 027e03bc22, _origin: be532bb3b3, _pack: 485e579c97, _partition_at: 4b373e11df, _run_id: 215e2e78dc, _source_key: 2a80ebde21,
        _version: 8c4fef6483, cost: 745d8362a1, month: 6e1d934434}
    silver.spend__changes:
      rows: 4
      whole: 035eb3ffe6
      values: {_address_offset: ca782249f9, _address_shard: 909466905e, _change: a0ccc218cc, _change_cause: 38661d696b, _change_commit: d2d70172ce,
        _changed_at: 93b8956756, _commit_seq: 7682d81021, _extra: ac8299c6aa, _flags: ac8299c6aa, _ingested_at: 99b0b80c00, _key_scope: bfff7b0754,
        _origin: '4866487324', _pack: e8d26e61d3, _partition_at: 99b0b80c00, _run_id: bb0c2a8086, _source_key: c045b1779a, _version: 7682d81021,
        cost: 7d06f42cf5, month: a828a5395d}
    silver.продажи:
      rows: 2
      whole: e04ae28970
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 1778694da2,
        _key_scope: 8de0f1be17, _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 1778694da2, _run_id: 08823280df, _source_key: d328f703ad,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 10e219c7a6
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: 6f42c596f3, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 1778694da2, _key_scope: 8de0f1be17,
        _origin: be532bb3b3, _pack: debe8f0888, _partition_at: 1778694da2, _run_id: 08823280df, _source_key: d328f703ad, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1160
      whole: 6c131181d0
      values: {address_offset: 178f627053, address_shard: ae559f27d7, checked_at: 95167f466f, connector_id: 7913df009d, entity: 7418a7d37d, failed_rules: c9fce9632f,
        ingestion_run_id: d690da906c, is_valid: fe5b732e70, source_key: 438aea2a07, tenant_id: 6c881f240b, warnings: 81b5368caf}
    system.dead_letters:
      rows: 1
      whole: e6ff7f6fb4
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: 5ed0419626, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: ef2716ae3c,
        location: 9e5412e6b8, pack: ca2e857b29, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 7e558f76e3, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: 2853c3e5c3}
    system.runs:
      rows: 22
      whole: 9f08ea2781
      values: {accepted: ec6c9d0a6b, bytes: 3ef04db3c2, commits: 4dadede5c8, connector: d6e8433804, connector_id: d40ff3b8e2, deleted: f287f0dbae,
        ended_at: c0bfd3811a, entity: 8f37b4c729, error: 5e46438a36, exact: ad6449cfe7, flagged: 368361cfec, inserted: 9554e3f7c6, mode: 8c6021a5c0,
        read: 64f168a8bd, rejected: f287f0dbae, replay_of: 5e46438a36, run_id: ab828c3bce, stale: 5831e0b5db, started_at: f514c7097c, status: 649879fb37,
        trigger: 4f406756db, unchanged: 7749d081cb, unmapped: 368361cfec, updated: e8a7d75ca6, waits_for: 5e46438a36, waits_since: 5e46438a36,
        warned: 368361cfec}
  connector:
    baskets:
      id: 01a2e062-735a-7047-bd6c-d3a460af5c3d
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, records_path: orders, row_keys: false, settle_ms: 0, stream: baskets}
    crates:
      id: 01a2e062-86e6-74c9-b07b-284655cee95b
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: crates}
    inventory:
      id: 01a2e061-e1f3-70fc-a031-32d5e0418d64
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2e063-42cb-727d-b36e-f3f909a7e65a
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2e061-a8cf-73aa-8dc2-ad6b49402756
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2e061-d28e-726b-93f9-2bd14e642f24
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    quota-folder:
      id: 01a2e062-3f6e-71fa-8e76-6799e8060aa3
      kind: files
      config_json: {settle_ms: 0, stream: quotas}
    quotas:
      id: 01a2e062-380b-76b1-aa1d-fefeac77e490
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: quotas}
    seed_staging_shifts_ecc50ade:
      id: 01a2e062-a093-700d-85a5-54de536b89f3
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    shelves:
      id: 01a2e062-1963-70f4-927b-926c5d93a188
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: shelves}
    spend:
      id: 01a2e062-5c14-76b6-9885-a83cb7b568be
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, read_copies: true, row_keys: true, settle_ms: 0, stream: spend}
    продажи:
      id: 01a2e061-d9f5-762a-9495-dea335d9989c
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_baskets: {id: 01a2e062-756b-74f6-84c2-54e478cbd2a4, pack: null}
    bronze.files_crates: {id: 01a2e062-8934-7544-a67a-dab689aabe55, pack: null}
    bronze.files_drafts: {id: 01a2e064-0fbb-70b9-94ea-3024ba09b1af, pack: null}
    bronze.files_members: {id: 01a2e063-4454-7321-8962-f961f05983c8, pack: null}
    bronze.files_notes: {id: 01a2e061-a9b0-7056-ae7c-dcd8c5237eac, pack: null}
    bronze.files_probes: {id: 01a2e061-d3aa-7130-965a-fdfe30b582a9, pack: null}
    bronze.files_quotas: {id: 01a2e062-3a1d-7564-80fb-9962d75c9afa, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2e062-a243-7305-867c-262baa988c2b, pack: null}
    bronze.files_shelves: {id: 01a2e062-1b0a-7438-b5ff-adc1e1cb0d62, pack: null}
    bronze.files_spend: {id: 01a2e062-5df7-7385-ade4-28d0705917ca, pack: null}
    bronze.files_stock: {id: 01a2e061-e5e5-7246-9aa0-556f7ede8952, pack: null}
    bronze.files_продажи: {id: 01a2e061-db34-7602-b489-9cd9b5bd5551, pack: null}
    silver.baskets: {id: 01a2e062-73f9-7674-9437-8ca027e5e812, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets__changes: {id: 01a2e062-73f9-7674-9437-8c9f14388c3c, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets_lines: {id: 01a2e062-73f9-7674-9437-8ca226fd2a32, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.baskets_lines__changes: {id: 01a2e062-73f9-7674-9437-8ca13c9cd5f9, pack: 8c8702e47c4295feaa750e8a54ace6c7a307789811d8d944a1d79a6494183415}
    silver.crates: {id: 01a2e062-8780-7730-8f15-9f8ec493f880, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.crates__changes: {id: 01a2e062-8780-7730-8f15-9f8d208ad413, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.crates_lines: {id: 01a2e062-8781-73aa-ba69-6204f67b05a4, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.crates_lines__changes: {id: 01a2e062-8781-73aa-ba69-6203068ae0c3, pack: 83fbb99f53596fa65accc06d0e1fa0243c797da8a3c8284c33e5a866deb6e1f4}
    silver.inventory: {id: 01a2e061-e3d5-7624-a7ab-fedebb7aa4d4, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.inventory__changes: {id: 01a2e061-e3cd-7492-a994-7765ac422a08, pack: 77a88519c56dc62ff808b84de40de9b606dbd3ac04aa24c542ad97a7c1e70e3f}
    silver.members: {id: 01a2e063-433a-70a6-a24d-74c13a10bd0a, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.members__changes: {id: 01a2e063-433a-70a6-a24d-74c024699152, pack: 1fc7447c2f3e42d0c68f16e3046db987c6288d680c12b5907eeff37b739cd8a4}
    silver.note: {id: 01a2e061-a7dc-71e2-8c26-e0f3bedd6eb1, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2e061-a7dc-71e2-8c26-e0f20dfa5a83, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2e061-d2d5-7624-a1a8-c1ebfea95d6e, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.probes__changes: {id: 01a2e061-d2d5-7624-a1a8-c1ea49407a6a, pack: 97483ca10a4ca54629b157a3d14b60b9b86c8b1cfd94a8d348730ad875f6ced4}
    silver.quotas: {id: 01a2e062-38b2-7070-8bf5-44a89b3d9581, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.quotas__changes: {id: 01a2e062-38b2-7070-8bf5-44a703920633, pack: d8171a872ea43366928d9b273b9adb435af39c5415446f828e53d039f3a4e84e}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2e062-a10e-76cd-996f-fcf7b123b0f6, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2e062-a10e-76cd-996f-fcf6672c5e6c, pack: 3df15fee1c8a80ccc07d7469214e61a419224e6cadcc610331fd3632ad1c03a1}
    silver.shelves: {id: 01a2e062-19c6-71c7-8d32-539ff1df89af, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.shelves__changes: {id: 01a2e062-19c6-71c7-8d32-539e5fd4e73a, pack: 00d3b14facc8ca0bc2c0435594bc447d9a5bf5889d697204b43f6d1e26eec0a5}
    silver.spend: {id: 01a2e062-5c8f-704a-8551-ae1bf6f68f1d, pack: 29e5e559ac7f69588ab0edd72afdaf2c9c2c93886f6419f5fd37954baaf1dbcb}
    silver.spend__changes: {id: 01a2e062-5c8c-75b2-9f96-6e98b400ae70, pack: 29e5e559ac7f69588ab0edd72afdaf2c9c2c93886f6419f5fd37954baaf1dbcb}
    silver.продажи: {id: 01a2e061-da33-7585-9663-3131e57f5477, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    silver.продажи__changes: {id: 01a2e061-da33-7585-9663-3130f716a073, pack: f24e50c50c7c6051e0b420663e7f45fdb7737ac3acece005d1767714e8f10328}
    gold.badges: {id: 01a2e062-c066-72e3-9919-873be127be7c, pack: de661c481af94e1a5290e611bdb7e464923f69b4e96f5003606e6325e1d6a4b4}
    gold.first_shifts: {id: 01a2e062-a7dd-76b9-b955-96d20d134da0, pack: 73a245804d695f13c350638d08c2d003052f333c007415b640cddc0da444def6}
    gold.rota: {id: 01a2e062-ad86-70bb-b314-17d4a435fc12, pack: 64412921f8ec199fbd67b38b8c719bac340e1ec6110c427a7f48f1f84c0fa77f}
    gold.staging__shifts: {id: 01a2e062-9ef9-74c0-a5ca-7661ab83f91e, pack: b2e0724547dea153b205073f658cb9579105b20b1f5a5c6c5ce7d4541bee4635}
    platinum.note_text: {id: 01a2e061-b5c8-76d5-93a4-77408609003b, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2e061-b9e7-76be-8c56-2bb12ed631aa, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2e061-a4d4-71e3-bb72-181b3c431d54, pack: null}
    system.dead_letters: {id: 01a2e061-a4d4-71e3-bb72-181cac1a7a0e, pack: null}
