package io.pekkoraft.failover;

import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A client process that acquires locks, and writes to each lock's resource until the resource
 * refuses the fencing token. It never checks whether it still holds the lock. This simulates a
 * process that freezes between that check and its write.
 *
 * <p>Arguments: its name, its own host, the time to live in milliseconds, the resource's address,
 * the number of locks, and the members' addresses.
 */
public final class LockOwner {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);

  private final String name;
  private final String resources;
  private final RaftStructures shared;

  private LockOwner(String name, String resources, RaftStructures shared) {
    this.name = name;
    this.resources = resources;
    this.shared = shared;
  }

  public static void main(String[] arguments) {
    List<String> words = List.of(arguments);
    ActorSystem<Void> system = ClientSystem.start(words.get(1));
    String[] members = words.subList(5, words.size()).toArray(new String[0]);
    RaftStructures shared =
        RaftStructures.of(
            system,
            DistantGroup.at(system, "kv", members),
            Duration.ofMillis(Long.parseLong(words.get(2))));
    LockOwner owner = new LockOwner(words.get(0), words.get(3), shared);
    SingletonNode.endWithInput(line -> {});
    for (int i = 0; i < Integer.parseInt(words.get(4)); i++) {
      String lock = "lock-" + i;
      new Thread(() -> owner.own(lock), lock).start();
    }
  }

  private void own(String lock) {
    try (FencedResource resource = FencedResource.at(resources, lock)) {
      while (true) {
        if (shared.lock(lock).acquire(PATIENCE).toCompletableFuture().join()
            instanceof TypedOutcome.Answered<RaftHolding> mine) {
          write(resource, mine.answer().token());
        }
      }
    }
  }

  private void write(FencedResource resource, long token) {
    for (long i = 0; !resource.use(token, name, Long.toString(i)).equals("refused"); i++) {
      Waiting.letPass(BETWEEN_WRITES);
    }
  }
}
