# Gold tables. docs/marts defines their rules. docs/reference/mart-columns.md is generated from this file.
marts:
  - name: cash_forecast
    description: "expected invoices and payouts, from today to the end of the twelfth month from now"
    sql: marts/cash_forecast.sql
    days: latest
    explain: marts/cash_forecast.explain.sql
    grain: [flow, day, basis, certainty, agreement_id, invoice_id, customer_id, product, currency, channel]
    requires: &revenue [subscription, direct_contract, direct_invoice, daily_usage, mrr_override, billing_event, feed_agreement]
    columns:
      flow: &flow "billing or payout; do not add the two"
      day: &day "the expected day"
      basis: "that of billing_schedule, or open invoice or collected invoice"
      certainty: "contracted, estimated, or doubtful if the invoice is long overdue or the customer does not pay"
      agreement_id: &charged "the agreement; null for usage"
      invoice_id: "the invoice, if it has been issued"
      customer_id: &customer_id "matches customer_mart.customer_id"
      product: &product "the product's title or, if that is unknown, its entity ID"
      currency: &currency "the pricing currency"
      customer_name: &customer "the customer's name, or its ID if it has none"
      amount: "a billing before tax, or a payout after fees; null if it is unknown"
      amount_usd: "amount at today's rate; null without a rate"
      channel: "aws, or the channel of a direct sale"

  - name: forecast_errors
    description: "the last forecast of each earlier month, compared with what happened"
    sql: marts/forecast_errors.sql
    days: latest
    grain: [made_on, flow, target_month, currency]
    requires: *revenue
    columns:
      made_on: "the forecast's as_of_date in cash_forecast__days"
      flow: *flow
      target_month: "first day of a later month that has ended"
      currency: *currency
      months_ahead: "months from made_on to target_month, from 1 to 12"
      contracted: "the contracted part of the forecast"
      estimated: "the estimated part of the forecast"
      actual: "invoices less credits, or the lines of successful payouts"
      error: "contracted plus estimated, less actual"
      usd_rate: "USD per unit of the currency at the end of target_month"
      new_sales: "the part of actual from agreements that were accepted after made_on, except for expected renewals and the replacements of expected billings"
      known_error: "error without new_sales"
      cumulative_expected: "the cash that cash_range expected from made_on to the end of target_month; null for billings"
      low: "the lower end of its range"
      high: "the upper end"
      cumulative_actual: "the cash of that time, without new sales"

  - name: billing_schedule
    description: "the invoices that cash_forecast expects"
    sql: marts/billing_schedule.sql
    days: latest
    grain: [day, basis, agreement_id, customer_id, product, currency]
    requires: *revenue
    columns:
      day: *day
      basis: "instalment, inferred instalment, amendment, monthly fee, renewal, shortfall or usage"
      agreement_id: *charged
      customer_id: *customer_id
      product: *product
      currency: *currency
      customer_name: *customer
      certainty: "contracted or estimated"
      amount: "amount before tax; null if it is unknown"
      payment_days: &payment_days "agreed days from an invoice to its due date; null without a net payment term"
      channel: "aws, or the channel of a direct contract"

  - name: payment_delays
    description: "how long each customer's invoices take to be paid out"
    sql: marts/payment_delays.sql
    days: latest
    grain: [is_overall, customer_id]
    requires: [billing_event, direct_invoice]
    columns:
      is_overall: "whether the row covers all customers"
      customer_id: *customer_id
      paid_invoices: "number of invoices with a payout"
      terms_days: "median days from an invoice to its due date"
      delay_days: "median days from the due date to the last payout; negative if that is earlier"
      transfer_days: "median days from collection to payout"
      payable_share: "what AWS owes per unit billed, as the median over agreements"
      collection_days: "median days from the due date to the collection; negative if that is earlier"
      unpaid_since: "the earliest due date of an open invoice that follows the customer's last payment"
      payday: "the day of the month on which AWS pays the seller; null if it pays daily, or if that is unknown"
      last_payout_on: "the day of the seller's last payout"
      delay_spread: "standard deviation of the days from the due date to the collection"
      collected_invoices: "number of invoices with a collection"

  - name: cash_range
    description: "the cash that is expected from today to the end of each month, with a range"
    sql: marts/cash_range.sql
    days: latest
    grain: [month, scope, channel, currency]
    requires: *revenue
    columns:
      month: "first day of the last month that is included"
      scope: "total, channel or currency; do not add rows"
      channel: "the channel; null in the other scopes"
      currency: "the pricing currency in the scope currency, otherwise USD"
      expected: "the payouts of cash_forecast up to the month's end, except for doubtful ones"
      low: "the lower end of the range, which should hold eight outcomes in ten"
      high: "its upper end"
      unpriced: "number of payouts that are left out because their amount is unknown"
      unconverted_currency: "a currency for lack of whose rate the amounts are null"
      last_payout_on: "the day of the last payout that AWS had reported"

  - name: expected_payments
    description: "each open or expected invoice, with the day on which its buyer should pay"
    sql: marts/expected_payments.sql
    days: latest
    requires: *revenue
    columns:
      amount: "what the seller receives"
      collected_on: "the most likely day of the buyer's payment"
      spread_days: "the standard deviation of that day"
      risk: "the assumed probability that the payment never arrives"

  - name: listing_fees
    description: "AWS's fee on each invoice, compared with the rate that applies"
    sql: marts/listing_fees.sql
    days: latest
    grain: [seller, invoice_id, agreement_id, currency]
    requires: [billing_event]
    columns:
      day: "UTC day of the invoice"
      offer_type: "private or public; null if it is unknown"
      renewal: "confirmed or denied by the seller, probable or possible; null without an earlier contract"
      preceding_id: "the earlier contract"
      fee_status: "correct, overcharged, probably overcharged, undercharged, corrected by another invoice, or not checked"
      reason: "why the rate is expected, or why the fee was not checked"
      contract_value_usd: "the total value that decides the tier"
      sales: "sales less refunds and write-offs, before tax"
      charged_fee: "the fee less its refunds"
      charged_rate: "charged_fee as a share of sales"
      expected_rate: "null if the fee was not checked"
      expected_fee: "sales times expected_rate"
      difference: "charged_fee less expected_fee, or 0 within a cent per line; null if the fee was not checked"
      renewal_saving: "what the fee would fall by if a possible renewal were confirmed"
      usd_rate: "USD per unit of the currency on the invoice date; null without a rate"

  - name: fee_differences
    description: "the agreements whose fees differ from their rate"
    sql: marts/fee_differences.sql
    days: latest
    grain: [agreement_id, currency]
    requires: [billing_event]
    columns:
      fee_status: "overcharged, probably overcharged, undercharged, or not checked while the tier lacks an exchange rate"
      reason: "why the rate is expected, on the latest invoice that differs"
      invoices: "number of invoices that differ"
      last_day: "day of the latest"
      so_far: "the sum of their differences; positive for an overcharge"
      so_far_usd: "so_far at the invoices' rates; null without a rate"
      uninvoiced: "the agreed value that is still to be invoiced; null if it is unknown"
      remaining: "the difference on uninvoiced, if AWS keeps the rate of the latest invoice"
      remaining_usd: "remaining at today's rate; null without a rate"

  - name: fee_checks
    description: "the agreements that AWS has overcharged"
    sql: marts/fee_checks.sql
    days: latest
    grain: [agreement_id, currency]
    requires: [billing_event]
    checks: [fee_differences]
    notice: "AWS has charged a higher listing fee than expected for some agreements"
    alert: true

  - name: listing_fee_rates
    description: "AWS's published listing fees, and those that the seller has loaded"
    sql: marts/listing_fee_rates.sql
    days: latest
    grain: [kind, valid_from, min_value_usd]
    requires: [billing_event, listing_fee_rate]
    columns:
      kind: "public_saas, public_data, public_server, private, renewal or services, or one that is added: resale or country_CODE"
      valid_from: "first day of the rate"
      valid_to: "first day after it"
      min_value_usd: "the least total value of the tier"
      below_value_usd: "that of the next tier"
      percent: "the fee in percent"
      source: "published or loaded"

  - name: deal_reconciliation
    description: "each won or matched deal of the CRM beside its opportunity and agreements, and each agreement without a deal"
    sql: marts/deal_reconciliation.sql
    days: latest
    grain: [record_id]
    requires: [crm_deal]
    columns:
      record_id: "the deal or, without one, the agreement"
      match_status: "matched, differs, accepted, suggested, no match needed or not checked"
      findings: "what differs, or was accepted"
      matched_by: "manual, contract, offer, opportunity or suggestion"
      owner: "the owner of the deal, or else of the opportunity"
      day: "accepted_on, or else closes_on"
      agreement_id: "the first of agreement_ids"
      agreement_amount: "the agreements' value, net of the instalments that they replace, or a resale's wholesale value for its whole term"
      difference: "the CRM's won amount less the agreed one, in currency; null if they cannot be compared"
      difference_usd: "difference at the rate of day; null without a rate"
      bridge_step: "the step of deal_bridge that explains the row"
      reason: "the reason in deal_override"

  - name: deal_bridge
    description: "entries that lead from the CRM's won deals to bookings"
    sql: marts/deal_bridge.sql
    days: latest
    grain: [record_id, day, step, currency]
    requires: [crm_deal]
    columns:
      record_id: "matches deal_reconciliation.record_id"
      step: "won, no agreement, duplicate, other deals, timing, amount, no deal, other bookings or changes"
      amount_usd: "null without a rate; the entries of a period add up to its bookings"

  - name: agreement_offers
    description: "the offer, value and earlier contract of each agreement, for the checks of fees and deals"
    sql: marts/agreement_offers.sql
    days: latest
    grain: [agreement_id]
    requires: [billing_event, crm_deal]

  - name: renewal_risks
    description: "agreements that end soon, or have just lapsed, without an accepted renewal, with the signs of risk"
    sql: marts/renewal_risks.sql
    days: latest
    grain: [agreement_id]
    requires: *revenue
    columns:
      agreement_id: &agreement "the agreement"
      customer_id: *customer_id
      customer_name: *customer
      product: *product
      reseller: &reseller "the channel partner; null for a direct sale"
      currency: *currency
      renewal_date: "first day after the term"
      renewal_arr_usd: "the agreement's ARR; null without a value or a rate"
      unconverted_arr: "ARR in the agreement's currency if that has no rate, otherwise 0"
      opted_out_by: "buyer or seller, if one of them turned automatic renewal off"
      renews: &renews "whether AWS will renew it automatically"
      usage_change: "relative change of the last complete month's usage from the average of up to five months before"
      overdue_invoices: "number of the customer's invoices that are past due and not collected"
      days_overdue: "days since the oldest was due"
      overdue_usd: "what they would pay the seller; null without a rate"
      reasons: "any of lapsed, opted out, no offer, falling usage and overdue invoices; null if there is no sign of risk"
      deadline: "the next of the last day before the lockout, the last day of the term and the last day of the grace period"
      due_on: "renewal_date, or today if that has passed"
      renewal_offer_id: "the latest open offer for the agreement, or for its customer and product"
      renewal_offer: "that offer's name"
      channel: "aws, or the channel of a direct contract"

  - name: private_offers
    description: "released private offers and their acceptance"
    sql: marts/private_offers.sql
    days: latest
    grain: [offer_id]
    requires: [marketplace_offer, feed_offer, subscription, feed_agreement]
    columns:
      offer_id: "the offer"
      offer: "its name"
      customer_id: "the customer that accepted it, or else that of its lowest buyer account"
      customer_name: *customer
      product: *product
      offer_status: "accepted if an agreement, a version of one or an invoice names the offer; else reissued if it expired and another for the customer and product followed within reissue_days; else expired; else expiring within expiring_days; else open"
      released_on: "day of its release, or of its first version in the feeds"
      expires_on: "last day on which it can be accepted"
      accepted_on: "day of its first acceptance"
      agreement_id: "the agreement of that acceptance"
      days_to_accept: "days from released_on to accepted_on"
      currency: *currency
      offered: "the accepted value, or else the offer's payment schedule, fixed price or only unit price, counted as one unit; a resale has an accepted value once its term is invoiced"
      offered_usd: "offered at the rate of its acceptance, or today's"
      target_agreement_id: "the agreement that it renews, if AWS states one"

  - name: retention_mart
    description: "MRR plus usage by customer, in each complete month since its first"
    sql: marts/retention_mart.sql
    days: latest
    grain: [month, customer_id]
    by: customer_id
    requires: *revenue
    columns:
      month: &month "first day of the month"
      customer_id: *customer_id
      customer_name: *customer
      cohort: "the first month with MRR or usage"
      months_since_start: "months since cohort"
      pays: "whether the month has MRR or usage"
      paid_year_ago: "pays twelve months earlier"
      recurring_usd: "MRR at the month's end plus its usage; null if a part lacks a value or a rate"
      starting_usd: "recurring_usd in the first month, with a partial month's usage completed"
      year_ago_usd: "recurring_usd twelve months earlier, with a partial month's usage completed"
      contract_usd: "the part of recurring_usd that is MRR"
      contract_year_ago_usd: "contract_usd twelve months earlier"
      unconverted_currency: "a currency for lack of whose rate one of these amounts is null"
      channel: "the customer's main channel a year earlier, or else its first"

  - name: product_retention_mart
    description: "the columns of retention_mart by customer and product"
    sql: marts/product_retention_mart.sql
    days: latest
    grain: [month, customer_id, product]
    by: customer_id
    requires: *revenue
    columns:
      product: *product
      cohort: "the first month in which the customer paid for the product"

  - name: receivable_months
    description: "the invoices that were outstanding at the end of each month, or are today"
    sql: marts/receivable_months.sql
    days: latest
    explain: marts/receivable_months.explain.sql
    grain: [month, seller, invoice_id, agreement_id, product_id, account_id, currency]
    by: agreement_id
    requires: [billing_event, direct_invoice, manual_entry]
    columns:
      month: *month
      seller: "the seller's account in the feeds"
      invoice_id: "matches open_items.invoice_id"
      agreement_id: *agreement
      product_id: "the product's entity ID"
      account_id: "the buyer's AWS account"
      currency: *currency
      customer_id: *customer_id
      customer_name: *customer
      product: *product
      reseller: *reseller
      usd_rate: "USD per unit of the currency at the end of the month, or today; null without a rate"
      balance: "what was still to be paid out"
      buyer_balance: "the part of balance that had not been collected"
      days_late: "days since the due date, or else the invoice date"
      age: "collected if only the payout was outstanding, not due, 1-30, 31-60, 61-90 or over 90"
      channel: "aws, or the channel of a direct contract"
      balance_usd: "balance as the journal values it; null without a rate"
      buyer_balance_usd: "the same for buyer_balance"

  - name: metered_usage
    description: "metered and billed quantities by month, customer and dimension"
    sql: marts/metered_usage.sql
    days: latest
    grain: [month, customer_id, dimension]
    requires: [meter_usage]
    columns:
      month: "first day of the month of usage"
      customer_id: "matches customer_mart.customer_id, or is the record's identifier if no source resolves that"
      dimension: "the pricing dimension"
      customer_name: *customer
      metered: "quantity that AWS accepted, on the days that the usage feed covers"
      billed: "quantity in the usage feed, from the first metering record to the last"
      not_compared: "quantity metered before or after the days of the usage feed"
      unbilled: "metered less billed"
      unbilled_usd: "unbilled at the row's average price and, for a resale, the wholesale share of its latest invoice; null if nothing was billed, or without a rate or that share"
      comparison: "matched; underbilled or overbilled if AWS bills less or more than was metered; not metered if it bills usage without a record, such as instance hours; not compared if the usage feed lacks the days"
      unconverted_currency: "the currency of billed usage that lacks a rate"

  - name: monthly_usage
    description: "usage by month, customer and product"
    sql: marts/monthly_usage.sql
    days: latest
    grain: [month, customer_id, product, currency]
    requires: [daily_usage, billing_event, marketplace_invoice]
    columns:
      used: "the value of the usage, from the usage feed or, before it begins and after it stops, from invoices"
      revenue: "the part of used that is not in MRR; null while it awaits its invoice"
      is_invoiced: "whether the month's usage has been invoiced"
      full_used: "used or, in a partial first month, that of the next if it is higher"
      full_revenue: "the same for revenue"

  - name: billing_terms
    description: "the term, payment schedule and renewal of each agreement"
    sql: marts/billing_terms.sql
    days: latest
    explain: marts/billing_terms.explain.sql
    grain: [agreement_id]
    by: agreement_id
    requires: *revenue
    columns:
      has_terms: "whether the API lists the agreement, so that its payment schedule is known"
      end_day: "first day after the agreed term"
      stop_day: "first day on which the agreement is no longer in force"
      renews: *renews
      added: "the value that amendments added within invoice_lag_days; null without any, or if it is unknown"
      amended_on: "the day of the first of them, or else of a change whose value is unknown"
      payment_days: *payment_days
      lockout_days: "days before the end in which automatic renewal cannot be turned on or off"
      increase_percent: "the agreed price increase of each renewal, or the default of its range"
      channel: "aws, or the channel of a direct contract"

  - name: sales_invoices
    description: "invoiced sales by agreement and day, with usage apart"
    sql: marts/sales_invoices.sql
    days: latest
    grain: [agreement_id, day, currency, usage_month]
    requires: [billing_event, marketplace_invoice, direct_invoice]
    columns:
      usage_month: "the earlier month that is charged; null for a payment in advance"
