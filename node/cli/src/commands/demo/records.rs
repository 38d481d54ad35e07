//! Simulates three years of a software company's sales, in the formats of the sources' APIs.
//! Like a first sync, it has only the current version of each record that an API returns.

use chrono::{Months, TimeDelta};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::{Value, json};

use super::billing::{Billing, Sale, month_of};
use super::streams::{
    ACCOUNTS, AGREEMENTS, DEALS, FEED_PRODUCTS, Files, LEADS, LISTINGS, OFFERS, OPPORTUNITIES,
    SOLUTIONS, SPEND, SUMMARIES, Time,
};
use super::vocabulary::{
    BRANDS, CHANNELS, LOSS_REASONS, OWNERS, PLACES, PRODUCTS, PROJECTS, SECTORS, STAGES,
};

const MONTHS: u32 = 36;

/// Returns the records up to `now`. The same instant always yields the same records.
pub(super) fn generate(now: Time) -> Files {
    let mut sales = Simulation {
        now,
        random: StdRng::seed_from_u64(1),
        files: Files::default(),
        billing: Billing::new(now),
    };
    sales.products();
    sales.marketing_spend();
    let companies = BRANDS.split(' ').flat_map(|brand| SECTORS.map(|sector| (brand, sector)));
    for (number, (brand, (sector, industry))) in (1..).zip(companies) {
        let deal = sales.deal(number, format!("{brand} {sector}"), industry);
        sales.leads(&deal);
        if number % 60 == 0 {
            sales.files.write(OPPORTUNITIES, &deal.invalid_opportunity());
        } else if let Some(won_at) = sales.opportunity(&deal) {
            sales.agreements(&deal, won_at);
        }
    }
    sales.files.0.extend(sales.billing.finish().0);
    sales.files
}

/// An attempt to sell to one company.
struct Deal {
    number: u32,
    company: String,
    industry: &'static str,
    place: (&'static str, &'static str),
    channel: &'static str,
    product: usize,
    title: &'static str,
    problem: &'static str,
    annual_value: u32,
    created: Time,
}

impl Deal {
    fn domain(&self) -> String {
        format!("{}.example", self.company.to_lowercase().replace(' ', "-"))
    }

    /// Returns a Salesforce ID, whose prefix identifies the type of object.
    fn crm_id(&self, prefix: &str) -> String {
        format!("{prefix}{:012}", self.number)
    }

    fn aws_account(&self) -> String {
        format!("11112222{:04}", self.number)
    }

    fn offer(&self) -> String {
        format!("offer-{:06}", self.number)
    }

    /// Returns the first version of the opportunity.
    fn opportunity(&self) -> Value {
        let account = json!({
            "CompanyName": self.company,
            "Industry": self.industry,
            "WebsiteUrl": self.domain(),
            "AwsAccountId": self.aws_account(),
            "Address": { "City": self.place.0, "CountryCode": self.place.1 },
        });
        let project = json!({
            "Title": self.title,
            "CustomerBusinessProblem": self.problem,
            "CustomerUseCase": PRODUCTS[self.product].1,
            "DeliveryModels": ["SaaS or PaaS"],
            "ExpectedCustomerSpend": [{
                "Amount": self.annual_value.to_string(),
                "CurrencyCode": "USD",
                "TargetCompany": "Self",
            }],
        });
        let email = format!("purchasing@{}", self.domain());
        let owner = OWNERS[self.number as usize % OWNERS.len()];
        let offer = format!(
            "arn:aws:aws-marketplace:us-east-1:123456789012:AWSMarketplace/Offer/{}",
            self.offer()
        );
        json!({
            "Catalog": "AWS",
            "Id": format!("O{}", 1_000_000 + self.number),
            "PartnerOpportunityIdentifier": self.crm_id("006"),
            "OpportunityType": "Net New Business",
            "CreatedDate": self.created,
            "LastModifiedDate": self.created,
            "Customer": { "Account": account, "Contacts": [{ "Email": email }] },
            "OpportunityTeam": [{ "BusinessTitle": "OpportunityOwner", "Email": owner }],
            "Project": project,
            "LifeCycle": {
                "Stage": STAGES[0].0,
                "NextSteps": STAGES[0].1,
                "ReviewStatus": "Submitted",
                "TargetCloseDate": (self.created + TimeDelta::days(180)).date_naive(),
            },
            "RelatedEntityIdentifiers": {
                "Solutions": [solution_id(self.product)],
                "AwsMarketplaceOffers": [offer],
            },
        })
    }

    fn private_offer(&self, released: Time) -> Value {
        let summary = json!({
            "ProductId": product_id(self.product),
            "State": "Released",
            "Targeting": ["BuyerAccounts"],
            "BuyerAccounts": [self.aws_account()],
            "ReleaseDate": released,
            "AvailabilityEndDate": released + TimeDelta::days(55),
        });
        let price = self.annual_value.to_string();
        let term =
            json!({ "Type": "FixedUpfrontPricingTerm", "Price": price, "CurrencyCode": "USD" });
        json!({
            "EntityId": self.offer(),
            "LastModifiedDate": released,
            "Summary": { "Name": self.title, "OfferSummary": summary },
            "DetailsDocument": { "Terms": [term] },
        })
    }

    /// Returns an opportunity that the pack flags or rejects.
    fn invalid_opportunity(&self) -> Value {
        let mut record = self.opportunity();
        match self.number % 7 {
            1 => record["Customer"]["Contacts"][0]["Email"] = json!(self.domain()),
            3..=5 => record["Customer"]["Account"]["CompanyName"] = Value::Null,
            _ => record["LifeCycle"]["TargetCloseDate"] = json!("next quarter"),
        }
        record
    }
}

fn solution_id(product: usize) -> String {
    format!("S-{}", 1001 + product)
}

fn product_id(product: usize) -> String {
    format!("prod-{}", 1001 + product)
}

struct Simulation {
    now: Time,
    random: StdRng,
    files: Files,
    billing: Billing,
}

impl Simulation {
    fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        options[self.random.random_range(0..options.len())]
    }

    fn happens(&mut self, percent: u32) -> bool {
        self.random.random_ratio(percent, 100)
    }

    fn days(&mut self, min: i64, max: i64) -> TimeDelta {
        TimeDelta::seconds(self.random.random_range(min * 86_400..max * 86_400))
    }

    fn products(&mut self) {
        let created = self.now - Months::new(MONTHS);
        for (product, (name, _)) in PRODUCTS.iter().enumerate() {
            let solution = json!({
                "Catalog": "AWS",
                "Id": solution_id(product),
                "Name": name,
                "Status": "Active",
                "Category": "Software Product",
                "CreatedDate": created,
            });
            self.files.write(SOLUTIONS, &solution);
            let listing = json!({
                "EntityId": product_id(product),
                "LastModifiedDate": created,
                "Summary": { "Name": name, "EntityType": "SaaSProduct", "Visibility": "Public" },
            });
            self.files.write(LISTINGS, &listing);
            let id = product_id(product);
            let in_feed = json!({ "product_id": id, "title": name, "valid_from": created });
            self.files.write(FEED_PRODUCTS, &in_feed);
        }
    }

    fn marketing_spend(&mut self) {
        for age in 0..MONTHS {
            let day = (self.now - Months::new(age)).format("%Y-%m-01").to_string();
            for (channel, typical) in CHANNELS {
                let percent: u32 = self.random.random_range(90..130);
                let amount = typical / 100 * (percent - age);
                let spend = json!({ "day": day, "channel": channel, "amount": amount });
                self.files.write(SPEND, &spend);
            }
        }
    }

    fn deal(&mut self, number: u32, company: String, industry: &'static str) -> Deal {
        let (product, title, problem) = self.pick(&PROJECTS);
        // The business grows, so recent deals are more frequent.
        let months = if self.happens(75) { MONTHS } else { MONTHS / 3 };
        let tier: u32 = self.pick(&[1, 1, 1, 2, 2, 4]);
        let seats: u32 = self.random.random_range(30..90);
        let age = self.days(0, i64::from(months) * 30);
        Deal {
            number,
            company,
            industry,
            place: self.pick(&PLACES),
            channel: self.pick(&CHANNELS).0,
            product,
            title,
            problem,
            annual_value: tier * seats * 600,
            created: self.now - age,
        }
    }

    /// Writes the account, the lead that became the deal, and leads that did not.
    fn leads(&mut self, deal: &Deal) {
        let account = json!({
            "Id": deal.crm_id("001"),
            "Name": deal.company,
            "Website": deal.domain(),
            "Industry": deal.industry,
            "NumberOfEmployees": deal.annual_value / 40,
            "BillingCity": deal.place.0,
            "BillingCountry": deal.place.1,
            "CreatedDate": deal.created,
            "SystemModstamp": deal.created,
        });
        self.files.write(ACCOUNTS, &account);
        let count = self.pick(&[1, 2, 3]);
        for (nth, team) in ["purchasing", "engineering", "finance"].iter().take(count).enumerate() {
            let is_converted = nth == 0;
            let (status, channel) = match is_converted {
                true => ("Converted", deal.channel),
                false => (self.pick(&["New", "Working", "Unqualified"]), self.pick(&CHANNELS).0),
            };
            let created = deal.created - self.days(1, 14);
            let lead = json!({
                "Id": format!("00Q{nth}{:011}", deal.number),
                "Company": deal.company,
                "Email": format!("{team}@{}", deal.domain()),
                "Status": status,
                "LeadSource": channel,
                "IsConverted": is_converted,
                "ConvertedAccountId": is_converted.then(|| deal.crm_id("001")),
                "CreatedDate": created,
                "SystemModstamp": deal.created,
            });
            self.files.write(LEADS, &lead);
        }
    }

    /// Writes the opportunity, its offer and the CRM's deal. Returns when it was won, if it was.
    fn opportunity(&mut self, deal: &Deal) -> Option<Time> {
        let mut record = deal.opportunity();
        let summary = json!({
            "Catalog": "AWS",
            "RelatedOpportunityId": record["Id"],
            "Origin": if deal.number % 17 < 6 { "AWS Referral" } else { "Partner Referral" },
            "InvolvementType": if deal.number % 17 < 13 { "Co-Sell" } else { "For Visibility Only" },
        });
        self.files.write(SUMMARIES, &summary);
        let mut stage = 0;
        let mut changed = deal.created;
        let mut is_won = false;
        let mut is_lost = false;
        while !is_won && !is_lost {
            let next = changed + self.days(10, 55);
            if next > self.now {
                break;
            }
            changed = next;
            let cycle = &mut record["LifeCycle"];
            is_lost = !self.happens(STAGES[stage].2);
            if is_lost {
                cycle["Stage"] = json!("Closed Lost");
                cycle["ClosedLostReason"] = json!(self.pick(&LOSS_REASONS));
                cycle["NextSteps"] = Value::Null;
            } else {
                stage += 1;
                is_won = stage + 1 == STAGES.len();
                cycle["Stage"] = json!(STAGES[stage].0);
                cycle["NextSteps"] = json!(STAGES[stage].1);
            }
            cycle["ReviewStatus"] = json!(if stage == 0 { "Rejected" } else { "Approved" });
            if is_won || is_lost {
                cycle["TargetCloseDate"] = json!(changed.date_naive());
            }
            record["LastModifiedDate"] = json!(changed);
            if !is_lost && stage + 2 == STAGES.len() {
                self.files.write(OFFERS, &deal.private_offer(changed));
            }
        }
        self.files.write(OPPORTUNITIES, &record);
        let in_crm = json!({
            "Id": deal.crm_id("006"),
            "AccountId": deal.crm_id("001"),
            "Name": format!("{}: {}", deal.company, deal.title),
            "Amount": deal.annual_value,
            "CurrencyIsoCode": "USD",
            "StageName": record["LifeCycle"]["Stage"],
            "CloseDate": record["LifeCycle"]["TargetCloseDate"],
            "IsClosed": is_won || is_lost,
            "IsWon": is_won,
            "LeadSource": deal.channel,
            "CreatedDate": deal.created,
            "SystemModstamp": changed,
        });
        self.files.write(DEALS, &in_crm);
        is_won.then_some(changed)
    }

    /// Writes a customer's agreements. After each term it grows, shrinks, stays, pauses or leaves.
    fn agreements(&mut self, deal: &Deal, mut start: Time) {
        let id = |term: u32| format!("agmt-{:06}{term:02}", deal.number);
        let months: u32 = self.pick(&[6, 6, 12]);
        let mut monthly = deal.annual_value / 12;
        let mut term = 1;
        let mut first = 1;
        self.billing.account(&deal.aws_account(), &deal.company, deal.place.1, start);
        while start <= self.now {
            let end = start + Months::new(months);
            // So few customers renew in one recent month that MRR falls.
            let is_bad_month = month_of(end) == month_of(self.now) - Months::new(1);
            let renews = self.happens(if is_bad_month { 10 } else { 88 });
            let at_end = match renews {
                true => json!({ "type": "RENEW" }),
                false => json!({ "type": "EXPIRE", "reasonCode": "ACCEPTOR_RENEW_OPTED_OUT" }),
            };
            let (status, updated) = match (end > self.now, renews) {
                (true, _) => ("ACTIVE", start),
                (false, true) => ("RENEWED", end),
                (false, false) => ("EXPIRED", end),
            };
            let value = (monthly * months).to_string();
            let agreement = json!({
                "agreementId": id(term),
                "initialAgreementId": id(first),
                "status": status,
                "acceptor": { "accountId": deal.aws_account() },
                "acceptanceTime": start,
                "startTime": start,
                "endTime": end,
                "endTimeBehavior": at_end,
                "lastUpdateTime": updated,
                "estimatedCharges": { "agreementValue": value, "currencyCode": "USD" },
                "proposalSummary": {
                    "offerId": deal.offer(),
                    "resources": [{ "id": product_id(deal.product), "type": "SaaSProduct" }],
                },
                "termSummary": { "agreedEnd": end },
            });
            let sale = Sale {
                number: deal.number,
                agreement: id(term),
                previous: (term > first).then(|| id(term - 1)),
                buyer: deal.aws_account(),
                product: product_id(deal.product),
                offer: deal.offer(),
                start,
                end,
                cents: i64::from(monthly * months) * 100,
                is_resold: deal.number.is_multiple_of(11),
            };
            self.billing.sell(&sale, status);
            // The API does not list the agreements that a channel partner sold.
            if !sale.is_resold {
                self.files.write(AGREEMENTS, &agreement);
            }
            term += 1;
            if renews {
                let percent: u32 = self.pick(&[70, 85, 100, 100, 115, 125, 140, 160]);
                start = end;
                monthly = monthly * percent / 100;
            } else if self.happens(35) {
                start = end + self.days(62, 150);
                first = term;
            } else {
                break;
            }
        }
    }
}
