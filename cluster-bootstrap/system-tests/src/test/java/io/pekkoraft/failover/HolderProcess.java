package io.pekkoraft.failover;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One process of {@link RollingHoldersIT}: a member that requests a lock and a leader latch when it
 * reads a line of input. It has no shutdown code of its own. Its argument is its configuration.
 */
public final class HolderProcess {
  /** Long enough that neither the lock nor the latch expires during the test. */
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(1);

  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private HolderProcess() {}

  public static void main(String[] arguments) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "shop", ConfigFactory.load(ConfigFactory.parseString(arguments[0])));
    Structures state = new Structures();
    RaftMember member = PekkoRaft.get(system).start("shared", state);
    RaftStructures shared = RaftStructures.of(system, member, state, TIME_TO_LIVE);
    SingletonNode.endWithInput(line -> requestLockAndLatch(shared));
    var unused = member.whenReady(PATIENCE).thenRun(() -> write(shared, "ready"));
  }

  private static void requestLockAndLatch(RaftStructures shared) {
    var unused = shared.lock("lock").acquire(PATIENCE).thenAccept(HolderProcess::granted);
    var unusedToo =
        shared.latch(
            "latch",
            new LeaderLatch.Listener() {
              @Override
              public void elected(RaftHolding leadership) {
                Report.say("got-latch", System.nanoTime());
              }

              @Override
              public void lost() {
                Report.say("lost-latch", System.nanoTime());
              }
            });
    write(shared, "queued");
  }

  private static void granted(TypedOutcome<RaftHolding> outcome) {
    if (outcome.isAnswered()) {
      var unused =
          outcome.answer().lost().thenRun(() -> Report.say("lost-lock", System.nanoTime()));
      Report.say("got-lock", System.nanoTime());
    }
  }

  /**
   * Writes to a counter, and prints the report when the write completes. By then the group has also
   * applied the earlier requests of this process.
   */
  private static void write(RaftStructures shared, String report) {
    var unused =
        shared.counter("c").add(1, PATIENCE).thenRun(() -> Report.say(report, System.nanoTime()));
  }
}
