package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.testkit.compatibility.StoredType.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The content of a file. Runs are only ever added or extended, because a log can hold the commands
 * of any earlier build. The types are those of the newest recorded build, because that one runs
 * beside the next.
 *
 * @param contextVersion the first version in which a handler takes a context, or {@code
 *     UsesAgenda.NEVER}
 * @param unchecked the names of the {@link UnseenShapes} that the user has accepted
 * @param runs at least one, with rising versions
 * @param upgrades the life of one group: a run for each version, which continues from the state
 *     that the previous one has left. It is empty while there is only one version
 */
record RecordedBuild(
    Format format,
    String group,
    int contextVersion,
    Set<String> unchecked,
    List<StoredType> types,
    List<RecordedRun> runs,
    List<RecordedRun> upgrades) {

  RecordedRun lastRun() {
    return runs.get(runs.size() - 1);
  }

  Optional<StoredType> find(Role role, String className) {
    return StoredType.find(types, role, className);
  }

  int newestVersion() {
    return lastRun().version();
  }
}
