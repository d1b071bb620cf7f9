package io.pekkoraft.downing;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.CoordinationTable;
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

/** One arbiter and its nodes with the default times, one clock, and a log that commits at once. */
final class DowningWorld {
  static final long MILLI_IN_NANOS = 1_000_000;
  private final DowningTimes times;

  final class Node implements ClusterPort {
    final ClusterNode id;
    final NodeAgent agent;
    final Set<ClusterNode> cutFrom = new HashSet<>();
    final List<ClusterNode> downed = new ArrayList<>();
    boolean silent;
    boolean losesVerdicts;
    boolean hasFailedMember;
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
    public void stopWork() {
      stops++;
    }

    @Override
    public void expelled(Expulsion expulsion) {}
  }

  final CoordinationTable table = new CoordinationTable();
  long epoch = 1;
  final Arbiter arbiter;
  long now = Long.MAX_VALUE - 1_000_000_000; // The clock wraps around in each test.
  Leadership leadership = new Leadership(1, now, false, 400 * MILLI_IN_NANOS, now);
  boolean hasMajority = true;
  boolean logDecides = true;

  private final List<Node> nodes = new ArrayList<>();
  private long lastUid;
  private long index;

  DowningWorld() {
    this(1000);
  }

  DowningWorld(int stopAfterMillis) {
    times =
        new DowningTimes(
            500 * MILLI_IN_NANOS,
            100 * MILLI_IN_NANOS,
            stopAfterMillis * MILLI_IN_NANOS,
            10_000 * MILLI_IN_NANOS,
            0.1);
    arbiter =
        new Arbiter(
            times, () -> epoch, table::view, () -> new Majorities(group("a", "b", "c"), Set.of()));
    elapse(stopAfterMillis + 700); // A new group grants nothing at first.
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
    return List.of(new Majorities.Group(new Configuration(members), null));
  }

  void elect() {
    hasMajority = true;
    leadership = new Leadership(leadership.term() + 1, now, false, 400 * MILLI_IN_NANOS, now);
  }

  byte[] backup() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    table.writeSnapshot(bytes);
    return bytes.toByteArray();
  }

  /** The old group stops, and a new epoch has a leader in the same instant. */
  void restore(byte[] backup) throws IOException {
    table.restore(new ByteArrayInputStream(backup));
    epoch++;
    elect();
  }

  @SuppressWarnings("deprecation") // acknowledges in place of the member
  void elapse(long millis) {
    for (long passed = 0; passed < millis; passed += 50) {
      now += 50 * MILLI_IN_NANOS;
      if (hasMajority) {
        leadership.acknowledged(now);
      }
      nodes.forEach(this::renew);
      arbiter.tick(leadership, now).forEach(command -> table.apply(++index, command.toBytes()));
    }
  }

  private void renew(Node node) {
    node.agent.tick(now);
    Report report = node.silent ? null : node.agent.report(now);
    Verdict verdict = report == null ? null : arbiter.onReport(report, leadership, now);
    if (verdict != null && !node.losesVerdicts) {
      node.agent.onVerdict(verdict, now);
    }
  }

  /** Each has the form "a SILENT". */
  List<String> expulsions() {
    return new Roster(table.view())
        .expulsions().stream().map(one -> one.node().address() + " " + one.cause()).toList();
  }
}
