package io.pekkoraft.simulated;

import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.Readiness;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.machine.CheckedState;
import io.pekkoraft.machine.UnreadableCommandException;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.simulated.Ledger.Add;
import io.pekkoraft.simulated.Ledger.Amounts;
import io.pekkoraft.simulated.Ledger.Clear;
import io.pekkoraft.simulated.Ledger.Misbehave;
import io.pekkoraft.simulated.Ledger.Sum;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/** Tests the typed API with Jackson, in simulated processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
@Tag("slow")
final class ReplicatedStateTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /**
   * Three processes that run a {@link Ledger}. Each process reads the field {@code definition} when
   * it starts, so a test can upgrade a process by restarting it.
   */
  private static final class Processes implements AutoCloseable {
    final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Amounts>> refs = new IdentityHashMap<>();
    final ApplicationCluster cluster;
    Ledger definition;

    Processes() {
      this(new Ledger());
    }

    Processes(Ledger first) {
      definition = first;
      cluster =
          ApplicationTestKit.of(system -> refs.put(system, PekkoRaft.get(system).start(definition)))
              .config(Ledger.BINDING)
              .toleratingLossyStates()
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

    /** Returns the sum, and asserts that all members agree on it. */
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
  void requests_wait_for_the_group_to_form_or_fail_with_no_leader() {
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
      Duration stopped = group.cluster.now();
      assertThat(group.failure("c", new Add(1)).outcome()).isInstanceOf(Outcome.MemberFailed.class);
      assertThat(group.thrown("c", ReplicatedRef::state)).hasMessageContaining("stopped");
      assertThat(group.cluster.now().minus(stopped)).isLessThan(Duration.ofSeconds(1));
    }
  }

  @Test
  void pending_requests_fail_when_their_member_stops() {
    try (Processes group = new Processes()) {
      String leader = group.leader();
      String follower = group.cluster.others(leader).get(0);
      group.ask(follower, new Add(1));
      group.cluster.isolate(follower);
      group.cluster.elapse(Duration.ofSeconds(5));
      Duration forever = ChronoUnit.FOREVER.getDuration();
      var command = group.begin(follower, ref -> ref.withTimeout(forever).ask(new Add(1)));
      var read = group.begin(follower, ref -> ref.withTimeout(forever).read(new Sum()));
      group.cluster.elapse(Duration.ofSeconds(1));
      group.call(follower, ref -> ref.member().stop(Duration.ofSeconds(5)));
      group.cluster.elapse(Duration.ofSeconds(1));
      assertThat(read).isCompletedExceptionally();
      assertThat(command).isCompletedExceptionally();
      assertThatThrownBy(command::join).hasMessageContainingAll("not done", "stopped");
    }
  }

  @Test
  void the_wait_for_readiness_times_out_although_the_member_is_slow_to_answer() {
    var ready =
        shared.cluster.on(
            "a",
            system -> {
              ClientScheduler scheduler = ClientScheduler.of(system);
              return Readiness.await(
                  scheduler,
                  Duration.ofMillis(200),
                  () ->
                      scheduler
                          .sleep(Duration.ofSeconds(1))
                          .thenApply(slept -> new RaftHealth(true, false, "it is silent")));
            });
    shared.cluster.elapse(Duration.ofMillis(300));
    assertThat(ready).isCompletedExceptionally();
    assertThatThrownBy(ready.toCompletableFuture()::join)
        .hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void commands_in_several_sessions_take_effect_once_although_the_leader_dies() {
    long before = shared.sum();
    String leader = shared.leader();
    String follower = shared.cluster.others(leader).get(0);
    shared.ask(follower, new Add(1));
    List<CompletableFuture<Long>> replies = new ArrayList<>();
    for (int i = 0; i < 1_200; i++) {
      Duration own =
          LIMIT.minusMillis(i % 2 == 0 ? 0 : 5); // so that no two commands share an entry
      replies.add(shared.begin(follower, ref -> ref.withTimeout(own).ask(new Add(1))));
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
  void a_command_is_indeterminate_if_its_leader_is_cut_off() {
    String leader = shared.leader();
    shared.ask(leader, new Add(1));
    shared.cluster.isolate(leader);
    RaftRequestException failure = shared.failure(leader, new Add(1));
    shared.cluster.heal();
    assertThat(failure.mayBeDone()).isTrue();
    assertThat(failure).hasMessageStartingWith("Add to 'group' may be done");
  }

  @Test
  void an_invalid_command_is_rejected_without_affecting_other_commands() {
    shared.cluster.expectError(IllegalArgumentException.class);
    shared.cluster.expectError(IndexOutOfBoundsException.class);
    long before = shared.ask("a", new Add(1));
    Map<Command<?>, String> mistakes =
        Map.of(
            new Add(-1), "IllegalArgumentException: not positive: -1",
            new Ledger.Unhandled(), "add one with onCommand",
            new Ledger.Unreadable(1, 2), "@JsonCreator");
    mistakes.forEach((command, advice) -> {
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
  void a_command_is_indeterminate_if_its_handler_has_a_bug() {
    shared.cluster.expectError(NullPointerException.class);
    shared.cluster.expectError(IndexOutOfBoundsException.class);
    long before = shared.sum();
    Map.of("null", "returned null", "null reply", "Done.done()", "bug", "IndexOutOfBounds")
        .forEach((how, text) -> {
          RaftRequestException failure = shared.failure("a", new Misbehave(how));
          assertThat(failure).hasMessageContaining(text);
          assertThat(failure.mayBeDone()).as(how).isTrue();
        });
    assertThat(shared.sum()).isEqualTo(before + 2);
  }

  @Test
  void members_apply_the_same_commands_although_their_replies_differ_in_size() {
    try (Processes group = new Processes()) {
      group.ask("a", new Add(1));
      group.cluster.configure(
          "c", "pekko.serialization.jackson.jackson-json.compression.algorithm = off");
      group.restart("c");
      if (group.leader().equals("c")) {
        group.call("c", ref -> ref.member().transferLeadership(null, LIMIT));
      }
      group.ask("a", new Add(1));
      List<CompletableFuture<?>> replies = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        replies.add(group.begin("a", ref -> ref.ask(new Ledger.AddAndReport())));
      }
      replies.forEach(reply -> group.cluster.await("a reply", LIMIT, reply));
      assertThat(group.sum()).isEqualTo(32);
      group.cluster.elapse(Duration.ofSeconds(2));
      assertThat(group.cluster.names()).allMatch(at -> group.status(at).reason().isEmpty());
    }
  }

  @Test
  void a_command_that_reuses_an_idempotency_key_with_other_bytes_is_reported_as_possibly_done() {
    var here = new Ledger.AddEach(new HashSet<>(List.of(1L, 17L))); // one bucket, so two orders
    var there = new Ledger.AddEach(new HashSet<>(List.of(17L, 1L)));
    long sum = shared.call("a", ref -> ref.askOnce("order-2", LIMIT, here));
    var failure =
        (RaftRequestException) shared.thrown("b", ref -> ref.askOnce("order-2", LIMIT, there));
    assertThat(failure.mayBeDone()).isTrue();
    assertThat(shared.sum()).isEqualTo(sum);
  }

  @Test
  void a_process_without_a_member_goes_on_after_a_failover_and_in_a_new_epoch() {
    List<String> members = List.of("a", "b", "c");
    String listed =
        """
        pekko-raft.node.members = [
          {id = a, host = a, port = 2551},
          {id = b, host = b, port = 2551},
          {id = c, host = c, port = 2551}]
        """;
    Map<String, ReplicatedRef<Amounts>> refs = new HashMap<>();
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> {
                  String id = system.settings().config().getString("pekko-raft.node.id");
                  PekkoRaft raft = PekkoRaft.get(system);
                  refs.put(
                      id, id.equals("d") ? raft.connect(new Ledger()) : raft.start(new Ledger()));
                })
            .processes(4)
            .config(Ledger.BINDING);
    for (String name : members) {
      kit = kit.config(name, listed);
    }
    kit = kit.config("d", listed + "pekko-raft.node.data-dir = \"\"");
    try (ApplicationCluster cluster = kit.start()) {
      Function<String, ReplicatedRef<Amounts>> at = name -> Objects.requireNonNull(refs.get(name));
      LongSupplier add =
          () -> {
            var sum = cluster.on("d", system -> at.apply("d").ask(new Add(1)));
            return cluster.await("a sum", LIMIT, sum);
          };
      assertThat(add.getAsLong()).isEqualTo(1);

      Map<Boolean, List<String>> byLeading =
          members.stream().collect(partitioningBy(n -> at.apply(n).member().leadership() != null));
      cluster.crash(Objects.requireNonNull(byLeading.get(true)).get(0));
      String follower = Objects.requireNonNull(byLeading.get(false)).get(0);
      var read = cluster.on(follower, system -> at.apply(follower).read(new Sum()));
      assertThat(cluster.await("a read", LIMIT, read)).isEqualTo(1);
      assertThat(add.getAsLong()).isEqualTo(2);

      Objects.requireNonNull(byLeading.get(false)).forEach(cluster::crash);
      members.forEach(name -> cluster.machine(name).disk().wipe());
      members.forEach(cluster::start);
      var ready = cluster.on("a", system -> at.apply("a").whenReady());
      cluster.await("the group", LIMIT, ready);
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(add.getAsLong()).isEqualTo(1);
    }
  }

  @Test
  void an_unanswered_read_is_reported_as_not_done() {
    String leader = shared.leader();
    shared.cluster.isolate(leader);
    Duration soon = Duration.ofMillis(20);
    var failure =
        (RaftRequestException) shared.thrown(leader, ref -> ref.withTimeout(soon).read(new Sum()));
    shared.cluster.heal();
    assertThat(failure.mayBeDone()).isFalse();
  }

  @Test
  void the_first_command_of_a_new_group_waits_until_the_version_that_it_needs_is_active() {
    try (Processes group = new Processes(new Ledger.Upgraded())) {
      assertThat(group.ask("a", new Clear())).isZero();
    }
  }

  @Test
  void the_first_command_of_a_new_group_uses_the_newest_handler() {
    try (Processes group = new Processes(new Ledger.Upgraded())) {
      assertThat(group.ask("a", new Add(1))).isEqualTo(2);
    }
    var fixed =
        Replicated.of("fixed", 0L, Long.class, (sum, amount) -> sum - amount)
            .fromVersion(2, Long.class, (sum, amount) -> sum + amount);
    Cluster cluster = RaftTestKit.replicating(fixed).start();
    assertThat(cluster.await(cluster.ref(cluster.awaitLeader(), fixed).ask(1L))).isEqualTo(1);
  }

  @Test
  void a_command_of_an_inactive_version_is_not_sent_and_does_not_use_up_its_idempotency_key() {
    try (Processes group = new Processes()) {
      group.ask("a", new Add(1));
      group.definition = new Ledger.Upgraded();
      group.restart("a");
      Function<ReplicatedRef<Amounts>, CompletionStage<Long>> clear =
          ref -> ref.askOnce("clear", LIMIT, new Clear());
      assertThat(group.thrown("a", clear)).hasMessageContainingAll("not done", "needs version 2");
      assertThat(group.thrown("a", ref -> ref.ask(new Ledger.RemoveEach(Set.of(1L)))))
          .as("version 1 has a handler for the command's interface, but lacks the command's class")
          .hasMessageContaining("needs version 2");
      group.restart("b");
      group.restart("c");
      assertThat(group.call("a", clear)).isZero();
    }
  }

  @Test
  void a_log_written_by_the_byte_api_is_not_mistaken_for_an_empty_state() {
    try (Processes group = new Processes()) {
      group.cluster.expectError(IllegalStateException.class);
      String leader = group.leader();
      group.call(leader, ref -> ref.client().propose(new byte[0], LIMIT));
      assertThat(group.thrown(leader, ref -> ref.state(ReadConsistency.local())))
          .hasMessageContaining("byte API");
    }
  }

  /**
   * A state whose iteration order changes when it is restored. A hash set keeps its capacity after
   * elements are removed, but a restored copy has a smaller capacity.
   */
  record Tags(@JsonProperty("all") Set<Long> all) implements Ledger.Json {
    Tags toggle(long tag) {
      if (tag == 0) {
        LongStream.range(1_000, 2_000).forEach(all::add);
        all.removeIf(one -> one >= 1_000);
      } else if (!all.remove(tag)) {
        all.add(tag);
      }
      return this;
    }
  }

  record Toggle(@JsonProperty("tag") long tag) implements Command<Done>, Ledger.Json {}

  private static final class Tagging extends Replicated<Tags> {
    Tagging() {
      super("tags");
    }

    @Override
    protected Tags emptyState() {
      return new Tags(Set.of());
    }

    @Override
    protected Handlers<Tags> handlers() {
      return newHandlers()
          .onCommand(Toggle.class, (tags, one) -> Update.of(tags.toggle(one.tag()), Done.done()));
    }
  }

  @Test
  void the_test_kit_sends_random_commands_and_compares_states_by_their_values() {
    RaftTestKit kit =
        RaftTestKit.replicating(new Tagging(), shared.cluster.system("a"))
            .randomCommands(random -> new Toggle(13L * random.nextInt(8)));
    Function<RaftTestKit, Tags> run =
        one -> {
          Cluster cluster = one.start();
          cluster.faults(Duration.ofSeconds(10));
          cluster.checkRecovery();
          return cluster.await(cluster.ref("a", new Tagging()).state());
        };
    assertThatThrownBy(() -> run.apply(kit)).isInstanceOf(InvariantViolation.class);
    assertThat(run.apply(kit.stateComparedBy(Tags.class, tags -> tags)).all()).isNotEmpty();
  }

  /**
   * A state whose field has no specific type, so Jackson reads a small Long back as an Integer. The
   * same happens to the values of Scala's Map[String, Long].
   */
  record Untyped(@JsonProperty("count") Object count) implements Ledger.Json {}

  /** A state that never equals its copy, because records compare arrays by identity. */
  @SuppressWarnings("ArrayRecordComponent")
  record Raw(@JsonProperty("bytes") byte[] bytes) implements Ledger.Json {}

  @Test
  void a_state_that_changes_in_a_serialization_round_trip_causes_one_warning() {
    assertThat(warningsOf(new Untyped("none"), new Untyped(1L)))
        .singleElement()
        .asString()
        .contains("Untyped.count", "no snapshot can be written");
    assertThat(warningsOf(new Untyped("none"), new Untyped(1))).isEmpty();
    assertThat(warningsOf(new Raw(new byte[0]), new Raw(new byte[1]))).isEmpty();
  }

  /** Returns the warnings of a state machine that changes its state and checks it twice. */
  private <S> List<String> warningsOf(S empty, S next) {
    var definition = Replicated.of("x", empty, Long.class, (state, command) -> next);
    Logger log = (Logger) LoggerFactory.getLogger(Replicated.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    log.addAppender(events);
    log.setLevel(Level.WARN);
    log.setAdditive(false);
    try {
      ActorSystem<?> system = shared.cluster.system("a");
      StateMachine machine = definition.stateMachine(system);
      machine.apply(
          unusedContext(), ReplicatedInternals.commandWriter(definition, system).apply(1L));
      events.list.clear(); // the reply is the state too
      ((CheckedState) machine).check();
      ((CheckedState) machine).check();
      return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    } finally {
      log.setAdditive(true);
      log.setLevel(null);
      log.detachAppender(events);
    }
  }

  private static CommandContext unusedContext() {
    return (CommandContext)
        Proxy.newProxyInstance(
            CommandContext.class.getClassLoader(),
            new Class<?>[] {CommandContext.class},
            (context, method, arguments) -> {
              throw new UnsupportedOperationException(method.getName());
            });
  }

  @Test
  void a_member_stops_applying_if_a_snapshot_of_an_earlier_release_has_changed_a_type()
      throws IOException {
    var definition =
        Replicated.of(
            "group",
            new Untyped("none"),
            Long.class,
            (state, more) ->
                new Untyped(state.count() instanceof String ? more : (Long) state.count() + more));
    ActorSystem<?> system = shared.cluster.system("a");
    byte[] state = Codec.serialization(system, Object.class).toBytes(new Untyped(1L));
    ByteBuffer snapshot = ByteBuffer.allocate(6 + state.length);
    snapshot.put((byte) 0xE1).put((byte) 1).putInt(state.length).put(state);
    StateMachine machine = definition.stateMachine(system);
    machine.restore(new ByteArrayInputStream(snapshot.array()));
    byte[] command = ReplicatedInternals.commandWriter(definition, system).apply(1L);
    assertThatThrownBy(() -> machine.apply(unusedContext(), command))
        .hasMessageContaining("may have come back with another type");
  }

  @Test
  void a_state_defined_by_a_single_function_can_be_upgraded() {
    var text =
        Replicated.of("text", "", Object.class, (state, command) -> state + command)
            .fromVersion(2, Long.class, (state, length) -> state.substring(0, length.intValue()))
            .fromVersion(2, Boolean.class, (state, clear) -> clear ? "" : state);
    Cluster cluster = RaftTestKit.replicating(text).start();
    var ref = cluster.ref("a", text);
    assertThat(cluster.await(ref.ask(true))).isEmpty();
    assertThat(cluster.await(ref.ask("abc"))).isEqualTo("abc");
    assertThat(cluster.await(ref.ask(2L))).isEqualTo("ab");
    assertThatThrownBy(() -> text.fromVersion(4, String.class, String::concat))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void the_test_kit_accepts_an_idempotency_key_that_never_expires() {
    Cluster cluster = RaftTestKit.replicating(new Ledger(), shared.cluster.system("a")).start();
    Duration forEver = ChronoUnit.FOREVER.getDuration();
    assertThat(cluster.await(cluster.ref("a", new Ledger()).askOnce("key", forEver, new Add(1))))
        .isEqualTo(1);
  }

  @Test
  void the_error_for_an_unserializable_reply_says_that_the_command_was_applied() {
    shared.cluster.expectError(IOException.class);
    long before = shared.sum();
    RaftRequestException unbound = shared.failure("a", new Misbehave("unbound reply"));
    assertThat(unbound).hasMessageContainingAll("was applied", "serialization-bindings");
    assertThat(unbound.mayBeDone()).isTrue();
    assertThat(shared.failure("a", new Misbehave("unreadable reply")).mayBeDone()).isTrue();
    assertThat(shared.sum()).isEqualTo(before + 2);
  }

  @Test
  void changing_the_returned_state_affects_neither_the_member_nor_its_snapshot() {
    long sum = shared.ask("a", new Add(3));
    shared.call("a", ref -> ref.state(ReadConsistency.local())).all().clear();
    shared.call("a", ref -> ref.member().snapshot(LIMIT));
    shared.cluster.elapse(Duration.ofSeconds(1));
    shared.restart("a");
    assertThat(shared.status("a").snapshotIndex()).isPositive();
    assertThat(shared.sum()).isEqualTo(sum);
  }

  @Test
  void an_idempotency_key_makes_a_command_take_effect_once_across_processes() {
    long first = shared.call("a", ref -> ref.askOnce("order-1", LIMIT, new Add(7)));
    assertThat(shared.<Long>call("b", ref -> ref.askOnce("order-1", LIMIT, new Add(7))))
        .isEqualTo(first);
    assertThat(shared.sum()).isEqualTo(first);
  }

  @Test
  void a_remote_handle_serves_commands_and_reads_until_it_is_closed() {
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
  void the_comparison_of_replies_ignores_the_order_of_a_set_and_exception_messages() {
    try (Processes group = new Processes()) {
      group.cluster.expectError(IllegalStateException.class);
      group.cluster.expectError(NoClassDefFoundError.class);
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
  void members_stay_consistent_when_a_handler_is_added_with_or_without_a_new_version() {
    try (Processes group = new Processes()) {
      group.cluster.expectError(UnreadableCommandException.class);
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
          .as("c stopped applying, and got a snapshot")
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
  void a_missing_serializer_is_reported_at_startup() {
    record Unbound() {}
    ActorSystem<?> system = shared.cluster.system("a");
    Function<Replicated<?>, StateMachine> start = definition -> definition.stateMachine(system);
    assertThatThrownBy(() -> start.apply(Replicated.of("x", Map.of(), Long.class, (s, c) -> s)))
        .hasMessageContainingAll("'x' cannot start", "Wrap it in a class of your own");
    assertThatThrownBy(() -> start.apply(Replicated.of("x", 0L, Unbound.class, (s, c) -> s)))
        .hasMessageContainingAll(Unbound.class.getName(), "serialization-bindings");
    assertThatThrownBy(() ->
            start.apply(Replicated.of("x", new Ledger.Unreadable(1, 2), Long.class, (s, c) -> s)))
        .hasMessageContaining("not read back");
  }

  @Test
  void a_snapshot_fails_if_the_state_cannot_be_read_back() {
    var definition =
        Replicated.<Long, Object>of("x", 0L, long.class, (s, c) -> new Ledger.Unreadable(1, 2));
    ActorSystem<?> system = shared.cluster.system("a");
    StateMachine machine = definition.stateMachine(system);
    machine.apply(unusedContext(), ReplicatedInternals.commandWriter(definition, system).apply(1L));
    assertThatThrownBy(() -> machine.writeSnapshot(OutputStream.nullOutputStream()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("not read back");

    Cluster cluster = RaftTestKit.replicating(definition, system).start();
    assertThatThrownBy(() -> cluster.await(cluster.ref("a", definition).ask(1L)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("not read back");
  }

  @Test
  void the_test_kit_detects_a_handler_that_changes_the_state_and_then_throws() {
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
