package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.failover.Report;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.LoggerFactory;

/**
 * A process that {@link GroupProcesses} starts, with remote clients and no members. It answers each
 * line of its input with one number.
 */
public final class IdleClientsProcess {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ActorSystem<?> system;
  private final List<DistantGroup> clients = new ArrayList<>();

  private IdleClientsProcess(ActorSystem<?> system) {
    this.system = system;
  }

  public static void main(String[] arguments) {
    try {
      Config config = ConfigFactory.load(ConfigFactory.parseString(arguments[0]));
      IdleClientsProcess process =
          new IdleClientsProcess(ActorSystem.create(Behaviors.empty(), "many", config));
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ", -1);
        Report.say("answer", process.answer(words[0], Integer.parseInt(words[1])));
      }
    } catch (IOException | RuntimeException failed) {
      LoggerFactory.getLogger(IdleClientsProcess.class).error("the process ends", failed);
    }
    Runtime.getRuntime().halt(0);
  }

  /**
   * Answers a question, after opening a client for each of the first {@code count} groups that has
   * none yet.
   */
  private long answer(String question, int count) {
    while (clients.size() < count) {
      clients.add(DistantGroup.find(system, "g" + clients.size()));
    }
    return switch (question) {
      case "write" -> writeOnce();
      case "cpu" -> ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
      case "heap" -> usedHeap();
      default -> throw new IllegalArgumentException(question);
    };
  }

  private long writeOnce() {
    var writes =
        clients.stream()
            .map(client -> client.propose(new byte[1], TIMEOUT).toCompletableFuture())
            .toList();
    return writes.stream().filter(write -> write.join() instanceof Outcome.Committed).count();
  }

  private static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
