//! Compiles a Fluent pattern into a template, which `raftworks_view::i18n::Catalog` expands without
//! a Fluent parser.
//!
//! A template is plain text in which control characters mark the placeables:
//!
//! ```text
//! template = (text | variable | select)*
//! variable = VARIABLE name END
//! select   = SELECT name END (key END template END)* END template END
//! ```
//!
//! The default variant comes last, and has an empty key. For example, `term { $term }` becomes
//! `term \x01term\x03`.

use std::collections::BTreeSet;

use fluent_syntax::ast::{
    Expression, InlineExpression, Pattern, PatternElement, Variant, VariantKey,
};
use fluent_syntax::unicode::unescape_unicode_to_string;

/// Terminates each template of a catalog.
pub(crate) const SEPARATOR: char = '\0';
const VARIABLE: char = '\x01';
const SELECT: char = '\x02';
const END: char = '\x03';

/// The compiled value of a message or attribute.
#[derive(Default)]
pub(crate) struct Template {
    pub(crate) text: String,
    /// The arguments that a caller must pass.
    pub(crate) variables: BTreeSet<String>,
}

impl Template {
    /// Compiles a pattern, or names the feature of Fluent that templates lack.
    pub(crate) fn new(pattern: &Pattern<String>) -> Result<Template, String> {
        let mut template = Template::default();
        template.push_pattern(pattern)?;
        Ok(template)
    }

    fn push_pattern(&mut self, pattern: &Pattern<String>) -> Result<(), String> {
        for element in &pattern.elements {
            match element {
                PatternElement::TextElement { value } => self.push_text(value)?,
                PatternElement::Placeable { expression } => self.push_expression(expression)?,
            }
        }
        Ok(())
    }

    fn push_text(&mut self, text: &str) -> Result<(), String> {
        if text.contains([SEPARATOR, VARIABLE, SELECT, END]) {
            return Err("the characters U+0000 to U+0003 are reserved".to_owned());
        }
        self.text.push_str(text);
        Ok(())
    }

    fn push_expression(&mut self, expression: &Expression<String>) -> Result<(), String> {
        match expression {
            Expression::Inline(InlineExpression::StringLiteral { value }) => {
                self.push_text(&unescape_unicode_to_string(value))
            }
            Expression::Inline(InlineExpression::VariableReference { id }) => {
                self.push_variable(VARIABLE, &id.name);
                Ok(())
            }
            Expression::Select {
                selector: InlineExpression::VariableReference { id },
                variants,
            } => self.push_select(&id.name, variants),
            _ => {
                Err("only variables, strings and selectors on a variable are supported".to_owned())
            }
        }
    }

    fn push_variable(&mut self, marker: char, name: &str) {
        self.variables.insert(name.to_owned());
        self.text.push(marker);
        self.text.push_str(name);
        self.text.push(END);
    }

    fn push_select(&mut self, name: &str, variants: &[Variant<String>]) -> Result<(), String> {
        if !variants.last().is_some_and(|variant| variant.default) {
            return Err("the default variant must come last".to_owned());
        }

        self.push_variable(SELECT, name);
        for variant in variants {
            if !variant.default {
                self.text.push_str(matching_value(name, &variant.key)?);
            }
            self.text.push(END);
            self.push_pattern(&variant.value)?;
            self.text.push(END);
        }
        Ok(())
    }
}

/// Returns the value of `variable` that selects the variant with this key.
fn matching_value<'a>(variable: &str, key: &'a VariantKey<String>) -> Result<&'a str, String> {
    match key {
        VariantKey::NumberLiteral { value } => Ok(value),
        VariantKey::Identifier { name } if variable != "count" => Ok(name),
        // English has only two plural categories.
        VariantKey::Identifier { name } if name == "one" => Ok("1"),
        VariantKey::Identifier { name } => Err(format!(
            "expected a number, [one] or *[other] for $count, found [{name}]"
        )),
    }
}
