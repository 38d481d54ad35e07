select distinct * from {{ ref('raw_customers') }}
