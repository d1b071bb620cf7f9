package io.pekkoraft.downing;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.TableView;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one {@link Arbiter} and the nodes that report to it. They share one clock, and the log
 * commits each command at once.
 */
final class DowningWorld implements ArbiterPort {
  static final long MILLI_IN_NANOS = 1_000_000;
  static final DowningTimes DEFAULTS = times(45_000, 20_000);
  private final DowningTimes times;

  final class Node implements ClusterPort {
    final ClusterNode id;
    final NodeAgent agent;
    final Set<ClusterNode> cutFrom = new HashSet<>();
    final List<ClusterNode> downed = new ArrayList<>();
    boolean silent;
    boolean losesVerdicts;
    boolean hasFailedMember;
    boolean isFrozen;
    boolean isShuttingDown;
    boolean isFull;
    boolean isStopping;
    boolean hasEntities;
    boolean hasSingletons;
    Sign sign = Sign.NONE;
    List<Majorities.Group> groups = List.of();
    int stops;
    long memberEpoch;

    private Node(String address) {
      id = new ClusterNode(address, ++lastUid);
      agent = new NodeAgent(id, times, logDecides, this, () -> memberEpoch, now);
    }

    boolean runs() {
      return agent.mayRun(now);
    }

    @Override
    public boolean reaches(ClusterNode member) {
      return !cutFrom.contains(member);
    }

    @Override
    public boolean hasFailedMember() {
      return hasFailedMember;
    }

    @Override
    public void down(ClusterNode member) {
      downed.add(member);
    }

    @Override
    public void stopWork(long withinNanos) {
      stops++;
    }

    @Override
    public boolean isStopping() {
      return isStopping;
    }

    @Override
    public boolean hasEntities() {
      return hasEntities;
    }

    @Override
    public boolean hasSingletons() {
      return hasSingletons;
    }

    @Override
    public boolean hasOverdueEntities() {
      return hasEntities && isShuttingDown;
    }

    @Override
    public boolean isShuttingDown() {
      return isShuttingDown;
    }

    @Override
    public boolean isFull() {
      return isFull;
    }

    @Override
    public List<Majorities.Group> groups() {
      return groups;
    }

    @Override
    public void expelled(Expulsion expulsion) {}
  }

  private record Answer(long dueNanos, Node to, Verdict verdict) {}

  final CoordinationTable table = new CoordinationTable();
  long epoch = 1;
  final Arbiter arbiter;
  long now = Long.MAX_VALUE - 1_000_000_000; // The clock wraps around in each test.
  Leadership leadership = new Leadership(1, now, false, 0, 400 * MILLI_IN_NANOS, now);
  boolean hasMajority = true;

  /** The round-trip time of heartbeats and lease renewals. Only the replies are delayed. */
  long roundTripMillis;

  boolean logDecides = true;
  boolean knowsGroups = true;
  List<Majorities.Group> arbitersGroups = group("a", "b", "c");

  private final List<Node> nodes = new ArrayList<>();
  private final List<Answer> answers = new ArrayList<>();
  private long heardMajority = now;
  private long lastUid;
  private long index;

  /** The times are short: {@code stop-after} is 1 s, and {@code heal-within} 10 s. */
  DowningWorld() {
    this(1000);
  }

  DowningWorld(int stopAfterMillis) {
    this(times(stopAfterMillis, 10_000));
  }

  private DowningWorld(DowningTimes times) {
    this.times = times;
    arbiter = new Arbiter(times, this);
    elapse(1700); // A new group grants no leases at first.
  }

  static DowningWorld withDefaults() {
    return new DowningWorld(DEFAULTS);
  }

  private static DowningTimes times(long stopAfterMillis, long healMillis) {
    return new DowningTimes(
        500 * MILLI_IN_NANOS,
        100 * MILLI_IN_NANOS,
        stopAfterMillis * MILLI_IN_NANOS,
        healMillis * MILLI_IN_NANOS,
        0.1);
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public TableView table() {
    return table.view();
  }

  @Override
  public @Nullable List<Majorities.Group> groups() {
    return knowsGroups ? arbitersGroups : null;
  }

  @Override
  public boolean hasMember(String address) {
    return Set.of("a", "b", "c").contains(address);
  }

  @Override
  public boolean answers(String address) {
    return false;
  }

  @Override
  public Sign signOf(ClusterNode node) {
    return nodes.stream()
        .filter(one -> one.id.equals(node))
        .map(one -> one.sign)
        .findAny()
        .orElse(Sign.NONE);
  }

  /** Starts nodes that know each other and no others. The voters are a, b and c. */
  List<Node> cluster(String... addresses) {
    List<Node> started = Stream.of(addresses).map(Node::new).toList();
    started.forEach(node -> started.forEach(other -> node.agent.onMember(other.id)));
    nodes.addAll(started);
    elapse(200);
    return started;
  }

  static List<Majorities.Group> group(String... voters) {
    List<Member> members =
        Stream.of(voters).map(one -> new Member(NodeId.of(one), 1, one)).toList();
    return List.of(Majorities.Group.of(new Configuration(members), null));
  }

  void elect() {
    hasMajority = true;
    leadership = new Leadership(leadership.term() + 1, now, false, 0, 400 * MILLI_IN_NANOS, now);
  }

  byte[] backup() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    table.writeSnapshot(bytes);
    return bytes.toByteArray();
  }

  /**
   * Restores the group from a backup. The old group stops, and the new epoch has a leader at once.
   */
  void restore(byte[] backup) throws IOException {
    table.restore(new ByteArrayInputStream(backup));
    epoch++;
    elect();
  }

  @SuppressWarnings("deprecation") // The test acknowledges heartbeats and steps down itself.
  void elapse(long millis) {
    for (long passed = 0; passed < millis; passed += 50) {
      now += 50 * MILLI_IN_NANOS;
      if (hasMajority) {
        long sent = now - roundTripMillis * MILLI_IN_NANOS;
        if (sent - leadership.quorumSentNanos() > 0) {
          leadership.acknowledged(sent);
        }
        heardMajority = now;
      } else if (now - heardMajority >= times.electionNanos()) {
        leadership.end();
      }
      nodes.forEach(this::renew);
      arbiter.tick(leadership, now).forEach(command -> table.apply(++index, command.toBytes()));
    }
  }

  private void renew(Node node) {
    if (node.isFrozen) {
      return;
    }
    node.agent.tick(now);
    Report report = node.silent ? null : node.agent.report(now);
    Verdict verdict = report == null ? null : arbiter.onReport(report, leadership, now);
    if (verdict != null && !node.losesVerdicts) {
      answers.add(new Answer(now + roundTripMillis * MILLI_IN_NANOS, node, verdict));
    }
    List<Answer> due =
        answers.stream().filter(one -> one.to() == node && one.dueNanos() - now <= 0).toList();
    answers.removeAll(due);
    due.forEach(one -> node.agent.onVerdict(one.verdict(), now));
  }

  /** Returns the expulsions as address and cause, such as "a SILENT". */
  List<String> expulsions() {
    return new Roster(table.view())
        .expulsions().stream().map(one -> one.node().address() + " " + one.cause()).toList();
  }
}
