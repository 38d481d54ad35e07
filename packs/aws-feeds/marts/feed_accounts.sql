SELECT account_id, aws_account_id, coalesce(tax_name, mailing_name) AS company_name, email_domain, country
FROM gold.feed_account_revisions
WHERE valid_until IS NULL
