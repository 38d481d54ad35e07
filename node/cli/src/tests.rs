//! CLI tests.

#![expect(clippy::unwrap_used, reason = "tests")]

mod manual;
mod shell;
mod terminal;

use std::sync::Arc;

use arrow_array::{Decimal128Array, Int64Array, ListArray, RecordBatch, StringArray};
use clap::{CommandFactory as _, Parser as _};
use lakewright_api::admin as api;
use lakewright_proto::ErrorCode;
use serde_json::json;
use tokio::net::TcpListener;
use tonic::{Code, Status};

use super::client::args::Globals;
use super::client::{explain, find_token};
use super::output::{self, Format, Output};
use super::*;

fn parse(words: &[&str]) -> Cli {
    Cli::try_parse_from(std::iter::once("lakewright").chain(words.iter().copied())).unwrap()
}

fn refused(words: &[&str]) -> String {
    Cli::try_parse_from(std::iter::once("lakewright").chain(words.iter().copied()))
        .unwrap_err()
        .to_string()
}

fn globals() -> Globals {
    parse(&["--token", "lw_x", "status"]).globals
}

#[test]
fn command_definitions_are_consistent() {
    Cli::command().debug_assert();
}

#[test]
fn representative_commands_parse() {
    for line in [
        "node --config cluster.toml --data-dir d --set flight.max_queries=8",
        "check-config --print-defaults",
        "status",
        "cluster init-ca certs",
        "cluster issue certs --node 2 --days 90 --address db2.example --address 10.0.0.2",
        "audit --limit 5",
        "tenant create acme --plan large",
        "tenant suspend acme",
        "user create --tenant acme --email a@b --role analyst,engineer",
        "user update --tenant acme a@b --status suspended",
        "token create --tenant acme --user a@b --ttl 90d",
        "token recover --data-dir d",
        "connector create --tenant acme --name opps --kind files --config {}",
        "connector clear-broken --tenant acme opps",
        "connector delete --tenant acme opps --yes",
        "run start --tenant acme opps --stream s --mode batch --follow",
        "run list --tenant acme --status failed -o json",
        "pack load packs/aws-partner --tenant acme --pin",
        "pack plan --tenant acme aws-partner",
        "pack diff --tenant acme packs/aws-partner --records 5000",
        "pack drift --tenant acme --entity opportunity",
        "table list --tenant acme --layer silver",
        "table verify --tenant acme silver.opportunity",
        "table verify --tenant acme silver.opportunity --from-bronze",
        "quality scores --tenant acme --entity opportunity",
        "quality results --tenant acme --failed",
        "quality alerts --tenant acme --kind freshness --connector opps -o json",
        "deadletter list --tenant acme --reason schema --open",
        "deadletter show --tenant acme 3/17 --raw",
        "deadletter replay --tenant acme 3/17 3/18 --follow",
        "lineage walk --tenant acme silver.opportunity",
        "lineage walk --tenant acme --address 3/17 --down",
        "backup create --to catalog.backup",
        "backup list --offline --config cluster.toml",
        "backup restore --config cluster.toml --from 0197 --yes",
        "backup release",
        "sql --output csv select",
    ] {
        parse(&line.split_whitespace().collect::<Vec<_>>());
    }
}

#[test]
fn invalid_arguments_are_rejected_with_a_reason() {
    assert!(refused(&["tenant", "crate"]).contains("create"));
    assert!(
        refused(&["connector", "create", "--name", "x", "--kind", "files", "--config", "{"])
            .contains("not valid JSON")
    );
    assert!(
        refused(&[
            "connector",
            "create",
            "--name",
            "x",
            "--kind",
            "files",
            "--config",
            "@/nowhere.json"
        ])
        .contains("cannot read /nowhere.json")
    );
    for flawed in
        [r#"{"secret_access_key":"hunter2","#, r#"{"a": hunter2}"#, "hunter2", r#"["hunter2"]"#]
    {
        for command in [
            &["connector", "create", "--name", "x", "--kind", "files"][..],
            &["connector", "update", "x"][..],
        ] {
            let summary = refused(&[command, &["--config", flawed][..]].concat());
            assert!(
                summary.contains("--config: the configuration is not")
                    && !summary.contains("hunter2"),
                "{summary}"
            );
            assert!(
                summary.contains("line 1 column") || summary.contains("a JSON object"),
                "{summary}"
            );
        }
    }
    assert!(refused(&["deadletter", "show", "17"]).contains("SHARD/OFFSET"));
    assert!(refused(&["lineage", "walk"]).contains("required"));
    assert!(refused(&["token", "create", "--ttl", "90"]).contains("not a duration"));
    assert!(refused(&["node", "--set", "x"]).contains("SECTION.KEY=VALUE"));
}

#[test]
fn flags_become_settings() {
    let Command::Node(args) =
        parse(&["--data-dir", "d", "node", "--set", "log.format=json"]).command
    else {
        unreachable!()
    };
    let config = load_config(&ConfigArgs {
        config: Some(concat!(env!("CARGO_MANIFEST_DIR"), "/../../cluster.toml").into()),
        ..args
    })
    .unwrap();
    assert_eq!(
        (config.node.data_dir.to_str(), config.log.format),
        (Some("d"), lakewright_server::config::LogFormat::Json)
    );
}

#[test]
fn token_comes_from_the_flag_or_data_directory() {
    let mut g = globals();
    assert_eq!(*find_token(&g).unwrap(), "lw_x");
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("admin.token"), "lw_y\n").unwrap();
    g.token = None;
    g.data_dir = Some(dir.path().to_owned());
    assert_eq!(find_token(&g).unwrap().trim(), "lw_y");
    g.data_dir = Some("/nowhere".into());
    let e = find_token(&g).unwrap_err();
    assert!(
        e.code == ErrorCode::Unauthenticated && e.message.contains("/nowhere/admin.token"),
        "{e}"
    );
}

#[test]
fn errors_suggest_a_remedy() {
    for (code, word) in [
        (Code::Unauthenticated, "token recover"),
        (Code::Aborted, "check the current state"),
        (Code::Unavailable, "nothing was changed"),
        (Code::Unknown, "the outcome is unknown"),
        (Code::Unimplemented, "check the node's version"),
    ] {
        let e = explain(&Status::new(code, "it failed"));
        assert!(e.message.starts_with("it failed (") && e.message.contains(word), "{e}");
    }
    assert_eq!(explain(&Status::new(Code::NotFound, "no such tenant")).message, "no such tenant");
}

#[tokio::test]
async fn unreachable_node_and_wrong_service_give_different_errors() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    drop(listener);
    let ctx = Context {
        globals: Globals { server: address.clone(), ..globals() },
        out: Output::new(Format::Json),
    };
    let e = ctx.admin().await.err().unwrap();
    assert!(
        e.code == ErrorCode::Unavailable
            && e.message.contains(&address)
            && e.message.contains("lakewright start"),
        "{e}"
    );

    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let server = listener.local_addr().unwrap().to_string();
    let incoming = tokio_stream::wrappers::TcpListenerStream::new(listener);
    let (_, health) = tonic_health::server::health_reporter();
    tokio::spawn(
        tonic::transport::Server::builder().add_service(health).serve_with_incoming(incoming),
    );
    let ctx = Context { globals: Globals { server, ..globals() }, out: Output::new(Format::Json) };
    let e = crate::commands::audit::status(&ctx).await.unwrap_err();
    assert!(e.message.contains("check the port"), "{e}");
}

#[tokio::test]
async fn lists_are_read_page_by_page_up_to_their_limit() {
    let page = |size: u32, token: String| async move {
        let first: u32 = if token.is_empty() { 0 } else { token.parse().unwrap() };
        let end = (first + size.min(2)).min(5);
        Ok((
            (first..end).collect::<Vec<_>>(),
            if end < 5 { end.to_string() } else { String::new() },
        ))
    };
    for (limit, shown) in [(None, 5), (Some(100), 5), (Some(5), 5), (Some(4), 4), (Some(0), 0)] {
        let listed = crate::client::lists::fetch(limit, page).await.unwrap();
        assert_eq!((listed.to_vec(), listed.has_more), (Vec::from_iter(0..shown), shown < 5));
    }
}

#[test]
fn tables_and_csv_show_the_chosen_columns() {
    let rows =
        [json!({ "a": "x,y", "n": 1, "l": ["p", "q"] }), json!({ "a": null, "n": 20, "l": [] })];
    let columns = [("A", "a"), ("N", "n"), ("L", "l")];
    assert_eq!(output::csv(&rows, &columns), "a,n,l\n\"x,y\",1,\"p, q\"\n,20,\n");
    let table = output::table(&rows, &columns);
    assert!(table.contains("x,y") && table.contains("p, q") && table.contains("┆ 20 ┆"), "{table}");
}

#[test]
fn views_format_enums_and_timestamps() {
    let run = api::IngestionRun {
        status: api::RunStatus::Settling.into(),
        mode: api::RunMode::Batch.into(),
        started_at: Some(prost_types::Timestamp { seconds: 1_700_000_000, nanos: 500_000_000 }),
        stats_json: r#"{"trigger":"manual"}"#.to_owned(),
        ledger: vec![api::LedgerEntry {
            entity: "opportunity".into(),
            outcomes: Some(api::Outcomes { inserted: 3, ..Default::default() }),
            ..Default::default()
        }],
        ..Default::default()
    };
    let v = crate::output::derived::json(&run);
    assert_eq!((v["status"].as_str(), v["mode"].as_str()), (Some("settling"), Some("batch")));
    assert_eq!(
        (v["started_at"].as_str(), v["ended_at"].is_null()),
        (Some("2023-11-14T22:13:20.500Z"), true)
    );
    assert_eq!(
        (v["stats_json"]["trigger"].as_str(), v["ledger"][0]["inserted"].as_u64()),
        (Some("manual"), Some(3))
    );
}

#[test]
fn progress_shows_records_bytes_and_rate() {
    let at = |s: i64| Some(prost_types::Timestamp { seconds: s, nanos: 0 });
    let p = |now: i64, records: u64| api::RunProgress {
        status: api::RunStatus::Running.into(),
        records,
        bytes: records * 1024,
        at: at(now),
        started_at: at(100),
        rejected: 2,
        ..Default::default()
    };
    let mut rate = crate::commands::progress::Rate::default();
    assert_eq!(rate.of(&p(101, 1000)), (1000.0, 1_024_000.0));
    let smoothed = rate.of(&p(102, 1000)).0;
    assert!((699.0..=701.0).contains(&smoothed), "{smoothed}");
    assert_eq!(
        crate::commands::progress::progress_message(&p(101, 1000), (1000.0, 1_048_576.0)),
        "1,000 records, 1000.00 KiB, 1,000/s, 1.00 MiB/s, running, 2 rejected"
    );
}

#[test]
fn alerts_of_followed_runs_are_deduplicated() {
    let alert = |subject: &str| api::Alert {
        kind: "connector_broken".into(),
        subject: subject.into(),
        ..Default::default()
    };
    let ended = [
        api::RunProgress { alerts: vec![alert("a"), alert("b")], ..Default::default() },
        api::RunProgress { alerts: vec![alert("a")], ..Default::default() },
    ];
    let reported: Vec<_> = crate::commands::progress::alerts_of(&ended)
        .iter()
        .map(|a| a["subject"].as_str().unwrap().to_owned())
        .collect();
    assert_eq!(reported, ["a", "b"]);
}

#[test]
fn pack_files_are_sorted_by_path() {
    let dir = tempfile::tempdir().unwrap();
    assert!(
        crate::commands::pack::read_dir(dir.path()).unwrap_err().message.contains("entities.yaml")
    );
    std::fs::create_dir(dir.path().join("marts")).unwrap();
    for (path, content) in [
        ("entities.yaml", "e"),
        ("marts/a.sql", "s"),
        ("notes.txt", "no"),
        (".hidden.yaml", "no"),
        ("a.yml", "y"),
    ] {
        std::fs::write(dir.path().join(path), content).unwrap();
    }
    let files: Vec<_> =
        crate::commands::pack::read_dir(dir.path()).unwrap().into_iter().map(|f| f.path).collect();
    assert_eq!(files, ["a.yml", "entities.yaml", "marts/a.sql"]);
}

#[test]
fn rows_of_every_type_can_be_shown() {
    let lists = ListArray::from_iter_primitive::<arrow_array::types::Int64Type, _, _>([
        Some(vec![Some(1), None]),
        None,
    ]);
    let money =
        Decimal128Array::from(vec![Some(12_345), None]).with_precision_and_scale(38, 2).unwrap();
    let batch = RecordBatch::try_from_iter([
        ("n", Arc::new(Int64Array::from(vec![1, 2])) as arrow_array::ArrayRef),
        ("s", Arc::new(StringArray::from(vec![Some("a,b"), None])) as _),
        ("money", Arc::new(money) as _),
        ("list", Arc::new(lists) as _),
    ])
    .unwrap();
    for format in [Format::Table, Format::Json, Format::Csv] {
        let mut printer = crate::output::sql::Printer::new(Output::new(format), usize::MAX);
        assert!(printer.write(&batch).unwrap());
        assert!(printer.write(&batch).unwrap());
        printer.finish().unwrap();
    }
    let mut few = crate::output::sql::Printer::new(Output::new(Format::Table), 1);
    assert!(!few.write(&batch).unwrap(), "the printer stops at the row limit");
    few.finish().unwrap();
}
