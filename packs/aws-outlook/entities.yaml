# Forecasts, risks, retention and segments of an AWS Marketplace seller. Pin aws-partner first.
pack: aws-outlook

reads: [aws-partner, aws-feeds, aws-usage]

# Change these with `lakewright pack set aws-outlook NAME=VALUE`.
settings:
  # A charge that was due at most this many days ago is still expected if it has no invoice.
  invoice_lag_days: 7
  # An invoice that is overdue for longer is doubtful, and is left out of expected payouts.
  # So is everything that its customer owes, if the customer has paid nothing since it was due.
  doubtful_days: 90
  # The same limit for a customer that has never paid.
  first_payment_days: 30
  # The day of the month on which AWS pays out, or daily. With auto, the last three payouts decide.
  payday: auto
  # A renewal is examined if its first deadline is within this many days.
  renewal_days: 90
  # Usage is falling if it has lost at least this percentage.
  usage_drop_percent: 20
  # An open offer is expiring if it ends within this many days.
  expiring_days: 14
  # An expired offer is reissued if another follows at most this many days after its end.
  reissue_days: 30
  # The largest number of customer segments.
  segments: 6
