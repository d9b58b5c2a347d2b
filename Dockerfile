# Compiles the program, and makes the same image as `make container`. See docs/docker.md.
#
#     docker build --tag quorum-exporter .
#
# Options of the build:
# - If you build from an archive or a git worktree, add `--build-arg QUORUM_COMMIT=COMMIT`, so that `--version` names the commit.
# - You can replace Mozilla's CAs with a PEM file of your own: `docker build` takes the file `ca-bundle.crt` from the root of the clone, and
#   `make` takes `CA_BUNDLE=FILE`.

# Debian 12, as for the packages: a later glibc or RE2 would change what is linked into the program.
FROM docker.io/library/swift:6.3-bookworm AS tools
RUN apt-get update && apt-get install --yes --no-install-recommends \
        make git binutils python3 ca-certificates tzdata libicu-dev libuuid1 \
        zlib1g-dev libcrypt-dev libsqlite3-dev libc-ares-dev libre2-dev libssl-dev libnghttp2-dev libyaml-dev libboost-dev
WORKDIR /source

# A stage of its own, because git rewrites its index all the time, and that must not cause another compilation.
FROM tools AS commit
COPY . .
ARG QUORUM_COMMIT
RUN echo "${QUORUM_COMMIT:-$(packaging/commit)}" >/commit && rm -rf .git && mkdir /ca && { [ ! -e ca-bundle.crt ] || mv ca-bundle.crt /ca; }

FROM tools AS build
COPY --from=commit /source .
COPY --from=commit /commit /commit
# The test targets are not in the build context.
RUN QUORUM_TESTS=none make build QUORUM_COMMIT="$(cat /commit)"
COPY --from=commit /ca /ca
RUN make container BINARY=.build-release/release/quorum-exporter CA_BUNDLE="$(find /ca -type f)"

# As in packaging/Containerfile.
FROM scratch
COPY --from=build /source/.build-package/container/root/ /
COPY --from=build --chown=65532:65532 /source/.build-package/container/data/ /var/lib/quorum-exporter/
USER 65532:65532
ENV QUORUM_STORAGE_PATH=/var/lib/quorum-exporter
VOLUME /var/lib/quorum-exporter
EXPOSE 10310 10311
ENTRYPOINT ["/usr/bin/quorum-exporter"]
CMD ["serve"]
