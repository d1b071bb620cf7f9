package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.AbstractActorWithStash;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.dispatch.ControlAwareMessageQueueSemantics;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/**
 * The downing provider wraps the mailboxes of entities and singletons, so that it can pause these
 * actors when the node has no lease. The actors must still get their configured mailboxes and
 * dispatchers.
 */
@Tag("slow")
@Tag("pekko-internals")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChosenPropsIT {
  private static final List<String> OWNERS = new CopyOnWriteArrayList<>();

  /** A mailbox that records the names of the actors that use it. */
  public static final class OwnMailbox implements MailboxType {
    public OwnMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
      OWNERS.add(owner.get().path().name());
      return new UnboundedMailbox().create(owner, system);
    }
  }

  private static final class Stashing extends AbstractActorWithStash {
    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(any -> getSender().tell(any, getSelf())).build();
    }
  }

  private GatedSystems nodes;

  @BeforeAll
  void start(@TempDir Path temp) {
    nodes = new GatedSystems(temp);
    nodes.startAll(
        1,
        INCLUDE
            + "include classpath(\"pekko-raft-journal.conf\")\n"
            + "pekko.cluster.sharding.remember-entities = on\n"
            + "pekko.cluster.sharding.remember-entities-store = eventsourced\n"
            + "own.mailbox-type = \"%s\"\n".formatted(OwnMailbox.class.getName())
            + "urgent { type = Dispatcher, executor = fork-join-executor }\n"
            + "urgent.mailbox-requirement = \"%s\"\n"
                .formatted(ControlAwareMessageQueueSemantics.class.getName())
            + nodes.members(0));
  }

  @AfterAll
  void stop() {
    nodes.close();
  }

  /** Returns a behaviour that records the name of the thread that handles each message. */
  private static Behavior<String> noting(List<String> handled) {
    return Behaviors.receiveMessage(message -> {
      handled.add(Thread.currentThread().getName());
      return Behaviors.same();
    });
  }

  /**
   * Starts the entity "cart" of a new type, and returns the name of the thread that handled its
   * first message.
   */
  private String handledBy(String typeName, org.apache.pekko.actor.typed.Props props) {
    List<String> handled = new CopyOnWriteArrayList<>();
    EntityTypeKey<String> type = EntityTypeKey.create(String.class, typeName);
    ClusterSharding sharding = ClusterSharding.get(nodes.get(0));
    sharding.init(Entity.of(type, entity -> noting(handled)).withEntityProps(props));
    sharding.entityRefFor(type, "cart").tell("hello");
    Waiting.await("the entity runs").until(() -> !handled.isEmpty());
    return handled.get(0);
  }

  /**
   * The remember-entities store and the classic entity use a stash, so they need a deque-based
   * mailbox. They must not get the mailbox for typed entities, which is not deque-based.
   */
  @Test
  void remembered_and_classic_entities_get_the_mailboxes_that_they_require() {
    ActorRef region =
        org.apache.pekko.cluster.sharding.ClusterSharding.get(nodes.get(0))
            .start(
                "classic",
                Props.create(Stashing.class, Stashing::new),
                new ShardRegion.HashCodeMessageExtractor(1) {
                  @Override
                  public String entityId(Object message) {
                    return "only";
                  }
                });
    assertThat(Patterns.ask(region, "hello", Duration.ofMinutes(1)).toCompletableFuture().join())
        .isEqualTo("hello");
  }

  @Test
  void a_custom_mailbox_applies_to_entities_but_not_to_other_children_of_the_shard() {
    handledBy("own", MailboxSelector.fromConfig("own"));

    nodes
        .get(0)
        .classicSystem()
        .actorSelection("/system/sharding/own/*")
        .tell(PoisonPill.getInstance(), ActorRef.noSender());

    Waiting.await("the shard has restarted the remembered entity").until(() -> OWNERS.size() > 1);
    assertThat(OWNERS).containsExactly("cart", "cart");
  }

  /**
   * The shard coordinator takes no lease of its own. Its gated mailbox holds back all messages when
   * the node's lease expires, and nothing else keeps the coordinator from acting on stale state.
   */
  @Test
  void the_shard_coordinator_has_a_gated_mailbox() {
    handledBy("coordinated", DispatcherSelector.defaultDispatcher());
    ActorRefWithCell coordinator =
        (ActorRefWithCell)
            nodes
                .get(0)
                .classicSystem()
                .actorSelection("/system/sharding/coordinatedCoordinator/singleton/coordinator")
                .resolveOne(Waiting.PATIENCE)
                .toCompletableFuture()
                .join();
    assertThat(((ActorCell) coordinator.underlying()).mailbox().messageQueue())
        .isInstanceOf(GatedMailbox.GatedQueue.class);
  }

  @Test
  void the_dispatcher_of_an_entity_can_require_a_mailbox_for_control_messages() {
    var props =
        DispatcherSelector.fromConfig("urgent")
            .withMailboxFromConfig("pekko.actor.mailbox.unbounded-control-aware-queue-based");
    assertThat(handledBy("controlled", props)).contains("urgent");
  }

  @Test
  void entities_and_singletons_can_choose_the_dispatcher_of_their_parent() {
    List<String> handled = new CopyOnWriteArrayList<>();
    ClusterSingleton.get(nodes.get(0))
        .init(
            SingletonActor.of(noting(handled), "same").withProps(DispatcherSelector.sameAsParent()))
        .tell("singleton");

    Waiting.await("the singleton runs").until(() -> !handled.isEmpty());
    assertThat(List.of(handled.get(0), handledBy("same", DispatcherSelector.sameAsParent())))
        .allMatch(thread -> thread.contains("pekko.actor.internal-dispatcher"));
  }
}
