package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application's state machine contains the structures. The process d is a remote client. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class WaitersInOwnMachineTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(20);
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final String REMOTE = "d";
  private static final String MEMBER =
      """
      pekko-raft.node.data-dir = /data
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  private static final byte CLEAR = 1;

  /** Applies all commands of the structures so far again, in one entry. */
  private static final byte REPEAT = 2;

  private static final byte REPEAT_AND_THROW = 3;

  private final Map<String, RaftStructures> structures = new HashMap<>();
  private final Map<String, Own> machines = new HashMap<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::main)
          .lenient()
          .config("include classpath(\"pekko-raft-application.conf\")")
          .processes(4)
          .config("a", MEMBER)
          .config("b", MEMBER)
          .config("c", MEMBER)
          .config(REMOTE, "pekko-raft.node { id = \"\", data-dir = \"\" }")
          .seed(5)
          .start();
  private final String leader = leader();
  private final String follower = cluster.others(leader, REMOTE).getFirst();

  private static final class Own implements StateMachine {
    final Structures structures = new Structures();
    final List<byte[]> recorded = new ArrayList<>();
    boolean throwsAtNext;
    long poisoned;

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (throwsAtNext || context.index() == poisoned) {
        throwsAtNext = false;
        poisoned = context.index();
        throw new IllegalStateException("this member cannot apply the command");
      }
      if (Structures.owns(command)) {
        recorded.add(command);
        return structures.apply(context, command);
      }
      if (command[0] == CLEAR) {
        structures.clear();
      } else {
        recorded.forEach(one -> structures.apply(context, one));
      }
      if (command[0] == REPEAT_AND_THROW) {
        throw new IllegalStateException("in the middle of an entry");
      }
      return new byte[0];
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
      recorded.clear(); // these tests restore only the initial state
      structures.restore(in);
    }
  }

  private void main(ActorSystem<?> system) {
    String id = system.settings().config().getString("pekko-raft.node.id");
    if (id.isEmpty()) {
      DistantGroup group = DistantGroup.at(system, "shared", "pekko://application@a:2551");
      structures.put(REMOTE, RaftStructures.of(system, group, TIME_TO_LIVE));
    } else {
      Own own = new Own();
      machines.put(id, own);
      RaftMember member = PekkoRaft.get(system).start("shared", own);
      structures.put(id, RaftStructures.of(system, member, own.structures, TIME_TO_LIVE));
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_remote_waiter_gets_the_lock_whose_grant_to_another_is_skipped(boolean isCutOff) {
    cluster.expectError(IllegalStateException.class);
    cluster.elapse(Duration.ofSeconds(1));
    Objects.requireNonNull(machines.get(follower)).throwsAtNext = true;
    cluster.cutOneWay(follower, leader); // or the leader repairs the follower with a snapshot
    done(leader, one -> one.lock("lock").acquire(LIMIT));
    var waiter = on(REMOTE, one -> one.lock("lock").acquire(Duration.ofHours(1)));
    cluster.elapse(Duration.ofSeconds(1));
    put("other"); // so the client's index passes the entry of its request
    cluster.elapse(Duration.ofSeconds(1));

    meanwhile(isCutOff, () -> skipTheStopOf(follower));
    put("other");
    cluster.elapse(LIMIT);

    List<String> owners = done(leader, one -> one.lock("lock").owners(LIMIT));
    assertThat(owners).singleElement().asString().contains("@d:");
    assertThat(waiter.toCompletableFuture().isDone()).as("the owner knows of its grant").isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_remote_holder_learns_that_clear_has_removed_its_key(boolean isCutOff) {
    RaftHolding key = done(REMOTE, one -> map(one).register("key", "d"));
    cluster.elapse(Duration.ofSeconds(2));

    meanwhile(
        isCutOff,
        () -> {
          propose(CLEAR);
          put("other");
        });
    cluster.elapse(LIMIT);

    assertThat(done(leader, one -> map(one).get("key")).value()).isNull();
    assertThat(key.isHeld()).as("the removed key counts as held").isFalse();
  }

  @Test
  void watches_see_all_commands_of_one_entry() {
    List<List<String>> seen = watchesOfXAndY();

    propose(REPEAT);
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(seen).allSatisfy(one -> assertThat(one).hasSize(2).doesNotContain("forgotten"));
  }

  @Test
  void watches_see_nothing_of_an_entry_that_fails_halfway_and_lose_nothing_after_it() {
    cluster.expectError(IllegalStateException.class);
    List<List<String>> seen = watchesOfXAndY();

    propose(REPEAT_AND_THROW);
    cluster.elapse(Duration.ofMillis(300));
    skipTheStopOf(follower);
    put("x2");
    put("y2");
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(seen.subList(0, 2)).containsExactly(List.of("x", "x2"), List.of("y", "y2"));
    assertThat(seen.subList(2, 6))
        .as("a watch at a failed member ends")
        .allSatisfy(one -> assertThat(one).hasSize(2).endsWith("forgotten"));
  }

  private List<List<String>> watchesOfXAndY() {
    List<List<String>> seen = new ArrayList<>();
    for (String process : List.of(REMOTE, leader, follower)) {
      List.of("x", "y").forEach(prefix -> seen.add(watch(process, prefix)));
    }
    List.of("other", "x", "y").forEach(this::put);
    cluster.elapse(Duration.ofMillis(1_100));
    return seen;
  }

  private List<String> watch(String process, String prefix) {
    List<String> seen = new ArrayList<>();
    RaftMap.Watcher<String> watcher =
        new RaftMap.Watcher<>() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            changes.forEach(change -> seen.add(change.key()));
            return CompletableFuture.completedFuture(revision);
          }

          @Override
          public void forgotten() {
            seen.add("forgotten");
          }
        };
    on(process, one -> map(one).watch(prefix, 0, watcher));
    return seen;
  }

  /** A client that is cut off for a moment has no poll at the leader during the event. */
  private void meanwhile(boolean isCutOff, Runnable event) {
    if (isCutOff) {
      cluster.isolate(REMOTE);
    }
    cluster.elapse(Duration.ofMillis(300));
    event.run();
    cluster.elapse(Duration.ofMillis(200));
    cluster.heal();
  }

  private void skipTheStopOf(String process) {
    CompletionStage<RaftStatus> asked = on(process, any -> member(process).status());
    RaftStatus status = cluster.await("the status", LIMIT, asked);
    var stop = Objects.requireNonNull(status.stopped());
    CompletionStage<Outcome> skip =
        on(leader, any -> member(leader).skip(stop.index(), stop.chainHash(), LIMIT));
    assertThat(cluster.await("the skip", LIMIT, skip)).isInstanceOf(Outcome.Committed.class);
  }

  private void propose(byte command) {
    CompletionStage<Outcome> outcome =
        on(leader, any -> member(leader).propose(new byte[] {command}, LIMIT));
    cluster.await("an outcome", LIMIT, outcome);
  }

  private String leader() {
    done("a", one -> map(one).put("first", ""));
    return MEMBERS.stream().filter(id -> member(id).leadership() != null).findAny().orElseThrow();
  }

  private RaftMember member(String process) {
    return PekkoRaft.get(cluster.system(process)).group("shared").orElseThrow();
  }

  private void put(String key) {
    done(leader, one -> map(one).put(key, ""));
  }

  private static RaftMap<String> map(RaftStructures one) {
    return one.map("map", Codec.text()).withTimeout(LIMIT);
  }

  private <T> T on(String process, Function<RaftStructures, T> code) {
    return cluster.on(process, any -> code.apply(Objects.requireNonNull(structures.get(process))));
  }

  private <T> T done(
      String process, Function<RaftStructures, CompletionStage<TypedOutcome<T>>> request) {
    return cluster.await("an answer", LIMIT, on(process, request)).answer();
  }
}
