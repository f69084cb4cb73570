//! The entry point of a Web Worker.

#[cfg(test)]
pub(crate) use crate::experiment::portions::Measures;
use crate::{failover, performance};

/// Performs a request, and calls `tell` with each response.
pub fn work(order: &str, tell: &dyn Fn(&str)) {
    match failover::lines::work(order).or_else(|| performance::work(order)) {
        Some(answer) => tell(&answer),
        None => raftworks_view::job::work(order, tell),
    }
}

/// Measures all of it, without anybody's help.
#[cfg(test)]
pub(crate) fn measure<M: Measures>(measuring: &mut M, asked: &M::Asked) {
    measuring.want(asked);
    let told = std::cell::RefCell::new(String::new());
    while let Some(order) = measuring.next(100) {
        work(&order, &|answer| answer.clone_into(&mut told.borrow_mut()));
        assert!(measuring.hear(&told.take()), "{order}");
    }
}
