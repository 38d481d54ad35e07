//! Computes the record IDs of a batch. They equal those of `keyindex::record_id`.

use arrow_array::{Array as _, FixedSizeBinaryArray, StringArray};
use arrow_buffer::Buffer;
use arrow_schema::ArrowError;
use lakewright_numeric::Sha1Batch;
use lakewright_proto::TenantId;
use lakewright_storage::keyindex::ID_NAMESPACE;

/// Returns the ID of each key. `scope` applies to the records that have none in `scopes`.
pub fn of(
    tenant: TenantId,
    entity: &str,
    scope: &str,
    scopes: Option<&StringArray>,
    keys: &StringArray,
) -> Result<FixedSizeBinaryArray, ArrowError> {
    let mut bytes = ID_NAMESPACE.as_bytes().to_vec();
    put(tenant.as_bytes().as_slice(), &mut bytes);
    put(entity.as_bytes(), &mut bytes);
    if scopes.is_none() {
        put(scope.as_bytes(), &mut bytes);
    }
    let mut hashes = Sha1Batch::new(&bytes, keys.len());
    for (row, key) in keys.iter().enumerate() {
        bytes.clear();
        if let Some(scopes) = scopes {
            let row_scope = if scopes.is_valid(row) { scopes.value(row) } else { scope };
            put(row_scope.as_bytes(), &mut bytes);
        }
        put(key.unwrap_or_default().as_bytes(), &mut bytes);
        hashes.push(&bytes);
    }
    let mut ids: Vec<u8> = Vec::with_capacity(keys.len() * 16);
    for [head @ .., _, _, _, _] in hashes.finish() {
        ids.extend_from_slice(uuid::Builder::from_sha1_bytes(head).as_uuid().as_bytes());
    }
    FixedSizeBinaryArray::try_new(16, Buffer::from_vec(ids), None)
}

fn put(part: &[u8], out: &mut Vec<u8>) {
    out.extend_from_slice(&(part.len() as u32).to_be_bytes());
    out.extend_from_slice(part);
}

#[cfg(test)]
mod tests {
    use arrow_array::{Array as _, StringArray};
    use lakewright_proto::TenantId;
    use lakewright_storage::keyindex::record_id;
    use proptest::prelude::*;
    use proptest::{collection, option};

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn ids_equal_those_of_single_records(
            scope in "[a-z]{0,140}",
            rows in collection::vec((option::of("[a-z]{0,9}"), "[a-zé]{0,140}"), 0..40),
            has_scopes in any::<bool>(),
        ) {
            let tenant = TenantId::generate();
            let scopes: StringArray = rows.iter().map(|row| row.0.as_deref()).collect();
            let keys = StringArray::from_iter_values(rows.iter().map(|row| &row.1));
            let ids = super::of(tenant, "Order", &scope, has_scopes.then_some(&scopes), &keys)?;
            prop_assert_eq!(ids.len(), rows.len());
            for (row, (row_scope, key)) in rows.iter().enumerate() {
                let row_scope = row_scope.as_ref().filter(|_| has_scopes).unwrap_or(&scope);
                let expected = record_id(tenant, "Order", row_scope, key, &mut Vec::new());
                prop_assert_eq!(ids.value(row), expected.as_slice());
            }
        }
    }
}
