//! Infers a group's table and key, and resolves ambiguous formats with the user.

use lakewright_actors::packs::infer::forecast::Forecast;
use lakewright_actors::packs::infer::keys::{Choice, Evidence, Identity, Load};
use lakewright_actors::packs::infer::nested::Nesting;
use lakewright_actors::packs::infer::stored::source_pack;
use lakewright_actors::packs::infer::{
    Ambiguity, DayPosition, DecimalSeparator, FormatHints, Table,
};
use lakewright_api::admin::LoadOptions;
use lakewright_proto::{Advise as _, Error, Step};
use lakewright_storage::pack::Nested;

use super::nested;
use crate::client::Client;
use crate::decode::examine::{Scan, scan};
use crate::decode::groups::{self, Group};
use crate::find::{LocalFile, no_records};
use crate::{invalid, options};

/// The result of reading a group's files.
pub(super) struct Examined {
    pub table: Table,
    pub identity: Identity,
    pub evidence: Evidence,
    /// The number of records in each input, including malformed ones.
    pub records: Vec<u64>,
    /// The names of the objects below a URL.
    pub objects: Vec<String>,
    pub notices: Vec<String>,
    /// Set if only the beginning was read. The number of records is then an estimate.
    pub forecast: Option<Forecast>,
}

impl Examined {
    /// Returns whether the files share keys.
    pub fn is_ordered(&self) -> bool {
        self.identity.is_keyed() && self.evidence.shared > 0
    }
}

/// Infers a group's table and verifies its key over every record.
pub(super) async fn examine(
    client: &Client,
    group: &Group,
    options: &LoadOptions,
    load: Load<'_>,
) -> Result<Examined, Error> {
    let scanned = scan(group, options::formats(options)?, load, client).await?;
    conclude(client, group, options, load, scanned).await
}

/// Infers a group's table and key from its scan.
pub(super) async fn conclude(
    client: &Client,
    group: &Group,
    options: &LoadOptions,
    load: Load<'_>,
    Scan { inference, key, mut evidence, beginnings, records, objects }: Scan,
) -> Result<Examined, Error> {
    let mut answers = options::formats(options)?;
    let finish = |answers: FormatHints| {
        let mut table = inference.finish(&group.name, answers);
        if let Some(stored) = load.stored {
            table.learn_from(&stored.entity, true);
        }
        table
    };
    let mut table = finish(answers);
    while let Some(ambiguity) = table.ambiguities.first().filter(|_| options.interactive) {
        ask(client, ambiguity, &mut answers).await?;
        table = finish(answers);
    }
    let [first_rows, second_rows] = beginnings;
    evidence.are_unrelated =
        evidence.is_row_number && first_rows.is_unrelated(&second_rows, &table.fields, &key);
    if load.stored.is_some() && !load.replaces {
        // Whether files that share keys belong together is decided as for a folder.
        evidence.identical = evidence.shared;
        evidence.are_unrelated = false;
    }
    let (identity, notice) = load.decide(&mut table, key, evidence)?;
    // A remark explains the inferred type, which an existing column need not have.
    let added = load.stored.map(|stored| table.new_fields(&stored.entity));
    let remarks = added.as_ref().unwrap_or(&table.fields).iter().filter_map(|f| f.remark.clone());
    let mut notices: Vec<String> = remarks.collect();
    notices.extend(notice.map(|notice| client.text(notice)));
    Ok(Examined { table, identity, evidence, records, objects, notices, forecast: None })
}

/// Describes each ambiguity and the option that resolves it.
pub(super) fn ambiguity_messages(client: &Client, table: &Table) -> Vec<String> {
    let describe = |doubt: &Ambiguity| match doubt {
        Ambiguity::DayPosition(column, value) => {
            format!("column {column} has the ambiguous date {value}")
                .advise("; use {} or {}", [Step::DayFirst, Step::MonthFirst])
        }
        Ambiguity::DecimalSeparator(column, value) => {
            format!("column {column} has the ambiguous number {value}")
                .advise("; use {} or {}", [Step::DecimalPoint, Step::DecimalComma])
        }
    };
    table.ambiguities.iter().map(|doubt| client.text(describe(doubt))).collect()
}

async fn ask(client: &Client, doubt: &Ambiguity, answers: &mut FormatHints) -> Result<(), Error> {
    match doubt {
        Ambiguity::DayPosition(column, value) => {
            let question = format!(
                "Column {column} contains {value}. Does the day (d) or the month (m) come first?"
            );
            let is_first = client.ask(question, ["d", "m"]).await?;
            answers.days = Some(if is_first { DayPosition::First } else { DayPosition::Second });
        }
        Ambiguity::DecimalSeparator(column, value) => {
            let question = format!(
                "Column {column} contains {value}. Is the decimal separator a point (p) or a \
                 comma (c)?"
            );
            let is_point = client.ask(question, ["p", "c"]).await?;
            answers.points =
                Some(if is_point { DecimalSeparator::Point } else { DecimalSeparator::Comma });
        }
    }
    Ok(())
}

/// Returns the `entities.yaml` for files on the user's own machine, without a node.
///
/// # Errors
/// Fails if the files have no records.
pub async fn infer(
    client: Client,
    files: &[LocalFile],
    options: &LoadOptions,
) -> Result<String, Error> {
    let groups::Found { groups, skipped, .. } = groups::find(None, &client, files, options).await?;
    let Some(first) = groups.first() else { return Err(no_records(files, &skipped)) };
    let choice = options::choice(options);
    let mut notices = skipped;
    let mut tables = Vec::new();
    for group in &groups {
        let load = Load { choice: &choice, stored: None, replaces: false };
        let mut examined = examine(&client, group, options, load).await?;
        notices.extend(ambiguity_messages(&client, &examined.table));
        notices.extend(examined.notices);
        notices.extend(examined.table.guessed_key().filter(|_| choice == Choice::Automatic));
        if let Some(sheet) = group.sheet() {
            sheet.clone_into(&mut examined.table.stream);
        }
        tables.push(examined.table);
    }
    let mut taken = tables.iter().map(|table| table.name.clone()).collect();
    let mut nesting = Nesting::new(source_pack(&first.name, &tables, &[])?, &mut taken, false);
    if let Some(mode) = Nested::parse(&options.nested)?.filter(|mode| *mode != Nested::Json) {
        for (group, table) in groups.iter().zip(&tables) {
            let survey = nested::survey(&client, group, mode).await?;
            nesting.apply(&table.name, &survey).map_err(invalid)?;
        }
    }
    for notice in notices.into_iter().chain(nesting.notices) {
        client.notice(notice).await;
    }
    nesting.draft.render()
}
