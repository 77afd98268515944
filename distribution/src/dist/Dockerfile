# Build from the unpacked tarball: docker build -t quorummq .
# The base image must provide Java 25 or newer, bash and useradd, and openssl for the Helm chart's client TLS.
# Without the name of its Ubuntu release, the tag would move to the next one, which may have other tools.
ARG BASE=eclipse-temurin:25-jre-resolute
FROM ${BASE}

COPY lib/*.jar /opt/quorummq/lib/
COPY etc/* /opt/quorummq/etc/
COPY bin/quorummq container/* /opt/quorummq/bin/
COPY LICENSE NOTICE /opt/quorummq/
COPY licenses/. /opt/quorummq/licenses/
RUN groupadd --gid 10001 quorummq \
    && useradd --uid 10001 --gid 10001 --home-dir /var/lib/quorummq --shell /usr/sbin/nologin quorummq \
    && install -d -o quorummq -g quorummq -m 1777 /var/lib/quorummq \
    && ln -s /opt/quorummq/bin/quorummq /usr/local/bin/quorummq \
    && quorummq class-archive

# The instance is in a private subdirectory of the volume, which any user ID can create and which has no lost+found.
ENV QUORUMMQ_HOME=/var/lib/quorummq/node \
    QUORUMMQ_HOST=0.0.0.0 \
    QUORUMMQ_ADMIN_HOST=0.0.0.0
USER 10001:10001
VOLUME /var/lib/quorummq
EXPOSE 5672 7400 8080 9090 17400 61616
HEALTHCHECK --interval=10s --timeout=5s --start-period=120s CMD ["/opt/quorummq/bin/health-check"]
ENTRYPOINT ["/opt/quorummq/bin/entry-point"]
CMD ["run"]
