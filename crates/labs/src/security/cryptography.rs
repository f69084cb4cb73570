//! Authenticates, encrypts and signs the messages between simulated servers, using real
//! cryptographic algorithms.
//!
//! Messages are authenticated with HMAC-SHA-256 (RFC 2104), encrypted with ChaCha20-Poly1305 (RFC
//! 8439) and signed with Ed25519 (RFC 8032). Link keys come from X25519 (RFC 7748) and HKDF (RFC
//! 5869).
//!
//! All secrets are derived from the run's seed so that runs are reproducible. This code
//! demonstrates what an attacker can do, and must not be used to protect real data.

use std::cell::RefCell;
use std::collections::BTreeMap;

use chacha20poly1305::aead::{Aead, Payload};
use chacha20poly1305::{ChaCha20Poly1305, KeyInit};
use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use hkdf::Hkdf;
use hmac::{Hmac, Mac};
use raftworks_sim::{Protection, Seal, ServerId};
use sha2::Sha256;
use x25519_dalek::{PublicKey, StaticSecret};

/// Domain separator included in every signature and derived key.
const DOMAIN_SEPARATOR: &[u8] = b"raftworks simulated cluster";
const TAG_BYTES: usize = 32;
const SIGNATURE_BYTES: usize = 64;

type Key = [u8; 32];

/// Identity that signs membership changes. No server has ID 0.
const ADMINISTRATOR: ServerId = ServerId(0);

/// All secret keys of a simulated cluster.
pub struct Keyring {
    seed: u64,
    /// Cache of shared secrets, keyed by key generation and server pair.
    shared_secrets: RefCell<BTreeMap<(u32, ServerId, ServerId), Key>>,
}

impl Keyring {
    /// Creates the keyring for the run with the given seed.
    pub fn new(seed: u64) -> Keyring {
        Keyring {
            seed,
            shared_secrets: RefCell::default(),
        }
    }

    /// Protects `message` as described by `seal` and returns the bytes to send.
    pub fn seal(&self, seal: &Seal, message: &[u8]) -> Vec<u8> {
        let aad = associated_data(seal);
        let mut sealed = message.to_vec();
        match seal.protection {
            Protection::Off => return sealed,
            Protection::Mac | Protection::AntiReplay => {
                sealed.extend(self.tag(seal, &aad, message));
                return sealed;
            }
            Protection::Encryption => {}
            Protection::Signatures => {
                sealed.extend(self.sign(seal.endpoints.0, message));
            }
        }
        let payload = Payload {
            msg: &sealed,
            aad: &aad,
        };
        let sealed = self.cipher(seal).encrypt(&nonce(seal), payload);
        // Encryption fails only for messages longer than 256 GB.
        sealed.unwrap_or_default()
    }

    /// Verifies and, if necessary, decrypts `sealed`. Returns `None` if it was modified, or sealed
    /// with other keys or parameters.
    pub fn open(&self, seal: &Seal, sealed: &[u8]) -> Option<Vec<u8>> {
        let aad = associated_data(seal);
        match seal.protection {
            Protection::Off => return Some(sealed.to_vec()),
            Protection::Mac | Protection::AntiReplay => {
                let (message, tag) = split_suffix(sealed, TAG_BYTES)?;
                let mac = self.mac(seal, &aad, message)?;
                return mac.verify_slice(tag).ok().map(|()| message.to_vec());
            }
            Protection::Encryption | Protection::Signatures => {}
        }
        let payload = Payload {
            msg: sealed,
            aad: &aad,
        };
        let mut message = self.cipher(seal).decrypt(&nonce(seal), payload).ok()?;
        if seal.protection == Protection::Signatures {
            let (body, signature) = split_suffix(&message, SIGNATURE_BYTES)?;
            let length = body.len();
            verify_signature(&self.public_key(seal.endpoints.0), body, signature).then_some(())?;
            message.truncate(length);
        }
        Some(message)
    }

    /// Signs `message` with the server's Ed25519 key.
    pub fn sign(&self, server: ServerId, message: &[u8]) -> [u8; SIGNATURE_BYTES] {
        let key = self.signing_key(server);
        key.sign(&[DOMAIN_SEPARATOR, message].concat()).to_bytes()
    }

    /// Returns the public key that verifies the server's signatures.
    pub fn public_key(&self, server: ServerId) -> Key {
        self.signing_key(server).verifying_key().to_bytes()
    }

    /// Signs a membership change with the administrator's key.
    ///
    /// `change` should include every server's public key, which binds a joining server to that key.
    pub fn sign_change(&self, change: &[u8]) -> [u8; SIGNATURE_BYTES] {
        self.sign(ADMINISTRATOR, change)
    }

    /// Returns whether `signature` is the administrator's signature of `change`.
    pub fn verify_change(&self, change: &[u8], signature: &[u8]) -> bool {
        verify_signature(&self.public_key(ADMINISTRATOR), change, signature)
    }

    fn signing_key(&self, server: ServerId) -> SigningKey {
        SigningKey::from_bytes(&self.secret(b"signing", server))
    }

    fn secret(&self, purpose: &[u8], server: ServerId) -> Key {
        let seed = self.seed.to_be_bytes();
        derive_key(&seed, &[purpose, &server.0.to_be_bytes()].concat())
    }

    /// Derives the key for one direction of a link from the shared secret of its endpoints.
    fn link_key(&self, seal: &Seal) -> Key {
        let (from, to) = seal.endpoints;
        let (low, high) = (from.min(to), from.max(to));
        let mut shared_secrets = self.shared_secrets.borrow_mut();
        let shared = shared_secrets
            .entry((seal.key_generation, low, high))
            .or_insert_with(|| {
                let secret = StaticSecret::from(self.secret(b"exchange", low));
                let other = StaticSecret::from(self.secret(b"exchange", high));
                let shared = secret.diffie_hellman(&PublicKey::from(&other));
                derive_key(shared.as_bytes(), &seal.key_generation.to_be_bytes())
            });
        derive_key(shared, &[from.0.to_be_bytes(), to.0.to_be_bytes()].concat())
    }

    fn cipher(&self, seal: &Seal) -> ChaCha20Poly1305 {
        ChaCha20Poly1305::new(&self.link_key(seal).into())
    }

    fn mac(&self, seal: &Seal, aad: &[u8], message: &[u8]) -> Option<Hmac<Sha256>> {
        let mut mac = Hmac::<Sha256>::new_from_slice(&self.link_key(seal)).ok()?;
        mac.update(aad);
        mac.update(message);
        Some(mac)
    }

    fn tag(&self, seal: &Seal, aad: &[u8], message: &[u8]) -> Vec<u8> {
        let mac = self.mac(seal, aad, message);
        mac.map_or_else(Vec::new, |mac| mac.finalize().into_bytes().to_vec())
    }
}

/// Returns whether `signature` is a valid signature of `message` under `public_key`.
pub(super) fn verify_signature(public_key: &Key, message: &[u8], signature: &[u8]) -> bool {
    let key = VerifyingKey::from_bytes(public_key);
    let (Ok(key), Ok(signature)) = (key, Signature::from_slice(signature)) else {
        return false;
    };
    let message = [DOMAIN_SEPARATOR, message].concat();
    key.verify_strict(&message, &signature).is_ok()
}

/// Returns the data that is authenticated along with the message: protection level, sender,
/// receiver, key generation, sequence number and send time.
fn associated_data(seal: &Seal) -> Vec<u8> {
    let endpoints = [seal.endpoints.0.0, seal.endpoints.1.0];
    let rest = [u64::from(seal.key_generation), seal.sequence, seal.time.0];
    let numbers = endpoints.into_iter().chain(rest);
    let level = [seal.protection as u8];
    level
        .into_iter()
        .chain(numbers.flat_map(u64::to_be_bytes))
        .collect()
}

/// Builds the nonce from the sequence number, which is never reused under one key.
fn nonce(seal: &Seal) -> chacha20poly1305::Nonce {
    let mut nonce = [0; 12];
    nonce[4..].copy_from_slice(&seal.sequence.to_be_bytes());
    nonce.into()
}

fn derive_key(secret: &[u8], purpose: &[u8]) -> Key {
    let mut key = [0; 32];
    let result = Hkdf::<Sha256>::new(Some(DOMAIN_SEPARATOR), secret).expand(purpose, &mut key);
    debug_assert!(result.is_ok(), "32 bytes are not too many");
    key
}

fn split_suffix(bytes: &[u8], suffix_len: usize) -> Option<(&[u8], &[u8])> {
    bytes.split_at_checked(bytes.len().checked_sub(suffix_len)?)
}

#[cfg(test)]
mod tests {
    use raftworks_sim::{PROTECTIONS, Time};

    use super::*;

    fn seal(protection: Protection) -> Seal {
        Seal {
            protection,
            endpoints: (ServerId(1), ServerId(2)),
            key_generation: 0,
            sequence: 7,
            time: Time(1_000),
            intact: true,
        }
    }

    #[test]
    fn open_rejects_tampering_and_wrong_keys() {
        let (keys, others) = (Keyring::new(1), Keyring::new(2));
        for protection in &PROTECTIONS[1..] {
            let seal = seal(*protection);
            let sealed = keys.seal(&seal, b"x=1");
            assert_eq!(keys.open(&seal, &sealed).as_deref(), Some(&b"x=1"[..]));
            assert_eq!(others.open(&seal, &sealed), None, "other keys");
            for index in 0..sealed.len() {
                let mut changed = sealed.clone();
                changed[index] ^= 1;
                assert_eq!(keys.open(&seal, &changed), None, "{protection:?} {index}");
            }
            let endpoints = (ServerId(1), ServerId(3));
            for other in [
                Seal { endpoints, ..seal },
                Seal {
                    sequence: 8,
                    ..seal
                },
                Seal {
                    key_generation: 1,
                    ..seal
                },
                Seal {
                    time: Time(0),
                    ..seal
                },
            ] {
                assert_eq!(keys.open(&other, &sealed), None, "{other:?}");
            }
            let hidden = !sealed.windows(3).any(|bytes| bytes == b"x=1");
            assert_eq!(hidden, *protection >= Protection::Encryption);
        }
    }

    /// Checks the dependencies against the first test vectors of RFC 4231 and RFC 5869.
    #[test]
    fn hmac_and_hkdf_match_the_rfc_test_vectors() {
        let mut mac = Hmac::<Sha256>::new_from_slice(&[0x0b; 20]).unwrap();
        mac.update(b"Hi There");
        let tag = hex::encode(mac.finalize().into_bytes());
        assert!(tag.starts_with("b0344c61d8db38535ca8afceaf0bf12b"), "{tag}");
        let salt: Vec<u8> = (0..13).collect();
        let info: Vec<u8> = (0xf0..0xfa).collect();
        let mut key = [0; 42];
        let hkdf = Hkdf::<Sha256>::new(Some(&salt), &[0x0b; 22]);
        hkdf.expand(&info, &mut key).unwrap();
        assert!(hex::encode(key).starts_with("3cb25f25faacd57a90434f64d0362f2a"));
    }
}
