package io.pekkoraft.transport;

import io.pekkoraft.layout.Pieces;

/**
 * A message for a remote actor, with its serialized header and body.
 *
 * @param actor the actor's name below {@code /system}
 * @param message the original object, for inspection and for the fallback to Artery
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record OutgoingMessage(String actor, Object message, byte[] head, Pieces body) {

  int length() {
    return head.length + body.length();
  }
}
