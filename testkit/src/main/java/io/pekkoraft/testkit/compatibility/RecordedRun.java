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
   * @param state includes the work of the timers that have fired before the command
   * @param requests the timers and effects of a replicated state, in their order
   */
  record Step(
      RecordedValue command,
      RecordedValue reply,
      String digest,
      RecordedValue state,
      List<Request> requests) {}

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

  List<RecordedValue> replies() {
    return steps.stream().map(Step::reply).toList();
  }

  List<RecordedValue> effects() {
    return requests().filter(Request::isEffect).map(Request::value).toList();
  }

  /** Returns the effects, and the commands of the timers. */
  List<RecordedValue> requested() {
    return requests().filter(Request::hasValue).map(Request::value).toList();
  }

  private Stream<Request> requests() {
    return steps.stream().flatMap(step -> step.requests().stream());
  }

  List<RecordedValue> states() {
    return Stream.concat(Stream.of(empty), steps.stream().map(Step::state)).toList();
  }
}
