{{ config(materialized='ephemeral') }}
select order_id, sum(amount) as amount from {{ ref('raw_payments') }} group by 1
