package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.JournalProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a singleton's instance that has a child, and blocks in the handler of each message. */
@Tag("pekko-internals")
@Tag("slow")
class BlockedInstanceTest {
  private static final String NAME = "singleton/one";
  private static final Duration SOON = Duration.ofSeconds(20);

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
                  """
                  pekko.coordinated-shutdown.phases.cluster-exiting.timeout = 100 ms
                  pekko-raft.election-timeout = 1 minute
                  """)
              .withFallback(ConfigFactory.load()));
  private final TestProbe<String> heard = kit.createTestProbe(String.class);
  private final TestProbe<ActorRef<String>> children = kit.createTestProbe();
  private final ScriptedSession session = new ScriptedSession();
  private final RaftSingleton singletons = new RaftSingleton(kit.system(), session, () -> false);
  private final CountDownLatch handlerMayReturn = new CountDownLatch(1);
  private final ActorRef<String> proxy =
      singletons.init(
          RaftSingletonActor.of(blocking(), "one")
              .withStopMessage("stop")
              .withProps(DispatcherSelector.blocking()));

  @AfterEach
  void stop() {
    handlerMayReturn.countDown();
    kit.shutdownTestKit();
  }

  private Behavior<String> blocking() {
    return Behaviors.setup(context -> {
      children
          .ref()
          .tell(
              context.spawnAnonymous(
                  Behaviors.monitor(String.class, heard.ref(), Behaviors.ignore())));
      return Behaviors.receiveMessage(message -> {
        heard.ref().tell(message);
        handlerMayReturn.await();
        return Behaviors.same();
      });
    });
  }

  private ActorRef<String> start() throws InterruptedException {
    session.hold(NAME, 7);
    session.offered(NAME).assigned(7);
    session.located(NAME, Optional.ofNullable(session.acting.poll(20, TimeUnit.SECONDS)));
    return children.receiveMessage(SOON);
  }

  private void await(Runnable assertion) {
    heard.awaitAssert(
        SOON,
        () -> {
          assertion.run();
          return true;
        });
  }

  @Test
  void the_child_of_a_blocked_instance_pauses_goes_on_and_stops() throws Exception {
    ActorRef<String> child = start();
    proxy.tell("job");
    heard.expectMessage("job");
    session.holdNothing(NAME);
    session.offered(NAME).lapsed(7);
    await(() -> assertThat(singletons.status("one").orElseThrow().paused()).isTrue());
    // A message that is already on its way may still be handled.
    await(() -> {
      child.tell("work");
      heard.expectNoMessage(Duration.ofMillis(100));
    });
    session.hold(NAME, 7);
    heard.expectMessage("work");
    session.holdNothing(NAME);
    session.offered(NAME).lost(7);
    children.expectTerminated(child, SOON);
  }

  @Test
  void a_move_ends_although_the_handler_of_the_stop_message_blocks() throws Exception {
    ActorRef<String> child = start();
    session.offered(NAME).handOver(7);
    heard.expectMessage("stop");
    children.expectTerminated(child, SOON);
    assertThat(session.released.poll(20, TimeUnit.SECONDS)).isEqualTo(7);
    assertThat(session.offers).isEmpty();
    handlerMayReturn.countDown();
    await(() -> assertThat(session.offers).containsKey(NAME));
  }

  @Test
  void a_move_ends_although_the_handler_of_a_reply_from_the_journal_blocks() throws Exception {
    Behavior<Object> persistent =
        Behaviors.receive((context, message) -> {
          if (message.equals("stop")) {
            context.getSelf().tell(JournalProtocol.WriteMessagesSuccessful$.MODULE$);
          } else {
            handlerMayReturn.await();
          }
          return Behaviors.same();
        });
    singletons.init(
        RaftSingletonActor.of(persistent, "two")
            .withStopMessage("stop")
            .withProps(DispatcherSelector.blocking()));
    session.hold("singleton/two", 7);
    session.offered("singleton/two").assigned(7);
    session.offered("singleton/two").handOver(7);
    assertThat(session.released.poll(20, TimeUnit.SECONDS)).isEqualTo(7);
  }

  @Test
  void a_move_waits_for_a_handler_that_began_before_the_stop_message() throws Exception {
    start();
    proxy.tell("job");
    heard.expectMessage("job");
    session.offered(NAME).handOver(7);
    assertThat(session.released.poll(600, TimeUnit.MILLISECONDS)).isNull();
    handlerMayReturn.countDown();
    heard.expectMessage("stop");
    assertThat(session.released.poll(20, TimeUnit.SECONDS)).isEqualTo(7);
  }
}
