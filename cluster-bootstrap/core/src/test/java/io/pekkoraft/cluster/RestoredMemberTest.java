package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a member on a copy of its data directory. */
@Tag("slow")
public class RestoredMemberTest {
  /**
   * The long election timeout prevents a change of leader. The test needs that, because only the
   * leader that received the member's acknowledgements can detect that the copy lacks entries.
   */
  private static final String ONE_LEADER =
      "pekko-raft { election-timeout = 3s, node.readmission = by-operator }";

  @TempDir Path temp;

  @Test
  void a_member_on_an_old_copy_is_refused_permanently_and_no_acknowledged_write_is_lost()
      throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a", new CompletableFuture<>());
      RaftMember b = start(systems, "b", new CompletableFuture<>());
      RaftMember c = start(systems, "c", new CompletableFuture<>());
      Systems.count(a, "before");
      Systems.await(
          "one member leads", () -> Stream.of(a, b, c).anyMatch(m -> m.leadership() != null));
      String follower = b.leadership() == null ? "b" : "c";
      systems.shutDown(follower);
      Path backup = temp.resolve("backup");
      copy(systems.data(follower), backup);

      RaftMember again = start(systems, follower, new CompletableFuture<>());
      long count = 0;
      for (int i = 0; i < 20; i++) {
        count = Systems.count(a, "after " + i);
      }
      long index = a.status().toCompletableFuture().join().commitIndex();
      Systems.await(
          "the follower acknowledges all entries",
          () -> again.status().toCompletableFuture().join().commitIndex() >= index);
      systems.kill(follower);
      Files.move(systems.data(follower), temp.resolve("newest"));
      Files.move(backup, systems.data(follower));

      for (String start : List.of("first", "second")) {
        CompletableFuture<OperatorException> told = new CompletableFuture<>();
        RaftMember restored = start(systems, follower, told);
        OperatorException refusal = told.orTimeout(60, TimeUnit.SECONDS).join();
        assertThat(refusal)
            .as(start)
            .hasMessageContaining("NEEDS_READMISSION")
            .hasMessageContaining("Put back its newest data directory");
        assertThat(refusal.exitCode()).as(start).isEqualTo(OperatorException.REFUSED);
        assertThat(restored.status().toCompletableFuture().join().role()).isEqualTo(Role.FAILED);
        systems.kill(follower);
      }
      assertThat(Systems.count(a, "at last")).isEqualTo(count + 1);
    }
  }

  @Test
  void a_copy_that_runs_beside_the_original_member_stops_permanently() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a", new CompletableFuture<>());
      RaftMember b = start(systems, "b", new CompletableFuture<>());
      start(systems, "c", new CompletableFuture<>());
      Systems.count(a, "before");
      Systems.await("b has a leader", () -> status(b).leader() != null);
      copy(systems.data("b"), systems.data("copy"));

      int port = FreePorts.take();
      String elsewhere =
          "pekko-raft.node { id = b, members = "
              + systems.listed().replace("port = " + systems.port("b"), "port = " + port)
              + " }";
      CompletableFuture<OperatorException> told = new CompletableFuture<>();
      PekkoRaft.get(systems.start("copy", port, elsewhere))
          .start(RaftGroupSetup.of("counter", new Counter()).onFailure(told::complete));

      OperatorException refusal = told.orTimeout(60, TimeUnit.SECONDS).join();

      assertThat(refusal).hasMessageContaining("this one has stopped for good");
      assertThat(refusal.exitCode()).isEqualTo(OperatorException.REFUSED);
      assertThat(Systems.count(b, "after")).isEqualTo(2);
      assertThat(status(b).role()).isNotEqualTo(Role.FAILED);
    }
  }

  private static RaftStatus status(RaftMember member) {
    return member.status().toCompletableFuture().join();
  }

  private static RaftMember start(
      Systems systems, String id, CompletableFuture<OperatorException> told) {
    return PekkoRaft.get(systems.start(id, ONE_LEADER))
        .start(RaftGroupSetup.of("counter", new Counter()).onFailure(told::complete));
  }

  public static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(from)) {
      files = all.toList();
    }
    for (Path file : files) {
      Files.copy(file, to.resolve(from.relativize(file).toString()));
    }
  }
}
