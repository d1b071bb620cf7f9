package io.pekkoraft.testkit.fullstack.process;

/**
 * Thrown to unwind the stack of the code that was running when its machine lost power. This error
 * never reaches a test.
 */
public final class PowerLost extends Error {
  private static final long serialVersionUID = 1L;

  public PowerLost() {
    super("the power is gone", null, false, false);
  }
}
