package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.replicated.ComparedStates;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.fullstack.recording.ObservedMember;
import io.pekkoraft.testkit.search.Oversights;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The checks at the end of a simulated application's test. The application runs on for a moment, so
 * that its last messages and commands show their errors.
 */
final class LastChecks {
  private static final Duration MOMENT = Duration.ofSeconds(1);

  private final VirtualWorld world;
  private final Oversights oversights;
  private final ComparedStates states = new ComparedStates();
  private boolean done;

  LastChecks(VirtualWorld world) {
    this.world = world;
    this.oversights = world.oversights();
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
    if (!done && !world.hasThrown() && !world.story().isReportedSeparately()) {
      run();
    }
  }

  private void catchUp() {
    world.elapse(MOMENT);
    // The test may have left a group without a majority, so this wait may be in vain.
    var unused = world.await(this::hasLeaders, Cluster.ELECTION_LIMIT);
    world.elapse(MOMENT);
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
