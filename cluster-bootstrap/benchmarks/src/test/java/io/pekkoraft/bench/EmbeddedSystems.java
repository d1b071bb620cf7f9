package io.pekkoraft.bench;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The actor systems of three members, and of their remote clients, in this process. */
final class EmbeddedSystems implements AutoCloseable {
  private final List<Integer> ports = Member.freePorts();
  private final List<ActorSystem<Void>> all = new ArrayList<>();
  private final String settings;

  /**
   * @param settings those of the application
   */
  EmbeddedSystems(Path directory, String settings) throws IOException {
    this.settings = settings;
    for (int i = 0; i < ports.size(); i++) {
      start(ports.get(i), "id = n%d, data-dir = \"%s\"".formatted(i, directory.resolve("n" + i)));
    }
  }

  List<ActorSystem<Void>> members() {
    return List.copyOf(all.subList(0, ports.size()));
  }

  ActorSystem<Void> startClient() {
    return start(0, "");
  }

  private ActorSystem<Void> start(int port, String ofMember) {
    String config =
        """
        include classpath("pekko-raft-application.conf")
        pekko.actor.provider = remote
        pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
        pekko-raft.node.members = [%s]
        pekko-raft.node { %s }
        """
            .formatted(port, Member.listed(ports), ofMember);
    all.add(
        ActorSystem.create(
            Behaviors.empty(),
            "benchmark",
            ConfigFactory.load(ConfigFactory.parseString(config + settings))));
    return all.getLast();
  }

  /** Returns the position of the group's leader among the {@link #members}. */
  static int leaderOf(RaftGroup group) {
    join(group.whenReady());
    return Integer.parseInt(String.valueOf(join(group.status()).leader()).substring(1));
  }

  static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Override
  public void close() {
    all.forEach(ActorSystem::terminate);
    all.forEach(system -> join(system.getWhenTerminated()));
  }
}
