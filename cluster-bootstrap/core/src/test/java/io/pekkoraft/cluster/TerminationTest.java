package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StoreDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application may start its next actor system as soon as the previous one has terminated. */
class TerminationTest {
  @TempDir Path temp;

  private static String whyNotFree(Path data) {
    try {
      DirectoryStorage.open(data).close();
      DirectoryStorage.open(data.resolve(StoreDirectories.JOURNAL)).close();
      return "";
    } catch (IOException inUse) {
      return inUse.toString();
    }
  }

  @Test
  void the_data_directory_is_unlocked_when_termination_completes() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<Void> system = systems.start("a", "");
      Systems.count(PekkoRaft.get(system).start("counter", new Counter()), "first");
      CompletableFuture<String> seen = new CompletableFuture<>();
      system
          .whenTerminated()
          .onComplete(
              done -> seen.complete(whyNotFree(systems.data("a"))),
              ExecutionContexts.fromExecutor(Runnable::run)); // runs on the terminating thread
      systems.kill("a");
      assertThat(seen.join()).isEmpty();
    }
  }
}
