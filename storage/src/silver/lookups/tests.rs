//! Tests of columns that have both a record value and a lookup.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::{ArrayRef, RecordBatch, StringArray, new_null_array};
use arrow_schema::Schema;

use super::Lookups;
use crate::pack::Pack;
use crate::silver::tests::context;

const SHOP: &str = "\
pack: shop
entities:
  - name: Customer
    table: customer
    streams: [customers]
    key: {path: $.id}
    fields:
      - {name: customer_no, type: string, from: $.id}
      - {name: region, type: string, from: $.region}
  - name: Order
    table: shop_order
    streams: [orders]
    key: {path: $.id}
    fields:
      - {name: customer, type: string, from: $.customer}
      - {name: region, type: string, from: $.region, lookup: customer.region}
    lookups:
      - {name: customer, steps: [{table: customer, on: {customer_no: customer}}]}
";

fn texts(of: [Option<&str>; 2]) -> ArrayRef {
    Arc::new(StringArray::from(of.to_vec()))
}

#[tokio::test]
async fn record_value_takes_precedence_including_in_older_files() {
    let pack = Pack::parse(&[("entities.yaml".to_owned(), SHOP.into())]).unwrap();
    let order = &pack.entities()[1];
    // The other table has no row yet.
    let lookups =
        Lookups::new(context().store, order, BTreeMap::new(), BTreeMap::new(), false).unwrap();
    let schema = order.silver_schema();
    let rows = |region: ArrayRef, record_region: ArrayRef| {
        let columns = schema.fields().iter().map(|f| match f.name().as_str() {
            "region" => Arc::clone(&region),
            "_record_region" => Arc::clone(&record_region),
            _ => new_null_array(f.data_type(), 2),
        });
        let nullable: Vec<_> =
            schema.fields().iter().map(|f| f.as_ref().clone().with_nullable(true)).collect();
        RecordBatch::try_new(Arc::new(Schema::new(nullable)), columns.collect()).unwrap()
    };
    let column = |batch: &RecordBatch, name: &str| {
        let column = batch.column_by_name(name).unwrap().as_string::<i32>().clone();
        column.iter().map(|v| v.map(str::to_owned)).collect::<Vec<_>>()
    };
    let north = vec![Some("north".to_owned()), None];
    let filled = lookups
        .fill(&rows(texts([None, Some("looked up before")]), texts([Some("north"), None])))
        .await
        .unwrap();
    assert_eq!(
        (column(&filled, "region"), column(&filled, "_record_region")),
        (north.clone(), north.clone())
    );
    // In a file that predates `_record_region`, the stored value counts as the record's.
    let was = Schema::new(
        schema
            .fields()
            .iter()
            .filter(|f| f.name() != "_record_region")
            .cloned()
            .collect::<Vec<_>>(),
    );
    let old = rows(texts([Some("north"), None]), texts([None, None]));
    let kept = lookups.fill_record_columns(&was, old.clone()).unwrap();
    assert_eq!(column(&lookups.fill(&kept).await.unwrap(), "region"), north);
    assert_eq!(lookups.fill_record_columns(&schema, old.clone()).unwrap(), old);
}
