//! Reads the pages of a table with a key, one ahead of its caller, by blocks or in key order.

use std::sync::Arc;

use lakewright_connector::SourceError;
use lakewright_connector::postgres::retry;
use tokio_util::task::AbortOnDropHandle;

use super::blocks::Blocks;
use super::page::Page;
use super::session::Session;
use super::table::{PAGE_BYTES, PAGE_ROWS, Table};

/// The size of the first page, before row sizes are known.
const FIRST_ROWS: usize = 16;
/// What a value adds to a record besides its text and the name of its column.
const VALUE_BYTES: usize = 8;

/// Where the next page starts.
#[derive(Clone)]
pub enum Place {
    Blocks(Blocks),
    /// After this key, unless it is empty.
    Key(Vec<String>),
}

/// The rows to read.
pub struct Selection {
    pub session: Arc<Session>,
    pub table: Arc<Table>,
    /// Selects them in key order. [`Blocks`] has its own list of partitions.
    pub condition: String,
    pub is_one_row: bool,
}

#[derive(Clone)]
struct Request {
    place: Place,
    /// The number of rows in about one batch.
    limit: usize,
    has_ended: bool,
}

/// A page, and the request that follows it.
type Answer = Result<(Page, Request), SourceError>;

pub struct Pager {
    selection: Arc<Selection>,
    request: Request,
    /// Answers the request. As a task, it frees the shared connection even if the caller pauses.
    ahead: Option<AbortOnDropHandle<Answer>>,
}

impl Pager {
    pub fn new(selection: Selection, place: Place) -> Self {
        let limit = if selection.is_one_row { 1 } else { FIRST_ROWS };
        let has_row = matches!(&place, Place::Key(key) if !key.is_empty());
        let request = Request { place, limit, has_ended: selection.is_one_row && has_row };
        Self { selection: Arc::new(selection), request, ahead: None }
    }

    /// Returns the place after the last page that was returned.
    pub fn place(&self) -> &Place {
        &self.request.place
    }

    /// Returns the next page, which may be empty. After a failure, it tries the same page again.
    pub async fn next(&mut self) -> Result<Option<Page>, SourceError> {
        let Some(task) = self.ahead.take().or_else(|| self.start()) else { return Ok(None) };
        let (page, request) =
            task.await.map_err(|e| retry(format!("cannot read a page: {e}")))??;
        self.request = request;
        self.ahead = self.start();
        Ok(Some(page))
    }

    fn start(&self) -> Option<AbortOnDropHandle<Answer>> {
        if self.request.has_ended {
            return None;
        }
        let answer = Arc::clone(&self.selection).answer(self.request.clone());
        Some(AbortOnDropHandle::new(tokio::spawn(answer)))
    }
}

impl Selection {
    async fn answer(self: Arc<Self>, mut request: Request) -> Answer {
        let page = match &mut request.place {
            Place::Blocks(blocks) => {
                let Some(page) = blocks.read(&self.session, &self.table, request.limit).await?
                else {
                    // Reading the blocks again might never end on a table that is often rewritten.
                    tracing::info!("the table has changed its files; copying it in key order");
                    request.place = Place::Key(Vec::new());
                    return Ok((Page::default(), request));
                };
                request.has_ended = blocks.has_ended();
                page
            }
            Place::Key(key) => {
                let select = self.table.page_query(&self.condition, key, request.limit);
                let page = Page::read(&self.session, &select, self.table.columns.len()).await?;
                if let Some(last) = page.rows().checked_sub(1) {
                    let part = |at| page.get(last, at).unwrap_or_default().to_owned();
                    *key = self.table.key_positions().into_iter().map(part).collect();
                }
                request.has_ended = self.is_one_row || !page.is_full(request.limit);
                page
            }
        };
        if let Some(text) = page.bytes().checked_div(page.rows()) {
            let names: usize = self.table.columns.iter().map(|c| c.name.len() + VALUE_BYTES).sum();
            let fitting = PAGE_BYTES / (text + names);
            request.limit = fitting.clamp(1, PAGE_ROWS.min(request.limit * 8));
        }
        Ok((page, request))
    }
}
