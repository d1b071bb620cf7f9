package io.pekkoraft.journal.store;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RocksStoreKillTest {
  private static final int KILLS = Integer.getInteger("raft.store.kills", 12);

  @Test
  void after_a_kill_the_store_opens_at_the_confirmed_commit_or_the_one_in_progress(
      @TempDir Path directory, @TempDir Path unpacked) throws Exception {
    WritingProcess process = new WritingProcess(directory, unpacked);
    for (int kill = 0; kill < KILLS; kill++) {
      process.runAndKill(() -> {});
      process.checkStore();
    }
  }
}
