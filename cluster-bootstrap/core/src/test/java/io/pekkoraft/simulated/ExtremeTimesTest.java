package io.pekkoraft.simulated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Passes the longest and the most negative durations to the client and state machine APIs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExtremeTimesTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<Duration> LONG =
      List.of(ChronoUnit.FOREVER.getDuration(), Duration.ofNanos(Long.MAX_VALUE));
  private static final List<Duration> NON_POSITIVE =
      List.of(Duration.ZERO, Duration.ofNanos(Long.MIN_VALUE), Duration.ofSeconds(Long.MIN_VALUE));
  private static final byte[] COMMAND = LONG.get(0).toString().getBytes(UTF_8);

  /**
   * Each command is a duration, and starts a timer of that length. A query returns how many timers
   * have fired.
   */
  private static final class Timers implements StateMachine {
    private int fired;

    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException("timers need the context");
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      String duration = new String(command, UTF_8);
      context.startTimer(duration, Duration.parse(duration));
      return command;
    }

    @Override
    public void timer(CommandContext context, String name) {
      fired++;
    }

    @Override
    public byte[] query(byte[] query) {
      return new byte[] {(byte) fired};
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(fired);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      fired = in.read();
    }
  }

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> PekkoRaft.get(system).start("timers", new Timers()))
          .config("include classpath(\"pekko-raft-application.conf\")")
          .seed(3)
          .start();
  private final String a = cluster.names().get(0);

  @BeforeEach
  void awaitLeader() {
    cluster.await(
        "a leader",
        LIMIT,
        () -> cluster.names().stream().anyMatch(name -> member(name).leadership() != null));
    cluster.elapse(Duration.ofSeconds(1));
    commit(() -> member().session(LIMIT).propose(COMMAND, LIMIT));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private RaftGroup member() {
    return member(a);
  }

  private RaftGroup member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("timers").orElseThrow();
  }

  private List<RaftClient> clients() {
    return List.of(
        member(),
        cluster.on(a, system -> DistantGroup.at(system, "timers", "pekko://application@b:2551")));
  }

  private <T> T await(Supplier<CompletionStage<T>> request) {
    CompletionStage<T> asked = cluster.on(a, system -> request.get());
    return cluster.await("an answer", LIMIT, asked);
  }

  private void commit(Supplier<CompletionStage<Outcome>> request) {
    Outcome outcome = await(request);
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void the_longest_durations_are_accepted_and_survive_a_snapshot_and_a_restart() {
    for (RaftClient client : clients()) {
      for (Duration ever : LONG) {
        byte[] timer = ever.toString().getBytes(UTF_8);
        commit(() -> client.propose(timer, ever));
        commit(() -> client.session(ever).propose(timer, ever));
        commit(() -> client.proposeOnce("key " + ever, ever, timer, ever));
        ReadOutcome read = await(() -> client.read(COMMAND, ReadConsistency.atMost(ever), ever));
        assertThat(read).isInstanceOf(ReadOutcome.Answered.class);
        ReadConsistency never = ReadConsistency.notBefore(Long.MAX_VALUE);
        read = await(() -> client.read(COMMAND, never, Duration.ofMillis(100)));
        assertThat(read).isInstanceOf(ReadOutcome.Refused.class);
      }
    }
    for (Duration over : NON_POSITIVE) {
      commit(() -> member().propose(over.toString().getBytes(UTF_8), LIMIT));
    }
    for (Duration ever : LONG) {
      long snapshot = await(() -> member().snapshot(ever));
      assertThat(snapshot).isPositive();
      Configuration members = await(() -> member().status()).configuration();
      Objects.requireNonNull(await(() -> member().changeMembers(members, members, ever)));
      Objects.requireNonNull(await(() -> member().transferLeadership(null, ever)));
    }
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(cluster::start);
    awaitLeader();
    ReadOutcome read = await(() -> member().read(COMMAND, ReadConsistency.linearizable(), LIMIT));
    assertThat(((ReadOutcome.Answered) read).answer()).containsExactly(NON_POSITIVE.size());
  }

  @Test
  void a_non_positive_timeout_expires_and_a_non_positive_time_to_live_is_rejected() {
    for (Duration over : NON_POSITIVE) {
      for (RaftClient client : clients()) {
        List<Outcome> outcomes =
            List.of(
                await(() -> client.propose(COMMAND, over)),
                await(() -> client.session(LIMIT).propose(COMMAND, over)),
                await(() -> client.proposeOnce("over", LIMIT, COMMAND, over)),
                ((ReadOutcome.Refused)
                        await(() -> client.read(COMMAND, ReadConsistency.local(), over)))
                    .why());
        assertThat(outcomes)
            .allMatch(one -> one instanceof Outcome.TimedOut || one instanceof Outcome.NoLeader);
        assertThatThrownBy(() -> client.session(over)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> client.proposeOnce("over", over, COMMAND, LIMIT))
            .isInstanceOf(IllegalArgumentException.class);
      }
      Configuration members = await(() -> member().status()).configuration();
      Objects.requireNonNull(await(() -> member().changeMembers(members, members, over)));
      Objects.requireNonNull(await(() -> member().transferLeadership(null, over)));
      boolean isEnded =
          await(() ->
              member()
                  .snapshot(over)
                  .handle((index, failure) ->
                      failure == null
                          || failure instanceof TimeoutException
                          || failure.getCause() instanceof TimeoutException));
      assertThat(isEnded).isTrue();
    }
  }
}
