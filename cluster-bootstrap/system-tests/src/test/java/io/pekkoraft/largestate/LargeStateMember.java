package io.pekkoraft.largestate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.failover.Report;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A member process that executes commands from {@link LargeGroup} until standard input is closed.
 */
final class LargeStateMember {
  private static final int AT_ONCE = 2048;

  private final StateKind kind;
  private final StateMachine state;
  private final RaftGroup group;
  private final SteadyWrites writes;

  private LargeStateMember(ActorSystem<?> system, StateKind kind, Path file) throws IOException {
    this.kind = kind;
    this.state = kind.open(file);
    this.group = PekkoRaft.get(system).start("large", state);
    this.writes = new SteadyWrites(group);
  }

  /**
   * @param arguments the {@link StateKind}, the file for the state, and the member's settings
   */
  public static void main(String[] arguments) throws IOException {
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, failure) -> {
          System.out.println(failure);
          Runtime.getRuntime().halt(1);
        });
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "large",
            ConfigFactory.load(ConfigFactory.parseString(arguments[2])));
    LargeStateMember member =
        new LargeStateMember(system, StateKind.valueOf(arguments[0]), Path.of(arguments[1]));
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Report.say("answer", member.answer(line.split(" ", -1)).toArray());
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private List<?> answer(String[] words) throws IOException {
    return switch (words[0]) {
      case "status" -> status();
      case "add" -> add(Integer.parseInt(words[1]));
      case "snapshot" -> List.of(group.snapshot(LargeGroup.PATIENCE).toCompletableFuture().join());
      case "hand-over" -> handOver(NodeId.of(words[1]));
      case "remove" -> remove(NodeId.of(words[1]));
      case "content" -> content();
      case "heap" -> heap();
      case "write" -> write(Boolean.parseBoolean(words[1]));
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  private List<?> status() {
    RaftStatus status = group.status().toCompletableFuture().join();
    return List.of(
        group.leadership() != null,
        status.configuration().isVoter(status.node()),
        status.term(),
        status.firstIndex(),
        status.lastIndex(),
        status.appliedIndex());
  }

  private List<?> add(int count) {
    int step = kind == StateKind.KEYS ? AT_ONCE : 1;
    for (int from = 0; from < count; from += step) {
      List<CompletionStage<Outcome>> asked =
          IntStream.range(from, Math.min(count, from + step))
              .mapToObj(number -> group.propose(kind.add(number), LargeGroup.PATIENCE))
              .toList();
      for (CompletionStage<Outcome> one : asked) {
        Outcome outcome = one.toCompletableFuture().join();
        if (!(outcome instanceof Outcome.Committed)) {
          throw new IllegalStateException("from " + from + " on: " + outcome);
        }
      }
    }
    return List.of();
  }

  private List<?> handOver(NodeId to) {
    var unused = group.transferLeadership(to, LargeGroup.PATIENCE).toCompletableFuture().join();
    return List.of();
  }

  /** Tries to remove a member, and returns whether it had already been removed. */
  private List<?> remove(NodeId member) {
    Configuration members = group.status().toCompletableFuture().join().configuration();
    if (members.member(member) == null) {
      return List.of(true);
    }
    var unused =
        group
            .changeMembers(members, members.without(member), LargeGroup.PATIENCE)
            .toCompletableFuture()
            .join();
    return List.of(false);
  }

  /** Returns the state's length and checksum. No command may be applied during the call. */
  private List<?> content() throws IOException {
    CRC32C sum = new CRC32C();
    long[] length = {0};
    state.writeSnapshot(
        new OutputStream() {
          @Override
          public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int count) {
            sum.update(bytes, offset, count);
            length[0] += count;
          }
        });
    return List.of(length[0], sum.getValue());
  }

  private static List<?> heap() {
    ManagementFactory.getMemoryMXBean().gc();
    return List.of(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
  }

  private List<?> write(boolean on) {
    writes.turn(on);
    return List.of();
  }
}
