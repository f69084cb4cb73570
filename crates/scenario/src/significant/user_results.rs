//! Sums up the user's requests at one client, for that client's panel.

use raftworks_sim::{ClientId, Invocation, World};

use super::{RequestStage, SignificantEvent};

/// The results of the requests that the user has made at one client. A scenario's steps use the
/// same clients, and do not count.
#[derive(Clone, Debug)]
pub struct UserResults {
    /// The client.
    pub client: ClientId,
    /// Number of requests whose result the client has received.
    pub completed: u64,
    /// The latest news about a request that the client no longer waits for.
    pub latest: (Invocation, RequestStage),
}

/// Adds the `significant` outcomes of the last event of `world` to the results of their clients.
pub(super) fn observe(all: &mut Vec<UserResults>, world: &World, significant: &[SignificantEvent]) {
    for event in significant {
        let SignificantEvent::Request {
            client,
            request,
            stage,
            is_from_user: true,
        } = event
        else {
            continue;
        };

        // A resent request keeps its first result.
        let is_copy = matches!(
            stage,
            RequestStage::Repeated(_) | RequestStage::DuplicateSkipped
        );
        let mut pending = world.clients()[client.0 as usize].in_flight().iter();
        if is_copy || pending.any(|other| other.invocation.sequence() == request.sequence()) {
            continue;
        }

        let is_completed = matches!(stage, RequestStage::Completed(_) | RequestStage::Stale(_));
        let latest = (request.clone(), stage.clone());
        match all.iter_mut().find(|results| results.client == *client) {
            Some(results) => {
                results.completed += u64::from(is_completed);
                results.latest = latest;
            }
            None => all.push(UserResults {
                client: *client,
                completed: u64::from(is_completed),
                latest,
            }),
        }
    }
}
