package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.failover.Report;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testing.Waiting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.LoggerFactory;

/**
 * A process that {@link GroupProcesses} starts, with one member of each group. It answers each line
 * of its input with one number.
 */
public final class ManyGroupsProcess {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final byte[] COMMAND = new byte[256];

  private final PekkoRaft raft;
  private final List<RaftMember> groups = new ArrayList<>();
  private final ConcurrentHashMap<String, Boolean> asleep = new ConcurrentHashMap<>();

  private ManyGroupsProcess(ActorSystem<?> system) {
    NodeObservers.add(
        system,
        (group, self) ->
            new NodeObserver() {
              @Override
              public void sleeps(boolean now) {
                asleep.put(group.group(), now);
              }
            });
    this.raft = PekkoRaft.get(system);
  }

  public static void main(String[] arguments) {
    try {
      Config config = ConfigFactory.load(ConfigFactory.parseString(arguments[0]));
      ManyGroupsProcess process =
          new ManyGroupsProcess(ActorSystem.create(Behaviors.empty(), "many", config));
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ", -1);
        Report.say("answer", process.answer(words[0], Integer.parseInt(words[1])));
      }
    } catch (IOException | InterruptedException | RuntimeException failed) {
      LoggerFactory.getLogger(ManyGroupsProcess.class).error("the process ends", failed);
    }
    Runtime.getRuntime().halt(0);
  }

  /**
   * Answers a question about the first {@code count} groups, after starting any that do not run
   * yet.
   */
  private long answer(String question, int count) throws InterruptedException {
    while (groups.size() < count) {
      groups.add(raft.start("g" + groups.size(), new Stateless()));
    }
    List<RaftMember> asked = groups.subList(0, count);
    List<RaftMember> led = asked.stream().filter(group -> group.leadership() != null).toList();
    return switch (question) {
      case "led" -> led.size();
      case "complete" -> asked.stream().filter(ManyGroupsProcess::knowsThreeMembers).count();
      case "asleep" ->
          IntStream.range(0, count).filter(i -> asleep.getOrDefault("g" + i, false)).count();
      case "write" -> writeOnce(led);
      case "hand-over" -> handOver(led);
      case "load" -> writesPerSecond(asked, 1024);
      case "full-load" -> writesPerSecond(asked, 8000);
      case "cpu" -> ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
      case "heap" -> usedHeap();
      default -> throw new IllegalArgumentException(question);
    };
  }

  private static boolean knowsThreeMembers(RaftMember group) {
    return group.status().toCompletableFuture().join().configuration().members().size() == 3;
  }

  private static long writeOnce(List<RaftMember> groups) {
    var writes =
        groups.stream()
            .map(group -> group.propose(COMMAND, TIMEOUT).toCompletableFuture())
            .toList();
    return writes.stream().filter(write -> write.join() instanceof Outcome.Committed).count();
  }

  private static long handOver(List<RaftMember> groups) {
    groups.forEach(
        group -> group.transferLeadership(NodeId.of("a"), TIMEOUT).toCompletableFuture().join());
    return groups.size();
  }

  private static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static long writesPerSecond(List<RaftMember> groups, int outstanding)
      throws InterruptedException {
    Load load = new Load(outstanding);
    for (int i = 0; i < outstanding; i++) {
      load.write(groups.get(i % groups.size()));
    }
    long before = load.committed.get();
    long began = System.nanoTime();
    Waiting.letPass(Duration.ofSeconds(2));
    long rate = (load.committed.get() - before) * 1_000_000_000 / (System.nanoTime() - began);
    load.isOver = true;
    load.writers.await();
    return rate;
  }

  /** A set of writers. Each sends its next command when its previous one is committed. */
  private static final class Load {
    final AtomicLong committed = new AtomicLong();
    final CountDownLatch writers;
    volatile boolean isOver;

    Load(int outstanding) {
      writers = new CountDownLatch(outstanding);
    }

    void write(RaftMember group) {
      var unused =
          group
              .propose(COMMAND, TIMEOUT)
              .thenAccept(outcome -> {
                if (outcome instanceof Outcome.Committed && !isOver) {
                  committed.incrementAndGet();
                  write(group);
                } else {
                  writers.countDown();
                }
              });
    }
  }

  private static final class Stateless implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[0];
    }

    @Override
    public boolean appliesQuickly() {
      return true;
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }
}
