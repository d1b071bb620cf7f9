package io.pekkoraft.testkit.fullstack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * At each log entry, all state machines see the same time. Timers fire and sessions end at the same
 * entries on all members.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FullStackTimersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * Records every callback. Each command starts a ten-second timer whose name is the command's
   * text.
   */
  private static class Diary implements StateMachine {
    final List<String> lines = new ArrayList<>();

    String note(CommandContext context, String what) {
      lines.add(
          "%d %d %d %d %s"
              .formatted(
                  context.index(),
                  context.term(),
                  context.time().toMillis(),
                  context.session(),
                  what));
      return lines.get(lines.size() - 1);
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      String name = new String(command, UTF_8);
      context.startTimer(name, TIMEOUT);
      return note(context, name).getBytes(UTF_8);
    }

    @Override
    public void timer(CommandContext context, String name) {
      note(context, "timer " + name);
    }

    @Override
    public void sessionEnded(CommandContext context, long session) {
      note(context, "end of " + session);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeUTF(String.join("\n", lines));
    }

    @Override
    public void restore(InputStream in) throws IOException {
      lines.clear();
      new DataInputStream(in).readUTF().lines().forEach(lines::add);
    }
  }

  private static final class TimedDiary extends Diary {
    @Override
    public boolean usesTime() {
      return true;
    }
  }

  private static String answer(FullStackCluster cluster, CompletionStage<Outcome> asked) {
    CompletableFuture<Outcome> answer = asked.toCompletableFuture();
    cluster.await("an answer", TIMEOUT.plusSeconds(1), answer::isDone);
    assertThat(answer.join()).isInstanceOf(Outcome.Committed.class);
    return new String(((Outcome.Committed) answer.join()).result(), UTF_8);
  }

  private static List<String> lines(FullStackCluster cluster, String member) {
    return ((Diary) cluster.stateMachine(member)).lines;
  }

  private static void awaitEverywhere(FullStackCluster cluster, String last) {
    cluster.await(
        last,
        TIMEOUT,
        () ->
            cluster.names().stream()
                .map(name -> lines(cluster, name))
                .allMatch(all -> !all.isEmpty() && all.get(all.size() - 1).endsWith(last)));
    for (String name : cluster.names()) {
      assertThat(lines(cluster, name)).isEqualTo(lines(cluster, cluster.names().get(0)));
    }
  }

  private static long millis(String line) {
    return Long.parseLong(line.split(" ", -1)[2]);
  }

  @Test
  void timers_survive_a_change_of_leader_and_never_fire_early() {
    FullStackCluster cluster = FullStackCluster.of(3, 61, TimedDiary::new);
    String old = cluster.awaitLeader();
    String follower = cluster.others(old).get(0);
    String started = answer(cluster, cluster.group(follower).propose("a".getBytes(UTF_8), TIMEOUT));
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(
            millis(answer(cluster, cluster.group(old).propose("b".getBytes(UTF_8), TIMEOUT)))
                - millis(started))
        .isBetween(5_000L, 5_100L);
    cluster.machine(old).losePower();
    cluster.elapse(Duration.ofSeconds(1));
    cluster.start(old);
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(lines(cluster, follower)).hasSize(2);
    awaitEverywhere(cluster, "timer a");
    assertThat(millis(lines(cluster, follower).get(2)) - millis(started))
        .isBetween(10_000L, 10_200L);
    awaitEverywhere(cluster, "timer b");
    assertThat(lines(cluster, follower)).hasSize(4);
  }

  @Test
  void timers_work_even_if_the_state_machine_does_not_ask_for_the_time() {
    FullStackCluster cluster = FullStackCluster.of(3, 62, Diary::new);
    String leader = cluster.awaitLeader();
    cluster.elapse(Duration.ofMinutes(1));
    answer(cluster, cluster.group(leader).propose("a".getBytes(UTF_8), TIMEOUT));
    cluster.elapse(Duration.ofMillis(9_900));
    assertThat(lines(cluster, leader)).hasSize(1);
    awaitEverywhere(cluster, "timer a");
  }

  @Test
  void the_end_of_a_session_is_reported_with_the_session_id_that_its_commands_carried() {
    FullStackCluster cluster = FullStackCluster.of(3, 63, Diary::new);
    String leader = cluster.awaitLeader();
    RaftSession session = cluster.group(leader).session(Duration.ofMinutes(1));
    assertThat(session.id()).isZero();
    String said = answer(cluster, session.propose("a".getBytes(UTF_8), TIMEOUT));
    assertThat(said).contains(" " + session.id() + " a");
    session.close();
    awaitEverywhere(cluster, "end of " + session.id());
    RaftSession frozen = cluster.group(leader).session(Duration.ofSeconds(20));
    answer(cluster, frozen.propose("b".getBytes(UTF_8), TIMEOUT));
    cluster.machine(leader).losePower();
    cluster.start(leader);
    cluster.elapse(Duration.ofSeconds(19));
    awaitEverywhere(cluster, "end of " + frozen.id());
  }
}
