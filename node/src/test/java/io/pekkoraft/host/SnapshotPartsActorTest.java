package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.role.snapshot.NoRoomException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests receiving snapshot parts on a real disk. */
class SnapshotPartsActorTest {
  private static final int PART = 100;
  private static final byte[] CONTENT = content();

  @TempDir Path directory;
  private SnapshotFiles files;
  private TestInbox<NodeCommand> node;
  private BehaviorTestKit<SnapshotPartsActor.Command> parts;
  private long now;

  private static byte[] content() {
    byte[] content = new byte[250];
    for (int i = 0; i < content.length; i++) {
      content[i] = (byte) i;
    }
    return content;
  }

  @BeforeEach
  void open() throws IOException {
    files = SnapshotFiles.open(DirectoryStorage.open(directory));
    node = TestInbox.create();
    parts = start(0);
  }

  private BehaviorTestKit<SnapshotPartsActor.Command> start(long bytesPerSecond) {
    SnapshotBudget budget = new SnapshotBudget(bytesPerSecond, 0, now);
    return BehaviorTestKit.create(
        SnapshotPartsActor.create(
            files,
            new ResultWriter(files.results(), 0, ""),
            node.getRef(),
            budget,
            () -> now,
            null));
  }

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  /**
   * Returns the descriptor of another member's snapshot. The receiver ignores the file name in it.
   */
  private static SnapshotDescriptor snapshot(long index) throws GeneralSecurityException {
    Configuration members =
        new Configuration(List.of(new Member(NodeId.of("a"), 7, "pekko://test")));
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(CONTENT);
    return new SnapshotDescriptor(
        new LogPosition(1, index),
        index,
        members,
        "theirs",
        CONTENT.length,
        HexFormat.of().formatHex(hash));
  }

  /** Stores the part at an offset, and returns the actor's reply. */
  private NodeCommand.SnapshotPartStored store(SnapshotDescriptor snapshot, long offset) {
    int from = (int) offset;
    byte[] part = Arrays.copyOfRange(CONTENT, from, Math.min(from + PART, CONTENT.length));
    parts.run(new SnapshotPartsActor.Store(snapshot, offset, new Bytes(part)));
    return (NodeCommand.SnapshotPartStored) node.receiveMessage();
  }

  /**
   * Snapshots at two different indexes may hold the same state. The later snapshot still needs its
   * own file, because the earlier file is deleted once the later snapshot is installed.
   */
  @Test
  void a_later_snapshot_with_equal_content_gets_its_own_file()
      throws IOException, GeneralSecurityException {
    assertThat(store(snapshot(5), 0).nextOffset()).isEqualTo(PART);
    SnapshotDescriptor later = snapshot(9);
    NodeCommand.SnapshotPartStored stored = store(later, 0);
    while (!stored.complete()) {
      stored = store(later, stored.nextOffset());
    }
    SnapshotDescriptor received = stored.snapshot();
    assertThat(received.index()).isEqualTo(9);

    parts.run(new SnapshotPartsActor.DeleteBefore(9, 0));
    SnapshotFile file =
        new SnapshotFile(received.file(), received.length(), received.contentHash());
    try (InputStream in = files.openVerified(file)) {
      assertThat(in.readAllBytes()).isEqualTo(CONTENT);
    }
  }

  @Test
  void the_first_part_is_refused_if_the_whole_snapshot_would_not_fit_on_the_disk()
      throws GeneralSecurityException {
    SnapshotDescriptor small = snapshot(5);
    SnapshotDescriptor huge =
        new SnapshotDescriptor(
            small.position(), 5, small.configuration(), "theirs", 1L << 62, small.contentHash());
    parts.run(new SnapshotPartsActor.Store(huge, 0, new Bytes(new byte[PART])));
    assertThat(((NodeCommand.StorageFailed) node.receiveMessage()).cause())
        .isInstanceOf(NoRoomException.class)
        .hasMessageContainingAll(
            directory.toString(), (1L << 62) + " more are needed", "Free some");
    parts.run(new SnapshotPartsActor.Store(huge, PART, new Bytes(new byte[PART])));
    assertThat(node.hasMessages()).as("whether the actor has answered during its pause").isFalse();

    parts.run((SnapshotPartsActor.Command) ((Effect.Scheduled<?>) parts.getEffect()).message());
    assertThat(node.getAllReceived())
        .hasSize(2)
        .containsOnly(new NodeCommand.SnapshotPartStored(huge, 0, false));
    assertThat(store(small, 0).nextOffset()).isEqualTo(PART);
  }

  /** A resumed transfer sends the first part again. The reply gives the offset to continue from. */
  @Test
  void a_duplicate_part_is_stored_once() throws GeneralSecurityException {
    SnapshotDescriptor snapshot = snapshot(5);
    store(snapshot, 0);
    store(snapshot, PART);
    assertThat(store(snapshot, 0).nextOffset()).isEqualTo(2 * PART);
    assertThat(store(snapshot, 2 * PART).complete()).isTrue();
  }

  @Test
  void a_snapshot_made_of_files_is_received_again_if_one_of_them_is_missing(@TempDir Path other)
      throws Exception {
    try (SnapshotFiles source = SnapshotFiles.open(DirectoryStorage.open(other))) {
      SnapshotFile list =
          source.createList(
              5,
              new byte[0],
              List.of(StateFile.of("table", CONTENT)),
              OutputStream.nullOutputStream());
      SnapshotDescriptor snapshot =
          new SnapshotDescriptor(
              new LogPosition(1, 5),
              5,
              snapshot(5).configuration(),
              list.name(),
              list.length(),
              list.contentHash());
      var all =
          new SnapshotPartsActor.Store(
              snapshot, 0, new Bytes(source.readPart(list.name(), 0, 1000)));
      parts.run(all);
      Path table = directory.resolve("file-" + snapshot(5).contentHash());
      Files.delete(table);

      parts.run(all);

      assertThat(table).hasBinaryContent(CONTENT);
    }
  }
}
