//! A small cluster of real servers as a model whose states can all be visited: the
//! servers and their disks in `node`, the network in `model`, what must
//! hold in `properties`, and within which bounds in `rooms`.

pub mod cases;
pub mod model;
pub mod node;
mod properties;
