//! Describes an exported picture to someone who cannot see it.

use super::Snapshot;
use crate::explain::status::{cluster_status, observed_status};
use crate::sequence::viewport::ViewWindow;
use crate::timeline::{Position, join_sentences};
use crate::{i18n, t};

pub(super) fn cluster(snapshot: &Snapshot) -> String {
    let subject = t!(
        "export-alt-cluster",
        count = snapshot.run.world().hosts().len(),
        time = i18n::time(snapshot.pacer.now().0)
    );
    let caption = snapshot.frame.caption.as_deref().unwrap_or("");
    join_sentences(&[&subject, &state(snapshot), caption])
}

pub(super) fn sequence(snapshot: &Snapshot, window: ViewWindow) -> String {
    let subject = t!(
        "export-alt-sequence",
        count = snapshot.run.server_lanes(),
        from = i18n::time(window.from as u64),
        until = i18n::time((window.from + window.span) as u64)
    );
    let caption = snapshot.frame.caption.as_deref().unwrap_or("");
    join_sentences(&[&subject, &timed_state(snapshot), caption])
}

pub(super) fn animation(snapshot: &Snapshot, from: Position, captions: &[String]) -> String {
    let subject = t!(
        "export-alt-animation",
        from = i18n::time(from.time.0),
        until = i18n::time(snapshot.pacer.now().0)
    );
    let end = timed_state(snapshot);

    let mut sentences = vec![subject.as_str()];
    sentences.extend(captions.iter().map(String::as_str));
    sentences.push(&end);
    join_sentences(&sentences)
}

fn timed_state(snapshot: &Snapshot) -> String {
    t!(
        "export-alt-state",
        time = i18n::time(snapshot.pacer.now().0),
        state = state(snapshot)
    )
}

/// Returns the status at the playhead: who leads, and what is broken.
fn state(snapshot: &Snapshot) -> String {
    let world = snapshot.run.world();
    let (headline, details) = if snapshot.is_external {
        observed_status(world)
    } else {
        let status = cluster_status(world);
        (status.headline, status.reason)
    };
    join_sentences(&[&headline, &details])
}
