package io.pekkoraft.journal.entities;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.RaftJournal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A node of {@link LostDisksIT}. It answers each line of its input with one report. */
final class LostDisksProcess {
  private static final Duration LIMIT = Duration.ofSeconds(8);

  static final int FILLED_BYTES = 2_000_000;

  private LostDisksProcess() {}

  /** The only argument is the configuration. */
  public static void main(String[] arguments) {
    try {
      Config config = ConfigFactory.load(ConfigFactory.parseString(arguments[0]));
      ActorSystem<?> system = ActorSystem.create(Behaviors.empty(), "diaries", config);
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        Report.say(
            "answer",
            answer(system, line)
                .toCompletableFuture()
                .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(failure -> "no answer")
                .join());
      }
    } catch (IOException | RuntimeException failure) {
      Report.say("failed", failure);
    }
    Runtime.getRuntime().halt(0);
  }

  private static CompletionStage<String> answer(ActorSystem<?> system, String line) {
    return switch (line) {
      case "health" ->
          PekkoRaft.get(system).health().thenApply(it -> it.ready() ? "ready" : it.reason());
      case "replicas" ->
          RaftJournal.get(system)
              .placement(LIMIT)
              .thenApply(it ->
                  it.isSettled()
                      ? it.nodes().size() + " nodes, " + it.replicas().get("journal")
                      : "moving");
      case "voters" -> {
        CompletionStage<Integer> fewest = CompletableFuture.completedFuture(Integer.MAX_VALUE);
        for (RaftMember member : RaftJournal.get(system).members()) {
          fewest =
              fewest.thenCombine(
                  member.status(),
                  (others, own) ->
                      Math.min(
                          others, own.leader() == null ? 0 : own.configuration().voterCount()));
        }
        yield fewest.thenApply(String::valueOf);
      }
      case "fill" -> fill(system);
      default -> new Diary(system, "diary").append(line);
    };
  }

  /** Writes events that cannot be compressed. */
  private static CompletionStage<String> fill(ActorSystem<?> system) {
    Diary diary = new Diary(system, "large");
    CompletionStage<String> all = diary.read();
    for (int i = 0; i < 20; i++) {
      byte[] bytes = new byte[FILLED_BYTES / 20];
      new Random(i).nextBytes(bytes);
      all = all.thenCompose(before -> diary.append(Base64.getEncoder().encodeToString(bytes)));
    }
    return all.thenApply(text -> "filled");
  }
}
