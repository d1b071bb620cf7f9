package io.pekkoraft.product;

import java.io.IOException;

/**
 * Something that an operator or a user does, or a loss that needs a procedure of the manual. It
 * begins when all is healthy, and is followed by faults, which often meet its aftermath.
 */
interface Operation {

  String name();

  /** How often it is drawn, relative to the others. */
  default double weight() {
    return 1;
  }

  default boolean fits(Mix mix) {
    return true;
  }

  /** May let time pass. Leaves all processes running. */
  void perform(Run run) throws IOException;
}
