# The values that the settings in entities.yaml accept.
dollar_currencies: {format: currency}
grace_days: {max: 3650}
max_names_per_identifier: {min: 1}
refund_days: {max: 3650}
