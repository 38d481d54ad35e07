pack: company
entities:
  - name: Person
    table: person
    streams: [person]
    key: {path: $.login}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: number, type: string, from: $.id}
      - {name: bio, type: string, from: $.bio}
      - {name: email, type: string, from: $.contact.email, pii: true}
      - {name: contact, type: jsonb, from: $.contact}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
  - name: Deal
    table: deal
    streams: [deal]
    key: {path: $.id}
    lookups:
      - name: buyer
        steps: [{table: person, on: {number: person_id}}]
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: person_id, type: string, from: $.person}
      - {name: region, type: string, from: $.region}
      - {name: note, type: string, from: $.note}
      - {name: amount, type: int64, from: $.amount}
      - {name: code, type: string, sql_type: char(4), from: $.region}
      - {name: buyer_email, type: string, lookup: buyer.email}
