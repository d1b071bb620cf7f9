package io.pekkoraft.transport;

import io.pekkoraft.layout.Pieces;

/**
 * A message for an actor of another process, with the two parts of its frame.
 *
 * @param actor its name below {@code /system}
 * @param message what the bytes hold, for who looks on
 */
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
public record OutgoingMessage(String actor, Object message, byte[] head, Pieces body) {

  int length() {
    return head.length + body.length();
  }
}
