{{ config(materialized='table', indexes=[{'columns': ['order_id']}], post_hook='analyze {{ this }}') }}
select o.*, p.amount
from {{ ref('stg_shop__orders') }} o
left join {{ ref('paid') }} p using (order_id)
