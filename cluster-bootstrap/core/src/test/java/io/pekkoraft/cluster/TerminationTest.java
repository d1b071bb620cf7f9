package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StoreDirectories;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.io.TcpOutgoingConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.jdk.javaapi.CollectionConverters;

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
  @Tag("pekko-internals")
  void a_member_serves_the_actors_of_the_application_until_they_have_stopped() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<Void> system = systems.start("a", "");
      RaftMember member = PekkoRaft.get(system).start("counter", new Counter());
      Systems.count(member, "first");
      CompletableFuture<Outcome> last = new CompletableFuture<>();
      Behavior<Void> writesAtItsEnd =
          Behaviors.receive(Void.class)
              .onSignal(
                  PostStop.class,
                  stop -> {
                    member.propose(new byte[1], Duration.ofMinutes(1)).thenAccept(last::complete);
                    return Behaviors.same();
                  })
              .build();
      ((ExtendedActorSystem) system.classicSystem())
          .provider()
          .guardian()
          .underlying()
          .attachChild(Adapter.props(() -> writesAtItsEnd), "writer", false);
      systems.shutDown("a");
      assertThat(last.join()).isInstanceOf(Outcome.Committed.class);
      assertThat(member.whyNotStarted()).isEqualTo("this member was stopped");
    }
  }

  @Test
  @Tag("slow")
  @Tag("pekko-internals")
  void a_connection_of_artery_that_does_not_close_does_not_hold_up_the_termination()
      throws Exception {
    try (Systems systems = new Systems(temp, "a", "b")) {
      ActorSystem<Void> system = systems.start("a", "");
      RaftMember member = PekkoRaft.get(system).start("counter", new Counter());
      PekkoRaft.get(systems.start("b", "")).start("counter", new Counter());
      Systems.count(member, "first");
      List<ActorRefWithCell> connections =
          descendants(((ExtendedActorSystem) system.classicSystem()).systemGuardian())
              .filter(
                  actor -> actor.underlying().props().actorClass() == TcpOutgoingConnection.class)
              .toList();
      assertThat(connections).isNotEmpty();
      connections.forEach(ActorRefWithCell::suspend); // they no longer confirm that they close

      system.terminate();

      Systems.await("the actor system terminates", () -> system.whenTerminated().isCompleted());
      Systems.await("its port is free", () -> isFree(systems.port("a")));
    }
  }

  private static Stream<ActorRefWithCell> descendants(ActorRef actor) {
    return actor instanceof ActorRefWithCell parent
        ? Stream.concat(
            Stream.of(parent),
            CollectionConverters.asJava(parent.children().toList()).stream()
                .flatMap(TerminationTest::descendants))
        : Stream.empty();
  }

  private static boolean isFree(int port) {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      return true;
    } catch (IOException inUse) {
      return false;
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
