acme:
  tables:
    bronze.files_daily_usage_revision:
      rows: 1
      whole: c84c35ef56
      values: {_connector_id: acf7aa011f, _event_time: 74234e98af, _ingested_at: a005038709, _location: 47b335befd, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 86cc8ceb6c, _request_id: 74234e98af, _run_id: 4f585e77c1, _shard: d4735e3a26, _source_key: 74234e98af, _source_version: 74234e98af,
        payload: b392430cf7}
    bronze.files_opportunity:
      rows: 601
      whole: 428f990aed
      values: {_connector_id: 13570b890b, _event_time: b0e05b8a10, _ingested_at: d592b91f21, _location: fa003502a8, _offset: cc741e18d0, _operation: 3bc36a06ab,
        _payload_format: 8280d55252, _request_id: b0e05b8a10, _run_id: d139f74b4c, _shard: 1963951d31, _source_key: b0e05b8a10, _source_version: b0e05b8a10,
        payload: 79c2262a27}
    gold.contract_invoices__days:
      rows: 1
      whole: 32569922cb
      values: {_built_at: 623bba95b2, _snapshot: 89aa1e5800, as_of_date: ff883158e6, id: '7986405995'}
    gold.pipeline_mart:
      rows: 450
      whole: 444db1ce91
      values: {_built_at: 35959ae011, _snapshot: a2f3215ffa, as_of_date: 5177f8144f, avg_days_in_stage: f1b4d1e4b7, avg_days_to_win: d7d04f05c1,
        close_quarter: 8fe997456d, entered: a7e752bd63, left_censored: 4fb5e359e5, left_stage: 845c17fad2, lifecycle_stage: 714b0b32f9, lost: 7a07290c07,
        moved_on: 2cdba2ccf1, open_opportunities: c30681ab88, opportunities: fa65185b77, partner_solution_id: 89975891f9, pipeline_value_usd: be290465cd,
        stage_conversion: aec7af127e, win_rate: 57d2ea5a8a, without_value: 2be947d7a2, won: 10bf9cd4bc, won_value_usd: 36f648ed9c}
    gold.review_changes__days:
      rows: 261
      whole: d456535887
      values: {_built_at: c89bd8aa64, _snapshot: 7c4469d19b, as_of_date: 955cb93c57, changed_at: 8c1a966e6a, changed_on: 0fe57297eb, key_scope: 9e465b4378,
        pc_opportunity_id: c3aab7a201, review_seconds: a303350a72, review_status: 75eb9c0ffc}
    gold.stage_visits__days:
      rows: 1093
      whole: 2307400a4d
      values: {_built_at: 4d8e077976, _snapshot: 1912bd5ef7, as_of_date: 172080af20, aws_origin: c9a29f99de, close_date: 81315967e4, entered: 0b78884a5d,
        industry: 3f3876117b, key_scope: e48d4de64b, left_censored: 4c1e672e63, left_stage: f84c267e3e, lifecycle_stage: 611a43ff08, lost: 8909c3bb75,
        lost_unseen: 4c1e672e63, moved_on: 7fc944b1fc, open_opportunities: d102cb1019, opportunities: 38def4ba8f, owner: c9a29f99de, partner_solution_id: 8c4752dae2,
        passed: 220882aeec, pc_opportunity_id: 9ca647686a, reached: 68c1ff2e76, seconds_in_stage: 71ba91c1e9, seconds_to_win: 06692b864f, timed_wins: e12de73df1,
        value_usd: 4d66f3d614, won: e12de73df1}
    gold.wins__days:
      rows: 1
      whole: 7fe354ed3c
      values: {_built_at: cb4b01c70b, _snapshot: 8c1f104621, as_of_date: ff883158e6, n: 4fc82b26ae}
    gold.won:
      rows: 11
      whole: c6386ed2a6
      values: {pc_opportunity_id: c6386ed2a6}
    platinum.customer_clusters:
      rows: 367
      whole: a05dd494b7
      values: {_built_at: 94bc91676f, _snapshot: 3863f59d7e, cluster_id: c105b2c841, label: eee6254782, member: 2d758fa6e2, rank: 9409d947df,
        similarity: 35e9a247fc, size: ae40b0cf71}
    platinum.edges:
      rows: 1949
      whole: 1cd9c69f27
      values: {_built_at: ec50c2538b, _snapshot: d138427a78, dst: 99e9194170, predicate: 7c7da44a87, src: f7179141f8}
    platinum.nodes:
      rows: 1675
      whole: b85793aab0
      values: {_built_at: 26befbdff5, _snapshot: ef8b912cc3, id: 3673d94623, label: cefe7b3c70, type: 4376ac55a2}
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
      whole: d37006a49e
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: a005038709,
        _key_scope: acf7aa011f, _origin: 073171f7f5, _pack: fb50bf1099, _partition_at: a005038709, _run_id: 4f585e77c1, _source_key: '7986405995',
        _version: d4735e3a26, id: '7986405995', note: c0a7f2fb3e}
    silver.daily_usage_revision__changes:
      rows: 1
      whole: a7c55c12e2
      values: {_address_offset: 5feceb66ff, _address_shard: d4735e3a26, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: d4735e3a26,
        _changed_at: b0687f31cc, _commit_seq: d4735e3a26, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: a005038709, _key_scope: acf7aa011f,
        _origin: 073171f7f5, _pack: fb50bf1099, _partition_at: a005038709, _run_id: 4f585e77c1, _source_key: '7986405995', _version: d4735e3a26,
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
      whole: 49e7d489b6
      values: {_address_offset: 3f5060cc87, _address_shard: 1eb36a0b70, _commit_seq: f5039b3773, _extra: 3680d3f7f8, _flags: 665842803d, _ingested_at: 4c089c5952,
        _key_scope: e708a7dc2b, _origin: 372ab0d1d1, _pack: 0153e09790, _partition_at: 9691c6673d, _run_id: 49b47a2e15, _source_key: 0446072af0,
        _version: be861a143a, additional_comments: 7194924d25, apn_programs: 3680d3f7f8, arn: 6ec0eedbe6, aws_closed_lost_reason: 3680d3f7f8,
        aws_engagement_score: 3680d3f7f8, aws_funding_used: 3680d3f7f8, aws_involvement_type: 3680d3f7f8, aws_marketplace_offer_sets: 3680d3f7f8,
        aws_marketplace_offers: 2df1c575c6, aws_marketplace_products: 3680d3f7f8, aws_marketplace_solutions: 3680d3f7f8, aws_monthly_revenue: 2f78f18c81,
        aws_monthly_revenue_currency: 734b15c10a, aws_next_best_actions: 3680d3f7f8, aws_next_steps: 3680d3f7f8, aws_origin: 3680d3f7f8, aws_partition: 3680d3f7f8,
        aws_products: ba68e8e65c, aws_stage: 3680d3f7f8, aws_visibility: 3680d3f7f8, campaign_name: '9850749055', catalog: e708a7dc2b, city: 8f9a09ac97,
        close_date: 3cc196c96a, closed_lost_reason: 3680d3f7f8, competitor_name: cec1b6db26, contract_months: 3680d3f7f8, country_code: b6af45dc16,
        created_at: 9691c6673d, currency: c791fd16e5, customer_aws_account_id: 66d0ef03c8, customer_business_problem: e27ec9c2ce, customer_company_name: c1ee369175,
        customer_use_case: f9ee8baf06, delivery_models: 76ed51170d, duns: 4b4ca27bcb, engagement_id: 3680d3f7f8, engagement_status: 3680d3f7f8,
        expected_revenue_usd: 7fdf2a8d38, expected_spend_amount: 27b93146b2, id: 39459cb4c0, industry: 63f5ec18e5, invitation_id: 3680d3f7f8,
        is_closed: fbad0e3843, last_modified_at: 2b0ab77ec4, lifecycle_stage: f760240685, marketing_channels: 3680d3f7f8, marketing_source: b94219cba6,
        marketing_use_cases: 3680d3f7f8, national_security: 025dc304d4, next_steps: 10e675c09d, next_steps_history: eb838976fd, opportunity_type: 307039a7e2,
        other_competitor_names: 3680d3f7f8, other_industry: 3680d3f7f8, other_solution_description: 3680d3f7f8, outcome: 8e293aef95, owner_email: 3680d3f7f8,
        partner_opportunity_identifier: 7b9509f122, partner_solution_id: e506ed6663, partner_solution_ids: d9c402d7c5, payload_json: f107ff4435,
        pc_opportunity_id: 0446072af0, postal_code: 3ac1776944, primary_needs_from_aws: 7f7fa86e17, project_title: a2e034fea3, related_opportunity_id: 3680d3f7f8,
        review_comments: 3680d3f7f8, review_status: 88692fc894, review_status_reason: 3680d3f7f8, sales_activities: 792966aa0e, software_delivery_model: 3680d3f7f8,
        software_effective_date: 3680d3f7f8, software_expiration_date: 3680d3f7f8, software_value_amount: 3680d3f7f8, software_value_currency: 3680d3f7f8,
        state_or_region: 4cb160a769, street_address: 4fc2deb73a, tenant_id: 93c28fd969, total_contract_value: 3680d3f7f8, total_contract_value_currency: 3680d3f7f8,
        website_url: caaa603cff}
    silver.partner_central_opportunity__changes:
      rows: 396
      whole: 0fe89e1d5d
      values: {_address_offset: 3a8a11dc1e, _address_shard: 17cb08a610, _change: 5461ebd40b, _change_cause: 024c7219f7, _change_commit: f137b5f752,
        _changed_at: 164b5ac482, _commit_seq: fa0774c3ce, _extra: c74478a277, _flags: 1af0d6bae6, _ingested_at: 3dfa966a4b, _key_scope: da22a4c904,
        _origin: 024c7219f7, _pack: 25c98e51dd, _partition_at: 4f6c904437, _run_id: 244a6cb1cb, _source_key: eae18e16c4, _version: c8318e6cc9,
        additional_comments: '2394482201', apn_programs: c74478a277, arn: 13fe8633a8, aws_closed_lost_reason: c74478a277, aws_engagement_score: c74478a277,
        aws_funding_used: c74478a277, aws_involvement_type: c74478a277, aws_marketplace_offer_sets: c74478a277, aws_marketplace_offers: ab1c882095,
        aws_marketplace_products: c74478a277, aws_marketplace_solutions: c74478a277, aws_monthly_revenue: 7eb3e88a8b, aws_monthly_revenue_currency: d742a9258a,
        aws_next_best_actions: c74478a277, aws_next_steps: c74478a277, aws_origin: c74478a277, aws_partition: c74478a277, aws_products: aa36fa4c7f,
        aws_stage: c74478a277, aws_visibility: c74478a277, campaign_name: 761f2156db, catalog: da22a4c904, city: 193993eba8, close_date: 0687792e7e,
        closed_lost_reason: c74478a277, competitor_name: c6ae15e597, contract_months: c74478a277, country_code: aebad5519b, created_at: 4f6c904437,
        currency: 111d780c54, customer_aws_account_id: 87122199d4, customer_business_problem: 061b1361c7, customer_company_name: 819bd0b03f, customer_use_case: eca908300a,
        delivery_models: cd8d7af2c6, duns: 4934531c00, engagement_id: c74478a277, engagement_status: c74478a277, expected_revenue_usd: a7133a7511,
        expected_spend_amount: 7309ac4799, id: f63aa36441, industry: 1cf9f2e7c4, invitation_id: c74478a277, is_closed: 82f717e2e2, last_modified_at: 48e4f02c78,
        lifecycle_stage: b7d26875a3, marketing_channels: c74478a277, marketing_source: 80ec92c16b, marketing_use_cases: c74478a277, national_security: e20530a5cf,
        next_steps: ce78ca8cc6, next_steps_history: 0b5e612c17, opportunity_type: 9766a008be, other_competitor_names: c74478a277, other_industry: c74478a277,
        other_solution_description: c74478a277, outcome: dcfd3bd94f, owner_email: c74478a277, partner_opportunity_identifier: 7feda18fe0, partner_solution_id: a5ff31cdde,
        partner_solution_ids: da13d14c75, pc_opportunity_id: eae18e16c4, postal_code: 0ff0d0e8d7, primary_needs_from_aws: 6dec98a863, project_title: 15d6b954ee,
        related_opportunity_id: c74478a277, review_comments: c74478a277, review_status: 0947e7ba07, review_status_reason: c74478a277, sales_activities: c9541fe4e2,
        software_delivery_model: c74478a277, software_effective_date: c74478a277, software_expiration_date: c74478a277, software_value_amount: c74478a277,
        software_value_currency: c74478a277, state_or_region: 786b5b8f2d, street_address: ac8ede6153, tenant_id: b66aed846c, total_contract_value: c74478a277,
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
      rows: 602
      whole: 01971da053
      values: {address_offset: 2f248c9c23, address_shard: 444470a0e0, checked_at: 78102dbead, connector_id: e9d492899d, entity: 9895eca5a1, failed_rules: 74e608d6e1,
        ingestion_run_id: c26ba1fc1d, is_valid: d7c261afeb, source_key: 9abe6c6ab5, tenant_id: 669cb0ac62, warnings: f21699e74b}
    system.dead_letters:
      rows: 5
      whole: a49cf2403c
      values: {address_offset: e62c14bca2, address_shard: e1e64d4a1d, connector_id: be41f92b60, detail: ba32f8f8c2, entity: 72db8c45a0, ingestion_run_id: 2aa23cb74e,
        location: 1b81345325, pack: 686afd9091, payload: a919287180, payload_bytes: a7c481fe26, payload_sha256: 3b903517c2, reason: e35f3ba046,
        rejected_at: 952384f8f1, rule: f6b1f56374, source_key: 636f0eed9f, tenant_id: cd709f92b3}
    system.runs:
      rows: 3
      whole: 26188ba9c0
      values: {accepted: d243bad14f, bytes: 1b6e9d8acd, commits: 3a146bbd85, connector: ea278156f5, connector_id: 43157234f0, deleted: 23be1581ee,
        ended_at: 600e163b74, entity: 8f048a4410, error: 643f5cc3b0, exact: 3d632062ee, flagged: b18738f746, inserted: 97384402b7, mode: c4308a8881,
        read: c8436ad6c3, rejected: 89966a8c66, replay_of: 643f5cc3b0, run_id: 63cf375ebb, stale: 111ad62cc0, started_at: 15ef61eeb2, status: 9b11cda4f4,
        trigger: 7f3455249e, unchanged: 56e189d6ca, unmapped: cffb57f282, updated: 3daeb63bb3, waits_for: 643f5cc3b0, waits_since: 643f5cc3b0,
        warned: 22f684c9b6}
  connector:
    bucket:
      id: 01a2d04f-07ec-74a0-8f53-ccf9cfdf8796
      kind: files
      config_json: {access_key_id: AK, endpoint: 'https://s3.example', settle_ms: 0, stream: opportunity}
    daily_usage_revision:
      id: 01a2d050-1567-77ca-9a0a-4741f0b02d88
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: daily_usage_revision}
    opportunities:
      id: 01a2d04f-07a7-7780-8c5f-9072d6d1ca42
      kind: files
      config_json: {settle_ms: 0, stream: opportunity}
  schedule:
    opportunities: {cron: 0 3 1 1 *, zone: Europe/Berlin, jitter_seconds: 0}
  webhook: {}
  table:
    bronze.files_daily_usage_revision: {id: 01a2d050-1737-70b9-add1-73e23953ba64, pack: null}
    bronze.files_opportunity: {id: 01a2d04f-089c-7416-a545-6a26f578a971, pack: null}
    silver.customer_override: {id: 01a2d04f-03df-7619-91ad-8d0d22d616be, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.customer_override__changes: {id: 01a2d04f-03df-7619-91ad-8d0c7bf7d01b, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.daily_usage: {id: 01a2d050-1a82-7464-af29-bb5d112a8b34, pack: 814735307e11e591467ba31d48de8ac55819d905765d0c7ce2984785860569d4}
    silver.daily_usage__changes: {id: 01a2d050-1a82-7464-af29-bb5c3451ac7e, pack: 814735307e11e591467ba31d48de8ac55819d905765d0c7ce2984785860569d4}
    silver.daily_usage_revision: {id: 01a2d050-15f6-712d-a6d2-1da0bc669fce, pack: f8592776829cc7935e5354cfce20905f146d3ee623857049e18c77f4c425890c}
    silver.daily_usage_revision__changes: {id: 01a2d050-15f6-712d-a6d2-1d9f0548ffa2, pack: f8592776829cc7935e5354cfce20905f146d3ee623857049e18c77f4c425890c}
    silver.marketplace_entitlement: {id: 01a2d04f-03de-7054-84f1-1d461cf842aa, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_entitlement__changes: {id: 01a2d04f-03de-7054-84f1-1d45401d8edc, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_invoice: {id: 01a2d04f-03df-7619-91ad-8d09c3e068cd, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_invoice__changes: {id: 01a2d04f-03df-7619-91ad-8d08d391d9d1, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_offer: {id: 01a2d04f-03dd-71ba-b220-34bd4c1247b6, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_offer__changes: {id: 01a2d04f-03dd-71ba-b220-34bc68f6b2a4, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_product: {id: 01a2d04f-03dd-71ba-b220-34bbec7c8757, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_product__changes: {id: 01a2d04f-03dd-71ba-b220-34ba515962f2, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_public_offer: {id: 01a2d04f-03dd-71ba-b220-34bf5f4f4855, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.marketplace_public_offer__changes: {id: 01a2d04f-03dd-71ba-b220-34bee5ef1fd3, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.meter_usage: {id: 01a2d04f-03de-7054-84f1-1d484247a9f0, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.meter_usage__changes: {id: 01a2d04f-03de-7054-84f1-1d4700b65911, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.mrr_override: {id: 01a2d04f-03df-7619-91ad-8d0b350f139d, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.mrr_override__changes: {id: 01a2d04f-03df-7619-91ad-8d0a2716be26, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_association: {id: 01a2d04f-03dd-71ba-b220-34b9eb709d0a, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_association__changes: {id: 01a2d04f-03dc-7452-bdd5-c5f5f1d3adef, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_aws_opportunity: {id: 01a2d04f-03da-7763-a7a3-f9ccb472e575, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_aws_opportunity__changes: {id: 01a2d04f-03da-7763-a7a3-f9cbdd3c2514, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_engagement: {id: 01a2d04f-03dc-7452-bdd5-c5f20389bf58, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_engagement__changes: {id: 01a2d04f-03dc-7452-bdd5-c5f1d44e35d9, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_invitation: {id: 01a2d04f-03dc-7452-bdd5-c5f44871058f, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_invitation__changes: {id: 01a2d04f-03dc-7452-bdd5-c5f342421fb0, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_lead: {id: 01a2d04f-03db-76fb-b508-7bb5a4d944ef, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_lead__changes: {id: 01a2d04f-03db-76fb-b508-7bb4e4c66427, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_opportunity: {id: 01a2d04f-03da-7763-a7a3-f9ca95895e9c, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_opportunity__changes: {id: 01a2d04f-03d9-74ea-afc3-507e6a4db8dc, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_solution: {id: 01a2d04f-03db-76fb-b508-7bb32ad8739f, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.partner_central_solution__changes: {id: 01a2d04f-03db-76fb-b508-7bb2fd1da8c4, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.subscription: {id: 01a2d04f-03de-7054-84f1-1d445642910c, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    silver.subscription__changes: {id: 01a2d04f-03de-7054-84f1-1d43e7532feb, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    gold.compliance_mart: {id: 01a2d04f-4a45-72ce-8aa3-5238f759b935, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    gold.contract_invoices: {id: 01a2d050-2929-7167-ac90-862afeccf1fe, pack: ac4ab18cd04ef44495c30de86e13bca62db5d09f3d5f88e5e6f3a667030a5389}
    gold.pipeline_mart: {id: 01a2d04f-250a-72d5-8dd8-049b47fbb4b5, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    gold.review_changes: {id: 01a2d04f-48d4-7169-830e-b90265a1b767, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    gold.stage_visits: {id: 01a2d04f-1bf8-7566-bb43-2a1514f72c7b, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    gold.wins: {id: 01a2d050-6758-7659-888c-9e6c8fbf9a0a, pack: ac4ab18cd04ef44495c30de86e13bca62db5d09f3d5f88e5e6f3a667030a5389}
    platinum.customer_clusters: {id: 01a2d050-0ef7-77be-b604-58d9f2e69165, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    platinum.edges: {id: 01a2d04f-2d4d-7472-80d0-4d8a4b41da56, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    platinum.nodes: {id: 01a2d04f-28f3-769e-9caf-a3970aa19944, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    platinum.opportunity_text: {id: 01a2d04f-1d32-7293-80d0-39af5395d59a, pack: e5b25879e6b0070cd4320be12451de931d2f2fb59ef64742ec684b3c3efe8dc0}
    system.data_quality_results: {id: 01a2d04e-fbca-768e-80f6-02c73ff4ce5e, pack: null}
    system.dead_letters: {id: 01a2d04e-fbca-768e-80f6-02c8ea002bc5, pack: null}
globex:
  tables:
    bronze.files_deals:
      rows: 5
      whole: 11e3b2f707
      values: {_connector_id: 6b1d575b94, _event_time: 3b903517c2, _ingested_at: 638b53b3f7, _location: ff05901bdb, _offset: 2965d24b80, _operation: 7a0dd30903,
        _payload_format: d833d69b53, _request_id: 3b903517c2, _run_id: 8df33b6594, _shard: 20e29c821c, _source_key: 3b903517c2, _source_version: 3b903517c2,
        payload: d0b28fb0bb}
    silver.deal:
      rows: 3
      whole: 03b6df70ed
      values: {_address_offset: de075c38f5, _address_shard: 5fe87153b0, _commit_seq: 85a820c0fd, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: 28c7a72577,
        _key_scope: d5b0393ab4, _origin: c9cddf3840, _pack: 07f3334355, _partition_at: b211643c1b, _run_id: aa32bfacce, _source_key: c5436eefbb,
        _version: d87bbc3598, account: 4e161ac1dd, amount: 8f17db7b7b, close_date: 7a51abcb57, deal_id: c5436eefbb, region: df234dca9d}
    silver.deal__changes:
      rows: 11
      whole: 1d31129f67
      values: {_address_offset: f20a92843b, _address_shard: 9a1d7a1a4c, _change: 35e5dadad1, _change_cause: f6baf8b50b, _change_commit: 7f1f1f0279,
        _changed_at: f7bf9e147d, _commit_seq: 29ed8fd6bc, _extra: f06c840ef4, _flags: eb16c0574a, _ingested_at: 1e6452b4de, _key_scope: 7cb82d4caf,
        _origin: 67300eba50, _pack: 7b4a8f2148, _partition_at: 242d92fc50, _run_id: 6214156c7f, _source_key: 500650e927, _version: 82bf65e1de,
        account: 0165cc4557, amount: 4b92d17cdc, close_date: 5e9aa20a84, deal_id: 500650e927, region: 57e8dc2e0e}
    system.data_quality_results:
      rows: 5
      whole: 4a748a29f7
      values: {address_offset: 2965d24b80, address_shard: 20e29c821c, checked_at: 638b53b3f7, connector_id: 6b1d575b94, entity: 3673211a8d, failed_rules: bbb5511cb7,
        ingestion_run_id: 8df33b6594, is_valid: 0cb856e486, source_key: 1eb5aeebfa, tenant_id: 00d44e17cc, warnings: 5c5743eb2d}
    system.dead_letters:
      rows: 1
      whole: bf077494a7
      values: {address_offset: d4735e3a26, address_shard: 4e07408562, connector_id: 0e681ef28f, detail: eb89ded664, entity: 4bddd991c3, ingestion_run_id: d982736b3d,
        location: e52b8f155d, pack: 3463a3824e, payload: 7cb4cbf109, payload_bytes: 624b60c58c, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 8e5ebee10b, rule: 43ccc4d00d, source_key: f630b899a8, tenant_id: 9862d5d52d}
    system.runs:
      rows: 1
      whole: f2e0762459
      values: {accepted: d4735e3a26, bytes: f6e0a1e2ac, commits: 6b86b273ff, connector: '6140913245', connector_id: 0e681ef28f, deleted: 5feceb66ff,
        ended_at: 209a1ef6bc, entity: '6140913245', error: 74234e98af, exact: b5bea41b6c, flagged: 5feceb66ff, inserted: 6b86b273ff, mode: 65329cc8b7,
        read: d4735e3a26, rejected: 5feceb66ff, replay_of: 74234e98af, run_id: f8c28b0294, stale: 5feceb66ff, started_at: 9d2c84fa52, status: b96b3eb9f8,
        trigger: 73d805be76, unchanged: 5feceb66ff, unmapped: 5feceb66ff, updated: 6b86b273ff, waits_for: 74234e98af, waits_since: 74234e98af,
        warned: 5feceb66ff}
  connector:
    deals:
      id: 01a2d051-655e-727d-8296-bfb73a97e512
      kind: files
      config_json: {settle_ms: 0, stream: deals}
  schedule: {}
  webhook:
    ops: {url: 'http://127.0.0.1:33613/', kinds: all}
  table:
    bronze.files_deals: {id: 01a2d051-65b8-726f-bf14-b3515e6e5e4f, pack: null}
    silver.deal: {id: 01a2d051-64f1-76b9-9164-bf5cee4e53b2, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    silver.deal__changes: {id: 01a2d051-64f1-76b9-9164-bf5b5b8a4ff2, pack: 62ea1eb69105ba156a38c0a9ea91920709840e8ac129756ddf8167e56b29bd8c}
    system.data_quality_results: {id: 01a2d04e-fd38-756b-bf8a-e497b3ce4aab, pack: null}
    system.dead_letters: {id: 01a2d04e-fd38-756b-bf8a-e498e669b9c9, pack: null}
initech:
  tables:
    bronze.files_members:
      rows: 1100
      whole: b0ed11aa5a
      values: {_connector_id: bcd160d12e, _event_time: 839081c442, _ingested_at: 3bcc2b1a51, _location: dbca7e6cdd, _offset: 679d8b8a3a, _operation: b35f1fc293,
        _payload_format: e8448df990, _request_id: 839081c442, _run_id: acc9a8ee2b, _shard: 83811a7e4b, _source_key: 839081c442, _source_version: 839081c442,
        payload: 5f41c921b1}
    bronze.files_notes:
      rows: 21
      whole: 5e68922939
      values: {_connector_id: fcee695039, _event_time: b3f4f05a0d, _ingested_at: cda00acca3, _location: 1cc5e8fbb2, _offset: 2c5ad1cb2c, _operation: bb7868f9fb,
        _payload_format: 247e43767d, _request_id: b3f4f05a0d, _run_id: e60a5d4fe7, _shard: be2b225975, _source_key: b3f4f05a0d, _source_version: b3f4f05a0d,
        payload: f21aa03970}
    bronze.files_probes:
      rows: 3
      whole: 4affe51812
      values: {_connector_id: 69e563e796, _event_time: 643f5cc3b0, _ingested_at: e8586a6c82, _location: 13dd1ea447, _offset: c4276dce1d, _operation: bffa081745,
        _payload_format: c8ce7f55f2, _request_id: 643f5cc3b0, _run_id: 2293a61653, _shard: 52aab3d2c2, _source_key: 88c9a5f6d0, _source_version: 643f5cc3b0,
        payload: 7169d04c6e}
    bronze.files_seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 282ab2775a
      values: {_connector_id: a33b711eb9, _event_time: 74234e98af, _ingested_at: 99dd462a84, _location: 9e8f0cb87b, _offset: 5feceb66ff, _operation: ed89dcffe1,
        _payload_format: 4e23b39204, _request_id: 74234e98af, _run_id: 90f6b62e00, _shard: 2c624232cd, _source_key: b28dd13786, _source_version: 74234e98af,
        payload: 7533ff07cd}
    bronze.files_stock:
      rows: 6
      whole: 16a58d1e7a
      values: {_connector_id: c0c8fc1df2, _event_time: a70255528d, _ingested_at: 8fef9fa29f, _location: e79f13f13f, _offset: 9f012dedf7, _operation: 4d03dfc6b6,
        _payload_format: 88621d3dc5, _request_id: a70255528d, _run_id: 6902892f57, _shard: fba0cb0dda, _source_key: a70255528d, _source_version: a70255528d,
        payload: a334c4b931}
    bronze.files_продажи:
      rows: 2
      whole: 8688359ab2
      values: {_connector_id: faf08925bb, _event_time: 491c90f2dc, _ingested_at: 0586f91507, _location: a9605aa81d, _offset: 1e9987e996, _operation: 302d444db4,
        _payload_format: 135ce28272, _request_id: 491c90f2dc, _run_id: 435a30c146, _shard: 30aaa547cc, _source_key: 491c90f2dc, _source_version: 491c90f2dc,
        payload: cca9b20ccc}
    gold.first_shifts:
      rows: 1
      whole: c76e0a5715
      values: {added: 76ba62a96e, id: 6b86b273ff}
    platinum.note_text:
      rows: 20
      whole: 6d8def0ebd
      values: {_key_scope: 23c3230809, _source_key: 30e3de4e7b, hash: 3e73b5d247, part: baae9a8f42, text: 560f46cacd, text_id: 6ebc24973e}
    platinum.note_text__vectors:
      rows: 20
      whole: 296e7099bb
      values: {text_id: 6ebc24973e, vector: 7600ef1b99}
    silver.inventory:
      rows: 2
      whole: 2063da0992
      values: {_address_offset: 906f1e71d8, _address_shard: 518833dee4, _commit_seq: 6e8ea9b454, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 1d41ffade0,
        _key_scope: f62cb279eb, _origin: be532bb3b3, _pack: 0670acea60, _partition_at: 1d41ffade0, _run_id: 26e2386bcc, _source_key: 45585016da,
        _version: 6e8ea9b454, id: 81c4ef1a99, units: 973d384c19}
    silver.inventory__changes:
      rows: 10
      whole: 827da0615b
      values: {_address_offset: 9e0056cdbe, _address_shard: 193b88ecc6, _change: aaed124da8, _change_cause: 21fba42a12, _change_commit: 2b8850e831,
        _changed_at: ec74bbe66a, _commit_seq: 6dbae65312, _extra: 95c2ce17e9, _flags: 95c2ce17e9, _ingested_at: 5b84df703b, _key_scope: bb596fa7b1,
        _origin: b546f3dfd3, _pack: f6bfc82c10, _partition_at: 4930d9a13c, _run_id: a7bbb4c2a9, _source_key: 15a1428000, _version: 6dbae65312,
        id: c641569277, units: 784e9f11cd}
    silver.members:
      rows: 1099
      whole: f41707acd7
      values: {_address_offset: a5803a9b3e, _address_shard: 1be6f0b3bb, _commit_seq: 3b699eeac5, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 950344ec37,
        _key_scope: ec95218158, _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: 950344ec37, _run_id: fab71f9048, _source_key: abc82d04d7,
        _version: 3b699eeac5, email: 1f2e1a79a1, id: a5803a9b3e}
    silver.members__changes:
      rows: 1099
      whole: 86f898e776
      values: {_address_offset: a5803a9b3e, _address_shard: 1be6f0b3bb, _change: 1b1341f295, _change_cause: fc8cfa71b1, _change_commit: 3b699eeac5,
        _changed_at: 0cf9c224b6, _commit_seq: 3b699eeac5, _extra: bd957c8a08, _flags: bd957c8a08, _ingested_at: 950344ec37, _key_scope: ec95218158,
        _origin: fc8cfa71b1, _pack: 4891795cb6, _partition_at: 950344ec37, _run_id: fab71f9048, _source_key: abc82d04d7, _version: 3b699eeac5,
        email: 1f2e1a79a1, id: a5803a9b3e}
    silver.note:
      rows: 20
      whole: 11996c4245
      values: {_address_offset: 7d5bcf1cd1, _address_shard: 958f9587a6, _commit_seq: ea9818b43a, _extra: c997f61393, _flags: c997f61393, _ingested_at: 17b05ca80c,
        _key_scope: 23c3230809, _origin: d35cc99232, _pack: 33b62f598c, _partition_at: ec8add4330, _run_id: 79e0d48ed0, _source_key: 30e3de4e7b,
        _version: fd81bf7cdd, body: c997f61393, id: 30e3de4e7b, kind: c997f61393, outcome: c997f61393, rank: c997f61393, title: 560f46cacd}
    silver.note__changes:
      rows: 22
      whole: 21a979ed22
      values: {_address_offset: '5713241627', _address_shard: cef6761471, _change: 614e1c7a55, _change_cause: 48b0b1488a, _change_commit: a5fd946927,
        _changed_at: 1d4948b1cd, _commit_seq: 3482615f0b, _extra: 5e46438a36, _flags: 5e46438a36, _ingested_at: f93f355e5e, _key_scope: 9d94626d3a,
        _origin: 48b0b1488a, _pack: 6b824810f1, _partition_at: d07a1370db, _run_id: e9de808c7f, _source_key: fb59617d6e, _version: f287f0dbae,
        body: 5e46438a36, id: fb59617d6e, kind: 5e46438a36, outcome: 5e46438a36, rank: 5e46438a36, title: 09af20d706}
    silver.probes:
      rows: 3
      whole: eabae25210
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: e8586a6c82,
        _key_scope: 69e563e796, _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: e8586a6c82, _run_id: 2293a61653, _source_key: 88c9a5f6d0,
        _version: e8a4cbacb1, x: b473985a52}
    silver.probes__changes:
      rows: 3
      whole: 2038e041ea
      values: {_address_offset: c4276dce1d, _address_shard: 52aab3d2c2, _change: 0b202657e1, _change_cause: c9cddf3840, _change_commit: e8a4cbacb1,
        _changed_at: 86e9bbe149, _commit_seq: e8a4cbacb1, _extra: 643f5cc3b0, _flags: 643f5cc3b0, _ingested_at: e8586a6c82, _key_scope: 69e563e796,
        _origin: c9cddf3840, _pack: c4eb69f354, _partition_at: e8586a6c82, _run_id: 2293a61653, _source_key: 88c9a5f6d0, _version: e8a4cbacb1,
        x: b473985a52}
    silver.seed_staging_shifts_ecc50ade:
      rows: 1
      whole: 60ad4fe105
      values: {_address_offset: 5feceb66ff, _address_shard: 2c624232cd, _commit_seq: 3fdba35f04, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 99dd462a84,
        _key_scope: a33b711eb9, _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 99dd462a84, _run_id: 90f6b62e00, _source_key: b28dd13786,
        _version: 3fdba35f04, added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: ab1312b403, starts: dcfa8e4a96}
    silver.seed_staging_shifts_ecc50ade__changes:
      rows: 1
      whole: 255f88f05f
      values: {_address_offset: 5feceb66ff, _address_shard: 2c624232cd, _change: a0c28a2e0d, _change_cause: 073171f7f5, _change_commit: 3fdba35f04,
        _changed_at: b545b4994f, _commit_seq: 3fdba35f04, _extra: 74234e98af, _flags: 74234e98af, _ingested_at: 99dd462a84, _key_scope: a33b711eb9,
        _origin: 073171f7f5, _pack: 2e5d7365fa, _partition_at: 99dd462a84, _run_id: 90f6b62e00, _source_key: b28dd13786, _version: 3fdba35f04,
        added: 76ba62a96e, id: 391552c099, length: dd81b9a795, seed_load: ab1312b403, starts: dcfa8e4a96}
    silver.продажи:
      rows: 2
      whole: fd47a1ae7a
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 0586f91507,
        _key_scope: faf08925bb, _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 0586f91507, _run_id: 435a30c146, _source_key: f3072603ea,
        _version: 3bb0210a28, город: 9a5b888549, сумма: 745d8362a1}
    silver.продажи__changes:
      rows: 2
      whole: 9503e63242
      values: {_address_offset: 1e9987e996, _address_shard: 30aaa547cc, _change: ff536948bb, _change_cause: be532bb3b3, _change_commit: 3bb0210a28,
        _changed_at: 7c4f642031, _commit_seq: 3bb0210a28, _extra: 491c90f2dc, _flags: 491c90f2dc, _ingested_at: 0586f91507, _key_scope: faf08925bb,
        _origin: be532bb3b3, _pack: 9ecadaf5fe, _partition_at: 0586f91507, _run_id: 435a30c146, _source_key: f3072603ea, _version: 3bb0210a28,
        город: 9a5b888549, сумма: 745d8362a1}
    system.data_quality_results:
      rows: 1132
      whole: 6156a6c9f9
      values: {address_offset: 9ef3e194d6, address_shard: 94becad937, checked_at: 3f01da15af, connector_id: 68dd862971, entity: cd973a6f33, failed_rules: 45963cc60e,
        ingestion_run_id: a610fec530, is_valid: 59c92d9c45, source_key: cb4b624259, tenant_id: 9319ef8071, warnings: 39348c9b78}
    system.dead_letters:
      rows: 1
      whole: db214a0153
      values: {address_offset: 4b227777d4, address_shard: 7902699be4, connector_id: 172e3189f0, detail: 5edc57163f, entity: eeb9a271f9, ingestion_run_id: 4e6d84e61a,
        location: 4df2cc42a3, pack: bd2832f823, payload: 0b33807885, payload_bytes: d4735e3a26, payload_sha256: 74234e98af, reason: a50dde9a71,
        rejected_at: 8bd167b41d, rule: c0c1baf2fa, source_key: 74234e98af, tenant_id: ad3013d423}
    system.runs:
      rows: 9
      whole: d2fb53133f
      values: {accepted: 20e813cabd, bytes: abedc248f9, commits: 1204327bb2, connector: ed2e0e36c8, connector_id: bd81515ec5, deleted: 1cf0711c7a,
        ended_at: c586f68a30, entity: 071ec19388, error: 5b35731dcd, exact: b0c83bf55c, flagged: 1cf0711c7a, inserted: 04248efcf6, mode: b6314b62e8,
        read: 0c4b52f63b, rejected: f444edc2d7, replay_of: 5b35731dcd, run_id: 3f2254c4ea, stale: 1cf0711c7a, started_at: c9eac62fe2, status: ad826d3c52,
        trigger: 5b203d8380, unchanged: 1cf0711c7a, unmapped: 1cf0711c7a, updated: 5f5d7cdf15, waits_for: 5b35731dcd, waits_since: 5b35731dcd,
        warned: 1cf0711c7a}
  connector:
    inventory:
      id: 01a2d051-8a50-74de-9bfa-b9689e278bdb
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: stock}
    members:
      id: 01a2d051-b647-7619-9390-206a948c2ac9
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: members}
    notes:
      id: 01a2d051-768c-732e-8cfc-b91814e8ef96
      kind: files
      config_json: {settle_ms: 0, stream: notes}
    probes:
      id: 01a2d051-8685-749c-93ea-e682b98d7387
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: probes}
    seed_staging_shifts_ecc50ade:
      id: 01a2d051-9c2c-7132-a3a8-d142c83e8f4b
      kind: files
      config_json: {mode: changes, pattern: '**', poll_ms: 10, row_keys: true, settle_ms: 0, stream: seed_staging_shifts_ecc50ade}
    продажи:
      id: 01a2d051-87fb-77ae-aff7-bfcc75f77f83
      kind: files
      config_json: {header: auto, leading_zeros: true, pattern: '**', poll_ms: 10, row_keys: false, settle_ms: 0, stream: продажи}
  schedule: {}
  webhook: {}
  table:
    bronze.files_members: {id: 01a2d051-b6ab-7483-918a-0cc4ca1545c3, pack: null}
    bronze.files_notes: {id: 01a2d051-76ec-76c8-877c-e826977b392b, pack: null}
    bronze.files_probes: {id: 01a2d051-86c5-7379-be06-8e420966e6e0, pack: null}
    bronze.files_seed_staging_shifts_ecc50ade: {id: 01a2d051-9c9f-7650-a798-edd5a326f11a, pack: null}
    bronze.files_stock: {id: 01a2d051-8b1c-7438-8b5a-f6efc30032a5, pack: null}
    bronze.files_продажи: {id: 01a2d051-8844-76a2-b88c-a8fd7f181afc, pack: null}
    silver.inventory: {id: 01a2d051-8ac1-7339-bfe0-b1bef1c29379, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.inventory__changes: {id: 01a2d051-8ac1-7339-bfe0-b1bd2f8d825a, pack: 1aaf2c9e0e6e9aa9caa059d010ae2425cd3b68fcd9bc5b75a4cf78a4e00eb948}
    silver.members: {id: 01a2d051-b666-7344-8e05-33596dea23ed, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.members__changes: {id: 01a2d051-b666-7344-8e05-3358cf984b35, pack: 4635a53cf553eed82954385ee80f84f8c7c1d71d9a7e4279285a27590f66a0df}
    silver.note: {id: 01a2d051-7634-7073-a736-09d77742be8c, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.note__changes: {id: 01a2d051-7634-7073-a736-09d62e78fabf, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    silver.probes: {id: 01a2d051-8698-712e-9816-e57b921a86bc, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.probes__changes: {id: 01a2d051-8698-712e-9816-e57ab7eeb229, pack: a3d5c7c02ee76ff7ebb6b6fa6dde671d96cd757c218bf1efab2f402684d91095}
    silver.seed_staging_shifts_ecc50ade: {id: 01a2d051-9c50-71c5-bb83-b5b15fb35d95, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.seed_staging_shifts_ecc50ade__changes: {id: 01a2d051-9c50-71c5-bb83-b5b090080731, pack: 9f9e9a507c5a9ee0cf95fdd507fdb838092dc0199a1fc4bb870956d8de106921}
    silver.продажи: {id: 01a2d051-880e-77d7-b94f-cb8d5206deba, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    silver.продажи__changes: {id: 01a2d051-880e-77d7-b94f-cb8ca4a207d0, pack: 801a78de3a4a5eba5df19458a5eb38b96a5c9d2cf430feddf0ebab31cc06a57d}
    gold.first_shifts: {id: 01a2d051-9f78-70f4-87ca-c004920e8bef, pack: e1d772ebdbff7785b019a343b11a722f3edf478740b5501583ee25387a57967b}
    gold.staging__shifts: {id: 01a2d051-9ecf-7388-b212-b3405490624a, pack: 7395c7ad6137e35bb8e1fe5fd3b0288c36539da082163db28db82548be19109e}
    platinum.note_text: {id: 01a2d051-7b37-755a-815e-bad8fa960d06, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    platinum.note_text__vectors: {id: 01a2d051-7dad-7296-acec-a75e7b078186, pack: 2de2b3d68af43fa14879cb80366942add545d4da2748a8eefaf3979deb384549}
    system.data_quality_results: {id: 01a2d051-7566-7324-814f-54811d752209, pack: null}
    system.dead_letters: {id: 01a2d051-7566-7324-814f-5482da1d735a, pack: null}
