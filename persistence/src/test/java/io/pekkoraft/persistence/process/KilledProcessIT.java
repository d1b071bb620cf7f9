package io.pekkoraft.persistence.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.Figures;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills a process under load with SIGKILL. Use {@code -Draft.kills=200} for a longer
 * run.
 */
@Tag("slow")
class KilledProcessIT {
  private static final int KILLS = Integer.getInteger("raft.kills", 5);

  @TempDir Path directory;
  private final Random random = new Random(5);

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void confirmed_events_survive_killing_the_process() throws Exception {
    ObservedProcess process = new ObservedProcess(directory);
    try {
      for (int kill = 0; kill < KILLS; kill++) {
        process.start();
        process.listen(1 + random.nextInt(3000));
        process.kill();
      }
      process.start();
    } finally {
      process.kill();
    }
    Figures.write(
        "Killed processes",
        Figures.line("kills", KILLS),
        Figures.line("events confirmed and found", process.events()));
    assertThat(process.failures()).isZero();
  }
}
