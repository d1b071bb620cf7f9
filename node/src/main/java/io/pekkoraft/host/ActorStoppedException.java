package io.pekkoraft.host;

/**
 * Reports that one of a member's actors has stopped. An instance is created in advance for each
 * actor. A stack trace would therefore only waste memory, so the exception has none.
 */
final class ActorStoppedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ActorStoppedException(String actor) {
    super("the actor " + actor + " has stopped", null, false, false);
  }
}
