package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.cluster.example.Seats.Book;
import io.pekkoraft.cluster.example.Seats.State;
import io.pekkoraft.cluster.example.SeatsUpgradeTest.SeatsWithCancel.Cancel;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.junit.RaftTest;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Tests rolling upgrades of a replicated state, with the example in docs/testkit.md. */
class SeatsUpgradeTest {

  /** The next release of {@link Seats}. */
  static final class SeatsWithCancel extends Replicated<State> {
    record Cancel(String guest) implements Command<Integer>, Seats.Json {}

    SeatsWithCancel() {
      super("seats");
    }

    @Override
    protected State emptyState() {
      return new Seats().emptyState();
    }

    @Override
    protected Handlers<State> handlers() {
      return new Seats().handlers().fromVersion(2).onCommand(Cancel.class, SeatsWithCancel::cancel);
    }

    private static Update<State, Integer> cancel(State state, Cancel cancel) {
      List<String> rest = state.guests().stream().filter(g -> !g.equals(cancel.guest())).toList();
      return Update.of(new State(rest), rest.size());
    }
  }

  // docs: begin upgrade
  @RaftTest(replicated = Seats.class, seeds = 2)
  void a_rollout_can_go_back_until_the_last_member_is_upgraded(Cluster cluster) {
    cluster.ask("a", new Book("ann"));
    cluster.restartWith("a", new SeatsWithCancel());
    assertThat(cluster.ask("a", new Book("bob"))).isEqualTo(2);

    cluster.restartWith("a", new Seats()); // goes back
    assertThat(cluster.ask("a", new Book("cy"))).isEqualTo(3);

    cluster.members().forEach(member -> cluster.restartWith(member, new SeatsWithCancel()));
    assertThat(cluster.ask("b", new Cancel("bob"))).isEqualTo(2);
  }

  // docs: end

  @Test
  void each_member_has_the_handle_of_its_own_definition() {
    Cluster cluster = withOneBooking();
    cluster.restartWith("a", new SeatsWithCancel());

    assertThat(cluster.await(cluster.ref("a", new SeatsWithCancel()).state()).guests()).hasSize(1);
    assertThatThrownBy(() -> cluster.ask("a", new Cancel("ann")))
        .isInstanceOf(RaftRequestException.class)
        .hasMessageContaining("needs version 2");
    assertThatThrownBy(() -> cluster.ref("b", new SeatsWithCancel()))
        .hasMessage("b runs 'seats', a " + Seats.class.getName());
    assertThatThrownBy(() -> cluster.ask("b", new Cancel("ann")))
        .hasMessageContaining("has no handler");
  }

  @Test
  void a_definition_with_another_name_is_refused() {
    Cluster cluster = withOneBooking();
    var other = Replicated.of("count", 0L, Long.class, Long::sum);
    assertThatThrownBy(() -> cluster.restartWith("a", other))
        .hasMessageContaining("must keep the name 'seats'");
  }

  @Test
  void states_that_differ_are_shown_as_values_with_the_command() {
    assertThatThrownBy(() -> upgradeTo((state, book) -> Update.of(new State(List.of("x")), 1)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContainingAll(
            "the state of a differs",
            "after command Book[guest=ann]",
            "give a another definition",
            " State[guests=[ann]]\n",
            " State[guests=[x]]");
  }

  @Test
  void replies_that_differ_are_shown_as_values() {
    assertThatThrownBy(() -> upgradeTo((state, book) -> Update.of(state, 77)))
        .hasMessageContainingAll("the result of a differs", " 1\n", " 77");
  }

  @Test
  void a_refusal_that_differs_from_a_reply_is_shown_with_its_reason() {
    assertThatThrownBy(() ->
            upgradeTo((state, book) -> {
              throw new IllegalArgumentException("sold out");
            }))
        .hasMessageContainingAll(" 1\n", "IllegalArgumentException: sold out");
  }

  @Test
  void a_command_that_stops_a_member_is_named() {
    assertThatThrownBy(() ->
            upgradeTo((state, book) -> {
              throw new NoClassDefFoundError();
            }))
        .hasMessageContaining("command Book[guest=ann]: java.lang.NoClassDefFoundError");
  }

  /**
   * The members of a real group take 1 and 256 to be equal, because they ignore the order of bytes.
   */
  @Test
  void replies_are_compared_as_values_where_the_states_are_not_compared() {
    var sum = Replicated.of("sum", 0L, Long.class, Long::sum);
    var edited = Replicated.of("sum", 0L, Long.class, (Long total, Long amount) -> 0x0100L);
    Cluster cluster = RaftTestKit.replicating(sum).comparedEvery(1000).start();
    cluster.await(cluster.ref("a", sum).ask(1L));
    cluster.restartWith("a", edited);

    assertThatThrownBy(cluster::awaitConverged)
        .hasMessageContainingAll("the result of a differs", " 1\n", " 256");
  }

  @Test
  void another_empty_state_is_named() {
    Cluster cluster =
        RaftTestKit.replicating(Replicated.of("sum", 0L, Long.class, Long::sum)).start();
    cluster.awaitLeader();
    cluster.awaitConverged();
    cluster.restartWith("a", Replicated.of("sum", 7L, Long.class, Long::sum));

    assertThatThrownBy(cluster::awaitConverged)
        .hasMessageContainingAll("before any command, so their empty states differ", " 0\n", " 7");
  }

  private static Cluster withOneBooking() {
    Cluster cluster = RaftTestKit.replicating(new Seats()).start();
    cluster.ask("a", new Book("ann"));
    cluster.awaitConverged();
    return cluster;
  }

  private static void upgradeTo(BiFunction<State, Book, Update<State, Integer>> edited) {
    Cluster cluster = withOneBooking();
    cluster.restartWith(
        "a",
        new Replicated<State>("seats") {
          @Override
          protected State emptyState() {
            return new State(List.of());
          }

          @Override
          protected Handlers<State> handlers() {
            return newHandlers().onCommand(Book.class, edited);
          }
        });
    cluster.awaitConverged();
  }
}
