{{ config(materialized='materialized_view') }}
select status, count(*) as orders from {{ ref('orders') }} group by 1
