package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.machine.ResultChangedException;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A build charges a fee for a withdrawal without a new version. The reply stays the same, so only
 * the state shows the edit.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class EditedHandlerTest {
  private static final String OUT = "out";
  private static final String OLDER_RELEASE = "pekko-raft.without-features = [running-results]";

  record Accounts(Map<String, Long> balances) implements Ledger.Json {}

  record Book(String account, long amount) implements Command<Done>, Ledger.Json {}

  record Balance(String account) implements Query<Long>, Ledger.Json {}

  private static final class Bank extends Replicated<Accounts> {
    private final long fee;

    Bank(long fee) {
      super(ThreeMembers.GROUP);
      this.fee = fee;
    }

    @Override
    protected Accounts emptyState() {
      return new Accounts(new HashMap<>());
    }

    @Override
    protected Handlers<Accounts> handlers() {
      return newHandlers()
          .onCommand(
              Book.class,
              (state, book) -> {
                long amount = book.amount() - (book.amount() < 0 ? fee : 0);
                state.balances().merge(book.account(), amount, Long::sum);
                return Update.of(state, Done.done());
              })
          .onQuery(Balance.class, (state, of) -> state.balances().getOrDefault(of.account(), 0L));
    }
  }

  private final Set<String> edited = new HashSet<>();
  private final Map<String, ReplicatedRef<Accounts>> banks = new HashMap<>();
  private final ThreeMembers group =
      new ThreeMembers(
          ApplicationTestKit.of(
                  system -> {
                    String id = system.settings().config().getString("pekko-raft.node.id");
                    banks.put(
                        id, PekkoRaft.get(system).start(new Bank(edited.contains(id) ? 1 : 0)));
                  })
              .config(Ledger.BINDING)
              .toleratingLossyStates());

  @BeforeEach
  void annHasSeventy() {
    group.cluster.expectError(IllegalStateException.class); // the kit notices the edit too
    book("ann", 100);
    book("ann", -30);
  }

  @AfterEach
  void close() {
    group.close();
  }

  private ReplicatedRef<Accounts> bank(String id) {
    return Objects.requireNonNull(banks.get(id));
  }

  private void book(String account, long amount) {
    group.ask("a", any -> bank("a").ask(new Book(account, amount)));
  }

  private void openAccounts(int count) {
    group.ask(
        "a",
        any ->
            CompletableFuture.allOf(
                IntStream.range(0, count)
                    .mapToObj(n -> bank("a").ask(new Book("client " + n, 1)).toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new)));
  }

  private void settle() {
    group.cluster.elapse(Duration.ofSeconds(2));
  }

  private void restart(String... ids) {
    group.cluster.elapse(Duration.ofMillis(200));
    List.of(ids).forEach(group.cluster::terminate);
    List.of(ids).forEach(group.cluster::start);
    settle();
  }

  private void snapshot(String id) {
    group.ask(id, member -> member.snapshot(ThreeMembers.TIMEOUT));
    group.cluster.elapse(Duration.ofSeconds(1));
  }

  /** Returns Ann's balance at each member, and checks that exactly those who answer are ready. */
  private List<String> balances() {
    return group.cluster.names().stream().map(this::balanceAt).toList();
  }

  private String balanceAt(String id) {
    String balance =
        group.ask(
            id,
            any ->
                bank(id)
                    .read(new Balance("ann"), ReadConsistency.local())
                    .handle((sum, failure) -> failure == null ? sum.toString() : OUT));
    assertThat(RaftHealth.of(group.status(id)).ready())
        .as("%s is ready: %s", id, group.status(id))
        .isEqualTo(!balance.equals(OUT));
    return balance;
  }

  @ParameterizedTest
  @ValueSource(strings = {"c", "a,b,c"})
  void the_members_with_the_edit_stop_and_the_earlier_build_heals_them(String first) {
    String[] ids = first.split(",", -1);
    openAccounts(20);
    group.cluster.expectError(ResultChangedException.class);

    edited.addAll(List.of(ids));
    restart(ids);
    assertThat(ids).allMatch(id -> balanceAt(id).equals(OUT));
    assertThat(group.status("c").reason())
        .contains("other results than it did before", "go back to the earlier build");

    edited.clear();
    restart(ids);
    assertThat(balances()).containsExactly("70", "70", "70");
  }

  @Test
  void an_edit_of_the_last_command_is_found_although_a_large_state_is_rarely_hashed() {
    openAccounts(70);
    List.of("a", "b", "c").forEach(this::snapshot);
    book("ann", -20);
    group.cluster.expectError(ResultChangedException.class);

    edited.addAll(List.of("a", "b", "c"));
    restart("a", "b", "c");

    assertThat(balances()).containsExactly(OUT, OUT, OUT);
  }

  @Test
  void a_member_with_an_empty_disk_is_compared_over_the_whole_log() {
    openAccounts(20);
    group.cluster.crash("c");
    group.cluster.machine("c").disk().wipe();
    group.cluster.configure("c", "pekko-raft.node.join = true");

    edited.add("c");
    group.cluster.start("c");
    group.cluster.elapse(Duration.ofSeconds(10));
    assertThat(balances()).containsExactly("70", "70", OUT);
    assertThat(group.status("c").reason()).startsWith("from entry");

    edited.clear();
    restart("c");
    assertThat(balances()).containsExactly("70", "70", "70");
  }

  @Test
  void a_raised_revision_lets_a_correction_roll_out_and_the_next_edit_stops_again() {
    for (String id : group.cluster.names()) {
      edited.add(id);
      group.cluster.configure(id, "pekko-raft.results-revision = 1");
      restart(id);
      assertThat(balances()).doesNotContain(OUT);
    }
    assertThat(balances()).containsExactly("69", "69", "69");

    group.cluster.expectError(ResultChangedException.class);
    edited.remove("c");
    restart("c");
    assertThat(balances()).containsExactly("69", "69", OUT);
  }

  /** The members have different snapshots, and lose the hashes for them. */
  @ParameterizedTest
  @ValueSource(strings = {"pekko-raft.results-revision = 1", OLDER_RELEASE})
  void members_without_a_common_origin_come_to_be_compared(String forAWhile) {
    for (String id : group.cluster.names()) {
      book("bob", 1);
      snapshot(id);
    }
    for (String config : List.of(forAWhile, "")) {
      for (String id : group.cluster.names()) {
        group.cluster.configure(id, config);
        restart(id);
        book("bob", 1);
        assertThat(balances()).containsExactly("70", "70", "70");
      }
    }

    edited.add("c");
    restart("c");
    book("ann", -20);
    settle();
    assertThat(balances()).containsExactly("50", "50", OUT);
  }

  @Test
  void a_power_loss_shuts_nobody_out() {
    for (int round = 0; round < 3; round++) {
      book("bob", 1);
      snapshot(group.cluster.names().get(round));
      book("bob", 1);
      group.cluster.names().forEach(group.cluster::losePower);
      group.cluster.names().forEach(group.cluster::start);
      settle();
      assertThat(balances()).containsExactly("70", "70", "70");
    }
  }
}
