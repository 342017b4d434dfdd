# syntax=docker/dockerfile:1
# One node of MeshMQ in a container: docs/get-started/docker.md. Build it from the top of the repository:
#   docker build -f packaging/docker/Dockerfile -t meshmq .

FROM debian:13-slim AS build
WORKDIR /src
COPY tools/deps.txt tools/install_deps.sh tools/
RUN tools/install_deps.sh package --no-npm && rm -rf /var/lib/apt/lists/*
COPY . .
# How many compilers run at once. By default, as many as the cores and the available memory allow.
ARG JOBS
RUN --mount=type=cache,target=/var/cache/ccache \
    CCACHE_DIR=/var/cache/ccache CMAKE_BUILD_PARALLEL_LEVEL="$JOBS" tools/package.sh \
 && mkdir /packages && cp build/packages/*.deb /packages

# `--target symbols --output DIR` exports the packages that resolve this image's crash reports.
FROM scratch AS symbols
COPY --from=build /src/build/packages/symbols /

FROM debian:13-slim
# With all drivers, and with the authorities that vouch for the servers of backends.
COPY --from=build /packages /tmp/packages
# Existing volumes belong to these IDs. Any other user, such as the chart's, can start on a new volume.
RUN groupadd --system --gid 101 meshmq \
 && useradd --system --uid 100 --gid meshmq --home-dir /var/lib/meshmq --shell /usr/sbin/nologin meshmq \
 && apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends ca-certificates /tmp/packages/*.deb \
 && chmod 1777 /var/lib/meshmq && chmod 644 /etc/meshmq/plugins/*.conf \
 && rm -rf /var/lib/apt/lists/* /tmp/packages
# No settings in ENV: they would outrank a file that is mounted in the place of this one.
COPY packaging/docker/meshmq.conf /etc/meshmq/meshmq.conf
# For deployments of EMQX: its commands, and the directory that its relative paths begin at.
COPY packaging/docker/emqx /opt/emqx/bin/emqx
RUN ln -s emqx /opt/emqx/bin/emqx_ctl && ln -s /opt/emqx/bin/* /usr/local/bin/
# The node compares acl.conf with this copy: only a mounted file overrides the default rules of EMQX. The added line
# makes a mounted copy of the package's file differ too. The copy also tells the node that it runs in the image.
RUN echo '%% The file of the container image.' >>/etc/meshmq/acl.conf \
 && cp /etc/meshmq/acl.conf /etc/meshmq/acl.conf.stock
WORKDIR /opt/emqx
# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 100
VOLUME ["/var/lib/meshmq"]
EXPOSE 1883 8083 8883 8084 18083 6369
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=11s --start-period=300s \
    CMD ["meshmq", "ping", "--config", "/etc/meshmq/meshmq.conf"]
ENTRYPOINT ["meshmq"]
CMD ["foreground", "--config", "/etc/meshmq/meshmq.conf"]
