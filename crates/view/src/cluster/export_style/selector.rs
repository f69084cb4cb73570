//! Matches the kinds of CSS selector that `cluster.css` uses.

use super::element::Element;

/// The specificity of a class, an attribute or a pseudo-class. That of an element's name is 1.
const CLASS_SPECIFICITY: u32 = 100;

/// A selector, as a list of conditions on one element.
pub(super) struct Selector<'a>(Vec<Condition<'a>>);

enum Condition<'a> {
    /// `rect`
    Name(&'a str),
    /// `.cell`
    Class(&'a str),
    /// `[name]`, or `[name="value"]`
    Attribute(&'a str, Option<&'a str>),
    /// `:root`
    Root,
    /// A pseudo-class such as `:hover`, which never holds in an image.
    Interaction,
    /// `:is(a, b)`
    Is(Vec<Selector<'a>>),
    /// `:where(a, b)`, which matches like `:is` but adds no specificity.
    Where(Vec<Selector<'a>>),
    /// `:not(a, b)`
    Not(Vec<Selector<'a>>),
    /// The `a` of `a > b`.
    Parent(Selector<'a>),
    /// The `a` of `a b`.
    Ancestor(Selector<'a>),
}

impl<'a> Selector<'a> {
    /// Parses selectors that are separated by commas.
    pub(super) fn parse_list(mut text: &'a str) -> Vec<Selector<'a>> {
        let mut list = Vec::new();
        while let Some(comma) = rfind_unnested(text, &[',']) {
            list.push(Selector::parse(&text[comma + 1..]));
            text = &text[..comma];
        }
        list.push(Selector::parse(text));
        list
    }

    /// Parses a selector from right to left, which is the order in which it is matched.
    fn parse(text: &'a str) -> Selector<'a> {
        let mut rest = text.trim();
        let mut conditions = Vec::new();
        while !rest.is_empty() && !rest.ends_with(' ') {
            let compound = rfind_unnested(rest, &[' ']).map_or(0, |space| space + 1);
            let start = compound + rfind_unnested(&rest[compound..], &['.', ':', '[']).unwrap_or(0);
            conditions.push(Condition::parse(&rest[start..]));
            rest = &rest[..start];
        }

        // Whatever is left ends with a combinator.
        if let Some(parent) = rest.strip_suffix("> ") {
            conditions.push(Condition::Parent(Selector::parse(parent)));
        } else if !rest.is_empty() {
            conditions.push(Condition::Ancestor(Selector::parse(rest)));
        }
        Selector(conditions)
    }

    /// Returns whether the selector matches `element`, whose `ancestors` start at the root.
    pub(super) fn matches(&self, element: &Element<'_>, ancestors: &[Element<'_>]) -> bool {
        self.0
            .iter()
            .all(|condition| condition.holds(element, ancestors))
    }

    pub(super) fn specificity(&self) -> u32 {
        self.0.iter().map(Condition::specificity).sum()
    }
}

impl<'a> Condition<'a> {
    fn parse(text: &'a str) -> Condition<'a> {
        if let Some(class) = text.strip_prefix('.') {
            return Condition::Class(class);
        }
        if text.starts_with('[') {
            let attribute = text.trim_matches(['[', ']', '"']);
            return match attribute.split_once("=\"") {
                Some((name, value)) => Condition::Attribute(name, Some(value)),
                None => Condition::Attribute(attribute, None),
            };
        }

        let function = text.strip_suffix(')').and_then(|call| call.split_once('('));
        match function.unwrap_or((text, "")) {
            (":is", list) => Condition::Is(Selector::parse_list(list)),
            (":where", list) => Condition::Where(Selector::parse_list(list)),
            (":not", list) => Condition::Not(Selector::parse_list(list)),
            (":root", _) => Condition::Root,
            (":hover" | ":focus-visible", _) => Condition::Interaction,
            (name, _) => {
                debug_assert!(
                    name.chars().all(char::is_alphabetic),
                    "the SVG export cannot match {text}"
                );
                Condition::Name(name)
            }
        }
    }

    fn holds(&self, element: &Element<'_>, ancestors: &[Element<'_>]) -> bool {
        let matches = |selector: &Selector<'_>| selector.matches(element, ancestors);
        match self {
            Condition::Name(name) => element.name == *name,
            Condition::Class(class) => element.classes.contains(class),
            Condition::Attribute(name, None) => element.get(name).is_some(),
            Condition::Attribute(name, value) => element.get(name) == *value,
            Condition::Root => ancestors.is_empty(),
            Condition::Interaction => false,
            Condition::Is(list) | Condition::Where(list) => list.iter().any(matches),
            Condition::Not(list) => !list.iter().any(matches),
            Condition::Parent(selector) => ancestors
                .split_last()
                .is_some_and(|(parent, above)| selector.matches(parent, above)),
            Condition::Ancestor(selector) => (0..ancestors.len())
                .any(|depth| selector.matches(&ancestors[depth], &ancestors[..depth])),
        }
    }

    fn specificity(&self) -> u32 {
        match self {
            Condition::Where(_) => 0,
            Condition::Name(_) => 1,
            Condition::Is(list) | Condition::Not(list) => {
                list.iter().map(Selector::specificity).max().unwrap_or(0)
            }
            Condition::Parent(selector) | Condition::Ancestor(selector) => selector.specificity(),
            Condition::Class(_)
            | Condition::Attribute(..)
            | Condition::Root
            | Condition::Interaction => CLASS_SPECIFICITY,
        }
    }
}

/// Finds the last of `symbols` that is not in parentheses.
fn rfind_unnested(text: &str, symbols: &[char]) -> Option<usize> {
    let mut depth = 0;
    for (offset, symbol) in text.char_indices().rev() {
        depth += i32::from(symbol == ')') - i32::from(symbol == '(');
        if depth == 0 && symbols.contains(&symbol) {
            return Some(offset);
        }
    }
    None
}
