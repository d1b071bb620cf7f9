package io.pekkoraft.host;

/**
 * Reports that one of a member's actors has stopped. The exception has no stack trace. An instance
 * is created for each actor when it starts, so a trace would say nothing about the stop and would
 * only waste memory.
 */
final class ActorStoppedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ActorStoppedException(String actor) {
    super("the actor " + actor + " has stopped", null, false, false);
  }
}
