-- Lists the identifiers of the record, and the records that name it.
SELECT record, identifier, name FROM gold.customer_identifiers WHERE $1::text || ':' || $2::text IN (record, identifier)
