package io.pekkoraft.product;

import io.pekkoraft.cluster.backup.BackupDriver;
import io.pekkoraft.cluster.backup.BackupDriver.Tolerance;
import io.pekkoraft.cluster.backup.BackupProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Writes a backup set (one backup of each group) as {@code raft backup DIRECTORY} does, sometimes
 * during faults.
 */
final class ManualBackupSet {

  private ManualBackupSet() {}

  /** Returns the backup directory, or empty if a fault interrupted the backup. */
  static Optional<Path> fetch(Run run) throws IOException {
    Path directory = Files.createDirectory(run.files.newPath());
    AppProcess driver = run.any(run.deployment.users()).process();
    String contact = run.any(run.deployment.full()).machine.address().toString();
    var order = new BackupDriver.Order(directory, true, Tolerance.NONE, Integer.MAX_VALUE);
    boolean injectsFaults = run.chance(0.3);
    CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();
    run.story.tell(driver.node + " fetches a backup set");
    // Add the latency of an operator's machine, so that writes happen between the backup's steps.
    run.world
        .network()
        .delay(
            flight ->
                !end.isDone()
                    && flight.from() == driver.node.machine
                    && flight.message().getClass().getName().contains("AdminMessage"),
            Duration.ofMillis(run.random.nextInt(60)));
    driver.after(
        injectsFaults ? run.random.nextInt(600) : 0,
        () ->
            driver.then(
                BackupDriver.write(driver.system, contact, order, new BackupProgress())
                    .handle((written, failure) -> Optional.ofNullable(failure)),
                end::complete));
    if (injectsFaults) {
      RandomFaults.inject(run);
      run.service.await();
    }
    if (!run.await(120_000, () -> end.isDone() || !driver.isAlive())) {
      run.fail(Invariant.DEADLINES, "the backup by " + driver.node + " has not ended");
    }
    end.complete(Optional.of(new IOException("the process that ran the backup has died")));
    if (end.join().isEmpty()) {
      return Optional.of(directory);
    }
    String why = "there is no backup set: " + end.join().orElseThrow();
    run.story.tell(why);
    run.require(injectsFaults, Invariant.SERVICE_RETURNS, () -> why);
    return Optional.empty();
  }
}
