package io.pekkoraft.cli.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.admin.health.Health;
import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.NodesHealth;
import io.pekkoraft.admin.members.Why;
import io.pekkoraft.cli.admin.Admin;
import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Membership;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Consoles;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests how the commands combine the results of several stub groups. {@code AllGroupsToolTest} uses
 * real groups.
 */
class SeveralGroupsTest {
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);
  private final RequestFailedException notFound =
      RequestFailedException.refused("NotFound", "'d' is no member of the group");
  private final RequestFailedException noLeader =
      RequestFailedException.refused("NoLeader", "no leader is known");
  private final RequestFailedException noMajority =
      RequestFailedException.refused("NoLiveMajority", "too few answer");
  private final RequestFailedException unknown =
      new RequestFailedException("Indeterminate", "unknown", "no answer in time");

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Console console = new Console(Map.of(), InputStream.nullInputStream(), out, out);
  private final Map<String, Group> groups = new LinkedHashMap<>();

  @Test
  void a_removal_names_the_groups_that_had_the_member() {
    group("journal", unknown, notFound);
    group("orders", notFound);
    group("coordination", noLeader);
    assertThat(remove(LONG_WAIT)).isZero();
    assertThat(lines()).endsWith("groups: journal, coordination", "d is no member any more");
  }

  @Test
  void a_removal_fails_if_no_group_has_the_member() {
    group("journal", notFound);
    group("coordination", notFound);
    assertThat(remove(LONG_WAIT)).isEqualTo(1);
    assertThat(lines())
        .containsExactly("not done: d is no member of any of the groups [journal, coordination]");
  }

  @Test
  void if_one_group_refuses_a_removal_the_command_fails_but_the_other_groups_are_changed() {
    group("journal", noLeader);
    group("coordination", noMajority);
    assertThat(remove(LONG_WAIT)).isEqualTo(1);
    assertThat(lines()).endsWith("not done: coordination: too few answer. It is done in [journal]");
  }

  @Test
  void an_unknown_outcome_in_one_group_makes_the_whole_outcome_unknown() {
    group("journal", noMajority);
    group("coordination", unknown);
    assertThat(remove(Duration.ZERO)).isEqualTo(1);
    assertThat(lines())
        .last()
        .asString()
        .startsWith("outcome unknown")
        .contains("journal: too few answer; coordination: no answer in time");
  }

  @Test
  void groups_that_were_not_tried_before_the_deadline_are_reported_as_not_done() {
    for (int i = 0; i < 22; i++) {
      group("g" + i);
    }
    assertThat(remove(Duration.ZERO)).isEqualTo(1);
    assertThat(lines()).last().asString().startsWith("not done in time: g20, g21: not asked yet");
  }

  @Test
  void the_worst_group_decides_the_health_and_comes_first() {
    Map<String, Health> health = new LinkedHashMap<>();
    health.put(
        "journal",
        new Health(
            new HealthVerdict(HealthVerdict.Level.HEALTHY, "Healthy", "a leads."), List.of()));
    health.put(
        "coordination",
        new Health(
            new HealthVerdict(HealthVerdict.Level.FAILING, "No leader: writes fail", "3 are down."),
            List.of(new Health.Problem(List.of("a"), "an election needs a majority"))));
    assertThat(HealthCommand.report(console, health, new NodesHealth(List.of()))).isEqualTo(1);
    assertThat(lines())
        .containsExactly(
            "No leader: writes fail. 1 of 2 groups is failing: coordination.",
            "coordination: No leader: writes fail. 3 are down.",
            "  a: an election needs a majority",
            "journal: Healthy. a leads.");
  }

  @Test
  void health_fails_if_a_node_cannot_run_entities_and_prints_each_problem_once() {
    Health group =
        new Health(
            new HealthVerdict(HealthVerdict.Level.DEGRADED, "Slow", "a leads."),
            List.of(new Health.Problem(List.of("b"), "its disk is low")));
    var node =
        new NodesHealth.Row(
            "d", "pekko://shop@d:1", NodesHealth.State.CANNOT_WORK, "it has no lease");

    assertThat(
            HealthCommand.report(
                console, Map.of("one", group, "two", group), new NodesHealth(List.of(node))))
        .isEqualTo(1);
    assertThat(lines())
        .startsWith("Entities cannot work on d. This affects 1 of 1 nodes.", "  d: it has no lease")
        .containsOnlyOnce("  b: its disk is low");
  }

  @Test
  void the_json_reports_the_groups_as_writable_although_a_node_cannot_run_entities() {
    var group =
        new Health(new HealthVerdict(HealthVerdict.Level.HEALTHY, "Healthy", ""), List.of());
    var node = new NodesHealth.Row("d", "d:1", NodesHealth.State.CANNOT_WORK, "it has no lease");
    Consoles.useJson(console, new HealthCommand());
    HealthCommand.report(console, Map.of("one", group), new NodesHealth(List.of(node)));
    assertThat(lines().get(0))
        .contains("\"level\":\"failing\"")
        .doesNotContain("\"writable\":false");
  }

  private void group(String name, RequestFailedException... firstAnswers) {
    Admin leader = new Leader(new ArrayDeque<>(List.of(firstAnswers)));
    groups.put(name, new Group(List.of(new Node("a", leader, true)), LONG_WAIT));
  }

  private int remove(Duration wait) {
    return new Change(console, groups, Deadline.in(wait)).remove("d");
  }

  private List<String> lines() {
    return out.toString(UTF_8).lines().toList();
  }

  /** Answers removals with the given failures, and then with success. */
  private record Leader(Queue<RequestFailedException> failures) implements Admin {
    @Override
    public NodeStatus status() {
      return new NodeStatus(
          "a", "1", "", 0, "leader", false, 1, "a", 1, 1, "", false, false, List.of());
    }

    @Override
    public Membership remove(String id) {
      if (!failures.isEmpty()) {
        throw failures.remove();
      }
      return members();
    }

    @Override
    public Membership members() {
      return new Membership(List.of(), false, "");
    }

    @Override
    public String address() {
      return "a";
    }

    @Override
    public Optional<Admin> at(NodeStatus.Peer peer) {
      return Optional.empty();
    }

    @Override
    public Why why() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String record() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Membership add(String id, boolean votes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String transfer(String to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public BackupHeader backup(Path file, boolean stale, AtomicLong received) {
      throw new UnsupportedOperationException();
    }
  }
}
