package io.pekkoraft.product;

import java.io.IOException;

/**
 * An action by an operator or user, or a disaster that requires a procedure from the manual. An
 * operation starts on a healthy deployment. Faults follow it, often before its effects have
 * settled.
 */
interface Operation {

  String name();

  /** Returns the relative probability of choosing this operation. */
  default double weight() {
    return 1;
  }

  default boolean fits(Mix mix) {
    return true;
  }

  /** May advance virtual time. All processes must be running when it returns. */
  void perform(Run run) throws IOException;
}
