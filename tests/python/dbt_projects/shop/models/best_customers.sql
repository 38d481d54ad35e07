{{ config(schema='finance') }}
select name, amount from {{ ref('customers') }} where amount > 20
