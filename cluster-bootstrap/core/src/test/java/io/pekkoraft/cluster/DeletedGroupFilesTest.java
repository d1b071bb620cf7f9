package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.Ownership;
import io.pekkoraft.cluster.recovery.Survivor;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.tool.LogAction;
import io.pekkoraft.persistence.tool.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline tools ignore deleted groups in a real data directory. */
@Tag("slow")
class DeletedGroupFilesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path temp;

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static RaftMember startAndWrite(PekkoRaft raft, String group) {
    RaftMember member = raft.start(group, new Counter());
    Systems.await(
        group + " confirms a write",
        () -> await(member.propose(new byte[1], TIMEOUT)) instanceof Outcome.Committed);
    await(member.snapshot(TIMEOUT));
    return member;
  }

  @Test
  void the_tools_find_only_the_groups_that_are_left() throws IOException {
    Path data;
    long epoch;
    try (Systems systems = new Systems(temp, "a")) {
      data = systems.data("a");
      PekkoRaft raft = PekkoRaft.get(systems.start("a", ""));
      for (String group : List.of("gone", "again")) {
        await(startAndWrite(raft, group).stop(TIMEOUT));
        await(raft.delete(group, TIMEOUT));
        assertThat(data.resolve("group-" + group)).doesNotExist();
      }
      epoch = startAndWrite(raft, "again").epoch();

      RaftMember counter = startAndWrite(raft, "counter");
      Duration timeout = TIMEOUT;
      CompletionStage<Done> deleted =
          counter
              .stop(timeout)
              .thenApply(stopped -> raft.start("counter", new Counter())) // a stop keeps the data
              .thenCompose(again -> again.stop(timeout))
              .thenCompose(stopped -> raft.delete("counter", timeout)); // the local data is deleted
      await(deleted);
      assertThat(data.resolve("group-counter")).doesNotExist();
    }

    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    assertThat(LogTool.run(LogAction.VERIFY, data, out, out))
        .as(() -> output.toString(UTF_8))
        .isZero();
    LocalNode owner;
    try (Survivor survivor = Survivor.open(data, out)) {
      assertThat(survivor.parts())
          .singleElement()
          .satisfies(part -> {
            assertThat(part.group().incarnation()).isEqualTo(epoch);
            assertThat(part.whole()).isTrue();
          });
      owner = survivor.owner();
    }

    // A crash right after the group is marked as deleted leaves its whole log on disk.
    Ownership.Claim claim = new Ownership.Claim(owner.cluster(), owner.id(), false, false, false);
    try (DataDirectory directory =
        DataDirectory.open(new DirectoryStorageProvider(), data, claim, () -> 1)) {
      directory.markDeleted("again");
    }
    requireNoGroup(data, out);
    try (DataDirectory directory =
        DataDirectory.open(new DirectoryStorageProvider(), data, claim, () -> 2)) {
      directory.removeDeletedFiles("again");
    }
    requireNoGroup(data, out);
  }

  private static void requireNoGroup(Path data, PrintStream out) throws IOException {
    try (Survivor survivor = Survivor.open(data, out)) {
      assertThat(survivor.parts()).isEmpty();
    }
  }
}
