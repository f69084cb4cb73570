//! Reproduces the bugs in `docs/findings.md` with noraft's public API and no simulator.
//!
//! Each test asserts the faulty behavior, so it fails once a release fixes the bug. Every message
//! comes from a real node, and the tests only delay or lose them.

use noraft::{Action, Node, NodeId};

#[test]
fn restart_during_the_leaders_removal_prevents_all_elections() {
    let ids = [NodeId::new(0), NodeId::new(1)];
    let mut nodes = ids.map(Node::start);
    nodes[0].create_cluster(&ids);
    settle(&mut nodes);

    // The joint configuration commits, and the leader appends the final one, without itself.
    let joint = nodes[0].config().to_joint_consensus(&[], &[ids[0]]);
    assert!(!nodes[0].propose_config(joint).is_invalid());
    send(&mut nodes, 0);
    send(&mut nodes, 1);
    assert!(!nodes[0].config().contains(ids[0]));

    // It restarts with its whole log before it has sent that entry.
    let old = &nodes[0];
    nodes[0] = Node::restart(
        ids[0],
        old.current_term(),
        old.voted_for(),
        old.log().clone(),
    );

    // Server 0 no longer campaigns, and it refuses its vote because its log is longer.
    for id in [0, 1].repeat(100) {
        nodes[id].handle_election_timeout();
        settle(&mut nodes);
        assert!(nodes.iter().all(|node| !node.role().is_leader()));
    }
}

/// Delivers the messages that one node wants to send.
fn send(nodes: &mut [Node], from: usize) {
    while let Some(action) = nodes[from].actions_mut().next() {
        let (recipients, message) = match action {
            Action::BroadcastMessage(message) => (nodes[from].peers().collect(), message),
            Action::SendMessage(to, message) => (vec![to], message),
            _ => continue,
        };
        for to in recipients {
            nodes[to.get() as usize].handle_message(&message).unwrap();
        }
    }
}

/// Delivers messages until there are none.
fn settle(nodes: &mut [Node]) {
    while let Some(from) = nodes.iter().position(|node| !node.actions().is_empty()) {
        send(nodes, from);
    }
}
