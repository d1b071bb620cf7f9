package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.LIMIT;
import static io.pekkoraft.simulated.SharedProcesses.why;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A loop sends more concurrent writes than the number of replies that the group stores for one
 * session.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class WriteLoopTest {
  private static final int MAX_REQUESTS = 8_192;

  private final SharedProcesses all = new SharedProcesses();
  private final ApplicationCluster cluster = all.cluster;
  private final String writer = all.follower();

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RaftStructures opened(boolean byMember) {
    RaftStructures own = byMember ? all.on(writer, one -> one) : all.remote(writer);
    all.done(writer, any -> own.counter("opened").add(1));
    return own;
  }

  private List<CompletableFuture<TypedOutcome<RaftEntry<String>>>> put(
      RaftStructures own, int times, Duration timeout) {
    RaftMap<String> map = own.map("m", Codec.text()).withTimeout(timeout);
    return all.on(
        writer,
        any ->
            IntStream.range(0, times)
                .mapToObj(i -> map.put("k", "" + i).toCompletableFuture())
                .toList());
  }

  private void await(List<? extends CompletableFuture<?>> puts, Duration limit) {
    cluster.await(
        "all outcomes", limit, CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writes_up_to_max_requests_are_applied_in_order_and_the_next_is_refused(boolean byMember) {
    var puts = put(opened(byMember), MAX_REQUESTS + 1, LIMIT);

    await(puts, LIMIT);

    assertThat(why(puts.get(MAX_REQUESTS).join())).isInstanceOf(Outcome.Overloaded.class);
    assertThat(puts.stream().filter(put -> put.join().isAnswered()).count())
        .isEqualTo(MAX_REQUESTS);
    assertThat(puts.stream().limit(MAX_REQUESTS).map(put -> put.join().answer().revision()))
        .isSorted();
  }

  @Test
  void the_client_behind_the_typed_api_also_accepts_commands_up_to_max_requests() {
    byte[] command = Layout.command(new Command.Release("lock", "nobody", true));
    List<CompletableFuture<Outcome>> asked =
        cluster.on(
            writer,
            system -> {
              PatientClient client =
                  new PatientClient(
                      PekkoRaft.get(system).group("shared").orElseThrow(),
                      ClientScheduler.of(system),
                      MAX_REQUESTS);
              return IntStream.range(0, MAX_REQUESTS)
                  .mapToObj(i -> client.proposeAdmitted(command, LIMIT).toCompletableFuture())
                  .toList();
            });

    await(asked, LIMIT);

    assertThat(asked.stream().filter(one -> !one.join().isAnswered()).count()).isZero();
  }

  @Test
  void a_queued_write_times_out_at_its_own_deadline_and_is_never_sent() {
    RaftStructures own = opened(true);
    cluster.isolate(writer);
    var early = put(own, 1_100, LIMIT);
    var hurried = all.ask(writer, any -> own.counter("c").add(1, Duration.ofMillis(300)));

    assertThat(why(cluster.await("the deadline", Duration.ofMillis(400), hurried)))
        .isInstanceOf(Outcome.TimedOut.class);

    cluster.heal();
    await(early, LIMIT);
    long counted = all.done(writer, any -> own.counter("c").get());
    assertThat(counted).isZero();
  }

  @Test
  void a_lock_is_kept_while_writes_wait_for_longer_than_the_sessions_time_to_live() {
    Duration timeToLive = Duration.ofMillis(1_500);
    RaftStructures own =
        cluster.on(
            writer,
            system ->
                RaftStructures.of(
                    system, PekkoRaft.get(system).group("shared").orElseThrow(), timeToLive));
    RaftHolding held = all.done(writer, any -> own.lock("lock").acquire());
    cluster.delay(PeerMessage.AppendReply.class, Duration.ofMillis(250));
    Duration began = cluster.now();

    var puts = put(own, 8_000, LIMIT);
    await(puts, LIMIT);

    assertThat(cluster.now().minus(began)).isGreaterThan(timeToLive);
    assertThat(held.isHeld()).isTrue();
    assertThat(puts.stream().filter(put -> !put.join().isAnswered()).count()).isZero();
  }
}
