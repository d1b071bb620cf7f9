import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.persistence.tool.LogAction;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.persistence.tool.LogTool;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.kv.ServerState;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.SnapshotOffer;

/**
 * Makes the data directories of three nodes by running a release: first as its own node with keys
 * and values, then embedded in an application that has a group, a singleton, a lease and a
 * persistent actor of its own. All end without a word. {@code bin/record-release} runs this program
 * in an empty directory, and then again with the argument {@code show}.
 */
final class StoredData {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final Path CONFIGURATION = Path.of("node.conf");

  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static final List<Integer> HTTP_PORTS = new ArrayList<>();

  public static void main(String[] arguments) throws Exception {
    if (arguments.length > 0) {
      show();
      return;
    }
    int code = 1;
    try {
      configure();
      runNodes();
      runApplication();
      code = 0;
    } catch (Exception failure) {
      failure.printStackTrace();
    } finally {
      ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
      // The actor systems do not get to their last writes.
      Runtime.getRuntime().halt(code);
    }
  }

  /** What the release itself finds in the directories; they must not be in use. */
  private static void show() throws IOException {
    for (String node : NODES) {
      Path file = Path.of(node + ".dump");
      try (PrintStream dump = new PrintStream(Files.newOutputStream(file), false, UTF_8)) {
        LogTool.run(LogAction.DUMP, Path.of(node), dump, System.err);
      }
    }
  }

  private static void configure() throws IOException {
    List<ServerSocket> free = new ArrayList<>();
    StringBuilder members = new StringBuilder();
    for (String node : NODES) {
      ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      ServerSocket http = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      free.addAll(List.of(port, http));
      HTTP_PORTS.add(http.getLocalPort());
      members.append(
          "{ id = %s, host = \"127.0.0.1\", port = %d, http-port = %d }\n"
              .formatted(node, port.getLocalPort(), http.getLocalPort()));
    }
    for (ServerSocket socket : free) {
      socket.close();
    }
    Files.writeString(
        CONFIGURATION,
        """
        pekko-raft {
          node { cluster = stored, members = [ %s ] }
          retained-log-bytes = 4 KiB
          persistence.journal.segment-size = 16 KiB
        }
        """
            .formatted(members));
  }

  // --- the server

  private static void runNodes() throws Exception {
    List<Process> processes = new ArrayList<>();
    for (String node : NODES) {
      ProcessBuilder process =
          new ProcessBuilder(
              "java",
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              "io.pekkoraft.bootstrap.Main",
              "--config",
              CONFIGURATION.toString());
      process.environment().put("PEKKO_RAFT_NODE_ID", node);
      process.environment().put("PEKKO_RAFT_DATA_DIR", node);
      processes.add(process.inheritIO().start());
    }
    for (int i = 0; i < 100; i++) {
      put("key " + i, "value " + i + " " + "of some length ".repeat(i % 5));
    }
    for (String key : List.of("a/b", "50%", "x+y", "Größe", "日本", "🙂", "line\nbreak")) {
      put(key, "of " + key);
    }
    request("key 7", "DELETE", "");
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  private static void put(String key, String value) throws Exception {
    request(key, "PUT", value);
  }

  private static void request(String key, String method, String body) throws Exception {
    String path = "/kv/" + URLEncoder.encode(key, UTF_8).replace("+", "%20");
    for (int attempt = 0; attempt < 600; attempt++) {
      URI uri = URI.create("http://127.0.0.1:" + HTTP_PORTS.get(attempt % NODES.size()) + path);
      HttpRequest request =
          HttpRequest.newBuilder(uri).method(method, BodyPublishers.ofString(body)).build();
      try {
        if (CLIENT.send(request, BodyHandlers.discarding()).statusCode() == 204) {
          return;
        }
      } catch (IOException notYet) {
        // It is starting.
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    throw new IllegalStateException("no answer");
  }

  // --- an application

  private static void runApplication() throws Exception {
    AtomicLong token = new AtomicLong();
    ServerState served = new ServerState();
    KeyValueStore keys = served.store();
    KeyValueStore articles = new KeyValueStore();
    List<RaftGroup> stock = new ArrayList<>();
    List<ActorSystem<Void>> systems = new ArrayList<>();
    for (String node : NODES) {
      ActorSystem<Void> system =
          ActorSystem.create(Behaviors.empty(), "pekko-raft", embedded(node));
      systems.add(system);
      boolean last = systems.size() == NODES.size();
      PekkoRaft.get(system).start("kv", last ? served : new ServerState());
      stock.add(PekkoRaft.get(system).start("stock", last ? articles : new KeyValueStore()));
      RaftSingleton.get(system)
          .init(
              RaftSingletonActor.<String>of(
                      given -> {
                        token.set(given.value());
                        return Behaviors.ignore();
                      },
                      "invoice-numbers")
                  .withStopMessage("stop"));
    }
    for (int i = 0; i < 40; i++) {
      propose(
          stock.get(i % 3),
          new KeyValueCommand.Put("article " + i, ("pieces " + i).repeat(9).getBytes(UTF_8)));
    }
    boolean held = false;
    while (!held) {
      try {
        held =
            LeaseProvider.get(systems.get(0))
                .getLease("warehouse", "pekko-raft.lease", "a")
                .acquire()
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
      } catch (ExecutionException notYet) {
        // The group is being formed.
      }
    }
    CompletableFuture<Void> written = new CompletableFuture<>();
    List<String> notes = IntStream.rangeClosed(1, 10).mapToObj(i -> "note " + i + "; ").toList();
    ((ExtendedActorSystem) Adapter.toClassic(systems.get(0)))
        .systemActorOf(Props.create(Notes.class, () -> new Notes(written)), "notes")
        .tell(notes, ActorRef.noSender());
    written.get(20, TimeUnit.SECONDS);
    while (token.get() == 0
        || keys.view().entries().size() < 106
        || articles.view().entries().size() < 40) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    Files.writeString(Path.of("token"), Long.toString(token.get()));
    write("kv", keys);
    write("stock", articles);
  }

  /** A line for each key: form-encoded, a tab, its value in Base64. */
  private static void write(String group, KeyValueStore store) throws IOException {
    List<String> lines = new ArrayList<>();
    store
        .view()
        .entries()
        .forEach(
            (key, value) ->
                lines.add(
                    URLEncoder.encode(key, UTF_8)
                        + "\t"
                        + Base64.getEncoder().encodeToString(value)));
    Files.write(Path.of(group), lines);
  }

  private static Config embedded(String node) {
    Config file = ConfigFactory.parseFile(CONFIGURATION.toFile());
    int port =
        file.getConfigList("pekko-raft.node.members").get(NODES.indexOf(node)).getInt("port");
    return ConfigFactory.parseString(
            """
            include classpath("pekko-raft-application.conf")
            pekko.loglevel = ERROR
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
            pekko-raft.node { id = %s, data-dir = %s }
            """
                .formatted(port, node, node))
        .withFallback(file)
        .withFallback(ConfigFactory.load());
  }

  private static void propose(RaftGroup group, KeyValueCommand command) throws Exception {
    Outcome outcome;
    do {
      outcome = group.propose(command.toBytes(), Duration.ofSeconds(5)).toCompletableFuture().get();
      TimeUnit.MILLISECONDS.sleep(5);
    } while (!(outcome instanceof Outcome.Committed));
  }

  /** Ten notes, and a snapshot of the first five. */
  private static final class Notes extends AbstractPersistentActor {
    private final CompletableFuture<Void> written;
    private final StringBuilder notes = new StringBuilder();

    Notes(CompletableFuture<Void> written) {
      this.written = written;
    }

    @Override
    public String persistenceId() {
      return "notes";
    }

    @Override
    public String journalPluginId() {
      return "pekko-raft.persistence.journal";
    }

    @Override
    public String snapshotPluginId() {
      return "pekko-raft.persistence.snapshot-store";
    }

    private void write(List<String> all) {
      persistAll(
          all,
          note -> {
            notes.append(note);
            if (lastSequenceNr() == 5) {
              saveSnapshot(notes.toString());
            } else if (lastSequenceNr() == all.size()) {
              deleteMessages(3);
            }
          });
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(List.class, this::write)
          .match(DeleteMessagesSuccess.class, done -> written.complete(null))
          .build();
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().match(SnapshotOffer.class, offer -> {}).build();
    }
  }
}
