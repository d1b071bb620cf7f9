package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Member c restarts and needs a snapshot. A snapshot either holds the state as a stream, or is a
 * file list, which names the files of the state. The other members have file lists, because taking
 * a backup creates one.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FetchedFilesTest {
  private static final String GROUP = "counts";
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int COMMANDS = 100;

  private final Map<String, Integer> restoredFrom = new HashMap<>();
  private int captures;

  /** Counts the commands. Its store is lost when the process ends. */
  private final class Count implements StateMachine, FileBackedState {
    private int count;
    private int committed;
    private byte @Nullable [] place;

    @Override
    public byte[] apply(long index, byte[] command) {
      count++;
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = in.read();
      restoredFrom.put("stream", count);
    }

    @Override
    public CapturedFiles captureFiles() {
      captures++;
      List<StateFile> files = List.of(StateFile.of("count", new byte[] {(byte) count}));
      return () -> files;
    }

    @Override
    public void restoreFiles(List<StateFile> files) throws IOException {
      try (InputStream in = files.get(0).open()) {
        count = in.read();
      }
      restoredFrom.put("files", count);
    }

    @Override
    public void commit(byte[] newPlace) {
      committed = count;
      place = newPlace;
    }

    @Override
    public byte @Nullable [] rollback() {
      count = committed;
      return place;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "fetched-snapshots, epochs, file-lists, key-limit"})
  void a_member_fetches_the_files_even_if_its_settings_name_retired_features(String features) {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Count()))
            .config(
                """
                include classpath("pekko-raft-application.conf")
                pekko-raft.retained-log-bytes = 64 KiB
                """)
            .start()) {
      var ready = cluster.on("c", system -> member(cluster, "c").whenReady(LIMIT));
      cluster.await("c is ready", LIMIT, ready);
      cluster.crash("c");
      cluster.elapse(Duration.ofSeconds(5));
      for (int i = 0; i < COMMANDS; i++) {
        var write = cluster.on("a", system -> member(cluster, "a").propose(new byte[4000], LIMIT));
        var unused = cluster.await("a write", LIMIT, write);
      }
      for (String name : cluster.others("c")) {
        var backup = cluster.on(name, system -> member(cluster, name).backup(LIMIT));
        var unused = cluster.await("a backup", LIMIT, backup);
      }
      assertThat(captures).isEqualTo(2);
      cluster.configure("c", "pekko-raft.without-features = [%s]".formatted(features));
      cluster.start("c");
      cluster.await("c has a state", LIMIT, () -> !restoredFrom.isEmpty());
    }
    assertThat(restoredFrom).containsExactly(Map.entry("files", COMMANDS));
  }

  private static RaftMember member(ApplicationCluster cluster, String name) {
    return PekkoRaft.get(cluster.system(name)).group(GROUP).orElseThrow();
  }
}
