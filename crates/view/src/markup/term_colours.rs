//! Assigns each term a colour, as a CSS class.

use raftworks_sim::Term;

/// Number of term colours. Colours repeat, so views always print the term number as well.
const TERM_COLOURS: u64 = 8;

/// Returns the colour of `term`. Term 0 has colour 0; later terms cycle through 1 to 8.
pub(crate) fn colour_index(term: Term) -> u8 {
    match term.0 {
        0 => 0,
        n => ((n - 1) % TERM_COLOURS + 1) as u8,
    }
}

/// Returns the CSS class that gives an element the colour of `term`.
pub fn term_class(term: Term) -> String {
    format!("t{}", colour_index(term))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn term_colours_repeat_every_eight_terms() {
        assert_eq!(term_class(Term(0)), "t0");
        let classes: std::collections::BTreeSet<String> =
            (1..=8).map(|n| term_class(Term(n))).collect();
        assert_eq!(classes.len(), 8);
        assert_eq!(term_class(Term(9)), "t1");
    }
}
