package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.GroupEvent.LeaderChanged;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.BufferOverflowException;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests that event subscriptions are released and use bounded memory. */
class EventStreamsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final NodeId A = NodeId.of("a");
  private static final ActorTestKit KIT =
      ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local"));

  private final Listeners listeners = new Listeners(Runnable::run);
  private final TestProbe<GroupEvent> probe = KIT.createTestProbe();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private void awaitListeners(int count) {
    KIT.createTestProbe().awaitAssert(LIMIT, () -> assertThat(listeners.size()).isEqualTo(count));
  }

  @Test
  void an_actor_receives_the_current_state_and_later_events_until_it_stops() {
    listeners.leaderKnown(A, 1);
    var unused = EventStreams.subscribe(KIT.system(), listeners, probe.ref());
    listeners.leaderKnown(A, 2);
    probe.expectMessage(LIMIT, new LeaderChanged(A, 1));
    probe.expectMessage(LIMIT, new LeaderChanged(A, 2));
    awaitListeners(1);
    probe.stop();
    awaitListeners(0);
  }

  @Test
  void the_subscription_of_a_message_adapter_ends_with_its_actor() {
    listeners.leaderKnown(A, 1);
    ActorRef<Optional<GroupEvent>> actor =
        KIT.spawn(
            Behaviors.setup(context -> {
              ActorRef<GroupEvent> adapter = context.messageAdapter(GroupEvent.class, Optional::of);
              var unused = EventStreams.subscribe(context.getSystem(), listeners, adapter);
              return Behaviors.receiveMessage(wrapped -> {
                wrapped.ifPresent(probe.ref()::tell);
                return Behaviors.same();
              });
            }));
    probe.expectMessage(LIMIT, new LeaderChanged(A, 1));
    KIT.stop(actor, LIMIT);
    awaitListeners(0);
  }

  @Test
  void a_subscription_ends_when_it_is_cancelled_or_the_member_stops() {
    Runnable cancel = EventStreams.subscribe(KIT.system(), listeners, probe.ref());
    var unused = EventStreams.subscribe(KIT.system(), listeners, probe.ref());
    awaitListeners(2);
    cancel.run();
    awaitListeners(1);
    listeners.close();
    awaitListeners(0);
  }

  @Test
  void a_stalled_consumer_fails_and_is_unsubscribed() {
    CompletionStage<Done> stuck =
        EventStreams.source(listeners).runWith(Sink.never(), KIT.system());
    for (int term = 1; term <= 2 * EventStreams.BUFFER; term++) {
      listeners.leaderKnown(A, term);
    }
    assertThat(stuck)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(BufferOverflowException.class);
    awaitListeners(0);
  }
}
