//! Makes the random choices of a client's workload: the next operation, its key and its value.

use crate::kv::ClientId;
use crate::rng::{KeyedRng, MILLION, Purpose};
use crate::settings::{ClientSettings, KeyDistribution};

const HOT_KEY_INDEX: u64 = 0;

/// Share of requests that go to the hot key, in parts per million.
const HOT_PPM: u32 = 900_000;

/// Names of the first keys. Later keys are named `k4`, `k5` and so on.
const KEYS: [&str; 3] = ["x", "y", "z"];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum NextOperation {
    Write,
    Read,
    CompareAndSet,
}

/// A random choice made for an operation. The discriminants are RNG keys, so changing them changes
/// every run.
#[derive(Clone, Copy)]
enum ChoiceKind {
    Key = 0,
    Operation = 1,
    Abandoned = 2,
    AbandonedAfter = 3,
    Duplicate = 4,
}

/// Makes the random choices for one operation of one client.
#[derive(Clone, Copy)]
pub(crate) struct OperationSampler {
    pub(crate) rng: KeyedRng,
    pub(crate) client: u32,
    pub(crate) sequence: u64,
}

impl OperationSampler {
    fn rng_key(self, choice: ChoiceKind, count: u64) -> [u64; 4] {
        [u64::from(self.client), self.sequence, choice as u64, count]
    }

    fn below(self, choice: ChoiceKind, end: u64) -> u64 {
        let key = self.rng_key(choice, 0);
        self.rng.between(Purpose::ClientChoice, key, 0, end - 1)
    }

    /// Samples the zero-based index of the key to access.
    pub(crate) fn key_index(self, settings: &ClientSettings) -> u64 {
        let keys = settings.keys.max(1);
        match settings.key_distribution {
            KeyDistribution::Uniform => self.below(ChoiceKind::Key, keys),
            KeyDistribution::Zipf => {
                // The key of rank n has a weight proportional to 1/n.
                let weight = |key_index: u64| u64::from(MILLION) / (key_index + 1);
                let total: u64 = (0..keys).map(weight).sum();

                let mut roll = self.below(ChoiceKind::Key, total);
                let mut key_index = 0;
                while roll >= weight(key_index) {
                    roll -= weight(key_index);
                    key_index += 1;
                }
                key_index
            }
            KeyDistribution::Hot => {
                let roll = self.below(ChoiceKind::Key, u64::from(MILLION));
                if keys == 1 || roll < u64::from(HOT_PPM) {
                    return HOT_KEY_INDEX;
                }
                // The remaining rolls are spread over the keys after the hot one.
                1 + (roll - u64::from(HOT_PPM)) % (keys - 1)
            }
        }
    }

    pub(crate) fn next_operation(self, settings: &ClientSettings) -> NextOperation {
        if settings.reads_ppm == 0 && settings.cas_ppm == 0 {
            return NextOperation::Write;
        }

        let roll = self.below(ChoiceKind::Operation, u64::from(MILLION)) as u32;
        if roll < settings.reads_ppm {
            NextOperation::Read
        } else if roll - settings.reads_ppm < settings.cas_ppm {
            NextOperation::CompareAndSet
        } else {
            NextOperation::Write
        }
    }

    /// Returns the delay after which the client abandons the operation early, if it does.
    pub(crate) fn abandon_after_us(self, settings: &ClientSettings) -> Option<u64> {
        let key = self.rng_key(ChoiceKind::Abandoned, 0);
        let abandons = self
            .rng
            .chance(Purpose::ClientChoice, key, settings.abandon_ppm);
        abandons.then(|| self.below(ChoiceKind::AbandonedAfter, settings.timeout_us.max(1)))
    }

    /// Returns whether the client sends this attempt twice.
    pub(crate) fn sends_twice(self, settings: &ClientSettings, attempt: u32) -> bool {
        let key = self.rng_key(ChoiceKind::Duplicate, u64::from(attempt));
        self.rng
            .chance(Purpose::ClientChoice, key, settings.duplicate_ppm)
    }
}

pub(crate) fn key_name(key_index: u64) -> String {
    match KEYS.get(key_index as usize) {
        Some(name) => (*name).to_owned(),
        None => format!("k{}", key_index + 1),
    }
}

/// Returns a value that is unique to the client, so that a read reveals its writer. For example,
/// client 1 writes `12` and client 2 writes `12b`. Client 0 uses the same values as client 1.
pub(crate) fn unique_value(client: u32, sequence: u64) -> String {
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

impl ClientSettings {
    /// Returns whether a client with these settings can write `key`.
    pub fn writes_key(&self, key: &str) -> bool {
        let numbered = || key.strip_prefix('k')?.parse::<usize>().ok()?.checked_sub(1);
        let key_index = KEYS.iter().position(|&name| name == key).or_else(numbered);
        let is_own = |key_index: u64| key_index < self.keys && key_name(key_index) == key;
        self.reads_ppm < MILLION && key_index.is_some_and(|key_index| is_own(key_index as u64))
    }
}

impl ClientId {
    /// Returns the client whose generated requests can write `value`, if there is one.
    pub fn that_generates(value: &str) -> Option<ClientId> {
        let suffix = value.trim_start_matches(|digit: char| digit.is_ascii_digit());
        let sequence = value[..value.len() - suffix.len()].parse().ok()?;
        let client = match suffix.as_bytes() {
            [] => 1,
            [letter @ b'b'..=b'z'] => u32::from(letter - b'a') + 1,
            _ => suffix.strip_prefix('c')?.parse().ok()?,
        };
        (sequence > 0 && unique_value(client, sequence) == value).then_some(ClientId(client))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key_histogram(settings: &ClientSettings) -> Vec<u32> {
        let mut counts = vec![0; settings.keys as usize];
        for sequence in 1..=10_000 {
            let sampler = OperationSampler {
                rng: KeyedRng(9),
                client: 1,
                sequence,
            };
            counts[sampler.key_index(settings) as usize] += 1;
        }
        counts
    }

    #[test]
    fn keys_follow_their_distribution() {
        let histogram = |keys, key_distribution| {
            key_histogram(&ClientSettings {
                keys,
                key_distribution,
                ..ClientSettings::default()
            })
        };

        assert_eq!(histogram(1, KeyDistribution::Uniform), [10_000]);
        assert_eq!(histogram(1, KeyDistribution::Zipf), [10_000]);
        assert_eq!(histogram(1, KeyDistribution::Hot), [10_000]);

        // Each key should get about a quarter of the 10,000 samples.
        let uniform = histogram(4, KeyDistribution::Uniform);
        assert!(
            uniform.iter().all(|n| (2_300..2_700).contains(n)),
            "{uniform:?}"
        );

        let zipf = histogram(4, KeyDistribution::Zipf);
        // The weights sum to 1 + 1/2 + 1/3 + 1/4 = 25/12, giving shares of 48%, 24%, 16% and 12%.
        for (count, share) in zipf.iter().zip([4_800, 2_400, 1_600, 1_200]) {
            assert!(count.abs_diff(share) < 250, "{zipf:?}");
        }

        // The hot key should get 90%, and the other three about 333 samples each.
        let hot = histogram(4, KeyDistribution::Hot);
        assert!((8_800..9_200).contains(&hot[0]), "{hot:?}");
        assert!(hot[1..].iter().all(|n| (250..420).contains(n)), "{hot:?}");
    }

    #[test]
    fn operation_mix_matches_the_settings() {
        let settings = ClientSettings {
            reads_ppm: 500_000,
            cas_ppm: 200_000,
            ..ClientSettings::default()
        };
        let mut counts = [0_u32; 3];
        for sequence in 1..=10_000 {
            let sampler = OperationSampler {
                rng: KeyedRng(9),
                client: 2,
                sequence,
            };
            counts[sampler.next_operation(&settings) as usize] += 1;
        }

        // In the order of `NextOperation`: 30% writes, 50% reads and 20% compare-and-sets.
        for (count, share) in counts.iter().zip([3_000, 5_000, 2_000]) {
            assert!(count.abs_diff(share) < 250, "{counts:?}");
        }
    }

    #[test]
    fn values_identify_their_writer() {
        let values: std::collections::BTreeSet<String> =
            (1..=100).map(|client| unique_value(client, 7)).collect();
        assert_eq!(values.len(), 100);
        assert_eq!(unique_value(1, 7), "7");
        assert_eq!(unique_value(2, 7), "7b");
        for client in 1..=100 {
            let value = unique_value(client, 70);
            assert_eq!(ClientId::that_generates(&value), Some(ClientId(client)));
        }
        for value in ["", "0", "07", "7a", "7c0", "7c2", "1.1", "seven"] {
            assert_eq!(ClientId::that_generates(value), None, "{value}");
        }
        assert_eq!(key_name(0), "x");
        assert_eq!(key_name(3), "k4");
    }
}
