//! Client workloads: request rate, mix of operations, key distribution and retry behavior.

use raftworks_core::ServerId;

use crate::client::ReadMode;
use crate::rng::{Draw, MILLION, Purpose};
use crate::world::settings::Span;

/// Maximum number of keys in a client's workload.
pub const MAX_KEYS: u64 = 100;

/// Share of requests that go to the hot key, in parts per million.
const HOT_PPM: u32 = 900_000;

/// Names of the first keys. Later keys are named `k4`, `k5` and so on.
const KEYS: [&str; 3] = ["x", "y", "z"];

/// Workload of a client that generates its own requests.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClientSettings {
    /// Think time between a response and the next request or, in an open loop, the time between two
    /// requests.
    pub pause: Span,
    /// Time to wait for a response before trying another server, in microseconds.
    pub timeout_us: u64,
    /// Server that the client is colocated with. The client contacts it first and shares its side
    /// of any partition. With `None`, partitions do not affect the client.
    pub near: Option<ServerId>,
    /// Maximum number of operations in flight for an open-loop client. `None` selects a closed loop
    /// with one operation at a time.
    pub open: Option<u32>,
    /// Number of distinct keys that the client accesses.
    pub keys: u64,
    /// Distribution of operations over the keys.
    pub spread: Spread,
    /// Share of operations that are reads, in parts per million.
    pub reads_ppm: u32,
    /// Protocol used for reads.
    pub read_mode: ReadMode,
    /// Share of operations that are compare-and-sets, in parts per million. All remaining
    /// operations are writes.
    pub cas_ppm: u32,
    /// Whether the client retries after a timeout. If not, it abandons the operation without
    /// learning the result.
    pub retry: bool,
    /// Share of requests that are sent twice, in parts per million.
    pub duplicate_ppm: u32,
    /// Share of operations that are abandoned before the request timeout, in parts per million.
    pub abandon_ppm: u32,
}

/// Distribution of a client's operations over its keys.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Spread {
    /// All keys are equally likely.
    Uniform,
    /// The probability of the n-th key is proportional to 1/n.
    Zipf,
    /// The first key gets 90% of the operations.
    Hot,
}

impl Default for ClientSettings {
    /// Returns a closed loop of writes to three keys, with a think time of 100 to 200 ms.
    fn default() -> Self {
        ClientSettings {
            pause: Span::between(100_000, 200_000),
            timeout_us: 400_000,
            near: None,
            open: None,
            keys: 3,
            spread: Spread::Uniform,
            reads_ppm: 0,
            read_mode: ReadMode::Index,
            cas_ppm: 0,
            retry: true,
            duplicate_ppm: 0,
            abandon_ppm: 0,
        }
    }
}

/// Kind of operation that a client issues next.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Wish {
    Write,
    Read,
    CompareAndSet,
}

/// A random choice made for an operation. The discriminants are RNG keys, so changing them changes
/// every run.
#[derive(Clone, Copy)]
enum About {
    Key = 0,
    Wish = 1,
    Abandoned = 2,
    AbandonedAfter = 3,
    Twice = 4,
}

/// Makes the random choices for one operation of one client.
#[derive(Clone, Copy)]
pub(crate) struct Chooser {
    pub(crate) draw: Draw,
    pub(crate) client: u32,
    pub(crate) sequence: u64,
}

impl Chooser {
    fn key(self, about: About, count: u64) -> [u64; 4] {
        [u64::from(self.client), self.sequence, about as u64, count]
    }

    fn below(self, about: About, end: u64) -> u64 {
        let key = self.key(about, 0);
        self.draw.between(Purpose::ClientChoice, key, 0, end - 1)
    }

    /// Samples the zero-based index of the key to access.
    pub(crate) fn place(self, settings: &ClientSettings) -> u64 {
        let keys = settings.keys.max(1);
        match settings.spread {
            Spread::Uniform => self.below(About::Key, keys),
            Spread::Zipf => {
                let weight = |place: u64| u64::from(MILLION) / (place + 1);
                let total: u64 = (0..keys).map(weight).sum();
                let mut roll = self.below(About::Key, total);
                let mut place = 0;
                while roll >= weight(place) {
                    roll -= weight(place);
                    place += 1;
                }
                place
            }
            Spread::Hot => {
                let roll = self.below(About::Key, u64::from(MILLION));
                let others = keys - 1;
                match roll.checked_sub(u64::from(HOT_PPM)) {
                    Some(roll) if others > 0 => 1 + roll % others,
                    _ => 0,
                }
            }
        }
    }

    pub(crate) fn wish(self, settings: &ClientSettings) -> Wish {
        if settings.reads_ppm == 0 && settings.cas_ppm == 0 {
            return Wish::Write;
        }
        let roll = self.below(About::Wish, u64::from(MILLION)) as u32;
        match roll.checked_sub(settings.reads_ppm) {
            None => Wish::Read,
            Some(roll) if roll < settings.cas_ppm => Wish::CompareAndSet,
            Some(_) => Wish::Write,
        }
    }

    /// Returns the delay after which the client abandons the operation early, if it does.
    pub(crate) fn given_up_after_us(self, settings: &ClientSettings) -> Option<u64> {
        let key = self.key(About::Abandoned, 0);
        let does = self
            .draw
            .chance(Purpose::ClientChoice, key, settings.abandon_ppm);
        does.then(|| self.below(About::AbandonedAfter, settings.timeout_us.max(1)))
    }

    /// Returns whether the client sends this attempt twice.
    pub(crate) fn sends_twice(self, settings: &ClientSettings, attempt: u32) -> bool {
        let key = self.key(About::Twice, u64::from(attempt));
        self.draw
            .chance(Purpose::ClientChoice, key, settings.duplicate_ppm)
    }
}

/// Returns the name of the key with the given zero-based index.
pub(crate) fn key_name(place: u64) -> String {
    match KEYS.get(place as usize) {
        Some(name) => (*name).to_owned(),
        None => format!("k{}", place + 1),
    }
}

/// Returns a value that is unique to the client, so that a read reveals its writer. For example,
/// client 1 writes `12` and client 2 writes `12b`. Client 0 uses the same values as client 1.
pub(crate) fn value_of(client: u32, sequence: u64) -> String {
    let mut value = sequence.to_string();
    match client {
        0 | 1 => {}
        2..=26 => value.push(char::from(b'a' + (client - 1) as u8)),
        _ => {
            value.push('c');
            value.push_str(&client.to_string());
        }
    }
    value
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(settings: &ClientSettings) -> Vec<u32> {
        let mut counts = vec![0; settings.keys as usize];
        for sequence in 1..=10_000 {
            let chooser = Chooser {
                draw: Draw(9),
                client: 1,
                sequence,
            };
            counts[chooser.place(settings) as usize] += 1;
        }
        counts
    }

    #[test]
    fn keys_are_spread_as_they_should_be() {
        let of = |keys, spread| {
            chosen(&ClientSettings {
                keys,
                spread,
                ..ClientSettings::default()
            })
        };
        assert_eq!(of(1, Spread::Uniform), [10_000]);
        assert_eq!(of(1, Spread::Zipf), [10_000]);
        assert_eq!(of(1, Spread::Hot), [10_000]);
        let even = of(4, Spread::Uniform);
        assert!(even.iter().all(|n| (2_300..2_700).contains(n)), "{even:?}");
        let zipf = of(4, Spread::Zipf);
        // The weights sum to 1 + 1/2 + 1/3 + 1/4 = 25/12, giving shares of 48%, 24%, 16% and 12%.
        for (count, share) in zipf.iter().zip([4_800, 2_400, 1_600, 1_200]) {
            assert!(count.abs_diff(share) < 250, "{zipf:?}");
        }
        let hot = of(4, Spread::Hot);
        assert!((8_800..9_200).contains(&hot[0]), "{hot:?}");
        assert!(hot[1..].iter().all(|n| (250..420).contains(n)), "{hot:?}");
    }

    #[test]
    fn wishes_come_in_their_shares() {
        let settings = ClientSettings {
            reads_ppm: 500_000,
            cas_ppm: 200_000,
            ..ClientSettings::default()
        };
        let mut counts = [0_u32; 3];
        for sequence in 1..=10_000 {
            let chooser = Chooser {
                draw: Draw(9),
                client: 2,
                sequence,
            };
            counts[chooser.wish(&settings) as usize] += 1;
        }
        for (count, share) in counts.iter().zip([3_000, 5_000, 2_000]) {
            assert!(count.abs_diff(share) < 250, "{counts:?}");
        }
    }

    #[test]
    fn values_tell_who_wrote_them() {
        let values: std::collections::BTreeSet<String> =
            (1..=100).map(|client| value_of(client, 7)).collect();
        assert_eq!(values.len(), 100);
        assert_eq!(value_of(1, 7), "7");
        assert_eq!(value_of(2, 7), "7b");
        assert_eq!(key_name(0), "x");
        assert_eq!(key_name(3), "k4");
    }
}
