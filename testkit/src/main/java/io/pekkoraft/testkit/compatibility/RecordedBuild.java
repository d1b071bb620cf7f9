package io.pekkoraft.testkit.compatibility;

import java.util.List;

/**
 * The content of a file. Runs are only ever added or extended, because a log can hold the commands
 * of any earlier build. The types are those of the newest recorded build, because that one runs
 * beside the next.
 *
 * @param runs at least one, with rising versions
 * @param upgrades the life of one group: a run for each version, which continues from the state
 *     that the previous one has left. It is empty while there is only one version
 */
record RecordedBuild(
    String group, List<StoredType> types, List<RecordedRun> runs, List<RecordedRun> upgrades) {

  RecordedRun lastRun() {
    return runs.get(runs.size() - 1);
  }

  int newestVersion() {
    return lastRun().version();
  }
}
