# One section per struct in storage/metrics/src/report/mod.rs. Each key has a type and a text.
Report:
  title: reports/NAME.yaml
  note: A user's own report has the same keys. See [Reports](../guides/reports.md#write-a-report).
  required: [title, blocks]
  keys:
    title: [string, The heading and the entry in the menu.]
    description: [string, The text under the heading.]
    position: [integer, "The place in the menu. Without one, the report is only in the list of all reports, as are other users' reports."]
    period: [string, "The [period](../guides/questions.md) until the reader chooses another. Defaults to all time."]
    filters: [list of string, The dimensions by which the reader can filter all blocks.]
    needs: ["list of [Need](#need)", What to do if no period has data.]
    shared: [boolean, Lists your own report for the users who may read one of its blocks.]
    blocks: ["list of [Block](#block)", "The blocks, in order."]
Need:
  title: Need
  note: A need has either `connect` or `upload`.
  required: [text]
  keys:
    text: [string, The instruction for the reader.]
    connect: [string, A source of `lakewright connect`.]
    upload: [string, The name of a table to upload.]
    columns: [list of string, The columns that the upload must have.]
Block:
  title: Block
  note: A block has exactly one of `metrics`, `sql` and `table`.
  required: [title]
  keys:
    title: [string, The heading.]
    description: [string, The text under the heading.]
    metrics: [list of string, Metrics of one model. Write the first as `MODEL.METRIC`.]
    sql: [string, One read-only query.]
    table: [string, "The name of a table, as in SQL."]
    show: [string, "The [form](../guides/reports.md#forms): `figure`, `lines`, `bars`, `waterfall`, `funnel`, `grid`, `budget` or, by default, `list`."]
    by: [list of string, "Dimensions. `(time)` is the month, or else the quarter or year. For `sql` and `table`, the columns that are not values."]
    filters: [map of list of string, "The block's own filters, as in `{status: [open, null]}`."]
    where: [list of string, SQL conditions.]
    period: [string, "`none`, or the block's own period. Defaults to the report's."]
    time: [string, "For `sql` and `table`, the column to which the period applies, by its day in the tenant's time zone, in which the query also runs."]
    dimensions: [list of string, "For `sql` and `table`, the columns to which the report's filters apply."]
    order: [list of string, "Each is `COLUMN` or `COLUMN desc`. A period or filter discards the `ORDER BY` in `sql`, but keeps this order."]
    limit: [integer, The most rows to show. The block says if there are more.]
    omit_zeros: [boolean, "Leaves out the groups in which all metrics are zero or null, except for a null that has omitted rows."]
    columns: ["list of [Block column](#block-column)", "The columns to show, in order. Defaults to all."]
    stacked: [boolean, "Declares that the series of `bars` are parts of a whole. Ratios are never stacked."]
    totals: [list of string, The steps of a waterfall that are levels instead of changes.]
    trend: [string, "The period of a figure's monthly trend, or `none`. Defaults to the 12 months that end with its period."]
    good: [string, "The direction in which a figure's change is good: `down` or, by default, `up`."]
    empty: [string, The text in place of an answer without rows.]
    width: [string, "`half` or `full`. The default depends on `show`."]
    headline: [list of string, "The pages that also show the block: `home` and `month_end`. Month end replaces any period except `none` with its month."]
    packs: [list of string, "The other packs that the block reads. Until they are pinned, it names them in place of an answer."]
    needs: ["list of [Need](#need)", Replaces the report's `needs`.]
Column:
  title: Block column
  required: [name]
  keys:
    name: [string, "A dimension, metric or column of the answer."]
    label: [string, Replaces the defined heading.]
    format: [string, "Replaces the defined [format](../guides/metric-definitions.md#labels-formats-and-order)."]
    link: [string, "The page to which a cell links: `customer`, `invoice`, `offer`, `opportunity` or `payout`."]
    key: [list of string, "The columns that identify that page: the customer's, offer's or opportunity's ID, or the seller, the payout's ID and the currency."]
