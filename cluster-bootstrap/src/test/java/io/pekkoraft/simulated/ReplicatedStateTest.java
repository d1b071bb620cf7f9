package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.simulated.Ledger.Add;
import io.pekkoraft.simulated.Ledger.Amounts;
import io.pekkoraft.simulated.Ledger.Clear;
import io.pekkoraft.simulated.Ledger.Misbehave;
import io.pekkoraft.simulated.Ledger.Sum;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** The typed API in whole processes with Jackson, on virtual time. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
final class ReplicatedStateTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Three processes, each of which starts the definition that it is given. */
  private static final class Processes implements AutoCloseable {
    final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Amounts>> refs = new IdentityHashMap<>();
    final ApplicationCluster cluster;
    Ledger definition = new Ledger();

    Processes() {
      cluster =
          ApplicationTestKit.of(system -> refs.put(system, PekkoRaft.get(system).start(definition)))
              .config(Ledger.BINDING)
              .start();
    }

    <T> CompletableFuture<T> begin(
        String at, Function<ReplicatedRef<Amounts>, CompletionStage<T>> request) {
      return cluster
          .on(at, system -> request.apply(Objects.requireNonNull(refs.get(system))))
          .toCompletableFuture();
    }

    <T> T call(String at, Function<ReplicatedRef<Amounts>, CompletionStage<T>> request) {
      return cluster.await("a reply", LIMIT, begin(at, request));
    }

    <R> R ask(String at, Command<R> command) {
      return call(at, ref -> ref.ask(command));
    }

    <T> Throwable thrown(String at, Function<ReplicatedRef<Amounts>, CompletionStage<T>> request) {
      return call(at, ref -> request.apply(ref).thenApply(reply -> reply).handle(this::cause));
    }

    private Throwable cause(Object reply, Throwable thrown) {
      return thrown == null
          ? new AssertionError("replied " + reply)
          : Objects.requireNonNull(thrown.getCause());
    }

    <R> RaftRequestException failure(String at, Command<R> command) {
      return (RaftRequestException) thrown(at, ref -> ref.ask(command));
    }

    /** As all members have it. */
    long sum() {
      long sum = call("a", ref -> ref.read(new Sum()));
      for (String at : cluster.others("a")) {
        assertThat(call(at, ReplicatedRef::state).sum()).isEqualTo(sum);
      }
      return sum;
    }

    RaftStatus status(String at) {
      return call(at, ref -> ref.member().status());
    }

    String leader() {
      call("a", ReplicatedRef::whenReady);
      return Objects.requireNonNull(status("a").leader()).value();
    }

    void restart(String at) {
      cluster.crash(at);
      cluster.start(at);
      call(at, ReplicatedRef::whenReady);
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  private final Processes shared = new Processes();

  @AfterAll
  void close() {
    shared.close();
  }

  @Test
  void requests_wait_for_the_group_to_form_and_say_why_it_has_not() {
    try (Processes group = new Processes()) {
      group.cluster.isolate("c");
      RaftRequestException early = group.failure("a", new Add(1));
      assertThat(early.mayBeDone()).isFalse();
      assertThat(early.outcome()).isInstanceOf(Outcome.NoLeader.class);
      assertThat(group.thrown("a", ref -> ref.whenReady(Duration.ofSeconds(1))))
          .isInstanceOf(TimeoutException.class);

      var ready = group.begin("c", ReplicatedRef::whenReady);
      var read = group.begin("b", ref -> ref.read(new Sum()));
      var first =
          group.begin(
              "a", ref -> ref.withTimeout(ChronoUnit.FOREVER.getDuration()).ask(new Add(5)));
      group.cluster.heal();
      assertThat(group.cluster.await("the first reply", LIMIT, first)).isEqualTo(5);
      assertThat(group.cluster.await("the first read", LIMIT, read)).isIn(0L, 5L);
      group.cluster.await("readiness", LIMIT, ready);

      group.call("c", ref -> ref.member().stop(Duration.ofSeconds(5)));
      assertThat(group.thrown("c", ReplicatedRef::whenReady))
          .isInstanceOf(IllegalStateException.class);
      assertThat(group.failure("c", new Add(1)).mayBeDone()).isFalse();
    }
  }

  @Test
  void more_commands_than_one_session_holds_take_effect_once_although_the_leader_dies() {
    long before = shared.sum();
    String leader = shared.leader();
    String follower = shared.cluster.others(leader).get(0);
    shared.ask(follower, new Add(1));
    List<CompletableFuture<Long>> replies = new ArrayList<>();
    for (int i = 0; i < 1_200; i++) {
      replies.add(shared.begin(follower, ref -> ref.ask(new Add(1))));
    }
    shared.cluster.await("one reply", LIMIT, replies.get(0));
    assertThat(replies).anyMatch(reply -> !reply.isDone());
    shared.cluster.crash(leader);
    shared.cluster.await("all", LIMIT, () -> replies.stream().allMatch(CompletableFuture::isDone));
    shared.cluster.start(leader);

    assertThat(replies.stream().map(CompletableFuture::join).sorted())
        .containsExactlyElementsOf(LongStream.range(before + 2, before + 1_202).boxed().toList());
    assertThat(shared.sum()).isEqualTo(before + 1_201);
  }

  @Test
  void a_session_that_has_expired_is_replaced() {
    long before = shared.sum();
    String follower = shared.cluster.others(shared.leader()).get(0);
    shared.ask(follower, new Add(1));
    shared.cluster.pause(follower);
    shared.cluster.elapse(Duration.ofSeconds(70));
    shared.cluster.resume(follower);
    assertThat(shared.ask(follower, new Add(1))).isEqualTo(before + 2);
  }

  @Test
  void a_command_to_a_leader_that_is_cut_off_may_be_done() {
    String leader = shared.leader();
    shared.ask(leader, new Add(1));
    shared.cluster.isolate(leader);
    RaftRequestException failure = shared.failure(leader, new Add(1));
    shared.cluster.heal();
    assertThat(failure.mayBeDone()).isTrue();
    assertThat(failure).hasMessageStartingWith("Add to 'group' may be done");
  }

  @Test
  void mistakes_in_a_command_or_its_handler_refuse_only_that_command() {
    long before = shared.sum();
    Map<Command<?>, String> mistakes =
        Map.of(
            new Add(-1), "IllegalArgumentException: not positive: -1",
            new Misbehave("null"), "returned null",
            new Misbehave("null reply"), "Done.done()",
            new Ledger.Unhandled(), "add one with onCommand",
            new Ledger.Unreadable(1, 2), "@JsonCreator");
    mistakes.forEach(
        (command, advice) -> {
          RaftRequestException failure = shared.failure("a", command);
          assertThat(failure).hasMessageContaining(advice);
          assertThat(failure.mayBeDone()).isFalse();
        });
    assertThat(shared.thrown("b", ref -> ref.read(new Ledger.Get(-1))))
        .hasMessageContaining("IndexOutOfBounds");
    assertThat(shared.<Outcome>call("b", ref -> ref.client().propose(new byte[] {1, 2}, LIMIT)))
        .isInstanceOf(Outcome.Committed.class);
    assertThat(shared.sum()).isEqualTo(before);
  }

  @Test
  void a_command_whose_reply_cannot_be_serialized_is_done_and_says_so() {
    long before = shared.sum();
    RaftRequestException unbound = shared.failure("a", new Misbehave("unbound reply"));
    assertThat(unbound).hasMessageContainingAll("was applied", "serialization-bindings");
    assertThat(unbound.mayBeDone()).isTrue();
    assertThat(shared.failure("a", new Misbehave("unreadable reply")).mayBeDone()).isTrue();
    assertThat(shared.sum()).isEqualTo(before + 2);
  }

  @Test
  void the_caller_gets_a_copy_of_a_mutable_state_which_also_survives_snapshots() {
    long sum = shared.ask("a", new Add(3));
    shared.call("a", ref -> ref.state(ReadConsistency.local())).all().clear();
    shared.call("a", ref -> ref.member().snapshot(LIMIT));
    shared.restart("a");
    assertThat(shared.sum()).isEqualTo(sum);
  }

  @Test
  void a_key_makes_a_command_take_effect_once_across_processes() {
    long first = shared.call("a", ref -> ref.askOnce("order-1", LIMIT, new Add(7)));
    assertThat(shared.<Long>call("b", ref -> ref.askOnce("order-1", LIMIT, new Add(7))))
        .isEqualTo(first);
    assertThat(shared.sum()).isEqualTo(first);
  }

  @Test
  void a_remote_handle_asks_and_reads_until_it_is_closed() {
    long before = shared.sum();
    ReplicatedRef<Amounts> remote =
        shared.cluster.on("a", system -> PekkoRaft.get(system).connect(new Ledger()));
    shared.call("a", own -> remote.whenReady());
    assertThat(shared.<Long>call("a", own -> remote.ask(new Add(2)))).isEqualTo(before + 2);
    assertThat(shared.<Long>call("a", own -> remote.read(new Sum()))).isEqualTo(before + 2);
    assertThatThrownBy(remote::member).hasMessageContaining("remote client");
    shared.cluster.machine("a").run(remote::close);
    assertThat(shared.thrown("a", own -> remote.ask(new Add(2)))).hasMessageContaining("closed");
    assertThat(shared.thrown("a", own -> remote.whenReady())).hasMessageContaining("closed");
  }

  @Test
  void members_compare_replies_but_not_their_order_or_the_text_of_exceptions() {
    try (Processes group = new Processes()) {
      group.ask("a", new Ledger.Shuffled());
      group.failure("a", new Misbehave("own message"));
      group.cluster.elapse(Duration.ofSeconds(2));
      assertThat(group.cluster.names()).allMatch(at -> group.status(at).reason().isEmpty());

      group.ask("a", new Misbehave("own reply"));
      group.cluster.elapse(Duration.ofSeconds(2));
      assertThat(group.cluster.names()).anyMatch(at -> !group.status(at).reason().isEmpty());

      assertThat(group.failure("a", new Misbehave("missing class")).mayBeDone()).isTrue();
      assertThat(String.valueOf(group.status("a").stopped())).contains("NoClassDefFoundError");
    }
  }

  @Test
  void new_handlers_take_effect_when_all_members_have_them_and_an_undeclared_one_is_not_skipped() {
    try (Processes group = new Processes()) {
      group.ask("a", new Add(1));
      group.definition = new Ledger.Careless();
      for (String at : List.of("a", "b")) {
        group.restart(at);
      }
      if (group.leader().equals("c")) {
        group.call("c", ref -> ref.member().transferLeadership(null, LIMIT));
      }
      assertThat(group.ask("a", new Clear())).isZero();
      group.cluster.elapse(Duration.ofSeconds(5));
      assertThat(group.status("c").snapshotIndex())
          .as("c stopped, and got a snapshot")
          .isPositive();
      assertThat(group.sum()).isZero();
    }
    try (Processes group = new Processes()) {
      group.ask("a", new Add(1));
      group.definition = new Ledger.Upgraded();
      group.restart("a");
      group.restart("b");
      assertThat(group.ask("a", new Add(1))).isEqualTo(2);
      assertThat(group.failure("a", new Clear())).hasMessageContaining("needs version 2");
      group.restart("c");
      group.cluster.elapse(Duration.ofSeconds(2));
      assertThat(group.ask("a", new Add(1))).isEqualTo(4);
      group.restart("b");
      assertThat(group.sum()).isEqualTo(4);
      assertThat(group.ask("c", new Clear())).isZero();
    }
  }

  @Test
  void a_missing_serializer_shows_at_the_start() {
    record Unbound() {}
    ActorSystem<?> system = shared.cluster.system("a");
    Function<Replicated<?>, StateMachine> start = definition -> definition.stateMachine(system);
    assertThatThrownBy(() -> start.apply(Replicated.of("x", Map.of(), Long.class, (s, c) -> s)))
        .hasMessageContainingAll("'x' cannot start", "Wrap it in a class of your own");
    assertThatThrownBy(() -> start.apply(Replicated.of("x", 0L, Unbound.class, (s, c) -> s)))
        .hasMessageContainingAll(Unbound.class.getName(), "serialization-bindings");
    assertThatThrownBy(
            () ->
                start.apply(
                    Replicated.of("x", new Ledger.Unreadable(1, 2), Long.class, (s, c) -> s)))
        .hasMessageContaining("not read back");
  }

  @Test
  void no_snapshot_is_written_of_a_state_that_cannot_be_read_back() {
    var definition =
        Replicated.<Long, Object>of("x", 0L, long.class, (s, c) -> new Ledger.Unreadable(1, 2));
    Cluster cluster =
        RaftTestKit.replicating(definition, shared.cluster.system("a"))
            .settings("retained-log-bytes = 1 MiB")
            .comparedEvery(1_000)
            .start();
    assertThatThrownBy(() -> cluster.await(cluster.ref("a", definition).ask(1L)))
        .hasMessageContaining("was applied");
    assertThatThrownBy(cluster::awaitConverged)
        .hasMessageContainingAll("writeSnapshot", "not read back");
  }

  @Test
  void the_test_kit_runs_the_same_class_and_finds_a_handler_that_throws_after_a_change() {
    Cluster cluster = RaftTestKit.replicating(new Ledger(), shared.cluster.system("a")).start();
    assertThat(cluster.ask("a", new Add(5))).isEqualTo(5);
    cluster.faults(Duration.ofSeconds(10));
    cluster.checkRecovery();
    cluster.await(cluster.ref("b", new Ledger()).whenReady());
    assertThat(cluster.read("b", new Sum())).isEqualTo(5);
    assertThatThrownBy(() -> cluster.ask("a", new Add(0))).isInstanceOf(RaftRequestException.class);
    assertThatThrownBy(() -> cluster.ask("a", new Misbehave("change, then throw")))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("changed the state in place");
  }
}
