# See docs/marts/segments.md.
joins:
  - table: platinum.customer_segments
    on: {customer_id: customer_id}
    take: {segment: segment, segment_description: segment_description, country: country}
    models: [
      revenue, contracts, booking_entries, recognition, renewals, settlement, receivables,
      forecast, renewal_risk, offers, offer_acceptances, retention, receivable_history, metering,
    ]
