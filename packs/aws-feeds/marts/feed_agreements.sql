-- The latest revision of each agreement that was not retracted.
WITH revisions AS (
  SELECT agreement_id, proposer_account_id, acceptor_account_id, offer_id, status, acceptance_time, start_time, end_time,
         estimated_agreement_value, currency_code, valid_from, delete_date
  FROM silver.feed_agreement
  QUALIFY row_number() OVER (PARTITION BY agreement_id, valid_from ORDER BY _version DESC, _commit_seq DESC) = 1
)
SELECT agreement_id, proposer_account_id AS proposer, acceptor_account_id AS acceptor, offer_id,
       replace(lower(status), ' ', '_') AS status, acceptance_time, start_time, end_time,
       estimated_agreement_value AS estimated_value, upper(currency_code) AS currency, valid_from,
       max(end_time) OVER (PARTITION BY agreement_id) AS longest_end
FROM revisions
WHERE delete_date IS NULL
QUALIFY row_number() OVER (PARTITION BY agreement_id ORDER BY valid_from DESC) = 1
