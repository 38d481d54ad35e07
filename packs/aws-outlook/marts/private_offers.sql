-- Released offers to named buyers, from the Catalog API and the feeds. See docs/marts/renewals.md.
WITH catalog AS (
  -- Two connectors may have read the same offer.
  SELECT offer_id, name, state, product_entity_id, array_min(buyer_accounts) AS account_id, released_at, expires_at,
         coalesce(currency, rate_card_currency) AS currency, target_agreement_id,
         coalesce(upfront_price, CASE WHEN cardinality(rate_card_durations) = 1 AND cardinality(rate_card_prices) = 1
                                      THEN array_max(rate_card_prices) END::decimal(28, 8)::decimal(38, 2)) AS upfront_price,
         instalment_amounts, array_has(targeting, 'BuyerAccounts') AS is_private
  FROM silver.marketplace_offer
  QUALIFY row_number() OVER (PARTITION BY offer_id ORDER BY _version DESC, _commit_seq DESC) = 1
), schedules AS (
  SELECT offer_id, sum(amount::decimal(28, 8)) AS total FROM (SELECT offer_id, unnest(instalment_amounts) AS amount FROM catalog) AS i GROUP BY 1
), mentions AS (
  -- The API's values take precedence, and then those of the latest revision.
  SELECT offer_id, 1 AS preference, name, state, product_entity_id, account_id, released_at, expires_at, currency, upfront_price, is_private,
         target_agreement_id
  FROM catalog
  UNION ALL BY NAME
  SELECT offer_id, 2 AS preference, valid_from, name, expiration_date AS expires_at, min(valid_from) OVER (PARTITION BY offer_id) AS released_at
  FROM silver.feed_offer
  WHERE delete_date IS NULL
  UNION ALL BY NAME
  SELECT offer_id, 2 AS preference, t.valid_from, true AS is_private,
         coalesce(a.aws_account_id, CASE WHEN length(value) < 12 THEN lpad(value, 12, '0') ELSE value END) AS account_id
  FROM silver.feed_offer_target t LEFT JOIN gold.feed_accounts a ON a.account_id = t.value
  WHERE target_type = 'BuyerAccounts' AND (polarity IS DISTINCT FROM 'NegativeTargeting') AND delete_date IS NULL
  UNION ALL BY NAME
  SELECT offer_id, 2 AS preference, valid_from, product_id AS product_entity_id FROM silver.feed_offer_product WHERE delete_date IS NULL
), offers AS (
  SELECT offer_id, first_value(name ORDER BY name IS NULL, preference, valid_from DESC) AS offer,
         first_value(product_entity_id ORDER BY product_entity_id IS NULL, preference, valid_from DESC, product_entity_id) AS product_entity_id,
         first_value(account_id ORDER BY account_id IS NULL, preference, valid_from DESC, account_id) AS account_id,
         first_value(released_at ORDER BY released_at IS NULL, preference) AS released_at,
         first_value(expires_at ORDER BY expires_at IS NULL, preference, valid_from DESC)::date AS expires_on,
         min(currency) AS currency, min(upfront_price) AS upfront_price, min(target_agreement_id) AS target_agreement_id
  FROM mentions
  GROUP BY 1
  HAVING (bool_or(is_private) OR count(account_id) > 0) AND (min(state) IS DISTINCT FROM 'Draft')
), named AS (
  -- An amendment can name another offer, and only invoices name that of an agreement that no source lists.
  SELECT offer_id, agreement_id, 1 AS preference, CASE WHEN lag(offer_id) OVER revisions <> offer_id THEN valid_from::date END AS amended_on,
         estimated_value - lag(estimated_value) OVER revisions AS added
  FROM gold.feed_agreement_revisions
  WINDOW revisions AS (PARTITION BY agreement_id ORDER BY valid_from)
  QUALIFY offer_id IS DISTINCT FROM lag(offer_id) OVER revisions
  UNION ALL SELECT offer_id, agreement_id, 2, NULL, NULL FROM gold.contract_details
  UNION ALL SELECT DISTINCT offer_id, agreement_id, 3, NULL::date, NULL::int FROM gold.feed_sales
), accepted AS (
  -- Automatic renewals name the same offer.
  SELECT n.offer_id, v.agreement_id, customer_id, customer_name, product, currency, coalesce(amended_on, v.accepted_on) AS accepted_on,
         CASE WHEN source = 'resale' THEN wholesale WHEN amended_on IS NOT NULL THEN added WHEN source <> 'invoice' THEN committed END AS committed,
         source <> 'invoice' AS is_dated
  FROM named n JOIN gold.contract_versions v ON v.agreement_id = n.agreement_id
  -- The value of a resale is known once its whole term is invoiced.
  LEFT JOIN (SELECT agreement_id, contract_value::decimal(18, 2) AS wholesale FROM gold.resold_agreements WHERE agreed_end::date + 1 >= end_date::date) r
    ON r.agreement_id = n.agreement_id AND amended_on IS NULL
  WHERE is_first AND (status IS DISTINCT FROM 'rolled_back')
  QUALIFY row_number() OVER (PARTITION BY n.offer_id ORDER BY v.accepted_on, v.agreement_id, preference, amended_on NULLS FIRST) = 1
), products AS (
  SELECT entity_id, first_value(title ORDER BY title IS NULL, preference, since DESC) AS title
  FROM (SELECT entity_id, title, 1 AS preference, last_modified_at AS since FROM silver.marketplace_product
        UNION ALL SELECT product_id, title, 2, NULL FROM gold.feed_products) AS titles
  GROUP BY 1
), valued AS (
  SELECT o.offer_id, offer, coalesce(a.customer_id, l.customer_id, account_id) AS customer_id,
         coalesce(a.customer_name, l.customer_name, account_id) AS customer_name, coalesce(a.product, title, product_entity_id) AS product,
         released_at, expires_on, accepted_on, agreement_id, target_agreement_id,
         -- The feeds can begin after an offer was accepted.
         CASE WHEN is_dated AND accepted_on >= released_at::date THEN accepted_on - released_at::date END AS days_to_accept,
         coalesce(a.currency, o.currency) AS currency, coalesce(committed, total, upfront_price)::decimal(18, 2) AS offered
  FROM offers o
  LEFT JOIN schedules s ON s.offer_id = o.offer_id
  LEFT JOIN accepted a ON a.offer_id = o.offer_id
  LEFT JOIN products p ON p.entity_id = o.product_entity_id
  LEFT JOIN gold.customer_links l ON l.source = 'aws_account' AND l.source_id = o.account_id
), followed AS (
  -- Offers that were released together are alternatives, so neither replaces the other.
  SELECT *, max(CASE WHEN next_at > released_at THEN next_at END) OVER (PARTITION BY customer_id, product, released_at) AS reissued_at
  FROM (SELECT *, lead(released_at) OVER (PARTITION BY customer_id, product ORDER BY released_at, offer_id) AS next_at FROM valued) AS ordered
)
SELECT offer_id, offer, customer_id, customer_name, product,
       CASE WHEN accepted_on IS NOT NULL THEN 'accepted'
            WHEN expires_on < current_date
              THEN CASE WHEN customer_id IS NOT NULL AND reissued_at::date - expires_on <= ${reissue_days} THEN 'reissued' ELSE 'expired' END
            WHEN expires_on - current_date <= ${expiring_days} THEN 'expiring' ELSE 'open' END AS offer_status,
       released_at::date AS released_on, expires_on, accepted_on, agreement_id, days_to_accept, v.currency, offered,
       (offered * rate::decimal(18, 8))::decimal(18, 2) AS offered_usd, target_agreement_id
FROM followed v
LEFT JOIN system.rates r
  ON r.currency = v.currency AND coalesce(accepted_on, current_date) >= r.valid_from AND coalesce(accepted_on, current_date) < r.valid_to
