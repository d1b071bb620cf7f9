package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.client.KnownEpochs;
import io.pekkoraft.client.RemoteClient;
import io.pekkoraft.client.WeakReads;
import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.junit.jupiter.api.Test;

/**
 * Pekko accepts a new system actor while its guardian's order to stop waits in the mailbox. It
 * never starts that actor, so the actor gets no {@code PostStop}.
 */
class UnstartedActorsTest extends LoneMember {
  private static final String INTERNAL = "pekko.actor.internal-dispatcher";
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void a_member_ends_its_requests_and_releases_its_directory() throws IOException {
    CompletionStage<Outcome> request =
        whileGuardianStops(
            system -> node(system, new Sum(), "snapshots").propose(new byte[1], HOUR));

    DirectoryStorage.open(temp.resolve("snapshots")).close(); // fails if it is still locked
    assertThat(request).succeedsWithin(TIMEOUT);
  }

  @Test
  void a_client_ends_its_requests() {
    CompletionStage<Outcome> request =
        whileGuardianStops(system -> client(system).withoutSession().propose(new byte[1], HOUR));

    assertThat(request).succeedsWithin(TIMEOUT);
  }

  private static RemoteClient client(ActorSystem<?> system) {
    return new RemoteClient(
        system,
        "group",
        () -> CompletableFuture.completedFuture(Set.of()),
        HOUR,
        WeakReads.IN_TURN,
        KnownEpochs.ofAnyFormation());
  }

  /** Makes the call while the guardian's thread is busy, and then waits for the termination. */
  private <T> T whileGuardianStops(Function<ActorSystem<Void>, T> call) {
    ActorSystem<Void> system =
        start(
            Map.of(
                INTERNAL + ".executor",
                "thread-pool-executor",
                INTERNAL + ".thread-pool-executor.fixed-pool-size",
                1));
    CompletableFuture<Boolean> busy = new CompletableFuture<>();
    CompletableFuture<Boolean> goOn = new CompletableFuture<>();
    system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(INTERNAL))
        .execute(() -> {
          busy.complete(true);
          goOn.join();
        });
    try {
      busy.join();
      ((ExtendedActorSystem) system.classicSystem()).systemGuardian().stop();
      return call.apply(system);
    } finally {
      goOn.complete(true);
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
