package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Process b finds damage in its write-ahead log. Its members then rejoin their groups with a new
 * incarnation, while the process keeps running.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class MemberReturnsTest {

  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko-raft.direct-completion = on
      pekko-raft.retained-log-bytes = 32 KiB
      pekko-raft.persistence.journal { segment-size = 16 KiB, rewrite-segments = 2, rewrite-below = 0.5 }
      """;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(12);

  /** Records the version under which each command was applied. */
  private final class Versions implements StateMachine {
    final List<Integer> applied = new ArrayList<>();
    private final int newest = newestVersion;
    private int version = 1;

    @Override
    public byte[] apply(long index, byte[] command) {
      applied.add(version);
      return new byte[0];
    }

    @Override
    public int newestVersion() {
      return newest;
    }

    @Override
    public void useVersion(int inForce) {
      version = inForce;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      for (int one : applied) {
        out.write(one);
      }
    }

    @Override
    public void restore(InputStream in) throws IOException {
      applied.clear();
      for (byte one : in.readAllBytes()) {
        applied.add((int) one);
      }
    }
  }

  private record Shop(
      RaftMember busy,
      RaftMember quiet,
      RaftMember filler,
      Versions versions,
      RaftStructures structures) {}

  private final Map<String, Shop> processes = new HashMap<>();
  private int newestVersion = 1;
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::start).config(CONFIG).start();

  private void start(ActorSystem<?> system) {
    PekkoRaft raft = PekkoRaft.get(system);
    Structures state = new Structures();
    Versions versions = new Versions();
    RaftMember busy = raft.start("busy", state);
    processes.put(
        busy.identity().node().value(),
        new Shop(
            busy,
            raft.start("quiet", versions),
            raft.start("filler", new Structures()),
            versions,
            RaftStructures.of(system, busy, state, TIME_TO_LIVE)));
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  private Shop process(String name) {
    return Objects.requireNonNull(processes.get(name));
  }

  private <T> T in(String name, Supplier<CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(name, system -> request.get());
    return cluster.await("an answer", PATIENCE.multipliedBy(3), answer);
  }

  private void writeToQuietGroup() {
    cluster.await(
        "a leader",
        PATIENCE,
        () -> processes.values().stream().anyMatch(one -> one.quiet().leadership() != null));
    assertThat(
            in("a", () -> process("a").quiet().proposeOnce(key(), PATIENCE, new byte[1], PATIENCE)))
        .isInstanceOf(Outcome.Committed.class);
  }

  private String key() {
    return cluster.now().toString();
  }

  /**
   * Damages the oldest segment of b's write-ahead log, and writes to the filler group until the log
   * rewrites that segment and finds the damage. Then waits until b has rejoined the groups "busy"
   * and "quiet".
   */
  private void damageUntilBothMembersHaveReturned() {
    Shop b = process("b");
    long busy = b.busy().identity().incarnation();
    long quiet = b.quiet().identity().incarnation();
    cluster.machine("b").disk().damageOldestSegment();
    for (int i = 0; i < 100 && b.busy().identity().incarnation() == busy; i++) {
      in("a", () -> process("a").filler().propose(new byte[4 << 10], Duration.ofSeconds(2)));
      cluster.elapse(Duration.ofMillis(50));
    }
    writeToQuietGroup();
    cluster.await(
        "b has rejoined both groups",
        PATIENCE,
        () ->
            b.busy().identity().incarnation() != busy
                && b.quiet().identity().incarnation() != quiet
                && b.busy().whyNotStarted().isEmpty()
                && b.quiet().whyNotStarted().isEmpty());
  }

  @Test
  void sessions_end_on_rejoin_and_a_lock_holder_is_notified_before_the_next_grant() {
    writeToQuietGroup();
    RaftHolding first =
        in("b", () -> process("b").structures().lock("l").acquire(PATIENCE)).answer();
    RaftSession session = process("b").quiet().session(TIME_TO_LIVE);
    assertThat(in("b", () -> session.propose(new byte[1], PATIENCE)))
        .isInstanceOf(Outcome.Committed.class);
    long id = session.id();
    long epoch = process("b").quiet().epoch();

    damageUntilBothMembersHaveReturned();

    RaftHolding second =
        in("c", () -> process("c").structures().lock("l").acquire(TIME_TO_LIVE.multipliedBy(2)))
            .answer();
    assertThat(second.isHeld()).isTrue();
    assertThat(first.isHeld()).isFalse();
    assertThat(first.lost()).isDone();
    assertThat(in("b", () -> session.propose(new byte[1], PATIENCE)))
        .isInstanceOf(Outcome.Rejected.class);
    assertThat(session.id()).isEqualTo(id);
    assertThat(process("b").quiet().epoch()).isEqualTo(epoch);
    assertThat(in("b", () -> process("b").structures().lock("m").acquire(PATIENCE)).answer())
        .matches(RaftHolding::isHeld);
  }

  @Test
  void the_rejoined_member_replays_each_command_under_its_original_version() {
    writeToQuietGroup();
    newestVersion = 2;
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(cluster::start);
    cluster.await("version 2", PATIENCE, () -> process("b").versions().version == 2);

    damageUntilBothMembersHaveReturned();

    List<Integer> applied = process("b").versions().applied;
    cluster.await("b has caught up", PATIENCE, () -> applied.size() == 2);
    assertThat(applied).containsExactly(1, 2);
  }
}
