//! The bodies of requests and responses that pass through a node.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Bytes, BytesMut};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use hyper::body::{Body as HttpBody, Frame};
use lakewright_proto::Error;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::HeaderMap;

use crate::Busy;

/// The size of the flag and the length before each gRPC message.
pub(super) const PREFIX: usize = 5;

type Polled = Poll<Option<Result<Frame<Bytes>, Status>>>;

/// Returns a request's first message with its prefix, and leaves it in the body.
pub(super) async fn peek(body: &mut Body, limit: usize) -> Result<Option<Bytes>, Status> {
    let mut read = BytesMut::new();
    let end = loop {
        if let Some([_, length @ ..]) = read.first_chunk::<PREFIX>() {
            match u32::from_be_bytes(*length) as usize {
                length if length > limit => break None,
                length if read.len() >= PREFIX + length => break Some(PREFIX + length),
                _ => {}
            }
        }
        let frame = poll_fn(|cx| Pin::new(&mut *body).poll_frame(cx)).await.transpose()?;
        let Some(data) = frame.and_then(|frame| frame.into_data().ok()) else {
            *body = Body::empty();
            break None;
        };
        read.extend_from_slice(&data);
    };
    let read = read.freeze();
    *body = prefixed(read.clone(), std::mem::take(body));
    Ok(end.map(|end| read.slice(..end)))
}

/// Returns a body that starts with `first`.
pub(super) fn prefixed(first: Bytes, rest: Body) -> Body {
    Body::new(Prefixed { first, rest })
}

struct Prefixed {
    first: Bytes,
    rest: Body,
}

impl HttpBody for Prefixed {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Polled {
        match std::mem::take(&mut self.first) {
            first if first.is_empty() => Pin::new(&mut self.rest).poll_frame(cx),
            first => Poll::Ready(Some(Ok(Frame::data(first)))),
        }
    }
}

/// Another node's response. It ends with a status even if that node fails.
pub(super) struct Relayed {
    pub(super) body: Body,
    /// The error if the connection breaks.
    pub(super) lost: Error,
    /// Ends a response that would otherwise keep this node from stopping.
    pub(super) stop: BoxFuture<'static, Status>,
    pub(super) _busy: Option<Busy>,
}

impl HttpBody for Relayed {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Polled {
        let status = match self.stop.poll_unpin(cx) {
            Poll::Ready(status) => status,
            Poll::Pending => match ready!(Pin::new(&mut self.body).poll_frame(cx)) {
                Some(Err(_)) => self.lost.clone().into(),
                frame => return Poll::Ready(frame),
            },
        };
        self.body = Body::empty();
        self.stop = std::future::pending().boxed();
        let mut trailers = HeaderMap::new();
        Poll::Ready(Some(status.add_header(&mut trailers).map(|()| Frame::trailers(trailers))))
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }
}
