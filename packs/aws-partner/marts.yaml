# Gold tables. docs/marts defines their rules. docs/reference/mart-columns.md is generated from this file.
marts:
  - name: pipeline_mart
    description: "opportunity funnel with counts, value, conversion, time in stage and win rate"
    sql: marts/pipeline_mart.sql
    explain: marts/pipeline_mart.explain.sql
    requires: [partner_central_opportunity]
    grain: [lifecycle_stage, partner_solution_id, close_quarter]
    days: all
    debounce_seconds: 0
    columns:
      lifecycle_stage: "lifecycle stage; null if AWS did not report one"
      partner_solution_id: "the opportunity's current first solution, or null"
      close_quarter: "the first day of the calendar quarter of the current close_date, or null"
      opportunities: "number of opportunities currently in the stage"
      open_opportunities: "number of opportunities in the stage that are not won, lost or rejected"
      won: "number of launched opportunities"
      lost: "number of opportunities closed as lost, except rejected ones"
      pipeline_value_usd: "expected revenue of open opportunities (total_pipeline_value); null if one lacks a rate, while missing values count as zero"
      without_value: "number of open opportunities that lack an amount or an exchange rate"
      won_value_usd: "expected revenue of won opportunities; null if one lacks a rate"
      entered: "number of opportunities ever observed in the stage"
      moved_on: "number of opportunities that moved from this stage directly to a later one other than closed_lost"
      stage_conversion: "share of the opportunities that reached this open stage that also reached a later one; null for closed and unknown stages"
      left_stage: "number of completed visits to the stage, in any direction; an opportunity can have several"
      left_censored: "number of completed visits of unknown duration, because they began before the first observation"
      avg_days_in_stage: "stage velocity: average days per completed visit with a known start; null if there are none"
      win_rate: "won / (won + lost) across all stages of the solution and quarter; null if none are closed"
      avg_days_to_win: "average days from created_at to launch, for opportunities whose change to launched was observed; null in other stages"
      unconverted_currency: "a currency for lack of whose rate a value is null"

  - name: stage_visits
    description: "one row for each current opportunity and each stage that it has or may have visited"
    sql: marts/stage_visits.sql
    explain: marts/stage_visits.explain.sql
    requires: [partner_central_opportunity]
    grain: [pc_opportunity_id, key_scope, lifecycle_stage]
    by: pc_opportunity_id
    days: latest
    debounce_seconds: 1
    columns:
      pc_opportunity_id: "opportunity ID"
      key_scope: "the opportunity's catalog or, if it has none, the connector's key scope"
      lifecycle_stage: "the stage"
      partner_solution_id: "the opportunity's current first solution"
      close_date: "the opportunity's current target close date"
      opportunities: "1 if this is the current stage, otherwise 0"
      open_opportunities: "1 if this is the current stage and the opportunity is not won, lost or rejected"
      won: "1 if this is the current stage and it is launched"
      lost: "1 if this is the current stage and the opportunity is lost"
      value_usd: "expected revenue; null except in the current stage"
      moved_on: "1 if any visit ended with a move to a later stage other than closed_lost"
      left_stage: "number of completed visits"
      left_censored: "number of completed visits with an unknown start"
      seconds_in_stage: "total duration of completed visits with a known start"
      timed_wins: "number of observed changes to launched with a known creation time"
      seconds_to_win: "total time from creation to those changes"
      entered: "1 if the opportunity was observed in the stage"
      reached: "1 if the stage is open and the opportunity was observed in it or a later one; the denominator of stage_conversion"
      passed: "1 if it was observed in a later stage; the numerator of stage_conversion"
      lost_unseen: "1 if the opportunity was lost in an unknown stage; it counts in stage_conversion__missing"
      aws_origin: "the opportunity's current origin"
      industry: "the opportunity's current industry"
      owner: "the opportunity's current owner_email"
      stage_since: "last_modified_at of the first version of the current visit, which dates a launch or loss; null in other stages"
      catalog: "the opportunity's catalog"
      unconverted_value: "expected revenue in its own currency, if that lacks a rate"
      unconverted_currency: "that currency"

  - name: compliance_mart
    description: "actions, rule violations and approvals by day"
    sql: marts/compliance_mart.sql
    explain: marts/compliance_mart.explain.sql
    requires: [data_quality_results, dead_letters]
    grain: [day, area, kind]
    days: latest
    debounce_seconds: 15
    columns:
      day: "UTC day of the action, the end of the access, checked_at, rejected_at, last_modified_at or invitation_date; null if it is unknown"
      area: "audit, access, quality, review or invitation; the counts of the other areas are 0"
      kind: "an action such as create_user; query, export or login; a rule, a check such as unknown:lifecycle_stage or a reason such as parse; Submitted, Approved or Rejected; or an invitation's ACCEPTED or REJECTED"
      actions: "number of actions by users, including refused ones; the node's own actions are excluded"
      refused: "number of actions that were rejected, and of calls that the user's roles forbade"
      violations: "number of records that first failed the rule on the day"
      warnings: "number of records that first had the warning on the day"
      rejected_records: "number of records that were first rejected on the day, whether their dead letters are open or closed"
      submitted: "number of submissions of opportunities for review"
      approvals: "number of approved reviews and accepted invitations"
      rejections: "number of rejected reviews and invitations"
      review_seconds: "total time from the latest submission to the decision of the timed reviews"
      timed_reviews: "number of review decisions for which a submission was observed since the previous decision"
      accesses: "number of queries, exports or logins, including refused ones"
      refused_accesses: "number of queries, exports or logins that were refused"

  - name: review_changes
    description: "one row for each submission, approval and rejection of an opportunity"
    sql: marts/review_changes.sql
    requires: [partner_central_opportunity]
    grain: [pc_opportunity_id, key_scope, changed_at]
    by: pc_opportunity_id
    days: latest
    debounce_seconds: 15
    columns:
      pc_opportunity_id: "opportunity ID"
      key_scope: "the opportunity's catalog or, if it has none, the connector's key scope"
      changed_at: "last_modified_at of the version that changed the status"
      review_status: "Submitted, Approved or Rejected"
      review_seconds: "for a decision, whole seconds since its submission; null if that was not observed"
      changed_on: "UTC day of the change; null for an approval before the first read"

  - name: customer_identifiers
    description: "the identifiers that link AWS accounts, opportunities and CRM accounts"
    sql: marts/customers/customer_identifiers.sql
    grain: [record, identifier]
    days: latest
    requires: &customers [subscription, direct_contract, direct_invoice, crm_account, customer_override, mrr_override, billing_event, feed_agreement, feed_account]
    debounce_seconds: 1
    columns:
      record: "the record, as SOURCE:ID"
      identifier: "the record itself, another record, a domain, a DUNS number or the first account with the same tax number"
      name: "the record's company name"
      name_rank: "1 for an override, 2 for a CRM, 3 for the seller feeds, 4 for an opportunity and 5 for a direct sale"
      created_at: "creation time of the record"

  - name: customer_links
    description: "the customer of each opportunity, CRM account and linked or named AWS account"
    sql: marts/customers/customer_links.sql
    explain: marts/customers/customer_links.explain.sql
    grain: [source, source_id]
    days: latest
    requires: *customers
    debounce_seconds: 1
    columns:
      source: "aws_account, opportunity, crm_account or direct_customer"
      source_id: "the record's ID in its source"
      source_name: "the record's own company name"
      customer_id: "matches customer_mart.customer_id"
      customer_name: "the customer's name, or its ID if it has none"

  - name: customer_mart
    description: "one row per customer or prospect, with its records in all sources"
    sql: marts/customers/customer_mart.sql
    grain: [customer_id]
    days: latest
    requires: *customers
    debounce_seconds: 1
    columns:
      customer_id: "the customer's first AWS account or, without one, its oldest CRM account, direct customer or opportunity as SOURCE:ID"
      customer_name: "the name from an override, else the oldest CRM account, else the seller feeds, else the oldest opportunity, else the ID"
      aws_accounts: "its AWS accounts; null if there are none"
      opportunities: "its Partner Central opportunities; null if there are none"
      crm_accounts: "its CRM accounts; null if there are none"
      customer_since: "day on which it accepted its first agreement; null for a prospect"

  - name: customer_suggestions
    description: "pairs of customers with similar names, which may be one company"
    sql: marts/customers/customer_suggestions.sql
    grain: [customer_id, similar_customer_id]
    days: latest
    requires: *customers
    debounce_seconds: 1
    columns:
      customer_id: "matches customer_mart.customer_id"
      customer_name: "the customer's name, or its ID if it has none"
      similar_customer_id: "the other customer"
      similar_customer_name: "its name"
      similarity: "from 0 to 1, ignoring case, punctuation and legal forms"

  - name: subscribed_predecessors
    description: "the agreement that each agreement of a data subscription renews or replaces"
    sql: marts/revenue/subscribed_predecessors.sql
    grain: [agreement_id]
    days: latest
    requires: [subscription]
    debounce_seconds: 1

  - name: subscribed_agreements
    description: "the active versions of each agreement that a data subscription lists, or else its last version"
    sql: marts/revenue/subscribed_agreements.sql
    grain: [agreement_id, valid_from]
    days: latest
    requires: [subscription]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      valid_from: "time of the version's row"
      is_last: "whether this is the agreement's last row here"
      version_value: "the version's value; null unless it was active"
      version_end: "the version's end"
      source: "resale if another seller proposed the agreement, otherwise data_subscription"
      account_id: "the buyer's AWS account"
      company_name: "the buyer's name"
      email_domain: "the buyer's mail domain"
      chain_id: "the first agreement in the chain; null for that agreement"
      product_entity_id: "the product"
      title: "the product's title"
      resource_type: "ProfessionalServicesProduct, or null for other products"
      offer_id: "the accepted offer"
      offer_set_id: "the accepted offer set"
      reseller: "the channel partner that sold the agreement"
      status: "the current status"
      currency: "the agreement's currency"
      accepted_at: "time of acceptance"
      start_at: "start of the agreement"
      end_at: "its end, or the time at which it stopped early"
      stopped_at: "when it was cancelled, terminated or replaced"
      agreed_end: "the end that was last agreed; null if unknown or open"
      contract_value: "the current value; null if the dataset lacks the price"
      commitment: "the value of a commitment to spend"
      last_updated_at: "time of the current row"

  - name: contract_versions
    description: "the first version and the later active versions of each agreement"
    sql: marts/revenue/contract_versions.sql
    grain: [agreement_id, last_updated_at]
    by: agreement_id
    days: latest
    requires: &agreements [subscription, direct_contract, direct_invoice, mrr_override, billing_event, feed_agreement, feed_account]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      last_updated_at: "update time of the version"
      is_first: "whether this is the first version that was read"
      account_id: "the buyer's AWS account"
      customer_id: "matches customer_mart.customer_id"
      customer_name: "the customer's name, or its ID if it has none"
      chain_id: "the first agreement in the chain of renewals and replacements"
      product_id: "matches marketplace_product.id"
      product: "the product's title or, if that is unknown, its entity ID"
      offer_id: "the accepted offer"
      reseller: "the channel partner that sold the agreement; null for a direct sale"
      currency: "the agreement's currency"
      source: "api, feed, data_subscription, resale, direct, or invoice, override or usage for an agreement that only those mention"
      status: "the current status"
      is_service: "whether the product is a professional service"
      accepted_on: "day of acceptance"
      stop_day: "day on which the agreement ends or was closed"
      start_at: "start of the agreement"
      agreed_end: "the version's agreed end"
      current_end: "the current agreed end"
      committed: "the version's value, less the cap of any variable payment term"
      current_committed: "the same amount in the current version"
      is_variable: "whether the agreement has a variable payment term"
      term_price: "rate card price of the version's quantities for the whole term"
      monthly_fee: "recurring monthly price"
      instalment_days: "dates of the scheduled payments"
      instalment_amounts: "scheduled payments"
      offer_set_id: "the set of the accepted offer"
      end_behavior: "renew, replace or expire"
      end_reason: "why the agreement does not renew, such as acceptor_renew_opted_out"
      paid_until: "for a resale, the end of the periods that were invoiced"
      forgone: "value that the feeds show to be unbilled or, for a resale, credited after an early end"
      commitment: "the least that the buyer spends; from the feeds, less the invoiced prepayments"
      upfront_price: "price that is paid in advance"
      channel: "aws, or the channel of a direct contract"
      crm_deal_id: "the deal that a direct contract names"

  - name: contract_details
    description: "the customer, product and opportunity of each agreement"
    sql: marts/revenue/contract_details.sql
    grain: [agreement_id]
    by: chain_id
    days: latest
    requires: *agreements
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      customer_id: "matches customer_mart.customer_id"
      chain_id: "the first agreement in the chain of renewals and replacements"
      product_id: "matches marketplace_product.id"
      offer_id: "the accepted offer"
      currency: "the agreement's currency"
      agreed_end: "the current agreed end"
      pc_opportunity_id: "the won opportunity to which the chain is attributed"
      partner_solution_id: "the solution of that opportunity"
      aws_origin: "the origin of that opportunity"
      account_id: "the buyer's AWS account"
      customer_name: "the customer's name, or its ID if it has none"
      product: "the product's title or, if that is unknown, its entity ID"
      reseller: "the channel partner that sold the agreement; null for a direct sale"
      source: "api, feed, resale, direct, or invoice, override or usage for an agreement that only those mention"
      status: "the current status"
      is_service: "whether the product is a professional service"
      accepted_on: "day of acceptance"
      stop_day: "day on which the agreement ends or was closed"
      end_behavior: "renew, replace or expire"
      end_reason: "why the agreement does not renew, such as acceptor_renew_opted_out"
      channel: "aws, or the channel of a direct contract"
      crm_deal_id: "the deal that a direct contract names"

  - name: contract_spans
    description: "periods of constant MRR: one for the start of each agreement and one for each amendment"
    sql: marts/revenue/contract_spans.sql
    grain: [agreement_id, last_updated_at]
    by: customer_id
    days: latest
    requires: *agreements
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      last_updated_at: "update time of the version that set the MRR"
      customer_id: "matches customer_mart.customer_id"
      chain_id: "the first agreement in the chain of renewals and replacements"
      currency: "the agreement's currency"
      from_day: "first day of the span"
      until_day: "first day after the span; null if open-ended, and not after from_day if the span never took effect"
      agreed_end: "the version's agreed end"
      booked_local: "new money in the agreement's currency"
      mrr_local: "MRR in the agreement's currency, before overrides; null if the value is unknown"
      arr_local: "ARR in the agreement's currency, before overrides"
      yearly_local: "committed value per year, including services and excluding monthly fees"
      net_local: "booked_local less the instalments of the replaced agreement that are never billed"
      priced_end: "the end up to which the value is spread"
      product: "the product's title or, if that is unknown, its entity ID"
      estimated_until: "day before which MRR is an estimate, because units were added before the first read"
      entry: "new, renewal, replacement or amendment"
      booked_on: "day of acceptance or amendment"
      reversed_local: "in the agreement's last span, the change in its bookings when it stopped"
      reversed_on: "day of that change"
      usage_allowance: "usage over the whole term that a commitment to spend already counts as MRR"
      channel: "aws, or the channel of a direct contract"
      contract_id: "the agreement that this one continues as a replacement, or else itself"
      position: "the place of the span in its chain"
      agreement_source: "matches contract_details.source"
      agreement_status: "matches contract_details.status"
      overstated: "the price of the current units less the value, if units were added before the first read"
      backlog_end: "priced_end or, for a resale, the end of its whole term"

  - name: contract_renewals
    description: "the renewal of each agreement that has MRR"
    sql: marts/revenue/contract_renewals.sql
    grain: [agreement_id]
    by: customer_id
    days: latest
    requires: *agreements
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      customer_id: "matches customer_mart.customer_id"
      stop_day: "first day without its MRR, before any grace period"
      renewed_on: "day on which its renewal or replacement was accepted"
      bridged_until: "start of a renewal that was late, but within the grace period"
      grace_until: "last day on which a renewal can start without a gap in MRR"
      is_renewal: "whether the agreement itself renews one of another chain"

  - name: contract_invoices
    description: "invoices and credit memos from the seller feeds, the API and other channels, each once"
    sql: marts/revenue/contract_invoices.sql
    grain: [agreement_id, invoice_id, day, currency]
    by: invoice_id
    days: latest
    requires: [marketplace_invoice, billing_event, direct_invoice]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      invoice_id: "the invoice or credit memo"
      day: "day of issue"
      currency: "the pricing currency"
      amount: "amount before tax; negative for a credit"
      channel: "aws, or the channel of a direct contract"
      is_direct: "whether it comes from direct_invoice"
      invoice_rate: "USD per unit of the currency on its day; null without a rate"

  - name: usage_copies
    description: "usage records of which another connector has read a later copy"
    sql: marts/revenue/usage_copies.sql
    grain: [correlation_id, key_scope]
    days: latest
    requires: [daily_usage]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      correlation_id: "the record's ID in the usage feed"
      key_scope: "the key scope of the copy that does not count"

  - name: usage_months
    description: "the usage feed by agreement and month, with each record once"
    sql: marts/revenue/usage_months.sql
    grain: [agreement_id, month, end_user_account, product_entity_id, currency, kind]
    days: latest
    requires: [daily_usage]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement, or usage:ACCOUNT/PRODUCT if the feed names none"
      month: "first day of the month"
      end_user_account: "the buyer's ID in the account feed"
      product_entity_id: "the product's entity ID"
      currency: "the pricing currency; null if the feed gives none"
      kind: "charge, credit, zero or unknown, by the record's amount"
      records: "number of records, without copies and retracted ones"
      amount: "their estimated revenue"
      first_use: "the first day with usage that a connector has not seen retracted"
      last_use: "the last such day"

  - name: usage_coverage
    description: "the start of the usage feed, before which usage is unknown"
    sql: marts/revenue/usage_coverage.sql
    grain: [first_month]
    days: latest
    requires: [daily_usage]
    debounce_seconds: 1
    columns:
      first_month: "first day of the first month with usage"

  - name: usage_adjustments
    description: "usage that a commitment covers or that a channel partner sold"
    sql: marts/revenue/usage_adjustments.sql
    grain: [agreement_id, month, currency]
    days: latest
    requires: [daily_usage]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      month: "first day of the month"
      currency: "the pricing currency"
      reason: "committed or resold"
      delivered: "estimated revenue in the usage feed"
      counted: "the part that is usage revenue; null if the manufacturer's share is unknown"

  - name: booking_ledger
    description: "bookings by day of acceptance, with their reversals"
    sql: marts/revenue/booking_ledger.sql
    grain: [agreement_id, booked_on, entry]
    by: agreement_id
    days: latest
    requires: *agreements
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      booked_on: "day of the entry"
      entry: "new, renewal, replacement, amendment, instalment, reversal or refund"
      customer_id: "matches customer_mart.customer_id"
      customer_name: "the customer's name, or its ID if it has none"
      product: "the product's title or, if that is unknown, its entity ID"
      reseller: "the channel partner that sold the agreement; null for a direct sale"
      aws_origin: "the origin of the opportunity to which the agreement is attributed"
      currency: "the agreement's currency"
      amount_local: "amount in that currency; null if it is unknown"
      amount_usd: "amount at the rate of the agreement's day of acceptance; null without a rate"
      revenue_type: "recurring, services, or no_term if the amount is missing from MRR"
      channel: "aws, or the channel of a direct contract"

  - name: contract_mart
    description: "MRR, bookings, usage and invoices by agreement, in each month from its acceptance until it stops and in each with a booking, usage or an invoice"
    sql: marts/revenue/contract_mart.sql
    explain: marts/revenue/contract_mart.explain.sql
    grain: [month, agreement_id]
    by: agreement_id
    days: latest
    requires: &revenue [subscription, direct_contract, direct_invoice, direct_payment, manual_entry, daily_usage, marketplace_invoice, mrr_override, billing_event, feed_agreement]
    debounce_seconds: 1
    columns:
      month: "first day of the month"
      agreement_id: "the agreement"
      customer_id: "matches customer_mart.customer_id"
      chain_id: "the first agreement in the chain of renewals and replacements"
      product_id: "matches marketplace_product.id"
      offer_id: "the accepted offer"
      currency: "the agreement's currency"
      mrr_local: "MRR on the reporting day in the agreement's currency; null if the value is unknown"
      mrr_usd: "mrr_local in USD; null without a rate"
      booked_usd: "the month's entries in booking_ledger; null without a value or a rate"
      usage_usd: "estimated revenue from usage, to six decimal places; null without a rate"
      agreed_end: "agreed end as of the reporting day"
      pc_opportunity_id: "the won opportunity to which the chain is attributed"
      partner_solution_id: "the solution of that opportunity"
      aws_origin: "the origin of that opportunity"
      billed_usd: "invoices less credit memos issued in the month, before tax; null if there are none, or one lacks a rate"
      revalued_usd: "mrr_local at the next month's rate; null in the current month or if not in force"
      in_force: "whether the agreement is in force on the reporting day"
      unpriced: "1 if MRR is estimated, or if MRR, usage or an invoice lacks a value, term or rate; otherwise 0"
      account_id: "the buyer's AWS account"
      customer_name: "the customer's name, or its ID if it has none"
      product_name: "the product's title or, if that is unknown, its entity ID"
      reseller: "the channel partner that sold the agreement; null for a direct sale"
      contract_arr_usd: "ARR on the reporting day; null without a value or a rate"
      pending_arr_usd: "ARR of an agreement that is accepted but has not started"
      backlog_usd: "committed value of the time after the reporting day; null if it is unknown"
      renewal_date: "first day after the term, unless the agreement has no MRR, has stopped or has an accepted renewal"
      is_current: "whether the month is the current one"
      is_paying: "whether the agreement is in force and has MRR or charges"
      known_usage_usd: "usage_usd, or null before the first month of the usage feed"
      unconverted_currency: "the currency that lacks a rate in the month"
      unconverted_arr: "the part of contract_arr_usd that lacks a rate, in its own currency"
      unconverted_pending_arr: "the part of pending_arr_usd that lacks a rate, in its own currency"
      unconverted_booked: "the part of booked_usd that lacks a rate, in its own currency"
      unconverted_usage: "the part of usage_usd that lacks a rate, in its own currency"
      unconverted_billed: "the part of billed_usd that lacks a rate, in its own currency"
      unconverted_backlog: "the part of backlog_usd that lacks a rate, in its own currency"
      usage_local: "usage revenue in the agreement's currency; null if some usage has another"
      unpriced_usage: "1 if some usage lacks a value or a rate; otherwise 0"
      unpriced_mrr: "1 if MRR is estimated, or lacks a value, term or rate; otherwise 0"
      unpriced_billed: "1 if an invoice lacks an amount or a rate; otherwise 0"
      is_live: "whether the agreement is accepted and has not stopped on the reporting day"
      entered_local: "value that enters the backlog in the month, in the agreement's currency"
      bookings_local: "the month's bookings in the agreement's currency"
      billings_local: "the month's invoices in the agreement's currency; null if there are none, or one has another"
      backlog_local: "backlog in the agreement's currency"
      fee_local: "the part of MRR, before overrides, that is a monthly fee"
      converted_usage_usd: "the usage that has a rate; null if there is none"
      converted_billed_usd: "the invoices that have a rate; null if there are none"
      channel: "aws, or the channel of a direct contract"

  - name: product_revenue_mart
    description: "the columns of revenue_mart by customer, product and channel"
    sql: marts/revenue/product_revenue_mart.sql
    explain: marts/revenue/product_revenue_mart.explain.sql
    grain: [month, customer_id, product, channel]
    by: customer_id
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      product: "the product's title or, if that is unknown, its entity ID"
      products: "number of the customer's rows in the month"
      was_active: "the previous month's is_active"
      is_active: "whether the customer pays for the product on the reporting day"
      channel: "aws, or the channel of a direct contract"

  - name: revenue_mart
    description: "MRR, ARR and their movements by customer, in each of its months in contract_mart and for 12 months after it was last active"
    sql: marts/revenue/revenue_mart.sql
    explain: marts/revenue/revenue_mart.explain.sql
    grain: [month, customer_id]
    by: customer_id
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      month: "first day of the month"
      customer_id: "matches customer_mart.customer_id"
      opening_usd: "the previous month's mrr_usd"
      new_usd: "the first MRR of a customer"
      expansion_usd: "increase for a customer that stays active"
      reactivation_usd: "MRR of a customer that becomes active again"
      contraction_usd: "decrease for a customer that stays active; negative"
      churn_usd: "loss from a customer that becomes inactive; negative"
      fx_usd: "the previous month's MRR at this month's rates, less opening_usd"
      mrr_usd: "MRR on the reporting day: opening_usd plus the six movements"
      arr_usd: "annual recurring revenue: 12 times MRR before rounding"
      usage_usd: "estimated revenue from usage, which is not part of MRR"
      mrr_year_ago_usd: "mrr_usd twelve months earlier"
      was_active: "the previous month's is_active"
      is_active: "whether an agreement that is in force on the reporting day has MRR or charges"
      unpriced: "number of agreements whose MRR is estimated, or whose MRR, usage or invoices lack a value, term or rate"
      billed_usd: "invoices less credit memos issued in the month, before tax; null if there are none, or one lacks a rate"
      customer_name: "the customer's name, or its ID if it has none"
      product_churn_usd: "loss from products for which the customer stopped paying, even if it keeps others; negative"
      known_mrr_usd: "mrr_usd, or null if that is 0 and unpriced_mrr is not"
      known_arr_usd: "arr_usd, or null in the same case"
      known_usage_usd: "usage_usd, or null before the first month of the usage feed"
      unpriced_usage: "number of agreements whose usage lacks a value or a rate"
      unpriced_mrr: "number of agreements whose MRR is estimated, or lacks a value, term or rate"
      unpriced_billed: "number of agreements with an invoice that lacks an amount or a rate"
      unconverted_currency: "a currency that lacks a rate in the month, the previous one or that a year earlier; the amounts that need it are null"
      unconverted_invoices: "number of agreements with an invoice that lacks a rate"

  - name: reporting_months
    description: "the exchange rates of each month's reporting day"
    sql: marts/revenue/reporting_months.sql
    grain: [month, currency]
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      month: "first day of the month, up to the current one"
      currency: "a currency that has a rate"
      usd_rate: "USD per unit on the last day of the month, or today"
      has_invoices: "whether any source lists an invoice, in any month"
      invoiced_channels: "the channels that have invoices, in any month"

  - name: contract_records
    description: "the rows of direct_contract, and of the table that its setting names"
    sql: marts/books/contract_records.sql
    grain: [contract_id]
    by: contract_id
    days: latest
    requires: [direct_contract]
    debounce_seconds: 1
    columns:
      has_foreign_amount: "whether its amounts are omitted, because they have the sign $ and its currency is no dollar"
      is_valid: "whether the row has its required values and a unique ID; journal_checks lists the others"

  - name: invoice_records
    description: "the rows of direct_invoice, and of the table that its setting names"
    sql: marts/books/invoice_records.sql
    grain: [invoice_id, line]
    by: invoice_id
    days: latest
    requires: [direct_invoice]
    debounce_seconds: 1
    columns:
      has_dollar_sign: &dollar_sign "whether an amount was loaded with the sign $ and no currency"
      is_valid: "whether the row has its required values, a known kind and a unique ID; journal_checks lists the others"

  - name: payment_records
    description: "the rows of direct_payment, and of the table that its setting names"
    sql: marts/books/payment_records.sql
    grain: [payment_id, invoice_id]
    by: invoice_id
    days: latest
    requires: [direct_payment]
    debounce_seconds: 1
    columns:
      has_dollar_sign: *dollar_sign
      is_valid: "whether the row has its required values and a unique ID; journal_checks lists the others"

  - name: direct_invoices
    description: "the invoice lines of other channels, net of discounts, each with its contract"
    sql: marts/books/direct_invoices.sql
    grain: [invoice_id, line]
    by: invoice_id
    days: latest
    requires: [direct_invoice]
    debounce_seconds: 1
    columns:
      agreement_id: "the contract, or invoice:ID without one"
      entry: "invoice, credit or write_off"
      amount: "amount before tax; negative for a credit or write-off"
      service_end: "first day after the service period"
      is_standalone: "whether the row has neither a known contract nor a known invoice to correct"
      is_void: "whether the invoice was credited in full"
      is_copy: "whether AWS reports the agreement's invoices, so that the row is ignored"

  - name: direct_contracts
    description: "the contracts of other channels, and the invoices without a contract"
    sql: marts/books/direct_contracts.sql
    grain: [agreement_id]
    by: agreement_id
    days: latest
    requires: [direct_contract, direct_invoice]
    debounce_seconds: 1
    columns:
      agreement_id: "the contract's AWS agreement or else its ID, or invoice:ID"
      status: "active, expired, cancelled or replaced"
      forgone: "after an early end, the value that was neither invoiced nor delivered"

  - name: invoice_events
    description: "the invoices, credits, fees, payments and payouts of all channels"
    sql: marts/books/invoice_events.sql
    grain: [entry_id]
    by: contract_id
    days: latest
    requires: [billing_event, marketplace_invoice, direct_invoice, direct_payment]
    debounce_seconds: 1
    columns:
      entry_id: "matches journal.entry_id"
      entry: "matches journal.entry"
      account: "the account that a positive amount debits"
      counter_account: "the account that it credits"
      amount: "positive in the seller's favour"
      account_amount: "amount in account_currency, which differs for a payout in another currency"
      amount_usd: "account_amount at the rate of the day; null without a rate"
      contract_amount: "amount in contract_currency"
      service_end: "first day after the period that an invoice or credit is for"

  - name: revenue_schedule
    description: "what each contract earns in each month until its end, in its own currency"
    sql: marts/books/revenue_schedule.sql
    grain: [contract_id, month, is_future]
    by: contract_id
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      is_future: "whether the row is for days after today; the current month can have two rows"
      from_invoices: "invoices that no commitment, fee or usage explains"
      released: "what was paid for the time after an early end, and is kept"
      reductions: "the share of earlier credit memos and write-offs that falls in the month; negative"
      credits: "the share of credit memos that was delivered before them; negative"
      write_offs: "the same share of write-offs"
      earned: "the sum of the other amounts"

  - name: revenue_postings
    description: "the monthly entries of each contract, in USD"
    sql: marts/books/revenue_postings.sql
    grain: [contract_id, month, basis]
    by: contract_id
    days: latest
    requires: *revenue
    debounce_seconds: 1

  - name: journal_accounts
    description: "the accounts of the journal, with each of their numbers"
    sql: marts/books/journal_accounts.sql
    grain: [account, account_number]
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      account: "a built-in account, or one from account_mapping"
      account_number: "a number from account_mapping, or the account itself"
      account_name: "the name from account_mapping, or else the built-in one"
      account_type: "asset, liability, revenue, expense or, for your own accounts, other"
      position: "the place in a trial balance"

  - name: journal_lines
    description: "the journal as the current records imply it, whether or not a month is closed"
    sql: marts/books/journal_lines.sql
    explain: marts/books/line.explain.sql
    grain: [line_id]
    by: contract_id
    days: latest
    requires: *revenue
    debounce_seconds: 1

  - name: open_month
    description: "the month in which corrections of the journal are posted"
    sql: marts/books/open_month.sql
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      open_month: "first day of the month after the last locked one; null if none is locked"

  - name: closed_lines
    description: "the lines of journal that closings have locked, with its columns"
    sql: marts/books/closed_lines.sql
    grain: [line_id]
    days: latest
    requires: *revenue
    debounce_seconds: 1

  - name: journal
    description: "the posted journal"
    sql: marts/books/journal.sql
    lock: {by: month, not_null: [amount_usd]}
    explain: marts/books/line.explain.sql
    grain: [line_id]
    by: contract_id
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      line_id: "the entry's ID and the side, which stay the same in every build"
      entry_id: "the entry, whose lines add up to zero"
      month: "first day of the month in which it is posted"
      day: "day of the event, or the reporting day of a monthly entry"
      entry: "invoice, credit, write_off, tax, fee, charge, collection, payout, payment, rounding, revenue, reclassification, revaluation or manual"
      basis: "for revenue: commitment, usage, fee, invoice, release, reduction, credit or write_off"
      account: "an account in journal_accounts"
      account_number: "the number from account_mapping, or else the account"
      amount_usd: "positive for a debit and negative for a credit; null without a rate"
      currency: "the currency of amount_local"
      amount_local: "the original amount, with the same sign; 0 for a revaluation"
      channel: "aws, or the channel of a direct contract"
      contract_id: "the agreement, which stands for its replacements too"
      agreement_id: "the agreement of the event"
      invoice_id: "the invoice or credit memo"
      source_table: "the Silver table of the record, or contract for a monthly entry"
      source_id: "the record's ID there, or the contract"
      original_month: "the month that the line belongs to"
      is_correction: "whether it corrects a closed month"
      author: "the user who made a manual entry"
      reason: "why the manual entry was made"

  - name: trial_balance
    description: "the movements and balance of each account by month"
    sql: marts/books/trial_balance.sql
    explain: marts/books/trial_balance.explain.sql
    grain: [month, account, account_number, channel]
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      opening_usd: "debits less credits before the month"
      debit_usd: "the month's debits"
      credit_usd: "the month's credits"
      closing_usd: "debits less credits at the end of the month"
      unconverted_currency: "a currency for lack of whose rate an amount is null"

  - name: roll_forwards
    description: "the changes in each contract's balances by month"
    sql: marts/books/roll_forwards.sql
    explain: marts/books/roll_forwards.explain.sql
    grain: [month, account, contract_id]
    by: contract_id
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      account: "receivables, aws_clearing, unbilled_revenue or deferred_revenue, each with its normal balance positive"
      opening_usd: "the previous month's closing_usd"
      invoiced_usd: "invoices and the seller's tax"
      credited_usd: "credit memos and write-offs"
      recognized_usd: "revenue, less credits and bad debts"
      fees_usd: "AWS's fees and other charges"
      settled_usd: "collections, payments and payouts"
      exchange_usd: "exchange differences"
      other_usd: "manual entries, rounding, and transfers between deferred and unbilled revenue"
      closing_usd: "opening_usd plus the seven changes"
      unconverted_currency: "a currency for lack of whose rate an amount is null"

  - name: future_revenue
    description: "what each contract will earn after today, by month"
    sql: marts/books/future_revenue.sql
    grain: [month, contract_id]
    by: contract_id
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      amount_local: "revenue in the contract's currency, without usage and monthly fees"
      amount_usd: "the part that is deferred at its historical rate, and the rest at today's"

  - name: journal_checks
    description: "records that the journal omits, or posts without their counterpart"
    sql: marts/books/journal_checks.sql
    grain: [rule, subject, remedy]
    days: latest
    requires: [direct_contract, direct_invoice, direct_payment, manual_entry]
    checks: [journal]
    notice: "some records are missing from the journal, or lack their counterpart"
    columns:
      rule: "invalid_record, other_currency, unknown_account, unknown_invoice, unknown_contract, no_invoices or reversed_term"
      subject: "the entry, payment, invoice, contract or channel"
      remedy: "what happened to it, and how to correct it"

  - name: recognition_mart
    description: "recognized, deferred and unbilled revenue by contract, in each of its months in contract_mart and the journal, and in later ones while it has a balance"
    sql: marts/revenue/recognition_mart.sql
    explain: marts/revenue/recognition_mart.explain.sql
    grain: [month, agreement_id]
    by: agreement_id
    days: latest
    requires: *revenue
    debounce_seconds: 1
    columns:
      month: "first day of the month"
      agreement_id: "the agreement, which stands for its replacements too, or manual:CHANNEL for manual entries without one"
      chain_id: "the first agreement in the chain of renewals and replacements"
      customer_id: "matches customer_mart.customer_id"
      customer_name: "the customer's name, or its ID if it has none"
      product: "the product's title or, if that is unknown, its entity ID"
      reseller: "the channel partner that sold the agreement; null for a direct sale"
      currency: "the agreement's currency"
      usd_rate: "USD per unit of the currency on the reporting day; null without a rate"
      booked_local: "bookings"
      billed_local: "invoices less credit memos, before tax"
      from_commitments_local: "committed value that was earned in the month"
      recognized_local: "all revenue of the month"
      backlog_adjustment_local: "the change in backlog that neither bookings nor revenue explain"
      backlog_local: "committed value of the time after the reporting day"
      deferred_local: "billed and not yet earned on the reporting day; null while no source lists invoices of the channel"
      unbilled_local: "earned and not yet billed on the reporting day; null in the same case"
      booked_usd: "as in contract_mart, or 0 if that is null"
      billed_usd: "as in contract_mart, or 0 if that is null"
      from_commitments_usd: "from_commitments_local at the rates of its invoices, or else at usd_rate"
      from_fees_usd: "monthly fees"
      from_usage_usd: "estimated revenue from usage"
      as_invoiced_usd: "invoices that no commitment, fee or usage explains, credits, manual entries, and what is kept after an early end"
      recognized_usd: "the sum of the four preceding columns; null without a rate"
      backlog_adjustment_usd: "backlog_adjustment_local at usd_rate"
      backlog_fx_usd: "the change in backlog_usd that exchange rates and rounding caused, including a balance that enters with its currency's first rate"
      backlog_usd: "as in contract_mart, or 0 if that is null"
      deferred_fx_usd: "exchange differences on unbilled revenue and on credits"
      deferred_usd: "deferred_local at the rates of its invoices, with manual entries"
      unbilled_usd: "unbilled_local at usd_rate, with manual entries"
      unpriced: "number of agreements that lack a value or a term, or whose usage or invoices lack a value or a rate"
      unconverted_currency: "the currency that lacks a rate, from the first charge that cannot be converted into the agreement's currency"
      channel: "aws, or the channel of a direct contract"
      bad_debts_usd: "the delivered share of write-offs, which does not reduce recognized_usd"
      current_deferred_usd: "deferred_usd less long_term_deferred_usd"
      long_term_deferred_usd: "the part of deferred_usd that is earned more than twelve months later"

  - name: revenue_assumptions
    description: "what the revenue marts assume where the data cannot decide"
    sql: marts/revenue/revenue_assumptions.sql
    days: latest
    grain: [assumption, subject]
    checks: [contract_mart, revenue_mart]
    notice: "some revenue figures rest on assumptions that the data cannot confirm"
    requires: *revenue
    columns:
      assumption: "the kind of assumption"
      subject: "the product, agreement or mail domain"
      remedy: "what is assumed, and how to correct it; the setting accepted_assumptions confirms it"
