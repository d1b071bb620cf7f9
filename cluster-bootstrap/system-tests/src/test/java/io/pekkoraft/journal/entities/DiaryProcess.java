package io.pekkoraft.journal.entities;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.RaftJournal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A node of {@link ReplacedJournalIT}. It answers each line of its input with one report. */
final class DiaryProcess {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private DiaryProcess() {}

  /** The only argument is the configuration. */
  public static void main(String[] arguments) {
    try {
      run(
          ActorSystem.create(
              Behaviors.empty(),
              "diaries",
              ConfigFactory.load(ConfigFactory.parseString(arguments[0]))));
    } catch (IOException | RuntimeException failure) {
      Report.say("failed", failure);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void run(ActorSystem<?> system) throws IOException {
    RaftJournal journal = RaftJournal.get(system);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Object answer =
          switch (line) {
            case "ready" -> journal.whenReady(LIMIT).toCompletableFuture().join();
            case "health" -> PekkoRaft.get(system).health().toCompletableFuture().join().reason();
            default -> append(new Diary(system, "1"), line);
          };
      Report.say("answer", answer);
    }
  }

  private static Object append(Diary diary, String event) {
    return CompletableFuture.anyOf(diary.append(event), diary.stopped().thenApply(it -> "stopped"))
        .join();
  }
}
