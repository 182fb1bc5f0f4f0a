# Builds the connector on a machine without Rust: image: { build: ./connectors/redis-rust }
FROM rust:1.100-bookworm AS build
WORKDIR /source
COPY . .
RUN sh build.sh

FROM scratch
COPY --from=build /source/target/connector /usr/local/bin/connector
ENV PATH=/usr/local/bin
