# Entities, field mappings and validation rules for AWS Partner Central and AWS Marketplace.
pack: aws-partner

# The marts include usage, resold agreements and CRM accounts if those packs are pinned.
reads: [aws-usage, aws-feeds, crm]

# Change these with `lakewright pack set aws-partner NAME=VALUE`.
settings:
  # A renewal that starts at most this many days late leaves no gap in MRR.
  grace_days: 30
  # Whether revenue is earned by actual days instead of in months of 30 days.
  daily_revenue: false
  # What was paid for the time after an early end becomes revenue after this many days without a refund.
  refund_days: 90
  # A table or materialized view with further contracts of other channels.
  direct_contract: direct_contract
  # One with their invoices.
  direct_invoice: direct_invoice
  # One with their payments.
  direct_payment: direct_payment
  # The currencies that an amount such as $500 can take from its contract or invoice.
  dollar_currencies: [USD, AUD, CAD, HKD, NZD, SGD, TWD]
  # Domains, AWS accounts, DUNS numbers and tax numbers that never link customers.
  ignored_identifiers: [
    amazon.com, aws.amazon.com, aws.com, example.com, facebook.com, github.com, gmail.com, google.com, hotmail.com, icloud.com,
    instagram.com, linkedin.com, na.com, none.com, outlook.com, sites.google.com, tbd.com, test.com, twitter.com, unknown.com,
    x.com, yahoo.com, "123456789", "999999999",
  ]
  # Neither does an identifier that is given for more company names than this.
  max_names_per_identifier: 10
  # Mail domains that link accounts whatever their company names.
  company_mail_domains: [""]
  # IDs or titles of professional services, for products whose type the API does not report.
  service_products: [""]
  # Assumptions or subjects that revenue_assumptions omits.
  accepted_assumptions: [""]
  # Whether stage_visits and stage_conversion include the stages that an opportunity skipped.
  implied_stages: true

# USD per unit of each currency, by start date. Override per tenant with `lakewright pack load DIR --rates FILE --pin`.
rates:
  USD:
    - {from: "2000-01-01", rate: "1"}

entities:
  - name: PartnerCentralOpportunity
    table: partner_central_opportunity
    # A data subscription supplies its own keys, and versions that never replace the API's.
    streams: [opportunity, data_subscriptions_opportunity_pipeline]
    key: {path: $.Id, scope: $.Catalog}
    version: {path: $.LastModifiedDate, type: timestamp}
    versions: all
    partition: $.CreatedDate
    # As in the API, a referral is no opportunity until the partner accepts it.
    operation: {path: "$._operation | $.opportunity_partner_acceptance_status", delete: [delete, D, Pending, Rejected, Expired], absent: [absent]}
    fields:
      - {name: id, type: uuid, from: $id, description: "UUIDv5 of the tenant, entity, catalog and opportunity ID; stable across replays"}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: pc_opportunity_id, type: string, from: "$.Id | $.opportunity_id", description: "opportunity ID (O followed by digits), unique within a catalog"}
      - name: lifecycle_stage
        type: enum
        from: "$.LifeCycle.Stage | $.opportunity_stage_name"
        map: {Prospect: prospect, Qualified: qualified, Technical Validation: technical_validation, Business Validation: business_validation, Committed: committed, Launched: launched, Closed Lost: closed_lost}
        flag_unknown: true
        description: "lifecycle stage; unknown values are kept and flagged"
      - {name: customer_company_name, type: string, from: "$.Customer.Account.CompanyName | $.customer_company_name", pii: true}
      - name: expected_revenue_usd
        type: decimal(38,2)
        first_of:
          - {field: total_contract_value, currency: total_contract_value_currency}
          - {field: software_value_amount, currency: software_value_currency}
          - {field: aws_monthly_revenue, currency: aws_monthly_revenue_currency, times: contract_months, times_default: 12}
        rates_at: close_date
        description: "the partner's total contract value, else its software revenue, else the AWS monthly estimate times the contract length (default 12 months)"
      - {name: close_date, type: date, from: "$.LifeCycle.TargetCloseDate | $.opportunity_target_close_date", description: "target close date, without a time zone"}
      - {name: partner_solution_id, type: string, from: "$.RelatedEntityIdentifiers.Solutions[0] | $.RelatedEntityIdentifiers.AwsMarketplaceSolutions[0]", description: "Partner Central ID of the first solution or, if absent, its AWS Marketplace ARN"}
      - {name: engagement_status, type: enum, lookup: invitation.status, description: "status of the latest invitation to an associated engagement; null if there is none"}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: catalog, type: string, from: "$._lakewright.catalog | $.Catalog"}
      - {name: arn, type: string, from: $.Arn}
      - {name: partner_opportunity_identifier, type: string, from: "$.PartnerOpportunityIdentifier | $.partner_crm_unique_id", description: "the id in the partner's CRM"}
      - name: opportunity_type
        type: enum
        from: $.OpportunityType
        map: {Net New Business: Net New Business, Flat Renewal: Flat Renewal, Expansion: Expansion}
        flag_unknown: true
      - name: outcome
        type: enum
        from: "$.LifeCycle.Stage | $.opportunity_stage_name"
        map: {Launched: won, Closed Lost: lost}
        only_mapped: true
      - name: is_closed
        type: bool
        from: "$.LifeCycle.Stage | $.opportunity_stage_name"
        map: {Launched: "true", Closed Lost: "true"}
        only_mapped: true
        otherwise: "false"
      - name: review_status
        type: enum
        from: "$.LifeCycle.ReviewStatus | $.opportunity_status"
        map: {Pending Submission: Pending Submission, Submitted: Submitted, In review: In review, In Review: In review, Approved: Approved, Rejected: Rejected, Action Required: Action Required}
        flag_unknown: true
      - {name: closed_lost_reason, type: enum, from: $.LifeCycle.ClosedLostReason}
      - {name: review_comments, type: string, from: $.LifeCycle.ReviewComments}
      - {name: review_status_reason, type: string, from: $.LifeCycle.ReviewStatusReason}
      - {name: next_steps, type: string, from: "$.LifeCycle.NextSteps | $.next_step"}
      - {name: next_steps_history, type: jsonb, from: $.LifeCycle.NextStepsHistory, description: "array of objects with Time and Value"}
      - {name: partner_solution_ids, type: list<string>, from: "$.RelatedEntityIdentifiers.Solutions[*]"}
      - {name: aws_products, type: list<string>, from: "$.RelatedEntityIdentifiers.AwsProducts[*]"}
      - {name: aws_marketplace_solutions, type: list<string>, from: "$.RelatedEntityIdentifiers.AwsMarketplaceSolutions[*]", description: "solution ARNs; may be set even if partner_solution_ids is empty"}
      - {name: aws_marketplace_products, type: list<string>, from: "$.RelatedEntityIdentifiers.AwsMarketplaceProducts[*]"}
      - {name: aws_marketplace_offers, type: list<string>, from: "$.RelatedEntityIdentifiers.AwsMarketplaceOffers[*]"}
      - {name: aws_marketplace_offer_sets, type: list<string>, from: "$.RelatedEntityIdentifiers.AwsMarketplaceOfferSets[*]"}
      - {name: total_contract_value, type: 'decimal(38,2)', from: "$.Project.ExpectedCustomerSpend[TargetCompany=Self].Amount", on_error: null_and_flag}
      - {name: aws_monthly_revenue, type: 'decimal(38,2)', from: "$.Project.ExpectedCustomerSpend[TargetCompany=AWS].Amount | $.estimated_pipeline_revenue_mrr", on_error: null_and_flag}
      - {name: total_contract_value_currency, type: enum, from: "$.Project.ExpectedCustomerSpend[TargetCompany=Self].CurrencyCode"}
      - {name: aws_monthly_revenue_currency, type: enum, from: "$.Project.ExpectedCustomerSpend[TargetCompany=AWS].CurrencyCode | $.currency"}
      - {name: expected_spend_amount, type: 'decimal(38,2)', from: "$.Project.ExpectedCustomerSpend[0].Amount", on_error: null_and_flag, description: "unconverted amount of the first expected spend entry, regardless of its target company"}
      - {name: currency, type: enum, from: "$.Project.ExpectedCustomerSpend[0].CurrencyCode", description: "currency of the first expected spend entry"}
      - {name: contract_months, type: int64, from: $.Project.ExpectedContractDuration.Value, on_error: null_and_flag}
      - {name: software_value_amount, type: 'decimal(38,2)', from: $.SoftwareRevenue.Value.Amount, on_error: null_and_flag}
      - {name: software_value_currency, type: string, from: $.SoftwareRevenue.Value.CurrencyCode}
      - {name: software_delivery_model, type: enum, from: $.SoftwareRevenue.DeliveryModel}
      - {name: software_effective_date, type: date, from: $.SoftwareRevenue.EffectiveDate, on_error: null_and_flag}
      - {name: software_expiration_date, type: date, from: $.SoftwareRevenue.ExpirationDate, on_error: null_and_flag}
      - {name: project_title, type: string, from: "$.Project.Title | $.partner_project_title"}
      - {name: customer_business_problem, type: string, from: $.Project.CustomerBusinessProblem}
      - {name: customer_use_case, type: string, from: $.Project.CustomerUseCase}
      - {name: delivery_models, type: list<string>, from: "$.Project.DeliveryModels[*]"}
      - {name: sales_activities, type: list<string>, from: "$.Project.SalesActivities[*]"}
      - {name: competitor_name, type: string, from: $.Project.CompetitorName}
      - {name: other_competitor_names, type: string, from: $.Project.OtherCompetitorNames}
      - {name: other_solution_description, type: string, from: $.Project.OtherSolutionDescription}
      - {name: related_opportunity_id, type: string, from: $.Project.RelatedOpportunityIdentifier}
      - {name: aws_partition, type: string, from: $.Project.AwsPartition}
      - {name: apn_programs, type: list<string>, from: "$.Project.ApnPrograms[*]"}
      - {name: additional_comments, type: string, from: $.Project.AdditionalComments}
      - {name: industry, type: enum, from: "$.Customer.Account.Industry | $.opportunity_industry"}
      - {name: other_industry, type: string, from: $.Customer.Account.OtherIndustry}
      - {name: website_url, type: string, from: $.Customer.Account.WebsiteUrl}
      - {name: customer_aws_account_id, type: string, from: "$.Customer.Account.AwsAccountId | $.aws_account_id"}
      - {name: duns, type: string, from: $.Customer.Account.Duns}
      - {name: street_address, type: string, from: $.Customer.Account.Address.StreetAddress, pii: true}
      - {name: city, type: string, from: $.Customer.Account.Address.City}
      - {name: state_or_region, type: string, from: "$.Customer.Account.Address.StateOrRegion | $.state_province"}
      - {name: postal_code, type: string, from: "$.Customer.Account.Address.PostalCode | $.postal_code"}
      - {name: country_code, type: string, from: $.Customer.Account.Address.CountryCode}
      - {name: primary_needs_from_aws, type: list<string>, from: "$.PrimaryNeedsFromAws[*]"}
      - {name: marketing_source, type: enum, from: $.Marketing.Source}
      - {name: campaign_name, type: string, from: $.Marketing.CampaignName}
      - {name: marketing_channels, type: list<string>, from: "$.Marketing.Channels[*]"}
      - {name: marketing_use_cases, type: list<string>, from: "$.Marketing.UseCases[*]"}
      - name: aws_funding_used
        type: bool
        from: $.Marketing.AwsFundingUsed
        map: {"Yes": "true", "No": "false", "true": "true", "false": "false"}
        on_error: null_and_flag
      - name: national_security
        type: bool
        from: $.NationalSecurity
        map: {"Yes": "true", "No": "false", "true": "true", "false": "false"}
        on_error: null_and_flag
        description: "Yes and No from the API, true and false from exports"
      - {name: created_at, type: timestamp, from: "$.CreatedDate | $.ace_submitted_date | $.partner_accepted_time"}
      - {name: last_modified_at, type: timestamp, from: "$.LastModifiedDate | $.row_modified_date"}
      - {name: engagement_id, type: string, lookup: invitation.engagement_id}
      - {name: invitation_id, type: string, lookup: invitation.invitation_id}
      - {name: aws_stage, type: enum, from: $.aws_opportunity_stage_name, lookup: aws.aws_stage, description: "stage assigned by AWS"}
      - {name: aws_closed_lost_reason, type: enum, lookup: aws.aws_closed_lost_reason}
      - {name: aws_next_steps, type: string, lookup: aws.aws_next_steps}
      - {name: aws_involvement_type, type: enum, lookup: aws.involvement_type}
      - {name: aws_origin, type: enum, from: $.ownership, lookup: aws.origin}
      - {name: aws_visibility, type: enum, lookup: aws.visibility}
      - {name: aws_engagement_score, type: enum, lookup: aws.engagement_score}
      - {name: aws_next_best_actions, type: string, lookup: aws.next_best_actions}
      - {name: owner_email, type: string, from: "$.OpportunityTeam[BusinessTitle=OpportunityOwner].Email | $.partner_sales_rep_email", pii: true, description: "the owner in the partner's team"}
      - {name: aws_team, type: jsonb, lookup: aws.aws_team, pii: true, description: "the AWS team, as an array of objects with BusinessTitle, FirstName, LastName and Email"}
      - {name: aws_sales_rep_email, type: string, from: $.aws_sales_rep_email, lookup: aws.sales_rep_email, pii: true}
      - {name: aws_account_owner_email, type: string, lookup: aws.account_owner_email, pii: true}
    lookups:
      - name: invitation
        steps:
          - {table: partner_central_association, on: {resource_id: pc_opportunity_id, catalog: catalog}}
          - {table: partner_central_invitation, on: {engagement_id: engagement_id}}
        latest: invitation_date
      - name: aws
        steps:
          - {table: partner_central_aws_opportunity, on: {pc_opportunity_id: pc_opportunity_id, catalog: catalog}}
    rules:
      - &event_notice {name: event_notice, type: schema, path: $.detail-type, is: absent, says: "it is a notice of EventBridge, which names a record and does not hold it"}
      - &refused_by_source {name: refused_by_source, type: schema, path: $._refused, is: absent, says: "the source lists the record and refuses to show it"}
      - {name: required_fields, type: schema, required: [pc_opportunity_id, customer_company_name, last_modified_at]}
      - {name: contact_email, type: format, path: "$.Customer.Contacts[*].Email", matches: '[A-Za-z0-9._%+-]+@[A-Za-z0-9.-]+\.[A-Za-z]{2,}'}
      - {name: revenue_above_zero, type: business, field: expected_revenue_usd, is: "> 0"}
      - {name: spend_not_negative, type: business, field: expected_spend_amount, is: ">= 0"}
      - {name: updated_within_a_day, type: freshness, max_age: 24h}
    # Known API fields that are available only in payload_json. Unlisted fields go to _extra.
    known: [
      $.TenantId, $.Version, $.Customer.Contacts, $.OpportunityTeam, $.Project.ExpectedContractDuration, $.Project.ExpectedCustomerSpend,
      # The other columns of a data subscription.
      $.opportunity_id_pk, $.row_type, $.won_date, $.opportunity_approved_rejected_date, $.last_activity_date, $.offer_id,
      $.partner_primary_need_from_aws, $.opportunity_business_unit, $.opportunity_geo, $.opportunity_region, $.opportunity_segment,
      $.engagement_type, $.opportunity_pipeline_status, $.opportunity_country, $.customer_type, $.opportunity_solution_tag,
      $.is_genai_opportunity, $.workload, $.delivery_model, $.multi_partner_engagement, $.partner_sales_rep_name,
      $.primary_campaign_source, $.ace_crm_integration_status, $.aws_marketplace_engagement_score,
      $.aws_marketplace_solution_engagement_score, $.is_greenfield,
    ]

  # The AWS summary of an opportunity. The API provides no modification date for it.
  - name: PartnerCentralAwsOpportunity
    table: partner_central_aws_opportunity
    streams: [aws_opportunity_summary]
    key: {path: $.RelatedOpportunityId, scope: $.Catalog}
    operation: {path: $._operation, delete: [delete], absent: [absent]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: pc_opportunity_id, type: string, from: $.RelatedOpportunityId, description: "ID of the partner's opportunity"}
      - {name: catalog, type: string, from: $.Catalog}
      - {name: aws_stage, type: enum, from: $.LifeCycle.Stage, description: "stage assigned by AWS; its 24 values are stored unchanged"}
      - {name: aws_closed_lost_reason, type: enum, from: $.LifeCycle.ClosedLostReason}
      - {name: aws_next_steps, type: string, from: $.LifeCycle.NextSteps}
      - {name: aws_target_close_date, type: date, from: $.LifeCycle.TargetCloseDate, on_error: null_and_flag}
      - {name: involvement_type, type: enum, from: $.InvolvementType}
      - {name: involvement_type_change_reason, type: enum, from: $.InvolvementTypeChangeReason}
      - {name: origin, type: enum, from: $.Origin}
      - {name: visibility, type: enum, from: $.Visibility}
      - {name: engagement_score, type: enum, from: $.Insights.EngagementScore}
      - {name: next_best_actions, type: string, from: $.Insights.NextBestActions}
      - {name: aws_monthly_revenue, type: 'decimal(38,2)', from: "$.Project.ExpectedCustomerSpend[TargetCompany=AWS].Amount", on_error: null_and_flag}
      - {name: aws_monthly_revenue_currency, type: enum, from: "$.Project.ExpectedCustomerSpend[TargetCompany=AWS].CurrencyCode"}
      - {name: aws_products, type: list<string>, from: "$.RelatedEntityIds.AwsProducts[*]"}
      - {name: solutions, type: list<string>, from: "$.RelatedEntityIds.Solutions[*]"}
      - {name: aws_marketplace_solutions, type: list<string>, from: "$.RelatedEntityIds.AwsMarketplaceSolutions[*]"}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: aws_team, type: jsonb, from: $.OpportunityTeam, pii: true, description: "array of objects with BusinessTitle, FirstName, LastName and Email"}
      - {name: sales_rep_email, type: string, from: "$.OpportunityTeam[BusinessTitle=AWSSalesRep].Email", pii: true}
      - {name: account_owner_email, type: string, from: "$.OpportunityTeam[BusinessTitle=AWSAccountOwner].Email", pii: true}
    rules:
      - *event_notice
      - *refused_by_source
      - {name: required_fields, type: schema, required: [pc_opportunity_id, catalog]}
    known: [$.Customer, $.OpportunityTeam, $.Insights, $.Project, $.RelatedEntityIds, $.LifeCycle, $._reason]

  - name: PartnerCentralSolution
    table: partner_central_solution
    streams: [solution]
    key: {path: $.Id, scope: $.Catalog}
    partition: $.CreatedDate
    operation: {path: $._operation, delete: [delete], absent: [absent]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: solution_id, type: string, from: $.Id, description: "solution ID (S- followed by digits)"}
      - {name: title, type: string, from: $.Name}
      - name: status
        type: enum
        from: $.Status
        map: {Active: Active, Inactive: Inactive, Draft: Draft}
        flag_unknown: true
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: catalog, type: string, from: $.Catalog}
      - {name: category, type: string, from: $.Category}
      - {name: arn, type: string, from: $.Arn}
      - {name: aws_marketplace_solution_arn, type: string, from: $.AwsMarketplaceSolutionArn, description: "ARN that opportunities may use to reference the solution"}
      - {name: created_at, type: timestamp, from: $.CreatedDate}
    rules:
      - *event_notice
      - *refused_by_source
      - {name: required_fields, type: schema, required: [solution_id, title]}
    known: [$._reason]

  # A lead is an engagement with a Lead context, or an invitation to one. Both map to one row, keyed by engagement ID.
  # The engagement takes precedence regardless of arrival order. Missing values come from its latest invitation.
  - name: PartnerCentralLead
    table: partner_central_lead
    # A data subscription has rows of its own, which the marketing marts use for leads that the API lacks.
    streams: [engagement, engagement_invitation, data_subscriptions_leads]
    only: {path: "$.Contexts[Type=Lead].Type | $.PayloadType | $.row_type", is: [Lead, LeadInvitation, INSERT, UPDATE]}
    key: {path: "$.EngagementId | $.Id"}
    version: {path: "$.ModifiedAt | $.CreatedAt", type: timestamp, older: $.InvitationDate}
    versions: all
    partition: "$.CreatedAt | $.InvitationDate"
    operation: {path: $._operation, delete: [delete], absent: [absent]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: pc_lead_id, type: string, from: "$.EngagementId | $.Id | $.engagement_id | $.lead_id | $.lead_id_pk", description: "engagement ID, unchanged when the invitation is accepted; the invitation ID if there is no engagement ID"}
      - {name: source, type: string, from: "$.Contexts[Type=Lead].Payload.Lead.Interactions[first InteractionDate].SourceType | $.Payload.LeadInvitation.Interaction.SourceType | $.lead_source", lookup: invitation.source, description: "source type of the first interaction"}
      - {name: status, type: enum, from: "$.Contexts[Type=Lead].Payload.Lead.QualificationStatus | $.Status | $.lead_status", lookup: invitation.status, description: "qualification status or, if absent, the invitation status"}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: record_id, type: string, from: $.Id, description: "ID of the engagement or invitation that supplied this row"}
      - {name: context_id, type: string, from: "$.Contexts[Type=Lead].Id"}
      - {name: title, type: string, from: "$.Title | $.EngagementTitle", lookup: invitation.title}
      - {name: customer_company_name, type: string, from: "$.Contexts[Type=Lead].Payload.Lead.Customer.CompanyName | $.Payload.LeadInvitation.Customer.CompanyName", lookup: invitation.customer_company_name, pii: true}
      - {name: industry, type: enum, from: "$.Contexts[Type=Lead].Payload.Lead.Customer.Industry | $.Payload.LeadInvitation.Customer.Industry", lookup: invitation.industry}
      - {name: country_code, type: string, from: "$.Contexts[Type=Lead].Payload.Lead.Customer.Address.CountryCode | $.Payload.LeadInvitation.Customer.CountryCode", lookup: invitation.country_code}
      - {name: market_segment, type: enum, from: "$.Contexts[Type=Lead].Payload.Lead.Customer.MarketSegment | $.Payload.LeadInvitation.Customer.MarketSegment", lookup: invitation.market_segment}
      - {name: aws_maturity, type: string, from: "$.Contexts[Type=Lead].Payload.Lead.Customer.AwsMaturity | $.Payload.LeadInvitation.Customer.AwsMaturity", lookup: invitation.aws_maturity}
      - {name: source_name, type: string, from: "$.Contexts[Type=Lead].Payload.Lead.Interactions[first InteractionDate].SourceName | $.Payload.LeadInvitation.Interaction.SourceName", lookup: invitation.source_name}
      - {name: source_id, type: string, from: "$.Contexts[Type=Lead].Payload.Lead.Interactions[first InteractionDate].SourceId | $.Payload.LeadInvitation.Interaction.SourceId", lookup: invitation.source_id}
      - {name: use_case, type: string, from: "$.Contexts[Type=Lead].Payload.Lead.Interactions[first InteractionDate].Usecase | $.Payload.LeadInvitation.Interaction.Usecase", lookup: invitation.use_case}
      - {name: sender_company_name, type: string, from: $.SenderCompanyName, lookup: invitation.sender_company_name, pii: true}
      - {name: invitation_date, type: timestamp, from: $.InvitationDate, lookup: invitation.invitation_date, on_error: null_and_flag}
      - {name: expiration_date, type: timestamp, from: $.ExpirationDate, lookup: invitation.expiration_date, on_error: null_and_flag}
      - {name: created_at, type: timestamp, from: "$.CreatedAt | $.lead_created_date", on_error: null_and_flag}
      - {name: modified_at, type: timestamp, from: "$.ModifiedAt | $.row_modified_date", on_error: null_and_flag}
      - {name: invitation_type, type: string, from: $.PayloadType, otherwise: LeadInvitation, description: "payload type used to select the lead's invitations; an engagement may also have other types"}
    lookups:
      - name: invitation
        steps:
          - {table: partner_central_invitation, on: {engagement_id: pc_lead_id, payload_type: invitation_type}}
        latest: invitation_date
    rules:
      - {name: required_fields, type: schema, required: [pc_lead_id]}
    known: [
      $.Contexts, $.Payload, $.PayloadType, $.ExistingMembers, $.Receiver, $._reason,
      # The other columns of a data subscription.
      $.opportunity_id, $.is_lead_converted, $.lead_converted_date, $.current_lead_stage, $.is_lead_active, $.lead_owner,
    ]

  - name: PartnerCentralEngagement
    table: partner_central_engagement
    streams: [engagement]
    key: {path: $.Id}
    version: {path: "$.ModifiedAt | $.CreatedAt", type: timestamp}
    partition: $.CreatedAt
    operation: {path: $._operation, delete: [delete], absent: [absent]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: engagement_id, type: string, from: $.Id}
      - {name: title, type: string, from: $.Title}
      - {name: description, type: string, from: $.Description}
      - {name: context_types, type: list<string>, from: "$.Contexts[*].Type"}
      - {name: member_count, type: int64, from: $.MemberCount, on_error: null_and_flag}
      - {name: created_by, type: string, from: $.CreatedBy}
      - {name: modified_by, type: string, from: $.ModifiedBy}
      - {name: arn, type: string, from: $.Arn}
      - {name: created_at, type: timestamp, from: $.CreatedAt, on_error: null_and_flag}
      - {name: modified_at, type: timestamp, from: $.ModifiedAt, on_error: null_and_flag}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
    rules:
      - *event_notice
      - *refused_by_source
      - {name: required_fields, type: schema, required: [engagement_id]}
    known: [$.Contexts, $._reason]

  - name: PartnerCentralInvitation
    table: partner_central_invitation
    streams: [engagement_invitation]
    key: {path: $.Id}
    partition: $.InvitationDate
    operation: {path: $._operation, delete: [delete], absent: [absent]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: invitation_id, type: string, from: $.Id}
      - {name: engagement_id, type: string, from: $.EngagementId}
      - name: status
        type: enum
        from: $.Status
        map: {ACCEPTED: ACCEPTED, PENDING: PENDING, REJECTED: REJECTED, EXPIRED: EXPIRED}
        flag_unknown: true
      - {name: payload_type, type: enum, from: $.PayloadType}
      - {name: title, type: string, from: $.EngagementTitle}
      - {name: customer_company_name, type: string, from: "$.Payload.OpportunityInvitation.Customer.CompanyName | $.Payload.LeadInvitation.Customer.CompanyName", pii: true}
      - {name: industry, type: enum, from: "$.Payload.OpportunityInvitation.Customer.Industry | $.Payload.LeadInvitation.Customer.Industry"}
      - {name: country_code, type: string, from: "$.Payload.OpportunityInvitation.Customer.CountryCode | $.Payload.LeadInvitation.Customer.CountryCode"}
      - {name: market_segment, type: enum, from: $.Payload.LeadInvitation.Customer.MarketSegment}
      - {name: aws_maturity, type: string, from: $.Payload.LeadInvitation.Customer.AwsMaturity}
      - {name: source, type: string, from: $.Payload.LeadInvitation.Interaction.SourceType, description: "source type of the lead"}
      - {name: source_name, type: string, from: $.Payload.LeadInvitation.Interaction.SourceName}
      - {name: source_id, type: string, from: $.Payload.LeadInvitation.Interaction.SourceId}
      - {name: use_case, type: string, from: $.Payload.LeadInvitation.Interaction.Usecase}
      - {name: sender_company_name, type: string, from: $.SenderCompanyName, pii: true}
      - {name: sender_aws_account_id, type: string, from: $.SenderAwsAccountId}
      - {name: receiver_aws_account_id, type: string, from: $.Receiver.Account.AwsAccountId}
      - {name: rejection_reason, type: string, from: $.RejectionReason}
      - {name: catalog, type: string, from: $.Catalog}
      - {name: arn, type: string, from: $.Arn}
      - {name: invitation_date, type: timestamp, from: $.InvitationDate, on_error: null_and_flag}
      - {name: expiration_date, type: timestamp, from: $.ExpirationDate, on_error: null_and_flag}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
    rules:
      - *event_notice
      - *refused_by_source
      - {name: required_fields, type: schema, required: [invitation_id]}
    known: [$.Payload, $.ExistingMembers, $.Receiver, $.InvitationMessage, $.EngagementDescription, $._reason]

  # Associations between engagements and resources, with one row per pair.
  - name: PartnerCentralAssociation
    table: partner_central_association
    streams: [resource_association]
    key: {path: $.ResourceId, scope: $.EngagementId}
    operation: {path: $._operation, delete: [delete], absent: [absent]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: engagement_id, type: string, from: $.EngagementId}
      - {name: resource_id, type: string, from: $.ResourceId, description: "ID of the resource, such as an opportunity ID"}
      - {name: resource_type, type: enum, from: $.ResourceType}
      - {name: resource_arn, type: string, from: $.ResourceArn}
      - {name: resource_owner, type: string, from: "$.ResourceOwner | $.CreatedBy", description: "the AWS account that owns the resource"}
      - {name: catalog, type: string, from: $.Catalog}
    rules:
      - *event_notice
      - *refused_by_source
      - {name: required_fields, type: schema, required: [engagement_id, resource_id]}
    known: [$._reason]

  - name: MarketplaceProduct
    table: marketplace_product
    streams: [marketplace_product]
    key: {path: $.EntityId}
    version: {path: $.LastModifiedDate, type: timestamp}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: entity_id, type: string, from: $.EntityId}
      - {name: product_code, type: string, from: $.DetailsDocument.Description.ProductCode, description: "code that identifies the product in entitlements and usage records"}
      - {name: title, type: string, from: "$.DetailsDocument.Description.ProductTitle | $.Summary.Name"}
      - {name: pricing_model, type: enum, lookup: offer.pricing_model, description: "pricing model of the latest public offer; null if there is none"}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: entity_type, type: string, from: $.Summary.EntityType, description: "product type, such as SaaSProduct or AmiProduct"}
      - {name: visibility, type: enum, from: "$.DetailsDocument.Description.Visibility | $.Summary.Visibility"}
      - {name: product_state, type: enum, from: $.DetailsDocument.Description.ProductState}
      - {name: short_description, type: string, from: $.DetailsDocument.Description.ShortDescription}
      - {name: long_description, type: string, from: $.DetailsDocument.Description.LongDescription}
      - {name: categories, type: list<string>, from: "$.DetailsDocument.Description.Categories[*]"}
      - {name: arn, type: string, from: $.EntityArn}
      - {name: last_modified_at, type: timestamp, from: $.LastModifiedDate}
    lookups:
      - name: offer
        steps:
          - {table: marketplace_public_offer, on: {product_entity_id: entity_id}}
        latest: last_modified_at
    rules:
      - {name: required_fields, type: schema, required: [entity_id]}
    known: [$.DetailsDocument, $.Summary, $.EntityType, $.EntityIdentifier]

  - name: MarketplaceOffer
    table: marketplace_offer
    streams: [marketplace_offer]
    key: {path: $.EntityId}
    version: {path: $.LastModifiedDate, type: timestamp}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: offer_id, type: string, from: $.EntityId}
      - {name: product_id, type: uuid, lookup: product.id}
      - {name: product_entity_id, type: string, from: "$.DetailsDocument.ProductId | $.Summary.OfferSummary.ProductId"}
      - {name: name, type: string, from: "$.DetailsDocument.Name | $.Summary.Name"}
      - {name: state, type: enum, from: "$.DetailsDocument.State | $.Summary.OfferSummary.State"}
      - {name: pricing_model, type: enum, from: $.PricingModel, description: "pricing model derived from the offer's terms"}
      - {name: targeting, type: list<string>, from: "$.Summary.OfferSummary.Targeting[*]", description: "targeting rules; None means that the offer is public"}
      - {name: buyer_accounts, type: list<string>, from: "$.Summary.OfferSummary.BuyerAccounts[*]"}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: last_modified_at, type: timestamp, from: $.LastModifiedDate}
      - {name: released_at, type: timestamp, from: $.Summary.OfferSummary.ReleaseDate, on_error: null_and_flag}
      - {name: expires_at, type: timestamp, from: $.Summary.OfferSummary.AvailabilityEndDate, on_error: null_and_flag}
      - {name: instalment_amounts, type: list<string>, from: "$.DetailsDocument.Terms[Type=PaymentScheduleTerm].Schedule[*].ChargeAmount"}
      - {name: upfront_price, type: 'decimal(38,2)', from: "$.DetailsDocument.Terms[Type=FixedUpfrontPricingTerm].Price", on_error: round_and_flag}
      - {name: currency, type: enum, from: "$.DetailsDocument.Terms[Type=PaymentScheduleTerm].CurrencyCode | $.DetailsDocument.Terms[Type=FixedUpfrontPricingTerm].CurrencyCode"}
      - {name: rate_card_durations, type: list<string>, from: "$.DetailsDocument.Terms[Type=ConfigurableUpfrontPricingTerm].RateCards[*].Selector.Value", description: "the contract lengths from which the buyer chooses"}
      - {name: rate_card_prices, type: list<string>, from: "$.DetailsDocument.Terms[Type=ConfigurableUpfrontPricingTerm].RateCards[0].RateCard[*].Price", description: "unit prices for the first of them"}
      - {name: rate_card_currency, type: enum, from: "$.DetailsDocument.Terms[Type=ConfigurableUpfrontPricingTerm].CurrencyCode"}
      - {name: target_agreement_id, type: string, from: $.Summary.OfferSummary.TargetAgreementId, description: "the agreement that the offer renews"}
    lookups:
      - name: product
        steps:
          - {table: marketplace_product, on: {entity_id: product_entity_id}}
    rules:
      - {name: required_fields, type: schema, required: [offer_id]}
    known: [$.DetailsDocument, $.Summary, $.EntityType, $.EntityIdentifier, $.EntityArn, $.Audience]

  # Public offers, which determine a product's pricing model.
  - name: MarketplacePublicOffer
    table: marketplace_public_offer
    streams: [marketplace_offer]
    only: {path: "$.Summary.OfferSummary.Targeting[0]", is: ["None", CountryCodes]}
    operation: {path: "$.Audience | $.Summary.OfferSummary.State", absent: [Draft, Private]}
    key: {path: $.EntityId}
    version: {path: $.LastModifiedDate, type: timestamp}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: offer_id, type: string, from: $.EntityId}
      - {name: product_entity_id, type: string, from: "$.DetailsDocument.ProductId | $.Summary.OfferSummary.ProductId"}
      - {name: pricing_model, type: enum, from: $.PricingModel}
      - {name: last_modified_at, type: timestamp, from: $.LastModifiedDate}
    known: [$.DetailsDocument, $.Summary, $.EntityType, $.EntityIdentifier, $.EntityArn]

  # An agreement between a customer and the seller.
  - name: Subscription
    table: subscription
    # A data subscription has rows of its own, for which it supplies the keys and versions.
    streams: [marketplace_agreement, data_subscriptions_marketplace_agreements_and_renewals]
    key: {path: $.agreementId}
    version: {path: $.lastUpdateTime, type: timestamp}
    versions: all
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: product_id, type: uuid, lookup: product.id}
      - {name: subscriber_account_id, type: string, from: "$.acceptor.accountId | $.subscriber_aws_account_id"}
      - name: status
        type: enum
        from: $.status
        map: {ACTIVE: active, ARCHIVED: archived, CANCELLED: cancelled, EXPIRED: expired, RENEWED: renewed, REPLACED: replaced, ROLLED_BACK: rolled_back, SUPERSEDED: superseded, TERMINATED: terminated}
        flag_unknown: true
        description: "agreement status; a renewed or replaced agreement continues as a new agreement"
      - {name: start_date, type: timestamp, from: "$.startTime | $.agreement_start_date"}
      - {name: end_date, type: timestamp, from: "$.endTime | $.agreement_end_date", description: "end of the agreement; null if open-ended"}
      - {name: agreement_id, type: string, from: "$.agreementId | $.agreement_id"}
      - {name: product_entity_id, type: string, from: "$.proposalSummary.resources[0].id | $.product_id"}
      - {name: offer_id, type: string, from: "$.proposalSummary.offerId | $.offer_id"}
      - {name: contract_value, type: 'decimal(38,2)', from: "$.estimatedCharges.agreementValue | $.estimated_agreement_value", on_error: round_and_flag, description: "total contract value; 0 for usage-only pricing"}
      - {name: currency, type: enum, from: "$.estimatedCharges.currencyCode | $.currency_code"}
      - {name: initial_agreement_id, type: string, from: $.initialAgreementId, description: "ID of the first agreement in a chain of renewals"}
      - {name: license_arn, type: string, from: "$.entitlements[0].licenseArn"}
      - {name: accepted_at, type: timestamp, from: "$.acceptanceTime | $.agreement_acceptance_date"}
      - {name: last_updated_at, type: timestamp, from: $.lastUpdateTime}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: agreed_end, type: timestamp, from: $.termSummary.agreedEnd, description: "end_date while the agreement is active, otherwise the end in its terms"}
      - {name: monthly_fee, type: 'decimal(38,2)', from: $.termSummary.monthlyFee, on_error: round_and_flag, description: "recurring monthly price, which contract_value omits"}
      - {name: instalment_days, type: list<string>, from: "$.termSummary.instalments[*].day", description: "UTC dates of the scheduled payments"}
      - {name: instalment_amounts, type: list<string>, from: "$.termSummary.instalments[*].amount", description: "scheduled payments, in the order of instalment_days"}
      - {name: resource_type, type: string, from: "$.proposalSummary.resources[0].type | $.product_type", description: "product type, such as SaaSProduct or ProfessionalServicesProduct"}
      - {name: term_price, type: 'decimal(38,2)', from: $.termSummary.termPrice, on_error: round_and_flag, description: "rate card price of the current quantities for the whole term"}
      - {name: variable_cap, type: 'decimal(38,2)', from: $.termSummary.variableCap, on_error: round_and_flag, description: "the most that the seller may request under a variable payment term"}
      - {name: offer_set_id, type: string, from: "$.proposalSummary.offerSetId | $.offer_set_id"}
      - {name: end_behavior, type: string, from: "$.endTimeBehavior.type | $.endTimeBehaviorType", description: "RENEW, REPLACE or EXPIRE"}
      - {name: end_reason, type: string, from: "$.endTimeBehavior.reasonCode | $.endTimeBehaviorReasonCode", description: "why the agreement does not renew"}
      - {name: commitments, type: list<string>, from: "$.acceptedTerms[*].commitmentTerm.totalAmount", description: "the least that the buyer spends during the term"}
      - {name: upfront_prices, type: list<string>, from: "$.acceptedTerms[*].fixedUpfrontPricingTerm.price"}
      - {name: payment_periods, type: list<string>, from: "$.acceptedTerms[*].netPaymentTerm.paymentDuePeriod", description: "time from an invoice to its due date, such as P60D"}
      - {name: lockout_periods, type: list<string>, from: "$.acceptedTerms[*].renewalTerm.lockoutPeriod", description: "time before the end in which automatic renewal cannot be turned on or off"}
      - {name: renewal_limits, type: list<string>, from: "$.acceptedTerms[*].renewalTerm.maxRenewals"}
      - {name: fixed_increases, type: list<string>, from: "$.acceptedTerms[*].renewalTerm.priceIncrease.fixedPercentage.value", description: "percentage by which each renewal raises the price"}
      - {name: default_increases, type: list<string>, from: "$.acceptedTerms[*].renewalTerm.priceIncrease.percentageRange.defaultValue", description: "the percentage that applies unless the seller chooses another"}
      - {name: renewal_offsets, type: list<string>, from: "$.termSummary.renewalSchedule[*].chargeDateOffset", description: "time from the start of a renewal to each of its payments, such as P3M"}
      - {name: renewal_percentages, type: list<string>, from: "$.termSummary.renewalSchedule[*].chargePercentage", description: "each payment's share of the renewal's value"}
      - {name: renewal_month_days, type: list<string>, from: "$.termSummary.renewalSchedule[*].dayOfMonth", description: "each payment's day of the month, if it has one"}
      - {name: row_modified_at, type: timestamp, from: $.row_modified_date, description: "time of a data subscription's row; this and the next nine columns are null for the API's rows"}
      - {name: recipient_account_id, type: string, from: $.recipient_aws_account_id, description: "the account that received the row"}
      - {name: proposer_account_id, type: string, from: $.proposer_aws_account_id, description: "the seller of record"}
      - {name: proposer_name, type: string, from: $.proposer_company_name, pii: true}
      - {name: subscriber_name, type: string, from: $.subscriber_company_name, pii: true}
      - {name: subscriber_domain, type: string, from: $.subscriber_email_domain}
      - {name: product_title, type: string, from: $.product_title}
      - {name: previous_agreement_id, type: string, from: $.previous_agreement_id, description: "the agreement that it renews or replaces"}
      - {name: term_types, type: string, from: $.accepted_term_types, description: "the types of the accepted terms"}
      - {name: offer_visibility, type: enum, from: $.offer_visibility, description: "whether the offer is private or public"}
    lookups:
      - name: product
        steps:
          - {table: marketplace_product, on: {entity_id: product_entity_id}}
    rules:
      - {name: required_fields, type: schema, required: [agreement_id]}
    known: [
      $.proposer, $.agreementType, $.endTimeBehavior, $.freeTrialSummary, $.proposalSummary, $.acceptedTerms,
      # The other columns of a data subscription.
      $.partner_aws_account_id, $.row_type, $.catalog, $.legacy_product_id, $.offer_name, $.license_ids,
      $.agreement_type, $.agreement_intent, $.next_agreement_id, $.previous_offer_id, $.next_offer_id,
      $.next_agreement_id_acceptance_dates, $.subscriber_city, $.subscriber_state_or_region, $.subscriber_country,
      $.subscriber_postal_code, $.subscriber_encrypted_account_id, $.resale_authorization_id, $.resale_authorization_name,
      $.resale_authorization_description, $.resale_company_name, $.resale_aws_account_id, $.isv_company_name, $.isv_aws_account_id,
    ]

  - name: MarketplaceEntitlement
    table: marketplace_entitlement
    streams: [marketplace_entitlement]
    key: {path: $.EntitlementId}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: product_code, type: string, from: $.ProductCode}
      - {name: dimension, type: string, from: $.Dimension}
      - {name: customer_account_id, type: string, from: $.CustomerAWSAccountId}
      - {name: customer_identifier, type: string, from: $.CustomerIdentifier}
      - {name: value, type: string, from: "$.Value.IntegerValue | $.Value.DoubleValue | $.Value.BooleanValue | $.Value.StringValue"}
      - {name: expires_at, type: timestamp, from: $.ExpirationDate}
      - {name: license_arn, type: string, from: $.LicenseArn}
    known: [$.Value]

  # Usage metered by the seller. AWS has no API to list usage, so the records are BatchMeterUsage responses.
  - name: MeterUsage
    table: meter_usage
    streams: [marketplace_usage]
    # AWS does not bill a DuplicateRecord. An identical retry returns Success with the same ID.
    only: {path: $.Status, is: [Success]}
    key: {path: $.MeteringRecordId}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: dimension, type: string, from: $.UsageRecord.Dimension}
      - {name: quantity, type: int64, from: $.UsageRecord.Quantity}
      - {name: quantity_decimal, type: 'decimal(16,6)', from: "$.UsageRecord.QuantityAsDecimal | $.UsageRecord.Quantity", on_error: null_and_flag}
      - {name: usage_time, type: timestamp, from: $.UsageRecord.Timestamp}
      - {name: correlation_id, type: string, from: $.MeteringRecordId}
      - {name: customer_account_id, type: string, from: $.UsageRecord.CustomerAWSAccountId}
      - {name: license_arn, type: string, from: $.UsageRecord.LicenseArn}
      - {name: payload_json, type: jsonb, from: $payload, payload: true}
      - {name: customer_identifier, type: string, from: $.UsageRecord.CustomerIdentifier, description: "identifies the customer if customer_account_id is null"}
    known: [$.UsageRecord, $.Status]

  # The part of an invoice or credit memo that belongs to one agreement.
  - name: MarketplaceInvoice
    table: marketplace_invoice
    streams: [marketplace_invoice]
    key: {path: $.invoiceId, and: [$.agreementId]}
    fields:
      - {name: id, type: uuid, from: $id}
      - {name: tenant_id, type: uuid, from: $tenant_id}
      - {name: invoice_id, type: string, from: $.invoiceId}
      - {name: agreement_id, type: string, from: $.agreementId}
      - {name: invoice_type, type: enum, from: $.invoiceType, map: {INVOICE: invoice, CREDIT_MEMO: credit_memo}, flag_unknown: true}
      - {name: issued_at, type: timestamp, from: $.issuedTime}
      - {name: billing_year, type: int64, from: $.invoiceBillingPeriod.year}
      - {name: billing_month, type: int64, from: $.invoiceBillingPeriod.month}
      - {name: amount, type: 'decimal(38,2)', from: $.pricingCurrencyAmount.amount, on_error: round_and_flag, description: "amount before tax, with the sign that AWS reports"}
      - {name: currency, type: enum, from: $.pricingCurrencyAmount.currencyCode}
      - {name: invoicing_entity, type: string, from: $.invoicingEntity.legalName}
    rules:
      - {name: required_fields, type: schema, required: [issued_at]}
    known: [$.pricingCurrencyAmount, $.invoicingEntity]

  # The seller's corrections to the computed MRR.
  - name: MrrOverride
    table: mrr_override
    streams: [mrr_override]
    key: {path: $.agreement_id, and: [$.from_month], rekey: true}
    fields:
      - {name: agreement_id, type: string, from: $.agreement_id}
      - {name: from_month, type: date, from: $.from_month, description: "first day of the first month to which the override applies"}
      - {name: mrr, type: 'decimal(38,2)', from: $.mrr, description: "MRR in the agreement's currency; null restores the computed MRR"}
      - {name: account_id, type: string, from: $.account_id, description: "the buyer's AWS account, for an agreement that no source lists"}
      - {name: currency, type: enum, from: $.currency, description: "the currency of such an agreement; null means USD"}
    rules:
      - {name: mrr_not_negative, type: business, field: mrr, is: ">= 0"}

  # The seller's corrections to the links between customer records.
  - name: CustomerOverride
    table: customer_override
    streams: [customer_override]
    key: {path: $.source_id, and: [$.source], rekey: true}
    fields:
      - name: source
        type: enum
        from: $.source
        map: {aws_account: aws_account, opportunity: opportunity, crm_account: crm_account, direct_customer: direct_customer}
        only_mapped: true
        description: "aws_account, opportunity, crm_account or direct_customer"
      - {name: source_id, type: string, from: $.source_id, description: "the record's ID in its source"}
      - {name: customer_id, type: string, from: $.customer_id, description: "the customer to which the record belongs"}
      - {name: customer_name, type: string, from: $.customer_name, pii: true, description: "the name of the record's customer"}
      - {name: detach, type: bool, from: $.detach, description: "whether the record's automatic links are ignored"}
    rules:
      - {name: required_fields, type: schema, required: [source, source_id]}

  # Sales outside AWS Marketplace. See docs/marts/channels.md.
  - name: DirectContract
    table: direct_contract
    streams: [direct_contract]
    loose_names: true
    key: {path: $.contract_id, rekey: true, unique: true}
    fields:
      - {name: contract_id, type: string, from: $.contract_id, description: "unique across channels"}
      - {name: channel, type: string, from: $.channel, description: "such as azure or stripe; null means direct"}
      - {name: customer_id, type: string, from: "$.customer_id | $.crm_account_id | $.aws_account_id", description: "your ID for the customer; defaults to its CRM or AWS account"}
      - {name: customer_name, type: string, from: $.customer_name, pii: true, description: "the customer's name"}
      - {name: aws_account_id, type: string, from: $.aws_account_id, description: "the customer's AWS account, which links it to its agreements"}
      - {name: crm_account_id, type: string, from: $.crm_account_id, description: "the customer's account in the CRM"}
      - {name: website, type: string, from: $.website, description: "the customer's website, which also links it"}
      - {name: product, type: string, from: $.product, description: "title or entity ID of the product"}
      - {name: currency, type: enum, from: $.currency, description: "null means USD"}
      - {name: signed_on, type: date, from: $.signed_on, format: &day '%d.%m.%Y | %d %B %Y | %d-%B-%Y | %B %d, %Y | %Y/%m/%d | iso', description: "day of signature; defaults to start_date"}
      - {name: start_date, type: date, from: $.start_date, format: *day, description: "first day of the term"}
      - {name: end_date, type: date, from: $.end_date, format: *day, description: "last day of the term"}
      - {name: value, type: 'decimal(38,2)', from: $.value, format: '1,234.56', description: "value of the whole term, before tax and without what it takes over from its predecessor"}
      - {name: monthly_fee, type: 'decimal(38,2)', from: $.monthly_fee, format: '1,234.56', description: "a monthly price that value omits; until an end_date, it is a commitment"}
      - {name: recurring, type: bool, from: $.recurring, description: "false for a service or another sale without MRR"}
      - {name: predecessor_id, type: string, from: $.predecessor_id, description: "the contract that it renews or replaces"}
      - {name: cancelled_on, type: date, from: $.cancelled_on, format: *day, description: "first day without service, if it ended early"}
      - {name: auto_renew, type: bool, from: $.auto_renew, description: "whether the forecast expects its renewal"}
      - {name: aws_agreement_id, type: string, from: $.aws_agreement_id, description: "the AWS agreement that is the same contract"}
      - {name: crm_deal_id, type: string, from: $.crm_deal_id, description: "the deal in the CRM"}
      - {name: value_unit, type: string, from: "$.currency | $.value", description: "computed: the record's currency, or else its value as written"}
      - {name: monthly_fee_unit, type: string, from: "$.currency | $.monthly_fee", description: "computed: the record's currency, or else its monthly_fee as written"}
    rules:
      - {name: required_fields, type: schema, required: [contract_id, customer_id, start_date]}
      - {name: value_in_currency, type: schema, path: $.value, is: in_currency, field: currency, says: &currency "the column currency does not name that currency"}
      - {name: monthly_fee_in_currency, type: schema, path: $.monthly_fee, is: in_currency, field: currency, says: *currency}
      - {name: value_not_negative, type: business, field: value, is: ">= 0"}

  - name: DirectInvoice
    table: direct_invoice
    streams: [direct_invoice]
    loose_names: true
    key: {path: $.invoice_id, and: ["$.line | $.invoice_id"], rekey: true, unique: true}
    fields:
      - {name: invoice_id, type: string, from: $.invoice_id, description: "unique across channels"}
      - {name: line, type: string, from: $.line, description: "distinguishes the rows of one invoice"}
      - name: kind
        type: enum
        from: $.kind
        description: "invoice, credit_memo or write_off; by default, a negative amount is a credit memo"
      - {name: contract_id, type: string, from: $.contract_id, description: "the contract; without one, the row needs a customer or corrects"}
      - {name: corrects, type: string, from: $.corrects, description: "the invoice that is credited or written off"}
      - {name: invoice_date, type: date, from: $.invoice_date, format: *day, description: "day of issue"}
      - {name: due_date, type: date, from: $.due_date, format: *day, description: "defaults to invoice_date"}
      - {name: amount, type: 'decimal(38,2)', from: $.amount, format: '1,234.56', description: "amount before tax"}
      - {name: tax, type: 'decimal(38,2)', from: $.tax, format: '1,234.56', description: "tax that you collect"}
      - {name: currency, type: enum, from: $.currency, description: "defaults to the contract's, or else USD"}
      - {name: service_start, type: date, from: $.service_start, format: *day, description: "first day of the period that is charged"}
      - {name: service_end, type: date, from: $.service_end, format: *day, description: "its last day"}
      - {name: channel, type: string, from: $.channel, description: "for a row without a contract; null means direct"}
      - {name: customer_id, type: string, from: "$.customer_id | $.crm_account_id | $.aws_account_id", description: "for a row without a contract, as in direct_contract"}
      - {name: customer_name, type: string, from: $.customer_name, pii: true, description: "the customer's name"}
      - {name: aws_account_id, type: string, from: $.aws_account_id, description: "the customer's AWS account, which links it to its agreements"}
      - {name: crm_account_id, type: string, from: $.crm_account_id, description: "the customer's account in the CRM"}
      - {name: website, type: string, from: $.website, description: "the customer's website, which also links it"}
      - {name: product, type: string, from: $.product, description: "for a row without a contract"}
      - {name: recurring, type: bool, from: $.recurring, description: "true if a row without a contract is MRR during its period"}
      - {name: belongs_to, type: string, from: "$.contract_id | $.corrects | $.customer_id | $.crm_account_id | $.aws_account_id", description: "computed: the contract, corrected invoice or customer"}
      - {name: amount_unit, type: string, from: "$.currency | $.amount", description: "computed: the record's currency, or else its amount as written"}
      - {name: tax_unit, type: string, from: "$.currency | $.tax", description: "computed: the record's currency, or else its tax as written"}
    rules:
      - {name: required_fields, type: schema, required: [invoice_id, invoice_date, amount, belongs_to]}
      - {name: amount_in_currency, type: schema, path: $.amount, is: in_currency, field: currency, says: *currency}
      - {name: tax_in_currency, type: schema, path: $.tax, is: in_currency, field: currency, says: *currency}
      - {name: known_kind, type: format, path: $.kind, matches: "(?i)invoice|credit([ _-]?(memo|note))?|write[ _-]?off"}

  - name: DirectPayment
    table: direct_payment
    streams: [direct_payment]
    loose_names: true
    key: {path: $.payment_id, and: [$.invoice_id], rekey: true, unique: true}
    fields:
      - {name: payment_id, type: string, from: $.payment_id, description: "a payment of several invoices has a row for each"}
      - {name: invoice_id, type: string, from: $.invoice_id, description: "the invoice that is paid, or the credit memo that is refunded"}
      - {name: paid_on, type: date, from: $.paid_on, format: *day, description: "day of the payment"}
      - {name: amount, type: 'decimal(38,2)', from: $.amount, format: '1,234.56', description: "amount with tax and before the fee, in the invoice's currency; negative for a refund"}
      - {name: fee, type: 'decimal(38,2)', from: $.fee, format: '1,234.56', description: "what the payment provider withheld"}
      - {name: currency, type: enum, from: $.currency, description: "a payment in another currency than its invoice's is posted to suspense"}
      - {name: amount_unit, type: string, from: "$.currency | $.amount", description: "computed: the record's currency, or else its amount as written"}
      - {name: fee_unit, type: string, from: "$.currency | $.fee", description: "computed: the record's currency, or else its fee as written"}
    rules:
      - {name: required_fields, type: schema, required: [payment_id, invoice_id, paid_on, amount]}
      - {name: amount_in_currency, type: schema, path: $.amount, is: in_currency, field: currency, says: *currency}
      - {name: fee_in_currency, type: schema, path: $.fee, is: in_currency, field: currency, says: *currency}

  # Each row debits one account and credits another, so it always balances. See docs/marts/journal.md.
  - name: ManualEntry
    table: manual_entry
    streams: [manual_entry]
    loose_names: true
    key: {path: $.entry_id, rekey: true, unique: true}
    fields:
      - {name: entry_id, type: string, from: $.entry_id, description: "your ID for the entry"}
      - {name: day, type: date, from: $.day, format: *day, description: "day of the entry"}
      - {name: debit_account, type: string, from: $.debit_account, description: "an account in journal_accounts"}
      - {name: credit_account, type: string, from: $.credit_account, description: "another such account"}
      - {name: amount, type: 'decimal(38,2)', from: $.amount, format: '1,234.56', description: "amount in USD"}
      - {name: reason, type: string, from: $.reason, description: "why the entry is made"}
      - {name: author, type: string, from: "$._loaded_by | $.author", pii: true, description: "the user who loaded the entry"}
      - {name: agreement_id, type: string, from: $.agreement_id, description: "the agreement or contract that it concerns"}
      - {name: channel, type: string, from: $.channel, description: "for an entry without an agreement"}
    rules:
      - {name: required_fields, type: schema, required: [entry_id, day, debit_account, credit_account, amount, reason, author]}
      - {name: amount_in_usd, type: schema, path: $.amount, is: in_currency, says: "it must be in USD"}

  - name: AccountMapping
    table: account_mapping
    streams: [account_mapping]
    loose_names: true
    key: {path: $.account, and: ["$.product | $.account", "$.valid_from | $.account"], rekey: true, unique: true}
    fields:
      - {name: account, type: string, from: $.account, description: "a built-in account, or a new one for manual entries"}
      - {name: account_number, type: string, from: $.account_number, description: "its number in your chart of accounts"}
      - {name: account_name, type: string, from: $.account_name, description: "its name there"}
      - {name: product, type: string, from: $.product, description: "limits the row to the product with this title"}
      - {name: valid_from, type: date, from: $.valid_from, format: *day, description: "first day on which the row applies"}
      - {name: valid_until, type: date, from: $.valid_until, format: *day, description: "last such day"}
    rules:
      - {name: required_fields, type: schema, required: [account, account_number]}

  # What a report's budget blocks compare metrics with. See docs/guides/month-end.md.
  - name: MetricBudget
    table: metric_budget
    streams: [metric_budget]
    loose_names: true
    key: {path: $.metric, and: [$.month, "$.dimension | $.metric", "$.dimension_value | $.metric"], rekey: true, unique: true}
    fields:
      - {name: metric, type: string, from: $.metric, description: "the metric's name or label, such as MRR"}
      - {name: month, type: date, from: $.month, format: month, description: "first day of the month"}
      - {name: amount, type: 'decimal(28,4)', from: $.amount, format: '1,234.56', description: "the planned value; null removes it"}
      - {name: dimension, type: string, from: $.dimension, description: "such as product; null for the metric's total"}
      - {name: dimension_value, type: string, from: $.dimension_value, description: "such as the product's title"}
    rules:
      - {name: required_fields, type: schema, required: [metric, month]}
      - {name: amount_in_usd, type: schema, path: $.amount, is: in_currency, says: "it must be in USD, and a percentage must be a fraction such as 0.95"}
