package io.pekkoraft.testkit.compatibility;

import java.util.List;

/**
 * The content of a file. Runs are only ever added or extended, because a log can hold the commands
 * of any earlier build. The types are those of the newest recorded build, because that one runs
 * beside the next.
 *
 * @param runs at least one, with rising versions
 */
record RecordedBuild(String group, List<StoredType> types, List<RecordedRun> runs) {

  RecordedRun lastRun() {
    return runs.get(runs.size() - 1);
  }

  int newestVersion() {
    return lastRun().version();
  }
}
