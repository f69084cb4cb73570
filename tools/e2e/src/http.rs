//! Runs an HTTP server in the background of blocking code.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::sync::Notify;

/// A failure that replaces a response, if that response has it as an extension.
#[derive(Clone, Copy)]
pub(crate) enum NetworkFault {
    /// The connection stays open, and nothing arrives until [`HttpServer::resume`].
    Hang,
    /// The connection closes.
    Disconnect,
}

/// A running HTTP server. Dropping it closes the port and all connections.
pub(crate) struct HttpServer {
    pub(crate) address: SocketAddr,
    resumed: Arc<Notify>,
    _runtime: Runtime,
}

impl HttpServer {
    /// Listens on a free local port. `respond` receives that port and the path of each request.
    pub(crate) fn start(
        respond: impl Fn(u16, &str) -> Response<Vec<u8>> + Send + Sync + 'static,
    ) -> io::Result<HttpServer> {
        let runtime = Runtime::new()?;
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0"))?;
        let address = listener.local_addr()?;

        let respond = Arc::new(respond);
        let resumed = Arc::new(Notify::new());
        let signal = Arc::clone(&resumed);
        let service = service_fn(move |request: Request<Incoming>| {
            // Subscribe before the fault is chosen, or the signal could fall in between.
            let resumed = Arc::clone(&signal).notified_owned();
            let response = respond(address.port(), request.uri().path());
            deliver(response, resumed)
        });

        runtime.spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let stream = TokioIo::new(stream);
                tokio::spawn(http1::Builder::new().serve_connection(stream, service.clone()));
            }
        });

        Ok(HttpServer {
            address,
            resumed,
            _runtime: runtime,
        })
    }

    /// Answers the requests that hang.
    pub(crate) fn resume(&self) {
        self.resumed.notify_waiters();
    }
}

async fn deliver(
    response: Response<Vec<u8>>,
    resumed: impl Future<Output = ()>,
) -> io::Result<Response<Full<Bytes>>> {
    match response.extensions().get().copied() {
        Some(NetworkFault::Hang) => resumed.await,
        Some(NetworkFault::Disconnect) => return Err(io::ErrorKind::ConnectionReset.into()),
        None => {}
    }
    Ok(response.map(Full::from))
}
