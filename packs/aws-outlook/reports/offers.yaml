title: Offers
description: Private offers that are open, accepted or lost.
position: 50
period: last_12_months
filters: [customer_name, product]
needs:
  - {connect: aws, text: Connect AWS Marketplace to read your private offers.}
blocks:
  - title: Open offers
    description: Value that can still be accepted.
    show: figure
    metrics: [offers.open_offer_value]
    period: none
    trend: none
    headline: [home]
  - title: Expiring soon
    description: Open offers near their last day.
    show: figure
    metrics: [offers.expiring_offers]
    period: none
    trend: none
    good: down
  - title: Acceptance rate
    description: Of all offers that were accepted or lost.
    show: figure
    metrics: [offers.offer_acceptance_rate]
    period: none
    trend: none
  - title: Days to acceptance
    description: The median since release.
    show: figure
    metrics: [offer_acceptances.days_to_acceptance]
    trend: none
    good: down
    columns: [{name: days_to_acceptance, format: integer}]
  - title: Offers to follow up
    description: Open offers, by the last day on which they can be accepted.
    metrics: [offers.open_offer_value]
    by: [expires_on, offer_name, offer_id, customer_name, product, offer_status, released_on]
    filters: {offer_status: [open, expiring]}
    period: none
    order: [expires_on, open_offer_value desc]
    limit: 50
    empty: No offer is open.
    columns:
      - {name: offer_name, link: offer, key: [offer_id]}
      - {name: open_offer_value, label: Value}
      - {name: expires_on}
      - {name: offer_status}
      - {name: customer_name}
      - {name: product}
      - {name: released_on}
  - title: Accepted value
    show: bars
    metrics: [offer_acceptances.accepted_offer_value]
    by: ["(time)", product]
    stacked: true
    width: full
  - title: Lost offers
    description: They expired, and no other offer followed.
    metrics: [offers.lost_offer_value]
    by: [expires_on, offer_name, offer_id, customer_name, product]
    filters: {offer_status: [expired]}
    period: none
    order: [expires_on desc]
    limit: 15
    empty: No offer was lost.
    columns:
      - {name: offer_name, link: offer, key: [offer_id]}
      - {name: lost_offer_value, label: Value}
      - {name: expires_on, label: Expired}
      - {name: customer_name}
      - {name: product}
