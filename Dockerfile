# Builds an image that contains swarmd and swarmctl.
#
#   docker build -t swarmkit .        also builds the programs, using the official Node image
#   docker run -d --name swarmd --init -v /var/run/docker.sock:/var/run/docker.sock -p 4242:4242 \
#     swarmkit swarmd --listen-remote-api 0.0.0.0:4242          no overlay networks; to enable them, see docs/reference/installation.md
#   docker exec swarmd swarmctl node ls
#
# Without access to a registry, scripts/build-image.ts creates a base image locally and builds the
# "prebuilt" target from the programs in packages/*/dist. The builder ignores stages after the target,
# so the order of the stages matters. No stage up to that target may use RUN, because the local base
# image has a shell but almost no commands. See docs/inside/decisions/0003-images-without-a-registry.md.

# Any image that provides Node 26.4 or later as `node`, /usr/bin/env and /bin/sh. Overlay networks need one with glibc.
ARG BASE=node:26-bookworm-slim

FROM ${BASE} AS runtime
# Holds the node's identity, the swarm state and the log. Reuse the volume to run the same node in a new container.
VOLUME /var/lib/swarmd
EXPOSE 4242
# Tells swarmd that its paths are not those of the engine's host.
ENV container=swarmkit
# Clear the base image's entrypoint, so that the command runs exactly as given.
ENTRYPOINT []
CMD ["swarmd", "--help"]

FROM runtime AS prebuilt
COPY packages/swarmd/dist/swarmd.cjs /usr/local/bin/swarmd
COPY packages/swarmd/dist/*.node /usr/local/bin/
COPY packages/swarmctl/dist/swarmctl.cjs /usr/local/bin/swarmctl
COPY packages/swarmctl/dist/*.mjs /usr/local/bin/

FROM node:26-bookworm-slim AS build
WORKDIR /source
COPY . .
RUN node scripts/bootstrap.mjs scripts/build.ts \
  && chmod 755 packages/swarmd/dist/swarmd.cjs packages/swarmctl/dist/swarmctl.cjs

FROM runtime
# Required for overlay networks, volume moves and backups.
RUN apt-get update \
  && apt-get install --yes --no-install-recommends \
    ca-certificates conntrack iproute2 iptables nftables openssh-client restic rsync wireguard-tools \
  && rm -rf /var/lib/apt/lists/*
COPY --from=build /source/packages/swarmd/dist/swarmd.cjs /usr/local/bin/swarmd
COPY --from=build /source/packages/swarmd/dist/*.node /usr/local/bin/
COPY --from=build /source/packages/swarmctl/dist/swarmctl.cjs /usr/local/bin/swarmctl
COPY --from=build /source/packages/swarmctl/dist/*.mjs /usr/local/bin/
