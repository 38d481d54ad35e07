//! The tenant's calendar, its model for semantic search, and the settings of its packs.

use askama::Template;
use chrono::Month;
use lakewright_api::admin as pb;
use lakewright_proto::Action;
use lakewright_storage::pack::EMBEDDING_MODEL;

use crate::web::{Context, Error, Form, Page, Response, Result, all_pages, fmt, optional};

struct Setting {
    name: String,
    value: String,
    default: String,
    description: String,
    /// Its values, in words.
    accepts: String,
}

impl Setting {
    fn is_flag(&self) -> bool {
        self.default.parse::<bool>().is_ok()
    }

    fn is_long(&self) -> bool {
        self.value.len().max(self.default.len()) > 60
    }
}

struct Pack {
    name: String,
    etag: String,
    settings: Vec<Setting>,
    /// Its embedding model, if it can have one.
    model: Option<String>,
}

#[derive(Template)]
#[template(path = "ingestion/settings.html")]
struct Settings<'a> {
    cx: &'a Context,
    calendar: pb::TenantCalendar,
    /// The name of each month, and whether the fiscal year starts with it.
    months: Vec<(&'static str, bool)>,
    packs: Vec<Pack>,
    /// The names of the models in the lake and of those in use.
    models: Vec<String>,
    /// The packs that can have a model, with their present one.
    searched: Vec<(String, String)>,
}

impl Settings<'_> {
    fn is_used(&self, model: &str) -> bool {
        self.searched.iter().map(|(_, used_model)| used_model.as_str()).max() == Some(model)
    }
}

/// Returns the comment above a setting in the text of `entities.yaml`.
fn description(entities: &str, name: &str) -> String {
    let block = entities.lines().skip_while(|line| line.trim_end() != "settings:").skip(1);
    let mut comment = Vec::new();
    for line in block.take_while(|line| line.is_empty() || line.starts_with([' ', '#'])) {
        match line.trim().strip_prefix('#') {
            Some(text) => comment.push(text.trim()),
            None if line.trim().split(':').next() == Some(name) => return comment.join(" "),
            None => comment.clear(),
        }
    }
    String::new()
}

fn configuring(cx: &Context, pack: &str) -> pb::ConfigurePackRequest {
    pb::ConfigurePackRequest { tenant: cx.tenant(), pack: pack.to_owned(), ..Default::default() }
}

/// Returns the pinned packs that have settings.
async fn packs(cx: &Context) -> Result<Vec<Pack>> {
    let request = pb::ListPacksRequest { tenant: cx.tenant(), ..Default::default() };
    let stored: Vec<pb::Pack> = all_pages!(cx, list_packs, packs, request);
    let mut packs = Vec::new();
    for pack in stored.into_iter().filter(|pack| pack.pinned_by.contains(&cx.tenant())) {
        let configured = optional(cx.admin().configure_pack(configuring(cx, &pack.name)).await)?;
        let Some(configured) = configured.filter(|configured| !configured.settings.is_empty())
        else {
            continue;
        };
        let request =
            pb::GetPackRequest { tenant: cx.tenant(), pack: configured.pack, prefer_pinned: false };
        let files = cx.admin().get_pack(request).await?.into_inner().files;
        let entities =
            files.into_iter().find(|file| file.path == "entities.yaml").unwrap_or_default();
        let entities = String::from_utf8_lossy(&entities.content);
        let mut settings = Vec::new();
        let mut model = None;
        for pb::PackSetting { name, value, default_value: default, accepts } in configured.settings
        {
            if name == EMBEDDING_MODEL {
                model = Some(value);
            } else {
                let description = description(&entities, &name);
                settings.push(Setting { name, value, default, description, accepts });
            }
        }
        packs.push(Pack { name: pack.name, etag: configured.etag, settings, model });
    }
    packs.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(packs)
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let request = pb::ConfigureCalendarRequest { tenant: cx.tenant(), ..Default::default() };
    let calendar = cx.admin().configure_calendar(request).await?.into_inner();
    let months = (1..=12_u8).filter_map(|number| Month::try_from(number).ok());
    let months = months
        .map(|month| (month.name(), month.number_from_month() == calendar.fiscal_year_starts));
    let months = months.collect();
    let packs = packs(&cx).await?;
    let searched = Vec::from_iter(
        packs.iter().filter_map(|pack| Some((pack.name.clone(), pack.model.clone()?))),
    );
    let request = pb::ListModelsRequest { tenant: cx.tenant(), ..Default::default() };
    let stored: Vec<pb::Model> = all_pages!(cx, list_models, models, request);
    let used = searched.iter().map(|(_, model)| model.clone()).filter(|model| !model.is_empty());
    let mut models = Vec::from_iter(stored.into_iter().map(|model| model.name).chain(used));
    models.sort();
    models.dedup();
    let page = Page::new("settings", "Settings").asset("ingestion.css").asset("ingestion.js");
    cx.render(page, &Settings { cx: &cx, calendar, months, packs, models, searched })
}

pub(super) async fn set_calendar(cx: Context, form: Form) -> Result<Response> {
    require_rights(&cx)?;
    let month = form.get("month").parse::<Month>();
    let month = month.map_err(|_| Error::invalid("choose the first month of the fiscal year"))?;
    let request = pb::ConfigureCalendarRequest {
        tenant: cx.tenant(),
        zone: form.get("zone").to_owned(),
        fiscal_year_starts: month.number_from_month(),
        etag: form.get("etag").to_owned(),
        ..Default::default()
    };
    let zone = cx.admin().configure_calendar(request).await?.into_inner().zone;
    let notice = format!("The fiscal year starts in {}, and days follow {zone}.", month.name());
    Ok(cx.redirect("/settings", &notice))
}

/// Sends only the changed settings, so that the others keep following their defaults.
pub(super) async fn set_pack(cx: Context, form: Form) -> Result<Response> {
    require_rights(&cx)?;
    let mut request = configuring(&cx, form.get("pack"));
    let old = cx.admin().configure_pack(request.clone()).await?.into_inner().settings;
    for setting in old {
        let Some(value) =
            form.all(&format!("set.{}", setting.name)).first().map(|text| text.trim())
        else {
            continue;
        };
        if value != setting.value {
            let value = if value == setting.default_value { "" } else { value }.to_owned();
            request.settings.push(pb::PackSetting { value, ..setting });
        }
    }
    form.get("etag").clone_into(&mut request.etag);
    let count = fmt::plural(request.settings.len() as u64, "setting");
    cx.admin().configure_pack(request).await?;
    Ok(cx.redirect("/settings", &format!("Changed {count}. Figures follow at their next refresh.")))
}

pub(super) async fn set_model(cx: Context, form: Form) -> Result<Response> {
    require_rights(&cx)?;
    let other = form.get("other").trim();
    let model = if other.is_empty() { form.get("model") } else { other };
    let mut changed = Vec::new();
    for pack in packs(&cx).await? {
        if pack.model.is_none_or(|old| old == model) {
            continue;
        }
        let name = EMBEDDING_MODEL.to_owned();
        let value = model.to_owned();
        let settings = vec![pb::PackSetting { name, value, ..Default::default() }];
        let etag = form.get(&format!("etag.{}", pack.name)).to_owned();
        let request = pb::ConfigurePackRequest { settings, etag, ..configuring(&cx, &pack.name) };
        if let Err(status) = cx.admin().configure_pack(request).await {
            let mut error = Error::from(status);
            if !changed.is_empty() {
                let done = changed.join(", ");
                let name = pack.name;
                error.message = format!("changed {done}, but not {name}: {}", error.message);
            }
            return Err(error);
        }
        changed.push(pack.name);
    }
    let notice = match model {
        "" => "Semantic search is off.".to_owned(),
        _ => format!("Search uses {model} as soon as its indexes are rebuilt."),
    };
    Ok(cx.redirect("/settings", &notice))
}

/// A form without changes makes only calls that read.
fn require_rights(cx: &Context) -> Result<()> {
    match cx.can(Action::ManagePacks) {
        true => Ok(()),
        false => Err(Error::denied("your role cannot change settings")),
    }
}
