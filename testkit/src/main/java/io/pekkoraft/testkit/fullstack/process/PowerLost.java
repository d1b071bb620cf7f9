package io.pekkoraft.testkit.fullstack.process;

/** Unwinds the code that was running on a machine when it lost power. It never reaches a test. */
public final class PowerLost extends Error {
  private static final long serialVersionUID = 1L;

  public PowerLost() {
    super("the power is gone", null, false, false);
  }
}
