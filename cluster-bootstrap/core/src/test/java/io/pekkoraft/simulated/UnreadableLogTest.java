package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads of the log fail while writes work, for a time or for good. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class UnreadableLogTest {
  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko-raft.direct-completion = on
      pekko-raft.retained-log-bytes = 32 KiB
      pekko-raft.persistence.journal { segment-size = 16 KiB, rewrite-segments = 2 }
      """;
  private static final Duration OUTAGE = Duration.ofSeconds(20);
  private static final Duration RETURNS_WITHIN = Duration.ofSeconds(30);

  /** Answers each command with the number of commands so far. */
  private static final class Count implements StateMachine {
    private byte count;

    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[] {++count};
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = (byte) in.read();
    }
  }

  @SuppressWarnings("NullAway.Init") // each test starts the cluster
  private ApplicationCluster cluster;

  private List<Long> firstIncarnations = List.of();

  private void start(int nodes, String config) {
    cluster =
        ApplicationTestKit.of(system ->
                List.of("busy", "quiet")
                    .forEach(group -> PekkoRaft.get(system).start(group, new Count())))
            .processes(nodes)
            .config(CONFIG + config)
            .start();
    awaitReady();
    assertThat(count("quiet")).isEqualTo(1);
    firstIncarnations = incarnations();
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  private RaftMember member(String name, String group) {
    return cluster.on(name, system -> PekkoRaft.get(system).group(group).orElseThrow());
  }

  private List<Long> incarnations() {
    return cluster.names().stream()
        .flatMap(name -> List.of(member(name, "busy"), member(name, "quiet")).stream())
        .map(member -> member.identity().incarnation())
        .toList();
  }

  private <T> T ask(String name, Function<PekkoRaft, CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(name, system -> request.apply(PekkoRaft.get(system)));
    return cluster.await("an answer", PATIENCE.multipliedBy(2), answer);
  }

  private Outcome write(String group, int bytes) {
    return ask("a", raft -> raft.group(group).orElseThrow().propose(new byte[bytes], PATIENCE));
  }

  private int count(String group) {
    return ((Outcome.Committed) write(group, 1)).result()[0];
  }

  private RaftHealth health(String name) {
    return ask(name, PekkoRaft::health);
  }

  private void awaitReady() {
    for (int i = 0; i < RETURNS_WITHIN.toSeconds(); i++) {
      if (cluster.names().stream().allMatch(name -> health(name).ready())) {
        break;
      }
      cluster.elapse(Duration.ofSeconds(1));
    }
    cluster.names().forEach(name -> assertThat(health(name)).isEqualTo(RaftHealth.GOOD));
  }

  private Disk disk(String name) {
    return cluster.machine(name).disk();
  }

  private void restart(List<String> names) {
    names.forEach(cluster::crash);
    names.forEach(cluster::start);
  }

  private void assertReturnsUnchanged() {
    cluster.names().forEach(name -> disk(name).heal());
    awaitReady();
    assertThat(incarnations()).isEqualTo(firstIncarnations);
    assertThat(count("quiet")).isEqualTo(2);
  }

  private static boolean isLog(String file) {
    return file.endsWith(".wal");
  }

  /** Makes the log's present files unreadable. The files that replace them are not affected. */
  private void spoilBlock(String name) {
    Disk disk = disk(name);
    disk.failReads(file -> isLog(file) && !hasSetAsideLog(disk));
  }

  private static boolean hasSetAsideLog(Disk disk) {
    try {
      return disk.durable("/data/journal").list().stream().anyMatch(it -> it.contains("set-aside"));
    } catch (IOException impossible) {
      throw new AssertionError(impossible);
    }
  }

  @ParameterizedTest
  @CsvSource({"3, a b c, false", "3, b c, false", "1, a, false", "3, a b c, true"})
  void a_majority_outlasts_an_outage_at_its_start(int nodes, String hit, boolean restartsAgain) {
    start(nodes, "");
    List<String> names = List.of(hit.split(" "));
    names.forEach(name -> disk(name).failReads(UnreadableLogTest::isLog));
    restart(names);
    cluster.elapse(OUTAGE);
    assertThat(health(names.get(0)).ready()).isFalse();
    if (restartsAgain) {
      for (String name : names) {
        restart(List.of(name));
        cluster.elapse(Duration.ofSeconds(4));
      }
    }

    assertReturnsUnchanged();
  }

  @Test
  void a_sole_member_outlasts_an_outage_that_begins_at_any_read_of_its_start() {
    start(1, "");
    AtomicInteger readsLeft = new AtomicInteger(-1);
    for (int good = 0; readsLeft.get() < 0; good++) {
      readsLeft.set(good);
      disk("a").failReads(file -> isLog(file) && readsLeft.decrementAndGet() < 0);
      restart(List.of("a"));
      cluster.elapse(Duration.ofSeconds(4));
      disk("a").heal();
      awaitReady();
    }

    assertReturnsUnchanged();
  }

  @Test
  void all_members_outlast_an_outage_of_their_snapshot_descriptors() {
    start(3, "");
    for (int i = 0; i < 20; i++) {
      write("busy", 4 << 10);
    }
    Predicate<String> isDescriptor = file -> file.startsWith("/data/snapshot-descriptors/");
    cluster.names().forEach(name -> disk(name).failReads(isDescriptor));
    restart(cluster.names());
    cluster.elapse(OUTAGE);
    assertThat(health("a").reason()).contains("injected");

    assertReturnsUnchanged();
    assertThat(count("busy")).isEqualTo(21);
  }

  @Test
  void running_members_outlast_an_outage_and_apply_no_command_twice() {
    start(3, "");
    cluster.names().forEach(name -> disk(name).failReads(UnreadableLogTest::isLog));
    int confirmed = 0;
    while (write("busy", 4 << 10) instanceof Outcome.Committed) { // until a segment is rewritten
      assertThat(++confirmed).isLessThan(100);
    }
    cluster.elapse(OUTAGE);

    assertReturnsUnchanged();
    assertThat(count("busy")).isBetween(confirmed + 1, confirmed + 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4000, 6001})
  void a_log_that_stays_unreadable_on_one_member_is_replaced(int restartAfterMillis) {
    start(3, "");
    spoilBlock("b");
    restart(List.of("b"));
    cluster.elapse(Duration.ofMillis(restartAfterMillis));
    restart(List.of("b"));

    awaitReady();

    assertThat(hasSetAsideLog(disk("b"))).isTrue();
    cluster.crash("c");
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(count("quiet")).isEqualTo(2);
  }

  /** A member reads its snapshot only after it has read its log and become a follower. */
  @Test
  void a_snapshot_that_stays_unreadable_on_one_member_is_replaced() {
    start(3, "");
    for (int i = 0; i < 20; i++) {
      write("busy", 4 << 10);
    }
    Disk disk = disk("b");
    BooleanSupplier isReplaced =
        () -> disk.directories("/data").stream().anyMatch(it -> it.contains("set-aside"));
    disk.failReads(file -> file.contains("/snapshots/") && !isReplaced.getAsBoolean());
    restart(List.of("b"));

    cluster.await("a rejoin", RETURNS_WITHIN, isReplaced);

    awaitReady();
    assertThat(hasSetAsideLog(disk)).isFalse();
    assertThat(count("busy")).isEqualTo(21);
  }

  @Test
  void a_log_is_kept_while_one_of_its_groups_has_no_leader_without_it() {
    start(3, "");
    ask("c", raft -> raft.group("quiet").orElseThrow().stop(PATIENCE));
    spoilBlock("b");
    restart(List.of("b"));
    cluster.elapse(OUTAGE);
    assertThat(hasSetAsideLog(disk("b"))).isFalse();
    assertThat(health("b").reason()).contains("quiet");

    cluster.on("c", system -> PekkoRaft.get(system).start("quiet", new Count()));

    awaitReady();
    assertThat(count("quiet")).isEqualTo(2);
  }

  @Test
  void with_readmission_by_operator_a_restart_ends_the_outage() {
    start(3, "pekko-raft.node.readmission = by-operator");
    cluster.names().forEach(name -> disk(name).failReads(UnreadableLogTest::isLog));
    restart(cluster.names());
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(health("a").alive()).isFalse();
    assertThat(health("a").reason()).contains("Check the storage");

    cluster.names().forEach(name -> disk(name).heal());
    restart(cluster.names());

    assertReturnsUnchanged();
  }
}
