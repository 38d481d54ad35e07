search:
  - {name: notes, table: deal, text: [note]}
  - {name: people, table: person, text: [bio, email], pii: true}
clusters:
  - {name: segments, index: people, by: email, count: 2, pii: true}
features:
  - {name: person_states, table: person, columns: [id, email], pii: true}
