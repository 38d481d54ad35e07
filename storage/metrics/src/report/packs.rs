//! The reports in a tenant's packs, and their checks before a pack is pinned.
//!
//! A built-in pack **lends** a report when its current version supplies it, although the tenant has
//! not pinned that version.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_catalog::keyspace::{PackPins, Packs};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::TenantId;
use lakewright_storage::error::Result;
use lakewright_storage::pack::{Pack, PackFault};
use lakewright_storage::paths::is_identifier;

use super::check::{cached, read};
use super::{Block, Report, Selection};
use crate::definitions::is_builtin;
use crate::load::{for_tenant, with_packs};
use crate::{Definitions, TableModelName};

const FOLDER: &str = "reports/";
/// The most reports in a pack.
const MAX_REPORTS: usize = 50;

type File = (String, Vec<u8>);
/// The name of each built-in pack, with the path and text of its files.
pub type Builtin = &'static [(&'static str, &'static [(&'static str, &'static str)])];

/// A valid report of a pack.
#[derive(Clone, Debug)]
pub struct PackReport {
    /// The name of its file.
    pub name: String,
    /// The pack's name.
    pub pack: String,
    /// Whether it is from the current version of a built-in pack, which the tenant has not pinned.
    pub is_lent: bool,
    /// The file's text.
    pub text: String,
    /// The definition.
    pub report: Arc<Report>,
}

/// Returns the name of the report that a path within a pack contains, if any.
pub fn name_of(path: &str) -> Option<&str> {
    let file = path.strip_prefix(FOLDER)?;
    file.strip_suffix(".yaml").or_else(|| file.strip_suffix(".yml"))
}

/// Returns whether a path within a pack contains a report.
pub fn is_report_file(path: &str) -> bool {
    name_of(path).is_some()
}

fn is_name(name: &str) -> bool {
    is_identifier(&name.replace('-', "_"))
}

/// Earlier releases stored any file, so an invalid one is not a report.
fn valid(pack: &str, is_lent: bool, path: &str, text: &str) -> Option<PackReport> {
    let name = name_of(path).filter(|name| is_name(name))?.to_owned();
    let report = cached(text).ok()?;
    Some(PackReport { name, pack: pack.to_owned(), is_lent, text: text.to_owned(), report })
}

/// Returns the reports of the pinned packs, given by name, and those that the built-in packs lend.
pub fn of_packs(
    pinned: &[(&str, &[File])],
    definitions: &Definitions,
    builtin: Builtin,
) -> Vec<PackReport> {
    let mut all = Vec::new();
    for (pack, files) in pinned {
        let of_file = |(path, content): &File| {
            let content = is_report_file(path).then_some(content)?;
            valid(pack, false, path, std::str::from_utf8(content).ok()?)
        };
        all.extend(files.iter().filter_map(of_file));
    }
    let has_builtin = pinned.iter().any(|(pack, _)| is_builtin(pack));
    // A copy of a built-in pack can have another name.
    let is_defined = |name: &String| {
        let (model, metric) = name.split_once('.').unwrap_or_default();
        definitions.model(model).is_some_and(|model| model.metric(metric).is_some())
    };
    let applies = |lent: &PackReport| {
        has_builtin || lent.report.blocks.iter().filter_map(|b| b.metrics.first()).any(is_defined)
    };
    for (pack, files) in builtin {
        if all.iter().all(|report| report.pack != *pack) {
            let lent = files.iter().filter_map(|(path, text)| valid(pack, true, path, text));
            all.extend(lent.filter(applies));
        }
    }
    // The last of one name remains.
    all.sort_by_key(|report| (!report.is_lent, !is_builtin(&report.pack)));
    BTreeMap::from_iter(all.into_iter().map(|report| (report.name.clone(), report)))
        .into_values()
        .collect()
}

/// Returns the errors in a pack's reports. The packs `beside` it are pinned at the same time.
///
/// A report that is built in or already pinned is refused only if this version would break it.
pub fn check(
    view: &View<'_>,
    tenant: TenantId,
    pack: &Pack,
    files: &[File],
    beside: &[&[File]],
    builtin: Builtin,
) -> Result<Vec<PackFault>> {
    let is_shipped = |(path, content): &File| {
        let mut shipped = builtin.iter().flat_map(|(_, files)| files.iter());
        shipped.any(|(shipped_path, text)| shipped_path == path && text.as_bytes() == content)
    };
    // Earlier releases let a pack have any file in this folder.
    let is_report = |(path, content): &File| {
        is_report_file(path) && String::from_utf8_lossy(content).contains("blocks")
    };
    let custom_reports = Vec::from_iter(files.iter().filter(|f| is_report(f) && !is_shipped(f)));
    if custom_reports.is_empty() {
        return Ok(Vec::new());
    }
    let before = for_tenant(view, tenant)?;
    let after = with_packs(view, tenant, &[beside, &[files]].concat())?;
    let mut stored = BTreeMap::new();
    for ((_, name), hash) in view.scan::<PackPins>(&tenant)? {
        stored.insert(name, view.get::<Packs>(&hash)?.map(|p| p.contents()).unwrap_or_default());
    }
    let old = stored.remove(pack.name()).unwrap_or_default();
    let mut faults = Vec::new();
    for (count, file) in custom_reports.into_iter().enumerate() {
        let path = &file.0;
        let is_new = !old.contains(file);
        let mut fault = |line: u32, message: String| {
            faults.push(PackFault { file: path.clone(), line, message });
        };
        let (report, lines) = match read(&String::from_utf8_lossy(&file.1)) {
            Ok(parsed) => parsed,
            Err(e) if is_new => {
                fault(e.line, e.message);
                continue;
            }
            Err(_) => continue,
        };
        if let Some(why) = refusal(file, count, &stored).filter(|_| is_new) {
            fault(0, why);
        }
        let is_readable = |block: &Block| {
            block.packs.iter().all(|name| stored.contains_key(name) || name == pack.name())
                && block.metrics.first().is_none_or(|name| TableModelName::parse(name).is_none())
        };
        for (block, line) in report.blocks.iter().zip(lines).filter(|(b, _)| is_readable(b)) {
            let error = |all: &Definitions| block.resolve(all, &Selection::default()).err();
            if let Some(e) = error(&after).filter(|_| is_new || error(&before).is_none()) {
                fault(line, block.fault(&e.message));
            }
        }
    }
    Ok(faults)
}

/// Returns why a pack cannot have a report file after `count` others.
fn refusal(file: &File, count: usize, others: &BTreeMap<String, Vec<File>>) -> Option<String> {
    let name = name_of(&file.0)?;
    if !is_name(name) {
        return Some(
            "a report's name must have only lower-case letters, digits, '-' and '_'".to_owned(),
        );
    } else if std::str::from_utf8(&file.1).is_err() {
        return Some("the file is not valid UTF-8".to_owned());
    } else if count == MAX_REPORTS {
        return Some(format!("a pack can have at most {MAX_REPORTS} reports"));
    }
    let has_it = |files: &[File]| files.iter().any(|(path, _)| name_of(path) == Some(name));
    let (pack, _) = others.iter().find(|(pack, files)| !is_builtin(pack) && has_it(files))?;
    Some(format!("the pack {pack} already has a report {name}"))
}
