package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.ControlMessage;
import org.apache.pekko.dispatch.UnboundedPriorityMailbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.Option;

/**
 * Tests how a singleton's instance starts and stops with a mailbox that the application has chosen.
 */
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class InstanceMailboxTest {
  private static final String NAME = "singleton/one";

  private record Urgent() implements ControlMessage {}

  /** A mailbox whose comparator knows only the application's messages. */
  public static final class LowestFirst extends UnboundedPriorityMailbox {
    public LowestFirst(ActorSystem.Settings settings, Config config) {
      super(Comparator.comparing(envelope -> (Integer) envelope.message()));
    }
  }

  private final ScriptedSession session = new ScriptedSession();
  private final List<Object> heard = new ArrayList<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> {})
          .processes(1)
          .config(
              """
              pekko.actor.deployment."/*/2/instance".mailbox = pekko.actor.mailbox.unbounded-control-aware-queue-based
              lowest-first.mailbox-type = "io.pekkoraft.singleton.InstanceMailboxTest$LowestFirst"
              """)
          .start();

  /** A behaviour that records its start and its messages, and ignores all signals. */
  private final Behavior<Object> listener =
      Behaviors.setup(context -> {
        heard.add("started");
        return Behaviors.receive(
            (unused, message) -> {
              heard.add(message);
              return Behaviors.same();
            },
            (unused, signal) -> Behaviors.same());
      });

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void run(Runnable step) {
    cluster.machine("a").run(step);
    cluster.elapse(Duration.ofMillis(200));
  }

  private ActorRef<Object> startPaused(RaftSingletonActor<Object> singleton, long token) {
    ActorRef<Object> proxy =
        cluster.on("a", system -> new RaftSingleton(system, session, () -> false).init(singleton));
    run(() -> session.offered(NAME).assigned(token));
    run(() -> session.located(NAME, Optional.of(session.acting.remove())));
    return proxy;
  }

  @Test
  void a_mailbox_from_the_deployment_is_used_and_delivers_nothing_before_the_instance_starts() {
    cluster.expectError(NotSerializableException.class);
    ActorRef<Object> proxy =
        startPaused(
            RaftSingletonActor.of(listener, "one")
                .withStopMessage("stop")
                .withProps(DispatcherSelector.sameAsParent()),
            2);
    run(() -> List.of("job", new Urgent()).forEach(proxy::tell));
    assertThat(heard).isEmpty();
    run(() -> session.hold(NAME, 2));
    assertThat(heard).containsExactly("started", new Urgent(), "job");
  }

  @Test
  void a_full_mailbox_keeps_its_bound_but_does_not_drop_the_stop_message() {
    ActorRef<Object> proxy =
        startPaused(
            RaftSingletonActor.of(listener, "one")
                .withStopMessage("stop")
                .withProps(MailboxSelector.bounded(2)),
            1);
    run(() -> List.of(1, 2, 3).forEach(proxy::tell));
    run(() -> session.offered(NAME).handOver(1));
    assertThat(heard).isEmpty();
    run(() -> session.hold(NAME, 1));
    assertThat(heard).containsExactly("started", 1, 2, "stop");
  }

  @Test
  void an_instance_that_ignores_the_stop_signal_is_stopped_eleven_seconds_later() {
    startPaused(RaftSingletonActor.of(listener, "one"), 1);
    run(() -> session.hold(NAME, 1));
    run(() -> session.offered(NAME).handOver(1));
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(session.released).isEmpty();
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(session.released).containsExactly(1L);
  }

  @Test
  void a_rebalancing_waits_for_an_instance_that_needs_a_minute_if_a_shutdown_would() {
    cluster.crash("a");
    cluster.configure("a", "pekko.coordinated-shutdown.phases.cluster-exiting.timeout = 1 minute");
    cluster.start("a");
    Behavior<Object> slow =
        Behaviors.withTimers(timers ->
            Behaviors.receiveMessage(message -> {
              heard.add(message);
              timers.startSingleTimer("finished", Duration.ofMinutes(1));
              return message.equals("finished") ? Behaviors.stopped() : Behaviors.same();
            }));
    session.hold(NAME, 1);
    startPaused(RaftSingletonActor.of(slow, "one").withStopMessage("stop"), 1);
    run(() -> session.offered(NAME).handOver(1));
    cluster.elapse(Duration.ofSeconds(59));
    assertThat(session.released).isEmpty();
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(heard).containsExactly("stop", "finished");
    assertThat(session.released).containsExactly(1L);
  }

  @Test
  void the_proxy_forwards_an_actor_identity_that_the_application_has_requested() {
    session.hold(NAME, 1);
    ActorRef<Object> proxy = startPaused(RaftSingletonActor.of(listener, "one"), 1);
    ActorIdentity identity = new ActorIdentity(1L, Option.empty());
    run(() -> proxy.tell(identity));
    assertThat(heard).containsExactly("started", identity);
  }

  @Test
  void the_comparator_of_a_priority_mailbox_does_not_see_the_stop_signal() {
    Behavior<Object> plain =
        Behaviors.receiveMessage(message -> {
          heard.add(message);
          return Behaviors.same();
        });
    ActorRef<Object> proxy =
        startPaused(
            RaftSingletonActor.of(plain, "one")
                .withProps(MailboxSelector.fromConfig("lowest-first")),
            1);
    run(() -> List.of(3, 1, 2).forEach(proxy::tell));
    run(() -> session.offered(NAME).handOver(1));
    run(() -> session.hold(NAME, 1));
    assertThat(heard).containsExactly(1, 2, 3);
    assertThat(session.released).containsExactly(1L);
  }

  @Test
  void the_stop_message_is_delivered_after_messages_that_the_proxy_has_not_forwarded_yet() {
    session.hold(NAME, 1);
    ActorRef<Object> proxy =
        startPaused(RaftSingletonActor.of(listener, "one").withStopMessage("stop"), 1);
    run(() -> {
      IntStream.range(0, 2000).forEach(proxy::tell);
      session.offered(NAME).handOver(1);
    });
    assertThat(heard.indexOf("stop")).isEqualTo(2001);
  }

  @Test
  void the_successor_gets_the_whole_backlog_of_a_lost_instance_before_later_messages() {
    ActorRef<Object> proxy = startPaused(RaftSingletonActor.of(listener, "one"), 1);
    run(() -> IntStream.range(0, 2000).forEach(proxy::tell));
    run(() -> session.located(NAME, Optional.empty()));
    run(() -> proxy.tell(2000));
    run(() -> session.offered(NAME).lost(1));
    session.hold(NAME, 3);
    run(() -> session.offered(NAME).assigned(3));
    run(() -> session.located(NAME, Optional.of(session.acting.remove())));
    assertThat(heard.indexOf(2000)).isEqualTo(2001);
    assertThat(heard.subList(1, heard.size())).isSorted();
  }

  @Test
  void with_a_bounded_mailbox_the_stop_message_can_cancel_a_queued_receive_timeout() {
    Behavior<Object> cancelling =
        Behaviors.setup(context -> {
          context.setReceiveTimeout(Duration.ofSeconds(1), "idle");
          return Behaviors.receiveMessage(message -> {
            heard.add(message);
            context.cancelReceiveTimeout();
            return Behaviors.same();
          });
        });
    session.hold(NAME, 1);
    startPaused(
        RaftSingletonActor.of(cancelling, "one")
            .withStopMessage("stop")
            .withProps(MailboxSelector.bounded(2)),
        1);
    session.holdNothing(NAME);
    run(() -> session.offered(NAME).handOver(1));
    cluster.elapse(Duration.ofMillis(1500));
    run(() -> session.hold(NAME, 1));
    assertThat(heard).containsExactly("stop");
    assertThat(session.released).isEmpty();
  }

  @Test
  void an_instance_can_stop_in_its_setup() {
    startPaused(RaftSingletonActor.of(Behaviors.setup(context -> Behaviors.stopped()), "one"), 1);
    run(() -> session.hold(NAME, 1));
    run(() -> session.offered(NAME).handOver(1));
    assertThat(session.released).containsExactly(1L);
  }
}
