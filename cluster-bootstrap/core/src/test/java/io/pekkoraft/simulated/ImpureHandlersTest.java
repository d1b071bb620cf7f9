package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.replicated.example.CborSerializable;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Compatibility;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of test finds a handler that breaks the rules, even if all members agree. */
@Tag("slow")
class ImpureHandlersTest {
  private static final ReplicatedValue<Long, Long> BIDS =
      Replicated.of(
          "bids",
          0L,
          Long.class,
          (bids, deadline) -> Instant.now().getEpochSecond() < deadline ? bids + 1 : bids);

  private static void assertNamesTheClock(ThrowingCallable test) {
    assertThatThrownBy(test)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(
            "'bids' is not deterministic", "Instant.now()", "(ImpureHandlersTest.java:");
  }

  @Test
  void a_group_finds_a_clock() {
    assertNamesTheClock(() -> RaftTestKit.replicating(BIDS).start().awaitLeader());
  }

  @Test
  void a_group_finds_a_clock_in_the_next_release() {
    Cluster cluster =
        RaftTestKit.replicating(Replicated.of("bids", 0L, Long.class, Long::sum)).start();
    assertNamesTheClock(() -> {
      cluster.restartWith("a", BIDS);
      cluster.finish();
    });
  }

  @Test
  void a_test_can_expect_the_finding() {
    Cluster cluster = RaftTestKit.replicating(BIDS).start();
    List<IllegalStateException> errors = cluster.expectError(IllegalStateException.class);
    assertThat(cluster.await(cluster.ref("a", BIDS).ask(Long.MAX_VALUE))).isOne();
    assertThat(errors).hasSize(1);
  }

  @Test
  void an_application_finds_a_clock() {
    ApplicationTestKit kit = ApplicationTestKit.of(system -> PekkoRaft.get(system).start(BIDS));
    assertNamesTheClock(() -> kit.start().close());
  }

  @Test
  void the_check_of_compatibility_finds_a_clock_before_it_records_anything(@TempDir Path folder) {
    assertNamesTheClock(() -> Compatibility.check(BIDS, List.of(1L), folder.resolve("bids.txt")));
    assertThat(folder).isEmptyDirectory();
  }

  record Counts(SortedMap<String, Integer> byKey) implements CborSerializable {}

  record Add(String key) implements Command<Integer>, CborSerializable {}

  record Get(String key) implements Query<Integer>, CborSerializable {}

  static final class Counting extends Replicated<Counts> {
    Counting() {
      super("counts");
    }

    @Override
    protected Counts emptyState() {
      return new Counts(new TreeMap<>());
    }

    @Override
    protected Handlers<Counts> handlers() {
      return newHandlers()
          .onCommand(
              Add.class,
              (counts, add) -> Update.of(counts, counts.byKey().merge(add.key(), 1, Integer::sum)))
          .onQuery(Get.class, (counts, get) -> counts.byKey().computeIfAbsent(get.key(), _ -> 0));
    }
  }

  @Test
  void a_last_query_that_changes_the_state_fails_the_test() {
    Cluster cluster = RaftTestKit.replicating(new Counting()).start();
    cluster.ask("a", new Add("ann"));
    cluster.read("b", new Get("ann"));
    assertThatThrownBy(
            () -> {
              cluster.read("b", new Get("bob"));
              cluster.finish();
            })
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("the query " + Get.class.getName() + " has changed the state");
  }
}
