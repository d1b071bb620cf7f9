package io.pekkoraft.cluster.address;

/** The result of checking a received {@link Introduction}. */
public sealed interface IntroductionResult {

  /** The introduction contains no new information. */
  record Nothing() implements IntroductionResult {}

  /** The sender is accepted as a member at its address. */
  record Member(Introduction who) implements IntroductionResult {}

  /**
   * Two processes claim the same node id. The caller must check that the process that was known
   * first ({@code present}) still answers, and call {@link KnownMembers#replace} if it does not.
   */
  record Disputed(Introduction newcomer, Introduction present) implements IntroductionResult {}

  /** Another process has this node's id. */
  record DuplicateProcess(Introduction other) implements IntroductionResult {}

  /** The sender is not a member, for the given reason. */
  record Stranger(Introduction who, String why) implements IntroductionResult {}
}
