package io.pekkoraft.journal.entities;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.RaftJournal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A storage node of {@link PlacementIT}. It answers each line of its input with one report. */
final class PlacedProcess {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private PlacedProcess() {}

  /** The only argument is the configuration. */
  public static void main(String[] arguments) {
    try {
      run(ConfigFactory.load(ConfigFactory.parseString(arguments[0])));
    } catch (IOException | RuntimeException failure) {
      Report.say("failed", failure);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void run(Config config) throws IOException {
    ActorSystem<?> system = ActorSystem.create(Behaviors.empty(), "diaries", config);
    RaftJournal journal = RaftJournal.get(system);
    journal.whenReady(LIMIT).toCompletableFuture().join();
    SteadyDiaries load =
        new SteadyDiaries(system, config.getString("pekko-raft.node.id"), Duration.ofMillis(100));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      switch (line) {
        case "commit" ->
            journal.members().forEach(it -> it.snapshot(LIMIT).toCompletableFuture().join());
        case "retire" ->
            journal
                .retire(config.getString("pekko-raft.node.id"), LIMIT)
                .toCompletableFuture()
                .join();
        case "end" -> load.endWrites();
        default -> {} // Any other line only requests the report.
      }
      if (!load.problems().isEmpty()) {
        throw new IllegalStateException(load.problems().toString());
      }
      Report.say(
          "state",
          load.confirmed(),
          load.delivered(),
          load.isWriting(),
          journal.placement(LIMIT).toCompletableFuture().join().isSettled());
    }
  }
}
