-- Lists the revisions of the item.
SELECT 'feed_tax_item' AS _table, _key_scope, _source_key, valid_from, tax_amount, tax_currency
FROM silver.feed_tax_item
WHERE tax_item_id = $1
