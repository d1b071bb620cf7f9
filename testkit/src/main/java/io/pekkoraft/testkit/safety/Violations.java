package io.pekkoraft.testkit.safety;

/**
 * Receives the violations that a check finds.
 *
 * @param <S> the type that identifies the subject of a violation, such as a member or a command.
 *     Subjects are compared with {@code equals}
 */
@FunctionalInterface
public interface Violations<S> {
  /**
   * Ends the run, by throwing or by remembering the violation.
   *
   * @param what the subject's offending action, as a phrase without the subject, such as "leads
   *     without entry 7"
   */
  void report(S subject, String invariant, String what);
}
