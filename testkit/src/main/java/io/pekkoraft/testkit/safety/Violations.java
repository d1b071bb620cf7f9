package io.pekkoraft.testkit.safety;

/**
 * Receives the violations that a check finds.
 *
 * @param <S> the observer's own type for a member or a command; compared with {@code equals}
 */
@FunctionalInterface
public interface Violations<S> {
  /**
   * Ends the run, by throwing or by remembering the violation.
   *
   * @param what the subject's action, phrased to follow the subject's name
   */
  void report(S subject, String invariant, String what);
}
