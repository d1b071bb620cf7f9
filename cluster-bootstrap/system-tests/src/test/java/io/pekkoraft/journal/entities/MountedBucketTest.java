package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up onto an {@code rclone mount} of a local directory. Like a bucket in an object store, the
 * mount has no hard links, and its files cannot be changed once they are written. Needs rclone and
 * FUSE.
 */
@Tag("extended")
@Tag("machine")
class MountedBucketTest {
  @TempDir Path data;
  @TempDir Path bucket;
  @TempDir Path mount;

  private static String raft(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertThat(Tools.raft(out, arguments)).as("%s", out).isZero();
    return out.toString(UTF_8);
  }

  @Test
  void backup_sets_and_single_backup_files_are_written_as_full_copies() throws Exception {
    try (RunningProgram rclone = Program.of("rclone", "--config=", "mount", bucket, mount).start();
        Systems systems = new Systems(data, "a")) {
      try {
        Waiting.until(
            "the mount", () -> Files.getFileStore(mount).type().startsWith("fuse"), rclone::output);
        backUp(ready(systems.start("a", PATIENT)));
      } finally {
        Program.of("fusermount", "-uz", mount).run();
      }
    }
  }

  private void backUp(ActorSystem<?> system) throws Exception {
    await(new Note(system, "1").append("kept"));
    for (int run = 0; run < 2; run++) {
      assertThat(raft("backup", mount.toString(), "--keep=1", "--member=" + system.address()))
          .contains("is complete", "no hard links");
    }
    assertThat(bucket.toFile().list()).hasSize(1);
    assertThat(raft("backup", "--verify", bucket.toString())).contains("is intact");

    Path single = mount.resolve("single.backup");
    await(RaftJournal.get(system).members().get(0).incrementalBackup(single, Waiting.PATIENCE));
    assertThat(raft("backup", "--verify", single.toString())).contains("is intact");
  }
}
