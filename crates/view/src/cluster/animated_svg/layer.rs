//! Keeps the sprites of one SVG group in drawing order, and finds them by their appearance.

use std::collections::BTreeMap;

use super::sprite::Sprite;

/// A list of sprites from back to front.
#[derive(Default)]
pub(super) struct Layer {
    pub(super) sprites: Vec<Sprite>,
    /// The positions in `sprites` of those with each key, in ascending order. A key identifies an
    /// appearance, so parts with the same key can reuse a sprite.
    positions: BTreeMap<String, Vec<usize>>,
}

impl Layer {
    /// Returns the position of the first free sprite with this key, or inserts a new one at
    /// `cursor`. Moves `cursor` past the result, so that new sprites keep their drawing order.
    pub(super) fn find_or_insert(
        &mut self,
        cursor: &mut usize,
        key: &str,
        markup: &str,
        is_free: &dyn Fn(&Sprite) -> bool,
    ) -> usize {
        let mut candidates = self.positions.get(key).into_iter().flatten().copied();
        let found = candidates.find(|&position| is_free(&self.sprites[position]));
        if found.is_none() {
            self.insert(*cursor, key, markup);
        }

        let position = found.unwrap_or(*cursor);
        *cursor = (position + 1).max(*cursor);
        position
    }

    fn insert(&mut self, position: usize, key: &str, markup: &str) {
        for other in self.positions.values_mut().flatten() {
            if *other >= position {
                *other += 1;
            }
        }

        let with_key = self.positions.entry(key.to_owned()).or_default();
        with_key.insert(
            with_key.partition_point(|&other| other < position),
            position,
        );
        self.sprites.insert(position, Sprite::new(markup));
    }
}
