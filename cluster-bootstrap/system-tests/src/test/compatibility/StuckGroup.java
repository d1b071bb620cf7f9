import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.api.TypedRaftClient;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.compatibility.JacksonSum;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Makes the data directories of a group that release 0.2.0 has left stuck at a command which
 * Jackson cannot read. The sum before that command is 42. The second run shows that a restart does
 * not help. {@code StuckGroupTest} opens the result. In an empty directory, with JACKSON as the
 * class path of pekko-serialization-jackson:
 *
 * <pre>{@code
 * release=RELEASE/cluster-bootstrap/target
 * javac -cp "$release/lib/*:JACKSON" -d classes PROJECT/cluster-bootstrap/system-tests/src/test/java/io/pekkoraft/compatibility/JacksonSum.java
 * for run in first second; do
 *   java -cp "classes:$release/classes:$release/lib/*:JACKSON" PROJECT/cluster-bootstrap/system-tests/src/test/compatibility/StuckGroup.java $run
 * done
 * zip -rX stuck.zip a b c
 * }</pre>
 */
final class StuckGroup {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Map<String, Integer> PORTS = new TreeMap<>();

  private record Node(ActorSystem<Void> system, RaftGroup group) {
    RaftStatus status() {
      return group.status().toCompletableFuture().join();
    }

    boolean confirms(JacksonSum.Message command) {
      return TypedRaftClient.of(group, JacksonSum.codecs(system))
              .propose(command, TIMEOUT)
              .toCompletableFuture()
              .join()
          instanceof TypedOutcome.Answered;
    }
  }

  public static void main(String[] arguments) {
    int code = 1;
    try {
      run(arguments[0].equals("first"));
      code = 0;
    } catch (Exception failure) {
      failure.printStackTrace();
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private static void run(boolean isFirst) throws Exception {
    for (String id : new String[] {"a", "b", "c"}) {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        PORTS.put(id, free.getLocalPort());
      }
    }
    Node[] nodes = PORTS.keySet().stream().map(StuckGroup::start).toArray(Node[]::new);
    if (isFirst) {
      while (!nodes[0].confirms(new JacksonSum.Amount(0))) {
        Thread.sleep(100);
      }
      require(nodes[0].confirms(new JacksonSum.Amount(42)), "the write was not confirmed");
      require(!nodes[0].confirms(new JacksonSum.Unreadable(1, 2)), "Jackson has read it");
    }
    Thread.sleep(TIMEOUT.toMillis());
    for (Node node : nodes) {
      require(!node.confirms(new JacksonSum.Amount(0)), "the group is not stuck");
      System.out.println(node.status().role() + ": " + node.status().reason());
    }
  }

  private static Node start(String id) {
    String members =
        PORTS.keySet().stream()
            .map(
                one ->
                    "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(one, PORTS.get(one)))
            .collect(Collectors.joining(", "));
    String settings =
        """
        include classpath("pekko-raft-application.conf")
        pekko.loglevel = ERROR
        pekko.actor.provider = remote
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko-raft.node { cluster = stored, id = %s, data-dir = %s, members = [ %s ] }
        pekko-raft.persistence.journal.segment-size = 1 MiB
        """
            .formatted(PORTS.get(id), id, id, members);
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.parseString(settings + JacksonSum.BINDING)
                .withFallback(ConfigFactory.load()));
    return new Node(system, PekkoRaft.get(system).start("sum", new JacksonSum(system)));
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}
