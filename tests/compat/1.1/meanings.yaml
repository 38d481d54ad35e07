default:
  SELECT * FROM v_plain: ['{"stage": "open", "total": "70.00"}', '{"stage": "won", "total": "130.00"}']
  SELECT * FROM v_zero_divisor: ['{"id": 1}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_or: ['{"id": 1}', '{"id": 2}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_filter: ['{"total": 254.5}']
  SELECT * FROM v_small_quotient: ['{"id": 1, "millions": "0.000000"}', '{"id": 2, "millions": "0.000000"}', '{"id": 3, "millions": "0.000060"}',
    '{"id": 4, "millions": "0.000005"}']
  SELECT * FROM v_zone_offset: ['{"id": 1, "local": "2026-04-01 01:30:00"}', '{"id": 2, "local": "2026-03-05 19:15:00"}', '{"id": 3, "local":
      "2026-01-01 00:45:00"}', '{"id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM v_dollar_group: ['{"id": 1, "marked": "won <X>"}', '{"id": 2, "marked": "wonder <X>"}', '{"id": 3, "marked": "lost"}', '{"id":
      4, "marked": "won"}']
  SELECT * FROM v_word_boundary: ['{"id": 1}', '{"id": 4}']
  SELECT * FROM v_series: ['{"numbers": [1, 2, 3]}']
  SELECT * FROM v_last_element: ['{"id": 1, "last": 3}', '{"id": 2, "last": 0}', '{"id": 3, "last": 2}', '{"id": 4, "last": 4}']
  SELECT * FROM v_short_text: ['{"id": 1, "short": "won"}', '{"id": 2, "short": "won"}', '{"id": 3, "short": "los"}', '{"id": 4, "short": "won"}']
  SELECT * FROM v_join_order: ['{"id": 1, "rep": "a", "quota": 100}', '{"id": 2, "rep": "a", "quota": 100}', '{"id": 3, "rep": "a", "quota": 100}',
    '{"id": 4, "rep": "b", "quota": 500}']
  SELECT * FROM v_win_share: ['{"share": 0.0}']
  SELECT * FROM v_decade: ['{"id": 1, "decade": 202.6}', '{"id": 2, "decade": 202.6}', '{"id": 3, "decade": 202.5}', '{"id": 4, "decade": 202.6}']
  SELECT * FROM v_flag_text: ['{"id": 1, "label": "won: t"}', '{"id": 2, "label": "won: f"}', '{"id": 3, "label": "won: t"}', '{"id": 4, "label":
      "won: f"}']
  SELECT * FROM v_half: ['{"id": 1, "rounded": 4.0}', '{"id": 2, "rounded": 0.0}', '{"id": 3, "rounded": 2.0}', '{"id": 4, "rounded": 4.0}']
  SELECT * FROM v_list_text: ['{"id": 1, "pair": "{1,3}"}', '{"id": 2, "pair": "{2,0}"}', '{"id": 3, "pair": "{3,2}"}', '{"id": 4, "pair": "{4,4}"}']
  SELECT * FROM v_time_text: ['{"id": 1, "closed": "2026-03-31 23:30:00+00"}', '{"id": 2, "closed": "2026-03-05 17:15:00+00"}', '{"id": 3, "closed":
      "2025-12-31 22:45:00+00"}', '{"id": 4, "closed": "2026-01-15 08:00:00+00"}']
  SELECT * FROM v_unnamed: ['{"sum(sale.won) / count(*)": 0.0, "max(timezone(Utf8(\"+02:00\"),sale.closed))": "2026-04-01 01:30:00"}']
  SELECT * FROM v_nested: ['{"n": 2, "share": 0.0}']
  SELECT * FROM v_trend: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM v_every_day: ['{"total": "400.00"}']
  SELECT * FROM v_one_day: ['{"total": "200.00"}']
  SELECT * FROM m_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM m_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM m_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id":
      2, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-03", "id": 4, "millions":
      "0.000005"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-04", "id": 2, "millions": "0.000000"}',
    '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-04", "id": 4, "millions": "0.000005"}']
  SELECT * FROM m_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 10:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM m_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0.0}', '{"as_of_date": "2027-01-04", "share": 0.0}']
  SELECT * FROM m_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": 202.6}', '{"as_of_date": "2027-01-03", "id": 2, "decade": 202.6}',
    '{"as_of_date": "2027-01-03", "id": 3, "decade": 202.5}', '{"as_of_date": "2027-01-03", "id": 4, "decade": 202.6}', '{"as_of_date": "2027-01-04",
      "id": 1, "decade": 202.6}', '{"as_of_date": "2027-01-04", "id": 2, "decade": 202.6}', '{"as_of_date": "2027-01-04", "id": 3, "decade": 202.5}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": 202.6}']
  SELECT * FROM p_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM p_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM p_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id":
      2, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-03", "id": 4, "millions":
      "0.000005"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-04", "id": 2, "millions": "0.000000"}',
    '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-04", "id": 4, "millions": "0.000005"}']
  SELECT * FROM p_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 10:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM p_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0.5}', '{"as_of_date": "2027-01-04", "share": 0.5}']
  SELECT * FROM p_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": 202.6}', '{"as_of_date": "2027-01-03", "id": 2, "decade": 202.6}',
    '{"as_of_date": "2027-01-03", "id": 3, "decade": 202.5}', '{"as_of_date": "2027-01-03", "id": 4, "decade": 202.6}', '{"as_of_date": "2027-01-04",
      "id": 1, "decade": 202.6}', '{"as_of_date": "2027-01-04", "id": 2, "decade": 202.6}', '{"as_of_date": "2027-01-04", "id": 3, "decade": 202.5}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": 202.6}']
  SELECT * FROM unset_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM all_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM latest_day__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM sum_of_unset__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM sum_of_all__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM trend__days: ['{"as_of_date": "2027-01-03", "day": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-03",
      "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-04", "total": "200.00"}']
  SELECT MEASURE(sold) FROM metrics.sales: ['{"measure(metrics.sales.sold)": "200.00"}']
  SELECT MEASURE(mean_quota) FROM metrics.sales: ['{"measure(metrics.sales.mean_quota)": 200.0}']
  SELECT id FROM guarded_plain: ['{"id": 1}', '{"id": 3}']
  SELECT id FROM guarded_zero_divisor: ['{"id": 3}']
  SELECT id FROM guarded_zone_offset: []
  SELECT id FROM guarded_word_boundary: ['{"id": 2}', '{"id": 3}']
  SELECT id FROM guarded_dollar_group: []
  SELECT id FROM guarded_through_view: ['{"id": 2}', '{"id": 3}']
postgres:
  SELECT * FROM v_plain: ['{"stage": "open", "total": "70.00"}', '{"stage": "won", "total": "130.00"}']
  SELECT * FROM v_zero_divisor: ['{"id": 1}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_or: ['{"id": 1}', '{"id": 2}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_filter: ['{"total": "254.50000000000000000000"}']
  SELECT * FROM v_small_quotient: ['{"id": 1, "millions": "4.0000000000000E-7"}', '{"id": 2, "millions": "0E-20"}', '{"id": 3, "millions": "0.00006000000000000000"}',
    '{"id": 4, "millions": "0.00000500000000000000"}']
  SELECT * FROM v_zone_offset: ['{"id": 1, "local": "2026-03-31 21:30:00"}', '{"id": 2, "local": "2026-03-05 15:15:00"}', '{"id": 3, "local":
      "2025-12-31 20:45:00"}', '{"id": 4, "local": "2026-01-15 06:00:00"}']
  SELECT * FROM v_dollar_group: ['{"id": 1, "marked": "won <X>"}', '{"id": 2, "marked": "wonder <X>"}', '{"id": 3, "marked": "lost"}', '{"id":
      4, "marked": "won"}']
  SELECT * FROM v_word_boundary: []
  SELECT * FROM v_series: ['{"numbers": 1}', '{"numbers": 2}', '{"numbers": 3}']
  SELECT * FROM v_last_element: ['{"id": 1, "last": null}', '{"id": 2, "last": null}', '{"id": 3, "last": null}', '{"id": 4, "last": null}']
  SELECT * FROM v_short_text: ['{"id": 1, "short": "won"}', '{"id": 2, "short": "won"}', '{"id": 3, "short": "los"}', '{"id": 4, "short": "won"}']
  SELECT * FROM v_join_order: ['{"id": 1, "rep": "a", "quota": 100}', '{"id": 2, "rep": "a", "quota": 100}', '{"id": 3, "rep": "a", "quota": 100}',
    '{"id": 4, "rep": "b", "quota": 500}']
  SELECT * FROM v_win_share: ['{"share": 0}']
  SELECT * FROM v_decade: ['{"id": 1, "decade": "202.60000000000000000000"}', '{"id": 2, "decade": "202.60000000000000000000"}', '{"id": 3, "decade":
      "202.50000000000000000000"}', '{"id": 4, "decade": "202.60000000000000000000"}']
  SELECT * FROM v_flag_text: ['{"id": 1, "label": "won: t"}', '{"id": 2, "label": "won: f"}', '{"id": 3, "label": "won: t"}', '{"id": 4, "label":
      "won: f"}']
  SELECT * FROM v_half: ['{"id": 1, "rounded": 4.0}', '{"id": 2, "rounded": 0.0}', '{"id": 3, "rounded": 2.0}', '{"id": 4, "rounded": 4.0}']
  SELECT * FROM v_list_text: ['{"id": 1, "pair": "{1,3}"}', '{"id": 2, "pair": "{2,0}"}', '{"id": 3, "pair": "{3,2}"}', '{"id": 4, "pair": "{4,4}"}']
  SELECT * FROM v_time_text: ['{"id": 1, "closed": "2026-03-31 23:30:00+00"}', '{"id": 2, "closed": "2026-03-05 17:15:00+00"}', '{"id": 3, "closed":
      "2025-12-31 22:45:00+00"}', '{"id": 4, "closed": "2026-01-15 08:00:00+00"}']
  SELECT * FROM v_unnamed: ['{"?column?": 0, "max": "2026-03-31 21:30:00"}']
  SELECT * FROM v_nested: ['{"n": 2, "share": 0}']
  SELECT * FROM v_trend: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM v_every_day: ['{"total": "400.00"}']
  SELECT * FROM v_one_day: ['{"total": "200.00"}']
  SELECT * FROM m_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM m_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM m_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "4.0000000000000E-7"}', '{"as_of_date": "2027-01-03",
      "id": 2, "millions": "0E-20"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.00006000000000000000"}', '{"as_of_date": "2027-01-03",
      "id": 4, "millions": "0.00000500000000000000"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "4.0000000000000E-7"}', '{"as_of_date":
      "2027-01-04", "id": 2, "millions": "0E-20"}', '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.00006000000000000000"}', '{"as_of_date":
      "2027-01-04", "id": 4, "millions": "0.00000500000000000000"}']
  SELECT * FROM m_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-03-31 21:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 15:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2025-12-31 20:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 06:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-03-31 21:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 15:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2025-12-31 20:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 06:00:00"}']
  SELECT * FROM m_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0}', '{"as_of_date": "2027-01-04", "share": 0}']
  SELECT * FROM m_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": "202.60000000000000000000"}', '{"as_of_date": "2027-01-03",
      "id": 2, "decade": "202.60000000000000000000"}', '{"as_of_date": "2027-01-03", "id": 3, "decade": "202.50000000000000000000"}', '{"as_of_date":
      "2027-01-03", "id": 4, "decade": "202.60000000000000000000"}', '{"as_of_date": "2027-01-04", "id": 1, "decade": "202.60000000000000000000"}',
    '{"as_of_date": "2027-01-04", "id": 2, "decade": "202.60000000000000000000"}', '{"as_of_date": "2027-01-04", "id": 3, "decade": "202.50000000000000000000"}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": "202.60000000000000000000"}']
  SELECT * FROM p_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM p_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM p_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id":
      2, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-03", "id": 4, "millions":
      "0.000005"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-04", "id": 2, "millions": "0.000000"}',
    '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-04", "id": 4, "millions": "0.000005"}']
  SELECT * FROM p_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 10:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM p_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0.5}', '{"as_of_date": "2027-01-04", "share": 0.5}']
  SELECT * FROM p_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": 202.6}', '{"as_of_date": "2027-01-03", "id": 2, "decade": 202.6}',
    '{"as_of_date": "2027-01-03", "id": 3, "decade": 202.5}', '{"as_of_date": "2027-01-03", "id": 4, "decade": 202.6}', '{"as_of_date": "2027-01-04",
      "id": 1, "decade": 202.6}', '{"as_of_date": "2027-01-04", "id": 2, "decade": 202.6}', '{"as_of_date": "2027-01-04", "id": 3, "decade": 202.5}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": 202.6}']
  SELECT * FROM unset_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM all_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM latest_day__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM sum_of_unset__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM sum_of_all__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM trend__days: ['{"as_of_date": "2027-01-03", "day": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-03",
      "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-04", "total": "200.00"}']
  SELECT MEASURE(sold) FROM metrics.sales: ['{"measure(metrics.sales.sold)": "200.00"}']
  SELECT MEASURE(mean_quota) FROM metrics.sales: ['{"measure(metrics.sales.mean_quota)": 200.0}']
  SELECT id FROM guarded_plain: ['{"id": 1}', '{"id": 3}']
  SELECT id FROM guarded_zero_divisor: ['{"id": 3}']
  SELECT id FROM guarded_zone_offset: []
  SELECT id FROM guarded_word_boundary: ['{"id": 2}', '{"id": 3}']
  SELECT id FROM guarded_dollar_group: []
  SELECT id FROM guarded_through_view: ['{"id": 1}', '{"id": 2}', '{"id": 3}', '{"id": 4}']
third:
  SELECT * FROM v_plain: ['{"stage": "open", "total": "70.00"}', '{"stage": "won", "total": "130.00"}']
  SELECT * FROM v_zero_divisor: ['{"id": 1}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_or: ['{"id": 1}', '{"id": 2}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_filter: ['{"total": 254.5}']
  SELECT * FROM v_small_quotient: ['{"id": 1, "millions": "0.000000"}', '{"id": 2, "millions": "0.000000"}', '{"id": 3, "millions": "0.000060"}',
    '{"id": 4, "millions": "0.000005"}']
  SELECT * FROM v_zone_offset: ['{"id": 1, "local": "2026-04-01 01:30:00"}', '{"id": 2, "local": "2026-03-05 19:15:00"}', '{"id": 3, "local":
      "2026-01-01 00:45:00"}', '{"id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM v_dollar_group: ['{"id": 1, "marked": "won <X>"}', '{"id": 2, "marked": "wonder <X>"}', '{"id": 3, "marked": "lost"}', '{"id":
      4, "marked": "won"}']
  SELECT * FROM v_word_boundary: ['{"id": 1}', '{"id": 4}']
  SELECT * FROM v_series: ['{"numbers": [1, 2, 3]}']
  SELECT * FROM v_last_element: ['{"id": 1, "last": 3}', '{"id": 2, "last": 0}', '{"id": 3, "last": 2}', '{"id": 4, "last": 4}']
  SELECT * FROM v_short_text: ['{"id": 1, "short": "won"}', '{"id": 2, "short": "won"}', '{"id": 3, "short": "los"}', '{"id": 4, "short": "won"}']
  SELECT * FROM v_join_order: ['{"id": 1, "rep": "a", "quota": 100}', '{"id": 2, "rep": "a", "quota": 100}', '{"id": 3, "rep": "a", "quota": 100}',
    '{"id": 4, "rep": "b", "quota": 500}']
  SELECT * FROM v_win_share: ['{"share": 0.5}']
  SELECT * FROM v_decade: ['{"id": 1, "decade": 202}', '{"id": 2, "decade": 202}', '{"id": 3, "decade": 202}', '{"id": 4, "decade": 202}']
  SELECT * FROM v_flag_text: ['{"id": 1, "label": "won: true"}', '{"id": 2, "label": "won: false"}', '{"id": 3, "label": "won: true"}', '{"id":
      4, "label": "won: false"}']
  SELECT * FROM v_half: ['{"id": 1, "rounded": 4.0}', '{"id": 2, "rounded": 1.0}', '{"id": 3, "rounded": 3.0}', '{"id": 4, "rounded": 5.0}']
  SELECT * FROM v_list_text: ['{"id": 1, "pair": "[1, 3]"}', '{"id": 2, "pair": "[2, 0]"}', '{"id": 3, "pair": "[3, 2]"}', '{"id": 4, "pair":
      "[4, 4]"}']
  SELECT * FROM v_time_text: ['{"id": 1, "closed": "2026-03-31 23:30:00+00"}', '{"id": 2, "closed": "2026-03-05 17:15:00+00"}', '{"id": 3, "closed":
      "2025-12-31 22:45:00+00"}', '{"id": 4, "closed": "2026-01-15 08:00:00+00"}']
  SELECT * FROM v_unnamed: ['{"sum(sale.won) / count(*)": 0.5, "max(timezone(Utf8(\"+02:00\"),sale.closed))": "2026-04-01 01:30:00"}']
  SELECT * FROM v_nested: ['{"n": 2, "share": 0.5}']
  SELECT * FROM v_trend: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM v_every_day: ['{"total": "400.00"}']
  SELECT * FROM v_one_day: ['{"total": "200.00"}']
  SELECT * FROM m_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM m_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM m_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id":
      2, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-03", "id": 4, "millions":
      "0.000005"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-04", "id": 2, "millions": "0.000000"}',
    '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-04", "id": 4, "millions": "0.000005"}']
  SELECT * FROM m_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 10:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM m_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0.5}', '{"as_of_date": "2027-01-04", "share": 0.5}']
  SELECT * FROM m_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 2, "decade": 202}',
    '{"as_of_date": "2027-01-03", "id": 3, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 4, "decade": 202}', '{"as_of_date": "2027-01-04",
      "id": 1, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 2, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 3, "decade": 202}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": 202}']
  SELECT * FROM p_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM p_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM p_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id":
      2, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-03", "id": 4, "millions":
      "0.000005"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-04", "id": 2, "millions": "0.000000"}',
    '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-04", "id": 4, "millions": "0.000005"}']
  SELECT * FROM p_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 10:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM p_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0.5}', '{"as_of_date": "2027-01-04", "share": 0.5}']
  SELECT * FROM p_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 2, "decade": 202}',
    '{"as_of_date": "2027-01-03", "id": 3, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 4, "decade": 202}', '{"as_of_date": "2027-01-04",
      "id": 1, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 2, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 3, "decade": 202}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": 202}']
  SELECT * FROM unset_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM all_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM latest_day__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM sum_of_unset__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM sum_of_all__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "400.00"}']
  SELECT * FROM trend__days: ['{"as_of_date": "2027-01-03", "day": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-03",
      "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-04", "total": "200.00"}']
  SELECT MEASURE(sold) FROM metrics.sales: ['{"measure(metrics.sales.sold)": "200.00"}']
  SELECT MEASURE(mean_quota) FROM metrics.sales: ['{"measure(metrics.sales.mean_quota)": 200.0}']
  SELECT id FROM guarded_plain: ['{"id": 1}', '{"id": 3}']
  SELECT id FROM guarded_zero_divisor: ['{"id": 3}']
  SELECT id FROM guarded_zone_offset: []
  SELECT id FROM guarded_word_boundary: ['{"id": 2}', '{"id": 3}']
  SELECT id FROM guarded_dollar_group: []
  SELECT id FROM guarded_through_view: ['{"id": 2}', '{"id": 3}']
first:
  SELECT * FROM v_plain: ['{"stage": "open", "total": "70.00"}', '{"stage": "won", "total": "130.00"}']
  SELECT * FROM v_zero_divisor: ['{"id": 1}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_or: ['{"id": 1}', '{"id": 2}', '{"id": 4}']
  SELECT * FROM v_zero_divisor_filter: ['{"total": 254.5}']
  SELECT * FROM v_small_quotient: ['{"id": 1, "millions": "0.000000"}', '{"id": 2, "millions": "0.000000"}', '{"id": 3, "millions": "0.000060"}',
    '{"id": 4, "millions": "0.000005"}']
  SELECT * FROM v_zone_offset: ['{"id": 1, "local": "2026-04-01 01:30:00"}', '{"id": 2, "local": "2026-03-05 19:15:00"}', '{"id": 3, "local":
      "2026-01-01 00:45:00"}', '{"id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM v_dollar_group: ['{"id": 1, "marked": "won <X>"}', '{"id": 2, "marked": "wonder <X>"}', '{"id": 3, "marked": "lost"}', '{"id":
      4, "marked": "won"}']
  SELECT * FROM v_word_boundary: ['{"id": 1}', '{"id": 4}']
  SELECT * FROM v_series: ['{"numbers": [1, 2, 3]}']
  SELECT * FROM v_last_element: ['{"id": 1, "last": 3}', '{"id": 2, "last": 0}', '{"id": 3, "last": 2}', '{"id": 4, "last": 4}']
  SELECT * FROM v_short_text: ['{"id": 1, "short": "won"}', '{"id": 2, "short": "won"}', '{"id": 3, "short": "los"}', '{"id": 4, "short": "won"}']
  SELECT * FROM v_join_order: ['{"id": 1, "rep": "a", "quota": 100}', '{"id": 2, "rep": "a", "quota": 100}', '{"id": 3, "rep": "a", "quota": 100}',
    '{"id": 4, "rep": "b", "quota": 500}']
  SELECT * FROM v_win_share: ['{"share": 0.5}']
  SELECT * FROM v_decade: ['{"id": 1, "decade": 202}', '{"id": 2, "decade": 202}', '{"id": 3, "decade": 202}', '{"id": 4, "decade": 202}']
  SELECT * FROM v_flag_text: ['{"id": 1, "label": "won: true"}', '{"id": 2, "label": "won: false"}', '{"id": 3, "label": "won: true"}', '{"id":
      4, "label": "won: false"}']
  SELECT * FROM v_half: ['{"id": 1, "rounded": 4.0}', '{"id": 2, "rounded": 1.0}', '{"id": 3, "rounded": 3.0}', '{"id": 4, "rounded": 5.0}']
  SELECT * FROM v_list_text: ['{"id": 1, "pair": "[1, 3]"}', '{"id": 2, "pair": "[2, 0]"}', '{"id": 3, "pair": "[3, 2]"}', '{"id": 4, "pair":
      "[4, 4]"}']
  SELECT * FROM v_time_text: ['{"id": 1, "closed": "2026-03-31 23:30:00+00"}', '{"id": 2, "closed": "2026-03-05 17:15:00+00"}', '{"id": 3, "closed":
      "2025-12-31 22:45:00+00"}', '{"id": 4, "closed": "2026-01-15 08:00:00+00"}']
  SELECT * FROM v_unnamed: ['{"sum(sale.won) / count(*)": 0.5, "max(timezone(Utf8(\"+02:00\"),sale.closed))": "2026-04-01 01:30:00"}']
  SELECT * FROM v_nested: ['{"n": 2, "share": 0.5}']
  SELECT * FROM v_trend: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM v_every_day: ['{"total": "400.00"}']
  SELECT * FROM v_one_day: ['{"total": "200.00"}']
  SELECT * FROM m_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM m_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM m_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id":
      2, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-03", "id": 4, "millions":
      "0.000005"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-04", "id": 2, "millions": "0.000000"}',
    '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-04", "id": 4, "millions": "0.000005"}']
  SELECT * FROM m_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 10:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM m_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0.5}', '{"as_of_date": "2027-01-04", "share": 0.5}']
  SELECT * FROM m_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 2, "decade": 202}',
    '{"as_of_date": "2027-01-03", "id": 3, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 4, "decade": 202}', '{"as_of_date": "2027-01-04",
      "id": 1, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 2, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 3, "decade": 202}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": 202}']
  SELECT * FROM p_plain__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM p_zero_divisor__days: ['{"as_of_date": "2027-01-03", "id": 1}', '{"as_of_date": "2027-01-03", "id": 4}', '{"as_of_date": "2027-01-04",
      "id": 1}', '{"as_of_date": "2027-01-04", "id": 4}']
  SELECT * FROM p_small_quotient__days: ['{"as_of_date": "2027-01-03", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id":
      2, "millions": "0.000000"}', '{"as_of_date": "2027-01-03", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-03", "id": 4, "millions":
      "0.000005"}', '{"as_of_date": "2027-01-04", "id": 1, "millions": "0.000000"}', '{"as_of_date": "2027-01-04", "id": 2, "millions": "0.000000"}',
    '{"as_of_date": "2027-01-04", "id": 3, "millions": "0.000060"}', '{"as_of_date": "2027-01-04", "id": 4, "millions": "0.000005"}']
  SELECT * FROM p_zone_offset__days: ['{"as_of_date": "2027-01-03", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-03", "id":
      2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-03", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-03",
      "id": 4, "local": "2026-01-15 10:00:00"}', '{"as_of_date": "2027-01-04", "id": 1, "local": "2026-04-01 01:30:00"}', '{"as_of_date": "2027-01-04",
      "id": 2, "local": "2026-03-05 19:15:00"}', '{"as_of_date": "2027-01-04", "id": 3, "local": "2026-01-01 00:45:00"}', '{"as_of_date": "2027-01-04",
      "id": 4, "local": "2026-01-15 10:00:00"}']
  SELECT * FROM p_win_share__days: ['{"as_of_date": "2027-01-03", "share": 0.5}', '{"as_of_date": "2027-01-04", "share": 0.5}']
  SELECT * FROM p_decade__days: ['{"as_of_date": "2027-01-03", "id": 1, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 2, "decade": 202}',
    '{"as_of_date": "2027-01-03", "id": 3, "decade": 202}', '{"as_of_date": "2027-01-03", "id": 4, "decade": 202}', '{"as_of_date": "2027-01-04",
      "id": 1, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 2, "decade": 202}', '{"as_of_date": "2027-01-04", "id": 3, "decade": 202}',
    '{"as_of_date": "2027-01-04", "id": 4, "decade": 202}']
  SELECT * FROM unset_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM all_days__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM latest_day__days: ['{"as_of_date": "2027-01-03", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-03", "stage": "won",
      "total": "130.00"}', '{"as_of_date": "2027-01-04", "stage": "open", "total": "70.00"}', '{"as_of_date": "2027-01-04", "stage": "won", "total":
      "130.00"}']
  SELECT * FROM sum_of_unset__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "200.00"}']
  SELECT * FROM sum_of_all__days: ['{"as_of_date": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "total": "400.00"}']
  SELECT * FROM trend__days: ['{"as_of_date": "2027-01-03", "day": "2027-01-03", "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-03",
      "total": "200.00"}', '{"as_of_date": "2027-01-04", "day": "2027-01-04", "total": "200.00"}']
  SELECT MEASURE(sold) FROM metrics.sales: ['{"measure(metrics.sales.sold)": "200.00"}']
  SELECT MEASURE(mean_quota) FROM metrics.sales: ['{"measure(metrics.sales.mean_quota)": 200.0}']
  SELECT id FROM guarded_plain: ['{"id": 1}', '{"id": 3}']
  SELECT id FROM guarded_zero_divisor: ['{"id": 3}']
  SELECT id FROM guarded_zone_offset: []
  SELECT id FROM guarded_word_boundary: ['{"id": 2}', '{"id": 3}']
  SELECT id FROM guarded_dollar_group: []
  SELECT id FROM guarded_through_view: ['{"id": 2}', '{"id": 3}']
files:
  SELECT * FROM appended: ['{"_extra": null, "id": 71, "zip": "00544"}', '{"_extra": null, "id": 84, "zip": "00601"}']
  SELECT * FROM snapshots: ['{"_extra": null, "id": 84, "n": 3}', '{"_extra": null, "id": 95, "n": 4}']
  SELECT * FROM replaced: ['{"_extra": null, "id": 84, "n": 3}', '{"_extra": null, "id": 95, "n": 4}']
  SELECT * FROM rewritten: ['{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "pad",
      "n": 7}', '{"_extra": null, "item": "pad", "n": 7}']
  SELECT * FROM kept: ['{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "cap",
      "n": 3}', '{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "ink", "n": 2}', '{"_extra": null, "item": "pad", "n": 7}',
    '{"_extra": null, "item": "pad", "n": 7}', '{"_extra": null, "item": "pen", "n": 1}', '{"_extra": null, "item": "pen", "n": 1}']
  SELECT * FROM held: ['{"_extra": null, "id": 1, "month": "2026-01", "n": 5}', '{"_extra": null, "id": 2, "month": "2026-01", "n": 6}', '{"_extra":
      null, "id": 3, "month": "2026-01", "n": 7}']
  SELECT * FROM orders: ['{"_extra": null, "id": 71, "lines": "[{\"sku\":\"c\"}]"}', '{"_extra": null, "id": 84, "lines": "[{\"sku\":\"d\"}]"}']
  SELECT * FROM orders_lines: ['{"_extra": null, "orders_id": 71, "lines_position": 0, "sku": "c"}', '{"_extra": null, "orders_id": 84, "lines_position":
      0, "sku": "d"}']
  SELECT * FROM costs: ['{"_extra": null, "month": "2026-01", "cost": 5}', '{"_extra": null, "month": "2026-02", "cost": 7}']
  SELECT * FROM sent: ['{"_extra": null, "order_id": 1, "tags": "[\"a\"]", "raw": "00ff", "ratio": null, "amount": "1.10", "at": "2026-03-01 00:30:00+00:00"}',
    '{"_extra": null, "order_id": 2, "tags": "[]", "raw": null, "ratio": 0.5, "amount": "2.25", "at": null}']
  SELECT * FROM sent_as_sql: ['{"OrderId": 1, "Tags": ["a"], "Raw": "b''\\x00\\xff''", "Ratio": NaN, "Amount": "1.10", "At": "2026-03-01 00:30:00"}',
    '{"OrderId": 2, "Tags": [], "Raw": null, "Ratio": 0.5, "Amount": "2.25", "At": null}']
  SELECT * FROM seed: ['{"code": "a", "rate": "1.50"}', '{"code": "b", "rate": "2.00"}', '{"code": "c", "rate": "3.00"}']
  SELECT * FROM notes: ['{"code": "a", "state": "new"}', '{"code": "b", "state": "new"}', '{"code": "z", "state": "new"}']
  SELECT * FROM seed__days: ['{"as_of_date": "2027-01-03", "code": "a", "rate": "1.50"}', '{"as_of_date": "2027-01-03", "code": "b", "rate": "2.00"}',
    '{"as_of_date": "2027-01-04", "code": "a", "rate": "1.50"}', '{"as_of_date": "2027-01-04", "code": "b", "rate": "2.00"}', '{"as_of_date":
      "2027-01-04", "code": "c", "rate": "3.00"}']
  SELECT * FROM notes__days: ['{"as_of_date": "2027-01-03", "code": "a", "state": "new"}', '{"as_of_date": "2027-01-03", "code": "b", "state":
      "new"}', '{"as_of_date": "2027-01-03", "code": "z", "state": "new"}']
  SELECT * FROM stage_visits: ['{"code": "a"}', '{"code": "b"}', '{"code": "c"}']
  SELECT currency, rate FROM system.rates: ['{"currency": "GBP", "rate": "1.25000000"}', '{"currency": "USD", "rate": "1.00000000"}']
files-third:
  SELECT * FROM appended: ['{"_extra": null, "id": 71, "zip": "00544"}', '{"_extra": null, "id": 84, "zip": "00601"}']
  SELECT * FROM snapshots: ['{"_extra": null, "id": 84, "n": 3}', '{"_extra": null, "id": 95, "n": 4}']
  SELECT * FROM replaced: ['{"_extra": null, "id": 84, "n": 3}', '{"_extra": null, "id": 95, "n": 4}']
  SELECT * FROM rewritten: ['{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "cap",
      "n": 3}', '{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "ink", "n": 2}', '{"_extra": null, "item": "pad", "n": 7}',
    '{"_extra": null, "item": "pad", "n": 7}', '{"_extra": null, "item": "pen", "n": 1}', '{"_extra": null, "item": "pen", "n": 1}']
  SELECT * FROM kept: ['{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "cap",
      "n": 3}', '{"_extra": null, "item": "cap", "n": 3}', '{"_extra": null, "item": "ink", "n": 2}', '{"_extra": null, "item": "pad", "n": 7}',
    '{"_extra": null, "item": "pad", "n": 7}', '{"_extra": null, "item": "pen", "n": 1}', '{"_extra": null, "item": "pen", "n": 1}']
  SELECT * FROM held: ['{"_extra": null, "id": 1, "month": "2026-02", "n": 50}', '{"_extra": null, "id": 2, "month": "2026-02", "n": 60}', '{"_extra":
      null, "id": 3, "month": "2026-02", "n": 70}']
  SELECT * FROM orders: ['{"_extra": null, "id": 71, "lines": "[{\"sku\":\"c\"}]"}', '{"_extra": null, "id": 84, "lines": "[{\"sku\":\"d\"}]"}']
  SELECT * FROM orders_lines: ['{"_extra": null, "orders_id": 71, "lines_position": 0, "sku": "c"}', '{"_extra": null, "orders_id": 84, "lines_position":
      0, "sku": "d"}']
  SELECT * FROM costs: ['{"_extra": null, "month": "2026-01", "cost": 5}', '{"_extra": null, "month": "2026-02", "cost": 7}']
  SELECT * FROM sent: ['{"_extra": null, "order_id": 1, "tags": "[\"a\"]", "raw": "00ff", "ratio": null, "amount": "1.10", "at": "2026-03-01 00:30:00+00:00"}',
    '{"_extra": null, "order_id": 2, "tags": "[]", "raw": null, "ratio": 0.5, "amount": "2.25", "at": null}']
  SELECT * FROM sent_as_sql: ['{"OrderId": 1, "Tags": ["a"], "Raw": "b''\\x00\\xff''", "Ratio": NaN, "Amount": "1.10", "At": "2026-03-01 00:30:00"}',
    '{"OrderId": 2, "Tags": [], "Raw": null, "Ratio": 0.5, "Amount": "2.25", "At": null}']
  SELECT * FROM seed: ['{"code": "a", "rate": "1.50"}', '{"code": "b", "rate": "2.00"}', '{"code": "c", "rate": "3.00"}']
  SELECT * FROM notes: ['{"code": "a", "state": "new"}', '{"code": "b", "state": "new"}', '{"code": "z", "state": "new"}']
  SELECT * FROM seed__days: ['{"as_of_date": "2027-01-03", "code": "a", "rate": "1.50"}', '{"as_of_date": "2027-01-03", "code": "b", "rate": "2.00"}',
    '{"as_of_date": "2027-01-04", "code": "a", "rate": "1.50"}', '{"as_of_date": "2027-01-04", "code": "b", "rate": "2.00"}', '{"as_of_date":
      "2027-01-04", "code": "c", "rate": "3.00"}']
  SELECT * FROM notes__days: ['{"as_of_date": "2027-01-03", "code": "a", "state": "new"}', '{"as_of_date": "2027-01-03", "code": "b", "state":
      "new"}', '{"as_of_date": "2027-01-03", "code": "z", "state": "new"}']
  SELECT * FROM stage_visits: ['{"code": "a"}', '{"code": "b"}', '{"code": "c"}']
  SELECT currency, rate FROM system.rates: ['{"currency": "GBP", "rate": "1.25000000"}', '{"currency": "USD", "rate": "1.00000000"}']
