package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A member for {@link ChangedBuildIT}. It runs the build of the class {@code Till} that is on its
 * class path, and answers each line of its input with one line.
 */
public final class TillProcess {
  static final String ANSWER = "answer: ";
  static final String FAILED = "failed: ";

  /** Marks the classes that Jackson serializes. */
  public interface Cbor {}

  /** The part of {@code Till} that is the same in all builds. */
  public interface Payments {
    Command<Long> pay(String way, long amount);
  }

  private TillProcess() {}

  /** The only argument is the configuration. */
  public static void main(String[] arguments) throws Exception {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "shop", ConfigFactory.load(ConfigFactory.parseString(arguments[0])));
    Object till = Class.forName("Till").getConstructor().newInstance();
    PekkoRaft raft = PekkoRaft.get(system);
    ReplicatedRef<?> ref = raft.start((Replicated<?>) till);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      CompletionStage<?> answer =
          switch (words[0]) {
            case "pay" ->
                ref.askOnce(
                    line,
                    Duration.ofMinutes(10),
                    ((Payments) till).pay(words[1], Long.parseLong(words[2])));
            case "state" -> ref.state();
            case "health" -> raft.health().thenApply(TillProcess::describe);
            case "log" -> ref.member().status().thenApply(TillProcess::describe);
            case "reason" -> ref.member().status().thenApply(RaftStatus::reason);
            default -> throw new IllegalArgumentException(line);
          };
      String text =
          answer
              .handle((value, failure) -> failure == null ? value.toString() : FAILED + failure)
              .toCompletableFuture()
              .join();
      System.out.println(ANSWER + text.replace('\n', ' '));
    }
  }

  private static String describe(RaftHealth health) {
    return health.ready() ? "is ready" : "not ready: " + health.reason();
  }

  private static String describe(RaftStatus status) {
    boolean hasAll = status.leader() != null && status.commitIndex() == status.lastIndex();
    return hasAll ? "has all" : status.toString();
  }
}
