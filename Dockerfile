# The server. docs/operations/kubernetes.md starts three of them.
#   docker build -t pekko-raft .
# Other machines can reach a container, so it needs PEKKO_RAFT_SECRET, and "raft init" after its first start.
# Other base images: --build-arg BUILD=..., with a JDK and Maven, and --build-arg RUNTIME=..., with a JRE and bash.
# There is no HEALTHCHECK: whoever runs it asks /alive and /ready, at the port that it has chosen.
ARG BUILD=maven:3.10-eclipse-temurin-25
ARG RUNTIME=eclipse-temurin:25-jre

FROM ${BUILD} AS build
WORKDIR /build
COPY . .
RUN mvn -B -ntp -Dmaven.test.skip=true -pl cluster-bootstrap -am package
RUN mkdir /opt/pekko-raft \
 && tar -xzf cluster-bootstrap/target/pekko-raft-*.tar.gz -C /opt/pekko-raft --strip-components=1

FROM ${RUNTIME}
COPY --from=build /opt/pekko-raft /opt/pekko-raft
# Group 0 may write too: some platforms run each container as another user of it. COPY would make the mode 755.
USER 0
RUN mkdir -p /data && chown 10001:0 /data && chmod 770 /data
ENV PATH=/opt/pekko-raft/bin:$PATH PEKKO_RAFT_DATA_DIR=/data/raft PEKKO_RAFT_BIND_HOST=0.0.0.0
USER 10001:10001
VOLUME /data
# JAVA_OPTS overrides these options, the garbage collector included.
ENTRYPOINT ["java-node", "-XX:+UseG1GC", "-XX:MaxRAMPercentage=60", "-XX:+ExitOnOutOfMemoryError", "io.pekkoraft.bootstrap.Main"]
