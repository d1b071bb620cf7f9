package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.RequestTrace;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.observe.RequestTracers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests application code that throws errors or undeclared checked exceptions, as Scala and Kotlin
 * code can.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class ThrowingCodeTest {
  /** The names of the methods that currently throw. */
  private final Set<String> broken = new HashSet<>();

  private final List<String> threw = new ArrayList<>();
  private final List<Effect> carriedOut = new ArrayList<>();
  private boolean hasStore;
  private Throwable thrown = new TimeoutException("of the application");

  private final ThreeMembers group = new ThreeMembers(ApplicationTestKit.of(this::start));

  private void start(ActorSystem<?> system) {
    NodeObservers.add(
        system,
        (name, self) ->
            new NodeObserver() {
              @Override
              public void leaderKnown(NodeId leader, long term) {
                enter("observer");
              }
            });
    RequestTracers.set(
        system,
        (name, self) ->
            new RequestTracer() {
              @Override
              public RequestTrace asked(Part part) {
                enter("tracer");
                return new RequestTrace() {
                  @Override
                  public void ended(Outcome outcome) {
                    enter("trace");
                  }
                };
              }
            });
    PekkoRaft.get(system).start(GROUP, hasStore ? new FragileStore() : new Fragile());
  }

  static Stream<Throwable> throwables() {
    return Stream.of(new TimeoutException("checked"), new NoClassDefFoundError("an error"));
  }

  @AfterEach
  void no_member_has_failed_and_all_apply_commands() {
    try (group) {
      broken.clear();
      for (String at : group.cluster.names()) {
        assertThat(group.status(at).role()).isNotEqualTo(RaftStatus.Role.FAILED);
        Outcome outcome = group.ask(at, member -> member.propose(new byte[0], TIMEOUT));
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertThat(read(at)).isInstanceOf(ReadOutcome.Answered.class);
      }
    }
  }

  @SuppressWarnings("unchecked")
  private <E extends Throwable> void enter(String method) throws E {
    if (broken.contains(method)) {
      threw.add(method);
      throw (E) thrown;
    }
  }

  private class Fragile implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      String text = new String(command, UTF_8);
      enter(text);
      if (text.equals("effect")) {
        context.effect(command);
      }
      if (text.equals("start a timer")) {
        context.startTimer("timer", Duration.ofMillis(100));
      }
      return command;
    }

    @Override
    public void timer(CommandContext context, String name) {
      enter("timer");
    }

    @Override
    public void sessionEnded(CommandContext context, long session) {
      enter("sessionEnded");
    }

    @Override
    public void useVersion(int version) {
      enter("useVersion");
    }

    @Override
    public int newestVersion() {
      enter("newestVersion");
      return 1;
    }

    @Override
    public CompletionStage<?> carryOut(Effect effect) {
      enter("carryOut");
      carriedOut.add(effect);
      return CompletableFuture.completedFuture(effect);
    }

    @Override
    public byte[] query(byte[] query) {
      enter("query");
      return query;
    }

    @Override
    public long hashOfState() {
      enter("hashOfState");
      return 1;
    }

    @Override
    public boolean appliesQuickly() {
      enter("appliesQuickly");
      return true;
    }

    @Override
    public CapturedState capture() {
      enter("capture");
      return new CapturedState() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          enter("writeTo");
          out.write(0);
        }

        @Override
        public void close() {
          enter("close");
        }
      };
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      enter("writeSnapshot");
      out.write(0);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      enter("restore");
      in.readAllBytes();
    }
  }

  private final class FragileStore extends Fragile implements DurableState {
    @Override
    public void commit(byte[] place) {
      enter("commit");
    }

    @Override
    public byte @Nullable [] rollback() {
      enter("rollback");
      return null;
    }
  }

  private Outcome propose(String command) {
    return group.ask("a", member -> member.propose(command.getBytes(UTF_8), TIMEOUT));
  }

  private ReadOutcome read(String at) {
    return group.ask(
        at, member -> member.read(new byte[0], ReadConsistency.linearizable(), TIMEOUT));
  }

  private String snapshot() {
    return group.ask(
        "a", member -> member.snapshot(TIMEOUT).handle((index, failure) -> "" + failure));
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void a_throwing_command_can_be_skipped_even_after_a_restart(Throwable throwable) {
    group.cluster.expectError(throwable.getClass());
    thrown = throwable;
    broken.add("poison");
    propose("poison");
    group.cluster.names().forEach(group.cluster::crash);
    group.cluster.names().forEach(group.cluster::start);
    group.cluster.elapse(Duration.ofSeconds(3));
    StoppedApplying stopped = requireNonNull(group.status("a").stopped());
    Outcome skipped =
        group.ask("a", member -> member.skip(stopped.index(), stopped.chainHash(), TIMEOUT));
    assertThat(skipped).isInstanceOf(Outcome.Committed.class);
    group.cluster.elapse(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void an_effect_that_throws_is_tried_again(Throwable throwable) {
    thrown = throwable;
    broken.add("carryOut");
    propose("effect");
    group.cluster.await("a second attempt", TIMEOUT, () -> threw.size() > 1);
    broken.clear();
    group.cluster.await("the effect", TIMEOUT, () -> carriedOut.size() == 1);
  }

  @Test
  void a_member_stops_applying_when_a_timer_callback_throws() {
    group.cluster.expectError(TimeoutException.class);
    broken.add("timer");
    propose("start a timer");
    group.cluster.elapse(Duration.ofSeconds(1));
    assertStoppedApplying();
  }

  @Test
  void a_member_stops_applying_when_a_session_end_callback_throws() {
    group.cluster.expectError(TimeoutException.class);
    broken.add("sessionEnded");
    group.ask(
        "a",
        member -> {
          RaftSession session = member.session(TIMEOUT);
          return session.propose(new byte[0], TIMEOUT).thenRun(session::close).thenApply(v -> "");
        });
    group.cluster.elapse(Duration.ofSeconds(1));
    assertStoppedApplying();
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "useVersion"})
  void a_member_stops_applying_when_restoring_a_snapshot_throws(String method) {
    group.cluster.expectError(TimeoutException.class);
    propose("something to write");
    snapshot();
    group.cluster.elapse(Duration.ofMillis(100)); // gives the member time to compact its log
    broken.add(method);
    group.cluster.crash("a");
    group.cluster.start("a");
    group.cluster.elapse(Duration.ofSeconds(1));
    assertStoppedApplying();
  }

  @Test
  void a_throwing_commit_fails_the_snapshot_and_a_throwing_rollback_halts_applying() {
    group.cluster.expectError(TimeoutException.class);
    hasStore = true;
    group.restartAll();
    propose("something to write");
    broken.addAll(List.of("commit", "rollback"));
    assertThat(snapshot()).contains("of the application");
    group.cluster.crash("a");
    group.cluster.start("a");
    group.cluster.elapse(Duration.ofSeconds(3));
    assertStoppedApplying();
  }

  private void assertStoppedApplying() {
    RaftStatus status = group.status("a");
    assertThat(status.role()).isNotEqualTo(RaftStatus.Role.FAILED);
    assertThat(String.valueOf(status.stopped())).as("%s", status).contains("of the application");
    broken.clear();
    group.restartAll();
  }

  @Test
  void a_member_reports_that_it_cannot_start_when_the_newest_version_method_throws() {
    broken.add("newestVersion");
    group.cluster.crash("a");
    group.cluster.start("a");
    group.cluster.elapse(Duration.ofSeconds(1));
    assertThat(group.status("a").reason()).contains("cannot start", "of the application");
    broken.clear();
    group.restartAll();
  }

  @Test
  void a_member_starts_though_optional_methods_throw() {
    broken.addAll(List.of("appliesQuickly", "writeSnapshot"));
    group.restartAll();
    assertThat(threw).contains("appliesQuickly", "writeSnapshot");
  }

  @Test
  void a_query_that_throws_is_rejected() {
    broken.add("query");
    assertThat(((ReadOutcome.Refused) read("a")).why()).isInstanceOf(Outcome.Rejected.class);
  }

  @Test
  void a_snapshot_that_throws_fails_with_the_reason() {
    for (String method : List.of("capture", "writeTo")) {
      propose("something to write");
      broken.add(method);
      assertThat(snapshot()).contains("of the application");
      broken.clear();
    }
  }

  @Test
  void a_snapshot_succeeds_although_closing_its_captured_state_throws() {
    propose("something to write");
    broken.add("close");
    assertThat(snapshot()).isEqualTo("null");
    assertThat(threw).containsExactly("close");
  }

  @Test
  void no_member_reports_diverged_states_if_hashing_the_state_throws() {
    broken.add("hashOfState");
    group.cluster.on(
        "a",
        system -> {
          for (int i = 0; i < 1100; i++) {
            var unused = group.member("a").propose(new byte[0], TIMEOUT);
          }
          return "";
        });
    group.cluster.await("the hash", TIMEOUT, () -> !threw.isEmpty());
    broken.clear();
    group.cluster.elapse(Duration.ofSeconds(1));
    for (String at : group.cluster.names()) {
      assertThat(group.status(at).reason()).isEmpty();
    }
  }

  @Test
  void an_observer_that_throws_disturbs_no_election() {
    broken.add("observer");
    group.restartAll();
    assertThat(threw).contains("observer");
  }

  @Test
  void a_tracer_that_throws_disturbs_no_request() {
    for (String method : List.of("tracer", "trace")) {
      broken.add(method);
      assertThat(propose("traced")).isInstanceOf(Outcome.Committed.class);
      assertThat(threw).contains(method);
      broken.clear();
    }
  }

  @Test
  void a_singleton_whose_factory_throws_an_error_does_not_end_its_process() {
    group.cluster.expectError(NoClassDefFoundError.class);
    thrown = new NoClassDefFoundError("Pekko treats this error as fatal");
    broken.add("factory");
    for (String at : group.cluster.names()) {
      group.cluster.on(
          at,
          system ->
              RaftSingleton.get(system)
                  .init(
                      RaftSingletonActor.<String>of(
                              token -> {
                                enter("factory");
                                return Behaviors.empty();
                              },
                              "fragile")
                          .withStopMessage("stop")));
    }
    group.cluster.await("the factory", TIMEOUT, () -> threw.contains("factory"));
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void a_group_event_listener_that_throws_still_receives_later_events(Throwable throwable) {
    group.cluster.expectError(throwable.getClass());
    thrown = throwable;
    broken.add("listener");
    List<GroupEvent> told = new ArrayList<>();
    group.cluster.on(
        "a",
        system ->
            group
                .member("a")
                .subscribe(event -> {
                  told.add(event);
                  enter("listener");
                }));
    group.cluster.await(
        "the events about the members and the leader", TIMEOUT, () -> told.size() >= 2);
  }
}
