# Build from the root of the repository:
#   docker build --file deploy/Dockerfile --tag raftworks:0.2.0 .
FROM rust:1-bookworm AS build
WORKDIR /src
COPY . .
RUN cargo build --locked --release --package raftworks

FROM debian:bookworm-slim
COPY --from=build /src/target/release/raftworks /usr/local/bin/raftworks
USER 65534:65534
ENTRYPOINT ["raftworks"]
