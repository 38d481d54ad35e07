//! Shows the remedies of a message to a reader who has no terminal: as a button to the page that
//! performs the step, or by saying who can perform it.

use lakewright_api::admin as pb;
use lakewright_proto::{Action, Message, Remedy, Step};

use super::context::Context;
use super::error::Error;
use super::markup::{Markup, escape};
use super::params::{segment, url};

/// Returns a text of a response without its commands, for a place that has no room for buttons.
pub(crate) fn problem(text: &str, advice: &[pb::Advice]) -> String {
    lakewright_api::advice::message(text, advice).problem()
}

/// Returns the page of a table, which is a Silver table unless its name has a schema.
fn table_page(name: &str) -> String {
    let schema = if name.contains('.') { "" } else { "silver." };
    format!("/tables/{schema}{}", segment(name))
}

fn is_derived(table: &str) -> bool {
    table.split_once('.').is_some_and(|(schema, _)| schema != "silver")
}

/// Returns the page that performs a step, or `None` if only the CLI does.
fn page_of(remedy: &Remedy) -> Option<String> {
    let resource = remedy.resource();
    let in_list = |list: &str| match resource {
        Some(name) => format!("{list}/{}", segment(name)),
        None => list.to_owned(),
    };
    let of_table = |page: &str| resource.map_or("/tables".to_owned(), |t| table_page(t) + page);
    Some(match remedy.step {
        Step::Connect => "/new-connector".to_owned(),
        Step::ChangeCredentials if resource.is_some() => in_list("/connectors") + "/credentials",
        Step::UpdateConnector
        | Step::TestConnector
        | Step::DiscoverStreams
        | Step::ResetConnector
        | Step::DeleteConnector
        | Step::DeleteWithRecords
        | Step::ResumeConnector
        | Step::ClearBroken
        | Step::StartRun
        | Step::StartFullRun
        | Step::ReadAgain => in_list("/connectors"),
        Step::ReadStream => "/connectors".to_owned(),
        Step::CancelRun | Step::ListRuns | Step::ShowRun => in_list("/runs"),
        Step::ListDeadLetters | Step::ListRejectedOfRun | Step::ReplayDeadLetters => {
            url("/dead-letters", &[("run", resource.unwrap_or_default())])
        }
        Step::ShowQuality => "/tables".to_owned(),
        // The page of changes refuses a derived table.
        Step::DeleteTable if resource.is_some_and(is_derived) => return None,
        Step::Load => "/load".to_owned(),
        Step::Resolve
        | Step::Undo
        | Step::ListOperations
        | Step::RetypeColumn
        | Step::DeleteTable => of_table("/changes"),
        Step::DescribeTable => of_table(""),
        Step::UndeleteTable | Step::ListDeletedTables => "/deleted-tables".to_owned(),
        Step::ListMarts | Step::RebuildMart => {
            resource.map_or("/tables".to_owned(), |mart| table_page(&format!("gold.{mart}")))
        }
        Step::LoadPack | Step::PinPack => "/packs".to_owned(),
        Step::AddRates | Step::FollowRates => "/rates".to_owned(),
        Step::ListAlerts => "/alerts".to_owned(),
        Step::SetUpMail | Step::ListMailings => "/mail".to_owned(),
        Step::QueryMetric => "/metrics".to_owned(),
        Step::ShowClosing | Step::ExplainChange => {
            let month = remedy.arguments.last().map_or("", String::as_str);
            url("/close", &[("month", month)])
        }
        Step::ListModels | Step::AddModel | Step::RemoveModel => "/settings".to_owned(),
        Step::CreateToken | Step::RevokeToken => "/tokens".to_owned(),
        Step::CreateUser | Step::DeleteUser | Step::ShowAccess => "/users".to_owned(),
        Step::DeleteWebhook => "/alerts/destinations".to_owned(),
        Step::CreateTenant | Step::ResumeTenant | Step::ShowUsage => "/tenants".to_owned(),
        Step::ShowCluster | Step::ResumeNode | Step::RemoveNode | Step::CreateBackup => {
            "/cluster".to_owned()
        }
        _ => return None,
    })
}

/// Returns whether a step with this permission only shows something.
fn only_shows(action: Action) -> bool {
    use Action::{ListTables, ReadAlerts, ReadNode, ReadQuality, ReadRuns, ReadTables};
    matches!(action, ListTables | ReadAlerts | ReadNode | ReadQuality | ReadRuns | ReadTables)
}

impl Context {
    /// Returns a sentence that says who has a permission that the reader lacks.
    pub fn who_can(&self, action: Action) -> String {
        match self.session.required_roles.get(action.name()).filter(|roles| !roles.is_empty()) {
            Some(roles) => format!("A user with the role {roles} can do this."),
            None => "A system administrator can do this.".to_owned(),
        }
    }

    /// Returns a button for each remedy that the reader can follow here, and a sentence for the others.
    pub fn buttons<'a>(&self, remedies: impl IntoIterator<Item = &'a Remedy>) -> Markup {
        let mut pages: Vec<String> = Vec::new();
        let mut buttons = String::new();
        let mut sentences: Vec<String> = Vec::new();
        for remedy in remedies {
            let label = remedy.step.label();
            let action = remedy.step.action();
            let sentence = match page_of(remedy) {
                _ if !self.can(action) => format!("{label}: {}", lower(&self.who_can(action))),
                Some(page) if pages.contains(&page) => continue,
                Some(page) if page != self.session.uri.path() => {
                    let href = escape(&page);
                    buttons += &format!(r#" <a class="button small" href="{href}">{label}</a>"#);
                    pages.push(page);
                    continue;
                }
                Some(_) if only_shows(action) => continue,
                None if !remedy.step.is_option() => {
                    buttons += &in_terminal(remedy);
                    continue;
                }
                // The control is on this page, or on the form that was sent.
                _ => format!("{label}."),
            };
            if !sentences.contains(&sentence) {
                sentences.push(sentence);
            }
        }
        if !sentences.is_empty() {
            buttons +=
                &format!(r#" <span class="next-step">{}</span>"#, escape(&sentences.join(" ")));
        }
        Markup(buttons)
    }

    /// Shows a message with its remedies.
    pub fn show_message(&self, message: &Message) -> Markup {
        Markup(escape(&message.problem()) + &self.buttons(message.remedies()).0)
    }

    /// Shows a text of a response with its remedies.
    pub fn show(&self, text: &str, advice: &[pb::Advice]) -> Markup {
        self.show_message(&lakewright_api::advice::message(text, advice))
    }

    /// Shows an error with its remedies.
    pub fn show_error(&self, error: &Error) -> Markup {
        Markup(escape(&error.message) + &self.buttons(&error.remedies).0)
    }
}

/// Gives the command of a step that has no page to a reader who may run it.
fn in_terminal(remedy: &Remedy) -> String {
    format!(
        r#" <span class="next-step">{} in a terminal: <code>{}</code></span>"#,
        remedy.step.label(),
        escape(&remedy.command())
    )
}

fn lower(sentence: &str) -> String {
    let mut letters = sentence.chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}

#[cfg(test)]
mod tests {
    use super::{Step, page_of};

    #[test]
    fn only_a_silver_table_is_deleted_on_a_page() {
        let page = |table: &str| page_of(&Step::DeleteTable.on(table));
        assert_eq!(page("deal").as_deref(), Some("/tables/silver.deal/changes"));
        assert_eq!(page("gold.totals"), None);
    }
}
