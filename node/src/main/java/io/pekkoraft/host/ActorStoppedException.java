package io.pekkoraft.host;

/**
 * An actor that a member needs has stopped. This is created in advance for each such actor, so a
 * stack trace would only take heap.
 */
final class ActorStoppedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ActorStoppedException(String actor) {
    super("the actor " + actor + " has stopped", null, false, false);
  }
}
