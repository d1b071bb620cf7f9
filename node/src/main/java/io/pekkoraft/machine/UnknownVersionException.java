package io.pekkoraft.machine;

/** The group uses a version of the state machine that this member's code does not know. */
public final class UnknownVersionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private UnknownVersionException(String message) {
    super(message);
  }

  static void check(int inForce, MachineAdapter machine) {
    if (inForce > machine.version()) {
      throw new UnknownVersionException(
          "version %d of the state machine is in force, but this member supports only up to %d"
              .formatted(inForce, machine.version()));
    }
  }
}
