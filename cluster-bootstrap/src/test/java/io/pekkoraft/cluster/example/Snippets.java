package io.pekkoraft.cluster.example;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;

/**
 * The short snippets of the documentation, for the compiler. {@code DocumentedBlocksTest} compares
 * them with the pages.
 */
final class Snippets {
  private Snippets() {}

  static void group(ActorSystem<?> system, byte[] command, byte[] query, Logger log) {
    RaftGroup counter = PekkoRaft.get(system).start("counter", new Counter());
    counter.propose(command, Duration.ofSeconds(5)).thenAccept(outcome -> {});

    counter
        .read(query, ReadConsistency.linearizable(), Duration.ofSeconds(5))
        .thenAccept(outcome -> {});

    RaftSession session = counter.session(Duration.ofMinutes(1));
    session.propose(command, Duration.ofSeconds(30)).thenAccept(outcome -> {});

    Runnable end = counter.subscribe(event -> log.info("{}", event));
    end.run();
  }
}
