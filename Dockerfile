# The binary `raftarium`, with the page inside. docs/nodes/kubernetes.yaml runs three nodes from this image.
#
#     docker build --tag raftarium .
#     docker run --rm --stop-timeout 30 --network host raftarium cluster up

FROM rust:1.95-bookworm AS build
WORKDIR /src
COPY . .
# Shown by `raftarium --version`.
ARG RAFTARIUM_COMMIT
RUN cargo build --profile release-lto --locked --package raftarium
RUN cargo run --locked --package page-build -- licences binary .

# The Kubernetes example needs `sh` in the image.
FROM debian:bookworm-slim
COPY --from=build /src/target/release-lto/raftarium /usr/local/bin/raftarium
COPY --from=build /src/raftarium-licenses.txt /usr/local/share/doc/raftarium/
RUN useradd --uid 10001 --user-group --no-create-home --no-log-init raftarium \
    && install --directory --owner raftarium --group raftarium /data
USER 10001:10001
WORKDIR /data
VOLUME /data
ENTRYPOINT ["raftarium"]
CMD ["--help"]
