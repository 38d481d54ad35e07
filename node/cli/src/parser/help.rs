//! Groups the commands in `--help` by task. clap has no headings for subcommands.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue};
use clap::{CommandFactory as _, FromArgMatches as _};

use super::Cli;

/// The first group has the dozen commands that most people need.
const GROUPS: [(&str, &[&str]); 7] = [
    (
        "Common",
        &[
            "load", "sql", "table", "undo", "connect", "sync", "metric", "console", "apply",
            "status", "start", "stop",
        ],
    ),
    (
        "Ingest from sources",
        &["connector", "run", "schedule", "pack", "deadletter", "resolve", "quality"],
    ),
    ("Analyze", &["demo", "report", "mart", "explain", "lineage", "mcp"]),
    ("Search and publish", &["model", "sink", "lance"]),
    (
        "Control access and retention",
        &[
            "tenant",
            "plan",
            "user",
            "access",
            "token",
            "login",
            "logout",
            "sso",
            "audit",
            "retention",
            "hold",
            "erase",
        ],
    ),
    (
        "Operate",
        &[
            "export",
            "queries",
            "node",
            "check-config",
            "cluster",
            "backup",
            "storage",
            "monitoring",
            "webhook",
            "mail",
        ],
    ),
    ("Other", &["completions", "help"]),
];

/// Words from other tools, for which a similar spelling would be a misleading suggestion.
const SYNONYMS: [(&str, &[&str]); 5] = [
    ("sql", &["query", "select", "shell"]),
    ("load", &["import", "ingest", "upload"]),
    ("undo", &["revert", "rollback"]),
    ("connector", &["source", "sources"]),
    ("console", &["ui", "web"]),
];

fn command() -> clap::Command {
    let command = Cli::command();
    let header = *command.get_styles().get_header();
    let literal = *command.get_styles().get_literal();
    let mut text =
        format!("{{about}}\n\n{{usage-heading}} {{usage}}\n\n{header}Commands:{header:#}\n");
    for (heading, names) in GROUPS {
        text += &format!(" {header}{heading}{header:#}\n");
        for name in names {
            let about = command.find_subcommand(name).and_then(clap::Command::get_about);
            let about = about.map_or("Print the help of a command".to_owned(), ToString::to_string);
            text += &format!("  {literal}{name:12}{literal:#}  {about}\n");
        }
        text.push('\n');
    }
    command.help_template(format!("{text}{header}Options:{header:#}\n{{options}}"))
}

/// Parses a command line, which starts with the program's name.
pub(crate) fn parse(arguments: impl IntoIterator<Item = OsString>) -> Result<Cli, clap::Error> {
    let arguments = Vec::from_iter(arguments);
    let mut matches = command().try_get_matches_from(&arguments).map_err(|mut e| {
        let word =
            e.get(ContextKind::InvalidSubcommand).map(ToString::to_string).unwrap_or_default();
        let mut before = arguments.iter().take_while(|argument| **argument != *word);
        let is_nested = before
            .any(|argument| GROUPS.iter().flat_map(|group| group.1).any(|name| argument == name));
        let meant = SYNONYMS.iter().find(|(_, words)| !is_nested && words.contains(&word.as_str()));
        if let Some((name, _)) = meant {
            e.insert(ContextKind::SuggestedSubcommand, ContextValue::String((*name).to_owned()));
        }
        e
    })?;
    Cli::from_arg_matches_mut(&mut matches).map_err(|e| e.format(&mut command()))
}
