//! Names and texts for the sample records.

/// A company's name combines one of these words with one of the `SECTORS`.
pub(super) const BRANDS: &str = "Alder Basalt Bluefin Cedar Cobalt Copper Crescent Dune Ember \
    Fjord Garnet Granite Harbor Heron Indigo Juniper Kestrel Lantern Larch Linden Maple Meridian \
    Mistral Nimbus Onyx Orchard Osprey Pebble Prairie Quartz Rowan Saffron Sequoia Solstice Summit \
    Tamarack Tundra Umber Willow Zephyr";

/// The end of a company's name, and its industry in Partner Central.
pub(super) const SECTORS: [(&str, &str); 12] = [
    ("Bank", "Financial Services"),
    ("Insurance", "Financial Services"),
    ("Health", "Healthcare"),
    ("Labs", "Life Sciences"),
    ("Stores", "Retail"),
    ("Foods", "Consumer Goods"),
    ("Logistics", "Transportation and Logistics"),
    ("Motors", "Automotive"),
    ("Robotics", "Manufacturing"),
    ("Media", "Media and Entertainment"),
    ("Telecom", "Telecommunications"),
    ("Software", "Software and Internet"),
];

/// Cities and their country codes.
pub(super) const PLACES: [(&str, &str); 9] = [
    ("Seattle", "US"),
    ("Austin", "US"),
    ("Boston", "US"),
    ("Chicago", "US"),
    ("Toronto", "CA"),
    ("London", "GB"),
    ("Munich", "DE"),
    ("São Paulo", "BR"),
    ("Sydney", "AU"),
];

/// Marketing channels and their typical monthly spend in USD.
pub(super) const CHANNELS: [(&str, u32); 4] =
    [("Web", 28_000), ("Events", 45_000), ("Webinar", 12_000), ("Referral", 6_000)];

/// The seller's products and their use cases in Partner Central.
pub(super) const PRODUCTS: [(&str, &str); 3] = [
    ("Data Platform", "Migration / Database Migration"),
    ("Forecasting Suite", "AI Machine Learning and Analytics"),
    ("Compliance Monitor", "Security & Compliance"),
];

/// The index of the product, the title and the customer's problem.
pub(super) const PROJECTS: [(usize, &str, &str); 12] = [
    (0, "Warehouse migration", "Nightly reports on the old warehouse finish after offices open."),
    (0, "Data lake", "Each team keeps its own copy of the sales data, and the totals disagree."),
    (0, "Mainframe offload", "Analysts wait a week for extracts from the mainframe."),
    (0, "Data center exit", "The lease ends next year, and forty databases must be migrated."),
    (0, "Customer profiles", "Support cannot see orders, invoices and tickets in one place."),
    (1, "Demand forecasting", "Plans are made in spreadsheets and miss seasonal peaks."),
    (1, "Fraud detection", "Fraud is detected days after the payment has been settled."),
    (1, "Churn prediction", "Account managers learn of unhappy customers when they cancel."),
    (1, "Predictive maintenance", "Equipment fails without warning although sensors record wear."),
    (2, "Audit automation", "Collecting evidence for the annual audit takes three months."),
    (2, "Payment security", "Card payment data must be isolated before the next assessment."),
    (2, "Privacy requests", "Requests to erase personal data are handled by email."),
];

/// The stages in order, with the next step and the percentage of opportunities that advance.
pub(super) const STAGES: [(&str, &str, u32); 6] = [
    ("Prospect", "Schedule a discovery call.", 80),
    ("Qualified", "Agree on the scope of a proof of concept.", 78),
    ("Technical Validation", "Review the results of the proof of concept.", 78),
    ("Business Validation", "Present the business case to procurement.", 84),
    ("Committed", "Send the private offer.", 94),
    ("Launched", "Start onboarding.", 0),
];

pub(super) const LOSS_REASONS: [&str; 4] = [
    "Price",
    "Lost to Competitor - Other",
    "Delay / Cancellation of Project",
    "Technical Limitations",
];

/// The owners of opportunities.
pub(super) const OWNERS: [&str; 5] = [
    "amara@seller.example",
    "jonas@seller.example",
    "mei@seller.example",
    "priya@seller.example",
    "tomas@seller.example",
];
