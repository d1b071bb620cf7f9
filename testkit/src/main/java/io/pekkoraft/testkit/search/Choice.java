package io.pekkoraft.testkit.search;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A step that the kit has chosen in a run.
 *
 * @param call the number of the test's call that took the step
 * @param ranking the members at the time of the step, with the leader first
 */
public record Choice(int call, ScriptStep step, List<String> ranking) {
  Choice with(ScriptStep other) {
    return new Choice(call, other, ranking);
  }

  /** Names the members by their roles, which means the same whichever member a seed elects. */
  Choice byRole() {
    return with(step.renamed(ranking, roles(ranking.size())));
  }

  static List<String> roles(int members) {
    return IntStream.range(0, members).mapToObj(i -> i == 0 ? "leader" : "follower" + i).toList();
  }
}
