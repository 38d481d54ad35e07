pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sale]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: buyer, type: string, from: $.buyer}
      - {name: seller, type: string, from: $.seller}
      - {name: stage, type: string, from: $.stage}
      - {name: sold_on, type: date, from: $.sold_on}
      - {name: paid_at, type: timestamp, from: $.paid_at}
      - {name: amount, type: 'decimal(38,2)', from: $.amount}
      - {name: units, type: int64, from: $.units}
      - {name: raw, type: jsonb, from: $payload, payload: true}
  - name: Party
    table: party
    streams: [party]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: region, type: string, from: $.region}
      - {name: raw, type: jsonb, from: $payload, payload: true}
