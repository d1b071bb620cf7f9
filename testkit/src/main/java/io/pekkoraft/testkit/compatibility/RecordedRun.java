package io.pekkoraft.testkit.compatibility;

import java.util.List;
import java.util.stream.Stream;

/**
 * What one version makes of a list of commands.
 *
 * @param empty the state before the first command
 */
record RecordedRun(int version, RecordedValue empty, List<Step> steps) {

  /**
   * @param digest the hash by which members compare the reply, or "" if they compare its bytes. It
   *     shows what the reply has lost by being read and sorted
   */
  record Step(RecordedValue command, RecordedValue reply, String digest, RecordedValue state) {}

  /** Returns whether this run has all that an earlier run of its version has recorded. */
  boolean startsWith(RecordedRun earlier) {
    int count = earlier.steps.size();
    return empty.equals(earlier.empty)
        && steps.size() >= count
        && steps.subList(0, count).equals(earlier.steps);
  }

  List<RecordedValue> commands() {
    return steps.stream().map(Step::command).toList();
  }

  List<RecordedValue> states() {
    return Stream.concat(Stream.of(empty), steps.stream().map(Step::state)).toList();
  }
}
