package io.pekkoraft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.session.Session;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.Collections;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an event-sourced singleton that uses the replicated journal and has no stop message. */
@Tag("slow")
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class PersistentSingletonTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private String host = "";
  private int stored;
  private Runnable work = () -> {};

  private final class Counter extends EventSourcedBehavior<String, String, Integer> {
    Counter() {
      super(PersistenceId.ofUniqueId("counter"));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<String, String, Integer> commandHandler() {
      return (before, command) ->
          Effect()
              .persist(command)
              .thenRun((Integer count) -> {
                stored = count;
                work.run();
              });
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (count, event) -> count + 1;
    }
  }

  private ActorRef<String> proxy(ActorSystem<?> system) {
    Behavior<String> counter =
        Behaviors.setup(context -> {
          host = system.settings().config().getString("pekko-raft.node.id");
          return new Counter();
        });
    return RaftSingleton.get(system).init(RaftSingletonActor.of(counter, "counter"));
  }

  private ApplicationCluster start(int processes) {
    return ApplicationTestKit.of(this::proxy)
        .processes(processes)
        .config("include classpath(\"pekko-raft-journal.conf\")")
        .start();
  }

  private void fillStash(ApplicationCluster cluster, int commands) {
    cluster.await("an instance", LIMIT, () -> !host.isEmpty());
    work = () -> cluster.work(Duration.ofMillis(80));
    ActorRef<String> proxy = cluster.on(host, this::proxy);
    cluster.machine(host).run(() -> Collections.nCopies(commands, "add").forEach(proxy::tell));
    cluster.await("the first event", LIMIT, () -> stored > 0);
    assertThat(stored).isLessThan(10);
  }

  @Test
  void a_handover_without_a_shutdown_waits_until_the_stash_is_empty() {
    try (ApplicationCluster cluster = start(3)) {
      fillStash(cluster, 300);
      String first = host;
      Session session = cluster.on(first, system -> PekkoRaft.get(system).session());
      cluster.machine(first).run(() -> session.withdraw("singleton/counter"));
      cluster.await("a successor", Duration.ofMinutes(1), () -> !host.equals(first));
      assertThat(stored).isEqualTo(300);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "3, true"})
  void the_singleton_drains_its_stash_at_shutdown(int processes, boolean allStop) {
    try (ApplicationCluster cluster = start(processes)) {
      fillStash(cluster, 80);

      if (allStop) {
        cluster.others(host).forEach(name -> cluster.machine(name).beginTermination(() -> {}));
      }
      cluster.terminate(host);

      assertThat(stored).isEqualTo(80);
    }
  }
}
