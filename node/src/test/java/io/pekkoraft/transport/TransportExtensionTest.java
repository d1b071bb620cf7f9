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

/** Processes that listen for each other on this machine, as they are configured. */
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

  /** Speaks until there is a connection; nobody needs to hear it. */
  private static void connect(ActorSystem<?> from, String to) {
    ListenAddress any = new ListenAddress("127.0.0.1", 1, Secret.random(new Random(1)));
    Transport.Recipient nobody = Transport.of(from).recipient(to, "nobody");
    await(
        () -> {
          nobody.tell(new ListenAddressStatement(address(from), any, false));
          return Transport.of(from).isConnected(to);
        });
  }

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the transport has got there").until(condition);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void who_starts_again_listens_where_it_did_and_needs_no_artery_to_reach_the_others()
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

  @SuppressWarnings("deprecation") // what Artery's test mode is told in belongs to the old remoting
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
  void a_port_in_use_and_a_host_of_another_machine_are_named_with_their_keys() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ActorSystem<Void> inUse = start(0, "pekko-raft.lane.port = " + taken.getLocalPort());
      assertThatThrownBy(() -> Transport.open(inUse, null))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining(":" + taken.getLocalPort())
          .hasMessageEndingWith("correct pekko-raft.lane.port");
    }
    // An address for documentation, which no machine has.
    ActorSystem<Void> elsewhere = start(0, "pekko-raft.lane.bind-host = \"192.0.2.1\"");
    assertThatThrownBy(() -> Transport.open(elsewhere, null))
        .hasMessageEndingWith("correct pekko-raft.lane.bind-host");
  }

  @Test
  void where_only_artery_reaches_a_process_that_is_said() throws IOException {
    String unreachable =
        "pekko-raft { lane { port = %d, bind-port = %d }, election-timeout = 100 ms }";
    ActorSystem<Void> a = start(0, unreachable.formatted(freePort(), freePort()));
    ActorSystem<Void> b = start(0, unreachable.formatted(freePort(), freePort()));
    Transport.open(b, null);
    ListenAddress any = new ListenAddress("127.0.0.1", 1, Secret.random(new Random(1)));
    Transport.Recipient nobody = Transport.of(a).recipient(address(b), "nobody");
    await(
        () -> {
          nobody.tell(new ListenAddressStatement(address(a), any, false));
          return Transport.of(a).describe(address(b)).contains("refused");
        });
    assertThat(Transport.of(a).describe(address(b))).startsWith("Artery: at 127.0.0.1:");
    assertThat(Transport.of(a).isConnected(address(b))).isFalse();
  }

  @Test
  void where_the_tcp_transport_is_off_the_others_say_so() {
    ActorSystem<Void> a = start(0, "pekko-raft.election-timeout = 100 ms");
    ActorSystem<Void> b = start(0, "pekko-raft.lane.enabled = off");
    Transport.open(b, null);
    ListenAddress any = new ListenAddress("127.0.0.1", 1, Secret.random(new Random(1)));
    Transport.Recipient nobody = Transport.of(a).recipient(address(b), "nobody");
    await(
        () -> {
          nobody.tell(new ListenAddressStatement(address(a), any, false));
          return Transport.of(a).describe(address(b)).contains("lane.enabled is off there");
        });
    assertThat(Transport.of(b).describe(address(a)))
        .isEqualTo("Artery: pekko-raft.lane.enabled is off");
  }
}
