//! Reads the rules of a style sheet, and finds those that apply to an element.

use std::collections::BTreeMap;

use super::element::Element;
use super::selector::Selector;

/// The rules that apply on a screen without a preferred color scheme.
pub(super) struct Sheet<'a> {
    /// Each selector with its declarations, from the lowest precedence to the highest.
    rules: Vec<(Selector<'a>, &'a str)>,
}

impl<'a> Sheet<'a> {
    /// Parses CSS that has no comments and no nested style rules.
    pub(super) fn parse(css: &'a str) -> Sheet<'a> {
        let mut sheet = Sheet { rules: Vec::new() };
        sheet.add_rules(css);

        // Layers can be ignored: in `cluster.css`, a rule that overrides a variable is more
        // specific.
        sheet
            .rules
            .sort_by_key(|(selector, _)| selector.specificity());
        sheet
    }

    fn add_rules(&mut self, mut css: &'a str) {
        while let Some((prelude, block, rest)) = split_rule(css) {
            if prelude.starts_with("@layer") || prelude == "@media screen" {
                self.add_rules(block);
            } else if !prelude.starts_with('@') {
                for selector in Selector::parse_list(prelude) {
                    self.rules.push((selector, block));
                }
            }
            css = rest;
        }
    }

    /// Returns the winning value of each property that is declared for `element`.
    pub(super) fn cascade(
        &self,
        element: &Element<'_>,
        ancestors: &[Element<'_>],
    ) -> BTreeMap<&'a str, &'a str> {
        // The rules are sorted by precedence, and a later value replaces an earlier one in the map.
        self.rules
            .iter()
            .filter(|(selector, _)| selector.matches(element, ancestors))
            .flat_map(|(_, block)| block.split(';'))
            .filter_map(|declaration| declaration.split_once(':'))
            .map(|(property, value)| (property.trim(), value.trim()))
            .collect()
    }
}

/// Splits `prelude { block } rest` into these three parts. Skips statements without a block.
fn split_rule(css: &str) -> Option<(&str, &str, &str)> {
    let (before, after) = css.split_once('{')?;
    let prelude = before.rsplit(';').next()?.trim();

    let mut depth = 1;
    for (offset, symbol) in after.char_indices() {
        depth += i32::from(symbol == '{') - i32::from(symbol == '}');
        if depth == 0 {
            return Some((prelude, &after[..offset], &after[offset + 1..]));
        }
    }
    None
}
