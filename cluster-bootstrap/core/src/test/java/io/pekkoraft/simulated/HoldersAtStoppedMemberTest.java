package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the holders of locks and keys at a follower whose state machine has thrown or is blocked.
 * The leader still answers the commands that the follower forwards.
 */
@Tag("slow")
class HoldersAtStoppedMemberTest {
  private static final Duration LIMIT = ThreeMembers.TIMEOUT;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);
  private static final Duration BLOCK_NOTICED_WITHIN = Duration.ofSeconds(12);

  private final List<Fragile> machines = new ArrayList<>();
  private final List<RaftStructures> shared = new ArrayList<>();
  private final ThreeMembers members =
      new ThreeMembers(
          ApplicationTestKit.of(this::start)
              .config("include classpath(\"pekko-raft-application.conf\")")
              .seed(11));
  private final String leader = first(true);
  private final String follower = first(false);

  private void start(ActorSystem<?> system) {
    Fragile machine = new Fragile();
    RaftGroup group = PekkoRaft.get(system).start(ThreeMembers.GROUP, machine);
    machines.add(machine);
    shared.add(RaftStructures.of(system, group, machine.structures, TIME_TO_LIVE));
  }

  @AfterEach
  void stop() {
    members.close();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void a_held_key_is_reported_lost_and_a_wait_for_a_lock_fails_when_the_member_stops_applying(
      boolean polls, boolean blocks) {
    members.cluster.expectError(IllegalStateException.class);
    if (polls) {
      shared.set(
          members.cluster.names().indexOf(follower),
          members.cluster.on(
              follower,
              system -> RaftStructures.of(system, members.member(follower), TIME_TO_LIVE)));
    }
    RaftHolding key = done(follower, one -> services(one).register("mail", "1", LIMIT));
    RaftHolding lock = done(leader, one -> one.lock("jobs").acquire(LIMIT));
    CompletableFuture<TypedOutcome<RaftHolding>> waiter =
        ask(follower, one -> one.lock("jobs").acquire(Duration.ofHours(1)));
    members.cluster.elapse(TIME_TO_LIVE);
    assertThat(key.isHeld()).isTrue();
    if (blocks) {
      blockApplying();
    } else {
      stopApplying();
    }

    done(leader, one -> services(one).remove("mail", LIMIT));
    RaftHolding next = done(leader, one -> services(one).register("mail", "2", LIMIT));
    done(leader, any -> lock.release(LIMIT));
    members.cluster.elapse(blocks ? BLOCK_NOTICED_WITHIN : TIME_TO_LIVE);

    assertThat(next.isHeld()).isTrue();
    assertThat(key.isHeld()).isFalse();
    assertThat(key.lost().toCompletableFuture()).isDone();
    assertThat(waiter).isCompletedWithValueMatching(TypedOutcome.Unanswered.class::isInstance);
    List<String> owners = done(leader, one -> one.lock("jobs").owners(LIMIT));
    assertThat(owners).isEmpty();
  }

  @Test
  void a_key_stays_held_when_the_state_machine_blocks_briefly() {
    RaftHolding key = done(follower, one -> services(one).register("mail", "1", LIMIT));
    blockApplying();
    members.cluster.elapse(TIME_TO_LIVE);
    members.cluster.machine(follower).hangNoMore();
    members.cluster.elapse(BLOCK_NOTICED_WITHIN);

    assertThat(key.isHeld()).isTrue();
  }

  @Test
  void when_applying_stops_a_holder_keeps_its_lock_if_the_waiter_uses_another_session() {
    members.cluster.expectError(IllegalStateException.class);
    RaftHolding lock = done(follower, one -> one.lock("jobs").acquire(LIMIT));
    Structures here = machines.get(members.cluster.names().indexOf(follower)).structures;
    var unused =
        members.cluster.on(
            follower,
            system ->
                RaftStructures.of(system, members.member(follower), here, Duration.ofMinutes(1))
                    .lock("jobs")
                    .acquire(Duration.ofHours(1)));
    members.cluster.elapse(TIME_TO_LIVE);
    stopApplying();
    members.cluster.elapse(TIME_TO_LIVE);

    assertThat(lock.isHeld()).isTrue();
  }

  private void blockApplying() {
    members.cluster.machine(follower).hang("pekko-raft.state-machine-dispatcher"::equals);
  }

  private void stopApplying() {
    machines.get(members.cluster.names().indexOf(follower)).isBroken = true;
    done(leader, one -> one.counter("any").add(1, LIMIT));
    members.cluster.elapse(Duration.ofMillis(200));
    assertThat(members.status(follower).stopped()).isNotNull();
  }

  private String first(boolean leads) {
    return members.cluster.names().stream()
        .filter(name -> (members.member(name).leadership() != null) == leads)
        .findFirst()
        .orElseThrow();
  }

  private <T> CompletableFuture<T> ask(
      String process, Function<RaftStructures, CompletionStage<T>> request) {
    RaftStructures structures = shared.get(members.cluster.names().indexOf(process));
    return members.cluster.on(process, system -> request.apply(structures)).toCompletableFuture();
  }

  private <T> T done(
      String process, Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    return members.cluster.await("an answer", LIMIT, ask(process, request)).answer();
  }

  private static RaftMap<String> services(RaftStructures structures) {
    return structures.map("services", Codec.text());
  }

  /** Wraps the structures, and simulates a local resource that can fail on one machine. */
  private static final class Fragile implements StateMachine {
    final Structures structures = new Structures();
    volatile boolean isBroken;

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      return structures.apply(index, command);
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (isBroken) {
        throw new IllegalStateException("the database of this machine is down");
      }
      return structures.apply(context, command);
    }

    @Override
    public void timer(CommandContext context, String name) {
      structures.timer(context, name);
    }

    @Override
    public void sessionEnded(CommandContext context, long session) {
      structures.sessionEnded(context, session);
    }

    @Override
    public byte[] query(byte[] query) {
      return structures.query(query);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      structures.writeSnapshot(out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      if (isBroken) {
        throw new IOException("the database of this machine is down");
      }
      structures.restore(in);
    }
  }
}
