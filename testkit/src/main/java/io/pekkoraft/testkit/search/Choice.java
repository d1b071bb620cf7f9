package io.pekkoraft.testkit.search;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A fault or a message delivery that the test kit has chosen in one run of a test.
 *
 * @param call the number of the method call that made this choice. A test lets the kit choose by
 *     calling methods such as {@code faults}, and those calls are numbered from 0
 * @param ranking the members at the time of the step, with the leader first
 */
public record Choice(int call, ScriptStep step, List<String> ranking) {
  Choice with(ScriptStep other) {
    return new Choice(call, other, ranking);
  }

  /**
   * Returns this choice with roles in place of member names. The step then has the same meaning
   * with any seed, whichever member becomes the leader.
   */
  Choice byRole() {
    return with(step.renamed(ranking, roles(ranking.size())));
  }

  static List<String> roles(int members) {
    return IntStream.range(0, members).mapToObj(i -> i == 0 ? "leader" : "follower" + i).toList();
  }
}
