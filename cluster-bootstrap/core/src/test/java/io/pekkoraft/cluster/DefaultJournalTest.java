package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Option;

/** The write-ahead log is local, so it may be the default journal only where no actor moves. */
@Tag("slow")
class DefaultJournalTest {
  private static final String LOG = "pekko-raft.persistence.journal";
  private static final String AS_DEFAULT = "pekko.persistence.journal.plugin = " + LOG + "\n";
  private static final String CLUSTER = "pekko.actor.provider = cluster\n";
  private static final String ADVICE = "journalPluginId";

  @TempDir Path temp;

  /**
   * Returns an actor that reports how its recovery has ended.
   *
   * @param plugin the id of its journal, or an empty string for the default journal
   */
  private static AbstractPersistentActor recovering(
      String plugin, CompletableFuture<String> result) {
    return new AbstractPersistentActor() {
      @Override
      public String persistenceId() {
        return "one";
      }

      @Override
      public String journalPluginId() {
        return plugin;
      }

      @Override
      public AbstractActor.Receive createReceiveRecover() {
        return receiveBuilder()
            .match(RecoveryCompleted.class, done -> result.complete("recovered"))
            .build();
      }

      @Override
      public void onRecoveryFailure(Throwable cause, Option<Object> event) {
        result.complete(cause.toString());
      }

      @Override
      public AbstractActor.Receive createReceive() {
        return emptyBehavior();
      }
    };
  }

  @Test
  void a_cluster_node_does_not_start_with_the_log_as_its_default_journal() {
    assertThatThrownBy(() -> start(CLUSTER + AS_DEFAULT).shutdownTestKit())
        .hasMessageContainingAll("pekko.persistence.journal.plugin", ADVICE);
  }

  @Test
  void the_log_itself_refuses_in_a_cluster_that_has_none_of_our_extensions() {
    String settings = CLUSTER + AS_DEFAULT + "pekko.actor.typed.library-extensions = []";
    assertThat(recover(settings, "")).contains(ADVICE);
  }

  @Test
  void an_actor_in_a_cluster_can_name_the_log_as_its_journal() {
    assertThat(recover(CLUSTER, LOG)).isEqualTo("recovered");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pekko.actor.provider = local",
        "pekko.actor.provider = remote",
        "include classpath(\"pekko-raft-dev.conf\")"
      })
  void the_log_can_be_the_default_journal_where_no_actor_moves(String settings) {
    assertThat(recover(AS_DEFAULT + settings, "")).isEqualTo("recovered");
  }

  @Test
  void a_singleton_does_not_start_with_the_log_as_the_default_journal_even_without_a_cluster() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<?> system = systems.start("a", AS_DEFAULT);
      var singleton = RaftSingletonActor.of(Behaviors.empty(), "job");
      assertThatThrownBy(() -> RaftSingleton.get(system).init(singleton))
          .hasMessageContaining(ADVICE);
    }
  }

  private String recover(String settings, String plugin) {
    ActorTestKit kit = start(settings);
    try {
      CompletableFuture<String> result = new CompletableFuture<>();
      Props props = Props.create(AbstractPersistentActor.class, () -> recovering(plugin, result));
      kit.spawn(
          Behaviors.setup(context -> {
            Adapter.actorOf(context, props);
            return Behaviors.empty();
          }));
      assertThat(result).succeedsWithin(Duration.ofSeconds(60));
      return result.join();
    } finally {
      kit.shutdownTestKit();
    }
  }

  private ActorTestKit start(String settings) {
    String place =
        """

        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        pekko.cluster.jmx.enabled = off
        pekko-raft.node.data-dir = "%s"
        pekko-raft.persistence.journal.segment-size = 1 MiB
        """
            .formatted(temp);
    return ActorTestKit.create(ConfigFactory.load(ConfigFactory.parseString(settings + place)));
  }
}
