package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.replicated.ComparedStates;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.fullstack.recording.ObservedMember;
import io.pekkoraft.testkit.search.Oversights;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The checks at the end of a simulated application's test. A strict kit lets the application run on
 * for a moment, so that its last messages and commands show their errors. Any other kit lets no
 * time pass, because that could change what the test's {@code AfterEach} methods see.
 */
final class LastChecks {
  private static final Duration MOMENT = Duration.ofSeconds(1);

  /** A kit that is not strict compares only small states, so that its tests stay quick. */
  private static final int SMALL_STATE_BYTES = 16 * 1024;

  private final VirtualWorld world;
  private final Oversights oversights;
  private final ComparedStates states;
  private boolean done;

  LastChecks(VirtualWorld world) {
    this.world = world;
    this.oversights = world.oversights();
    this.states = new ComparedStates(oversights.isStrict() ? Integer.MAX_VALUE : SMALL_STATE_BYTES);
  }

  ComparedStates states() {
    return states;
  }

  void run() {
    done = true;
    world.checkNow();
    oversights.finish(this::catchUp);
  }

  /** Makes the checks for a test that has no JUnit extension, and has not failed yet. */
  void beforeClose() {
    if (done || world.hasThrown() || world.story().isReportedSeparately()) {
      return;
    }
    if (oversights.isStrict()) {
      run();
    } else {
      done = true;
      oversights.finish(this::catchUp);
    }
  }

  private void catchUp() {
    if (oversights.isStrict()) {
      world.elapse(MOMENT);
      // The test may have left a group without a majority, so this wait may be in vain.
      var unused = world.await(this::hasLeaders, Cluster.ELECTION_LIMIT);
      world.elapse(MOMENT);
    }
    if (states.awaitsComparison() && world.machines().size() > 1) {
      oversights.note(Oversights.LAST_COMMAND);
    }
  }

  private boolean hasLeaders() {
    Map<String, Boolean> isLed =
        world.machines().stream()
            .filter(Machine::isRunning)
            .flatMap(machine -> machine.members().stream())
            .collect(
                Collectors.toMap(
                    ObservedMember::group, ObservedMember::isLeader, Boolean::logicalOr));
    return !isLed.containsValue(false);
  }
}
