//! The people at AWS who work on an opportunity.

use serde::Deserialize;

use super::Deal;

pub(super) const COLUMN: &str = "aws_team";

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Member {
    business_title: Option<String>,
    first_name: Option<String>,
    last_name: Option<String>,
    pub email: Option<String>,
}

impl Member {
    pub fn name(&self) -> String {
        let parts = [&self.first_name, &self.last_name].into_iter().flatten();
        Vec::from_iter(parts.map(String::as_str)).join(" ")
    }

    pub fn role(&self) -> &str {
        match self.business_title.as_deref().unwrap_or_default() {
            "AWSSalesRep" => "Sales representative",
            "AWSAccountOwner" => "Account owner",
            "PDM" => "Partner development manager",
            "WWPSPDM" => "Public sector partner development manager",
            "PSM" => "Partner sales manager",
            "ISVSM" => "ISV success manager",
            other => other,
        }
    }
}

pub(super) struct Team {
    pub members: Vec<Member>,
    /// Shown in place of an empty list.
    pub absence: &'static str,
}

impl Team {
    pub fn of(deal: Deal<'_>) -> Self {
        let parsed = deal.get(COLUMN).map(serde_json::from_str::<Vec<Member>>).transpose();
        let absence = if deal.result.schema.index_of(COLUMN).is_err() {
            "The team appears once an administrator updates the pack aws-partner."
        } else if deal.result.passport.is_masked(COLUMN) {
            "The team is personal data, which is hidden from you."
        } else if parsed.is_err() {
            "The team in the source record is not a list of people."
        } else {
            "AWS has named nobody for this opportunity."
        };
        Self { members: parsed.ok().flatten().unwrap_or_default(), absence }
    }
}
