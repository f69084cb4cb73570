//! Inserts mutants into a source file for mutation testing. A mutant is a small deliberate bug,
//! such as a swapped operator. The rewritten file holds all mutants at once, so it is compiled only
//! once.
//!
//! The mutation operators are those of `cargo-mutants`. Each mutation is guarded by a comparison of
//! its ID with the active one, so that it can be selected at run time.

use proc_macro2::Span;
use syn::spanned::Spanned as _;
use syn::visit_mut::{self, VisitMut};
use syn::{
    Arm, BinOp, Block, Expr, ExprBinary, ExprMatch, ImplItemFn, Item, ItemFn, ItemImpl, ItemMod,
    Pat, ReturnType, Type, UnOp, parse_quote,
};

/// A single mutation and its location in the source.
#[derive(Clone, Debug)]
pub struct Mutant {
    pub id: usize,
    pub file: String,
    pub line: usize,
    pub function: String,
    pub description: String,
}

/// Inserts all mutants into `text`, numbered from `first_id`, and returns the new source with the
/// list of mutants. IDs in `unviable` are known not to compile and are skipped.
pub fn mutate(
    file: &str,
    text: &str,
    first_id: usize,
    unviable: &[usize],
) -> syn::Result<(String, Vec<Mutant>)> {
    let mut tree = syn::parse_file(text)?;
    let mut mutator = Mutator {
        file,
        next_id: first_id,
        unviable,
        function: Vec::new(),
        mutants: Vec::new(),
    };
    mutator.visit_file_mut(&mut tree);
    Ok((prettyplease::unparse(&tree), mutator.mutants))
}

struct Mutator<'a> {
    file: &'a str,
    next_id: usize,
    unviable: &'a [usize],
    function: Vec<String>,
    mutants: Vec<Mutant>,
}

impl Mutator<'_> {
    /// Assigns the next ID to a mutant and records it. Returns `None` if the mutant is unviable.
    fn register(&mut self, at: Span, description: String) -> Option<u32> {
        let id = self.next_id;
        self.next_id += 1;
        if self.unviable.contains(&id) {
            return None;
        }
        self.mutants.push(Mutant {
            id,
            file: self.file.to_owned(),
            line: at.start().line,
            function: self.function.join("::"),
            description,
        });
        Some(id as u32)
    }

    fn mutate_function(&mut self, name: String, output: &ReturnType, block: &mut Block) {
        self.function.push(name);
        visit_mut::visit_block_mut(self, block);
        for value in replacement_values(output) {
            let rendered = render(&value);
            let id = self.register(
                block.span(),
                format!("replace the function body with `{rendered}`"),
            );
            if let Some(id) = id {
                block.stmts.insert(
                    0,
                    parse_quote! { if crate::mutant::active() == #id { return #value; } },
                );
            }
        }
        self.function.pop();
    }

    /// Mutates a binary operator. Logical and comparison operators do not repeat their operands,
    /// because the source would double in size with each level of nesting.
    fn mutate_binary(&mut self, binary: &ExprBinary) -> Option<Expr> {
        if contains_let(&binary.left) || contains_let(&binary.right) {
            return None;
        }
        let (left, right, original) = (&binary.left, &binary.right, &binary.op);
        let mut replacements: Vec<(u32, BinOp)> = Vec::new();
        for op in replacement_ops(original) {
            let description = format!("replace `{}` with `{}`", render(original), render(&op));
            if let Some(id) = self.register(original.span(), description) {
                replacements.push((id, op));
            }
        }
        let first = replacements.first()?.0;
        let (ids, ops): (Vec<u32>, Vec<BinOp>) = replacements.into_iter().unzip();
        Some(match original {
            // `&&` and `||` differ only in the value of `left` that short-circuits.
            BinOp::And(_) => parse_quote! {
                ({ let left = #left; if left != (crate::mutant::active() == #first) { #right } else { left } })
            },
            BinOp::Or(_) => parse_quote! {
                ({ let left = #left; if left == (crate::mutant::active() == #first) { #right } else { left } })
            },
            BinOp::BitOrAssign(_) | BinOp::BitAndAssign(_) => parse_quote! {
                {
                    let right = #right;
                    match crate::mutant::active() { #(#ids => #left #ops right,)* _ => #left #original right }
                }
            },
            BinOp::Eq(_)
            | BinOp::Ne(_)
            | BinOp::Lt(_)
            | BinOp::Gt(_)
            | BinOp::Le(_)
            | BinOp::Ge(_) => {
                parse_quote! {
                    (match (&(#left), &(#right)) {
                        (left, right) => match crate::mutant::active() {
                            #(#ids => left #ops right,)*
                            _ => left #original right,
                        },
                    })
                }
            }
            _ => parse_quote! {
                (match crate::mutant::active() { #(#ids => (#left) #ops (#right),)* _ => (#left) #original (#right) })
            },
        })
    }

    fn mutate_arms(&mut self, match_expr: &mut ExprMatch) {
        let catches_all = |arm: &Arm| matches!(arm.pat, Pat::Wild(_)) && arm.guard.is_none();
        let has_wildcard = match_expr.arms.iter().any(catches_all);
        for arm in &mut match_expr.arms {
            if let Some((_, guard)) = &mut arm.guard {
                let mut arms: Vec<Arm> = Vec::new();
                for value in [true, false] {
                    let description = format!("replace the guard `{}` with {value}", render(guard));
                    if let Some(id) = self.register(guard.span(), description) {
                        arms.push(parse_quote! { #id => #value, });
                    }
                }
                let switched = switch(arms, guard);
                **guard = switched;
            }
            if !has_wildcard || catches_all(arm) {
                continue;
            }
            let description = format!("delete the match arm `{}`", render(&arm.pat));
            let Some(id) = self.register(arm.pat.span(), description) else {
                continue;
            };
            let present: Expr = parse_quote! { crate::mutant::active() != #id };
            match &mut arm.guard {
                Some((_, guard)) => {
                    let both: Expr = parse_quote! { #present && #guard };
                    **guard = both;
                }
                None => arm.guard = Some((parse_quote! { if }, Box::new(present))),
            }
        }
    }
}

impl VisitMut for Mutator<'_> {
    fn visit_item_mut(&mut self, item: &mut Item) {
        // Constants are evaluated at compile time, so they cannot depend on the active mutant.
        if !matches!(item, Item::Const(_) | Item::Static(_)) {
            visit_mut::visit_item_mut(self, item);
        }
    }

    fn visit_item_mod_mut(&mut self, module: &mut ItemMod) {
        let test = |attribute: &syn::Attribute| render(&attribute.meta).contains("test");
        if !module.attrs.iter().any(test) {
            visit_mut::visit_item_mod_mut(self, module);
        }
    }

    fn visit_item_impl_mut(&mut self, block: &mut ItemImpl) {
        // Formatting is not part of the algorithm.
        let trait_name = block.trait_.as_ref().map(|(_, path, _)| render(path));
        if trait_name.is_some_and(|name| name.ends_with("Display")) {
            return;
        }
        let name = render(&block.self_ty);
        let name = name.split('<').next().unwrap_or_default().trim().to_owned();
        self.function.push(name);
        visit_mut::visit_item_impl_mut(self, block);
        self.function.pop();
    }

    fn visit_impl_item_fn_mut(&mut self, function: &mut ImplItemFn) {
        if function.sig.constness.is_none() {
            let name = function.sig.ident.to_string();
            self.mutate_function(name, &function.sig.output, &mut function.block);
        }
    }

    fn visit_item_fn_mut(&mut self, function: &mut ItemFn) {
        if function.sig.constness.is_none() {
            let name = function.sig.ident.to_string();
            self.mutate_function(name, &function.sig.output, &mut function.block);
        }
    }

    fn visit_expr_mut(&mut self, expression: &mut Expr) {
        visit_mut::visit_expr_mut(self, expression);
        let mutated = match expression {
            Expr::Binary(binary) if !replacement_ops(&binary.op).is_empty() => {
                self.mutate_binary(binary)
            }
            Expr::Unary(unary) if matches!(unary.op, UnOp::Not(_)) => {
                let inner = &unary.expr;
                let id = self.register(unary.op.span(), "delete `!`".to_owned());
                id.map(|id| parse_quote! { ((#inner) != (crate::mutant::active() != #id)) })
            }
            Expr::Match(match_expr) => {
                self.mutate_arms(match_expr);
                None
            }
            _ => None,
        };
        if let Some(mutated) = mutated {
            *expression = mutated;
        }
    }
}

fn switch(arms: Vec<Arm>, original: &Expr) -> Expr {
    if arms.is_empty() {
        return original.clone();
    }
    parse_quote! { (match crate::mutant::active() { #(#arms)* _ => #original }) }
}

/// Returns whether the expression contains a `let` condition, which cannot be used as a value.
fn contains_let(expression: &Expr) -> bool {
    match expression {
        Expr::Let(_) => true,
        Expr::Binary(binary) => contains_let(&binary.left) || contains_let(&binary.right),
        Expr::Paren(inner) => contains_let(&inner.expr),
        _ => false,
    }
}

/// Returns the operators to substitute for `op`.
fn replacement_ops(op: &BinOp) -> Vec<BinOp> {
    match op {
        BinOp::And(_) => vec![parse_quote! { || }],
        BinOp::Or(_) => vec![parse_quote! { && }],
        BinOp::Eq(_) => vec![parse_quote! { != }],
        BinOp::Ne(_) => vec![parse_quote! { == }],
        BinOp::Lt(_) => vec![parse_quote! { == }, parse_quote! { > }, parse_quote! { <= }],
        BinOp::Gt(_) => vec![parse_quote! { == }, parse_quote! { < }, parse_quote! { >= }],
        BinOp::Le(_) => vec![parse_quote! { > }, parse_quote! { < }],
        BinOp::Ge(_) => vec![parse_quote! { < }, parse_quote! { > }],
        BinOp::Add(_) => vec![parse_quote! { - }, parse_quote! { * }],
        BinOp::Sub(_) => vec![parse_quote! { + }, parse_quote! { / }],
        BinOp::BitOrAssign(_) => vec![parse_quote! { &= }],
        BinOp::BitAndAssign(_) => vec![parse_quote! { |= }],
        BinOp::Shl(_) => vec![parse_quote! { >> }],
        BinOp::Shr(_) => vec![parse_quote! { << }],
        _ => Vec::new(),
    }
}

/// Returns the constants to substitute for the body of a function with this return type.
fn replacement_values(output: &ReturnType) -> Vec<Expr> {
    let ReturnType::Type(_, output) = output else {
        return vec![parse_quote! { () }];
    };
    match &**output {
        Type::Path(path) => {
            let Some(last) = path.path.segments.last() else {
                return Vec::new();
            };
            let inner = render(&last.arguments).replace(' ', "");
            match last.ident.to_string().as_str() {
                "bool" => vec![parse_quote! { true }, parse_quote! { false }],
                "u64" | "u32" | "usize" => vec![parse_quote! { 0 }, parse_quote! { 1 }],
                "Option" => vec![parse_quote! { None }],
                "Vec" => vec![parse_quote! { alloc::vec::Vec::new() }],
                "Result" if inner.starts_with("<()") => vec![parse_quote! { Ok(()) }],
                "Index" | "Term" | "Position" | "Round" | "Time" | "ReadId" | "WriteId" => {
                    vec![parse_quote! { Default::default() }]
                }
                _ => Vec::new(),
            }
        }
        Type::Tuple(_) => vec![parse_quote! { Default::default() }],
        _ => Vec::new(),
    }
}

fn render(tokens: &impl quote::ToTokens) -> String {
    let text = tokens.to_token_stream().to_string();
    let mut words: Vec<&str> = text.split_whitespace().collect();
    words.truncate(12);
    words.join(" ")
}
