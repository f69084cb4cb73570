//! Defines `Sentence`, a description of something that happened in a run. Each sentence
//! can also carry the Raft paper's terms for it, and a reference to the relevant section.

/// A sentence about the run, with the passage of the paper that explains it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Sentence {
    /// The text shown to the user.
    pub text: String,
    /// The paper's term or rule for what happened, such as "leaderCommit". Empty if there is none.
    pub paper: &'static str,
    /// The section or figure of the paper. Empty if none applies.
    pub section: &'static str,
}

/// Like [`t!`](crate::t), for a message with the attributes `.paper` and `.section`.
macro_rules! sentence {
    ($id:literal $($arguments:tt)*) => {
        $crate::describe::Sentence {
            text: $crate::t!($id $($arguments)*).into(),
            paper: $crate::t!(concat!($id, ".paper")),
            section: $crate::t!(concat!($id, ".section")),
        }
    };
}
pub(crate) use sentence;
