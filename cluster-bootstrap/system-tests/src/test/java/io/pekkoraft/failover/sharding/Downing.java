package io.pekkoraft.failover.sharding;

import java.util.Locale;
import java.util.stream.Stream;

/** The ways to remove a failed node. All of them run with the replicated journal. */
enum Downing {
  RAFT(Downing.LOG),
  RAFT_5S(Downing.LOG + "pekko-raft.downing.stop-after = 5 s\n"),
  /**
   * Uses the shortest timeouts, so that a fault of a few seconds makes nodes stop their entities or
   * gets them expelled.
   */
  RAFT_IMPATIENT(Downing.LOG + "pekko-raft.downing { stop-after = 1 s, heal-within = 10 s }\n"),
  SBR(Downing.RESOLVER),
  SBR_TUNED(
      Downing.RESOLVER
          + """
          pekko.cluster {
            split-brain-resolver.stable-after = 5 s
            gossip-interval = 150 ms
            leader-actions-interval = 50 ms
            unreachable-nodes-reaper-interval = 50 ms
            sharding.retry-interval = 200 ms
            sharded-daemon-process.keep-alive-interval = 1 s
          }
          """),
  /**
   * A switch from the Split Brain Resolver to pekko-raft's downing takes three rolling restarts.
   * These are the settings after the first one.
   */
  SWITCH_PREPARED(Downing.RESOLVER + "pekko-raft.downing.mode = grant-only\n"),
  /** The settings after the second rolling restart. */
  SWITCH_GATED(Downing.LOG + Downing.RESOLVER),
  /** The settings after the third rolling restart. */
  SWITCHED(Downing.LOG + Downing.MIXED);

  private static final String LOG = "include required(classpath(\"pekko-raft-cluster.conf\"))\n";
  private static final String RESOLVER =
      """
      pekko.cluster.downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
      pekko.coordinated-shutdown.exit-jvm = on
      """;
  private static final String MIXED =
      "pekko.cluster.configuration-compatibility-check.enforce-on-join = off\n";

  final String settings;

  Downing(String settings) {
    this.settings = settings;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Downing of(String id) {
    return Stream.of(RAFT, RAFT_5S, SBR, SBR_TUNED)
        .filter(downing -> downing.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no variant " + id + "; there are raft, raft-5s, sbr and sbr-tuned"));
  }
}
