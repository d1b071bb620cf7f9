package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures what many groups of three cost in three real processes, and prints the figures. It needs
 * an idle machine. {@code -Draft.groups} sets the number of groups, which is 1,000 by default.
 */
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ManyGroupsIT {
  private static final int GROUPS = Integer.getInteger("raft.groups", 1000);
  private static final int BUSY_GROUPS = 64;
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  /** The JIT compilers work for a long time after a start. */
  private static final Duration UNTIL_QUIET = Duration.ofSeconds(75);

  /** Each sleeping group wakes once in this time. */
  private static final Duration SLEEP_CYCLE = Duration.ofSeconds(30);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<Integer> ports = FreePorts.take(IDS.size());
  private final List<Running> running = new ArrayList<>();
  private final SoftAssertions limits = new SoftAssertions();

  private record Running(ChildProcess process, BlockingQueue<Long> answers) {}

  @AfterEach
  void endAllAndCheckLimits() {
    running.forEach(one -> one.process().end());
    limits.assertAll();
  }

  /**
   * @param grown whether a forms the groups alone, b joins them, and c joins them as a learner
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void idle_groups_take_little_heap_and_processor_time(boolean grown) throws Exception {
    startProcesses(true, grown);
    awaitLeaders(1);
    awaitMembers(1);
    double coresOfOne = idleCores(1);
    long heapOfOne = sum(running, "heap", 1);

    awaitLeaders(GROUPS);
    awaitMembers(GROUPS);
    atMost("further idle cores", idleCores(GROUPS) - coresOfOne, 0.05);
    double furtherKiB = (sum(running, "heap", GROUPS) - heapOfOne) / 1024.0;
    atMost("KiB of heap for a member", furtherKiB / IDS.size() / (GROUPS - 1), 50);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void all_groups_start_and_are_led_again_soon_after_a_kill(boolean asleep) throws Exception {
    long began = System.nanoTime();
    startProcesses(asleep, false);
    awaitLeaders(GROUPS);
    System.out.printf("%d groups, seconds for the start: %.1f%n", GROUPS, secondsSince(began));
    assertThat(sum(running, "write", GROUPS)).isPositive();
    Waiting.letPass(SLEEP_CYCLE);

    Running victim = leaderOfMost();
    long led = sum(List.of(victim), "led", GROUPS);
    assertThat(led).isGreaterThanOrEqualTo(GROUPS * 3L / 10);
    long killed = System.nanoTime();
    victim.process().end();
    running.remove(victim);
    awaitLeaders(GROUPS);
    atMost(
        "seconds to replace %d %s leaders".formatted(led, asleep ? "sleeping" : "awake"),
        secondsSince(killed),
        3);
    assertThat(sum(running, "write", GROUPS)).isEqualTo(GROUPS);
  }

  @Test
  void busy_groups_together_write_almost_as_much_as_one() throws Exception {
    startProcesses(true, false);
    awaitLeaders(BUSY_GROUPS);

    var unusedWarmUp = ratioOfManyToOne("load", 12);
    System.out.printf("ratio with 1,024 outstanding: %.2f%n", ratioOfManyToOne("load", 7));
    double ratio = ratioOfManyToOne("full-load", 7);
    System.out.printf("ratio with 8,000 outstanding: %.2f%n", ratio);

    assertThat(ratio).isGreaterThanOrEqualTo(0.8);
  }

  /** The median of some rounds, in which the first process leads all groups. */
  private double ratioOfManyToOne(String load, int rounds) throws InterruptedException {
    List<Running> leader = running.subList(0, 1);
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      var unused = sum(running.subList(1, IDS.size()), "hand-over", BUSY_GROUPS);
      long ofOne = sum(leader, load, 1);
      long ofMany = sum(leader, load, BUSY_GROUPS);
      System.out.printf("writes a second: %d in one group, %d in %d%n", ofOne, ofMany, BUSY_GROUPS);
      assertThat(ofOne).isPositive();
      ratios.add((double) ofMany / ofOne);
    }
    Collections.sort(ratios);
    return ratios.get(rounds / 2);
  }

  private void atMost(String what, double measured, double limit) {
    System.out.printf("%d groups, %s: %.3f%n", GROUPS, what, measured);
    limits.assertThat(measured).as(what).isLessThanOrEqualTo(limit);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private double idleCores(int groups) throws InterruptedException {
    Waiting.letPass(UNTIL_QUIET);
    long before = sum(running, "cpu", groups);
    Waiting.letPass(SLEEP_CYCLE);
    return (double) (sum(running, "cpu", groups) - before) / SLEEP_CYCLE.toNanos();
  }

  private Running leaderOfMost() throws InterruptedException {
    TreeMap<Long, Running> byCount = new TreeMap<>();
    for (Running one : running) {
      byCount.put(sum(List.of(one), "led", GROUPS), one);
    }
    return byCount.lastEntry().getValue();
  }

  /** The processes start those of the groups that they do not have yet. */
  private void awaitLeaders(int groups) throws InterruptedException {
    awaitSum("led", groups, groups, Duration.ofMillis(50));
  }

  private void awaitMembers(int groups) throws InterruptedException {
    awaitSum("complete", groups, groups * running.size(), Duration.ofSeconds(2));
  }

  private void awaitSum(String question, int groups, int expected, Duration pause)
      throws InterruptedException {
    long began = System.nanoTime();
    while (sum(running, question, groups) != expected) {
      assertThat(secondsSince(began))
          .as("seconds until all groups are %s; logs in %s", question, directory)
          .isLessThan((double) PATIENCE.toSeconds());
      Waiting.letPass(pause);
    }
  }

  /** Asks the processes about their first groups, and adds up the answers. */
  private long sum(List<Running> asked, String question, int groups) throws InterruptedException {
    asked.forEach(one -> one.process().tell(question + " " + groups));
    long sum = 0;
    for (Running one : asked) {
      Long answer = one.answers().poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      sum += Objects.requireNonNull(answer, "no answer to " + question + "; logs in " + directory);
    }
    return sum;
  }

  private void startProcesses(boolean sleep, boolean grown) throws IOException {
    for (String id : IDS) {
      BlockingQueue<Long> answers = new LinkedBlockingQueue<>();
      ChildProcess process =
          ChildProcess.start(
              List.of(),
              List.of("-Xms1g", "-Xmx1g"),
              ManyGroupsProcess.class,
              List.of(configuration(id, sleep, grown)),
              directory.resolve(id + ".log"),
              report -> answers.add(report.number(0)));
      running.add(new Running(process, answers));
    }
  }

  private String configuration(String id, boolean sleep, boolean grown) {
    boolean isSoleFounder = grown && id.equals("a");
    String members =
        (isSoleFounder ? List.of(id) : IDS)
            .stream()
                .map(
                    one -> "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(one, port(one)))
                .collect(Collectors.joining(", "));
    return """
    include classpath("pekko-raft-application.conf")
    pekko.actor.provider = remote
    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
    pekko-raft.node { id = "%s", data-dir = "%s", members = [ %s ] }
    pekko-raft.node { join = %s, learner = %s }
    pekko-raft.sleep.after = %s
    pekko-raft.direct-completion = on
    """
        .formatted(
            port(id),
            id,
            directory.resolve(id),
            members,
            grown && !isSoleFounder,
            grown && id.equals("c"),
            sleep ? "500 ms" : "off");
  }

  private int port(String id) {
    return ports.get(IDS.indexOf(id));
  }
}
