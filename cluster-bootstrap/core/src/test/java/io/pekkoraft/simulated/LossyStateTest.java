package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a "lossy" replicated state in simulated processes. Such a state changes when Jackson writes
 * it and reads it back. If the loss is in a transient field, which no check sees, a member that is
 * restored from a snapshot computes different results. A member is "contradicted" if a majority
 * agrees on results that differ from its own.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class LossyStateTest {
  private static final List<String> NAMES =
      List.of("zoe", "ann", "max", "bob", "eve", "kim", "joe", "ida");

  /** The line whose set is ordered, which Jackson loses. */
  private static final String ORDERED = "cake";

  static final class Lines implements Ledger.Json {
    final Map<String, Set<String>> lists = new HashMap<>();
    final transient Set<String> arrivals = new LinkedHashSet<>();
  }

  /**
   * Adds a person to a waiting line. A line with an empty name is stored under the key null, which
   * Jackson cannot write.
   */
  record Join(String line, String name) implements Command<String>, Ledger.Json {}

  record Serve() implements Command<String>, Ledger.Json {}

  record Close() implements Command<String>, Ledger.Json {}

  private static final class Waiting extends Replicated<Lines> {
    Waiting() {
      super(ThreeMembers.GROUP);
    }

    @Override
    protected Lines emptyState() {
      return new Lines();
    }

    @Override
    protected Handlers<Lines> handlers() {
      return newHandlers()
          .onCommand(
              Join.class,
              (state, join) -> {
                String key = join.line().isEmpty() ? null : join.line();
                Set<String> empty = ORDERED.equals(key) ? new LinkedHashSet<>() : new HashSet<>();
                state.lists.computeIfAbsent(key, any -> empty).add(join.name());
                state.arrivals.add(join.name());
                return Update.of(state, join.name());
              })
          .onCommand(
              Serve.class,
              (state, serve) -> {
                Set<String> line = Objects.requireNonNull(state.lists.get("tea"));
                String first = (state.arrivals.isEmpty() ? line : state.arrivals).iterator().next();
                line.remove(first);
                state.arrivals.remove(first);
                return Update.of(state, first);
              })
          .onCommand(Close.class, (state, close) -> Update.of(emptyState(), "closed"));
    }
  }

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Lines>> refs =
      new IdentityHashMap<>();
  private final ApplicationTestKit kit =
      ApplicationTestKit.of(system -> refs.put(system, PekkoRaft.get(system).start(new Waiting())))
          .config(Ledger.BINDING);

  private ThreeMembers asInProduction(String config) {
    return new ThreeMembers(kit.config(config).toleratingLossyStates());
  }

  private String ask(ThreeMembers group, String at, Command<String> command) {
    var ref = Objects.requireNonNull(refs.get(group.cluster.system(at)));
    return group.ask(at, member -> ref.ask(command));
  }

  private static String leader(ThreeMembers group) {
    return Objects.requireNonNull(group.status("a").leader()).value();
  }

  /** Queues eight people, restarts a follower from its snapshot, and returns that follower. */
  private String restoredFollower(ThreeMembers group) {
    String follower = group.cluster.others(leader(group)).get(0);
    NAMES.forEach(name -> ask(group, follower, new Join("tea", name)));
    group.cluster.elapse(Duration.ofMillis(100));
    group.ask(follower, member -> member.snapshot(ThreeMembers.TIMEOUT));
    group.cluster.elapse(Duration.ofMillis(100));
    group.cluster.crash(follower);
    group.cluster.start(follower);
    group.ask(follower, member -> member.whenReady(ThreeMembers.TIMEOUT));
    return follower;
  }

  private static void transfer(ThreeMembers group, String to) {
    group.ask(
        leader(group), member -> member.transferLeadership(NodeId.of(to), ThreeMembers.TIMEOUT));
  }

  @Test
  void a_restored_member_detects_its_divergence_before_it_answers_as_the_leader() {
    try (ThreeMembers group = asInProduction("")) {
      group.cluster.expectError(IllegalStateException.class);
      String restored = restoredFollower(group);
      String leader = leader(group);
      assertThat(ask(group, leader, new Serve())).isEqualTo("zoe");
      transfer(group, restored);
      assertThat(group.status(restored).reason()).contains("other results than that of " + leader);
    }
  }

  @Test
  void followers_compare_their_results_with_those_of_a_restored_leader() {
    try (ThreeMembers group = asInProduction("pekko-raft.sleep.after = 1 ms")) {
      group.cluster.expectError(IllegalStateException.class);
      String restored = restoredFollower(group);
      transfer(group, restored);
      ask(group, restored, new Serve());
      group.cluster.elapse(Duration.ofSeconds(1));
      assertThat(group.status(restored).reason()).contains("other results");
      assertThat(group.cluster.others(restored))
          .allMatch(at -> group.status(at).reason().isEmpty());
    }
  }

  @Test
  void a_diverged_follower_returns_the_replies_of_the_leader() {
    try (ThreeMembers group = asInProduction("")) {
      group.cluster.expectError(IllegalStateException.class);
      String restored = restoredFollower(group);
      ask(group, leader(group), new Serve());
      group.cluster.elapse(Duration.ofMillis(300));
      for (String next : NAMES.subList(1, NAMES.size())) {
        assertThat(ask(group, restored, new Serve())).isEqualTo(next);
      }
    }
  }

  @Test
  void a_member_of_an_older_release_causes_no_false_report_of_divergence() {
    String old = "pekko-raft.without-features = [running-results]";
    try (ThreeMembers group = new ThreeMembers(kit.config("b", old).toleratingLossyStates())) {
      for (String restored : group.cluster.names()) {
        ask(group, restored, new Close());
        group.ask(restored, member -> member.snapshot(ThreeMembers.TIMEOUT));
        group.cluster.elapse(Duration.ofMillis(100));
        group.cluster.crash(restored);
        group.cluster.start(restored);
        group.ask(restored, member -> member.whenReady(ThreeMembers.TIMEOUT));
        for (String leader : group.cluster.names()) {
          transfer(group, leader);
          ask(group, leader, new Close());
          group.cluster.elapse(Duration.ofMillis(300));
          assertThat(group.cluster.names()).allMatch(at -> group.status(at).reason().isEmpty());
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pekko-raft.sleep.after = 1 ms"})
  void all_members_report_the_lossy_field_and_the_remedy_until_the_state_is_repaired(
      String config) {
    try (ThreeMembers group = asInProduction(config)) {
      ask(group, "a", new Close());
      ask(group, "a", new Join(ORDERED, "zoe"));
      group.cluster.elapse(Duration.ofSeconds(3));
      for (String at : group.cluster.names()) {
        assertThat(group.ask(at, RaftMember::why).toString())
            .contains("Lines.lists[*]", "comes back as a java.util.HashSet", "Declare");
        assertThat(RaftHealth.of(group.status(at)).ready()).isTrue();
        assertThat(RaftHealth.of(group.status(at)).reason()).contains("no snapshot", "lists[*]");
      }

      ask(group, "a", new Close());
      group.cluster.elapse(Duration.ofSeconds(3));
      assertThat(group.cluster.names()).allMatch(at -> group.status(at).reason().isEmpty());
    }
  }

  @Test
  void a_serializer_error_is_reported_before_any_snapshot_is_due() {
    try (ThreeMembers group = asInProduction("")) {
      ask(group, "a", new Join("", "zoe"));
      group.cluster.elapse(Duration.ofSeconds(3));
      assertThat(group.status("b").reason()).contains("Null key", "lists", "Send a command");
      RaftHealth health =
          group.ask("b", member -> PekkoRaft.get(group.cluster.system("b")).health());
      assertThat(health.ready()).isTrue();
      assertThat(health.reason()).startsWith("group: ").contains("Null key");
    }
  }

  @Test
  void a_snapshot_that_would_change_the_state_does_not_replace_the_log() {
    try (ThreeMembers group = asInProduction("")) {
      NAMES.forEach(name -> ask(group, "a", new Join(ORDERED, name)));
      ask(group, "a", new Join("tea", "zoe"));
      group.cluster.elapse(Duration.ofMillis(100));
      for (String at : group.cluster.names()) {
        assertThatThrownBy(() -> group.ask(at, member -> member.snapshot(ThreeMembers.TIMEOUT)))
            .hasStackTraceContaining("Lines.lists[*]");
      }
      group.restartAll();
      assertThat(ask(group, "b", new Serve())).isEqualTo("zoe");
    }
  }

  @ParameterizedTest
  @CsvSource({"'', Null key", ORDERED + ", Declare it"})
  void a_command_repairs_the_state_after_the_log_has_filled_and_all_have_restarted(
      String line, String report) {
    String small = "pekko-raft { retained-log-bytes = 8 KiB, snapshots.kept-log-bytes = 0 }";
    try (ThreeMembers group = asInProduction(small)) {
      ask(group, "a", new Join(line, "zoe"));
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  ask(group, "a", new Join("tea", "z".repeat(500)));
                }
              })
          .hasMessageContainingAll("not done", report, "retained-log-bytes");
      group.cluster.elapse(Duration.ofSeconds(1));
      assertThat(ask(group, "a", new Join("tea", "ann"))).isEqualTo("ann");

      group.restartAll();
      assertThat(ask(group, "b", new Close())).isEqualTo("closed");
      group.cluster.elapse(Duration.ofSeconds(7));
      assertThat(group.cluster.names()).allMatch(at -> group.status(at).reason().isEmpty());
    }
  }

  @Test
  void both_test_kits_fail_at_the_command_that_makes_the_state_lossy() {
    try (ThreeMembers group = new ThreeMembers(kit)) {
      Cluster cluster = RaftTestKit.replicating(new Waiting(), group.cluster.system("a")).start();
      assertThatThrownBy(() -> cluster.ask("a", new Join(ORDERED, "zoe")))
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll("Lines.lists[*]", "Join");

      assertThatThrownBy(() -> ask(group, "a", new Join(ORDERED, "zoe")))
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll("Lines.lists[*]", "Join");
    }
  }

  private static ReadOutcome readAt(ThreeMembers group, String at) {
    return group.ask(
        at, member -> member.read(new byte[1], ReadConsistency.local(), ThreeMembers.TIMEOUT));
  }

  private static void assertContradicted(ThreeMembers group, String at) {
    assertThat(leader(group)).isNotEqualTo(at);
    assertThat(readAt(group, at).toString()).contains("MemberFailed", "a majority agrees");
    assertThat(group.cluster.names())
        .filteredOn(one -> !RaftHealth.of(group.status(one)).ready())
        .containsExactly(at);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pekko-raft.sleep.after = 1 ms"})
  void a_contradicted_follower_neither_leads_nor_answers_reads(String config) {
    try (ThreeMembers group = asInProduction(config)) {
      group.cluster.expectError(IllegalStateException.class);
      String restored = restoredFollower(group);
      ask(group, leader(group), new Serve());
      group.cluster.elapse(Duration.ofMillis(500));

      for (String next : NAMES.subList(1, NAMES.size())) {
        long term = group.status(restored).term();
        transfer(group, restored);
        assertThat(group.status(restored).term()).isEqualTo(term);
        assertContradicted(group, restored);

        String lost = leader(group);
        group.cluster.isolate(lost);
        group.cluster.elapse(Duration.ofSeconds(4));
        assertThat(ask(group, restored, new Serve())).isEqualTo(next);
        group.cluster.heal();
        group.cluster.elapse(Duration.ofSeconds(2));
      }
    }
  }

  @Test
  void a_contradicted_leader_hands_over_its_leadership() {
    try (ThreeMembers group = asInProduction("")) {
      group.cluster.expectError(IllegalStateException.class);
      String restored = restoredFollower(group);
      transfer(group, restored);
      ask(group, restored, new Serve());
      group.cluster.elapse(Duration.ofSeconds(1));

      assertContradicted(group, restored);
      assertThat(ask(group, restored, new Serve())).isEqualTo("ann");
    }
  }

  @Test
  void a_contradicted_member_with_the_longest_log_passes_the_log_on_and_returns_no_wrong_reply() {
    try (ThreeMembers group = asInProduction("")) {
      group.cluster.expectError(IllegalStateException.class);
      String restored = restoredFollower(group);
      String leader = leader(group);
      ask(group, leader, new Serve());
      group.cluster.elapse(Duration.ofMillis(500));
      group.cluster.cut(leader, group.cluster.others(leader, restored).get(0));
      ask(group, leader, new Serve());
      group.cluster.crash(leader);
      group.cluster.elapse(Duration.ofSeconds(1));

      for (String next : NAMES.subList(2, NAMES.size())) {
        assertThat(ask(group, restored, new Serve())).isEqualTo(next);
      }
    }
  }

  /**
   * Returns the command's byte at index {@code position}. Each member has a different position, so
   * a test can choose which members get the same result.
   */
  private record Picker(int position) implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[] {command[position]};
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void only_the_leader_serves_when_no_majority_agrees_on_the_results() {
    AtomicInteger started = new AtomicInteger();
    var pickers =
        ApplicationTestKit.of(system ->
            PekkoRaft.get(system).start(ThreeMembers.GROUP, new Picker(started.getAndIncrement())));
    try (ThreeMembers group = new ThreeMembers(pickers.toleratingLossyStates())) {
      group.cluster.expectError(IllegalStateException.class);
      group.ask("a", member -> member.propose(new byte[] {1, 1, 2}, ThreeMembers.TIMEOUT));
      group.cluster.elapse(Duration.ofSeconds(1));
      assertContradicted(group, "c");

      String leader = leader(group);
      group.ask("a", member -> member.propose(new byte[] {1, 2, 3}, ThreeMembers.TIMEOUT));
      group.cluster.elapse(Duration.ofSeconds(3));

      assertThat(group.cluster.names())
          .filteredOn(at -> RaftHealth.of(group.status(at)).ready())
          .containsExactly(leader);
    }
  }
}
