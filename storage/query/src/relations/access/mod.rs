//! What restricted users can read. An unrestricted scope has no [`Rights`] and skips all of it.
//!
//! - A user's **rights** are the tenant's rules, with the user and the groups to which they apply.
//! - The **address** of a relation is the schema and name under which it is granted.
//! - A **derivation** lists the tables that a mart or SQL table reads, and the origins of its
//!   columns.
//! - A **duty** is an action such as a trace or a closing. It needs its own privilege and `SELECT`.
//!
//! [`masks`] decides about stored columns, and [`recorded`] about those of derived tables.

pub(crate) mod derivation;
mod inquiry;
pub(crate) mod masks;
pub(crate) mod privileges;
mod recorded;
mod seeds;
pub(crate) mod table_masks;

use std::collections::BTreeSet;
use std::sync::Arc;

use datafusion::catalog::TableProvider;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::TenantRules;
use lakewright_catalog::records::{
    AccessRules, Grantee, PolicyBinding, Privilege, RowPolicy, RowSecurity, Securable,
};
use lakewright_metrics::{Model, SCHEMA as METRICS, TableModelName};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, UserId, invalid};

use crate::relations::marts::days;
use crate::relations::resources::{RESTRICTED, Resources};
use crate::relations::scope::Scope;
use crate::relations::views;

pub use derivation::Derivation;
pub(crate) use inquiry::Holder;
pub(crate) use recorded::InputColumn;

/// The `system` tables that need no grant, because clients depend on them.
const OPEN: [&str; 7] = [
    "indexes",
    "mart_builds",
    "metric_dimensions",
    "metrics",
    "passport",
    "running_queries",
    "tenants",
];
/// The `system` tables that can be granted. The others can quote records, and count as raw data.
const GRANTABLE: [&str; 8] = [
    "access_days",
    "audit_days",
    "data_quality_results",
    "nodes",
    "rates",
    "runs",
    "storage",
    "tables",
];

pub(crate) type Privileges = BTreeSet<Privilege>;
/// The schema and name under which a relation is granted.
pub(crate) type Address = (String, String);

pub(crate) fn is_open(schema: &str, name: &str) -> bool {
    // Roles alone decide about the restricted tables.
    schema == "system" && (OPEN.contains(&name) || RESTRICTED.contains(&name))
}

pub(crate) fn is_raw(schema: &str, name: &str) -> bool {
    schema == "bronze" || schema == "system" && !is_open(schema, name) && !GRANTABLE.contains(&name)
}

/// Returns the relation whose grants apply. The model of a table has none of its own.
pub(crate) fn granted_as<'a>(schema: &'a str, name: &'a str) -> (&'a str, &'a str) {
    let table = TableModelName::parse(name).filter(|_| schema == METRICS);
    table.map_or((schema, name), |of| (of.schema, of.table))
}

pub(crate) fn denied(what: &str, why: &str) -> Error {
    Error::new(ErrorCode::PermissionDenied, format!("permission denied for {what}: {why}"))
}

/// The rules that apply to one restricted user.
#[derive(Debug, PartialEq, Eq)]
pub struct Rights {
    pub(crate) rules: Arc<AccessRules>,
    pub(crate) grantees: BTreeSet<Grantee>,
}

impl Rights {
    pub(crate) fn of(rules: Arc<AccessRules>, reader: &Grantee) -> Self {
        Self { grantees: rules.memberships(reader), rules }
    }

    pub(crate) fn on(&self, object: &Securable) -> Privileges {
        let grants = self.grantees.iter().filter_map(|to| self.rules.grant(to, object));
        grants.flat_map(|grant| grant.privileges.iter().copied()).collect()
    }

    pub(crate) fn on_table(&self, schema: &str, name: &str) -> Privileges {
        // dbt's working copies of a model do not have its policies.
        if name.contains("__dbt_") {
            return Privileges::new();
        }
        let mut privileges = self.on(&Securable::Table(schema.to_owned(), name.to_owned()));
        // `TOTALS` becomes a limit on `SELECT`, unless that was granted too.
        if privileges.contains(&Privilege::Totals) && !privileges.insert(Privilege::Select) {
            privileges.remove(&Privilege::Totals);
        }
        privileges
    }

    /// Returns whether the user has a privilege on any object.
    pub fn holds_any(&self, privilege: Privilege) -> bool {
        let mut grants = self.rules.grants.iter();
        grants
            .any(|grant| grant.privileges.contains(&privilege) && self.grantees.contains(&grant.to))
    }

    /// Returns whether the user can load into a table. A load's messages can quote any of its rows.
    pub fn loads(&self, layer: Layer, name: &str) -> bool {
        privileges::lacking(&self.on_table(layer.as_str(), name), Privilege::Load).is_empty()
    }

    /// Returns whether the user can read raw data.
    pub fn reads_raw(&self) -> bool {
        self.on(&Securable::Database).contains(&Privilege::Raw)
    }

    /// Returns whether the user can read the files of a layer, to which no mask or policy applies.
    pub fn reads_files(&self, layer: Layer) -> bool {
        self.on(&Securable::Schema(layer.to_string())).contains(&Privilege::Files)
    }

    /// Returns the user's groups.
    pub fn groups(&self) -> impl Iterator<Item = &str> {
        self.grantees.iter().filter_map(|grantee| match grantee {
            Grantee::Group(name) => Some(name.as_str()),
            _ => None,
        })
    }

    pub(crate) fn security(&self, schema: &str, name: &str) -> Option<&RowSecurity> {
        self.rules
            .row_security
            .get(&format!("{schema}.{name}"))
            .filter(|security| security.is_enabled)
    }

    /// Returns the policies that limit the user's rows of a table, or `None` if they read all.
    pub(crate) fn policies(&self, schema: &str, name: &str) -> Option<Vec<(String, RowPolicy)>> {
        let mut policies = Vec::from_iter(self.security(schema, name)?.policies.clone());
        policies.retain(|(_, policy)| !policy.to.is_disjoint(&self.grantees));
        let is_true = |policy: &RowPolicy| {
            policy.condition.eq_ignore_ascii_case("true")
                && !matches!(policy.binding, Some(PolicyBinding::Failed(_)))
        };
        let reads_all =
            policies.iter().all(|(_, policy)| !policy.is_restrictive || is_true(policy))
                && policies.iter().any(|(_, policy)| !policy.is_restrictive && is_true(policy))
                || self.on_table(schema, name).contains(&Privilege::BypassRls);
        (!reads_all).then_some(policies)
    }
}

/// A session's restrictions.
#[derive(Clone, Default)]
pub(crate) struct Access {
    /// `None` if the session is unrestricted.
    pub(crate) rights: Option<Arc<Rights>>,
    /// The user's privileges on the enclosing views, which extend to the tables that those read.
    pub(crate) inherited: Privileges,
    /// The dimensions of the enclosing model that read as null.
    pub(crate) withheld: Vec<String>,
    /// Set while a search matches its hits with rows.
    pub(crate) sees_keys: bool,
    /// While a policy is evaluated, the rows that it filters and the rights of their reader.
    pub(crate) subject: Option<(Arc<dyn TableProvider>, Arc<Rights>)>,
    /// The rules that replace the stored ones while a transaction's changes are checked.
    pub(crate) unsaved: Option<Arc<AccessRules>>,
}

impl Access {
    pub(crate) fn new(rights: Option<Arc<Rights>>) -> Self {
        Self { rights, ..Self::default() }
    }

    /// Fails unless a grant covers a relation.
    pub(crate) fn require(&self, schema: &str, name: &str) -> Result<(), Error> {
        let Some(rights) = &self.rights else { return Ok(()) };
        let (schema, name) = granted_as(schema, name);
        let missing = match is_raw(schema, name) {
            true if rights.reads_raw() => return Ok(()),
            true => "RAW".to_owned(),
            _ if is_open(schema, name) || self.inherited.contains(&Privilege::Select) => {
                return Ok(());
            }
            _ if !rights.on_table(schema, name).contains(&Privilege::Select) => "SELECT".to_owned(),
            _ if rights.on(&Securable::Schema(schema.to_owned())).contains(&Privilege::Usage) => {
                return Ok(());
            }
            _ => format!("USAGE on schema {schema}"),
        };
        Err(denied(
            &format!("table {schema}.{name}"),
            &format!("it requires {missing}, which an administrator can grant"),
        ))
    }

    /// Enters the definition of a view or metric model.
    pub(crate) fn enter(&mut self, schema: &str, name: &str) -> Result<(), Error> {
        let Some(rights) = &self.rights else { return Ok(()) };
        self.require(schema, name)?;
        if rights.policies(schema, name).is_some() {
            return Err(denied(
                &format!("view {schema}.{name}"),
                "it has replaced a table with row policies",
            ));
        }
        self.inherited.extend(rights.on_table(schema, name));
        Ok(())
    }

    /// Enters a metric model. Its key stays readable within the model, because metrics count by it.
    pub(crate) fn enter_model(&mut self, model: &Model) -> Result<(), Error> {
        let privileges =
            self.rights.as_ref().map(|rights| rights.on_table(METRICS, model.defined_name()));
        self.withheld.clear();
        if TableModelName::parse(&model.name).is_some() {
            return self.require(METRICS, &model.name);
        }
        if privileges.is_some_and(|privileges| privileges.contains(&Privilege::Totals)) {
            self.withheld.extend(
                model.key.iter().filter(|column| model.time.as_ref() != Some(*column)).cloned(),
            );
        }
        self.enter(METRICS, model.defined_name())
    }

    /// Returns whether a policy asks about an unknown group. Neither the answer nor its negation
    /// may then admit a row, and an error would depend on hidden rows.
    pub(crate) fn is_undecidable(&self, role: Option<&str>) -> bool {
        let asked = self.subject.as_ref().zip(role);
        asked.is_some_and(|((_, rights), role)| !privileges::is_role(&rights.rules, role))
    }
}

impl Scope {
    pub(crate) fn unrestricted(&self) -> Self {
        Self { access: Access::default(), ..self.clone() }
    }

    /// Returns the address of a stored table. Its history and earlier days share it.
    pub(crate) fn address(&self, layer: Layer, name: &str) -> Result<Address, Error> {
        let name = match layer {
            Layer::Silver
                if self.find(layer, name)?.is_none_or(|table| table.changes.is_none()) =>
            {
                views::base(name)
            }
            _ => days::base(layer, name),
        };
        let views = self.saved_views()?;
        let view = views.all.get(name).filter(|_| layer == Layer::Gold);
        let (schema, name) = view.map_or((layer.as_str(), name), |view| view.address(name));
        Ok((schema.to_owned(), name.to_owned()))
    }

    /// Fails if a table has row security, because its copies find the policies by its name.
    pub(crate) fn require_renamable(&self, (schema, name): (&str, &str)) -> Result<(), Error> {
        let rules = self.catalog.view().get::<TenantRules>(&self.tenant)?.unwrap_or_default();
        let table = format!("{schema}.{name}");
        match rules.row_security.get(&table).is_some_and(|security| security.is_enabled) {
            true => Err(invalid(format!("{table} cannot be renamed while it has row security"))),
            false => Ok(()),
        }
    }

    /// Returns whether a grant covers a table or view.
    pub(crate) fn is_granted(&self, layer: Layer, name: &str) -> bool {
        self.access.rights.is_none()
            || self.address(layer, name).and_then(|address| self.require_granted(&address)).is_ok()
    }

    /// Fails unless a grant covers a metric model.
    pub(crate) fn require_model(&self, name: &str) -> Result<(), Error> {
        self.access.require(METRICS, name)
    }

    /// Returns the tenant's access rules as they are stored.
    pub(crate) fn stored_rules(&self) -> Result<AccessRules, Error> {
        if let Some(unsaved) = &self.access.unsaved {
            return Ok(AccessRules::clone(unsaved));
        }
        Ok(self.catalog.view().get::<TenantRules>(&self.tenant)?.unwrap_or_default())
    }
}

impl Resources {
    pub(crate) fn access_rules(
        &self,
        tenant: TenantId,
    ) -> lakewright_storage::Result<Arc<AccessRules>> {
        let read = || self.catalog().view().get::<TenantRules>(&tenant).map(|r| r.map(Arc::new));
        // A session can read a version before it is published, which clears the cache.
        let version = self.catalog().view().version()?;
        Ok(self.rules.get(self.catalog().store(), (tenant, version), read)?.unwrap_or_default())
    }

    /// Returns a user's rights under the current rules.
    pub(crate) fn renewed(
        &self,
        tenant: TenantId,
        rights: Arc<Rights>,
    ) -> Result<Arc<Rights>, Error> {
        let rules = self.access_rules(tenant)?;
        let user = rights.grantees.iter().find(|grantee| matches!(grantee, Grantee::User(_)));
        Ok(match user.filter(|_| rules.revision > rights.rules.revision) {
            Some(user) => Arc::new(Rights::of(rules, user)),
            None => rights,
        })
    }

    /// Returns what the tenant's current rules allow a restricted user.
    pub(crate) fn rights(&self, tenant: TenantId, user: UserId) -> Result<Arc<Rights>, Error> {
        let rules = self.access_rules(tenant)?;
        Ok(Arc::new(Rights::of(rules, &Grantee::User(user))))
    }
}
