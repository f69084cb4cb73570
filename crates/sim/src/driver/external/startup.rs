//! Stops an external node, and starts it from the records on its disk.

use raftworks_core::{Configuration, ServerId};

use crate::driver::Driver;
use crate::driver::external::intermediate;
use crate::external::{NodeError, Opaque, Setup, Tape};
use crate::host::external_node::adapter_error;
use crate::host::{ExternalNode, ReportedLog, SimNode};
use crate::kv::Store;
use crate::rng::Purpose;

impl Driver<'_> {
    /// Replaces a host's node with an external one that has not started yet. Starts it if the host
    /// is up.
    pub(in crate::driver) fn reset_external(&mut self) {
        let capabilities = self.cluster().capabilities;
        let host = &mut self.hosts[self.index];
        let old = host.node.external();
        let old_tape = old.and_then(|node| node.io.tape.clone());
        let held_outputs = old.map_or(0, |node| node.io.held_outputs());

        // The disk does not reveal the membership, so a crashed node keeps showing its last one.
        let configuration = match old {
            Some(node) if !host.up && host.disk.records().next().is_some() => {
                Configuration::clone(&node.configuration)
            }
            _ => self.cx.settings.initial_configuration(host.id),
        };
        let config = self.cx.settings.server_config(host.id);
        let node = ExternalNode::stopped(config, capabilities, &configuration, &host.disk);
        host.node = SimNode::from(node);
        host.store = Store::default();

        self.observer.on_external_stop(host.id);
        if let Some(tape) = old_tape {
            tape.stop();
            self.cluster_mut().finished_tapes.push((tape, held_outputs));
        }

        if self.hosts[self.index].up {
            self.run_node(Self::start_external);
        }
    }

    fn start_external(&mut self) -> Result<(), NodeError> {
        let setup = self.node_setup();
        let id = ServerId(setup.id);
        let now_us = setup.now_us;
        let servers = self.hosts.len() as u64;
        let is_initial_voter = setup.voters.contains(&setup.id);
        let disk: Vec<Opaque> = self.hosts[self.index].disk.records().cloned().collect();
        let is_bootstrap = disk.is_empty();

        let cluster = self.external.as_ref().expect("the nodes are external");
        let node = self.hosts[self.index].node.external_mut();
        let tape = Tape::new(cluster.implementation.clone(), setup, disk);
        let result = node.io.tape.insert(tape).step(now_us, None)?;

        // The log so far was only assumed from the disk. The node now reports what it recovered.
        node.log = ReportedLog::default();
        node.snapshot = None;
        let before_election = intermediate::before_election(&result);
        let recovered = before_election.as_ref().unwrap_or(&result);
        // A node that reports no status is shown as a follower in term 0.
        let status = recovered.status.clone().unwrap_or_default();
        node.update(Some(&status), recovered.log.as_ref(), cluster, servers)?;
        if is_bootstrap && !is_initial_voter && node.configuration.is_voter(id) {
            return Err(adapter_error(
                "counts itself as a voter at its first start, although it is not an initial voter",
            ));
        }

        // Mark the recovered state as a report that the observer has yet to see.
        node.io.unchecked.get_or_insert_default();
        self.observer.on_external_start(node, is_bootstrap);
        self.adopt_recovered_state();

        if before_election.is_some() {
            self.take_report(&result)?;
        }
        self.perform_outputs(&result, 0)
    }

    fn node_setup(&self) -> Setup {
        let host = &self.hosts[self.index];
        let config = host.node.config();
        let members = self.cx.settings.initial_members();
        let seed = |id, incarnation| {
            self.cx
                .rng
                .bits(Purpose::ServerSeed, [id, incarnation, 0, 0])
        };

        Setup {
            id: host.id.0,
            voters: members.voters().iter().map(|id| id.0).collect(),
            learners: members.learners().iter().map(|id| id.0).collect(),
            incarnation: host.incarnation,
            now_us: host.clock.local_time(self.cx.now).0,
            seed: seed(host.id.0, host.incarnation.into()),
            // No server has ID 0, so this key is not that of any server's seed.
            cluster_seed: seed(0, 0),
            election_timeout_min_us: config.election_timeout_min_us,
            election_timeout_max_us: config.election_timeout_max_us,
            heartbeat_us: config.heartbeat_interval_us,
            pre_vote: config.pre_vote,
            check_quorum: config.check_quorum,
            max_entries_per_message: config.max_entries_per_message,
            lease_drift_ppm: self.cx.settings.options.lease_drift_ppm,
        }
    }
}
