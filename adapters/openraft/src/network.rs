//! openraft's remote procedure calls, as pairs of messages on the simulator's network.

use std::fmt;
use std::time::Duration;

use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{AsyncRuntime, EmptyNode, RaftNetworkFactory, RaftNetworkV2};
use raftworks_harness::MessageInfo;
use tokio::sync::oneshot;

use crate::host::Host;
use crate::runtime::Runtime;
use crate::{Raft, Snapshot, Types, Vote, report};

/// A request or a response.
#[derive(Clone)]
pub struct Message {
    /// The number that pairs a response with its request.
    call: u64,
    body: Body,
    /// The meaning of the message. That of a response depends on its request.
    pub(crate) info: MessageInfo,
}

#[derive(Clone)]
enum Body {
    Request(Request),
    Response(Response),
}

#[derive(Clone, Debug)]
pub(crate) enum Request {
    Vote(VoteRequest<Types>),
    PreVote(VoteRequest<Types>),
    Append(AppendEntriesRequest<Types>),
    Snapshot(Vote, Snapshot),
    Transfer(TransferLeaderRequest<Types>),
}

#[derive(Clone, Debug)]
pub(crate) enum Response {
    Vote(VoteResponse<Types>),
    Append(AppendResult<Types>),
    Snapshot(SnapshotResponse<Types>),
    Transfer(TransferLeaderResponse<Types>),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.body {
            Body::Request(request) => request.fmt(f),
            Body::Response(response) => response.fmt(f),
        }
    }
}

/// Serves a request, or passes a response to the call that awaits it.
pub(crate) async fn receive(raft: Raft, host: Host, from: u64, message: Message) {
    let call = message.call;
    match message.body {
        Body::Request(request) => {
            if let Some(response) = serve(&raft, request.clone()).await {
                let info = report::response(&request, &response);
                let body = Body::Response(response);
                host.io(move |io| io.send(from, Message { call, body, info }));
            }
        }
        Body::Response(response) => {
            // The call may have timed out, or this response may be a duplicate.
            let caller = host.lock().calls.remove(&call);
            if let Some(caller) = caller {
                _ = caller.send(response);
            }
        }
    }
}

/// Returns the response, or `None` if openraft has stopped.
async fn serve(raft: &Raft, request: Request) -> Option<Response> {
    Some(match request {
        Request::Vote(request) => Response::Vote(raft.vote(request).await.ok()?),
        Request::PreVote(request) => Response::Vote(raft.pre_vote(request).await.ok()?),
        Request::Append(request) => Response::Append(raft.append_entries(request).await.ok()?),
        Request::Snapshot(vote, snapshot) => {
            Response::Snapshot(raft.install_full_snapshot(vote, snapshot).await.ok()?)
        }
        Request::Transfer(request) => {
            Response::Transfer(raft.handle_transfer_leader(request).await.ok()?)
        }
    })
}

/// The factory of a node's clients.
pub(crate) struct Network {
    pub(crate) host: Host,
    /// The time after which a call fails.
    pub(crate) timeout: Duration,
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Client;

    async fn new_client(&mut self, to: u64, _: &EmptyNode) -> Client {
        Client {
            host: self.host.clone(),
            timeout: self.timeout,
            to,
        }
    }
}

/// A connection to one server.
pub(crate) struct Client {
    host: Host,
    timeout: Duration,
    to: u64,
}

impl Client {
    async fn call(&self, request: Request) -> Result<Response, NetworkError<Types>> {
        let (sender, receiver) = oneshot::channel();
        let call = self.register_call(sender);

        let to = self.to;
        let info = report::request(&request, to);
        let body = Body::Request(request);
        self.host
            .io(move |io| io.send(to, Message { call, body, info }));

        match Runtime::timeout(self.timeout, receiver).await {
            Ok(Ok(response)) => Ok(response),
            _ => Err(NetworkError::from_string("timed out")),
        }
    }

    /// Returns the number of a new call, whose response will go to `sender`.
    fn register_call(&self, sender: oneshot::Sender<Response>) -> u64 {
        let mut state = self.host.lock();
        // A call that has timed out or was canceled leaves its sender behind.
        state.calls.retain(|_, caller| !caller.is_closed());

        state.last_call += 1;
        let call = state.last_call;
        state.calls.insert(call, sender);
        call
    }
}

/// Makes a call, and returns the contents of its response, which is of the variant `$kind`.
macro_rules! call {
    ($client:expr, $request:expr, $kind:ident) => {
        match $client.call($request).await? {
            Response::$kind(response) => Ok(response),
            other => unreachable!("{other:?} responds to another kind of request"),
        }
    };
}

impl RaftNetworkV2<Types> for Client {
    type SnapshotData = u64;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Result<AppendResult<Types>, RPCError<Types>> {
        call!(self, Request::Append(request), Append)
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        call!(self, Request::Vote(request), Vote)
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        call!(self, Request::PreVote(request), Vote)
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        let call = async { call!(self, Request::Snapshot(vote, snapshot), Snapshot) };
        match Runtime::select2(cancel, call).await {
            openraft::rt::Select2::First(closed) => Err(closed.into()),
            openraft::rt::Select2::Second(result) => result,
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        _: RPCOption,
    ) -> Result<TransferLeaderResponse<Types>, RPCError<Types>> {
        call!(self, Request::Transfer(request), Transfer)
    }
}
