package io.pekkoraft.testkit.compatibility;

import java.util.List;
import java.util.stream.Stream;

/** What one version makes of a list of commands, from the empty state on. */
record RecordedRun(int version, RecordedValue empty, List<Step> steps) {

  record Step(RecordedValue command, RecordedValue reply, RecordedValue state) {}

  List<RecordedValue> commands() {
    return steps.stream().map(Step::command).toList();
  }

  List<RecordedValue> states() {
    return Stream.concat(Stream.of(empty), steps.stream().map(Step::state)).toList();
  }
}
