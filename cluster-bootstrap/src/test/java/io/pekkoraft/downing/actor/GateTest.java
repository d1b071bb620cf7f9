package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.AbstractActorWithStash;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scala.Option;

class GateTest {
  private static final String MAILBOX = "pekko-raft.downing.mailbox";

  private final ActorTestKit kit = ActorTestKit.create();
  private final Gate gate = Gate.of(kit.system());
  private volatile boolean open;

  /** Dequeuing, and the look that follows it, after which the dispatcher leaves the actor idle. */
  private final CountDownLatch refusals = new CountDownLatch(2);

  private static final class Stashing extends AbstractActorWithStash {
    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchAny(
              first -> {
                stash();
                unstashAll();
                getContext()
                    .become(
                        receiveBuilder().matchAny(any -> getSender().tell(any, getSelf())).build());
              })
          .build();
    }
  }

  /** Has a child without a name, as Pekko's singleton manager does. */
  private static final class Manager extends AbstractActor {
    private final ActorRef child =
        getContext().actorOf(Props.create(Stashing.class, Stashing::new).withMailbox(MAILBOX));

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(any -> child.forward(any, getContext())).build();
    }
  }

  @BeforeEach
  void attach() {
    gate.attach(
        () -> {
          boolean answer = open;
          refusals.countDown();
          return answer;
        },
        () -> {});
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void the_lease_is_checked_for_each_message() {
    var classic = kit.system().classicSystem();
    ActorRef owner = classic.deadLetters();
    MessageQueue queue =
        classic.mailboxes().lookup(MAILBOX).create(Option.apply(owner), Option.apply(classic));
    queue.enqueue(owner, Envelope.apply("first", owner, classic));
    queue.enqueue(owner, Envelope.apply("second", owner, classic));

    open = true;
    assertThat(queue.dequeue().message()).isEqualTo("first");
    open = false;
    assertThat(queue.dequeue()).isNull();
    assertThat(queue.hasMessages()).isFalse();
    open = true;
    assertThat(queue.dequeue().message()).isEqualTo("second");
  }

  @Test
  void a_renewal_wakes_a_classic_actor_with_a_stash() throws InterruptedException {
    var probe = kit.createTestProbe();
    ExtendedActorSystem classic = (ExtendedActorSystem) kit.system().classicSystem();
    classic
        .systemActorOf(Props.create(Stashing.class, Stashing::new).withMailbox(MAILBOX), "gated")
        .tell("waited", Adapter.toClassic(probe.ref()));
    assertThat(refusals.await(1, TimeUnit.MINUTES)).isTrue();

    open = true;
    probe.awaitAssert(
        () -> {
          gate.wakeWaiting();
          return probe.expectMessage(Duration.ofMillis(50), "waited");
        });
  }

  @Test
  void the_child_that_tells_a_singleton_manager_of_members_is_neither_paused_nor_stopped() {
    var probe = kit.createTestProbe();
    ActorRef replyTo = Adapter.toClassic(probe.ref());
    ExtendedActorSystem classic = (ExtendedActorSystem) kit.system().classicSystem();
    ActorRef manager =
        classic.systemActorOf(Props.create(Manager.class, Manager::new), "singletonManagerOne");
    String lease = Gate.singletonLeasePrefix(classic.name()) + manager.path();
    var unused = gate.acquire(lease, () -> {}, Duration.ofHours(1));
    gate.answerLeases(true, System.nanoTime());

    manager.tell("paused", replyTo);
    probe.expectMessage(Duration.ofSeconds(20), "paused");
    gate.revokeLeases();
    manager.tell("stopped", replyTo);
    probe.expectMessage(Duration.ofSeconds(20), "stopped");
  }

  @Test
  void a_local_lease_waits_for_that_of_the_node_until_its_deadline_and_is_lost_once() {
    AtomicInteger losses = new AtomicInteger();
    var patient = gate.acquire("a", losses::incrementAndGet, Duration.ofHours(1));
    var hasty = gate.acquire("b", losses::incrementAndGet, Duration.ZERO);

    gate.answerLeases(false, System.nanoTime());
    assertThat(hasty).isCompletedWithValue(false);
    assertThat(patient).isNotDone();
    gate.answerLeases(true, System.nanoTime());
    assertThat(patient).isCompletedWithValue(true);
    gate.revokeLeases();
    gate.revokeLeases();
    assertThat(losses).hasValue(1);
  }
}
