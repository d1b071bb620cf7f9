package io.pekkoraft.testkit;

/** Builds the Maven commands that replay a random run. */
final class SwarmCommand {
  private static final String TEST = "mvn -o -pl testkit -am test -Dtest=FaultSwarmTest#replay ";

  private SwarmCommand() {}

  static String replay(long seed) {
    return TEST + "-Draft.seed=" + seed;
  }

  /** Returns the command for a modified plan, which its seed alone cannot reproduce. */
  static String replay(Plan plan) {
    return TEST.replace("#replay", "#replay_plan") + "-Draft.plan=" + plan;
  }
}
