package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.replicated.example.CborSerializable;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One class plays both releases of a rolling upgrade, with {@link Replicated#upToVersion}. */
@Tag("slow")
class EarlierVersionTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  record Add(long points) implements Command<Long>, CborSerializable {}

  record AskTime() implements Command<Long>, CborSerializable {}

  /** Version 2 counts all points twice, and is the first to need the time. */
  static final class Score extends Replicated<Long> {
    Score() {
      super("score");
    }

    @Override
    protected Long emptyState() {
      return 0L;
    }

    @Override
    protected Handlers<Long> handlers() {
      return newHandlers()
          .onCommand(Add.class, (sum, add) -> total(sum + add.points()))
          .fromVersion(2)
          .onCommand(Add.class, (sum, add) -> total(sum + 2 * add.points()))
          .onCommand(
              AskTime.class, (sum, ask, context) -> Update.of(sum, context.now().toEpochMilli()));
    }

    private static Update<Long, Long> total(long sum) {
      return Update.of(sum, sum);
    }
  }

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Long>> scores =
      new IdentityHashMap<>();
  private int release = 1;

  @Test
  void a_group_changes_its_version_when_the_last_member_is_upgraded() {
    Cluster cluster = RaftTestKit.replicating(new Score().upToVersion(1)).start();
    assertThat(cluster.await(cluster.ref("a", new Score()).ask(new Add(1)))).isEqualTo(1);
    cluster.expectError(IllegalArgumentException.class);
    assertThatThrownBy(() -> cluster.ask("a", new AskTime())).hasMessageContaining("no handler");

    cluster.restartWith("a", new Score());
    cluster.restartWith("b", new Score());
    assertThat(cluster.ask("a", new Add(1))).isEqualTo(2);
    cluster.restartWith("b", new Score().upToVersion(1));
    cluster.restartWith("c", new Score());
    assertThat(cluster.ask("c", new Add(1))).isEqualTo(3);

    cluster.restartWith("b", new Score());
    Instant agreed = Instant.ofEpochMilli(cluster.ask("b", new AskTime()));
    assertThat(agreed).isBetween(cluster.timeOfDay().minusSeconds(2), cluster.timeOfDay());
    assertThat(cluster.ask("c", new Add(1))).isEqualTo(5);
    cluster.finish();
  }

  @Test
  void the_handle_of_an_earlier_version_must_belong_to_the_same_class() {
    Cluster cluster = RaftTestKit.replicating(new Score().upToVersion(1)).start();
    assertThatThrownBy(() -> cluster.ref("a", new CarelessApplication.Diary().upToVersion(1)))
        .hasMessage("this cluster runs 'score', a " + Score.class.getName());
  }

  @Test
  void the_processes_of_an_application_are_upgraded_one_by_one() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system ->
            scores.put(system, PekkoRaft.get(system).start(new Score().upToVersion(release))));
    try (ApplicationCluster cluster = kit.start()) {
      long sum = ask(cluster, "a", new Add(1));
      release = 2;
      for (String process : cluster.names()) {
        assertThat(ask(cluster, "a", new Add(1))).isEqualTo(++sum);
        cluster.terminate(process);
        cluster.start(process);
      }
      Instant agreed = Instant.ofEpochMilli(ask(cluster, "b", new AskTime()));
      assertThat(agreed).isBetween(cluster.timeOfDay().minusSeconds(2), cluster.timeOfDay());
      assertThat(ask(cluster, "c", new Add(1))).isEqualTo(sum + 2);
    }
  }

  private long ask(ApplicationCluster cluster, String process, Command<Long> command) {
    CompletionStage<Long> reply =
        cluster.on(process, system -> Objects.requireNonNull(scores.get(system)).ask(command));
    return cluster.await("a reply", LIMIT, reply);
  }
}
