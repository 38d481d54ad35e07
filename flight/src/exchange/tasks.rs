//! Carries the messages of a [task](lakewright_actors::tasks) over one DoExchange call.

use std::sync::Arc;

use arrow_flight::FlightData;
use arrow_flight::flight_service_client::FlightServiceClient;
use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_actors::error::WorkError;
use lakewright_actors::handover::call::{Message, Messages};
use lakewright_actors::services::Services;
use lakewright_actors::task_server;
use lakewright_proto::NodeId;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status, Streaming};

use super::MAX_MESSAGE;
use super::channels::PeerChannels;

fn failed(status: Status) -> WorkError {
    WorkError::restart(status.message())
}

fn to_flight(message: Message) -> FlightData {
    FlightData::new().with_app_metadata(message.head).with_data_body(message.body)
}

fn from_flight(messages: Streaming<FlightData>) -> Messages {
    let message = |data: FlightData| Message { head: data.app_metadata, body: data.data_body };
    messages.map_ok(message).map_err(failed).boxed()
}

/// Starts a call to another node, and returns its responses.
pub(super) async fn call(
    channels: Arc<dyn PeerChannels>,
    to: NodeId,
    sent: mpsc::Receiver<Message>,
) -> Result<Messages, WorkError> {
    let stranger = || WorkError::restart("it is not a cluster member");
    let (channel, _) = channels.to(to).ok_or_else(stranger)?;
    let mut request = Request::new(ReceiverStream::new(sent).map(to_flight));
    channels.stamp(request.metadata_mut());
    let mut client = FlightServiceClient::new(channel).max_decoding_message_size(MAX_MESSAGE);
    Ok(from_flight(client.do_exchange(request).await.map_err(failed)?.into_inner()))
}

/// Answers the call of another node.
pub(super) fn serve(
    services: Arc<Services>,
    received: Streaming<FlightData>,
) -> BoxStream<'static, Result<FlightData, Status>> {
    let responses = task_server::serve(services, from_flight(received));
    responses.map_ok(to_flight).map_err(|e| Status::aborted(e.to_string())).boxed()
}
