package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A leader may send to a restarting member before that member's actor exists. Later messages must
 * still arrive.
 */
@Tag("slow")
class EarlyMessageTest {
  private static final Duration MANY_COMPRESSION_TABLES = Duration.ofSeconds(2);

  @TempDir Path temp;
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @AfterEach
  void stop() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
  }

  @Test
  void a_message_sent_before_the_actor_exists_does_not_cause_later_messages_to_be_lost()
      throws IOException, InterruptedException {
    List<Integer> free = FreePorts.take(2);
    int portOfA = free.get(0);
    int port = free.get(1);
    ActorSystem<Void> sender = start("a", portOfA, port);
    ActorSystem<Void> starting = start("b", portOfA, port);
    BlockingQueue<String> first = new LinkedBlockingQueue<>();
    starting.systemActorOf(into(first), "first", Props.empty());

    peer(sender, port, "late").tell("too early");
    peer(sender, port, "first").tell("after it, on the same connection");
    assertThat(first.poll(20, TimeUnit.SECONDS)).isNotNull();

    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    starting.systemActorOf(into(heard), "late", Props.empty());
    long end = System.nanoTime() + MANY_COMPRESSION_TABLES.toNanos();
    int number = 0;
    while (System.nanoTime() < end) {
      number++;
      peer(sender, port, "late").tell("message " + number);
      assertThat(heard.poll(20, TimeUnit.SECONDS)).isEqualTo("message " + number);
    }
  }

  private ActorSystem<Void> start(String id, int portOfA, int portOfB) {
    Config application =
        ConfigFactory.parseString(
            """
            pekko.loglevel = ERROR
            pekko.remote.artery.advanced.compression.actor-refs.advertisement-interval = 100 ms
            pekko-raft.node {
              id = %s
              data-dir = "%s"
              members = [
                { id = a, host = "127.0.0.1", port = %d }
                { id = b, host = "127.0.0.1", port = %d }
              ]
            }
            """
                .formatted(id, temp.resolve(id), portOfA, portOfB));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "pekko-raft", ConfigurationLoader.load(application).all());
    systems.add(system);
    return system;
  }

  /** Resolves an actor by its path alone, as members do when they address each other. */
  private static ActorRef<String> peer(ActorSystem<Void> from, int port, String name) {
    return ActorRefResolver.get(from)
        .resolveActorRef("pekko://pekko-raft@127.0.0.1:" + port + "/system/" + name);
  }

  private static Behavior<String> into(BlockingQueue<String> queue) {
    return Behaviors.receiveMessage(message -> {
      queue.add(message);
      return Behaviors.same();
    });
  }
}
