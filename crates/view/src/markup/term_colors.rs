//! Assigns each term a color, as a CSS class.

use raftworks_sim::Term;

/// Number of term colors. Colors repeat, so views always print the term number as well.
const TERM_COLORS: u64 = 8;

/// Returns the color of `term`. Term 0 has color 0; later terms cycle through 1 to 8.
pub(crate) fn color_index(term: Term) -> u8 {
    match term.0 {
        0 => 0,
        n => ((n - 1) % TERM_COLORS + 1) as u8,
    }
}

/// Returns the CSS class that gives an element the color of `term`.
pub fn term_class(term: Term) -> String {
    format!("t{}", color_index(term))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn term_colors_repeat_every_eight_terms() {
        assert_eq!(term_class(Term(0)), "t0");
        let classes: std::collections::BTreeSet<String> =
            (1..=8).map(|n| term_class(Term(n))).collect();
        assert_eq!(classes.len(), 8);
        assert_eq!(term_class(Term(9)), "t1");
    }
}
