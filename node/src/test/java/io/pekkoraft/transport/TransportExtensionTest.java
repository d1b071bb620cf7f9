package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the transport and its settings with real actor systems on loopback. */
@Tag("pekko-internals")
@Tag("slow")
class TransportExtensionTest {

  @TempDir Path temp;
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  private ActorSystem<Void> start(int port, String more) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.parseString(
                    """
                    pekko.loglevel = OFF
                    pekko.actor.provider = remote
                    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                    pekko.remote.artery.advanced.compression.actor-refs.max = off
                    """
                        .formatted(port))
                .withFallback(ConfigFactory.parseString(more))
                .withFallback(ConfigFactory.load()));
    systems.add(system);
    return system;
  }

  @AfterEach
  void stop() {
    List.copyOf(systems).forEach(this::stop);
  }

  private void stop(ActorSystem<Void> system) {
    systems.remove(system);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  private static String address(ActorSystem<?> system) {
    return ((ExtendedActorSystem) Adapter.toClassic(system))
        .provider()
        .getDefaultAddress()
        .toString();
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  private static ListenAddress listening(ActorSystem<?> system, @Nullable Storage directory) {
    return Objects.requireNonNull(TransportExtension.ID.apply(system).open(directory)).own();
  }

  /** Sends messages to a nonexistent actor until a direct connection is open. */
  private static void connect(ActorSystem<?> from, String to) {
    ListenAddress any = new ListenAddress("127.0.0.1", 1, Secret.random(new Random(1)));
    Transport.Recipient nobody = Transport.of(from).recipient(to, "nobody");
    await(() -> {
      nobody.tell(new ListenAddressStatement(address(from), any, false));
      return Transport.of(from).isConnected(to);
    });
  }

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the expected state of the transport").until(condition);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void a_restarted_process_reuses_its_listen_address_and_connects_without_artery()
      throws IOException {
    ActorSystem<Void> b = start(0, "");
    Transport.open(b, null);
    String atB = address(b);
    Path file = temp.resolve("PLACES");
    String atA;
    ListenAddress before;
    try (Storage directory = DirectoryStorage.open(temp)) {
      ActorSystem<Void> a = start(0, "");
      atA = address(a);
      before = listening(a, directory);
      connect(a, atB);
      await(() -> Files.exists(file) && text(file).contains(atB));
      stop(a);
    }
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");

    try (Storage directory = DirectoryStorage.open(temp)) {
      ActorSystem<Void> again = start(port(atA), "pekko.remote.artery.advanced.test-mode = on");
      cutArtery(again, b);
      assertThat(listening(again, directory)).isEqualTo(before);
      connect(again, atB);
    }
  }

  @SuppressWarnings("deprecation") // Artery's test mode uses the commands of classic remoting
  private static void cutArtery(ActorSystem<?> at, ActorSystem<?> other) {
    try {
      var bothDirections =
          (ThrottlerTransportAdapter.Direction)
              Class.forName(ThrottlerTransportAdapter.Direction.class.getName() + "$Both$")
                  .getField("MODULE$")
                  .get(null);
      var unused =
          ((RARP) RARP.apply(Adapter.toClassic(at)))
              .provider()
              .transport()
              .managementCommand(
                  new ThrottlerTransportAdapter.SetThrottle(
                      ((ExtendedActorSystem) Adapter.toClassic(other))
                          .provider()
                          .getDefaultAddress(),
                      bothDirections,
                      ThrottlerTransportAdapter.Blackhole$.MODULE$));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("another version of Pekko?", e);
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException beingReplaced) {
      return "";
    }
  }

  @Test
  void a_bind_failure_names_the_port_or_host_setting() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ActorSystem<Void> inUse = start(0, "pekko-raft.lane.port = " + taken.getLocalPort());
      assertThatThrownBy(() -> Transport.open(inUse, null))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining(":" + taken.getLocalPort())
          .hasMessageEndingWith("correct pekko-raft.lane.port");
    }
    // This address is reserved for documentation, so no machine has it.
    ActorSystem<Void> elsewhere = start(0, "pekko-raft.lane.bind-host = \"192.0.2.1\"");
    assertThatThrownBy(() -> Transport.open(elsewhere, null))
        .hasMessageEndingWith("correct pekko-raft.lane.bind-host");
  }

  @Test
  void the_transport_opens_at_a_second_attempt_when_its_port_has_become_free() throws IOException {
    ActorSystem<Void> system;
    int port;
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = taken.getLocalPort();
      system = start(0, "pekko-raft.lane.port = " + port);
      assertThatThrownBy(() -> Transport.open(system, null))
          .hasMessageEndingWith("correct pekko-raft.lane.port");
    }
    assertThat(listening(system, null).port()).isEqualTo(port);
  }

  @Test
  void the_description_of_a_peers_connection_says_why_only_artery_reaches_that_peer()
      throws IOException {
    String unreachable =
        "pekko-raft { lane { port = %d, bind-port = %d }, election-timeout = 100 ms }";
    ActorSystem<Void> a = start(0, unreachable.formatted(freePort(), freePort()));
    ActorSystem<Void> b = start(0, unreachable.formatted(freePort(), freePort()));
    Transport.open(b, null);
    ListenAddress any = new ListenAddress("127.0.0.1", 1, Secret.random(new Random(1)));
    Transport.Recipient nobody = Transport.of(a).recipient(address(b), "nobody");
    await(() -> {
      nobody.tell(new ListenAddressStatement(address(a), any, false));
      return Transport.of(a).describe(address(b)).contains("refused");
    });
    assertThat(Transport.of(a).describe(address(b))).startsWith("Artery: at 127.0.0.1:");
    assertThat(Transport.of(a).isConnected(address(b))).isFalse();
  }

  @Test
  void the_description_of_a_peers_connection_reports_a_disabled_tcp_transport_at_either_end() {
    ActorSystem<Void> a = start(0, "pekko-raft.election-timeout = 100 ms");
    ActorSystem<Void> b = start(0, "pekko-raft.lane.enabled = off");
    Transport.open(b, null);
    ListenAddress any = new ListenAddress("127.0.0.1", 1, Secret.random(new Random(1)));
    Transport.Recipient nobody = Transport.of(a).recipient(address(b), "nobody");
    await(() -> {
      nobody.tell(new ListenAddressStatement(address(a), any, false));
      return Transport.of(a).describe(address(b)).contains("lane.enabled is off there");
    });
    assertThat(Transport.of(b).describe(address(a)))
        .isEqualTo("Artery: pekko-raft.lane.enabled is off");
  }
}
