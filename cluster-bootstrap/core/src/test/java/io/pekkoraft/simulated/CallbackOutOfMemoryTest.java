package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.structures.WatchFailure;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A callback can run out of memory or threads while the rest of the process is healthy. */
class CallbackOutOfMemoryTest {
  private static final Duration LIMIT = ThreeMembers.TIMEOUT;

  private final List<String> calls = new ArrayList<>();
  private final List<RaftStructures> shared = new ArrayList<>();
  private final ThreeMembers members =
      new ThreeMembers(
          ApplicationTestKit.of(this::start)
              .config("include classpath(\"pekko-raft-application.conf\")")
              .seed(11));

  private void start(ActorSystem<?> system) {
    Structures structures = new Structures();
    RaftGroup group = PekkoRaft.get(system).start(ThreeMembers.GROUP, structures);
    shared.add(RaftStructures.of(system, group, structures, Duration.ofSeconds(3)));
  }

  @AfterEach
  void stop() {
    members.close();
  }

  private void useAndWait(Function<RaftStructures, Object> use) {
    var unused =
        members.cluster.on(members.cluster.names().get(0), any -> use.apply(shared.get(0)));
    members.cluster.elapse(LIMIT);
  }

  @Test
  void a_watcher_that_runs_out_of_memory_is_told_that_it_failed() {
    RaftMap.Watcher<String> watcher =
        new RaftMap.Watcher<>() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            calls.add("changed");
            throw new OutOfMemoryError("Cannot reserve direct buffer memory");
          }

          @Override
          public void forgotten() {
            calls.add("forgotten");
          }

          @Override
          public void failed(WatchFailure failure) {
            calls.add("failed");
          }
        };

    useAndWait(all -> all.map("m", Codec.text()).watch("", 0, watcher));
    useAndWait(all -> all.map("m", Codec.text()).withTimeout(LIMIT).put("a", "1"));

    assertThat(calls).containsExactly("changed", "failed");
  }

  @Test
  void a_latch_gives_up_its_leadership_if_its_listener_runs_out_of_threads() {
    members.cluster.expectError(OutOfMemoryError.class);
    LeaderLatch.Listener listener =
        new LeaderLatch.Listener() {
          @Override
          public void elected(RaftHolding leadership) {
            calls.add("elected");
            throw new OutOfMemoryError("unable to create native thread");
          }

          @Override
          public void lost() {
            calls.add("lost");
          }
        };

    useAndWait(all -> all.latch("l", listener));

    assertThat(calls).startsWith("elected", "lost");
  }
}
