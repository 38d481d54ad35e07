# Documents as tables: the connector `files` reads each file as one record with `format: document`.
pack: documents
entities:
  - name: Document
    table: document
    streams: [documents]
    key: {path: $.path}
    fields:
      - {name: path, type: string, from: $.path, description: "the file, below the connector's url"}
      - {name: title, type: string, from: $.title, description: "as the document tells it, else the file's name"}
      - {name: text, type: string, from: $.text, description: "headings begin with #, as in Markdown"}
    rules:
      - {name: is_read, type: schema, path: $.error, is: absent, says: "the page could not be read"}
