package io.pekkoraft.failover.torture;

/** A violated rule, with a readable description of the evidence. */
record Violation(Rule rule, String details) {

  /**
   * The invariants that the torture test checks for the instances of a singleton and their message
   * handlers.
   */
  enum Rule {
    /** No handler starts after a newer instance has become active. */
    NO_START_AFTER_SUCCESSOR,
    /** Handlers of two instances do not overlap. */
    NO_OVERLAP,
    /** A handler starts only under a valid lease. */
    NO_START_WITHOUT_LEASE,
    /** No handler starts on a node that was cut off for longer than a lease. */
    NO_START_WHEN_CUT_OFF,
    /** Each request is handled at most once. */
    AT_MOST_ONCE,
    /** Each instance has a token of its own. */
    OWN_TOKEN,
    /** The fenced resource never accepts a token lower than one that it has already seen. */
    NO_STALE_ACCESS,
    /** The resource refuses only stale tokens, and tokens rise from instance to instance. */
    RISING_TOKENS,
    /** Soon after the fault, all nodes get their answers from the same instance. */
    BACK,
    /** The nodes' processes do not end by themselves. */
    ALIVE,
    /** A fault raises the term only as far as the necessary elections require. */
    STEADY_TERMS
  }

  @Override
  public String toString() {
    return rule + ": " + details;
  }
}
