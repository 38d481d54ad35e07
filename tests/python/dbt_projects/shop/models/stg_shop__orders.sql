select id as order_id, customer_id, status from {{ source('shop', 'orders') }}
-- A model may end with a comment.
