package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedDequeBasedMailbox;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.serialization.JSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Option;

/** Members reply to writes on their own threads, which must never run the application's code. */
@Tag("pekko-internals")
@Tag("slow")
class MemberThreadsTest {
  private static final int ROUNDS = 10;

  /** The names of the threads on which the application's code has run. */
  private static final Queue<String> THREADS = new ConcurrentLinkedQueue<>();

  private static ActorTestKit kit;

  private static void noteThread() {
    THREADS.add(Thread.currentThread().getName());
  }

  public record Event() {}

  /** Adapts and serializes an {@link Event}. */
  public static final class EventCode extends JSerializer implements EventAdapter {
    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public Object toJournal(Object event) {
      noteThread();
      return event;
    }

    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.single(event);
    }

    @Override
    public int identifier() {
      return 7341;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object event) {
      noteThread();
      return new byte[1];
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, Class<?> type) {
      return new Event();
    }
  }

  /** A mailbox of the application. */
  public static final class OwnMailbox
      implements MailboxType, ProducesMessageQueue<UnboundedDequeBasedMailbox.MessageQueue> {
    public OwnMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    @SuppressWarnings("serial") // The queue is never serialized.
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
      return new UnboundedDequeBasedMailbox.MessageQueue() {
        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
          noteThread();
          super.enqueue(receiver, envelope);
        }
      };
    }
  }

  /** An executor of the application. */
  public static final class OwnExecutor extends ExecutorServiceConfigurator {
    public OwnExecutor(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () ->
          new ScheduledThreadPoolExecutor(1, task -> new Thread(task, id)) {
            @Override
            public void execute(Runnable task) {
              noteThread();
              super.execute(task);
            }
          };
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) {
    String config =
        """
        include classpath("pekko-raft-journal.conf")
        include classpath("pekko-raft-dev.conf")
        pekko-raft.node.data-dir = "%1$s"
        pekko-raft.journal.events {
          event-adapters.own = "%2$s$EventCode"
          event-adapter-bindings { "%2$s$Event" = own }
        }
        pekko.cluster.jmx.enabled = off
        pekko.actor {
          serializers.own = "%2$s$EventCode"
          serialization-bindings { "%2$s$Event" = own }
        }
        plain.type = Dispatcher
        own-mailbox.mailbox-type = "%2$s$OwnMailbox"
        own-executor.executor = "%2$s$OwnExecutor"
        """
            .formatted(directory.resolve("data"), MemberThreadsTest.class.getName());
    kit = ActorTestKit.create("threads", ConfigFactory.load(ConfigFactory.parseString(config)));
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void forgetThreads() {
    THREADS.clear();
  }

  private static ClassicEntity entity(UnaryOperator<Props> options) {
    ClassicEntity entity = new ClassicEntity(kit.system(), Recovery.none(), options);
    assertThat(entity.nextNote()).isEqualTo("recovered");
    return entity;
  }

  private static void assertNoThreadOfMember() {
    assertThat(THREADS)
        .isNotEmpty()
        .allMatch(name ->
            name.equals(Thread.currentThread().getName())
                || name.matches(
                    ".*(plain|own-|scheduler|(default|internal|plugin|callback)-dispatcher).*"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "own-mailbox", "own-executor"})
  void an_entitys_handlers_adapters_mailbox_and_executor_never_run_on_a_members_thread(
      String dispatcher) {
    ClassicEntity entity = entity(props -> props.withDispatcher(dispatcher));
    for (int round = 0; round < ROUNDS; round++) {
      var stored = new CompletableFuture<>();
      entity.run(actor ->
          actor.persist(
              new Event(),
              event -> {
                noteThread();
                stored.complete(event);
              }));
      Systems.await("the event", stored::isDone);
    }
    assertNoThreadOfMember();
  }

  @Test
  @SuppressWarnings("unchecked") // A class literal has no type argument.
  void the_callbacks_of_durable_state_never_run_on_a_members_thread() {
    DurableStateUpdateStore<Object> store =
        DurableStateStoreRegistry.get(kit.system())
            .getDurableStateStoreFor(DurableStateUpdateStore.class, "pekko-raft.journal.state");
    for (int round = 0; round < ROUNDS; round++) {
      // Each round writes revision 1, so only the first round succeeds. The others test a failure.
      var ended =
          store.upsertObject("s", 1, new Event(), "").whenComplete((done, e) -> noteThread());
      Systems.await("the write", ended.toCompletableFuture()::isDone);
    }
    assertNoThreadOfMember();
  }

  /**
   * Queries and imports also change the journal, for example by advancing its clock. They attach
   * callbacks to the results of those changes, and the callbacks run the application's code.
   */
  @Test
  void changes_other_than_events_never_complete_on_a_members_thread() {
    JournalClient client = JournalGroup.of(kit.system()).clients().of("other");
    for (int round = 0; round < ROUNDS; round++) {
      var ended = client.advanceClockPast(round).whenComplete((done, e) -> noteThread());
      Systems.await("the change", ended::isDone);
    }
    assertNoThreadOfMember();
  }

  /**
   * The entity sends its second request while the member is still sending the replies to the first.
   */
  @Test
  void a_deferred_handler_runs_after_the_handlers_of_earlier_events() {
    ClassicEntity entity = entity(UnaryOperator.identity());
    List<Object> events = Collections.nCopies(2_000, "event");
    for (int round = 0; round < ROUNDS; round++) {
      List<Object> handled = new ArrayList<>();
      var last = new CompletableFuture<>();
      entity.run(actor -> actor.persistAllAsync(events, handled::add));
      entity.run(actor ->
          actor.deferAsync(
              (Object) "deferred",
              event -> {
                last.complete(event);
              }));
      Systems.await("the deferred handler", last::isDone);
      assertThat(last).isCompletedWithValue("deferred");
      assertThat(handled).isEqualTo(events);
    }
  }
}
