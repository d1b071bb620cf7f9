package io.pekkoraft.failover.sharding;

import static io.pekkoraft.failover.sharding.ComparedCluster.IDS;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.pekkoraft.failover.sharding.ComparedCluster.Script;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A fault that {@link ResolverComparisonIT} injects to compare pekko-raft's downing with the Split
 * Brain Resolver. Each fault is one row in the table of results.
 *
 * @param differences the kinds of loss in which the resolver may do better, each with the reason
 */
record Fault(String name, Script script, Map<Loss, Difference> differences) {
  /**
   * The known cases in which the resolver does better. Each {@code mark} is the number of the case
   * in docs/cluster.md.
   */
  enum Difference {
    /** Work pauses while the coordination group has no leader. */
    NO_LEADER("(1)", Long.MAX_VALUE),

    /** A leader with a slow link resigns after about 2 s, and its last messages are late. */
    SLOW_LEADER("(1)", 7_000),

    /**
     * With either downing provider, a write can time out during the journal's election. With
     * pekko-raft, an entity pauses meanwhile and starts no further write, so it loses at most one
     * write.
     */
    OPEN_WRITES("(1)", ComparedCluster.SHARDS + 1),

    /** A node that is cut off stops its work, because resets could make it count as dead. */
    EARLY_STOP("(2)", Long.MAX_VALUE),

    /**
     * pekko-raft removes a silent node from the Cluster after 45 s, and the resolver after 25 s.
     */
    LATER_REMOVAL("(3)", 20_000 / ComparedCluster.WRITE_EVERY_MILLIS);

    final String mark;

    /** The amount by which pekko-raft's loss may exceed the resolver's. */
    final long most;

    Difference(String mark, long most) {
      this.mark = mark;
      this.most = most;
    }
  }

  private Fault(String name, Script script) {
    this(name, script, Map.of());
  }

  private Fault except(Loss loss, Difference difference) {
    Map<Loss, Difference> more = new HashMap<>(differences);
    more.put(loss, difference);
    return new Fault(name, script, more);
  }

  private Fault withoutLeader() {
    return except(Loss.WAIT_ELSEWHERE, Difference.NO_LEADER);
  }

  private Fault stopsEarly() {
    return except(Loss.ENTITIES, Difference.EARLY_STOP)
        .except(Loss.MESSAGES, Difference.EARLY_STOP)
        .except(Loss.STOP_MESSAGES, Difference.EARLY_STOP);
  }

  /**
   * Allows more lost messages for a fault that leaves a node silent. Sharding keeps sending
   * messages to that node until the Cluster removes it, and only then buffers them.
   */
  private Fault silent() {
    return except(Loss.MESSAGES, Difference.LATER_REMOVAL);
  }

  @Override
  public String toString() {
    return name;
  }

  static List<Fault> all() {
    return List.of(
        new Fault("A follower freezes for 1 s", c -> c.freeze(1, c.follower())),
        new Fault("The leader freezes for 1 s", c -> c.freeze(1, c.leader())),
        new Fault("A follower freezes for 5 s", c -> c.freeze(5, c.follower())),
        new Fault("The leader freezes for 5 s", c -> c.freeze(5, c.leader())),
        new Fault("The leader freezes for 15 s", c -> c.freeze(15, c.leader())),
        new Fault("A follower freezes for 35 s", c -> c.freeze(35, c.follower())),
        new Fault("The leader freezes for 60 s", c -> c.freeze(60, c.leader())).silent(),
        new Fault("A follower crashes", c -> c.crash(c.follower())),
        new Fault("The leader crashes", c -> c.crash(c.leader())),
        new Fault(
                "A follower is isolated for 10 s",
                c -> cutBriefly(c, Cut.ISOLATED, c.follower(), c.leader()))
            .stopsEarly(),
        new Fault(
                "The leader is isolated for 10 s",
                c -> cutBriefly(c, Cut.ISOLATED, c.leader(), c.follower()))
            .stopsEarly(),
        new Fault(
            "The leader's link to a follower is cut for 10 s",
            c -> cutBriefly(c, Cut.ONE_LINK, c.leader(), c.follower())),
        new Fault(
                "All links are cut for 10 s", c -> cutBriefly(c, Cut.ALL, c.leader(), c.follower()))
            .stopsEarly(),
        new Fault("A follower stays isolated", c -> c.cut(Cut.ISOLATED, c.follower(), c.leader()))
            .silent(),
        new Fault("The leader stays isolated", c -> c.cut(Cut.ISOLATED, c.leader(), c.follower()))
            .silent(),
        new Fault("The leader stays behind a firewall that sends resets", c -> c.reset(c.leader()))
            .except(Loss.MESSAGES, Difference.EARLY_STOP),
        new Fault(
            "The leader's link to a follower stays cut",
            c -> c.cut(Cut.ONE_LINK, c.leader(), c.follower())),
        new Fault(
            "One direction between the followers stays cut",
            c -> c.cut(Cut.ONE_WAY, c.follower(), c.otherFollower())),
        new Fault(
                "The leader's round trips grow to 0.8 s, for 40 s",
                c -> c.congest(new Congestion(ofMillis(800), ofSeconds(4)), List.of(c.leader())))
            .except(Loss.WAIT, Difference.SLOW_LEADER)
            .except(Loss.WAIT_ELSEWHERE, Difference.SLOW_LEADER),
        new Fault(
                "All round trips take 1.2 s, for 40 s",
                c -> c.congest(new Congestion(ofMillis(600), Duration.ZERO), IDS))
            .except(Loss.MESSAGES, Difference.OPEN_WRITES)
            .except(Loss.WAIT, Difference.NO_LEADER)
            .withoutLeader(),
        new Fault("A follower's disk is slow", c -> slowDisk(c, c.follower())),
        new Fault("The leader's disk is slow", c -> slowDisk(c, c.leader())),
        new Fault(
            "The leader's entity factory blocks for 5 s", c -> c.startSlowEntities(5, c.leader())),
        new Fault(
            "A follower's entity factory blocks for 5 s",
            c -> c.startSlowEntities(5, c.follower())),
        new Fault(
            "The leader's default dispatcher blocks for 5 s",
            c -> c.blockDefaultDispatcher(5, c.leader())),
        new Fault(
                "All disks are slow, and the leader freezes for 5 s",
                c -> {
                  c.slowDisks(400, IDS);
                  long frozenAt = System.nanoTime();
                  c.freeze(5, c.leader());
                  c.endSlowDisksAfterAnswersSince(frozenAt);
                })
            .withoutLeader(),
        new Fault(
                "Both followers freeze for 15 s",
                c -> c.whileFrozen(c.follower(), () -> c.freeze(15, c.otherFollower())))
            .withoutLeader(),
        new Fault(
                "A follower crashes while the leader freezes for 5 s",
                c ->
                    c.whileFrozen(
                        c.leader(),
                        () -> {
                          c.crash(c.follower());
                          c.pass(5);
                        }))
            .withoutLeader(),
        new Fault(
                "A follower is away for an update, and the leader freezes for 5 s",
                c -> {
                  c.stop(List.of(c.follower()));
                  c.freeze(5, c.leader());
                })
            .withoutLeader(),
        new Fault("A rolling update", ComparedCluster::rollingUpdate),
        new Fault("All nodes shut down together", c -> c.stop(IDS)));
  }

  private static void cutBriefly(ComparedCluster cluster, Cut shape, String first, String second)
      throws IOException {
    cluster.cut(shape, first, second);
    cluster.heal();
  }

  private static void slowDisk(ComparedCluster cluster, String node) {
    cluster.slowDisks(400, List.of(node));
    cluster.pass(5);
  }
}
