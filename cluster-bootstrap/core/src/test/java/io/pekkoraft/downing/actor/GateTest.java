package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.downing.NodeAgent.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.AbstractActorWithStash;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.internal.EventSourcedRememberEntitiesProvider;
import org.apache.pekko.dispatch.BoundedMessageQueueSemantics;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.RequiresMessageQueue;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

@Tag("pekko-internals")
class GateTest {
  private static final String MAILBOX = "pekko-raft.downing.mailbox";

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
              "pekko.persistence.journal.plugin = pekko.persistence.journal.inmem"));
  private final Gate gate = Gate.of(kit.system());
  private volatile boolean open;

  /**
   * Reaches zero after two checks of the gate: one in dequeue and one in hasMessages. If the gate
   * is closed at both checks, the dispatcher leaves the actor idle.
   */
  private final CountDownLatch refusals = new CountDownLatch(2);

  private static final class Stashing extends AbstractActorWithStash {
    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchAny(first -> {
            stash();
            unstashAll();
            getContext()
                .become(receiveBuilder().matchAny(any -> getSender().tell(any, getSelf())).build());
          })
          .build();
    }
  }

  /**
   * Creates a child for each {@link Create} message. Like a shard in a handoff, it does not react
   * to the loss of its lease.
   */
  private static final class Parent extends AbstractActor {
    record Create(String name, Props props) {}

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Create.class,
              child ->
                  getSender().tell(getContext().actorOf(child.props(), child.name()), getSelf()))
          .build();
    }
  }

  private static ActorRef child(ActorRef parent, String name, Props props) {
    return (ActorRef)
        Patterns.ask(parent, new Parent.Create(name, props), Duration.ofSeconds(20))
            .toCompletableFuture()
            .join();
  }

  /**
   * Creates a fake shard that holds its lease. It has the path and the lease name that Sharding
   * would give a real shard.
   */
  private ActorRef shard() {
    ExtendedActorSystem classic = (ExtendedActorSystem) kit.system().classicSystem();
    Props parent = Props.create(Parent.class, Parent::new);
    ActorRef region = child(classic.systemActorOf(parent, "sharding"), "my+type", parent);
    var unused = gate.acquire(classic.name() + "-shard-my type-a/b", () -> {}, Duration.ofHours(1));
    gate.answerLeases(true, true, System.nanoTime());
    return child(region, "a%2Fb", parent);
  }

  /**
   * Stops the node's entities and singletons at once, without giving them time to handle their stop
   * messages.
   */
  private void giveUp() {
    gate.stopWork(0);
    gate.update(State.STOPPED, System.nanoTime());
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

  /** Creates a gated queue for a new child of the parent. No dispatcher reads the queue. */
  private MessageQueue queueBelow(ActorRef parent) {
    var classic = kit.system().classicSystem();
    ActorRef owner = child(parent, "entity", Props.empty());
    return classic.mailboxes().lookup(MAILBOX).create(Option.apply(owner), Option.apply(classic));
  }

  @Test
  void after_the_node_gives_up_waiting_for_its_lease_an_entity_gets_only_its_stop_message() {
    var classic = kit.system().classicSystem();
    ActorRef shard = shard();
    MessageQueue queue = queueBelow(shard);
    gate.update(State.PAUSED, System.nanoTime());
    queue.enqueue(shard, Envelope.apply("command", classic.deadLetters(), classic));
    queue.enqueue(shard, Envelope.apply("stop", shard, classic));
    assertThat(queue.dequeue()).isNull();

    gate.update(State.STOPPED, System.nanoTime());
    assertThat(queue.hasMessages()).isTrue();
    assertThat(queue.dequeue().message()).isEqualTo("stop");
    assertThat(queue.dequeue()).isNull();

    open = true;
    assertThat(queue.dequeue().message()).isEqualTo("command");
    assertThat(queue.dequeue()).isNull();
  }

  private static final class Bounded extends AbstractActor
      implements RequiresMessageQueue<BoundedMessageQueueSemantics> {
    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(any -> getSender().tell(any, getSelf())).build();
    }
  }

  @Test
  void an_actor_that_requires_a_bounded_mailbox_starts() {
    ExtendedActorSystem classic = (ExtendedActorSystem) kit.system().classicSystem();
    var probe = kit.createTestProbe();
    open = true;
    classic
        .systemActorOf(Props.create(Bounded.class, Bounded::new).withMailbox(MAILBOX), "gated")
        .tell("started", Adapter.toClassic(probe.ref()));
    probe.expectMessage(Duration.ofSeconds(20), "started");
  }

  @Test
  void the_entities_of_an_expelled_node_are_stopped_at_once_without_a_stop_message() {
    ActorRef entity = child(shard(), "entity", Props.empty().withMailbox(MAILBOX));
    gate.onReplaced();
    gate.stopWork(Duration.ofHours(1).toNanos());
    kit.createTestProbe().expectTerminated(Adapter.toTyped(entity), Duration.ofSeconds(20));
  }

  /**
   * A stop message can already be queued, because after a long freeze the shard passivates its idle
   * entities before the node learns that it was expelled.
   */
  @Test
  void an_expelled_node_does_not_deliver_a_stop_message_that_is_already_queued() {
    var classic = kit.system().classicSystem();
    ActorRef shard = shard();
    MessageQueue queue = queueBelow(shard);
    gate.update(State.PAUSED, System.nanoTime());
    queue.enqueue(shard, Envelope.apply("passivate", shard, classic));
    gate.onReplaced();
    gate.stopWork(Duration.ofHours(1).toNanos());
    gate.update(State.ENDED, System.nanoTime());
    assertThat(queue.dequeue()).isNull();
  }

  @Test
  void an_actor_that_goes_on_after_its_stop_message_is_stopped_at_once() {
    ActorRef shard = shard();
    Props ignoresIt = Props.create(Parent.class, Parent::new).withMailbox(MAILBOX);
    ActorRef entity = child(shard, "entity", ignoresIt);
    gate.update(State.STOPPED, System.nanoTime());
    entity.tell("stop", shard);
    kit.createTestProbe().expectTerminated(Adapter.toTyped(entity), Duration.ofSeconds(20));
  }

  @Test
  void a_renewed_lease_wakes_a_classic_actor_that_has_a_stash() throws InterruptedException {
    var probe = kit.createTestProbe();
    ExtendedActorSystem classic = (ExtendedActorSystem) kit.system().classicSystem();
    classic
        .systemActorOf(Props.create(Stashing.class, Stashing::new).withMailbox(MAILBOX), "gated")
        .tell("waited", Adapter.toClassic(probe.ref()));
    assertThat(refusals.await(1, TimeUnit.MINUTES)).isTrue();

    open = true;
    probe.awaitAssert(() -> {
      gate.update(State.RUNNING, System.nanoTime());
      return probe.expectMessage(Duration.ofMillis(50), "waited");
    });
  }

  @Test
  void a_killed_entity_counts_as_running_until_its_handler_returns() {
    var probe = kit.createTestProbe();
    CountDownLatch mayReturn = new CountDownLatch(1);
    Props busy =
        Adapter.props(() ->
            Behaviors.receiveMessage(any -> {
              probe.ref().tell(any);
              mayReturn.await();
              return Behaviors.same();
            }));
    open = true;
    ActorRef entity = child(shard(), "entity", busy.withMailbox(MAILBOX));
    entity.tell("work", ActorRef.noSender());
    probe.expectMessage(Duration.ofSeconds(20), "work");

    gate.stopWork(0);
    gate.update(State.ENDED, System.nanoTime());
    assertThat(gate.isStopping()).isFalse();
    assertThat(gate.work().hasEntities()).isTrue();

    mayReturn.countDown();
    probe.expectTerminated(Adapter.toTyped(entity), Duration.ofSeconds(20));
    assertThat(gate.work().hasEntities()).isFalse();
  }

  @Test
  void the_child_of_a_busy_entity_stops_without_waiting_for_it() {
    var children = kit.<org.apache.pekko.actor.typed.ActorRef<Object>>createTestProbe();
    CountDownLatch mayReturn = new CountDownLatch(1);
    Props busy =
        Adapter.props(() ->
            Behaviors.receive((context, any) -> {
              children.ref().tell(context.spawnAnonymous(Behaviors.ignore()));
              mayReturn.await();
              return Behaviors.same();
            }));
    open = true;
    child(shard(), "entity", busy.withMailbox(MAILBOX)).tell("work", ActorRef.noSender());
    var child = children.receiveMessage(Duration.ofSeconds(20));

    gate.stopWork(Duration.ofHours(1).toNanos());
    gate.update(State.STOPPED, System.nanoTime() + Duration.ofMillis(100).toNanos());

    try {
      children.expectTerminated(child, Duration.ofSeconds(20));
    } finally {
      mayReturn.countDown();
    }
  }

  @Test
  void an_exiting_node_grants_only_singleton_leases_that_were_already_requested() {
    LeasePaths names = new LeasePaths(kit.system());
    var manager = kit.spawn(Behaviors.empty());
    var early = gate.acquire(names.ofManager(manager.path()), () -> {}, Duration.ofHours(1));
    gate.refuseFurtherSingletons();
    var late =
        gate.acquire(names.ofManager(manager.path().parent()), () -> {}, Duration.ofHours(1));
    assertThat(gate.hostsSingleton()).isTrue();

    gate.answerLeases(true, false, System.nanoTime());
    assertThat(early).isCompletedWithValue(true);
    assertThat(late).isNotDone();
  }

  @Test
  void the_entities_of_a_shard_in_a_handoff_are_stopped_and_the_handoff_completes() {
    var coordinator = kit.createTestProbe();
    ActorRef shard = shard();
    ActorRef entity = child(shard, "entity", Props.empty().withMailbox(MAILBOX));
    Props stopper =
        ShardRegion.HandOffStopper$.MODULE$.props(
            "my type",
            "a/b",
            Adapter.toClassic(coordinator.ref()),
            CollectionConverters.asScala(List.of(entity)).toSet(),
            "stop",
            FiniteDuration.apply(1, TimeUnit.HOURS));
    child(shard, "HandOffStopper", stopper.withMailbox(MAILBOX));

    giveUp();

    assertThat(coordinator.receiveMessage(Duration.ofSeconds(20))).hasToString("ShardStopped(a/b)");
  }

  @Test
  void an_entity_is_stopped_by_the_gate_even_if_it_is_named_like_an_internal_sharding_actor() {
    ActorRef entity = child(shard(), "RememberEntitiesStore", Props.empty().withMailbox(MAILBOX));
    giveUp();
    kit.createTestProbe().expectTerminated(Adapter.toTyped(entity), Duration.ofSeconds(20));
  }

  @Test
  void the_store_of_remembered_entities_does_not_pause() {
    var probe = kit.createTestProbe();
    ActorSystem classic = kit.system().classicSystem();
    Props store =
        new EventSourcedRememberEntitiesProvider("my type", ClusterShardingSettings.create(classic))
            .shardStoreProps("a/b");

    child(shard(), "RememberEntitiesStore", store.withMailbox(MAILBOX))
        .tell(new Identify("running"), Adapter.toClassic(probe.ref()));

    probe.expectMessageClass(ActorIdentity.class, Duration.ofSeconds(20));
  }

  @Test
  void a_lease_request_waits_for_the_node_lease_until_its_deadline_and_a_loss_is_reported_once() {
    AtomicInteger losses = new AtomicInteger();
    var patient = gate.acquire("a", losses::incrementAndGet, Duration.ofHours(1));
    var hasty = gate.acquire("b", losses::incrementAndGet, Duration.ZERO);

    gate.answerLeases(false, false, System.nanoTime());
    assertThat(hasty).isCompletedWithValue(false);
    assertThat(patient).isNotDone();
    gate.answerLeases(true, true, System.nanoTime());
    assertThat(patient).isCompletedWithValue(true);
    giveUp();
    giveUp();
    assertThat(losses).hasValue(1);
  }
}
